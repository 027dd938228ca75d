//! Lists the collections that others share with a user: first the hints, then the rights in each owner's shard.

use super::DavBackend;
use crate::limits::dav::OWNERS_PER_READ_MAX;
use futures::future::try_join_all;
use mail_core::accounts::Account;
use mail_core::delegation::{Call, Query, Target};
use mail_core::directory::Directory;
use mail_flow::dav::{self, in_directory, person, read_shard, refusal};
use mail_mailbox::Mailboxes;
use mail_mailbox::sharing::DAV_HINTS;
use model::{AccountId, GroupId, Read, ReadError};
use protocols_base::store::StoreError;
use protocols_dav::{Collection, Context, Error, Listing, Person, Service, collection, sharing};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Owners with their collections that the user may read, at least one each.
type Shared = Vec<(Account, Vec<Collection>)>;

/// The accounts that have ever shared a collection with this one by name.
#[derive(Serialize, Deserialize)]
pub(super) struct ListHints(AccountId);

impl Query for ListHints {
    const KIND: &'static str = "dav.sharing-hints";
    type Answer = Vec<AccountId>;

    fn read(self, rows: &dyn Read) -> Result<Vec<AccountId>, ReadError> {
        sharing::hinted_owners(rows, self.0)
    }
}

/// What the candidates in one shard share with the context's user.
#[derive(Serialize, Deserialize)]
pub(super) struct ListShares {
    shard: GroupId,
    candidates: Vec<Account>,
    context: Context,
    service: Service,
}

impl Call for ListShares {
    const KIND: &'static str = "dav.shares";
    type Context = Mailboxes;
    type Answer = Shared;

    async fn run(self, mailboxes: Mailboxes) -> Result<Shared, StoreError> {
        let ListShares { shard, candidates, mut context, service } = self;
        let target = Target { shard, account: context.user.account };
        let directory = mailboxes.clone();
        let listing = read_shard(&mailboxes, target, move |shard| {
            let mut shared = Vec::new();
            for owner in candidates {
                // Rights depend on the id alone. The client's node adds the rest.
                let (name, address) = (String::new(), owner.address.clone());
                context.owner = Person { account: owner.id, name, address, addresses: Vec::new() };
                context.access = directory.grantees_at(owner.id, context.user.account, &context.access)?;
                let collections = collection::list(&shard.store(&owner), &context, service)?;
                if !collections.is_empty() {
                    shared.push((owner, collections));
                }
            }
            Ok(shared)
        });
        listing.await.map_err(|_| StoreError::Unavailable)
    }
}

impl DavBackend {
    /// Fails if any owner cannot be read, because a client deletes its copy of a collection that the home lacks.
    pub(super) async fn shares(
        &self,
        user: &Account,
        groups: &BTreeSet<String>,
        context: &Context,
        service: Service,
    ) -> Result<Vec<Listing>, Error> {
        let hinted = self.mailboxes.delegator.query(user, ListHints(user.id)).await.map_err(refusal)?;
        let (mailboxes, id, groups) = (self.mailboxes.clone(), user.id, groups.clone());
        let look = move |directory: &Directory| candidates(directory, &mailboxes, (id, &groups), hinted);
        let candidates = in_directory(&self.outbox.directory, look).await?;
        let mut shared = self.list_shares(candidates, context, service).await?;
        if service == Service::AddressBooks {
            // A book's ctag must show what its owner has changed in webmail.
            let (owners, mut has_changed) = (Vec::from_iter(shared.iter().map(|(owner, _)| owner.clone())), false);
            for owner in &owners {
                // One owner's 404 or 507 must not become that of the home. Its ctag changes once it has caught up.
                has_changed |= dav::catch_up(&self.mailboxes, owner).await.unwrap_or(true);
            }
            if has_changed {
                shared = self.list_shares(owners, context, service).await?;
            }
        }
        in_directory(&self.outbox.directory, move |directory| listings(directory, shared)).await
    }

    async fn list_shares(&self, owners: Vec<Account>, context: &Context, service: Service) -> Result<Shared, Error> {
        let mut by_shard = BTreeMap::<GroupId, Vec<Account>>::new();
        for owner in owners {
            by_shard.entry(owner.shard).or_default().push(owner);
        }
        let mut reads = Vec::new();
        for (shard, candidates) in by_shard {
            for some in candidates.chunks(OWNERS_PER_READ_MAX) {
                let target = Target { shard, account: context.user.account };
                let call = ListShares { shard, candidates: some.to_vec(), context: context.clone(), service };
                reads.push(self.mailboxes.delegator.call(target, call, &self.mailboxes));
            }
        }
        Ok(try_join_all(reads).await.map_err(refusal)?.into_iter().flatten().collect())
    }
}

/// All existing accounts of the user's tenant that a hint names.
fn candidates(
    directory: &Directory,
    mailboxes: &Mailboxes,
    (user, groups): (AccountId, &BTreeSet<String>),
    hinted: Vec<AccountId>,
) -> Result<Vec<Account>, Error> {
    let mut owners = mailboxes.hinted_owners(&DAV_HINTS, user, groups, usize::MAX)?;
    owners.extend(hinted);
    owners.remove(&user);
    let mut found = Vec::new();
    for owner in owners {
        if mailboxes.may_share(owner, user)? {
            found.extend(directory.account_by_id(owner)?.map(|row| Account::of(owner, row)));
        }
    }
    Ok(found)
}

fn listings(directory: &Directory, mut shared: Shared) -> Result<Vec<Listing>, Error> {
    shared.sort_by_key(|(owner, _)| owner.id);
    let mut all = Vec::new();
    for (owner, collections) in shared {
        let owner = person(directory, &owner)?;
        all.extend(collections.into_iter().map(|collection| Listing { owner: owner.clone(), collection }));
    }
    Ok(all)
}
