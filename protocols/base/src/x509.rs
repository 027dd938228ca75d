//! Reads public keys and expiry times from X.509 certificates (RFC 5280) and from RSA keys in DER. Nothing is verified.
//! Fields that are not asked for are skipped unparsed: mail hosts use certificates that a full parser rejects.

use der::asn1::{AnyRef, BitStringRef, GeneralizedTime, UtcTime};
use der::{Decode as _, Encode as _, Reader as _, SliceReader, Tag, Tagged as _};
use spki::SubjectPublicKeyInfoRef;

/// An RSA public key. Both numbers are big-endian without leading zeros.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RsaPublicKey<'a> {
    /// `n`
    pub modulus: &'a [u8],
    /// `e`
    pub exponent: &'a [u8],
}

impl<'a> RsaPublicKey<'a> {
    /// Parses a `SubjectPublicKeyInfo`, or the bare `RSAPublicKey` of RFC 6376 section 3.6.1. As in OpenSSL, trailing
    /// bytes are ignored and the numbers may have too many or too few leading zeros.
    pub fn parse(octets: &'a [u8]) -> Option<Self> {
        let bare = match SubjectPublicKeyInfoRef::from_der_partial(octets) {
            Ok((info, _)) if info.algorithm == pkcs1::ALGORITHM_ID => info.subject_public_key.as_bytes()?,
            _ => octets,
        };
        let mut numbers = sequence(bare)?;
        Some(RsaPublicKey { modulus: unsigned(&mut numbers)?, exponent: unsigned(&mut numbers)? })
    }
}

/// The `SubjectPublicKeyInfo` of an `RSAPublicKey`; `None` when that is too long for DER.
pub fn wrap_rsa_public_key(key: &[u8]) -> Option<Vec<u8>> {
    let subject_public_key = BitStringRef::from_bytes(key).ok()?;
    SubjectPublicKeyInfoRef { algorithm: pkcs1::ALGORITHM_ID, subject_public_key }.to_der().ok()
}

/// The `subjectPublicKeyInfo` of a certificate, with its tag and length.
pub fn public_key_info(certificate: &[u8]) -> Option<&[u8]> {
    let mut fields = fields_from_validity(certificate)?;
    for _ in ["validity", "subject"] {
        element(&mut fields, Tag::Sequence)?;
    }
    Tag::peek(&fields).ok()?.assert_eq(Tag::Sequence).ok()?;
    fields.tlv_bytes().ok()
}

/// The end of a certificate's validity in UTC seconds since 1970.
pub fn not_after(certificate: &[u8]) -> Option<i64> {
    let mut validity = sequence(fields_from_validity(certificate)?.tlv_bytes().ok()?)?;
    let _not_before = validity.tlv_bytes().ok()?;
    // Years up to 2049 have two digits (RFC 5280 section 4.1.2.5).
    let end = match Tag::peek(&validity).ok()? {
        Tag::UtcTime => UtcTime::decode(&mut validity).ok()?.to_unix_duration(),
        _ => GeneralizedTime::decode(&mut validity).ok()?.to_unix_duration(),
    };
    i64::try_from(end.as_secs()).ok()
}

/// A reader that is positioned at `validity` (RFC 5280 section 4.1). Version 1 has no `version`.
///
/// ```text
/// TBSCertificate ::= SEQUENCE { version [0], serialNumber, signature, issuer, validity, subject, subjectPublicKeyInfo, … }
/// ```
fn fields_from_validity(certificate: &[u8]) -> Option<SliceReader<'_>> {
    let mut fields = sequence(sequence(certificate)?.tlv_bytes().ok()?)?;
    if Tag::peek(&fields).ok()?.is_context_specific() {
        fields.tlv_bytes().ok()?;
    }
    for tag in [Tag::Integer, Tag::Sequence, Tag::Sequence] {
        element(&mut fields, tag)?;
    }
    Some(fields)
}

/// A reader of the elements of the sequence that `octets` begins with.
fn sequence(octets: &[u8]) -> Option<SliceReader<'_>> {
    SliceReader::new(element(&mut SliceReader::new(octets).ok()?, Tag::Sequence)?).ok()
}

/// The content of the next element, which must have this tag.
fn element<'a>(reader: &mut SliceReader<'a>, tag: Tag) -> Option<&'a [u8]> {
    AnyRef::decode(reader).ok().filter(|element| element.tag() == tag).map(AnyRef::value)
}

