//! The sequences of bytes in everything that IMAP compares with search strings: what a full-text index needs to say which messages
//! may contain one. Texts come decoded and folded as [`super::search`] has them, so that no message is missed.
//!
//! An index has to be built again when decoding, folding or what is searched changes.

use super::digest::Digest;
use super::envelope::AddressField;
use super::header::{fields, unfold};
use super::header_charset::read_header;
use super::needle::{HeaderText, fold};
use super::read_at::ReadAt;
use super::search::display;
use super::searched_parts::{SearchedPart, visit_parts};
use super::structure::Part;
use super::unwrapped::visit_unwrapped;
use std::io;
use std::ops::ControlFlow;
use words::Grams;

/// Those of a message.
///
/// # Errors
/// The reader's.
pub fn search_grams(digest: &Digest, source: &mut dyn ReadAt) -> io::Result<Grams> {
    let (mut grams, envelope) = (Grams::default(), &digest.envelope);
    for field in [AddressField::From, AddressField::To, AddressField::Cc, AddressField::Bcc] {
        // Quoted pairs and comments make them differ from the header's text.
        envelope.addresses(field).iter().for_each(|address| add(&display(address), &mut grams));
    }
    for text in [&envelope.subject, &envelope.message_id, &envelope.in_reply_to].into_iter().flatten() {
        add_header(text, &mut grams);
    }
    visit_parts(&digest.structure, source, &mut |SearchedPart { structure, part, source, .. }| {
        add_fields(&read_header(structure, part, source)?, &mut grams);
        if let Some(name) = part.file_name() {
            add(&name, &mut grams);
        }
        if part.is_searched() {
            content(part, source, &mut grams)?;
        }
        Ok(ControlFlow::Continue(()))
    })?;
    Ok(grams)
}

fn add(text: &str, grams: &mut Grams) {
    let mut folded = String::new();
    fold(text, &mut folded);
    grams.push(folded.as_bytes());
    grams.end_text();
}

/// White space is no part of any sequence, so that the form with single spaces has the same.
fn add_header(raw: &[u8], grams: &mut Grams) {
    grams.push(HeaderText::new(raw).folded().as_bytes());
    grams.end_text();
}

fn add_fields(header: &[u8], grams: &mut Grams) {
    for field in fields(header) {
        let value = unfold(field.value);
        add_header(&[field.name, b": ", &*value].concat(), grams);
        // HEADER looks at the value alone, in which a byte order mark may come first.
        if !value.is_ascii() {
            add_header(&value, grams);
        }
    }
}

fn content(part: &Part, source: &mut dyn ReadAt, grams: &mut Grams) -> io::Result<()> {
    let mut folded = String::new();
    visit_unwrapped(part, source, |text| {
        folded.clear();
        fold(text, &mut folded);
        grams.push(folded.as_bytes());
        ControlFlow::Continue(())
    })?;
    grams.end_text();
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::{Needle, Scanner, TextScope, TextSearch, decode_text, envelope_contains, header_contains};
    use super::*;
    use proptest::prelude::*;

    /// Pieces that are decoded, folded, unfolded or cut in odd ways.
    fn piece() -> impl Strategy<Value = String> {
        prop_oneof![
            4 => prop::sample::select(vec![
                "Invoice", "ann", "J\\\"o\\nn", "=?utf-8?q?Gr=C3=BC=C3=9Fe?=", "=?iso-8859-1?b?5A==?=", "=?utf-8?b?5pel5?=",
                "\r\n ", "\r\n\t", "&uuml;", "<b>", "=\r\n", "=C3=A9", "ΟΔΌΣ", "ſtraẞe", "\u{feff}", "\u{ad}", "\u{345}", "İı", "東京都",
                "<a@b.example>", "(note)", ":", ";", ",", "\"", " ", "  ", "-", "--b", "\r\n--b\r\n", "\r\n\r\n", "aW5zaWRlIHRleHQ=",
            ]).prop_map(str::to_owned),
            1 => "\\PC{0,6}",
        ]
    }

    fn message() -> impl Strategy<Value = Vec<u8>> {
        let text = || proptest::collection::vec(piece(), 0..8).prop_map(|pieces| pieces.concat());
        let encoding = prop::sample::select(vec!["7bit", "quoted-printable", "base64", "odd"]);
        let kind = prop::sample::select(vec![
            "text/plain",
            "text/html; charset=iso-8859-1",
            "text/plain; charset=utf-16",
            "text/plain; charset=koi8-r",
            "multipart/mixed; boundary=b",
            "message/rfc822",
        ]);
        ([text(), text(), text(), text()], encoding, kind, any::<bool>()).prop_map(
            |([from, subject, other, body], encoding, kind, is_stray)| {
                let text = format!(
                    "From: {from}\r\nSubject: {subject}\r\nX-Other: {other}\r\nContent-Type: {kind}\r\n\
                 Content-Transfer-Encoding: {encoding}\r\n\r\n{body}"
                );
                let mut bytes = text.into_bytes();
                if is_stray {
                    // As windows-1252.
                    bytes.iter_mut().filter(|byte| **byte == 0xc3).for_each(|byte| *byte = b'x');
                }
                bytes
            },
        )
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(512))]
        #[test]
        fn no_message_is_missed(message in message(), cut in any::<[prop::sample::Index; 2]>(), upper in any::<bool>()) {
            let mut scanner = Scanner::new();
            scanner.push(&message);
            let digest = scanner.finish_digest();
            let grams = search_grams(&digest, &mut &message[..]).unwrap();
            let header = read_header(&digest.structure, &digest.structure.parts[0], &mut &message[..]).unwrap();
            // Strings as they stand in the message, and as a person sees them.
            for text in [String::from_utf8_lossy(&message).into_owned(), decode_text(&message)] {
                let mut cut = cut.map(|cut| text.floor_char_boundary(cut.index(text.len())));
                cut.sort_unstable();
                let end = text.floor_char_boundary(cut[1].min(cut[0] + 16));
                let string = &text[cut[0]..end];
                let string = if upper { string.to_uppercase() } else { string.to_owned() };
                let needle = Needle::new(&string);
                let wanted = [(TextScope::Whole, needle.clone())];
                let fields = [AddressField::From, AddressField::To, AddressField::Cc, AddressField::Bcc];
                let is_found = TextSearch::run(&digest.structure, &wanted, &mut &message[..]).unwrap()[0]
                    || header_contains(&header, "subject", &needle)
                    || header_contains(&header, "x-other", &needle)
                    || fields.into_iter().any(|field| envelope_contains(&digest.envelope, field, &needle))
                    || digest.envelope.subject.as_ref().is_some_and(|subject| needle.is_in_raw(subject));
                prop_assert!(!is_found || grams.may_contain(&needle.grams()), "{:?} in {}", string, message.escape_ascii());
            }
        }
    }

    #[test]
    fn most_messages_without_a_string_are_recognised() {
        let message = b"From: ann@example.org\r\nSubject: one\r\n\r\nAn invoice.\r\n";
        let mut scanner = Scanner::new();
        scanner.push(message);
        let grams = search_grams(&scanner.finish_digest(), &mut &message[..]).unwrap();
        for (string, expected) in [("VOICE", true), ("subject: one", true), ("rechnung", false), ("invoices", false)] {
            assert_eq!(grams.may_contain(&Needle::new(string).grams()), expected, "{string}");
        }
    }
}
