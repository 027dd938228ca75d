//! Restores a whole backup into an empty store, as a cluster of one.

use super::point::RestorePoint;
use super::replay::{Replay, describe, each_body};
use crate::backup::error::{BackupError, Result};
use crate::backup::format::{Location, PackReader, Repository};
use crate::backup::settings::{Settings, State};
use crate::time::rfc3339;
use cluster::Clock;
use mail_api::admin::{BackupTarget, RestoreReport};
use model::directory::view;
use model::queue::{self, HELD};
use model::{GroupId, Outcome, Touch, Txn, UnixMillis, codec};
use storage::Store;
use storage::snapshot::scan;

/// Fills `store`, which must be closed afterwards, or discarded after an error. `target` describes `repository`.
///
/// # Errors
/// When the target or the local disk fails, or an object is damaged and may not be skipped.
pub fn restore_cluster(
    repository: &Repository,
    target: BackupTarget,
    mut point: RestorePoint,
    store: &Store,
    clock: &dyn Clock,
) -> Result<RestoreReport> {
    let mut directory = point.replay(GroupId::DIRECTORY)?;
    let mut report = RestoreReport { accounts: view::count_accounts(&directory.rows, None)?, ..Default::default() };
    let node = model::backup::add_node(&mut directory.rows)?;
    let settings = Settings {
        id: point.findings.survive(repository.id())?.unwrap_or_default(),
        target,
        key: repository.key.clone(),
        state: State::Paused,
        generation: point.generation.id,
        every_s: point.checkpoint.every_s,
        keep_s: point.checkpoint.keep_s,
    };
    let command = settings.command(&directory.rows)?;
    model::directory::apply(&mut directory.rows, clock.now(), &command, &mut Outcome::default())?;
    cluster::restore::import(store, node, GroupId::DIRECTORY, &directory.rows, directory.index)?;
    drop(directory);
    for shard in GroupId::shards().take(point.checkpoint.groups.len() - 1) {
        let mut replay = point.replay(shard)?;
        report.held += hold_queue(&mut replay.rows, &mut point, clock.now())?;
        report.messages += fetch_bodies(&replay, &mut point, shard, store)?;
        cluster::restore::import(store, node, shard, &replay.rows, replay.index)?;
    }
    store.disk().sync_all()?;
    cluster::restore::finish(store, node, clock.now())?;
    Ok(point.finish(report))
}

/// Returns the number of queued messages.
fn hold_queue(rows: &mut dyn Txn, point: &mut RestorePoint, now: UnixMillis) -> Result<u64> {
    let (mut after, mut held) = (None, 0);
    while let Some((id, row)) = queue::view::list(rows, after, 1)?.pop() {
        if row.attempts == 0 && (now..HELD).contains(&row.next_attempt_at) {
            let at = rfc3339(row.next_attempt_at);
            point
                .findings
                .notes
                .add(format!("queued message {id} was scheduled for {at}; releasing it sends it at once"));
        }
        model::backup::hold(rows, id)?;
        (after, held) = (Some(id), held + 1);
    }
    Ok(held)
}

/// Puts the bodies of a shard in place, reading each pack once. Returns the number of messages in mailboxes.
fn fetch_bodies(replay: &Replay, point: &mut RestorePoint, shard: GroupId, store: &Store) -> Result<u64> {
    let (objects, bodies) = (point.generation.group(shard), store.bodies());
    let (mut sorted, mut messages, mut is_whole) = (objects.repository.scratch(), 0, true);
    each_body(shard, &replay.rows, |touch, hash, _| {
        messages += u64::from(matches!(touch, Touch::Message(..)));
        match replay.locations.get(&hash)? {
            Some(location) => sorted.put(&location.sort_key(), &codec::encode(&location)),
            None => is_whole = false,
        }
        Ok(())
    })?;
    let mut packs = PackReader::new(&objects);
    scan::<BackupError>(&sorted, &[], |_, location| {
        let location: Location = codec::decode(location)?;
        if !bodies.contains(&location.hash)? {
            let mut body = bodies.stage();
            match point.findings.survive(packs.read(location, |piece| Ok(body.write(piece)?)))? {
                Some(()) => body.finish_in_place()?,
                None => is_whole = false,
            }
        }
        Ok(())
    })?;
    if !is_whole {
        each_body(shard, &replay.rows, |touch, hash, _| {
            if !bodies.contains(&hash)? {
                messages -= u64::from(matches!(touch, Touch::Message(..)));
                point.findings.problems.add(format!("the content of {} is lost", describe(&replay.rows, touch)?));
            }
            Ok(())
        })?;
    }
    Ok(messages)
}
