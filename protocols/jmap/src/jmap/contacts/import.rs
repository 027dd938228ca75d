//! Cards of a vCard file that become contacts, by requests of bounded size. A file can be imported again: a card whose `uid` is known
//! changes nothing, and one without gets the same `uid` each time.

use super::check;
use crate::jmap::ids;
use crate::jmap::request::{Call, Capability, Request};
use crate::limits::jmap::OBJECTS_IN_SET_MAX;
use crate::vcard::{self, Unreadable};
use model::AccountId;
use model::limits::{OBJECT_BYTES_MAX, OBJECT_BYTES_PER_ENTRY_MAX, OBJECTS_PER_KIND_MAX};
use serde::Serialize;
use serde_json::{Map, Value, json};

/// Bytes that the server adds to a card, and some more.
const ADDED_BYTES: usize = 512;

type Card = Map<String, Value>;

/// See the module.
pub struct Import {
    account: AccountId,
    cards: Box<dyn Iterator<Item = Result<Card, Unreadable>> + Send>,
    /// The last card with its bytes, when the request before had no room for it.
    left: Option<(Card, usize)>,
    report: Report,
}

/// What became of a file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Report {
    /// Cards in the file.
    pub cards: usize,
    /// Those that are contacts now.
    pub created: usize,
    /// Those that were there already.
    pub known: usize,
    /// The others.
    pub failed: Vec<Failure>,
}

/// A card that was not imported.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Failure {
    /// Its place in the file, counted from 1.
    pub card: usize,
    /// [`Unreadable::code`], or the type of a SetError (RFC 8620 section 5.3).
    pub error: String,
}

impl Import {
    /// Of a file; `None` when it has more cards than an account can have.
    pub fn new(account: AccountId, file: &[u8]) -> Option<Import> {
        let cards = vcard::read(file);
        let is_possible = cards.len() as u64 <= OBJECTS_PER_KIND_MAX;
        is_possible.then(|| Import { account, cards: Box::new(cards), left: None, report: Report::default() })
    }

    /// Reads the next cards, for which a blocking thread is right; `None` after the last one.
    pub fn next_request(&mut self) -> Option<Request> {
        let (mut create, mut room) = (Map::new(), OBJECT_BYTES_PER_ENTRY_MAX);
        while create.len() < OBJECTS_IN_SET_MAX
            && let Some((card, size)) = self.left.take().or_else(|| self.read())
        {
            let Some(rest) = room.checked_sub(size) else {
                self.left = Some((card, size));
                break;
            };
            room = rest;
            create.insert(self.report.cards.to_string(), Value::Object(card));
        }
        if create.is_empty() {
            return None;
        }
        let account = json!(ids::account(self.account));
        let arguments = Map::from_iter([("accountId".to_owned(), account), ("create".to_owned(), create.into())]);
        let call = Call { method: "ContactCard/set".to_owned(), arguments, id: String::new() };
        Some(Request { using: vec![Capability::Contacts], calls: vec![call], created: None })
    }

    /// The next card that may become a contact, with its bytes.
    fn read(&mut self) -> Option<(Card, usize)> {
        loop {
            let card = self.cards.next()?.map(without_misfits);
            self.report.cards += 1;
            let size = |card: &Card| serde_json::to_vec(card).map_or(usize::MAX, |text| text.len());
            match card.map(|card| (size(&card).saturating_add(ADDED_BYTES), card)) {
                Ok((size, card)) if size <= OBJECT_BYTES_MAX => return Some((card, size)),
                Ok(_) => self.fail(self.report.cards, Unreadable::TooLarge.code()),
                Err(error) => self.fail(self.report.cards, error.code()),
            }
        }
    }

    /// Takes the response to the last request; `None` when it is not known what became of its cards.
    pub fn done(&mut self, response: &Value) -> Option<()> {
        let answer = response.pointer("/methodResponses/0/1").filter(|answer| answer.get("newState").is_some())?;
        self.report.created += answer["created"].as_object().map_or(0, Map::len);
        for (card, error) in answer["notCreated"].as_object().into_iter().flatten() {
            match error["type"].as_str().unwrap_or_default() {
                "alreadyExists" => self.report.known += 1,
                error => self.fail(card.parse().unwrap_or_default(), error),
            }
        }
        Some(())
    }

    fn fail(&mut self, card: usize, error: &str) {
        self.report.failed.push(Failure { card, error: error.to_owned() });
    }

    /// What became of the file.
    pub fn report(mut self) -> Report {
        self.report.failed.sort_by_key(|failure| failure.card);
        self.report
    }
}

/// `JSPROP` (RFC 9555 section 3.2.1) can give any property any value. One of a wrong form does not cost the whole card.
fn without_misfits(mut card: Card) -> Card {
    card.retain(|name, value| check::fits(name, value));
    card
}
