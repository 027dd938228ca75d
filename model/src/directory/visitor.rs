//! What the walk of [`super::view::trace`] reports.
//!
//! `route explain` must say why mail to `sales@example.org` ends where it does, and the spam filter must know which
//! accounts forward it on the way. With walks of their own they would drift from delivery, so both watch delivery's.

use super::forward::Forward;
use super::masks::Mask;
use crate::ids::AccountId;
use crate::txn::ReadError;

/// What the walk finds at an address.
pub enum Hop<'a> {
    /// It stands for a group, whose members come next.
    Group,
    /// Its domain is an alias of `main`.
    DomainAlias {
        main: &'a str,
    },
    /// A route takes it, in this form.
    Routed {
        form: &'a str,
    },
    /// It names nothing, and has the form of a mask.
    Reserved,
    /// It names nothing, and its domain's catch-all takes it.
    CatchAll {
        target: &'a str,
    },
    /// It names nothing, and there is no catch-all.
    Unknown,
    Mask(&'a Mask),
    Alias {
        name: &'a str,
        targets: &'a [String],
    },
    Forwarding {
        account: AccountId,
        name: &'a str,
        forward: &'a Forward,
    },
    /// The mail stays in this account's mailbox.
    Mailbox(AccountId),
}

/// Whether the walk goes on behind a [`Hop::Group`] or a [`Hop::Forwarding`]. It follows all others in any case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    Follow,
    Stop,
}

/// Watches a walk, which goes depth first and may meet an address more than once.
pub trait Visitor {
    /// `depth` is 0 for the first address, and grows by one with each alias, group, catch-all and forwarding.
    fn hop(&mut self, address: &str, depth: usize, hop: Hop<'_>) -> Result<Next, ReadError>;
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::directory::import::NewAccount;
    use crate::directory::row::Credentials;
    use crate::directory::view::{self, Routes};
    use crate::directory::{self, DirectoryCommand};
    use crate::memory::MemoryTxn;
    use crate::{GroupId, Outcome};

    struct NoRoutes;

    impl Routes for NoRoutes {
        fn diverts(&self, _: &str, _: bool) -> bool {
            false
        }
    }

    struct Recorder {
        at_forwarding: Next,
        hops: Vec<String>,
    }

    impl Visitor for Recorder {
        fn hop(&mut self, address: &str, depth: usize, hop: Hop<'_>) -> Result<Next, ReadError> {
            let kind = match hop {
                Hop::Alias { .. } => "alias",
                Hop::Forwarding { .. } => "forwarding",
                Hop::Mailbox(_) => "mailbox",
                _ => "other",
            };
            self.hops.push(format!("{depth} {kind} {address}"));
            Ok(self.at_forwarding)
        }
    }

    fn hops(at_forwarding: Next) -> Vec<String> {
        let mut rows = MemoryTxn::new();
        let account = |address: &str| NewAccount {
            address: address.to_owned(),
            name: String::new(),
            shard: GroupId(1),
            credentials: Credentials::foreign(String::new()),
            admin: false,
            aliases: Vec::new(),
        };
        for command in [
            DirectoryCommand::AddDomain { name: "x.org".into() },
            DirectoryCommand::ImportAccounts { accounts: vec![account("ann@x.org"), account("bob@x.org")] },
            DirectoryCommand::SetAlias { address: "sales@x.org".into(), targets: vec!["ann@x.org".into()] },
        ] {
            directory::apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap();
        }
        let account = view::account_id(&rows, "ann@x.org").unwrap().unwrap();
        let forward = Some(Forward { targets: vec!["bob@x.org".into()], keeps_copy: false });
        directory::apply(&mut rows, 1, &DirectoryCommand::SetForward { account, forward }, &mut Outcome::default())
            .unwrap();

        let mut recorder = Recorder { at_forwarding, hops: Vec::new() };
        view::trace(&rows, "sales@x.org", &NoRoutes, &mut recorder).unwrap();
        recorder.hops
    }

    #[test]
    fn a_visitor_sees_each_hop_and_can_keep_mail_from_being_forwarded() {
        assert_eq!(hops(Next::Follow), ["0 alias sales@x.org", "1 forwarding ann@x.org", "2 mailbox bob@x.org"]);
        assert_eq!(hops(Next::Stop), ["0 alias sales@x.org", "1 forwarding ann@x.org", "1 mailbox ann@x.org"]);
    }
}
