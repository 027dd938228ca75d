//! The text of Office Open XML (ECMA-376) and OpenDocument files: zip archives of XML, which is read as a stream.
//! Formatting splits words into runs, so only paragraphs, cells and explicit spaces separate them.

use crate::Error;
use crate::limits::XML_BYTES_MAX;
use crate::text::{Gap, Text};
use quick_xml::Reader;
use quick_xml::escape::resolve_xml_entity;
use quick_xml::events::{BytesStart, Event};
use std::io::{BufRead, BufReader, Cursor, Read};
use zip::ZipArchive;

type Archive<'a> = ZipArchive<Cursor<&'a [u8]>>;

/// The beginnings of the names of parts with text. Layouts and masters have only placeholders.
const OFFICE_PARTS: [&str; 19] = [
    "word/document",
    "word/header",
    "word/footer",
    "word/footnotes",
    "word/endnotes",
    "word/comments",
    "word/diagrams/data",
    "word/charts/chart",
    "xl/sharedStrings",
    "xl/worksheets/",
    "xl/comments",
    "xl/threadedComments/",
    "xl/drawings/",
    "xl/charts/chart",
    "ppt/slides/",
    "ppt/notesSlides/",
    "ppt/comments/",
    "ppt/diagrams/data",
    "ppt/charts/chart",
];
const OPEN_DOCUMENT_TYPE: &str = "application/vnd.oasis.opendocument.";

/// The local names of the elements that matter in a format.
struct Vocabulary {
    /// Their content is text.
    texts: &'static [&'static str],
    /// They separate words.
    breaks: &'static [&'static str],
    /// Nothing within them is shown.
    hidden: &'static [&'static str],
    /// They may stand within a word, so their text follows the paragraph.
    comments: &'static [&'static str],
}

const OFFICE: Vocabulary = Vocabulary {
    texts: &["t", "v", "text"],
    breaks: &["p", "si", "c", "v", "tab", "ptab", "br", "cr", "noBreakHyphen", "text"],
    hidden: &["rPh", "moveFrom"],
    comments: &[],
};
const OPEN_DOCUMENT: Vocabulary = Vocabulary {
    texts: &["p", "h"],
    breaks: &["p", "h", "s", "tab", "line-break", "note", "frame"],
    hidden: &["tracked-changes", "binary-data", "note-citation", "creator"],
    comments: &["annotation"],
};

/// Holds back the text of comments, and passes other text on.
#[derive(Default)]
struct Comments {
    open: usize,
    held: String,
}

impl Comments {
    fn push(&mut self, text: &mut Text<'_>, piece: &str) -> Result<(), Error> {
        if self.open == 0 {
            return text.push(piece);
        }
        self.held.push_str(piece);
        Ok(())
    }

    fn separate(&mut self, text: &mut Text<'_>) {
        if self.open == 0 {
            text.separate(Gap::Break);
        } else {
            self.held.push('\n');
        }
    }

    fn flush(&mut self, text: &mut Text<'_>) -> Result<(), Error> {
        if !self.held.is_empty() {
            text.separate(Gap::Break);
            text.push(&std::mem::take(&mut self.held))?;
            text.separate(Gap::Break);
        }
        Ok(())
    }
}

pub fn extract(bytes: &[u8], mut text: Text<'_>) -> Result<(), Error> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(|_| Error::Malformed)?;
    let (vocabulary, parts) = parts(&mut archive)?;
    let (mut bytes_left, mut result) = (XML_BYTES_MAX, Ok(()));
    for name in parts {
        let Ok(part) = archive.by_name(&name) else {
            result = Err(Error::Malformed);
            continue;
        };
        let mut xml = BufReader::new(part.take(bytes_left));
        let read = read_xml(&mut xml, vocabulary, &mut text);
        bytes_left = xml.get_ref().limit();
        if bytes_left == 0 || read == Err(Error::TooLarge) {
            return Err(Error::TooLarge);
        }
        result = result.and(read);
        text.separate(Gap::Break);
    }
    result
}