fn unsigned<'a>(reader: &mut SliceReader<'a>) -> Option<&'a [u8]> {
    let number = element(reader, Tag::Integer)?;
    number.get(number.iter().take_while(|octet| **octet == 0).count()..)
}

#[cfg(test)]
mod tests {
    use super::*;
    use base64::Engine as _;
    use base64::engine::general_purpose::STANDARD;

    /// Two certificates of one key, by `openssl x509 -req -set_serial 0`.
    const VERSION_1_UNTIL_2028: &str = "\
        MIG+MHICAQAwBQYDK2VwMAwxCjAIBgNVBAMMAWEwHhcNMjYxMjI2MjMwOTM5WhcNMjgwMTMwMjMwOTM5WjAMMQowCAYDVQQDDAFh\
        MCowBQYDK2VwAyEA4NhqOWwyrFhrrKn7rOkPmBX3KTu1HRjopfs3enapHrowBQYDK2VwA0EAYPw4UovIbJRAjKoqyoYJyPqA7DE2\
        zuwTOKi9wwq8/03VkhZEuyB6DGTdLcjWoi2zmJO3707ApPKTisihfGwQDg==";
    const VERSION_3_UNTIL_2081: &str = "\
        MIH0MIGnoAMCAQICAQAwBQYDK2VwMAwxCjAIBgNVBAMMAWEwIBcNMjYxMjI2MjMwOTM5WhgPMjA4MTA5MjgyMzA5MzlaMAwxCjAI\
        BgNVBAMMAWEwKjAFBgMrZXADIQDg2Go5bDKsWGusqfus6Q+YFfcpO7UdGOil+zd6dqkeuqMsMCowCQYDVR0TBAIwADAdBgNVHQ4E\
        FgQUiWeHWn/MJ07aiLczB4REpMh2uaIwBQYDK2VwA0EAYEQyK2l1BuupDtIxZbG3w1DegQ15ElHMEnFDCcgAawpdOfWtUeRO8tyn\
        q2xNVfBQSAahpftpDvv6aBolmHosCg==";
    const KEY: &str = "MCowBQYDK2VwAyEA4NhqOWwyrFhrrKn7rOkPmBX3KTu1HRjopfs3enapHro=";
    const BARE_RSA: [u8; 10] = [0x30, 8, 2, 3, 0, 0xc1, 0x07, 2, 1, 3];

    fn decoded(text: &str) -> Vec<u8> {
        STANDARD.decode(text).unwrap()
    }

    #[test]
    fn both_versions_and_both_forms_of_time_are_read_unless_truncated() {
        for (certificate, end) in [(VERSION_1_UNTIL_2028, 1_832_886_579), (VERSION_3_UNTIL_2081, 3_526_326_579)] {
            let certificate = decoded(certificate);
            assert_eq!(public_key_info(&certificate), Some(&decoded(KEY)[..]));
            assert_eq!(not_after(&certificate), Some(end));
            for cut in (0..certificate.len()).map(|length| &certificate[..length]) {
                assert_eq!((public_key_info(cut), not_after(cut)), (None, None));
            }
        }
    }

    #[test]
    fn rsa_keys_are_read_bare_and_wrapped() {
        let no_zero = [0x30, 7, 2, 2, 0xc1, 0x07, 2, 1, 3];
        let more_zeros = [0x30, 9, 2, 4, 0, 0, 0xc1, 0x07, 2, 1, 3];
        for bare in [&BARE_RSA[..], &no_zero, &more_zeros] {
            for mut key in [bare.to_vec(), wrap_rsa_public_key(bare).unwrap()] {
                let expected = Some(RsaPublicKey { modulus: &[0xc1, 0x07], exponent: &[3] });
                assert_eq!(RsaPublicKey::parse(&key), expected);
                assert_eq!(RsaPublicKey::parse(&key[..key.len() - 1]), None);
                key.push(0);
                assert_eq!(RsaPublicKey::parse(&key), expected);
            }
        }
        assert_eq!(RsaPublicKey::parse(&decoded(KEY)), None);
    }

    #[test]
    fn no_damaged_byte_causes_a_panic() {
        for mut octets in [decoded(VERSION_3_UNTIL_2081), wrap_rsa_public_key(&BARE_RSA).unwrap()] {
            for at in 0..octets.len().min(130) {
                let original = octets[at];
                for damaged in 0..=u8::MAX {
                    octets[at] = damaged;
                    let _ = (public_key_info(&octets), not_after(&octets), RsaPublicKey::parse(&octets));
                }
                octets[at] = original;
            }
        }
    }
}
