//! A complete message as content filters read and replace it. The body stays staged, and passes in pieces.

use crate::limits::{MESSAGE_BYTES_MAX, STAGING_PIECE_BYTES};
use cluster::{Bodies, Push};
use mail_core::body::{BodyWriter, Pieces};
use protocols_base::mime::read_range;
use protocols_smtp::Reply;
use protocols_smtp::server::{Event, Intake};
use std::future::ready;
use std::io;
use std::sync::Arc;

const EMPTY_LINE: &[u8] = b"\r\n";

/// The message that filters inspect.
pub struct Content<'a> {
    /// The header section as it came, without the empty line.
    pub header: &'a [u8],
    /// All that follows it: the empty line, and the body.
    pub(crate) rest: &'a mut BodyWriter,
    pub(crate) staging: &'a (Arc<Bodies>, Pieces),
    /// BINARYMIME (RFC 3030): a new body has no lines to repair.
    pub(crate) is_binary: bool,
}

/// A body that a filter is sending. Dropped it leaves nothing.
pub struct NewBody {
    /// Repairs line ends, as for any other message.
    intake: Intake,
    rest: BodyWriter,
    is_begun: bool,
    /// A fault of this node, which must not count as the filter's: an optional filter would be passed over.
    error: Option<io::Error>,
}

impl Content<'_> {
    /// The piece of the body at `offset`, which starts at 0 and is advanced. Empty at the end.
    ///
    /// # Errors
    /// The reply when the staged body cannot be read.
    pub async fn read(&mut self, offset: &mut u64) -> Result<Vec<u8>, Reply> {
        let start = *offset;
        if start >= self.rest.size() {
            return Ok(Vec::new());
        }

        let read = self.rest.inspect(Vec::new(), move |source, size| {
            read_range(source, start..size.min(start + STAGING_PIECE_BYTES as u64), STAGING_PIECE_BYTES)
        });
        let mut piece = read.await.and_then(|piece| piece).map_err(|error| not_staged(&error))?;
        *offset += piece.len() as u64;

        if start == 0 && piece.starts_with(EMPTY_LINE) {
            piece.drain(..EMPTY_LINE.len());
        }
        Ok(piece)
    }

    /// For a filter that may replace the body.
    pub fn new_body(&self) -> NewBody {
        let intake = if self.is_binary { Intake::binary(MESSAGE_BYTES_MAX) } else { Intake::new(MESSAGE_BYTES_MAX) };
        let rest = BodyWriter::new(&self.staging.0, &self.staging.1);
        NewBody { intake, rest, is_begun: false, error: None }
    }

    /// Takes the new body if the filter has sent one, and says so.
    ///
    /// # Errors
    /// The reply when it is too large or cannot be staged.
    pub async fn replace(&mut self, mut new: NewBody) -> Result<bool, Reply> {
        if !new.is_begun {
            return Ok(false);
        }
        new.take(Vec::new()).await;

        if let Some(reply) = new.intake.refusal() {
            return Err(reply);
        }
        if let Some(error) = &new.error {
            return Err(not_staged(error));
        }
        *self.rest = new.rest;
        Ok(true)
    }
}

impl NewBody {
    /// The next bytes. A failure is reported by [`Content::replace`].
    pub async fn push(&mut self, bytes: Vec<u8>) {
        if !std::mem::replace(&mut self.is_begun, true) {
            self.take(EMPTY_LINE.to_vec()).await;
        }
        if !bytes.is_empty() {
            self.take(bytes).await;
        }
    }

    /// No bytes end the body.
    async fn take(&mut self, bytes: Vec<u8>) {
        if self.error.is_some() || self.intake.refusal().is_some() {
            return;
        }
        for event in self.intake.push(bytes) {
            // It goes to other nodes when it is copied below its header.
            if let Event::DataChunk(chunk) = event
                && let Err(error) = self.rest.write(&chunk, || ready(Push::empty())).await
            {
                self.error = Some(error);
                return;
            }
        }
    }
}

fn not_staged(error: &io::Error) -> Reply {
    tracing::error!(%error, "failed to stage a message for its content filters");
    Reply::try_later("The message cannot be stored now, try again later")
}
