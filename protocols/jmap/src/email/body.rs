//! The body of an Email: its MIME structure, and which parts are read as text, as HTML or attached (RFC 8621 section 4.1.4).

use super::header::{self, HeaderProperty};
use crate::error::MethodError;
use crate::ids::BlobId;
use crate::limits::jmap::PROPERTIES_MAX;
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::{Part, RawText, ReadAt, Structure, decoded_size, read_range, related_root};
use serde_json::{Map, Value, json};
use std::io;

/// The parts of a message by the way they are shown, as indexes into its structure.
#[derive(Debug, Default, PartialEq)]
pub struct Shown {
    pub text: Vec<u32>,
    pub html: Vec<u32>,
    pub attachments: Vec<u32>,
}

/// Where parts go on this level; not into a list that the level does not have.
#[derive(Clone, Copy)]
struct Into {
    text: bool,
    html: bool,
}

impl Shown {
    /// The algorithm that RFC 8621 section 4.1.4 suggests.
    pub fn of(structure: &Structure) -> Shown {
        let mut shown = Shown::default();
        if !structure.parts.is_empty() {
            shown.level(structure, None, false, Into { text: true, html: true });
        }
        shown
    }

    /// The parts of a multipart, or the message itself. The scanner bounds the depth of this recursion.
    fn level(&mut self, structure: &Structure, parent: Option<&Part>, in_alternative: bool, into: Into) {
        let (parts, multipart, root) = match parent {
            Some(parent) => (parent.children.as_slice(), &*parent.subtype, related_root(structure, parent)),
            None => ([0_u32].as_slice(), "mixed", 0),
        };
        let before = (self.text.len(), self.html.len());
        let mut into = into;
        for (at, index) in parts.iter().enumerate() {
            let Some(part) = structure.part(*index) else { continue };
            if part.is_multipart() {
                let in_alternative = in_alternative || &*part.subtype == "alternative";
                self.level(structure, Some(part), in_alternative, into);
            } else if is_body(part, at == root, multipart) {
                self.place(*index, part, multipart, in_alternative, &mut into);
            } else {
                self.attachments.push(*index);
            }
        }
        if multipart == "alternative" && into.text && into.html {
            let (text, html) = (self.text.len(), self.html.len());
            if text == before.0 && html != before.1 {
                self.text.extend_from_within_of(&self.html.clone(), before.1);
            } else if html == before.1 && text != before.0 {
                self.html.extend_from_within_of(&self.text.clone(), before.0);
            }
        }
    }

    fn place(&mut self, index: u32, part: &Part, multipart: &str, in_alternative: bool, into: &mut Into) {
        let (is_plain, is_html) = (is(part, "plain"), is(part, "html"));
        if multipart == "alternative" {
            match (is_plain, is_html) {
                (true, _) => self.text.push(index),
                (_, true) => self.html.push(index),
                _ => self.attachments.push(index),
            }
            return;
        }
        if in_alternative {
            into.html &= !is_plain;
            into.text &= !is_html;
        }
        if into.text {
            self.text.push(index);
        }
        if into.html {
            self.html.push(index);
        }
        // The RFC's algorithm loses a text that follows one of the other type within an alternative.
        let is_nowhere = !into.text && !into.html;
        if is_nowhere || !(into.text && into.html) && is_media(part) {
            self.attachments.push(index);
        }
    }
}

trait ExtendFrom {
    fn extend_from_within_of(&mut self, other: &[u32], start: usize);
}

impl ExtendFrom for Vec<u32> {
    fn extend_from_within_of(&mut self, other: &[u32], start: usize) {
        self.extend_from_slice(other.get(start..).unwrap_or_default());
    }
}

fn is(part: &Part, subtype: &str) -> bool {
    part.is_text() && &*part.subtype == subtype
}

fn is_media(part: &Part) -> bool {
    matches!(&*part.media_type, "image" | "audio" | "video")
}

