//! Keeps the name of a card's time zone. `calcard` would write today's offset instead, from its old zone data.

use calcard::vcard::{VCardEntry, VCardParameterValue, VCardValue};
use serde_json::Value;

/// No zone's name begins with it, and the card has no control characters of its own.
const MARK: char = '\u{1}';

/// Makes the names unknown to `calcard`. `Etc/GMT+5` and its like stay, because they were read from offsets.
pub fn hide(mut card: Value) -> Value {
    let addresses = card.get_mut("addresses").and_then(Value::as_object_mut);
    for address in addresses.into_iter().flat_map(|addresses| addresses.values_mut()) {
        if let Some(Value::String(name)) = address.get_mut("timeZone")
            && !name.starts_with("Etc/")
        {
            name.insert(0, MARK);
        }
    }
    card
}

/// Undoes `hide` in a converted property.
pub fn reveal(property: &mut VCardEntry) {
    for value in &mut property.values {
        if let VCardValue::Text(text) = value
            && text.starts_with(MARK)
        {
            text.remove(0);
        }
    }
    for parameter in &mut property.params {
        if let VCardParameterValue::Text(text) = &mut parameter.value
            && text.starts_with(MARK)
        {
            text.remove(0);
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::vcard::{into_jscontact, write};

    #[test]
    fn a_zone_is_written_by_its_name() {
        for line in ["TZ:America/Vancouver", "ADR;TZ=America/Vancouver:;;1 Example Street;;;;"] {
            let card = into_jscontact(&format!("BEGIN:VCARD\r\nVERSION:4.0\r\nFN:Ann\r\n{line}\r\nEND:VCARD\r\n"));
            let written = write(&card.unwrap(), true).unwrap().replace("\r\n ", "");
            assert!(written.contains("America/Vancouver") && !written.contains(super::MARK), "{written}");
        }
    }
}
