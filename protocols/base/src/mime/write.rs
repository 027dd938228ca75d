//! Header fields of a new message: text of people in, octets out that every server passes on (RFC 5322, RFC 2047, RFC 2231).
//! Nothing that comes in can end a field or begin another.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use chrono::{DateTime, FixedOffset};
use std::fmt::Display;

/// Columns up to which a line is filled (RFC 5322 section 2.1.1).
const LINE_COLUMNS: usize = 76;
/// The longest word that stands as it is: a line has 998 octets at most.
const PLAIN_WORD_OCTETS_MAX: usize = 900;
/// Octets of one piece of a parameter's value (RFC 2231 section 3).
const PARAMETER_OCTETS: usize = 50;
/// Octets in a line of base64 (RFC 2045 section 6.8).
const BASE64_LINE_OCTETS: usize = 57;
const WHITE_SPACE: [char; 2] = [' ', '\t'];

/// A field with its CRLF, folded between words. A space goes before each word that does not begin with white space.
/// Control characters other than tabs become spaces.
pub fn field(name: &str, words: &[impl AsRef<str>]) -> String {
    let mut field = format!("{name}:");
    let mut column = field.len();
    for (at, word) in words.iter().enumerate() {
        let word = word.as_ref().replace(|character: char| character.is_control() && character != '\t', " ");
        let word = if word.starts_with(WHITE_SPACE) { word } else { format!(" {word}") };
        let content = word.trim_start_matches(WHITE_SPACE);
        // Some readers keep a fold behind the colon as a space, but a line with an encoded word has a hard limit.
        let may_fold = at > 0 && !content.is_empty() || content.starts_with("=?");
        if may_fold && column + word.len() > LINE_COLUMNS {
            field.push_str("\r\n");
            column = 0;
        }
        field.push_str(&word);
        column += word.len();
    }
    field + "\r\n"
}

/// A field whose value is in its final form. It is folded before white space, all of which stays.
pub fn folded_field(name: &str, value: &str) -> String {
    let value = format!(" {value}");
    let is_space = |octet: &u8| WHITE_SPACE.contains(&char::from(*octet));
    let words = value.as_bytes().chunk_by(|left, right| is_space(left) || !is_space(right));
    field(name, &words.map(String::from_utf8_lossy).collect::<Vec<_>>())
}

/// A field of unstructured text, such as Subject.
pub fn text_field(name: &str, text: &str) -> String {
    let text = text.replace(char::is_control, " ");
    // Several spaces in a row could be lost at a fold.
    let is_plain = text.is_empty() || text.split(' ').all(is_plain);
    if is_plain { folded_field(name, &text) } else { encoded_field(name, &text) }
}

/// A field of unstructured text in encoded words.
pub fn encoded_field(name: &str, text: &str) -> String {
    field(name, &encoded(text, name.len() + 1))
}

/// Whether a word fits a line and is read as it is written, which one that looks like an encoded word is not.
fn is_plain(word: &str) -> bool {
    (1..=PLAIN_WORD_OCTETS_MAX).contains(&word.len()) && word.is_ascii() && !word.contains("=?")
}

