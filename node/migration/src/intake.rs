//! Copies what a source has and the mailbox lacks, folder by folder. Nothing that happens to one message ends it.

use super::line_ends::LineEnds;
use super::names::{Target, assign_uses};
use super::placements::Placements;
use super::plan::{Wishes, plan};
use super::progress::Progress;
use super::record::{History, MboxStore, Record, Verdict, short};
use super::renames::Earlier;
use super::report::Report;
use super::source::{Digest, Item, Offer, Role, Source, SourceFolder, Stop, Taken};
use mail_api::admin::AdminError;
use mail_core::limits::MESSAGE_BYTES_MAX;
use mail_core::units;
use model::limits::KEYWORDS_PER_FOLDER_MAX;
use node_server::admin::{ClientError, FolderItem, FolderUse, TransferClient, TransferRequest};
use node_server::limits::{IMPORT_READ_BYTES, IMPORT_SETTLED_BYTES, IMPORT_SETTLED_MESSAGES, TRANSFER_IDLE_TIMEOUT};
use std::io::{self, Read};
use std::path::Path;
use std::time::Instant;

/// What is said of a message that cannot be here.
pub fn too_large() -> String {
    format!("the message is larger than {}", units::size_text(MESSAGE_BYTES_MAX))
}

/// An import under way.
pub struct Intake {
    pub(super) node: TransferClient,
    pub(super) progress: Progress,
    pub(super) report: Report,
    /// The size of each message that was sent and is not known to be stored, and their sum.
    pub(super) unsettled: (Vec<u64>, u64),
    /// Messages that this run has copied and will meet again. They were not there before.
    pub(super) met_again: u64,
    pub(super) record: Record,
    buffer: Vec<u8>,
    /// The last bytes of the current message. A small one that is present already never goes to the node.
    unsent: Vec<u8>,
    kept_alive: Instant,
    pub(super) wishes: Wishes,
    pub(super) earlier: Earlier,
    placements: Placements,
    uses: Vec<(String, FolderUse)>,
}

/// Messages on their way into one folder.
#[derive(Clone, Copy)]
pub(super) struct Pass {
    pub folder: u64,
    /// Whether messages keep their UIDs.
    pub keeps_uids: bool,
}

impl Intake {
    /// Into the mailbox that `node` has opened.
    pub fn new(node: TransferClient, wishes: Wishes) -> Intake {
        let buffer = vec![0; IMPORT_READ_BYTES];
        Intake {
            node,
            progress: Progress::new(0),
            report: Report::default(),
            unsettled: Default::default(),
            met_again: 0,
            record: Record::default(),
            buffer,
            unsent: Vec::new(),
            kept_alive: Instant::now(),
            wishes,
            earlier: Earlier::default(),
            placements: Placements::default(),
            uses: Vec::new(),
        }
    }

    /// For the mbox store at `path`: a last message that has grown replaces its truncated copy.
    #[must_use]
    pub fn following_growth(mut self, path: &Path) -> Intake {
        self.record.mbox = Some(MboxStore::new(path));
        self
    }

    /// Puts folders where earlier runs have put them.
    #[must_use]
    pub fn with_placements(self, placements: Placements) -> Intake {
        Intake { placements, ..self }
    }

    /// With the special uses that the source's server gives to folders of these names.
    pub(super) fn with_uses(self, uses: &[(String, FolderUse)]) -> Intake {
        Intake { uses: uses.to_vec(), ..self }
    }

    /// Names the account in the progress, for imports that run side by side.
    pub fn named(self, address: &str) -> Intake {
        self.progress.set_name(address);
        self
    }

    /// Copies everything. The report is complete also when it ends early.
    pub fn run(mut self, source: &mut dyn Source) -> (Report, Result<(), Stop>) {
        let done = History::read(&mut self.node, self.wishes.again).and_then(|history| {
            self.record.history = history;
            self.copy_folders(source)
        });
        if matches!(done, Err(Stop::Source(_))) {
            // Keeps what has arrived. If that fails too, the first cause is the one to show.
            let _ = self.settle();
        }
        self.report.unconfirmed = self.unsettled.0.len() as u64;
        self.progress.finish();
        (self.report, done)
    }

