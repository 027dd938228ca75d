//! The backup of one group while this node leads it: the log at every tick, and beside it snapshots when they are due.
//!
//! [`upload`] saves the next entries of the log with their bodies. It blocks.

use super::Context;
use super::snapshot::Uploader;
use crate::backup::error::{BackupError, Result, unless_damaged};
use crate::backup::format::{GroupObjects, History, Kind, Manifest, Name, PackWriter, SavedGroup, Segment, Upload};
use crate::backup::progress::{Job, Saved};
use crate::backup::restore::each_body;
use crate::limits::backup::{SEGMENT_BYTES_MAX, SEGMENTS_PER_SNAPSHOT_MAX, SNAPSHOT_RETRY_MS, UNREADABLE_RETRY_MS};
use cluster::runtime::blocking_with;
use cluster::{Bodies, Clock, Export};
use faults::Fault;
use mail_core::runner::JobHandle;
use mail_core::time::is_far_ahead;
use model::UnixMillis;
use std::collections::BTreeSet;
use tokio::sync::Mutex;

struct Saver {
    context: Context,
    handle: JobHandle,
    objects: GroupObjects,
    replica: Export,
    /// `None` until the target was read. Locked during an upload of the log.
    head: Mutex<Option<Head>>,
}

/// The end of the newest chain.
#[derive(Clone, Copy, Default)]
struct Head {
    saved: Saved,
    segments: usize,
    /// There is a chain, and the local log continues it.
    is_continued: bool,
}

/// Never ends while the group has a replica here.
pub async fn run(mut context: Context, handle: JobHandle) {
    let _work = context.guard_work();
    let group = handle.group();
    let Some(replica) = context.backup.cluster.export(group) else { return };
    let objects = context.repository.group(context.settings.generation, group);
    let saver = Saver { context, handle, objects, replica, head: Mutex::new(None) };
    futures::future::join(saver.follow_log(), saver.take_snapshots()).await;
}

impl Saver {
    async fn follow_log(&self) {
        let (backup, job) = (&self.context.backup, Job::Log(self.objects.group));
        let mut ticks = backup.ticks.subscribe();
        loop {
            let request = backup.progress.borrow().request;
            if self.leads().await {
                let result = self.catch_up().await;
                self.report(job, request, result).await;
            }
            let _ = ticks.changed().await;
        }
    }

    async fn take_snapshots(&self) {
        let (backup, job) = (&self.context.backup, Job::Snapshot(self.objects.group));
        let (mut ticks, mut attempted_at) = (backup.ticks.subscribe(), 0);
        while ticks.changed().await.is_ok() {
            let Some(head) = self.head.lock().await.filter(|head| head.is_continued) else { continue };
            let (request, is_requested, has_failed) = {
                let progress = backup.progress.borrow();
                let last = progress.outcomes.get(&job);
                let (served, has_failed) = last.map_or((0, false), |last| (last.request, last.error.is_some()));
                let wanted = if has_failed { progress.request } else { progress.snapshot_request };
                (progress.request, wanted > served, has_failed)
            };
            let now = backup.clock.now();
            let is_due =
                if has_failed { now.abs_diff(attempted_at) >= SNAPSHOT_RETRY_MS } else { self.is_due(&head, now) };
            if is_requested || is_due {
                attempted_at = now;
                let result = self.snapshot().await;
                self.report(job, request, result).await;
            }
        }
    }

    /// The failure of a deposed leader is none of the backup: its successor runs the job.
    async fn report(&self, job: Job, request: u64, result: Result<()>) {
        if result.is_ok() || self.leads().await {
            self.handle.note(&result);
            self.context.backup.report(self.objects.generation, job, request, result);
        }
    }

    /// Passes a read barrier, so every acknowledged entry is applied here when it returns `true`.
    async fn leads(&self) -> bool {
        let (cluster, group) = (&self.context.backup.cluster, self.objects.group);
        cluster.read(group).await.is_ok() && cluster.leads(group)
    }

    async fn barrier(&self) -> Result<()> {
        let lost = || BackupError::Unavailable(format!("{} has no leader", self.objects.group));
        self.leads().await.then_some(()).ok_or_else(lost)
    }

    fn is_due(&self, Head { saved, segments, .. }: &Head, now: UnixMillis) -> bool {
        let age = now.saturating_sub(saved.snapshot_at);
        // Restores of later moments then start after what a wrong clock has dated.
        let is_misdated = is_far_ahead(saved.snapshot_at.max(saved.changed_at), now);
        (saved.indexes.log > saved.indexes.snapshot && age / 1000 >= self.context.settings.every_s)
            || is_misdated
            || *segments >= SEGMENTS_PER_SNAPSHOT_MAX
            || (saved.unreadable > 0 && age >= UNREADABLE_RETRY_MS)
    }

    async fn catch_up(&self) -> Result<()> {
        while !self.upload_log().await?.is_continued {
            self.snapshot().await?;
        }
        Ok(())
    }

