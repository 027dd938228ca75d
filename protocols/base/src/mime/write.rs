//! Header fields of a new message: text of people in, octets out that every server passes on (RFC 5322, RFC 2047, RFC 2231).
//! Nothing that comes in can end a field or begin another.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use chrono::DateTime;

/// Columns up to which a line is filled (RFC 5322 section 2.1.1).
const LINE_COLUMNS: usize = 76;
/// Octets of text in one encoded word: 75 characters with its frame (RFC 2047 section 2).
const ENCODED_WORD_OCTETS: usize = 45;
/// The longest word that stands as it is: a line has 998 octets at most.
const PLAIN_WORD_OCTETS_MAX: usize = 900;
/// Octets of one piece of a parameter's value (RFC 2231 section 3).
const PARAMETER_OCTETS: usize = 50;

/// A field with its CRLF, folded between words. A word has no line end and no white space at its ends.
pub fn field(name: &str, words: &[String]) -> String {
    let (mut field, mut column) = (format!("{name}:"), name.len() + 1);
    for (at, word) in words.iter().enumerate() {
        if at > 0 && column + 1 + word.len() > LINE_COLUMNS {
            field.push_str("\r\n");
            column = 0;
        }
        field.push(' ');
        field.push_str(word);
        column += 1 + word.len();
    }
    field.push_str("\r\n");
    field
}

/// Unstructured text, as of a subject.
pub fn text(text: &str) -> Vec<String> {
    let text: String = text.chars().map(|character| if character.is_control() { ' ' } else { character }).collect();
    let is_plain = |word: &str| !word.is_empty() && word.is_ascii() && word.len() <= PLAIN_WORD_OCTETS_MAX;
    // Several spaces in a row could be lost at a fold.
    if text.is_empty() || !text.contains("=?") && text.split(' ').all(is_plain) {
        return text.split(' ').map(str::to_owned).collect();
    }
    encoded(&text)
}

/// Encoded words; readers join them without the spaces between.
fn encoded(text: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut rest = text;
    while !rest.is_empty() {
        let (word, behind) = rest.split_at(rest.floor_char_boundary(ENCODED_WORD_OCTETS).max(1));
        words.push(format!("=?utf-8?B?{}?=", STANDARD.encode(word)));
        rest = behind;
    }
    words
}

/// A mailbox with its display name. `None` when the address has characters that none can have.
pub fn mailbox(name: Option<&str>, email: &str) -> Option<Vec<String>> {
    let is_odd = |character: char| character.is_control() || character.is_whitespace() || "<>,;\\".contains(character);
    let is_quoted = email.starts_with('"');
    if email.len() > PLAIN_WORD_OCTETS_MAX || email.chars().any(|c| c.is_control() || !is_quoted && is_odd(c)) {
        return None;
    }
    let Some(name) = name.map(str::trim).filter(|name| !name.is_empty()) else { return Some(vec![email.to_owned()]) };
    let mut words = phrase(name);
    words.push(format!("<{email}>"));
    Some(words)
}

/// A display name (RFC 5322 section 3.2.5).
pub fn phrase(name: &str) -> Vec<String> {
    let is_atom = |character: char| character.is_ascii_alphanumeric() || "!#$%&'*+-/=?^_`{|}~".contains(character);
    if !name.is_ascii() || name.chars().any(|character| character.is_control()) || name.len() > PLAIN_WORD_OCTETS_MAX {
        let name: String = name.chars().map(|character| if character.is_control() { ' ' } else { character }).collect();
        return encoded(&name);
    }
    if !name.contains("=?") && name.split(' ').all(|word| !word.is_empty() && word.chars().all(is_atom)) {
        return name.split(' ').map(str::to_owned).collect();
    }
    vec![quoted(name)]
}

fn quoted(text: &str) -> String {
    format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
}

