//! Writes XML piece by piece, so that a long response needs no tree.

use super::name::PREFIXES;
use super::{Element, Name, Node};

/// A document, or a part of one whose root an earlier writer has opened.
#[derive(Default)]
pub struct Writer(Vec<u8>);

impl Writer {
    /// Writes the XML declaration and opens the root, which declares the prefixes `d`, `cal`, `card`, `cs` and `ical`.
    pub fn root(&mut self, name: &Name, attributes: &[(String, String)]) {
        self.raw("<?xml version=\"1.0\" encoding=\"utf-8\"?>\n");
        self.tag(name, attributes);
        for (prefix, namespace) in PREFIXES {
            self.attribute(&format!("xmlns:{prefix}"), namespace);
        }
        self.raw(">");
    }

    /// Writes a start tag.
    pub fn open(&mut self, name: &Name) {
        self.tag(name, &[]);
        self.raw(">");
    }

    /// Writes an end tag.
    pub fn close(&mut self, name: &Name) {
        self.raw("</");
        self.name(name);
        self.raw(">");
    }

    /// Writes an element without content.
    pub fn empty(&mut self, name: &Name) {
        self.tag(name, &[]);
        self.raw("/>");
    }

    /// Writes an element with its content.
    pub fn element(&mut self, element: &Element) {
        self.tag(&element.name, &element.attributes);
        if element.children.is_empty() {
            return self.raw("/>");
        }
        self.raw(">");
        self.nodes(&element.children);
        self.close(&element.name);
    }

    /// Writes characters. CR is escaped, or the client's parser would drop it (XML 1.0 section 2.11). Characters that
    /// XML cannot carry become U+FFFD, or the client would reject the whole document.
    pub fn text(&mut self, text: &str) {
        self.escape(text, false);
    }

    /// Writes markup as it is.
    pub fn raw(&mut self, markup: &str) {
        self.0.extend_from_slice(markup.as_bytes());
    }

    /// Appends what another writer wrote, or bytes that are no XML.
    pub fn append(&mut self, bytes: &[u8]) {
        self.0.extend_from_slice(bytes);
    }

    /// Bytes written so far.
    pub fn size(&self) -> usize {
        self.0.len()
    }

    /// What was written.
    pub fn into_bytes(self) -> Vec<u8> {
        self.0
    }

    pub(super) fn nodes(&mut self, nodes: &[Node]) {
        for node in nodes {
            match node {
                Node::Element(element) => self.element(element),
                Node::Text(text) => self.text(text),
            }
        }
    }

    /// A start tag without its `>`.
    fn tag(&mut self, name: &Name, attributes: &[(String, String)]) {
        self.raw("<");
        if !self.name(name) {
            self.attribute("xmlns:x", &name.namespace);
        }
        for (number, (key, value)) in attributes.iter().enumerate() {
            match Name::from_clark(key) {
                Some(name) => {
                    self.attribute(&format!("xmlns:a{number}"), &name.namespace);
                    self.attribute(&format!("a{number}:{}", name.local), value);
                }
                None => self.attribute(key, value),
            }
        }
    }

    /// Returns whether the namespace needs no declaration.
    fn name(&mut self, name: &Name) -> bool {
        let known = PREFIXES.iter().find(|(_, namespace)| *namespace == name.namespace);
        if !name.namespace.is_empty() {
            self.raw(known.map_or("x", |(prefix, _)| *prefix));
            self.raw(":");
        }
        self.raw(&name.local);
        known.is_some() || name.namespace.is_empty()
    }

    fn attribute(&mut self, name: &str, value: &str) {
        for piece in [" ", name, "=\""] {
            self.raw(piece);
        }
        self.escape(value, true);
        self.raw("\"");
    }

    fn escape(&mut self, text: &str, is_attribute: bool) {
        let mut rest = text.as_bytes();
        let is_special = |byte: &u8| matches!(byte, 0..0x20 | b'&' | b'<' | b'>' | b'"' | 0xef);
        while let Some((plain, special)) = rest.iter().position(is_special).and_then(|at| rest.split_at_checked(at)) {
            let (written, after): (&[u8], &[u8]) = match special {
                [b'&', after @ ..] => (b"&amp;", after),
                [b'<', after @ ..] => (b"&lt;", after),
                [b'>', after @ ..] => (b"&gt;", after),
                [b'\r', after @ ..] => (b"&#13;", after),
                [b'"', after @ ..] if is_attribute => (b"&quot;", after),
                [b'\n', after @ ..] if is_attribute => (b"&#10;", after),
                [b'\t', after @ ..] if is_attribute => (b"&#9;", after),
                [0xef, 0xbf, 0xbe | 0xbf, after @ ..] => ("\u{fffd}".as_bytes(), after),
                [byte @ (b'"' | b'\n' | b'\t' | 0xef), after @ ..] => (std::slice::from_ref(byte), after),
                [_, after @ ..] => ("\u{fffd}".as_bytes(), after),
                [] => break,
            };
            self.0.extend_from_slice(plain);
            self.0.extend_from_slice(written);
            rest = after;
        }
        self.0.extend_from_slice(rest);
    }
}
