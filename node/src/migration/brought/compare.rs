//! Finds the recorded messages at the source, before anything is copied. Only all of an account's folders together
//! show whether known bytes in another folder were moved there or are one more copy.

use super::super::line_ends::LineEnds;
use super::super::report::Report;
use super::super::source::{Digest, Item, Source, Stop, Taken};
use super::{Brought, Index, name, short};
use mail::limits::MESSAGE_BYTES_MAX;
use std::io::{self, BufRead, BufReader, Read};

/// See the module.
pub struct Comparison<'a> {
    brought: &'a mut Brought,
    /// The entries that were not yet found, by name.
    missing: Index<Digest>,
    /// Hash, folder and name of the messages whose name no entry has.
    strays: Vec<(Digest, u32, Digest)>,
}

impl<'a> Comparison<'a> {
    /// Begins with no message found.
    pub fn new(brought: &'a mut Brought) -> Comparison<'a> {
        let missing = Index(brought.entries.iter().enumerate().map(|(at, entry)| (entry.name, at)).collect());
        Comparison { brought, missing, strays: Vec::new() }
    }

    /// Goes through one store of the account. Its problems are left for the copying to report.
    pub fn add(&mut self, source: &mut dyn Source) -> Result<(), Stop> {
        if self.brought.head.folders.is_empty() {
            return Ok(());
        }
        let mut report = Report::default();
        for (at, folder) in source.folders(&mut report)?.iter().enumerate() {
            let number = self.brought.folder(&folder.levels);
            let mut items = source.items(at, &mut report)?;
            while !items.is_empty() {
                items.retain(|item| !item.id.is_some_and(|id| self.finds(name(number, id))));
                source.read(at, &items, &mut |item, offer| {
                    self.add_read(number, item, offer.body.ok().and_then(|body| hash(body).ok()));
                    Ok(Taken::Done)
                })?;
                items = source.more_items(at)?;
            }
        }
        Ok(())
    }

    fn finds(&mut self, name: Digest) -> bool {
        let Some(at) = self.missing.take(name) else { return false };
        self.brought.expected.0.insert((name, at));
        true
    }

    fn add_read(&mut self, folder: u32, item: &Item, hash: Option<Digest>) {
        let Some(hash) = hash else {
            self.brought.with_news.insert(folder);
            return;
        };
        let name = name(folder, item.id.unwrap_or(hash));
        if !self.finds(name) {
            self.strays.push((hash, folder, name));
        }
    }

    /// Takes known bytes under a new name for a message that has left its former place: first in the same folder.
    pub fn finish(self) {
        let Comparison { brought, missing, mut strays } = self;
        let Brought { entries, expected, with_news, .. } = brought;
        let place = |(_, at): (Digest, usize)| entries.get(at).map(|entry| ((entry.hash, entry.folder), at));
        let mut by_folder = Index(missing.0.into_iter().filter_map(place).collect());
        let mut is_new = |name: Digest, at: Option<usize>| {
            expected.0.extend(at.map(|at| (name, at)));
            at.is_none()
        };
        strays.retain(|&(hash, folder, name)| is_new(name, by_folder.take((hash, folder))));
        let mut anywhere = Index(by_folder.0.into_iter().map(|((hash, _), at)| (hash, at)).collect());
        strays.retain(|&(hash, _, name)| is_new(name, anywhere.take(hash)));
        with_news.extend(strays.iter().map(|(_, folder, _)| *folder));
    }
}

/// Of the bytes as they would be stored.
fn hash(body: &mut dyn Read) -> io::Result<Digest> {
    let mut body = BufReader::new(Read::take(body, MESSAGE_BYTES_MAX + 1));
    let (mut ends, mut hasher, mut stored) = (LineEnds::default(), blake3::Hasher::new(), Vec::new());
    loop {
        let piece = body.fill_buf()?;
        let length = piece.len();
        if length == 0 {
            return Ok(short(hasher.finalize().as_bytes()));
        }
        stored.clear();
        ends.push(piece, &mut stored);
        hasher.update(&stored);
        body.consume(length);
    }
}
