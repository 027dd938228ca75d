//! The hashes of crypt(5): parses them and bounds their cost.

use super::{ForeignError, bound};
use crate::limits::{
    FOREIGN_BCRYPT_COST_MAX, FOREIGN_DES_ROUNDS_MAX, FOREIGN_SCRYPT_KIB_MAX, FOREIGN_SHA_CRYPT_ROUNDS_MAX,
};
use yescrypt::{Mode, Params};

/// Base64 as crypt(5) writes it, least significant bits first.
pub const ALPHABET: &[u8; 64] = b"./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

/// A hash of crypt(5).
#[derive(Clone, PartialEq, Eq)]
pub struct Crypt {
    pub(super) method: Method,
    pub(super) salt: Vec<u8>,
    /// The whole hash.
    pub(super) text: String,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Method {
    Yescrypt(Params),
    GostYescrypt(Params),
    Scrypt(Params),
    Bcrypt,
    Sha512 {
        rounds: u32,
    },
    Sha256 {
        rounds: u32,
    },
    Sha1 {
        rounds: u32,
    },
    Md5,
    Nt,
    BsdiDes,
    /// With more than 13 characters it is bigcrypt.
    Des,
}

/// `None` when it is malformed.
pub fn parse(text: &str) -> Result<Option<Crypt>, ForeignError> {
    if text.starts_with("$md5$") || text.starts_with("$md5,") {
        return Err(ForeignError::Unusable("SunMD5 hashes are not supported"));
    }
    let Some((method, salt)) = method_and_salt(text) else { return Ok(None) };
    match method {
        Method::Yescrypt(params) | Method::GostYescrypt(params) | Method::Scrypt(params) => {
            // Blocks of 128 × r bytes: N in the table and three to work with.
            let kib = (u128::from(params.n()) + 3) * u128::from(params.r()) * u128::from(params.p()) / 8;
            bound("scrypt or yescrypt memory in KiB", u32::try_from(kib).unwrap_or(u32::MAX), FOREIGN_SCRYPT_KIB_MAX)?;
        }
        Method::Bcrypt => bound("bcrypt cost", bcrypt_cost(text).unwrap_or(u32::MAX), FOREIGN_BCRYPT_COST_MAX)?,
        Method::Sha512 { rounds } | Method::Sha256 { rounds } | Method::Sha1 { rounds } => {
            bound("sha-crypt rounds", rounds, FOREIGN_SHA_CRYPT_ROUNDS_MAX)?;
        }
        Method::BsdiDes => bound("DES rounds", bsdi_rounds(text).unwrap_or(u32::MAX), FOREIGN_DES_ROUNDS_MAX)?,
        Method::Md5 | Method::Nt | Method::Des => {}
    }
    Ok(Some(Crypt { method, salt, text: text.to_owned() }))
}

fn method_and_salt(text: &str) -> Option<(Method, Vec<u8>)> {
    let fields: Vec<&str> = text.split('$').collect();
    let (checksum, setting) = fields.split_last()?;
    // crypt(5) raises a smaller number to 1,000 when it makes a hash, so there is none.
    let rounds = |fields: &[&str]| match fields {
        [] => Some(5_000),
        [field] => field.strip_prefix("rounds=")?.parse().ok().filter(|rounds| *rounds >= 1_000),
        _ => None,
    };
    let literal = |salt: &str, bytes_max| (salt.len() <= bytes_max).then(|| salt.as_bytes().to_vec());
    let found = match (setting, checksum.len()) {
        (["", "y", params, salt], 43) => (Method::Yescrypt(yescrypt_params(params)?), decode(salt)?),
        (["", "gy", params, salt], 43) => (Method::GostYescrypt(yescrypt_params(params)?), decode(salt)?),
        (["", "7", setting], 43) => (Method::Scrypt(scrypt_params(setting)?), setting.get(11..)?.into()),
        (["", "2a" | "2b" | "2x" | "2y", _], 53) if bcrypt_cost(text)? >= 4 => (Method::Bcrypt, Vec::new()),
        (["", "6", options @ .., salt], 86) => (Method::Sha512 { rounds: rounds(options)? }, literal(salt, 16)?),
        (["", "5", options @ .., salt], 43) => (Method::Sha256 { rounds: rounds(options)? }, literal(salt, 16)?),
        (["", "sha1", rounds, salt], 28) => (Method::Sha1 { rounds: rounds.parse().ok()? }, literal(salt, 64)?),
        (["", "1", salt], 22) => (Method::Md5, literal(salt, 8)?),
        (["", "3", ""], 32) => (Method::Nt, Vec::new()),
        ([], 20) if bsdi_rounds(text)? > 0 => {
            return is_base64(text.get(1..)?).then_some((Method::BsdiDes, Vec::new()));
        }
        ([], length @ 13..=178) if length % 11 == 2 => (Method::Des, Vec::new()),
        _ => return None,
    };
    is_base64(checksum).then_some(found)
}

fn bcrypt_cost(text: &str) -> Option<u32> {
    Some(text.parse::<bcrypt::HashParts>().ok()?.get_cost())
}

fn bsdi_rounds(text: &str) -> Option<u32> {
    number(text.strip_prefix('_')?.as_bytes().get(..4)?)
}

/// Flavour, N and r, as crypt_gensalt(3) writes them. A further time parameter would escape the bound on the cost.
fn yescrypt_params(text: &str) -> Option<Params> {
    (text.len() == 3).then(|| text.parse().ok())?
}

/// The logarithm of N in one character, then r and p in five each.
fn scrypt_params(setting: &str) -> Option<Params> {
    let [n_log2, r, p] = [0..1, 1..6, 6..11].map(|at| number(setting.as_bytes().get(at)?).filter(|value| *value > 0));
    Params::new(Mode::Classic, 1 << n_log2?, r?, p?).ok()
}

pub fn is_base64(text: impl AsRef<[u8]>) -> bool {
    text.as_ref().iter().all(|byte| ALPHABET.contains(byte))
}

/// Of at most five digits.
fn number(digits: &[u8]) -> Option<u32> {
    let value = |digit| (0..).zip(ALPHABET).find_map(|(value, known)| (known == digit).then_some(value));
    digits.iter().rev().try_fold(0, |number, digit| Some(number << 6 | value(digit)?))
}

fn decode(text: &str) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    for digits in text.as_bytes().chunks(4) {
        bytes.extend(number(digits)?.to_le_bytes().into_iter().take(digits.len() - 1));
    }
    Some(bytes)
}
