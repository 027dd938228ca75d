//! Rewrites the lines of one card for the converter: unfolded, in UTF-8, without quoted-printable, and with dates
//! and groups in the form of vCard 4.0.

use super::{Remarks, date};
use crate::limits::contacts::VCARD_BYTES_MAX;
use encoding_rs::{Encoding, WINDOWS_1252};
use protocols_base::mime::unescape;
use protocols_base::text::{guess, western};
use std::borrow::Cow;
use std::string::FromUtf8Error;

/// What Apple and Roundcube write in vCard 3.0 for properties of 4.0.
const RENAMED: [(&str, &str); 3] =
    [("X-ADDRESSBOOKSERVER-KIND", "KIND"), ("X-ADDRESSBOOKSERVER-MEMBER", "MEMBER"), ("X-ANNIVERSARY", "ANNIVERSARY")];
/// Roundcube writes no type for a picture. By the start of its Base64.
pub const PICTURES: [(&str, &str); 3] = [("/9j/", "JPEG"), ("iVBOR", "PNG"), ("R0lG", "GIF")];
/// Blanks at the start of a line that may be its indentation: two tab stops.
const INDENT_MAX: usize = 16;
const QUOTED_PRINTABLE: &str = "QUOTED-PRINTABLE";
/// Properties whose value identifies a card. It is read as by [`western`], so that it does not depend on a guess.
const IDS: [&str; 3] = ["UID", "MEMBER", "X-ADDRESSBOOKSERVER-MEMBER"];

/// For the values of a file that are not UTF-8, in cards that declare no character set.
#[derive(Clone, Copy, Default)]
pub struct CodePages {
    /// The user's choice.
    named: Option<&'static Encoding>,
    /// For what is left.
    guessed: Option<&'static Encoding>,
}

/// `[group "."] name *(";" param) ":" value`
struct Property {
    /// All before the colon.
    head: String,
    value: Vec<u8>,
}

impl CodePages {
    /// Guesses once for all cards, because one has too little text. Values in a known character set would mislead.
    pub fn of<'a>(cards: impl Iterator<Item = &'a [u8]>, named: Option<&'static Encoding>) -> CodePages {
        let mut unknown = Vec::new();
        for card in cards.filter(|card| card.len() <= VCARD_BYTES_MAX) {
            let properties = unfold(card, &mut Remarks::default());
            let charset = charset_of_card(&properties, named);
            for value in properties.iter().filter_map(|property| property.known_text(charset).err()) {
                unknown.extend(value);
                unknown.push(b'\n');
            }
        }
        CodePages { named, guessed: (!unknown.is_empty()).then(|| guess(&unknown)) }
    }
}