/// Whether a part is read in place: of related parts only the root, and no named text behind another part.
fn is_body(part: &Part, is_root: bool, multipart: &str) -> bool {
    let is_attached = part.disposition.as_ref().is_some_and(|disposition| &*disposition.kind == "attachment");
    !is_attached
        && (is(part, "plain") || is(part, "html") || is_media(part))
        && (is_root || multipart != "related" && (is_media(part) || part.file_name().is_none()))
}

/// The properties of a body part that are wanted.
pub struct PartProperties(Vec<PartProperty>);

enum PartProperty {
    Plain(&'static str),
    Header(HeaderProperty),
}

const KNOWN: [&str; 12] = [
    "partId",
    "blobId",
    "size",
    "name",
    "type",
    "charset",
    "disposition",
    "cid",
    "language",
    "location",
    "subParts",
    "headers",
];
/// What is answered when nothing is asked for.
const USUAL: usize = 10;

impl PartProperties {
    /// Reads `bodyProperties`.
    pub fn new(names: Option<Vec<String>>) -> Result<PartProperties, MethodError> {
        let Some(names) = names else {
            return Ok(PartProperties(KNOWN.into_iter().take(USUAL).map(PartProperty::Plain).collect()));
        };
        if names.len() > PROPERTIES_MAX {
            return Err(MethodError::invalid_arguments(format!("a call is limited to {PROPERTIES_MAX} properties")));
        }
        let read = |name: String| match KNOWN.into_iter().find(|known| *known == name) {
            Some(known) => Ok(PartProperty::Plain(known)),
            None => match HeaderProperty::parse(&name).filter(|_| name.starts_with("header:")) {
                Some(property) => property.map(PartProperty::Header),
                None => Err(MethodError::invalid_arguments(format!("unknown body part property {name}"))),
            },
        };
        names.into_iter().map(read).collect::<Result<_, _>>().map(PartProperties)
    }
}

/// A message that is being shown.
pub struct Message<'a> {
    pub blob: BlobId,
    pub structure: &'a Structure,
    pub source: &'a mut dyn ReadAt,
}

