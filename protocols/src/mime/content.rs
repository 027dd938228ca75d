//! The text of a part as a stream: its octets by ranges, through transfer decoding and charset, piece by piece.
//! Shared by search and preview; holds one chunk at a time.

use std::io;
use std::ops::ControlFlow;

use super::charset::CharsetDecoder;
use super::read_at::{RangeReader, ReadAt};
use super::structure::Part;
use super::transfer::{Decoder, TransferEncoding};

/// The text of a part, or its beginning.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PartText {
    /// Line ends are single line feeds.
    pub text: String,
    /// There is more.
    pub is_cut: bool,
    /// Something could not be decoded.
    pub has_errors: bool,
}

/// Reads the text of a part, `bytes_max` of it at most.
///
/// # Errors
/// The reader's.
pub fn part_text(part: &Part, source: &mut dyn ReadAt, bytes_max: usize) -> io::Result<PartText> {
    let (mut found, mut is_after_cr) = (PartText::default(), false);
    visit_text(part, source, |piece| {
        for character in piece.chars() {
            // A carriage return alone ends a line too, as old Macs write it.
            if is_after_cr && !matches!(character, '\r' | '\n') {
                found.text.push('\n');
            }
            is_after_cr = character == '\r';
            found.text.extend((!is_after_cr).then_some(character));
        }
        if found.text.len() > bytes_max { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    })?;
    found.is_cut = found.text.len() > bytes_max;
    if found.is_cut {
        found.text.truncate(found.text.floor_char_boundary(bytes_max));
        // RFC 8621 section 4.2: not within a tag.
        let tag = found.text.rfind('<').filter(|start| &*part.subtype == "html" && !found.text[*start..].contains('>'));
        tag.into_iter().for_each(|start| found.text.truncate(start));
    }
    found.has_errors = part.transfer_encoding() == TransferEncoding::Unknown || found.text.contains('\u{fffd}');
    Ok(found)
}

/// Feeds the decoded text of a part to `visit` until it breaks. A part in an unknown transfer encoding is taken as
/// it stands: what is readable in it is found.
pub(super) fn visit_text(
    part: &Part,
    source: &mut dyn ReadAt,
    mut visit: impl FnMut(&str) -> ControlFlow<()>,
) -> io::Result<()> {
    // What is not encoded is not copied.
    let mut transfer = match part.transfer_encoding() {
        TransferEncoding::Identity => None,
        encoding => Decoder::new(encoding).ok(),
    };
    let mut charset = CharsetDecoder::new(part.charset().as_deref());
    let mut reader = RangeReader::new(source, part.body.clone());
    let mut content = Vec::new();
    let mut text = String::new();
    loop {
        content.clear();
        text.clear();
        let chunk = reader.next_chunk()?;
        let is_last = chunk.is_none();
        match (chunk, &mut transfer) {
            (Some(chunk), Some(transfer)) => transfer.push(chunk, &mut content),
            (None, Some(transfer)) => transfer.finish(&mut content),
            (chunk, None) => charset.push(chunk.unwrap_or_default(), is_last, &mut text),
        }
        if transfer.is_some() {
            charset.push(&content, is_last, &mut text);
        }
        if visit(&text).is_break() || is_last {
            return Ok(());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mime::testing::structure_of;

    #[test]
    fn every_kind_of_line_end_is_one_line_feed() {
        let message = "\r\none\r\ntwo\rthree\nfour\r\r\nfive";
        let text = part_text(&structure_of(message).parts[0], &mut message.as_bytes(), 100).unwrap().text;
        assert_eq!(text, "one\ntwo\nthree\nfour\nfive");
    }
}
