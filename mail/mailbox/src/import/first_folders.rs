//! Stores the folder in which imports first saw each message, as objects of the account. Each run writes chunks of its
//! own, which only grow, so a restore or an undelete can add them to any account. The command line interprets them.

use crate::limits::FIRST_FOLDERS_PER_CHUNK;
use crate::{LeaseTerm, Mailboxes};
use bytes::Bytes;
use mail_core::accounts::Account;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges};
use model::{AccountId, BodyHash, Read, ReadError};
use parking_lot::Mutex;
use protocols_base::store::StoreError;
use std::sync::Arc;

/// Stands for a folder.
pub type FolderKey = [u8; 8];

const HASH_BYTES: usize = 12;
const CHUNK_BYTES: usize = FIRST_FOLDERS_PER_CHUNK * (size_of::<FolderKey>() + HASH_BYTES);

/// Writes the chunks of one run. Its clones must not write at the same time.
#[derive(Clone)]
pub struct Recorder {
    mailboxes: Mailboxes,
    owner: Account,
    term: LeaseTerm,
    run: String,
    last: Arc<Mutex<LastChunk>>,
}

#[derive(Default)]
struct LastChunk {
    number: u32,
    bytes: Vec<u8>,
}

impl LastChunk {
    /// Takes as many `entries` as fit. Returns the chunk's number and value.
    fn fill(&mut self, entries: &mut &[u8]) -> (u32, Vec<u8>) {
        if self.bytes.len() == CHUNK_BYTES {
            *self = LastChunk { number: self.number + 1, bytes: Vec::new() };
        }
        let (taken, rest) = entries.split_at(entries.len().min(CHUNK_BYTES - self.bytes.len()));
        self.bytes.extend_from_slice(taken);
        *entries = rest;
        (self.number, self.bytes.clone())
    }
}

impl Recorder {
    /// For a run that has a lease with this term.
    pub fn new(mailboxes: Mailboxes, owner: Account, term: LeaseTerm) -> Recorder {
        let run = mailboxes.proposer.operation().to_hex();
        Recorder { mailboxes, owner, term, run, last: Arc::default() }
    }

    /// Returns when the entries are replicated.
    ///
    /// # Errors
    /// As [`LeaseTerm::within`] and [`Mailboxes::change_objects`].
    pub async fn add(&self, mut entries: &[u8]) -> Result<(), StoreError> {
        while !entries.is_empty() {
            let (number, value) = self.last.lock().fill(&mut entries);
            let id = [self.run.as_bytes(), number.to_be_bytes().as_slice()].concat();
            self.term.within(self.mailboxes.put_object(&self.owner, Kind::FIRST_FOLDERS, &id, value)).await?;
        }
        Ok(())
    }

    /// Removes chunks.
    ///
    /// # Errors
    /// As [`Self::add`].
    pub async fn forget(&self, ids: Vec<Vec<u8>>) -> Result<(), StoreError> {
        let changes = ids.into_iter().map(|id| ObjectChange { id, action: ObjectAction::Destroy }).collect();
        self.term.within(self.mailboxes.change_objects(&self.owner, Kind::FIRST_FOLDERS, changes)).await.map(drop)
    }
}

pub(crate) fn entries(folder: FolderKey, hashes: impl Iterator<Item = BodyHash>) -> Vec<u8> {
    hashes.flat_map(|hash| folder.into_iter().chain(hash.0.into_iter().take(HASH_BYTES))).collect()
}

/// The command that gives `account` a chunk from a backup or a removed account, unless it has all of it. Blocks.
///
/// # Errors
/// When the rows are unreadable.
pub fn adoption(
    rows: &dyn Read,
    account: AccountId,
    id: Vec<u8>,
    value: Bytes,
) -> Result<Option<MailboxCommand>, ReadError> {
    let action = match object::object(rows, account, Kind::FIRST_FOLDERS, &id)? {
        None => ObjectAction::Create(value),
        Some(own) if own.value.len() >= value.len() => return Ok(None),
        Some(own) => ObjectAction::Update { value, unchanged_since: Some(own.changed) },
    };
    let changes = vec![ObjectChange { id, action }];
    let changes = ObjectChanges { kind: Kind::FIRST_FOLDERS, if_in_state: None, changes };
    Ok(Some(MailboxCommand::Objects { account, changes }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_chunk_grows_until_it_is_full() {
        let (mut last, bytes) = (LastChunk::default(), vec![7_u8; CHUNK_BYTES]);
        assert_eq!(last.fill(&mut &bytes[..20]), (0, vec![7; 20]));
        let mut rest = bytes.as_slice();
        assert_eq!(last.fill(&mut rest), (0, bytes.clone()));
        assert_eq!(last.fill(&mut rest), (1, vec![7; 20]));
        assert!(rest.is_empty());
    }
}
