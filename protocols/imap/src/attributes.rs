//! Names of system flags and of special uses, without their backslash. IMAP and Sieve share them.

use super::types::{Flags, SpecialUse};

const SYSTEM_FLAGS: [(&str, Flags); 5] = [
    ("Seen", Flags::SEEN),
    ("Answered", Flags::ANSWERED),
    ("Flagged", Flags::FLAGGED),
    ("Deleted", Flags::DELETED),
    ("Draft", Flags::DRAFT),
];

/// The system flag of this name, in any case.
pub fn system_flag(name: &str) -> Option<Flags> {
    SYSTEM_FLAGS.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, flag)| *flag)
}

/// The special use of this name, in any case.
pub fn special_use(name: &str) -> Option<SpecialUse> {
    SpecialUse::named(name)
}
