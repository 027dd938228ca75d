//! `replace` and `enclose` (RFC 5703 sections 5 and 6) on the message of a run.

use super::mail::{HeaderField, Mail, section_length};
use super::{Halt, Run};
use crate::limits::sieve::{REWRITE_BYTES_MIN, REWRITTEN_BYTES_MAX};
use crate::outcome::Piece;

impl Mail<'_> {
    /// Puts a MIME entity in the place of a part that is not the message itself.
    pub(crate) fn replace_part(&mut self, place: usize, entity: String) -> Result<(), Halt> {
        let structure = self.structure()?;
        let Some(part) = structure.parts.get(place) else { return Ok(()) };
        self.edit(|_| ())?;
        self.source.replace(part.header.start..part.body.end, entity.into_bytes());
        self.structure = None;
        Ok(())
    }

    /// Gives the message another body. Its header keeps all fields but those of MIME; a field in `changed` stays under the name
    /// `Original-…`, and the new one follows.
    pub(crate) fn replace_all(&mut self, changed: &[HeaderField], entity: &str) -> Result<(), Halt> {
        let (changed, mut top) = (changed.to_vec(), Vec::new());
        self.edit(|fields| {
            fields.retain(|field| !field.is_of_mime());
            for new in changed {
                fields.iter_mut().filter(|field| field.is_like(&new)).for_each(HeaderField::keep_as_original);
                fields.push(new);
            }
        })?;
        self.fields().iter().for_each(|field| top.extend_from_slice(field.whole()));
        if !top.is_empty() && !top.ends_with(b"\n") {
            top.extend_from_slice(b"\r\n");
        }
        top.extend_from_slice(b"MIME-Version: 1.0\r\n");
        top.extend_from_slice(entity.as_bytes());
        self.rebuild(top, Vec::new());
        Ok(())
    }

    /// Makes the message a part of a new one, between `top` and `end`. What is sent on stays as it is now.
    pub(crate) fn enclose(&mut self, top: String, end: &str) -> Result<(), Halt> {
        let unenclosed = self.edited();
        self.edit(|_| ())?;
        let mut message = self.edited().map(|edited| (edited.header.clone(), edited.body.clone())).unwrap_or_default();
        self.enclosures += 1;
        if self.unenclosed.is_none() {
            self.unenclosed = Some(unenclosed);
        }
        let mut top = top.into_bytes();
        top.append(&mut message.0);
        message.1.push(Piece::New(end.as_bytes().into()));
        self.rebuild(top, message.1);
        Ok(())
    }

    /// A new message: `top` has its whole header section.
    fn rebuild(&mut self, top: Vec<u8>, rest: Vec<Piece>) {
        self.fields = HeaderField::all(&top);
        // Behind the blank line.
        self.body_start = Some(section_length(&top) as u64 + 2);
        self.source.set(std::iter::once(Piece::New(top.into())).chain(rest).collect());
        (self.has_body, self.structure, self.edited) = (true, None, None);
    }
}

impl Run<'_> {
    /// Counts a change of the message's content, which is read again afterwards.
    pub(crate) fn count_rewrite(&mut self, bytes: usize) -> Result<(), Halt> {
        self.rewritten_bytes += bytes.max(REWRITE_BYTES_MIN);
        if self.rewritten_bytes > REWRITTEN_BYTES_MAX {
            return Err(Halt::error(format!(
                "replace and enclose are limited to {REWRITTEN_BYTES_MAX} bytes and {} uses per message",
                REWRITTEN_BYTES_MAX / REWRITE_BYTES_MIN
            )));
        }
        self.spend(usize::try_from(self.mail.size()).unwrap_or(usize::MAX))
    }
}
