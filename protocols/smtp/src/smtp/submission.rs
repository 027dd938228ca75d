//! What a submission server does with the header section of its own users' messages: it names their authors and adds
//! the fields that are missing.

use super::header_peek::HeaderFacts;
use protocols_base::address::Address as EnvelopeAddress;
use protocols_base::mime::write::{date_field, field, message_id_field};
use protocols_base::mime::{Address, addresses, fields};

/// The addresses in the From fields of a header section, as they are written.
pub fn authors(header: &[u8]) -> Vec<String> {
    let from = fields(header).filter(|field| field.is("From"));
    from.flat_map(|field| addresses(field.value)).filter_map(|author: Address| author.address()).collect()
}

/// Marks a message that was accepted although its sender may not use its From address. The field's name is Sendmail's.
pub const UNVERIFIED_AUTHOR: &str = "X-Authentication-Warning: From address not verified\r\n";

/// Whether a header section has [`UNVERIFIED_AUTHOR`].
pub fn has_unverified_author(header: &[u8]) -> bool {
    fields(header).any(|field| field.whole.starts_with(UNVERIFIED_AUTHOR.trim_end().as_bytes()))
}

/// A header section without the fields that name blind copies (RFC 5322 section 3.6.3): scripts leave them in.
pub fn without_blind_copies(header: &[u8]) -> Vec<u8> {
    let kept = fields(header).filter(|field| !field.is("Bcc") && !field.is("Resent-Bcc"));
    kept.flat_map(|field| field.whole).copied().collect()
}

/// The fields to put at the end of the header section, at the place of [`super::server::Event::HeaderEnd`]; empty when
/// nothing is missing. `time` is in UTC seconds since 1970; `unique` makes the Message-ID on `hostname` and must be of
/// letters, digits, dots and hyphens.
///
/// RFC 6409 sections 8.2 and 8.3: Date and Message-ID may be added by a submission server.
pub fn missing_fields(
    facts: &HeaderFacts,
    sender: Option<&EnvelopeAddress>,
    time: i64,
    unique: &str,
    hostname: &str,
) -> String {
    let mut fields = String::new();
    // Large providers refuse a message without an author.
    if let Some(sender) = sender.filter(|_| !facts.has_from) {
        fields.push_str(&field("From", &[format!("<{sender}>")]));
    }
    if !facts.has_date {
        fields.push_str(&date_field(time));
    }
    if facts.message_id.is_none() {
        fields.push_str(&message_id_field(unique, hostname));
    }
    // A field cannot follow a line that has no end.
    if facts.line_open && !fields.is_empty() { format!("\r\n{fields}") } else { fields }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_author_of_every_field_is_named() {
        let header = b"from : Ann <ann@x.test>,\r\n\t\"b, c\" <b@x.test>\r\nSubject: From: d@x.test\r\nFROM: Us: e@x.test, f;\r\n";
        assert_eq!(authors(header), ["ann@x.test", "b@x.test", "e@x.test", "f"]);
        assert_eq!(authors(b"Resent-From: a@x.test\r\n\r\nFrom: body@x.test\r\n"), [""; 0]);
    }

    #[test]
    fn only_what_is_missing_is_added() {
        let both = "Date: Thu, 01 Jan 1970 00:00:00 +0000\r\nMessage-ID: <u.1@mx.org>\r\n";
        assert_eq!(missing_fields(&HeaderFacts::default(), None, 0, "u.1", "mx.org"), both);
        let complete = HeaderFacts { has_date: true, message_id: Some("<a@b>".into()), ..HeaderFacts::default() };
        assert_eq!(missing_fields(&complete, None, 0, "u.1", "mx.org"), "");
        let open = HeaderFacts { line_open: true, ..HeaderFacts::default() };
        assert_eq!(missing_fields(&open, None, 0, "u.1", "mx.org"), format!("\r\n{both}"));
    }
}
