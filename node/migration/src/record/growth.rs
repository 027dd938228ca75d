//! Nothing in an mbox file shows for sure that its last message is complete. So that message is recorded
//! ([`super::tails`]) before it is stored, and a rerun that finds it longer replaces the truncated copy. The rerun
//! knows the message by its date and the file's path, since another file may have the same messages. One that lacks
//! the closing empty line is also known by its offset alone: its date may be cut off, and a better copy be elsewhere.
//!
//! The copy need not be a beginning of the whole message: it may end in half a separator, quote or state field. So the
//! bytes of the file that it was decoded from are recorded too, and the rerun also compares those.

use super::super::source::{Digest, Fingerprint, Item, Source, Span, Stop, Taken};
use super::digest::{self, short};
use super::tails::{self, Tails};
use mail_mailbox::import::first_folders::FolderKey;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

const SPANS: [Span; 2] = [Span::Whole, Span::WithoutState];

/// The mbox store that is being imported.
pub struct MboxStore {
    path: PathBuf,
    /// How often this run has met each folder of the source. A Takeout has a label's folder once for each file.
    passes: BTreeMap<String, u32>,
}

impl MboxStore {
    /// Before its first folder.
    pub fn new(path: &Path) -> MboxStore {
        MboxStore { path: path.canonicalize().unwrap_or_else(|_| path.to_owned()), passes: BTreeMap::new() }
    }

    /// Canonical, if it can be resolved.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Begins a folder of the source that goes into `folder`.
    pub fn enter(&mut self, levels: &[String], folder: FolderKey) -> Growth {
        let name = levels.join("/");
        let pass = self.passes.entry(name.clone()).or_default();
        *pass += 1;
        Growth { folder, place: format!("{:?} {pass} {name}", self.path), ..Growth::default() }
    }
}

/// Follows the messages of one folder, in their order.
#[derive(Default)]
pub struct Growth {
    folder: FolderKey,
    /// Names the folder of the source.
    place: String,
    /// The message that has just ended, if it is a tail.
    pub met: Option<Digest>,
    /// The hash and size of each tail that was recorded in the place of the current message.
    candidates: Vec<(Digest, u64)>,
    /// The tails that it continues.
    continued: Vec<Digest>,
    /// By the number of a message in its batch, the tails whose undecoded bytes the file has at its start.
    undecoded: BTreeMap<usize, Vec<Digest>>,
    /// By the hash of a tail, that of a message that continues it.
    wholes: BTreeMap<Digest, Digest>,
    /// The tails that the source still has.
    unchanged: BTreeSet<Digest>,
    /// The largest size among the copied messages of each date.
    copied: BTreeMap<Option<i64>, u64>,
}

impl Growth {
    /// Of a tail with this date.
    fn key(&self, date: Option<i64>) -> FolderKey {
        tails::key(self.folder, date, self.place.as_bytes())
    }

    /// The keys of the places where a tail with this date and offset is compared, each with the bytes that count.
    fn anchors(&self, date: Option<i64>, offset: Option<u64>) -> Vec<(FolderKey, Span)> {
        let by_path = SPANS.map(|span| (tails::key(self.key(date), date, &[span as u8]), span));
        let by_offset = offset.map(|offset| (tails::key(self.folder, None, &offset.to_be_bytes()), Span::Whole));
        by_path.into_iter().chain(by_offset).collect()
    }

    /// All under which this tail is recorded.
    fn keys(&self, source: &mut dyn Source, tail: &Item) -> Result<Vec<FolderKey>, Stop> {
        let mut keys = vec![self.key(tail.date)];
        let offset = source.extent(tail).filter(|extent| extent.is_unclosed).map(|extent| extent.offset);
        for (anchor, span) in self.anchors(tail.date, offset) {
            if let Some(fingerprint) = source.fingerprint(tail, span, None)? {
                keys.extend([tails::with_length(anchor, fingerprint.bytes), fingerprint_key(anchor, &fingerprint)]);
            }
        }
        Ok(keys)
    }

    /// The keys and the hash of the last message of the folder's last batch. `None` if it cannot be read.
    pub fn tail(
        &self,
        source: &mut dyn Source,
        at: usize,
        last: &Item,
    ) -> Result<Option<(Vec<FolderKey>, Digest)>, Stop> {
        let keys = self.keys(source, last)?;

        let mut hash = None;
        source.read(at, std::slice::from_ref(last), &mut |_, offer| {
            // The copying reports what cannot be read.
            hash = offer.body.ok().and_then(|body| digest::hash(body).ok());
            Ok(Taken::Done)
        })?;
        Ok(hash.map(|hash| (keys, hash)))
    }

