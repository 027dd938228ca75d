//! Finds one message that two runs have brought with different bytes. A server returns 11 bytes of a message on Monday
//! and all 21 on Tuesday; meanwhile the user has flagged the cut copy and moved it to Tax. The account must end with
//! one message, whole, flagged and in Tax. Had the server returned only 4 bytes on Tuesday, those must not stay.
//!
//! For Maildir and IMAP, two messages are one if they have one date, the source has only one of them, and one begins
//! with the other. That rule is applied after each folder, because only this run knows which messages it has stored,
//! and to the whole account after the last, because only then is it known what the source lacks.
//!
//! Another mbox file may have a message that only begins alike. So there the record must have the shorter message as
//! the tail of the file ([`super::growth`]). In all cases, [`super::replace`] changes the mailbox.

use super::super::source::Stop;
use super::beginnings::beginnings;
use super::digest::digest;
use super::growth::Growth;
use super::known::Origin::{self, Matched, Moved, New, Unmatched};
use super::replace::{Repair, Stored};
use super::replicated::Replicated;
use blake3::Hash;
use node_server::admin::{ClientError, FolderItem, MessageItem, TransferClient};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

const UNRECORDED: &str = "this may be the beginning of a message that was copied now; both are kept, since no import \
    has recorded that this file ended in that message";

/// What of the source a message was compared with.
#[derive(Clone, Copy, PartialEq)]
pub enum Compared {
    /// One folder. Another may still have the bytes of a cut copy, so a whole message replaces only one such copy.
    Folder,
    /// All folders.
    Source,
}

/// The messages to reconcile.
pub struct Scope<'a> {
    pub folders: &'a [FolderItem],
    /// `None` leaves a message out.
    pub origin: &'a dyn Fn(&FolderItem, &MessageItem) -> Option<Origin>,
}

impl<'a> Scope<'a> {
    fn each(&self, node: &mut TransferClient, mut each: impl FnMut(Stored<'a>)) -> Result<(), ClientError> {
        for folder in self.folders.iter().filter(|folder| folder.messages > 0) {
            node.messages(folder.id, |item, labels| {
                if let Some(origin) = (self.origin)(folder, &item) {
                    each(Stored { folder, item, labels, origin });
                }
            })?;
        }
        Ok(())
    }
}

/// Whether a message of one origin goes in favour of a message of the other that begins with it.
fn yields(double: Origin, kept: Origin) -> bool {
    matches!((double, kept), (Unmatched, New | Matched) | (New, Unmatched | Moved))
}

/// The same for two such messages. Of two with one size, the earlier stays.
fn is_double(double: &Stored<'_>, kept: &Stored<'_>) -> bool {
    let differs =
        if double.origin == New { double.item.hash != kept.item.hash } else { double.item.size < kept.item.size };
    differs && yields(double.origin, kept.origin)
}

impl Repair<'_> {
    /// Removes each message that is the beginning of another with its date, if the source has only one of them.
    pub fn remove_doubles(&mut self, scope: &Scope<'_>, compared: Compared) -> Result<(), Stop> {
        // Few dates have both kinds of message, and only those are held in memory.
        let mut at_source = HashSet::new();
        let mut only_here = HashSet::new();
        scope.each(self.node, |message| {
            let dates = if matches!(message.origin, New | Matched) { &mut at_source } else { &mut only_here };
            dates.insert(message.item.internal_date);
        })?;
        let mut groups = BTreeMap::from_iter(at_source.intersection(&only_here).map(|date| (*date, Vec::new())));
        if groups.is_empty() {
            return Ok(());
        }

        scope.each(self.node, |message| {
            if let Some(group) = groups.get_mut(&message.item.internal_date) {
                group.push(message);
            }
        })?;
        for mut group in groups.into_values() {
            // The longest double chooses first, since the fewest messages begin with it.
            group.sort_by_key(|message| Reverse(message.item.size));
            self.remove_among(&mut group, Unmatched, compared)?;
            self.remove_among(&mut group, New, compared)?;
        }
        Ok(())
    }

