//! ContactCard/get and ContactCard/changes (RFC 9610 sections 3.1 and 3.2).

use super::{decode, each};
use crate::arguments::read_for;
use crate::error::MethodError;
use crate::limits::contacts::CARDS_BYTES_MAX;
use crate::limits::jmap::OBJECTS_IN_GET_MAX;
use crate::object;
use crate::reference::charge;
use crate::standard::{self, Get, Wanted};
use crate::store::Store;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::object as row;
use serde_json::{Map, Value, json};

/// All cards are returned for `ids: null` only when they are not more than a /get may name (RFC 8620 section 5.1).
pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Get = read_for(store, arguments)?;
    // JSContact can be extended: a property that this server does not know may exist (RFC 9553 section 1.8).
    let wanted = Wanted::any(arguments.properties);
    let kind = journal::kind(store.rows(), store.account(), Kind::CONTACT_CARD)?;
    let ids = match arguments.ids {
        Some(ids) => standard::ids(ids)?,
        None if kind.count > OBJECTS_IN_GET_MAX as u64 => {
            return Err(too_large(&format!("a request is limited to {OBJECTS_IN_GET_MAX} cards")));
        }
        None => {
            let mut ids = Vec::new();
            each(store.rows(), store.account(), |id, _| ids.push(id))?;
            ids
        }
    };
    let (mut list, mut not_found, mut left) = (Vec::new(), Vec::new(), CARDS_BYTES_MAX);
    for id in ids {
        let Some(row) = row(store.rows(), store.account(), Kind::CONTACT_CARD, id.as_bytes())? else {
            not_found.push(id);
            continue;
        };
        let mut card = decode(&row);
        card.insert("id".into(), json!(id));
        let card = wanted.of(Value::Object(card));
        charge(&card, &mut left)
            .ok_or_else(|| too_large(&format!("a response is limited to {CARDS_BYTES_MAX} octets of cards")))?;
        list.push(card);
    }
    Ok(standard::got(&arguments.account_id, &kind.state.to_string(), list, not_found))
}

fn too_large(text: &str) -> MethodError {
    MethodError::new("requestTooLarge", text)
}

pub fn changes(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    object::get_changes(store, Kind::CONTACT_CARD, arguments)
}
