//! What names an address before it has an account, and so applies to the account that gets it.

use super::Directory;
use super::routing::{Action, Downstream, Pattern, Routing, Rule};
use mail_api::admin::Note;
use model::directory::{aliases, domain_aliases, domain_of, forward, send_as, view};
use model::{Read, ReadError};
use std::collections::BTreeMap;

/// Warnings, each with its address, for accounts that are about to be made. Blocks: it reads all aliases, domains,
/// forwardings and grants, once for all addresses.
///
/// # Errors
/// When the rows cannot be read.
pub fn inherited(directory: &Directory, addresses: &[String]) -> Result<Vec<(String, Note)>, ReadError> {
    if addresses.is_empty() {
        return Ok(Vec::new());
    }
    let (routing, mut found) = (directory.routing(), directory.with_rows(|rows| in_rows(rows, addresses))?);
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

/// Without the sub-address.
fn user_of(address: &str) -> &str {
    address.split(['+', '@']).next().unwrap_or_default()
}

fn in_rows(rows: &dyn Read, addresses: &[String]) -> Result<Vec<(String, Note)>, ReadError> {
    let mut by_user = BTreeMap::<&str, Vec<&String>>::new();
    for address in addresses {
        // An account that gives up its address takes these references along.
        if view::account_id(rows, address)?.is_none() {
            by_user.entry(user_of(address)).or_default().push(address);
        }
    }
    let mut found = Vec::new();
    let mut add = |words: &str, home: &str, entries: &[String]| {
        for entry in entries {
            for &address in by_user.get(user_of(entry)).into_iter().flatten() {
                if may_mean(rows, entry, address)? && !means_another(rows, entry, address)? {
                    let text = format!("{address} is already named by {words} {home}");
                    found.push((address.clone(), Note::new(text, &[address.as_str(), home])));
                }
            }
        }
        Ok::<_, ReadError>(())
    };
    for (alias, row) in view::aliases(rows)? {
        add(if row.targets.len() == 1 { "the alias" } else { "the list" }, &alias, &row.targets)?;
        add("the senders of", &alias, &Vec::from_iter(aliases::senders(rows, &alias)?.unwrap_or_default().listed))?;
    }
    for (domain, row) in view::domains(rows)? {
        add("the catch-all address of", &domain, row.catch_all.as_slice())?;
    }
    for (owner, forward) in forward::all(rows)? {
        if let Some(row) = view::account(rows, owner)? {
            add("the forwarding of", &row.address, &forward.targets)?;
        }
    }
    for (holder, grants) in send_as::by_account(rows)? {
        if let Some(row) = view::account(rows, holder)? {
            add("the send-as grants of", &row.address, &Vec::from_iter(grants))?;
        }
    }
    found.dedup();
    Ok(found)
}

/// Whether an entry keeps meaning an account or alias that the directory tries before `address`.
fn means_another(rows: &dyn Read, entry: &str, address: &str) -> Result<bool, ReadError> {
    let is_earlier = |name: &str| name != address && domain_of(name) == domain_of(entry);
    Ok(entry != address && view::named_by(rows, entry)?.is_some_and(|(name, _)| is_earlier(&name)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::Outcome;
    use model::directory::{self, DirectoryCommand};
    use model::memory::MemoryTxn;

    #[test]
    fn a_list_is_named_for_each_form_of_a_free_address_and_for_no_other() {
        let mut rows = MemoryTxn::new();
        let targets = ["ann+news@x.org", "anna@x.org", "bob@y.org"].map(str::to_owned).to_vec();
        let list = DirectoryCommand::SetAlias { address: "board@x.org".into(), targets };
        for command in [DirectoryCommand::AddDomain { name: "x.org".into() }, list] {
            directory::apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap();
        }
        let found = in_rows(&rows, &["ann@x.org", "bob@x.org"].map(str::to_owned)).unwrap();
        let texts = Vec::from_iter(found.iter().map(|(_, note)| note.text.as_str()));
        assert_eq!(texts, ["ann@x.org is already named by the list board@x.org"]);
    }
}
