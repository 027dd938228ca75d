//! What FETCH and SEARCH need to know of a batch of messages beyond their states: rows and digests, looked up by scans.
//! Blocks on the disk: for blocking threads.

use super::digests::{self, Part};
use super::source::MessageSource;
use crate::limits::{DIGESTS_BYTES_MAX, LOOKUP_GAP_MAX, LOOKUP_MESSAGES};
use cluster::{Bodies, BodyReader, ReadView};
use model::mailbox::email::{self, EmailId};
use model::mailbox::row::{self, MessageRow};
use model::mailbox::view;
use model::{AccountId, FolderId, ReadError, Uid, UidSet};
use protocols_base::mime::Digest;
use protocols_imap::fetch::MessageFacts;
use std::cell::RefCell;
use std::io;
use std::ops::ControlFlow;
use std::sync::Arc;
use storage::GroupState;
use tokio_util::sync::CancellationToken;

/// The kind of derived record in the `cache` column that a digest is.
pub const DIGEST_RECORD: u8 = 1;
/// Kind of the record that has a message's preview as UTF-8. A preview made by other rules needs another kind;
/// 2, 4 and 5 are taken by such previews.
pub const PREVIEW_RECORD: u8 = 6;
/// Kind of the record that has what SORT and THREAD compare.
pub const ORDER_RECORD: u8 = 3;

/// Where a batch of messages is.
pub struct Lookup {
    /// The rows.
    pub view: ReadView,
    /// Whether the rows may be behind what was acknowledged elsewhere.
    pub stale: bool,
    /// The shard's derived records.
    pub state: GroupState,
    /// The bodies.
    pub bodies: Arc<Bodies>,
    /// Whose.
    pub account: AccountId,
    /// Where.
    pub folder: FolderId,
    /// Records made and not kept yet.
    pub fresh: RefCell<Vec<(Uid, u8, Vec<u8>)>>,
    /// Cancelled when nobody waits for the outcome any more: the session is over.
    pub cancelled: CancellationToken,
}

/// One message found.
#[derive(Default)]
pub struct Found {
    /// Its UID.
    pub uid: Uid,
    /// Its row, when it is wanted or its digest has to be made.
    row: Option<MessageRow>,
    /// Its record in the cache, when there is one.
    record: Option<Vec<u8>>,
    email_id: String,
    thread_id: Option<String>,
}

/// What is to be known of messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wanted {
    /// Their rows: dates, sizes, ids, bodies.
    pub row: bool,
    /// Their threads, for which their rows are looked up too.
    pub thread: bool,
    /// Their digests.
    pub digest: Option<Part>,
}

impl Lookup {
    /// Finds those of `uids` (ascending, unique) that exist, ascending.
    ///
    /// # Errors
    /// When rows cannot be read.
    pub fn find(&self, uids: &[Uid], wanted: Wanted) -> Result<Vec<Found>, ReadError> {
        let records = if wanted.digest.is_some() { self.records(uids, DIGEST_RECORD)? } else { Vec::new() };
        let wants_row = wanted.row || wanted.thread;
        let needs_row = |uid: &Uid| wants_row || records.binary_search_by_key(uid, |(uid, _)| *uid).is_err();
        let needed: Vec<Uid> = uids.iter().copied().filter(needs_row).collect();
        let mut found = self.rows(&needed, wants_row)?;
        if wanted.thread {
            for message in &mut found {
                message.thread_id = self.thread_id(message)?;
            }
        }
        found.reserve(uids.len() - needed.len());
        let (mut at, without_row) = (0, !wants_row);
        for (uid, record) in records {
            match found.get_mut(at..).and_then(|rest| rest.iter().position(|message| message.uid >= uid)) {
                Some(ahead) => at += ahead,
                None => at = found.len(),
            }
            match found.get_mut(at) {
                Some(message) if message.uid == uid => message.record = Some(record),
                _ if without_row => {
                    found.insert(at, Found { uid, row: None, record: Some(record), ..Found::default() });
                }
                // A record outlived its message.
                _ => {}
            }
        }
        Ok(found)
    }

    /// Which Emails those of `uids` (ascending, unique) are that exist, ascending.
    ///
    /// # Errors
    /// When rows cannot be read.
    pub fn emails(&self, uids: &[Uid]) -> Result<Vec<(Uid, EmailId)>, ReadError> {
        let (mut emails, spans) = (Vec::with_capacity(uids.len()), UidSet::from_ranges(spans(uids)));
        view::messages_of(&self.view, self.account, self.folder, &spans, &mut |uid, row| {
            emails.push((uid, EmailId::of(&row.hash)));
            Ok(())
        })?;
        Ok(emails)
    }

    fn rows(&self, uids: &[Uid], with_id: bool) -> Result<Vec<Found>, ReadError> {
        let mut found = Vec::with_capacity(uids.len());
        let spans = UidSet::from_ranges(spans(uids));
        view::messages_of(&self.view, self.account, self.folder, &spans, &mut |uid, row| {
            if uids.binary_search(&uid).is_ok() {
                let email_id = if with_id { EmailId::of(&row.hash).to_string() } else { String::new() };
                found.push(Found { uid, row: Some(row), email_id, ..Found::default() });
            }
            Ok(())
        })?;
        Ok(found)
    }

    /// The thread of a message; `None` until its account is indexed ([`model::mailbox::upgrade`]).
    fn thread_id(&self, message: &Found) -> Result<Option<String>, ReadError> {
        let Some(row) = &message.row else { return Ok(None) };
        let id = EmailId::of(&row.hash);
        Ok(email::read(&self.view, self.account, id)?.map(|email| email.thread(id).to_string()))
    }

