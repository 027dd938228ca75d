//! The command by which a login source changes its accounts. The proposer decides what changes; apply checks that
//! each change touches only what belongs to the source, and nothing that is newer than the proposer's data.

mod linked;

pub use linked::Linked;

use super::links::{self, Link, LinkKind, Run, Standing};
use super::rename::{Referrer, original_address};
use super::row::{AccountRow, Credentials};
use super::{accounts, next, refused, view, withheld};
use crate::ids::{AccountId, GroupId, UnixMillis};
use crate::limits::{LINK_ID_BYTES_MAX, SYNC_CHANGES_PER_ENTRY_MAX};
use crate::overlay::Overlay;
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Changes that are applied in order. The first refusal undoes them all.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Batch {
    /// The name of the source.
    pub source: String,
    /// Of its links.
    pub kind: LinkKind,
    /// A change of a link that is newer is refused as stale.
    pub run: Run,
    /// Each with its user's id; at most [`SYNC_CHANGES_PER_ENTRY_MAX`].
    pub changes: Vec<(String, UserChange)>,
}

/// A change of one user's account.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum UserChange {
    /// Creates and links an account without a password.
    Create {
        /// A free address in a local domain.
        address: String,
        /// Chosen by the proposer.
        shard: GroupId,
    },
    /// Links an existing account, in place of its link of this kind. A source of passwords ends its local password.
    Adopt {
        /// The account.
        account: AccountId,
        /// An operator overrides [`links::adoption_obstacle`].
        is_explicit: bool,
    },
    /// Removes the link. The account keeps all but the source's password.
    Unlink,
    /// As [`super::DirectoryCommand::RenameAccount`].
    Rename {
        /// The account's address.
        old: String,
        /// A free address, or an alias for this account alone.
        new: String,
    },
    /// As [`super::DirectoryCommand::UpdateReferrer`].
    UpdateReferrer {
        /// The row.
        referrer: Referrer,
        /// The former address.
        old: String,
    },
    /// Sets the display name.
    SetName(String),
    /// Sets [`Credentials::external`], and ends the sessions.
    SetPasswordStamp(String),
    /// Disables the account, or undoes the source's own disabling.
    SetStanding(Standing),
    /// Sets or clears the quota in bytes, unless an administrator has set another.
    SetQuota(Option<u64>),
    /// Makes a free or former address an alias.
    AddAlias(String),
    /// Removes an alias or a former address. One that an administrator has changed is left to them.
    RemoveAlias(String),
    /// Adds a membership, unless it exists.
    JoinGroup(String),
    /// Removes a membership that the source has added.
    LeaveGroup(String),
}

/// Applies a batch. Planners call it on an [`Overlay`].
pub fn apply(txn: &mut dyn Txn, now: UnixMillis, batch: &Batch) -> Result<Reply, ReadError> {
    if batch.changes.len() > SYNC_CHANGES_PER_ENTRY_MAX {
        return refused(Refusal::Limit);
    }
    let mut tentative = Overlay::new(&*txn);
    next(&mut tentative, links::REVISION_COUNTER)?;
    for (id, change) in &batch.changes {
        if let Reply::Refused(refusal) = apply_change(&mut tentative, now, batch, id, change)? {
            return refused(refusal);
        }
    }
    super::tally::update(&*txn, &mut tentative)?;
    for domain in growing_domains(&tentative, batch)? {
        if !super::caps::allows(&*txn, &tentative, &domain)? {
            return refused(Refusal::Capped);
        }
    }
    tentative.into_writes().commit(txn);
    Ok(Reply::Done)
}

/// The domains in which a batch may have added accounts or raised quotas, by the rows after it.
fn growing_domains(after: &dyn crate::txn::Read, batch: &Batch) -> Result<BTreeSet<String>, ReadError> {
    let mut domains = BTreeSet::new();
    for (id, change) in &batch.changes {
        let address = match change {
            UserChange::Create { address, .. } | UserChange::Rename { new: address, .. } => Some(address.clone()),
            UserChange::SetQuota(_) => Linked::by_id(after, batch.kind, &batch.source, id)?.map(|it| it.row.address),
            _ => None,
        };
        domains.extend(address.map(|address| super::domain_of(&address).to_owned()));
    }
    Ok(domains)
}

fn apply_change(
    txn: &mut dyn Txn,
    now: UnixMillis,
    batch: &Batch,
    id: &str,
    change: &UserChange,
) -> Result<Reply, ReadError> {
    match (Linked::by_id(txn, batch.kind, &batch.source, id)?, change) {
        (Some(linked), _) if linked.link.is_newer_than(batch.run) => refused(Refusal::Stale),
        (Some(mut linked), _) => {
            (linked.link.revision, linked.link.changed_by) = (links::revision(txn)?, batch.run.id);
            linked.change(txn, now, batch.kind, change)
        }
        (None, UserChange::Create { address, shard }) => {
            match accounts::add(txn, now, address, *shard, &Credentials::external(""), false)? {
                Reply::Account(account) => link(txn, batch, id, account),
                refusal => Ok(refusal),
            }
        }
        (None, &UserChange::Adopt { account, is_explicit }) => {
            let Some(row) = view::account(txn, account)? else { return refused(Refusal::NoAccount) };
            if !is_explicit && links::adoption_obstacle(txn, account, batch.kind, &batch.source)?.is_some() {
                return refused(Refusal::Cannot);
            }
            if withheld::bars(txn, &original_address(account, &row.address))? {
                return refused(Refusal::Stale);
            }
            if batch.kind == LinkKind::Password {
                set_stamp(txn, account, &row, "")?;
            }
            link(txn, batch, id, account)
        }
        (None, _) => refused(Refusal::Stale),
    }
}

/// What an earlier link managed passes to the new one.
fn link(txn: &mut dyn Txn, batch: &Batch, id: &str, account: AccountId) -> Result<Reply, ReadError> {
    if id.is_empty() || id.len() > LINK_ID_BYTES_MAX || batch.source.contains('\0') {
        return refused(Refusal::Invalid);
    }
    let earlier = links::remove(txn, account, batch.kind)?;
    let link = Link {
        source: batch.source.clone(),
        id: id.to_owned(),
        revision: links::revision(txn)?,
        changed_by: batch.run.id,
        standing: earlier.as_ref().map_or(Standing::Active, |link| link.standing),
        managed: earlier.map(|link| link.managed).unwrap_or_default(),
    };
    links::insert(txn, account, batch.kind, &link);
    Ok(Reply::Done)
}

fn set_stamp(txn: &mut dyn Txn, account: AccountId, row: &AccountRow, stamp: &str) -> Result<Reply, ReadError> {
    let row = AccountRow { credentials: Credentials::external(stamp), ..row.clone() };
    accounts::store_with_new_password(txn, account, &row)
}
