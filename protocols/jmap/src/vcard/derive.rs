//! The JSContact of a stored vCard: what fits into an object. It is also what [`super::patch`] compares an edit with,
//! so a release that derives more from the same bytes would take that for deleted in cards that were derived before.

use super::properties::CodePages;
use super::{Card, Remarks, into_jscontact, properties, tidy, version};
use crate::limits::contacts::{DERIVED_BYTES_MAX, DERIVED_LINES_MAX, PICTURE_BYTES_MAX, SHORT_LINE_BYTES_MAX};
use protocols_ical::content::{Component, Property};

/// The start of an item's key that names its line, such as `L7`.
const LINE_KEY: char = 'L';

/// See the module.
pub struct Derived {
    /// Its `uid` means nothing.
    pub card: Card,
    /// Lines were left out that another edit may make room for.
    pub is_partial: bool,
    /// The positions of the properties that it was made of, ascending.
    pub(super) lines: Vec<usize>,
}

/// Leaves out the largest lines until the rest can be converted and stored.
pub fn derive(vcard: &Component) -> Derived {
    let sized = |(at, line): (usize, &Property)| {
        let size = line.written().len();
        let is_needed = matches!(line.name(), "UID" | "FN" | "N" | "KIND" | version::APPLE_KIND);
        (!is_needed || size > SHORT_LINE_BYTES_MAX, size, at)
    };
    let mut sizes = Vec::from_iter(vcard.properties.iter().enumerate().filter(|(_, line)| is_shown(line)).map(sized));
    sizes.sort_unstable();
    let (count, mut room) = (sizes.len(), DERIVED_BYTES_MAX);
    loop {
        let (mut lines, mut used) = (Vec::new(), 0_usize);
        for (_, size, at) in sizes.iter().take(DERIVED_LINES_MAX) {
            if used + size > room {
                break;
            }
            used += size;
            lines.push(*at);
        }
        lines.sort_unstable();
        let fits = |card: &Card| serde_json::to_vec(card).is_ok_and(|text| text.len() <= DERIVED_BYTES_MAX);
        let card = convert(vcard, &lines, false).filter(fits);
        if card.is_some() || lines.is_empty() {
            return Derived { card: card.unwrap_or_default(), is_partial: lines.len() < count, lines };
        }
        room = used / 4 * 3;
    }
}

/// `JSPROP` could overrule any other line, and an edit of that line would not last.
fn is_shown(line: &Property) -> bool {
    match line.name() {
        "VERSION" | "JSPROP" => false,
        "PHOTO" | "LOGO" | "SOUND" => line.value().len() <= PICTURE_BYTES_MAX,
        _ => true,
    }
}

/// The card of some lines. With `names_lines`, [`line_of`] understands the keys of its items.
pub(super) fn convert(vcard: &Component, lines: &[usize], names_lines: bool) -> Option<Card> {
    let mut shown = Component::new("VCARD");
    shown.set(Property::new("VERSION", if version::is_4(vcard) { "4.0" } else { "3.0" }));
    for at in lines {
        let line = vcard.properties.get(*at)?.clone();
        shown.properties.push(if names_lines { line.with("PROP-ID", &format!("{LINE_KEY}{at}")) } else { line });
    }
    let mut remarks = Remarks::default();
    let card = into_jscontact(&tidy::text(&properties::rewrite(&shown.write(), CodePages::default(), &mut remarks)))?;
    Some(tidy::tidied(card, "", &mut remarks))
}

/// The converter numbers further items of one line, as in `L7-2`.
pub(super) fn line_of(key: &str) -> Option<usize> {
    key.strip_prefix(LINE_KEY)?.split('-').next()?.parse().ok()
}
