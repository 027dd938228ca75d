//! Signed statements that expire: `EXPIRY.SIGNATURE`. The subject is signed but not included. Pure.

use super::passwords::keyed;
use model::{UnixMillis, hex};
use subtle::ConstantTimeEq;

/// The tickets of one purpose.
pub struct Tickets {
    pub key: [u8; 32],
    pub now: UnixMillis,
}

impl Tickets {
    pub fn issue(&self, subject: &[u8], lifetime_ms: u64) -> String {
        self.signed(subject, self.now.saturating_add(lifetime_ms))
    }

    pub fn is_valid(&self, ticket: &str, subject: &[u8]) -> bool {
        let Some(expiry) = ticket.split('.').next().and_then(|text| text.parse::<u64>().ok()) else { return false };
        self.now < expiry && bool::from(self.signed(subject, expiry).as_bytes().ct_eq(ticket.as_bytes()))
    }

    fn signed(&self, subject: &[u8], expiry: UnixMillis) -> String {
        format!("{expiry}.{}", hex::encode(&keyed(&self.key, &[&expiry.to_be_bytes(), subject])))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ticket_is_bound_to_its_key_subject_and_expiry() {
        let at = |now| Tickets { key: [1; 32], now };
        let ticket = at(100).issue(b"ann", 50);
        assert!(at(149).is_valid(&ticket, b"ann"));
        assert!(!at(150).is_valid(&ticket, b"ann"));
        assert!(!at(100).is_valid(&ticket, b"bob"));
        assert!(!at(100).is_valid(&ticket.replace("150.", "950."), b"ann"));
        assert!(!Tickets { key: [2; 32], now: 100 }.is_valid(&ticket, b"ann"));
    }
}
