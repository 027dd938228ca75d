//! Messages that a script sends: how they are written. The same run for the same message gives the same bytes.

use super::account::Occasion;
use super::outcome::{Origin, Store};
use crate::error::quoted;
use protocols_base::address::Address;
use protocols_base::mime::seven_bit::{Content, survey};
use protocols_base::mime::write::{base64_lines, date_field, field, mailbox, message_id_field, text_field};
use protocols_base::mime::{self, fields};
use std::{fmt, io};

/// Octets of a line without its CRLF (RFC 5322 section 2.1.1).
pub(super) const LINE_BYTES_MAX: usize = 998;
/// Message ids in References: the first one and the latest (RFC 5322 section 3.6.4 lets long lists be cut).
const REFERENCES_MAX: usize = 20;

/// A new message.
#[derive(Clone, Debug, PartialEq)]
pub struct NewMail {
    /// Why it is sent.
    pub purpose: Purpose,
    /// The sender of its envelope; `None` is the null sender.
    pub sender: Option<Address>,
    /// The recipients of its envelope, at least one.
    pub recipients: Vec<Address>,
    /// Its subject, for people who look at a script.
    pub subject: String,
    /// All of it.
    pub content: Vec<u8>,
    /// Where the owner wants a copy (RFC 8580).
    pub copy: Option<Store>,
    /// The command.
    pub origin: Origin,
}

/// Why a script sends a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// It answers the sender (RFC 5230): not if the same key was answered within so many seconds.
    Vacation {
        /// A hash of the response and its recipient.
        key: [u8; 32],
        /// 0: always.
        seconds: u64,
    },
    /// It tells somebody of the message (RFC 5436).
    Notification,
    /// It refuses the message (RFC 5429 section 2.2.1).
    Rejection,
}

/// What a new message says of itself; the rest is made here.
#[derive(Debug, Default)]
pub(super) struct Draft<'d> {
    /// Header fields with their CRLF: From, To and others.
    pub(super) fields: String,
    pub(super) subject: &'d str,
    /// The words of `auto-replied` or `auto-notified` with its parameters (RFC 3834 section 5).
    pub(super) auto_submitted: Vec<String>,
    pub(super) body: &'d str,
    /// Whether the body is a MIME entity with its header.
    pub(super) is_mime: bool,
    /// Tells several messages of one run apart.
    pub(super) number: usize,
}

impl Draft<'_> {
    pub(super) fn write(&self, occasion: &Occasion) -> Result<Vec<u8>, String> {
        let Occasion { id, hostname, now, .. } = occasion;
        let mut written = field("Auto-Submitted", &self.auto_submitted);
        written.push_str(&date_field(*now));
        written.push_str(&message_id_field(format_args!("{id}.{}", self.number), hostname));
        written.push_str(&self.fields);
        written.push_str(&text_field("Subject", self.subject));
        written.push_str("MIME-Version: 1.0\r\n");
        if self.is_mime {
            entity(self.body, &mut written)?
        } else {
            plain_text(self.body, &mut written)
        }
        Ok(written.into_bytes())
    }
}

/// A body of plain text. Lines that are too long are encoded.
pub(super) fn plain_text(body: &str, into: &mut String) {
    if body.split("\r\n").any(|line| line.len() > LINE_BYTES_MAX || line.contains(['\r', '\n'])) {
        return base64_text(body, into);
    }
    into.push_str(&text_header(if body.is_ascii() { "7bit" } else { "8bit" }));
    into.push_str(body);
    if !body.ends_with("\r\n") {
        into.push_str("\r\n");
    }
}

/// A body of plain text in base64.
pub(super) fn base64_text(body: &str, into: &mut String) {
    into.push_str(&text_header("base64"));
    into.push_str(&base64_lines(body.as_bytes()));
}

fn text_header(encoding: &str) -> String {
    format!("Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: {encoding}\r\n\r\n")
}

/// A MIME entity. Of its header only the fields of MIME count: no script writes Bcc or From here.
pub(super) fn entity(entity: &str, into: &mut String) -> Result<(), String> {
    let mut length = 0;
    for field in fields(entity.as_bytes()) {
        length += field.whole.len();
        let whole = std::str::from_utf8(field.whole).unwrap_or_default();
        // RFC 5230 section 5: 8-bit text is not allowed in this header.
        if !whole.is_ascii() {
            return Err("the header of a MIME entity must be ASCII".to_owned());
        }
        if field.name.get(..8).is_some_and(|start| start.eq_ignore_ascii_case(b"Content-")) {
            into.push_str(whole);
        }
    }
    if !into.is_empty() && !into.ends_with("\r\n") {
        into.push_str("\r\n");
    }
    let body = entity.get(length..).unwrap_or_default();
    into.push_str(if body.starts_with("\r\n") { "" } else { "\r\n" });
    into.push_str(body);
    Ok(())
}

/// Whether [`entity`] accepts the text.
pub(super) fn check_entity(text: &str) -> Result<(), String> {
    entity(text, &mut String::new())
}

/// A MIME entity with its 8-bit parts encoded, unless they are signed.
pub(super) fn seven_bit(entity: String) -> io::Result<String> {
    // Otherwise the conversion would add this field.
    const VERSION: &str = "MIME-Version: 1.0\r\n";
    let message = format!("{VERSION}{entity}");
    let mut source = message.as_bytes();
    let Content::Convertible(conversion) = survey(&mut source, message.len() as u64)?.content else {
        return Ok(entity);
    };
    let (mut converter, mut converted) = (conversion.begin(), Vec::new());
    while converter.next(&mut source, &mut converted)? {}
    Ok(String::from_utf8_lossy(&converted).replacen(VERSION, "", 1))
}

