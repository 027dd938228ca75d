//! Nothing in an mbox file shows for sure that its last message is complete. So a record ([`super::brought`] or
//! [`super::tails`]) keeps that message's size and hash, and a rerun that finds it longer replaces the truncated copy.

use super::brought::short;
use super::doubles::Placed;
use super::intake::Intake;
use super::known::{Known, digest};
use super::lock::ImportLock;
use super::source::{Digest, Item, Stop};
use super::tails::Tails;
use node_server::admin::FolderItem;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::Path;

const UNRECORDED: &str = "this may be the beginning of a message that was copied now; both are kept, since this node \
    has no record of it as the file's last message";

/// The last message of an mbox folder, as it was stored.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Tail {
    size: u64,
    hash: Digest,
    date: Option<i64>,
}

/// Follows the messages of one folder, in their order.
#[derive(Default)]
pub(super) struct Growth {
    /// Until it is met unchanged.
    recorded: Option<Tail>,
    /// Whether the current message continues it.
    is_continued: bool,
    /// The hash of a message that begins with all its bytes.
    whole: Option<Digest>,
    last: Option<Tail>,
    has_news: bool,
    /// The largest size among the copied messages of each date.
    copied: BTreeMap<Option<i64>, u64>,
}

impl Growth {
    pub fn after(recorded: Option<Tail>) -> Growth {
        Growth { recorded, ..Growth::default() }
    }

    /// The next bytes of a message. `before` has hashed the `offset` earlier ones.
    pub fn read(&mut self, before: &blake3::Hasher, offset: u64, piece: &[u8]) {
        self.is_continued &= offset > 0;
        let Some(tail) = self.recorded else { return };
        let rest = tail.size.checked_sub(offset).filter(|rest| *rest < piece.len() as u64);
        if let Some(end) = rest.and_then(|rest| piece.get(..rest as usize)) {
            self.is_continued = short(before.clone().update(end).finalize().as_bytes()) == tail.hash;
        }
    }

    /// That message has ended. It `is_new`, or an earlier run has brought it.
    pub fn meet(&mut self, (size, hash): (u64, Digest), item: &Item, is_new: bool) {
        self.last = Some(Tail { size, hash, date: item.date });
        self.has_news |= is_new;
        let Some(tail) = self.recorded else { return };
        if tail.hash == hash {
            (self.recorded, self.whole) = (None, None);
        } else if self.is_continued && tail.date == item.date {
            self.whole = Some(hash);
        }
    }

    /// That message is copied in this run.
    pub fn add_copied(&mut self, size: u64, item: &Item) {
        let largest = self.copied.entry(item.date).or_default();
        *largest = size.max(*largest);
    }

    /// Whether a copied message may be the longer form of one with this size and date.
    fn may_continue(&self, size: u64, date: i64) -> bool {
        [Some(date), None].iter().any(|date| self.copied.get(date).is_some_and(|largest| *largest > size))
    }

    /// What to record. A tail that was not met may be waiting for its writer.
    fn tail(&self) -> Option<Tail> {
        self.recorded.filter(|_| self.whole.is_none() && !self.has_news).or(self.last)
    }
}

impl Intake {
    /// For [`Self::run`] with the mbox store at `path`: a last message that has grown replaces its truncated copy.
    #[must_use]
    pub fn following_growth(mut self, lock: &ImportLock, path: &Path) -> Intake {
        self.tails = Some(Tails::read(lock, path, &mut self.report));
        self
    }

    /// Names what may be a truncated copy that the record lacks, as after a run on another node. Without the record, it
    /// may as well be a message from another file, so it stays.
    pub(super) fn report_unrecorded(&mut self, here: &FolderItem, known: &Known) -> Result<(), Stop> {
        let Some(growth) = &self.growth else { return Ok(()) };
        if self.tails.is_none() || growth.copied.is_empty() || !known.has_unclaimed() {
            return Ok(());
        }
        let (replaced, has_moved) =
            (growth.whole.and(growth.recorded).map(|tail| tail.hash), known.has_unclaimed_moved());
        for folder in self.node.folders()?.iter().filter(|folder| has_moved || folder.id == here.id) {
            let mut uids = Vec::new();
            self.node.messages(folder.id, |item, _| {
                let is_gone =
                    if folder.id == here.id { known.is_unclaimed(&item) } else { known.is_unclaimed_moved(&item) };
                if is_gone && growth.may_continue(item.size, item.internal_date) && digest(&item) != replaced {
                    uids.push(item.uid);
                }
            })?;
            for uid in uids {
                self.report.note(format!("{}, UID {uid}", folder.name), UNRECORDED);
            }
        }
        Ok(())
    }

    /// When the node has stored the messages of the current folder, which has this id here.
    pub(super) fn finish_growth(&mut self, folder: u64) -> Result<(), Stop> {
        let Some(growth) = self.growth.take() else { return Ok(()) };
        if let (Some(tail), Some(whole)) = (growth.recorded, growth.whole) {
            self.replace_truncated(folder, tail.hash, whole)?;
        }
        let Some(tail) = growth.tail() else { return Ok(()) };
        if let Some(tails) = &mut self.tails {
            tails.set(tail, &mut self.report);
        }
        if let Some(recording) = &mut self.recording
            && let Some(path) = &recording.mbox
        {
            recording.brought.set_tail(path, recording.folder, tail);
        }
        Ok(())
    }

    /// Replaces one truncated copy beside the whole message, and those that were moved or copied to other folders.
    fn replace_truncated(&mut self, here: u64, truncated: Digest, whole: Digest) -> Result<(), Stop> {
        let folders = self.node.folders()?;
        let (mut beside, mut elsewhere, mut kept) = (None, Vec::new(), None);
        for folder in &folders {
            self.node.messages(folder.id, |item, labels| {
                let (hash, placed) = (digest(&item), Placed { folder, item, labels });
                match (hash == Some(truncated), folder.id == here) {
                    (true, true) if beside.is_none() => beside = Some(placed),
                    (true, false) => elsewhere.push(placed),
                    // An interrupted run may have stored it, and it may have been moved since.
                    (false, is_here) if hash == Some(whole) && (is_here || kept.is_none()) => kept = Some(placed),
                    _ => {}
                }
            })?;
        }
        let Some(mut kept) = kept else { return Ok(()) };
        beside.iter().chain(&elsewhere).try_for_each(|copy| self.replace_anywhere(copy, &mut kept))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads each message in pieces of three bytes.
    fn run(recorded: Option<Tail>, messages: &[&str]) -> Growth {
        let mut growth = Growth::after(recorded);
        for message in messages {
            let (mut hasher, mut size) = (blake3::Hasher::new(), 0_u64);
            for piece in message.as_bytes().chunks(3) {
                growth.read(&hasher, size, piece);
                hasher.update(piece);
                size += piece.len() as u64;
            }
            growth.meet((size, short(hasher.finalize().as_bytes())), &Item::default(), false);
        }
        growth
    }

    #[test]
    fn a_message_has_grown_only_if_its_shorter_form_is_gone() {
        for half in ["who", "whol"] {
            let tail = run(None, &["first", half]).tail();
            let found = |messages: &[&str]| run(tail, messages).whole;
            assert_eq!(found(&["first", "whole", "x"]), Some(short(blake3::hash(b"whole").as_bytes())));
            assert_eq!([found(&[half, "whole"]), found(&["whole", half]), found(&["other"])], [None, None, None]);
            assert_eq!(run(tail, &["first"]).tail(), tail);
            assert_ne!(run(tail, &["first", "whole"]).tail(), tail);
        }
    }
}
