//! Who else may use a mailbox: its access control list (RFC 4314) is an object of the owner's account, by the mailbox's
//! id. For each owner another object, of the other user's account, says that there is something to look for. Replicas
//! do not check rights: sessions do.

use super::journal::Kind;
use super::object;
use crate::codec;
use crate::directory::groups::NEIGHBOURS;
use crate::ids::{AccountId, FolderId};
use crate::txn::{Read, ReadError};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::{BitAnd, BitOr, Not};

/// Standard rights (RFC 4314 section 2.1), as bits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rights(pub u16);

impl Rights {
    /// None.
    pub const NONE: Rights = Rights(0);
    /// `l`: the mailbox is listed.
    pub const LOOKUP: Rights = Rights(1);
    /// `r`: SELECT, STATUS.
    pub const READ: Rights = Rights(1 << 1);
    /// `s`: `\Seen`.
    pub const SEEN: Rights = Rights(1 << 2);
    /// `w`: all flags but `\Seen` and `\Deleted`.
    pub const WRITE: Rights = Rights(1 << 3);
    /// `i`: APPEND, and COPY into it.
    pub const INSERT: Rights = Rights(1 << 4);
    /// `p`: kept, but nothing depends on it.
    pub const POST: Rights = Rights(1 << 5);
    /// `k`: CREATE below it.
    pub const CREATE: Rights = Rights(1 << 6);
    /// `x`: DELETE, RENAME.
    pub const DELETE: Rights = Rights(1 << 7);
    /// `t`: `\Deleted`.
    pub const DELETE_MESSAGES: Rights = Rights(1 << 8);
    /// `e`: EXPUNGE.
    pub const EXPUNGE: Rights = Rights(1 << 9);
    /// `a`: SETACL.
    pub const ADMINISTER: Rights = Rights(1 << 10);
    /// What an owner has.
    pub const ALL: Rights = Rights((1 << 11) - 1);

    /// Whether these rights allow no change, not even of `\Seen`.
    pub const fn is_read_only(self) -> bool {
        Rights::LOOKUP.with(Rights::READ).contains(self)
    }

    /// Whether all rights of `other` are there.
    pub const fn contains(self, other: Rights) -> bool {
        self.0 & other.0 == other.0
    }

    /// Whether any right of `other` is there.
    pub const fn intersects(self, other: Rights) -> bool {
        self.0 & other.0 != 0
    }

    /// These and those.
    pub const fn with(self, other: Rights) -> Rights {
        Rights(self.0 | other.0)
    }
}

impl BitOr for Rights {
    type Output = Rights;

    fn bitor(self, other: Rights) -> Rights {
        self.with(other)
    }
}

impl BitAnd for Rights {
    type Output = Rights;

    fn bitand(self, other: Rights) -> Rights {
        Rights(self.0 & other.0)
    }
}

impl Not for Rights {
    type Output = Rights;

    fn not(self) -> Rights {
        Rights(!self.0 & Rights::ALL.0)
    }
}

/// Whom an entry is about.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Grantee {
    /// Every account with which the owner may share. From format 21 on, new rights go to [`Grantee::neighbours`].
    Anyone,
    /// One account.
    Account(AccountId),
    /// The members of a group ([`crate::directory::groups`]).
    Group(String),
}

impl Grantee {
    /// The group [`NEIGHBOURS`].
    pub fn neighbours() -> Grantee {
        Grantee::Group(NEIGHBOURS.to_owned())
    }

    /// Whether users know it as `anyone`.
    pub fn is_anyone(&self) -> bool {
        *self == Grantee::Anyone || matches!(self, Grantee::Group(name) if name == NEIGHBOURS)
    }

    /// As users know it.
    #[must_use]
    pub fn shown(&self) -> Grantee {
        if self.is_anyone() { Grantee::Anyone } else { self.clone() }
    }
}

/// Rights of a grantee.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grant {
    /// What the grantee may do.
    pub allowed: Rights,
    /// What it may not do, whatever other entries allow (RFC 4314 section 2, identifiers with `-`).
    pub denied: Rights,
}

/// An access control list. The owner is not in it: owners have all rights.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Acl(pub BTreeMap<Grantee, Grant>);

impl Acl {
    /// The rights of an account that is not the owner, by the groups that it is in.
    pub fn rights_of(&self, user: AccountId, groups: &BTreeSet<String>) -> Rights {
        let is_meant = |grantee: &Grantee| match grantee {
            Grantee::Anyone => true,
            Grantee::Account(account) => *account == user,
            Grantee::Group(group) => groups.contains(group),
        };
        let grants = self.0.iter().filter(|(grantee, _)| is_meant(grantee));
        let (allowed, denied) = grants.fold((Rights::NONE, Rights::NONE), |(allowed, denied), (_, grant)| {
            (allowed | grant.allowed, denied | grant.denied)
        });
        allowed & !denied
    }

