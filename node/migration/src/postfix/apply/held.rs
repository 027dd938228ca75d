//! What must wait, because it would hand mail of the old host to somebody else here.

use super::super::change::Change;
use super::super::plan::Step;
use super::Node;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
pub(super) struct Held {
    /// [`Change::key`] of the steps that wait.
    keys: BTreeSet<String>,
    /// The domain that each domain alias stands for, here or in the plan.
    mains: BTreeMap<String, String>,
    /// The domains of the accounts and aliases that this run could not make.
    incomplete: BTreeSet<String>,
}

impl Held {
    /// Holds the steps that name one of the `addresses`, also through other aliases.
    fn add(&mut self, steps: &[Step], mut addresses: BTreeSet<String>, is_alias_here: impl Fn(&str) -> bool) {
        for step in steps {
            if let Change::DomainAlias { domain, target } = &step.change {
                self.mains.insert(domain.clone(), target.clone());
            }
        }
        let mut known = 0;
        while known < addresses.len() {
            known = addresses.len();
            for step in steps {
                if step.change.named().iter().any(|target| is_among(target, &addresses, &self.mains)) {
                    self.keys.insert(step.change.key());
                    if let Change::Alias { address, .. } = &step.change {
                        addresses.insert(address.clone());
                    }
                }
            }
        }
        // A domain alias would give the mail of an alias that waits to the same name in the other domain.
        let waiting = steps.iter().filter_map(|step| match &step.change {
            Change::Alias { address, .. } if self.has(&step.change) && !is_alias_here(address) => domain_of(address),
            _ => None,
        });
        let waiting: BTreeSet<&str> = waiting.collect();
        for step in steps {
            if matches!(&step.change, Change::DomainAlias { domain, .. } if waiting.contains(domain.as_str())) {
                self.keys.insert(step.change.key());
            }
        }
    }

    pub fn has(&self, change: &Change) -> bool {
        self.keys.contains(&change.key())
    }

    /// Whether a catch-all of this domain would get mail for an address that could not be made. A domain alias has the
    /// addresses of its main domain, and falls back on that domain's catch-all.
    pub fn lacks_address_at(&self, domain: &str) -> bool {
        let is_alias_of = |alias: &str, main: &str| self.mains.get(alias).is_some_and(|it| it == main);
        self.incomplete.iter().any(|it| it == domain || is_alias_of(it, domain) || is_alias_of(domain, it))
    }
}

impl Node {
    pub(super) fn hold(&self, steps: &[Step]) -> Held {
        // As after `account rename`, while the former address is still an alias.
        let is_alias =
            |it: &str| self.aliases.contains_key(it) && !self.accounts.contains(it) && !self.removed.contains(it);
        let is_taken = |it: &str| self.refused.contains_key(it) || is_alias(it) || self.renames.is_taken(it);
        let mains = self.domains.iter().filter_map(|it| Some((it.name.clone(), it.alias_of.clone()?))).collect();
        let mut held = Held { mains, ..Held::default() };
        let taken = self.owners.keys().filter(|it| is_taken(it)).cloned().collect();
        held.add(steps, taken, |address| self.aliases.contains_key(address));
        held
    }

    /// For a change that waits, or that the node has refused.
    pub(super) fn note_failed(&mut self, change: &Change) {
        let address = match change {
            Change::Alias { address, .. } => address,
            Change::Account(item) => &item.address,
            _ => return,
        };
        if !self.aliases.contains_key(address) && !self.accounts.contains(address) {
            self.held.incomplete.extend(domain_of(address).map(str::to_owned));
        }
    }
}

fn domain_of(address: &str) -> Option<&str> {
    address.rsplit_once('@').map(|(_, domain)| domain)
}

/// Also with a `+detail`, or at an alias of the domain.
fn is_among(target: &str, addresses: &BTreeSet<String>, mains: &BTreeMap<String, String>) -> bool {
    let Some((local, domain)) = target.rsplit_once('@') else { return false };
    let user = local.split_once('+').map_or(local, |(user, _)| user);
    let is_at = |domain: &str| [local, user].iter().any(|name| addresses.contains(&format!("{name}@{domain}")));
    is_at(domain) || mains.get(domain).map(String::as_str).is_some_and(is_at)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn alias(address: &str, target: &str) -> Change {
        Change::Alias { address: address.to_owned(), targets: vec![target.to_owned()] }
    }

    fn domain_alias(domain: &str) -> Change {
        Change::DomainAlias { domain: domain.to_owned(), target: "a.test".to_owned() }
    }

    fn held(changes: Vec<Change>) -> Held {
        let step = |change| Step { place: String::new(), change, remark: String::new() };
        let steps: Vec<Step> = changes.into_iter().map(step).collect();
        let mut held = Held::default();
        held.add(&steps, BTreeSet::from(["ann@a.test".to_owned()]), |address| address == "here@c.test");
        held
    }

    #[test]
    fn what_would_reach_a_refused_account_or_bypass_a_waiting_alias_waits() {
        let held = held(vec![
            domain_alias("b.test"),
            domain_alias("c.test"),
            alias("all@b.test", "sales@a.test"),
            alias("sales@a.test", "ann+sales@c.test"),
            alias("here@c.test", "ann@a.test"),
            alias("help@a.test", "bob@a.test"),
            Change::CatchAll { domain: "d.test".to_owned(), target: "all@b.test".to_owned() },
            Change::Setting { name: "route", item: "archive:*=ann@a.test".to_owned() },
        ]);
        let keys = Vec::from_iter(held.keys.iter().map(String::as_str));
        let (last, others) = keys.split_last().unwrap();
        let expected =
            ["alias all@b.test", "alias here@c.test", "alias sales@a.test", "catch-all d.test", "domain-alias b.test"];
        assert_eq!(others, expected);
        assert!(last.starts_with("setting route"), "{last}");
    }

    #[test]
    fn an_archive_rule_of_one_direction_waits_too() {
        for item in ["archive-from:*=ann+sent@a.test", "archive-to:*=ann@a.test"] {
            let rule = || Change::Setting { name: "route", item: item.to_owned() };
            assert!(held(vec![rule()]).has(&rule()), "{item}");
        }
    }

    #[test]
    fn a_missing_address_concerns_the_catch_alls_on_both_sides_of_a_domain_alias() {
        let mut held = held(vec![domain_alias("b.test"), domain_alias("c.test")]);
        for (incomplete, expected) in [("a.test", [true, true, true, false]), ("b.test", [true, true, false, false])] {
            held.incomplete = BTreeSet::from([incomplete.to_owned()]);
            assert_eq!(["a.test", "b.test", "c.test", "d.test"].map(|it| held.lacks_address_at(it)), expected);
        }
    }
}
