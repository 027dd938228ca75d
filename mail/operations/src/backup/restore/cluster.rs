//! Restores a whole backup into an empty store, as a cluster of one.

use super::cluster_access::end_again;
use super::point::RestorePoint;
use super::replay::{Replay, describe, each_body};
use crate::backup::error::{BackupError, Problems, Result, unless_damaged};
use crate::backup::format::{GroupObjects, Location, PackReader, Repository};
use cluster::Clock;
use mail_api::admin::{BackupTarget, RestoreReport};
use mail_core::backup_settings::{Settings, State};
use mail_core::time::rfc3339;
use model::directory::view;
use model::queue::{self, HELD};
use model::{GroupId, Outcome, Read, Touch, Txn, UnixMillis, codec};
use std::sync::Arc;
use storage::snapshot::scan;
use storage::{Bodies, Store};

/// Where a data directory has the bodies of an interrupted restore. Sound ones are not downloaded again.
pub const DOWNLOADED: &str = "downloaded";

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
    for row in view::full_nodes(&directory.rows)?.into_values().filter(|row| row.is_member()) {
        if !row.facts.hostname.is_empty() && !report.hostnames.contains(&row.facts.hostname) {
            report.hostnames.push(row.facts.hostname);
        }
    }
    let ended = if point.is_chosen() { end_again(repository, &mut directory.rows, clock.now())? } else { Vec::new() };
    let node = model::backup::add_node(&mut directory.rows)?;
    let settings = Settings {
        id: point.findings.survive(repository.id())?.unwrap_or_default(),
        target,
        key: repository.key.0,
        state: State::Paused,
        generation: point.generation.id,
        every_s: point.checkpoint.every_s,
        keep_s: point.checkpoint.keep_s,
        alerts_paused: true,
    };
    let command = settings.command(&directory.rows)?;
    model::directory::apply(&mut directory.rows, clock.now(), &command, &mut Outcome::default())?;
    cluster::restore::import(store, node, GroupId::DIRECTORY, &directory.rows, directory.index)?;
    for shard in GroupId::shards().take(point.checkpoint.groups.len() - 1) {
        let problems = point.findings.problems.count();
        let mut replay = point.replay(shard)?;
        if point.findings.problems.count() > problems {
            name_accounts(&directory.rows, shard, &mut point.findings.problems)?;
        }
        report.held += hold_queue(&mut replay.rows, &mut point, clock.now())?;
        report.messages += fetch_bodies(&replay, &mut point, shard, store)?;
        cluster::restore::import(store, node, shard, &replay.rows, replay.index)?;
    }
    store.disk().sync_all()?;
    cluster::restore::finish(store, node, clock.now())?;
    ended.into_iter().for_each(|note| point.findings.notes.add(note));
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
        if row.next_attempt_at == HELD && mail_core::hold_reason::HoldReason::of(&row).is_none() {
            point.findings.notes.add(format!("queued message {id} was on hold already; releasing the queue sends it"));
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
        is_whole &= point.findings.survive(place(&bodies, &mut packs, location))?.is_some();
        Ok(())
    })?;
    if !is_whole {
        salvage(replay, &objects, &bodies)?;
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

fn place(bodies: &Arc<Bodies>, packs: &mut PackReader, location: Location) -> Result<()> {
    if !bodies.contains(&location.hash)? && !bodies.take_from(DOWNLOADED, &location.hash)? {
        let mut body = bodies.stage();
        packs.read(location, |piece| Ok(body.write(piece)?))?;
        body.finish_in_place()?;
    }
    Ok(())
}

/// Looks for the bodies that are still absent in the other uploads of all generations.
fn salvage(replay: &Replay, GroupObjects { repository, group, .. }: &GroupObjects, bodies: &Arc<Bodies>) -> Result<()> {
    let mut absent = repository.scratch();
    each_body(*group, &replay.rows, |_, hash, _| {
        if !bodies.contains(&hash)? {
            absent.put(&hash.0, &[]);
        }
        Ok(())
    })?;
    for objects in repository.generations()?.iter().rev().map(|generation| generation.group(*group)) {
        let mut packs = PackReader::new(&objects);
        objects.find_location(|location| {
            if absent.get(&location.hash.0)?.is_some() {
                unless_damaged(place(bodies, &mut packs, location))?;
            }
            Ok(false)
        })?;
    }
    Ok(())
}

/// Names the accounts of a shard whose rows are incomplete.
fn name_accounts(directory: &dyn Read, shard: GroupId, problems: &mut Problems) -> Result<()> {
    let accounts = view::accounts(directory)?.into_iter().filter(|(_, row)| row.shard == shard);
    accounts.for_each(|(_, row)| problems.add(format!("{} is in {shard} and may lack mail", row.address)));
    Ok(())
}