    /// Whether an account may be able to read by this list and not by `other`, which is of another history. A group may
    /// have had any members there. Who administers can grant itself the right to read.
    pub fn may_add_readers_to(&self, other: &Acl) -> bool {
        let (reading, no_groups) = (Rights::READ | Rights::ADMINISTER, BTreeSet::new());
        let is_group = |grantee: &Grantee| matches!(grantee, Grantee::Group(_));
        if self.0.iter().any(|(grantee, grant)| is_group(grantee) && grant.allowed.intersects(reading)) {
            return true;
        }
        let may_be_denied = other.0.iter().any(|(grantee, it)| is_group(grantee) && it.denied.contains(Rights::READ));
        let unnamed = AccountId(u64::MAX);
        self.accounts().chain(other.accounts()).chain([unnamed]).any(|user| {
            self.rights_of(user, &no_groups).intersects(reading)
                && (may_be_denied || !other.rights_of(user, &no_groups).contains(Rights::READ))
        })
    }

    /// The accounts that it names.
    pub fn accounts(&self) -> impl Iterator<Item = AccountId> {
        self.0.keys().filter_map(|grantee| match grantee {
            Grantee::Account(account) => Some(*account),
            Grantee::Anyone | Grantee::Group(_) => None,
        })
    }

    /// Replaces what an entry says; one that says nothing is removed.
    pub fn set(&mut self, grantee: Grantee, grant: Grant) {
        if grant == Grant::default() {
            self.0.remove(&grantee);
        } else {
            self.0.insert(grantee, grant);
        }
    }

    /// The list as users know it, with one entry for `anyone`.
    #[must_use]
    pub fn shown(mut self) -> Acl {
        if let Some(near) = self.0.remove(&Grantee::neighbours()) {
            let anyone = self.0.entry(Grantee::Anyone).or_default();
            anyone.allowed = anyone.allowed | near.allowed;
        }
        self
    }

    /// Replaces the [`Self::shown`] entry for `anyone`. Other domains keep the rights that they had, and gain none.
    pub fn set_anyone(&mut self, Grant { allowed, denied }: Grant) {
        let kept = self.0.get(&Grantee::Anyone).map_or(Rights::NONE, |old| old.allowed & allowed);
        self.set(Grantee::Anyone, Grant { allowed: kept, denied });
        self.set(Grantee::neighbours(), Grant { allowed: allowed & !kept, denied: Rights::NONE });
    }

    /// Whether it names a group with members of its own, so that these count for the rights of an account.
    pub fn names_groups(&self) -> bool {
        self.0.keys().any(|grantee| matches!(grantee, Grantee::Group(_)) && !grantee.is_anyone())
    }

    /// Whether a grantee is allowed anything.
    pub fn allows(&self, grantee: &Grantee) -> bool {
        self.0.get(grantee).is_some_and(|grant| grant.allowed != Rights::NONE)
    }
}

/// The access control list of a mailbox; without one nobody but the owner has rights.
pub fn acl(from: &dyn Read, account: AccountId, folder: FolderId) -> Result<Acl, ReadError> {
    let row = object::object(from, account, Kind::ACL, &folder.0.to_be_bytes())?;
    row.map_or(Ok(Acl::default()), |row| codec::decode(&row.value))
}

/// All access control lists of an account; some may be of mailboxes that are gone.
pub fn acls(from: &dyn Read, account: AccountId) -> Result<Vec<(FolderId, Acl)>, ReadError> {
    let rows = object::objects(from, account, Kind::ACL, None, usize::MAX)?;
    let folder = |id: Vec<u8>| id.first_chunk().map(|bytes| FolderId(u64::from_be_bytes(*bytes)));
    rows.into_iter()
        .filter_map(|(id, row)| Some((folder(id)?, row)))
        .map(|(folder, row)| Ok((folder, codec::decode(&row.value)?)))
        .collect()
}

/// Whether any list of an account allows a grantee anything. It reads growing windows from `near` and from the start,
/// so that granting or revoking rights folder by folder, in either direction, reads few lists each time.
pub fn is_shared_with(
    from: &dyn Read,
    account: AccountId,
    grantee: &Grantee,
    near: FolderId,
) -> Result<bool, ReadError> {
    let before_near = near.0.saturating_sub(1).to_be_bytes();
    let mut count = 2;
    loop {
        for after in [Some(before_near.as_slice()), None] {
            let rows = object::objects(from, account, Kind::ACL, after, count)?;
            for (_, row) in &rows {
                if codec::decode::<Acl>(&row.value)?.allows(grantee) {
                    return Ok(true);
                }
            }
            if after.is_none() && rows.len() < count {
                return Ok(false);
            }
        }
        count *= 4;
    }
}

