//! The indexing thread: takes what changed, brings the index up to date account by account, and commits now and then.
//!
//! An account in the index is followed until it is removed, needed or not. Otherwise its words would outlive its mail, and
//! a replica that was rolled back could reach the indexed state again with other mail.

use super::burst::Pause;
use super::documents::Cursor;
use super::news::Changed;
use super::{Backlog, Content, Shared};
use crate::limits::documents::IDLE_COMMIT_INTERVAL;
use crate::limits::{
    INDEX_COMMIT_INTERVAL, INDEX_ERASURE_AFTER, INDEX_GATHER, INDEX_IDLE_WAIT, INDEX_SWEEP_INTERVAL,
    INDEXED_ACCOUNTS_AT_ONCE, INDEXING_RETRY_WAIT,
};
use cluster::Cluster;
use mail_core::runner::JobHandle;
use model::directory::view;
use model::mailbox::email::EmailId;
use model::mailbox::{lookup, retained};
use model::{AccountId, GroupId};
use search::{Error, Progress, Purge, Reader, Writer};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

/// See the module. Blocks.
pub struct Feeder {
    pub(super) cluster: Cluster,
    pub(super) shared: Arc<Shared>,
    pub(super) writer: Writer,
    reader: Reader,
    job: JobHandle,
    /// Progress that is recorded and not committed yet; `None` for accounts that were removed.
    recorded: HashMap<AccountId, Option<Progress>>,
    /// Whether there is anything to commit.
    is_changed: bool,
    /// Whether searches of documents wait for that commit.
    pub(super) is_urgent: bool,
    /// Accounts whose documents have had a turn and need another.
    pub(super) cursors: HashMap<AccountId, Cursor>,
    committed: Instant,
    /// Accounts that could not be read, to be tried again.
    failed: BTreeMap<AccountId, GroupId>,
    /// Whether one of them waits because of the process that extracts text.
    is_stalled: bool,
    /// Their Emails that could not be read once.
    pub(super) unreadable: HashMap<AccountId, BTreeSet<EmailId>>,
    retried: Instant,
    swept: Instant,
    /// The latest purges that the index has followed.
    purge: Option<Purge>,
    /// Whether segments may still have their text.
    is_erasing: bool,
}

/// Why an account is not up to date.
pub enum Trouble {
    /// The index failed: nothing more can be indexed now.
    Index(Error),
    /// A row or body of this account cannot be read now.
    Account(String),
    /// The process that extracts text does not work.
    Extraction(String),
    /// The node stops.
    Over,
}

impl From<Error> for Trouble {
    fn from(error: Error) -> Self {
        Trouble::Index(error)
    }
}

impl Feeder {
    /// Opens the index and shows it to searches.
    ///
    /// # Errors
    /// As [`search::open`].
    pub fn open(folder: &Path, cluster: Cluster, shared: Arc<Shared>, job: JobHandle) -> Result<Feeder, Error> {
        let (writer, reader) = match shared.content {
            Content::Messages => search::open(folder)?,
            Content::Documents => search::open_documents(folder)?,
        };
        *shared.reader.write() = Some(reader.clone());
        shared.waiting.lock().clear();
        // Whatever changed since the last commit.
        cluster.groups().filter(|group| !group.is_directory()).for_each(|shard| shared.news.shard(shard));
        let (now, failed, recorded) = (Instant::now(), BTreeMap::new(), HashMap::new());
        Ok(Feeder {
            purge: writer.last_purge(),
            is_erasing: true,
            cluster,
            shared,
            writer,
            reader,
            job,
            recorded,
            is_changed: false,
            is_urgent: false,
            cursors: HashMap::new(),
            committed: now,
            failed,
            is_stalled: false,
            unreadable: HashMap::new(),
            retried: now,
            swept: now,
        })
    }

    /// Indexes until the node stops.
    ///
    /// # Errors
    /// When the index fails.
    pub fn run(mut self) -> Result<(), Error> {
        while !self.shared.news.is_over() {
            let idle_wait = if self.failed.is_empty() { INDEX_IDLE_WAIT } else { INDEXING_RETRY_WAIT };
            let wait = if self.is_changed { INDEX_COMMIT_INTERVAL } else { idle_wait };
            let changed = self.shared.news.take(if self.is_erasing { Duration::ZERO } else { wait });
            let is_quiet = changed.accounts.is_empty() && changed.shards.is_empty();
            if changed.is_damaged {
                return Err(Error::Damaged("a search failed".to_owned()));
            }
            match self.catch_up(changed).and_then(|()| self.follow_purges()) {
                Err(Trouble::Index(error)) => return Err(error),
                Err(Trouble::Account(reason) | Trouble::Extraction(reason)) => {
                    tracing::info!(reason, "full-text indexing of a shard failed");
                }
                Err(Trouble::Over) | Ok(()) => {}
            }
            *self.shared.backlog.lock() = Backlog::default();
            self.commit_if_due()?;
            self.erase_purged()?;
            if !self.is_changed && !self.is_stalled {
                self.job.report(Ok(()));
            }
            if is_quiet && !self.is_changed {
                self.writer.rest();
            }
            if self.retried.elapsed() > INDEXING_RETRY_WAIT {
                (self.retried, self.is_stalled) = (Instant::now(), false);
                let failed = std::mem::take(&mut self.failed);
                failed.into_iter().for_each(|(account, shard)| self.shared.news.account(account, shard));
            }
            self.pause();
        }
        self.commit()
    }

