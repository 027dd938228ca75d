//! The last resort of a search (I16): a message on which a parser or decoder panics is searched as one plain text.

use super::digest::Digest;
use super::envelope::Envelope;
use super::read_at::{ReadAt, read_range};
use super::structure::{Part, Structure};
use crate::limits::mime::HEADER_SECTION_BYTES_MAX;
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

/// Runs `search` on a digest in which all `size` octets are the text: with the envelope and, if that panics too, without. A
/// message that cannot be searched either way does not match.
///
/// # Errors
/// The reader's.
pub fn search_undecoded(
    size: u64,
    source: &mut dyn ReadAt,
    mut search: impl FnMut(&Digest, &mut dyn ReadAt) -> io::Result<bool>,
) -> io::Result<bool> {
    for has_header in [true, false] {
        let attempt = || {
            let text = Part { body: 0..size, media_type: "text".into(), subtype: "plain".into(), ..Part::default() };
            let mut digest = Digest { size, structure: Structure { parts: vec![text] }, ..Digest::default() };
            if has_header {
                digest.envelope = Envelope::parse(&read_range(source, 0..size, HEADER_SECTION_BYTES_MAX)?);
                digest.structure.parts[0].header = 0..size;
            }
            search(&digest, source)
        };
        if let Some(result) = unless_panicked(attempt) {
            return result;
        }
    }
    Ok(false)
}

/// The result of `work`; `None` when it panics.
pub fn unless_panicked<T>(work: impl FnOnce() -> T) -> Option<T> {
    match catch_unwind(AssertUnwindSafe(work)) {
        Ok(value) => Some(value),
        Err(payload) if payload.is::<&str>() || payload.is::<String>() => None,
        // No panic: the simulation ends the readers of a node that it kills by unwinding.
        Err(payload) => resume_unwind(payload),
    }
}

/// Whether an error of reading a body will be the same next time: it is nowhere, cut short or damaged.
pub fn is_lost(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::UnexpectedEof | io::ErrorKind::InvalidData)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mime::WordSearch;
    use words::{Condition, Field, Phrase};

    #[test]
    fn a_message_that_makes_a_search_panic_is_searched_as_far_as_possible() {
        let message = b"Subject: =?utf-8?q?caf=C3=A9?=\r\nContent-Type: text/html\r\n\r\n<p>An invoice\r\n";
        for (panics, field, word, expected) in [
            (0, Field::Subject, "cafe", true),
            (0, Field::Body, "invoice", true),
            (0, Field::Body, "receipt", false),
            (1, Field::Body, "invoice", true),
            (2, Field::Body, "invoice", false),
        ] {
            let (condition, mut calls) = (Condition { field: Some(field), phrase: Phrase::new(word, true) }, 0);
            let found = search_undecoded(message.len() as u64, &mut &message[..], |digest, source| {
                calls += 1;
                assert!(calls > panics, "a parser fails");
                WordSearch::default().has(&condition, &digest.envelope, &digest.structure, source)
            });
            assert_eq!(found.unwrap(), expected, "{word} after {panics}");
        }
    }
}
