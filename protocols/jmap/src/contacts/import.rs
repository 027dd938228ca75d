//! Cards of a vCard file that become contacts, by requests of bounded size. A file can be imported again: a card whose `uid` is known
//! changes nothing, and one without gets the same `uid` each time.

use super::{check, with_vcards};
use crate::capability::Capability;
use crate::ids;
use crate::limits::contacts::CARDS_PER_TRANSACTION;
use crate::request::{Call, Request};
use crate::vcard::{self, Entry, Remarks, Unreadable};
use encoding_rs::Encoding;
use model::AccountId;
use model::limits::{OBJECT_BYTES_MAX, OBJECT_BYTES_PER_ENTRY_MAX, OBJECTS_PER_KIND_MAX};
use protocols_ical::content::as_text;
use serde::Serialize;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

/// Bytes that the server adds to a card, and some more.
const ADDED_BYTES: usize = 512;

/// Among [`Incomplete::dropped`]: the account had no room for the card's own bytes.
pub const OWN_BYTES: &str = "VCARD";
/// JSContact lacks these when they are large, but the card's own bytes have them.
const MEDIA: [&str; 3] = ["PHOTO", "LOGO", "SOUND"];

type Card = Map<String, Value>;

/// A card that waits for a request.
struct Pending {
    card: Card,
    vcard: Option<String>,
    /// Bytes of both.
    size: usize,
}

/// See the module.
pub struct Import {
    account: AccountId,
    cards: Box<dyn ExactSizeIterator<Item = Entry> + Send>,
    /// Of the cards that were read but not yet stored, by number.
    remarks: BTreeMap<usize, Remarks>,
    /// The last card, when the request before had no room for it.
    left: Option<Pending>,
    /// The hash of the first card with each `uid`, by the hash of that.
    seen: BTreeMap<u64, u64>,
    report: Report,
}

/// What became of a file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    /// Cards in the file.
    pub cards: usize,
    /// Those that are contacts now.
    pub created: usize,
    /// Those that were there already.
    pub known: usize,
    /// The others.
    pub failed: Vec<Failure>,
    /// New contacts that lack something of their card.
    pub incomplete: Vec<Incomplete>,
    /// Columns of a CSV file that fit no property. Their cells are in the notes of the new contacts.
    pub noted_columns: BTreeSet<String>,
    /// New contacts that are neither UTF-8 nor in a declared character set.
    pub charset_guessed: usize,
    /// What they were read as.
    #[serde(skip)]
    pub code_page: Option<&'static str>,
}

/// A card that was imported without some of its properties.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Incomplete {
    /// As in [`Failure`].
    pub card: usize,
    /// As in [`Failure`].
    pub name: String,
    /// The properties, which are invalid, ambiguous or too large.
    pub dropped: Vec<String>,
}

/// A card that was not imported.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Failure {
    /// Its place in the file, counted from 1.
    pub card: usize,
    /// The contact's name; may be empty.
    pub name: String,
    /// [`Unreadable::code`], or the type of a SetError (RFC 8620 section 5.3).
    pub error: String,
}

impl Import {
    /// Of a file; `None` when it has more cards than an account can have.
    pub fn new(account: AccountId, file: &[u8]) -> Option<Import> {
        Import::with_encoding(account, file, None)
    }

    /// As [`Self::new`], with the encoding of [`vcard::read_as`].
    pub fn with_encoding(account: AccountId, file: &[u8], encoding: Option<&'static Encoding>) -> Option<Import> {
        let cards = vcard::read_as(file, encoding);
        let is_possible = cards.len() as u64 <= OBJECTS_PER_KIND_MAX;
        let (remarks, seen) = (BTreeMap::new(), BTreeMap::new());
        is_possible.then(|| Import { account, cards, remarks, left: None, seen, report: Report::default() })
    }

    /// Reads the next cards, for which a blocking thread is right; `None` after the last one.
    pub fn next_request(&mut self) -> Option<Request> {
        let (mut create, mut vcards, mut room) = (Map::new(), Map::new(), OBJECT_BYTES_PER_ENTRY_MAX);
        while create.len() < CARDS_PER_TRANSACTION
            && let Some(next) = self.left.take().or_else(|| self.read())
        {
            // A large vCard is staged, and so fits an entry of its own.
            if next.size > room && !create.is_empty() {
                self.left = Some(next);
                break;
            }
            room = room.saturating_sub(next.size);
            vcards.extend(next.vcard.map(|text| (self.report.cards.to_string(), Value::String(text))));
            create.insert(self.report.cards.to_string(), Value::Object(next.card));
        }
        if create.is_empty() {
            return None;
        }
        let account = json!(ids::account(self.account));
        let arguments = [("accountId", account), ("create", create.into()), (with_vcards::ARGUMENT, vcards.into())];
        let arguments = Map::from_iter(arguments.map(|(name, value)| (name.to_owned(), value)));
        let call = Call { method: "ContactCard/set".to_owned(), arguments, id: String::new() };
        Some(Request { using: vec![Capability::Contacts], calls: vec![call], ..Request::default() })
    }

