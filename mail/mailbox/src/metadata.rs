//! What clients note about mailboxes and their account (RFC 5464): one object for each mailbox, by its id, so that renaming keeps it.
//! Its private entries are the owner's. Each other user's private entries are a separate object in the owner's account.

use super::Mailboxes;
use super::seen::Guest;
use crate::limits::ORPHAN_CHECKS_PER_CHANGE;
use bytes::Bytes;
use mail_core::accounts::Account;
use mail_core::delegation::{Kinds, Query};
use model::limits::{
    OBJECT_BYTES_MAX, OBJECT_BYTES_PER_KIND_MAX, OBJECTS_CREATED_PER_HOUR_MAX, OBJECTS_PER_ENTRY_MAX,
    OBJECTS_PER_KIND_MAX,
};
use model::mailbox::MailboxCommand;
use model::mailbox::journal::{self, Kind};
use model::mailbox::name::SNOOZED;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges, ObjectResult, ObjectRow};
use model::mailbox::role::imply_snoozed;
use model::mailbox::row::{self, SpecialUse};
use model::mailbox::view::{self, folder_id};
use model::txn::scan_prefix;
use model::{AccountId, FolderId, Read, ReadError, Reply, codec};
use protocols_base::store::{Limit, StoreError};
use protocols_imap::limits::imap::METADATA_ENTRIES_MAX;
use protocols_imap::store::Metadata;
use protocols_jmap::limits::jmap::TRIES_MAX;
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

/// Stands for the account; no folder has this id.
pub const ACCOUNT: FolderId = FolderId(0);
/// How to reach the administrator (RFC 5464 section 6.2.2); clients cannot change it.
const ADMIN: &str = "/shared/admin";
/// The mailbox's role (RFC 6154 section 4). It is stored in the folder's row, and only the owner sees it.
pub const SPECIAL_USE: &str = "/private/specialuse";

/// Entries with their new values; `None` removes one.
type Edits = Vec<(String, Option<Vec<u8>>)>;

/// The entries in one object.
struct Noted {
    kind: Kind,
    id: Vec<u8>,
    metadata: Metadata,
    changed: Option<u64>,
}

/// The writes of one SETMETADATA.
#[derive(Serialize, Deserialize)]
struct Plan {
    /// The folder's new role, if it changes.
    special_use: Option<Option<SpecialUse>>,
    objects: Vec<(Kind, Vec<ObjectChange>)>,
}

/// Whether all users of a mailbox see this entry (RFC 5464 section 3.2).
pub fn is_shared(entry: &str) -> bool {
    entry.starts_with("/shared/")
}

impl Mailboxes {
    /// The entries of a mailbox, or with `None` of the account, as its owner or a guest sees them.
    ///
    /// # Errors
    /// `NonExistent` without such a mailbox; else as [`Mailboxes::read`].
    pub async fn metadata(
        &self,
        owner: &Account,
        guest: Option<Guest>,
        mailbox: Option<String>,
    ) -> Result<Metadata, StoreError> {
        let (account, is_account) = (owner.id, mailbox.is_none());
        let found = self.delegator.query(owner, Visible { account, guest, mailbox });
        let mut metadata = found.await?.ok_or(StoreError::NonExistent)?;
        if is_account {
            let domain = model::directory::domain_of(&owner.address);
            metadata.insert(ADMIN.to_owned(), format!("mailto:postmaster@{domain}").into_bytes());
        }
        Ok(metadata)
    }

    /// Changes entries. A role and a guest's private entries are separate writes, so all are validated first.
    ///
    /// # Errors
    /// `Exceeded` at a limit, `NotPermitted` for what belongs to the server, `UseAttribute` for a role that the mailbox
    /// cannot have; else as [`Self::metadata`].
    pub async fn set_metadata(
        &self,
        owner: &Account,
        guest: Option<Guest>,
        mailbox: Option<String>,
        edits: Edits,
    ) -> Result<(), StoreError> {
        // RFC 5464 section 3.3: a server may restrict them, and those of this one would be the same for everybody.
        if mailbox.is_none() && edits.iter().any(|(name, _)| is_shared(name)) {
            return Err(StoreError::NotPermitted);
        }
        self.know(owner).await?;
        for _ in 0..TRIES_MAX {
            let (account, name, edits) = (owner.id, mailbox.clone(), edits.clone());
            let planned = self.delegator.query(owner, Planning { account, guest, name, edits });
            let Plan { special_use, objects } = planned.await??;
            if let Some(name) = mailbox.clone().filter(|_| special_use.is_some()) {
                let command = MailboxCommand::ConfigureFolder { account, name, special_use, sort_order: None };
                self.change(owner, command).await.map_err(|error| match error {
                    StoreError::Cannot => StoreError::UseAttribute,
                    error => error,
                })?;
            }
            let mut is_done = true;
            for (kind, changes) in objects {
                is_done &= self.write_metadata(owner, kind, changes).await?;
            }
            if is_done {
                return Ok(());
            }
        }
        Err(StoreError::Unavailable)
    }

