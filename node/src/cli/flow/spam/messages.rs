//! Reads the messages of a file or a pipe, which is one message or an mbox, in bounded memory.

use mail_api::admin::SpamMessage;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;

/// Yields at least one item. Errors name the file, and end the iteration.
pub struct Messages {
    name: String,
    /// `None` at the end.
    source: Option<io::Result<Box<dyn BufRead>>>,
    /// What has been read of the next message.
    ahead: Vec<u8>,
}

/// The only message of a file.
pub fn single(path: &Path) -> io::Result<SpamMessage> {
    let mut messages = Messages::of(path);
    let first = messages.next().filter(|_| messages.source.is_none());
    let several = || io::Error::other(format!("{}: an mbox with several messages; expected one", messages.name));
    let message = first.ok_or_else(several)??;
    if message.as_bytes().len() == SpamMessage::BYTES_MAX {
        eprintln!("mailnode: only the first {} MiB of the message are tested", SpamMessage::BYTES_MAX >> 20);
    }
    Ok(message)
}

impl Messages {
    /// `-` is standard input.
    pub fn of(path: &Path) -> Messages {
        let (name, source): (_, io::Result<Box<dyn BufRead>>) = if path == Path::new("-") {
            ("standard input".to_owned(), Ok(Box::new(io::stdin().lock())))
        } else if path.is_dir() {
            (path.display().to_string(), Err(io::Error::other("a directory; name the files in it")))
        } else {
            (path.display().to_string(), File::open(path).map(|file| Box::new(BufReader::new(file)) as _))
        };
        Messages { name, source: Some(source), ahead: Vec::new() }
    }

    fn read(&mut self, mut source: Box<dyn BufRead>) -> io::Result<SpamMessage> {
        let mut bytes = std::mem::take(&mut self.ahead);
        let mut is_mbox = (!bytes.is_empty()).then_some(true);
        let mut line = read_line(&mut source)?;
        while !line.is_empty() {
            let next = read_line(&mut source)?;
            let is_separator = is_from_line(&line) && SpamMessage::is_field(&next);
            if is_separator && is_mbox == Some(true) {
                (self.ahead, self.source) = (next, Some(Ok(source)));
                break;
            }
            is_mbox = is_mbox.or((!line.trim_ascii().is_empty()).then_some(is_separator));
            // Twice the limit leaves room for what `parse` drops.
            if bytes.len() < 2 * SpamMessage::BYTES_MAX {
                bytes.append(&mut line);
            } else if is_mbox != Some(true) {
                break;
            }
            line = next;
        }
        SpamMessage::parse(&bytes).map_err(io::Error::other)
    }
}

impl Iterator for Messages {
    type Item = io::Result<SpamMessage>;

    fn next(&mut self) -> Option<io::Result<SpamMessage>> {
        let message = self.source.take()?.and_then(|source| self.read(source));
        Some(message.map_err(|error| io::Error::other(format!("{}: {error}", self.name))))
    }
}

fn read_line(source: &mut impl BufRead) -> io::Result<Vec<u8>> {
    let mut line = Vec::new();
    source.take(SpamMessage::BYTES_MAX as u64).read_until(b'\n', &mut line)?;
    Ok(line)
}

/// `From SENDER DATE` (RFC 4155), or Thunderbird's bare `From`. The time distinguishes it from unquoted prose.
fn is_from_line(line: &[u8]) -> bool {
    let is_time = |part: &[u8]| matches!(part, [b'0'..=b'9', b':', b'0'..=b'5', b'0'..=b'9']);
    let line = line.strip_prefix("\u{feff}".as_bytes()).unwrap_or(line);
    line.strip_prefix(b"From ").is_some_and(|rest| rest.trim_ascii().is_empty() || rest.windows(4).any(is_time))
}
