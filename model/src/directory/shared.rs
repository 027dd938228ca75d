//! Accounts that belong to no person: IMAP lists what others may see of them in a namespace of its own. Each has a setting of the
//! cluster, so that every node knows it.

use super::registry;
use super::view;
use crate::ids::AccountId;
use crate::txn::{Read, ReadError};

/// Whether an account belongs to no person.
///
/// # Errors
/// When the directory cannot be read.
pub fn is_shared(directory: &dyn Read, account: AccountId) -> Result<bool, ReadError> {
    Ok(view::setting(directory, &registry::SHARED_ACCOUNT.of(account))?.is_some())
}
