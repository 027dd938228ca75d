//! Records which lists of held spam were sent to a domain's postmaster, and which of them were taken.

use crate::directory::normalise_domain;
use crate::ids;
use crate::runner::Outcome;
use crate::spam::SpamFilter;
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, domain_of, registry, view as directory};
use model::queue::row::QueueRow;
use model::{Command, GroupId, MessageId, Read, ReadError, Reply, UnixMillis};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A list that was sent. A [`registry::HELD_SPAM_LISTED`] row has those that still matter, the oldest first.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Sent {
    pub at: UnixMillis,
    /// It and the earlier ones name all that was accepted up to this time.
    pub until: UnixMillis,
    /// Its mail stays until then.
    pub kept_until: UnixMillis,
    /// Its id, until a recipient has taken it. Only the last one can have that.
    pub awaited: Option<MessageId>,
}

impl Sent {
    fn lets_go(&self, accepted_at: UnixMillis, now: UnixMillis) -> bool {
        self.awaited.is_none() && accepted_at <= self.until && self.kept_until <= now
    }
}

/// For a queued message that a recipient has taken: if it is a list, that counts from now on.
pub(crate) async fn confirm(filter: &SpamFilter, message: MessageId) -> Outcome {
    let stored = filter.read_shard(GroupId::DIRECTORY, |rows| registry::HELD_SPAM_LISTED.all(rows)).await?;
    for (domain, old) in stored {
        let mut all = parse(Some(&old));
        let Some(last) = all.last_mut().filter(|last| last.awaited == Some(message)) else { continue };
        last.awaited = None;
        last.kept_until = last.kept_until.saturating_add(filter.clock.now().saturating_sub(last.at));
        let json = serde_json::to_string(&all)?;
        store(filter, &domain, Some(&old), Some(json)).await?;
    }
    Ok(())
}

/// Whether the postmasters of all its aliases have known of a held message for long enough.
pub(crate) fn may_expire(rows: &dyn Read, row: &QueueRow, now: UnixMillis) -> Result<bool, ReadError> {
    for domain in aliases(row).keys() {
        let sent = parse(directory::setting(rows, &registry::HELD_SPAM_LISTED.of(domain))?.as_ref());
        if !sent.iter().any(|sent| sent.lets_go(row.accepted_at, now)) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// One for each domain.
pub(crate) fn aliases(row: &QueueRow) -> BTreeMap<String, String> {
    let named = row.recipients.iter().map(|to| {
        let alias = to.original.as_deref().and_then(|it| it.split_once(';')).map_or(to.address.as_str(), |it| it.1);
        (normalise_domain(domain_of(alias)).unwrap_or_default(), alias.to_owned())
    });
    named.collect()
}

/// After a row that cannot be parsed, the mail is listed again.
pub(crate) fn parse(value: Option<&String>) -> Vec<Sent> {
    value.and_then(|json| serde_json::from_str(json).ok()).unwrap_or_default()
}

/// The lists that have arrived.
pub(crate) fn taken(value: Option<&String>) -> Vec<Sent> {
    parse(value).into_iter().filter(|sent| sent.awaited.is_none()).collect()
}

pub(crate) async fn store(filter: &SpamFilter, domain: &str, old: Option<&String>, new: Option<String>) -> Outcome {
    let swaps = vec![Swap::new(registry::HELD_SPAM_LISTED.of(domain), old.cloned(), new)];
    let (operation, command) = (ids::operation(filter.clock.now()), DirectoryCommand::SwapSettings { swaps });
    let reply = filter.cluster.propose(GroupId::DIRECTORY, operation, Command::Directory(command)).await?;
    if reply == Reply::Done { Ok(()) } else { Err(format!("a list of held spam was not recorded: {reply:?}").into()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_counts_only_once_it_was_taken() {
        let sent = Sent { at: 10, until: 5, kept_until: 20, awaited: Some(MessageId::new(10, [1; 10])) };
        assert!(!sent.lets_go(5, 99) && Sent { awaited: None, ..sent }.lets_go(5, 99));
        let json = serde_json::to_string(&[Sent { awaited: None, ..sent }, sent]).unwrap();
        assert_eq!((parse(Some(&json)).len(), taken(Some(&json)).len()), (2, 1));
    }
}
