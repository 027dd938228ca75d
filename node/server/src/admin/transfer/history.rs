//! Stores an account's history of imports: a list of facts that only grows, in numbered chunks. The command line
//! interprets it, but the node writes it, since a command line that is killed never learns what was stored.

use crate::limits::IMPORT_FACTS_PER_CHUNK;
use mail_api::admin::ImportFact;
use mail_core::accounts::Account;
use mail_mailbox::{LeaseTerm, Mailboxes};
use model::mailbox::journal::Kind;
use model::mailbox::object::object;
use model::{AccountId, Read, ReadError, codec};
use protocols_base::store::StoreError;

/// The chunk with this number; empty if there is none.
pub fn read(from: &dyn Read, account: AccountId, number: u32) -> Result<Vec<ImportFact>, ReadError> {
    let row = object(from, account, Kind::IMPORT_HISTORY, &number.to_be_bytes())?;
    row.map_or(Ok(Vec::new()), |row| codec::decode(&row.value))
}

/// The first chunk that is not full. The import's lease keeps other writers out.
pub struct End {
    pub mailboxes: Mailboxes,
    pub owner: Account,
    pub term: LeaseTerm,
    pub number: u32,
    pub facts: Vec<ImportFact>,
}

impl End {
    /// Returns when the facts are replicated.
    pub async fn append(&mut self, mut facts: &[ImportFact]) -> Result<(), StoreError> {
        while !facts.is_empty() {
            let (taken, rest) = facts.split_at(facts.len().min(IMPORT_FACTS_PER_CHUNK - self.facts.len()));
            let chunk = [self.facts.as_slice(), taken].concat();

            let (id, value) = (self.number.to_be_bytes(), codec::encode(&chunk));
            self.term.within(self.mailboxes.put_object(&self.owner, Kind::IMPORT_HISTORY, &id, value)).await?;

            let is_full = chunk.len() == IMPORT_FACTS_PER_CHUNK;
            (self.number, self.facts) = if is_full { (self.number + 1, Vec::new()) } else { (self.number, chunk) };
            facts = rest;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::admin::frame;

    #[test]
    fn the_stored_form_stays_and_a_chunk_fits_an_object_and_a_frame() {
        let place = ([255; 12], [255; 8]);
        let facts = vec![
            ImportFact::Filled(place.0, place.1),
            ImportFact::Subscribed(7),
            ImportFact::Copies { place, count: 9, flags: 8 },
            ImportFact::Keyword(place, [255; 4]),
            ImportFact::Placed(place.0, place.1, 7),
        ];
        let at = [255; 20];
        assert_eq!(
            codec::encode(&facts),
            [&[1, 5, 0][..], &at, &[1, 7, 2], &at, &[9, 8, 3], &at, &[255; 4], &[4], &at, &[7]].concat()
        );

        let copies = ImportFact::Copies { place, count: u32::MAX, flags: 255 };
        for longest in [copies, ImportFact::Placed(place.0, place.1, u64::MAX)] {
            let chunk = vec![longest; IMPORT_FACTS_PER_CHUNK];
            assert!(codec::encode(&chunk).len() <= model::limits::OBJECT_BYTES_MAX && frame::encode(&chunk).is_ok());
        }
    }
}
