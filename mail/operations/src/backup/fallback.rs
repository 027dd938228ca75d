//! The backup as the last source of a body that is damaged on every node (I15).

use super::error::{BackupError, Result, unless_damaged};
use super::format::{Key, PackReader};
use super::service::Backup;
use bytes::Bytes;
use cluster::runtime::{Waiter, blocking, spawn};
use futures::StreamExt;
use futures::stream::{BoxStream, poll_fn};
use mail_core::backup_settings::State;
use model::{BodyHash, GroupId};
use std::collections::BTreeSet;
use std::io;
use std::sync::Weak;
use tokio::sync::mpsc;

/// Weak, because the cluster keeps it and the backup keeps the cluster.
pub struct Fallback(pub Weak<Backup>);

impl cluster::BodyFallback for Fallback {
    fn fetch(&self, group: GroupId, hash: BodyHash, _: u64) -> BoxStream<'static, io::Result<Bytes>> {
        let (backup, (sender, mut pieces)) = (self.0.upgrade(), mpsc::channel(1));
        spawn(blocking(move || {
            let send = |piece| Waiter::here().wait(sender.send(piece))?.map_err(|_| io::Error::other("interrupted"));
            let write = |piece: &[u8]| Ok(send(Ok(Bytes::copy_from_slice(piece)))?);
            match backup.map_or(Ok(false), |backup| read(&backup, group, hash, write)) {
                Ok(true) => Ok(()),
                Ok(false) => send(Err(io::ErrorKind::NotFound.into())),
                Err(error) => send(Err(io::Error::other(error))),
            }
        }));
        poll_fn(move |context| pieces.poll_recv(context)).boxed()
    }
}

impl Backup {
    /// One of these bodies, each with its shard, that the backup has a sound copy of; `None` without a backup. Blocks.
    pub(crate) fn first_sound_copy(&self, wanted: &BTreeSet<(GroupId, BodyHash)>) -> Result<Option<BodyHash>> {
        let settings = self.settings()?.filter(|settings| settings.state != State::Off && !wanted.is_empty());
        let Some(settings) = settings else { return Ok(None) };

        let repository = self.connect(&settings.target, Key(settings.key), self.work())?;
        let generations = repository.generations()?;
        // A disk that is not mounted looks like this.
        if generations.is_empty() {
            return Err(BackupError::Target(format!("{} is empty", settings.target.url)));
        }

        for group in BTreeSet::from_iter(wanted.iter().map(|(group, _)| *group)) {
            for objects in generations.iter().map(|generation| generation.group(group)) {
                let mut packs = PackReader::new(&objects);
                let found = objects.find_location(|location| {
                    Ok(wanted.contains(&(group, location.hash))
                        && unless_damaged(packs.read(location, |_| Ok(())))?.is_some())
                })?;
                if let Some(location) = found {
                    return Ok(Some(location.hash));
                }
            }
        }
        Ok(None)
    }
}

/// Whether the backup has a sound copy.
fn read(backup: &Backup, group: GroupId, hash: BodyHash, write: impl FnMut(&[u8]) -> Result<()>) -> Result<bool> {
    let Some(settings) = backup.settings()? else { return Ok(false) };
    let repository = backup.connect(&settings.target, Key(settings.key), backup.work())?;
    for objects in repository.generations()?.iter().rev().map(|generation| generation.group(group)) {
        let mut packs = PackReader::new(&objects);
        let mut is_sound = |location| unless_damaged(packs.read(location, |_| Ok(()))).map(|read| read.is_some());
        if let Some(location) = objects.find_location(|location| Ok(location.hash == hash && is_sound(location)?))? {
            return packs.read(location, write).map(|()| true);
        }
    }
    Ok(false)
}
