//! IMAP's search over one message (RFC 9051 section 6.4.4): a needle in a header field, in envelope addresses, in
//! the body or anywhere. In: structure, envelope or header, and the file by ranges; out: found or not.

use std::io;
use std::ops::ControlFlow;

use serde::{Deserialize, Serialize};

use super::address::Address;
use super::encoded_word::decode_text;
use super::envelope::{AddressField, Envelope};
use super::header::{fields, unfold};
use super::header_charset::read_header;
use super::needle::{HeaderText, Needle, Window};
use super::read_at::ReadAt;
use super::searched_parts::{SearchedPart, visit_parts};
use super::structure::{Part, Structure};
use super::unwrapped::visit_unwrapped;

/// HEADER `name` `needle`: whether a field of that name contains the needle. The empty needle asks whether there
/// is such a field.
pub fn header_contains(header: &[u8], name: &str, needle: &Needle) -> bool {
    fields(header).filter(|field| field.is(name)).any(|field| needle.is_in_raw(&unfold(field.value)))
}

/// FROM, TO, CC, BCC: whether an address of that field contains the needle, written as `Name <local@domain>`.
/// The empty needle asks whether there is any.
pub fn envelope_contains(envelope: &Envelope, field: AddressField, needle: &Needle) -> bool {
    envelope.addresses(field).iter().any(|address| needle.is_in(&display(address)))
}

/// An address as a person writes it.
pub(super) fn display(address: &Address) -> String {
    match (address.decoded_name(), address.address()) {
        (Some(name), Some(address)) => format!("{name} <{address}>"),
        (None, Some(address)) => address,
        (_, None) => address.mailbox.as_deref().map(decode_text).unwrap_or_default(),
    }
}

impl Part {
    /// Whether its content is searched: a text, an invitation, or a report such as `message/delivery-status`.
    pub(super) fn is_searched(&self) -> bool {
        self.is_text() || &*self.media_type == "message" && !self.is_message() || &*self.subtype == "ics"
    }
}

/// Where a string is looked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TextScope {
    /// BODY: the decoded text parts and the headers of embedded messages.
    Body,
    /// TEXT: all that BODY looks at, the message's header and the MIME headers of its parts.
    Whole,
}

/// BODY and TEXT: one pass through the content of a message for all strings together, reading as little of it as needed. A
/// pass per string would read, decode and copy the message as often as there are strings.
#[derive(Debug)]
pub struct TextSearch<'a> {
    wanted: &'a [(TextScope, Needle)],
    found: Vec<bool>,
}

impl<'a> TextSearch<'a> {
    /// Looks for strings in the message with this structure; says of each whether it is there.
    ///
    /// # Errors
    /// The reader's.
    pub fn run(
        structure: &Structure,
        wanted: &'a [(TextScope, Needle)],
        source: &mut dyn ReadAt,
    ) -> io::Result<Vec<bool>> {
        let found = wanted.iter().map(|(_, needle)| needle.is_empty()).collect();
        let mut search = Self { wanted, found };
        visit_parts(structure, source, &mut |SearchedPart { structure, part, is_embedded, source }| {
            search.in_header(structure, part, is_embedded, source)?;
            if part.is_searched() {
                search.in_content(part, source)?;
            }
            Ok(if search.found.contains(&false) { ControlFlow::Continue(()) } else { ControlFlow::Break(()) })
        })?;
        Ok(search.found)
    }

    /// Strings not found yet that are looked for there.
    fn left(&self, in_headers_of_parts: bool) -> impl Iterator<Item = (usize, &'a Needle)> {
        let wanted = self.wanted.iter().enumerate();
        let found = &self.found;
        wanted.filter_map(move |(at, (scope, needle))| {
            let is_left = !found.get(at).copied().unwrap_or(true);
            let is_here = !in_headers_of_parts || *scope == TextScope::Whole;
            (is_left && is_here).then_some((at, needle))
        })
    }

    fn note(&mut self, at: usize) {
        if let Some(found) = self.found.get_mut(at) {
            *found = true;
        }
    }

    fn in_header(
        &mut self,
        structure: &Structure,
        part: &Part,
        is_embedded: bool,
        source: &mut dyn ReadAt,
    ) -> io::Result<()> {
        if self.left(!is_embedded).next().is_none() {
            return Ok(());
        }
        let header = read_header(structure, part, source)?;
        for field in fields(&header) {
            let line = [field.name, b": ", &*unfold(field.value)].concat();
            let text = HeaderText::new(&line);
            let here: Vec<usize> =
                self.left(!is_embedded).filter(|(_, needle)| needle.is_in_header(&text)).map(|(at, _)| at).collect();
            here.into_iter().for_each(|at| self.note(at));
        }
        // In the form of RFC 2231 the field does not show it.
        if let Some(name) = part.file_name() {
            let here: Vec<usize> =
                self.left(!is_embedded).filter(|(_, needle)| needle.is_in(&name)).map(|(at, _)| at).collect();
            here.into_iter().for_each(|at| self.note(at));
        }
        Ok(())
    }

