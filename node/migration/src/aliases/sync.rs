//! Makes the default domain agree with an aliases file.

use super::apply::{Addresses, Outcome, Wanted};
use super::file::{AliasEntry, AliasFile, Skipped};
use super::record::{Record, State};
use super::targets::split_name;
use mail_api::admin::{RouteStepKind, command};
use mail_core::directory::login_name;
use node_server::admin::{Client, ClientError};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

/// The domain that the node gives to names without one.
///
/// # Errors
/// When it does not answer.
pub fn default_domain(client: &mut Client) -> Result<String, ClientError> {
    let steps = client.call(command::RouteExplain { address: "postmaster".to_owned(), from: None })?.steps;
    let completed = steps.iter().find(|step| step.kind == RouteStepKind::MachineName);
    let domain = completed.and_then(|step| step.address.rsplit_once('@')).map(|(_, domain)| domain.to_owned());
    Ok(domain.ok_or_else(|| io::Error::other("the node names no default domain"))?)
}

/// Applies every entry, and removes what `record` has and the file no longer names. Returns what was not applied,
/// with line 0 for what no line stands for.
///
/// # Errors
/// When the node does not answer or has no quorum. `record` has the changes up to then.
pub fn sync(client: &mut Client, record: &mut Record, file: &AliasFile) -> Result<Vec<Skipped>, ClientError> {
    let (domain, mut addresses) = (default_domain(client)?, Addresses::read(client)?);
    let mut problems = Vec::new();
    if record.is_missing {
        take_charge(client, record, file, &addresses, &domain)?;
        if addresses.has_aliases() || !record.made.is_empty() {
            let reason = "this node has no record of an earlier run. It takes charge of what agrees with the file; \
                          entries that were deleted from the file before stay, see: mailnode alias list";
            problems.push(Skipped { line: 0, text: record.source.clone(), reason: reason.to_owned() });
        }
    }
    // An entry that is skipped was not deleted: its address keeps what it has.
    let skipped = file.skipped.iter().filter_map(|skipped| split_name(&skipped.text)).map(|(name, _)| name);
    let names = file.entries.iter().map(|entry| entry.name.as_str()).chain(skipped);
    let named: BTreeSet<String> = names.map(|name| login_name(&completed(name, &domain))).collect();
    let deleted: Vec<String> = record.made.keys().filter(|address| !named.contains(*address)).cloned().collect();
    for address in deleted {
        let outcome = addresses.apply(client, record, &Wanted { address: address.clone(), ..Wanted::default() })?;
        let text = format!("{address} was not removed");
        problems.extend(reason(outcome).map(|reason| Skipped { line: 0, text, reason }));
    }
    let has_root = has_root(file, &addresses, &domain);
    for entry in &file.entries {
        let wanted = wanted(entry, &domain, has_root);
        let mut found = Vec::from_iter(reason(addresses.apply(client, record, &wanted)?));
        let forwards = matches!(record.made.get(&login_name(&wanted.address)), Some(State::Forward { .. }));
        let names_itself = entry.targets.iter().any(|to| to.eq_ignore_ascii_case(&entry.name));
        if names_itself && !forwards && !addresses.is_account(&wanted.address) {
            found.push(format!("no copy is kept, because {} is not an account", wanted.address));
        }
        problems.extend(found.into_iter().map(|reason| Skipped { line: entry.line, text: entry.name.clone(), reason }));
    }
    problems.extend(dead_ends(client, file, &addresses, &domain)?);
    Ok(problems)
}

