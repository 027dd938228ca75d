//! Times that the spam filter's jobs keep in the directory for the next leader: setting rows of UTC milliseconds.

use mail_core::ids;
use mail_core::runner::Outcome;
use mail_junk::spam::SpamFilter;
use model::directory::DirectoryCommand;
use model::directory::registry::SettingKey;
use model::directory::settings::Swap;
use model::{Command, GroupId, ReadError, Reply, UnixMillis};

pub(super) fn read(filter: &SpamFilter, name: &SettingKey) -> Result<Option<UnixMillis>, ReadError> {
    let parse =
        |text: String| text.parse().map_err(|_| ReadError(format!("the row {:?} is not a time", name.as_str())));
    filter.directory.setting(name)?.map(parse).transpose()
}

/// Succeeds if `old` is known to have been replaced.
pub(super) async fn swap(
    filter: &SpamFilter,
    name: &SettingKey,
    old: Option<UnixMillis>,
    new: Option<UnixMillis>,
) -> Outcome {
    let [old, new] = [old, new].map(|time| time.as_ref().map(UnixMillis::to_string));
    let command = Command::Directory(DirectoryCommand::SwapSettings { swaps: vec![Swap::new(name.clone(), old, new)] });
    let reply = filter.cluster.propose(GroupId::DIRECTORY, ids::operation(filter.clock.now()), command).await?;
    if reply == Reply::Done { Ok(()) } else { Err(format!("the row {name:?} was not changed: {reply:?}").into()) }
}
