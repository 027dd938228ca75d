//! BINARY and BINARY.SIZE (RFC 3516): content without its transfer encoding, NUL included.

use std::io;
use std::ops::Range;

use super::{RenderError, Renderer};
use crate::encode;
use crate::fetch::section::cut;
use protocols_base::mime::{self, Decoder, RangeReader, ReadAt, TransferEncoding, find_part};

impl Renderer<'_> {
    /// RFC 3516 section 4.2: the content without its transfer encoding.
    pub(super) fn binary(&mut self, path: &[u32], partial: Option<(u64, u64)>) -> Result<(), RenderError> {
        self.label("BINARY[");
        self.path(path);
        self.text.push(b']');
        self.offset_label(partial);
        if path.is_empty() {
            return self.unencoded(cut(0..self.facts.size_bytes, partial));
        }
        let Some(part) = find_part(self.structure()?, path) else {
            self.label(" NIL");
            return Ok(());
        };
        let encoding = part.transfer_encoding();
        let range = part.body.clone();
        if encoding == TransferEncoding::Identity {
            return self.unencoded(cut(range, partial));
        }
        // Decoded twice rather than held: a literal begins with its length.
        let mut size = 0;
        let mut has_nul = false;
        decode(self.body, range.clone(), encoding, &mut |content| {
            size += content.len() as u64;
            has_nul |= memchr::memchr(0, content).is_some();
            Ok(())
        })?;
        let wanted = cut(0..size, partial);
        self.literal_head(wanted.end - wanted.start, has_nul);
        self.flush()?;
        let sink = &mut *self.sink;
        let mut position = 0;
        decode(self.body, range, encoding, &mut |content| {
            let end = position + content.len() as u64;
            let from = wanted.start.clamp(position, end) - position;
            let to = wanted.end.clamp(position, end) - position;
            position = end;
            sink.write(content.get(from as usize..to as usize).unwrap_or_default())
        })
    }

    /// Content that has no transfer encoding: as it is, so that NUL needs a literal8.
    fn unencoded(&mut self, range: Range<u64>) -> Result<(), RenderError> {
        let mut reader = RangeReader::new(self.body, range.clone());
        let mut has_nul = false;
        while let Some(chunk) = reader.next_chunk()?.filter(|_| !has_nul) {
            has_nul = memchr::memchr(0, chunk).is_some();
        }
        if !has_nul {
            return self.range(range);
        }
        self.literal_head(range.end - range.start, true);
        self.flush()?;
        let mut reader = RangeReader::new(self.body, range);
        while let Some(chunk) = reader.next_chunk()? {
            self.sink.write(chunk)?;
        }
        Ok(())
    }

    /// RFC 3516 section 4.2: BINARY.SIZE.
    pub(super) fn binary_size(&mut self, path: &[u32]) -> Result<(), RenderError> {
        self.label("BINARY.SIZE[");
        self.path(path);
        self.label("] ");
        let size = if path.is_empty() {
            self.facts.size_bytes
        } else {
            match find_part(self.structure()?, path) {
                Some(part) => match mime::decoded_size(part, self.body)? {
                    Ok(size) => size,
                    Err(_) => return Err(RenderError::UnknownEncoding),
                },
                None => 0,
            }
        };
        encode::number(&mut self.text, size);
        Ok(())
    }
}

fn decode(
    body: &mut dyn ReadAt,
    range: Range<u64>,
    encoding: TransferEncoding,
    take: &mut dyn FnMut(&[u8]) -> io::Result<()>,
) -> Result<(), RenderError> {
    let mut decoder = Decoder::new(encoding).map_err(|_| RenderError::UnknownEncoding)?;
    let mut reader = RangeReader::new(body, range);
    let mut content = Vec::new();
    while let Some(chunk) = reader.next_chunk()? {
        decoder.push(chunk, &mut content);
        take(&content)?;
        content.clear();
    }
    decoder.finish(&mut content);
    Ok(take(&content)?)
}
