//! Finds out whether an account has its own copy of another account's message. Blocks.
//!
//! Copies differ in their trace fields and verdicts, so they are compared by what the author has written.

use super::rescue::way_back;
use super::summary::is_doubtful_junk;
use crate::delivery::commit::head;
use crate::delivery::plan::Top;
use crate::limits::TRACE_FIELDS_BYTES_MAX;
use cluster::Bodies;
use mail_core::threads::keys_of_stored;
use mail_junk::spam::SpamFilter;
use mail_mailbox::reading::source::MessageSource;
use model::limits::RESUMABLE_FOR_MS;
use model::mailbox::email::EmailId;
use model::mailbox::lookup::{self, Email};
use model::mailbox::row::{self, MessageRow};
use model::mailbox::thread::{self, ThreadId, ThreadKey};
use model::{AccountId, Flags, Read, ReadError, codec, key};
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::fields;
use spam::{Cause, Verdict};
use std::io;

const AUTHORS_FIELDS: [&str; 9] = [
    "From",
    "To",
    "Cc",
    "Date",
    "Subject",
    "Message-ID",
    "Content-Type",
    "Content-Disposition",
    "Content-Transfer-Encoding",
];

/// What an account has of a message.
pub enum Holding {
    Nothing,
    /// Only a copy that the server has put into Junk, and that nobody has read.
    Misfiled(MessageRow),
    /// A copy that its user has seen, has filed, or will find.
    Copy,
}

/// A stored message, as its copies are recognised.
#[derive(Clone, Copy)]
pub struct Original {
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

    pub fn holding(
        &self,
        (rows, bodies): (&dyn Read, &Bodies),
        filter: &SpamFilter,
        account: AccountId,
    ) -> io::Result<Holding> {
        let mut found = Holding::Nothing;
        for id in self.candidates(rows, account).map_err(io::Error::other)? {
            let email = lookup::email(rows, account, id).map_err(io::Error::other)?;
            let Some(email) = email.filter(|it| it.size.abs_diff(self.size) <= TRACE_FIELDS_BYTES_MAX as u64) else {
                continue;
            };
            match content(&MessageSource::new(bodies, email.hash, email.size)) {
                Ok(content) if content == self.content => match misfiled((rows, bodies), filter, account, &email)? {
                    Some(row) => found = Holding::Misfiled(row),
                    None => return Ok(Holding::Copy),
                },
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                _ => {}
            }
        }
        Ok(found)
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

fn misfiled(
    (rows, bodies): (&dyn Read, &Bodies),
    filter: &SpamFilter,
    account: AccountId,
    email: &Email,
) -> io::Result<Option<MessageRow>> {
    let [at] = email.locations.as_slice() else { return Ok(None) };
    let Some((message, _)) = way_back(rows, account, email.id).map_err(io::Error::other)? else { return Ok(None) };
    let state = row::state(rows, account, at.folder, at.uid).map_err(io::Error::other)?;
    if state.is_some_and(|state| state.flags.intersects(Flags::SEEN | Flags::DELETED)) {
        return Ok(None);
    }
    let source = MessageSource::new(bodies, message.hash, message.size);
    let verdict = Top::of(&head(&source, TRACE_FIELDS_BYTES_MAX)?).and_then(|top| top.verdict);
    let is_blocked = |verdict: &Verdict| verdict.reasons.iter().any(|reason| reason.cause == Cause::Blocked);
    let is_by_score = message.saved_at == message.internal_date
        && verdict.is_some_and(|(verdict, _)| verdict.is_spam && !is_blocked(&verdict));
    Ok((is_by_score || is_doubtful_junk(filter, account, &message)).then_some(message))
}

/// Without a date and an id, an author can write the same twice: then the time of its first reception counts too.
fn hash_header(header: &[u8]) -> blake3::Hasher {
    let mut hasher = blake3::Hasher::new();
    for field in fields(header).filter(|field| AUTHORS_FIELDS.iter().any(|name| field.is(name))) {
        hasher.update(field.whole);
    }
    if !fields(header).any(|field| field.is("Date") || field.is("Message-ID"))
        && let Some(first) = fields(header).filter(|field| field.is("Received")).last()
    {
        hasher.update(first.value.rsplit(|byte| *byte == b';').next().unwrap_or_default().trim_ascii());
    }
    hasher
}

pub fn content(source: &MessageSource<'_>) -> io::Result<blake3::Hash> {
    let header = head(source, HEADER_SECTION_BYTES_MAX)?;
    let header_bytes: u64 = fields(&header).map(|field| field.whole.len() as u64).sum();
    let mut hasher = hash_header(&header);
    source.pieces(header_bytes..source.size(), &mut |piece| {
        hasher.update(piece);
        Ok(())
    })?;
    Ok(hasher.finalize())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_message_with_the_same_author_subject_and_text_is_no_copy() {
        let hash = |top: &str| hash_header(format!("{top}From: joe@far.test\r\n\r\n").as_bytes()).finalize();
        let first = hash("Received: by a; 10:00\r\n");
        assert_eq!(first, hash("Received: by b; 11:00\r\nReceived: by a for <x>; 10:00\r\n"));
        assert_ne!(first, hash("Received: by a; 10:01\r\n"));
        assert_ne!(first, hash("Received: by a; 10:00\r\nContent-Type: application/pdf\r\n"));
        assert_eq!(hash("Received: by a; 10:00\r\nDate: x\r\n"), hash("Received: by a; 10:01\r\nDate: x\r\n"));
    }
}
