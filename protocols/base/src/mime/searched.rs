//! The texts of a message in which words are searched, as a person sees them: by the full-text index and by JMAP's filters.
//!
//! However long the text of a body is, it comes in pieces of bounded length, which overlap so that every phrase is
//! whole in one of them.

use super::ReadAt;
use super::digest::Digest;
use super::envelope::{AddressField, Envelope};
use super::html::VisibleText;
use super::search::display;
use super::search_strings::search_strings;
use super::searched_parts::{SearchedPart, visit_parts};
use super::structure::{Part, Structure};
use super::unwrapped::visit_unwrapped;
use crate::limits::mime::{SEARCHED_OVERLAP_BYTES, SEARCHED_PIECE_BYTES};
use std::collections::BTreeMap;
use std::io;
use std::ops::ControlFlow;
use words::{Condition, Field, Texts, WordList};

/// Feeds the texts of a message to `visit` until it breaks: all together, or in pieces if the body is long.
///
/// # Errors
/// The reader's.
pub fn searched_texts(
    digest: &Digest,
    source: &mut dyn ReadAt,
    visit: &mut dyn FnMut(Texts) -> ControlFlow<()>,
) -> io::Result<()> {
    let mut texts = Texts::default();
    for field in Field::ALL {
        texts.add(field, &header_text(field, &digest.envelope, &digest.structure));
    }
    let mut visit_strings = |strings| {
        let mut piece = Texts::default();
        piece.strings = strings;
        visit(piece)
    };
    let Some(strings) = search_strings(digest, source, &mut visit_strings)? else { return Ok(()) };
    texts.strings = strings;

    visit_body(&digest.structure, source, &mut |piece, _| {
        texts.add(Field::Body, piece);
        visit(std::mem::take(&mut texts))
    })
}

/// Looks for words in one message without the index, and keeps the words that it has read for further conditions.
#[derive(Default)]
pub struct WordSearch {
    words: BTreeMap<Field, WordList>,
}

