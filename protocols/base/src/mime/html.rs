//! The text a person sees of an HTML mail: no tags, styles or scripts; blocks divided by spaces; entities decoded.
//! White space is left as it is. Work is linear in the input, which may be cut off anywhere.

use mail_parser::decoders::html::add_html_token;
use memchr::{memchr, memmem};

use super::charset;
use super::own_text::is_attribution;

/// Elements whose content is not shown.
const HIDDEN: [&str; 6] = ["script", "style", "template", "textarea", "title", "xml"];

/// Elements that begin a line of their own, or end one.
const BLOCKS: [&str; 42] = [
    "address",
    "article",
    "aside",
    "blockquote",
    "body",
    "br",
    "caption",
    "center",
    "dd",
    "details",
    "dir",
    "div",
    "dl",
    "dt",
    "fieldset",
    "figcaption",
    "figure",
    "footer",
    "form",
    "h1",
    "h2",
    "h3",
    "h4",
    "h5",
    "h6",
    "header",
    "hr",
    "li",
    "main",
    "menu",
    "nav",
    "ol",
    "option",
    "p",
    "pre",
    "section",
    "table",
    "tbody",
    "td",
    "th",
    "tr",
    "ul",
];

/// What mail programs write into the tag of a `blockquote` that quotes a message, without quotation marks.
const QUOTE_MARKS: [&str; 5] = ["type=cite", "cite=mid:", "gmail_quote", "protonmail_quote", "iosymail"];

/// Entities that HTML knows without their semicolon too, as far as mail uses them so.
const OPEN_ENTITIES: [&str; 7] = ["amp", "copy", "gt", "lt", "nbsp", "quot", "reg"];

/// Octets of the longest name of an entity.
const ENTITY_BYTES_MAX: usize = 32;

/// Octets of markup that tell what it is: more than the longest name of an element, with its brackets.
const LOOKAHEAD_BYTES: usize = 16;

/// The visible text.
pub fn visible_text(html: &str) -> String {
    let mut text = String::new();
    VisibleText::default().push(html, true, &mut text);
    text
}

/// The visible text with a line for each block, and `>` before the lines of a `blockquote` that quotes a message.
pub(super) fn visible_lines(html: &str) -> String {
    let (mut lines, mut piece) = (String::new(), String::new());
    let mut depth = 0_usize;
    // Each line is searched for an attribution at most once, which keeps the work linear.
    let mut searched_bytes = 0;
    let mut rest = html;
    loop {
        let (text, markup) = rest.split_at(memchr(b'<', rest.as_bytes()).unwrap_or(rest.len()));
        piece.clear();
        push_text(text, &mut piece);
        for line in piece.split_inclusive('\n') {
            lines.extend(line.strip_suffix('\n').map_or([line, ""], |line| [line, " "]));
        }
        let is_tag = |tag: &str| markup.get(..tag.len()).is_some_and(|start| start.eq_ignore_ascii_case(tag));
        piece.clear();
        let Some(Ok(behind)) = (!markup.is_empty()).then(|| behind_markup(markup, &mut piece)) else { return lines };
        if is_tag("<blockquote") {
            let tag = &markup[..markup.len() - behind.len()];
            depth += usize::from(depth > 0 || quotes_message(tag, &lines[searched_bytes..]));
            searched_bytes = lines.len();
        } else if is_tag("</blockquote") {
            depth = depth.saturating_sub(1);
        }
        lines.push_str(match &*piece {
            " " if depth > 0 => "\n>",
            " " => "\n",
            text => text,
        });
        rest = behind;
    }
}

/// Authors also use `blockquote` to indent and for pull quotes. Those have neither a mark nor an attribution.
fn quotes_message(tag: &str, lines_above: &str) -> bool {
    let tag = tag.to_ascii_lowercase().replace(['"', '\'', ' '], "");
    QUOTE_MARKS.into_iter().any(|mark| tag.contains(mark))
        || lines_above.trim_end().lines().next_back().is_some_and(is_attribution)
}

/// The visible text of HTML that comes in pieces: however it is cut, the words are the same.
#[derive(Default)]
pub(super) struct VisibleText {
    /// Precedes the next piece: the beginning of a tag or entity, or an [`Unfinished`].
    held: String,
}

/// Markup that does not end in this piece, shortened to a few octets that the rest continues in the same way.
type Unfinished = String;

