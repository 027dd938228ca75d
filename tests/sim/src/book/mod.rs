//! What clients know for sure: which messages were tried, which were acknowledged, and the highest marks of folders they
//! have seen. A time-out is neither: unknown (I8).

mod accounts;
mod dav;
mod imap;
mod jmap;
mod messages;

pub use accounts::History;
pub use dav::Replica;
pub use messages::Number;

use dav::Dav;
use imap::{Sets, ToldFlags, ToldMarks, Vanishing};
use jmap::{Emails, Submissions};
use messages::{Filed, Letters, Marks};
use model::{AccountId, BodyHash, GroupId};
use std::collections::{BTreeMap, BTreeSet};

/// See the module.
#[derive(Default)]
pub struct Book {
    /// Messages by account and body; each body is tried for one account by one client only.
    pub mail: BTreeMap<(AccountId, BodyHash), Mail>,
    /// UIDs and marks that were seen.
    pub marks: Marks,
    /// Letters that were given to sessions.
    pub letters: Letters,
    /// Marks that sessions told.
    pub told_marks: ToldMarks,
    /// Whether clients speak JMAP.
    pub has_jmap: bool,
    /// Whether clients speak CalDAV and CardDAV.
    pub has_dav: bool,
    /// Whether clients make masked addresses.
    pub has_masks: bool,
    /// Whether a client asks for reminders.
    pub has_reminders: bool,
    /// What they know.
    pub dav: Dav,
    /// Flags that sessions told.
    pub told_flags: ToldFlags,
    /// Changes that were made only if nobody else had made one.
    pub sets: Sets,
    /// Emails that JMAP clients brought and changed.
    pub emails: Emails,
    /// What they sent.
    pub submissions: Submissions,
    /// Messages that a script sorts.
    pub filed: Filed,
    /// Messages that were taken away through sessions.
    pub vanishing: Vanishing,
    /// The state of each group at each index at which somebody looked: its hash, and who had it.
    pub states: BTreeMap<(GroupId, u64), (u64, u8)>,
    /// Delegated work that is not repeatable and has begun.
    pub begun_once: BTreeSet<u64>,
    /// Operations that were answered.
    pub done: u64,
    /// Tries whose outcome was unknown.
    pub unknown: u64,
    /// Reads that were answered.
    pub reads: u64,
    /// Commands that sessions answered.
    pub commands: u64,
    /// Faults that happened, by name.
    pub faults: BTreeMap<&'static str, u64>,
}

/// What is known of one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mail {
    /// It may be there.
    Tried,
    /// It must be there.
    Acknowledged,
}
