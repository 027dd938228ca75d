//! Limits on what the recipients of one message expand to. A message is queued by one entry, so that all members of a
//! list get it or none; these limits make sure, before the message is sent, that the entry fits. Pure.

use super::Resolved;
use crate::limits::queue::{ENVELOPE_BYTES_MAX, EXPANDED_RECIPIENTS_MAX};
use model::directory::view::Target;
use model::limits::ALIAS_TARGETS_MAX;
use protocols_smtp::EnhancedCode;
use std::collections::HashSet;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

/// A problem of list expansion (RFC 3463 section 3.3). 5.5.3 would make clients try another transaction.
pub const LIST_TOO_LARGE: EnhancedCode = EnhancedCode::new(5, 2, 4);
/// The most that a queue recipient takes besides its two addresses: lengths, flags and `rfc822;`.
const RECIPIENT_OVERHEAD_BYTES: usize = 19;

/// The limit that is exceeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FanoutLimit {
    /// By the members of one list.
    #[error("limit: {ALIAS_TARGETS_MAX} members, with those of nested lists")]
    List,
    /// By the members of all lists together.
    #[error("limit: {EXPANDED_RECIPIENTS_MAX} per message, with the members of lists")]
    Message,
    /// By the length of their addresses.
    #[error("limit: {ENVELOPE_BYTES_MAX} bytes of addresses per message, with the members of lists")]
    Bytes,
}

/// What the recipients of a message have expanded to so far.
#[derive(Debug, Default)]
pub struct Fanout {
    targets: usize,
    bytes: usize,
    /// Hashes of the outside targets: one that is a member of several lists is queued once.
    seen: HashSet<u64>,
}

impl Fanout {
    /// Whether a message to this list alone can be queued. `original_bytes` is the length of the list's address.
    ///
    /// # Errors
    /// The limit that it exceeds.
    pub fn check_list(targets: &[Target], original_bytes: usize) -> Result<(), FanoutLimit> {
        Fanout::default().check_targets(targets, original_bytes)
    }

    /// Counts a recipient if there is room for it.
    ///
    /// # Errors
    /// The limit that it would exceed.
    pub fn try_add(&mut self, to: &Resolved) -> Result<(), FanoutLimit> {
        self.check(to).map(|()| self.add(to))
    }

    /// Whether there is room for another recipient.
    ///
    /// # Errors
    /// The limit that it would exceed.
    pub fn check(&self, to: &Resolved) -> Result<(), FanoutLimit> {
        self.check_targets(&to.targets, original_bytes(to))
    }

    /// Counts a recipient.
    pub fn add(&mut self, to: &Resolved) {
        self.targets += to.targets.len();
        self.bytes += self.added_bytes(&to.targets, original_bytes(to));
        self.seen.extend(to.targets.iter().filter(|target| matches!(target, Target::Outside(_))).map(hash));
    }

    fn check_targets(&self, targets: &[Target], original_bytes: usize) -> Result<(), FanoutLimit> {
        if targets.len() > ALIAS_TARGETS_MAX {
            Err(FanoutLimit::List)
        } else if self.targets + targets.len() > EXPANDED_RECIPIENTS_MAX {
            Err(FanoutLimit::Message)
        } else if self.bytes + self.added_bytes(targets, original_bytes) > ENVELOPE_BYTES_MAX {
            Err(FanoutLimit::Bytes)
        } else {
            Ok(())
        }
    }

    fn added_bytes(&self, targets: &[Target], original_bytes: usize) -> usize {
        let added = targets.iter().filter(|target| !self.seen.contains(&hash(target))).map(parts);
        let overhead = original_bytes + RECIPIENT_OVERHEAD_BYTES;
        added.map(|(address, folder)| address.len() + folder.len() + overhead).sum()
    }
}

/// Each member is queued with the address that the sender wrote to (RFC 3461 section 5.2.7.1).
fn original_bytes(to: &Resolved) -> usize {
    let asked = to.recipient.address.to_string();
    let Some(original) = &to.recipient.original else { return asked.len() };
    // Beside another address in ORCPT, the row has that of RCPT too.
    let is_both = original.address != asked;
    let given = original.address_type.len().saturating_sub("rfc822".len()) + original.address.len();
    given + if is_both { asked.len() + 1 } else { 0 }
}

fn parts(target: &Target) -> (&str, &str) {
    match target {
        Target::Account { address, folder, .. } | Target::Waiting { address, folder } => {
            (address, folder.as_deref().unwrap_or_default())
        }
        Target::Outside(address) => (address, ""),
    }
}

fn hash(target: &Target) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(parts(target))
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocols_base::address::Address;
    use protocols_smtp::Recipient;

    fn list(members: usize, domain: &str) -> Resolved {
        let targets = (0..members).map(|number| Target::Outside(format!("member{number:05}@{domain}"))).collect();
        Resolved::new(Recipient::new(Address::parse("all@example.org").unwrap()), targets)
    }

    #[test]
    fn an_outside_member_of_two_lists_takes_room_in_the_entry_once() {
        let mut fanout = Fanout::default();
        assert_eq!(fanout.try_add(&list(20_001, "example.net")), Err(FanoutLimit::List));
        assert_eq!(fanout.try_add(&list(20_000, "example.net")), Ok(()));
        assert_eq!(fanout.try_add(&list(20_000, "example.com")), Err(FanoutLimit::Bytes));
        assert_eq!(fanout.try_add(&list(20_000, "example.net")), Ok(()));
        assert_eq!(fanout.try_add(&list(1, "example.net")), Err(FanoutLimit::Message));
    }
}
