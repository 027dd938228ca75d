//! What names an address before it changes hands, and so applies to its next holder.

use super::Directory;
use super::claims::{self, Claim};
use super::reference_index::{ReferenceIndex, user_of};
use super::routing::{Action, Downstream, Pattern, Routing, Rule};
use cluster::Cluster;
use mail_api::admin::Note;
use model::directory::inventory::homes::Home;
use model::directory::{self, DirectoryCommand, domain_aliases, domain_of, view};
use model::overlay::Overlay;
use model::{GroupId, Outcome, Read, ReadError};
use std::collections::{BTreeMap, BTreeSet};

/// Warnings, each with its address, for accounts and aliases that are about to be made. Blocks.
///
/// # Errors
/// When the rows cannot be read.
pub fn inherited(
    directory: &Directory,
    cluster: &Cluster,
    addresses: &[String],
) -> Result<Vec<(String, Note)>, ReadError> {
    if addresses.is_empty() {
        return Ok(Vec::new());
    }
    let follower = &directory.shared.references;
    let mut found = follower.read(cluster, GroupId::DIRECTORY, 0, |index, rows| in_rows(index, &rows, addresses))?;
    found.extend(in_routes(directory, addresses)?);
    Ok(found)
}

/// The part of [`inherited`] that does not follow a rename.
///
/// # Errors
/// When the rows cannot be read.
pub fn in_routes(directory: &Directory, addresses: &[String]) -> Result<Vec<(String, Note)>, ReadError> {
    let (routing, mut found) = (directory.routing(), Vec::new());
    for address in addresses {
        let rules = directory.with_rows(|rows| rules(rows, &routing, address))?;
        // Lesser roles only learn that its mail does not arrive.
        if !rules.is_empty() && directory.downstream(address)? == Some(Downstream::Listed) {
            found.push((address.clone(), routed_away(address)));
        }
        found.extend(rules.iter().map(|rule| (address.clone(), named_by(address, rule))));
    }
    Ok(found)
}

/// As [`inherited`], without routes, for a command that is about to be proposed.
///
/// # Errors
/// When the rows cannot be read.
pub fn passed_on(directory: &Directory, cluster: &Cluster, claimed: &[Claim]) -> Result<Vec<Note>, ReadError> {
    directory.shared.references.read(cluster, GroupId::DIRECTORY, 0, |index, rows| of_claims(index, &rows, claimed))
}

fn of_claims(index: &ReferenceIndex, rows: &dyn Read, claimed: &[Claim]) -> Result<Vec<Note>, ReadError> {
    let addresses = claims::addresses(rows, claimed)?;
    let mut found = Vec::from_iter(in_rows(index, rows, &addresses)?.into_iter().map(|(_, note)| note));
    for claim in claimed {
        if let Claim::Domain(domain, command) = claim {
            found.extend(in_domain(index, rows, domain, command)?);
        }
    }
    Ok(found)
}

/// The warning for an address whose mail a route takes.
pub fn routed_away(address: &str) -> Note {
    let text = format!("mail to {address} does not arrive here, because a route sends it elsewhere or discards it");
    Note::new(text, &[address])
}

/// The warning for one of [`rules`].
pub fn named_by(address: &str, rule: &Rule) -> Note {
    Note::for_admins(format!("{address} is named by the route {rule}"))
}

/// The routes and archive rules that name an address.
///
/// # Errors
/// When the rows cannot be read.
pub fn rules(rows: &dyn Read, routing: &Routing, address: &str) -> Result<Vec<Rule>, ReadError> {
    let mut found = Vec::new();
    for rule in routing.rules() {
        let is_matched = match &rule.pattern {
            Pattern::Address(pattern) => may_mean(rows, pattern, address)? || may_mean(rows, address, pattern)?,
            _ => false,
        };
        let is_target = match &rule.action {
            Action::Archive(_, archive) => may_mean(rows, archive, address)?,
            _ => false,
        };
        found.extend((is_matched || is_target).then(|| rule.clone()));
    }
    Ok(found)
}

