//! The links in a Junk digest, each of which can move one message from Junk to the inbox.

/// The path of a link before its token.
pub const FOLDER: &str = "/junk/";

/// Where a listed message is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Whereabouts {
    /// Still in Junk.
    Junk {
        /// Its author, as the digest shows it. Not escaped.
        from: String,
        /// Likewise.
        subject: String,
    },
    /// In the inbox.
    Inbox,
    /// In the inbox of an account that passes it on, and one of its targets has no copy and none in the queue, or
    /// has only an unread one in Junk.
    Unforwarded,
    /// In the inbox, and every target has taken a copy or has one in the queue.
    Forwarded,
    /// In another folder, where it stays.
    Elsewhere,
    /// Deleted.
    Gone,
}

/// Why a link says nothing about its message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkRefusal {
    /// It is damaged, its account is removed or disabled, or its forwarding has changed: the client is not told which.
    Invalid,
    /// It is too old.
    Expired,
    /// There is no quorum. A move may or may not have happened.
    Unavailable,
}