/// Asked for at the end, since an entry may name a later one.
fn dead_ends(
    client: &mut Client,
    file: &AliasFile,
    addresses: &Addresses,
    domain: &str,
) -> Result<Vec<Skipped>, ClientError> {
    let aliases = client.list(command::AliasList, |item| item.address.clone())?;
    let dead: BTreeMap<String, Vec<String>> =
        aliases.into_iter().map(|it| (login_name(&it.address), it.dead_ends)).collect();
    let mut problems = Vec::new();
    for entry in &file.entries {
        let targets = dead.get(&login_name(&completed(&entry.name, domain))).into_iter().flatten();
        for target in targets.filter(|to| !addresses.is_routed(to)) {
            let reason = format!("{target} leads to no account or alias");
            problems.push(Skipped { line: entry.line, text: entry.name.clone(), reason });
        }
    }
    Ok(problems)
}

/// For an import that has carried the file at `path` over: `newaliases` takes charge of the addresses that agree with it.
///
/// # Errors
/// When the node does not answer, or the file or the record is unreadable.
pub fn adopt(data: &Path, path: &Path) -> Result<(), ClientError> {
    let (file, mut record, mut client) = (super::read(path)?, Record::load(data, path)?, Client::connect(data)?);
    let (domain, addresses) = (default_domain(&mut client)?, Addresses::read(&mut client)?);
    take_charge(&mut client, &mut record, &file, &addresses, &domain)?;
    Ok(record.save()?)
}

fn take_charge(
    client: &mut Client,
    record: &mut Record,
    file: &AliasFile,
    addresses: &Addresses,
    domain: &str,
) -> Result<(), ClientError> {
    let has_root = has_root(file, addresses, domain);
    for entry in &file.entries {
        addresses.adopt(client, record, &wanted(entry, domain, has_root))?;
    }
    record.is_missing = false;
    Ok(())
}

fn has_root(file: &AliasFile, addresses: &Addresses, domain: &str) -> bool {
    let is_root = |name: &String| name.eq_ignore_ascii_case("root");
    let defines_root =
        |entry: &AliasEntry| is_root(&entry.name) && (entry.discards || !entry.targets.iter().all(is_root));
    addresses.has(&completed("root", domain)) || file.entries.iter().any(defines_root)
}

/// Without an account or alias, root means the postmaster. So Debian's `postmaster: root` must not become an alias
/// that leads nowhere.
fn wanted(entry: &AliasEntry, domain: &str, has_root: bool) -> Wanted {
    let root = login_name(&completed("root", domain));
    let address = completed(&entry.name, domain);
    let means_postmaster = |to: &str| !has_root && login_name(to) == root && login_name(&address) != root;
    let targets = entry.targets.iter().map(|to| completed(to, domain));
    let targets = targets.map(|to| if means_postmaster(&to) { completed("postmaster", domain) } else { to }).collect();
    Wanted { address, targets, discards: entry.discards }
}

fn completed(name: &str, domain: &str) -> String {
    let is_loopback = |host: &str| ["localhost", "localhost.localdomain"].contains(&host.to_lowercase().as_str());
    match name.rsplit_once('@').filter(|_| !name.ends_with('"')) {
        Some((local, host)) if is_loopback(host) => format!("{local}@{domain}"),
        Some(_) => name.to_owned(),
        None => format!("{name}@{domain}"),
    }
}

fn reason(outcome: Outcome) -> Option<String> {
    match outcome {
        Outcome::Unchanged | Outcome::Changed => None,
        Outcome::Foreign(removal) => Some(format!("set by other means; to apply this entry, first run: {removal}")),
        Outcome::Refused(reason) => Some(reason),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_get_the_domain_and_an_undefined_root_is_the_postmaster() {
        let targets = ["Root", "ann@localhost", "bob@example.net", "\"a@b\""].map(str::to_owned).to_vec();
        let entry = AliasEntry { name: "abuse".into(), targets, discards: false, line: 1 };
        let with_root = wanted(&entry, "a.test", true);
        assert_eq!(with_root.address, "abuse@a.test");
        assert_eq!(with_root.targets, ["Root@a.test", "ann@a.test", "bob@example.net", "\"a@b\"@a.test"]);
        assert_eq!(wanted(&entry, "a.test", false).targets[0], "postmaster@a.test");
    }
}