    fn in_content(&mut self, part: &Part, source: &mut dyn ReadAt) -> io::Result<()> {
        if self.left(false).next().is_none() {
            return Ok(());
        }
        let mut window = Window::default();
        visit_unwrapped(part, source, |text| {
            let here = window.push(text, self.left(false));
            here.into_iter().for_each(|at| self.note(at));
            if self.left(false).next().is_some() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::super::scanner::Scanner;
    use super::*;

    const MESSAGE: &[u8] = b"From: =?utf-8?q?J=C3=B6rg?= <joerg@example.org>\r\nTo: team: a@x;\r\n\
        Subject: a long\r\n subject\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\npreamble\r\n--b\r\n\
        Content-Type: text/plain; charset=iso-8859-1\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n\
        Sch=F6ne Gr=\r\n=FC=DFe\r\n--b\r\nContent-Type: application/x-secret\r\n\r\nhidden\r\n--b\r\n\
        Content-Type: message/rfc822\r\n\r\nSubject: inner topic\r\nContent-Transfer-Encoding: base64\r\n\r\n\
        aW5zaWRlIHRleHQ=\r\n--b--\r\nepilogue\r\n";

    fn search(needle: &str) -> (bool, bool) {
        let mut scanner = Scanner::new();
        scanner.push(MESSAGE);
        let structure = scanner.finish();
        let wanted = [(TextScope::Body, Needle::new(needle)), (TextScope::Whole, Needle::new(needle))];
        let found = TextSearch::run(&structure, &wanted, &mut &*MESSAGE).unwrap();
        (found[0], found[1])
    }

    /// Counts the octets that are read.
    struct Counted(u64);

    impl ReadAt for Counted {
        fn read_at(&mut self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
            let mut message = MESSAGE;
            let read = message.read_at(offset, buffer)?;
            self.0 += read as u64;
            Ok(read)
        }
    }

    #[test]
    fn many_strings_cost_one_pass() {
        let mut scanner = Scanner::new();
        scanner.push(MESSAGE);
        let structure = scanner.finish();
        let words = ["nowhere", "inner topic", "x-secret", "schöne", "hidden"];
        let wanted: Vec<_> = (0..20).map(|at| (TextScope::Whole, Needle::new(words[at % words.len()]))).collect();
        let mut source = Counted(0);
        let found = TextSearch::run(&structure, &wanted, &mut source).unwrap();
        let expected: Vec<bool> = (0..20).map(|at| matches!(at % words.len(), 1..=3)).collect();
        assert_eq!(found, expected);
        assert!(source.0 <= MESSAGE.len() as u64, "{} of {} octets were read", source.0, MESSAGE.len());
    }

    #[test]
    fn body_looks_at_decoded_text_and_embedded_messages() {
        for needle in ["schöne grüße", "inner topic", "INSIDE TEXT", ""] {
            assert_eq!(search(needle), (true, true), "{needle}");
        }
    }

    #[test]
    fn text_looks_at_headers_too() {
        for needle in ["jörg", "a long subject", "subject: a", "x-secret"] {
            assert_eq!(search(needle), (false, true), "{needle}");
        }
    }

    #[test]
    fn binary_parts_preamble_and_epilogue_are_not_text() {
        for needle in ["hidden", "preamble", "epilogue", "nowhere"] {
            assert_eq!(search(needle), (false, false), "{needle}");
        }
    }

    #[test]
    fn header_fields_are_searched_decoded_and_unfolded() {
        assert!(header_contains(MESSAGE, "from", &Needle::new("JÖRG")));
        assert!(header_contains(MESSAGE, "Subject", &Needle::new("long subject")));
        assert!(header_contains(MESSAGE, "to", &Needle::new("")));
        assert!(!header_contains(MESSAGE, "cc", &Needle::new("")));
        assert!(!header_contains(MESSAGE, "Content-Transfer-Encoding", &Needle::new("")));
    }

    #[test]
    fn envelope_addresses_are_searched_as_written() {
        let envelope = Envelope::parse(MESSAGE);
        assert!(envelope_contains(&envelope, AddressField::From, &Needle::new("jörg <JOERG@ex")));
        assert!(envelope_contains(&envelope, AddressField::To, &Needle::new("team")));
        assert!(envelope_contains(&envelope, AddressField::To, &Needle::new("a@x")));
        assert!(!envelope_contains(&envelope, AddressField::Cc, &Needle::new("")));
    }
}
