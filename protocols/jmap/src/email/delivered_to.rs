//! The extension property `deliveredTo`: the envelope recipient that final delivery wrote on top of a message.

use protocols_base::mime::fields;
use protocols_smtp::received::RECIPIENT_FIELDS;
use serde_json::Value;

/// Only the fields directly below a leading Return-Path count. Delivery always puts another field of its own between
/// them and what the sender wrote. In mail that was imported from Postfix, X-Original-To is the address before aliases.
pub fn property(header: &[u8]) -> Value {
    let mut top = fields(header);
    if !top.next().is_some_and(|field| field.is("Return-Path")) {
        return Value::Null;
    }
    let recipient = top.take_while(|field| RECIPIENT_FIELDS.iter().any(|name| field.is(name)));
    let field = recipient.min_by_key(|field| !field.is("X-Original-To"));
    field.and_then(|field| std::str::from_utf8(field.value).ok()).map(str::trim).into()
}