impl WordSearch {
    /// Whether the message has the words; `source` is read for the body alone.
    ///
    /// # Errors
    /// The reader's.
    pub fn has(
        &mut self,
        condition: &Condition,
        envelope: &Envelope,
        structure: &Structure,
        source: &mut dyn ReadAt,
    ) -> io::Result<bool> {
        for field in condition.fields() {
            let has = if field == Field::Body && !self.words.contains_key(&field) {
                self.read_body(condition, structure, source)?
            } else {
                let read = || WordList::new(&header_text(field, envelope, structure));
                self.words.entry(field).or_insert_with(read).has(&condition.phrase)
            };
            if has {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Keeps the words of a body of one piece.
    fn read_body(&mut self, condition: &Condition, structure: &Structure, source: &mut dyn ReadAt) -> io::Result<bool> {
        let (mut has, mut is_first) = (false, true);
        visit_body(structure, source, &mut |piece, is_last| {
            let words = WordList::new(piece);
            has = words.has(&condition.phrase);
            if std::mem::take(&mut is_first) && is_last {
                self.words.insert(Field::Body, words);
            }
            if has { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })?;
        Ok(has)
    }
}

/// The text of a field that the digest has; that of the body is empty.
fn header_text(field: Field, envelope: &Envelope, structure: &Structure) -> String {
    let addresses = |field| envelope.addresses(field).iter().map(display).collect::<Vec<_>>().join("\n");
    match field {
        Field::From => addresses(AddressField::From),
        Field::To => addresses(AddressField::To),
        Field::Cc => addresses(AddressField::Cc),
        Field::Bcc => addresses(AddressField::Bcc),
        Field::Subject => envelope.decoded_subject().unwrap_or_default(),
        Field::Names => structure.parts.iter().filter_map(Part::file_name).collect::<Vec<_>>().join("\n"),
        Field::Body => String::new(),
    }
}

/// Feeds the pieces to `visit` until it breaks, each with whether it is the last. There is at least one.
fn visit_body(
    structure: &Structure,
    source: &mut dyn ReadAt,
    visit: &mut dyn FnMut(&str, bool) -> ControlFlow<()>,
) -> io::Result<()> {
    let mut body = Body { text: String::new(), visit, flow: ControlFlow::Continue(()) };
    visit_parts(structure, source, &mut |SearchedPart { part, source, .. }| {
        if let Some(envelope) = &part.envelope {
            body.add_envelope(envelope);
        } else if part.is_searched() {
            body.add_part(part, source)?;
        }
        Ok(body.flow)
    })?;
    if body.flow.is_continue() {
        let _ = (body.visit)(&body.text, true);
    }
    Ok(())
}

struct Body<'a> {
    /// What has not been visited yet, and the overlap before it.
    text: String,
    visit: &'a mut dyn FnMut(&str, bool) -> ControlFlow<()>,
    flow: ControlFlow<()>,
}

impl Body<'_> {
    /// What is shown above an attached message.
    fn add_envelope(&mut self, envelope: &Envelope) {
        let fields = [AddressField::From, AddressField::To, AddressField::Cc];
        let people = fields.into_iter().flat_map(|field| envelope.addresses(field)).map(display);
        for line in people.chain(envelope.decoded_subject()) {
            self.text.push_str(&line);
            self.text.push('\n');
        }
        self.flush();
    }

    fn add_part(&mut self, part: &Part, source: &mut dyn ReadAt) -> io::Result<()> {
        let mut html = (&*part.subtype == "html").then(VisibleText::default);
        visit_unwrapped(part, source, |text| {
            match &mut html {
                Some(html) => html.push(text, false, &mut self.text),
                None => self.text.push_str(text),
            }
            self.flush();
            self.flow
        })?;
        if let Some(html) = &mut html {
            html.push("", true, &mut self.text);
        }
        self.text.push('\n');
        Ok(())
    }

    /// Visits a piece if there is enough text.
    fn flush(&mut self) {
        if self.text.len() > SEARCHED_PIECE_BYTES && self.flow.is_continue() {
            let end = word_start(&self.text, self.text.len());
            self.flow = (self.visit)(&self.text[..end], false);
            self.text.drain(..word_start(&self.text, end - SEARCHED_OVERLAP_BYTES));
        }
    }
}

/// A place at or shortly before `at` that is not within a word, if there is one.
fn word_start(text: &str, at: usize) -> usize {
    let mut before = text.as_bytes()[..at].iter().rev().take(SEARCHED_OVERLAP_BYTES);
    let distance = before.position(|octet| octet.is_ascii() && !octet.is_ascii_alphanumeric());
    distance.map_or_else(|| text.floor_char_boundary(at), |distance| at - distance)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::mime::{READ_CHUNK_BYTES, SEARCHED_PIECE_BYTES};
    use crate::mime::testing::digest_of;
    use words::Phrase;

    fn texts_of(message: &[u8]) -> Vec<Texts> {
        let mut all = Vec::new();
        let mut keep = |texts| {
            all.push(texts);
            ControlFlow::Continue(())
        };
        searched_texts(&digest_of(message), &mut &message[..], &mut keep).unwrap();
        all
    }

    fn has(message: &str, words: &str) -> bool {
        let (digest, condition) = (digest_of(message), Condition { field: None, phrase: Phrase::new(words, false) });
        WordSearch::default().has(&condition, &digest.envelope, &digest.structure, &mut message.as_bytes()).unwrap()
    }

    #[test]
    fn every_phrase_of_a_long_text_is_in_a_piece_and_no_word_is_cut() {
        let words: String = (0..SEARCHED_PIECE_BYTES / 8).map(|number| format!("w{number:07}x ")).collect();
        let message = format!("Subject: log\r\n\r\n{words}");
        let pieces = texts_of(message.as_bytes());
        let ["", first, second] = pieces.iter().map(|texts| texts.of(Field::Body)).collect::<Vec<_>>()[..] else {
            panic!()
        };
        assert!(first.len() <= SEARCHED_PIECE_BYTES + READ_CHUNK_BYTES);
        assert!([first, second].iter().flat_map(|piece| piece.split_whitespace()).all(|word| word.len() == 9));
        let across = &words[first.len() - 100..first.len() + 100];
        assert!(second.contains(across) && has(&message, across));
    }

    #[test]
    fn words_are_found_wherever_a_person_sees_them() {
        let image = "QUJD".repeat(SEARCHED_PIECE_BYTES / 3);
        for (kind, body, words, expected) in [
            ("text/html", &*format!("<img src=\"data:image/png;base64,{image}==\">behind"), "behind", true),
            ("text/plain; format=flowed; delsp=yes", "Donau \r\ndampfer  \r\nfahrt", "donaudampfer fahrt", true),
            ("text/plain; format=flowed", "Donau \r\ndampfer", "donaudampfer", false),
            ("message/delivery-status", "Final-Recipient: rfc822; gone@example.org", "gone@example.org", true),
            ("message/rfc822", "From: Eve <e@x>\r\nSubject: =?utf-8?q?caf=C3=A9?=\r\n\r\ntext", "café", true),
            ("message/rfc822", "From: Eve <e@x>\r\nX-Hidden: secret\r\n\r\ntext", "secret", false),
        ] {
            assert_eq!(has(&format!("Content-Type: {kind}\r\n\r\n{body}"), words), expected, "{kind}: {words}");
        }
    }

    #[test]
    fn texts_are_what_a_person_sees() {
        let message =
            b"From: =?utf-8?q?J=C3=B6rg?= <joerg@example.org>\r\nTo: a@x, b@y\r\nSubject: a long\r\n subject\r\n\
            Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\nContent-Type: text/html\r\n\r\n\
            <style>hidden</style><p>Sch&ouml;n<p>hier\r\n--b\r\n\
            Content-Type: application/pdf; name=\"Plan.pdf\"\r\n\r\nbinary\r\n--b\r\n\r\nplain\r\n--b--\r\n";
        let texts = texts_of(message).remove(0);
        let expected = [
            (Field::From, "Jörg <joerg@example.org>"),
            (Field::To, "a@x\nb@y"),
            (Field::Cc, ""),
            (Field::Subject, "a long subject"),
            (Field::Names, "Plan.pdf"),
            (Field::Body, "Schön hier plain"),
        ];
        for (field, expected) in expected {
            let text = texts.of(field);
            let shown =
                if field == Field::Body { text.split_whitespace().collect::<Vec<_>>().join(" ") } else { text.into() };
            assert_eq!(shown, expected);
        }
    }
}