impl VisibleText {
    /// Appends the text of a piece.
    pub(super) fn push(&mut self, piece: &str, is_last: bool, into: &mut String) {
        let joined;
        let mut rest = piece;
        if !self.held.is_empty() {
            joined = std::mem::take(&mut self.held) + piece;
            rest = &joined;
        }
        while let Some(start) = memchr(b'<', rest.as_bytes()) {
            let (before, markup) = rest.split_at(start);
            push_text(before, into);
            let is_known = is_last || markup.len() >= LOOKAHEAD_BYTES;
            match if is_known { behind_markup(markup, into) } else { Err(markup.to_owned()) } {
                Ok(behind) => rest = behind,
                Err(unfinished) => {
                    self.held = unfinished;
                    return;
                }
            }
        }
        let entity = rest.rfind('&').filter(|start| !is_last && rest.len() - start <= ENTITY_BYTES_MAX + 1);
        let (text, held) = rest.split_at(entity.unwrap_or(rest.len()));
        push_text(text, into);
        self.held.push_str(held);
    }
}

/// Passes over one tag or comment at the start of `markup`, and over an element that is not shown.
fn behind_markup<'a>(markup: &'a str, into: &mut String) -> Result<&'a str, Unfinished> {
    let inner = &markup[1..];
    if inner.starts_with("!--") {
        let end = memmem::find(&inner.as_bytes()[1..], b"-->");
        return end.map(|end| &inner[end + 4..]).ok_or_else(|| format!("<!-- {}", tail(inner, 2)));
    }
    let named = inner.strip_prefix('/').unwrap_or(inner);
    if !named.starts_with(|first: char| first.is_ascii_alphabetic() || matches!(first, '!' | '?')) {
        into.push('<');
        return Ok(inner);
    }
    let name_end = named.find(|character: char| !character.is_ascii_alphanumeric()).unwrap_or(named.len());
    let (name, attributes) = named.split_at(name_end);
    if find_name(&BLOCKS, name).is_some() {
        into.push(' ');
    }
    let hidden = find_name(&HIDDEN, name).filter(|_| named.len() == inner.len());
    let rest = behind_tag(hidden.unwrap_or("span"), attributes)?;
    hidden.map_or(Ok(rest), |name| behind_element(rest, name))
}

/// `names` are in lower case. This runs for every tag, and the first letter rules out most of them.
fn find_name(names: &[&'static str], name: &str) -> Option<&'static str> {
    let first = name.bytes().next()?.to_ascii_lowercase();
    names.iter().copied().find(|known| known.as_bytes().first() == Some(&first) && known.eq_ignore_ascii_case(name))
}

fn tail(text: &str, bytes: usize) -> &str {
    &text[text.floor_char_boundary(text.len().saturating_sub(bytes))..]
}

/// Behind the `>` that ends a tag; one in a quoted attribute does not. `name` is for the unfinished form.
fn behind_tag<'a>(name: &str, attributes: &'a str) -> Result<&'a str, Unfinished> {
    let (mut position, mut before) = (0, b' ');
    while let Some(&octet) = attributes.as_bytes().get(position) {
        position += 1;
        match octet {
            b'>' => return Ok(&attributes[position..]),
            b'"' | b'\'' if before == b'=' => {
                let value = memchr(octet, &attributes.as_bytes()[position..]);
                position += 1 + value.ok_or_else(|| format!("<{name} ={}", char::from(octet)))?;
            }
            _ => {}
        }
        if !octet.is_ascii_whitespace() {
            before = octet;
        }
    }
    Err(if before == b'=' { format!("<{name} =") } else { format!("<{name} ") })
}

/// Behind the end tag of an element whose content is no markup.
fn behind_element<'a>(content: &'a str, name: &str) -> Result<&'a str, Unfinished> {
    let is_end = |at: &usize| {
        let tag = content.as_bytes().get(at + 2..at + 2 + name.len());
        tag.is_some_and(|tag| tag.eq_ignore_ascii_case(name.as_bytes()))
    };
    match memmem::find_iter(content.as_bytes(), "</").find(is_end) {
        Some(end) => behind_tag("span", &content[end + 2 + name.len()..]),
        None => Err(format!("<{name}>{}", tail(content, LOOKAHEAD_BYTES))),
    }
}

/// Appends text between tags with its entities decoded.
fn push_text(text: &str, into: &mut String) {
    let mut rest = text;
    while let Some(start) = memchr(b'&', rest.as_bytes()) {
        into.push_str(&rest[..start]);
        rest = &rest[start..];
        let length = push_entity(rest, into).unwrap_or_else(|| {
            into.push('&');
            1
        });
        rest = &rest[length..];
    }
    into.push_str(rest);
}

