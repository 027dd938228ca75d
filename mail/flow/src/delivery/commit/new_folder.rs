//! Creates the folder of `fileinto :create`, gives it its parent's rights (RFC 4314 section 4) and subscribes to it.
//! These are separate entries. Until the folder has had a message, another call completes them after a crash.

use super::shards::{Shards, unavailable};
use crate::limits::{ACCEPT_PATIENCE, NEW_FOLDER_GUESTS_MAX, NEW_FOLDER_GUESTS_TIMEOUT};
use cluster::runtime::{blocking, timeout};
use futures::future::join_all;
use mail_core::accounts::{Account, Proposer};
use mail_core::quota::read_directory;
use mail_mailbox::inheritance::copy_acl;
use model::directory::{self, groups, shared};
use model::limits::FOLDERS_PER_ACCOUNT_MAX;
use model::mailbox::journal::Kind;
use model::mailbox::name::{OTHER_USERS, SHARED, check_new, parents};
use model::mailbox::object::{self, ObjectChanges, ObjectResult};
use model::mailbox::row::SpecialUse;
use model::mailbox::sharing::{Acl, Grantee, Rights};
use model::mailbox::{MailboxCommand, view};
use model::{AccountId, FolderId, Read, ReadError, Refusal, Reply as Applied, codec, key};
use protocols_smtp::Reply;
use std::collections::{BTreeMap, BTreeSet};

/// Folders that one entry has created, and that have had no message.
#[derive(Default)]
struct NewFolders {
    /// The requested one, then its parents upwards.
    folders: Vec<(FolderId, String)>,
    /// The name and ACL of the folder above them, if they inherit that.
    shared_parent: Option<(String, Acl)>,
    /// Copies that ACL to the first of them that has none.
    next_copy: Option<ObjectChanges>,
}

/// Returns the reason if the folder is refused. To be called also for a folder that exists and has had no message.
pub async fn create_folder(
    shards: &Shards,
    account: &Account,
    name: &str,
    role: Option<SpecialUse>,
) -> Result<Option<String>, Reply> {
    let is_created = match propose_folder(shards, account, name, role).await? {
        Ok(is_created) => is_created,
        Err(reason) => return Ok(Some(reason)),
    };
    if is_created {
        let proposer = Proposer { cluster: shards.cluster.clone(), clock: shards.clock.clone() };
        Box::pin(proposer.restore_role(account, name)).await;
    }
    let inherited = timeout(ACCEPT_PATIENCE, Box::pin(inherit_acl(shards, account, name, is_created))).await;
    let NewFolders { folders, shared_parent, .. } = inherited.map_err(|_| unavailable())??;
    for (_, name) in &folders {
        subscribe_to(shards, account, name.clone()).await?;
    }
    if let Some((parent, acl)) = &shared_parent {
        subscribe_guests(shards, account, &folders, parent, acl).await?;
    }
    Ok(None)
}

/// Whether this call has created the folder, or the reason why it is refused.
async fn propose_folder(
    shards: &Shards,
    account: &Account,
    name: &str,
    role: Option<SpecialUse>,
) -> Result<Result<bool, String>, Reply> {
    if let Err(reason) = check_new(name) {
        // A stored folder may break the rule for new names.
        let found = view::folder_id(&shards.rows(account.shard).await?, account.id, name);
        return Ok(found.map_err(unreadable)?.map(|_| false).ok_or_else(|| reason.to_string()));
    }
    shards.make(account).await?;
    let create = |special_use| MailboxCommand::CreateFolder { account: account.id, name: name.to_owned(), special_use };
    let mut created = shards.change_in(account.shard, create(role)).await?;
    // Another folder has taken the role since the script ran.
    if role.is_some() && matches!(created, Applied::Refused(Refusal::Cannot)) {
        created = shards.change_in(account.shard, create(None)).await?;
    }
    Ok(match created {
        Applied::Refused(Refusal::Exists) => Ok(false),
        Applied::Refused(Refusal::Limit) => Err(format!("an account is limited to {FOLDERS_PER_ACCOUNT_MAX} folders")),
        Applied::Refused(_) => Err("the name is not allowed".to_owned()),
        _ => Ok(true),
    })
}

/// Reads the new folders again after each copy, until each has an ACL or there is none to inherit.
async fn inherit_acl(shards: &Shards, owner: &Account, name: &str, is_created: bool) -> Result<NewFolders, Reply> {
    loop {
        let found = new_folders(&shards.rows(owner.shard).await?, owner.id, name, is_created);
        let mut new = found.map_err(unreadable)?;
        let Some(changes) = new.next_copy.take() else { return Ok(new) };
        match shards.change_in(owner.shard, MailboxCommand::Objects { account: owner.id, changes }).await? {
            Applied::Objects { results, .. } if results == [ObjectResult::Done] => {}
            Applied::Refused(Refusal::Stale) => {}
            reply => {
                tracing::warn!(account = owner.address, folder = %name, ?reply, "failed to share a new folder");
                return Ok(new);
            }
        }
    }
}