/// Whether `address` is among the names that the directory tries for `written`.
///
/// # Errors
/// When the rows cannot be read.
pub fn may_mean(rows: &dyn Read, written: &str, address: &str) -> Result<bool, ReadError> {
    let (Some((local, own)), Some((user, domain))) = (written.rsplit_once('@'), address.rsplit_once('@')) else {
        return Ok(false);
    };
    let is_same_user = local == user || local.split_once('+').is_some_and(|(plain, _)| plain == user);
    Ok(is_same_user && (own == domain || domain_aliases::target(rows, own)?.as_deref() == Some(domain)))
}

fn in_rows(index: &ReferenceIndex, rows: &dyn Read, addresses: &[String]) -> Result<Vec<(String, Note)>, ReadError> {
    let (mut by_user, mut homes) = (BTreeMap::<&str, Vec<&String>>::new(), BTreeSet::new());
    for address in addresses {
        // An account that gives up its address takes these references along.
        if view::account_id(rows, address)?.is_none() {
            by_user.entry(user_of(address)).or_default().push(address);
            homes.extend(index.naming(domain_of(address), Some(user_of(address))));
        }
    }
    let mut found = Vec::new();
    each_entry(rows, homes, |words, home, entry| {
        for &address in by_user.get(user_of(entry)).into_iter().flatten() {
            if address != home && may_mean(rows, entry, address)? && !means_another(rows, entry, address)? {
                found.push((address.clone(), already_named(address, words, home)));
            }
        }
        Ok(())
    })?;
    found.dedup();
    Ok(found)
}

/// The entries that a domain alias or a catch-all makes lead to somebody else.
fn in_domain(
    index: &ReferenceIndex,
    before: &dyn Read,
    domain: &str,
    command: &DirectoryCommand,
) -> Result<Vec<Note>, ReadError> {
    let (mut after, mut found) = (Overlay::new(before), Vec::new());
    directory::apply(&mut after, 0, command, &mut Outcome::default())?;
    let mirrors = domain_aliases::of(before, domain)?;
    each_entry(&after, BTreeSet::from_iter(index.naming(domain, None)), |words, home, entry| {
        let own = domain_of(entry);
        if entry.starts_with('@')
            || (own != domain && mirrors.iter().all(|mirror| mirror != own))
            || view::named_by(before, entry)?.is_some_and(|(name, _)| domain_of(&name) == own)
        {
            return Ok(());
        }
        let next = reached(&after, entry)?;
        if !next.is_empty() && next != reached(before, entry)? {
            found.push(already_named(entry, words, home));
        }
        Ok(())
    })?;
    Ok(found)
}

/// A catch-all does not take the place of a removed address.
fn reached(rows: &dyn Read, entry: &str) -> Result<Vec<view::Target>, ReadError> {
    Ok(if view::is_removed(rows, entry)? { Vec::new() } else { view::resolve(rows, entry)?.unwrap_or_default() })
}

fn already_named(address: &str, words: &str, home: &str) -> Note {
    Note::new(format!("{address} is already named by {words} {home}"), &[address, home])
}

/// Visits every address that these rows name, after the words for the row and the address or domain whose row it is.
fn each_entry(
    rows: &dyn Read,
    homes: BTreeSet<&Home>,
    mut visit: impl FnMut(&str, &str, &str) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    for home in homes {
        let entries = home.entries(rows)?;
        let words = match home {
            Home::Alias(_) if entries.len() == 1 => "the alias",
            home => words_for(home),
        };
        if let Some(name) = home.name(rows)? {
            entries.iter().try_for_each(|entry| visit(words, &name, entry))?;
        }
    }
    Ok(())
}

/// What people call a row, before its [`Home::name`].
pub fn words_for(home: &Home) -> &'static str {
    match home {
        Home::Alias(_) => "the list",
        Home::Senders(_) => "the senders of",
        Home::CatchAll(_) => "the catch-all address of",
        Home::Forward(_) => "the forwarding of",
        Home::Grants(_) => "the send-as grants of",
    }
}

