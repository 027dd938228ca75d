//! Other users' accounts in JMAP: finds them, reads a guest's rights, and changes ACLs and a guest's `\Seen` by the
//! same code as IMAP.

use super::request::account_store;
use super::store::AccountStore;
use cluster::ReadView;
use futures::future::BoxFuture;
use mail_core::accounts::Account;
use mail_core::delegation::{Call, Target, is_delegate};
use mail_core::directory::Directory;
use mail_flow::outbox::Outbox;
use mail_mailbox::sharing::Other;
use mail_mailbox::{Mailboxes, broken, on_blocking_thread, seen, unread};
use model::mailbox::name::SEPARATOR;
use model::mailbox::sharing::{Grant, Grantee, Rights, acls};
use model::mailbox::{row, view};
use model::{AccountId, FolderId, Read, ReadError, Reply};
use protocols_base::store::StoreError;
use protocols_jmap::guest::{Guest, GuestState};
use protocols_jmap::{Outcome, SeenChange, Share};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use tokio_util::sync::CancellationToken;

/// The account with this id, or `NonExistent`.
pub(super) fn find_account(directory: &Directory, id: AccountId) -> Result<Account, StoreError> {
    let row = directory.account_by_id(id).map_err(|error| broken(&error))?.ok_or(StoreError::NonExistent)?;
    Ok(Account::of(id, row))
}

/// Where a user's work on an account goes. It counts against the user's share, so that guests cannot starve an owner.
pub(super) fn target(directory: &Directory, user: &Account, account: AccountId) -> Target {
    let other = if account == user.id { None } else { find_account(directory, account).ok() };
    Target { shard: other.map_or(user.shard, |owner| owner.shard), account: user.id }
}

/// A delegate's copy of the directory may lack a new account that the client's node already knows.
pub(super) async fn await_accounts(directory: &Directory, accounts: [AccountId; 2]) -> Result<(), StoreError> {
    let may_lag = is_delegate() && accounts.into_iter().any(|id| find_account(directory, id).is_err());
    if may_lag && !directory.catch_up().await {
        return Err(StoreError::Unavailable);
    }
    Ok(())
}

/// A user's access to another's account as a whole.
#[derive(Serialize, Deserialize)]
pub(super) struct Access {
    pub state: GuestState,
    /// In any folder. Otherwise the account does not exist for the user.
    pub may_look_up: bool,
    /// In any folder.
    pub may_insert: bool,
}

/// Reads [`Access`] behind read barriers.
#[derive(Serialize, Deserialize)]
pub(super) struct ReadAccess {
    owner: Account,
    user: AccountId,
}

impl Call for ReadAccess {
    const KIND: &'static str = "jmap.access";
    type Context = Mailboxes;
    type Answer = Access;

    async fn run(self, mailboxes: Mailboxes) -> Result<Access, StoreError> {
        let view = mailboxes.view(self.owner.shard).await?;
        let (_, guest) = read_guest(&mailboxes, view, self.owner.id, self.user).await?;
        let (may_look_up, may_insert) = (guest.has_anywhere(Rights::LOOKUP), guest.has_anywhere(Rights::INSERT));
        Ok(Access { state: guest.state, may_look_up, may_insert })
    }
}

/// An account as `user` sees it, with every change of rights that was acknowledged before (I18).
pub(super) async fn store_for(
    mailboxes: &Mailboxes,
    user: &Account,
    account: AccountId,
    outbox: &Outbox,
    cancelled: CancellationToken,
) -> Result<(Account, AccountStore), StoreError> {
    let home = account_store(mailboxes, user, outbox, cancelled.clone()).await?;
    if account == user.id {
        return Ok((user.clone(), home));
    }
    let owner = find_account(&outbox.directory, account)?;
    let store = account_store(mailboxes, &owner, outbox, cancelled).await?;
    let (view, guest) = read_guest(mailboxes, store.view, account, user.id).await?;
    Ok((owner, AccountStore { view, guest: Some(Box::new((guest, home))), ..store }))
}

