//! A cut copy that its user has moved or copied to another folder. It is recognised as in [`super::doubles`], once all
//! folders of the source are known, and the whole message takes its place there.

use super::doubles::Placed;
use super::intake::Intake;
use super::known::digest;
use super::source::{Digest, Stop};
use blake3::Hash;
use mail_api::admin::{TransferReply, TransferRequest};
use node_server::admin::{ClientError, FolderItem, FolderUse, MessageItem};
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

const KEPT: &str = "an earlier run brought this message cut short, and the whole one cannot take its place";

/// What a run has met so far.
#[derive(Default)]
pub(super) struct Seen {
    /// Of the source's messages. `None` if the run does not look for cut copies.
    pub hashes: Option<HashSet<Digest>>,
    /// By folder: the UIDNEXT before the run stored anything there.
    pub first_uids: HashMap<u64, u32>,
    /// The folder and UID of each message that has replaced a cut copy.
    pub replacements: HashSet<(u64, u32)>,
}

impl Seen {
    /// Notes messages of the source.
    pub fn add(&mut self, more: impl IntoIterator<Item = Digest>) {
        if let Some(hashes) = &mut self.hashes {
            hashes.extend(more);
        }
    }

    fn is_at_source(&self, item: &MessageItem) -> bool {
        self.hashes.as_ref().zip(digest(item)).is_some_and(|(hashes, hash)| hashes.contains(&hash))
    }

    /// Whether this run has stored it and it has replaced nothing, so that nobody would miss it in its folder.
    fn is_spare(&self, message: &Placed<'_>) -> bool {
        let (folder, uid) = (message.folder.id, message.item.uid);
        self.first_uids.get(&folder).is_some_and(|first| uid >= *first) && !self.replacements.contains(&(folder, uid))
    }
}

/// The messages of one date.
#[derive(Default)]
struct Group<'a> {
    at_source: Vec<Placed<'a>>,
    only_here: Vec<Placed<'a>>,
}

impl Intake {
    /// When all folders of the source have been copied.
    pub(super) fn replace_moved(&mut self) -> Result<(), Stop> {
        if self.seen.hashes.is_none() {
            return Ok(());
        }
        let folders = self.node.folders()?;
        let (mut at_source, mut only_here) = (HashSet::new(), HashSet::new());
        for folder in folders.iter().filter(|folder| folder.messages > 0) {
            self.node.messages(folder.id, |item, _| {
                let dates = if self.seen.is_at_source(&item) { &mut at_source } else { &mut only_here };
                dates.insert(item.internal_date);
            })?;
        }
        let mut groups = BTreeMap::from_iter(at_source.intersection(&only_here).map(|date| (*date, Group::default())));
        if groups.is_empty() {
            return Ok(());
        }
        for folder in folders.iter().filter(|folder| folder.messages > 0) {
            self.node.messages(folder.id, |item, labels| {
                let Some(group) = groups.get_mut(&item.internal_date) else { return };
                let list = if self.seen.is_at_source(&item) { &mut group.at_source } else { &mut group.only_here };
                list.push(Placed { folder, item, labels });
            })?;
        }
        groups.into_values().try_for_each(|group| self.replace_among(group))
    }

    fn replace_among(&mut self, group: Group<'_>) -> Result<(), Stop> {
        let Group { mut at_source, mut only_here } = group;
        let longest = at_source.iter().map(|whole| whole.item.size).max().unwrap_or(0);
        only_here.retain(|copy| copy.item.size < longest);
        let sizes = BTreeSet::from_iter(only_here.iter().map(|copy| copy.item.size));
        // By their hash: such copies, and the places in `at_source` of the longer messages that begin with them.
        let mut by_hash = HashMap::<Hash, (Vec<Placed<'_>>, Vec<usize>)>::new();
        for copy in only_here {
            let hashes = self.beginnings(&copy.item, &BTreeSet::from([copy.item.size]))?;
            if let Some(hash) = hashes.and_then(|mut hashes| hashes.pop()) {
                by_hash.entry(hash).or_default().0.push(copy);
            }
        }
        for (place, whole) in at_source.iter().enumerate() {
            let shorter = sizes.range(..whole.item.size).count();
            let hashes = if shorter == 0 { None } else { self.beginnings(&whole.item, &sizes)? };
            for hash in hashes.iter().flatten().take(shorter) {
                if let Some((_, places)) = by_hash.get_mut(hash) {
                    places.push(place);
                }
            }
        }
        for (copies, places) in by_hash.into_values() {
            for copy in copies {
                let rank = |whole: &Placed<'_>| (whole.folder.id != copy.folder.id, !self.seen.is_spare(whole));
                let best = places.iter().copied().min_by_key(|place| at_source.get(*place).map(rank));
                if let Some(whole) = best.and_then(|place| at_source.get_mut(place)) {
                    self.replace_anywhere(&copy, whole)?;
                }
            }
        }
        Ok(())
    }

    /// Puts the whole message where the cut copy is, unless mail expires there. `whole` follows it if it moves.
    pub(super) fn replace_anywhere<'a>(&mut self, cut: &Placed<'a>, whole: &mut Placed<'a>) -> Result<(), Stop> {
        if cut.would_outlast(whole) {
            return Ok(());
        }
        if cut.folder.id == whole.folder.id || is_for_discarded_mail(cut.folder) {
            return self.replace(cut, whole);
        }
        let remove = self.seen.is_spare(whole);
        let request = TransferRequest::Copy { folder: whole.folder.id, uid: whole.item.uid, to: cut.folder.id, remove };
        let uid = match self.node.call(&request) {
            Ok(TransferReply::Copied(uid)) => uid,
            Ok(_) => return Err(ClientError::Broken(std::io::Error::other("unexpected reply from the node")).into()),
            Err(error) if error.is_refusal() => {
                let place = format!("{}, UID {} here", cut.folder.name, cut.item.uid);
                self.report.problem(place, format!("{KEPT}: {error}"));
                return Ok(());
            }
            Err(error) => return Err(error.into()),
        };
        let item = MessageItem { uid, ..whole.item.clone() };
        let mut there = Placed { folder: cut.folder, item, labels: whole.labels.clone() };
        self.replace(cut, &mut there)?;
        if remove {
            *whole = there;
        }
        Ok(())
    }
}

fn is_for_discarded_mail(folder: &FolderItem) -> bool {
    matches!(folder.special_use, Some(FolderUse::Trash | FolderUse::Junk))
}
