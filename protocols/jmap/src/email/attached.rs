//! `hasAttachment` (RFC 8621 section 4.1.4): whether a message has any part beside its texts and the images that its HTML shows.
//! Disposition and Content-ID do not decide that: programs mark PDFs and photos as `inline`, and give ids to all parts.

use super::body::Shown;
use protocols_base::limits::mime::SEARCHED_BYTES_MAX;
use protocols_base::mime::{Part, ReadAt, RelatedParts, Structure, part_text};
use std::collections::BTreeSet;
use std::io;

/// Reads HTML from `source` only when all candidates are images with a Content-ID or Content-Location.
pub fn has_attachment(structure: &Structure, source: &mut dyn ReadAt) -> io::Result<bool> {
    let shown = Shown::of(structure);
    let find = |index: &u32| structure.part(*index);
    let between_texts = shown.text.iter().chain(&shown.html).filter_map(find).filter(|part| !part.is_text());
    let (mut unseen, mut images) = (BTreeSet::new(), RelatedParts::<u64>::default());
    for part in shown.attachments.iter().filter_map(find).chain(between_texts) {
        if !is_image(part) || part.content_id.is_none() && part.location.is_none() {
            return Ok(true);
        }
        let id = part.content_id.as_ref().map(|id| id.decoded().trim().trim_matches(['<', '>']).to_owned());
        let location = part.location.as_ref().map(|location| location.decoded());
        // A part may be in several lists.
        if unseen.insert(part.body.start) {
            images.add(part.body.start, id.as_deref(), location.as_deref());
        }
    }
    let mut bytes_left = SEARCHED_BYTES_MAX;
    for part in shown.html.iter().filter_map(find).filter(|part| part.is_text() && &*part.subtype == "html") {
        if unseen.is_empty() || bytes_left == 0 {
            break;
        }
        let html = part_text(part, source, bytes_left)?.text;
        bytes_left = bytes_left.saturating_sub(html.len());
        for url in references(&html) {
            if let Some(image) = images.find(url).or_else(|| images.find(&url.replace("&amp;", "&"))) {
                unseen.remove(image);
            }
        }
    }
    Ok(!unseen.is_empty())
}

/// Whether it is an image of a type that browsers show.
fn is_image(part: &Part) -> bool {
    &*part.media_type == "image" && matches!(&*part.subtype, "png" | "jpeg" | "jpg" | "pjpeg" | "gif" | "webp" | "avif")
}

/// The URLs in `src` and `background` attributes and in CSS, in one pass. A link to a part does not show it.
fn references(html: &str) -> impl Iterator<Item = &str> {
    let ends_with = |text: &str, end: &str| {
        let start = text.len().checked_sub(end.len());
        start.and_then(|start| text.get(start..)).is_some_and(|last| last.eq_ignore_ascii_case(end))
    };
    let mut rest = html;
    std::iter::from_fn(move || {
        loop {
            let (before, behind) = rest.split_once(['=', '('])?;
            rest = behind.trim_start();
            if !["src", "background", "url"].into_iter().any(|name| ends_with(before.trim_end(), name)) {
                continue;
            }
            let value = rest;
            let quoted = ["\"", "'", "&quot;"].into_iter().find_map(|quote| Some((value.strip_prefix(quote)?, quote)));
            let (url, behind) = match quoted {
                Some((value, quote)) => value.split_once(quote)?,
                None => value.split_once(|c: char| c.is_whitespace() || ">)".contains(c)).unwrap_or((value, "")),
            };
            rest = behind;
            return Some(url.trim());
        }
    })
}
