//! Rows of the mailbox index and how they are read and written.

pub use crate::reply::MessageState;

use super::index::{AccountIndex, FolderIndex};
use crate::body::BodyHash;
use crate::codec;
use crate::directory::quota::Usage;
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId, ModSeq, Uid, UnixMillis};
use crate::key;
use crate::txn::{Read, ReadError, Txn};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// What a folder is for (RFC 6154).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SpecialUse {
    /// `\Archive`.
    Archive,
    /// `\Drafts`.
    Drafts,
    /// `\Junk`.
    Junk,
    /// `\Sent`.
    Sent,
    /// `\Trash`.
    Trash,
    /// `\All`. This and the following ones need format 18. No role makes a folder virtual.
    All,
    /// `\Flagged`.
    Flagged,
    /// `\Important` (RFC 8457).
    Important,
    /// `\Memos` (RFC 9979).
    Memos,
    /// `\Scheduled` (RFC 9979).
    Scheduled,
    /// `\Snoozed` (RFC 9979).
    Snoozed,
    /// `\Templates`, which is not registered, but which JMAP clients use.
    Templates,
}

/// An account as its shard knows it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AccountRow {
    /// Its address, for the name of its Maildir.
    pub address: String,
    /// The next folder id; never falls.
    pub next_folder: u64,
    /// The last UIDVALIDITY given; the next is larger (I6).
    pub last_uidvalidity: u32,
    /// Folders that exist.
    pub folders: u64,
    /// Set while the account is being removed; it takes nothing any more.
    pub removed: bool,
    /// One MODSEQ for all folders, and counters; `None` in rows of formats before 5.
    #[serde(skip)]
    pub index: Option<AccountIndex>,
}

impl AccountRow {
    /// What it stores; nothing as long as it is not indexed.
    pub fn usage(&self) -> Usage {
        let count = |index: &AccountIndex| Usage { bytes: index.bytes, messages: index.messages };
        self.index.as_ref().map(count).unwrap_or_default()
    }
}

/// A folder.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FolderRow {
    /// Full name, UTF-8, levels divided by `/`.
    pub name: String,
    /// Fixed for the life of the folder.
    pub uidvalidity: u32,
    /// The next UID; never falls (I6).
    pub uidnext: Uid,
    /// Of the latest change; never falls (I6).
    pub highest_modseq: ModSeq,
    /// Messages in it.
    pub messages: u64,
    /// Messages without `\Seen`.
    pub unseen: u64,
    /// Messages with `\Deleted`.
    pub deleted: u64,
    /// Sum of message sizes in bytes.
    pub bytes: u64,
    /// Expunged UIDs remembered.
    pub vanished: u64,
    /// Expunges up to this modseq may have been forgotten (RFC 7162 section 3.2.5.2).
    pub vanished_floor: ModSeq,
    /// Keywords in the order of their bits.
    pub keywords: Vec<String>,
    /// What it is for.
    pub special_use: Option<SpecialUse>,
    /// More counters; `None` in rows of formats before 5.
    #[serde(skip)]
    pub index: Option<FolderIndex>,
    /// The default in rows of formats before 18.
    #[serde(skip)]
    pub settings: FolderSettings,
}

/// What `ConfigureFolder` adds to a folder's row.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct FolderSettings {
    /// `sortOrder` (RFC 8621 section 2); `None` while it follows from the role.
    pub sort_order: Option<u32>,
    /// Messages below this UID were there before the folder got its role, so the role must not remove them.
    pub role_from: Uid,
}

/// What never changes about a message in a folder.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MessageRow {
    /// Its bytes.
    pub hash: BodyHash,
    /// Their number.
    pub size: u64,
    /// INTERNALDATE in UTC seconds.
    pub internal_date: i64,
    /// The zone INTERNALDATE was given in, minutes east of UTC.
    pub internal_zone: i16,
    /// SAVEDATE in UTC seconds (RFC 8514).
    pub saved_at: i64,
    /// Makes the file's name, with `file_ordinal`: the index of the entry that put it in this folder.
    pub file_index: u64,
    /// Place within that entry.
    pub file_ordinal: u32,
}

impl MessageState {
    /// The value of its row: MODSEQ and the lower 64 flags, then the upper 64 if any is set (format 9). The fields are fixed, since
    /// mailboxes are read whole.
    pub fn to_bytes(&self) -> Vec<u8> {
        let (lower, upper) = (self.flags.0 as u64, (self.flags.0 >> 64) as u64);
        let mut bytes = [self.modseq, lower, upper].map(u64::to_be_bytes).concat();
        bytes.truncate(if upper == 0 { 16 } else { 24 });
        bytes
    }

