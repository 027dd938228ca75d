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
