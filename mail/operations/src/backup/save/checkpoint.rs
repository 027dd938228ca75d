//! The jobs of the directory's leader: checkpoints, and the scheduled prune.

use super::Context;
use crate::backup::error::Result;
use crate::backup::format::Checkpoint;
use crate::backup::progress::{Job, Progress};
use crate::backup::prune::prune;
use crate::limits::backup::{FIRST_PRUNE_DELAY, IDLE_CHECKPOINT_MS, PRUNE_INTERVAL};
use cluster::runtime::{blocking_with, sleep};
use mail::replication::format::active_format;
use mail::runner::JobHandle;
use mail::time::is_far_ahead;
use std::time::Duration;

/// Never ends.
pub async fn run(mut context: Context, handle: JobHandle) {
    let _work = context.guard_work();
    futures::future::join(write_checkpoints(&context, &handle), prune_regularly(&context, &handle)).await;
}

async fn write_checkpoints(context: &Context, handle: &JobHandle) {
    let (backup, generation) = (&context.backup, context.settings.generation);
    let (mut changes, mut attempted) = (backup.progress.subscribe(), (0, 0));
    while changes.changed().await.is_ok() {
        let Some((request, mut checkpoint)) = due(context, &changes.borrow_and_update()) else { continue };
        let at = checkpoint.at;
        // The time has gone back, and no group has reported since.
        if backup.clock.trusted_now().is_some_and(|now| is_far_ahead(at, now)) {
            continue;
        }
        // Groups report one by one, and each report moves the time a little.
        let is_early = at < attempted.1 + backup.options.interval.as_millis() as u64 / 2;
        if request <= attempted.0 && is_early && !is_far_ahead(attempted.1, backup.clock.now()) {
            continue;
        }
        attempted = (request, at);
        checkpoint.format = active_format(&backup.cluster, model::FORMAT).await.unwrap_or(checkpoint.format);
        let written = blocking_with(context, move |context| write(context, &checkpoint)).await;
        if written.is_ok() {
            backup.update(generation, |progress| progress.checkpoint = progress.checkpoint.max(Some(at)));
        }
        handle.note(&written);
        backup.report(generation, Job::Checkpoint, request, written);
    }
}

/// The next checkpoint, with the latest request that it satisfies.
fn due(context: &Context, progress: &Progress) -> Option<(u64, Checkpoint)> {
    if progress.groups.len() <= context.backup.cluster.shards().count() {
        return None;
    }
    let request = progress.groups.keys().map(|group| progress.completed(Job::Log(*group))).min()?;
    let at = progress.groups.values().map(|saved| saved.until).min()?;
    let changed_at = progress.groups.values().map(|saved| saved.changed_at).max()?;
    let is_due = progress
        .checkpoint
        .is_none_or(|last| at > last && (last < changed_at || at - last >= IDLE_CHECKPOINT_MS))
        || progress.outcomes.get(&Job::Checkpoint).is_none_or(|last| last.error.is_some() || request > last.request);
    let groups = progress.groups.values().map(|saved| saved.indexes).collect();
    let (every_s, keep_s) = (context.settings.every_s, context.settings.keep_s);
    let format = context.backup.cluster.active_format_stale();
    is_due.then_some((request, Checkpoint { format, at, groups, every_s, keep_s }))
}

fn write(context: &Context, checkpoint: &Checkpoint) -> Result<()> {
    context.check_target()?;
    let generation = context.repository.generation(context.settings.generation);
    generation.put_checkpoint(checkpoint)?;
    // One that a wrong clock has dated in the future would hide its successors.
    let now = context.backup.clock.trusted_now();
    let is_misdated = |at| at > checkpoint.at && now.is_some_and(|now| is_far_ahead(at, now));
    // A target that forbids deletion fails the prune, not the backup.
    if let Err(error) = generation.delete_checkpoints(|at| at < checkpoint.at || is_misdated(at)) {
        tracing::debug!(%error, "failed to delete old checkpoints");
    }
    Ok(())
}

async fn prune_regularly(context: &Context, handle: &JobHandle) {
    let Context { backup, settings, .. } = context;
    let interval = PRUNE_INTERVAL.min(Duration::from_secs(settings.keep_s));
    sleep(FIRST_PRUNE_DELAY.min(interval)).await;
    loop {
        let Some(now) = backup.clock.trusted_now() else {
            sleep(FIRST_PRUNE_DELAY.min(interval)).await;
            continue;
        };
        // One interval late, so that a restore of the oldest promised moment has time to finish.
        let horizon = now.saturating_sub((settings.keep_s + interval.as_secs()) * 1000);
        let horizon = backup.clock.leap().horizon(horizon);
        let pruned = blocking_with(context, move |context| {
            context.check_target()?;
            prune(&context.repository, horizon, false).map(drop)
        });
        let pruned = pruned.await;
        handle.note(&pruned);
        backup.report(settings.generation, Job::Prune, 0, pruned);
        sleep(interval).await;
    }
}
