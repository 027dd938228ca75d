//! Writes a header field whose value a script gives (RFC 5293 section 4). Encoded words go only where RFC 2047
//! section 5 allows them, and a value that is valid as it is written is only folded.

use super::new_mail::LINE_BYTES_MAX;
use protocols_base::address::Address;
use protocols_base::mime::{RawText, addresses, decode_text, parse_structured, write};

/// Also with `Resent-` before them.
const ADDRESS_FIELDS: [&str; 12] = [
    "from",
    "sender",
    "reply-to",
    "to",
    "cc",
    "bcc",
    "mail-followup-to",
    "mail-reply-to",
    "disposition-notification-to",
    "return-receipt-to",
    "errors-to",
    "author",
];

/// The field with its CRLF. No value can end it early.
pub(super) fn added_field(name: &str, value: &str) -> String {
    let unfolded = value.trim().replace("\r\n ", " ").replace("\r\n\t", "\t").replace("\r\n", " ");
    let value = unfolded.replace(|character: char| character.is_control() && character != '\t', " ");
    let plain = write::folded_field(name, value.trim());
    if plain.is_ascii() && plain.lines().all(|line| line.len() <= LINE_BYTES_MAX) {
        return plain;
    }
    let words = match name.to_ascii_lowercase().trim_start_matches("resent-") {
        "content-type" | "content-disposition" => with_parameters(&value),
        "list-id" => list_id(&value),
        name if ADDRESS_FIELDS.contains(&name) => address_list(&value),
        _ => None,
    };
    match words {
        Some(words) => write::field(name, &words),
        None => write::encoded_field(name, &decode_text(value.as_bytes())),
    }
}

fn with_parameters(value: &str) -> Option<Vec<String>> {
    let (head, parameters) = parse_structured(value.as_bytes());
    let head = String::from_utf8(head).ok().filter(|head| head.is_ascii())?;
    let parameters = parameters.iter().map(|one| write::parameter(one.name.trim_end_matches('*'), &one.decoded()));
    Some(write::with_parameters(&head, parameters))
}

/// `phrase "<" list-id ">"` (RFC 2919 section 3)
fn list_id(value: &str) -> Option<Vec<String>> {
    let (name, id) = value.strip_suffix('>')?.rsplit_once('<').filter(|(_, id)| id.is_ascii())?;
    write::mailbox(Some(name.trim().trim_matches('"')), id)
}

/// `address-list` (RFC 5322 section 3.4); `None` when the value is none.
fn address_list(value: &str) -> Option<Vec<String>> {
    let (mut words, mut needs_comma) = (Vec::<String>::new(), false);
    let text = |raw: &RawText| String::from_utf8_lossy(raw).into_owned();
    for address in addresses(value.as_bytes()) {
        if address.mailbox.is_none() && address.is_group_marker() {
            words.last_mut()?.push(';');
            needs_comma = true;
            continue;
        }
        if needs_comma {
            words.last_mut()?.push(',');
        }
        needs_comma = !address.is_group_marker();
        let mailbox = address.mailbox.as_ref()?;
        match &address.host {
            Some(host) => {
                let email = Address::from_parts(&text(mailbox), &text(host)).ok()?.to_string();
                words.extend(write::mailbox(address.decoded_name().as_deref(), &email)?);
            }
            None => words.extend(write::phrase(&mailbox.decoded()).into_iter().chain([":".to_owned()])),
        }
    }
    (!words.is_empty()).then_some(words)
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocols_base::mime::{fields, unfold};

    #[test]
    fn any_value_is_one_field_of_short_lines_and_is_read_back() {
        for name in ["Subject", "X-A-Name-That-Is-So-Long-That-It-Leaves-No-Room-For-An-Encoded-Word"] {
            for value in ["a  b\tc ".repeat(40), "Grüße 📧 ".repeat(40), "x".repeat(2_000), String::new()] {
                let written = added_field(name, &value);
                assert!(written.is_ascii() && written.lines().all(|line| line.len() <= 76), "{written}");
                let read = fields(written.as_bytes()).map(|field| decode_text(&unfold(field.value)).trim().to_owned());
                assert_eq!(read.collect::<Vec<_>>(), [value.trim()]);
            }
        }
        assert_eq!(added_field("X", "a\r\nBcc: b\nc\0"), "X: a Bcc: b c\r\n");
    }
}
