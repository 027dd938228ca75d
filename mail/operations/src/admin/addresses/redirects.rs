//! Finds the scripts of a tenant's accounts that send to an address, and so to its next holder.
//! `@domain` stands for every address of a domain.

use crate::admin::Admin;
use crate::admin::errors::{blocking, transient};
use crate::admin::paging::fitting;
use crate::limits::admin::{REDIRECT_SEARCH_ACCOUNTS_MAX, REDIRECT_SEARCH_BYTES_MAX};
use mail_api::admin::{AdminError, Note};
use mail_core::directory::references::may_mean;
use mail_core::directory::{Directory, login_name};
use mail_flow::scripts::stored::{self, StoredScript};
use mail_flow::scripts::targets;
use model::directory::row::AccountRow;
use model::directory::{domain_of, tenants, view};
use model::{AccountId, GroupId, Read, ReadError};
use protocols_sieve::compile;
use std::collections::{BTreeMap, BTreeSet};

/// A phrase for each script that names one of these addresses.
pub(in crate::admin) async fn references(admin: &Admin, addresses: &[String]) -> Vec<Note> {
    let (found, is_complete) = find(admin, addresses).await;
    let rest = (!is_complete).then(|| Note::new("any scripts that could not be searched", &[]));
    let mut notes = Vec::from_iter(found.into_iter().map(|(_, note)| note).chain(rest));
    notes.dedup_by(|one, other| one.text == other.text);
    fitting(notes)
}

/// As sentences. `adverb` is "already" for a new holder, and "still" for a former one.
pub(in crate::admin) async fn warnings(admin: &Admin, addresses: &[String], adverb: &str) -> Vec<Note> {
    let (found, is_complete) = find(admin, addresses).await;
    let rest = (!is_complete).then(|| Note::new("not all scripts could be searched for redirects", &[]));
    let sentence = |(address, note): (String, Note)| {
        let text = format!("{address} is {adverb} named by {}", note.text);
        Note { text, ..note }
    };
    fitting(found.into_iter().map(sentence).chain(rest))
}

/// Each of these addresses to which a script in use sends, with the script's owner and name. Unlike the warnings, it
/// searches all scripts or fails.
pub(in crate::admin) async fn in_use(
    admin: &Admin,
    addresses: &[String],
) -> Result<Vec<(String, String, String)>, AdminError> {
    if addresses.is_empty() {
        return Ok(Vec::new());
    }
    let mut found = Vec::new();
    for (shard, owners) in by_shard(admin.read_directory(view::accounts).await?) {
        let rows = admin.services.cluster.read(shard).await.map_err(transient)?;
        let (directory, addresses) = (admin.services.directory.clone(), addresses.to_vec());
        found.extend(blocking(move || in_use_in_shard(&rows, &directory, &owners, &addresses)).await?);
    }
    Ok(found)
}

fn in_use_in_shard(
    shard: &dyn Read,
    directory: &Directory,
    owners: &[(AccountId, String)],
    addresses: &[String],
) -> Result<Vec<(String, String, String)>, ReadError> {
    let mut found = Vec::new();
    for (id, owner) in owners {
        for script in targets::of(shard, directory, *id)?.into_iter().filter(|script| script.is_in_use) {
            let all = Vec::from_iter(script.local.iter().chain(&script.outside).map(|target| login_name(target)));
            for address in directory.with_rows(|rows| meant(rows, &all, addresses))? {
                if directory.with_rows(|rows| tenants::may_share(rows, owner, &address))? {
                    found.push((address, owner.clone(), script.name.clone()));
                }
            }
        }
    }
    Ok(found)
}

fn by_shard(accounts: Vec<(AccountId, AccountRow)>) -> BTreeMap<GroupId, Vec<(AccountId, String)>> {
    let mut shards = BTreeMap::<GroupId, Vec<(AccountId, String)>>::new();
    for (id, row) in accounts {
        shards.entry(row.shard).or_default().push((id, row.address));
    }
    shards
}

/// Also returns whether all scripts were searched: no command fails because a shard is down.
async fn find(admin: &Admin, addresses: &[String]) -> (Vec<(String, Note)>, bool) {
    let mut found = Vec::new();
    let is_complete = addresses.is_empty() || search(admin, addresses, &mut found).await.unwrap_or(false);
    (found, is_complete)
}

async fn search(admin: &Admin, addresses: &[String], found: &mut Vec<(String, Note)>) -> Result<bool, AdminError> {
    let read = |rows: &dyn Read| view::accounts_after(rows, AccountId(0), REDIRECT_SEARCH_ACCOUNTS_MAX + 1);
    let accounts = admin.read_directory(read).await?;
    let (mut is_complete, mut room) = (accounts.len() <= REDIRECT_SEARCH_ACCOUNTS_MAX, REDIRECT_SEARCH_BYTES_MAX);
    let cluster = &admin.services.cluster;
    for (shard, owners) in by_shard(accounts) {
        // A replica here is recent enough for a warning, and needs no leader.
        let rows = match cluster.read_stale(shard) {
            Ok(rows) => Ok(rows),
            Err(_) => cluster.read(shard).await,
        };
        let Ok(rows) = rows else {
            is_complete = false;
            continue;
        };
        let (directory, addresses) = (admin.services.directory.clone(), addresses.to_vec());
        let look = move || directory.with_rows(|names| in_shard(&rows, names, &owners, &addresses, room));
        let (more, left) = blocking(look).await?;
        found.extend(more);
        let Some(left) = left else { return Ok(false) };
        room = left;
    }
    Ok(is_complete)
}

/// What was found, and how many bytes of `room` are left; `None` if it did not suffice.
type Searched = (Vec<(String, Note)>, Option<usize>);

fn in_shard(
    shard: &dyn Read,
    directory: &dyn Read,
    owners: &[(AccountId, String)],
    addresses: &[String],
    mut room: usize,
) -> Result<Searched, ReadError> {
    let mut found = Vec::new();
    for (id, owner) in owners {
        for (_, script) in stored::scripts(shard, *id)? {
            let Some(left) = room.checked_sub(script.text.len()) else { return Ok((found, None)) };
            room = left;
            for address in named(directory, &script, addresses)? {
                if address != *owner && tenants::may_share(directory, owner, &address)? {
                    let text = format!("the script {:?} of {owner}", script.name);
                    found.push((address.clone(), Note::new(text, &[owner.as_str(), address.as_str()])));
                }
            }
        }
    }
    Ok((found, Some(room)))
}

/// Those of `addresses` to which a script sends.
fn named(directory: &dyn Read, script: &StoredScript, addresses: &[String]) -> Result<BTreeSet<String>, ReadError> {
    let reach = compile(script.text.as_bytes()).map(|script| script.reach().clone()).unwrap_or_default();
    let targets = Vec::from_iter(reach.addresses.iter().map(|target| login_name(&target.to_string())));
    meant(directory, &targets, addresses)
}

/// Those of `addresses` that one of the normalised `targets` means.
fn meant(directory: &dyn Read, targets: &[String], addresses: &[String]) -> Result<BTreeSet<String>, ReadError> {
    let mut found = BTreeSet::new();
    for address in addresses {
        for target in targets {
            if address.strip_prefix('@') == Some(domain_of(target)) {
                found.insert(target.clone());
            } else if may_mean(directory, target, address)? {
                found.insert(address.clone());
            }
        }
    }
    Ok(found)
}
