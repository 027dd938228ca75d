//! Which octets `BODY[...]` names: mostly a range of the message. FETCH shows them, CATENATE copies them.

use super::{RenderError, Section, SectionText};
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::{FilterMode, ReadAt, SectionKind, Structure, filter_fields, read_range, section_range};
use std::ops::Range;

/// The octets of a section.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SectionContent {
    /// These of the message.
    Range(Range<u64>),
    /// Header fields that were chosen.
    Bytes(Vec<u8>),
}

/// The octets of a section, of which `partial` (offset, count) names some; `None`: there is no such part. The structure may be
/// left out for the whole message, of which `size_bytes` is the length.
///
/// # Errors
/// [`RenderError::MissingFact`] without a structure that is needed, otherwise the reader's.
pub fn section_content(
    section: &Section,
    partial: Option<(u64, u64)>,
    (size_bytes, structure): (u64, Option<&Structure>),
    body: &mut dyn ReadAt,
) -> Result<Option<SectionContent>, RenderError> {
    if section.is_whole_message() {
        return Ok(Some(SectionContent::Range(cut(0..size_bytes, partial))));
    }
    let kind = match section.text {
        SectionText::Whole => SectionKind::Whole,
        SectionText::Header | SectionText::Fields { .. } => SectionKind::Header,
        SectionText::Text => SectionKind::Text,
        SectionText::Mime => SectionKind::Mime,
    };
    let structure = structure.ok_or(RenderError::MissingFact)?;
    let Some(range) = section_range(structure, &section.path, kind) else { return Ok(None) };
    let SectionText::Fields { names, not } = &section.text else {
        return Ok(Some(SectionContent::Range(cut(range, partial))));
    };
    let header = read_range(body, range, HEADER_SECTION_BYTES_MAX)?;
    let mode = if *not { FilterMode::Drop } else { FilterMode::Keep };
    let fields = filter_fields(&header, names, mode);
    let cut = cut(0..fields.len() as u64, partial);
    let fields = fields.get(cut.start as usize..cut.end as usize).unwrap_or_default().to_vec();
    Ok(Some(SectionContent::Bytes(fields)))
}

/// The part of `range` that `<offset.count>` names; empty beyond the end (RFC 9051 section 6.4.5).
pub(super) fn cut(range: Range<u64>, partial: Option<(u64, u64)>) -> Range<u64> {
    let Some((offset, count)) = partial else { return range };
    let start = range.start.saturating_add(offset).min(range.end);
    let end = start.saturating_add(count).min(range.end);
    start..end
}
