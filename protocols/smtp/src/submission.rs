//! What a submission server does with the header section of its own users' messages: it names their authors and adds
//! the fields that are missing.

use super::header_peek::HeaderFacts;
use protocols_base::address::Address as EnvelopeAddress;
use protocols_base::mime::write::{date_field, field, message_id_field};
use protocols_base::mime::{Address, Field, addresses, fields, is_unambiguous};

/// The addresses in the From fields of a header section, as they are written.
pub fn authors(header: &[u8]) -> Vec<String> {
    let from = fields(header).filter(|field| field.is("From"));
    from.flat_map(|field| addresses(field.value)).filter_map(|author: Address| author.address()).collect()
}

/// Who claims to send the message for its authors: the addresses of the latest Resent-From field, which is the first
/// (RFC 5322 section 3.6.6), or else those of the Sender fields.
pub fn agents(header: &[u8]) -> Vec<String> {
    let named = match fields(header).find(|field| field.is("Resent-From")) {
        Some(resent) => addresses(resent.value),
        None => fields(header).filter(|field| field.is("Sender")).flat_map(|field| addresses(field.value)).collect(),
    };
    named.iter().filter_map(Address::address).collect()
}

/// A header section without a Sender that its user may not use: mail programs show it as `Boss on behalf of Eve`.
/// Applications set it carelessly, so the message is not refused for it (RFC 6409 section 8.1).
pub fn without_foreign_sender(header: &[u8], may_use: impl Fn(&str) -> bool) -> Vec<u8> {
    let is_own = |value: &[u8]| {
        is_unambiguous(value) && addresses(value).iter().all(|entry| entry.address().is_some_and(|it| may_use(&it)))
    };
    let kept = fields(header).filter(|field| !field.is("Sender") || is_own(field.value));
    kept.flat_map(|field| field.whole).copied().collect()
}

/// Marks a message that was accepted although its sender may not use its From address. The field's name is Sendmail's.
pub const UNVERIFIED_AUTHOR: &str = "X-Authentication-Warning: From address not verified\r\n";

/// The same for a message that was accepted because of its [`agents`]. It begins alike, so that nothing signs for
/// the author either.
pub const ON_BEHALF: &str = "X-Authentication-Warning: From address not verified, sent on its behalf\r\n";

/// Whether a header section has [`ON_BEHALF`].
pub fn is_on_behalf(header: &[u8]) -> bool {
    fields(header).any(|field| field.whole.starts_with(ON_BEHALF.trim_end().as_bytes()))
}

/// Whether a header section has [`UNVERIFIED_AUTHOR`] or [`ON_BEHALF`].
pub fn has_unverified_author(header: &[u8]) -> bool {
    fields(header).any(|field| field.whole.starts_with(UNVERIFIED_AUTHOR.trim_end().as_bytes()))
}

/// Whether blind copies and text cannot be told apart, so that removing them would lose the one or reveal the other.
pub fn has_tangled_blind_copies(header: &[u8], facts: &HeaderFacts) -> bool {
    let is_blind = |field: &Field<'_>| field.is("Bcc") || field.is("Resent-Bcc");
    // A line of white space has made the body a part of the field.
    let has_text = |field: Field<'_>| {
        let lines = field.whole.split_inclusive(|byte| *byte == b'\n');
        lines.skip_while(|line| !line.trim_ascii().is_empty()).any(|line| !line.trim_ascii().is_empty())
    };
    if fields(header).filter(is_blind).any(has_text) {
        return true;
    }
    let is_regular = facts.ended_by_empty_line && !facts.is_empty_line_inserted;
    let Some((before, last)) = fields(header).enumerate().last().filter(|_| !is_regular) else { return false };
    // A list that is not folded goes on in the body. Lines that end in CR alone have become one field.
    let is_cut = is_blind(&last) && last.value.trim_ascii().ends_with(b",");
    let is_joined = before == 0 && is_blind(&last) && !facts.ended_by_empty_line;
    is_cut || is_joined || last.whole.windows(5).any(|word| word.eq_ignore_ascii_case(b" Bcc:"))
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
    fn the_latest_resender_is_the_agent() {
        assert_eq!(agents(b"Sender: a@x.test\r\nSender: b@x.test\r\n"), ["a@x.test", "b@x.test"]);
        assert_eq!(agents(b"Sender: a@x.test\r\nResent-From: b@x.test\r\nResent-From: c@x.test\r\n"), ["b@x.test"]);
        assert!(has_unverified_author(ON_BEHALF.as_bytes()) && !is_on_behalf(UNVERIFIED_AUTHOR.as_bytes()));
    }

    #[test]
    fn only_an_own_sender_stays() {
        for (sender, stays) in [("Ann <a@x.test>", true), ("boss@x.test", false), ("boss@x.test <a@x.test>", false)] {
            let header = format!("Sender: {sender}\r\nTo: b\r\n");
            let kept = without_foreign_sender(header.as_bytes(), |address| address == "a@x.test");
            assert_eq!(str::from_utf8(&kept).unwrap(), if stays { &header } else { "To: b\r\n" });
        }
    }

    #[test]
    fn blind_copies_must_be_apart_from_the_text() {
        let is_tangled = |header: &str| has_tangled_blind_copies(header.as_bytes(), &HeaderFacts::default());
        assert!(is_tangled("Bcc: a@x.test\r\n \r\n  text\r\n") && is_tangled("Subject: s Bcc: a@x.test  text\r\n"));
        assert!(is_tangled("Bcc: a@x.test From: b@x.test  text\r\n"));
        for is_empty_line_inserted in [false, true] {
            let facts = HeaderFacts { ended_by_empty_line: true, is_empty_line_inserted, ..HeaderFacts::default() };
            for header in ["Bcc: a@x.test,\r\n", "Subject: s Bcc: a@x.test\r\n"] {
                assert_eq!(has_tangled_blind_copies(header.as_bytes(), &facts), is_empty_line_inserted);
            }
        }
        assert!(!is_tangled("Subject: s\r\nBcc: a@x.test,\r\n b@x.test\r\n \r\n"));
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
