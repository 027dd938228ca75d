//! Decides which addresses stand for one account. Stricter than [`Policy::may_send_as`], which also admits the
//! account's lists and whole domains: those are not where a reply should come from.

use super::Policy;
use crate::limits::OWN_ADDRESSES_LISTED_MAX;
use mail_core::directory::{Resolution, normalise_address};
use model::directory::view::{self, Target};
use model::directory::{masks, send_as};
use model::{AccountId, ReadError};
use protocols_base::address::Address;
use protocols_jmap::{AddressKind, OwnAddress};
use std::collections::BTreeSet;

impl Policy<'_> {
    /// The account's `address`, its aliases and its granted addresses, then those of `candidates` that are its own or
    /// somebody else's mask. Each comes once. Blocks.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn own_addresses(
        &self,
        account: AccountId,
        address: &str,
        candidates: &[String],
    ) -> Result<Vec<OwnAddress>, ReadError> {
        let named = self.directory.own_addresses(address, OWN_ADDRESSES_LISTED_MAX)?;
        let grants = self.directory.with_rows(|rows| send_as::grants(rows, account))?;
        let (mut list, mut seen) = (Vec::new(), BTreeSet::new());
        for email in named.iter().chain(&grants).chain(candidates) {
            if seen.insert(email.to_ascii_lowercase())
                && let Some(kind) = self.kind_of(account, email)?
                && (kind != AddressKind::ForeignMask || candidates.iter().any(|it| it.eq_ignore_ascii_case(email)))
            {
                let may_send = kind != AddressKind::ForeignMask
                    && self.may_send_as(account, email).map_err(|reply| ReadError(reply.to_string()))?;
                list.push(OwnAddress { email: email.clone(), kind, may_send });
            }
        }
        Ok(list)
    }

    /// Why an address, as it is written, is the account's; `None` if it is neither that nor a mask.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn kind_of(&self, account: AccountId, written: &str) -> Result<Option<AddressKind>, ReadError> {
        let Ok(address) = Address::parse(written) else { return Ok(None) };
        let unquoted = address.unquoted();
        let Ok(plain) = normalise_address(&unquoted) else { return Ok(None) };
        // Also a deleted one: its mail must not be answered from the real address.
        if let Some(mask) = self.directory.with_rows(|rows| masks::named_by(rows, &plain))? {
            let holder = self.directory.with_rows(|rows| mask.holder(rows))?;
            let is_own = holder.is_some_and(|(holder, _)| holder == account);
            return Ok(Some(if is_own { AddressKind::Masked } else { AddressKind::ForeignMask }));
        }
        // This node may not have learned of it yet.
        if self.directory.with_rows(|rows| masks::may_be_mask(rows, &plain))? {
            return Ok(Some(AddressKind::Masked));
        }
        if self.leads_only_to(account, &unquoted)? {
            let kind = self.directory.with_rows(|rows| {
                Ok(match view::named_by(rows, &plain)? {
                    None => AddressKind::CatchAll,
                    Some((_, Some(_))) => AddressKind::Subaddress,
                    Some(_) if view::account_id(rows, &plain)?.is_some() => AddressKind::Account,
                    Some(_) => AddressKind::Alias,
                })
            })?;
            // In a split domain, an address that names nothing here is a colleague's on the other server.
            if kind != AddressKind::CatchAll || self.directory.downstream(written)?.is_none() {
                return Ok(Some(kind));
            }
        }
        let grants = self.directory.with_rows(|rows| send_as::grants(rows, account))?;
        let is_granted = grants.contains(&plain) || grants.contains(&view::split_subaddress(&plain).0);
        Ok(is_granted.then_some(AddressKind::Granted))
    }

    fn leads_only_to(&self, account: AccountId, address: &str) -> Result<bool, ReadError> {
        let Resolution::Targets(targets) = self.directory.resolve(address)? else { return Ok(false) };
        Ok(targets.iter().all(|target| matches!(target, Target::Account { account: other, .. } if *other == account)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_core::directory::{Directory, DirectorySource};
    use model::directory::DirectoryCommand::*;
    use model::directory::recovery::FORMAT_COUNTER;
    use model::directory::row::{Credentials, key};
    use model::memory::MemoryTxn;
    use model::{GroupId, Outcome, Read, Txn};

    struct Rows(MemoryTxn);

    impl DirectorySource for Rows {
        fn rows(&self) -> Result<Box<dyn Read + '_>, ReadError> {
            Ok(Box::new(self.0.clone()))
        }
    }

    fn at(local: &str) -> String {
        format!("{local}@x.org")
    }

    fn site() -> MemoryTxn {
        let add = |local: &str| {
            let credentials = Credentials::foreign(String::new());
            AddAccount { address: at(local), shard: GroupId(1), credentials, admin: false }
        };
        let alias = |local: &str, targets: &[&str]| SetAlias {
            address: at(local),
            targets: targets.iter().map(|target| at(target)).collect(),
        };
        let mut rows = MemoryTxn::new();
        rows.put(&key::counter(FORMAT_COUNTER), &u64::from(model::FORMAT).to_be_bytes());
        for command in [
            AddDomain { name: "x.org".into() },
            add("ann"),
            add("bob"),
            alias("shop", &["ann"]),
            alias("all", &["ann", "bob"]),
            alias("sales", &["ann", "bob"]),
            SetCatchAll { domain: "x.org".into(), target: Some(at("ann")) },
            SendAs { account: AccountId(1), add: vec![at("sales"), "@x.org".into()], remove: Vec::new() },
        ] {
            run(&mut rows, &command);
        }
        rows
    }

    fn run(rows: &mut MemoryTxn, command: &model::directory::DirectoryCommand) {
        let reply = model::directory::apply(rows, 1, command, &mut Outcome::default()).unwrap();
        assert!(!matches!(reply, model::Reply::Refused(_)), "{command:?}");
    }

    #[test]
    fn a_wide_grant_covers_no_mask_in_any_spelling() {
        let (mut rows, ann, bob) = (site(), AccountId(1), AccountId(2));
        let mask =
            masks::Mask { address: at("a2b3c4d5e6f7"), creator: bob, state: masks::State::Enabled, created_at: 1 };
        for command in [
            masks::store(&rows, bob, &mask, &masks::Note::default()).unwrap(),
            AddDomain { name: "y.org".into() },
            SetDomainAlias { domain: "y.org".into(), target: Some("x.org".into()) },
            SendAs { account: ann, add: vec![send_as::ANY.into()], remove: Vec::new() },
        ] {
            run(&mut rows, &command);
        }
        let directory = Directory::new(Rows(rows));
        let policy = Policy { directory: &directory, hostname: "mail.x.org", now: 2 };
        for form in ["a2b3c4d5e6f7@x.org", "A2b3c4d5e6f7+a@x.org", "a2b3c4d5e6f7@y.org", "\u{ff41}2b3c4d5e6f7@x.org"] {
            assert_eq!([ann, bob].map(|account| policy.may_send_as(account, form).unwrap()), [false, true], "{form}");
            assert_eq!([ann, bob].map(|account| policy.may_relay_mask(account, form).unwrap()), [true, false]);
        }
        assert!(!policy.may_send_as(ann, &at("z2b3c4d5e6f7")).unwrap(), "this node may lack a new mask");
        assert!(policy.may_send_as(ann, &at("bob")).unwrap());
    }

    #[test]
    fn a_catch_all_a_list_and_a_grant_for_a_domain_claim_nobody_elses_address() {
        let directory = Directory::new(Rows(site()));
        let policy = Policy { directory: &directory, hostname: "mail.x.org", now: 2 };
        let mut candidates = ["SHOP", "ann+Tax", "shop+a", "typo", "bob", "bob+a", "all", "sales+a"].map(at).to_vec();
        candidates.extend(["ann@y.org".to_owned(), "no address".to_owned()]);
        let found = policy.own_addresses(AccountId(1), &at("ann"), &candidates).unwrap();
        let expected = [
            ("ann", AddressKind::Account),
            ("shop", AddressKind::Alias),
            ("sales", AddressKind::Granted),
            ("ann+Tax", AddressKind::Subaddress),
            ("shop+a", AddressKind::Subaddress),
            ("typo", AddressKind::CatchAll),
            ("sales+a", AddressKind::Granted),
        ];
        assert_eq!(found, expected.map(|(local, kind)| OwnAddress { email: at(local), kind, may_send: true }));
        assert_eq!(policy.kind_of(AccountId(2), &at("a2b3c4d5e6f7")).unwrap(), Some(AddressKind::Masked));
    }
}