    /// Begins a batch.
    pub fn compare(&mut self, tails: &Tails, source: &mut dyn Source, batch: &[Item]) -> Result<(), Stop> {
        self.undecoded.clear();
        for item in batch {
            for (anchor, span) in self.anchors(item.date, source.extent(item).map(|extent| extent.offset)) {
                for bytes in tails.lengths(anchor) {
                    let Some(fingerprint) = source.fingerprint(item, span, Some(bytes))? else { continue };
                    let found = tails.find(fingerprint_key(anchor, &fingerprint));
                    self.undecoded.entry(item.at).or_default().extend(found.map(|(hash, _)| hash));
                }
            }
        }
        Ok(())
    }

    /// Begins a message.
    pub fn begin(&mut self, tails: &Tails, item: &Item) {
        self.candidates = tails.find(self.key(item.date)).collect();
        self.continued = self.undecoded.remove(&item.at).unwrap_or_default();
    }

    /// Its next bytes. `before` has hashed the `offset` earlier ones.
    pub fn read(&mut self, before: &blake3::Hasher, offset: u64, piece: &[u8]) {
        for (hash, size) in &self.candidates {
            let rest = size.checked_sub(offset).filter(|rest| *rest < piece.len() as u64);
            if let Some(end) = rest.and_then(|rest| piece.get(..rest as usize))
                && short(before.clone().update(end).finalize()) == *hash
            {
                self.continued.push(*hash);
            }
        }
    }

    /// That message has ended.
    pub fn meet(&mut self, tails: &Tails, hash: Digest) {
        self.wholes.extend(self.continued.drain(..).map(|tail| (tail, hash)));
        self.met = tails.sizes.contains_key(&hash).then_some(hash);
        self.unchanged.extend(self.met);
    }

    /// That message is copied in this run.
    pub fn add_copied(&mut self, size: u64, item: &Item) {
        let largest = self.copied.entry(item.date).or_default();
        *largest = size.max(*largest);
    }

    /// Whether this run has copied a message into the folder.
    pub fn has_copied(&self) -> bool {
        !self.copied.is_empty()
    }

    /// Whether a copied message may be the longer form of one with this size and date.
    pub fn may_continue(&self, size: u64, date: i64) -> bool {
        [Some(date), None].iter().any(|date| self.copied.get(date).is_some_and(|largest| *largest > size))
    }

    /// The hashes of each tail that has grown, and of the whole message.
    pub fn grown(&self) -> BTreeMap<Digest, Digest> {
        let gone = self.wholes.iter().filter(|(tail, _)| !self.unchanged.contains(*tail));
        gone.map(|(tail, whole)| (*tail, *whole)).collect()
    }
}

