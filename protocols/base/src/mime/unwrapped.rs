//! The text of a part as searches read it: line breaks that may be within a word are taken out. These are the folds of
//! calendars and contact cards, soft breaks of flowed text, and breaks in scripts that have no spaces.

use std::io;
use std::ops::ControlFlow;

use words::wraps_anywhere;

use super::content::visit_filtered;
use super::parameters::find_parameter;
use super::read_at::ReadAt;
use super::structure::Part;
use crate::limits::mime::WRAP_GAP_BYTES_MAX;

/// The beginning of the text that is searched in a part, `bytes_max` of it at most.
///
/// # Errors
/// The reader's.
pub fn unwrapped_text(part: &Part, source: &mut dyn ReadAt, bytes_max: usize) -> io::Result<String> {
    let mut text = String::new();
    visit_unwrapped(part, source, |piece| {
        text.push_str(piece);
        if text.len() > bytes_max { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    })?;
    text.truncate(text.floor_char_boundary(bytes_max));
    Ok(text)
}

/// Feeds the text to `visit` until it breaks. No piece ends within a decomposed Hangul syllable.
pub(super) fn visit_unwrapped(
    part: &Part,
    source: &mut dyn ReadAt,
    mut visit: impl FnMut(&str) -> ControlFlow<()>,
) -> io::Result<()> {
    let is_folded = matches!(&*part.subtype, "calendar" | "x-vcalendar" | "ics" | "vcard" | "x-vcard" | "directory");
    let is_flowed = has_parameter(part, "format", "flowed") && has_parameter(part, "delsp", "yes");
    let mut folds = Folds::default();
    // A fold may be within a character (RFC 5545 section 3.1), so it goes before the charset is decoded.
    let mut unfold = |octets: &mut Vec<u8>| folds.remove(octets);
    let filter = is_folded.then_some::<&mut dyn FnMut(&mut Vec<u8>)>(&mut unfold);
    let (mut flowed, mut wraps, mut is_escaped) = (Flowed::default(), Wraps::default(), false);
    let (mut paragraphs, mut text) = (String::new(), String::new());
    visit_filtered(part, source, filter, |piece, is_last| {
        if is_folded {
            unescape(piece, &mut is_escaped, &mut text);
        } else if is_flowed {
            paragraphs.clear();
            flowed.push(piece, is_last, &mut paragraphs);
            wraps.push(&paragraphs, is_last, &mut text);
        } else if text.is_empty() && !wraps.is_open && precedes_unspaced_scripts(piece) {
            return visit(piece);
        } else {
            wraps.push(piece, is_last, &mut text);
        }
        let is_initial =
            |(_, last): &(usize, char)| !is_last && matches!(last, '\u{1100}'..='\u{1112}' | '\u{ac00}'..='\u{d7a3}');
        let end = text.char_indices().rev().take(2).find(is_initial).map_or(text.len(), |(at, _)| at);
        let flow = visit(&text[..end]);
        text.drain(..end);
        flow
    })?;
    Ok(())
}

/// Whether all characters take at most two bytes. The greatest byte is found by vector instructions.
fn precedes_unspaced_scripts(text: &str) -> bool {
    text.bytes().fold(0, u8::max) < 0xe0
}

fn has_parameter(part: &Part, name: &str, value: &str) -> bool {
    find_parameter(&part.parameters, name).is_some_and(|found| found.value.eq_ignore_ascii_case(value.as_bytes()))
}

/// RFC 5545 section 3.1, RFC 6350 section 3.2: a line that begins with white space continues the one before.
#[derive(Default)]
struct Folds {
    is_after_break: bool,
    /// UTF-16 is left as it is.
    has_nul: bool,
}

impl Folds {
    fn remove(&mut self, octets: &mut Vec<u8>) {
        self.has_nul |= octets.contains(&0);
        if self.has_nul {
            return;
        }
        let mut kept = Vec::with_capacity(octets.len() + 2);
        for &octet in octets.iter().filter(|octet| **octet != b'\r') {
            let is_after_break = std::mem::replace(&mut self.is_after_break, octet == b'\n');
            if is_after_break && matches!(octet, b' ' | b'\t') {
                continue;
            }
            if is_after_break {
                kept.extend_from_slice(b"\r\n");
            }
            kept.extend((octet != b'\n').then_some(octet));
        }
        *octets = kept;
    }
}

/// RFC 5545 section 3.3.11
fn unescape(text: &str, is_escaped: &mut bool, into: &mut String) {
    for character in text.chars() {
        match (std::mem::take(is_escaped), character) {
            (false, '\\') => *is_escaped = true,
            (true, 'n' | 'N') => into.push('\n'),
            (false, _) | (true, '\\' | ',' | ';') => into.push(character),
            (true, _) => into.extend(['\\', character]),
        }
    }
}

/// RFC 3676 section 4.2: with `DelSp=yes` a space and a line break may be in the middle of a word. The next line continues it
/// behind its quote marks, if it has as many.
#[derive(Default)]
struct Flowed {
    /// The soft break, or what may become one, and the quote marks behind it.
    held: String,
    /// Quote marks of this line and of the one before.
    depth: usize,
    depth_before: usize,
    is_in_content: bool,
}

impl Flowed {
    fn push(&mut self, text: &str, is_last: bool, into: &mut String) {
        for line in text.split_inclusive('\n') {
            let content = if self.is_in_content { Some(line) } else { self.behind_quotes(line, into) };
            let Some(content) = content else { continue };
            self.held.push_str(content);
            let soft = [" \r\n", " \n", " \r", " "].into_iter().find(|end| self.held.ends_with(end)).unwrap_or("");
            let end = self.held.len() - soft.len();
            into.push_str(&self.held[..end]);
            self.held.drain(..end);
            if content.ends_with('\n') {
                (self.depth_before, self.depth, self.is_in_content) = (self.depth, 0, false);
            }
        }
        if is_last {
            into.push_str(&self.held);
        }
    }

    /// The rest of a line; `None` when the piece ends in its quote marks.
    fn behind_quotes<'a>(&mut self, line: &'a str, into: &mut String) -> Option<&'a str> {
        let rest = line.trim_start_matches('>');
        self.depth += line.len() - rest.len();
        let content = rest.strip_prefix(' ').unwrap_or(rest);
        self.held.push_str(&line[..line.len() - content.len()]);
        if rest.is_empty() && self.held.len() <= WRAP_GAP_BYTES_MAX {
            return None;
        }
        let is_continued = self.held.contains('\n') && self.depth == self.depth_before;
        if !is_continued {
            into.push_str(&self.held);
        }
        self.held.clear();
        self.is_in_content = true;
        Some(content)
    }
}

