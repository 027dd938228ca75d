//! Finds the recorded messages at the source, before anything is copied. Only all of an account's folders together
//! show whether known bytes in another folder were moved there or are one more copy.
//!
//! The source may be in use, and one pass can meet a moving message in two places. So all stores are listed twice, and
//! only what both passes have met counts: all of that was there at the moment between them.
//!
//! An account that is merged may have mail of the source already, as after a restore, and its user may have moved it.
//! So a record begins with the account's messages, which the comparison matches by their bytes.

use super::super::digest::{digest, hash};
use super::{Brought, Entry, Index, marks, name};
use crate::report::Report;
use crate::source::{Digest, Source, Stop, Taken};
use model::mailbox::name::SEPARATOR;
use node_server::admin::{Labels, TransferClient};
use std::collections::{BTreeMap, HashMap};

/// See the module.
pub struct Comparison<'a> {
    brought: &'a mut Brought,
    /// How often the first pass has met each name, less the second.
    listed: HashMap<Digest, u32>,
    /// The entries that were not yet found, by name.
    missing: Index<Digest>,
    /// Hash, folder and name of the messages whose name no entry has.
    strays: Vec<(Digest, u32, Digest)>,
    /// The ids of the folders here whose mail expires.
    expiring: Vec<u64>,
}

impl<'a> Comparison<'a> {
    /// Begins with no message found.
    pub fn new(brought: &'a mut Brought) -> Comparison<'a> {
        let missing = Index(brought.entries.iter().enumerate().map(|(at, entry)| (entry.name, at)).collect());
        Comparison { brought, listed: HashMap::new(), missing, strays: Vec::new(), expiring: Vec::new() }
    }

    /// A message that was brought into one of these folders here, and has left it at the source, counts as new. It would
    /// expire in Junk although its user has taken it out.
    pub fn rescuing_from(self, expiring: Vec<u64>) -> Comparison<'a> {
        Comparison { expiring, ..self }
    }

    /// The first pass over one store of the account. Its problems are left for the copying to report.
    pub fn list(&mut self, source: &mut dyn Source) -> Result<(), Stop> {
        self.walk(source, |this, folder, id, _| {
            *this.listed.entry(name(folder, id)).or_default() += 1;
            true
        })
    }

    /// The second pass, after the first over all stores.
    pub fn add(&mut self, source: &mut dyn Source) -> Result<(), Stop> {
        self.walk(source, Self::meet)
    }

    /// In place of both passes, if nothing will be copied: for each folder with mail, how many messages it has, and how
    /// many of them were brought.
    pub fn tally(mut self, sources: &mut [Box<dyn Source>]) -> Result<BTreeMap<Vec<String>, (u64, u64)>, Stop> {
        let mut met = Vec::new();
        for source in sources {
            self.walk(source.as_mut(), |this, folder, id, hash| {
                // A message with an id of its own may be visited twice.
                if hash.is_none_or(|hash| hash == id) {
                    met.push((folder, id));
                    *this.listed.entry(name(folder, id)).or_default() += 1;
                }
                this.meet(folder, id, hash)
            })?;
        }

        let (brought, mut counts) = (self.finish(), BTreeMap::<_, (u64, u64)>::new());
        for (folder, id) in met {
            let is_brought = brought.expected.take(name(folder, id)).is_some();
            let levels = brought.head.folders.get(folder as usize).map(|known| known.levels.clone());
            let (all, known) = counts.entry(levels.unwrap_or_default()).or_default();
            *all += 1;
            *known += u64::from(is_brought);
        }
        Ok(counts)
    }

    /// `visit` gets the folder and id of each message. If it returns `false`, it is called again with the hash.
    fn walk(
        &mut self,
        source: &mut dyn Source,
        mut visit: impl FnMut(&mut Self, u32, Digest, Option<Digest>) -> bool,
    ) -> Result<(), Stop> {
        let mut report = Report::default();
        for (at, folder) in source.folders(&mut report)?.iter().enumerate() {
            let number = self.brought.folder(&folder.levels);
            self.brought.at_source.insert(number);
            let mut items = source.items(at, &mut report)?;
            while !items.is_empty() {
                items.retain(|item| !item.id.is_some_and(|id| visit(self, number, id, None)));
                source.read(at, &items, &mut |item, offer| {
                    if let Some(hash) = offer.body.ok().and_then(|body| hash(body).ok()) {
                        visit(self, number, item.id.unwrap_or(hash), Some(hash));
                    } else {
                        self.brought.with_news.insert(number);
                    }
                    Ok(Taken::Done)
                })?;
                items = source.more_items(at)?;
            }
        }
        Ok(())
    }

