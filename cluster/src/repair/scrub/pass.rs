//! The scrub of one node: when it runs, and its way through the bodies and rows of each replica.

use super::compare::{Verdict, compare};
use super::replace::replace;
use crate::files::Files;
use crate::limits::{
    SCRUB_BYTES_PER_SECOND, SCRUB_CLOCK_INTERVAL, SCRUB_FILE_COST_BYTES, SCRUB_REPAIR_BATCH, SCRUB_RETRY_INTERVAL,
    SCRUB_SAVE_INTERVAL,
};
use crate::node::context::NodeContext;
use crate::node::handle::Cluster;
use crate::node::scrub_state::{Finding, ScrubProgress};
use crate::runtime::{Instant, blocking, blocking_with, sleep};
use model::{BodyHash, GroupId};
use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use storage::ForeignSearch;

impl Cluster {
    /// From now on this node scrubs when it is asked to, and every `interval`. To be called once.
    pub fn start_scrubbing(&self, interval: Option<Duration>) {
        self.context().serve("scrub", move |context| run(context, interval));
    }
}

async fn run(context: Arc<NodeContext>, interval: Option<Duration>) {
    let store = context.store.clone();
    let saved = blocking(move || ScrubProgress::load(&store)).await.ok().flatten();
    let first = ScrubProgress { started_at: context.clock.now(), ..ScrubProgress::default() };
    *context.scrub.progress.lock() = saved.unwrap_or(first);
    save(&context).await;
    loop {
        tokio::select! {
            biased;
            // A running scrub starts over: the operator asks about the disk as it is now.
            () = context.scrub.requested.notified() => {
                begin(&context, true);
                *context.scrub.is_pending.lock() = false;
            }
            () = scrub_when_due(&context, interval) => {}
        }
    }
}

fn begin(context: &NodeContext, is_requested: bool) {
    let mut progress = context.scrub.progress.lock();
    let mut findings = std::mem::take(&mut progress.findings);
    findings.retain(|group, _| context.group(*group).is_some());
    *progress = ScrubProgress {
        started_at: context.clock.now(),
        finished_at: progress.finished_at,
        position: Some((GroupId::DIRECTORY, Vec::new())),
        is_requested,
        findings,
        ..ScrubProgress::default()
    };
}

async fn scrub_when_due(context: &NodeContext, interval: Option<Duration>) {
    let progress = context.scrub.progress.lock().clone();
    if let Some(position) = progress.position {
        let (sound, repaired) = (BTreeSet::new(), context.store.bodies().repaired());
        let pass = Pass { context, is_paced: !progress.is_requested, sound, repaired, saved: Instant::now() };
        return pass.run(position).await;
    }
    let Some(mut interval) = interval else { return std::future::pending().await };
    if progress.findings.values().any(|finding| *finding != Finding::Replaced) {
        interval = interval.min(SCRUB_RETRY_INTERVAL);
    }
    // A start in the far future was noted by a wrong clock, and must not put the scrub off.
    match interval.checked_sub(Duration::from_millis(context.clock.now().abs_diff(progress.started_at))) {
        Some(left) if !left.is_zero() => sleep(left.min(SCRUB_CLOCK_INTERVAL)).await,
        _ => begin(context, false),
    }
}

async fn save(context: &NodeContext) {
    let (progress, disk) = (context.scrub.progress.lock().clone(), context.store.disk());
    if let Ok(Err(error)) = blocking(move || progress.save(&Files::open(disk)?)).await {
        tracing::warn!(%error, "failed to save the progress of the scrub");
    }
}

struct Pass<'a> {
    context: &'a NodeContext,
    is_paced: bool,
    /// Bodies that were read recently: many messages can share one.
    sound: BTreeSet<BodyHash>,
    /// The node's count of repaired bodies when the progress was last updated.
    repaired: u64,
    saved: Instant,
}

