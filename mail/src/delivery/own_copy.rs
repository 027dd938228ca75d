//! Finds out whether an account has its own copy of another account's message. Blocks.
//!
//! Copies differ in their trace fields and verdicts, so they are compared by what the author has written.

use crate::limits::TRACE_FIELDS_BYTES_MAX;
use crate::mailbox::source::MessageSource;
use crate::threads::keys_of_stored;
use cluster::Bodies;
use model::limits::RESUMABLE_FOR_MS;
use model::mailbox::email::EmailId;
use model::mailbox::lookup;
use model::mailbox::row::MessageRow;
use model::mailbox::thread::{self, ThreadId, ThreadKey};
use model::{AccountId, Read, ReadError, codec, key};
use protocols::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols::mime::{fields, read_range};
use std::io;

const AUTHORS_FIELDS: [&str; 4] = ["From", "Date", "Subject", "Message-ID"];

/// A stored message, as its copies are recognised.
#[derive(Clone, Copy)]
pub(super) struct Original {
    pub size: u64,
    received: i64,
    /// `None` if it names no message id.
    thread: Option<ThreadKey>,
    pub content: blake3::Hash,
}

impl Original {
    pub fn read(bodies: &Bodies, row: &MessageRow) -> io::Result<Original> {
        let thread = keys_of_stored(bodies, &row.hash)?.as_slice().first().copied();
        let content = content(&MessageSource::new(bodies, row.hash, row.size))?;
        Ok(Original { size: row.size, received: row.internal_date, thread, content })
    }

    /// In any folder.
    pub fn is_in(&self, rows: &dyn Read, bodies: &Bodies, account: AccountId) -> io::Result<bool> {
        for id in self.candidates(rows, account).map_err(io::Error::other)? {
            let email = lookup::email(rows, account, id).map_err(io::Error::other)?;
            let Some(email) = email.filter(|it| it.size.abs_diff(self.size) <= TRACE_FIELDS_BYTES_MAX as u64) else {
                continue;
            };
            match content(&MessageSource::new(bodies, email.hash, email.size)) {
                Ok(content) if content == self.content => return Ok(true),
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                _ => {}
            }
        }
        Ok(false)
    }

    fn candidates(&self, rows: &dyn Read, account: AccountId) -> Result<Vec<EmailId>, ReadError> {
        let mut found = Vec::new();
        let Some(thread) = self.thread else {
            lookup::emails(rows, account, &mut |email| {
                found.extend((email.received.abs_diff(self.received) <= RESUMABLE_FOR_MS / 1000).then_some(email.id));
            })?;
            return Ok(found);
        };
        let Some(value) = rows.get(&key::thread_key(account, thread))? else { return Ok(found) };
        thread::members(rows, account, codec::decode::<ThreadId>(&value)?, usize::MAX)
    }
}

pub(super) fn content(source: &MessageSource<'_>) -> io::Result<blake3::Hash> {
    let header = read_range(&mut &*source, 0..source.size(), HEADER_SECTION_BYTES_MAX)?;
    let (mut hasher, mut header_bytes) = (blake3::Hasher::new(), 0);
    for field in fields(&header) {
        header_bytes += field.whole.len() as u64;
        if AUTHORS_FIELDS.iter().any(|name| field.is(name)) {
            hasher.update(field.whole);
        }
    }
    source.pieces(header_bytes..source.size(), &mut |piece| {
        hasher.update(piece);
        Ok(())
    })?;
    Ok(hasher.finalize())
}
