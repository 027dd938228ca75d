//! The address book (RFC 9610 section 2). Each account has one, which its owner can rename.

use super::ADDRESS_BOOK;
use crate::jmap::error::MethodError;
use crate::jmap::exchange::{Created, Step};
use crate::jmap::object::{self, Members, ObjectType, check_text};
use crate::jmap::properties::Invalid;
use crate::jmap::store::Store;
use crate::limits::contacts::ADDRESS_BOOK_NAME_BYTES_MAX;
use model::mailbox::journal::Kind;
use serde_json::{Map, Value, json};

/// See the module.
pub struct AddressBook;

impl ObjectType for AddressBook {
    const KIND: Kind = Kind::ADDRESS_BOOK;
    const PROPERTIES: &'static [&'static str] = &["name", "description", "sortOrder", "isSubscribed"];
    const SERVER_SET: &'static [&'static str] = &["id", "isDefault", "shareWith", "myRights"];
    // `mayCreateAddressBook` and `mayDelete` are false.
    const ONLY_ONE: Option<&'static str> = Some("forbidden");

    fn given(_: &dyn Store) -> (&'static str, Members) {
        let book = json!({ "name": "Contacts", "description": null, "sortOrder": 0, "isSubscribed": true });
        (ADDRESS_BOOK, book.as_object().cloned().unwrap_or_default())
    }

    fn check(_: &dyn Store, object: &Members, invalid: &mut Invalid) {
        invalid.check(check_text(object, "description", true));
        let name = object.get("name").and_then(Value::as_str).unwrap_or_default();
        if name.is_empty() || name.len() > ADDRESS_BOOK_NAME_BYTES_MAX {
            invalid.add("name", &format!("must be a string of 1 to {ADDRESS_BOOK_NAME_BYTES_MAX} octets"));
        }
        if object.get("sortOrder").and_then(Value::as_u64).is_none_or(|order| order >= 1 << 31) {
            invalid.add("sortOrder", "must be a number below 2^31");
        }
        if !object.get("isSubscribed").is_some_and(Value::is_boolean) {
            invalid.add("isSubscribed", "must be true or false");
        }
    }

    fn default_of(property: &str) -> Value {
        if property == "sortOrder" { json!(0) } else { Value::Null }
    }

    fn server_set(_: &str) -> Members {
        let rights = json!({ "mayRead": true, "mayWrite": true, "mayShare": false, "mayDelete": false });
        let set = [("isDefault", json!(true)), ("shareWith", Value::Null), ("myRights", rights)];
        set.map(|(name, value)| (name.to_owned(), value)).into_iter().collect()
    }
}

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    object::get::<AddressBook>(store, arguments)
}

pub fn changes(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    object::changes_of::<AddressBook>(store, arguments)
}

pub fn set(store: &dyn Store, arguments: Map<String, Value>, created: &Created) -> Result<Step, MethodError> {
    object::set::<AddressBook>(store, arguments, created)
}
