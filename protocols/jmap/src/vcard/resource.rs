//! The cards of an imported file as address book resources (RFC 6352 section 5.1): vCard 3.0 or 4.0 in UTF-8, with a
//! UID.

use super::properties::CodePages;
use super::{Card, Entry, Remarks, Unreadable, facts, patch, properties, read, version};
use protocols_ical::content::{Component, Property};
use protocols_ical::limits::ical::RESOURCE_BYTES_MAX;
use serde_json::Value;

/// The contacts of a vCard or CSV file. A valid card keeps its bytes, and one without a UID gets the same each time.
pub fn as_resources(file: &[u8]) -> Vec<Result<Vec<u8>, (Remarks, Unreadable)>> {
    let resource = |Entry { card, resource, remarks }: Entry| match card {
        Ok(card) => Ok(resource.unwrap_or_else(|| patch::generate(&card, uid_of_card(&card)).write())),
        Err(error) => Err((remarks, error)),
    };
    read(file).map(resource).collect()
}

/// Of one card of a file, which has become `card`; `None` when it has lines that cannot be repaired.
pub(super) fn of(bytes: &[u8], code_pages: CodePages, card: &Card) -> Option<Vec<u8>> {
    let mut vcard = match valid(bytes) {
        // The card was cut before its last line break.
        Some(vcard) if uid(&vcard).is_some() => {
            let line_break = if bytes.contains(&b'\r') { "\r\n" } else { "\n" };
            let whole = [bytes.trim_ascii(), line_break.as_bytes()].concat();
            return (whole.len() <= RESOURCE_BYTES_MAX).then_some(whole);
        }
        Some(vcard) => vcard,
        None => repaired(bytes, code_pages, card)?,
    };
    if uid(&vcard).is_none() {
        vcard.set(Property::text("UID", uid_of_card(card)));
    }
    Some(vcard.write()).filter(|whole| whole.len() <= RESOURCE_BYTES_MAX)
}

/// The tree of a card that CardDAV can serve as it is, once it has a UID.
pub(crate) fn valid(bytes: &[u8]) -> Option<Component> {
    let is_legacy = |(name, value): (&str, &str)| match name {
        "CHARSET" => !value.eq_ignore_ascii_case("utf-8"),
        "ENCODING" => value.eq_ignore_ascii_case("quoted-printable"),
        _ => name == "QUOTED-PRINTABLE",
    };
    Component::parse(bytes).ok().filter(|vcard| {
        vcard.name == "VCARD"
            && vcard.components.is_empty()
            && matches!(vcard.value("VERSION").map(str::trim), Some("3.0" | "4.0"))
            && !vcard.properties.iter().flat_map(Property::parameters).any(is_legacy)
    })
}

pub(crate) fn uid(vcard: &Component) -> Option<String> {
    Some(vcard.property("UID")?.text_value().trim().to_owned()).filter(|uid| !uid.is_empty())
}

fn uid_of_card(card: &Card) -> &str {
    card.get("uid").and_then(Value::as_str).unwrap_or_default()
}

/// Of vCard 2.1, or of a card in another encoding.
fn repaired(bytes: &[u8], code_pages: CodePages, card: &Card) -> Option<Component> {
    let mut text = properties::rewrite(bytes, code_pages, &mut Remarks::default());
    text.retain(|character| !character.is_control() || matches!(character, '\t' | '\r' | '\n'));
    let mut vcard = Component::parse(text.as_bytes()).ok()?;
    vcard.properties = vcard.properties.iter().map(with_named_parameters).collect();
    if vcard.property("FN").is_none() {
        vcard.set(Property::text("FN", &facts::name_of(card)));
    }
    let is_version_4 = version::is_4(&vcard);
    Some(version::converted(vcard, is_version_4))
}

/// vCard 2.1 may leave out `TYPE=` and `ENCODING=`.
fn with_named_parameters(line: &Property) -> Property {
    let mut new = Property::new(line.name(), line.value());
    new.set_group(line.group());
    for (name, value) in line.parameters() {
        let (name, value) = match (name, value.to_ascii_uppercase().as_str()) {
            ("CHARSET" | "7BIT" | "8BIT", _) | ("ENCODING", "7BIT" | "8BIT") => continue,
            ("BASE64", "") | ("ENCODING", "BASE64") => ("ENCODING", "b"),
            ("VALUE", "URL") => ("VALUE", "uri"),
            (_, "") => ("TYPE", name),
            _ => (name, value),
        };
        if !new.parameters().any(|known| known == (name, value)) {
            new.add_parameter(name, value);
        }
    }
    new
}
