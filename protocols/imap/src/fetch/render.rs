//! The FETCH response of one message, from facts and ranges. Pure but for the reader and the sink it is given.

mod binary;

use std::io;
use std::ops::Range;

use super::section::{SectionContent, section_content};
use super::{Alias, FetchItem, FetchItems, FetchTarget, MessageFacts, Section, SectionText, Sink, replace_nul};
use crate::date::write_date_time;
use crate::encode::{self, StateItems};
use protocols_base::mime::{self, ReadAt, Structure, TransferEncoding, find_part};

/// Why a message could not be rendered.
#[derive(Debug, thiserror::Error)]
pub enum RenderError {
    /// The part's transfer encoding is unknown; nothing was written (RFC 3516 section 4.3).
    #[error("unknown content transfer encoding")]
    UnknownEncoding,
    /// A fact that [`super::FetchNeeds`] names was not given; nothing sensible can follow on this connection.
    #[error("required message data is missing")]
    MissingFact,
    /// Of the reader or the sink; a part of the response may have been written: close the connection.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// Writes `* n FETCH (...)` of one message. On [`RenderError::UnknownEncoding`] nothing was written.
pub fn render(
    items: &FetchItems,
    target: &FetchTarget,
    facts: &MessageFacts<'_>,
    body: &mut dyn ReadAt,
    sink: &mut dyn Sink,
) -> Result<(), RenderError> {
    check_encodings(items, facts)?;
    let mut renderer = Renderer { items, target, facts, text: Vec::with_capacity(1024), body, sink };
    renderer.message()?;
    Ok(renderer.sink.write(&renderer.text)?)
}

fn check_encodings(items: &FetchItems, facts: &MessageFacts<'_>) -> Result<(), RenderError> {
    for item in &items.items {
        let (FetchItem::Binary { path, .. } | FetchItem::BinarySize { path }) = item else { continue };
        let part = facts.structure.and_then(|structure| find_part(structure, path));
        let unknown = part.is_some_and(|part| part.transfer_encoding() == TransferEncoding::Unknown);
        if unknown && !path.is_empty() {
            return Err(RenderError::UnknownEncoding);
        }
    }
    Ok(())
}

struct Renderer<'a> {
    items: &'a FetchItems,
    target: &'a FetchTarget,
    facts: &'a MessageFacts<'a>,
    /// Protocol text not yet given to the sink.
    text: Vec<u8>,
    body: &'a mut dyn ReadAt,
    sink: &'a mut dyn Sink,
}

impl<'a> Renderer<'a> {
    fn message(&mut self) -> Result<(), RenderError> {
        let FetchTarget { sequence, state, .. } = self.target;
        encode::fetch_start(&mut self.text, *sequence, state.uid, self.items.implied.uid_only);
        let items = self.items;
        // Ahead of the content, as Dovecot has it.
        let mut flags_due = self.target.flags_changed;
        for (index, item) in items.items.iter().enumerate() {
            if index > 0 {
                self.text.push(b' ');
            }
            let is_content = matches!(item, FetchItem::Section { .. } | FetchItem::Binary { .. });
            if is_content && std::mem::take(&mut flags_due) {
                self.changed_flags();
            }
            self.item(item)?;
        }
        self.text.extend_from_slice(b")\r\n");
        Ok(())
    }

    /// What goes with a `\Seen` that this FETCH has set.
    fn changed_flags(&mut self) {
        let asked = |wanted| self.items.items.contains(&wanted);
        let flags = !asked(FetchItem::Flags);
        let modseq = self.items.implied.modseq && !asked(FetchItem::ModSeq);
        let uid = self.items.implied.uid && !asked(FetchItem::Uid);
        if uid || flags || modseq {
            let state = StateItems { uid, flags, modseq, ..StateItems::default() };
            encode::state_items(&mut self.text, &self.target.state, state, &self.items.keywords);
            self.text.push(b' ');
        }
    }