    /// Removes the doubles of one origin from the messages of one date.
    fn remove_among(&mut self, group: &mut [Stored<'_>], origin: Origin, compared: Compared) -> Result<(), Stop> {
        let may_stay = |message: &Stored<'_>| yields(origin, message.origin);
        let Some(longest) = group.iter().find(|it| may_stay(it)).map(|it| it.item.size) else { return Ok(()) };

        // By the hash of a possible double, the indexes of the messages that begin with it.
        let mut continued = HashMap::<Hash, Vec<usize>>::new();
        let mut doubles = Vec::new();
        let mut sizes = BTreeSet::new();
        for (at, message) in group.iter().enumerate() {
            let size = message.item.size;
            if message.origin == origin
                && size <= longest
                && let Some(hash) = beginnings(self.node, &message.item, &BTreeSet::from([size]))?.pop()
            {
                continued.insert(hash, Vec::new());
                doubles.push((at, hash));
                sizes.insert(size);
            }
        }
        for (at, message) in group.iter().enumerate() {
            if may_stay(message) && sizes.first().is_some_and(|shortest| *shortest <= message.item.size) {
                for hash in beginnings(self.node, &message.item, &sizes)? {
                    continued.entry(hash).and_modify(|indexes| indexes.push(at));
                }
            }
        }

        for (at, hash) in doubles {
            let Some(indexes) = continued.get_mut(&hash) else { continue };
            let Some(best) = self.choose(group, at, indexes) else { continue };
            let Ok([double, kept]) = group.get_disjoint_mut([at, best]) else { continue };
            if compared == Compared::Folder {
                indexes.retain(|index| *index != best);
            }
            if origin == New {
                self.take_back(double, kept)?;
            } else {
                self.replace(double, kept)?;
            }
        }
        Ok(())
    }

    /// Which of the `indexes` stays for the double `at`: one in its folder, or else one that can be moved there.
    fn choose(&self, group: &[Stored<'_>], at: usize, indexes: &[usize]) -> Option<usize> {
        let double = group.get(at)?;
        let rank = |index: &usize| {
            let kept = group.get(*index).filter(|kept| is_double(double, kept))?;
            Some((kept.folder.id != double.folder.id, !self.run.is_spare(kept), kept.item.size, *index))
        };
        indexes.iter().filter_map(rank).min().map(|(.., index)| index)
    }

    /// Replaces the tails that have grown in the folder `here`: one truncated copy beside the whole message, and those
    /// that were moved or copied to other folders.
    pub fn replace_tails(&mut self, here: u64, growth: &Growth, replicated: &mut Replicated) -> Result<(), Stop> {
        for (tail, whole) in growth.grown() {
            let origin = |_: &FolderItem, item: &MessageItem| match digest(item)? {
                hash if hash == tail => Some(Unmatched),
                hash => (hash == whole).then_some(Matched),
            };
            let folders = self.node.folders()?;
            let mut beside = Vec::new();
            let mut elsewhere = Vec::new();
            let mut kept = None;
            Scope { folders: &folders, origin: &origin }.each(self.node, |message| {
                match (message.origin, message.folder.id == here) {
                    (Unmatched, true) => beside.push(message),
                    (Unmatched, false) => elsewhere.push(message),
                    // An interrupted run may have stored it, and it may have been moved since.
                    (_, is_here) if is_here || kept.is_none() => kept = Some(message),
                    _ => {}
                }
            })?;
            let Some(mut kept) = kept else { continue };

            // A rerun would take a twin for the copy beside, so the tail is spent before that copy goes. Otherwise all
            // copies go, and a rerun can finish after an interruption or a refusal.
            let has_twin = beside.len() > 1;
            if has_twin {
                replicated.spend_tail(self.node, tail)?;
            }
            let problems = self.report.problem_count;
            for copy in beside.iter_mut().take(1).chain(&mut elsewhere) {
                self.replace(copy, &mut kept)?;
            }
            if !has_twin && self.report.problem_count == problems {
                replicated.spend_tail(self.node, tail)?;
            }
        }
        Ok(())
    }

    /// Names what may be a truncated copy that the record lacks, as after an import in webmail. It may as well be a
    /// message from another file, so it stays.
    pub fn report_unrecorded(&mut self, scope: &Scope<'_>, growth: &Growth) -> Result<(), ClientError> {
        let grown = growth.grown();
        let (mut suspects, mut copied) = (Vec::new(), Vec::new());
        scope.each(self.node, |Stored { folder, item, origin, .. }| match origin {
            New => copied.push(item),
            Unmatched | Moved
                if growth.may_continue(item.size, item.internal_date)
                    && !digest(&item).is_some_and(|hash| grown.contains_key(&hash)) =>
            {
                suspects.push((folder, item));
            }
            _ => {}
        })?;

        // Some programs give all messages one date. Only the first half is compared: a cut changes how an end is read.
        let sizes = BTreeSet::from_iter(suspects.iter().map(|(_, item)| item.size.div_ceil(2)));
        let mut by_half = HashMap::<Hash, Vec<String>>::new();
        for (folder, item) in suspects {
            if let Some(half) = beginnings(self.node, &item, &BTreeSet::from([item.size.div_ceil(2)]))?.pop() {
                by_half.entry(half).or_default().push(format!("{}, UID {}", folder.name, item.uid));
            }
        }

        for item in copied {
            if by_half.is_empty() {
                break;
            }
            for hash in beginnings(self.node, &item, &sizes)? {
                by_half.remove(&hash).into_iter().flatten().for_each(|place| self.report.note(place, UNRECORDED));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use node_server::admin::Labels;

    #[test]
    fn only_a_cut_copy_or_what_this_run_has_added_goes() {
        let folder = FolderItem {
            id: 1,
            name: "INBOX".to_owned(),
            special_use: None,
            subscribed: false,
            uidvalidity: 1,
            uidnext: 1,
            messages: 0,
            bytes: 0,
        };
        let stored = |origin, hash: &str, size| {
            let item = MessageItem { uid: 1, hash: hash.to_owned(), size, internal_date: 0, flags: 0 };
            Stored { folder: &folder, item, labels: Labels::default(), origin }
        };

        for (case, double, kept, expected) in [
            ("completed", stored(Unmatched, "a", 4), stored(New, "b", 9), true),
            ("completed by an interrupted run", stored(Unmatched, "a", 4), stored(Matched, "b", 9), true),
            ("cut even shorter", stored(New, "a", 4), stored(Moved, "b", 9), true),
            ("with 0x80 for a NUL", stored(New, "a", 9), stored(Unmatched, "b", 9), true),
            ("the earlier of those two", stored(Unmatched, "b", 9), stored(New, "a", 9), false),
            ("both at the source", stored(Matched, "a", 4), stored(New, "b", 9), false),
            ("neither at the source", stored(Unmatched, "a", 4), stored(Unmatched, "b", 9), false),
            ("perhaps in another folder of the source", stored(Moved, "a", 4), stored(New, "b", 9), false),
            ("one copy for two", stored(New, "a", 4), stored(Origin::Resolved, "b", 9), false),
        ] {
            assert_eq!(is_double(&double, &kept), expected, "{case}");
        }
    }
}
