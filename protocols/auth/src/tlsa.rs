//! DANE for SMTP (RFC 6698, 7671, 7672): which certificates a host's TLSA records name. The records come from validated answers
//! of the DNS; chains are verified elsewhere.

use data_encoding::HEXLOWER;
use protocols_base::x509::public_key_info;
use sha2::{Digest, Sha256, Sha512};

/// A TLSA record (RFC 6698 section 2.1).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tlsa {
    /// 2: an authority of the server's certificate, 3: the certificate itself.
    pub usage: u8,
    /// 0: the whole certificate, 1: its public key.
    pub selector: u8,
    /// 0: as it is, 1: SHA-256, 2: SHA-512.
    pub matching: u8,
    /// What the selected octets must be.
    pub data: Vec<u8>,
}

const ANCHOR: u8 = 2;
const END_ENTITY: u8 = 3;

/// The usable records of a host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TlsaRecords(Vec<Tlsa>);

impl TlsaRecords {
    /// `None` when no record is usable: the host must speak TLS then, with any certificate (RFC 7672 section 2.2).
    pub fn new(mut records: Vec<Tlsa>) -> Option<TlsaRecords> {
        records.retain(Tlsa::is_usable);
        // RFC 7671 section 9: of digests for the same purpose only the strongest counts.
        let has_better = |weak: &Tlsa| {
            let is_better = |other: &Tlsa| {
                (other.usage, other.selector, other.matching) == (weak.usage, weak.selector, 2) && weak.matching == 1
            };
            records.iter().any(is_better)
        };
        let kept: Vec<Tlsa> = records.iter().filter(|record| !has_better(record)).cloned().collect();
        (!kept.is_empty()).then_some(TlsaRecords(kept))
    }

    /// Whether a record names the server's own certificate. Its names and dates do not matter then (RFC 7672 section 3.1.1).
    pub fn name_end_entity(&self, certificate: &[u8]) -> bool {
        self.of(END_ENTITY).any(|record| record.matches(certificate))
    }

    /// Whether a record names this certificate of the chain as an authority.
    pub fn name_anchor(&self, certificate: &[u8]) -> bool {
        self.of(ANCHOR).any(|record| record.matches(certificate))
    }

    /// Certificates of authorities that are in the records themselves.
    pub fn anchors(&self) -> impl Iterator<Item = &[u8]> {
        self.of(ANCHOR).filter(|record| (record.selector, record.matching) == (0, 0)).map(|record| &record.data[..])
    }

    /// The records as reports repeat them (RFC 8460 section 4.5).
    pub fn texts(&self) -> Vec<String> {
        self.0.iter().map(Tlsa::to_string).collect()
    }

    fn of(&self, usage: u8) -> impl Iterator<Item = &Tlsa> {
        self.0.iter().filter(move |record| record.usage == usage)
    }
}

/// As in a zone file (RFC 6698 section 2.2).
impl std::fmt::Display for Tlsa {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "{} {} {} {}", self.usage, self.selector, self.matching, HEXLOWER.encode(&self.data))
    }
}

impl Tlsa {
    /// The record that RFC 7672 section 3.1 recommends for a server's certificate (DER): SHA-256 of its public key.
    pub fn of_key(certificate: &[u8]) -> Option<Tlsa> {
        let data = Sha256::digest(public_key_info(certificate)?).to_vec();
        Some(Tlsa { usage: END_ENTITY, selector: 1, matching: 1, data })
    }

    /// RFC 7672 section 3.1.3: usages 0 and 1 are not for SMTP.
    fn is_usable(&self) -> bool {
        let is_whole = match self.matching {
            0 => !self.data.is_empty(),
            1 => self.data.len() == 32,
            2 => self.data.len() == 64,
            _ => false,
        };
        matches!(self.usage, ANCHOR | END_ENTITY) && self.selector <= 1 && is_whole
    }

    fn matches(&self, certificate: &[u8]) -> bool {
        let selected = if self.selector == 0 { Some(certificate) } else { public_key_info(certificate) };
        selected.is_some_and(|selected| match self.matching {
            0 => self.data == selected,
            1 => self.data == Sha256::digest(selected).as_slice(),
            _ => self.data == Sha512::digest(selected).as_slice(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A certificate in all that matters here: version 3, and a public key of four octets.
    const CERTIFICATE: [u8; 29] = [
        0x30, 27, 0x30, 23, 0xa0, 3, 2, 1, 2, 2, 1, 7, 0x30, 0, 0x30, 0, 0x30, 0, 0x30, 0, 0x30, 3, 3, 1, 0, 0x30, 0,
        0x30, 0,
    ];
    const KEY: [u8; 5] = [0x30, 3, 3, 1, 0];

    fn record(usage: u8, selector: u8, matching: u8, data: &[u8]) -> Tlsa {
        Tlsa { usage, selector, matching, data: data.to_vec() }
    }

    fn records(all: &[Tlsa]) -> Option<TlsaRecords> {
        TlsaRecords::new(all.to_vec())
    }

    #[test]
    fn every_selector_and_matching_type_names_its_certificate() {
        for (selector, selected) in [(0, &CERTIFICATE[..]), (1, &KEY[..])] {
            let digests = [selected.to_vec(), Sha256::digest(selected).to_vec(), Sha512::digest(selected).to_vec()];
            for (matching, data) in (0..).zip(&digests) {
                let own = records(&[record(3, selector, matching, data)]).unwrap();
                assert!(own.name_end_entity(&CERTIFICATE) && !own.name_anchor(&CERTIFICATE), "{selector} {matching}");
                let authority = records(&[record(2, selector, matching, data)]).unwrap();
                assert!(authority.name_anchor(&CERTIFICATE) && !authority.name_end_entity(&CERTIFICATE));
                assert_eq!(authority.anchors().count(), usize::from((selector, matching) == (0, 0)));
            }
        }
        let other = records(&[record(3, 1, 1, &[0; 32])]).unwrap();
        assert!(!other.name_end_entity(&CERTIFICATE) && !other.name_end_entity(b"damaged"));
    }

    #[test]
    fn records_that_say_nothing_are_unusable() {
        let unusable = [
            record(0, 1, 1, &[0; 32]),
            record(1, 1, 1, &[0; 32]),
            record(4, 1, 1, &[0; 32]),
            record(3, 2, 1, &[0; 32]),
            record(3, 1, 3, &[0; 32]),
            record(3, 1, 1, &[0; 31]),
            record(3, 1, 2, &[0; 32]),
            record(3, 0, 0, &[]),
        ];
        assert_eq!(records(&unusable), None);
    }

    #[test]
    fn the_strongest_digest_counts() {
        let right = record(3, 1, 1, &Sha256::digest(KEY));
        assert!(records(&[right.clone(), record(2, 1, 2, &[0; 64])]).unwrap().name_end_entity(&CERTIFICATE));
        assert!(records(std::slice::from_ref(&right)).unwrap().texts()[0].starts_with("3 1 1 "));
        assert!(!records(&[right, record(3, 1, 2, &[0; 64])]).unwrap().name_end_entity(&CERTIFICATE));
    }
}
