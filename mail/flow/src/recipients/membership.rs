//! Decides whether an account may send as an address because it gets that address's mail.
//!
//! Getting mail is little proof: a list has members in other tenants, and an announcement list has members who may not
//! even write to it. A send-as grant is independent of all this.

use super::policy::unreadable;
use super::{Policy, Sender, admits};
use mail_core::directory::normalise_address;
use model::directory::{aliases, domain_of, groups, tenants, view};
use model::{AccountId, Read, ReadError};
use protocols_base::address::Address;
use protocols_smtp::Reply;

impl Policy<'_> {
    /// The lists as which an account may send without a grant, sorted. Blocks.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn lists_to_send_as(&self, account: AccountId) -> Result<Vec<String>, ReadError> {
        let mut lists = Vec::new();
        for (name, _) in self.directory.with_rows(view::aliases)? {
            let Some(Ok(address)) = name.rsplit_once('@').map(|(local, domain)| Address::from_parts(local, domain))
            else {
                continue;
            };
            let is_usable = || Ok(self.sends_as_recipient(account, &address)? && self.is_list(&address, &name)?);
            if is_usable().map_err(|reply: Reply| ReadError(reply.to_string()))? {
                lists.push(name);
            }
        }
        Ok(lists)
    }

    pub(super) fn sends_as_recipient(&self, account: AccountId, address: &Address) -> Result<bool, Reply> {
        if !self.owns(account, address)? {
            return Ok(false);
        }
        // Only an account or alias of an early release can have such a name.
        let plain = normalise_address(&address.unquoted()).unwrap_or_else(|_| address.unquoted());
        let is_inside =
            || self.read(|rows| Ok(tenants::of_account(rows, account)? == tenants::of(rows, domain_of(&plain))?));

        let Some((name, _)) = self.read(|rows| view::named_by(rows, &plain))? else {
            // A catch-all, whose target may be a list.
            return Ok(is_inside()? && (!self.is_group(address)? || self.may_write(account, address, &plain)?));
        };
        if self.read(|rows| view::alias(rows, &name))?.is_none() {
            return Ok(true);
        }
        Ok(is_inside()?
            && self.read(|rows| aliases::lends_address(rows, &name))?
            && (!self.is_list(address, &name)? || self.may_write(account, address, &name)?))
    }

    /// One person's alias is none, even if it takes mail only from certain others.
    fn is_list(&self, address: &Address, name: &str) -> Result<bool, Reply> {
        let targets = self.read(|rows| view::alias(rows, name))?.map(|alias| alias.targets).unwrap_or_default();
        Ok(targets.iter().any(|target| groups::of_target(target).is_some()) || self.is_group(address)?)
    }

    /// Whether RCPT would accept the address from this account, which is a member of the list `name`.
    fn may_write(&self, account: AccountId, address: &Address, name: &str) -> Result<bool, Reply> {
        let sender = Sender { account: Some(account), address: None, is_trusted: false };
        // `admits` would expand the list again to find the member.
        let admits_members = self.read(|rows| aliases::senders(rows, name))?.is_some_and(|senders| senders.members);
        if !admits_members && !self.read(|rows| admits(rows, name, sender))? {
            return Ok(false);
        }

        let parts = (address.local_part(), address.domain());
        let Ok(expansion) = self.expand(parts.0, parts.1)? else { return Ok(true) };
        for inner in expansion.restricted.iter().filter(|list| *list != name) {
            if !self.read(|rows| admits(rows, inner, sender))? {
                return Ok(false);
            }
        }
        match self.open_to(sender, parts, expansion, &mut Vec::new()) {
            Err(reply) if reply.is_permanent() => Ok(false),
            open => open.map(|_| true),
        }
    }

    fn read<T>(&self, read: impl FnOnce(&dyn Read) -> Result<T, ReadError>) -> Result<T, Reply> {
        self.directory.with_rows(read).map_err(|error| unreadable(&error))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_core::directory::{Directory, DirectorySource};
    use model::directory::DirectoryCommand::{self, *};
    use model::directory::aliases::Senders;
    use model::directory::recovery::FORMAT_COUNTER;
    use model::directory::registry;
    use model::directory::row::{Credentials, key};
    use model::memory::MemoryTxn;
    use model::{GroupId, Outcome, Txn};

    const PEOPLE: [&str; 3] = ["ada@firm.test", "gil@firm.test", "info@bakery.test"];

    struct Rows(MemoryTxn);

    impl DirectorySource for Rows {
        fn rows(&self) -> Result<Box<dyn Read + '_>, ReadError> {
            Ok(Box::new(self.0.clone()))
        }
    }

    fn alias(address: &str, targets: &[&str]) -> DirectoryCommand {
        SetAlias { address: address.into(), targets: targets.iter().map(|&target| target.into()).collect() }
    }

    fn only_from(address: &str, sender: &str) -> DirectoryCommand {
        let senders = Some(Senders { listed: [sender.to_owned()].into(), ..Senders::default() });
        RestrictAlias { address: address.into(), senders }
    }

    fn site(changes: Vec<DirectoryCommand>) -> Directory {
        let mut commands = Vec::from(["firm.test", "bakery.test"].map(|name| AddDomain { name: name.into() }));
        commands.push(SetSetting { name: registry::TENANT.of("bakery.test"), value: Some("bakery".to_owned().into()) });
        for address in PEOPLE {
            let credentials = Credentials::foreign(String::new());
            commands.push(AddAccount { address: address.into(), shard: GroupId(1), credentials, admin: false });
        }
        commands.push(alias("all@firm.test", &PEOPLE));

        let mut rows = MemoryTxn::new();
        rows.put(&key::counter(FORMAT_COUNTER), &u64::from(model::FORMAT).to_be_bytes());
        for command in commands.into_iter().chain(changes) {
            let reply = model::directory::apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap();
            assert!(!matches!(reply, model::Reply::Refused(_)), "{command:?}");
        }
        Directory::new(Rows(rows))
    }

    /// For each of [`PEOPLE`].
    fn may_send(directory: &Directory, address: &str) -> [bool; 3] {
        let policy = Policy { directory, hostname: "mail.firm.test", now: 2 };
        [1, 2, 3].map(|id| policy.may_send_as(AccountId(id), address).unwrap())
    }

    #[test]
    fn mail_from_another_tenant_gives_no_right_but_a_grant_does() {
        let directory = site(vec![
            alias("cake@firm.test", &[PEOPLE[2]]),
            alias("order@firm.test", &[PEOPLE[2]]),
            SetCatchAll { domain: "firm.test".into(), target: Some(PEOPLE[2].into()) },
            SendAs { account: AccountId(3), add: vec!["order@firm.test".into()], remove: Vec::new() },
        ]);
        assert_eq!(may_send(&directory, "all@firm.test"), [true, true, false]);
        assert_eq!(may_send(&directory, "cake@firm.test"), [false; 3]);
        assert_eq!(may_send(&directory, "unknown@firm.test"), [false; 3]);
        assert_eq!(may_send(&directory, "order@firm.test"), [false, false, true]);
    }

    #[test]
    fn only_those_who_may_write_to_a_list_send_as_it() {
        let directory = site(vec![
            only_from("all@firm.test", PEOPLE[0]),
            alias("everyone@firm.test", &["all@firm.test"]),
            alias("outer@firm.test", &["all@firm.test"]),
            only_from("outer@firm.test", PEOPLE[0]),
            SetCatchAll { domain: "firm.test".into(), target: Some("all@firm.test".into()) },
            alias("private@firm.test", &[PEOPLE[1]]),
            only_from("private@firm.test", "@partner.test"),
        ]);
        for list in ["all", "All+news", "everyone", "outer", "unknown"] {
            assert_eq!(may_send(&directory, &format!("{list}@firm.test")), [true, false, false], "{list}");
        }
        assert_eq!(may_send(&directory, "private@firm.test"), [false, true, false]);

        let policy = Policy { directory: &directory, hostname: "mail.firm.test", now: 2 };
        let lists = [1, 2].map(|id| policy.lists_to_send_as(AccountId(id)).unwrap().join(" "));
        assert_eq!(lists, ["all@firm.test everyone@firm.test outer@firm.test", ""]);
    }

    #[test]
    fn the_switch_follows_a_copy_and_ends_with_its_alias() {
        let mut changes = vec![
            aliases::lend_address("all@firm.test", false),
            alias("all@firm.test", &PEOPLE[..2]),
            CopyAlias { old: "all@firm.test".into(), new: "staff@firm.test".into() },
        ];
        assert_eq!(may_send(&site(changes.clone()), "all+news@firm.test"), [false; 3]);

        changes.extend([RemoveAlias { address: "all@firm.test".into() }, alias("all@firm.test", &PEOPLE)]);
        let directory = site(changes);
        assert_eq!(may_send(&directory, "staff@firm.test"), [false; 3]);
        assert_eq!(may_send(&directory, "all@firm.test"), [true, true, false]);
    }
}
