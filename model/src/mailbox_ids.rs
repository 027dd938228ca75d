//! The ids within an account that row keys are made of. [`crate::mailbox`] exports each beside the rows that it names.

use crate::body::BodyHash;
use crate::hex;
use crate::ids::{FolderId, ModSeq, Uid};
use serde::{Deserialize, Serialize};
use std::fmt;

/// An Email within its account: the first 20 bytes of its body's hash, which EMAILID has always shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct EmailId(pub [u8; 20]);

impl EmailId {
    /// The id of the Email with this body.
    pub fn of(hash: &BodyHash) -> Self {
        let mut id = [0; 20];
        id.iter_mut().zip(hash.0).for_each(|(to, from)| *to = from);
        EmailId(id)
    }

    /// Its first eight bytes, by which the full-text index knows it. Two Emails that share them, which takes 2^32 attempts to
    /// make, are found together.
    pub fn short(self) -> u64 {
        self.0.first_chunk().copied().map_or(0, u64::from_be_bytes)
    }

    /// Reads what `Display` writes.
    pub fn parse(text: &str) -> Option<Self> {
        let id = EmailId(hex::decode(text.strip_prefix('M')?)?);
        (id.to_string() == text).then_some(id)
    }
}

impl fmt::Display for EmailId {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "M{}", hex::encode(&self.0))
    }
}

/// A place of an Email.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Location {
    /// The folder.
    pub folder: FolderId,
    /// The UID there.
    pub uid: Uid,
}

/// A thread within its account, named after the Email that started it. It may outlive that Email.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ThreadId {
    /// Its first Email.
    pub founder: EmailId,
    /// MODSEQ of its creation, since an Email can be destroyed and created again.
    pub since: ModSeq,
}

impl ThreadId {
    /// Reads what `Display` writes.
    pub fn parse(text: &str) -> Option<Self> {
        let (founder, since) = text.strip_prefix('T')?.split_once('-')?;
        let thread =
            ThreadId { founder: EmailId(hex::decode(founder)?), since: ModSeq::from_str_radix(since, 16).ok()? };
        (thread.to_string() == text).then_some(thread)
    }
}

impl fmt::Display for ThreadId {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "T{}-{:x}", hex::encode(&self.founder.0), self.since)
    }
}

/// A message id together with a base subject, as a hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ThreadKey(pub [u8; 8]);

/// A type of objects. Numbers are stored: a type keeps its number, a new type takes a new one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Kind(pub u16);

impl Kind {
    /// Folders. Their rows record changes of counters.
    pub const MAILBOX: Kind = Kind(1);
    /// The first number of a type that [`crate::mailbox::object`] stores.
    pub const FIRST_OBJECT: Kind = Kind(16);
    /// Identities (RFC 8621 section 6).
    pub const IDENTITY: Kind = Kind(16);
    /// Sieve scripts (RFC 9661).
    pub const SIEVE_SCRIPT: Kind = Kind(17);
    /// The vacation response (RFC 8621 section 8).
    pub const VACATION: Kind = Kind(18);
    /// Email submissions (RFC 8621 section 7).
    pub const SUBMISSION: Kind = Kind(19);
    /// Push subscriptions (RFC 8620 section 7.2).
    pub const PUSH_SUBSCRIPTION: Kind = Kind(20);
    /// Saved searches.
    pub const SEARCH: Kind = Kind(21);
    /// Settings of the web page.
    pub const SETTINGS: Kind = Kind(22);
    /// Address books (RFC 9610).
    pub const ADDRESS_BOOK: Kind = Kind(23);
    /// Contact cards (RFC 9610).
    pub const CONTACT_CARD: Kind = Kind(24);
    /// Times at which snoozed Emails return, by the Email's id.
    pub const SNOOZE: Kind = Kind(25);
    /// Passkeys of the owner.
    pub const PASSKEY: Kind = Kind(26);
    /// What Sieve scripts remember: messages seen and senders answered.
    pub const SIEVE_MEMORY: Kind = Kind(27);
    /// What clients note about mailboxes (RFC 5464).
    pub const METADATA: Kind = Kind(28);
    /// Access control lists of mailboxes (RFC 4314).
    pub const ACL: Kind = Kind(29);
    /// Other accounts that share mailboxes with this one.
    pub const SHARED_BY: Kind = Kind(30);
    /// The latest error of each Sieve script, by the script's id.
    pub const SIEVE_FAILURE: Kind = Kind(40);
    /// Keys of mailboxes for URLs that others may use (RFC 4467), by the folder's id.
    pub const URL_KEY: Kind = Kind(41);
    /// Unique ids that imported messages had for POP3 on another server.
    pub const POP3_IDS: Kind = Kind(42);
    /// Private metadata of other users on this account's mailboxes, by the ids of the folder and the user.
    pub const GUEST_METADATA: Kind = Kind(47);
    /// The first of 256 types for what users have read in mailboxes of others ([`crate::mailbox::seen`]).
    pub const FIRST_SEEN: Kind = Kind(256);
}
