//! A short plain text that lets a person recognise the message (RFC 8970, and JMAP's preview). In: the tree and
//! the file by ranges; out: one line of text. Reads a bounded beginning of one part.

use std::io;
use std::ops::ControlFlow;

use super::content::visit_text;
use super::html::visible_lines;
use super::own_text::own_lines;
use super::read_at::ReadAt;
use super::related::related_root;
use super::structure::{Part, Structure};
use crate::limits::mime::{
    PREVIEW_CHARACTERS_MAX, PREVIEW_LINES_MAX, PREVIEW_PARTS_MAX, PREVIEW_SOURCE_BYTES_MAX, READ_CHUNK_BYTES,
};

/// The beginning of the first text a reader would be shown that is not blank, without quotes, on one line of at most
/// `PREVIEW_CHARACTERS_MAX` characters. Empty when there is no text. Errors are the reader's.
pub fn preview(structure: &Structure, source: &mut dyn ReadAt) -> io::Result<String> {
    for part in shown_parts(structure).into_iter().take(PREVIEW_PARTS_MAX) {
        let text = beginning(part, source)?;
        let own = |text: &str| without_rules(&own_lines(text, PREVIEW_LINES_MAX));
        let line = one_line(&match &*part.subtype {
            "html" => own(&visible_lines(&text)),
            "calendar" => summary(&text),
            _ => own(&text),
        });
        if !line.is_empty() {
            return Ok(line);
        }
    }
    Ok(String::new())
}

/// The texts of a message in the order in which they are shown; of alternatives the plain one first. Those of
/// embedded messages and of types that are not written to be read, such as calendars, come last.
fn shown_parts(structure: &Structure) -> Vec<&Part> {
    let mut ranked = Vec::new();
    if let Some(root) = structure.root() {
        rank_texts(structure, root, false, &mut ranked);
    }
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked.into_iter().map(|(_, part)| part).collect()
}

/// The scanner bounds the depth of this recursion.
fn rank_texts<'a>(structure: &'a Structure, part: &'a Part, is_embedded: bool, into: &mut Vec<(u8, &'a Part)>) {
    let is_plain = |part: &Part| part.is_text() && &*part.subtype == "plain";
    if part.is_text() && !part.is_attachment() {
        let is_prose = matches!(&*part.subtype, "plain" | "html" | "enriched");
        into.push((u8::from(is_embedded) + 2 * u8::from(!is_prose), part));
    }
    let mut children: Vec<&Part> = structure.children(part).collect();
    if part.is_multipart() && &*part.subtype == "alternative" {
        children.sort_by_key(|child| !is_plain(child));
    }
    if let Some(up_to_root) = children.get_mut(..=related_root(structure, part)) {
        up_to_root.rotate_right(1);
    }
    for child in children {
        rank_texts(structure, child, is_embedded || part.is_message(), into);
    }
}

