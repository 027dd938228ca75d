//! Writes HTML anew with elements that end where they should, at most [`DEPTH_MAX`] deep. Parsers take quadratic time and memory for
//! some texts: formatting that is never closed, thousands of elements within each other, a tag with a million attributes. Here a
//! text costs one pass, and the sanitiser behind gets one that is cheap. This makes nothing safe.

use super::elements::{Kind, element};
use super::sheet::Sheet;
use super::style::LOST;
use super::tokens::{Token, Tokens};
use crate::limits::{DEPTH_MAX, ELEMENTS_MAX, FORMATTING_MAX, HTML_BYTES_MAX, REPEATED_TAG_BYTES_MAX};
use std::collections::HashMap;

/// Open elements that are remembered; those beyond [`DEPTH_MAX`] have no tags in the result, but their end tags are awaited.
const STACK_MAX: usize = 2 * DEPTH_MAX;

/// HTML of bounded size and depth.
pub struct Outline<'a> {
    pub html: String,
    /// Its style sheets as they are.
    pub sheets: Vec<Sheet<'a>>,
    /// Something is missing at the end.
    pub is_cut: bool,
}

/// An element that has not ended.
struct Open {
    name: &'static str,
    kind: Kind,
    /// Its start tag, if it is in the result.
    tag: Option<String>,
    /// It is not opened again: it has ended but for those in it, or its tag is too long.
    is_over: bool,
}

#[derive(Default)]
struct Writer {
    html: String,
    open: Vec<Open>,
    /// How many of each name are open: most searches end here.
    counts: HashMap<&'static str, usize>,
    /// Open elements that are in the result, and those of them that are formatting.
    depth: usize,
    formatting: usize,
    /// Start tags in the result.
    elements: usize,
}

/// See the module.
pub fn outline(html: &str) -> Outline<'_> {
    let mut writer = Writer::default();
    let mut tokens = Tokens::new(html);
    let mut is_cut = false;
    for token in &mut tokens {
        match token {
            Token::Text("<") => writer.html.push_str("&lt;"),
            Token::Text(text) => writer.html.push_str(text),
            Token::Start(name, attributes) => writer.start(name, &attributes),
            Token::Input(attributes, text) => writer.input(&attributes, text),
            Token::End(name) => writer.end(name),
        }
        if writer.html.len() > HTML_BYTES_MAX || writer.elements > ELEMENTS_MAX {
            is_cut = true;
            break;
        }
    }
    writer.close(0);
    Outline { html: writer.html, sheets: tokens.sheets, is_cut }
}

