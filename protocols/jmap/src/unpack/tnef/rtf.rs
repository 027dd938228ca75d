//! Extracts the text of an RTF document, or the HTML that Outlook has encapsulated in it (MS-OXRTFEX).

use super::code_page;
use crate::limits::parts::RTF_DEPTH_MAX;
use encoding_rs::Encoding;
use std::collections::BTreeMap;

/// The format in which the author wrote.
#[derive(Clone, Copy, Default, PartialEq)]
pub enum Origin {
    #[default]
    Rtf,
    Text,
    Html,
}

/// State that ends with its group.
#[derive(Clone, Copy, Default)]
struct Group {
    /// A destination without text, such as the font table.
    is_skipped: bool,
    /// Within `\htmlrtf`, which the original HTML did not have.
    is_rtf_only: bool,
    font: Option<i32>,
    /// `\uc`: characters after a `\u` that repeat it for old readers.
    fallback_length: Option<i32>,
}

#[derive(Default)]
struct Extractor {
    origin: Origin,
    code_page: u32,
    fonts: BTreeMap<i32, &'static Encoding>,
    group: Group,
    fallback_left: i32,
    /// Not decoded yet, because a character may have several bytes.
    pending: Vec<u8>,
    /// UTF-16, because `\u` writes surrogates one by one.
    text: Vec<u16>,
}

/// HTML for [`Origin::Html`], else plain text. `None` if it is no RTF, is cut off or is nested too deeply.
pub fn read(source: &[u8]) -> Option<(Origin, String)> {
    let mut rest = source.strip_prefix(b"{").filter(|rest| rest.starts_with(b"\\rtf"))?;
    let (mut extractor, mut outer) = (Extractor::default(), Vec::new());
    loop {
        match *rest.split_off_first()? {
            b'{' if outer.len() == RTF_DEPTH_MAX => return None,
            b'{' => outer.push(extractor.group),
            b'}' => {
                extractor.flush();
                let Some(group) = outer.pop() else { break };
                (extractor.group, extractor.fallback_left) = (group, 0);
            }
            b'\\' if rest.first()?.is_ascii_alphabetic() => match control_word(&mut rest) {
                (b"bin", length) => rest = rest.get(usize::try_from(length.unwrap_or(0)).ok()?..)?,
                (word, number) => extractor.word(word, number),
            },
            b'\\' => extractor.symbol(&mut rest)?,
            b'\r' | b'\n' | 0 => {}
            octet => extractor.octet(octet),
        }
    }
    Some((extractor.origin, String::from_utf16_lossy(&extractor.text)))
}

/// `letters ["-"] [digits] [" "]`
fn control_word<'a>(rest: &mut &'a [u8]) -> (&'a [u8], Option<i32>) {
    let (word, behind) = rest.split_at(rest.iter().take_while(|octet| octet.is_ascii_alphabetic()).count());
    let sign = usize::from(matches!(behind, [b'-', b'0'..=b'9', ..]));
    let (number, behind) = behind.split_at(sign + behind[sign..].iter().take_while(|it| it.is_ascii_digit()).count());
    *rest = behind.strip_prefix(b" ").unwrap_or(behind);
    (word, str::from_utf8(number).ok().and_then(|number| number.parse().ok()))
}

impl Extractor {
    fn symbol(&mut self, rest: &mut &[u8]) -> Option<()> {
        match *rest.split_off_first()? {
            b'\'' => self.octet(u8::from_str_radix(str::from_utf8(rest.split_off(..2)?).ok()?, 16).ok()?),
            b'*' => self.group.is_skipped |= !(self.origin == Origin::Html && rest.starts_with(b"\\htmltag")),
            b'~' => self.push("\u{a0}".encode_utf16()),
            b'_' => self.octet(b'-'),
            b'\r' | b'\n' => self.word(b"par", None),
            octet @ (b'\\' | b'{' | b'}') => self.octet(octet),
            _ => {}
        }
        Some(())
    }

    fn word(&mut self, word: &[u8], number: Option<i32>) {
        self.flush();
        match (word, number) {
            (b"fromhtml", _) => self.origin = Origin::Html,
            (b"fromtext", _) => self.origin = Origin::Text,
            (b"ansicpg", Some(number)) => self.code_page = number.unsigned_abs(),
            (b"f" | b"deff", _) => self.group.font = number,
            (b"fcharset", Some(charset)) => self.fonts.extend(self.group.font.zip(code_page::of_font(charset))),
            (b"htmlrtf", _) => self.group.is_rtf_only = number != Some(0),
            (b"htmltag", _) => (self.group.is_rtf_only, self.group.font) = (false, None),
            (b"fonttbl" | b"colortbl" | b"stylesheet" | b"info" | b"pict", _) => self.group.is_skipped = true,
            (b"pntext" | b"listtext", _) => self.group.is_skipped |= self.origin == Origin::Html,
            (b"uc", _) => self.group.fallback_length = number,
            (b"u", Some(unit)) => {
                // Units above 32767 are written as negative numbers.
                self.push([unit as u16]);
                self.fallback_left = self.group.fallback_length.unwrap_or(1);
            }
            _ => self.push(characters(word).encode_utf16()),
        }
    }

    fn is_shown(&self) -> bool {
        !self.group.is_skipped && !self.group.is_rtf_only
    }

    fn octet(&mut self, octet: u8) {
        if self.fallback_left > 0 {
            self.fallback_left -= 1;
        } else if self.is_shown() {
            self.pending.push(octet);
        }
    }

    fn push(&mut self, units: impl IntoIterator<Item = u16>) {
        self.flush();
        if self.is_shown() {
            self.text.extend(units);
        }
    }

    fn flush(&mut self) {
        if !self.pending.is_empty() {
            let of_font = self.group.font.and_then(|font| self.fonts.get(&font).copied());
            let encoding = of_font.unwrap_or_else(|| code_page::encoding(self.code_page));
            self.text.extend(encoding.decode_without_bom_handling(&self.pending).0.encode_utf16());
            self.pending.clear();
        }
    }
}

fn characters(word: &[u8]) -> &'static str {
    match word {
        b"par" | b"line" | b"row" | b"page" | b"sect" => "\r\n",
        b"tab" | b"cell" => "\t",
        b"emspace" | b"enspace" => " ",
        b"emdash" => "—",
        b"endash" => "–",
        b"bullet" => "•",
        b"lquote" => "‘",
        b"rquote" => "’",
        b"ldblquote" => "“",
        b"rdblquote" => "”",
        _ => "",
    }
}
