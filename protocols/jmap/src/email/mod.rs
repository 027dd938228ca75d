//! Emails (RFC 8621 section 4).

mod attached;
pub mod attachment_match;
pub mod body;
pub mod copy;
pub mod create;
pub mod delivered_to;
mod delivery_report;
pub mod facts;
mod fetched;
pub mod filter;
pub mod get;
pub mod header;
pub mod header_write;
pub mod import;
pub mod index;
pub mod invitation;
mod new_part;
pub mod parse;
mod protection;
pub mod query;
pub mod set;
pub mod snippet;
pub mod sort;
mod update;

use super::error::MethodError;
use super::store::Store;
use model::mailbox::index::AccountIndex;
use model::mailbox::lookup;

/// The states of an account's types.
pub fn index_of(store: &dyn Store) -> Result<AccountIndex, MethodError> {
    let index = lookup::index(store.rows(), store.account())?;
    index.ok_or_else(|| MethodError::new("serverUnavailable", "the account is being prepared, try again in a moment"))
}
