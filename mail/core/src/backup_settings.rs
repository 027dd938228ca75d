//! The backup's settings: one setting of the directory. It has the key and the target's credentials, so its row and
//! the entries that change it are left out of the backup.

use mail_api::admin::BackupTarget;
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, registry, view};
use model::{Read, ReadError, UnixMillis};
use serde::{Deserialize, Serialize};

/// Stored as JSON; a new field needs a default.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Settings {
    /// The id in the header of every target of this cluster.
    pub id: String,
    pub target: BackupTarget,
    pub key: [u8; 32],
    pub state: State,
    /// The generation that is written.
    pub generation: UnixMillis,
    pub every_s: u64,
    pub keep_s: u64,
    /// Set by a restore, which may be a trial. It counts only in [`State::Paused`].
    #[serde(default)]
    pub alerts_paused: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum State {
    On,
    Off,
    /// After a restore, which may be a trial beside the cluster that still writes to the target.
    Paused,
}

/// The settings, with the time of the last recovery before they were written.
#[derive(Serialize, Deserialize)]
struct Stored {
    settings: Settings,
    recovered_at: UnixMillis,
}

impl Settings {
    /// A recovery since they were written has forked the logs, and so starts a generation.
    pub fn read(directory: &dyn Read) -> Result<Option<Settings>, ReadError> {
        let Some(json) = view::setting(directory, &registry::BACKUP)? else { return Ok(None) };
        let stored = serde_json::from_str(&json).map_err(|_| ReadError("invalid backup settings".into()))?;
        let (Stored { mut settings, recovered_at }, latest) = (stored, last_recovery(directory)?);
        if latest != recovered_at {
            settings.generation = latest.max(settings.generation + 1);
        }
        Ok(Some(settings))
    }

    /// The command that stores them in `directory`.
    pub fn command(&self, directory: &dyn Read) -> Result<DirectoryCommand, ReadError> {
        let stored = Stored { settings: self.clone(), recovered_at: last_recovery(directory)? };
        let json = serde_json::to_string(&stored).map_err(|error| ReadError(error.to_string()))?;
        Ok(DirectoryCommand::SetSetting { name: registry::BACKUP, value: Some(json.into()) })
    }
}

/// Whether this value of [`registry::BACKUP`] is that of a restored cluster which may still be a trial.
pub fn pauses_alerts(row: &str) -> bool {
    let is_pausing = |Stored { settings, .. }| settings.state == State::Paused && settings.alerts_paused;
    serde_json::from_str::<Stored>(row).is_ok_and(is_pausing)
}

/// Whether the cluster was restored and may still be a trial. Digests and lists of held spam wait, as alerts do.
pub fn may_be_trial(directory: &crate::directory::Directory) -> Result<bool, ReadError> {
    Ok(directory.setting(&registry::BACKUP)?.is_some_and(|row| pauses_alerts(&row)))
}

/// The command that resumes the alerts and leaves the backup paused; `None` if they are not paused.
pub fn resuming_alerts(directory: &dyn Read) -> Result<Option<DirectoryCommand>, ReadError> {
    let Some(old) = view::setting(directory, &registry::BACKUP)?.filter(|row| pauses_alerts(row)) else {
        return Ok(None);
    };
    let invalid = |_: serde_json::Error| ReadError("invalid backup settings".into());
    let mut stored: Stored = serde_json::from_str(&old).map_err(invalid)?;
    stored.settings.alerts_paused = false;
    let new = serde_json::to_string(&stored).map_err(invalid)?;
    Ok(Some(DirectoryCommand::SwapSettings { swaps: vec![Swap::new(registry::BACKUP, Some(old), Some(new))] }))
}

/// The command that starts a new generation; `None` without a backup.
pub fn next_generation(directory: &dyn Read, now: UnixMillis) -> Result<Option<DirectoryCommand>, ReadError> {
    let next = |settings: Settings| Settings { generation: now.max(settings.generation + 1), ..settings };
    Settings::read(directory)?.map(|settings| next(settings).command(directory)).transpose()
}

fn last_recovery(directory: &dyn Read) -> Result<UnixMillis, ReadError> {
    Ok(view::recovery(directory)?.map_or(0, |recovery| recovery.at))
}
