//! What a user sees of another's account: the folders whose ACLs (RFC 4314) name the user, with the user's own `\Seen`.
//! Emails, counts and states are derived from these folders alone.

pub(super) mod changes;
mod edit;
pub(super) mod set;

use model::mailbox::email::Location;
use model::mailbox::row::{self, FolderRow, FolderSettings};
use model::mailbox::seen::{Seen, seen};
use model::mailbox::sharing::{Rights, acls};
use model::{AccountId, Flags, FolderId, ModSeq, Read, ReadError, key};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// A folder that a guest may look up.
pub struct SharedFolder {
    id: FolderId,
    row: FolderRow,
    /// The guest's.
    pub rights: Rights,
}

/// The folders of `owner` that IMAP lists for a user who is in these groups.
///
/// # Errors
/// When rows cannot be read.
pub fn shared_folders(
    from: &dyn Read,
    owner: AccountId,
    user: AccountId,
    groups: &BTreeSet<String>,
) -> Result<Vec<SharedFolder>, ReadError> {
    let mut folders = Vec::new();
    for (id, acl) in acls(from, owner)? {
        let rights = acl.rights_of(user, groups);
        if rights.contains(Rights::LOOKUP) && from.get(&key::garbage(owner, id))?.is_none() {
            folders.extend(row::folder(from, owner, id)?.map(|row| SharedFolder { id, row, rights }));
        }
    }
    Ok(folders)
}

/// The state of a shared account's mailboxes, Emails and threads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GuestState {
    /// Of the latest change in a readable folder.
    pub modseq: ModSeq,
    /// A hash of the folders with their names and rights. Changes cannot be calculated between two scopes.
    pub scope: u64,
}

impl GuestState {
    /// Reads what `Display` writes.
    pub fn parse(text: &str) -> Option<GuestState> {
        let (modseq, scope) = text.split_once('.')?;
        Some(GuestState { modseq: modseq.parse().ok()?, scope: u64::from_str_radix(scope, 16).ok()? })
    }
}

impl fmt::Display for GuestState {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}.{:x}", self.modseq, self.scope)
    }
}

/// A user's access to another's account, in one state of its rows.
pub struct Guest {
    /// The user's own account.
    pub user: AccountId,
    /// Changes only with what the user can see.
    pub state: GuestState,
    rights: BTreeMap<FolderId, Rights>,
    readable: BTreeMap<FolderId, (FolderRow, Seen)>,
}

impl Guest {
    /// Reads the access of a user who is in these groups.
    ///
    /// # Errors
    /// When rows cannot be read.
    pub fn read(
        from: &dyn Read,
        owner: AccountId,
        user: AccountId,
        groups: &BTreeSet<String>,
    ) -> Result<Guest, ReadError> {
        let mut guest =
            Guest { user, state: GuestState::default(), rights: BTreeMap::new(), readable: BTreeMap::new() };
        let mut scope = String::new();
        for SharedFolder { id, row, rights } in shared_folders(from, owner, user, groups)? {
            scope += &format!("{} {} {} {}\n", id.0, row.uidvalidity, rights.0, row.name);
            // Only after a change, so that the states of earlier releases stay valid.
            if row.settings != FolderSettings::default() {
                scope += &format!("{:?} {:?}\n", row.special_use, row.settings.sort_order);
            }
            guest.rights.insert(id, rights);
            if rights.contains(Rights::READ) {
                let seen = seen(from, owner, id, user)?;
                guest.state.modseq = guest.state.modseq.max(row.highest_modseq).max(seen.modseq());
                guest.readable.insert(id, (row, seen));
            }
        }
        guest.state.scope = fingerprint(&scope);
        Ok(guest)
    }

    /// No rights for a folder that is hidden or does not exist.
    pub fn rights(&self, folder: FolderId) -> Rights {
        self.rights.get(&folder).copied().unwrap_or_default()
    }

    /// Whether any folder grants the right. Without `LOOKUP` anywhere, the account does not exist for the user.
    pub fn has_anywhere(&self, right: Rights) -> bool {
        self.rights.values().any(|rights| rights.contains(right))
    }

    /// The account's `isReadOnly` in the session resource.
    pub fn is_read_only(&self) -> bool {
        self.rights.values().copied().all(Rights::is_read_only)
    }

    /// The flags of a message with the guest's own `\Seen`; `None` when its folder is not readable.
    pub(super) fn flags(&self, at: &Location, flags: Flags) -> Option<Flags> {
        let (_, seen) = self.readable.get(&at.folder)?;
        Some(if seen.uids().contains(at.uid) { flags | Flags::SEEN } else { flags & !Flags::SEEN })
    }
}

/// A hash that is the same on all nodes.
pub(super) fn fingerprint(text: &str) -> u64 {
    Sha256::digest(text).first_chunk().copied().map_or(0, u64::from_be_bytes)
}
