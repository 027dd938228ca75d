//! What clients note about mailboxes and their account (RFC 5464): one object for each mailbox, by its id, so that renaming keeps it.
//! Private entries are the owner's; other users see the shared ones.

use super::Mailboxes;
use crate::accounts::Account;
use crate::limits::ORPHAN_CHECKS_PER_CHANGE;
use bytes::Bytes;
use model::limits::OBJECTS_PER_ENTRY_MAX;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectRow};
use model::mailbox::row;
use model::mailbox::view::folder_id;
use model::{AccountId, FolderId, Read, ReadError, codec};
use protocols::imap::store::{Metadata, StoreError};
use protocols::limits::imap::METADATA_ENTRIES_MAX;
use protocols::limits::jmap::TRIES_MAX;

/// Stands for the account; no folder has this id.
pub(crate) const ACCOUNT: FolderId = FolderId(0);
/// How to reach the administrator (RFC 5464 section 6.2.2); clients cannot change it.
const ADMIN: &str = "/shared/admin";

/// Entries with their new values; `None` removes one.
type Edits = Vec<(String, Option<Vec<u8>>)>;

/// Entries as they are stored, and the object to change.
#[derive(Default)]
struct Noted {
    metadata: Metadata,
    changed: Option<u64>,
    /// Objects of mailboxes that are gone.
    orphans: Vec<Vec<u8>>,
}

impl Mailboxes {
    /// The entries of a mailbox, or with `None` of the account.
    ///
    /// # Errors
    /// `NonExistent` without such a mailbox; else as [`Mailboxes::read`].
    pub(crate) async fn metadata(&self, owner: &Account, mailbox: Option<String>) -> Result<Metadata, StoreError> {
        let (account, is_account) = (owner.id, mailbox.is_none());
        let noted = self.read(owner.shard, move |from| {
            let Some(folder) = subject(from, account, mailbox.as_deref())? else { return Ok(None) };
            noted(from, account, folder).map(Some)
        });
        let mut metadata = noted.await?.ok_or(StoreError::NonExistent)?.metadata;
        if is_account {
            let domain = model::directory::domain_of(&owner.address);
            metadata.insert(ADMIN.to_owned(), format!("mailto:postmaster@{domain}").into_bytes());
        }
        Ok(metadata)
    }

    /// Changes entries, all or none.
    ///
    /// # Errors
    /// `Limit` when there would be too many, `NotPermitted` for what belongs to the server; else as [`Self::metadata`].
    pub(crate) async fn set_metadata(
        &self,
        owner: &Account,
        mailbox: Option<String>,
        edits: Edits,
    ) -> Result<(), StoreError> {
        // RFC 5464 section 3.3: a server may restrict them, and those of this one would be the same for everybody.
        if mailbox.is_none() && edits.iter().any(|(name, _)| name.starts_with("/shared/")) {
            return Err(StoreError::NotPermitted);
        }
        self.know(owner).await?;
        for _ in 0..TRIES_MAX {
            let (account, name, edits) = (owner.id, mailbox.clone(), edits.clone());
            let planned = self.read(owner.shard, move |from| {
                let Some(folder) = subject(from, account, name.as_deref())? else {
                    return Ok(Err(StoreError::NonExistent));
                };
                let mut noted = noted(from, account, folder)?;
                noted.orphans = orphans(from, account, Kind::METADATA)?;
                Ok(noted.plan(folder, edits))
            });
            if self.change_objects(owner, Kind::METADATA, planned.await??).await? {
                return Ok(());
            }
        }
        Err(StoreError::Unavailable)
    }
}