impl Pass<'_> {
    async fn run(mut self, (first, mut from): (GroupId, Vec<u8>)) {
        let context = self.context;
        tracing::info!(at = %first, "scrub started");
        save(context).await;
        if let Err(error) = blocking_with(&context.store, |store| store.drop_row_cache()).await {
            tracing::warn!(%error, "failed to empty the database's cache for the scrub");
        }
        for group in (first.0..=context.shards).map(GroupId) {
            let from = std::mem::take(&mut from);
            let Some(replica) = context.group(group).map(|held| held.context().replica) else { continue };
            let finding = self.replica(group, replica, from).await.unwrap_or_else(|error| {
                tracing::warn!(%group, %error, "replica could not be verified");
                Some(Finding::Unchecked(error.to_string()))
            });
            let mut progress = context.scrub.progress.lock();
            match (finding, progress.findings.get(&group)) {
                (Some(Finding::Unchecked(_)), Some(Finding::Outvoted | Finding::Disputed)) => {}
                (Some(finding), _) => drop(progress.findings.insert(group, finding)),
                (None, _) => drop(progress.findings.remove(&group)),
            }
            progress.groups_done += 1;
            progress.position = Some((GroupId(group.0 + 1), Vec::new()));
        }
        if !context.store.is_witness() {
            self.foreign_files().await;
        }
        // Messages that were reported as lost may have been deleted since.
        let lost = context.store.bodies().missing().into_iter().collect();
        if let Err(error) = context.body_repair.repair(&context.transport, lost).await {
            tracing::warn!(%error, "failed to repair message bodies, will retry");
        }
        {
            let mut progress = context.scrub.progress.lock();
            (progress.position, progress.finished_at) = (None, Some(context.clock.now()));
            let (messages, repaired, lost) = (progress.messages, progress.repaired, context.body_repair.lost_count());
            tracing::info!(messages, repaired, lost, "scrub finished");
        }
        save(context).await;
    }

    async fn replica(&mut self, group: GroupId, replica: u64, from: Vec<u8>) -> io::Result<Option<Finding>> {
        let context = self.context;
        self.bodies(group, from).await?;
        let started = Instant::now();
        blocking_with(&context.store, move |store| store.scrub_rows(group)).await?;
        let verdict = match compare(context, group).await {
            // An election or a snapshot can get in the way once.
            Err(_) | Ok(Verdict::Disputed) => compare(context, group).await.map_err(io::Error::other)?,
            Ok(verdict) => verdict,
        };
        let finding = act_on(context, group, replica, verdict).await;
        self.pause(started.elapsed()).await;
        Ok(finding)
    }

    async fn bodies(&mut self, group: GroupId, from: Vec<u8>) -> io::Result<()> {
        let (context, mut next, mut suspects) = (self.context, Some(from), BTreeSet::new());
        while let Some(from) = next {
            let (store, mut sound) = (context.store.clone(), std::mem::take(&mut self.sound));
            let (step, sound) = blocking(move || (store.scrub_bodies(group, &from, &mut sound), sound)).await?;
            let step = step?;
            (self.sound, next) = (sound, step.next);
            suspects.extend(step.suspects);
            let saves = self.saved.elapsed() >= SCRUB_SAVE_INTERVAL;
            if saves || next.is_none() || suspects.len() >= SCRUB_REPAIR_BATCH {
                context.body_repair.repair(&context.transport, std::mem::take(&mut suspects)).await?;
            }
            let (messages, repaired) = (step.checked.len() as u64, context.store.bodies().repaired());
            {
                let mut progress = context.scrub.progress.lock();
                progress.messages += messages;
                progress.bytes += step.bytes;
                progress.repaired += repaired - std::mem::replace(&mut self.repaired, repaired);
                if let Some(next) = &next {
                    progress.position = Some((group, next.clone()));
                }
            }
            if saves {
                save(context).await;
                self.saved = Instant::now();
            }
            let cost = step.bytes + messages * SCRUB_FILE_COST_BYTES;
            self.pause(Duration::from_millis(cost * 1_000 / SCRUB_BYTES_PER_SECOND)).await;
        }
        Ok(())
    }

    async fn foreign_files(&self) {
        let mut search = ForeignSearch::default();
        loop {
            let store = self.context.store.clone();
            let started = Instant::now();
            let Ok((step, rest)) = blocking(move || (search.step(&store), search)).await else { return };
            search = rest;
            match step {
                Ok(true) => self.pause(started.elapsed()).await,
                Ok(false) => break,
                Err(error) => tracing::warn!(%error, "failed to search a Maildir for foreign files"),
            }
        }
        search.found.sort_unstable();
        if let Some(first) = search.found.first() {
            tracing::warn!(?first, "the Maildir tree has files that are in no mailbox; see: mailnode verify");
        }
        *self.context.scrub.foreign_files.lock() = search.found;
    }

    async fn pause(&self, length: Duration) {
        if self.is_paced {
            sleep(length).await;
        }
    }
}

async fn act_on(context: &NodeContext, group: GroupId, replica: u64, verdict: Verdict) -> Option<Finding> {
    match verdict {
        Verdict::Agreed => None,
        Verdict::Disputed => {
            tracing::error!(%group, "the rows of the replicas differ and no majority agrees; see: mailnode status");
            Some(Finding::Disputed)
        }
        Verdict::Outvoted(source) => {
            tracing::error!(%group, replica, "the rows of this replica differ from the majority's");
            let Err(error) = replace(context, group, source).await else { return Some(Finding::Replaced) };
            tracing::error!(%group, %error, "replica not replaced; try again: mailnode verify");
            Some(Finding::Outvoted)
        }
    }
}
