//! Header fields that are neither ASCII nor UTF-8: programs that do not encode them write them in the charset of the text.
//! In: a header section; out: the same with such fields in UTF-8, for parsers and decoders. The message is never changed.

use std::borrow::Cow;
use std::io;

use memchr::{memchr, memmem};

use super::charset;
use super::encoded_word::{Piece, pieces};
use super::header::fields;
use super::part_header::{DefaultType, describe};
use super::read_at::{ReadAt, read_range};
use super::structure::{Part, Structure};
use crate::limits::mime::HEADER_SECTION_BYTES_MAX;

/// The header section of a part in UTF-8, by its own charset or else by the first that the message declares.
///
/// # Errors
/// The reader's.
pub fn read_header(structure: &Structure, part: &Part, source: &mut dyn ReadAt) -> io::Result<Vec<u8>> {
    let header = read_range(source, part.header.clone(), HEADER_SECTION_BYTES_MAX)?;
    if !is_legacy(&header) {
        return Ok(header);
    }
    Ok(transcode(&header, first_charset([part].into_iter().chain(&structure.parts)).as_deref()))
}

/// A header section in UTF-8 when the rest of its message is not at hand: by the charset of its own Content-Type.
pub fn header_in_utf8(header: &[u8]) -> Cow<'_, [u8]> {
    if !fields(header).any(|field| is_legacy(field.whole)) {
        return Cow::Borrowed(header);
    }
    let (part, _) = describe(header, DefaultType::TextPlain);
    Cow::Owned(transcode(header, first_charset([&part]).as_deref()))
}

/// Whether there are octets that are not UTF-8, or escape sequences.
pub(super) fn is_legacy(header: &[u8]) -> bool {
    str::from_utf8(header).is_err() || memchr(0x1b, header).is_some()
}

/// The first charset of these parts that says something about octets above 127.
pub(super) fn first_charset<'a>(parts: impl IntoIterator<Item = &'a Part>) -> Option<Vec<u8>> {
    parts.into_iter().filter_map(Part::charset).find(|name| charset::is_known(name)).map(Cow::into_owned)
}

/// The fields of a section with those in UTF-8 that can be read in the charset. Others stay as they are.
pub(super) fn transcode(header: &[u8], name: Option<&[u8]>) -> Vec<u8> {
    let name = name.filter(|name| charset::is_legacy_8bit(name));
    let mut section = Vec::with_capacity(header.len());
    for field in fields(header) {
        let has = |text: &[u8]| memmem::find(field.value, text).is_some();
        let name = if has(b"\x1b$B") || has(b"\x1b$@") {
            // Says itself what it is.
            Some(&b"iso-2022-jp"[..])
        } else {
            // A parameter of RFC 2231 names its own charset.
            let has_own = (field.is("Content-Type") || field.is("Content-Disposition")) && has(b"*=");
            name.filter(|_| !has_own && str::from_utf8(field.value).is_err())
        };
        section.extend_from_slice(&field.whole[..field.whole.len() - field.value.len()]);
        let decoded = name.and_then(|name| decode(field.value, name));
        section.extend_from_slice(decoded.as_deref().unwrap_or(field.value));
    }
    section
}

/// A value in UTF-8, its encoded words as they are; `None` when too much of it has no meaning in this charset.
fn decode(value: &[u8], name: &[u8]) -> Option<Vec<u8>> {
    // A character that is cut short must not take the line break along.
    let (text, line_break) = value.split_at(value.trim_ascii_end().len());
    let (mut decoded, mut characters, mut errors) = (Vec::new(), 0, 0);
    for piece in pieces(text) {
        match piece {
            Piece::Word(_, whole) => decoded.extend_from_slice(whole),
            Piece::Plain(plain) => {
                let plain = charset::decode(Some(name), plain);
                characters += plain.chars().filter(|character| !character.is_ascii()).count();
                errors += plain.matches(char::REPLACEMENT_CHARACTER).count();
                decoded.extend_from_slice(plain.as_bytes());
            }
        }
    }
    decoded.extend_from_slice(line_break);
    (2 * errors < characters).then_some(decoded)
}