impl Noted {
    fn plan(mut self, folder: FolderId, edits: Edits) -> Result<Vec<ObjectChange>, StoreError> {
        for (name, value) in edits {
            match value {
                Some(value) => drop(self.metadata.insert(name, value)),
                None => drop(self.metadata.remove(&name)),
            }
        }
        if self.metadata.len() > METADATA_ENTRIES_MAX {
            return Err(StoreError::Limit);
        }
        let value = || Bytes::from(codec::encode(&self.metadata));
        let action = match self.changed {
            None if self.metadata.is_empty() => None,
            None => Some(ObjectAction::Create(value())),
            Some(_) if self.metadata.is_empty() => Some(ObjectAction::Destroy),
            unchanged_since => Some(ObjectAction::Update { value: value(), unchanged_since }),
        };
        let gone = self.orphans.into_iter().map(|id| ObjectChange { id, action: ObjectAction::Destroy });
        Ok(gone.chain(action.map(|action| ObjectChange { id: id(folder), action })).collect())
    }
}

pub(crate) fn id(folder: FolderId) -> Vec<u8> {
    folder.0.to_be_bytes().to_vec()
}

fn subject(from: &dyn Read, account: AccountId, mailbox: Option<&str>) -> Result<Option<FolderId>, ReadError> {
    mailbox.map_or(Ok(Some(ACCOUNT)), |name| folder_id(from, account, name))
}

/// The entries of a mailbox, or with `None` of the account, as clients have made them. `None` without such a mailbox.
///
/// # Errors
/// When a row cannot be read.
pub fn annotations(from: &dyn Read, account: AccountId, mailbox: Option<&str>) -> Result<Option<Metadata>, ReadError> {
    let Some(folder) = subject(from, account, mailbox)? else { return Ok(None) };
    noted(from, account, folder).map(|noted| Some(noted.metadata))
}

/// Some entries of several mailboxes, in their order; `None` where there is no such mailbox.
///
/// # Errors
/// When a row cannot be read.
pub(crate) fn of_several(
    from: &dyn Read,
    account: AccountId,
    mailboxes: &[String],
    entries: &[String],
) -> Result<Vec<Option<Metadata>>, ReadError> {
    let wanted = |mailbox: &String| {
        let mut metadata = annotations(from, account, Some(mailbox))?;
        metadata.iter_mut().for_each(|metadata| metadata.retain(|name, _| entries.contains(name)));
        Ok(metadata)
    };
    mailboxes.iter().map(wanted).collect()
}

fn noted(from: &dyn Read, account: AccountId, folder: FolderId) -> Result<Noted, ReadError> {
    let Some(row) = object::object(from, account, Kind::METADATA, &id(folder))? else { return Ok(Noted::default()) };
    Ok(Noted { metadata: decode(&row)?, changed: Some(row.changed), orphans: Vec::new() })
}

/// The entries in an object's row.
pub(crate) fn decode(row: &ObjectRow) -> Result<Metadata, ReadError> {
    codec::decode(&row.value)
}

/// Objects of folders that are gone. A folder may be deleted by any protocol: what was noted about it goes with a later
/// change. The more objects there are, the fewer changes check them, which keeps the average cost constant.
pub(crate) fn orphans(from: &dyn Read, account: AccountId, kind: Kind) -> Result<Vec<Vec<u8>>, ReadError> {
    let period = journal::kind(from, account, kind)?.count.div_ceil(ORPHAN_CHECKS_PER_CHANGE);
    let modseq = row::account(from, account)?.and_then(|row| row.index).map_or(0, |index| index.modseq);
    if modseq.checked_rem(period) != Some(0) {
        return Ok(Vec::new());
    }
    let mut gone = Vec::new();
    for (id, _) in object::objects(from, account, kind, None, usize::MAX)? {
        let folder = id.first_chunk().map(|bytes| FolderId(u64::from_be_bytes(*bytes)));
        if let Some(folder) = folder.filter(|folder| *folder != ACCOUNT)
            && row::folder(from, account, folder)?.is_none()
        {
            gone.push(id);
        }
    }
    gone.truncate(OBJECTS_PER_ENTRY_MAX - 1);
    Ok(gone)
}