    /// Uploads every entry that was acknowledged before the call, unless the log does not continue the backup.
    async fn upload_log(&self) -> Result<Head> {
        let backup = &self.context.backup;
        let mut locked = self.head.lock().await;
        let head = match &mut *locked {
            Some(head) => head,
            unknown => unknown.insert(self.find_head().await?),
        };
        let started = backup.clock.now();
        self.barrier().await?;
        let applied = self.replica.applied();
        while head.is_continued && head.saved.indexes.log < applied {
            let (objects, replica, index) = (self.objects.clone(), self.replica.clone(), head.saved.indexes.log);
            let (bodies, clock) = (backup.cluster.bodies(), backup.clock.clone());
            let upload = move || upload(&objects, &replica, &bodies, &*clock, index);
            let Some(uploaded) = backup.limited(upload).await? else {
                tracing::warn!(group = %self.objects.group, "log was purged before it was backed up; taking a snapshot");
                head.is_continued = false;
                break;
            };
            (head.saved.indexes.log, head.saved.changed_at) = (uploaded.end, started);
            head.saved.unreadable += uploaded.unreadable;
            head.segments += 1;
        }
        if head.is_continued {
            head.saved.until = started;
            self.publish(head.saved);
        }
        Ok(*head)
    }

    fn publish(&self, saved: Saved) {
        let GroupObjects { generation, group, .. } = self.objects;
        self.context.backup.update(generation, |progress| progress.groups.extend([(group, saved)]));
    }

    async fn find_head(&self) -> Result<Head> {
        let (context, objects) = (self.context.clone(), self.objects.clone());
        let known = context.backup.progress.borrow().groups.get(&objects.group).copied().unwrap_or_default();
        let find = move || {
            context.check_target()?;
            let Some(chain) = History::read(&objects)?.newest() else { return Ok(Head::default()) };
            let manifest = unless_damaged(objects.get::<Manifest>(Kind::Snapshot, chain.snapshot))?;
            let saved = Saved {
                indexes: SavedGroup { snapshot: chain.snapshot.upload.index, log: chain.end() },
                snapshot_at: chain.snapshot.number,
                unreadable: manifest.as_ref().map_or(0, |manifest| manifest.unreadable).max(known.unreadable),
                ..known
            };
            Ok(Head { saved, segments: chain.segments.len(), is_continued: manifest.is_some() })
        };
        self.context.backup.limited(find).await
    }

    async fn snapshot(&self) -> Result<()> {
        let backup = &self.context.backup;
        let (name, mut manifest, _pinned_log) = self.upload_snapshot().await?;
        // The older chain reaches the snapshot first, so that no moment between them is lost. The barrier in it also
        // fences a deposed leader, whose catalogs may name packs that are pruned by now.
        let index = name.upload.index;
        manifest.log_until = self.upload_log().await?.saved.indexes.log.min(index);
        let (objects, unreadable) = (self.objects.clone(), manifest.unreadable);
        backup.limited(move || objects.put(Kind::Snapshot, name, &manifest)).await?;
        let mut locked = self.head.lock().await;
        let before = locked.unwrap_or_default().saved;
        let (indexes, at) = (SavedGroup { snapshot: index, log: before.indexes.log.max(index) }, name.number);
        let changed_at = before.changed_at.min(backup.clock.now()).max(at);
        let saved = Saved { indexes, snapshot_at: at, changed_at, unreadable, ..before };
        *locked = Some(Head { saved, segments: 0, is_continued: true });
        drop(locked);
        self.upload_log().await.map(drop)
    }

    async fn upload_snapshot(&self) -> Result<(Name, Manifest, storage::Snapshot)> {
        let backup = &self.context.backup;
        let permit = backup.snapshot_uploads.clone().acquire_owned().await?;
        let (replica, bodies, clock) = (self.replica.clone(), backup.cluster.bodies(), backup.clock.clone());
        let upload = move |objects: &GroupObjects| {
            let (snapshot, _permit) = (replica.state().pin_rows()?, permit);
            let name = Upload::new(snapshot.position().index).name(clock.now());
            let (upload, rows) = (name.upload, snapshot.rows());
            let manifest = Uploader { objects, upload, rows, bodies: &bodies, replica: &replica }.run()?;
            Ok((name, manifest, snapshot))
        };
        blocking_with(&self.objects, upload).await
    }
}

pub struct Uploaded {
    /// The index of the last entry.
    pub end: u64,
    /// Bodies that rows name and no replica could read.
    pub unreadable: u64,
}

/// Uploads one segment of the entries after `index`; `None` when they are purged.
pub fn upload(
    objects: &GroupObjects,
    replica: &Export,
    bodies: &Bodies,
    clock: &dyn Clock,
    index: u64,
) -> Result<Option<Uploaded>> {
    let entries = replica.entries_after(index, SEGMENT_BYTES_MAX)?;
    if entries.is_empty() {
        return Ok(None);
    }
    let mut segment = Segment { at: clock.now(), entries, bodies: Vec::new() };
    let (upload, end) = (Upload::new(index), index + segment.entries.len() as u64);
    let (mut packs, mut seen, mut absent) = (PackWriter::new(objects, upload), BTreeSet::new(), BTreeSet::new());
    for entry in &mut segment.entries {
        entry.take_if(|entry| model::backup::is_omitted(&entry.command));
        let named = entry.iter_mut().flat_map(|entry| model::backup::detach_bodies(&mut entry.command));
        for body in named.filter(|body| seen.insert(body.hash)) {
            match packs.add(bodies, &body)? {
                Some(location) => segment.bodies.push(location),
                None => absent.extend([body.hash]),
            }
        }
    }
    // The body of a rejected entry is gone too, but nothing needs it.
    let mut unreadable = 0;
    if !absent.is_empty() {
        each_body(objects.group, &replica.state().read()?, |_, hash, _| {
            unreadable += u64::from(absent.remove(&hash));
            Ok(())
        })?;
    }
    packs.finish().or_else(|error| if faults::planted(Fault::BackupIgnoresError) { Ok(()) } else { Err(error) })?;
    objects.put(Kind::Log, upload.name(end), &segment)?;
    Ok(Some(Uploaded { end, unreadable }))
}
