//! Reads of an account and its list of folders.

use crate::imap::metadata_changes::NotedEntries;
use crate::imap::reading::{RowRead, Rows};
use crate::imap::views;
use crate::limits::SHARING_OWNERS_MAX;
use mail_core::quota::usage_of;
use mail_mailbox::metadata::visible;
use mail_mailbox::seen::Guest;
use model::mailbox::sharing::{Acl, acl, owners};
use model::mailbox::{name, row};
use model::{AccountId, FolderId, ModSeq, Read, ReadError};
use protocols_base::store::StoreError;
use protocols_imap::store::{AccountChanges, MailboxInfo, MailboxStatus, Metadata, StatusWant};
use serde::{Deserialize, Serialize};

/// Bytes, messages and folders; `None` while the shard does not know the account.
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct Usage;

impl RowRead for Usage {
    const KIND: &'static str = "imap.usage";
    type Answer = Option<(u64, u64, u64)>;

    fn is_small(&self) -> bool {
        true
    }

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        let used = usage_of(from, account)?;
        Ok(row::account(from, account)?.map(|row| (used.bytes, used.messages, row.folders)))
    }
}

/// The folder with this name.
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct FolderNamed(pub String);

impl RowRead for FolderNamed {
    const KIND: &'static str = "imap.folder";
    type Answer = Option<FolderId>;

    fn is_small(&self) -> bool {
        true
    }

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        views::folder_id(from, account, &self.0)
    }
}

/// [`views::mailboxes`] and [`Owners`].
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct Listing;

impl RowRead for Listing {
    const KIND: &'static str = "imap.list";
    type Answer = (Vec<MailboxInfo>, Vec<AccountId>);

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        Ok((views::mailboxes(from, account)?, owners(from, account, SHARING_OWNERS_MAX)?))
    }
}

/// The accounts that have shared mailboxes with this one by its name.
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct Owners;

impl RowRead for Owners {
    const KIND: &'static str = "imap.owners";
    type Answer = Vec<AccountId>;

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        owners(from, account, SHARING_OWNERS_MAX)
    }
}

/// See [`views::statuses`].
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct Statuses {
    pub names: Vec<String>,
    pub want: StatusWant,
    pub guest: Option<Guest>,
}

impl RowRead for Statuses {
    const KIND: &'static str = "imap.status";
    type Answer = Vec<Option<MailboxStatus>>;

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        let statuses = views::statuses(from, account, &self.names, self.want)?;
        let Some(guest) = self.guest else { return Ok(statuses) };
        let as_guest = |status| guest.status(from, account, status);
        statuses.into_iter().map(|status| status.map(as_guest).transpose()).collect()
    }
}

/// Some metadata entries of mailboxes; `None` where there is no such mailbox.
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct Annotations {
    pub names: Vec<String>,
    pub entries: Vec<String>,
    pub guest: Option<Guest>,
}

impl RowRead for Annotations {
    const KIND: &'static str = "imap.annotations";
    type Answer = Vec<Option<Metadata>>;

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        let mut all = Vec::with_capacity(self.names.len());
        for name in &self.names {
            let mut found = visible(from, account, self.guest, Some(name.as_str()))?;
            if let Some(metadata) = &mut found {
                metadata.retain(|entry, _| self.entries.contains(entry));
            }
            all.push(found);
        }
        Ok(all)
    }
}

/// [`views::account_changes`], and the metadata entries if they have changed.
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct AccountNews {
    pub since: Option<ModSeq>,
    pub with_names: bool,
    /// The state of the entries that the session knows; `None` when it does not follow them.
    pub entries_state: Option<ModSeq>,
}

impl RowRead for AccountNews {
    const KIND: &'static str = "imap.account-changes";
    type Answer = (AccountChanges, Option<NotedEntries>);

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        let changes = views::account_changes(from, account, self.since, self.with_names)?;
        let entries = self.entries_state.map(|state| NotedEntries::read_after(state, from, account));
        Ok((changes, entries.transpose()?.flatten()))
    }
}

/// See [`views::rename_refusal`].
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct RenameRefusal {
    pub old: String,
    pub new: String,
}

impl RowRead for RenameRefusal {
    const KIND: &'static str = "imap.rename-refusal";
    type Answer = Option<StoreError>;

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        views::rename_refusal(from, account, &self.old, &self.new)
    }
}

/// The mailbox whose access control list is wanted.
#[derive(Serialize, Deserialize)]
pub(in crate::imap) enum Which {
    Id(FolderId),
    Named(String),
    /// The nearest one above this name.
    Above(String),
}

/// Access control lists; an empty one where there is no such mailbox.
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct Acls(pub Vec<Which>);

impl RowRead for Acls {
    const KIND: &'static str = "imap.acls";
    type Answer = Vec<Acl>;

    fn is_small(&self) -> bool {
        self.0.len() == 1
    }

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        let mut lists = Vec::with_capacity(self.0.len());
        for which in self.0 {
            let folder = match which {
                Which::Id(folder) => Some(folder),
                Which::Named(name) => views::folder_id(from, account, &name)?,
                Which::Above(name) => nearest(from, account, &name)?,
            };
            lists.push(folder.map(|folder| acl(from, account, folder)).transpose()?.unwrap_or_default());
        }
        Ok(lists)
    }
}

/// The mailbox whose list a new mailbox of this name inherits, and the names down to it that do not exist yet. `None`
/// if there is nothing to inherit.
#[derive(Serialize, Deserialize)]
pub(in crate::imap) struct Inheritance(pub String);

impl RowRead for Inheritance {
    const KIND: &'static str = "imap.inheritance";
    type Answer = Option<(FolderId, Vec<String>)>;

    fn is_small(&self) -> bool {
        true
    }

    fn read(self, Rows { from, account, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        let new = self.0.as_str();
        let Some(above) = nearest(from, account, new)? else { return Ok(None) };
        let mut missing = Vec::new();
        for name in name::parents(new).chain([new]) {
            if views::folder_id(from, account, name)?.is_none() {
                missing.push(name.to_owned());
            }
        }
        Ok((!acl(from, account, above)?.0.is_empty()).then_some((above, missing)))
    }
}

/// The nearest mailbox above a name.
fn nearest(from: &dyn Read, account: AccountId, below: &str) -> Result<Option<FolderId>, ReadError> {
    let parents: Vec<&str> = name::parents(below).collect();
    for parent in parents.into_iter().rev() {
        if let Some(folder) = views::folder_id(from, account, parent)? {
            return Ok(Some(folder));
        }
    }
    Ok(None)
}
