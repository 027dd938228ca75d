//! Trap addresses: their mail is accepted and learned as spam, and not delivered.

use crate::spam::{Learner, sample};
use mail_core::directory::normalise_address;
use model::directory::spam::{Label, Origin};
use model::directory::{domain_of, view};
use model::{Read, ReadError};
use protocols_base::address::Address;
use spam::Excerpt;

impl Learner {
    /// Whether an address is in `spam-trap` and otherwise unused. A trap takes precedence only over a catch-all.
    pub async fn is_trap(&self, address: &Address) -> bool {
        let values = self.node.settings.current();
        if !values.spam_filter || values.spam_traps.is_empty() {
            return false;
        }
        let Ok(plain) = normalise_address(&address.unquoted()) else {
            return false;
        };
        // Another node may just have given the address to an account, or taken it off the list.
        values.spam_traps.contains(&plain)
            && self.node.directory.catch_up().await
            && self.node.settings.current().spam_traps.contains(&plain)
            && self.node.directory.with_rows(|rows| is_unused(rows, &plain)).unwrap_or(false)
    }

    /// Queues a message that came to a trap.
    pub fn learn_trapped(&self, excerpt: &Excerpt) {
        self.backlog.push_trapped(sample(excerpt, None, Label::Spam, Origin::Trap, None));
    }
}

fn is_unused(rows: &dyn Read, address: &str) -> Result<bool, ReadError> {
    // These have a recipient even without an alias.
    let is_role = address.starts_with("postmaster@") || address.starts_with("abuse@");
    Ok(!is_role && view::domain(rows, domain_of(address))?.is_some() && view::named_by(rows, address)?.is_none())
}
