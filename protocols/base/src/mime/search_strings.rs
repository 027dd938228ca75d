//! Everything that IMAP compares with search strings, for the full-text index. Texts come decoded and folded as
//! [`super::search`] has them, and each in its scope, so that the index finds exactly the same messages.
//!
//! An index has to be built again when decoding, folding or what is searched changes.

use super::digest::Digest;
use super::envelope::{AddressField, Envelope};
use super::header::{fields, unfold};
use super::header_charset::read_header;
use super::needle::{HeaderText, fold};
use super::read_at::ReadAt;
use super::search::display;
use super::searched_parts::{SearchedPart, visit_parts};
use super::unwrapped::visit_unwrapped;
use crate::limits::mime::SEARCHED_PIECE_BYTES;
use std::io;
use std::ops::ControlFlow;
use words::{Scope, Strings};

/// Returns the texts of a message. Of a long one it returns the last piece, and feeds the others to `visit`. `None` if that
/// breaks.
///
/// # Errors
/// The reader's.
pub(super) fn search_strings(
    digest: &Digest,
    source: &mut dyn ReadAt,
    visit: &mut dyn FnMut(Strings) -> ControlFlow<()>,
) -> io::Result<Option<Strings>> {
    let mut pieces = Pieces { strings: Strings::default(), visit, flow: ControlFlow::Continue(()) };
    pieces.add_envelope(&digest.envelope);

    visit_parts(&digest.structure, source, &mut |SearchedPart { structure, part, is_embedded, source }| {
        let scope = if is_embedded { Scope::Body } else { Scope::Headers };
        pieces.add_fields(scope, &read_header(structure, part, source)?);
        if let Some(name) = part.file_name() {
            pieces.add(scope, &name);
        }
        if part.is_searched() {
            visit_unwrapped(part, source, |text| {
                pieces.push(Scope::Body, text);
                pieces.flush()
            })?;
            pieces.strings.end_text(Scope::Body);
        }
        Ok(pieces.flush())
    })?;
    Ok(pieces.flow.is_continue().then_some(pieces.strings))
}

struct Pieces<'a> {
    /// What has not been visited yet.
    strings: Strings,
    visit: &'a mut dyn FnMut(Strings) -> ControlFlow<()>,
    flow: ControlFlow<()>,
}

impl Pieces<'_> {
    fn add_envelope(&mut self, envelope: &Envelope) {
        for (scope, field) in [
            (Scope::From, AddressField::From),
            (Scope::To, AddressField::To),
            (Scope::Cc, AddressField::Cc),
            (Scope::Bcc, AddressField::Bcc),
        ] {
            envelope.addresses(field).iter().for_each(|address| self.add(scope, &display(address)));
        }
        for (scope, text) in [
            (Scope::Subject, &envelope.subject),
            (Scope::MessageId, &envelope.message_id),
            (Scope::InReplyTo, &envelope.in_reply_to),
        ] {
            if let Some(text) = text {
                self.add_header(scope, &HeaderText::new(text));
            }
        }
    }

    fn add_fields(&mut self, scope: Scope, header: &[u8]) {
        for field in fields(header) {
            let value = unfold(field.value);
            self.add_header(scope, &HeaderText::new(&[field.name, b": ", &*value].concat()));
            // HEADER looks at the value alone, in which a byte order mark may come first.
            if !value.is_ascii() {
                self.add_header(Scope::Values, &HeaderText::new(&value));
            }
        }
    }

    fn add_header(&mut self, scope: Scope, text: &HeaderText) {
        for form in text.forms() {
            self.strings.push(scope, form);
            self.strings.end_text(scope);
        }
    }

    fn add(&mut self, scope: Scope, text: &str) {
        self.push(scope, text);
        self.strings.end_text(scope);
    }

    fn push(&mut self, scope: Scope, text: &str) {
        let mut folded = String::new();
        fold(text, &mut folded);
        self.strings.push(scope, &folded);
    }

    /// Visits a piece if there is enough text.
    fn flush(&mut self) -> ControlFlow<()> {
        if self.strings.bytes() > SEARCHED_PIECE_BYTES && self.flow.is_continue() {
            self.flow = (self.visit)(self.strings.take_piece());
        }
        self.flow
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::digest_of;
    use super::super::{Needle, RawText, TextScope, TextSearch, decode_text, envelope_contains, header_contains};
    use super::*;
    use proptest::prelude::*;

    fn pieces_of(message: &[u8]) -> Vec<Strings> {
        let mut pieces = Vec::new();
        let mut keep = |piece| {
            pieces.push(piece);
            ControlFlow::Continue(())
        };
        let last = search_strings(&digest_of(message), &mut &message[..], &mut keep).unwrap();
        pieces.extend(last);
        pieces
    }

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
        fn the_texts_have_exactly_the_strings_that_a_scan_finds(
            message in message(),
            cuts in proptest::collection::vec((any::<prop::sample::Index>(), 1..16_usize, any::<bool>()), 4),
        ) {
            let (digest, pieces) = (digest_of(&message), pieces_of(&message));
            let (envelope, structure) = (&digest.envelope, &digest.structure);
            let header = read_header(structure, &structure.parts[0], &mut &message[..]).unwrap();
            // Strings as they stand in the message, and as a person sees them.
            let texts = [String::from_utf8_lossy(&message).into_owned(), decode_text(&message)];
            for (text, (start, length, is_upper)) in texts.iter().cycle().zip(cuts) {
                let string: String = text[text.floor_char_boundary(start.index(text.len()))..].chars().take(length).collect();
                let needle = Needle::new(&if is_upper { string.to_uppercase() } else { string.clone() });
                let has = |scopes: &[Scope]| pieces.iter().any(|piece| needle.substring(scopes).unwrap().is_in(piece));

                let wanted = [TextScope::Body, TextScope::Whole].map(|scope| (scope, needle.clone()));
                let found = TextSearch::run(structure, &wanted, &mut &message[..]).unwrap();
                let is_in = |text: Option<&RawText>| text.is_some_and(|text| needle.is_in_raw(text));
                for (scopes, expected) in [
                    (&[Scope::Body][..], found[0]),
                    (&[Scope::Headers, Scope::Body], found[1]),
                    (&[Scope::Subject], is_in(envelope.subject.as_ref())),
                    (&[Scope::From], envelope_contains(envelope, AddressField::From, &needle)),
                    (&[Scope::To, Scope::Cc, Scope::Bcc, Scope::MessageId, Scope::InReplyTo], false),
                ] {
                    prop_assert_eq!(has(scopes), expected, "{:?} in {:?} of {}", string, scopes, message.escape_ascii());
                }
                let is_in_field = header_contains(&header, "x-other", &needle);
                prop_assert!(!is_in_field || has(&[Scope::Headers, Scope::Values]), "{:?} in {}", string, message.escape_ascii());
            }
        }
    }

    #[test]
    fn a_string_is_whole_in_one_piece_of_a_long_text() {
        let words: String = (0..SEARCHED_PIECE_BYTES / 8).map(|number| format!("w{number:07}x ")).collect();
        let pieces = pieces_of(format!("Subject: log\r\n\r\n{words}").as_bytes());
        let [first, second] = &pieces[..] else { panic!("{} pieces", pieces.len()) };
        let cut = first.of(Scope::Body).len();
        assert!(Needle::new(&words[cut - 255..=cut]).substring(&[Scope::Body]).unwrap().is_in(second));
    }
}
