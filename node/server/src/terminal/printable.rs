//! Text of others made fit for a terminal and for a line of a log: what a remote server, a peer or a client said may hold
//! escape sequences, bells, line ends that forge a line, and marks that turn the direction of writing.
//! Everything that people see goes through here: log lines, tables, error texts, JSON on standard output.

use std::borrow::Cow;
use std::fmt::Write as _;
use std::io::{self, Write};

/// The text with everything that is not to be seen written as an escape of Rust (`\u{1b}`, `\n`).
pub fn printable(text: &str) -> Cow<'_, str> {
    escaped(text, is_hidden, |character, into| into.extend(character.escape_default()))
}

/// As [`printable`] for JSON: the escapes are those of RFC 8259 section 7, so the strings stay what they were. Line ends
/// and tabs stay: between tokens they mean nothing, and inside strings the encoder has escaped them.
pub fn printable_json(text: &str) -> Cow<'_, str> {
    let is_escaped = |character| is_hidden(character) && !matches!(character, '\n' | '\r' | '\t');
    escaped(text, is_escaped, |character, into| {
        // Writing to a string does not fail.
        let _ = write!(into, "\\u{:04x}", u32::from(character));
    })
}

fn escaped(text: &str, is_escaped: impl Fn(char) -> bool, escape: impl Fn(char, &mut String)) -> Cow<'_, str> {
    if !text.chars().any(&is_escaped) {
        return Cow::Borrowed(text);
    }
    let mut out = String::with_capacity(text.len() + 16);
    for character in text.chars() {
        if is_escaped(character) { escape(character, &mut out) } else { out.push(character) }
    }
    Cow::Owned(out)
}

/// C0, DEL and C1 controls (ECMA-48: U+009B alone begins a sequence), line separators, and marks that reorder the text
/// around them (Unicode Standard Annex 9, section 2). All are in the basic plane.
fn is_hidden(character: char) -> bool {
    character.is_control()
        || matches!(character, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{feff}')
}

/// A writer of whole lines, one per call as the logger makes them, that lets only printable text through.
pub struct PrintableLines<W> {
    inner: W,
    is_json: bool,
}

impl<W> PrintableLines<W> {
    /// Over a writer; `is_json` chooses the escapes.
    pub fn new(inner: W, is_json: bool) -> Self {
        PrintableLines { inner, is_json }
    }
}

impl<W: Write> Write for PrintableLines<W> {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let text = String::from_utf8_lossy(line);
        let (text, end) = text.strip_suffix('\n').map_or((&*text, ""), |text| (text, "\n"));
        let shown = if self.is_json { printable_json(text) } else { printable(text) };
        self.inner.write_all(&[shown.as_bytes(), end.as_bytes()].concat())?;
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.inner.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn controls_and_marks_of_direction_are_escaped_and_scripts_are_left() {
        assert_eq!(printable("450 x \x1b[31m\x07"), "450 x \\u{1b}[31m\\u{7}");
        assert_eq!(printable("a\r\nJan 1 forged\u{9b}2J\x7f"), "a\\r\\nJan 1 forged\\u{9b}2J\\u{7f}");
        assert_eq!(printable("\u{202e}gpj.exe\u{2028}"), "\\u{202e}gpj.exe\\u{2028}");
        for plain in ["", "Grüße, Ωμέγα, 日本語, नमस्ते, می‌خواهم, 👩‍🚀", "back\\slash"]
        {
            assert!(matches!(printable(plain), Cow::Borrowed(same) if same == plain), "{plain}");
        }
    }

    #[test]
    fn json_says_the_same_as_before() {
        let value = serde_json::json!({ "said": "450 x \x1b[31m\x07 \u{9b}\u{7f}\u{202e}\nü" });
        let text = serde_json::to_string_pretty(&value).unwrap();
        let shown = printable_json(&text);
        assert!(!shown.chars().any(|character| is_hidden(character) && character != '\n'), "{shown}");
        assert_eq!(serde_json::from_str::<serde_json::Value>(&shown).unwrap(), value);
    }

    #[test]
    fn a_line_stays_one_line() {
        for (is_json, expected) in [(false, "one\\ntwo \\u{1b}[2J\n"), (true, "one\ntwo \\u001b[2J\n")] {
            let mut out = Vec::new();
            PrintableLines::new(&mut out, is_json).write_all(b"one\ntwo \x1b[2J\n").unwrap();
            assert_eq!(String::from_utf8(out).unwrap(), expected);
        }
    }
}