impl Message<'_> {
    /// A part as an EmailBodyPart; `deep` with the parts in it, as `bodyStructure` has them.
    pub fn part(&mut self, index: u32, properties: &PartProperties, deep: bool) -> io::Result<Value> {
        let structure = self.structure;
        let Some(part) = structure.part(index) else { return Ok(Value::Null) };
        let mut shown = Map::new();
        let mut header = None;
        for property in &properties.0 {
            let (name, value) = match property {
                PartProperty::Plain("headers") => ("headers", header::all(self.header(part, &mut header)?)),
                PartProperty::Plain("size") => ("size", self.size(part)?),
                PartProperty::Plain(name) => (*name, self.plain(name, index, part)),
                PartProperty::Header(header_property) => {
                    (header_property.name.as_str(), header_property.value(self.header(part, &mut header)?))
                }
            };
            shown.insert(name.to_owned(), value);
        }
        // The tree is of no use without its branches.
        if deep && part.is_multipart() {
            let children = part.children.iter().map(|child| self.part(*child, properties, true));
            shown.insert("subParts".into(), children.collect::<io::Result<Vec<_>>>()?.into());
        }
        Ok(Value::Object(shown))
    }

    fn header<'h>(&mut self, part: &Part, read: &'h mut Option<Vec<u8>>) -> io::Result<&'h [u8]> {
        match read {
            Some(header) => Ok(header),
            None => Ok(read.insert(read_range(self.source, part.header.clone(), HEADER_SECTION_BYTES_MAX)?)),
        }
    }

    /// Octets after decoding; of a multipart as it stands.
    fn size(&mut self, part: &Part) -> io::Result<Value> {
        let encoded = part.body.end.saturating_sub(part.body.start);
        Ok(json!(if part.is_multipart() { encoded } else { decoded_size(part, self.source)?.unwrap_or(encoded) }))
    }

    fn plain(&self, name: &str, index: u32, part: &Part) -> Value {
        let is_leaf = !part.is_multipart();
        let decoded = |text: &RawText| header::printable(&text.decoded());
        let trimmed = |text: &RawText| decoded(text).trim().trim_matches(['<', '>']).to_owned();
        match name {
            "partId" => json!(is_leaf.then(|| index.to_string())),
            "blobId" => json!(is_leaf.then(|| self.blob.part(index).to_string())),
            "name" => json!(part.file_name().as_deref().map(header::printable)),
            "type" => json!(format!("{}/{}", part.media_type, part.subtype)),
            "charset" => {
                let charset = part.charset().map(|charset| String::from_utf8_lossy(&charset).into_owned());
                json!(part.is_text().then(|| charset.unwrap_or_else(|| "us-ascii".into())))
            }
            "disposition" => json!(part.disposition.as_ref().map(|disposition| &*disposition.kind)),
            "cid" => json!(part.content_id.as_ref().map(trimmed)),
            "language" => {
                let tags: Vec<String> = part.language.iter().map(decoded).collect();
                json!((!tags.is_empty()).then_some(tags))
            }
            "location" => json!(part.location.as_ref().map(decoded)),
            _ => Value::Null,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocols_base::mime::Scanner;

    fn structure(message: &str) -> Structure {
        let mut scanner = Scanner::new();
        scanner.push(message.as_bytes());
        scanner.finish_digest().structure
    }

    /// A multipart with these parts, each with its header.
    fn multipart(subtype: &str, boundary: &str, parts: &[&str]) -> String {
        let parts: String = parts.iter().map(|part| format!("--{boundary}\r\n{part}\r\n")).collect();
        format!("Content-Type: multipart/{subtype}; boundary={boundary}\r\n\r\n{parts}--{boundary}--\r\n")
    }

    fn part(kind: &str, rest: &str, content: &str) -> String {
        format!("Content-Type: {kind}\r\n{rest}\r\n{content}")
    }

    /// The example of RFC 8621 section 4.1.4.
    #[test]
    fn parts_are_shown_as_the_rfc_says() {
        let inline = "Content-Disposition: inline\r\n";
        let attached = "Content-Disposition: attachment\r\n";
        let bcd = multipart(
            "mixed",
            "m3",
            &[&part("text/plain", inline, "B"), &part("image/jpeg", inline, "C"), &part("text/plain", inline, "D")],
        );
        let ef = multipart("related", "r", &[&part("text/html", "", "E"), &part("image/jpeg", "", "F")]);
        let alternative = multipart("alternative", "a", &[&bcd, &ef]);
        let embedded = part("message/rfc822", "", "Subject: J\r\n\r\nJ");
        let inner = multipart(
            "mixed",
            "m2",
            &[&alternative, &part("image/jpeg", attached, "G"), &part("application/x-excel", "", "H"), &embedded],
        );
        let whole =
            multipart("mixed", "m1", &[&part("text/plain", inline, "A"), &inner, &part("text/plain", inline, "K")]);
        let structure = structure(&whole);
        let shown = Shown::of(&structure);
        let letters = |indexes: &[u32]| -> String {
            let letter = |index: &u32| {
                let range = structure.part(*index).unwrap().body.clone();
                whole[range.start as usize..range.end as usize].chars().next_back().unwrap()
            };
            indexes.iter().map(letter).collect()
        };
        assert_eq!(letters(&shown.text), "ABCDK");
        assert_eq!(letters(&shown.html), "AEK");
        assert_eq!(letters(&shown.attachments), "CFGHJ");
    }

    #[test]
    fn what_has_one_form_only_is_shown_in_both() {
        let html = part("text/html", "", "<p>x</p>");
        let shown = Shown::of(&structure(&html));
        assert_eq!((shown.text, shown.html), (vec![0], vec![0]));
        let shown = Shown::of(&structure(&multipart("alternative", "a", &[&html])));
        assert_eq!((shown.text, shown.html), (vec![1], vec![1]));
    }
}
