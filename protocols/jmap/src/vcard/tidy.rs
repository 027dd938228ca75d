//! What programs write beside the standards, brought into the form of RFC 9553; what an imported card cannot keep is taken away.

use super::{Card, Remarks, Unreadable};
use crate::limits::contacts::PICTURE_BYTES_MAX;
use model::hex;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use std::borrow::Cow;

/// Lists with the text that makes an item worth keeping. Programs write properties without a value.
const TEXTS: [(&str, &str); 7] = [
    ("emails", "address"),
    ("links", "uri"),
    ("nicknames", "name"),
    ("notes", "note"),
    ("organizations", "name"),
    ("phones", "number"),
    ("titles", "name"),
];
/// A card needs at least one of these.
const NEEDED: [&str; 6] = ["name", "nicknames", "organizations", "emails", "phones", "addresses"];
/// Types of RFC 2426 that are no contexts of RFC 9553.
const NO_CONTEXTS: [&str; 2] = ["internet", "pref"];
/// The year in which programs of Apple put birthdays without one.
const QUIRK_APPLE_NO_YEAR: u64 = 1604;

/// A card made of this text.
pub fn imported(card: Card, text: &str, remarks: &mut Remarks) -> Result<Card, Unreadable> {
    let card = tidied(card, text, remarks);
    if NEEDED.iter().any(|name| card.contains_key(*name)) { Ok(card) } else { Err(Unreadable::Empty) }
}

/// As [`imported`], even if it says nothing of anybody.
pub fn tidied(mut card: Card, text: &str, remarks: &mut Remarks) -> Card {
    // The server's own, which `JSPROP` (RFC 9555 section 3.2.1) could set.
    card.remove("id");
    card.remove("addressBookIds");
    for (list, name) in TEXTS {
        retain(&mut card, list, |item| {
            item.get(name).and_then(Value::as_str).is_some_and(|text| !text.trim().is_empty())
                || item
                    .get("units")
                    .and_then(Value::as_array)
                    .is_some_and(|units| units.iter().any(|unit| unit["name"] != ""))
        });
    }
    retain(&mut card, "media", |item| {
        let Some(uri) = item.get("uri").and_then(Value::as_str) else { return false };
        if uri.len() > PICTURE_BYTES_MAX {
            remarks.drop_property(&item["kind"].as_str().unwrap_or("photo").to_ascii_uppercase());
        }
        uri.len() <= PICTURE_BYTES_MAX
    });
    for list in ["addresses", "emails", "links", "phones"] {
        each(&mut card, list, tidy_contexts);
    }
    tidy_vcard(&mut card);
    each(&mut card, "phones", |phone| {
        // RFC 6350 section 6.4.1 recommends a URI; people read numbers.
        let number = phone.get("number").and_then(Value::as_str).and_then(|number| number.strip_prefix("tel:"));
        number.map(str::to_owned).map(|number| phone.insert("number".into(), json!(number)));
    });
    each(&mut card, "emails", |email| {
        if let Some(Value::String(address)) = email.get_mut("address") {
            *address = super::bare_address(address).to_owned();
        }
    });
    each(&mut card, "anniversaries", |item| {
        if let Some(date) = item.get_mut("date").and_then(Value::as_object_mut)
            && date.get("year").and_then(Value::as_u64) == Some(QUIRK_APPLE_NO_YEAR)
        {
            date.remove("year");
        }
    });
    let has_uid = card.get("uid").and_then(Value::as_str).is_some_and(|uid| !uid.is_empty());
    if !has_uid {
        card.insert("uid".into(), json!(uid(text)));
    }
    bare_members(&mut card);
    card
}

/// Apple writes `urn:uuid:` before the members of a group, but not before a `UID`.
fn bare_members(card: &mut Card) {
    if card.get("uid").and_then(Value::as_str).is_some_and(|uid| !uid.contains(':'))
        && let Some(members) = card.get_mut("members").and_then(Value::as_object_mut)
    {
        *members = members.keys().map(|uid| (uid.trim_start_matches("urn:uuid:").to_owned(), json!(true))).collect();
    }
}

fn tidy_contexts(item: &mut Card) {
    let Some(contexts) = item.get_mut("contexts").and_then(Value::as_object_mut) else { return };
    let is_preferred = contexts.contains_key("pref");
    contexts.retain(|context, _| !NO_CONTEXTS.contains(&context.as_str()));
    if contexts.is_empty() {
        item.remove("contexts");
    }
    if is_preferred {
        item.insert("pref".into(), json!(1));
    }
}

/// Of what RFC 9555 section 2.15 keeps for vCard alone, groups remain, which labels need, and properties that JSContact does not have.
fn tidy_vcard(card: &mut Card) {
    let has_address = card.contains_key("addresses");
    let Some(vcard) = card.get_mut("vCard").and_then(Value::as_object_mut) else { return };
    if let Some(properties) = vcard.get_mut("properties").and_then(Value::as_array_mut) {
        // The address says the same as a `LABEL`.
        properties.retain(|property| {
            !property.get(0).is_some_and(|name| name == "version" || name == "label" && has_address)
        });
    }
    if let Some(converted) = vcard.get_mut("convertedProperties").and_then(Value::as_object_mut) {
        converted.retain(|_, property| {
            let parameters = property.get_mut("parameters").and_then(Value::as_object_mut);
            parameters.is_some_and(|parameters| {
                parameters.retain(|name, _| name == "group");
                !parameters.is_empty()
            })
        });
    }
    vcard.retain(|_, value| value != &json!({}) && value != &json!([]));
    if vcard.is_empty() {
        card.remove("vCard");
    }
}

