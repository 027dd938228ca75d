//! What the spam filter replicates: training samples, what accounts know about senders, and allow and block lists.
//!
//! These commands are frequent, so they yield no [`crate::Change`]: nothing read here may be cached by the state of the
//! directory. All rows are in table `+`, behind a second letter. The owner of a sample is its account, or 0.
//!
//! | letter | key | value |
//! |---|---|---|
//! | `t` | | [`Totals`] |
//! | `s` | sequence number | [`StoredSample`] |
//! | `m` | owner, message key | [`Learned`] |
//! | `e` | owner, label, whether explicit, sequence number | sequence number and message key, in the order of eviction |
//! | `p` | owner, label | [`Pool`] |
//! | `k` | account, bucket | marked senders, oldest first |
//! | `c` | account, bucket | correspondents, oldest first |
//! | `l` | scope, sender | [`Listing`] |

mod key;
mod lists;
mod row;
mod samples;
mod senders;
mod view;

pub use lists::{all_lists, list, listing};
pub use row::{AddressHash, Label, Learned, Listing, MessageKey, Origin, Pool, Sample, Scope, Totals};
pub use senders::{is_correspondent, marked};
pub use view::{StoredSample, all_learned, learned, pools, samples_after, totals};

use crate::directory::registry;
use crate::ids::{AccountId, UnixMillis};
use crate::reply::Reply;
use crate::txn::{ReadError, Txn, scan_prefix};
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

/// A change of the filter's rows. Those of samples answer [`Reply::Counted`] with the number stored or removed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum SpamCommand {
    /// Stores samples. Skips those of removed accounts, and those that do not [replace](Sample::replaces) an earlier one.
    Learn {
        /// At most [`crate::limits::SPAM_SAMPLES_PER_ENTRY_MAX`].
        samples: Vec<Sample>,
    },
    /// Removes samples, with the marks that they put on their senders.
    Forget {
        /// Their owner.
        account: Option<AccountId>,
        /// At most [`crate::limits::SPAM_SAMPLES_PER_ENTRY_MAX`].
        messages: Vec<MessageKey>,
    },
    /// Removes all samples and marked senders of one owner.
    ForgetOwner {
        /// `None` for the samples without an account.
        account: Option<AccountId>,
    },
    /// Records addresses that an account has written to.
    AddCorrespondents {
        /// The author.
        account: AccountId,
        /// At most [`crate::limits::CORRESPONDENTS_PER_ENTRY_MAX`].
        addresses: Vec<AddressHash>,
    },
    /// Allows or blocks a sender. Refused with `NotFound` if the scope, or the entry to remove, does not exist.
    SetListing {
        /// Whose mail it applies to.
        scope: Scope,
        /// A normalised address or domain.
        sender: String,
        /// `None` removes the entry.
        listing: Option<Listing>,
    },
}

pub(super) fn apply(txn: &mut dyn Txn, now: UnixMillis, command: &SpamCommand) -> Result<Reply, ReadError> {
    match command {
        SpamCommand::Learn { samples } => samples::learn(txn, now, samples),
        SpamCommand::Forget { account, messages } => samples::forget(txn, *account, messages),
        SpamCommand::ForgetOwner { account } => samples::forget_owner(txn, *account),
        SpamCommand::AddCorrespondents { account, addresses } => senders::add_correspondents(txn, *account, addresses),
        SpamCommand::SetListing { scope, sender, listing } => lists::set(txn, scope, sender, *listing),
    }
}

/// Writes nothing for an account without such rows, as all are before format 17.
pub(super) fn remove_account(txn: &mut dyn Txn, account: AccountId) -> Result<(), ReadError> {
    txn.delete(&super::row::key::setting(&registry::OUTGOING_HOLD.of(account)));
    samples::forget_owner(txn, Some(account))?;
    delete_prefix(txn, &key::correspondents(account).done())?;
    delete_prefix(txn, &key::listing(&Scope::Account(account), ""))
}

pub(super) fn remove_domain(txn: &mut dyn Txn, domain: &str) -> Result<(), ReadError> {
    delete_prefix(txn, &key::listing(&Scope::Domain(domain.to_owned()), ""))
}

fn delete_prefix(txn: &mut dyn Txn, prefix: &[u8]) -> Result<(), ReadError> {
    let mut keys = Vec::new();
    scan_prefix(txn, prefix, &mut |key, _| {
        keys.push(key.to_vec());
        ControlFlow::Continue(())
    })?;
    keys.iter().for_each(|key| txn.delete(key));
    Ok(())
}