    /// The next card that may become a contact.
    fn read(&mut self) -> Option<Pending> {
        loop {
            let Entry { card, resource, mut remarks } = self.cards.next()?;
            let card = card.map(|card| without_misfits(card, &mut remarks));
            self.report.cards += 1;
            self.remarks.insert(self.report.cards, remarks);
            let size = |card: &Card| serde_json::to_vec(card).map_or(usize::MAX, |text| text.len());
            match card.map(|card| (size(&card).saturating_add(ADDED_BYTES), card)) {
                Ok((_, card)) if self.is_uid_taken(&card) => self.fail(self.report.cards, Unreadable::SameUid.code()),
                Ok((size, card)) if size <= OBJECT_BYTES_MAX => {
                    let vcard = resource.map(|bytes| as_text(&bytes).into_owned());
                    let size = size + vcard.as_ref().map_or(0, String::len);
                    return Some(Pending { card, vcard, size });
                }
                Ok(_) => self.fail(self.report.cards, Unreadable::TooLarge.code()),
                Err(error) => self.fail(self.report.cards, error.code()),
            }
        }
    }

    /// Whether a different card came with its `uid` before. The store would report it as known.
    fn is_uid_taken(&mut self, card: &Card) -> bool {
        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        let content = hasher.hash_one(card);
        card.get("uid").is_some_and(|uid| *self.seen.entry(hasher.hash_one(uid)).or_insert(content) != content)
    }

    /// Takes the response to the last request; `None` when it is not known what became of its cards.
    pub fn done(&mut self, response: &Value) -> Option<()> {
        let answer = response.pointer("/methodResponses/0/1").filter(|answer| answer.get("newState").is_some())?;
        for (card, _) in answer["created"].as_object().into_iter().flatten() {
            self.created(card.parse().unwrap_or_default(), answer[with_vcards::ARGUMENT][card.as_str()].as_bool());
        }
        for (card, error) in answer["notCreated"].as_object().into_iter().flatten() {
            match error["type"].as_str().unwrap_or_default() {
                "alreadyExists" => self.report.known += 1,
                error => self.fail(card.parse().unwrap_or_default(), error),
            }
        }
        // The last card may wait for the next request.
        self.remarks = self.remarks.split_off(&self.report.cards);
        Some(())
    }

    /// `has_bytes` is `None` when it had none to store, or the node stores none.
    fn created(&mut self, card: usize, has_bytes: Option<bool>) {
        let Remarks { name, mut dropped, noted_columns, code_page } = self.remarks.remove(&card).unwrap_or_default();
        match has_bytes {
            Some(true) => dropped.retain(|name| !MEDIA.contains(&name.as_str())),
            Some(false) => dropped.push(OWN_BYTES.to_owned()),
            None => {}
        }
        self.report.created += 1;
        self.report.charset_guessed += usize::from(code_page.is_some());
        self.report.code_page = self.report.code_page.or(code_page);
        self.report.noted_columns.extend(noted_columns);
        if !dropped.is_empty() {
            self.report.incomplete.push(Incomplete { card, name, dropped });
        }
    }

    fn fail(&mut self, card: usize, error: &str) {
        let name = self.remarks.remove(&card).unwrap_or_default().name;
        self.report.failed.push(Failure { card, name, error: error.to_owned() });
    }

    /// What became of the file.
    pub fn report(mut self) -> Report {
        self.report.failed.sort_by_key(|failure| failure.card);
        self.report.incomplete.sort_by_key(|incomplete| incomplete.card);
        self.report
    }
}

/// Makes a call of [`Import::next_request`] create its cards in the address book with the id `book`.
pub fn put_into(book: &str, call: &mut Call) {
    let cards = call.arguments.get_mut("create").and_then(Value::as_object_mut).into_iter().flat_map(Map::values_mut);
    for card in cards.filter_map(Value::as_object_mut) {
        card.insert("addressBookIds".to_owned(), json!({ book: true }));
    }
}

/// `JSPROP` (RFC 9555 section 3.2.1) can give any property any value. One of a wrong form does not cost the whole card.
fn without_misfits(mut card: Card, remarks: &mut Remarks) -> Card {
    card.retain(|name, value| {
        let fits = check::fits(name, value);
        if !fits {
            remarks.drop_property(name);
        }
        fits
    });
    card
}
