//! ContactCard/query (RFC 9610 section 3.3). All cards of the account are read for the first page.
//!
//! [`QueryCache`] keeps the results of recent queries, so that a client that pages through its cards has them read and
//! sorted once (I13).

use super::{decode, each};
use crate::arguments::{Moment, read_for, text_member};
use crate::error::MethodError;
use crate::filter::Filter;
use crate::limits::contacts::{CACHED_QUERIES_MAX, QUERY_WORDS_MAX};
use crate::object::Members;
use crate::standard::{Comparator, Query, check_sort_size};
use crate::store::Store;
use chrono::DateTime;
use model::AccountId;
use model::mailbox::journal::{self, Kind};
use serde::de::Error;
use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value, json};
use sha2::{Digest, Sha256};
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};
use words::{Phrase, WordList};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Condition {
    in_address_book: Option<String>,
    uid: Option<String>,
    has_member: Option<String>,
    kind: Option<String>,
    created_before: Option<Moment>,
    created_after: Option<Moment>,
    updated_before: Option<Moment>,
    updated_after: Option<Moment>,
    text: Option<Words>,
    name: Option<Words>,
    #[serde(rename = "name/given")]
    given: Option<Words>,
    #[serde(rename = "name/surname")]
    surname: Option<Words>,
    #[serde(rename = "name/surname2")]
    surname2: Option<Words>,
    nickname: Option<Words>,
    organization: Option<Words>,
    email: Option<Words>,
    phone: Option<Words>,
    online_service: Option<Words>,
    address: Option<Words>,
    note: Option<Words>,
}

/// What somebody types to find a card: words, whose beginnings are enough, and phrases in quotes.
pub(super) struct Words(Vec<Phrase>);

impl<'de> Deserialize<'de> for Words {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Words, D::Error> {
        let phrases = Phrase::parse(&String::deserialize(deserializer)?);
        if phrases.len() > QUERY_WORDS_MAX {
            return Err(D::Error::custom(format!("a search is limited to {QUERY_WORDS_MAX} words")));
        }
        Ok(Words(phrases))
    }
}

/// Lists of a card, each with the members of its items in which a condition looks.
const NICKNAMES: (&str, &[&str]) = ("nicknames", &["name"]);
const ORGANIZATIONS: (&str, &[&str]) = ("organizations", &["name"]);
const EMAILS: (&str, &[&str]) = ("emails", &["address", "label"]);
const PHONES: (&str, &[&str]) = ("phones", &["number", "label"]);
const SERVICES: (&str, &[&str]) = ("onlineServices", &["service", "uri", "user", "label"]);
const ADDRESSES: (&str, &[&str]) = ("addresses", &["full"]);
const NOTES: (&str, &[&str]) = ("notes", &["note"]);
const TITLES: (&str, &[&str]) = ("titles", &["name"]);

impl Condition {
    fn matches(&self, card: &Members) -> bool {
        let text = |name: &str| text_member(card, name);
        let has = |set: &str, member: &str| card.get(set).is_some_and(|set| set.get(member).is_some());
        let equals = |wanted: &Option<String>, name: &str| wanted.as_ref().is_none_or(|wanted| wanted == text(name));
        // A card without a date is neither before nor after another one.
        let dated = |wanted: &Option<Moment>, name: &str, fits: fn(i64, i64) -> bool| {
            wanted.as_ref().is_none_or(|wanted| moment(text(name)).is_some_and(|at| fits(at, wanted.0)))
        };
        self.in_address_book.as_ref().is_none_or(|book| has("addressBookIds", book))
            && equals(&self.uid, "uid")
            && self.has_member.as_ref().is_none_or(|member| has("members", member))
            // RFC 9553 section 2.1.4: an individual if it says nothing else.
            && self.kind.as_ref().is_none_or(|kind| kind == card.get("kind").map_or("individual", |_| text("kind")))
            && dated(&self.created_before, "created", |at, limit| at < limit)
            && dated(&self.created_after, "created", |at, limit| at >= limit)
            && dated(&self.updated_before, "updated", |at, limit| at < limit)
            && dated(&self.updated_after, "updated", |at, limit| at >= limit)
            && self.matches_words(card)
    }

    fn matches_words(&self, card: &Members) -> bool {
        let named = |kind| move || components(card.get("name"), kind);
        let list = |of| move || values(card, of);
        let found = |wanted: &Option<Words>, texts: &dyn Fn() -> Vec<String>| {
            wanted.as_ref().is_none_or(|wanted| wanted.are_in(&texts()))
        };
        found(&self.text, &|| everything(card))
            && found(&self.name, &named(None))
            && found(&self.given, &named(Some("given")))
            && found(&self.surname, &named(Some("surname")))
            && found(&self.surname2, &named(Some("surname2")))
            && found(&self.nickname, &list(NICKNAMES))
            && found(&self.organization, &list(ORGANIZATIONS))
            && found(&self.email, &list(EMAILS))
            && found(&self.phone, &list(PHONES))
            && found(&self.online_service, &list(SERVICES))
            && found(&self.address, &list(ADDRESSES))
            && found(&self.note, &list(NOTES))
    }
}

impl Words {
    /// For completion, where even one letter is the beginning of a word.
    pub(super) fn unfinished(self) -> Words {
        Words(self.0.into_iter().map(|phrase| Phrase { is_open: true, ..phrase }).collect())
    }

    pub(super) fn are_in(&self, texts: &[String]) -> bool {
        let texts: Vec<WordList> = texts.iter().map(|text| WordList::new(text)).collect();
        self.0.iter().all(|phrase| texts.iter().any(|text| text.has(phrase)))
    }
}

