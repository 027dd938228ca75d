//! The addresses that name one account and nobody else.

use super::Directory;
use model::directory::{domain_aliases, domain_of, view};
use model::{Read, ReadError};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The directory's aliases in the reverse direction.
#[derive(Default)]
pub(super) struct Aliases {
    /// Those with a single target, by that target without its sub-address.
    by_target: BTreeMap<String, Vec<String>>,
    /// Domain aliases, by their main domain.
    by_domain: BTreeMap<String, Vec<String>>,
}

impl Aliases {
    fn read(rows: &dyn Read) -> Result<Aliases, ReadError> {
        let mut found = Aliases::default();
        for (alias, row) in view::aliases(rows)? {
            if let [target] = row.targets.as_slice()
                && let Some((name, _)) = view::named_by(rows, target)?
            {
                found.by_target.entry(name).or_default().push(alias);
            }
        }
        for (domain, _) in view::domains(rows)? {
            if let Some(main) = domain_aliases::target(rows, &domain)? {
                found.by_domain.entry(main).or_default().push(domain);
            }
        }
        Ok(found)
    }

    fn of(&self, rows: &dyn Read, address: &str, count: usize) -> Result<Vec<String>, ReadError> {
        // Each alias has one target and the account has none, so this walks a tree.
        let (mut all, mut next) = (vec![address.to_owned()], 0);
        while let Some(name) = all.get(next).filter(|_| all.len() < count).cloned() {
            all.extend(self.by_target.get(&name).into_iter().flatten().cloned());
            next += 1;
        }
        all.truncate(count);
        for name in all.clone() {
            let domain = domain_of(&name);
            for mirror in self.by_domain.get(domain).into_iter().flatten() {
                let mirrored = format!("{}{mirror}", name.strip_suffix(domain).unwrap_or_default());
                if all.len() < count && view::named_by(rows, &mirrored)?.is_some_and(|(named, _)| named == name) {
                    all.push(mirrored);
                }
            }
        }
        Ok(all)
    }
}

impl Directory {
    /// An account's `address`, the aliases that lead only there, and all of these in domain aliases: `count` at most.
    /// Blocks, because the first call after a change of the directory reads all aliases.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn own_addresses(&self, address: &str, count: usize) -> Result<Vec<String>, ReadError> {
        let aliases = self.shared.aliases.get(self.state(), "", || self.with_rows(Aliases::read).map(Arc::new))?;
        self.with_rows(|rows| aliases.of(rows, address, count))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::row::Credentials;
    use model::directory::{DirectoryCommand, apply};
    use model::memory::MemoryTxn;
    use model::{GroupId, Outcome};

    #[test]
    fn lists_and_names_that_others_have_in_a_domain_alias_are_not_own() {
        let account = |address: &str| DirectoryCommand::AddAccount {
            address: address.into(),
            shard: GroupId(1),
            credentials: Credentials::foreign(String::new()),
            admin: false,
        };
        let alias = |address: &str, targets: &[&str]| DirectoryCommand::SetAlias {
            address: address.into(),
            targets: targets.iter().map(|target| (*target).to_owned()).collect(),
        };
        let mut rows = MemoryTxn::new();
        for command in [
            DirectoryCommand::AddDomain { name: "x.org".into() },
            DirectoryCommand::AddDomain { name: "y.org".into() },
            DirectoryCommand::SetDomainAlias { domain: "y.org".into(), target: Some("x.org".into()) },
            account("ann@x.org"),
            account("bob@x.org"),
            alias("a@x.org", &["ann+short@x.org"]),
            alias("boss@x.org", &["a@x.org"]),
            alias("boss@y.org", &["bob@x.org"]),
            alias("all@x.org", &["ann@x.org", "bob@x.org"]),
        ] {
            apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap();
        }
        let own = |count| Aliases::read(&rows).unwrap().of(&rows, "ann@x.org", count).unwrap();
        assert_eq!(own(10), ["ann@x.org", "a@x.org", "boss@x.org", "ann@y.org", "a@y.org"]);
        assert_eq!(own(2), ["ann@x.org", "a@x.org"]);
    }
}
