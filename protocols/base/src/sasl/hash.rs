//! The functions `H`, `HMAC` and `Hi` of SCRAM (RFC 5802 section 2.2), by either hash.

use hmac::{Hmac, KeyInit, Mac};
use ring::pbkdf2;
use sha1::Sha1;
use sha2::{Digest as _, Sha256};
use std::num::NonZeroU32;

/// What a function returns: [`Hash::bytes`] bytes, then zeroes.
pub(super) type Output = [u8; 32];

/// The hash of a mechanism.
#[derive(Clone, Copy)]
pub(super) enum Hash {
    Sha1,
    Sha256,
}

impl Hash {
    pub(super) fn bytes(self) -> usize {
        match self {
            Hash::Sha1 => 20,
            Hash::Sha256 => 32,
        }
    }

    /// An output without its zeroes.
    pub(super) fn significant(self, output: &Output) -> &[u8] {
        output.get(..self.bytes()).unwrap_or(output)
    }

    /// `H`.
    pub(super) fn digest(self, input: &Output) -> Output {
        match self {
            Hash::Sha1 => padded(&Sha1::digest(self.significant(input))),
            Hash::Sha256 => Sha256::digest(input).into(),
        }
    }

    /// `HMAC`. It pads its key with zeroes itself (RFC 2104 section 2).
    pub(super) fn hmac(self, key: &Output, parts: &[&[u8]]) -> Output {
        match self {
            Hash::Sha1 => mac::<Hmac<Sha1>>(key, parts),
            Hash::Sha256 => mac::<Hmac<Sha256>>(key, parts),
        }
    }

    /// `Hi`, which every password check runs. A generic one would be compiled with this crate: in tests, unoptimised.
    pub(super) fn salted(self, password: &[u8], salt: &[u8], iterations: NonZeroU32) -> Output {
        let algorithm = match self {
            Hash::Sha1 => pbkdf2::PBKDF2_HMAC_SHA1,
            Hash::Sha256 => pbkdf2::PBKDF2_HMAC_SHA256,
        };
        let mut output = [0; 32];
        pbkdf2::derive(algorithm, iterations, salt, password, output.split_at_mut(self.bytes()).0);
        output
    }
}

fn mac<M: Mac + KeyInit>(key: &[u8], parts: &[&[u8]]) -> Output {
    // HMAC takes a key of any length, so the error arm is never taken; an all-zero key would match no stored one.
    let Ok(mut mac) = M::new_from_slice(key) else { return [0; 32] };
    parts.iter().for_each(|part| mac.update(part));
    padded(&mac.finalize().into_bytes())
}

fn padded(bytes: &[u8]) -> Output {
    let mut output = [0; 32];
    output.iter_mut().zip(bytes).for_each(|(to, from)| *to = *from);
    output
}
