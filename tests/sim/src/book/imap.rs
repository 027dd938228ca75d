//! What IMAP clients were told about messages, flags and counters.

use model::{AccountId, Flags, ModSeq, Uid};
use std::collections::{BTreeMap, BTreeSet};

/// What is known of messages, by account.
#[derive(Default)]
pub struct Sets {
    /// MODSEQs that responses showed.
    pub told: BTreeMap<(AccountId, Uid), BTreeSet<ModSeq>>,
    /// From what each change that won was made, and what it made.
    pub won: BTreeMap<(AccountId, Uid), BTreeMap<ModSeq, ModSeq>>,
}

/// Flags that responses showed, by account.
#[derive(Default)]
pub struct ToldFlags {
    pub at: BTreeMap<(AccountId, Uid, ModSeq), Flags>,
    /// Flags that stay.
    pub kept: BTreeMap<(AccountId, Uid), Flags>,
}

impl ToldFlags {
    /// An acknowledged STORE set flags that no client removes.
    pub fn keep(&mut self, account: AccountId, uid: Uid, flags: Flags) {
        *self.kept.entry((account, uid)).or_default() |= flags;
    }
}

/// Values that responses showed, by account.
#[derive(Default)]
pub struct ToldMarks {
    pub folders: BTreeMap<(AccountId, &'static str), u64>,
    pub messages: BTreeMap<(AccountId, Uid), ModSeq>,
}

/// UIDs by account.
#[derive(Default)]
pub struct Vanishing {
    /// Clients have sent an expunge of them.
    pub doomed: BTreeSet<(AccountId, Uid)>,
    /// Responses reported them as vanished.
    pub gone: BTreeSet<(AccountId, Uid)>,
}

impl Vanishing {
    /// A client is about to expunge a message.
    pub fn doom(&mut self, account: AccountId, uid: Uid) {
        self.doomed.insert((account, uid));
    }

    /// Whether a message may be missing.
    pub fn is_doomed(&self, account: AccountId, uid: Uid) -> bool {
        self.doomed.contains(&(account, uid))
    }
}
