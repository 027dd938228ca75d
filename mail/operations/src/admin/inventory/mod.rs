//! Lists what hangs on an account or a domain, by the tables of [`model::directory::inventory`].

mod account;
mod domain;

pub(super) use account::{describe, named};
pub(super) use domain::outliving as outliving_domain;

use super::Admin;
use mail_api::admin::Note;
use mail_api::execute;

execute! { admin: Admin;
    AccountInventory { address, references_only } => account::show(admin, &address, references_only).await,
    DomainShow { name } => domain::show(admin, &name).await,
}

/// A phrase that names no address.
fn phrase(is_so: bool, text: &str) -> Vec<Note> {
    Vec::from_iter(is_so.then(|| Note::new(text, &[])))
}

/// Nothing for none.
fn counted(count: u64, one: &str, many: &str) -> Vec<Note> {
    phrase(count > 0, &mail_core::units::count(count, one, many))
}
