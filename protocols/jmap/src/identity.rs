//! Identities: as whom an owner sends (RFC 8621 section 6). One is always there, that of the account's own address.

use super::email::header::HeaderProperty;
use super::email::header_write;
use super::error::{MethodError, SetError};
use super::exchange::{Created, Step};
use super::object::{self, Members, ObjectType, check_text};
use super::properties::Invalid;
use super::store::Store;
use model::mailbox::journal::Kind;
use serde_json::{Map, Value, json};

/// See the module.
pub struct Identity;

/// The id of the identity that is always there.
pub const OWN: &str = "own";

impl ObjectType for Identity {
    const KIND: Kind = Kind::IDENTITY;
    const PROPERTIES: &'static [&'static str] = &["name", "email", "replyTo", "bcc", "textSignature", "htmlSignature"];
    const SERVER_SET: &'static [&'static str] = &["id", "mayDelete"];
    const ONLY_ONE: Option<&'static str> = None;

    fn given(store: &dyn Store) -> (&'static str, Members) {
        let owner = store.owner();
        let own = json!({
            "name": owner.name, "email": owner.address, "replyTo": null, "bcc": null, "textSignature": "", "htmlSignature": "",
        });
        (OWN, own.as_object().cloned().unwrap_or_default())
    }

    fn check(store: &dyn Store, object: &Members, invalid: &mut Invalid) {
        for name in ["name", "email", "textSignature", "htmlSignature"] {
            invalid.check(check_text(object, name, false));
        }
        for (name, field) in [("replyTo", "replyTo"), ("bcc", "bcc")] {
            let value = object.get(name).unwrap_or(&Value::Null);
            let property = HeaderProperty::parse(field).and_then(Result::ok);
            if property.and_then(|property| header_write::fields(&property, value)).is_none() {
                invalid.add(name, "must be a list of addresses");
            }
        }
        let email = object.get("email").and_then(Value::as_str).unwrap_or_default();
        if !store.may_send_as(email) {
            invalid.check::<()>(Err(SetError::new("forbiddenFrom", "this address does not belong to your account")));
        }
    }

    fn default_of(property: &str) -> Value {
        if matches!(property, "name" | "textSignature" | "htmlSignature") { json!("") } else { Value::Null }
    }

    fn server_set(id: &str) -> Members {
        Map::from_iter([("mayDelete".to_owned(), json!(id != OWN))])
    }
}

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    object::get::<Identity>(store, arguments)
}

pub fn changes(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    object::changes_of::<Identity>(store, arguments)
}

pub fn set(store: &dyn Store, arguments: Map<String, Value>, created: &Created) -> Result<Step, MethodError> {
    object::set::<Identity>(store, arguments, created)
}
