//! Whether an account has a rule that asks for the mail of a sender. Blocks on what it reads.

use super::decision::Filters;
use super::owner::Owner;
use crate::recipients::LocalTarget;
use model::mailbox::row::SpecialUse;
use model::mailbox::view::folder_by_name;
use model::{MessageId, Read, ReadError, UnixMillis};
use protocols_base::mime::ReadAt;
use protocols_sieve::{Action, Author, run_for_author};
use protocols_smtp::Mail;
use spam::rules::{owned_domain, with_parents};
use std::io;

impl Filters {
    /// Whether the account's own script, given the message as good mail, has a rule for the authenticated address
    /// `sender` that acts, and then keeps or forwards the message. Changes nothing.
    ///
    /// # Errors
    /// When the message or a row cannot be read.
    pub fn has_rule_for(
        &self,
        rows: &dyn Read,
        message: (MessageId, &Mail),
        source: (&mut dyn ReadAt, u64),
        (target, sender): (&LocalTarget, &str),
        now: UnixMillis,
    ) -> io::Result<bool> {
        let own = self.compiled.active(rows, target.account).map_err(io::Error::other)?;
        let Some(script) = own.as_ref().and_then(|own| own.script.as_ref().ok()) else { return Ok(false) };
        let (mut owner, occasion) = self.surroundings(rows, message, target, now);
        let tried = run_for_author(script, &occasion, source, &mut owner, author(sender))?;
        tried.map_or(Ok(false), |outcome| is_wanted(&owner, &outcome.actions)).map_err(io::Error::other)
    }
}

fn author(address: &str) -> Author {
    let (local_part, domain) = address.rsplit_once('@').unwrap_or_default();
    let ascii = idna::domain_to_ascii(domain).unwrap_or_default();
    let owned_bytes = owned_domain(&ascii).len();
    let names = with_parents(&ascii).filter(|name| !name.is_empty() && name.len() >= owned_bytes);
    let domains = names.flat_map(|name| [name.to_owned(), idna::domain_to_unicode(name).0]).collect();
    Author { local_part: local_part.to_lowercase(), domains }
}

/// A rule that discards mail, or files it in Junk or Trash, also names its sender.
fn is_wanted(owner: &Owner<'_>, actions: &[Action]) -> Result<bool, ReadError> {
    for action in actions {
        let Action::Store(store) = action else { continue };
        let name = owner.folder(&store.mailbox)?.unwrap_or_else(|| store.mailbox.name.clone());
        let role = folder_by_name(owner.rows, owner.account, &name)?.and_then(|folder| folder.row.special_use);
        if matches!(role.or_else(|| SpecialUse::named(&name)), Some(SpecialUse::Junk | SpecialUse::Trash)) {
            return Ok(false);
        }
    }
    Ok(actions.iter().any(|action| matches!(action, Action::Store(_) | Action::Redirect(_))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_public_suffix_is_no_domain_of_the_author() {
        let domains = author("joe@news.b\u{fc}cher.co.uk").domains;
        let has = |name: &str| domains.iter().any(|own| own == name);
        assert!(has("b\u{fc}cher.co.uk") && has("news.xn--bcher-kva.co.uk") && !has("co.uk"), "{domains:?}");
    }
}
