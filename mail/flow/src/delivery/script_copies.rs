//! Stages the bodies that Sieve scripts cause: edited copies, redirected messages and new ones.

use super::Delivery;
use super::top::leading_verdict;
use crate::limits::TRACE_FIELDS_BYTES_MAX;
use crate::scripts::Arrival;
use cluster::Bodies;
use cluster::runtime::blocking;
use mail_mailbox::mailbox::source::MessageSource;
use model::BodyRef;
use protocols::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols::mime::{fields, read_range};
use protocols::sieve::{Edited, Piece};
use protocols::smtp::received::RECIPIENT_FIELDS;
use spam::Verdict;
use std::io;
use std::sync::Arc;

/// The octets of a message that is sent.
#[derive(Clone)]
pub(super) enum Content {
    Written(Arc<Vec<u8>>),
    /// One that arrived, changed perhaps.
    Redirected {
        body: BodyRef,
        /// The fields of [`super::lineage`].
        lineage: String,
        edited: Option<Arc<Edited>>,
        /// Goes on top of an altered message, which then is neither signed nor sealed: a script could put any words under a
        /// colleague's name.
        received: String,
        /// Replaces the account's own verdict, which others must not see. Only mailboxes here get it.
        verdict: Option<Verdict>,
    },
}

impl Content {
    /// Stages it below `path`. Blocks.
    pub(super) fn stage(&self, bodies: &Arc<Bodies>, path: &str) -> io::Result<BodyRef> {
        let mut staged = bodies.stage();
        staged.write(path.as_bytes())?;
        match self {
            Content::Written(octets) => staged.write(octets)?,
            Content::Redirected { body, lineage, edited, received, verdict } => {
                if let Some(verdict) = verdict.as_ref().filter(|_| !path.is_empty()) {
                    staged.write(verdict.field().as_bytes())?;
                }
                let own_verdict_bytes =
                    |below: &[u8]| verdict.as_ref().and(leading_verdict(below)).map_or(0, |(_, length)| length);
                staged.write(lineage.as_bytes())?;
                let source = MessageSource::of(bodies, body);
                match edited {
                    Some(edited) => {
                        if is_altered(edited, &source)? {
                            staged.write(received.as_bytes())?;
                        }
                        let (above, _, below) = around_delivery_fields(&edited.header);
                        staged.write(above)?;
                        staged.write(&below[own_verdict_bytes(below)..])?;
                        write_pieces(&edited.body, &source, &mut |piece| staged.write(piece))?;
                    }
                    None => {
                        let first = read_range(&mut &source, 0..body.size, TRACE_FIELDS_BYTES_MAX)?;
                        let (above, path, below) = around_delivery_fields(&first);
                        let begins = if above.is_empty() { (path.len() + own_verdict_bytes(below)) as u64 } else { 0 };
                        source.pieces(begins..body.size, &mut |piece| staged.write(piece))?;
                    }
                }
            }
        }
        staged.finish()
    }
}

/// Whether a script has changed more than `X-` fields. The warning of an unverified author decides about signing.
fn is_altered(edited: &Edited, source: &MessageSource<'_>) -> io::Result<bool> {
    fn visible(header: &[u8]) -> impl Iterator<Item = &[u8]> {
        let is_private = |name: &[u8]| name.get(..2).is_some_and(|start| start.eq_ignore_ascii_case(b"X-"));
        fields(header)
            .filter(move |field| !is_private(field.name) || field.is("X-Authentication-Warning"))
            .map(|field| field.whole)
    }
    let original = read_range(&mut &*source, 0..source.size(), HEADER_SECTION_BYTES_MAX)?;
    let has_new_text = edited.body.iter().any(|piece| matches!(piece, Piece::New(_)));
    Ok(has_new_text || !visible(&edited.header).eq(visible(&original)))
}

/// Writes the text of a message that a script has changed.
fn write_pieces(
    pieces: &[Piece],
    source: &MessageSource<'_>,
    write: &mut dyn FnMut(&[u8]) -> io::Result<()>,
) -> io::Result<()> {
    pieces.iter().try_for_each(|piece| match piece {
        Piece::Original(range) => source.pieces(range.clone(), write),
        Piece::New(octets) => write(octets),
    })
}

/// The fields that final delivery has put on top, with what stands above them since a script added fields, and below them. They
/// are no part of a message that travels (RFC 5321 section 4.4).
pub(super) fn around_delivery_fields(header: &[u8]) -> (&[u8], &[u8], &[u8]) {
    let start = fields(header).take_while(|field| !field.is("Return-Path")).map(|field| field.whole.len()).sum();
    let (above, rest) = header.split_at(start);
    let mut top = fields(rest);
    let Some(return_path) = top.next() else { return (header, &[], &[]) };
    let recipient = top.take_while(|field| RECIPIENT_FIELDS.iter().any(|name| field.is(name)));
    let (delivery, below) =
        rest.split_at(recipient.fold(return_path.whole.len(), |sum, field| sum + field.whole.len()));
    (above, delivery, below)
}

impl Delivery {
    /// The message as a script has changed it.
    pub(super) async fn edited(&self, arrival: &Arrival, edited: &Arc<Edited>) -> io::Result<BodyRef> {
        let (bodies, body, edited) = (self.cluster.bodies(), arrival.body.clone(), Arc::clone(edited));
        let stage = blocking(move || {
            let mut staged = bodies.stage();
            let (above, path, below) = around_delivery_fields(&edited.header);
            for part in [path, above, below] {
                staged.write(part)?;
            }
            let source = MessageSource::of(&bodies, &body);
            write_pieces(&edited.body, &source, &mut |piece| staged.write(piece))?;
            staged.finish()
        });
        stage.await?
    }

    /// A message that a script wrote, as its owner keeps it.
    pub(super) async fn written(&self, content: Vec<u8>) -> io::Result<BodyRef> {
        let bodies = self.cluster.bodies();
        blocking(move || Content::Written(content.into()).stage(&bodies, "")).await?
    }

    /// A small body as a staged file, so that an entry need not carry it.
    pub(super) async fn as_file(&self, body: BodyRef) -> io::Result<BodyRef> {
        let Some(bytes) = body.inline else { return Ok(body) };
        let bodies = self.cluster.bodies();
        let stage = blocking(move || {
            let mut staged = bodies.stage();
            staged.write(&bytes)?;
            staged.finish_as_file()
        });
        Ok(BodyRef { hash: stage.await??, size: body.size, inline: None })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_fields_of_final_delivery_are_found_below_those_that_scripts_add() {
        let path = &b"Return-Path: <a@b>\r\nDelivered-To: c@d\r\nX-Original-To: c@d\r\n"[..];
        let (added, rest) = (&b"X-A: 1\r\n"[..], &b"Received: x\r\nDelivered-To: list@b\r\n\r\n"[..]);
        assert_eq!(around_delivery_fields(&[path, rest].concat()), (&b""[..], path, rest));
        assert_eq!(around_delivery_fields(&[added, path, rest].concat()), (added, path, rest));
        assert_eq!(around_delivery_fields(rest), (rest, &b""[..], &b""[..]));
    }
}
