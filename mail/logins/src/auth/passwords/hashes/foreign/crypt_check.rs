//! Compares a password with a hash of crypt(5). The libraries reject salts with characters such as `_`,
//! which crypt(3) accepts, so checksums are encoded here.

use super::crypt::{ALPHABET, Crypt, Method};
use super::digests::{Function, hmac};
use crypt3_rs::crypt::{bsdi, unix};
use hmac::Hmac;
use sha1::Sha1;
use streebog::{Digest, Streebog256};
use subtle::ConstantTimeEq;

// The order in which each method writes the bytes of its digest.
const MD5_ORDER: &[usize] = &[12, 6, 0, 13, 7, 1, 14, 8, 2, 15, 9, 3, 5, 10, 4, 11];
const SHA1_ORDER: &[usize] = &[2, 1, 0, 5, 4, 3, 8, 7, 6, 11, 10, 9, 14, 13, 12, 17, 16, 15, 0, 19, 18];

impl Crypt {
    /// Takes a processor for up to seconds.
    pub fn fits(&self, password: &[u8]) -> bool {
        self.compare(password).unwrap_or(false)
    }

    fn compare(&self, password: &[u8]) -> Option<bool> {
        let (setting, checksum) = self.text.rsplit_once('$').unwrap_or_default();
        let salt = self.salt.as_slice();
        let yescrypt = |params| {
            let mut key = [0; 32];
            yescrypt::yescrypt(password, salt, &params, &mut key).ok().map(|()| key)
        };
        let computed = match self.method {
            // As in Dovecot and crypt(5), bcrypt looks at the first 72 bytes only.
            Method::Bcrypt => return bcrypt::verify(password, &self.text).ok(),
            Method::BsdiDes => return Some(bsdi::verify(password, &self.text)),
            Method::Des => return fits_des(password, &self.text),
            Method::Nt => model::hex::encode(&Function::Nt.digest(&[password])).into_bytes(),
            Method::Yescrypt(params) | Method::Scrypt(params) => encode(&yescrypt(params)?, 0..32),
            Method::GostYescrypt(params) => {
                let key = hmac::<Hmac<Streebog256>>(&Streebog256::digest(password), setting.as_bytes())?;
                encode(&hmac::<Hmac<Streebog256>>(&key, &yescrypt(params)?)?, 0..32)
            }
            Method::Sha512 { rounds } => {
                let order = (0..21).flat_map(|group| [42, 21, 0].map(|offset| (22 * group + offset) % 63));
                encode(
                    &sha_crypt::sha512_crypt(password, salt, sha_crypt::Params::new(rounds).ok()?),
                    order.chain([63]),
                )
            }
            Method::Sha256 { rounds } => {
                let order = (0..10).flat_map(|group| [20, 10, 0].map(|offset| (21 * group + offset) % 30));
                let digest = sha_crypt::sha256_crypt(password, salt, sha_crypt::Params::new(rounds).ok()?);
                encode(&digest, order.chain([30, 31]))
            }
            Method::Sha1 { rounds } => {
                let start = [salt, format!("$sha1${rounds}").as_bytes()].concat();
                let digest = (0..rounds.max(1)).try_fold(start, |text, _| hmac::<Hmac<Sha1>>(password, &text))?;
                encode(&digest, SHA1_ORDER.iter().copied())
            }
            Method::Md5 => encode(&md5_crypt(password, salt)?, MD5_ORDER.iter().copied()),
        };
        Some(computed.ct_eq(checksum.as_bytes()).into())
    }
}

/// DES covers eight bytes. bigcrypt adds a checksum for each further eight, salted with the start of the previous one.
fn fits_des(password: &[u8], hash: &str) -> Option<bool> {
    let (mut salt, mut rest) = hash.split_at_checked(2)?;
    let mut fits = true;
    for part in password.chunks(8).take(if hash.len() == 13 { 1 } else { 16 }) {
        let (checksum, after) = rest.split_at_checked(11)?;
        fits &= unix::verify(part, &format!("{salt}{checksum}"));
        (salt, rest) = (checksum.get(..2)?, after);
    }
    Some(fits && rest.is_empty())
}

fn md5_crypt(password: &[u8], salt: &[u8]) -> Option<Vec<u8>> {
    let (length, initial) = (password.len(), *password.first()?);
    let filler: Vec<u8> = Function::Md5.digest(&[password, salt, password]).into_iter().cycle().take(length).collect();
    let length_bits: Vec<u8> =
        (0..=length.ilog2()).map(|bit| if length >> bit & 1 == 1 { 0 } else { initial }).collect();
    let start = Function::Md5.digest(&[password, b"$1$", salt, &filler, &length_bits]);
    Some((0..1_000).fold(start, |digest, round| {
        let (first, last) = if round % 2 == 1 { (password, digest.as_slice()) } else { (digest.as_slice(), password) };
        let (second, third) = ((round % 3 > 0).then_some(salt), (round % 7 > 0).then_some(password));
        Function::Md5.digest(&[first, second.unwrap_or_default(), third.unwrap_or_default(), last])
    }))
}

fn encode(digest: &[u8], order: impl Iterator<Item = usize>) -> Vec<u8> {
    let bytes: Vec<u8> = order.filter_map(|at| digest.get(at).copied()).collect();
    let digits = |group: &[u8]| {
        let number = group.iter().rev().fold(0, |number, byte| number << 8 | usize::from(*byte));
        (0..=group.len()).filter_map(move |at| ALPHABET.get(number >> (6 * at) & 63).copied())
    };
    bytes.chunks(3).flat_map(digits).collect()
}
