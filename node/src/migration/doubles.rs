//! One message that two runs have brought with different bytes: a server has cut it short, or has sent 0x80 for a NUL
//! of its file, as IMAP servers do (RFC 9051 section 9, CHAR8). No record is needed to see that: the two have the same
//! date, the source has only one of them, and the one that goes is the beginning of the one that stays.

use super::intake::Intake;
use super::known::Known;
use super::labels;
use super::source::Stop;
use blake3::{Hash, Hasher};
use model::Flags;
use node_server::admin::{ClientError, FolderItem, Labels, MessageItem, TransferRequest};
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::io::{self, Write};

const REPLACED: &str = "an earlier run brought this message cut short; the whole one has replaced that copy";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    /// This run has stored it.
    New,
    /// It was here, and the source has it.
    Matched,
    /// It was here, and the source has nothing with these bytes.
    Unmatched,
    /// The same, but it has gone to another folder. If it is cut, [`super::moved`] replaces it.
    Moved,
}

impl Origin {
    fn is_only_here(self) -> bool {
        matches!(self, Origin::Unmatched | Origin::Moved)
    }
}

/// A message of the mailbox.
pub(super) struct Placed<'a> {
    pub folder: &'a FolderItem,
    pub item: MessageItem,
    pub labels: Labels,
}

impl Placed<'_> {
    /// Whether the next expunge removes only `other`, which therefore must not take its place.
    pub fn would_outlast(&self, other: &Placed<'_>) -> bool {
        labels::is_deleted(&other.labels) && !labels::is_deleted(&self.labels)
    }
}

struct Stored<'a> {
    placed: Placed<'a>,
    origin: Origin,
}

impl Stored<'_> {
    /// Whether it goes in favour of a message that begins with it. Of two with one size, the earlier stays.
    fn yields_to(&self, other: &Stored<'_>) -> bool {
        let (own, theirs) = (&self.placed.item, &other.placed.item);
        match self.origin {
            Origin::New => other.origin.is_only_here() && own.hash != theirs.hash,
            Origin::Unmatched => !other.origin.is_only_here() && own.size < theirs.size,
            Origin::Matched | Origin::Moved => false,
        }
    }
}

