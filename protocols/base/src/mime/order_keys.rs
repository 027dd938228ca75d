//! What SORT and THREAD compare of a message (RFC 5256, RFC 5957): a small record, made of the header section once and kept by whoever
//! has the message. Texts are folded by i;unicode-casemap, so that their octets can be compared.

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use super::address::Address;
use super::base_subject::BaseSubject;
use super::date::SentDate;
use super::envelope::Envelope;
use super::header::{fields, unfold};
use super::header_charset::header_in_utf8;
use super::relations::ids;
use crate::casemap::unicode_casemap;
use crate::limits::mime::{ORDER_TEXT_BYTES_MAX, RELATED_IDS_MAX};

/// See the module. A reader that finds another `version` makes it anew.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderKeys {
    /// [`OrderKeys::VERSION`] when made by this code.
    pub version: u8,
    /// INTERNALDATE in UTC seconds.
    pub arrival: i64,
    /// Octets of the message.
    pub size: u64,
    /// The sent date in UTC seconds (RFC 5256 section 2.2).
    pub sent: i64,
    /// The base subject.
    pub subject: String,
    /// Whether the subject is that of a reply or forward.
    pub is_reply: bool,
    /// `addr-mailbox` of the first address in From.
    pub from: String,
    /// The same of To.
    pub to: String,
    /// The same of Cc.
    pub cc: String,
    /// What people see of the first address in From (RFC 5957 section 3).
    pub display_from: String,
    /// The same of To.
    pub display_to: String,
    /// Hash of the Message-ID.
    pub message_id: Option<u64>,
    /// Hashes of the message ids by which it is put into a thread, its parent last. Of more than `RELATED_IDS_MAX` the first one and the
    /// last ones.
    pub references: Vec<u64>,
}

impl OrderKeys {
    /// Raised whenever the meaning or the order of a stored field changes.
    pub const VERSION: u8 = 3;

    /// Reads a header section. `arrival` is INTERNALDATE in UTC seconds, `size` that of the message in octets.
    pub fn new(header: &[u8], arrival: i64, size: u64) -> OrderKeys {
        let envelope = Envelope::parse(&header_in_utf8(header));
        let BaseSubject { text, is_reply } = BaseSubject::new(&envelope.decoded_subject().unwrap_or_default());
        let sent = envelope.date.as_deref().and_then(SentDate::parse).map_or(arrival, |date| date.utc_seconds);
        OrderKeys {
            version: Self::VERSION,
            arrival,
            size,
            sent,
            subject: key(&text),
            is_reply,
            from: mailbox(&envelope.from),
            to: mailbox(&envelope.to),
            cc: mailbox(&envelope.cc),
            display_from: displayed(&envelope.from),
            display_to: displayed(&envelope.to),
            message_id: envelope.message_id.as_deref().and_then(own_id),
            references: references(header, &envelope),
        }
    }

    /// Whether this record was made by this version of the code.
    pub fn is_current(&self) -> bool {
        self.version == Self::VERSION
    }
}

/// Folds a text and cuts it.
fn key(text: &str) -> String {
    let mut key = unicode_casemap(text);
    key.truncate(key.floor_char_boundary(ORDER_TEXT_BYTES_MAX));
    key
}

fn mailbox(addresses: &[Address]) -> String {
    let mailbox = addresses.first().and_then(|address| address.mailbox.as_deref()).unwrap_or_default();
    key(&String::from_utf8_lossy(mailbox))
}

/// RFC 5957 section 3: the name, else the address, else the mailbox alone.
fn displayed(addresses: &[Address]) -> String {
    let Some(first) = addresses.first() else { return String::new() };
    let name = first.decoded_name().filter(|name| !name.is_empty()).or_else(|| first.address());
    name.map_or_else(|| mailbox(addresses), |name| key(&name))
}

fn own_id(value: &[u8]) -> Option<u64> {
    // Some programs leave the brackets away.
    let bare = || Some(value.trim_ascii().to_vec()).filter(|id| !id.is_empty());
    ids(value).next().or_else(bare).map(|id| hash(&id))
}

/// RFC 5256 section 3: the message ids of References, or the first one of In-Reply-To when there are none.
fn references(header: &[u8], envelope: &Envelope) -> Vec<u64> {
    let field = fields(header).find(|field| field.is("References"));
    let mut found: Vec<u64> =
        field.map(|field| ids(&unfold(field.value)).map(|id| hash(&id)).collect()).unwrap_or_default();
    if found.is_empty() {
        found.extend(envelope.in_reply_to.as_deref().and_then(|value| ids(value).next()).map(|id| hash(&id)));
    }
    if found.len() > RELATED_IDS_MAX {
        // As programs shorten the field.
        found.drain(1..=found.len() - RELATED_IDS_MAX);
    }
    found
}

/// Of a message id without brackets. Quoting makes no difference (RFC 5256 section 3).
fn hash(id: &[u8]) -> u64 {
    let plain: Vec<u8> = id.iter().copied().filter(|octet| !matches!(octet, b'"' | b'\\')).collect();
    Sha256::digest(plain).first_chunk().copied().map_or(0, u64::from_be_bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn keys(header: &str) -> OrderKeys {
        OrderKeys::new(header.as_bytes(), 5, 100)
    }

    #[test]
    fn a_header_has_all_keys() {
        let found = keys(
            "From: =?utf-8?q?J=C3=B6rg?= <joe@x.test>\r\nTo: ann@x.test, bob@x.test\r\nCc: Team: eve@x.test;\r\n\
             Subject: Re: [list] =?utf-8?q?Gr=C3=BC=C3=9Fe?=\r\nDate: Thu, 1 Jan 1970 02:00:00 +0100\r\n\r\n",
        );
        assert_eq!((found.arrival, found.size, found.sent, found.is_reply), (5, 100, 3600, true));
        assert_eq!([&found.from, &found.to, &found.cc], ["JOE", "ANN", "TEAM"]);
        assert_eq!([&found.display_from, &found.display_to], [&unicode_casemap("jörg"), "ANN@X.TEST"]);
        assert_eq!(found.subject, unicode_casemap("GRÜßE"));
        assert_eq!(keys("Date: yesterday\r\n").sent, 5);
        assert_eq!(keys("Subject: x").references, [0; 0]);
    }

    #[test]
    fn the_parent_is_the_last_reference() {
        let id = |id: &str| hash(id.as_bytes());
        let found = keys("Message-ID: <3@x>\r\nReferences: <1@x>\r\n <\"2\"@x>\r\nIn-Reply-To: <9@x>\r\n");
        assert_eq!((found.message_id, found.references), (Some(id("3@x")), vec![id("1@x"), id("2@x")]));
        let found = keys("Message-ID: 3@x\r\nReferences: none\r\nIn-Reply-To: your mail <1@x> of <bob@x>\r\n");
        assert_eq!((found.message_id, found.references), (Some(id("3@x")), vec![id("1@x")]));
    }

    #[test]
    fn long_fields_are_cut() {
        let many: String = (0..100).map(|number| format!("<{number}@x>")).collect();
        let found = keys(&format!("References: {many}\r\nSubject: {}\r\n", "é".repeat(5_000)));
        assert_eq!(found.references.len(), RELATED_IDS_MAX);
        assert_eq!(found.references.first().copied(), Some(hash(b"0@x")));
        assert_eq!(found.references.last().copied(), Some(hash(b"99@x")));
        assert!(found.subject.len() <= ORDER_TEXT_BYTES_MAX);
    }
}
