//! The digest cache: one small record per message (envelope, sent date, MIME tree), made when first needed and kept in
//! storage's `cache` column. Safe to lose: a record that is absent, old or unreadable is made again from the body.

use super::source::MessageSource;
use crate::limits::ENVELOPE_TEXT_BYTES_MAX;
use model::codec;
use protocols_base::mime::{self, Digest, DigestSummary, Scanner, Structure};
use std::io;

/// How much of a digest a plan needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// All but the MIME tree, which is left empty: several times cheaper to decode.
    Summary,
    /// The MIME tree alone.
    Structure,
    /// All of it.
    Whole,
}

/// Makes a digest from the body.
///
/// # Errors
/// When the body cannot be read.
pub fn make(source: &MessageSource<'_>) -> io::Result<Digest> {
    let mut scanner = Scanner::new();
    source.pieces(0..source.size(), &mut |piece| {
        scanner.push(piece);
        Ok(())
    })?;
    Ok(scanner.finish_digest())
}

/// `version | length, u32 | summary | length, u32 | ENVELOPE as text | structure`: a reader decodes only what it needs.
/// The text is empty when it is long, or not ASCII: its form then depends on the session.
pub fn encode(digest: &Digest) -> Vec<u8> {
    let Digest { version, size, sent_date, .. } = *digest;
    let summary = codec::encode(&DigestSummary { version, size, sent_date, envelope: digest.envelope.clone() });
    let mut text = Vec::new();
    mime::envelope_text(&digest.envelope, false, &mut text);
    if text.len() > ENVELOPE_TEXT_BYTES_MAX || !text.is_ascii() {
        text.clear();
    }
    let length = |section: &[u8]| u32::try_from(section.len()).unwrap_or(u32::MAX).to_be_bytes();
    [[version].as_slice(), &length(&summary), &summary, &length(&text), &text, &codec::encode(&digest.structure)]
        .concat()
}

/// Reads what [`encode`] wrote; `None` when it is not of this version.
pub fn decode(record: &[u8], part: Part) -> Option<Digest> {
    let Sections { summary, structure, .. } = Sections::of(record)?;
    let DigestSummary { size, sent_date, envelope, .. } = match part {
        Part::Summary | Part::Whole => codec::decode(summary).ok()?,
        Part::Structure => DigestSummary::default(),
    };
    let structure = match part {
        Part::Structure | Part::Whole => codec::decode(structure).ok()?,
        Part::Summary => Structure::default(),
    };
    Some(Digest { version: Digest::VERSION, size, sent_date, envelope, structure })
}

/// IMAP's ENVELOPE, when the record is of this version and has it as text.
pub fn envelope_text(record: &[u8]) -> Option<&[u8]> {
    Sections::of(record).map(|sections| sections.text).filter(|text| !text.is_empty())
}

struct Sections<'a> {
    summary: &'a [u8],
    text: &'a [u8],
    structure: &'a [u8],
}

impl<'a> Sections<'a> {
    fn of(record: &'a [u8]) -> Option<Self> {
        let cut = |bytes: &'a [u8]| {
            let (length, rest) = bytes.split_first_chunk::<4>()?;
            rest.split_at_checked(u32::from_be_bytes(*length) as usize)
        };
        let (summary, rest) = cut(record.strip_prefix(&[Digest::VERSION])?)?;
        let (text, structure) = cut(rest)?;
        Some(Sections { summary, text, structure })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn digest(subject: &str) -> Digest {
        let mut scanner = Scanner::new();
        scanner.push(format!("From: A <a@x>\r\nSubject: {subject}\r\n\r\ntext\r\n").as_bytes());
        scanner.finish_digest()
    }

    #[test]
    fn each_section_is_read_alone() {
        let digest = digest("hi");
        let record = encode(&digest);
        assert_eq!(decode(&record, Part::Whole).as_ref(), Some(&digest));
        assert_eq!(decode(&record, Part::Summary).unwrap().envelope, digest.envelope);
        assert_eq!(decode(&record, Part::Structure).unwrap().structure, digest.structure);
        let from = r#"(("A" NIL "a" "x"))"#;
        let text = format!(r#"(NIL "hi" {from} {from} {from} NIL NIL NIL NIL NIL)"#);
        assert_eq!(envelope_text(&record), Some(text.as_bytes()));
    }

    #[test]
    fn a_long_or_non_ascii_envelope_is_not_kept_as_text() {
        for digest in [digest("été"), digest(&"x".repeat(ENVELOPE_TEXT_BYTES_MAX))] {
            let record = encode(&digest);
            assert_eq!((envelope_text(&record), decode(&record, Part::Whole)), (None, Some(digest)));
        }
    }

    #[test]
    fn a_record_of_another_version_is_not_read() {
        let record = encode(&Digest { version: Digest::VERSION - 1, ..digest("hi") });
        assert_eq!((envelope_text(&record), decode(&record, Part::Structure)), (None, None));
    }
}
