//! Splits HTML into tags and text in one pass (HTML, section 13.2.5). Reads what browsers read, but its result is never shown: it is
//! written anew by [`super::outline`] and sanitised after that.

use super::elements::{DROPPED, attribute};
use super::sheet::Sheet;
use std::collections::HashSet;

/// A piece of HTML.
#[derive(Debug, PartialEq, Eq)]
pub enum Token<'a> {
    /// Characters, with references such as `&amp;` as they are.
    Text(&'a str),
    /// A start tag; attributes that messages may not have are left out, and of two with one name the second one.
    Start(&'a str, Vec<(&'static str, &'a str)>),
    /// A form control: its attributes, and the text that shows its state, which may have a `<`.
    Input(Vec<(&'static str, &'a str)>, &'a str),
    /// An end tag.
    End(&'a str),
}

/// The tokens of a text.
pub struct Tokens<'a> {
    rest: &'a str,
    /// Elements whose end tag was looked for to the end of the text and not found: each search is made once.
    endless: HashSet<&'static str>,
    /// The attribute `media` of the last start tag.
    media: &'a str,
    /// The style sheets until now.
    pub sheets: Vec<Sheet<'a>>,
}

impl<'a> Tokens<'a> {
    pub fn new(html: &'a str) -> Tokens<'a> {
        Tokens { rest: html, endless: HashSet::new(), media: "", sheets: Vec::new() }
    }

    /// Takes so many bytes, which end at a character's end.
    fn take(&mut self, length: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at_checked(length).unwrap_or((self.rest, ""));
        self.rest = rest;
        taken
    }

    /// Takes everything before the first of these, or all.
    fn take_until(&mut self, end: impl Fn(char) -> bool) -> &'a str {
        self.take(self.rest.find(end).unwrap_or(self.rest.len()))
    }

    fn skip(&mut self, text: &str) -> bool {
        let is_next = self.rest.starts_with(text);
        self.take(if is_next { text.len() } else { 0 });
        is_next
    }

    /// After `<!--`.
    fn skip_comment(&mut self) {
        if self.skip(">") || self.skip("->") {
            return;
        }
        let mut from = 0;
        // One pass: a search for each of both ends would read the rest of the text for each comment.
        while let Some(at) = self.rest.get(from..).and_then(|rest| rest.find("--")) {
            from += at + 1;
            let behind = self.rest.get(from + 1..).unwrap_or_default();
            if let Some(length) = [">", "!>"].into_iter().find(|end| behind.starts_with(end)).map(str::len) {
                self.take(from + 1 + length);
                return;
            }
        }
        self.rest = "";
    }

    fn start(&mut self) -> Token<'a> {
        let name = self.take_until(|c| c.is_ascii_whitespace() || matches!(c, '/' | '>'));
        let mut attributes: Vec<(&'static str, &'a str)> = Vec::new();
        let (mut anchor, mut entered, mut is_checked) = (None, "", false);
        self.media = "";
        loop {
            self.take_until(|c| !c.is_ascii_whitespace() && c != '/');
            if self.rest.is_empty() || self.skip(">") {
                break;
            }
            let (key, value) = self.attribute();
            if key.eq_ignore_ascii_case("media") {
                self.media = value;
            } else if key.eq_ignore_ascii_case("name") {
                anchor = Some(value);
            } else if key.eq_ignore_ascii_case("value") {
                entered = value;
            }
            is_checked |= key.eq_ignore_ascii_case("checked");
            if let Some(key) = attribute(key).filter(|key| attributes.iter().all(|(known, _)| known != key)) {
                attributes.push((key, value));
            }
        }
        if name.eq_ignore_ascii_case("input") {
            return input(attributes, entered, is_checked);
        }
        // The name of an anchor is the target of links, like an id.
        if name.eq_ignore_ascii_case("a") && attributes.iter().all(|(key, _)| *key != "id") {
            attributes.extend(anchor.map(|anchor| ("id", anchor)));
        }
        Token::Start(name, attributes)
    }

    fn attribute(&mut self) -> (&'a str, &'a str) {
        // A name may begin with `=`, and what follows is not its value.
        let first = usize::from(self.rest.starts_with('='));
        let is_end = |c: char| c.is_ascii_whitespace() || matches!(c, '/' | '>' | '=');
        let behind = self.rest.get(first..).unwrap_or_default();
        let name = self.take(first + behind.find(is_end).unwrap_or(behind.len()));
        let after = self.rest.trim_start_matches(|c: char| c.is_ascii_whitespace());
        let Some(value) = after.strip_prefix('=') else { return (name, "") };
        self.rest = value.trim_start_matches(|c: char| c.is_ascii_whitespace());
        for quote in ["\"", "'"] {
            if self.skip(quote) {
                let value = self.take(self.rest.find(quote).unwrap_or(self.rest.len()));
                self.skip(quote);
                return (name, value);
            }
        }
        (name, self.take_until(|c| c.is_ascii_whitespace() || c == '>'))
    }

    /// Drops the content of an element that is dropped as a whole, but remembers style sheets. Without an end tag only the start tag
    /// is dropped.
    fn skip_content(&mut self, name: &str) {
        let Some(name) = DROPPED.into_iter().find(|dropped| dropped.eq_ignore_ascii_case(name)) else { return };
        if self.endless.contains(name) {
            return;
        }
        let mut from = 0;
        while let Some(at) = self.rest.get(from..).and_then(|rest| rest.find("</")) {
            from += at + 2;
            let found = self.rest.as_bytes().get(from..from + name.len());
            let next = self.rest.as_bytes().get(from + name.len());
            let ends = next.is_none_or(|next| next.is_ascii_whitespace() || matches!(next, b'/' | b'>'));
            if ends && found.is_some_and(|found| found.eq_ignore_ascii_case(name.as_bytes())) {
                let text = self.take(from - 2);
                if name == "style" {
                    self.sheets.push(Sheet { media: self.media, text });
                }
                return;
            }
        }
        self.endless.insert(name);
        // Browsers take all that follows for its text.
        if matches!(name, "script" | "style" | "title" | "plaintext") {
            self.rest = "";
        }
    }
}

fn input<'a>(mut attributes: Vec<(&'static str, &'a str)>, entered: &'a str, is_checked: bool) -> Token<'a> {
    let kind = attributes.iter().find(|(key, _)| *key == "type").map(|(_, kind)| kind.to_ascii_lowercase());
    let text = match (kind.as_deref(), is_checked) {
        (Some("checkbox"), true) => "☑",
        (Some("checkbox"), false) => "☐",
        (Some("radio"), true) => "◉",
        (Some("radio"), false) => "○",
        (Some("hidden" | "password" | "image" | "file"), _) => "",
        _ => entered,
    };
    attributes.retain(|(key, _)| matches!(*key, "class" | "id" | "style"));
    Token::Input(attributes, text)
}

