//! Reads a domain's configuration, and lists from the inventories what no export has.

use super::audience::neighbours;
use super::shares::is_default;
use super::{ANYONE, Account, Alias, CollectionShare, DomainFile, LeftOut, Quota, VERSION, pages};
use mail_api::admin::{
    AccountItem, CollectionGrant, DomainItem, GROUP_PREFIX, GroupItem, Inventory, Vacation, command,
};
use model::directory::domain_of;
use model::directory::inventory::{DomainHolding, Export, Holding};
use node_server::admin::{Client, ClientError};
use std::collections::{BTreeMap, BTreeSet};

/// What the file or `account export` has of a domain's inventory.
const CARRIED: [DomainHolding; 7] = {
    use DomainHolding::*;
    [Accounts, Aliases, AliasDomain, AliasOf, CatchAll, Quota, Tenancy]
};

/// Reads the configuration of the domain `name`.
///
/// # Errors
/// When the domain is not local, or any part of it cannot be read.
pub fn export(client: &mut Client, name: String) -> Result<DomainFile, ClientError> {
    let tenancy = client.call(command::DomainTenancy { domain: name })?;
    let domain = tenancy.domain;
    let domains = client.list(command::DomainList, |item| item.name.clone())?;
    let own = domains.iter().find(|item| item.name == domain);
    let alias_domains = Vec::from_iter(domains.iter().filter(|item| item.alias_of.as_ref() == Some(&domain)));
    let quotas = quotas(client)?;
    let mut file = DomainFile {
        version: VERSION,
        domain: domain.clone(),
        tenant: tenancy.tenant,
        directory_off: tenancy.directory_off,
        accounts_max: tenancy.accounts_max,
        bytes_max: tenancy.bytes_max,
        quota: quotas.get(&domain).copied(),
        catch_all: own.and_then(|item| item.catch_all.clone()),
        alias_of: own.and_then(|item| item.alias_of.clone()),
        alias_domains: alias_domains.iter().map(|item| item.name.clone()).collect(),
        ..DomainFile::default()
    };

    let inventory = client.call(command::DomainShow { name: domain.clone() })?;
    let mut lacking = lacking(inventory, |kind| CARRIED.iter().any(|holding| holding.name() == kind));
    if file.quota.is_none() && quotas.get("default").is_some_and(|it| it.bytes.or(it.messages).is_some()) {
        lacking.push("the site's default quota".to_owned());
    }
    let neighbours = neighbours(client, &domain, file.tenant.as_deref())?;
    if !neighbours.is_empty() {
        lacking.push("any shares from other domains, which are in the files of those".to_owned());
    }
    file.leave_out(&domain, &lacking);

    let aliases = client.list(command::AliasList, |item| item.address.clone())?;
    for DomainItem { name, accounts, catch_all, .. } in alias_domains {
        if *accounts > 0 || catch_all.is_some() || aliases.iter().any(|alias| domain_of(&alias.address) == name) {
            file.leave_out(name, &[format!("its own addresses; see: mailnode domain export {name}")]);
        }
    }
    for alias in aliases {
        if domain_of(&alias.address) == domain {
            if !client.call(command::AliasSendAs { address: alias.address.clone(), allowed: None })? {
                let command = format!("mailnode alias send-as {} off", alias.address);
                file.leave_out(&alias.address, &[format!("that its members may not send as it; run: {command}")]);
            }
            file.aliases.push(Alias { address: alias.address, targets: alias.targets, senders: alias.senders });
        }
    }
    for item in client.list(command::AccountList, |item| item.address.clone())? {
        if domain_of(&item.address) == domain {
            let account = account(client, &item, quotas.get(&item.address).copied())?;
            file.leave_out(&item.address, &lacking_of_account(client, &item, &account)?);
            file.accounts.push(account);
        }
    }

    file.groups = groups(client, &file)?;
    // Without a tenant these may be all other customers, so they are named only if a share needs them.
    if file.tenant.is_some() || file.grantees().any(|grantee| grantee == ANYONE) {
        file.neighbours = neighbours;
    }
    Ok(file)
}

impl DomainFile {
    fn leave_out(&mut self, of: &str, things: &[String]) {
        if !things.is_empty() {
            self.left_out.push(LeftOut { of: of.to_owned(), what: things.join("; ") });
        }
    }
}

/// Those that are set, by account, domain or `default`.
pub(super) fn quotas(client: &mut Client) -> Result<BTreeMap<String, Quota>, ClientError> {
    let all = client.call(command::QuotaList)?.into_iter();
    Ok(all.map(|item| (item.of, Quota { bytes: item.bytes, messages: item.messages })).collect())
}

fn account(client: &mut Client, item: &AccountItem, quota: Option<Quota>) -> Result<Account, ClientError> {
    let address = || item.address.clone();
    let mut collection_shares = Vec::new();
    for collection in client.call(command::CalendarList { address: address() })? {
        let (kind, name) = (collection.kind, (!is_default(&collection)).then(|| collection.name.clone()));
        for CollectionGrant { grantee, rights } in collection.grants {
            collection_shares.push(CollectionShare { kind, name: name.clone(), grantee, rights });
        }
    }

    let vacation = client.call(command::VacationShow { address: address() })?;
    Ok(Account {
        address: address(),
        disabled: !item.enabled,
        shared: item.shared,
        quota,
        forward: client.call(command::AccountShow { address: address() })?.forward,
        vacation: (vacation != Vacation::default()).then_some(vacation),
        masks: pages(client, |from| command::MaskList { address: address(), from })?,
        folder_shares: pages(client, |from| command::FolderShareList { address: address(), from })?,
        collection_shares,
    })
}

fn lacking_of_account(client: &mut Client, item: &AccountItem, account: &Account) -> Result<Vec<String>, ClientError> {
    let is_exported = |holding: &&Holding| match holding {
        // `account export` has only the role `admin`.
        Holding::Role => item.admin,
        _ => holding.decisions().export != Export::Omitted,
    };
    let inventory = client.call(command::AccountInventory { address: item.address.clone(), references_only: false })?;
    let is_carried =
        |kind: &str| kind == "meetings" || Holding::ALL.iter().filter(is_exported).any(|it| it.name() == kind);
    let mut lacking = lacking(inventory, is_carried);

    for folder in client.call(command::RetentionList { address: item.address.clone() })? {
        lacking.extend(folder.days.map(|_| format!("the retention of {}", folder.folder)));
    }
    if account.vacation.as_ref().is_some_and(|vacation| vacation.enabled) {
        lacking.push("any HTML version of the vacation reply".to_owned());
    }
    Ok(lacking)
}

/// With the inventory's warnings, which say what it could not read.
fn lacking(inventory: Inventory, is_carried: impl Fn(&str) -> bool) -> Vec<String> {
    let items = inventory.items.into_iter().filter(|item| !is_carried(&item.kind)).map(|item| item.text);
    items.chain(inventory.warnings).map(|note| note.text).collect()
}

/// Those that have a member in the domain, or that one of its lists or shares names.
fn groups(client: &mut Client, file: &DomainFile) -> Result<Vec<GroupItem>, ClientError> {
    let targets = file.aliases.iter().flat_map(|alias| &alias.targets).map(String::as_str);
    let named = BTreeSet::from_iter(targets.chain(file.grantees()).filter_map(|it| it.strip_prefix(GROUP_PREFIX)));

    let mut groups = client.call(command::GroupList)?;
    groups.retain(|group| {
        named.contains(group.name.as_str()) || group.members.iter().any(|member| domain_of(member) == file.domain)
    });
    Ok(groups)
}