/// Appends what the entity at the start of `text` stands for and returns its length; `None` when it is none.
fn push_entity(text: &str, into: &mut String) -> Option<usize> {
    let belongs = |octet: u8| octet.is_ascii_alphanumeric() || octet == b'#';
    let name_bytes = text.bytes().skip(1).take(ENTITY_BYTES_MAX).take_while(|octet| belongs(*octet)).count();
    let name = &text[1..=name_bytes];
    let is_closed = text[1 + name_bytes..].starts_with(';');
    let length = 1 + name_bytes + usize::from(is_closed);
    if let Some(number) = name.strip_prefix('#') {
        let code = match number.strip_prefix(['x', 'X']) {
            Some(digits) => u32::from_str_radix(digits, 16),
            None => number.parse(),
        };
        into.push_str(&numbered(code.ok()?));
        return Some(length);
    }
    if name.is_empty() || !is_closed && !OPEN_ENTITIES.contains(&name) {
        return None;
    }
    // An unknown name is passed on as it stands.
    add_html_token(into, format!("&{name};").as_bytes(), false);
    Some(length)
}

/// HTML takes the numbers of C1 controls for windows-1252, which old editors write: `&#146;` is an apostrophe.
fn numbered(code: u32) -> String {
    match u8::try_from(code) {
        Ok(octet @ 0x80..=0x9f) => charset::decode(Some(b"windows-1252"), &[octet]),
        _ => char::from_u32(code).unwrap_or(char::REPLACEMENT_CHARACTER).to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(html: &str) -> String {
        visible_text(html).split_ascii_whitespace().collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn blocks_are_divided_and_words_are_not() {
        for (html, expected) in [
            ("<div>one</div><div>two</div>", "one two"),
            ("one<br>two<BR/>three<br />four", "one two three four"),
            ("<tr><td>a</td><td>b</td></tr><li>c<h1>d</h1>e<p>f", "a b c d e f"),
            ("<b>wo</b>r<span class=\"a>b\">d</span><a href='x'>s</a>", "words"),
            ("a < b && c > d <3 </ e", "a < b && c > d <3 </ e"),
        ] {
            assert_eq!(text(html), expected, "{html}");
        }
    }

    #[test]
    fn what_is_not_shown_is_left_out() {
        for html in [
            "<title>x</title><style type=\"text/css\">a > b { }</STYLE >seen<script>if (a < b) x</script>",
            "<!-- a <b> -->seen<!--[if mso]><p>x</p><![endif]--><!-->",
            "<!DOCTYPE html><?xml version=\"1.0\"?>seen<![if !mso]><![endif]>",
            "<xml><w:View>Normal</w:View></xml>seen<style>cut off",
            "seen<a href=\"cut off",
            "seen</style>",
        ] {
            assert_eq!(text(html), "seen", "{html}");
        }
    }

    proptest::proptest! {
        #[test]
        fn html_in_pieces_has_the_same_words(
            html in "(<p|<b|<style|</style|</p|<!--|-->|<|>|>|>|=|\"|'| |&|&uuml;|&#33|word|é|-|a long run of text){0,40}",
            length in 1..40_usize,
        ) {
            let (mut visible, mut seen) = (VisibleText::default(), String::new());
            for piece in html.chars().collect::<Vec<_>>().chunks(length) {
                visible.push(&String::from_iter(piece), false, &mut seen);
                assert!(visible.held.len() < 64, "{}", visible.held);
            }
            visible.push("", true, &mut seen);
            assert_eq!(seen.split_ascii_whitespace().collect::<Vec<_>>().join(" "), text(&html));
        }
    }

    #[test]
    fn entities_are_decoded() {
        for (html, expected) in [
            ("Gr&uuml;&szlig;e&#33; &#x20AC;&#8364; &lt;b&gt; &amp;amp;", "Grüße! €€ <b> &amp;"),
            ("it&#146;s", "it’s"),
            ("a&amp b&quotc&lt", "a& b&quotc<"),
            ("AT&T R&D; &nowhere; &#; &#xfffffff; &", "AT&T R&D; &nowhere; &#; \u{fffd} &"),
        ] {
            assert_eq!(text(html), expected, "{html}");
        }
    }
}