/// The limit of subscriptions is no reason to refuse mail.
async fn subscribe_to(shards: &Shards, user: &Account, name: String) -> Result<(), Reply> {
    shards.change_in(user.shard, MailboxCommand::Subscribe { account: user.id, name, on: true }).await.map(drop)
}

/// Only those who have subscribed to the parent: sharing a folder must not fill another user's subscriptions.
async fn subscribe_guests(
    shards: &Shards,
    owner: &Account,
    folders: &[(FolderId, String)],
    parent: &str,
    acl: &Acl,
) -> Result<(), Reply> {
    let (cluster, of, list) = (shards.cluster.clone(), owner.clone(), acl.clone());
    let found = blocking(move || guests_of(&read_directory(&cluster)?, &of, &list)).await;
    let (prefix, guests) = found.map_err(|_| unavailable())?.map_err(unreadable)?;
    let names = Vec::from_iter(folders.iter().map(|(_, name)| format!("{prefix}{name}")));
    let (parent, mut changes) = (format!("{prefix}{parent}"), Vec::new());
    for guest in &guests {
        changes.push(subscribe_guest(shards, guest, &parent, &names));
    }
    let results = timeout(NEW_FOLDER_GUESTS_TIMEOUT, join_all(changes)).await;
    if !results.is_ok_and(|results| results.iter().all(Result::is_ok)) {
        tracing::warn!(account = owner.address, "failed to subscribe other users to a new shared folder");
    }
    Ok(())
}

async fn subscribe_guest(shards: &Shards, guest: &Account, parent: &str, names: &[String]) -> Result<(), Reply> {
    let subscription = shards.rows(guest.shard).await?.get(&key::subscription(guest.id, parent));
    if subscription.map_err(unreadable)?.is_some() {
        for name in names {
            subscribe_to(shards, guest, name.clone()).await?;
        }
    }
    Ok(())
}

/// `is_created`: the folder is known to be new. Otherwise it inherits only an ACL that is older than itself, because
/// sharing a folder does not share the subfolders that it has.
fn new_folders(rows: &dyn Read, account: AccountId, name: &str, is_created: bool) -> Result<NewFolders, ReadError> {
    let mut new = NewFolders::default();
    let requested = view::folder_by_name(rows, account, name)?;
    // One that its owner has moved here is not new.
    let is_untouched = |folder: &view::FolderView| {
        folder.row.uidnext == 1 && folder.row.index.as_ref().is_some_and(|index| index.logged <= index.created)
    };
    let Some(requested) = requested.filter(|folder| is_created || is_untouched(folder)) else { return Ok(new) };
    // The MODSEQ is that of the entry; folders that are older than the account's index have none.
    let creation =
        |folder: &view::FolderView| folder.row.index.as_ref().map(|index| index.created).filter(|at| *at > 0);
    let created = creation(&requested);
    new.folders.push((requested.id, requested.row.name));
    for parent in Vec::from_iter(parents(name)).into_iter().rev() {
        let Some(parent) = view::folder_by_name(rows, account, parent)? else { continue };
        if created.is_some() && creation(&parent) == created {
            new.folders.push((parent.id, parent.row.name));
            continue;
        }
        let acl = object::object(rows, account, Kind::ACL, &parent.id.0.to_be_bytes())?;
        if let Some(acl) = acl.filter(|acl| is_created || created.is_some_and(|at| at > acl.changed)) {
            let acl: Acl = codec::decode(&acl.value)?;
            new.shared_parent = (!acl.0.is_empty()).then_some((parent.row.name, acl));
            let mut copies = new.folders.iter().map(|(folder, _)| copy_acl(rows, account, parent.id, *folder));
            new.next_copy = copies.find_map(Result::transpose).transpose()?;
        }
        break;
    }
    Ok(new)
}

/// What the owner's folder names begin with for other users, and the accounts that `acl` lets see a folder, by name or
/// by a group.
fn guests_of(rows: &dyn Read, owner: &Account, acl: &Acl) -> Result<(String, Vec<Account>), ReadError> {
    let mut named = BTreeMap::<AccountId, BTreeSet<String>>::new();
    for grantee in acl.0.keys() {
        if let Grantee::Account(id) = grantee {
            named.entry(*id).or_default();
        }
    }
    if acl.names_groups() {
        for (group, id) in groups::members(rows)? {
            if acl.0.contains_key(&Grantee::Group(group.clone())) {
                named.entry(id).or_default().insert(group);
            }
        }
    }
    named.retain(|id, groups| *id != owner.id && acl.rights_of(*id, groups).contains(Rights::LOOKUP));
    let mut guests = Vec::new();
    for id in named.into_keys().take(NEW_FOLDER_GUESTS_MAX) {
        if !directory::tenants::accounts_may_share(rows, owner.id, id)? {
            continue;
        }
        let row = directory::view::account(rows, id)?;
        guests.extend(row.map(|row| Account::of(id, row)));
    }
    let namespace = if shared::is_shared(rows, owner.id)? { SHARED } else { OTHER_USERS };
    Ok((format!("{namespace}{}/", owner.address), guests))
}

fn unreadable(error: ReadError) -> Reply {
    tracing::error!(%error, "failed to read the rights of a new folder");
    unavailable()
}
