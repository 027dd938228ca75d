//! `hasAttachment` (RFC 8621 section 4.1.4): whether a message has any part beside its texts and the images that its HTML shows.
//! Disposition and Content-ID do not decide that: programs mark PDFs and photos as `inline`, and give ids to all parts.

use super::body::Shown;
use protocols_base::limits::mime::SEARCHED_BYTES_MAX;
use protocols_base::mime::{Part, ReadAt, Structure, part_text};
use std::collections::BTreeSet;
use std::io;

/// Reads HTML from `source` only when all candidates are images with a Content-ID.
pub fn has_attachment(structure: &Structure, source: &mut dyn ReadAt) -> io::Result<bool> {
    let shown = Shown::of(structure);
    let find = |index: &u32| structure.part(*index);
    let between_texts = shown.text.iter().chain(&shown.html).filter_map(find).filter(|part| !part.is_text());
    let mut unseen = BTreeSet::new();
    for part in shown.attachments.iter().filter_map(find).chain(between_texts) {
        // The HTML shows one part under an id, and a part may be in several lists.
        let Some(id) = image_id(part) else { return Ok(true) };
        unseen.insert((id, part.body.start));
    }
    let count = unseen.len();
    let mut unseen: BTreeSet<String> = unseen.into_iter().map(|(id, _)| id).collect();
    if unseen.len() < count {
        return Ok(true);
    }
    let mut bytes_left = SEARCHED_BYTES_MAX;
    for part in shown.html.iter().filter_map(find).filter(|part| part.is_text() && &*part.subtype == "html") {
        if unseen.is_empty() || bytes_left == 0 {
            break;
        }
        let html = part_text(part, source, bytes_left)?.text;
        bytes_left = bytes_left.saturating_sub(html.len());
        for id in references(&html) {
            unseen.remove(id);
            unseen.remove(&percent_decoded(&id.replace("&amp;", "&")));
        }
    }
    Ok(!unseen.is_empty())
}

/// The Content-ID of an image of a type that browsers show.
fn image_id(part: &Part) -> Option<String> {
    let is_image = &*part.media_type == "image"
        && matches!(&*part.subtype, "png" | "jpeg" | "jpg" | "pjpeg" | "gif" | "webp" | "avif");
    let id = part.content_id.as_ref().filter(|_| is_image)?;
    Some(id.decoded().trim().trim_matches(['<', '>']).to_owned())
}

/// The ids of `cid:` URLs (RFC 2392) in `src` and `background` attributes and in CSS. A link to a part does not show it.
fn references(html: &str) -> impl Iterator<Item = &str> {
    let ends_with = |text: &str, end: &str| {
        let start = text.len().checked_sub(end.len());
        start.and_then(|start| text.get(start..)).is_some_and(|last| last.eq_ignore_ascii_case(end))
    };
    html.match_indices(':').filter_map(move |(colon, _)| {
        let (before, behind) = (html.get(..colon)?, html.get(colon + 1..)?);
        let before = before.get(..colon.checked_sub(3)?).filter(|_| ends_with(before, "cid"))?;
        let name = before.trim_end_matches(|c: char| c.is_whitespace() || "\"'=".contains(c));
        let is_loaded = ["src", "background", "url("].iter().any(|known| ends_with(name, known));
        // No id is longer than a line (RFC 5322 section 2.1.1).
        let behind = behind.get(..behind.floor_char_boundary(998)).filter(|_| is_loaded)?;
        match before.chars().next_back() {
            Some(quote @ ('"' | '\'')) => behind.split(quote).next(),
            _ => behind.split(|c: char| c.is_whitespace() || ">)".contains(c)).next(),
        }
    })
}

fn percent_decoded(id: &str) -> String {
    let mut pieces = id.split('%');
    let mut octets = pieces.next().unwrap_or_default().as_bytes().to_vec();
    for piece in pieces {
        match piece.split_at_checked(2).and_then(|(digits, rest)| Some((u8::from_str_radix(digits, 16).ok()?, rest))) {
            Some((octet, rest)) => octets.extend([octet].into_iter().chain(rest.bytes())),
            None => octets.extend("%".bytes().chain(piece.bytes())),
        }
    }
    String::from_utf8_lossy(&octets).into_owned()
}
