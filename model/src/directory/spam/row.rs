//! The values of the spam filter's rows.

use crate::ids::AccountId;
use crate::limits::{SPAM_LIST_ENTRIES_MAX, SPAM_LIST_ENTRIES_PER_ACCOUNT_MAX};
use serde::{Deserialize, Serialize};

/// The class of a message. The numbers are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Label {
    /// Wanted.
    Ham = 0,
    /// Unwanted.
    Spam = 1,
}

/// Where a label comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Origin {
    /// The user moved the message into Junk or out of it.
    Correction,
    /// The user answered it.
    Answered,
    /// The user read and kept it.
    Kept,
    /// It was in a folder that was learned as a whole.
    Import,
    /// It was sent to a trap address.
    Trap,
    /// An operator labelled it.
    Operator,
}

impl Origin {
    /// Whether a person chose the label for this message. Only such a sample marks its sender.
    pub fn is_explicit(self) -> bool {
        matches!(self, Origin::Correction | Origin::Operator)
    }
}

/// A hash that all copies of a message share.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct MessageKey(pub [u8; 16]);

/// The hash of a normalised address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct AddressHash(pub u64);

/// A labelled message, without its text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sample {
    /// Its owner; `None` for the cluster.
    pub account: Option<AccountId>,
    /// An owner has one sample of a message.
    pub message: MessageKey,
    /// Its class.
    pub label: Label,
    /// Where the label comes from.
    pub origin: Origin,
    /// Its author, if authenticated.
    pub sender: Option<AddressHash>,
    /// The version of the extraction that made `features`.
    pub features_version: u8,
    /// At most [`crate::limits::SPAM_FEATURES_MAX`] hashes.
    pub features: Vec<u32>,
}

impl Sample {
    /// Whether it takes the place of the earlier sample of its message. A repetition does not, and an implicit label
    /// never replaces an explicit one.
    pub fn replaces(&self, earlier: &Learned) -> bool {
        match (earlier.origin.is_explicit(), self.origin.is_explicit()) {
            (false, true) => true,
            (true, false) => false,
            _ => self.features_version > earlier.features_version || self.label != earlier.label,
        }
    }
}

/// A stored [`Sample`] without its hashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Learned {
    /// Its place in the order of learning, from 1.
    pub sequence: u64,
    /// Its class.
    pub label: Label,
    /// Where the label comes from.
    pub origin: Origin,
    /// See [`Sample::features_version`].
    pub features_version: u8,
}

/// How many samples have come and gone. It changes whenever they do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Totals {
    /// Also the latest sequence number.
    pub added: u64,
    /// Replaced, forgotten or evicted.
    pub removed: u64,
}

impl Totals {
    /// The samples that exist.
    pub fn stored(self) -> u64 {
        self.added.saturating_sub(self.removed)
    }
}

/// The samples of one owner with one label.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pool {
    /// The owner.
    pub account: Option<AccountId>,
    /// The label.
    pub label: Label,
    /// How many there are.
    pub samples: u64,
    /// The sequence number of the latest addition.
    pub latest: u64,
}

/// Whose mail a list applies to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Scope {
    /// All accounts.
    Cluster,
    /// The accounts of a local domain.
    Domain(String),
    /// One account.
    Account(AccountId),
}

impl Scope {
    /// How many entries its list holds.
    pub fn entries_max(&self) -> usize {
        if matches!(self, Scope::Account(_)) { SPAM_LIST_ENTRIES_PER_ACCOUNT_MAX } else { SPAM_LIST_ENTRIES_MAX }
    }
}

/// What a list says about a sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Listing {
    /// Its mail goes to the inbox.
    Allow,
    /// Its mail goes to Junk.
    Block,
}
