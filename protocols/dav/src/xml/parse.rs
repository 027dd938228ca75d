//! Parses a request's XML into a bounded tree. Document types, and so all entities but XML's own five, are refused.

use super::{Element, Name, Node};
use crate::error::Error;
use crate::limits::dav::{XML_BYTES_MAX, XML_DEPTH_MAX, XML_NODES_MAX};
use quick_xml::escape::{resolve_xml_entity, unescape};
use quick_xml::events::{BytesRef, BytesStart, Event};
use quick_xml::name::{LocalName, NamespaceResolver, ResolveResult};
use quick_xml::{NsReader, XmlVersion};
use std::fmt::Display;

/// The elements and attributes of a document so far.
struct Nodes {
    count: usize,
    max: usize,
}

impl Element {
    /// Parses a document in UTF-8.
    ///
    /// # Errors
    /// 400 if it is malformed, and 413 beyond a limit.
    pub fn parse(document: &[u8]) -> Result<Element, Error> {
        if document.len() > XML_BYTES_MAX {
            return Err(Error::Status(413, format!("The XML is larger than {XML_BYTES_MAX} bytes.")));
        }
        Element::parse_within(document, XML_NODES_MAX)
    }

    /// As [`Self::parse`], for a response of another server. The caller bounds its bytes.
    ///
    /// # Errors
    /// As [`Self::parse`].
    pub fn parse_within(document: &[u8], nodes_max: usize) -> Result<Element, Error> {
        let text = std::str::from_utf8(document).map_err(malformed)?;
        let mut reader = NsReader::from_str(text.trim_start_matches('\u{feff}'));
        reader.config_mut().expand_empty_elements = true;
        let (mut open, mut root, mut nodes) = (Vec::<Element>::new(), None, Nodes { count: 0, max: nodes_max });
        loop {
            match reader.read_event().map_err(malformed)? {
                Event::Start(_) if root.is_some() => return Err(malformed("a second root element")),
                Event::Start(_) if open.len() >= XML_DEPTH_MAX => {
                    return Err(Error::Status(413, format!("The XML is deeper than {XML_DEPTH_MAX} levels.")));
                }
                Event::Start(tag) => open.push(element(reader.resolver(), &tag, &mut nodes)?),
                Event::End(_) => {
                    let mut closed = open.pop().ok_or_else(|| malformed("an end tag without a start tag"))?;
                    closed.children.shrink_to_fit();
                    match open.last_mut() {
                        Some(parent) => parent.children.push(Node::Element(closed)),
                        None => root = Some(closed),
                    }
                }
                Event::Text(text) => append(&mut open, &text.xml10_content())?,
                Event::CData(text) => append(&mut open, &text.xml10_content())?,
                Event::GeneralRef(name) => append(&mut open, &character(&name)?)?,
                Event::DocType(_) => return Err(malformed("a document type is not allowed")),
                Event::Empty(_) | Event::Comment(_) | Event::Decl(_) | Event::PI(_) => {}
                Event::Eof => return root.ok_or_else(|| malformed("the document is incomplete")),
            }
        }
    }
}

fn malformed(why: impl Display) -> Error {
    Error::Status(400, format!("Invalid XML: {:.200}", why.to_string()))
}

fn count(nodes: &mut Nodes) -> Result<(), Error> {
    nodes.count += 1;
    if nodes.count > nodes.max {
        return Err(Error::Status(413, format!("The XML has more than {} elements and attributes.", nodes.max)));
    }
    Ok(())
}

fn element(resolver: &NamespaceResolver, tag: &BytesStart<'_>, nodes: &mut Nodes) -> Result<Element, Error> {
    count(nodes)?;
    let mut element = Element::new(name(resolver.resolve_element(tag.name()))?);
    // The parser's own check for duplicates would compare each attribute with all earlier ones.
    for attribute in tag.attributes().with_checks(false) {
        count(nodes)?;
        let attribute = attribute.map_err(malformed)?;
        if attribute.key.as_namespace_binding().is_some() {
            continue;
        }
        let key = match attribute.key.into_inner() {
            key @ ("xml:lang" | "xml:space" | "xml:base" | "xml:id") => key.to_owned(),
            _ => {
                let name = name(resolver.resolve_attribute(attribute.key))?;
                if name.namespace.is_empty() { name.local.into_owned() } else { name.clark() }
            }
        };
        let value = attribute.normalized_value(XmlVersion::Implicit1_0).map_err(malformed)?;
        element.attributes.push((key, value.into_owned()));
    }
    element.attributes.sort();
    if element.attributes.windows(2).any(|pair| matches!(pair, [first, second] if first.0 == second.0)) {
        return Err(malformed("a duplicate attribute"));
    }
    Ok(element)
}

fn name((namespace, local): (ResolveResult<'_>, LocalName<'_>)) -> Result<Name, Error> {
    let namespace = match namespace {
        ResolveResult::Bound(namespace) => namespace.into_inner(),
        ResolveResult::Unbound => "",
        ResolveResult::Unknown(_) => return Err(malformed("an undeclared prefix")),
    };
    let namespace = unescape(namespace).map_err(malformed)?;
    Name::checked(&namespace, local.into_inner()).ok_or_else(|| malformed("an invalid or overlong name"))
}

fn append(open: &mut [Element], text: &str) -> Result<(), Error> {
    match open.last_mut() {
        Some(element) => element.push_text(text),
        None if text.trim().is_empty() => {}
        None => return Err(malformed("text outside the root element")),
    }
    Ok(())
}

fn character(name: &BytesRef<'_>) -> Result<String, Error> {
    let numbered = name.resolve_char_ref().map_err(malformed)?.map(String::from);
    numbered.or_else(|| resolve_xml_entity(name).map(str::to_owned)).ok_or_else(|| malformed("an unknown entity"))
}