    fn item(&mut self, item: &FetchItem) -> Result<(), RenderError> {
        let facts = self.facts;
        match item {
            FetchItem::Uid => self.state(StateItems { uid: true, ..StateItems::default() }),
            FetchItem::Flags => self.state(StateItems { flags: true, ..StateItems::default() }),
            FetchItem::ModSeq => self.state(StateItems { modseq: true, ..StateItems::default() }),
            FetchItem::InternalDate => {
                self.label("INTERNALDATE ");
                write_date_time(&mut self.text, facts.internaldate);
            }
            FetchItem::Size => {
                self.label("RFC822.SIZE ");
                encode::number(&mut self.text, facts.size_bytes);
            }
            FetchItem::SaveDate => {
                self.label("SAVEDATE ");
                match facts.savedate {
                    Some(moment) => write_date_time(&mut self.text, moment),
                    None => self.label("NIL"),
                }
            }
            FetchItem::EmailId => self.object_id("EMAILID ", Some(facts.email_id)),
            FetchItem::ThreadId => self.object_id("THREADID ", facts.thread_id),
            FetchItem::Preview => self.preview()?,
            FetchItem::Envelope => {
                self.label("ENVELOPE ");
                match (facts.envelope_text, facts.envelope) {
                    (Some(text), _) => self.text.extend_from_slice(text),
                    (None, Some(envelope)) => mime::envelope_text(envelope, self.items.utf8, &mut self.text),
                    (None, None) => return Err(RenderError::MissingFact),
                }
            }
            FetchItem::Body => {
                self.label("BODY ");
                mime::body_text(self.structure()?, self.items.utf8, &mut self.text);
            }
            FetchItem::BodyStructure => {
                self.label("BODYSTRUCTURE ");
                mime::bodystructure_text(self.structure()?, self.items.utf8, &mut self.text);
            }
            FetchItem::Section { section, partial, alias, .. } => self.section(section, *partial, *alias)?,
            FetchItem::Binary { path, partial, .. } => self.binary(path, *partial)?,
            FetchItem::BinarySize { path } => self.binary_size(path)?,
        }
        Ok(())
    }

    fn label(&mut self, label: &str) {
        self.text.extend_from_slice(label.as_bytes());
    }

    fn state(&mut self, items: StateItems) {
        encode::state_items(&mut self.text, &self.target.state, items, &self.items.keywords);
    }

