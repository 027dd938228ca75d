//! Nothing in an mbox file shows for sure that its last message is complete. So that message is recorded
//! ([`super::tails`]) before it is stored, and a rerun that finds it longer replaces the truncated copy. The rerun
//! knows the message by its date and the file's path, since another file may have the same messages. One that lacks
//! the closing empty line is also known by its offset alone: its date may be cut off, and a better copy be elsewhere.
//!
//! The copy need not be a beginning of the whole message: it may end in half a separator, quote or state field. So the
//! bytes of the file that it was decoded from are recorded too, and the rerun also compares those.

use super::brought::{self, short};
use super::doubles::Placed;
use super::intake::Intake;
use super::known::{Known, digest};
use super::source::{Digest, Fingerprint, Item, Source, Span, Stop, Taken};
use super::tails::{self, Tails};
use mail::mailbox::first_folders::FolderKey;
use node_server::admin::FolderItem;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

const UNRECORDED: &str = "this may be the beginning of a message that was copied now; both are kept, since no import \
    has recorded that this file ended in that message";
const SPANS: [Span; 2] = [Span::Whole, Span::WithoutState];

/// The mbox store that is being imported.
pub(super) struct MboxStore {
    path: PathBuf,
    /// How often this run has met each folder of the source. A Takeout has a label's folder once for each file.
    passes: BTreeMap<String, u32>,
}

impl MboxStore {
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
pub(super) struct Growth {
    folder: FolderKey,
    /// Names the folder of the source.
    place: String,
    /// The message that has just ended, if it is a tail.
    met: Option<Digest>,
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
                && short(before.clone().update(end).finalize().as_bytes()) == *hash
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

    /// Whether a copied message may be the longer form of one with this size and date.
    fn may_continue(&self, size: u64, date: i64) -> bool {
        [Some(date), None].iter().any(|date| self.copied.get(date).is_some_and(|largest| *largest > size))
    }

    /// The hashes of each tail that has grown, and of the whole message.
    fn grown(&self) -> BTreeMap<Digest, Digest> {
        let gone = self.wholes.iter().filter(|(tail, _)| !self.unchanged.contains(*tail));
        gone.map(|(tail, whole)| (*tail, *whole)).collect()
    }
}

fn fingerprint_key(anchor: FolderKey, fingerprint: &Fingerprint) -> FolderKey {
    tails::key(anchor, None, &fingerprint.hash)
}

impl Intake {
    /// For the mbox store at `path`: a last message that has grown replaces its truncated copy.
    #[must_use]
    pub fn following_growth(mut self, path: &Path) -> Intake {
        let path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        self.mbox = Some(MboxStore { path, passes: BTreeMap::new() });
        self
    }

    /// Before the last batch of a folder is copied, so that an interrupted run leaves no tail unrecorded.
    pub(super) fn record_tail(&mut self, source: &mut dyn Source, at: usize, batch: &[Item]) -> Result<(), Stop> {
        let (Some(growth), Some(last), true) = (&self.growth, batch.last(), self.node.is_leased()) else {
            return Ok(());
        };
        let (keys, mut tail) = (growth.keys(source, last)?, None);
        source.read(at, std::slice::from_ref(last), &mut |_, offer| {
            // The copying reports what cannot be read.
            tail = offer.body.ok().and_then(|body| brought::hash(body).ok());
            Ok(Taken::Done)
        })?;
        let Some(tail) = tail else { return Ok(()) };
        self.settle()?;
        Ok(self.first_folders.add_tail(&mut self.node, &keys, tail)?)
    }

    /// Before each message: a tail that it follows is complete.
    pub(super) fn spend_followed_tail(&mut self) -> Result<(), Stop> {
        self.growth.as_mut().and_then(|growth| growth.met.take()).map_or(Ok(()), |tail| self.spend(tail))
    }

    fn spend(&mut self, tail: Digest) -> Result<(), Stop> {
        self.settle()?;
        Ok(self.first_folders.spend_tail(&mut self.node, tail)?)
    }

    /// Names what may be a truncated copy that the record lacks, as after an import in webmail. It may as well be a
    /// message from another file, so it stays.
    pub(super) fn report_unrecorded(&mut self, here: &FolderItem, known: &Known) -> Result<(), Stop> {
        let Some(growth) = &self.growth else { return Ok(()) };
        if growth.copied.is_empty() || !known.has_unclaimed() {
            return Ok(());
        }
        let (grown, has_moved) = (growth.grown(), known.has_unclaimed_moved());
        for folder in self.node.folders()?.iter().filter(|folder| has_moved || folder.id == here.id) {
            let mut uids = Vec::new();
            self.node.messages(folder.id, |item, _| {
                let is_gone =
                    if folder.id == here.id { known.is_unclaimed(&item) } else { known.is_unclaimed_moved(&item) };
                let is_replaced = || digest(&item).is_some_and(|hash| grown.contains_key(&hash));
                if is_gone && growth.may_continue(item.size, item.internal_date) && !is_replaced() {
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
        growth.grown().into_iter().try_for_each(|(tail, whole)| self.replace_truncated(folder, tail, whole))
    }

    /// Replaces one truncated copy beside the whole message, and those that were moved or copied to other folders.
    fn replace_truncated(&mut self, here: u64, truncated: Digest, whole: Digest) -> Result<(), Stop> {
        let folders = self.node.folders()?;
        let (mut beside, mut elsewhere, mut kept, mut has_twin) = (None, Vec::new(), None, false);
        for folder in &folders {
            self.node.messages(folder.id, |item, labels| {
                let (hash, placed) = (digest(&item), Placed { folder, item, labels });
                match (hash == Some(truncated), folder.id == here) {
                    (true, true) if beside.is_none() => beside = Some(placed),
                    (true, true) => has_twin = true,
                    (true, false) => elsewhere.push(placed),
                    // An interrupted run may have stored it, and it may have been moved since.
                    (false, is_here) if hash == Some(whole) && (is_here || kept.is_none()) => kept = Some(placed),
                    _ => {}
                }
            })?;
        }
        let Some(mut kept) = kept else { return Ok(()) };
        // A rerun would take a twin for the copy beside, so the tail is spent before that copy goes. Otherwise all
        // copies go, and a rerun can finish after an interruption or a refusal.
        if has_twin {
            self.spend(truncated)?;
        }
        let problems = self.report.problem_count;
        beside.iter().chain(&elsewhere).try_for_each(|copy| self.replace_anywhere(copy, &mut kept))?;
        if !has_twin && self.report.problem_count == problems {
            self.spend(truncated)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::{MboxSource, Report};
    use super::*;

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
        short(blake3::hash(message.as_bytes()).as_bytes())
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