/// Whether an entry keeps meaning an account or alias that the directory tries before `address`.
fn means_another(rows: &dyn Read, entry: &str, address: &str) -> Result<bool, ReadError> {
    let is_earlier = |name: &str| name != address && domain_of(name) == domain_of(entry);
    Ok(entry != address && view::named_by(rows, entry)?.is_some_and(|(name, _)| is_earlier(&name)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::replication::index::Index;
    use model::Txn;
    use model::directory::import::NewAccount;
    use model::directory::links::{LinkKind, Run};
    use model::directory::row::{Credentials, key};
    use model::directory::sync::{Batch, UserChange};
    use model::memory::MemoryTxn;

    #[test]
    fn every_command_that_gives_an_address_away_names_its_lists_without_a_scan() {
        use DirectoryCommand::{AddDomain, ImportAccounts, RenameAccount, SetAlias, SetCatchAll, SetDomainAlias};
        let at = |local: &str| format!("{local}@x.org");
        let import = |local: &str, aliases: Vec<String>| {
            let (address, credentials) = (at(local), Credentials::foreign(String::new()));
            let new =
                NewAccount { address, name: String::new(), shard: GroupId(1), credentials, admin: false, aliases };
            ImportAccounts { accounts: vec![new] }
        };
        let sync = |change: UserChange| {
            let (run, changes) = (Run { id: crate::ids::operation(1), revision: 0 }, vec![("B".to_owned(), change)]);
            DirectoryCommand::Sync(Batch { source: "hr".into(), kind: LinkKind::Password, run, changes })
        };
        let alias = |local: &str, target: &str| SetAlias { address: at(local), targets: vec![at(target)] };
        let mut rows = MemoryTxn::new();
        for command in [
            AddDomain { name: "x.org".into() },
            AddDomain { name: "y.org".into() },
            import("bob", vec![at("b")]),
            SetAlias { address: at("board"), targets: vec![at("ann"), at("b"), "bob@y.org".into()] },
        ] {
            directory::apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap();
        }
        let index = ReferenceIndex::build(&rows, 0).unwrap();
        // A scan would fail on it.
        rows.put(&key::alias("damaged@z.org"), b"");
        for (command, expected) in [
            (import("cy", vec![at("ann")]), Some("ann@x.org")),
            (alias("ann", "bob"), Some("ann@x.org")),
            (alias("b", "cy"), Some("b@x.org")),
            (RenameAccount { old: at("bob"), new: at("ann") }, Some("ann@x.org")),
            (sync(UserChange::AddAlias(at("ann"))), Some("ann@x.org")),
            (sync(UserChange::Rename { old: at("bob"), new: at("ann") }), Some("ann@x.org")),
            (SetCatchAll { domain: "x.org".into(), target: Some(at("bob")) }, Some("ann@x.org")),
            (SetDomainAlias { domain: "y.org".into(), target: Some("x.org".into()) }, Some("bob@y.org")),
            (alias("b", "bob"), None),
            (RenameAccount { old: at("bob"), new: at("b") }, None),
        ] {
            let notes = of_claims(&index, &rows, &claims::of(&command)).unwrap();
            let texts = Vec::from_iter(notes.into_iter().map(|note| note.text));
            let expected = expected.map(|address| format!("{address} is already named by the list board@x.org"));
            assert_eq!(texts, Vec::from_iter(expected), "{command:?}");
        }
    }

    #[test]
    fn a_list_is_named_for_each_form_of_a_free_address_and_for_no_other() {
        let mut rows = MemoryTxn::new();
        let targets = ["ann+news@x.org", "anna@x.org", "bob@y.org"].map(str::to_owned).to_vec();
        let list = DirectoryCommand::SetAlias { address: "board@x.org".into(), targets };
        for command in [DirectoryCommand::AddDomain { name: "x.org".into() }, list] {
            directory::apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap();
        }
        let index = ReferenceIndex::build(&rows, 0).unwrap();
        let found = in_rows(&index, &rows, &["ann@x.org", "bob@x.org"].map(str::to_owned)).unwrap();
        let texts = Vec::from_iter(found.iter().map(|(_, note)| note.text.as_str()));
        assert_eq!(texts, ["ann@x.org is already named by the list board@x.org"]);
    }
}