/// Outlook declares the character set on some properties only.
fn charset_of_card(properties: &[Property], named: Option<&'static Encoding>) -> Option<&'static Encoding> {
    properties.iter().find_map(Property::charset).or(named)
}

/// The text of a card.
pub fn rewrite(card: &[u8], code_pages: CodePages, remarks: &mut Remarks) -> String {
    let properties = unfold(card, remarks);
    let charset = charset_of_card(&properties, code_pages.named);
    let (mut text, mut depth) = (String::with_capacity(card.len()), 0_usize);
    for property in properties {
        let name = property.name();
        depth += usize::from(name == "BEGIN");
        let is_nested = depth > 1;
        depth = depth.saturating_sub(usize::from(name == "END"));
        if is_nested {
            remarks.drop_property("AGENT");
            continue;
        }
        let value = property.decode(charset, code_pages.guessed, remarks);
        if name == "FN" || remarks.name.is_empty() && matches!(name.as_str(), "N" | "EMAIL" | "ORG") {
            remarks.set_name(value.replace(';', " ").replace('\\', "").trim());
        }
        text.extend(property.write(value, remarks));
    }
    text
}

fn unfold(card: &[u8], remarks: &mut Remarks) -> Vec<Property> {
    let lines = card.trim_ascii().split(|octet| *octet == b'\n');
    let lines = lines.map(|line| &line[..line.iter().rposition(|octet| *octet != b'\r').map_or(0, |last| last + 1)]);
    let (mut lines, mut properties) = (lines.peekable(), Vec::new());
    let is_end = |line: &[u8]| line.trim_ascii().eq_ignore_ascii_case(b"END:VCARD");
    let is_folded = |line: &&[u8]| matches!(line, [b' ' | b'\t', ..]) && !is_end(line);
    while let Some(line) = lines.next() {
        let (mut head, mut rest, mut is_quoted) = (Vec::new(), Some(line), false);
        while let Some(piece) = rest {
            let colon = piece.iter().position(|octet| {
                is_quoted ^= *octet == b'"';
                *octet == b':' && !is_quoted
            });
            head.extend(&piece[..colon.unwrap_or(piece.len())]);
            if let Some(colon) = colon {
                rest = Some(&piece[colon + 1..]);
                break;
            }
            rest = lines.next_if(is_folded).map(|next| &next[1..]);
        }
        let head = western(&head).trim().to_owned();
        let Some(value) = rest else {
            remarks.drop_property(&head);
            continue;
        };
        let mut property = Property { head, value: value.to_vec() };
        let has_soft_breaks = property.has_encoding(QUOTED_PRINTABLE);
        let is_base64 = property.is_base64();
        // Where the lines after soft breaks begin.
        let mut breaks = Vec::new();
        loop {
            if has_soft_breaks && let [text @ .., b'='] = property.value.trim_ascii_end() {
                let length = text.len();
                property.value.truncate(length);
                let Some(next) = lines.next_if(|next| !is_end(next)) else { break };
                breaks.extend((!next.is_empty()).then_some(length));
                property.value.extend(next);
            } else if let Some(next) = lines.next_if(|next| is_base64 && !next.contains(&b':')) {
                property.value.extend(next.trim_ascii());
            } else if let Some(next) = lines.next_if(is_folded) {
                property.value.extend(&next[1..]);
            } else {
                break;
            }
        }
        quirk_indented_soft_breaks(&mut property.value, &breaks);
        properties.push(property);
    }
    properties
}

/// Some programs indent the line after a soft break, where RFC 2045 section 6.7 takes a space for text. So blanks go
/// if all such lines have them, but not a single space that may stand between two words.
fn quirk_indented_soft_breaks(value: &mut Vec<u8>, breaks: &[usize]) {
    let blanks = |at: &usize| value.iter().skip(*at).take(INDENT_MAX).take_while(|it| b" \t".contains(it)).count();
    let Some(indent) = breaks.iter().map(blanks).min().filter(|indent| *indent > 0) else { return };
    if let [at] = *breaks
        && let Some((before, [b' ', after @ ..])) = value.split_at_checked(at)
    {
        let has_plain_spaces = before.contains(&b' ') || after.contains(&b' ');
        let has_gap = matches!(before, [.., b' '] | [.., b'=', b'2', b'0'] | [.., b'=', b'0', b'A']);
        let is_inside_character = matches!(before, [.., b'=', b'C'..=b'F', _] | [.., b'=', b'E' | b'F', _, b'=', _, _])
            && matches!(after, [b'=', b'8' | b'9' | b'A' | b'B', ..]);
        if indent == 1 && has_plain_spaces && !has_gap && !is_inside_character {
            return;
        }
    }
    let mut at = 0;
    value.retain(|_| {
        let line = breaks.partition_point(|start| *start <= at).checked_sub(1).map(|index| breaks[index]);
        at += 1;
        line.is_none_or(|start| at > start + indent)
    });
}

/// vCard 2.1 may leave out `ENCODING=`.
fn is_encoding(parameter: &str, encoding: &str) -> bool {
    value_of(parameter, "ENCODING").unwrap_or(parameter.trim()).eq_ignore_ascii_case(encoding)
}

fn value_of<'a>(parameter: &'a str, name: &str) -> Option<&'a str> {
    let (key, value) = parameter.split_once('=')?;
    key.trim().eq_ignore_ascii_case(name).then(|| value.trim_matches([' ', '"']))
}

impl Property {
    /// In upper case, without the group.
    fn name(&self) -> String {
        self.head.split(';').next().and_then(|name| name.rsplit('.').next()).unwrap_or_default().to_ascii_uppercase()
    }

    fn parameters(&self) -> impl Iterator<Item = &str> {
        self.head.split(';').skip(1)
    }

    fn parameter(&self, name: &str) -> Option<&str> {
        self.parameters().find_map(|parameter| value_of(parameter, name))
    }

    fn has_encoding(&self, encoding: &str) -> bool {
        self.parameters().any(|parameter| is_encoding(parameter, encoding))
    }

    fn is_base64(&self) -> bool {
        self.has_encoding("B") || self.has_encoding("BASE64")
    }