/// The first text of a part, by a bounded number of reads.
fn beginning(part: &Part, source: &mut dyn ReadAt) -> io::Result<String> {
    let mut text = String::new();
    let mut read_bytes = 0;
    visit_text(part, source, |piece| {
        text.push_str(piece);
        read_bytes += READ_CHUNK_BYTES;
        let is_enough = text.len() >= PREVIEW_SOURCE_BYTES_MAX || read_bytes >= 2 * PREVIEW_SOURCE_BYTES_MAX;
        if is_enough { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    })?;
    Ok(text)
}

/// The title of a calendar's first event (RFC 5545 section 3.8.1.12).
fn summary(calendar: &str) -> String {
    let unfolded = calendar.replace('\r', "").replace("\n ", "").replace("\n\t", "");
    let property = unfolded.lines().find_map(|line| line.strip_prefix("SUMMARY")?.split_once(':'));
    let unescaped = |text: &str| text.replace("\\n", " ").replace('\\', "");
    property.unwrap_or_default().1.split("\\\\").map(unescaped).collect::<Vec<_>>().join("\\")
}

/// Joins lines without those that only draw a rule, and without the rules around a heading.
fn without_rules(lines: &[&str]) -> String {
    let is_rule = |line: &str| {
        let is_drawn = |mark: char| is_stroke(mark) || matches!(mark, ' ' | '.' | '|' | '・' | 'ー');
        line.chars().nth(2).is_some() && line != "..." && line.chars().all(is_drawn)
    };
    let mut text = String::new();
    for line in lines.iter().filter(|line| !is_rule(line)) {
        let mut rest = *line;
        while let Some(start) = rest.find(is_stroke) {
            let (words, strokes) = rest.split_at(start);
            let (run, behind) = strokes.split_at(strokes.find(|mark: char| !is_stroke(mark)).unwrap_or(strokes.len()));
            // Shorter runs are dashes, emphasis or a masked number.
            text.extend([words, if run.chars().count() > 4 { " " } else { run }]);
            rest = behind;
        }
        text.extend([rest, " "]);
    }
    text
}

/// Characters with which plain text draws lines: also dashes, box drawing and geometric shapes.
fn is_stroke(character: char) -> bool {
    matches!(character, '-' | '=' | '_' | '*' | '~' | '#' | '+' | '\u{2010}'..='\u{2015}' | '\u{2500}'..='\u{25ff}')
        || matches!(character, '－' | '＝' | '＿' | '＊' | '～' | '〜')
}

/// Words with single spaces between. What cannot be seen is left out: newsletters fill the space behind their first
/// line with it, so that the text proper does not show.
fn one_line(text: &str) -> String {
    let mut line = String::new();
    let mut characters_left = PREVIEW_CHARACTERS_MAX;
    for word in text.split(|character: char| character.is_whitespace() || character.is_control()) {
        // Selectors behind a word belong to its last character.
        let word = word.trim_matches(|end| is_invisible(end) && !matches!(end, '\u{fe00}'..='\u{fe0f}'));
        if word.chars().all(is_invisible) {
            continue;
        }
        let visible = || word.chars().filter(|character| !is_padding(*character));
        if !line.is_empty() && characters_left > 0 {
            line.push(' ');
            characters_left -= 1;
        }
        line.extend(visible().take(characters_left));
        characters_left = characters_left.saturating_sub(visible().count());
        if characters_left == 0 {
            break;
        }
    }
    line.truncate(line.trim_end().len());
    line
}

/// Takes no place wherever it stands.
fn is_padding(character: char) -> bool {
    matches!(character, '\u{ad}' | '\u{34f}' | '\u{200b}' | '\u{2060}' | '\u{feff}')
}

/// Takes no place, or none with ink, in a word of its own; beside letters it shapes them.
fn is_invisible(character: char) -> bool {
    is_padding(character)
        || matches!(character, '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{17b4}' | '\u{17b5}' | '\u{180b}'..='\u{180f}'
            | '\u{200c}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2061}'..='\u{206f}' | '\u{2800}' | '\u{3164}'
            | '\u{fe00}'..='\u{fe0f}' | '\u{ffa0}')
}

#[cfg(test)]
mod tests {
    use super::super::scanner::Scanner;
    use super::*;

    fn preview_of(message: &str) -> String {
        let mut scanner = Scanner::new();
        scanner.push(message.as_bytes());
        preview(&scanner.finish(), &mut message.as_bytes()).unwrap()
    }

    #[test]
    fn plain_text_comes_before_html() {
        let message = "Content-Type: multipart/alternative; boundary=b\n\n--b\nContent-Type: text/html\n\n<p>rich</p>\n\
                       --b\nContent-Type: text/plain\n\nplain\r\n   words \n--b--\n";
        assert_eq!(preview_of(message), "plain words");
    }

    #[test]
    fn html_is_shown_without_tags_and_styles() {
        let message = "Content-Type: text/html\n\n<html><head><style>p { color: red }</style></head>\
                       <body><p>Dear&nbsp;<b>reader</b></p></body></html>";
        assert_eq!(preview_of(message), "Dear reader");
    }

    #[test]
    fn quotes_in_html_are_left_out() {
        for html in [
            "<div class=moz-cite-prefix>On 4/2/26 18:26,\n Ann wrote:<br></div><BLOCKQUOTE type=cite>Lunch?\
             <blockquote>Hi</blockquote><p>Ann</BLOCKQUOTE>a < b",
            "<p>a &lt;\r\nb</p><hr><div id=divRplyFwdMsg><b>From:</b> Ann<br>\n<b>Sent:</b> Monday</div><p>Lunch?",
        ] {
            assert_eq!(preview_of(&format!("Content-Type: text/html\n\n{html}")), "a < b", "{html}");
        }
    }

    #[test]
    fn a_blockquote_stays_unless_it_quotes_a_message() {
        for html in [
            "a<blockquote style=\"margin:0 0 0 40px;border:none\">b</blockquote>c",
            "a<blockquote class=pull_quote cite=\"https://x.test\"><p>b</p></blockquote>c",
            "a<blockquote>b<blockquote TYPE=\"cite\"><blockquote>x</blockquote>y</blockquote>c</blockquote>",
            "a b<blockquote class=\"x_gmail_quote\">x</blockquote>c",
            "a<p>Ann wrote:<br></p> <blockquote>x</blockquote><blockquote>b</blockquote>c",
        ] {
            assert_eq!(preview_of(&format!("Content-Type: text/html\n\n{html}")), "a b c", "{html}");
        }
    }

    #[test]
    fn rules_are_left_out() {
        for rule in ["-".repeat(70), "━".repeat(35), "=-".repeat(30), "* * *".to_owned(), "+---+---+".to_owned()] {
            assert_eq!(preview_of(&format!("\nShop\n{rule}\nYour order")), "Shop Your order", "{rule}");
        }
        assert_eq!(preview_of("\n======Shop======\nC++ -- card ****12\n..."), "Shop C++ -- card ****12 ...");
    }

    #[test]
    fn the_root_of_related_parts_comes_first() {
        let message = "Content-Type: multipart/related; boundary=b; start=\"<r@x>\"\n\n--b\n\nresource\n\
                       --b\nContent-Type: text/html\nContent-ID: <r@x>\n\n<p>letter\n--b--\n";
        assert_eq!(preview_of(message), "letter");
    }

    #[test]
    fn a_calendar_shows_its_title() {
        let message = "Content-Type: text/calendar\n\nBEGIN:VCALENDAR\r\nSUMMARY;LANGUAGE=en:Plans\\, bud\r\n get\r\n";
        assert_eq!(preview_of(message), "Plans, budget");
    }

    #[test]
    fn a_blank_text_gives_way_to_the_next_one() {
        let alternative = |plain: &str, html: &str| {
            preview_of(&format!(
                "Content-Type: multipart/alternative; boundary=b\n\n--b\n\n{plain}\n--b\nContent-Type: text/html\n\n\
                 {html}\n--b--\n"
            ))
        };
        assert_eq!(alternative("", "<div>one</div><div>two</div>"), "one two");
        assert_eq!(alternative(" \r\n\u{feff}\u{a0}\n", "<p>rich"), "rich");
        assert_eq!(alternative("plain", "<p>rich"), "plain");
        assert_eq!(alternative("", "<img src=x>"), "");
    }

    #[test]
    fn the_first_text_shown_comes_first() {
        let message = "Content-Type: multipart/mixed; boundary=b\n\n--b\nContent-Type: message/rfc822\n\n\nembedded\n\
                       --b\nContent-Type: text/calendar\n\nBEGIN:VCALENDAR\n--b\nContent-Type: text/html\n\n<p>letter\n\
                       --b\n\nfooter of the list\n--b--\n";
        assert_eq!(preview_of(message), "letter");
        assert_eq!(preview_of(&message.replace("letter", "").replace("footer of the list", "")), "embedded");
    }

    #[test]
    fn padding_behind_a_preheader_is_not_shown() {
        let padding = "&#847;&zwnj;&nbsp;&#8199;&shy;&#8203; ".repeat(100);
        let message =
            format!("Content-Type: text/html\n\n<div style=\"display:none\">New offers{padding}</div><p>Dear Ann");
        assert_eq!(preview_of(&message), "New offers Dear Ann");
        // Joiners belong to words and emoji.
        let joined = "می\u{200c}خواهم 👩\u{200d}👧 \u{200c}\u{200d} Donau\u{ad}dampf";
        assert_eq!(preview_of(&format!("\n{joined}")), "می\u{200c}خواهم 👩\u{200d}👧 Donaudampf");
    }

    #[test]
    fn utf16_has_no_mark_in_its_preview() {
        let mut message = b"Content-Type: text/plain; charset=utf-16\n\n".to_vec();
        message.extend_from_slice(b"\xfe\xff\0h\0i");
        let mut scanner = Scanner::new();
        scanner.push(&message);
        assert_eq!(preview(&scanner.finish(), &mut &*message).unwrap(), "hi");
    }

    #[test]
    fn it_is_cut_by_characters() {
        let line = preview_of(&format!("\n{}", "é".repeat(1000)));
        assert_eq!(line.chars().count(), PREVIEW_CHARACTERS_MAX);
    }

    #[test]
    fn a_message_without_text_has_none() {
        assert_eq!(preview_of("Content-Type: image/png\n\nxxxx"), "");
        assert_eq!(preview_of(""), "");
    }
}