impl Intake {
    /// When the node has stored the messages of a folder. `here` is from before they were sent.
    pub(super) fn remove_doubles(&mut self, here: &FolderItem, known: &Known) -> Result<(), Stop> {
        let has_moved = known.has_unclaimed_moved();
        if !has_moved && (here.messages == 0 || !known.has_unclaimed()) {
            return Ok(());
        }
        let origin = |item: &MessageItem| match (item.uid >= here.uidnext, known.is_unclaimed(item)) {
            (true, _) => Origin::New,
            (false, true) => Origin::Unmatched,
            (false, false) => Origin::Matched,
        };
        let others = if has_moved { self.node.folders()? } else { Vec::new() };
        let (mut by_date, mut new_dates) = (BTreeMap::<i64, Vec<Stored<'_>>>::new(), HashSet::new());
        self.node.messages(here.id, |item, _| {
            if origin(&item) == Origin::Unmatched {
                by_date.entry(item.internal_date).or_default();
            } else if has_moved && origin(&item) == Origin::New {
                new_dates.insert(item.internal_date);
            }
        })?;
        for folder in others.iter().filter(|folder| folder.id != here.id && !new_dates.is_empty()) {
            self.node.messages(folder.id, |item, labels| {
                if new_dates.contains(&item.internal_date) && known.is_unclaimed_moved(&item) {
                    let group = by_date.entry(item.internal_date).or_default();
                    group.push(Stored { origin: Origin::Moved, placed: Placed { folder, item, labels } });
                }
            })?;
        }
        self.node.messages(here.id, |item, labels| {
            if let Some(group) = by_date.get_mut(&item.internal_date) {
                group.push(Stored { origin: origin(&item), placed: Placed { folder: here, item, labels } });
            }
        })?;
        let mixed = by_date.into_values().filter(|group| group.iter().any(|it| !it.origin.is_only_here()));
        for group in mixed {
            self.remove_among(group)?;
        }
        Ok(())
    }

    fn remove_among(&mut self, mut group: Vec<Stored<'_>>) -> Result<(), Stop> {
        // Whatever yields comes before what it yields to.
        group.sort_by_key(|it| (it.placed.item.size, it.origin.is_only_here()));
        let sizes: BTreeSet<u64> = group.iter().map(|it| it.placed.item.size).collect();
        let mut earlier = HashMap::<Hash, Vec<Stored<'_>>>::new();
        for mut stored in group {
            let Some(hashes) = self.beginnings(&stored.placed.item, &sizes)? else { continue };
            let mut has_double = false;
            for hash in hashes.iter().rev() {
                let Some(shorter) = earlier.get_mut(hash) else { continue };
                // One copy for one: a folder may have a message twice.
                if !has_double && let Some(at) = shorter.iter().position(|it| it.yields_to(&stored)) {
                    let double = shorter.swap_remove(at).placed;
                    has_double = stored.origin.is_only_here();
                    if has_double {
                        self.take_back(&double, &mut stored.placed)?;
                    } else {
                        self.replace(&double, &mut stored.placed)?;
                    }
                }
            }
            // It now stands for a message of the source, so it must not yield to another.
            if !has_double && let Some(whole) = hashes.last() {
                earlier.entry(*whole).or_default().push(stored);
            }
        }
        Ok(())
    }

    /// The hashes of its first bytes, for each of the sizes up to its own. `None` if the node cannot read it.
    pub(super) fn beginnings(&mut self, item: &MessageItem, sizes: &BTreeSet<u64>) -> Result<Option<Vec<Hash>>, Stop> {
        let mut into = Beginnings { sizes, hasher: Hasher::new(), length: 0, hashes: Vec::new() };
        let read = match self.node.read(item, &mut into) {
            Err(ClientError::Node(_)) => return Ok(None),
            read => read?,
        };
        Ok((read.is_ok() && into.length == item.size).then_some(into.hashes))
    }

    /// Removes the cut copy of an earlier run.
    pub(super) fn replace(&mut self, cut: &Placed<'_>, whole: &mut Placed<'_>) -> Result<(), Stop> {
        if cut.would_outlast(whole) {
            return Ok(());
        }
        self.remove(cut, whole)?;
        self.seen.replacements.insert((whole.folder.id, whole.item.uid));
        self.report.note(format!("{}, UID {} here", whole.folder.name, whole.item.uid), REPLACED);
        Ok(())
    }

    /// Removes a copy that this run has stored.
    fn take_back(&mut self, double: &Placed<'_>, kept: &mut Placed<'_>) -> Result<(), Stop> {
        self.remove(double, kept)?;
        self.report.copied = self.report.copied.saturating_sub(1);
        self.report.bytes = self.report.bytes.saturating_sub(double.item.size);
        self.report.already_there += 1;
        Ok(())
    }

    fn remove(&mut self, double: &Placed<'_>, kept: &mut Placed<'_>) -> Result<(), Stop> {
        let (folder, uid, mut deleted) = (double.folder.id, double.item.uid, Labels::default());
        labels::set(&mut deleted, Flags::DELETED);
        if let Some(labels) = labels::missing(&double.labels, &kept.labels) {
            kept.labels.flags |= labels.flags;
            kept.labels.keywords.extend(labels.keywords.iter().cloned());
            self.node.call(&TransferRequest::AddFlags {
                folder: kept.folder.id,
                uids: vec![(kept.item.uid, kept.item.uid)],
                labels,
            })?;
        }
        self.node.call(&TransferRequest::AddFlags { folder, uids: vec![(uid, uid)], labels: deleted })?;
        self.node.call(&TransferRequest::Expunge { folder, uid })?;
        Ok(())
    }
}

/// Hashes a message as IMAP shows it, and keeps the hash at each of the sizes.
struct Beginnings<'a> {
    sizes: &'a BTreeSet<u64>,
    hasher: Hasher,
    length: u64,
    hashes: Vec<Hash>,
}

impl Write for Beginnings<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let next = self.sizes.range(self.length + 1..).next().copied().unwrap_or(u64::MAX);
        let room = usize::try_from(next - self.length).unwrap_or(usize::MAX);
        let shown: Vec<u8> = bytes.iter().take(room).map(|&byte| if byte == 0 { 0x80 } else { byte }).collect();
        self.hasher.update(&shown);
        self.length += shown.len() as u64;
        if self.length == next {
            self.hashes.push(self.hasher.finalize());
        }
        Ok(shown.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn beginnings_are_hashed_as_imap_shows_them_however_the_pieces_are_cut() {
        let sizes = BTreeSet::from([2, 5, 9]);
        for size in 1..=5 {
            let mut into = Beginnings { sizes: &sizes, hasher: Hasher::new(), length: 0, hashes: Vec::new() };
            b"ab\0cd".chunks(size).for_each(|piece| into.write_all(piece).unwrap());
            assert_eq!(into.hashes, [blake3::hash(b"ab"), blake3::hash(b"ab\x80cd")], "{size}");
        }
    }
}
