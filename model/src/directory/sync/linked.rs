//! Changes of an account that is linked already.

use super::{UserChange, set_stamp};
use crate::directory::links::{self, Link, LinkKind, Standing};
use crate::directory::quota::{Quota, Scope};
use crate::directory::registry;
use crate::directory::row::{AccountRow, key};
use crate::directory::{access, aliases, groups, refused, rename, settings, view};
use crate::ids::{AccountId, UnixMillis};
use crate::limits::{ALIASES_PER_LINK_MAX, GROUPS_PER_LINK_MAX};
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};

/// An account with one of its links.
#[derive(Clone, Debug)]
pub struct Linked {
    /// Its id.
    pub account: AccountId,
    /// Its row.
    pub row: AccountRow,
    /// The link.
    pub link: Link,
}

impl Linked {
    /// `None` unless the account has a link of this kind.
    pub fn of(from: &dyn Read, account: AccountId, kind: LinkKind) -> Result<Option<Linked>, ReadError> {
        let Some(link) = links::of(from, account, kind)? else { return Ok(None) };
        Ok(view::account(from, account)?.map(|row| Linked { account, row, link }))
    }

    /// The account of a user.
    pub fn by_id(from: &dyn Read, kind: LinkKind, source: &str, id: &str) -> Result<Option<Linked>, ReadError> {
        links::account(from, kind, source, id)?.map_or(Ok(None), |account| Linked::of(from, account, kind))
    }

    /// Whether an alias is from the source or from a rename, and still leads to this account alone.
    pub fn owns_alias(&self, from: &dyn Read, alias: &str) -> Result<bool, ReadError> {
        let is_managed =
            self.link.managed.aliases.contains(alias) || rename::former_owner(from, alias)? == Some(self.account);
        Ok(is_managed && view::alias(from, alias)?.is_some_and(|row| row.targets == [self.row.address.as_str()]))
    }

    /// May have written before it refuses.
    pub(super) fn change(
        mut self,
        txn: &mut dyn Txn,
        now: UnixMillis,
        kind: LinkKind,
        change: &UserChange,
    ) -> Result<Reply, ReadError> {
        use UserChange::*;
        let reply = match change {
            Create { .. } | Adopt { .. } => return refused(Refusal::Stale),
            Unlink => return self.unlink(txn, kind),
            Rename { old, .. } if *old != self.row.address => return refused(Refusal::Stale),
            Rename { old, new } => {
                self.link.managed.aliases.remove(new);
                rename::set_address(txn, now, old, new)?
            }
            UpdateReferrer { referrer, old } => rename::update_referrer(txn, referrer, old)?,
            SetName(name) => rename::set_display_name(txn, self.account, name)?,
            SetPasswordStamp(stamp) => set_stamp(txn, self.account, &self.row, stamp)?,
            SetStanding(standing) => self.set_standing(txn, *standing),
            SetQuota(bytes) => self.set_quota(txn, *bytes)?,
            AddAlias(alias) => self.add_alias(txn, now, alias)?,
            RemoveAlias(alias) => self.remove_alias(txn, now, alias)?,
            JoinGroup(group) => self.join(txn, group)?,
            LeaveGroup(group) => self.leave(txn, group),
        };
        if self.link.managed.aliases.len() > ALIASES_PER_LINK_MAX
            || self.link.managed.groups.len() > GROUPS_PER_LINK_MAX
        {
            return refused(Refusal::Limit);
        }
        links::update(txn, self.account, kind, &self.link);
        Ok(reply)
    }

    fn unlink(&self, txn: &mut dyn Txn, kind: LinkKind) -> Result<Reply, ReadError> {
        links::unlink(txn, self.account, kind)?;
        match kind {
            LinkKind::Password => set_stamp(txn, self.account, &self.row, ""),
            LinkKind::OpenId => access::remove_sessions(txn, self.account).map(|()| Reply::Done),
        }
    }

    fn set_standing(&mut self, txn: &mut dyn Txn, standing: Standing) -> Reply {
        if self.row.enabled || self.link.managed.disabling {
            self.row.enabled = standing == Standing::Active;
            self.link.managed.disabling = !self.row.enabled;
            txn.put(&key::account(self.account), &self.row.encode());
        }
        self.link.standing = standing;
        Reply::Done
    }

    fn set_quota(&mut self, txn: &mut dyn Txn, bytes: Option<u64>) -> Result<Reply, ReadError> {
        let text = |bytes: u64| Quota { bytes: Some(bytes), messages: None }.to_string();
        let (own, default) = (Scope::Account(self.account).setting(), Scope::Default.setting());
        let earlier = std::mem::replace(&mut self.link.managed.quota_bytes, bytes).map(text);
        if view::setting(txn, &own)?.is_some_and(|current| Some(current) != earlier) {
            return Ok(Reply::Done);
        }
        // No quota counts without a default.
        if bytes.is_some() && view::setting(txn, &default)?.is_none() {
            settings::set(txn, &default, Some(&Quota::default().to_string().into()));
        }
        Ok(settings::set(txn, &own, bytes.map(|bytes| text(bytes).into()).as_ref()))
    }

    fn add_alias(&mut self, txn: &mut dyn Txn, now: UnixMillis, alias: &str) -> Result<Reply, ReadError> {
        if view::alias(txn, alias)?.is_some() && !self.owns_alias(txn, alias)? {
            return refused(Refusal::Exists);
        }
        self.link.managed.aliases.insert(alias.to_owned());
        aliases::set(txn, now, alias, std::slice::from_ref(&self.row.address))
    }

    fn remove_alias(&mut self, txn: &mut dyn Txn, now: UnixMillis, alias: &str) -> Result<Reply, ReadError> {
        if self.owns_alias(txn, alias)? {
            aliases::remove(txn, now, alias)?;
        }
        self.link.managed.aliases.remove(alias);
        Ok(Reply::Done)
    }

    fn join(&mut self, txn: &mut dyn Txn, group: &str) -> Result<Reply, ReadError> {
        if groups::name(group).as_deref() != Some(group) {
            return refused(Refusal::Invalid);
        }
        let membership = key::setting(&registry::groups_of(self.account).of(group));
        if txn.get(&membership)?.is_none() {
            txn.put(&membership, b"yes");
            self.link.managed.groups.insert(group.to_owned());
        }
        Ok(Reply::Done)
    }

    fn leave(&mut self, txn: &mut dyn Txn, group: &str) -> Reply {
        if self.link.managed.groups.remove(group) {
            txn.delete(&key::setting(&registry::groups_of(self.account).of(group)));
        }
        Reply::Done
    }
}
