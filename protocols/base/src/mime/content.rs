//! The text of a part as a stream: its octets by ranges, through transfer decoding and charset, piece by piece.
//! Shared by search and preview; holds one chunk at a time.

use std::io;
use std::ops::ControlFlow;

use memchr::memchr_iter;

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
    let is_mislabelled = visit_filtered(part, source, None, |piece, _| {
        push_lines(piece, &mut is_after_cr, &mut found.text);
        if found.text.len() > bytes_max { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    })?;
    found.is_cut = found.text.len() > bytes_max;
    if found.is_cut {
        found.text.truncate(found.text.floor_char_boundary(bytes_max));
        // RFC 8621 section 4.2: not within a tag.
        let tag = found.text.rfind('<').filter(|start| &*part.subtype == "html" && !found.text[*start..].contains('>'));
        tag.into_iter().for_each(|start| found.text.truncate(start));
    }
    found.has_errors =
        is_mislabelled || part.transfer_encoding() == TransferEncoding::Unknown || found.text.contains('\u{fffd}');
    Ok(found)
}

/// Appends a piece with single line feeds. `is_after_cr` carries a final carriage return over to the next piece.
fn push_lines(piece: &str, is_after_cr: &mut bool, into: &mut String) {
    into.reserve(piece.len());
    let mut start = 0;
    for end in memchr_iter(b'\r', piece.as_bytes()).chain([piece.len()]) {
        let line = &piece[start..end];
        // A carriage return alone ends a line too, as old Macs write it.
        if !line.is_empty() && std::mem::take(is_after_cr) && !line.starts_with('\n') {
            into.push('\n');
        }
        into.push_str(line);
        *is_after_cr |= end < piece.len();
        start = end + 1;
    }
}

/// Feeds the decoded text of a part to `visit` until it breaks. A part in an unknown transfer encoding is taken as
/// it stands: what is readable in it is found.
pub(super) fn visit_text(
    part: &Part,
    source: &mut dyn ReadAt,
    mut visit: impl FnMut(&str) -> ControlFlow<()>,
) -> io::Result<()> {
    visit_filtered(part, source, None, |text, _| visit(text)).map(drop)
}

/// Changes a chunk of content before its charset is decoded.
type Filter<'a> = &'a mut dyn FnMut(&mut Vec<u8>);

/// As [`visit_text`], each piece with whether it is the last. Returns whether what was read contradicts the label UTF-8.
pub(super) fn visit_filtered(
    part: &Part,
    source: &mut dyn ReadAt,
    mut filter: Option<Filter<'_>>,
    mut visit: impl FnMut(&str, bool) -> ControlFlow<()>,
) -> io::Result<bool> {
    // What is not encoded is not copied.
    let mut transfer = match part.transfer_encoding() {
        TransferEncoding::Identity if filter.is_none() => None,
        encoding => Decoder::new(encoding).ok(),
    };
    let new_decoder = if &*part.subtype == "html" { CharsetDecoder::for_html } else { CharsetDecoder::new };
    let mut charset = new_decoder(part.charset().as_deref());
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
            if let Some(filter) = &mut filter {
                filter(&mut content);
            }
            charset.push(&content, is_last, &mut text);
        }
        if visit(&text, is_last).is_break() || is_last {
            return Ok(charset.is_mislabelled());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mime::testing::structure_of;

    #[test]
    fn html_without_a_charset_is_read_by_its_meta_element() {
        let equiv = "<META http-equiv=Content-Type content=\"text/html; charset=windows-1251\">";
        for (kind, meta, octets, expected, has_errors) in [
            ("html", equiv, &b"\xc4\xe0"[..], "Да", false),
            ("html; charset=us-ascii", "<meta name=a><meta charset = 'koi8-r'/>", b"\xe4\xc1", "Да", false),
            ("html; charset=CHINESEBIG5", "<meta charset=big5>", b"\xa4\xa4", "中", false),
            ("html", "<meta charset=iso-2022-jp>", b"\x1b$BF|\x1b(B", "日", false),
            ("html", "<meta charset=utf-16>", b"\xe9", "é", false),
            ("html", equiv, "Да".as_bytes(), "Да", false),
            ("html; charset=koi8-r", equiv, b"\xe4\xc1", "Да", false),
            ("plain", equiv, b"\xc4\xe0", "Äà", false),
            ("plain; charset=utf-8", "", b"l\xe4ng", "läng", true),
        ] {
            let message = [format!("Content-Type: text/{kind}\r\n\r\n{meta}").as_bytes(), octets].concat();
            let found = part_text(&structure_of(&message).parts[0], &mut &message[..], 200).unwrap();
            assert_eq!((found.text, found.has_errors), (format!("{meta}{expected}"), has_errors), "{kind}");
        }
    }

    #[test]
    fn a_line_end_may_be_split_between_pieces() {
        let whole = "\ra\r\nb\r\rc\r\r\n\nd\r";
        for cut in 0..=whole.len() {
            let (mut text, mut is_after_cr) = (String::new(), false);
            for piece in [&whole[..cut], "", &whole[cut..]] {
                push_lines(piece, &mut is_after_cr, &mut text);
            }
            assert_eq!(text, "\na\nb\nc\n\nd", "{cut}");
        }
    }

    #[test]
    fn every_kind_of_line_end_is_one_line_feed() {
        let message = "\r\none\r\ntwo\rthree\nfour\r\r\nfive";
        let text = part_text(&structure_of(message).parts[0], &mut message.as_bytes(), 100).unwrap().text;
        assert_eq!(text, "one\ntwo\nthree\nfour\nfive");
    }
}
