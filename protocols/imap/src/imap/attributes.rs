//! Names of system flags and of special uses, without their backslash. IMAP and Sieve share them.

use super::types::{Flags, SpecialUse};

const SYSTEM_FLAGS: [(&str, Flags); 5] = [
    ("Seen", Flags::SEEN),
    ("Answered", Flags::ANSWERED),
    ("Flagged", Flags::FLAGGED),
    ("Deleted", Flags::DELETED),
    ("Draft", Flags::DRAFT),
];

/// Those of RFC 6154 section 2 that mailboxes can have: `All` and `Flagged` would be virtual mailboxes.
const SPECIAL_USES: [(&str, SpecialUse); 5] = [
    ("Archive", SpecialUse::Archive),
    ("Drafts", SpecialUse::Drafts),
    ("Junk", SpecialUse::Junk),
    ("Sent", SpecialUse::Sent),
    ("Trash", SpecialUse::Trash),
];

/// The system flag of this name, in any case.
pub fn system_flag(name: &str) -> Option<Flags> {
    find(&SYSTEM_FLAGS, name)
}

/// The special use of this name, in any case.
pub fn special_use(name: &str) -> Option<SpecialUse> {
    find(&SPECIAL_USES, name)
}

fn find<T: Copy>(known: &[(&str, T)], name: &str) -> Option<T> {
    known.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, value)| *value)
}
