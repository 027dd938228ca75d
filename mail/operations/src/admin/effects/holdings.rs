//! What an account's shard contributes to the facts: its shares, its redirects and its automatic reply.

use super::rows::Rows;
use crate::admin::Services;
use crate::admin::errors::blocking;
use cluster::ReadView;
use futures::future::join_all;
use mail_flow::scripts::{self, stored, targets};
use model::mailbox::account::FIRST_FOLDERS;
use model::mailbox::journal::{Kind, KindRow};
use model::mailbox::sharing::{self, Acl, Grantee};
use model::mailbox::view;
use model::txn::scan_prefix;
use model::{AccountId, GroupId, Read, ReadError, UnixMillis, codec, key};
use protocols_base::address::Address;
use protocols_dav::sharing::{Shared, named_collections};
use protocols_dav::{Rights, Service};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::Arc;

/// An account without objects of these types gives nothing to others.
const KINDS: [Kind; 4] = [Kind::ACL, Kind::DAV_SHARING, Kind::SIEVE_SCRIPT, Kind::VACATION];

/// Of one account.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Holdings {
    /// By their full names.
    pub folders: Vec<(String, Acl)>,
    /// Calendars and address books, by their display names.
    pub collections: Vec<(String, Shared)>,
    /// Where the scripts in use may send mail.
    pub redirects: Vec<Address>,
    pub has_reply: bool,
}

pub(super) type ByAccount = BTreeMap<AccountId, Arc<Holdings>>;

impl Holdings {
    /// Blocks.
    ///
    /// # Errors
    /// When a row cannot be read.
    pub fn read(shard: &dyn Read, account: AccountId, now: UnixMillis) -> Result<Holdings, ReadError> {
        let mut acls = BTreeMap::from_iter(sharing::acls(shard, account)?);
        let mut folders = Vec::new();
        for folder in view::folders(shard, account)? {
            folders.push((folder.row.name, acls.remove(&folder.id).unwrap_or_default()));
        }
        // A shard hears of an imported account with its first use.
        if folders.is_empty() {
            folders.extend(FIRST_FOLDERS.map(|(name, _)| (name.to_owned(), Acl::default())));
        }

        let scripts = stored::scripts(shard, account)?.into_iter().map(|(_, script)| script);
        Ok(Holdings {
            folders,
            collections: named_collections(shard, account).map_err(|error| ReadError(error.to_string()))?,
            redirects: targets::in_use(scripts.collect()),
            has_reply: scripts::has_vacation_reply(shard, account, now)?,
        })
    }

    /// Sets the rights of an account in these collections, for a dry run. `None` revokes them.
    pub fn share(&mut self, collections: &[(Service, String)], guest: AccountId, rights: Option<Rights>) {
        let all = self.collections.iter_mut().map(|(_, shared)| shared);
        for shared in all.filter(|shared| collections.contains(&(shared.service, shared.id.clone()))) {
            shared.grants.retain(|(grantee, _)| *grantee != Grantee::Account(guest));
            if let Some(rights) = rights {
                shared.grants.push((Grantee::Account(guest), rights));
                shared.left.remove(&guest);
            }
        }
    }

    /// Without the folders and collections that nobody else may use.
    pub(super) fn only_shared(mut self) -> Holdings {
        self.folders.retain(|(_, acl)| !acl.0.is_empty());
        self.collections.retain(|(_, shared)| !shared.grants.is_empty());
        self
    }
}

/// Leaves out those that cannot be read.
pub(super) async fn of_accounts(services: &Services, accounts: &BTreeMap<AccountId, GroupId>) -> ByAccount {
    let (cluster, now) = (&services.cluster, services.clock.now());
    let mut found = ByAccount::new();
    for (&account, &shard) in accounts {
        let Ok(rows) = cluster.read(shard).await.or_else(|_| cluster.read_stale(shard)) else { continue };
        if let Ok(holdings) = blocking(move || Holdings::read(&rows, account, now)).await {
            found.insert(account, Arc::new(holdings));
        }
    }
    found
}

/// Of all accounts that share something, or have a script or a reply. Also returns whether every shard could be read.
pub(super) async fn of_site(services: &Services) -> (ByAccount, bool) {
    let now = services.clock.now();
    let views = join_all(services.cluster.shards().map(|shard| recent(services, shard))).await;
    let read = move || {
        let (rows_read, mut found, mut is_complete) = (Arc::default(), ByAccount::new(), true);
        for view in views {
            let rows = view.map(|view| Rows::new(view, None).bounded(Arc::clone(&rows_read)));
            is_complete &= rows.is_some_and(|rows| read_shard(&rows, now, &mut found).is_ok());
        }
        Ok((found, is_complete))
    };
    blocking(read).await.unwrap_or_default()
}

/// A replica here is recent enough for what the command does not change, and needs no leader.
async fn recent(services: &Services, shard: GroupId) -> Option<ReadView> {
    match services.cluster.read_stale(shard) {
        Ok(rows) => Some(rows),
        Err(_) => services.cluster.read(shard).await.ok(),
    }
}

fn read_shard(shard: &dyn Read, now: UnixMillis, found: &mut ByAccount) -> Result<(), ReadError> {
    // One scan of the counters spares most accounts any read of their own.
    let (table, mut accounts) = (key::kind(AccountId(0), Kind::ACL), BTreeSet::new());
    scan_prefix(shard, &table[..1], &mut |row_key, value| {
        if let Some(account) = key::number_at(row_key, 1).map(AccountId)
            && KINDS.iter().any(|kind| key::kind(account, *kind) == row_key)
            && codec::decode::<KindRow>(value).is_ok_and(|row| row.count > 0)
        {
            accounts.insert(account);
        }
        ControlFlow::Continue(())
    })?;

    for account in accounts {
        found.insert(account, Arc::new(Holdings::read(shard, account, now)?.only_shared()));
    }
    Ok(())
}
