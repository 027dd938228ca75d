//! Defers a recipient that leads only to addresses that a login source withholds: see [`Target::Waiting`].

use model::directory::view::Target;
use protocols_smtp::{EnhancedCode, Reply};

/// Defers a withheld recipient. That may last for days, so nothing else should wait for it.
pub const WITHHELD: EnhancedCode = EnhancedCode::new(4, 2, 1);

/// While nobody can have the message, its sender keeps it.
pub(super) fn check_ready(targets: &[Target]) -> Result<(), Reply> {
    if targets.iter().all(Target::is_waiting) {
        return Err(Reply::new(450, WITHHELD, "This mailbox is not ready, try again later"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recipients::{Policy, Sender, lists, machine};
    use mail_core::directory::{Directory, DirectorySource};
    use model::directory::DirectoryCommand::*;
    use model::directory::aliases::Senders;
    use model::directory::forward::Forward;
    use model::directory::recovery::FORMAT_COUNTER;
    use model::directory::registry;
    use model::directory::row::{Credentials, key};
    use model::memory::MemoryTxn;
    use model::{AccountId, GroupId, Outcome, Read, ReadError, Txn};
    use protocols_base::address::Address;
    use protocols_smtp::Recipient;

    struct Rows(MemoryTxn);

    impl DirectorySource for Rows {
        fn rows(&self) -> Result<Box<dyn Read + '_>, ReadError> {
            Ok(Box::new(self.0.clone()))
        }
    }

    fn at(local: &str) -> String {
        format!("{local}@x.org")
    }

    #[test]
    fn the_former_holder_neither_gets_nor_sends_the_mail_of_a_withheld_address() {
        let add = |local: &str| {
            let credentials = Credentials::foreign(String::new());
            AddAccount { address: at(local), shard: GroupId(1), credentials, admin: local == "bob" }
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
            alias("sales", &["ann"]),
            alias("orders", &["sales"]),
            alias("postmaster", &["ann"]),
            alias("all", &["sales", "bob"]),
            alias("club", &["sales"]),
            RestrictAlias { address: at("club"), senders: Some(Senders { members: true, ..Senders::default() }) },
            add("eve"),
            alias("gone", &["ann"]),
            RemoveAlias { address: at("gone") },
            alias("old", &["gone"]),
            SetForward {
                account: AccountId(2),
                forward: Some(Forward { targets: vec![at("sales")], keeps_copy: false }),
            },
            SendAs { account: AccountId(2), add: vec![at("sales")], remove: Vec::new() },
        ] {
            let reply = model::directory::apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap();
            assert!(!matches!(reply, model::Reply::Refused(_)), "{command:?}");
        }
        let source = br#"{"name": "hr", "domains": ["x.org"], "options": {"pam": {}}}"#;
        rows.put(&key::setting(&registry::AUTH_SOURCE.of("hr")), source);
        for address in ["sales@x.org", "postmaster@x.org", "gone@x.org"] {
            rows.put(&key::setting(&registry::AUTH_WITHHELD.of(address)), b"hr 1 alias");
        }
        rows.put(&key::setting(&registry::AUTH_WITHHELD.of("eve@x.org")), b"hr 3");
        let directory = Directory::new(Rows(rows));
        let policy = Policy { directory: &directory, hostname: "mail.x.org", now: 2 };
        let address = |local: &str| Address::parse(&at(local)).unwrap();
        let received = |local: &str| {
            policy.resolve_recipient(Sender::NOBODY, &Recipient::new(address(local))).map(|found| found.targets)
        };
        for local in ["sales", "sales+x", "orders", "gone", "old", "eve"] {
            assert_eq!(received(local).unwrap_err().enhanced(), Some(WITHHELD), "{local}");
            let report = machine::report_recipient(policy, Some(&address(local))).unwrap();
            assert!(matches!(report.targets[..], [Target::Waiting { .. }]), "{local}");
            let copy = directory.with_rows(|rows| directory.routing().archive_targets(rows, &at(local))).unwrap();
            assert!(matches!(copy.unwrap()[..], [Target::Waiting { .. }]), "{local}");
        }
        let mailbox = |id, local: &str| Target::Account { account: AccountId(id), address: at(local), folder: None };
        let bob_and_sales = [mailbox(2, "bob"), Target::Waiting { address: at("sales"), folder: None }];
        for local in ["all", "bob", "abuse"] {
            assert_eq!(received(local).unwrap(), bob_and_sales, "{local}");
            assert_eq!(policy.targets_of_own_mail(&address(local)).unwrap(), bob_and_sales, "{local}");
        }
        assert_eq!(policy.targets_of_own_mail(&address("eve")).unwrap(), [mailbox(3, "eve")]);
        let may_send = |account, local: &str| policy.may_send_as(AccountId(account), &at(local)).unwrap();
        assert_eq!([may_send(1, "ann"), may_send(1, "sales"), may_send(2, "sales")], [true, false, false]);
        assert_eq!([may_send(1, "orders"), may_send(1, "all"), may_send(2, "all")], [false, false, true]);
        let ann = Sender { account: Some(AccountId(1)), ..Sender::NOBODY };
        assert!(!directory.with_rows(|rows| lists::admits(rows, &at("club"), ann)).unwrap());
    }
}
