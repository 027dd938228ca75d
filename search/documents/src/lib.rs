//! The text of PDF, DOCX, XLSX, PPTX and OpenDocument files, for search. Pure.
//!
//! A hostile file can make [`extract`] take any time and memory, so a node calls it only in a child process.
#![forbid(unsafe_code)]

pub mod limits;
mod office;
mod pdf;
#[cfg(test)]
mod tests;
mod text;

use text::Text;

/// Why the text of a file is missing or incomplete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Error {
    /// It is no document, or has another format.
    Unsupported,
    /// It needs a password.
    Encrypted,
    /// It cannot be parsed.
    Malformed,
    /// It exceeds one of the [`limits`].
    TooLarge,
}

enum Format {
    Pdf,
    Zip,
    /// The container of older Office files, and of encrypted newer ones (MS-OFFCRYPTO).
    Compound,
}

impl Format {
    fn of(bytes: &[u8]) -> Option<Format> {
        let head = &bytes[..bytes.len().min(limits::HEAD_BYTES)];
        if head.starts_with(b"PK\x03\x04") {
            Some(Format::Zip)
        } else if head.starts_with(b"\xd0\xcf\x11\xe0") {
            Some(Format::Compound)
        } else {
            head.windows(5).any(|window| window == b"%PDF-").then_some(Format::Pdf)
        }
    }
}

/// Whether a file that begins with `head` is worth extracting. Media types are too often wrong to decide it.
pub fn is_candidate(head: &[u8], name: &str) -> bool {
    match Format::of(head) {
        Some(Format::Pdf | Format::Zip) => true,
        Some(Format::Compound) => [".docx", ".xlsx", ".pptx"].iter().any(|end| name.to_lowercase().ends_with(end)),
        None => false,
    }
}

/// Feeds the text of a [candidate](is_candidate) to `output` as it is found, at most [`limits::TEXT_BYTES_MAX`].
///
/// # Errors
/// What was fed before an error is valid text.
pub fn extract(bytes: &[u8], output: &mut dyn FnMut(&str)) -> Result<(), Error> {
    let text = Text::new(output);
    match Format::of(bytes).ok_or(Error::Unsupported)? {
        Format::Pdf => pdf::extract(bytes, text),
        Format::Zip => office::extract(bytes, text),
        Format::Compound => Err(Error::Encrypted),
    }
}