    pub(super) fn copy_folders(&mut self, source: &mut dyn Source) -> Result<(), Stop> {
        let mut folders = source.folders(&mut self.report)?;
        assign_uses(&mut folders, &self.uses);
        self.progress.set_total(folders.iter().map(|folder| folder.messages).sum());
        let here = self.node.folders()?;
        self.record.open(&mut self.node, &here)?;
        let targets = plan(source, &folders, &here, &self.wishes, &mut self.placements, &mut self.report);
        self.placements.save();

        let below = self.wishes.below.as_deref().or(source.destination()).map(str::to_owned);
        self.record.aim(&targets, &here, below.as_deref());
        if let Some(history) = &mut self.record.history {
            history.save(&mut self.node)?;
        }
        self.find_renamed(source, (&folders, &targets), &here)?;
        let ids =
            folders.iter().zip(&targets).map(|(folder, it)| (it.name.clone(), self.record.filled(folder, it, &here)));
        self.earlier = Earlier { ids: ids.collect(), below };

        let mut order: Vec<usize> = (0..folders.len()).collect();
        // What other folders have is not copied again from the folder that has everything.
        order.sort_by_key(|at| folders.get(*at).is_some_and(|folder| folder.role == Some(Role::All)));
        for at in order {
            if let (Some(folder), Some(target)) = (folders.get(at), targets.get(at)) {
                let copied = self.copy_folder(source, at, (folder, target));
                if matches!(copied, Err(Stop::Node(_))) {
                    self.report.note(&target.name, "the import stopped in this folder");
                }
                copied?;
            }
        }
        self.copy_postponed(source, &folders, &targets)?;
        self.record.finish(&mut self.node, &mut self.report)
    }

    fn copy_folder(
        &mut self,
        source: &mut dyn Source,
        at: usize,
        (folder, target): (&SourceFolder, &Target),
    ) -> Result<(), Stop> {
        let Some(here) = self.destination(source, at, (folder, target))? else { return Ok(()) };

        // The record knows a folder by its planned name, also after a rename here.
        self.record.enter(at, folder, &FolderItem { name: target.name.clone(), ..here.clone() });
        let mut items = source.items(at, &mut self.report)?;
        let mut count = items.len();
        let before = self.report.copied;
        let with_ids =
            if self.record.brought.is_some() && !source.pop3_ids().is_empty() { items.clone() } else { Vec::new() };
        let old = self.record.split(&mut items);
        if self.wishes.keep_uids && folder.role != Some(Role::All) {
            items = self.copy_with_uids(source, at, &here, items, &old)?;
        }

        let left = items.len() + old.len();
        let mut unread = self.record.select(&mut self.node, &here, items, &old)?;
        let skipped = (left - unread.len()) as u64;
        self.count_present(skipped);
        self.progress.advance(skipped, 0);

        let pass = Pass { folder: here.id, keeps_uids: false };
        loop {
            if count as u64 >= folder.messages {
                self.record_tail(source, at, &unread)?;
            }
            if let Some(growth) = &mut self.record.folder.growth {
                growth.compare(&self.record.replicated.tails, source, &unread)?;
            }
            source.read(at, &unread, &mut |item, offer| self.take(pass, item, offer))?;
            unread = source.more_items(at)?;
            if unread.is_empty() {
                break;
            }
            count += unread.len();
        }
        self.met_again = 0;
        source.report_left_out(at, &mut self.report);
        self.settle()?;

        self.record.finish_folder(&mut self.node, &mut self.report, &here)?;
        self.keep_pop3_ids(source.pop3_ids(), &with_ids)?;
        let copied = self.report.copied.saturating_sub(before);
        self.progress.line(&format!(
            "{}: {copied} of {} copied",
            here.name,
            units::count(count, "message", "messages")
        ));
        Ok(())
    }

    /// Before the last batch of an mbox folder is copied, so that an interrupted run leaves no tail unrecorded.
    fn record_tail(&mut self, source: &mut dyn Source, at: usize, batch: &[Item]) -> Result<(), Stop> {
        if let Some((growth, last)) = self.record.folder.growth.as_ref().zip(batch.last())
            && let Some((keys, hash)) = growth.tail(source, at, last)?
        {
            self.settle()?;
            self.record.replicated.add_tail(&mut self.node, &keys, hash)?;
        }
        Ok(())
    }

