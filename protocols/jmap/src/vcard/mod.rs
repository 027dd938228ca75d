//! vCard files (RFC 6350, and RFC 2426 before it) and cards in JSContact's form (RFC 9553). `calcard` converts a card as RFC 9555
//! says. It reads foreign files, so its input is bounded here, and a panic costs one card.

mod date;
mod derive;
mod facts;
mod file;
mod patch;
mod properties;
mod resource;
mod table;
mod tidy;
pub mod version;
mod zone;

pub(crate) use derive::derive;
pub(crate) use facts::name_of;
pub(crate) use patch::{generate, patch};
pub use resource::as_resources;
pub(crate) use resource::{uid, valid};
pub use tidy::uuid;

use crate::limits::contacts::{
    CSV_COLUMNS_MAX, REPORTED_NAME_CHARACTERS_MAX, REPORTED_PROPERTIES_MAX, VCARD_BYTES_MAX, VCARD_PROPERTIES_MAX,
};
use calcard::jscontact::JSContact;
use calcard::vcard::{VCard, VCardEntry, VCardKind, VCardParameterName, VCardProperty, VCardValue, VCardVersion};
use encoding_rs::Encoding;
use model::limits::OBJECT_BYTES_MAX;
use properties::CodePages;
use protocols_base::text::western;
use serde_json::{Map, Value};
use std::panic::{AssertUnwindSafe, catch_unwind};

type Card = Map<String, Value>;

/// Why a card cannot be imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unreadable {
    /// It has no `END:VCARD`.
    #[error("the card has no END line")]
    NoEnd,
    /// It is beyond a bound.
    #[error(
        "the card is too large (limits: {} bytes stored, {} bytes and {} lines in the file)",
        OBJECT_BYTES_MAX,
        VCARD_BYTES_MAX,
        VCARD_PROPERTIES_MAX
    )]
    TooLarge,
    /// It says nothing of anybody.
    #[error("the card has no name, address or number")]
    Empty,
    /// The parser failed.
    #[error("the card cannot be read")]
    Broken,
    /// A row of a CSV file does not fit its header.
    #[error("the row has more fields than the header, or a quote is not closed")]
    BadRow,
    /// Stands for all rows of a CSV file.
    #[error("the table has more than {} columns", CSV_COLUMNS_MAX)]
    TooWide,
    /// Only one contact can have its `UID`.
    #[error("a different card in the file has the same UID")]
    SameUid,
}

/// A card of a vCard file, or a row of a CSV file.
#[derive(Debug)]
pub struct Entry {
    /// In JSContact's form.
    pub card: Result<Map<String, Value>, Unreadable>,
    /// As CardDAV serves it; `None` for a row, or where `card` is all that can be kept.
    pub resource: Option<Vec<u8>>,
    /// For the report.
    pub remarks: Remarks,
}

/// What the report of an import says about a card. Texts come from the file.
#[derive(Debug, Default)]
pub struct Remarks {
    /// The contact's name; may be empty.
    pub name: String,
    /// Its properties that are invalid or too large.
    pub dropped: Vec<String>,
    /// Its columns that became lines of its note.
    pub noted_columns: Vec<String>,
    /// What it was read as, if some of it is neither UTF-8 nor in a declared character set.
    pub code_page: Option<&'static str>,
}

impl Remarks {
    fn set_name(&mut self, name: &str) {
        self.name = shortened(name);
    }

    pub(crate) fn drop_property(&mut self, name: &str) {
        let name = shortened(name);
        if !name.is_empty() && !self.dropped.contains(&name) && self.dropped.len() < REPORTED_PROPERTIES_MAX {
            self.dropped.push(name);
        }
    }
}

fn shortened(name: &str) -> String {
    name.chars().take(REPORTED_NAME_CHARACTERS_MAX).collect()
}