/// The format, and the names of the parts to read.
fn parts(archive: &mut Archive<'_>) -> Result<(&'static Vocabulary, Vec<String>), Error> {
    if let Some(kind) = start_of(archive, "mimetype").strip_prefix(OPEN_DOCUMENT_TYPE) {
        if start_of(archive, "META-INF/manifest.xml").contains(":encryption-data") {
            return Err(Error::Encrypted);
        }
        // Headers and footers are among the styles. Those of sheets and slides are mostly placeholders.
        let styles = kind.starts_with("text").then_some("styles.xml");
        let names = std::iter::once("content.xml").chain(styles).filter(|name| archive.index_for_name(name).is_some());
        return Ok((&OPEN_DOCUMENT, names.map(str::to_owned).collect()));
    }
    let rank = |name: &str| OFFICE_PARTS.iter().position(|start| name.starts_with(start) && name.ends_with(".xml"));
    let mut names: Vec<String> =
        archive.file_names().flatten().filter(|it| rank(it).is_some()).map(String::from).collect();
    names.sort_by_key(|name| rank(name));
    if names.is_empty() { Err(Error::Unsupported) } else { Ok((&OFFICE, names)) }
}

/// Empty if there is no such part.
fn start_of(archive: &mut Archive<'_>, name: &str) -> String {
    let mut bytes = Vec::new();
    if let Ok(part) = archive.by_name(name) {
        let _ = part.take(64 * 1024).read_to_end(&mut bytes);
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

fn read_xml(xml: impl BufRead, vocabulary: &Vocabulary, text: &mut Text<'_>) -> Result<(), Error> {
    let (mut reader, mut buffer) = (Reader::from_reader(xml), Vec::new());
    reader.config_mut().expand_empty_elements = true;
    // Open elements: those that have text, and those from the outermost hidden one on.
    let (mut texts, mut hidden) = (0_usize, 0_usize);
    let mut comments = Comments::default();
    loop {
        buffer.clear();
        match reader.read_event_into(&mut buffer).map_err(|_| Error::Malformed)? {
            Event::Eof => return comments.flush(text),
            Event::Start(_) if hidden > 0 => hidden += 1,
            Event::End(_) if hidden > 0 => hidden -= 1,
            Event::Start(element) => {
                let name = element.local_name().into_inner();
                hidden = usize::from(vocabulary.hidden.contains(&name) || is_shared_string(&element));
                texts += usize::from(vocabulary.texts.contains(&name));
                comments.open += usize::from(vocabulary.comments.contains(&name));
                if vocabulary.breaks.contains(&name) {
                    comments.separate(text);
                }
            }
            Event::End(element) => {
                let name = element.local_name().into_inner();
                texts = texts.saturating_sub(usize::from(vocabulary.texts.contains(&name)));
                comments.open = comments.open.saturating_sub(usize::from(vocabulary.comments.contains(&name)));
                if vocabulary.breaks.contains(&name) {
                    comments.separate(text);
                }
                if comments.open == 0 && vocabulary.texts.contains(&name) {
                    comments.flush(text)?;
                }
            }
            _ if texts == 0 || hidden > 0 => {}
            Event::Text(content) => comments.push(text, &content)?,
            Event::CData(content) => comments.push(text, &content)?,
            Event::GeneralRef(name) => match name.resolve_char_ref() {
                Ok(Some(character)) => comments.push(text, character.encode_utf8(&mut [0; 4]))?,
                _ => comments.push(text, resolve_xml_entity(&name).unwrap_or(" "))?,
            },
            _ => {}
        }
    }
}

/// Whether it is a cell whose value is only an index into the shared strings.
fn is_shared_string(element: &BytesStart<'_>) -> bool {
    element.local_name().into_inner() == "c"
        && element.try_get_attribute("t").ok().flatten().is_some_and(|kind| kind.value == "s")
}
