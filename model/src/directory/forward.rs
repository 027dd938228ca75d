//! Forwarding of an account's mail, which an administrator sets.

use super::row::key;
use super::{aliases, put_or_delete, refused, view};
use crate::ids::AccountId;
use crate::key::number_at;
use crate::limits::FORWARD_TARGETS_MAX;
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};
use serde::{Deserialize, Serialize};

/// Where an account's mail goes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Forward {
    /// Addresses, local or not, as an alias has them.
    pub targets: Vec<String>,
    /// Whether the account gets the mail as well.
    pub keeps_copy: bool,
}

/// The forwarding of an account.
pub fn of(from: &dyn Read, account: AccountId) -> Result<Option<Forward>, ReadError> {
    view::read(from, &key::forward(account))
}

/// All accounts whose mail is forwarded.
pub fn all(from: &dyn Read) -> Result<Vec<(AccountId, Forward)>, ReadError> {
    let rows = view::read_all(from, &key::forwards())?;
    Ok(rows.into_iter().filter_map(|(id, row)| Some((AccountId(number_at(&id, 0)?), row))).collect())
}

pub(super) fn set(txn: &mut dyn Txn, account: AccountId, forward: Option<&Forward>) -> Result<Reply, ReadError> {
    if view::account(txn, account)?.is_none() {
        return refused(Refusal::NoAccount);
    }
    let rules = aliases::TargetRules { count_max: FORWARD_TARGETS_MAX, allows_groups: false };
    if let Some(forward) = forward
        && let Some(refusal) = rules.validate(txn, &forward.targets)?
    {
        return refused(refusal);
    }
    Ok(put_or_delete(txn, &key::forward(account), forward))
}
