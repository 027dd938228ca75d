//! The kinds of messages that nodes exchange outside the replicated log. A message starts with the byte of its kind.
//!
//! The bytes are released: never change or reuse one. A node ignores a broadcast and refuses a query of an unknown kind.

/// A message to all other nodes, sent once and not acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Broadcast {
    /// Failed logins, and the networks that accounts have logged in from.
    Logins = 1,
    /// MTA-STS policies of other domains. The file that caches them starts with this byte too.
    MtaStsPolicies = 2,
    /// Changes of the greylist.
    Greylist = 3,
    /// How many recipients accounts have written to.
    SendingRate = 4,
    /// The progress of the backup.
    Backup = 5,
    /// How much of accounts' outgoing mail was spam or bounced.
    OutgoingSpam = 6,
}

/// A request for the state of one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Query {
    /// Recorded events of messages.
    Trace = 1,
    /// Counts for outgoing reports, or received reports.
    Reports = 2,
    /// A node's part of an overview, a history or a search of the queue.
    Console = b'C',
    /// The findings that only the node itself can make. Has no payload.
    Health = b'H',
    /// The TLSA record of the node's certificate. Has no payload.
    Tlsa = b'K',
    /// The source addresses of outgoing mail. Has no payload.
    SourceAddresses = b'S',
}

impl Broadcast {
    /// The kind of a message; `None` when it is empty or from a later release.
    pub fn of(message: &[u8]) -> Option<Broadcast> {
        let all =
            [Self::Logins, Self::MtaStsPolicies, Self::Greylist, Self::SendingRate, Self::Backup, Self::OutgoingSpam];
        all.into_iter().find(|kind| message.first() == Some(&kind.tag()))
    }

    /// The first byte of its messages.
    pub const fn tag(self) -> u8 {
        self as u8
    }
}

impl Query {
    /// The kind of a message; `None` when it is empty or from a later release.
    pub fn of(message: &[u8]) -> Option<Query> {
        let all = [Self::Trace, Self::Reports, Self::Console, Self::Health, Self::Tlsa, Self::SourceAddresses];
        all.into_iter().find(|kind| message.first() == Some(&kind.tag()))
    }

    /// The first byte of its messages.
    pub const fn tag(self) -> u8 {
        self as u8
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn known<T>(of: fn(&[u8]) -> Option<T>) -> Vec<(u8, T)> {
        (0..=u8::MAX).filter_map(|tag| Some((tag, of(&[tag, 0])?))).collect()
    }

    #[test]
    fn released_tags_keep_their_meaning() {
        use Broadcast::{Backup, Greylist, Logins, MtaStsPolicies, OutgoingSpam, SendingRate};
        use Query::{Console, Health, Reports, SourceAddresses, Tlsa, Trace};
        assert_eq!(
            known(Broadcast::of),
            [(1, Logins), (2, MtaStsPolicies), (3, Greylist), (4, SendingRate), (5, Backup), (6, OutgoingSpam)]
        );
        assert_eq!(
            known(Query::of),
            [(1, Trace), (2, Reports), (b'C', Console), (b'H', Health), (b'K', Tlsa), (b'S', SourceAddresses)]
        );
        assert_eq!((Broadcast::of(&[]), Query::of(&[])), (None, None));
    }
}
