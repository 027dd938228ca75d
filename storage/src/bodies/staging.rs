//! Bodies between their arrival and their place: which are staged, which records name them, and when a staged name may go.
//! A body is durable with the log record that names it (C1).

use super::{Bodies, place, shelf};
use crate::disk;
use crate::limits;
use model::{BodyHash, GroupId, hex};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::io;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

/// Directory of bodies that no applied entry names yet.
pub(super) const STAGING: &str = "staging";

/// Bodies between their arrival and the entry that names them being applied.
#[derive(Default)]
pub(super) struct Waiting {
    pub(super) staged: HashMap<BodyHash, Staged>,
    pub(super) named: BTreeMap<(GroupId, u64), Vec<BodyHash>>,
    pub(super) names: HashMap<BodyHash, u32>,
    /// Nowhere, and records may name them: how often that was said.
    pub(super) gone: HashMap<BodyHash, u32>,
}

pub(super) struct Staged {
    durable: bool,
    /// When it was finished, until a record names it.
    fresh_since: Option<Instant>,
    /// Linked to its place or not wanted: the staged name is needed only until files are synced.
    placed: bool,
    /// How often it was placed or released. A link that is made during a sync of files may not be durable after it.
    uses: u64,
}

impl Staged {
    /// Nobody needs the staged name but one who staged the same bytes again and has not named them yet.
    pub(super) fn settle(&mut self) {
        self.placed |= self.fresh_since.is_none();
        self.uses += 1;
    }
}

impl Waiting {
    /// Whatever needed a body needs it no more.
    pub(super) fn unname(&mut self, hash: &BodyHash) {
        if let Some(count) = self.names.get_mut(hash) {
            *count -= 1;
            if *count == 0 {
                self.names.remove(hash);
                if let Some(staged) = self.staged.get_mut(hash) {
                    staged.settle();
                }
            }
        }
    }

    /// A record that names the body needs it again.
    pub(super) fn miss(&mut self, hash: &BodyHash) {
        if let Some(count) = self.gone.get_mut(hash) {
            *count -= 1;
            if *count == 0 {
                self.gone.remove(hash);
            }
        }
    }
}

impl Bodies {
    pub(super) fn temporary_path(&self) -> String {
        format!("{STAGING}/arriving-{}", self.next_temporary.fetch_add(1, Ordering::Relaxed))
    }

    /// Whether a body is staged. Does not read the disk.
    pub fn is_staged(&self, hash: &BodyHash) -> bool {
        self.waiting.lock().staged.contains_key(hash)
    }

    /// Gives an arrived file its name.
    pub(super) fn staged(&self, temporary: &str, hash: BodyHash) -> io::Result<()> {
        self.overwrite_damaged(temporary, &hash)?;
        let _files = self.staged_files.lock();
        let renew = |there: &mut Staged| {
            there.fresh_since = Some(Instant::now());
            there.placed = false;
        };
        let is_known = self.waiting.lock().staged.get_mut(&hash).map(renew).is_some();
        if is_known && self.disk.stat(&staged_path(&hash))?.is_some() {
            return disk::ensure_unlinked(&*self.disk, temporary);
        }
        self.disk.rename(temporary, &staged_path(&hash))?;
        let new = Staged { durable: false, fresh_since: Some(Instant::now()), placed: false, uses: 0 };
        self.waiting.lock().staged.entry(hash).or_insert(new).durable = false;
        Ok(())
    }

    /// Notes that a record names bodies: they stay until it is applied or truncated.
    pub(crate) fn name(&self, group: GroupId, index: u64, hashes: &[BodyHash]) {
        if hashes.is_empty() {
            return;
        }
        let mut waiting = self.waiting.lock();
        for hash in hashes {
            *waiting.names.entry(*hash).or_default() += 1;
            if let Some(staged) = waiting.staged.get_mut(hash) {
                staged.fresh_since = None;
            }
        }
        waiting.named.entry((group, index)).or_default().extend_from_slice(hashes);
    }

    /// The records from `first` to `last` need their bodies no more: applied or truncated.
    pub(crate) fn forget(&self, group: GroupId, first: u64, last: u64) {
        let mut waiting = self.waiting.lock();
        if waiting.named.is_empty() {
            return;
        }
        let over: Vec<(GroupId, u64)> =
            waiting.named.range((group, first)..=(group, last)).map(|(at, _)| *at).collect();
        for hash in over.iter().filter_map(|at| waiting.named.remove(at)).flatten().collect::<Vec<_>>() {
            waiting.unname(&hash);
        }
    }

    /// Makes bodies durable wherever they are; returns those that are nowhere and may not be. One sync for many.
    pub(crate) fn make_durable(&self, hashes: &[BodyHash]) -> io::Result<Vec<BodyHash>> {
        let mut missing = Vec::new();
        let mut unsynced = HashSet::new();
        for hash in hashes {
            let durable = self.waiting.lock().staged.get(hash).map(|staged| staged.durable);
            match durable {
                Some(true) => {}
                Some(false) => drop(unsynced.insert(*hash)),
                // Another record's body: its own log may still be all that keeps it.
                None if self.is_placed(hash)? => self.sync_in(&place(hash), &shelf(hash))?,
                None if self.waiting.lock().gone.contains_key(hash) => {}
                None => missing.push(*hash),
            }
        }
        match unsynced.iter().next() {
            None => {}
            Some(only) if unsynced.len() == 1 => self.sync_in(&staged_path(only), STAGING)?,
            Some(_) => self.disk.sync_all()?,
        }
        let mut waiting = self.waiting.lock();
        for hash in unsynced {
            if let Some(staged) = waiting.staged.get_mut(&hash) {
                staged.durable = true;
            }
        }
        Ok(missing)
    }