    fn structure(&self) -> Result<&'a Structure, RenderError> {
        self.facts.structure.ok_or(RenderError::MissingFact)
    }

    /// RFC 8474 section 5.
    fn object_id(&mut self, label: &str, id: Option<&str>) {
        self.label(label);
        match id {
            Some(id) => {
                self.text.push(b'(');
                self.label(id);
                self.text.push(b')');
            }
            None => self.label("NIL"),
        }
    }

    /// RFC 8970 section 3.
    fn preview(&mut self) -> Result<(), RenderError> {
        self.label("PREVIEW ");
        match self.facts.preview {
            Some(preview) => mime::string(preview.as_bytes(), self.items.utf8, &mut self.text),
            None => {
                let preview = mime::preview(self.structure()?, self.body)?;
                mime::string(preview.as_bytes(), self.items.utf8, &mut self.text);
            }
        }
        Ok(())
    }

    fn section(
        &mut self,
        section: &Section,
        partial: Option<(u64, u64)>,
        alias: Option<Alias>,
    ) -> Result<(), RenderError> {
        match alias {
            Some(Alias::Whole) => self.label("RFC822"),
            Some(Alias::Header) => self.label("RFC822.HEADER"),
            Some(Alias::Text) => self.label("RFC822.TEXT"),
            None => self.section_label(section),
        }
        self.offset_label(partial);
        let message = (self.facts.size_bytes, self.facts.structure);
        match section_content(section, partial, message, self.body)? {
            Some(SectionContent::Range(range)) => self.range(range),
            Some(SectionContent::Bytes(mut fields)) => {
                replace_nul(&mut fields);
                self.literal_head(fields.len() as u64, false);
                self.text.extend_from_slice(&fields);
                Ok(())
            }
            // No such part: NIL, as Dovecot answers.
            None => {
                self.label(" NIL");
                Ok(())
            }
        }
    }

    /// ```text
    /// "BODY" section ["<" number ">"]
    /// ```
    fn section_label(&mut self, section: &Section) {
        self.label("BODY[");
        self.path(&section.path);
        let dot = if section.path.is_empty() { "" } else { "." };
        let word = match &section.text {
            SectionText::Whole => "",
            SectionText::Header => "HEADER",
            SectionText::Text => "TEXT",
            SectionText::Mime => "MIME",
            SectionText::Fields { not: false, .. } => "HEADER.FIELDS (",
            SectionText::Fields { not: true, .. } => "HEADER.FIELDS.NOT (",
        };
        if !word.is_empty() {
            self.label(dot);
            self.label(word);
        }
        if let SectionText::Fields { names, .. } = &section.text {
            for (index, name) in names.iter().enumerate() {
                if index > 0 {
                    self.text.push(b' ');
                }
                self.field_name(name);
            }
            self.text.push(b')');
        }
        self.text.push(b']');
    }

    fn field_name(&mut self, name: &str) {
        if !name.is_empty() && name.bytes().all(crate::parser::cursor::is_atom_char) {
            self.label(name);
        } else {
            mime::string(name.as_bytes(), self.items.utf8, &mut self.text);
        }
    }

    fn path(&mut self, path: &[u32]) {
        for (index, number) in path.iter().enumerate() {
            if index > 0 {
                self.text.push(b'.');
            }
            encode::number(&mut self.text, (*number).into());
        }
    }

    fn offset_label(&mut self, partial: Option<(u64, u64)>) {
        if let Some((offset, _)) = partial {
            self.text.push(b'<');
            encode::number(&mut self.text, offset);
            self.text.push(b'>');
        }
    }

    fn literal_head(&mut self, size: u64, binary: bool) {
        self.label(if binary { " ~{" } else { " {" });
        encode::number(&mut self.text, size);
        self.label("}\r\n");
    }

    /// Bytes of the message as a literal; the sink copies them.
    fn range(&mut self, range: Range<u64>) -> Result<(), RenderError> {
        self.literal_head(range.end - range.start, false);
        if !range.is_empty() {
            self.flush()?;
            self.sink.body_range(range)?;
        }
        Ok(())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.sink.write(&self.text)?;
        self.text.clear();
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fetch::Implied;
    use crate::parser::cursor::Cursor;
    use crate::parser::fetch::fetch;
    use crate::store::{Flags, MessageState};
    use protocols_base::mime::Scanner;
    use std::sync::Arc;

    const MESSAGE: &[u8] = b"From: a@b\r\nSubject: x\r\nContent-Type: multipart/mixed; boundary=q\r\n\r\n--q\r\n\
        Content-Transfer-Encoding: base64\r\n\r\nAGhlbGxv\r\n--q\r\nContent-Transfer-Encoding: odd\r\n\r\nz\r\n--q--\r\n";

    struct Gather<'a> {
        message: &'a [u8],
        out: Vec<u8>,
    }

    impl Sink for Gather<'_> {
        fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
            self.out.extend_from_slice(bytes);
            Ok(())
        }

        fn body_range(&mut self, range: Range<u64>) -> io::Result<()> {
            let start = self.out.len();
            self.out.extend_from_slice(&self.message[range.start as usize..range.end as usize]);
            replace_nul(&mut self.out[start..]);
            Ok(())
        }
    }

    fn rendered(items: &str) -> Result<String, RenderError> {
        rendered_of(MESSAGE, items, Implied::default())
    }

    fn rendered_of(message: &[u8], items: &str, implied: Implied) -> Result<String, RenderError> {
        let arguments = fetch(&mut Cursor::new(format!("1 {items}").as_bytes())).unwrap();
        let items = FetchItems::new(arguments.items, Arc::default(), false, implied);
        let mut scanner = Scanner::new();
        scanner.push(message);
        let digest = scanner.finish_digest();
        let facts = MessageFacts {
            size_bytes: message.len() as u64,
            email_id: "M1",
            envelope: Some(&digest.envelope),
            structure: Some(&digest.structure),
            ..MessageFacts::default()
        };
        let state = MessageState { uid: 5, modseq: 6, flags: Flags::SEEN };
        let target = FetchTarget { sequence: 2, state, flags_changed: true };
        let mut sink = Gather { message, out: Vec::new() };
        let mut body = message;
        render(&items, &target, &facts, &mut body, &mut sink)?;
        Ok(sink.out.iter().copied().map(char::from).collect())
    }

    #[test]
    fn items_are_rendered_in_order() {
        let text = rendered("(UID INTERNALDATE RFC822.SIZE EMAILID THREADID SAVEDATE)").unwrap();
        assert_eq!(
            text,
            "* 2 FETCH (UID 5 INTERNALDATE \"01-Jan-1970 00:00:00 +0000\" RFC822.SIZE 169 EMAILID (M1) THREADID NIL \
             SAVEDATE NIL)\r\n"
        );
    }

    #[test]
    fn sections_and_partials() {
        let text = rendered("(FLAGS BODY[HEADER.FIELDS (SUBJECT)] BODY[1]<2.3> BODY[9] BODY[TEXT]<1000.1>)").unwrap();
        assert_eq!(
            text,
            "* 2 FETCH (FLAGS (\\Seen) BODY[HEADER.FIELDS (SUBJECT)] {14}\r\nSubject: x\r\n\r\n BODY[1]<2> {3}\r\nhlb \
             BODY[9] NIL BODY[TEXT]<1000> {0}\r\n)\r\n"
        );
    }

    #[test]
    fn flags_that_changed_go_ahead_of_the_content() {
        let text = rendered("(UID BODY[TEXT]<0.1> BODY[]<0.1>)").unwrap();
        assert_eq!(text, "* 2 FETCH (UID 5 FLAGS (\\Seen) BODY[TEXT]<0> {1}\r\n- BODY[]<0> {1}\r\nF)\r\n");
    }

    #[test]
    fn what_goes_with_changed_flags_is_not_repeated() {
        let implied = Implied { uid: true, modseq: true, uid_only: false };
        let text = rendered_of(MESSAGE, "BODY[]<0.1>", implied).unwrap();
        assert_eq!(text, "* 2 FETCH (UID 5 FLAGS (\\Seen) MODSEQ (6) BODY[]<0> {1}\r\nF)\r\n");
        let text = rendered_of(MESSAGE, "(UID BODY[]<0.1>)", implied).unwrap();
        assert_eq!(text, "* 2 FETCH (UID 5 FLAGS (\\Seen) MODSEQ (6) BODY[]<0> {1}\r\nF)\r\n");
    }

    #[test]
    fn nul_is_in_no_literal_but_the_binary_one() {
        let message = b"X-A: \0b\r\n\r\na\0b\0";
        let of = |items: &str| rendered_of(message, items, Implied::default()).unwrap();
        assert_eq!(
            of("(FLAGS RFC822.SIZE BODY[])"),
            "* 2 FETCH (FLAGS (\\Seen) RFC822.SIZE 15 BODY[] {15}\r\nX-A: \u{80}b\r\n\r\na\u{80}b\u{80})\r\n"
        );
        assert_eq!(
            of("(FLAGS BODY[1]<1.2> BODY[HEADER.FIELDS (X-A)])"),
            "* 2 FETCH (FLAGS (\\Seen) BODY[1]<1> {2}\r\n\u{80}b BODY[HEADER.FIELDS (X-A)] {11}\r\nX-A: \u{80}b\r\n\r\n)\r\n"
        );
        assert_eq!(
            of("(FLAGS BINARY[1] BINARY[1]<2.1> BINARY.SIZE[1] BINARY[]<5.2>)"),
            "* 2 FETCH (FLAGS (\\Seen) BINARY[1] ~{4}\r\na\0b\0 BINARY[1]<2> {1}\r\nb BINARY.SIZE[1] 4 \
             BINARY[]<5> ~{2}\r\n\0b)\r\n"
        );
    }

    #[test]
    fn binary_content_is_decoded() {
        let text = rendered("(FLAGS BINARY.SIZE[1] BINARY[1] BINARY[1]<1.2>)").unwrap();
        assert_eq!(
            text,
            "* 2 FETCH (FLAGS (\\Seen) BINARY.SIZE[1] 6 BINARY[1] ~{6}\r\n\0hello BINARY[1]<1> ~{2}\r\nhe)\r\n"
        );
        assert!(matches!(rendered("BINARY[2]"), Err(RenderError::UnknownEncoding)));
    }
}
