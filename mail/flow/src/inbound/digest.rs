//! A hash of a message as its sender transmits it, by which a retry is recognised. `DKIM-Signature` fields on top are
//! left out: a server that signs on the way out, as this one does, signs each attempt anew.

use crate::limits::inbound::DIGEST_START_BYTES;
use protocols_base::mime::fields;

/// Independent of how the message is cut into chunks.
#[derive(Default)]
pub(super) struct ContentDigest {
    /// The first bytes, until they are hashed.
    start: Vec<u8>,
    hasher: Option<Box<blake3::Hasher>>,
}

impl ContentDigest {
    /// The next bytes of the message.
    pub fn push(&mut self, mut bytes: &[u8]) {
        if self.hasher.is_none() {
            let (first, rest) = bytes.split_at(bytes.len().min(DIGEST_START_BYTES - self.start.len()));
            self.start.extend_from_slice(first);
            bytes = rest;
        }
        if !bytes.is_empty() {
            self.hasher().update(bytes);
        }
    }

    pub fn finish(mut self) -> [u8; 32] {
        self.hasher().finalize().into()
    }

    fn hasher(&mut self) -> &mut blake3::Hasher {
        self.hasher.get_or_insert_with(|| {
            let start = std::mem::take(&mut self.start);
            let mut rest = start.as_slice();
            for field in fields(&start).take_while(|field| field.is("DKIM-Signature")) {
                rest = rest.strip_prefix(field.whole).unwrap_or(rest);
            }
            let mut hasher = Box::<blake3::Hasher>::default();
            hasher.update(rest);
            hasher
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_chunks_and_leading_signatures_make_no_difference() {
        for lines in [0, 1, DIGEST_START_BYTES] {
            let message = format!("Subject: a\r\nDKIM-Signature: t=0\r\n\r\n{}", "text\r\n".repeat(lines));
            for top in ["", "DKIM-Signature: t=1;\r\n b=x\r\ndkim-signature: t=22\r\n"] {
                for size in [1, 1_000, usize::MAX] {
                    let mut digest = ContentDigest::default();
                    format!("{top}{message}").as_bytes().chunks(size).for_each(|chunk| digest.push(chunk));
                    assert_eq!(&digest.finish(), blake3::hash(message.as_bytes()).as_bytes());
                }
            }
        }
    }
}
