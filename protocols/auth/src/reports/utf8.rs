//! Converts a report to UTF-8 as a stream, by its byte order mark or XML declaration. Invalid bytes become U+FFFD.

use encoding_rs::{Decoder, Encoding, UTF_8};
use std::io::{self, BufRead, BufReader, Cursor, Read};

/// See the module. Reads no further than it must, because other bytes may follow a compressed file.
pub(super) struct Utf8<R> {
    file: BufReader<R>,
    decoder: Decoder,
    decoded: Cursor<String>,
}

impl<R: Read> Utf8<R> {
    pub(super) fn new(file: R) -> io::Result<Self> {
        let mut file = BufReader::new(file);
        let decoder = declared(file.fill_buf()?).unwrap_or(UTF_8).new_decoder();
        Ok(Utf8 { file, decoder, decoded: Cursor::default() })
    }
}

fn declared(start: &[u8]) -> Option<&'static Encoding> {
    let declaration = start.trim_ascii_start().strip_prefix(b"<?xml")?.split(|octet| *octet == b'>').next()?;
    let attribute = declaration.get(memchr::memmem::find(declaration, b"encoding")?..)?;
    let label = attribute.split(|octet| b"\"'".contains(octet)).nth(1)?;
    // A declaration that can be read as ASCII is not in UTF-16, whatever it says.
    Encoding::for_label(label).map(Encoding::output_encoding)
}

impl<R: Read> Read for Utf8<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.decoded.fill_buf()?.is_empty() {
            let bytes = self.file.fill_buf()?;
            if bytes.is_empty() {
                break;
            }
            let room = self.decoder.max_utf8_buffer_length(bytes.len()).ok_or(io::ErrorKind::FileTooLarge)?;
            let mut text = String::with_capacity(room);
            let (_, read, _) = self.decoder.decode_to_string(bytes, &mut text, false);
            self.file.consume(read);
            self.decoded = Cursor::new(text);
        }
        self.decoded.read(buffer)
    }
}