/// Encoded words that fill their lines, the first from `column` on. Readers join them without the spaces between.
fn encoded(mut text: &str, mut column: usize) -> Vec<String> {
    let mut words = Vec::new();
    while !text.is_empty() {
        let room = LINE_COLUMNS.saturating_sub(column + " =?utf-8?B??=".len()) / 4 * 3;
        let (word, behind) = text.split_at(text.floor_char_boundary(room.max(size_of::<char>())));
        words.push(format!("=?utf-8?B?{}?=", STANDARD.encode(word)));
        text = behind;
        column = 0;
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
    let quoted = quoted(name);
    if !is_plain(&quoted) || name.contains(char::is_control) {
        return encoded(&name.replace(char::is_control, " "), 0);
    }
    if name.split(' ').all(|word| !word.is_empty() && word.chars().all(is_atom)) {
        return name.split(' ').map(str::to_owned).collect();
    }
    vec![quoted]
}

fn quoted(text: &str) -> String {
    format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
}

/// A parameter behind a value: `; name=value`, in several pieces when it is long, and encoded unless it is plain.
pub fn parameter(name: &str, value: &str) -> Vec<String> {
    let value: String = value.chars().filter(|character| !character.is_control()).collect();
    if value.is_empty() || is_plain(&value) && value.len() <= PARAMETER_OCTETS {
        return vec![format!("{name}={}", quoted(&value))];
    }
    let is_safe = |octet: u8| octet.is_ascii_alphanumeric() || b"-._~".contains(&octet);
    let percent = |octet: u8| if is_safe(octet) { char::from(octet).to_string() } else { format!("%{octet:02X}") };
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
    zoned_date_time(DateTime::from_timestamp(seconds, 0).unwrap_or_default().fixed_offset())
}

/// Prints a time as `date-time`, in its zone.
pub fn zoned_date_time(time: DateTime<FixedOffset>) -> String {
    time.format("%a, %d %b %Y %H:%M:%S %z").to_string()
}

/// The Date field, of UTC seconds since 1970.
pub fn date_field(seconds: i64) -> String {
    field("Date", &[date_time(seconds)])
}

/// The Message-ID field. `unique` is a `dot-atom` that no other message of `domain` has.
pub fn message_id_field(unique: impl Display, domain: &str) -> String {
    field("Message-ID", &[format!("<{unique}@{domain}>")])
}

/// A body in base64, each line with its CRLF.
pub fn base64_lines(octets: &[u8]) -> String {
    octets.chunks(BASE64_LINE_OCTETS).map(|line| STANDARD.encode(line) + "\r\n").collect()
}

#[cfg(test)]
mod tests {
    use super::super::{addresses, decode_text, fields, parse_structured, unfold};
    use super::*;
    use crate::limits::mime::SENT_LINE_BYTES_MAX;
    use proptest::prelude::*;

    /// Texts with what has a meaning in a header, and with words that fit no line.
    fn awkward() -> impl Strategy<Value = String> {
        let pieces = ["\r\n", "\r", "\n", "\0", "\t", " ", "Bcc: ", "=?utf-8?q?x?=", "\"", "\\", "<a@x>,", "Grüße 📧"];
        let piece = prop_oneof![
            8 => proptest::sample::select(pieces.to_vec()).prop_map(str::to_owned),
            4 => "[ -~]{1,30}",
            // Readers drop a byte order mark.
            2 => any::<char>().prop_map(|character| character.to_string().replace('\u{feff}', "")),
            1 => "x{890,1010}|\"{490,510}",
        ];
        proptest::collection::vec(piece, 0..6).prop_map(|pieces| pieces.concat())
    }

    /// The unfolded value of what must be one field that any server passes on.
    fn value_of(written: &str) -> Vec<u8> {
        for line in written.strip_suffix("\r\n").unwrap().split("\r\n") {
            let limit = if line.contains("=?utf-8?B?") { LINE_COLUMNS } else { SENT_LINE_BYTES_MAX };
            assert!(line.len() <= limit && !line.trim().is_empty(), "{written:?}");
            assert!(line.bytes().all(|octet| matches!(octet, b' '..=b'~')), "{written:?}");
        }
        let parsed: Vec<_> = fields(written.as_bytes()).collect();
        assert_eq!(parsed.len(), 1, "{written:?}");
        unfold(parsed[0].value).to_vec()
    }

    #[test]
    fn fields_are_folded_between_words() {
        let subject = text_field("Subject", "word ".repeat(30).trim_end());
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
            let written = text_field("Subject", &line);
            prop_assert!(written.is_ascii());
            let parsed: Vec<_> = fields(written.as_bytes()).collect();
            prop_assert_eq!(parsed.len(), 1);
            let read = decode_text(&unfold(parsed[0].value));
            prop_assert_eq!(read.trim(), line.trim());
            prop_assert_eq!(fields(text_field("X", &odd).as_bytes()).count(), 1);
            for words in [phrase(&odd), parameter("name", &odd)] {
                prop_assert_eq!(fields(field("X", &words).as_bytes()).count(), 1);
            }
        }

        #[test]
        fn awkward_text_stays_text_in_subjects_names_and_parameters(text in awkward()) {
            let expected = text.replace(char::is_control, " ");
            let subject = decode_text(&value_of(&text_field("Subject", &text)));
            prop_assert_eq!(subject.trim(), expected.trim());

            let to = addresses(&value_of(&field("Reply-To", &mailbox(Some(&text), "a@example.org").unwrap())));
            prop_assert_eq!(to.len(), 1);
            prop_assert_eq!(to[0].address(), Some("a@example.org".into()));
            let name = to[0].decoded_name().unwrap_or_default();
            prop_assert_eq!(name.trim(), expected.trim());

            let short: String = text.chars().filter(|character| !character.is_control()).take(200).collect();
            let words = with_parameters("attachment", [parameter("filename", &short)]);
            let (_, parameters) = parse_structured(&value_of(&field("Content-Disposition", &words)));
            let read: String = parameters.iter().map(|parameter| parameter.decoded()).collect();
            prop_assert_eq!(read.trim(), short.trim());
        }

        #[test]
        fn no_word_ends_its_field(words in proptest::collection::vec(awkward(), 0..4)) {
            for written in [field("X", &words), folded_field("X", &words.concat())] {
                let mut lines = written.strip_suffix("\r\n").unwrap().split("\r\n");
                prop_assert!(lines.clone().all(|line| !line.contains(['\r', '\n', '\0'])));
                lines.next();
                prop_assert!(lines.all(|line| line.starts_with(WHITE_SPACE) && !line.trim_ascii().is_empty()));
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
