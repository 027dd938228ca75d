//! The message of a run: its header section, which the script may change, and its parts, which are read when a test asks for them.

use super::Halt;
use super::patched::Patched;
use crate::outcome::Edited;
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::{
    Address, Part, RangeReader, RawText, ReadAt, Scanner, Structure, addresses, decode_text, fields, header_in_utf8,
    read_range, unfold,
};
use std::borrow::Cow;
use std::io;
use std::sync::{Arc, OnceLock};

/// Octets read first: most header sections are shorter.
const FIRST_READ_BYTES: usize = 16 * 1024;

/// A header field. Clones share its octets: each test takes those that it compares.
#[derive(Clone, Debug)]
pub(crate) struct HeaderField(Arc<Field>);

#[derive(Clone, Debug)]
struct Field {
    /// In lower case.
    name: String,
    /// With its folds and line end.
    whole: Vec<u8>,
    value_start: usize,
    /// The value as tests compare it, once one has: a script of many rules looks at the same fields again and again.
    text: OnceLock<String>,
    addresses: OnceLock<Vec<(String, String)>>,
}

/// The message.
pub(crate) struct Mail<'a> {
    pub(super) source: Patched<'a>,
    pub(super) fields: Vec<HeaderField>,
    original_fields: Vec<HeaderField>,
    /// Counts the fields above the first Received field, which this host has written.
    verdicts: usize,
    /// Where the body begins; `None` when the header section is longer than what is read of it.
    pub(super) body_start: Option<u64>,
    pub(super) has_body: bool,
    is_edited: bool,
    /// The message as it was last asked for, until it changes.
    pub(super) edited: Option<Arc<Edited>>,
    /// How the message was before it was first enclosed in another one (RFC 5703 section 6), changed or not.
    pub(super) unenclosed: Option<Option<Arc<Edited>>>,
    pub(super) enclosures: usize,
    pub(super) structure: Option<Arc<Structure>>,
}

impl HeaderField {
    /// Takes a header section apart.
    pub(super) fn all(section: &[u8]) -> Vec<HeaderField> {
        let field = |field: protocols_base::mime::Field<'_>| {
            let name = String::from_utf8_lossy(field.name).to_ascii_lowercase();
            HeaderField::of(name, field.whole.to_vec(), field.whole.len() - field.value.len())
        };
        let all: Vec<HeaderField> = fields(section).map(field).collect();
        if let Cow::Owned(in_utf8) = header_in_utf8(section) {
            for (field, transcoded) in all.iter().zip(fields(&in_utf8)) {
                field.0.text.get_or_init(|| decode_text(&unfold(transcoded.value)).trim().to_owned());
            }
        }
        all
    }

    /// A field that the script adds; `whole` ends in CRLF.
    pub(crate) fn new(name: &str, whole: String) -> HeaderField {
        HeaderField::of(name.to_ascii_lowercase(), whole.into_bytes(), name.len() + 1)
    }

    fn of(name: String, whole: Vec<u8>, value_start: usize) -> HeaderField {
        let (text, addresses) = (OnceLock::new(), OnceLock::new());
        HeaderField(Arc::new(Field { name, whole, value_start, text, addresses }))
    }

    pub(crate) fn is(&self, name: &str) -> bool {
        self.0.name.eq_ignore_ascii_case(name)
    }

    /// In lower case.
    pub(crate) fn name(&self) -> &str {
        &self.0.name
    }

    /// With its name, folds and line end.
    pub(crate) fn whole(&self) -> &[u8] {
        &self.0.whole
    }

    pub(super) fn is_like(&self, other: &HeaderField) -> bool {
        self.0.name == other.0.name
    }

    /// Whether it says how the body is to be read (RFC 2045 section 9).
    pub(crate) fn is_of_mime(&self) -> bool {
        self.0.name.starts_with("content-") || self.0.name == "mime-version"
    }

    /// Renames it to `Original-…`.
    pub(super) fn keep_as_original(&mut self) {
        const PREFIX: &str = "Original-";
        let field = Arc::make_mut(&mut self.0);
        field.name.insert_str(0, "original-");
        drop(field.whole.splice(0..0, PREFIX.bytes()));
        field.value_start += PREFIX.len();
    }

    /// The value as it stands, folded.
    pub(crate) fn raw(&self) -> &[u8] {
        self.0.whole.get(self.0.value_start..).unwrap_or_default()
    }

    /// The value as text: unfolded, decoded, without white space at its ends (RFC 5228 sections 2.7.2 and 5.7).
    pub(crate) fn text(&self) -> String {
        let text = || {
            let text = decode_text(&unfold(self.raw()));
            if text.trim().len() == text.len() { text } else { text.trim().to_owned() }
        };
        self.0.text.get_or_init(text).clone()
    }

    /// The local parts and domains of the addresses in the value; what is missing is empty.
    pub(crate) fn addresses(&self) -> &[(String, String)] {
        self.0.addresses.get_or_init(|| {
            let text = |octets: Option<RawText>| octets.map(|octets| String::from_utf8_lossy(&octets).into_owned());
            let all = addresses(self.raw()).into_iter().filter(|address| !address.is_group_marker());
            let parts = |address: Address| (text(address.mailbox), text(address.host));
            all.map(parts).map(|(local, domain)| (local.unwrap_or_default(), domain.unwrap_or_default())).collect()
        })
    }
}

