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
