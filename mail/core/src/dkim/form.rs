//! The forms in which a body is sent and therefore signed: unchanged, with short lines, or converted to 7 bits.
//! Each may have a changed header section.

use crate::limits::queue::SEND_PIECE_BYTES;
use cluster::BodyReader;
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::ReadAt;
use protocols_base::mime::seven_bit::Converter;
use std::io;

/// What is left of a body in one of its forms.
#[derive(Clone)]
pub enum Form {
    /// From this offset of the body.
    AsItIs(u64),
    /// Without lines over 998 octets, from where the converter is.
    ShortLines(Box<Converter>),
    /// The same in 7 bits.
    SevenBit(Box<Converter>),
    /// These octets, and then the rest of another form.
    Edited(Vec<u8>, Box<Form>),
}

impl Form {
    /// Puts the next octets into `piece`, which is empty and stays so at the end. Blocks on the disk.
    pub fn read(&mut self, body: &BodyReader, piece: &mut Vec<u8>) -> io::Result<()> {
        match self {
            Form::AsItIs(offset) => {
                piece.resize(body.len().saturating_sub(*offset).min(SEND_PIECE_BYTES as u64) as usize, 0);
                let count = body.read_at(*offset, piece)?;
                piece.truncate(count);
                *offset += count as u64;
            }
            Form::ShortLines(converter) | Form::SevenBit(converter) => {
                while piece.len() < SEND_PIECE_BYTES && converter.next(&mut Source(body), piece)? {}
            }
            Form::Edited(start, rest) if start.is_empty() => rest.read(body, piece)?,
            Form::Edited(start, _) => piece.append(start),
        }
        Ok(())
    }

    /// Reads whole pieces until they hold the header section. Blocks on the disk.
    pub fn read_header(&mut self, body: &BodyReader) -> io::Result<Vec<u8>> {
        let mut start = Vec::new();
        while start.len() < HEADER_SECTION_BYTES_MAX && !start.windows(3).any(|octets| octets == b"\n\r\n") {
            let mut piece = Vec::new();
            self.read(body, &mut piece)?;
            if piece.is_empty() {
                break;
            }
            start.append(&mut piece);
        }
        Ok(start)
    }
}

/// A stored body as the MIME converter reads it.
pub struct Source<'a>(pub &'a BodyReader);

impl ReadAt for Source<'_> {
    fn read_at(&mut self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read_at(offset, buffer)
    }
}