    fn charset(&self) -> Option<&'static Encoding> {
        Encoding::for_label(self.parameter("CHARSET")?.as_bytes()).map(Encoding::output_encoding)
    }

    fn decode(
        &self,
        of_card: Option<&'static Encoding>,
        guessed: Option<&'static Encoding>,
        remarks: &mut Remarks,
    ) -> String {
        let text = self.known_text(of_card).unwrap_or_else(|_| {
            let guessed = guessed.unwrap_or(WINDOWS_1252);
            remarks.code_page = Some(guessed.name());
            let encoding = if IDS.contains(&self.name().as_str()) { WINDOWS_1252 } else { guessed };
            encoding.decode_without_bom_handling(&self.bytes(Some(encoding))).0.into_owned()
        });
        text.replace("\r\n", "\\n").replace(['\r', '\n'], "\\n")
    }

    /// The value in its declared character set or in UTF-8. The error has the bytes of one that is neither.
    fn known_text(&self, of_card: Option<&'static Encoding>) -> Result<String, Vec<u8>> {
        let is_encoded = self.has_encoding(QUOTED_PRINTABLE);
        let bytes = self.bytes(None);
        let is_utf8 = str::from_utf8(&bytes).is_ok();
        let charset = match self.charset() {
            // An editor that saves a file as UTF-8 leaves the parameter as it was.
            Some(own) if is_encoded || bytes.is_ascii() || !is_utf8 => Some(own),
            _ => of_card.filter(|_| !is_utf8),
        };
        let declared = charset.and_then(|charset| {
            charset.decode_without_bom_handling_and_without_replacement(&self.bytes(Some(charset))).map(Cow::into_owned)
        });
        declared.map_or_else(|| String::from_utf8(bytes.into_owned()).map_err(FromUtf8Error::into_bytes), Ok)
    }

    /// The value without quoted-printable, for its own character set or else for `assumed`. An encoded separator is text.
    fn bytes(&self, assumed: Option<&'static Encoding>) -> Cow<'_, [u8]> {
        if !self.has_encoding(QUOTED_PRINTABLE) {
            return Cow::Borrowed(&self.value);
        }

        let charset = self.charset().or(assumed);
        // In Shift_JIS and its like, 0x5C is also the second byte of characters.
        let is_multibyte = charset.is_some_and(|it| !it.is_single_byte() && it != encoding_rs::UTF_8);
        let is_stateful = charset.is_some_and(|it| !it.is_ascii_compatible());
        let mut escaped = Vec::with_capacity(self.value.len());
        for (at, octet) in self.value.iter().enumerate() {
            match self.value[at..] {
                [b'=', b'3', b'B' | b'b', ..] | [b'=', b'2', b'C' | b'c', ..] if !is_stateful => escaped.push(b'\\'),
                [b'=', b'5', b'C' | b'c', ..] if !is_multibyte => escaped.push(b'\\'),
                _ => {}
            }
            escaped.push(*octet);
        }
        Cow::Owned(unescape(&escaped, b'='))
    }

    /// The line with this value; `None` for a date that is none.
    fn write(&self, mut value: String, remarks: &mut Remarks) -> Option<String> {
        let name = self.name();
        let renamed = RENAMED.iter().find(|(old, _)| *old == name).map(|(_, new)| *new);
        let is_text = self.parameter("VALUE").is_some_and(|kind| kind.eq_ignore_ascii_case("text"));
        let mut line = renamed.or(self.head.split(';').next())?.to_owned();
        let is_date = matches!(renamed.unwrap_or(&name), "BDAY" | "ANNIVERSARY" | "DEATHDATE") && !is_text;
        if is_date {
            if date::is_blank(&value) {
                return None;
            }
            let Some(date) = date::basic(&value, None) else {
                remarks.drop_property(&format!("{name}:{value}"));
                return None;
            };
            value = date;
        } else if name == "REV" {
            value = basic_timestamp(&value).unwrap_or(value);
        } else if name != "NOTE" {
            value = value.trim().to_owned();
        }
        let is_base64 = self.is_base64();
        let is_spent = |parameter: &&str| {
            is_encoding(parameter, QUOTED_PRINTABLE) || !is_base64 && value_of(parameter, "CHARSET").is_some()
        };
        line.extend(
            self.parameters().filter(|parameter| !is_spent(parameter)).flat_map(|parameter| [";", standard(parameter)]),
        );
        if name == "PHOTO" && is_base64 && self.parameter("TYPE").is_none() {
            let picture = PICTURES.iter().find(|(start, _)| value.starts_with(start));
            line.extend(picture.map(|(_, format)| format!(";TYPE={format}")));
        }
        Some(format!("{line}:{value}\r\n"))
    }
}

/// Replaces Roundcube's own types of phone numbers.
fn standard(parameter: &str) -> &str {
    match value_of(parameter, "TYPE").map(str::to_ascii_lowercase).as_deref() {
        Some("home2") => "TYPE=home",
        Some("work2") => "TYPE=work",
        Some("homefax") => "TYPE=home,fax",
        Some("workfax") => "TYPE=work,fax",
        _ => parameter,
    }
}

pub fn basic_timestamp(text: &str) -> Option<String> {
    let time = chrono::DateTime::parse_from_rfc3339(text.trim()).ok()?;
    Some(time.to_utc().format("%Y%m%dT%H%M%SZ").to_string())
}
