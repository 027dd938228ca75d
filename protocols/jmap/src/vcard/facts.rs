//! What a JSContact card says, as properties of vCard 3.0 in one spelling, so that two cards can be compared.

use super::{Card, reduce, render, version};
use protocols_ical::content::{Component, Property};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Members that an edit does not carry into a stored vCard.
const UNCOMPARED: [&str; 8] = ["id", "uid", "addressBookIds", "created", "updated", "prodId", "localizations", "vCard"];
/// Members whose keys are no ids of items.
const NO_LISTS: [&str; 3] = ["name", "relatedTo", "speakToAs"];
/// The kinds of a name's components, as they are spoken.
const SPOKEN: [&str; 7] = ["title", "given", "given2", "surname", "surname2", "generation", "credential"];
/// What stands for a missing name.
const NAMING: [(&str, &str); 4] =
    [("organizations", "name"), ("nicknames", "name"), ("emails", "address"), ("phones", "number")];

/// One property with one value.
pub struct Fact {
    pub property: Property,
    pub label: Option<String>,
    /// Of its item, if it is in a list.
    pub key: Option<String>,
}

impl Fact {
    pub fn says_the_same(&self, other: &Fact) -> bool {
        self.property == other.property && self.label == other.label
    }
}

/// `None` when the card cannot be converted.
pub fn of(card: &Card) -> Option<Vec<Fact>> {
    let (full, mut card) = (name_of(card), card.clone());
    card.retain(|name, value| !UNCOMPARED.contains(&name.as_str()) && (name != "kind" || *value != "individual"));
    card.entry("name").or_insert_with(|| json!({})).as_object_mut()?.insert("full".into(), full.into());
    let items = number_items(&mut card);
    let mut facts = Vec::new();
    for line in lines(&card)? {
        let (key, label) = line.parameter("PROP-ID").and_then(|id| items.get(id)).cloned().unzip();
        let mut property = version::property(&line, false);
        property.set_parameter("PROP-ID", None);
        if property.is("CATEGORIES") {
            let keywords = elements(property.value()).into_iter().map(|it| Property::new("CATEGORIES", it));
            facts.extend(keywords.map(|property| Fact { property, label: None, key: None }));
        } else {
            facts.push(Fact { property, label: label.flatten(), key });
        }
    }
    facts.retain(|fact| fact.property.is("FN") || !is_blank(&fact.property));
    Some(facts)
}

/// The properties of an imported card that JSContact has no member for (RFC 9555 section 2.15.1).
pub fn unknown(card: &Card) -> Vec<Property> {
    let Some(properties) = card.get("vCard").and_then(|vcard| vcard.get("properties")) else { return Vec::new() };
    let card = Card::from_iter([("vCard".to_owned(), json!({ "properties": properties }))]);
    let mut lines = lines(&card).unwrap_or_default();
    lines.retain(|line| !matches!(line.name(), "UID" | "FN" | "N" | "REV"));
    lines
}

fn lines(card: &Card) -> Option<Vec<Property>> {
    let text = render(card, false, reduce)?.replace(['\u{fffe}', '\u{ffff}'], "");
    let mut lines = Component::parse(text.as_bytes()).ok()?.properties;
    lines.retain(|line| !matches!(line.name(), "VERSION" | "JSPROP"));
    lines.iter_mut().for_each(|line| line.set_parameter("CHARSET", None));
    Some(lines)
}

/// Gives the items of all lists distinct ids, and returns the key and the label that each had. Programs read labels
/// only in Apple's form, which the converter does not write.
fn number_items(card: &mut Card) -> BTreeMap<String, (String, Option<String>)> {
    let mut items = BTreeMap::new();
    for (name, list) in card.iter_mut().filter(|(name, _)| !NO_LISTS.contains(&name.as_str())) {
        let Some(list) = list.as_object_mut().filter(|list| list.values().all(Value::is_object)) else { continue };
        for (key, item) in std::mem::take(list) {
            let Value::Object(mut item) = item else { continue };
            let label = item.remove("label").and_then(|label| label.as_str().map(str::to_owned));
            if name == "addresses"
                && item.get("components").and_then(Value::as_array).is_none_or(Vec::is_empty)
                && let Some(full) = item.remove("full")
            {
                item.insert("components".into(), json!([{ "kind": "name", "value": full }]));
            }
            let id = format!("i{:06}", items.len());
            list.insert(id.clone(), Value::Object(item));
            items.insert(id, (key, label.filter(|label| !label.is_empty())));
        }
    }
    items
}

/// What a list of contacts shows for a card; may be empty.
pub fn name_of(card: &Card) -> String {
    fn text<'a>(of: &'a Value, member: &str) -> Option<&'a str> {
        of.get(member)?.as_str().filter(|text| !text.trim().is_empty())
    }
    let name = card.get("name").unwrap_or(&Value::Null);
    let mut components = Vec::from_iter(name["components"].as_array().into_iter().flatten());
    components.retain(|component| component["kind"] != "separator");
    if name["isOrdered"] != Value::Bool(true) {
        components.sort_by_key(|component| SPOKEN.iter().position(|kind| component["kind"] == *kind));
    }
    let spoken = Vec::from_iter(components.into_iter().filter_map(|component| text(component, "value"))).join(" ");
    let first = |(list, member): (&str, &str)| card.get(list)?.as_object()?.values().find_map(|it| text(it, member));
    match text(name, "full") {
        Some(full) => full.to_owned(),
        None if spoken.is_empty() => NAMING.into_iter().find_map(first).unwrap_or_default().to_owned(),
        None => spoken,
    }
}

/// As `NOTE:` and `N:;;;;`.
pub fn is_blank(line: &Property) -> bool {
    line.value().chars().all(|character| character == ';' || character.is_whitespace())
}

/// The values of a list, with their escapes.
pub fn elements(value: &str) -> Vec<&str> {
    let (mut elements, mut start, mut is_escaped) = (Vec::new(), 0, false);
    for (at, octet) in value.bytes().enumerate() {
        if octet == b',' && !is_escaped {
            elements.extend(value.get(start..at));
            start = at + 1;
        }
        is_escaped = octet == b'\\' && !is_escaped;
    }
    elements.extend(value.get(start..));
    elements
}