    /// Copies one message unless it is there.
    pub(super) fn take(&mut self, pass: Pass, item: &Item, offer: Offer<'_>) -> Result<Taken, Stop> {
        // A tail that another message follows is complete.
        if let Some(tail) = self.record.folder.growth.as_mut().and_then(|growth| growth.met.take()) {
            self.settle()?;
            self.record.replicated.spend_tail(&mut self.node, tail)?;
        }

        let body = match offer.body {
            Ok(body) => body,
            Err(reason) => {
                self.report.problem(offer.place, reason);
                self.progress.advance(1, 0);
                return Ok(Taken::Done);
            }
        };

        let (labels, dropped) = self.record.folder.known.admit(&item.labels);
        let mut append = Some(TransferRequest::Append {
            folder: pass.folder,
            labels,
            internal_date: item.date,
            uid: item.uid.filter(|_| pass.keeps_uids),
            first_folder: Some(self.record.folder.key),
        });
        if let Some(growth) = &mut self.record.folder.growth {
            growth.begin(&self.record.replicated.tails, item);
        }
        let (size, hash) = match self.send(body, &mut append)? {
            Ok(sent) => sent,
            Err(error) => {
                self.end(append, false)?;
                return Ok(Taken::Broken(error));
            }
        };
        self.progress.advance(1, size);
        if !(1..=MESSAGE_BYTES_MAX).contains(&size) {
            self.end(append, false)?;
            self.report.problem(offer.place, if size == 0 { "the message is empty".to_owned() } else { too_large() });
            return Ok(Taken::Done);
        }

        let verdict = self.record.judge(item, size, hash);
        self.end(append, verdict == Verdict::New)?;
        if matches!(verdict, Verdict::New | Verdict::Present) && !dropped.is_empty() {
            let reason = format!("a folder holds {KEYWORDS_PER_FOLDER_MAX} keywords; dropped: {}", dropped.join(" "));
            self.report.problem(&offer.place, reason);
        }
        match verdict {
            Verdict::Present | Verdict::Brought => self.count_present(1),
            Verdict::Undecided => {
                self.report.leave_out(offer.place, "moved or copied here during this run; the next run brings a copy");
            }
            Verdict::New => {
                if let Some(history) = &self.record.history {
                    history.announce_sent(&mut self.node)?;
                }
                let (sizes, sum) = &mut self.unsettled;
                sizes.push(size);
                *sum += size;
                if sizes.len() as u64 >= IMPORT_SETTLED_MESSAGES || *sum >= IMPORT_SETTLED_BYTES {
                    self.settle()?;
                }
            }
        }
        Ok(Taken::Done)
    }

    fn count_present(&mut self, messages: u64) {
        let own = messages.min(self.met_again);
        self.met_again -= own;
        self.report.already_there += messages - own;
    }

    /// Waits until the node has stored everything. If it fails, counts what it has stored before.
    pub(super) fn settle(&mut self) -> Result<(), Stop> {
        let (sizes, sum) = &mut self.unsettled;
        if sizes.is_empty() {
            return Ok(());
        }
        let (stored, failure) = self.node.settle()?;
        let bytes: u64 = sizes.drain(..sizes.len().min(stored as usize)).sum();
        *sum -= bytes;
        self.report.copied += stored;
        self.report.bytes += bytes;

        if failure.as_ref().is_none_or(AdminError::is_refusal) {
            self.unsettled = Default::default();
        }
        if let Some(error) = failure {
            return Err(ClientError::Node(error).into());
        }

        if let Some(brought) = &mut self.record.brought {
            brought.confirm_sent()?;
        }
        if let Some(history) = &mut self.record.history {
            history.confirm_sent();
        }
        Ok(())
    }

    /// Sends all but the last bytes of a message; its size and hash. It ends early when it is too large.
    fn send(
        &mut self,
        body: &mut dyn Read,
        append: &mut Option<TransferRequest>,
    ) -> Result<io::Result<(u64, Digest)>, Stop> {
        let (mut ends, mut hasher, mut size) = (LineEnds::default(), blake3::Hasher::new(), 0);
        self.unsent.clear();
        loop {
            let length = match body.read(&mut self.buffer) {
                Ok(0) => return Ok(Ok((size, short(hasher.finalize())))),
                Ok(length) => length,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) => return Ok(Err(error)),
            };
            if !self.unsent.is_empty() {
                self.flush(append.take())?;
            }
            ends.push(self.buffer.get(..length).unwrap_or_default(), &mut self.unsent);
            if let Some(growth) = &mut self.record.folder.growth {
                growth.read(&hasher, size, &self.unsent);
            }
            size += self.unsent.len() as u64;
            if size > MESSAGE_BYTES_MAX {
                return Ok(Ok((size, Digest::default())));
            }
            hasher.update(&self.unsent);
        }
    }

    /// `append` begins the message, unless that has happened.
    fn flush(&mut self, append: Option<TransferRequest>) -> Result<(), Stop> {
        if let Some(append) = append {
            self.node.begin(&append)?;
        }
        self.node.send(&self.unsent)?;
        self.unsent.clear();
        Ok(())
    }

    fn end(&mut self, append: Option<TransferRequest>, is_kept: bool) -> Result<(), Stop> {
        if is_kept {
            self.flush(append)?;
        } else if append.is_some() {
            return self.keep_alive();
        }
        Ok(self.node.end(is_kept)?)
    }

    /// The node closes a connection that is silent for long.
    pub(super) fn keep_alive(&mut self) -> Result<(), Stop> {
        if self.kept_alive.elapsed() > TRANSFER_IDLE_TIMEOUT / 4 {
            self.node.folders()?;
            self.kept_alive = Instant::now();
        }
        Ok(())
    }
}
