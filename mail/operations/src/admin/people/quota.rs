//! Quotas of accounts, of domains and the default one.
//!
//! Also adds what accounts store to listings. A listing needs no quorum, so the figures may lag, or be absent.

use super::accounts::existing;
use crate::admin::Admin;
use crate::admin::arguments::domain;
use crate::admin::errors::{about, blocking, no_domain, transient, unreadable};
use crate::limits::console::ANSWER_TIMEOUT;
use cluster::runtime::timeout;
use futures::future::join_all;
use mail_api::admin::{AccountItem, AdminError, QuotaItem};
use mail_api::execute;
use mail_core::quota::usage_of;
use model::directory::quota::{Quota, Scope, Usage, visit};
use model::directory::row::SettingValue;
use model::directory::view;
use model::{AccountId, GroupId, ReadError};
use std::collections::BTreeMap;

/// What the default is called.
const DEFAULT: &str = "default";

execute! { admin: Admin;
    QuotaShow { of } => show(admin, &Subject::find(admin, &of)?).await,
    QuotaSet { of, bytes, messages } => {
        change(admin, &of, Some(Quota { bytes: limit(bytes), messages: limit(messages) })).await
    },
    QuotaRemove { of } => change(admin, &of, None).await,
    QuotaList => list(admin).await,
}

/// As in Dovecot, 0 is no limit.
pub(in crate::admin) fn limit(given: Option<u64>) -> Option<u64> {
    given.filter(|limit| *limit > 0)
}

/// Whom a command is about, as the directory knows them.
enum Subject {
    Default,
    Domain(String),
    Account { id: AccountId, shard: GroupId, address: String },
}

impl Subject {
    fn find(admin: &Admin, name: &str) -> Result<Subject, AdminError> {
        let directory = &admin.services.directory;
        if name == DEFAULT {
            return Ok(Subject::Default);
        }
        if !name.contains('@') {
            let domain = domain(name)?;
            let is_local = directory.is_local_domain(&domain).map_err(unreadable)?;
            return is_local.then_some(Subject::Domain(domain)).ok_or_else(|| no_domain().about(name));
        }
        let (id, row) = existing(admin, name)?;
        Ok(Subject::Account { id, shard: row.shard, address: row.address })
    }

    fn scope(&self) -> Scope<'_> {
        match self {
            Subject::Default => Scope::Default,
            Subject::Domain(name) => Scope::Domain(name),
            Subject::Account { id, .. } => Scope::Account(*id),
        }
    }
}

async fn change(admin: &Admin, name: &str, quota: Option<Quota>) -> Result<(), AdminError> {
    let subject = Subject::find(admin, name)?;
    let has_default = admin.with_rows(|rows| Scope::Default.read(rows))?.is_some();
    if !has_default && quota.is_some() && subject.scope() != Scope::Default {
        // Without a default no quota is looked for.
        set(admin, Scope::Default, Some(Quota::default())).await?;
    }
    // For the same reason the default stays, without limits.
    let quota = if subject.scope() == Scope::Default { Some(quota.unwrap_or_default()) } else { quota };
    set(admin, subject.scope(), quota).await.map_err(about(name))
}

async fn set(admin: &Admin, scope: Scope<'_>, quota: Option<Quota>) -> Result<(), AdminError> {
    let value = quota.map(|quota| SettingValue(quota.to_string()));
    admin.set_setting(scope.setting(), value).await.map(drop)
}

/// The quota that counts, and for an account what it stores.
async fn show(admin: &Admin, subject: &Subject) -> Result<[QuotaItem; 1], AdminError> {
    let directory = &admin.services.directory;
    let set_for = |scope: Scope<'_>| directory.with_rows(|rows| scope.read(rows)).map_err(unreadable);
    let item = match subject {
        Subject::Default => item(DEFAULT, set_for(Scope::Default)?.unwrap_or_default(), None),
        Subject::Domain(name) => {
            let own = set_for(Scope::Domain(name))?;
            item(name, own.or(set_for(Scope::Default)?).unwrap_or_default(), None)
        }
        Subject::Account { id, shard, address } => {
            let quota = directory.with_rows(|rows| Quota::of(rows, *id, address)).map_err(unreadable)?;
            let rows = admin.services.cluster.read(*shard).await;
            let rows = rows.map_err(transient)?;
            item(address, quota, Some(usage_of(&rows, *id).map_err(unreadable)?))
        }
    };
    Ok([item])
}

/// Everything that is set: the default, domains, then accounts.
async fn list(admin: &Admin) -> Result<Vec<QuotaItem>, AdminError> {
    let items = admin.read_directory(|rows| {
        let (mut items, mut accounts, mut existing) = (Vec::new(), Vec::new(), Vec::new());
        visit(rows, &mut |scope, quota| match scope {
            Scope::Default => items.push(item(DEFAULT, quota, None)),
            Scope::Domain(name) => items.push(item(name, quota, None)),
            Scope::Account(id) => accounts.push((id, quota)),
        })?;
        for (id, quota) in accounts {
            // A removed account leaves its quota.
            existing.extend(view::account(rows, id)?.map(|row| (row.shard, id, row.address, quota)));
        }
        Ok((items, existing))
    });
    let (mut items, accounts) = items.await?;
    let wanted = Vec::from_iter(accounts.iter().map(|(shard, id, ..)| (*shard, *id)));
    let used = usages(admin, wanted).await;
    items.extend(accounts.into_iter().map(|(_, id, address, quota)| item(&address, quota, used.get(&id).copied())));
    Ok(items)
}

fn item(of: &str, quota: Quota, used: Option<Usage>) -> QuotaItem {
    QuotaItem {
        of: of.to_owned(),
        bytes: quota.bytes,
        messages: quota.messages,
        used_bytes: used.map(|used| used.bytes),
        used_messages: used.map(|used| used.messages),
    }
}

/// Fills in the usage of these accounts.
pub(in crate::admin) async fn fill(admin: &Admin, items: &mut [AccountItem]) {
    let accounts = Vec::from_iter(items.iter().map(|item| (GroupId(item.shard), AccountId(item.id))));
    let found = usages(admin, accounts).await;
    for item in items {
        let used = found.get(&AccountId(item.id));
        (item.used_bytes, item.used_messages) = (used.map(|used| used.bytes), used.map(|used| used.messages));
    }
}

/// Leaves out the accounts of shards that cannot be read.
pub(in crate::admin) async fn usages(admin: &Admin, accounts: Vec<(GroupId, AccountId)>) -> BTreeMap<AccountId, Usage> {
    let mut by_shard: BTreeMap<GroupId, Vec<AccountId>> = BTreeMap::new();
    for (shard, account) in accounts {
        by_shard.entry(shard).or_default().push(account);
    }
    let reads = Vec::from_iter(by_shard.into_iter().map(|(shard, accounts)| in_shard(admin, shard, accounts)));
    join_all(reads).await.into_iter().flatten().flatten().collect()
}

async fn in_shard(admin: &Admin, shard: GroupId, accounts: Vec<AccountId>) -> Option<Vec<(AccountId, Usage)>> {
    let Ok(rows) = admin.services.cluster.read_stale(shard) else {
        return timeout(ANSWER_TIMEOUT, admin.services.mailboxes.usages(shard, accounts)).await.ok()?.ok();
    };
    let read = move || -> Result<Vec<(AccountId, Usage)>, ReadError> {
        accounts.into_iter().map(|account| usage_of(&rows, account).map(|used| (account, used))).collect()
    };
    blocking(read).await.ok()
}