impl Writer {
    fn start(&mut self, name: &str, attributes: &[(&'static str, &str)]) {
        // What newsletters say of the page's background belongs to the message.
        let is_right_to_left =
            || attributes.iter().any(|(key, value)| *key == "dir" && value.eq_ignore_ascii_case("rtl"));
        let is_body = name.eq_ignore_ascii_case("body") || name.eq_ignore_ascii_case("html") && is_right_to_left();
        let Some((name, kind)) = element(if is_body { "div" } else { name }) else { return };
        if !self.make_room(name, kind) || self.open.len() >= STACK_MAX {
            return;
        }
        let is_in_rows = self.open.last().is_some_and(|open| matches!(open.kind, Kind::Table | Kind::Rows));
        // Browsers would move it before the table; its text alone goes there.
        if is_in_rows && !matches!(kind, Kind::Table | Kind::Rows | Kind::Cell | Kind::Void) {
            return;
        }
        let tag = if is_body { body(attributes) } else { start_tag(name, attributes) };
        if kind == Kind::Void {
            self.html.push_str(&tag);
            self.elements += 1;
            return;
        }
        let is_shown = self.depth < DEPTH_MAX && (kind != Kind::Formatting || self.formatting < FORMATTING_MAX);
        let is_over = tag.len() > REPEATED_TAG_BYTES_MAX;
        self.push(Open { name, kind, tag: is_shown.then_some(tag), is_over });
    }

    /// No form reaches the reader, but what was ticked or entered in it does.
    fn input(&mut self, attributes: &[(&'static str, &str)], text: &str) {
        if !text.is_empty() {
            self.html.extend([start_tag("span", attributes), text.replace('<', "&lt;"), "</span>".to_owned()]);
            self.elements += 1;
        }
    }

    fn push(&mut self, open: Open) {
        if let Some(tag) = &open.tag {
            self.html.push_str(tag);
            self.elements += 1;
            self.depth += 1;
            self.formatting += usize::from(open.kind == Kind::Formatting);
        }
        *self.counts.entry(open.name).or_default() += 1;
        self.open.push(open);
    }

    /// Ends what the element ends by beginning; false when it cannot be here.
    fn make_room(&mut self, name: &'static str, kind: Kind) -> bool {
        match kind {
            Kind::Formatting if name == "a" => self.end("a"),
            Kind::Block | Kind::Table => self.end("p"),
            Kind::Item => {
                self.end("p");
                let before: &[&str] = if name == "li" { &["li"] } else { &["dd", "dt"] };
                self.close_last(before, |open| matches!(open.name, "ul" | "ol" | "dl") || is_fence(open));
            }
            _ => {}
        }
        let is_table = |open: &Open| open.kind == Kind::Table;
        match kind {
            // A table in a table, but in no cell, ends the first one.
            Kind::Table => self.close_last(&["table"], |open| open.kind == Kind::Cell),
            Kind::Cell => self.close_last(&["td", "th", "caption"], is_table),
            Kind::Rows if name == "tr" => self.close_last(&["tr", "caption", "colgroup"], is_table),
            Kind::Rows => self.close_last(&["tbody", "thead", "tfoot", "caption", "colgroup", "tr"], is_table),
            _ => {}
        }
        !matches!(kind, Kind::Cell | Kind::Rows) && name != "col" || self.is_open("table")
    }

    fn end(&mut self, name: &str) {
        if name.eq_ignore_ascii_case("br") {
            return self.html.push_str("<br>");
        }
        let name = if name.eq_ignore_ascii_case("body") { "div" } else { name };
        let Some((name, kind)) = element(name) else { return };
        let is_end = |open: &Open| match kind {
            Kind::Table => false,
            Kind::Cell | Kind::Rows => open.kind == Kind::Table,
            _ => is_fence(open),
        };
        let Some(at) = self.last(&[name], is_end) else { return };
        let is_line = |open: &Open| matches!(open.kind, Kind::Formatting | Kind::Inline);
        let (is_formatting, behind) = (kind == Kind::Formatting, self.open.get(at + 1..).unwrap_or_default());
        if is_formatting && !behind.iter().all(is_line) {
            // Paragraphs in it go on.
            if let Some(open) = self.open.get_mut(at) {
                open.is_over = true;
            }
            return;
        }
        self.close_from(at);
    }

    fn is_open(&self, name: &str) -> bool {
        self.counts.get(name).is_some_and(|count| *count > 0)
    }

    /// The last open element with one of these names, if nothing behind it is an end of the search.
    fn last(&self, names: &[&str], is_end: impl Fn(&Open) -> bool) -> Option<usize> {
        if !names.iter().any(|name| self.is_open(name)) {
            return None;
        }
        let found = self.open.iter().enumerate().rev().find(|(_, open)| names.contains(&open.name) || is_end(open));
        found.filter(|(_, open)| names.contains(&open.name)).map(|(at, _)| at)
    }

    fn close_last(&mut self, names: &[&str], is_end: impl Fn(&Open) -> bool) {
        while let Some(at) = self.last(names, &is_end) {
            self.close_from(at);
        }
    }

    /// Ends this element and all in it. Formatting in it goes on behind, except where a cell or table ends.
    fn close_from(&mut self, at: usize) {
        let closed = self.close(at);
        let ends_all = |open: &Open| matches!(open.kind, Kind::Cell | Kind::Rows | Kind::Table);
        if !closed.first().is_some_and(ends_all) {
            let again = |open: &Open| open.kind == Kind::Formatting && open.tag.is_some() && !open.is_over;
            closed.into_iter().skip(1).filter(again).for_each(|open| self.push(open));
        }
    }

    fn close(&mut self, at: usize) -> Vec<Open> {
        let closed = self.open.split_off(at.min(self.open.len()));
        for open in closed.iter().rev() {
            if let Some(count) = self.counts.get_mut(open.name) {
                *count -= 1;
            }
            if open.tag.is_some() {
                self.html.extend(["</", open.name, ">"]);
                self.depth -= 1;
                self.formatting -= usize::from(open.kind == Kind::Formatting);
            }
        }
        closed
    }
}

/// What is behind it is not ended from within it.
fn is_fence(open: &Open) -> bool {
    matches!(open.kind, Kind::Cell | Kind::Table)
}

fn start_tag(name: &str, attributes: &[(&'static str, &str)]) -> String {
    let mut tag = format!("<{name}");
    // The image may be blocked. The frame ignores the mark if it is not.
    let has = |name: &str| attributes.iter().any(|(key, _)| *key == name);
    let mark = if has("background") { LOST } else { "" };
    for (key, value) in attributes {
        let first = if *key == "style" { mark } else { "" };
        tag.extend([" ", *key, "=\"", first, &value.replace('"', "&quot;"), "\""]);
    }
    if has("background") && !has("style") {
        tag.extend([" style=\"", mark, "\""]);
    }
    tag + ">"
}

fn body(attributes: &[(&'static str, &str)]) -> String {
    let value = |name| attributes.iter().find(|(key, _)| *key == name).map_or("", |(_, value)| value);
    let colour = |property: &str, name| match value(name) {
        "" => String::new(),
        colour => format!("{property}:{colour};"),
    };
    let mark = if value("background").is_empty() { "" } else { LOST };
    let style = mark.to_owned() + &colour("background-color", "bgcolor") + &colour("color", "text") + value("style");
    let attributes = [("style", style.as_str()), ("dir", value("dir")), ("class", value("class")), ("id", value("id"))];
    let given: Vec<_> = attributes.into_iter().filter(|(_, value)| !value.is_empty()).collect();
    start_tag("div", &given)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(html: &str) -> String {
        outline(html).html
    }

    #[test]
    fn elements_end_where_they_should() {
        for (html, expected) in [
            ("<p>a<p>b", "<p>a</p><p>b</p>"),
            ("<p>a<div>b</div></p>c", "<p>a</p><div>b</div>c"),
            ("<p><b>a</p>b</b>c", "<p><b>a</b></p><b>b</b>c"),
            ("<b><p>a</b>b</p>c", "<b><p>ab</p>c</b>"),
            ("<i><b>a</i>b</b>", "<i><b>a</b></i><b>b</b>"),
            ("<ul><li>a<li>b<ul><li>c</ul><li>d</ul>", "<ul><li>a</li><li>b<ul><li>c</li></ul></li><li>d</li></ul>"),
            ("<dl><dt>a<dd>b<dt>c</dl>", "<dl><dt>a</dt><dd>b</dd><dt>c</dt></dl>"),
            ("<a href=x>a<a href=y>b", "<a href=\"x\">a</a><a href=\"y\">b</a>"),
            ("<td>a</td>b</div></span>", "ab"),
            ("a<BR/>b</br>", "a<br>b<br>"),
            ("<div title='a\"b'>", "<div title=\"a&quot;b\"></div>"),
        ] {
            assert_eq!(written(html), expected, "{html}");
        }
    }

    #[test]
    fn tables_keep_their_cells() {
        for (html, expected) in [
            (
                "<table><tr><td>a<td>b<tr><td>c</table>d",
                "<table><tr><td>a</td><td>b</td></tr><tr><td>c</td></tr></table>d",
            ),
            ("<div><table><tr><td></div>a</td></tr></table></div>", "<div><table><tr><td>a</td></tr></table></div>"),
            ("<table><font><tr><td>a</font>b", "<table><tr><td>ab</td></tr></table>"),
            ("<table><tr><td><b>a</td><td>b", "<table><tr><td><b>a</b></td><td>b</td></tr></table>"),
            (
                "<table><tr><td><table><tr><td>a</table>b</table>",
                "<table><tr><td><table><tr><td>a</td></tr></table>b</td></tr></table>",
            ),
            ("<table><tr><table><tr><td>a", "<table><tr></tr></table><table><tr><td>a</td></tr></table>"),
        ] {
            assert_eq!(written(html), expected, "{html}");
        }
    }

    #[test]
    fn the_background_of_the_body_is_kept() {
        let expected = "<div style=\"background-color:#eee;margin:0\">a</div>";
        assert_eq!(written("<html><body bgcolor=#eee style=margin:0>a</body></html>"), expected);
        let expected = "<div dir=\"rtl\"><div style=\"color:white;\">a</div></div>";
        assert_eq!(written("<html dir=rtl><body text=white>a</body></html>"), expected);
    }

    #[test]
    fn hostile_texts_stay_shallow_and_small() {
        for (piece, end) in [
            ("<div>", ""),
            ("<p><b title=1>a</p>", ""),
            ("<font size=1><p>a", "</p>"),
            ("<table><tr><td>", ""),
            ("<b><table></b>", ""),
            ("<svg>", ""),
            ("<!---->", ""),
            ("<!--", "-->"),
            ("<a x", ""),
            ("<a href=x><i>", ""),
            ("</", ""),
            ("<ul><li>", "</div>"),
        ] {
            let html = piece.repeat(20_000) + &end.repeat(20_000);
            let outline = outline(&html);
            let (mut depth, mut deepest) = (0_usize, 0);
            for tag in outline.html.split('<').skip(1) {
                depth = if tag.starts_with('/') { depth - 1 } else { depth + 1 };
                deepest = deepest.max(depth);
            }
            assert!(depth == 0 && deepest <= DEPTH_MAX, "{piece}: {depth} {deepest}");
            assert!(outline.html.len() < 2 * HTML_BYTES_MAX, "{piece}: {}", outline.html.len());
        }
    }
}
