//! The vacation response (RFC 8621 section 8). It is kept here; delivery answers by it.

use super::error::MethodError;
use super::exchange::{Created, Step};
use super::object::{self, Members, ObjectType, check_text};
use super::properties::Invalid;
use super::store::Store;
use chrono::DateTime;
use model::mailbox::journal::Kind;
use serde_json::{Map, Value, json};

struct Vacation;

impl ObjectType for Vacation {
    const KIND: Kind = Kind::VACATION;
    const PROPERTIES: &'static [&'static str] = &["isEnabled", "fromDate", "toDate", "subject", "textBody", "htmlBody"];
    const SERVER_SET: &'static [&'static str] = &["id"];
    const ONLY_ONE: Option<&'static str> = Some("singleton");

    fn given(_: &dyn Store) -> (&'static str, Members) {
        let off = json!({
            "isEnabled": false, "fromDate": null, "toDate": null, "subject": null, "textBody": null, "htmlBody": null,
        });
        ("singleton", off.as_object().cloned().unwrap_or_default())
    }

    fn check(_: &dyn Store, object: &Members, invalid: &mut Invalid) {
        for name in ["subject", "textBody", "htmlBody"] {
            invalid.check(check_text(object, name, true));
        }
        for name in ["fromDate", "toDate"] {
            let date = object.get(name).unwrap_or(&Value::Null);
            if !date.is_null() && date.as_str().is_none_or(|date| DateTime::parse_from_rfc3339(date).is_err()) {
                invalid.add(name, "invalid date");
            }
        }
        if !object.get("isEnabled").is_some_and(Value::is_boolean) {
            invalid.add("isEnabled", "must be true or false");
        }
    }

    fn server_set(_: &str) -> Members {
        Map::new()
    }
}

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    object::get::<Vacation>(store, arguments)
}

pub fn set(store: &dyn Store, arguments: Map<String, Value>, created: &Created) -> Result<Step, MethodError> {
    object::set::<Vacation>(store, arguments, created)
}