impl<'a> Mail<'a> {
    pub(super) fn open(source: &'a mut dyn ReadAt, size: u64) -> io::Result<Self> {
        let mut octets = read_range(source, 0..size, FIRST_READ_BYTES)?;
        let mut length = section_length(&octets);
        if length == octets.len() && (length as u64) < size {
            octets = read_range(source, 0..size, HEADER_SECTION_BYTES_MAX)?;
            length = section_length(&octets);
        }
        let blank = match &octets[length..] {
            [b'\r', b'\n', ..] => 2,
            [b'\n', ..] => 1,
            _ => 0,
        };
        let is_whole = blank > 0 || length as u64 == size;
        let body_start = is_whole.then_some((length + blank) as u64);
        let fields = HeaderField::all(&octets);
        let has_body = blank > 0 || !is_whole;
        let trace = fields.iter().position(|field| field.is("Received")).unwrap_or_default();
        Ok(Mail {
            source: Patched::new(source, size),
            original_fields: fields.clone(),
            verdicts: trace,
            fields,
            body_start,
            has_body,
            is_edited: false,
            edited: None,
            unenclosed: None,
            enclosures: 0,
            structure: None,
        })
    }

    /// Octets of the message, without changes of its header.
    pub(crate) fn size(&self) -> u64 {
        self.source.size()
    }

    /// How often it was enclosed in another message.
    pub(crate) fn enclosures(&self) -> usize {
        self.enclosures
    }

    /// The header fields as they are now.
    pub(crate) fn fields(&self) -> &[HeaderField] {
        &self.fields
    }

    /// Makes [`Self::verdicts`] empty, and hides the score from tests of the header.
    pub(super) fn hide_verdicts(&mut self) {
        self.fields.retain(|field| !field.is("X-Junk-Score"));
        self.verdicts = 0;
    }

    /// What this host has written above the message that came, whatever the script did to the header.
    pub(crate) fn verdicts(&self) -> &[HeaderField] {
        self.original_fields.get(..self.verdicts).unwrap_or_default()
    }

    /// The header fields as they arrived.
    pub(crate) fn original_fields(&self) -> &[HeaderField] {
        &self.original_fields
    }

    /// The first field of this name.
    pub(crate) fn field(&self, name: &str) -> Option<&HeaderField> {
        self.fields.iter().find(|field| field.is(name))
    }

    /// Changes the header fields.
    pub(crate) fn edit(&mut self, edit: impl FnOnce(&mut Vec<HeaderField>)) -> Result<(), Halt> {
        if self.body_start.is_none() {
            return Err(Halt::error(format!(
                "a header section over {HEADER_SECTION_BYTES_MAX} bytes is too long to be changed"
            )));
        }
        edit(&mut self.fields);
        (self.is_edited, self.edited) = (true, None);
        Ok(())
    }

    /// The message, if it was changed.
    pub(crate) fn edited(&mut self) -> Option<Arc<Edited>> {
        let body_start = self.body_start.filter(|_| self.is_edited)?;
        let (fields, source) = (&self.fields, &self.source);
        let whole = || {
            let mut header: Vec<u8> = fields.iter().flat_map(HeaderField::whole).copied().collect();
            header.extend_from_slice(if header.ends_with(b"\n") || header.is_empty() { b"\r\n" } else { b"\r\n\r\n" });
            Arc::new(Edited { header, body: source.cut(body_start..source.size()) })
        };
        Some(Arc::clone(self.edited.get_or_insert_with(whole)))
    }

    /// The same as it is sent on: without what encloses it.
    pub(crate) fn edited_to_send(&mut self) -> Option<Arc<Edited>> {
        match &self.unenclosed {
            Some(edited) => edited.clone(),
            None => self.edited(),
        }
    }

    /// The MIME structure of the message.
    pub(crate) fn structure(&mut self) -> io::Result<Arc<Structure>> {
        if let Some(structure) = &self.structure {
            return Ok(Arc::clone(structure));
        }
        let mut scanner = Scanner::new();
        let size = self.source.size();
        let mut reader = RangeReader::new(&mut self.source, 0..size);
        while let Some(chunk) = reader.next_chunk()? {
            scanner.push(chunk);
        }
        let structure = Arc::new(scanner.finish());
        self.structure = Some(Arc::clone(&structure));
        Ok(structure)
    }

    /// The header fields of a part; the first part is the message itself.
    pub(crate) fn fields_of(&mut self, place: usize, part: &Part) -> io::Result<Vec<HeaderField>> {
        if place == 0 {
            return Ok(self.fields.clone());
        }
        let section = read_range(&mut self.source, part.header.clone(), HEADER_SECTION_BYTES_MAX)?;
        Ok(HeaderField::all(&section))
    }

    /// Whether a blank line ends the header section.
    pub(crate) fn has_body(&self) -> bool {
        self.has_body
    }

    /// Where bodies are read.
    pub(crate) fn source(&mut self) -> &mut dyn ReadAt {
        &mut self.source
    }
}

/// Octets of a header section without its blank line.
pub(super) fn section_length(octets: &[u8]) -> usize {
    fields(octets).map(|field| field.whole.len()).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_raw_field_is_compared_in_the_charset_of_the_message_and_keeps_its_octets() {
        let all = HeaderField::all(b"Subject: \xc4\xe0\r\nContent-Type: text/plain; charset=windows-1251\r\n\r\n");
        assert_eq!((all[0].text().as_str(), all[0].raw()), ("Да", &b" \xc4\xe0\r\n"[..]));
    }
}