    /// As [`Self::change_objects`], but names the limits of the whole account.
    async fn write_metadata(
        &self,
        owner: &Account,
        kind: Kind,
        changes: Vec<ObjectChange>,
    ) -> Result<bool, StoreError> {
        let (account, changes) = (owner.id, ObjectChanges { kind, if_in_state: None, changes });
        let reply = self.change(owner, MailboxCommand::Objects { account, changes }).await?;
        let Reply::Objects { results, .. } = reply else { return Err(StoreError::Internal) };
        let limit = match results.last() {
            Some(ObjectResult::Done) | None => return Ok(true),
            Some(ObjectResult::RateLimited) => {
                Limit::new(OBJECTS_CREATED_PER_HOUR_MAX, "newly annotated mailboxes in an hour")
            }
            Some(ObjectResult::OverQuota) => {
                if self.look_up(owner.shard, |from| journal::kind(from, account, kind)).await?.count
                    < OBJECTS_PER_KIND_MAX
                {
                    Limit::new(OBJECT_BYTES_PER_KIND_MAX, "bytes of metadata in an account")
                } else {
                    Limit::new(OBJECTS_PER_KIND_MAX, "annotated mailboxes in an account")
                }
            }
            Some(_) => return Ok(false),
        };
        Err(limit.into())
    }
}

#[derive(Serialize, Deserialize)]
struct Visible {
    account: AccountId,
    guest: Option<Guest>,
    mailbox: Option<String>,
}

impl Query for Visible {
    const KIND: &'static str = "mailbox.metadata";
    type Answer = Option<Metadata>;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        visible(from, self.account, self.guest, self.mailbox.as_deref())
    }
}

#[derive(Serialize, Deserialize)]
struct Planning {
    account: AccountId,
    guest: Option<Guest>,
    name: Option<String>,
    edits: Edits,
}

impl Query for Planning {
    const KIND: &'static str = "mailbox.plan-metadata";
    type Answer = Result<Plan, StoreError>;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        plan(from, self.account, self.guest, self.name.as_deref(), self.edits)
    }
}

pub(super) fn add_kinds(kinds: &mut Kinds) {
    kinds.query::<Visible>();
    kinds.query::<Planning>();
}

fn plan(
    from: &dyn Read,
    account: AccountId,
    guest: Option<Guest>,
    mailbox: Option<&str>,
    mut edits: Edits,
) -> Result<Result<Plan, StoreError>, ReadError> {
    let Some(folder) = subject(from, account, mailbox)? else { return Ok(Err(StoreError::NonExistent)) };
    let mut plan = Plan { special_use: None, objects: Vec::new() };
    if let Some((_, value)) = edits.extract_if(.., |(name, _)| folder != ACCOUNT && name == SPECIAL_USE).last() {
        let wanted = value.as_deref().and_then(parse_special_use);
        if value.is_some() && (wanted.is_none() || guest.is_some()) {
            return Ok(Err(StoreError::UseAttribute));
        }
        plan.special_use = (guest.is_none() && wanted != special_use(from, account, folder)?).then_some(wanted);
    }
    let (owners, guests): (Edits, Edits) = edits.into_iter().partition(|(name, _)| guest.is_none() || is_shared(name));
    for (user, edits) in [(guest, guests), (None, owners)].into_iter().filter(|(_, edits)| !edits.is_empty()) {
        let noted = noted(from, account, user, folder)?;
        let kind = noted.kind;
        let change = match noted.edit(edits) {
            Ok(change) => change,
            Err(limit) => return Ok(Err(limit.into())),
        };
        let gone = orphans(from, account, kind)?.into_iter();
        let gone = gone.map(|id| ObjectChange { id, action: ObjectAction::Destroy });
        plan.objects.push((kind, gone.chain(change).collect()));
    }
    Ok(Ok(plan))
}

