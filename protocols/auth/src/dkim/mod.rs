//! DKIM (RFC 6376) with RSA and Ed25519 (RFC 8463): signs messages and verifies signatures, also those of ARC (RFC 8617). A message streams
//! through in pieces; key records come from the caller, who asks the DNS, and so does the time.

mod arc;
mod body;
mod header;
mod key_record;
mod lines;
mod message;
mod sign;
mod signature;
mod signing_key;
mod tags;
#[cfg(test)]
mod tests;
mod verdict;
mod verify;

pub use arc::{ArcSet, Chain};
pub use body::{BodyHash, BodyHasher};
pub use key_record::KeyRecord;
pub use sign::{Signatory, Signer, Unsigned};
pub use signature::Signature;
pub use signing_key::{KeyError, SigningKey};
pub use verdict::{Verdict, Word};
pub use verify::{Verification, Verifier};

/// How a part of a message is put into the form that is signed (RFC 6376 section 3.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Canonicalization {
    /// As it is.
    Simple,
    /// White space and the case of field names may change on the way.
    Relaxed,
}

/// What a signature is made with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Algorithm {
    /// `rsa-sha256`
    RsaSha256,
    /// `ed25519-sha256` (RFC 8463)
    Ed25519Sha256,
}

impl Algorithm {
    /// Its name in `a=`.
    pub fn name(self) -> &'static str {
        match self {
            Algorithm::RsaSha256 => "rsa-sha256",
            Algorithm::Ed25519Sha256 => "ed25519-sha256",
        }
    }

    /// The name of its kind of key, in `k=` of a key record.
    pub fn key_type(self) -> &'static str {
        match self {
            Algorithm::RsaSha256 => "rsa",
            Algorithm::Ed25519Sha256 => "ed25519",
        }
    }
}
