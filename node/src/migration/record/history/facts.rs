//! The history as the account stores it: a list of facts that only grows, in numbered chunks. The import's lease keeps
//! other writers out.

use crate::migration::source::{Digest, Stop};
use mail::mailbox::first_folders::FolderKey;
use model::codec;
use node_server::admin::{TransferClient, TransferRequest};
use node_server::limits::IMPORT_FACTS_PER_CHUNK;
use serde::{Deserialize, Serialize};

/// A message in a folder here.
pub type Place = (Digest, FolderKey);

/// Stands for a keyword, in any case.
pub type KeywordKey = [u8; 4];

/// Something that a run has done. The order of the variants is stored.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub enum Fact {
    /// The source with this digest of its name has filled the folder.
    Filled(Digest, FolderKey),
    /// The folder with this id was subscribed to.
    Subscribed(u64),
    /// One more copy has come, with these system flags.
    Copy(Place, u8),
    /// The copies have got these system flags.
    Flags(Place, u8),
    /// The copies have got this keyword.
    Keyword(Place, KeywordKey),
}

/// The end of the list.
#[derive(Default)]
pub struct Log {
    /// That of the first chunk that is not full.
    number: u32,
    /// All from the start of that chunk.
    facts: Vec<Fact>,
    is_changed: bool,
}

impl Log {
    /// Gives each stored fact to `each`, in order.
    pub fn read(node: &mut TransferClient, mut each: impl FnMut(Fact)) -> Result<Log, Stop> {
        let mut log = Log::default();
        while let Some(chunk) = node.history(log.number)? {
            let facts: Vec<Fact> = codec::decode(&chunk)
                .map_err(|error| Stop::Source(format!("cannot read the account's history of imports: {error}")))?;
            facts.iter().copied().for_each(&mut each);

            if facts.len() < IMPORT_FACTS_PER_CHUNK {
                return Ok(Log { facts, ..log });
            }
            log.number += 1;
        }
        Ok(log)
    }

    pub fn push(&mut self, fact: Fact) {
        self.facts.push(fact);
        self.is_changed = true;
    }

    #[cfg(test)]
    pub fn unsaved(&self) -> Vec<Fact> {
        self.facts.clone()
    }

    /// Stores what is new.
    pub fn save(&mut self, node: &mut TransferClient) -> Result<(), Stop> {
        if !self.is_changed {
            return Ok(());
        }
        for (number, chunk) in (self.number..).zip(self.facts.chunks(IMPORT_FACTS_PER_CHUNK)) {
            node.call(&TransferRequest::KeepHistory { number, chunk: codec::encode(&chunk) })?;
        }

        let full = self.facts.len() / IMPORT_FACTS_PER_CHUNK;
        self.facts.drain(..full * IMPORT_FACTS_PER_CHUNK);
        (self.number, self.is_changed) = (self.number + full as u32, false);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_form_stays_and_a_chunk_fits_an_object() {
        let place = ([1; 12], [2; 8]);
        let facts = [
            Fact::Filled(place.0, place.1),
            Fact::Subscribed(7),
            Fact::Copy(place, 3),
            Fact::Flags(place, 4),
            Fact::Keyword(place, [5; 4]),
        ];
        let at = [[1; 12].as_slice(), &[2; 8]].concat();
        let expected = [&[1, 5, 0][..], &at, &[1, 7, 2], &at, &[3, 3], &at, &[4, 4], &at, &[5; 4]].concat();
        assert_eq!(codec::encode(&facts.as_slice()), expected);

        assert!(codec::encode(&vec![facts[4]; IMPORT_FACTS_PER_CHUNK]).len() <= model::limits::OBJECT_BYTES_MAX);
    }
}