    /// Changes that come close together are looked at once.
    fn pause(&self) {
        let (mut pause, applied) = (Pause::default(), || self.cluster.metrics().applied_entries);
        loop {
            let before = applied();
            self.shared.news.rest(INDEX_GATHER);
            if !pause.goes_on(INDEX_GATHER, applied() - before) {
                return;
            }
        }
    }

    fn catch_up(&mut self, changed: Changed) -> Result<(), Trouble> {
        self.catch_up_searched()?;
        for (account, shard) in changed.accounts {
            self.catch_up_account(account, shard)?;
            self.catch_up_searched()?;
        }
        let is_any = !changed.shards.is_empty();
        for shard in changed.shards {
            self.catch_up_shard(shard)?;
        }
        if is_any || self.swept.elapsed() >= INDEX_SWEEP_INTERVAL { self.sweep() } else { Ok(()) }
    }

    /// Accounts that somebody has searched go before the rest of a backlog. The next search repeats one that is skipped.
    fn catch_up_searched(&mut self) -> Result<(), Trouble> {
        for account in self.shared.news.take_searched() {
            let directory = self.cluster.read_stale(GroupId::DIRECTORY).ok();
            let shard = directory.and_then(|rows| view::account(&rows, account).ok().flatten()).map(|row| row.shard);
            if let Some(shard) = shard.filter(|shard| self.has_replica(*shard)) {
                self.catch_up_account(account, shard)?;
            }
        }
        Ok(())
    }

    fn has_replica(&self, shard: GroupId) -> bool {
        self.cluster.groups().any(|group| group == shard)
    }

    fn catch_up_shard(&mut self, shard: GroupId) -> Result<(), Trouble> {
        let mut last = None;
        loop {
            // It may have been moved away.
            let Ok(rows) = self.cluster.read_stale(shard) else { return Ok(()) };
            let accounts = lookup::accounts(&rows, last, INDEXED_ACCOUNTS_AT_ONCE);
            drop(rows);
            let accounts = accounts.map_err(|error| Trouble::Account(error.to_string()))?;
            let Some((latest, _)) = accounts.last() else { return Ok(()) };
            last = Some(*latest);
            for (account, index) in accounts {
                let progress = self.progress(account)?;
                let is_done = progress.map_or(index.messages == 0, |progress| {
                    progress.covered == progress.state && progress.state == index.emails
                });
                if is_done {
                    continue;
                }
                if self.shared.content == Content::Documents {
                    // It queues, so that the backlog of all shards is known before the first turn.
                    if progress.is_none() && self.shared.duties.lock().needs(account, shard) {
                        self.shared.waiting.lock().insert(account, index.messages);
                    }
                    self.shared.news.account(account, shard);
                } else {
                    self.catch_up_account(account, shard)?;
                    self.catch_up_searched()?;
                }
            }
        }
    }

    fn catch_up_account(&mut self, account: AccountId, shard: GroupId) -> Result<(), Trouble> {
        // Its turn counts anew.
        self.shared.waiting.lock().remove(&account);
        let is_needed = self.shared.duties.lock().needs(account, shard);
        if !is_needed && self.progress(account)?.is_none() {
            self.unreadable.remove(&account);
            return Ok(());
        }
        match self.index_account(account, shard) {
            Err(Trouble::Account(reason)) => {
                tracing::info!(account = account.0, reason, "failed to index an account, will retry");
                self.failed.insert(account, shard);
                Ok(())
            }
            Err(Trouble::Extraction(reason)) => {
                self.job.report(Err(reason.into()));
                self.failed.insert(account, shard);
                self.is_stalled = true;
                Ok(())
            }
            done => {
                self.unreadable.remove(&account);
                done
            }
        }
    }

