//! Lists at addresses that were withheld, and what arrives at their members.

use model::{AccountId, BodyHash, MessageId};
use std::collections::{BTreeMap, BTreeSet};

/// The domain of the members at another server.
pub const DOMAIN: &str = "handover.test";
/// A member that has a copy of its own from the start.
pub const EARLY: &str = "early@handover.test";
/// The addresses that were withheld, with their members.
pub const LISTS: [(&str, [&str; 3]); 2] = [
    ("sales@example.org", [EARLY, "both@handover.test", "seller@handover.test"]),
    ("help@example.org", [EARLY, "both@handover.test", "helper@handover.test"]),
];
/// An account that gets no other mail.
pub const MEMBER: AccountId = AccountId(5_009);
/// Further addresses that were withheld. [`MEMBER`] is the only member of each.
pub const LOCAL_LISTS: [&str; 2] = ["desk@example.org", "office@example.org"];

/// What is known of the messages for them. Each has an envelope id of its own.
#[derive(Clone, Default)]
pub struct Handovers {
    /// The envelope ids of those that were acknowledged.
    pub accepted: BTreeSet<String>,
    /// The queue messages that have arrived, by envelope id and member.
    pub arrived: BTreeMap<(String, String), BTreeSet<MessageId>>,
    /// The bodies of the acknowledged ones that [`MEMBER`] gets.
    pub for_member: BTreeSet<BodyHash>,
}