impl<'a> Iterator for Tokens<'a> {
    type Item = Token<'a>;

    fn next(&mut self) -> Option<Token<'a>> {
        loop {
            if self.rest.is_empty() {
                return None;
            }
            if !self.rest.starts_with('<') {
                return Some(Token::Text(self.take_until(|c| c == '<')));
            }
            let is_name = |at: usize| self.rest.as_bytes().get(at).is_some_and(u8::is_ascii_alphabetic);
            if is_name(1) {
                self.take(1);
                let token = self.start();
                if let Token::Start(name, _) = &token {
                    self.skip_content(name);
                }
                return Some(token);
            }
            if self.rest.starts_with("</") && is_name(2) {
                self.take(2);
                let Token::Start(name, _) = self.start() else { continue };
                return Some(Token::End(name));
            }
            if self.skip("<!--") {
                self.skip_comment();
            } else if ["<!", "<?", "</"].iter().any(|start| self.rest.starts_with(start)) {
                self.take_until(|c| c == '>');
                self.skip(">");
            } else {
                return Some(Token::Text(self.take(1)));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tokens(html: &str) -> Vec<Token<'_>> {
        Tokens::new(html).collect()
    }

    #[test]
    fn tags_and_text_are_told_apart_as_browsers_do() {
        let html = "a<!-- <b> --><IMG SRC=x/y onerror=z alt='a>b' alt=\"2\"/>1 < 2<!doctype x></ ></p x>&amp;";
        let image = vec![("src", "x/y"), ("alt", "a>b")];
        let expected = [
            Token::Text("a"),
            Token::Start("IMG", image),
            Token::Text("1 "),
            Token::Text("<"),
            Token::Text(" 2"),
            Token::End("p"),
            Token::Text("&amp;"),
        ];
        assert_eq!(tokens(html), expected);
        for (html, count) in [("<!-->a", 1), ("<!--->a", 1), ("<!--a--!>b", 1), ("<!--a", 0), ("<?xml a>b", 1)] {
            assert_eq!(tokens(html).len(), count, "{html}");
        }
    }

    #[test]
    fn scripts_and_styles_have_no_tags_in_them() {
        let expected = |name| vec![Token::Start(name, vec![]), Token::End(name), Token::Text("x")];
        assert_eq!(tokens("<script>a<b></scripty></SCRIPT >x").len(), 3);
        assert_eq!(tokens("<style>p{content:'</b>'}</style>x"), expected("style"));
        let mut sheets =
            Tokens::new("<svg><style>a</style></svg><style media=print type=x>p{}</style><!--<style>b</style>-->");
        assert_eq!((&mut sheets).count(), 4);
        assert_eq!(sheets.sheets, [Sheet { media: "print", text: "p{}" }]);
        assert_eq!(tokens("<svg><style><b></svg>x"), expected("svg"));
        assert_eq!(tokens("<svg>x"), [Token::Start("svg", vec![]), Token::Text("x")]);
        assert_eq!(tokens("<script>x").len(), 1);
    }
}