/// Keeps some items of a list, and the list if any are left.
fn retain(card: &mut Card, list: &str, mut keep: impl FnMut(&Value) -> bool) {
    let Some(items) = card.get_mut(list).and_then(Value::as_object_mut) else { return };
    items.retain(|_, item| keep(item));
    if items.is_empty() {
        card.remove(list);
    }
}

fn each(card: &mut Card, list: &str, change: impl Fn(&mut Card)) {
    let items = card.get_mut(list).and_then(Value::as_object_mut).into_iter().flat_map(|list| list.values_mut());
    items.filter_map(Value::as_object_mut).for_each(change);
}

/// A UUID of the text (RFC 9562 section 5.8): the same card has the same one in each import.
pub fn uid(text: &str) -> String {
    let mut hash = Sha256::new();
    text.split_whitespace().for_each(|word| hash.update(word));
    uuid(8, &hash.finalize())
}

/// A UUID of this version (RFC 9562 section 4) as a URN, made of the first 16 bytes.
pub fn uuid(version: u8, bytes: &[u8]) -> String {
    let mut bytes: [u8; 16] = bytes.first_chunk().copied().unwrap_or_default();
    bytes[6] = bytes[6] & 0x0f | version << 4;
    bytes[8] = bytes[8] & 0x3f | 0x80;
    let digits = hex::encode(&bytes);
    let groups = [0..8, 8..12, 12..16, 16..20, 20..32].map(|range| digits.get(range).unwrap_or_default());
    format!("urn:uuid:{}", groups.join("-"))
}

/// The text of a card without what the parser would take for something else.
pub fn text(text: &str) -> String {
    let (mut tidy, mut lines) = (String::with_capacity(text.len()), text.split_inclusive('\n').peekable());
    while let Some(line) = lines.next() {
        let name = line.split([';', ':']).next().and_then(|name| name.rsplit('.').next()).unwrap_or_default();
        if !name.eq_ignore_ascii_case("ADR") {
            tidy.push_str(&quirk_dashed_birthday(name, line));
            continue;
        }
        let mut whole = line.trim_end_matches(['\r', '\n']).to_owned();
        while let Some(next) = lines.next_if(|next| next.starts_with([' ', '\t'])) {
            whole.push_str(next.get(1..).unwrap_or_default().trim_end_matches(['\r', '\n']));
        }
        quirk_google_address(&mut whole);
        tidy.push_str(&whole);
        tidy.push_str("\r\n");
    }
    tidy
}

/// Google writes the whole address once more as an eighth component, which RFC 9554 section 2.1 has for something else.
fn quirk_google_address(line: &mut String) {
    if let [_, _, _, _, _, _, eighth] = separators(line)[..] {
        line.truncate(eighth);
    }
}

/// Some programs write `--05-03` for a birthday without a year, of which the parser reads the month alone.
fn quirk_dashed_birthday<'a>(name: &str, line: &'a str) -> Cow<'a, str> {
    match line.rsplit_once(":--") {
        Some((head, date)) if name.eq_ignore_ascii_case("BDAY") && date.get(2..3) == Some("-") => {
            format!("{head}:--{}", date.replacen('-', "", 1)).into()
        }
        _ => line.into(),
    }
}

/// Where the components of a property's value are divided.
fn separators(line: &str) -> Vec<usize> {
    let (mut is_quoted, mut is_value, mut is_escaped, mut found) = (false, false, false, Vec::new());
    for (at, octet) in line.bytes().enumerate() {
        match octet {
            b'"' if !is_value => is_quoted = !is_quoted,
            b':' if !is_quoted => is_value = true,
            b';' if is_value && !is_escaped => found.push(at),
            _ => {}
        }
        is_escaped = octet == b'\\' && !is_escaped;
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_brought_into_their_form() {
        for (line, expected) in [
            (
                "item1.ADR;X=\":;\":;;S\\;t;C;R;P;L;S\\;t\\nC\r\n  x\r\nFN:;;;;;;;\r\n",
                "item1.ADR;X=\":;\":;;S\\;t;C;R;P;L\r\nFN:;;;;;;;\r\n",
            ),
            ("ADR:;;a;b\r\n c;d;e;f\r\n", "ADR:;;a;bc;d;e;f\r\n"),
            ("ADR:;;;;;;;;;;a\r\n", "ADR:;;;;;;;;;;a\r\n"),
            ("BDAY;VALUE=date:--05-03\r\nBDAY:--0503\nX:--05-03", "BDAY;VALUE=date:--0503\r\nBDAY:--0503\nX:--05-03"),
        ] {
            assert_eq!(text(line), expected);
        }
    }
}
