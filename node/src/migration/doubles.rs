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
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io::{self, Write};

const REPLACED: &str = "an earlier run brought this message cut short; it has now replaced that copy";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    /// This run has stored it.
    New,
    /// It was here, and the source has it.
    Matched,
    /// It was here, and the source has nothing with these bytes.
    Unmatched,
}

struct Stored {
    item: MessageItem,
    labels: Labels,
    origin: Origin,
}

impl Stored {
    /// Whether it goes in favour of a message that begins with it. Of two with one size, the earlier stays.
    fn yields_to(&self, other: &Stored) -> bool {
        match self.origin {
            Origin::New => other.origin == Origin::Unmatched && self.item.hash != other.item.hash,
            Origin::Unmatched => other.origin != Origin::Unmatched && self.item.size < other.item.size,
            Origin::Matched => false,
        }
    }
}

impl Intake {
    /// When the node has stored the messages of a folder. `here` is from before they were sent.
    pub(super) fn remove_doubles(&mut self, here: &FolderItem, known: &Known) -> Result<(), Stop> {
        if here.messages == 0 || !known.has_unclaimed() {
            return Ok(());
        }
        let origin = |item: &MessageItem| match (item.uid >= here.uidnext, known.is_unclaimed(item)) {
            (true, _) => Origin::New,
            (false, true) => Origin::Unmatched,
            (false, false) => Origin::Matched,
        };
        let mut by_date = BTreeMap::<i64, Vec<Stored>>::new();
        self.node.messages(here.id, |item, _| {
            if origin(&item) == Origin::Unmatched {
                by_date.entry(item.internal_date).or_default();
            }
        })?;
        self.node.messages(here.id, |item, labels| {
            if let Some(group) = by_date.get_mut(&item.internal_date) {
                group.push(Stored { origin: origin(&item), item, labels });
            }
        })?;
        let mixed = by_date.into_values().filter(|group| group.iter().any(|it| it.origin != Origin::Unmatched));
        for group in mixed {
            self.remove_among(here, group)?;
        }
        Ok(())
    }

    fn remove_among(&mut self, here: &FolderItem, mut group: Vec<Stored>) -> Result<(), Stop> {
        // Whatever yields comes before what it yields to.
        group.sort_by_key(|it| (it.item.size, it.origin == Origin::Unmatched));
        let sizes: BTreeSet<u64> = group.iter().map(|it| it.item.size).collect();
        let mut earlier = HashMap::<Hash, Vec<Stored>>::new();
        for mut stored in group {
            let Some(hashes) = self.beginnings(&stored.item, &sizes)? else { continue };
            let mut has_double = false;
            for hash in hashes.iter().rev() {
                let Some(shorter) = earlier.get_mut(hash) else { continue };
                // One copy for one: a folder may have a message twice.
                if !has_double && let Some(at) = shorter.iter().position(|it| it.yields_to(&stored)) {
                    self.replace(here, &shorter.swap_remove(at), &mut stored)?;
                    has_double = stored.origin == Origin::Unmatched;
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
    fn beginnings(&mut self, item: &MessageItem, sizes: &BTreeSet<u64>) -> Result<Option<Vec<Hash>>, Stop> {
        let mut into = Beginnings { sizes, hasher: Hasher::new(), length: 0, hashes: Vec::new() };
        let read = match self.node.read(item, &mut into) {
            Err(ClientError::Node(_)) => return Ok(None),
            read => read?,
        };
        Ok((read.is_ok() && into.length == item.size).then_some(into.hashes))
    }

    fn replace(&mut self, here: &FolderItem, double: &Stored, kept: &mut Stored) -> Result<(), Stop> {
        let (folder, uid, mut deleted) = (here.id, double.item.uid, Labels::default());
        labels::set(&mut deleted, Flags::DELETED);
        // Who has deleted the damaged copy wants the good one.
        let wanted = Labels { flags: double.labels.flags & !deleted.flags, keywords: double.labels.keywords.clone() };
        if let Some(labels) = labels::missing(&wanted, &kept.labels) {
            kept.labels.flags |= labels.flags;
            kept.labels.keywords.extend(labels.keywords.iter().cloned());
            self.node.call(&TransferRequest::AddFlags {
                folder,
                uids: vec![(kept.item.uid, kept.item.uid)],
                labels,
            })?;
        }
        self.node.call(&TransferRequest::AddFlags { folder, uids: vec![(uid, uid)], labels: deleted })?;
        self.node.call(&TransferRequest::Expunge { folder, uid })?;
        if double.origin == Origin::New {
            self.report.copied = self.report.copied.saturating_sub(1);
            self.report.bytes = self.report.bytes.saturating_sub(double.item.size);
            self.report.already_there += 1;
        } else {
            self.report.note(format!("{}, UID {} here", here.name, kept.item.uid), REPLACED);
        }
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