/// Without the name in `Ann <ann@example.org>`, and without `mailto:`.
fn bare_address(text: &str) -> &str {
    let inside = text.trim().rsplit_once('<').map(|(_, inside)| inside.strip_suffix('>').unwrap_or(inside));
    let address = inside.filter(|inside| inside.contains('@') && !inside.contains('>')).unwrap_or(text).trim();
    match address.split_once(':') {
        Some((scheme, rest)) if scheme.eq_ignore_ascii_case("mailto") || scheme.eq_ignore_ascii_case("smtp") => rest,
        _ => address,
    }
}

impl Unreadable {
    /// A word for programs.
    pub fn code(self) -> &'static str {
        match self {
            Unreadable::NoEnd => "noEnd",
            Unreadable::TooLarge => "tooLarge",
            Unreadable::Empty => "empty",
            Unreadable::Broken => "broken",
            Unreadable::BadRow => "badRow",
            Unreadable::TooWide => "tooWide",
            Unreadable::SameUid => "sameUid",
        }
    }
}

/// The contacts of a vCard or CSV file in order. Each is converted when it is asked for.
pub fn read(file: &[u8]) -> Box<dyn ExactSizeIterator<Item = Entry> + Send> {
    read_as(file, None)
}

/// As [`read`], with the encoding of text that is not UTF-8 and declares none. It must be compatible with ASCII.
pub fn read_as(file: &[u8], encoding: Option<&'static Encoding>) -> Box<dyn ExactSizeIterator<Item = Entry> + Send> {
    let file = file::normalize(file);
    let cards = file::cut(&file);
    // A note in a table may quote a card.
    let begun = cards.iter().find(|(_, fault)| *fault != Some(Unreadable::Broken));
    let above_cards = begun.map_or(file.len(), |(range, _)| range.start);
    let code_page = encoding.unwrap_or_else(|| table::code_page(&file));
    if let Some(header) = table::Header::find(&file[..above_cards], code_page) {
        return Box::new(table::read(file, header));
    }
    if cards.is_empty() && table::is_too_wide(&file) {
        let entry = Entry { card: Err(Unreadable::TooWide), resource: None, remarks: Remarks::default() };
        return Box::new(std::iter::once(entry));
    }
    if cards.is_empty()
        && let Some(header) = table::Header::above_addresses(&file, code_page)
    {
        return Box::new(table::read(file, header));
    }

    let code_pages = CodePages::of(cards.iter().map(|(range, _)| &file[range.clone()]), encoding);
    Box::new(cards.into_iter().map(move |(range, fault)| {
        let (bytes, mut remarks) = (&file[range], Remarks::default());
        let card = parse(bytes, code_pages, &mut remarks);
        let card = fault.map_or(card, Err);
        let resource = card.as_ref().ok().and_then(|card| resource::of(bytes, code_pages, card));
        Entry { card, resource, remarks }
    }))
}

fn parse(bytes: &[u8], code_pages: CodePages, remarks: &mut Remarks) -> Result<Map<String, Value>, Unreadable> {
    let is_property = |line: &&[u8]| !matches!(line, [b' ' | b'\t', ..]) && line.contains(&b':');
    let properties = bytes.split(|octet| *octet == b'\n').filter(is_property).count();
    if bytes.len() > VCARD_BYTES_MAX || properties > VCARD_PROPERTIES_MAX {
        return Err(Unreadable::TooLarge);
    }
    let text = &tidy::text(&properties::rewrite(bytes, code_pages, remarks));
    if text.lines().count() > VCARD_PROPERTIES_MAX {
        return Err(Unreadable::TooLarge);
    }
    let card = into_jscontact(text).ok_or(Unreadable::Broken)?;
    // A `uid` comes from the text as written, so that it does not change when the rewriting does.
    tidy::imported(card, &tidy::text(&western(bytes)), remarks)
}