/// A user's access to another's account, behind read barriers.
pub(super) fn guest_access(
    mailboxes: &Mailboxes,
    owner: Account,
    user: AccountId,
) -> BoxFuture<'static, Result<Access, StoreError>> {
    let target = Target { shard: owner.shard, account: user };
    mailboxes.delegator.call(target, ReadAccess { owner, user }, mailboxes)
}

async fn read_guest(
    mailboxes: &Mailboxes,
    view: ReadView,
    owner: AccountId,
    user: AccountId,
) -> Result<(ReadView, Guest), StoreError> {
    if !mailboxes.may_share(owner, user).map_err(|error| broken(&error))? {
        return Err(StoreError::NonExistent);
    }
    let (view, lists) = read_view(view, move |from| acls(from, owner)).await?;
    let names_groups = lists.iter().any(|(_, list)| list.names_groups());
    let groups = if names_groups { mailboxes.groups_of(user).await? } else { BTreeSet::new() };
    let groups = mailboxes.groups_at(owner, user, &groups).map_err(|error| broken(&error))?;
    read_view(view, move |from| Guest::read(from, owner, user, &groups)).await
}

/// SETACL for each, with the outcomes in their order. What may cost a guest the right to do the rest comes last.
pub(super) async fn change_shares(
    mailboxes: &Mailboxes,
    (owner, actor): (&Account, AccountId),
    directory: &Directory,
    shares: Vec<Share>,
) -> Vec<Outcome> {
    let mut shares: Vec<(usize, Share)> = shares.into_iter().enumerate().collect();
    if actor != owner.id {
        shares.sort_by_key(|(_, share)| {
            let is_another = matches!(share.grantee, Grantee::Account(id) if id != actor);
            !is_another && !share.rights.contains(Rights::ADMINISTER)
        });
    }
    let mut outcomes = BTreeMap::new();
    for (position, share) in shares {
        outcomes.insert(position, change_share(mailboxes, owner, actor, directory, share).await);
    }
    outcomes.into_values().collect()
}

async fn change_share(
    mailboxes: &Mailboxes,
    owner: &Account,
    actor: AccountId,
    directory: &Directory,
    share: Share,
) -> Outcome {
    let Share { folder, grantee, rights } = share;
    let other = match &grantee {
        Grantee::Anyone => Other::Anyone,
        Grantee::Group(name) => Other::Group(name.clone()),
        Grantee::Account(id) => Other::Account(find_account(directory, *id)?),
    };
    mailboxes.change_grant(owner, actor, folder, &other, |before| Grant { allowed: rights, ..before }).await?;
    Ok(Reply::Done)
}

/// Gives a new folder the ACL of its parent (RFC 4314 section 4).
pub(super) async fn inherit_from_parent(
    mailboxes: &Mailboxes,
    owner: &Account,
    folder: FolderId,
) -> Result<(), StoreError> {
    let find_parent = |from: &dyn Read| {
        let name = row::folder(from, owner.id, folder)?.map(|row| row.name).unwrap_or_default();
        let Some((parent, _)) = name.rsplit_once(SEPARATOR) else { return Ok(None) };
        view::folder_id(from, owner.id, parent)
    };
    let Some(parent) = mailboxes.look_up(owner.shard, find_parent).await? else { return Ok(()) };
    mailboxes.inherit_acl(owner, parent, folder).await
}

pub(super) async fn change_seen(
    mailboxes: &Mailboxes,
    (owner, user): (&Account, AccountId),
    directory: &Directory,
    SeenChange { folder, uids, is_seen }: SeenChange,
) -> Outcome {
    // Ids ascend: the directory here knows of all accounts that are older than the user's own.
    let exists = |other: AccountId| other >= user || !matches!(directory.account_by_id(other), Ok(None));
    mailboxes.mark_for_guest((owner, folder), seen::Guest(user), (&uids, is_seen), exists).await?;
    Ok(Reply::Done)
}

pub(super) async fn read_view<T: Send + 'static>(
    view: ReadView,
    read: impl FnOnce(&dyn Read) -> Result<T, ReadError> + Send + 'static,
) -> Result<(ReadView, T), StoreError> {
    on_blocking_thread(move || {
        let found = read(&view).map_err(|error| unread(&view, &error))?;
        Ok((view, found))
    })
    .await
}
