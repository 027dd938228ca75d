//! vCard files (RFC 6350, and RFC 2426 before it) and cards in JSContact's form (RFC 9553). `calcard` converts a card as RFC 9555
//! says. It reads foreign files, so its input is bounded here, and a panic costs one card.

mod file;
mod tidy;

pub use tidy::uuid;

use crate::limits::contacts::{VCARD_BYTES_MAX, VCARD_PROPERTIES_MAX};
use calcard::jscontact::JSContact;
use calcard::vcard::{VCard, VCardEntry, VCardParameterName, VCardProperty, VCardValue, VCardVersion};
use serde_json::{Map, Value};
use std::panic::{AssertUnwindSafe, catch_unwind};

/// Why a card cannot be imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unreadable {
    /// It has no `END:VCARD`.
    #[error("the card has no END line")]
    NoEnd,
    /// It is beyond a bound.
    #[error("the card is too large")]
    TooLarge,
    /// It says nothing of anybody.
    #[error("the card has no name, address or number")]
    Empty,
    /// The parser failed.
    #[error("the card cannot be read")]
    Broken,
}

impl Unreadable {
    /// A word for programs.
    pub fn code(self) -> &'static str {
        match self {
            Unreadable::NoEnd => "noEnd",
            Unreadable::TooLarge => "tooLarge",
            Unreadable::Empty => "empty",
            Unreadable::Broken => "broken",
        }
    }
}

/// The cards of a file in order. Each is read when it is asked for.
pub fn read(file: &[u8]) -> impl ExactSizeIterator<Item = Result<Map<String, Value>, Unreadable>> + use<> {
    let text = file::decode(file).into_owned();
    file::cut(&text).into_iter().map(move |range| parse(text.get(range?).unwrap_or_default()))
}

fn parse(text: &str) -> Result<Map<String, Value>, Unreadable> {
    let properties = text.lines().filter(|line| !line.starts_with([' ', '\t'])).count();
    if text.len() > VCARD_BYTES_MAX || properties > VCARD_PROPERTIES_MAX {
        return Err(Unreadable::TooLarge);
    }
    let text = &tidy::text(text);
    let converted = caught(|| {
        let card: JSContact<'_, String, String> = VCard::parse(text).ok()?.into_jscontact();
        serde_json::to_value(&card).ok()
    });
    match converted {
        Some(Value::Object(card)) => tidy::imported(card, text),
        _ => Err(Unreadable::Broken),
    }
}

/// A card as vCard 3.0, which all programs read, or as 4.0, which loses nothing; `None` when it cannot be converted.
pub fn write(card: &Map<String, Value>, is_version_4: bool) -> Option<String> {
    let version = if is_version_4 { VCardVersion::V4_0 } else { VCardVersion::V3_0 };
    let json = Value::Object(card.clone()).to_string();
    caught(|| {
        let mut card = JSContact::<String, String>::parse(&json).ok()?.into_vcard()?;
        if !is_version_4 {
            card.entries.iter_mut().for_each(reduce);
        }
        let mut text = String::new();
        card.write_to(&mut text, version).ok()?;
        // A URI has no escapes (RFC 6350 section 6.2.4).
        Some(text.replace(";base64\\,", ";base64,"))
    })
}

/// Takes away what newer documents have added to a property, and programs of vCard 3.0 stumble over.
fn reduce(property: &mut VCardEntry) {
    property.params.retain(|it| !matches!(it.name, VCardParameterName::PropId | VCardParameterName::Jscomps));
    match property.name {
        // RFC 2426 sections 3.1.2 and 3.2.1.
        VCardProperty::N => property.values.truncate(5),
        VCardProperty::Adr => property.values.truncate(7),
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
