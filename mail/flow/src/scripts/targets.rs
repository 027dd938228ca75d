//! Where the scripts of an account send mail, and which of those addresses lead off the site. Blocks on what it reads.

use super::stored::{StoredScript, scripts};
use mail_core::directory::Directory;
use model::directory::view::Target;
use model::directory::{domain_of, tenants};
use model::{AccountId, Read, ReadError};
use protocols_base::address::Address;
use protocols_sieve::{Reach, compile};
use std::collections::BTreeSet;

/// A script of an account, with the recipients of its `redirect` and `notify` commands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptTargets {
    /// The script's name.
    pub name: String,
    /// Whether it is the active one.
    pub is_active: bool,
    /// Whether it is the active one, or that one includes it.
    pub is_in_use: bool,
    /// Recipients whose mail stays in mailboxes here; sorted, unique.
    pub local: Vec<String>,
    /// The other recipients; sorted, unique.
    pub outside: Vec<String>,
    /// Whether a recipient comes from a variable or an address book.
    pub has_computed: bool,
}

/// All scripts of an account, by name. One that does not compile has no recipients, since it does not run.
///
/// # Errors
/// When a row cannot be read.
pub fn of(shard: &dyn Read, directory: &Directory, account: AccountId) -> Result<Vec<ScriptTargets>, ReadError> {
    let mut all = Vec::new();
    for (stored, reach, is_in_use) in reaches(scripts(shard, account)?.into_iter().map(|(_, script)| script)) {
        let Reach { addresses, has_computed, .. } = reach;
        let (mut local, mut outside) = (BTreeSet::new(), BTreeSet::new());
        for address in addresses {
            let set = if stays_here(directory, account, &address)? { &mut local } else { &mut outside };
            set.insert(address.to_string());
        }
        let (local, outside) = (Vec::from_iter(local), Vec::from_iter(outside));
        let (name, is_active) = (stored.name, stored.is_active);
        all.push(ScriptTargets { name, is_active, is_in_use, local, outside, has_computed });
    }
    all.sort_by(|one, two| one.name.cmp(&two.name));
    Ok(all)
}

/// The constant recipients of the active one of an account's scripts, and of those that it includes.
pub fn in_use(scripts: Vec<StoredScript>) -> Vec<Address> {
    let used = reaches(scripts).into_iter().filter(|(.., is_in_use)| *is_in_use);
    used.flat_map(|(_, reach, _)| reach.addresses).collect()
}

/// Each script with its reach, and whether it is in use.
fn reaches(scripts: impl IntoIterator<Item = StoredScript>) -> Vec<(StoredScript, Reach, bool)> {
    let mut all = Vec::new();
    for stored in scripts {
        let reach = compile(stored.text.as_bytes()).map(|script| script.reach().clone()).unwrap_or_default();
        all.push((stored, reach, false));
    }
    let active = all.iter().filter(|(script, ..)| script.is_active);
    let mut wanted: Vec<String> = active.map(|(script, ..)| script.name.clone()).collect();
    while let Some(name) = wanted.pop() {
        if let Some((_, reach, is_in_use)) = all.iter_mut().find(|(script, ..)| script.name == name) {
            *is_in_use = true;
            wanted.append(&mut reach.includes);
        }
    }
    all
}

/// Whether the address leads to mailboxes of the owner's tenant and nowhere else. An unknown address of a local domain
/// does not: it may be a return address of SRS, or belong to the other server of a split domain.
///
/// # Errors
/// When a row cannot be read.
pub fn stays_here(directory: &Directory, owner: AccountId, address: &Address) -> Result<bool, ReadError> {
    let expansion = directory.expand(&address.unquoted())?;
    let Ok(found) = expansion else { return Ok(false) };
    for target in &found.targets {
        let stays = directory.with_rows(|rows| match target {
            Target::Account { account, .. } => tenants::accounts_may_share(rows, owner, *account),
            Target::Waiting { address, .. } => {
                Ok(tenants::of_account(rows, owner)? == tenants::of(rows, domain_of(address))?)
            }
            Target::Outside(_) => Ok(false),
        })?;
        if !stays {
            return Ok(false);
        }
    }
    Ok(true)
}