/// In-Reply-To and References of an answer (RFC 5322 section 3.6.4), from the values of Message-ID and References.
pub(super) fn relations(message_id: &[u8], references: &[u8]) -> String {
    let Some(own) = message_ids(message_id).into_iter().next() else { return String::new() };
    let mut references = message_ids(references);
    if references.len() > REFERENCES_MAX {
        references.drain(1..=references.len() - REFERENCES_MAX);
    }
    references.push(own.clone());
    field("In-Reply-To", &[own]) + &field("References", &references)
}

/// The ids in a field's value that can be written again, with their brackets. Broken ones are left out.
pub(super) fn message_ids(value: &[u8]) -> Vec<String> {
    let value = String::from_utf8_lossy(value);
    let ids = value.split('<').skip(1).filter_map(|rest| Some(rest.split_once('>')?.0));
    let is_valid =
        |id: &&str| (1..LINE_BYTES_MAX / 2).contains(&id.len()) && id.bytes().all(|octet| octet.is_ascii_graphic());
    ids.filter(is_valid).map(|id| format!("<{id}>")).collect()
}

/// A field with one address.
pub(super) fn address_field(name: &str, display_name: Option<&str>, address: &Address) -> String {
    field(name, &mailbox(display_name, &address.to_string()).unwrap_or_default())
}

/// An address in a string of a script, for use in an envelope: `addr-spec` or `phrase "<" addr-spec ">"` (RFC 5228 section 2.4.2.3).
pub(super) fn outbound_address(text: &str) -> Result<Address, String> {
    let wrong = || format!("{} is not a valid mail address", quoted(text));
    match mime::addresses(text.as_bytes()).as_slice() {
        // A line end would be lost in the address, and what is behind it would join the domain.
        [address] if address.route.is_none() && !text.contains(char::is_control) => {
            let part = |part: &Option<mime::RawText>| {
                part.as_ref().map(|part| String::from_utf8_lossy(part).into_owned()).unwrap_or_default()
            };
            Address::from_parts(&part(&address.mailbox), &part(&address.host)).map_err(|_| wrong())
        }
        _ => Err(wrong()),
    }
}

impl fmt::Display for NewMail {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let recipients: Vec<String> = self.recipients.iter().map(ToString::to_string).collect();
        let what = match self.purpose {
            Purpose::Vacation { .. } => "vacation response",
            Purpose::Notification => "notification",
            Purpose::Rejection => "rejection notice",
        };
        write!(formatter, "send a {what} to {}: {:?}", recipients.join(", "), self.subject)?;
        self.copy.iter().try_for_each(|copy| write!(formatter, ", with a copy in {}", copy.mailbox))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers_refer_to_what_they_answer() {
        let many: String = (0..30).map(|number| format!("<{number}@x>\r\n ")).collect();
        let relations = relations(b" <own@x>\r\n", many.as_bytes());
        assert!(relations.starts_with("In-Reply-To: <own@x>\r\nReferences: <0@x> <11@x>"), "{relations}");
        assert!(relations.ends_with("<29@x> <own@x>\r\n"), "{relations}");
        assert_eq!(super::relations(b"no id", b"<1@x>"), "");
    }

    #[test]
    fn references_may_be_absent_joined_or_broken() {
        for (references, expected) in [
            ("", "<own@x>"),
            ("<a@x><b@x>", "<a@x> <b@x> <own@x>"),
            ("<a@x>,<b@x> (comment)", "<a@x> <b@x> <own@x>"),
            ("<a@x> <b@x\r\n <c@x> <>", "<a@x> <c@x> <own@x>"),
        ] {
            let written = relations(b" <own@x>\r\n", references.as_bytes());
            assert_eq!(written, format!("In-Reply-To: <own@x>\r\nReferences: {expected}\r\n"));
        }
    }

    #[test]
    fn addresses_of_envelopes_are_single_ones() {
        for (text, address) in [
            ("ann@example.org", Some("ann@example.org")),
            ("Ann B <ann@Example.org>", Some("ann@example.org")),
            ("\"a b\"@example.org", Some("\"a b\"@example.org")),
            ("ann", None),
            ("", None),
            ("a@example.org, b@example.org", None),
            ("friends: a@example.org;", None),
            ("<@relay.example:a@example.org>", None),
            ("a@example.org\r\nBcc: b@example.org", None),
        ] {
            let parsed = outbound_address(text).ok().map(|address| address.to_string());
            assert_eq!(parsed.as_deref(), address, "{text:?}");
        }
    }

    #[test]
    fn long_lines_are_encoded_and_entities_keep_fields_of_mime_only() {
        let mut written = String::new();
        plain_text(&"é".repeat(600), &mut written);
        assert!(written.contains("base64") && written.lines().all(|line| line.len() <= 76));
        let mut written = String::new();
        entity("Bcc: a@x\r\nContent-Type: text/html\r\n\r\n<p>", &mut written).unwrap();
        assert_eq!(written, "Content-Type: text/html\r\n\r\n<p>");
        assert!(entity("Content-Description: é\r\n\r\n", &mut String::new()).is_err());
    }
}