    /// `false` if it takes the hash to decide.
    fn meet(&mut self, folder: u32, id: Digest, hash: Option<Digest>) -> bool {
        let name = name(folder, id);
        if self.listed.get(&name).is_none_or(|count| *count == 0) {
            return true;
        }
        if !self.finds(name) {
            match hash {
                // With an empty record, nothing needs to be read.
                _ if self.brought.entries.is_empty() => self.strays.push((Digest::default(), folder, name)),
                Some(hash) => self.strays.push((hash, folder, name)),
                None => return false,
            }
        }
        self.listed.entry(name).and_modify(|count| *count -= 1);
        true
    }

    fn finds(&mut self, name: Digest) -> bool {
        let Some(at) = self.missing.take(name) else { return false };
        self.brought.expected.0.insert((name, at));
        true
    }

    /// Takes known bytes under a new name for a message that has left its former place: first in the same folder.
    pub fn finish(self) -> &'a mut Brought {
        let Comparison { brought, missing, mut strays, expiring, .. } = self;
        let Brought { head, entries, moved, first_moves, expected, news, with_news, is_changed, .. } = &mut *brought;
        let place = |(_, at): (Digest, usize)| entries.get(at).map(|entry| ((entry.hash, entry.folder), at));
        let mut by_folder = Index(missing.0.into_iter().filter_map(place).collect());
        let mut is_new = |name: Digest, at: Option<usize>| {
            expected.0.extend(at.map(|at| (name, at)));
            at.is_none()
        };
        strays.retain(|&(hash, folder, name)| is_new(name, by_folder.take((hash, folder))));

        let former = |at: usize| entries.get(at).filter(|it| it.name != UNNAMED).map(|it| it.folder);
        let target = |folder: u32| head.folders.get(folder as usize)?.id;
        let stays = |at: &usize| former(*at).and_then(target).is_none_or(|id| !expiring.contains(&id));
        let mut anywhere =
            Index(by_folder.0.into_iter().filter(|it| stays(&it.1)).map(|(it, at)| (it.0, at)).collect());
        strays.retain(|&(hash, folder, name)| {
            let at = anywhere.take(hash);
            first_moves.entry(folder).or_insert(at.and_then(former));
            if let Some(former) = at.and_then(former) {
                *moved.entry((former, folder)).or_default() += 1;
            }
            is_new(name, at)
        });

        news.extend(strays.iter().map(|(_, _, name)| *name));
        with_news.extend(strays.iter().map(|(_, folder, _)| *folder));
        // The next run finds these without reading them.
        for (name, at) in &expected.0 {
            if let Some(entry) = entries.get_mut(*at).filter(|entry| entry.name == UNNAMED) {
                (entry.name, *is_changed) = (*name, true);
            }
        }
        brought
    }
}

/// The name of an adopted message until it is found at the source.
const UNNAMED: Digest = [0; 12];

impl Brought {
    /// Whether no run has recorded a folder.
    pub fn is_new(&self) -> bool {
        self.head.folders.is_empty()
    }

    /// Records the messages of all folders here.
    pub fn adopt(&mut self, node: &mut TransferClient) -> Result<(), Stop> {
        for here in node.folders()?.into_iter().filter(|here| here.messages > 0) {
            let folder = self.folder(&Vec::from_iter(here.name.split(SEPARATOR).map(str::to_owned)));
            node.messages(here.id, |item, _| {
                if let Some(hash) = digest(&item) {
                    self.adopt_one(folder, hash);
                }
            })?;
        }
        Ok(())
    }

    /// Without flags, so that it gets those of the source.
    pub(super) fn adopt_one(&mut self, folder: u32, hash: Digest) {
        self.entries.push(Entry { hash, name: UNNAMED, folder, marks: marks(&Labels::default()) });
        self.is_changed = true;
    }
}