    /// Reads a row.
    pub fn from_row(uid: Uid, value: &[u8]) -> Result<Self, ReadError> {
        match (value.len(), key::number_at(value, 0)) {
            (16 | 24, Some(modseq)) => Ok(MessageState { uid, modseq, flags: flags_in(value) }),
            _ => Err(ReadError("a message state row is neither 16 nor 24 bytes".into())),
        }
    }
}

/// The flags in the value of a message's state.
pub(super) fn flags_in(value: &[u8]) -> Flags {
    let half = |at| u128::from(key::number_at(value, at).unwrap_or(0));
    Flags(half(16) << 64 | half(8))
}

/// The format of rows with an index; without one they keep their bytes.
const INDEXED: u8 = 2;
/// The format of folder rows with other than the default settings.
const CONFIGURED: u8 = 3;

fn encode<T: Serialize, I: Serialize>(row: &T, index: Option<&I>) -> Vec<u8> {
    index.map_or_else(|| codec::encode(row), |index| codec::encode_as(INDEXED, &(row, index)))
}

fn decode<T: DeserializeOwned, I: DeserializeOwned>(value: &[u8]) -> Result<(T, Option<I>), ReadError> {
    if value.first() == Some(&INDEXED) {
        codec::decode_as(INDEXED, value).map(|(row, index)| (row, Some(index)))
    } else {
        codec::decode(value).map(|row| (row, None))
    }
}

/// Reads the value of an account's row.
pub fn decode_account(value: &[u8]) -> Result<AccountRow, ReadError> {
    decode(value).map(|(row, index)| AccountRow { index, ..row })
}

/// Reads the value of a folder's row.
pub fn decode_folder(value: &[u8]) -> Result<FolderRow, ReadError> {
    if value.first() == Some(&CONFIGURED) {
        return codec::decode_as(CONFIGURED, value).map(|(row, index, settings)| FolderRow { index, settings, ..row });
    }
    decode(value).map(|(row, index)| FolderRow { index, ..row })
}

/// An account's row.
pub fn account(from: &dyn Read, account: AccountId) -> Result<Option<AccountRow>, ReadError> {
    from.get(&key::account(account))?.map(|value| decode_account(&value)).transpose()
}

/// Writes an account's row.
pub fn put_account(txn: &mut dyn Txn, account: AccountId, row: &AccountRow) {
    txn.put(&key::account(account), &encode(row, row.index.as_ref()));
}

/// A folder's row.
pub fn folder(from: &dyn Read, account: AccountId, folder: FolderId) -> Result<Option<FolderRow>, ReadError> {
    from.get(&key::folder(account, folder))?.map(|value| decode_folder(&value)).transpose()
}

/// Writes a folder's row.
pub fn put_folder(txn: &mut dyn Txn, account: AccountId, folder: FolderId, row: &FolderRow) {
    let value = if row.settings == FolderSettings::default() {
        encode(row, row.index.as_ref())
    } else {
        codec::encode_as(CONFIGURED, &(row, &row.index, row.settings))
    };
    txn.put(&key::folder(account, folder), &value);
}

/// A message's row.
pub fn message(
    from: &dyn Read,
    account: AccountId,
    folder: FolderId,
    uid: Uid,
) -> Result<Option<MessageRow>, ReadError> {
    from.get(&key::message(account, folder, uid))?.map(|value| codec::decode(&value)).transpose()
}

/// A message's state.
pub fn state(
    from: &dyn Read,
    account: AccountId,
    folder: FolderId,
    uid: Uid,
) -> Result<Option<MessageState>, ReadError> {
    from.get(&key::state(account, folder, uid))?.map(|value| MessageState::from_row(uid, &value)).transpose()
}

/// What a name has in place of a folder's id when it only holds children (`\NoSelect`); folders count from 1.
pub const NO_FOLDER: FolderId = FolderId(0);

/// The id of the folder with this exact name (INBOX upper-cased by the caller); `None` also for a name that only holds
/// children.
pub fn folder_id(from: &dyn Read, account: AccountId, name: &str) -> Result<Option<FolderId>, ReadError> {
    Ok(named(from, account, name)?.filter(|folder| *folder != NO_FOLDER))
}

/// What has this exact name: a folder, or [`NO_FOLDER`].
pub fn named(from: &dyn Read, account: AccountId, name: &str) -> Result<Option<FolderId>, ReadError> {
    match from.get(&key::folder_name(account, name))? {
        None => Ok(None),
        Some(value) => match key::number_at(&value, 0) {
            Some(id) => Ok(Some(FolderId(id))),
            None => Err(ReadError("a folder name row is not 8 bytes".into())),
        },
    }
}

/// Gives a name to a folder, or to [`NO_FOLDER`].
pub fn put_name(txn: &mut dyn Txn, account: AccountId, name: &str, folder: FolderId) {
    txn.put(&key::folder_name(account, name), &folder.0.to_be_bytes());
}

/// UTC seconds of a proposer's time.
pub fn seconds(at: UnixMillis) -> i64 {
    (at / 1000) as i64
}