fn into_jscontact(text: &str) -> Option<Card> {
    let converted = caught(|| {
        let card: JSContact<'_, String, String> = VCard::parse(text).ok()?.into_jscontact();
        serde_json::to_value(&card).ok()
    });
    match converted {
        Some(Value::Object(card)) => Some(card),
        _ => None,
    }
}

/// A card as vCard 3.0, which all programs read, or as 4.0, which loses nothing; `None` when it cannot be converted.
pub fn write(card: &Map<String, Value>, is_version_4: bool) -> Option<String> {
    render(card, is_version_4, |property| {
        if !is_version_4 {
            property.params.retain(|it| !matches!(it.name, VCardParameterName::PropId));
            reduce(property);
        }
    })
}

fn render(card: &Card, is_version_4: bool, adjust: impl Fn(&mut VCardEntry)) -> Option<String> {
    let version = if is_version_4 { VCardVersion::V4_0 } else { VCardVersion::V3_0 };
    let json = zone::hide(without_controls(Value::Object(card.clone()))).to_string();
    caught(|| {
        let mut card = JSContact::<String, String>::parse(&json).ok()?.into_vcard()?;
        card.entries.iter_mut().for_each(zone::reveal);
        card.entries.iter_mut().for_each(adjust);
        let mut text = String::new();
        card.write_to(&mut text, version).ok()?;
        // A URI has no escapes (RFC 6350 section 6.2.4).
        Some(text.replace(";base64\\,", ";base64,"))
    })
}

/// A vCard has no control characters but tabs, and an escape only for LF (RFC 6350 sections 3.3 and 3.4).
fn without_controls(value: Value) -> Value {
    let clean = |text: &str| {
        let mut text = text.replace("\r\n", "\n").replace('\r', "\n");
        text.retain(|character| !character.is_ascii_control() || matches!(character, '\t' | '\n'));
        text
    };
    match value {
        Value::String(text) => clean(&text).into(),
        Value::Array(items) => items.into_iter().map(without_controls).collect(),
        Value::Object(members) => {
            Value::Object(members.into_iter().map(|(name, value)| (clean(&name), without_controls(value))).collect())
        }
        other => other,
    }
}

/// Takes away what newer documents have added to a property, and programs of vCard 3.0 stumble over.
fn reduce(property: &mut VCardEntry) {
    property.params.retain(|it| !matches!(it.name, VCardParameterName::Jscomps));
    match property.name {
        // RFC 2426 sections 3.1.2 and 3.2.1.
        VCardProperty::N => property.values.truncate(5),
        VCardProperty::Adr => property.values.truncate(7),
        // Version 3.0 has no groups, so programs use Apple's properties.
        VCardProperty::Kind if matches!(property.values[..], [VCardValue::Kind(VCardKind::Group)]) => {
            property.name = VCardProperty::Other(version::APPLE_KIND.to_owned());
            property.values = vec![VCardValue::Text("group".to_owned())];
        }
        VCardProperty::Member => {
            property.name = VCardProperty::Other(version::APPLE_MEMBER.to_owned());
            if let [VCardValue::Text(uid)] = &mut property.values[..]
                && !uid.contains(':')
            {
                uid.insert_str(0, "urn:uuid:");
            }
        }
        // Programs read a birthday without a year in the form of vCard 4.0.
        VCardProperty::Bday => {
            if let [VCardValue::PartialDateTime(date)] = &property.values[..]
                && let (None, Some(month), Some(day)) = (date.year, date.month, date.day)
            {
                property.values = vec![VCardValue::Text(format!("--{month:02}{day:02}"))];
            }
        }
        _ => {}
    }
}

/// Nothing of it is used after a panic.
fn caught<T>(convert: impl FnOnce() -> Option<T>) -> Option<T> {
    catch_unwind(AssertUnwindSafe(convert)).ok().flatten()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panic_of_the_converter_costs_one_card() {
        assert_eq!(caught(|| -> Option<()> { panic!("a card that the converter did not expect") }), None);
    }
}