    /// Records of one kind of messages (ascending, unique), ascending by UID, as far as their bound allows.
    ///
    /// # Errors
    /// When they cannot be read.
    pub fn records(&self, uids: &[Uid], wanted: u8) -> Result<Vec<(Uid, Vec<u8>)>, ReadError> {
        let (mut records, mut bytes) = (Vec::with_capacity(uids.len()), 0);
        for (first, last) in spans(uids) {
            let scanned = self.state.cache_scan(self.account, self.folder, first..=last, &mut |uid, kind, record| {
                if kind == wanted && uids.binary_search(&uid).is_ok() {
                    bytes += record.len();
                    records.push((uid, record.to_vec()));
                }
                if bytes > DIGESTS_BYTES_MAX { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
            });
            scanned.map_err(|error| ReadError(error.to_string()))?;
            if bytes > DIGESTS_BYTES_MAX {
                break;
            }
        }
        Ok(records)
    }

    /// The body of a message found.
    pub fn source(&self, found: &Found) -> MessageSource<'_> {
        match &found.row {
            Some(row) => MessageSource::new(&self.bodies, row.hash, row.size).until(&self.cancelled),
            None => MessageSource::absent(),
        }
    }

    /// Opens the body of a message found, which stays readable when the message is expunged.
    ///
    /// # Errors
    /// When the body cannot be had; `NotFound` when its row was not looked up.
    pub fn open(&self, found: &Found) -> io::Result<BodyReader> {
        let row = found.row.as_ref().ok_or(io::ErrorKind::NotFound)?;
        self.bodies.open_whole(&row.hash, row.size)
    }

    /// The digest of a message found: from its record, or made from the body and kept.
    ///
    /// # Errors
    /// When the body cannot be read; `NotFound` when the message is gone.
    pub fn digest(&self, found: &Found, source: &MessageSource<'_>, part: Part) -> io::Result<Digest> {
        if let Some(digest) = found.record.as_deref().and_then(|record| digests::decode(record, part)) {
            return Ok(digest);
        }
        if found.record.is_none()
            && let Some(record) = self.state.cache_get(self.account, self.folder, found.uid, DIGEST_RECORD)?
            && let Some(digest) = digests::decode(&record, part)
        {
            return Ok(digest);
        }
        let digest = if found.row.is_some() { digests::make(source)? } else { self.digest_of_old(found.uid)? };
        self.remember(found.uid, DIGEST_RECORD, digests::encode(&digest));
        Ok(digest)
    }

    /// Keeps a record of a message, soon.
    pub fn remember(&self, uid: Uid, kind: u8, record: Vec<u8>) {
        let mut fresh = self.fresh.borrow_mut();
        fresh.push((uid, kind, record));
        if fresh.len() >= LOOKUP_MESSAGES {
            self.keep(std::mem::take(&mut fresh));
        }
    }

    /// The record is there but of another version, so the row was not looked up.
    fn digest_of_old(&self, uid: Uid) -> io::Result<Digest> {
        let row = row::message(&self.view, self.account, self.folder, uid).map_err(io::Error::other)?;
        let row = row.ok_or(io::ErrorKind::NotFound)?;
        digests::make(&MessageSource::new(&self.bodies, row.hash, row.size).until(&self.cancelled))
    }

    /// Digests are safe to lose: they are made again when next needed.
    fn keep(&self, fresh: Vec<(Uid, u8, Vec<u8>)>) {
        if let Err(error) = self.state.cache_put(self.account, self.folder, fresh) {
            tracing::warn!(%error, "failed to cache digests");
        }
    }
}

impl Drop for Lookup {
    fn drop(&mut self) {
        let fresh = self.fresh.take();
        if !fresh.is_empty() {
            self.keep(fresh);
        }
    }
}

impl Found {
    /// Its ENVELOPE, when its record has that as text.
    pub fn envelope_text(&self) -> Option<&[u8]> {
        self.record.as_deref().and_then(digests::envelope_text)
    }

    /// What the machine's pure functions are told of it.
    pub fn facts<'a>(&'a self, digest: Option<&'a Digest>) -> MessageFacts<'a> {
        MessageFacts {
            internaldate: self.row.as_ref().map_or(0, |row| row.internal_date),
            savedate: self.row.as_ref().map(|row| row.saved_at),
            size_bytes: self.row.as_ref().map_or(0, |row| row.size),
            email_id: &self.email_id,
            thread_id: self.thread_id.as_deref(),
            preview: None,
            envelope: digest.map(|digest| &digest.envelope),
            envelope_text: self.envelope_text(),
            sent_date: digest.and_then(|digest| digest.sent_date),
            structure: digest.map(|digest| &digest.structure),
        }
    }
}

/// Few ranges that cover `uids` (ascending): reading over a small gap costs less than beginning another scan.
fn spans(uids: &[Uid]) -> Vec<(Uid, Uid)> {
    let mut spans: Vec<(Uid, Uid)> = Vec::new();
    for uid in uids {
        match spans.last_mut() {
            Some((_, last)) if uid.saturating_sub(*last) <= LOOKUP_GAP_MAX => *last = *uid,
            _ => spans.push((*uid, *uid)),
        }
    }
    spans
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spans_bridge_small_gaps_and_no_large_ones() {
        assert_eq!(spans(&[]), []);
        assert_eq!(spans(&[1, 2, 5, 1_000, 1_001]), [(1, 5), (1_000, 1_001)]);
        assert_eq!(spans(&[u32::MAX]), [(u32::MAX, u32::MAX)]);
    }
}
