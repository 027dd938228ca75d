//! Lists the accounts that share folders with a user: first the hints in the user's shard, then the ACLs in the shards
//! of all candidates at once.

use super::sharing::{find_account, read_view};
use crate::limits::{SHARED_ACCOUNTS_TIMEOUT, SHARING_OWNERS_MAX};
use futures::future::join_all;
use mail_core::accounts::Account;
use mail_core::delegation::{Call, Target};
use mail_core::directory::Directory;
use mail_core::quota::read_directory;
use mail_mailbox::{Mailboxes, broken};
use model::directory::groups;
use model::mailbox::row;
use model::mailbox::sharing::owners;
use model::{AccountId, GroupId, Read, ReadError};
use protocols_base::store::StoreError;
use protocols_jmap::guest::shared_folders;
use protocols_jmap::session::SharedAccount;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Which rows a list of shared accounts is made of. The list grants nothing, so old rows will do, also on a delegate.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Freshness {
    /// Those behind a read barrier, if there is a quorum.
    Barrier,
    /// Those of the replica that answers.
    Local,
}

/// The accounts that have shared something with a user by name.
#[derive(Serialize, Deserialize)]
pub(super) struct Hints {
    pub mail: Vec<AccountId>,
    pub calendars: Vec<AccountId>,
}

/// Reads both kinds of [`Hints`] in one call.
#[derive(Serialize, Deserialize)]
pub(super) struct ListHints {
    user: Account,
    freshness: Freshness,
}

/// Those of the candidates in one shard that share a folder with a user.
#[derive(Serialize, Deserialize)]
pub(super) struct ListSharers {
    shard: GroupId,
    candidates: Vec<Account>,
    user: AccountId,
    groups: BTreeSet<String>,
    freshness: Freshness,
}

/// Reads them in the user's shard.
pub(super) async fn hints(mailboxes: &Mailboxes, user: &Account, freshness: Freshness) -> Result<Hints, StoreError> {
    mailboxes.delegator.call(user, ListHints { user: user.clone(), freshness }, mailboxes).await
}

/// The accounts that share folders with a user, by id. A client takes a missing account for revoked, so candidates
/// that cannot be read now are kept, and it is an error if the candidates are unknown.
pub(super) async fn shared_accounts(
    mailboxes: &Mailboxes,
    user: &Account,
    directory: &Directory,
    freshness: Freshness,
) -> Result<Vec<SharedAccount>, StoreError> {
    let hints = hints(mailboxes, user, freshness).await?;
    mail_sharers(mailboxes, user.id, directory, hints.mail, freshness).await
}

/// As [`Self::shared_accounts`], from hints that were read already.
pub(super) async fn mail_sharers(
    mailboxes: &Mailboxes,
    id: AccountId,
    directory: &Directory,
    hinted: Vec<AccountId>,
    freshness: Freshness,
) -> Result<Vec<SharedAccount>, StoreError> {
    let groups = read_directory(&mailboxes.proposer.cluster).and_then(|rows| groups::groups_of(&rows, id));
    let groups = groups.map_err(|error| broken(&error))?;
    let mut candidates = mailboxes.owners_for(id, &groups, SHARING_OWNERS_MAX).map_err(|error| broken(&error))?;
    for owner in hinted {
        if mailboxes.may_share(owner, id).map_err(|error| broken(&error))? {
            candidates.insert(owner);
        }
    }
    candidates.remove(&id);
    let mut by_shard = BTreeMap::<GroupId, Vec<Account>>::new();
    for owner in candidates {
        match find_account(directory, owner) {
            Ok(owner) => by_shard.entry(owner.shard).or_default().push(owner),
            Err(StoreError::NonExistent) => {}
            Err(error) => return Err(error),
        }
    }
    let stand_ins: Vec<Vec<SharedAccount>> =
        by_shard.values().map(|owners| owners.iter().map(unverified).collect()).collect();
    let reads = by_shard.into_iter().map(|(shard, candidates)| {
        let call = ListSharers { shard, candidates, user: id, groups: groups.clone(), freshness };
        mailboxes.delegator.call(Target { shard, account: id }, call, mailboxes)
    });
    let results = join_all(reads).await;
    let mut all: Vec<SharedAccount> =
        results.into_iter().zip(stand_ins).flat_map(|(found, kept)| found.unwrap_or(kept)).collect();
    all.sort_by_key(|account| account.id);
    Ok(all)
}

/// `read` is told whether the rows are stale because no leader has answered.
pub(super) async fn read_for_list<T: Send + 'static>(
    mailboxes: &Mailboxes,
    shard: GroupId,
    freshness: Freshness,
    read: impl FnOnce(&dyn Read, bool) -> Result<T, ReadError> + Send + 'static,
) -> Result<T, StoreError> {
    let (view, is_stale) = match mailboxes.proposer.cluster.read_stale(shard) {
        Ok(view) if freshness == Freshness::Local => (view, false),
        _ => mailboxes.view_or_stale(shard, Some(SHARED_ACCOUNTS_TIMEOUT)).await?,
    };
    Ok(read_view(view, move |from| read(from, is_stale)).await?.1)
}

impl Call for ListHints {
    const KIND: &'static str = "jmap.sharing-hints";
    type Context = Mailboxes;
    type Answer = Hints;

    async fn run(self, mailboxes: Mailboxes) -> Result<Hints, StoreError> {
        let ListHints { user: Account { id, shard, .. }, freshness } = self;
        let reading = read_for_list(&mailboxes, shard, freshness, move |from, is_stale| {
            // A replica that is still being filled knows nothing of the user.
            if is_stale && row::account(from, id)?.is_none() {
                return Ok(None);
            }
            let mail = owners(from, id, SHARING_OWNERS_MAX)?;
            Ok(Some(Hints { mail, calendars: protocols_dav::sharing::hinted_owners(from, id)? }))
        });
        reading.await?.ok_or(StoreError::Unavailable)
    }
}

impl Call for ListSharers {
    const KIND: &'static str = "jmap.sharers";
    type Context = Mailboxes;
    type Answer = Vec<SharedAccount>;

    async fn run(self, mailboxes: Mailboxes) -> Result<Vec<SharedAccount>, StoreError> {
        let ListSharers { shard, candidates, user, groups, freshness } = self;
        let directory = mailboxes.clone();
        let reading = read_for_list(&mailboxes, shard, freshness, move |from, is_stale| {
            sharing_with(from, is_stale, candidates, user, |owner| directory.groups_at(owner, user, &groups))
        });
        reading.await
    }
}

fn unverified(owner: &Account) -> SharedAccount {
    SharedAccount { id: owner.id, address: owner.address.clone(), is_read_only: false }
}

/// Stale rows cannot say that an owner shares nothing.
fn sharing_with(
    from: &dyn Read,
    is_stale: bool,
    owners: Vec<Account>,
    user: AccountId,
    groups_at: impl Fn(AccountId) -> Result<BTreeSet<String>, ReadError>,
) -> Result<Vec<SharedAccount>, ReadError> {
    let mut accounts = Vec::new();
    for owner in owners {
        let folders = shared_folders(from, owner.id, user, &groups_at(owner.id)?)?;
        if !folders.is_empty() {
            let is_read_only = folders.iter().all(|folder| folder.rights.is_read_only());
            accounts.push(SharedAccount { id: owner.id, address: owner.address, is_read_only });
        } else if is_stale {
            accounts.push(unverified(&owner));
        }
    }
    Ok(accounts)
}
