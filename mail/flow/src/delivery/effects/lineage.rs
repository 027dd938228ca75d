//! Where a message has been redirected before, by the fields that each redirect puts on top.
//!
//! All that is redirected from one message names it as its origin. The id of a redirect follows from the origin, the
//! account and the target, so the queue takes it once (I8), in any order of arrival and across leader changes.
//! A sender can forge the fields, so what comes with them from outside cannot take the id that other copies use.

use crate::limits::{LINEAGE_LEAD_MS_MAX, LINEAGE_PERIOD_MS};
use model::limits::OPERATION_MEMORY_MS;
use model::{MessageId, UnixMillis};
use protocols_base::mime::fields;

/// Names an account that has redirected the message, as Pigeonhole does.
const REDIRECTED_FROM: &str = "X-Sieve-Redirected-From";
const ORIGIN: &str = "X-Sieve-Redirect-Origin";

#[derive(Debug, PartialEq)]
pub struct Lineage {
    pub origin: MessageId,
    /// Distinguishes it from a reply that has kept the fields.
    pub message_id: Option<String>,
    /// Whether the message names that origin already.
    is_named: bool,
    /// Whether another server may have had it since its first redirect.
    pub has_left: bool,
    passed: Vec<String>,
}

impl Lineage {
    pub fn of(header: &[u8], id: MessageId, now: UnixMillis) -> Lineage {
        let text = |value: &[u8]| String::from_utf8_lossy(value.trim_ascii()).into_owned();
        let named = fields(header).find(|field| field.is(ORIGIN));
        let named = named.and_then(|field| MessageId::from_hex(&text(field.value)));
        let named = named.filter(|origin| {
            (now.saturating_sub(OPERATION_MEMORY_MS)..now + LINEAGE_LEAD_MS_MAX).contains(&origin.millis())
        });
        let is_received = fields(header).take_while(|field| !field.is(ORIGIN)).any(|field| field.is("Received"));
        let passed = fields(header).filter(|field| field.is(REDIRECTED_FROM)).map(|field| text(field.value)).collect();
        let origin = named.unwrap_or_else(|| renewed(id, now));
        let message_id = fields(header).find(|field| field.is("Message-ID")).map(|field| text(field.value));
        Lineage { origin, message_id, is_named: named.is_some(), has_left: named.is_some() && is_received, passed }
    }

    pub fn has_passed(&self, address: &str) -> bool {
        self.passed.iter().any(|passed| passed.eq_ignore_ascii_case(address))
    }

    /// What a redirect by this address adds.
    pub fn fields(&self, address: &str) -> String {
        let origin = if self.is_named { String::new() } else { format!("{ORIGIN}: {}\r\n", self.origin.to_hex()) };
        format!("{REDIRECTED_FROM}: {address}\r\n{origin}")
    }
}

/// What begins a new lineage for the copies of a rescued message. `by` is its account, if a script there redirects it.
pub fn first_fields(origin: MessageId, by: Option<&str>) -> String {
    let passed = by.map(|address| format!("{REDIRECTED_FROM}: {address}\r\n")).unwrap_or_default();
    format!("{passed}{ORIGIN}: {}\r\n", origin.to_hex())
}

/// Shards forget an operation by the time in its id, and scheduled or held mail can be older than that.
fn renewed(id: MessageId, now: UnixMillis) -> MessageId {
    let periods = now.saturating_sub(id.millis()) / LINEAGE_PERIOD_MS;
    let [_, _, _, _, _, _, random @ ..] = id.0;
    MessageId::new(id.millis() + periods * LINEAGE_PERIOD_MS, random)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn redirects_keep_the_origin_of_the_first() {
        let [first, second] = [1, 2].map(|number| MessageId::new(5, [number; 10]));
        let received = "Received: x\r\n";
        let fields = Lineage::of(received.as_bytes(), first, 6).fields("ann@example.org") + received;
        let here = Lineage::of(fields.as_bytes(), second, 7);
        assert_eq!((here.origin, here.has_left, here.has_passed("Ann@example.org")), (first, false, true));
        assert_eq!(here.fields("bob@example.org"), "X-Sieve-Redirected-From: bob@example.org\r\n");
        let returned = Lineage::of(format!("{received}{fields}").as_bytes(), second, 7);
        assert_eq!((returned.origin, returned.has_left), (first, true));
    }

    #[test]
    fn a_rescue_replaces_the_origin_and_has_not_left() {
        let [old, rescue, row] = [1, 2, 3].map(|number| MessageId::new(5, [number; 10]));
        let stored = Lineage::of(b"", old, 6).fields("bob@example.org");
        let header = first_fields(rescue, Some("ann@example.org")) + "Received: x\r\n" + stored.as_str();
        let here = Lineage::of(header.as_bytes(), row, 7);
        assert_eq!((here.origin, here.has_left), (rescue, false));
        assert!(here.has_passed("ann@example.org") && here.has_passed("bob@example.org"));
    }

    #[test]
    fn an_origin_is_young_enough_to_be_remembered_and_not_in_the_future() {
        let (old, now) = (MessageId::new(5, [1; 10]), 10 * OPERATION_MEMORY_MS);
        let fields = Lineage::of(b"", old, 6).fields("ann@example.org");
        let origin = Lineage::of(fields.as_bytes(), old, now).origin;
        assert!(now - origin.millis() < LINEAGE_PERIOD_MS);
        assert_eq!(Lineage::of(b"", old, now + 1).origin, origin);
        let ahead = Lineage::of(b"", MessageId::new(now, [2; 10]), now).fields("ann@example.org");
        assert_eq!(Lineage::of(ahead.as_bytes(), old, now - 2 * LINEAGE_LEAD_MS_MAX).origin.0[6..], old.0[6..]);
    }
}
