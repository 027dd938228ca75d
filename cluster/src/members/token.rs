//! The text of a join token, and how a node proves that it has one without sending it.
//!
//! ```text
//! MN1.<fingerprint of the cluster's authority>.<id>.<secret>      each in hexadecimal
//! proof = HMAC-SHA256(key SHA-256(secret), keying material of the connection | the node's facts | "witness" if so)
//! ```
//!
//! With the fingerprint the joining node verifies the cluster before it sends anything; the proof is valid only for
//! this connection and this node.

use hmac::{Hmac, KeyInit as _, Mac};
use model::directory::row::{NodeFacts, TokenId};
use model::{codec, hex};
use sha2::{Digest, Sha256};
use std::fmt;
use std::str::FromStr;

const PREFIX: &str = "MN1";

/// A token that admits one node.
#[derive(Clone, PartialEq, Eq)]
pub struct Token {
    /// SHA-256 of the authority's public key.
    pub fingerprint: [u8; 32],
    /// Its id in the directory.
    pub id: TokenId,
    /// The secret; the directory stores only its hash.
    pub secret: [u8; 32],
}

impl Token {
    /// What the directory stores of the secret; also the key of the proof.
    pub fn key(&self) -> [u8; 32] {
        Sha256::digest(self.secret).into()
    }
}

impl fmt::Display for Token {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Token { fingerprint, id, secret } = self;
        write!(out, "{PREFIX}.{}.{}.{}", hex::encode(fingerprint), hex::encode(id), hex::encode(secret))
    }
}

impl fmt::Debug for Token {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "Token({}, secret not shown)", hex::encode(&self.id))
    }
}

impl FromStr for Token {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let mut parts = text.trim().split('.');
        let mut part = || parts.next().unwrap_or_default();
        if part() != PREFIX {
            return Err("invalid token: must start with MN1, see: mailnode token create");
        }
        let read = (hex::decode(part()), hex::decode(part()), hex::decode(part()), parts.next());
        match read {
            (Some(fingerprint), Some(id), Some(secret), None) => Ok(Token { fingerprint, id, secret }),
            _ => Err("the token is truncated or mistyped"),
        }
    }
}

/// Proves to a node that knows `key` that the node of these facts, on this connection, knows it too.
pub fn prove(key: &[u8; 32], binding: &[u8; 32], facts: &NodeFacts, is_witness: bool) -> [u8; 32] {
    mac(key, binding, facts, is_witness).finalize().into_bytes().into()
}

/// Whether a proof is valid. Takes constant time.
pub fn is_proved(key: &[u8; 32], binding: &[u8; 32], facts: &NodeFacts, is_witness: bool, proof: &[u8; 32]) -> bool {
    mac(key, binding, facts, is_witness).verify_slice(proof).is_ok()
}

fn mac(key: &[u8; 32], binding: &[u8; 32], facts: &NodeFacts, is_witness: bool) -> Hmac<Sha256> {
    let mut block = [0; 64];
    // A key shorter than the block is padded with zeroes (RFC 2104 section 2): a key of the block's length is always
    // valid.
    for (padded, byte) in block.iter_mut().zip(key) {
        *padded = *byte;
    }
    let mut mac = Hmac::<Sha256>::new(&block.into());
    mac.update(binding);
    mac.update(&codec::encode(facts));
    if is_witness {
        mac.update(b"witness");
    }
    mac
}

#[cfg(test)]
mod tests {
    use super::*;

    fn token() -> Token {
        Token { fingerprint: [1; 32], id: [2; 8], secret: [3; 32] }
    }

    #[test]
    fn a_token_is_read_back_and_a_damaged_one_refused() {
        let text = token().to_string();
        assert_eq!(text.parse(), Ok(token()));
        assert_eq!(format!(" {text}\n").parse(), Ok(token()));
        let damaged = ["", "MN1", "MN2.1.2.3", &text[..text.len() - 1], &format!("{text}.x"), &text.replace('.', "-")];
        assert!(damaged.iter().all(|text| text.parse::<Token>().is_err()));
        assert!(!format!("{:?}", token()).contains("0303"));
    }

    #[test]
    fn a_proof_holds_for_one_secret_connection_node_and_role() {
        let facts = NodeFacts { name: "two".into(), key: [9; 32], ..NodeFacts::default() };
        let (key, binding) = (token().key(), [7; 32]);
        let proof = prove(&key, &binding, &facts, false);
        assert!(is_proved(&key, &binding, &facts, false, &proof));
        assert!(!is_proved(&[0; 32], &binding, &facts, false, &proof));
        assert!(!is_proved(&key, &[8; 32], &facts, false, &proof));
        assert!(!is_proved(&key, &binding, &NodeFacts { name: "too".into(), ..facts.clone() }, false, &proof));
        assert!(!is_proved(&key, &binding, &NodeFacts { key: [8; 32], ..facts.clone() }, false, &proof));
        assert!(!is_proved(&key, &binding, &facts, false, &[0; 32]));
        assert!(!is_proved(&key, &binding, &facts, true, &proof));
        assert!(!is_proved(&key, &binding, &facts, false, &prove(&key, &binding, &facts, true)));
    }

    #[test]
    fn the_mac_is_the_one_of_the_standard() {
        // RFC 4231 section 4.3 has a short key; padding it by hand must not change the result.
        let facts = NodeFacts::default();
        let mut plain = Hmac::<Sha256>::new_from_slice(&[5; 32]).unwrap();
        plain.update(&[6; 32]);
        plain.update(&codec::encode(&facts));
        assert_eq!(prove(&[5; 32], &[6; 32], &facts, false), <[u8; 32]>::from(plain.finalize().into_bytes()));
    }
}
