//! The XML of requests and responses, as a tree with resolved namespaces.

mod name;
mod parse;
mod write;

pub use name::Name;
pub use write::Writer;

use serde::{Deserialize, Serialize};

/// An element with its content.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Element {
    /// Its name.
    pub name: Name,
    /// Names and values, without namespace declarations. A name in a namespace is in Clark notation, except `xml:…`.
    pub attributes: Vec<(String, String)>,
    /// In document order, with the white space between elements.
    pub children: Vec<Node>,
}

/// Content of an element.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Node {
    /// A child element.
    Element(Element),
    /// Unescaped characters.
    Text(String),
}

impl Element {
    /// An empty element.
    pub fn new(name: Name) -> Element {
        Element { name, attributes: Vec::new(), children: Vec::new() }
    }

    /// A `DAV:href`.
    pub fn href(href: &str) -> Element {
        Element::new(Name::dav("href")).with_text(href)
    }

    /// Appends a child.
    pub fn with(mut self, child: Element) -> Element {
        self.children.push(Node::Element(child));
        self
    }

    /// Appends children.
    pub fn with_all(mut self, children: impl IntoIterator<Item = Element>) -> Element {
        self.children.extend(children.into_iter().map(Node::Element));
        self
    }

    /// Appends text.
    pub fn with_text(mut self, text: &str) -> Element {
        self.push_text(text);
        self
    }

    /// Appends an attribute.
    pub fn with_attribute(mut self, name: &str, value: &str) -> Element {
        self.attributes.push((name.to_owned(), value.to_owned()));
        self
    }

    /// The text directly inside, not trimmed.
    pub fn text(&self) -> String {
        let texts = self.children.iter().filter_map(|node| match node {
            Node::Text(text) => Some(text.as_str()),
            Node::Element(_) => None,
        });
        texts.collect()
    }

    /// The first child of a name.
    pub fn child(&self, name: &Name) -> Option<&Element> {
        self.elements().find(|child| child.name == *name)
    }

    /// The children of a name.
    pub fn all(&self, name: Name) -> impl Iterator<Item = &Element> {
        self.elements().filter(move |child| child.name == name)
    }

    /// The children that are elements.
    pub fn elements(&self) -> impl Iterator<Item = &Element> {
        self.children.iter().filter_map(|node| match node {
            Node::Element(element) => Some(element),
            Node::Text(_) => None,
        })
    }

    /// The number of elements in the tree, this one included.
    pub fn count(&self) -> usize {
        1 + self.elements().map(Element::count).sum::<usize>()
    }

    /// The value of an attribute.
    pub fn attribute(&self, name: &str) -> Option<&str> {
        self.attributes.iter().find(|(own, _)| own == name).map(|(_, value)| value.as_str())
    }

    /// A document in UTF-8 with this element as its root.
    pub fn document(&self) -> Vec<u8> {
        let mut out = Writer::default();
        out.root(&self.name, &self.attributes);
        out.nodes(&self.children);
        out.close(&self.name);
        out.into_bytes()
    }

    fn push_text(&mut self, text: &str) {
        match self.children.last_mut() {
            Some(Node::Text(last)) => last.push_str(text),
            _ if text.is_empty() => {}
            _ => self.children.push(Node::Text(text.to_owned())),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::dav::{XML_DEPTH_MAX, XML_NODES_MAX};

    #[test]
    fn a_tree_survives_writing() {
        let sent = "\u{feff}<?xml version='1.0'?><!-- c --><prop xmlns='DAV:' xmlns:z='urn:a&amp;b'>\
            <z:own xml:lang='de' z:a='&quot;&#10;' b=''>1&#13;\r\n&lt;<![CDATA[&]]><bare xmlns=''/></z:own></prop>\n";
        let tree = Element::parse(sent.as_bytes()).unwrap();
        let own = tree.child(&Name::new("urn:a&b", "own")).unwrap();
        assert_eq!(own.text(), "1\r\n<&");
        assert_eq!((own.attribute("xml:lang"), own.attribute("{urn:a&b}a")), (Some("de"), Some("\"\n")));
        assert!(own.child(&Name::new("", "bare")).is_some());
        assert_eq!(Element::parse(&tree.document()).unwrap(), tree);
        assert_eq!(Name::from_clark(&own.name.clark()), Some(own.name.clone()));
    }

    #[test]
    fn characters_that_xml_forbids_are_replaced() {
        let written = Element::href("a\u{b}\u{ffff}\u{ffe0}\t").document();
        assert_eq!(Element::parse(&written).unwrap().text(), "a\u{fffd}\u{fffd}\u{ffe0}\t");
    }

    #[test]
    fn entities_malformed_and_unbounded_documents_are_refused() {
        let deep = "<a>".repeat(XML_DEPTH_MAX + 1) + &"</a>".repeat(XML_DEPTH_MAX + 1);
        let wide = format!("<a>{}</a>", "<b/>".repeat(XML_NODES_MAX));
        let short = ["", "<!DOCTYPE a><a/>", "<a>&e;</a>", "<a>", "<a></b>", "<a/><a/>", "<a/>x", "<p:a/>", "<a&/>"];
        for text in short.into_iter().chain([deep.as_str(), wide.as_str()]) {
            assert!(Element::parse(text.as_bytes()).is_err(), "{text:.40}");
        }
    }
}
