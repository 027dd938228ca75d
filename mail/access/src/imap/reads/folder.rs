//! Reads of one folder and its messages.

use crate::imap::reading::{RowRead, Rows};
use crate::imap::views::{self, StoreDone};
use mail_mailbox::seen::Guest;
use model::mailbox::seen::{Seen, seen};
use model::mailbox::{row, view};
use model::{FolderId, ModSeq, ReadError, UidSet};
use protocols_imap::store::{Changes, MessageState, Selected, Stored};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// See [`views::select`].
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct Select {
    pub name: String,
    pub since: Option<(u32, ModSeq)>,
    pub guest: Option<Guest>,
}

impl RowRead for Select {
    const KIND: &'static str = "imap.select";
    type Answer = Option<Selected>;

    fn read(self, Rows { from, account, snapshots }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        match (self.guest, views::select(from, snapshots, account, &self.name, self.since)?) {
            (Some(guest), Some(selected)) => guest.selected(from, account, selected).map(Some),
            (_, selected) => Ok(selected),
        }
    }
}

/// See [`views::changes`].
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct FolderChanges {
    pub folder: FolderId,
    pub since: ModSeq,
    /// With another one, the mailbox that the client has selected is gone.
    pub uidvalidity: Option<u32>,
    pub keywords_known: Arc<Vec<String>>,
    pub guest: Option<Guest>,
}

impl RowRead for FolderChanges {
    const KIND: &'static str = "imap.changes";
    type Answer = Option<Changes>;

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        let FolderChanges { folder, since, uidvalidity, keywords_known, guest } = self;
        let now = row::folder(from, account, folder)?.map(|row| row.uidvalidity);
        if uidvalidity.is_some() && now != uidvalidity {
            return Ok(None);
        }
        match (guest, views::changes(from, account, folder, since, &keywords_known)?) {
            (Some(guest), Some(changes)) => guest.changes(from, (account, folder), since, changes).map(Some),
            (_, changes) => Ok(changes),
        }
    }
}

/// See [`views::vanished`].
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct Vanished {
    pub folder: FolderId,
    pub since: ModSeq,
}

impl RowRead for Vanished {
    const KIND: &'static str = "imap.vanished";
    type Answer = Option<Option<UidSet>>;

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        views::vanished(from, account, self.folder, self.since)
    }
}

/// The states of those messages that exist, by UID ascending.
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct States {
    pub folder: FolderId,
    pub uids: UidSet,
    pub guest: Option<Guest>,
}

impl RowRead for States {
    const KIND: &'static str = "imap.states";
    type Answer = Vec<MessageState>;

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        let mut states = view::states_of(from, account, self.folder, &self.uids)?;
        if let Some(guest) = self.guest {
            seen(from, account, self.folder, guest.0)?.mark(&mut states);
        }
        Ok(states)
    }
}

/// See [`views::stored`].
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct StoredStates {
    pub folder: FolderId,
    pub done: Vec<StoreDone>,
}

impl RowRead for StoredStates {
    const KIND: &'static str = "imap.stored";
    type Answer = Stored;

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        views::stored(from, account, self.folder, &self.done)
    }
}

/// What a guest has read.
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct SeenBy {
    pub folder: FolderId,
    pub guest: Guest,
}

impl RowRead for SeenBy {
    const KIND: &'static str = "imap.seen";
    type Answer = Seen;

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        seen(from, account, self.folder, self.guest.0)
    }
}

/// The keyword table; `None` without such a folder.
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct Keywords(pub FolderId);

impl RowRead for Keywords {
    const KIND: &'static str = "imap.keywords";
    type Answer = Option<Vec<String>>;

    fn is_small(&self) -> bool {
        true
    }

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        Ok(row::folder(from, account, self.0)?.map(|row| row.keywords))
    }
}

/// Whether a folder is gone or being removed.
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct IsDeleted(pub FolderId);

impl RowRead for IsDeleted {
    const KIND: &'static str = "imap.is-deleted";
    type Answer = bool;

    fn is_small(&self) -> bool {
        true
    }

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        Ok(row::folder(from, account, self.0)?.is_none() || views::is_gone(from, account, self.0)?)
    }
}
