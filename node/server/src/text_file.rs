//! The reader of the small files that an operator names: text as any editor saves it, one secret, or PEM.
//! Errors name the cause and the line, never the content; callers add the path. Blocks.

mod pem;
#[cfg(test)]
pub(crate) mod tests;

pub use pem::{certificates, private_key};

use crate::limits::SMALL_FILE_BYTES_MAX;
use mail_core::units::size_text;
use protocols_base::text::{self, Decoded, Doubt};
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;
use zeroize::Zeroizing;

/// Follows the name of a value that is refused because of [`Text::is_exact`].
pub const NOT_EXACT: &str = "is not ASCII, and the file is not UTF-8; save the file as UTF-8";

/// Decoded text without byte order marks, whose lines end in LF.
pub struct Text {
    content: Zeroizing<String>,
    doubt: Option<Doubt>,
}

impl Text {
    /// Decodes by [`text::decode`].
    ///
    /// # Errors
    /// When the bytes are not text.
    pub fn decode(bytes: &[u8]) -> io::Result<Text> {
        refuse_binary(bytes)?;
        let Decoded { text: decoded, doubt } = text::decode(bytes);
        let decoded = Zeroizing::new(decoded.into_owned());
        if doubt.is_some() && text::is_utf16(bytes) {
            return Err(invalid("the text begins as UTF-16, but is damaged or truncated"));
        }
        Ok(Text { content: with_line_feeds(&decoded), doubt })
    }

    /// All lines.
    pub fn as_str(&self) -> &str {
        &self.content
    }

    /// Why the characters beyond ASCII may be wrong.
    pub fn doubt(&self) -> Option<Doubt> {
        self.doubt
    }

    /// Whether a part of this text is certainly what its author wrote, as a password or an address must be.
    pub fn is_exact(&self, part: &str) -> bool {
        self.doubt.is_none() || part.is_ascii()
    }

    /// The numbers of the lines that are not exact, ascending from 1.
    pub fn guessed_lines(&self) -> impl Iterator<Item = usize> {
        (1..).zip(self.content.lines()).filter(|(_, line)| !self.is_exact(line)).map(|(number, _)| number)
    }

    /// The lines that are not blank. One that is not exact is an error.
    pub fn secret_lines(&self) -> impl Iterator<Item = io::Result<&str>> {
        (1_usize..).zip(self.content.lines()).filter(|(_, line)| !line.trim().is_empty()).map(|(number, line)| {
            if self.is_exact(line) { Ok(line) } else { Err(invalid(format!("line {number} {NOT_EXACT}"))) }
        })
    }
}

/// Also removes the byte order marks of joined files.
fn with_line_feeds(decoded: &str) -> Zeroizing<String> {
    // DOS ends a file with Ctrl-Z, and Excel for the Mac ends a line with CR.
    let decoded = decoded.strip_suffix('\x1a').unwrap_or(decoded);
    let line_end = if decoded.contains('\n') { '\n' } else { '\r' };

    let mut content = Zeroizing::new(String::with_capacity(decoded.len() + 1));
    for line in decoded.split_inclusive(line_end) {
        content.push_str(line.trim_start_matches('\u{feff}').trim_end_matches(['\r', '\n']));
        content.push('\n');
    }
    content
}

/// Names what a file is instead of text.
///
/// # Errors
/// When it is of a [`text::binary_kind`].
pub fn refuse_binary(bytes: &[u8]) -> io::Result<()> {
    match text::binary_kind(bytes) {
        Some(kind) => Err(invalid(format!("this is {kind}; expected plain text in UTF-8"))),
        None => Ok(()),
    }
}

/// Reads a small text file.
///
/// # Errors
/// When it is unreadable, too large or not text.
pub fn read(path: &Path) -> io::Result<Text> {
    Text::decode(&bytes(File::open(path)?, SMALL_FILE_BYTES_MAX)?)
}

/// The first line that is not blank. Spaces may belong to a password and are kept, so trim a token.
///
/// # Errors
/// As [`read`], and when there is no such line.
pub fn secret(path: &Path) -> io::Result<String> {
    first_line(BufReader::new(File::open(path)?))?.ok_or_else(|| invalid("the file is empty"))
}

/// As [`secret`], from a pipe that its writer may keep open. `None` if all lines are blank.
///
/// # Errors
/// As [`read`].
pub fn first_line(source: impl BufRead) -> io::Result<Option<String>> {
    let (mut source, mut read) = (source.take(SMALL_FILE_BYTES_MAX + 1), Zeroizing::new(Vec::new()));
    loop {
        let start = read.len();
        let is_end = source.read_until(b'\n', &mut read)? == 0;
        let line = str::from_utf8(read.split_at(start).1);
        let is_blank = line.is_ok_and(|line| line.trim_start_matches('\u{feff}').trim().is_empty());
        // In UTF-16 this byte can be half of another character, so that is read to the end.
        if is_end || !text::is_utf16(&read) && !is_blank {
            let text = Text::decode(&bytes(read.as_slice(), SMALL_FILE_BYTES_MAX)?)?;
            return text.secret_lines().next().map(|line| line.map(str::to_owned)).transpose();
        }
    }
}

/// Reads to the end.
///
/// # Errors
/// When that fails, or there are more than `bytes_max` bytes.
pub fn bytes(source: impl Read, bytes_max: u64) -> io::Result<Zeroizing<Vec<u8>>> {
    bytes_of_size(source, 0, bytes_max)
}

/// As [`bytes`], for a file that may be large: one that is too large is refused unread.
///
/// # Errors
/// As [`bytes`].
pub fn file_bytes(file: File, bytes_max: u64) -> io::Result<Zeroizing<Vec<u8>>> {
    let size = file.metadata()?.len();
    bytes_of_size(file, size, bytes_max)
}

fn bytes_of_size(source: impl Read, expected: u64, bytes_max: u64) -> io::Result<Zeroizing<Vec<u8>>> {
    let mut bytes = Zeroizing::new(Vec::with_capacity(if expected > bytes_max { 0 } else { expected as usize }));
    if expected > bytes_max || source.take(bytes_max + 1).read_to_end(&mut bytes)? as u64 > bytes_max {
        return Err(invalid(format!("larger than {}", size_text(bytes_max))));
    }
    Ok(bytes)
}

fn invalid(reason: impl Into<String>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidInput, reason.into())
}