impl Noted {
    fn edit(mut self, edits: Edits) -> Result<Option<ObjectChange>, Limit> {
        for (name, value) in edits {
            match value {
                Some(value) => drop(self.metadata.insert(name, value)),
                None => drop(self.metadata.remove(&name)),
            }
        }
        let value = Bytes::from(codec::encode(&self.metadata));
        let action = match self.changed {
            None if self.metadata.is_empty() => return Ok(None),
            Some(_) if self.metadata.is_empty() => ObjectAction::Destroy,
            _ if self.metadata.len() > METADATA_ENTRIES_MAX => {
                return Err(Limit::new(METADATA_ENTRIES_MAX, "metadata entries of a mailbox"));
            }
            _ if value.len() > OBJECT_BYTES_MAX => {
                return Err(Limit::new(OBJECT_BYTES_MAX, "bytes of metadata of a mailbox"));
            }
            None => ObjectAction::Create(value),
            unchanged_since => ObjectAction::Update { value, unchanged_since },
        };
        Ok(Some(ObjectChange { id: self.id, action }))
    }
}

pub fn id(folder: FolderId) -> Vec<u8> {
    folder.0.to_be_bytes().to_vec()
}

fn subject(from: &dyn Read, account: AccountId, mailbox: Option<&str>) -> Result<Option<FolderId>, ReadError> {
    mailbox.map_or(Ok(Some(ACCOUNT)), |name| folder_id(from, account, name))
}

/// The entries of a mailbox, or with `None` of the account, as its owner sees them. `None` without such a mailbox.
///
/// # Errors
/// When a row cannot be read.
pub fn annotations(from: &dyn Read, account: AccountId, mailbox: Option<&str>) -> Result<Option<Metadata>, ReadError> {
    visible(from, account, None, mailbox)
}

/// As [`annotations`], for the owner or a guest.
pub fn visible(
    from: &dyn Read,
    account: AccountId,
    guest: Option<Guest>,
    mailbox: Option<&str>,
) -> Result<Option<Metadata>, ReadError> {
    let Some(folder) = subject(from, account, mailbox)? else { return Ok(None) };
    let mut metadata = noted(from, account, None, folder)?.metadata;
    if guest.is_some() {
        metadata.retain(|name, _| is_shared(name));
        metadata.extend(noted(from, account, guest, folder)?.metadata);
    } else if folder != ACCOUNT {
        // Releases before 0.11.0 stored any value under this name.
        metadata.remove(SPECIAL_USE);
        let role = special_use(from, account, folder)?;
        metadata.extend(role.map(|role| (SPECIAL_USE.to_owned(), role.attribute().into())));
    }
    Ok(Some(metadata))
}

/// The role that LIST shows.
fn special_use(from: &dyn Read, account: AccountId, folder: FolderId) -> Result<Option<SpecialUse>, ReadError> {
    match row::folder(from, account, folder)? {
        Some(row) if row.name == SNOOZED => {
            let mut folders = view::folders(from, account)?;
            imply_snoozed(&mut folders);
            Ok(folders.iter().find(|found| found.id == folder).and_then(|found| found.row.special_use))
        }
        row => Ok(row.and_then(|row| row.special_use)),
    }
}

fn parse_special_use(value: &[u8]) -> Option<SpecialUse> {
    SpecialUse::named(std::str::from_utf8(value).ok()?.strip_prefix('\\')?)
}

/// The owner's object, or that with a guest's private entries.
fn noted(from: &dyn Read, account: AccountId, guest: Option<Guest>, folder: FolderId) -> Result<Noted, ReadError> {
    let (kind, id) = match guest {
        Some(Guest(user)) => (Kind::GUEST_METADATA, [folder.0.to_be_bytes(), user.0.to_be_bytes()].concat()),
        None => (Kind::METADATA, id(folder)),
    };
    let row = object::object(from, account, kind, &id)?;
    let metadata = row.as_ref().map(decode).transpose()?.unwrap_or_default();
    Ok(Noted { kind, id, metadata, changed: row.map(|row| row.changed) })
}

/// The entries in an object's row.
pub fn decode(row: &ObjectRow) -> Result<Metadata, ReadError> {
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
    let (prefix, mut ids) = (model::key::object(account, kind, &[]), Vec::new());
    scan_prefix(from, &prefix, &mut |key, _| {
        ids.extend(key.get(prefix.len()..).map(<[u8]>::to_vec));
        ControlFlow::Continue(())
    })?;
    for id in ids {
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
