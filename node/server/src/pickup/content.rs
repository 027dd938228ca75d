//! Reads the message in a spool file. Its owner may have written anything, so it passes the repairs of SMTP's DATA.

use super::deferral::Expiring;
use crate::limits::pickup::PIECE_BYTES;
use cluster::runtime::blocking;
use mail::inbound::InboundSession;
use mail::inbound::sendmail::Returned;
use mail::limits::queue::{RETURNED_BYTES_MAX, RETURNED_HEADER_BYTES_MAX};
use protocols::smtp::Reply;
use protocols::smtp::server::{Event, Intake, Verdict};
use std::fs::File;
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::sync::Arc;

/// The message in an open file.
pub(super) struct Content {
    file: Arc<File>,
    start: u64,
    size: u64,
}

impl Content {
    /// `file` is positioned at the message, which has `size` bytes.
    pub(super) fn new(mut file: File, size: u64) -> Result<Content, Reply> {
        let start = file.stream_position().map_err(|error| unread(&error))?;
        Ok(Content { file: Arc::new(file), start, size })
    }

    /// Passes the message to a session that has begun it. `Ok` means that it is durable.
    pub(super) async fn feed(&self, session: &mut InboundSession<Expiring>, bytes_max: u64) -> Result<(), Reply> {
        let (mut intake, mut offset) = (Intake::new(bytes_max), 0);
        loop {
            let piece = self.read(offset, PIECE_BYTES).await?;
            let is_end = piece.is_empty();
            offset += piece.len() as u64;
            for event in intake.push(piece) {
                match event {
                    Event::DataChunk(bytes) => session.push(&bytes).await,
                    Event::HeaderEnd(facts) => session.end_header(None, &facts).await,
                    _ => {}
                }
            }
            if let Some(reply) = intake.refusal() {
                session.abort_message();
                return Err(reply);
            }
            if is_end {
                break;
            }
        }
        match session.end_message(offset).await.into_iter().next() {
            Some(Verdict::Accept | Verdict::AcceptWith(_)) => Ok(()),
            Some(Verdict::Refuse(reply)) => Err(reply),
            None => Err(Reply::try_later("The message was not stored")),
        }
    }

    /// What a bounce brings back: the message if that `is_wanted` and small, else its header section.
    pub(super) async fn returned(&self, is_wanted: bool) -> Result<Returned, Reply> {
        let is_whole = is_wanted && self.size <= RETURNED_BYTES_MAX as u64;
        let start = self.read(0, if is_whole { self.size } else { RETURNED_HEADER_BYTES_MAX as u64 }).await?;
        let mut intake = Intake::new(u64::MAX);
        let mut events = if start.is_empty() { Default::default() } else { intake.push(start) };
        events.extend(intake.push(Vec::new()));
        let mut bytes = Vec::new();
        for event in events {
            match event {
                Event::DataChunk(chunk) => bytes.extend_from_slice(&chunk),
                Event::HeaderEnd(_) if !is_whole => break,
                _ => {}
            }
        }
        Ok(if is_whole { Returned::Whole(bytes) } else { Returned::Header(bytes) })
    }

    /// Empty at the end, however the file grows.
    async fn read(&self, offset: u64, bytes_max: u64) -> Result<Vec<u8>, Reply> {
        let (file, position) = (Arc::clone(&self.file), self.start + offset);
        let length = self.size.saturating_sub(offset).min(bytes_max);
        let read = blocking(move || {
            let (mut file, mut piece) = (&*file, Vec::new());
            file.seek(SeekFrom::Start(position))?;
            file.take(length).read_to_end(&mut piece)?;
            Ok::<_, io::Error>(piece)
        });
        read.await.unwrap_or_else(|error| Err(error.into())).map_err(|error| unread(&error))
    }
}

fn unread(error: &io::Error) -> Reply {
    Reply::try_later(format!("The spool file cannot be read: {error}"))
}