fn moment(text: &str) -> Option<i64> {
    DateTime::parse_from_rfc3339(text).ok().map(|at| at.timestamp_millis())
}

/// The components of a name or an address (RFC 9553 sections 2.2.1 and 2.5.1) of one kind; of all kinds with the whole text.
fn components(of: Option<&Value>, kind: Option<&str>) -> Vec<String> {
    let components = of.and_then(|of| of.get("components")?.as_array()).into_iter().flatten();
    let of_kind =
        components.filter(|component| kind.is_none_or(|kind| component.get("kind").is_some_and(|is| is == kind)));
    let full = of.and_then(|of| of.get("full")).filter(|_| kind.is_none());
    let values = of_kind.filter_map(|component| component.get("value")).chain(full);
    values.filter_map(Value::as_str).map(str::to_owned).collect()
}

fn values(card: &Members, (list, members): (&str, &[&str])) -> Vec<String> {
    let mut values = Vec::new();
    for item in card.get(list).and_then(Value::as_object).into_iter().flat_map(|list| list.values()) {
        let texts = members.iter().filter_map(|member| item.get(member)?.as_str());
        values.extend(texts.map(str::to_owned));
        values.extend(components(Some(item), None).into_iter().filter(|_| list == ADDRESSES.0));
    }
    values
}

/// What is looked through for `text`.
fn everything(card: &Members) -> Vec<String> {
    let lists = [NICKNAMES, ORGANIZATIONS, TITLES, EMAILS, PHONES, SERVICES, ADDRESSES, NOTES];
    let lists = lists.into_iter().flat_map(|list| values(card, list));
    components(card.get("name"), None).into_iter().chain(lists).collect()
}

/// By what cards are sorted.
fn key(card: &Members, property: &str) -> Result<String, MethodError> {
    match property.split_once('/') {
        Some(("name", kind @ ("given" | "surname" | "surname2"))) => {
            Ok(components(card.get("name"), Some(kind)).into_iter().next().unwrap_or_default().to_lowercase())
        }
        None if ["created", "updated"].contains(&property) => Ok(text_member(card, property).to_owned()),
        _ => {
            let text = "cards can only be sorted by created, updated, name/given, name/surname or name/surname2";
            Err(MethodError::new("unsupportedSort", text))
        }
    }
}

pub fn query(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let query = Sha256::digest(json!([arguments.get("filter"), arguments.get("sort")]).to_string()).into();
    let mut arguments: Query = read_for(store, arguments)?;
    let filter = Filter::<Condition>::read(arguments.filter.take())?;
    let sort = arguments.sort.take().unwrap_or_default();
    check_sort_size(sort.len())?;
    let state = journal::kind(store.rows(), store.account(), Kind::CONTACT_CARD)?.state;
    let (cache, key) = (store.contact_queries(), Key { account: store.account(), state, query });
    let ids = cache.and_then(|cache| cache.get(&key)).map_or_else(|| search(store, &filter, &sort), Ok)?;
    let response = arguments.response(&state.to_string(), false, &ids[..])?;
    let has_other_pages = response["ids"].as_array().is_some_and(|page| page.len() < ids.len());
    if let Some(cache) = cache.filter(|_| has_other_pages) {
        cache.insert(key, ids);
    }
    Ok(response)
}

fn search(store: &dyn Store, filter: &Filter<Condition>, sort: &[Comparator]) -> Result<Ids, MethodError> {
    let keys = |card: &Members| sort.iter().map(|by| key(card, &by.property)).collect::<Result<Vec<_>, _>>();
    // An order that does not exist is an error of an empty address book too.
    keys(&Members::new())?;
    let is_everything = sort.is_empty() && matches!(filter, Filter::And(terms) if terms.is_empty());
    let mut list: Vec<(Vec<String>, String)> = Vec::new();
    each(store.rows(), store.account(), |id, row| {
        if is_everything {
            return list.push((Vec::new(), id));
        }
        let card = decode(&row);
        if filter.matches(&|condition: &Condition| condition.matches(&card)) {
            list.push((keys(&card).unwrap_or_default(), id));
        }
    })?;
    list.sort_by(|(one, _), (two, _)| {
        let orders = sort.iter().zip(one.iter().zip(two));
        let mut orders = orders.map(
            |(Comparator { is_ascending, .. }, (one, two))| {
                if *is_ascending { one.cmp(two) } else { two.cmp(one) }
            },
        );
        orders.find(|order| order.is_ne()).unwrap_or(std::cmp::Ordering::Equal)
    });
    Ok(list.into_iter().map(|(_, id)| id).collect())
}

/// See the module. Clones share the results, of which the least recently used is first.
#[derive(Clone, Default)]
pub struct QueryCache(Arc<Mutex<VecDeque<(Key, Ids)>>>);

pub(super) type Ids = Arc<[String]>;

#[derive(PartialEq)]
pub(super) struct Key {
    pub account: AccountId,
    pub state: u64,
    /// The hash of filter and sort.
    pub query: [u8; 32],
}

impl QueryCache {
    pub(super) fn get(&self, key: &Key) -> Option<Ids> {
        let results = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        results.iter().find(|(other, _)| other == key).map(|(_, ids)| ids.clone())
    }

    /// Replaces the result of the same query in any state.
    pub(super) fn insert(&self, key: Key, ids: Ids) {
        let mut results = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        results.retain(|(other, _)| (other.account, other.query) != (key.account, key.query));
        if results.len() == CACHED_QUERIES_MAX {
            results.pop_front();
        }
        results.push_back((key, ids));
    }
}