/// A parameter behind a value: `; name=value`, in several pieces when it is long or not ASCII.
pub fn parameter(name: &str, value: &str) -> Vec<String> {
    let value: String = value.chars().filter(|character| !character.is_control()).collect();
    if value.is_ascii() && value.len() <= PARAMETER_OCTETS {
        return vec![format!("{name}={}", quoted(&value))];
    }
    let is_plain = |octet: u8| octet.is_ascii_alphanumeric() || b"-._~".contains(&octet);
    let percent = |octet: u8| if is_plain(octet) { char::from(octet).to_string() } else { format!("%{octet:02X}") };
    let mut pieces = vec![String::new()];
    for octet in value.bytes().map(percent) {
        if pieces.last().is_some_and(|piece| piece.len() + octet.len() > PARAMETER_OCTETS) {
            pieces.push(String::new());
        }
        pieces.last_mut().into_iter().for_each(|piece| piece.push_str(&octet));
    }
    let last = pieces.len();
    let piece = |(at, piece): (usize, String)| {
        let number = if last > 1 { format!("{at}*") } else { String::new() };
        let charset = if at == 0 { "utf-8''" } else { "" };
        format!("{name}*{number}={charset}{piece}")
    };
    pieces.into_iter().enumerate().map(piece).collect()
}

/// A structured value with parameters, as of Content-Type.
pub fn with_parameters(value: &str, parameters: impl IntoIterator<Item = Vec<String>>) -> Vec<String> {
    let mut words = vec![value.to_owned()];
    for parameter in parameters.into_iter().flatten() {
        words.last_mut().into_iter().for_each(|word| word.push(';'));
        words.push(parameter);
    }
    words
}

/// Prints UTC seconds since 1970 as `date-time` of RFC 5322 section 3.3; times out of range print as 1970.
pub fn date_time(seconds: i64) -> String {
    let time = DateTime::from_timestamp(seconds, 0).unwrap_or_default();
    time.format("%a, %d %b %Y %H:%M:%S +0000").to_string()
}

#[cfg(test)]
mod tests {
    use super::super::{addresses, decode_text, fields, unfold};
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn fields_are_folded_between_words() {
        let subject = field("Subject", &text("word ".repeat(30).trim_end()));
        assert!(subject.ends_with("\r\n") && subject.lines().count() == 3);
        assert!(subject.lines().all(|line| line.len() <= LINE_COLUMNS));
        assert_eq!(field("To", &mailbox(Some("Ann, Sales"), "a@x").unwrap()), "To: \"Ann, Sales\" <a@x>\r\n");
        assert_eq!(field("To", &mailbox(None, "a@x").unwrap()), "To: a@x\r\n");
        assert_eq!(mailbox(None, "a@x>, <b@y"), None);
        let long = with_parameters("attachment", [parameter("filename", &format!("{}.pdf", "ü".repeat(20)))]);
        assert!(long.len() > 2 && long[1].starts_with("filename*0*=utf-8''%C3%BC"), "{long:?}");
    }

    proptest! {
        #[test]
        fn any_text_is_read_back_and_ends_no_field(line in "\\PC{0,120}", odd in any::<String>()) {
            let written = field("Subject", &text(&line));
            prop_assert!(written.is_ascii());
            let parsed: Vec<_> = fields(written.as_bytes()).collect();
            prop_assert_eq!(parsed.len(), 1);
            let read = decode_text(&unfold(parsed[0].value));
            prop_assert_eq!(read.trim(), line.trim());
            for words in [text(&odd), phrase(&odd), parameter("name", &odd)] {
                prop_assert_eq!(fields(field("X", &words).as_bytes()).count(), 1);
            }
        }

        #[test]
        fn any_name_is_read_back(name in "[ -~äöü✓]{1,60}") {
            let written = field("To", &mailbox(Some(&name), "a@example.org").unwrap());
            let parsed = addresses(fields(written.as_bytes()).next().unwrap().value);
            prop_assert_eq!(parsed.len(), 1);
            prop_assert_eq!(parsed[0].address(), Some("a@example.org".into()));
            let read = parsed[0].decoded_name().unwrap_or_default();
            prop_assert_eq!(read.trim(), name.trim());
        }
    }

    #[test]
    fn any_time_prints() {
        assert_eq!(date_time(i64::MAX), "Thu, 01 Jan 1970 00:00:00 +0000");
    }
}