    /// Removes accounts that do not exist any more, have moved to other nodes, or have not been needed for long. Erases
    /// the text of removed mail.
    fn sweep(&mut self) -> Result<(), Trouble> {
        self.swept = Instant::now();
        let Ok(directory) = self.cluster.read_stale(GroupId::DIRECTORY) else { return Ok(()) };
        let here: BTreeSet<GroupId> = self.cluster.groups().collect();
        let mut indexed = Vec::new();
        for account in self.reader.accounts()? {
            match view::account(&directory, account)?.filter(|row| here.contains(&row.shard)) {
                Some(row) => indexed.push((account, row.shard)),
                None => self.remove(account)?,
            }
        }
        let expired = self.shared.duties.lock().expire(&indexed, Instant::now());
        for account in expired {
            self.remove(account)?;
        }

        drop(directory);
        if self.is_changed {
            self.commit()?;
        }
        let room = self.cluster.store().space().room();
        self.writer.erase_oldest(SystemTime::now() - INDEX_ERASURE_AFTER, room)?;
        // A segment with purged text may have lacked room.
        self.is_erasing = true;
        Ok(())
    }

    /// After a purge, removes all deleted Emails from the index, and has their segments rewritten. The shard records
    /// only that there was a purge, and not whose.
    fn follow_purges(&mut self) -> Result<(), Trouble> {
        let shards = Vec::from_iter(self.cluster.groups().filter(|group| !group.is_directory()));
        let known = Vec::from_iter(self.purge.iter().flat_map(|purge| purge.label.lines()));
        let (mut label, mut purged) = (String::new(), BTreeSet::new());
        for shard in shards {
            let Ok(rows) = self.cluster.read_stale(shard) else { continue };
            let Ok(Some(index)) = retained::erased_at(&rows) else { continue };
            let line = format!("{} {index}", shard.0);
            if !known.contains(&line.as_str()) {
                purged.insert(shard);
            }
            label += &(line + "\n");
        }
        if purged.is_empty() {
            return Ok(());
        }

        // The news of the deletions may still be on their way, and only committed accounts are listed.
        self.commit()?;
        let directory = self.rows(GroupId::DIRECTORY)?;
        let mut indexed = Vec::new();
        for account in self.reader.accounts()? {
            indexed.push((account, view::account(&directory, account)?.map(|row| row.shard)));
        }
        drop(directory);
        for (account, shard) in indexed {
            match shard {
                None => self.remove(account)?,
                Some(shard) if purged.contains(&shard) => self.catch_up_account(account, shard)?,
                Some(_) => {}
            }
        }

        self.commit()?;
        (self.purge, self.is_erasing) = (Some(self.writer.note_purge(&label)?), true);
        Ok(())
    }

    /// Rewrites one segment that may have purged text, so that new mail is indexed between two of them.
    fn erase_purged(&mut self) -> Result<(), Error> {
        let before = self.purge.as_ref().map(|purge| purge.before).filter(|_| self.is_erasing);
        self.is_erasing = false;
        let Some(before) = before else { return Ok(()) };

        if self.is_changed {
            self.commit()?;
        }
        self.is_erasing = self.writer.erase_oldest(before, self.cluster.store().space().room())?;
        Ok(())
    }

    /// Removes all of an account.
    pub(super) fn remove(&mut self, account: AccountId) -> Result<(), Error> {
        self.recorded.insert(account, None);
        self.cursors.remove(&account);
        self.shared.waiting.lock().remove(&account);
        self.is_changed = true;
        self.writer.remove_account(account)
    }

    /// How far an account is indexed, with what is not committed yet.
    pub(super) fn progress(&self, account: AccountId) -> Result<Option<Progress>, Error> {
        self.recorded.get(&account).map_or_else(|| self.reader.progress(account), |progress| Ok(*progress))
    }

    pub(super) fn record(&mut self, account: AccountId, progress: Progress) -> Result<(), Error> {
        self.writer.record(account, progress)?;
        self.recorded.insert(account, Some(progress));
        self.is_changed = true;
        self.commit_if_due()
    }

    /// Whether indexing may go on.
    pub(super) fn check(&self) -> Result<(), Trouble> {
        if self.shared.news.is_over() {
            return Err(Trouble::Over);
        }
        let is_full = self.cluster.store().space().full;
        if is_full { Err(Trouble::Index(Error::Io(io::ErrorKind::StorageFull.into()))) } else { Ok(()) }
    }

    fn commit_if_due(&mut self) -> Result<(), Error> {
        let can_wait = self.shared.content == Content::Documents && !self.is_urgent;
        let interval = if can_wait { IDLE_COMMIT_INTERVAL } else { INDEX_COMMIT_INTERVAL };
        if self.is_changed && self.committed.elapsed() >= interval { self.commit() } else { Ok(()) }
    }

    fn commit(&mut self) -> Result<(), Error> {
        self.writer.commit()?;
        self.recorded.clear();
        (self.is_changed, self.is_urgent, self.committed) = (false, false, Instant::now());
        Ok(())
    }
}
