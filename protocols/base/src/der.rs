//! The few forms of DER (X.690) in which DKIM's public keys come and go: a pair of integers, and its wrapping with the kind of key.
//! TLSA records find keys in certificates by it.

/// The tag of an integer.
pub const INTEGER: u8 = 0x02;
const BIT_STRING: u8 = 0x03;
/// The tag of a sequence.
pub const SEQUENCE: u8 = 0x30;

/// `AlgorithmIdentifier` of RSA keys (RFC 3279 section 2.3.1).
const RSA_ENCRYPTION: [u8; 15] =
    [SEQUENCE, 13, 0x06, 9, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, 0x01, 0x05, 0x00];

/// Modulus and exponent of an RSA key, big-endian without leading zeros: `SubjectPublicKeyInfo`, which everybody publishes, or the
/// bare `RSAPublicKey` of RFC 6376 section 3.6.1.
pub fn rsa_public_key(octets: &[u8]) -> Option<(&[u8], &[u8])> {
    let (inside, _) = element(octets, SEQUENCE)?;
    let inside = match inside.strip_prefix(&RSA_ENCRYPTION) {
        Some(rest) => {
            let (bits, _) = element(rest, BIT_STRING)?;
            element(bits.strip_prefix(&[0])?, SEQUENCE)?.0
        }
        None => inside,
    };
    let (modulus, rest) = element(inside, INTEGER)?;
    let (exponent, _) = element(rest, INTEGER)?;
    Some((without_zeros(modulus), without_zeros(exponent)))
}

/// `SubjectPublicKeyInfo` of an `RSAPublicKey`.
pub fn wrap_rsa_public_key(key: &[u8]) -> Vec<u8> {
    let mut bits = vec![0];
    bits.extend_from_slice(key);
    let inside = [&RSA_ENCRYPTION[..], &encode(BIT_STRING, &bits)].concat();
    encode(SEQUENCE, &inside)
}

fn without_zeros(number: &[u8]) -> &[u8] {
    let zeros = number.iter().take_while(|octet| **octet == 0).count();
    number.get(zeros..).unwrap_or_default()
}

/// The content of the first element, which must be of this kind, and what follows it.
pub fn element(octets: &[u8], kind: u8) -> Option<(&[u8], &[u8])> {
    let (length, rest) = match octets {
        [first, length @ 0..=0x7f, rest @ ..] if *first == kind => (usize::from(*length), rest),
        [first, 0x81, length, rest @ ..] if *first == kind => (usize::from(*length), rest),
        [first, 0x82, high, low, rest @ ..] if *first == kind => (usize::from(u16::from_be_bytes([*high, *low])), rest),
        _ => return None,
    };
    rest.split_at_checked(length)
}

/// Contents here are far below 64 KiB.
fn encode(kind: u8, content: &[u8]) -> Vec<u8> {
    let [.., high, low] = content.len().to_be_bytes();
    let head = match content.len() {
        0..=0x7f => vec![kind, low],
        0x80..=0xff => vec![kind, 0x81, low],
        _ => vec![kind, 0x82, high, low],
    };
    [head.as_slice(), content].concat()
}
