//! `backup set` and `backup off`: checks the target, then changes the settings.

use super::error::{BackupError, Result};
use super::format::{Key, Work};
use super::service::Backup;
use crate::limits::ADMIN_PROPOSE_TIMEOUT;
use crate::limits::backup::{KEEP_S, SNAPSHOT_EVERY_S};
use cluster::runtime::{blocking, blocking_with};
use mail_api::admin::{BackupAccess, BackupSet, BackupTarget};
use mail_core::backup_settings::{Settings, State};
use mail_core::ids;
use mail_core::replication::propose::propose_in_directory;
use mail_core::replication::reading::read_until;
use model::GroupId;
use std::path::Path;

/// The target that `access` names. What it leaves out comes from the settings, if they have the same URL.
pub fn target_of(access: &BackupAccess, settings: Option<&Settings>) -> BackupTarget {
    let given = access.target.clone();
    let is_same = |known: &&BackupTarget| known.url == given.url;
    let Some(known) = settings.map(|settings| &settings.target).filter(is_same).cloned() else { return given };
    BackupTarget {
        url: given.url,
        endpoint: given.endpoint.or(known.endpoint),
        region: given.region.or(known.region),
        credentials: given.credentials.or(known.credentials),
    }
}

/// The given key, or else that of the settings.
pub fn key_of(access: &BackupAccess, settings: Option<&Settings>) -> Result<Option<Key>> {
    let given = access.key.as_deref().map(Key::parse).transpose().map_err(BackupError::Refused)?;
    Ok(given.or_else(|| settings.map(|settings| Key(settings.key))))
}

/// Checks that a target is not in the data directory. Blocks.
///
/// # Errors
/// Says that it is.
pub fn check_outside(url: &str, data: &Path) -> std::result::Result<(), String> {
    let existing = Path::new(url).ancestors().find_map(|path| path.canonicalize().ok());
    if existing.zip(data.canonicalize().ok()).is_some_and(|(target, data)| target.starts_with(data)) {
        return Err(format!("{url} is inside the data directory, and would be lost with it"));
    }
    Ok(())
}

impl Backup {
    /// The settings, with every acknowledged change.
    pub(super) async fn latest_settings(&self) -> Result<Option<Settings>> {
        let directory = read_until(&self.cluster, GroupId::DIRECTORY, ADMIN_PROPOSE_TIMEOUT).await?;
        Ok(blocking(move || Settings::read(&directory)).await??)
    }

    pub(super) async fn store(&self, settings: Settings) -> Result<()> {
        let directory = self.cluster.read_stale(GroupId::DIRECTORY)?;
        let command = blocking(move || settings.command(&directory)).await??;
        let operation = ids::operation(self.clock.now());
        propose_in_directory(&self.cluster, operation, command).await?;
        Ok(())
    }

    pub(super) async fn set(
        &self,
        access: BackupAccess,
        (every_s, keep_s): (Option<u64>, Option<u64>),
        work: Work,
    ) -> Result<BackupSet> {
        let before = self.latest_settings().await?;
        let (known_key, generated) = (key_of(&access, before.as_ref())?, Key::generate());
        let new_key = known_key.is_none().then(|| generated.clone());
        let earlier = before.as_ref();
        let settings = Settings {
            id: earlier.map_or_else(|| model::hex::encode(&ids::random::<16>()), |earlier| earlier.id.clone()),
            target: target_of(&access, earlier),
            key: known_key.map_or_else(|| Key::parse(generated.as_bytes()), Ok).map_err(BackupError::Refused)?.0,
            state: State::On,
            generation: self.clock.now().max(earlier.map_or(0, |earlier| earlier.generation + 1)),
            every_s: every_s.or(earlier.map(|earlier| earlier.every_s)).unwrap_or(SNAPSHOT_EVERY_S),
            keep_s: keep_s.or(earlier.map(|earlier| earlier.keep_s)).unwrap_or(KEEP_S),
            alerts_paused: false,
        };
        let (settings, is_versioned, warning) =
            blocking_with(self, move |backup| backup.claim(settings, before, &access.other_keys, work)).await?;
        let (every_seconds, keep_seconds) = (settings.every_s, settings.keep_s);
        // The entry may be applied although it timed out, and then nobody would have seen the key.
        self.store(settings).await.map_err(|error| match &new_key {
            Some(_) => {
                BackupError::Unavailable(format!("{error}; repeat the command with --key-file and an empty target"))
            }
            None => error,
        })?;
        Ok(BackupSet { new_key, every_seconds, keep_seconds, versioned: is_versioned.then_some(true), warning })
    }

    /// Writes the header, which also tries the target, and decides whether the generation continues. Also returns
    /// whether the target is versioned, and a warning if it does not last. Blocks.
    fn claim(
        &self,
        mut settings: Settings,
        before: Option<Settings>,
        other_keys: &[String],
        work: Work,
    ) -> Result<(Settings, bool, Option<String>)> {
        if let Some(data) = work.scratch.as_deref().and_then(Path::parent) {
            check_outside(&settings.target.url, data).map_err(BackupError::Refused)?;
        }
        let repository = self.connect(&settings.target, Key(settings.key), work)?.or_with_keys(other_keys);
        settings.key = repository.key.0;
        let newest = repository.generations()?.pop();
        // A generation that was started a moment ago has no objects yet.
        let is_starting = |before: &&Settings| {
            (before.state, &before.target) == (State::On, &settings.target)
                && newest.as_ref().is_none_or(|newest| newest.id < before.generation)
                && !self.progress.borrow().is_complete(before.generation)
        };
        if let Some(before) = before.as_ref().filter(is_starting)
            && repository.probe() == Ok(Some(settings.id.clone()))
        {
            settings.generation = before.generation;
        } else if let Some(newest) = newest {
            let is_ours = match repository.probe() {
                Ok(id) => id.as_ref() == Some(&settings.id),
                Err(BackupError::Refused(_)) if before.is_none() => false,
                // A lost header is written again for the cluster that has this target and its key.
                Err(BackupError::Damaged(_)) => {
                    before.as_ref().is_some_and(|before| before.target.url == repository.url)
                        && newest.checkpoint()?.is_some()
                }
                Err(error) => return Err(error),
            };
            if !is_ours {
                let url = &repository.url;
                return Err(BackupError::Refused(format!(
                    "{url} holds the backup of another cluster; choose an empty target, or see: mailnode restore --help"
                )));
            }
            let continues =
                before.is_some_and(|before| before.state != State::Paused && before.generation == newest.id);
            settings.generation = if continues { newest.id } else { settings.generation.max(newest.id + 1) };
        }
        repository.write_header(&settings.id)?;
        Ok((settings, repository.target.is_versioned(), repository.target.volatility_warning()))
    }
}
