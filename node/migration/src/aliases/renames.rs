//! A rename of an account rewrites the targets that name it, and leaves its former address as an alias.

use super::record::State;
use std::collections::{BTreeMap, BTreeSet};

/// The address with the name that `lookup` has for it, if any. A `+detail` stays.
pub fn renamed<'a>(address: &str, lookup: impl Fn(&str) -> Option<&'a String>) -> String {
    let with_detail = || {
        let (local, domain) = address.rsplit_once('@')?;
        let (user, detail) = local.split_once('+')?;
        let (user, domain) = lookup(&format!("{user}@{domain}"))?.rsplit_once('@')?;
        Some(format!("{user}+{detail}@{domain}"))
    };
    lookup(address).cloned().or_else(with_detail).unwrap_or_else(|| address.to_owned())
}

/// The aliases that lead to one account alone, as a former address does.
#[derive(Debug)]
pub(super) struct Renames(BTreeMap<String, String>);

impl Renames {
    pub fn among(aliases: &BTreeMap<String, State>, accounts: &BTreeSet<String>) -> Renames {
        let pairs = aliases.iter().filter_map(|(address, state)| match state.targets() {
            [only] if accounts.contains(only) => Some((address.clone(), only.clone())),
            _ => None,
        });
        Renames(pairs.collect())
    }

    pub fn current(&self, address: &str) -> String {
        renamed(address, |name| self.0.get(name))
    }

    /// Whether `here` is `written`, or what renames have made of it.
    pub fn explain(&self, here: &State, written: &State) -> bool {
        let now = |to: &String| if here.targets().binary_search(to).is_ok() { to.clone() } else { self.current(to) };
        let mut followed = written.clone();
        if let State::Alias(targets) | State::Forward { targets, .. } = &mut followed {
            *targets = Vec::from_iter(targets.iter().map(now).collect::<BTreeSet<_>>());
        }
        followed == *here
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_rename_explains_another_target() {
        let alias = |targets: &str| State::Alias(targets.split(' ').map(str::to_owned).collect());
        let aliases = BTreeMap::from([("ann@a".to_owned(), alias("zoe@a"))]);
        let renames = Renames::among(&aliases, &BTreeSet::from(["zoe@a".to_owned()]));
        assert!(renames.explain(&alias("bob@a zoe+x@a"), &alias("ann+x@a bob@a")));
        assert!(renames.explain(&alias("ann@a"), &alias("ann@a")));
        assert!(!renames.explain(&alias("zoe@a"), &alias("ann@a bob@a")));
    }
}