fn fingerprint_key(anchor: FolderKey, fingerprint: &Fingerprint) -> FolderKey {
    tails::key(anchor, None, &fingerprint.hash)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{MboxSource, Report};

    const FIRST: &str = "From x@y Sun Sep 13 12:26:40 2020\nX-Mozilla-Status: 0000\nFrom: x@y\nSubject: A\n\n\
        text\n>From here\n>>From there\n\n";
    /// Until its last field, `Status` seems to be its state.
    const SECOND: &str = "From x@y Sun Sep 13 12:26:41 2020\nReturn-Path: <x@y>\nStatus: RO\nSubject: B\n\
        X-Mozilla-Status: 0001\n\n>From here\nmore\n\n";
    /// It keeps its quote only while its length is confirmed.
    const WITH_LENGTH: &str = "From x@y Sun Sep 13 12:26:40 2020\nSubject: C\nContent-Length: 16\n\n\
        >From here\nmore\n\n";

    /// As an import of a file with this text: what it has followed, the hashes of the messages, and the new record.
    fn import(path: &Path, text: &str, tails: &Tails) -> (Growth, Vec<Digest>, Tails) {
        std::fs::write(path, text).unwrap();
        std::fs::File::open(path).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
        let (mut source, mut report) = (MboxSource::open(path, None, None).unwrap(), Report::default());
        let (mut growth, mut hashes, mut recorded, mut size) = (enter(path), Vec::new(), Tails::default(), 0);
        let items = source.folders(&mut report).and_then(|_| source.items(0, &mut report)).unwrap_or_default();
        growth.compare(tails, &mut source, &items).unwrap();
        let read = source.read(0, &items, &mut |item, offer| {
            let mut message = String::new();
            offer.body.unwrap().read_to_string(&mut message).unwrap();
            growth.begin(tails, item);
            growth.read(&blake3::Hasher::new(), 0, message.as_bytes());
            growth.meet(tails, hash(&message));
            hashes.push(hash(&message));
            size = message.len() as u64;
            Ok(Taken::Done)
        });
        read.unwrap();
        if let Some((last, tail)) = items.last().zip(hashes.last()) {
            recorded.entries.extend(growth.keys(&mut source, last).unwrap().into_iter().map(|key| (key, *tail)));
            recorded.sizes.insert(*tail, size);
        }
        (growth, hashes, recorded)
    }

    /// Imports the first bytes of `text`, and then `completed`.
    fn assert_replaced(text: &str, cuts: std::ops::Range<usize>, completed: &str) {
        let top = tempfile::tempdir().unwrap();
        let path = top.path().join("a.mbox");
        for cut in cuts {
            let (_, stored, tails) = import(&path, &text[..cut], &Tails::default());
            let (growth, wholes, _) = import(&path, completed, &tails);
            assert_eq!(wholes.len(), 2);
            let differing: BTreeMap<_, _> = stored.into_iter().zip(wholes).filter(|(old, new)| old != new).collect();
            assert_eq!(growth.grown(), differing, "{:?}", &text[..cut]);
        }
    }

    #[test]
    fn a_file_that_was_cut_at_any_byte_has_its_tail_replaced() {
        let text = [FIRST, SECOND].concat();
        for text in [text.replace('\n', "\r\n"), text, [WITH_LENGTH, SECOND].concat()] {
            assert_replaced(&text, 0..text.len() + 1, &text);
        }
    }

    #[test]
    fn half_a_separator_is_replaced_also_after_the_flags_have_changed() {
        let text = [FIRST, SECOND].concat();
        assert_replaced(&text, FIRST.len()..text.len(), &text.replace("Status: 0000", "Status: 0001"));
    }

    #[test]
    fn an_unclosed_tail_is_replaced_under_another_path_and_without_its_date() {
        let top = tempfile::tempdir().unwrap();
        let second = "From - \nX-Mozilla-Status: 0001\nSubject: B\nDate: Sun, 13 Sep 2020 12:26:41 +0000\n\nmore\n\n";
        let text = [FIRST, second].concat();
        for cut in ["ject: B", "Sep 2020 12", "re\n\n"].map(|rest| text.rfind(rest).unwrap()) {
            let (_, stored, tails) = import(&top.path().join("a.mbox"), &text[..cut], &Tails::default());
            let (growth, wholes, _) = import(&top.path().join("b.mbox"), &text, &tails);
            assert_eq!(growth.grown(), BTreeMap::from([(stored[stored.len() - 1], wholes[stored.len() - 1])]));
        }
    }

    #[test]
    fn a_tail_stays_if_the_file_has_other_bytes_or_another_date() {
        let top = tempfile::tempdir().unwrap();
        let path = top.path().join("a.mbox");
        let (_, _, tails) = import(&path, &format!("{FIRST}From x@"), &Tails::default());
        let text = [FIRST, SECOND].concat();
        assert_eq!(import(&path, &text, &tails).0.grown().len(), 1);
        for (old, new) in [("text", "next"), ("12:26:40", "12:26:39"), ("From x@", "From z@")] {
            assert!(import(&path, &text.replace(old, new), &tails).0.grown().is_empty(), "{new}");
        }
    }

    fn hash(message: &str) -> Digest {
        short(blake3::hash(message.as_bytes()))
    }

    fn enter(path: impl Into<PathBuf>) -> Growth {
        MboxStore { path: path.into(), passes: BTreeMap::new() }.enter(&[], [0; 8])
    }

    /// Reads each message in pieces of three bytes, after a run that found `half` at the end of the file `a`.
    fn follow(half: &str, path: &str, messages: &[&str]) -> Growth {
        let entries = BTreeSet::from([(enter("a").key(None), hash(half))]);
        let tails = Tails { entries, sizes: BTreeMap::from([(hash(half), half.len() as u64)]) };
        let mut growth = enter(path);
        for message in messages {
            let (mut hasher, mut size) = (blake3::Hasher::new(), 0_u64);
            growth.begin(&tails, &Item::default());
            for piece in message.as_bytes().chunks(3) {
                growth.read(&hasher, size, piece);
                hasher.update(piece);
                size += piece.len() as u64;
            }
            growth.meet(&tails, hash(message));
        }
        growth
    }

    fn grown(half: &str, path: &str, messages: &[&str]) -> BTreeMap<Digest, Digest> {
        follow(half, path, messages).grown()
    }

    #[test]
    fn a_message_has_grown_only_if_its_shorter_form_is_gone() {
        for half in ["who", "whol"] {
            assert_eq!(grown(half, "a", &["whole", "x"]), BTreeMap::from([(hash(half), hash("whole"))]));
            for messages in [[half, "whole"], ["whole", half], ["first", "other"]] {
                assert!(grown(half, "a", &messages).is_empty(), "{messages:?}");
            }
        }
    }

    #[test]
    fn under_another_path_a_closed_tail_is_not_replaced() {
        assert_eq!(grown("who", "a", &["first", "whole"]).len(), 1);
        assert!(grown("who", "b", &["first", "whole"]).is_empty());
    }

    #[test]
    fn the_next_message_spends_only_an_unchanged_tail() {
        assert_eq!(follow("who", "a", &["first", "who"]).met, Some(hash("who")));
        assert_eq!(follow("who", "a", &["first", "whole"]).met, None);
    }
}
