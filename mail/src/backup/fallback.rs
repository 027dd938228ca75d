//! The backup as the last source of a body that is damaged on every node (I15).

use super::error::{BackupError, Problems, Result};
use super::format::{Catalog, GroupObjects, Kind, Location, Name, PackReader, Segment};
use super::service::Backup;
use bytes::Bytes;
use cluster::runtime::{Waiter, blocking, spawn};
use futures::StreamExt;
use futures::stream::{BoxStream, poll_fn};
use model::{BodyHash, GroupId};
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

/// Whether the backup has a sound copy.
fn read(backup: &Backup, group: GroupId, hash: BodyHash, write: impl FnMut(&[u8]) -> Result<()>) -> Result<bool> {
    let Some(settings) = backup.settings()? else { return Ok(false) };
    let repository = backup.connect(&settings.target, settings.key, backup.work())?;
    for objects in repository.generations()?.iter().rev().map(|generation| generation.group(group)) {
        let mut packs = PackReader::new(&objects);
        if let Some(location) = find(&objects, hash, &mut packs)? {
            return packs.read(location, write).map(|()| true);
        }
    }
    Ok(false)
}

/// Searches the catalogs, which have most bodies, and then the log; each from the newest object on.
fn find(objects: &GroupObjects, hash: BodyHash, packs: &mut PackReader) -> Result<Option<Location>> {
    let newest_first = |kind| Ok::<Vec<Name>, BackupError>(objects.list(kind)?.into_keys().rev().collect());
    let (catalogs, segments, mut ignored) =
        (newest_first(Kind::Catalog)?, newest_first(Kind::Log)?, Problems::default());
    let of_log = objects.get_all(Kind::Log, &segments).map(|read| read.map(|segment: Segment| segment.bodies));
    for catalog in objects.get_all::<Catalog>(Kind::Catalog, &catalogs).chain(of_log) {
        if let Some(location) = ignored.tolerate(catalog)?.into_iter().flatten().find(|location| location.hash == hash)
            && ignored.tolerate(packs.read(location, |_| Ok(())))?.is_some()
        {
            return Ok(Some(location));
        }
    }
    Ok(None)
}