/// Chinese, Japanese and Thai are wrapped anywhere: one line break between two of their characters divides nothing, nor do the
/// indentation and quote marks behind it.
#[derive(Default)]
struct Wraps {
    /// Whether such a character came before `gap`.
    is_open: bool,
    gap: String,
}

impl Wraps {
    fn push(&mut self, text: &str, is_last: bool, into: &mut String) {
        for mut line in text.split_inclusive('\n') {
            if self.is_open {
                let rest = line.trim_start_matches(['\r', '\n', ' ', '\t', '>', '\u{3000}']);
                self.gap.push_str(&line[..line.len() - rest.len()]);
                line = rest;
                let is_short = self.gap.len() <= WRAP_GAP_BYTES_MAX;
                if rest.is_empty() && is_short {
                    continue;
                }
                let indentation = self.gap.trim_start_matches('\r').strip_prefix('\n');
                let is_one_break = indentation.is_some_and(|indentation| !indentation.contains('\n'));
                if !(is_short && is_one_break && rest.starts_with(wraps_anywhere)) {
                    into.push_str(&self.gap);
                }
                self.gap.clear();
            }
            let (content, end) = line.split_at(line.trim_end_matches(['\r', '\n']).len());
            into.push_str(content);
            self.is_open = content.ends_with(wraps_anywhere);
            if self.is_open { &mut self.gap } else { &mut *into }.push_str(end);
        }
        if is_last {
            into.push_str(&self.gap);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mime::search_strings::search_strings;
    use crate::mime::testing::structure_of;
    use crate::mime::{Needle, TextScope, TextSearch};

    /// Reads one octet at a time.
    struct Slow<'a>(&'a [u8]);

    impl ReadAt for Slow<'_> {
        fn read_at(&mut self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
            self.0.read_at(offset, &mut buffer[..1])
        }
    }

    #[test]
    fn lines_are_joined_in_any_chunks() {
        let flowed = "text/plain; format=flowed; delsp=yes";
        for (kind, body, expected) in [
            (flowed, "Donau \r\ndampfer  \r\nfahrt\r\nneu ".as_bytes(), "Donaudampfer fahrt\r\nneu "),
            (flowed, b">> Do \r\n>> nau \r\n> eins\r\n> \r\n> zwei", ">> Donau \r\n> eins\r\n> \r\n> zwei"),
            ("text/plain", "製\r\n品\n> です\r\n\r\n次\r\na\r\n日\r\n".as_bytes(), "製品です\r\n\r\n次\r\na\r\n日\r\n"),
            ("text/plain", "회의\r\n자료 東 京".as_bytes(), "회의\r\n자료 東 京"),
            ("text/calendar", b"A:K\xc3\r\n \xbcche\\, Raum\\nB\\\\n\r\nC:d\n\te", "A:Küche, Raum\nB\\n\r\nC:de"),
        ] {
            let message = [format!("Content-Type: {kind}\r\n\r\n").as_bytes(), body].concat();
            let part = &structure_of(&message).parts[0];
            assert_eq!(unwrapped_text(part, &mut &message[..], 100).unwrap(), expected);
            assert_eq!(unwrapped_text(part, &mut Slow(&message), 100).unwrap(), expected);
        }
    }

    #[test]
    fn a_decomposed_syllable_is_found_across_chunks() {
        let message = "\r\n\u{1112}\u{1161}\u{11ab}\u{1100}\u{1173}\u{11af} \u{ac00}\u{11a8}".as_bytes();
        let digest = crate::mime::testing::digest_of(message);
        let wanted = ["한글 각", "한그"].map(|text| (TextScope::Body, Needle::new(text)));
        assert_eq!(TextSearch::run(&digest.structure, &wanted, &mut Slow(message)).unwrap(), [true, false]);
        let strings = search_strings(&digest, &mut Slow(message), &mut |_| ControlFlow::Break(())).unwrap().unwrap();
        let is_indexed =
            |(_, needle): (TextScope, Needle)| needle.substring(&[words::Scope::Body]).unwrap().is_in(&strings);
        assert_eq!(wanted.map(is_indexed), [true, false]);
    }
}