/// Owners of whom an account has been given rights, `count` at most. They may have taken them back.
pub fn owners(from: &dyn Read, account: AccountId, count: usize) -> Result<Vec<AccountId>, ReadError> {
    let rows = object::objects(from, account, Kind::SHARED_BY, None, count)?;
    Ok(rows.into_iter().filter_map(|(id, _)| id.first_chunk().map(|id| AccountId(u64::from_be_bytes(*id)))).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    const BOB: AccountId = AccountId(2);

    fn allowed(rights: Rights) -> Grant {
        Grant { allowed: rights, denied: Rights::NONE }
    }

    #[test]
    fn rights_add_up_but_for_those_denied() {
        let (mut acl, sales) = (Acl::default(), BTreeSet::from(["sales".to_owned()]));
        let rights = |acl: &Acl, user| acl.rights_of(user, &BTreeSet::new());
        assert_eq!(rights(&acl, BOB), Rights::NONE);
        acl.set(Grantee::Anyone, allowed(Rights::LOOKUP | Rights::READ));
        acl.set(Grantee::Account(BOB), Grant { allowed: Rights::INSERT, denied: Rights::READ });
        assert_eq!(rights(&acl, BOB), Rights::LOOKUP | Rights::INSERT);
        assert_eq!(rights(&acl, AccountId(3)), Rights::LOOKUP | Rights::READ);
        assert!(!acl.names_groups());
        acl.set(Grantee::Group("sales".into()), Grant { allowed: Rights::SEEN, denied: Rights::INSERT });
        assert!(acl.names_groups());
        assert_eq!(acl.rights_of(BOB, &sales), Rights::LOOKUP | Rights::SEEN);
        assert_eq!(rights(&acl, BOB), Rights::LOOKUP | Rights::INSERT);
        acl.set(Grantee::Anyone, Grant::default());
        assert!(!acl.allows(&Grantee::Anyone) && acl.allows(&Grantee::Account(BOB)));
        assert_eq!(rights(&acl, AccountId(3)), Rights::NONE);
    }

    #[test]
    fn other_domains_keep_what_anyone_had_and_gain_nothing() {
        let (read, insert) = (Rights::LOOKUP | Rights::READ, Rights::INSERT);
        let near = BTreeSet::from([NEIGHBOURS.to_owned()]);
        let rights = |acl: &Acl| (acl.rights_of(BOB, &near), acl.rights_of(BOB, &BTreeSet::new()));

        let mut acl = Acl([(Grantee::Anyone, allowed(read))].into());
        acl.set_anyone(allowed(read | insert));
        assert_eq!(rights(&acl), (read | insert, read));
        assert_eq!(acl.clone().shown(), Acl([(Grantee::Anyone, allowed(read | insert))].into()));
        assert!(!acl.names_groups());

        acl.set_anyone(Grant::default());
        assert_eq!(acl, Acl::default());
        acl.set_anyone(allowed(read));
        assert_eq!(rights(&acl), (read, Rights::NONE));

        acl.set(Grantee::Account(BOB), allowed(insert));
        acl.set_anyone(Grant { allowed: read, denied: insert });
        assert_eq!(rights(&acl), (read, Rights::NONE), "a denial holds for everybody");
    }

    #[test]
    fn only_certain_readers_of_another_history_are_not_new() {
        let (read, deny) = (allowed(Rights::READ), Grant { allowed: Rights::NONE, denied: Rights::READ });
        let list = |grantee, grant| Acl([(grantee, grant)].into());
        let all_but = |grantee| Acl([(Grantee::Anyone, read), (grantee, deny)].into());
        let (bob, sales) = (|| Grantee::Account(BOB), || Grantee::Group("sales".into()));
        for (own, other, adds) in [
            (Acl::default(), list(bob(), read), false),
            (list(bob(), allowed(Rights::ALL)), list(bob(), read), false),
            (list(bob(), read), list(Grantee::Anyone, read), false),
            (list(bob(), allowed(Rights::INSERT)), Acl::default(), false),
            (list(bob(), allowed(Rights::ADMINISTER)), Acl::default(), true),
            (list(Grantee::Anyone, read), list(bob(), read), true),
            (list(Grantee::Anyone, read), all_but(bob()), true),
            (list(bob(), read), all_but(sales()), true),
            (list(sales(), read), list(sales(), read), true),
        ] {
            assert_eq!(own.may_add_readers_to(&other), adds, "{own:?}, {other:?}");
        }
    }

    #[test]
    fn the_encoding_stays() {
        let mut acl = Acl::default();
        acl.set(Grantee::Anyone, allowed(Rights::LOOKUP));
        acl.set(Grantee::Account(BOB), Grant { allowed: Rights::ALL, denied: Rights::SEEN });
        acl.set(Grantee::Group("x".into()), allowed(Rights::READ));
        let bytes = codec::encode(&acl);
        assert_eq!(bytes, [1, 3, 0, 1, 0, 1, 2, 251, 255, 7, 4, 2, 1, 120, 2, 0]);
        assert_eq!(codec::decode::<Acl>(&bytes).unwrap(), acl);
    }
}
