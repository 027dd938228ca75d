//! Shows a message as plain MIME: opaque S/MIME signatures and winmail.dat are replaced by what they contain. The
//! result is a [`View`]; the stored message does not change. A container that is not read completely stays (I17).

pub(crate) mod cms;
mod cursor;
mod entity;
mod tnef;
mod view;

pub use view::{Reader, View};

use crate::limits::parts::{CONTAINERS_MAX, SIGNATURE_LAYERS_MAX};
use cursor::{Cursor, unless_malformed};
use entity::Boundaries;
use protocols_base::limits::mime::{HEADER_SECTION_BYTES_MAX, SENT_LINE_BYTES_MAX};
use protocols_base::mime::{Part, ReadAt, Structure, fields, part_text};
use std::io;
use std::ops::Range;

/// The message with its containers unpacked; attached messages stay as they are. `seed` makes the new boundaries, and
/// must be something that the message cannot contain, such as its hash.
///
/// # Errors
/// Only those of `body`.
pub fn unpack(message: View, body: &mut dyn ReadAt, seed: &[u8]) -> io::Result<View> {
    let structure = message.digest(body)?.structure;
    let boundaries = Boundaries::new(seed, message.length());
    let mut unpacker = Unpacker { message, structure, body, boundaries };
    for _ in 0..SIGNATURE_LAYERS_MAX {
        if unpacker.replace(cms::is_smime, Unpacker::signed)? {
            unpacker.structure = unpacker.message.digest(unpacker.body)?.structure;
        }
    }
    unpacker.replace(tnef::is_tnef, Unpacker::tnef)?;
    Ok(unpacker.message)
}

/// The parts of a message with their indexes, in order, without those inside attached messages.
pub(crate) fn own_parts(structure: &Structure) -> impl Iterator<Item = (u32, &Part)> {
    let mut waiting = vec![0];
    std::iter::from_fn(move || {
        let index = waiting.pop()?;
        let part = structure.part(index)?;
        waiting.extend(part.children.iter().rev().filter(|_| part.is_multipart()));
        Some((index, part))
    })
}

/// A range of the message, and the MIME entity that takes its place.
type Replacement = Option<(Range<u64>, View)>;

struct Unpacker<'a> {
    message: View,
    structure: Structure,
    body: &'a mut dyn ReadAt,
    boundaries: Boundaries,
}

impl Unpacker<'_> {
    /// Returns whether the message has changed.
    fn replace(
        &mut self,
        is_container: fn(&Part) -> bool,
        open: fn(&mut Self, u32, &Part, View) -> io::Result<Replacement>,
    ) -> io::Result<bool> {
        let containers = own_parts(&self.structure).filter(|(_, part)| !part.is_multipart() && is_container(part));
        let containers: Vec<_> = containers.take(CONTAINERS_MAX).map(|(index, part)| (index, part.clone())).collect();
        let (mut pieces, mut end) = (Vec::new(), 0);
        for (index, part) in containers {
            let content = self.message.slice(part.body.clone()).decoded(self.body, part.transfer_encoding())?;
            let Some((range, entity)) = open(self, index, &part, content)? else { continue };
            let before = if index == 0 { self.message_fields()? } else { self.message.slice(end..range.start) };
            pieces.extend([before, entity]);
            end = range.end;
        }
        if pieces.is_empty() {
            return Ok(false);
        }
        pieces.push(self.message.slice(end..u64::MAX));
        self.message = View::join(pieces);
        Ok(true)
    }

    fn header(&mut self) -> io::Result<Vec<u8>> {
        let range = self.structure.root().map_or(0..0, |root| root.header.clone());
        self.message.slice(range).head(self.body, HEADER_SECTION_BYTES_MAX)
    }

    /// The fields that do not describe the content.
    fn message_fields(&mut self) -> io::Result<View> {
        let header = self.header()?;
        let kept = fields(&header).filter(|field| !field.name.to_ascii_lowercase().starts_with(b"content-"));
        let whole = kept.map(|field| field.whole).filter(|field| field.ends_with(b"\n"));
        Ok(View::bytes(whole.collect::<Vec<_>>().concat()))
    }

    /// A `multipart/signed` with the content alone, so that the structure still shows what was signed.
    fn signed(&mut self, _index: u32, part: &Part, rest: View) -> io::Result<Replacement> {
        let content = cms::signed_content(&mut Cursor { rest, body: self.body });
        let Some(mut content) = unless_malformed(content)? else { return Ok(None) };
        // Scripts pass a bare text to `openssl smime -sign`; its first paragraph must not be taken for a header.
        let head = content.head(self.body, HEADER_SECTION_BYTES_MAX)?;
        if !fields(&head).any(|field| field.is("Content-Type") || field.is("Content-Transfer-Encoding")) {
            content = entity::text("plain", "utf-8", &content);
        }
        let entity = self.boundaries.multipart("signed; protocol=\"application/pkcs7-signature\"", vec![content]);
        Ok(Some((part.header.start..part.body.end, entity)))
    }

    fn tnef(&mut self, index: u32, part: &Part, content: View) -> io::Result<Replacement> {
        let rendering = self.plain_rendering(index)?;
        let start = rendering.as_ref().map_or(part.header.start, |range| range.start);
        let text = rendering.map(|range| self.message.slice(range));
        let entity = tnef::to_mime(&content, text, self.body, &mut self.boundaries)?;
        Ok(entity.map(|entity| (start..part.body.end, entity)))
    }

    /// The part in which Outlook repeats the text of the winmail.dat at `index`. Without the correlator the file may be
    /// from another message, and both texts are shown.
    fn plain_rendering(&mut self, index: u32) -> io::Result<Option<Range<u64>>> {
        let header = self.header()?;
        let is_own =
            fields(&header).any(|field| field.is("X-MS-TNEF-Correlator") && !field.value.trim_ascii().is_empty());
        let is_second = self.structure.parts.iter().any(|it| it.children.starts_with(&[index.wrapping_sub(1), index]));
        let is_plain = |part: &&Part| part.is_text() && &*part.subtype == "plain" && part.file_name().is_none();
        let before = self.structure.part(index.wrapping_sub(1)).filter(is_plain);
        let Some(part) = before.filter(|_| is_own && is_second) else { return Ok(None) };
        let start = part_text(part, &mut Reader(&self.message, self.body), SENT_LINE_BYTES_MAX)?;
        Ok((!start.text.trim().is_empty()).then_some(part.header.start..part.body.end))
    }
}
