//! Finds an address among an account's contacts, for Sieve and the spam filter. The index is in memory (I13): the first
//! lookup reads all cards, later ones only those that have changed and the one that matches.

use crate::limits::INDEXED_CONTACTS_MAX;
use mail_core::directory::{normalise_address, unquoted};
use model::mailbox::changes::{self, Since};
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{ObjectRow, object};
use model::{AccountId, ModSeq, Read, ReadError};
use parking_lot::Mutex;
use protocols_jmap::contacts::each;
use protocols_jmap::limits::contacts::CARDS_PER_READ;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hasher as _};
use std::sync::Arc;

/// The index of one node. Clones share it.
#[derive(Clone, Default)]
pub struct ContactIndex(Arc<Mutex<Books>>);

#[derive(Default)]
struct Books {
    by_account: BTreeMap<AccountId, Arc<Mutex<Book>>>,
    /// At least the number of entries in them, without the book that `grow` has spared.
    entries: usize,
}

#[derive(Default)]
struct Book {
    state: Option<ModSeq>,
    /// The hash of an address, and the id of a card that has or had it.
    entries: BTreeSet<(u64, Vec<u8>)>,
}

/// The part of a contact that is compared (RFC 9553 section 2.3.1).
#[derive(Deserialize)]
struct Card {
    emails: BTreeMap<String, Email>,
}

#[derive(Deserialize)]
struct Email {
    address: String,
}

impl ContactIndex {
    /// The address as a contact has it, if one does. Blocks.
    ///
    /// # Errors
    /// When a row cannot be read.
    pub fn find(&self, rows: &dyn Read, account: AccountId, address: &str) -> Result<Option<String>, ReadError> {
        let cards = journal::kind(rows, account, Kind::CONTACT_CARD)?;
        if cards.count == 0 {
            return Ok(None);
        }
        let shared = Arc::clone(self.0.lock().by_account.entry(account).or_default());
        let mut book = shared.lock();
        if book.state != Some(cards.state) {
            let before = book.entries.len();
            let updated = book.update(rows, account, cards.state);
            self.0
                .lock()
                .grow(book.entries.len().saturating_sub(before) + 1, (before == 0).then_some((account, &shared)));
            updated?;
        }
        let wanted = comparable(address);
        let hash = hash(&wanted);
        for (_, id) in book.entries.range((hash, Vec::new())..).take_while(|entry| entry.0 == hash) {
            let card = object(rows, account, Kind::CONTACT_CARD, id)?;
            if let Some(found) = card.iter().flat_map(addresses).find(|known| comparable(known) == wanted) {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }
}

impl Books {
    /// Empties a full index, but spares a book that was just built: one that fills the index by itself would otherwise be
    /// built again for each lookup.
    fn grow(&mut self, entries: usize, built: Option<(AccountId, &Arc<Mutex<Book>>)>) {
        self.entries += entries;
        if self.entries > INDEXED_CONTACTS_MAX {
            *self = Books::default();
            self.by_account.extend(built.map(|(account, book)| (account, Arc::clone(book))));
        }
    }
}

impl Book {
    fn update(&mut self, rows: &dyn Read, account: AccountId, state: ModSeq) -> Result<(), ReadError> {
        let since = |state| changes::objects(rows, account, Kind::CONTACT_CARD, &Since::state(state), CARDS_PER_READ);
        match self.state.take().map(since).transpose()?.flatten().filter(|changes| !changes.has_more) {
            Some(changes) => {
                for id in changes.created.iter().chain(&changes.updated) {
                    object(rows, account, Kind::CONTACT_CARD, id)?.iter().for_each(|card| self.add(id, card));
                }
            }
            None => {
                self.entries.clear();
                each(rows, account, |id, card| self.add(id.as_bytes(), &card))?;
            }
        }
        self.state = Some(state);
        Ok(())
    }

    fn add(&mut self, id: &[u8], card: &ObjectRow) {
        self.entries.extend(addresses(card).iter().map(|address| (hash(&comparable(address)), id.to_vec())));
    }
}

/// The mail addresses on a card.
pub fn addresses(card: &ObjectRow) -> Vec<String> {
    let card = serde_json::from_slice::<Card>(&card.value);
    card.into_iter().flat_map(|card| card.emails.into_values()).map(|email| email.address).collect()
}

fn comparable(address: &str) -> String {
    let normalised = unquoted(address).ok().and_then(|address| normalise_address(&address).ok());
    normalised.unwrap_or_else(|| address.to_ascii_lowercase())
}

fn hash(address: &str) -> u64 {
    let mut hasher = DefaultHasher::new();
    hasher.write(address.as_bytes());
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::Sample;
    use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
    use model::mailbox::{MailboxCommand, Rules};

    #[test]
    fn a_book_that_fills_the_index_stays_until_it_is_full_again() {
        let mut books = Books::default();
        books.grow(INDEXED_CONTACTS_MAX + 1, Some((AccountId(1), &Arc::default())));
        books.grow(1, None);
        assert!(books.by_account.contains_key(&AccountId(1)));
        books.grow(INDEXED_CONTACTS_MAX, None);
        assert!(books.by_account.is_empty());
    }

    #[test]
    fn the_index_follows_changes_without_reading_all_cards_again() {
        let (mut sample, index) = (Sample::by(Rules::Format5), ContactIndex::default());
        let account = sample.account;
        let card = |address| serde_json::json!({"emails": {"e": {"address": address}}}).to_string().into();
        let mut change = |id: &str, action| {
            let changes = vec![ObjectChange { id: id.into(), action }];
            let changes = ObjectChanges { kind: Kind::CONTACT_CARD, if_in_state: None, changes };
            sample.apply(MailboxCommand::Objects { account, changes });
            ["ann@x.test", "ben@xn--bcher-kva.test"]
                .map(|to| index.find(sample.rows(), account, to).unwrap().unwrap_or_default())
        };
        assert_eq!(change("1", ObjectAction::Create(card("Ann@X.test"))), ["Ann@X.test", ""]);
        assert_eq!(change("2", ObjectAction::Create(card("ann@x.test"))), ["Ann@X.test", ""]);
        let update = ObjectAction::Update { value: card("ben@bücher.test"), unchanged_since: None };
        assert_eq!(change("1", update), ["ann@x.test", "ben@bücher.test"]);
        assert_eq!(change("2", ObjectAction::Destroy), ["", "ben@bücher.test"]);
        assert_eq!(index.0.lock().by_account[&account].lock().entries.len(), 3, "a rebuilt index would have one");
    }
}