    fn sync_in(&self, file: &str, directory: &str) -> io::Result<()> {
        self.disk.sync_file(file)?;
        self.disk.sync_directory(directory)
    }

    /// Places those of a snapshot's bodies that are staged; the caller holds them. They are synced first, because no
    /// log record could repair a torn one. The same sync frees the staged names of the batch before.
    pub(crate) fn place_received(&self, hashes: &[BodyHash]) -> io::Result<()> {
        let is_staged = |hash: &&BodyHash| self.waiting.lock().staged.contains_key(*hash);
        let received: Vec<&BodyHash> = hashes.iter().filter(is_staged).collect();
        let placed = self.placed_staged();
        self.disk.sync_all()?;
        self.sweep_staging(&placed)?;
        for hash in received {
            self.place(hash, None, false)?;
            if let Some(staged) = self.waiting.lock().staged.get_mut(hash) {
                staged.fresh_since = None;
            }
        }
        Ok(())
    }

    /// Gives up a staged name that no record has used, if the body is in its place too. For a witness, which has no
    /// sessions: a peer sent the body again, and the name would keep it for an hour.
    pub(crate) fn settle_duplicate(&self, hash: &BodyHash) -> io::Result<()> {
        let is_fresh = self.waiting.lock().staged.get(hash).is_some_and(|staged| staged.fresh_since.is_some());
        if is_fresh
            && self.is_placed(hash)?
            && let Some(staged) = self.waiting.lock().staged.get_mut(hash)
        {
            staged.fresh_since = None;
            staged.settle();
        }
        Ok(())
    }

    /// Bodies whose staged name may go once files are synced, each with its uses so far.
    pub(crate) fn placed_staged(&self) -> Vec<(BodyHash, u64)> {
        let waiting = self.waiting.lock();
        let over = waiting.staged.iter().filter(|(hash, staged)| staged.placed && !waiting.names.contains_key(hash));
        let mut over: Vec<_> = over.map(|(hash, staged)| (*hash, staged.uses)).collect();
        over.sort();
        over
    }

    /// Removes staged names: of placed bodies whose place is durable, and of those nothing named in time.
    pub(crate) fn sweep_staging(&self, placed: &[(BodyHash, u64)]) -> io::Result<()> {
        let age = Duration::from_secs(limits::STAGED_ORPHAN_AGE_S);
        let orphan = |staged: &Staged| staged.fresh_since.is_some_and(|since| since.elapsed() > age);
        let mut over = placed.to_vec();
        over.extend(
            self.waiting.lock().staged.iter().filter(|(_, one)| orphan(one)).map(|(hash, one)| (*hash, one.uses)),
        );
        for (hash, uses) in over {
            let _files = self.staged_files.lock();
            let mut waiting = self.waiting.lock();
            let is_over = |staged: &Staged| (staged.placed && staged.uses == uses) || orphan(staged);
            if waiting.names.contains_key(&hash) || !waiting.staged.get(&hash).is_some_and(is_over) {
                continue;
            }
            let removed = waiting.staged.remove_entry(&hash);
            drop(waiting);
            if let Err(error) = disk::ensure_unlinked(&*self.disk, &staged_path(&hash)) {
                self.waiting.lock().staged.extend(removed);
                return Err(error);
            }
        }
        Ok(())
    }

    /// At the start: keeps the staged files in `named`, removes all others. Returns how many were removed.
    pub(crate) fn take_over_staging(&self, named: &HashSet<BodyHash>) -> io::Result<usize> {
        let mut removed = 0;
        let mut found = self.disk.list(STAGING)?;
        found.sort();
        let mut waiting = self.waiting.lock();
        for name in found {
            match hash_of(&name).filter(|hash| named.contains(hash)) {
                Some(hash) => {
                    waiting.staged.insert(hash, Staged { durable: false, fresh_since: None, placed: false, uses: 0 });
                }
                None => {
                    disk::ensure_unlinked(&*self.disk, &format!("{STAGING}/{name}"))?;
                    removed += 1;
                }
            }
        }
        Ok(removed)
    }

    /// After recovery: the next sync of files makes staged names needless, but for those that unapplied records need.
    pub(crate) fn settle_staging(&self) {
        let mut waiting = self.waiting.lock();
        let Waiting { staged, names, .. } = &mut *waiting;
        staged.iter_mut().filter(|(hash, _)| !names.contains_key(hash)).for_each(|(_, staged)| staged.settle());
    }
}

pub(super) fn staged_path(hash: &BodyHash) -> String {
    format!("{STAGING}/{}", hash.to_hex())
}

pub(super) fn hash_of(name: &str) -> Option<BodyHash> {
    hex::decode(name).map(BodyHash)
}
