//! Password hashes of other servers in Dovecot's notation `{SCHEME}value`: parses them and bounds what checking one may
//! cost. Checks nothing itself, see [`crate::auth::passwords::local`].

mod crypt;
mod crypt_check;
mod digests;
mod rating;

pub use crypt::Crypt;
pub use digests::Function;
pub use rating::weakness;

use crate::limits::{
    FOREIGN_ARGON2_LANES_MAX, FOREIGN_ARGON2_MEMORY_KIB_MAX, FOREIGN_ARGON2_PASSES_MAX, FOREIGN_PBKDF2_ROUNDS_MAX,
};
use base64::Engine as _;
use base64::alphabet;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use model::hex;
use model::limits::PASSWORD_HASH_BYTES_MAX;

/// Base64 with or without padding, as other tools write it.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

/// A hash that can be checked.
#[derive(Clone, PartialEq, Eq)]
pub enum Foreign {
    /// `$argon2id$…` or `$argon2i$…`: a PHC string.
    Argon2(String),
    /// A hash of crypt(5).
    Crypt(Crypt),
    /// MD5 of `user:realm:password`.
    DigestMd5(Vec<u8>),
    /// The keys of SCRAM.
    Scram {
        /// SHA-1 or SHA-256.
        function: Function,
        /// Iterations.
        rounds: u32,
        /// Decoded.
        salt: Vec<u8>,
        /// The StoredKey.
        key: Vec<u8>,
    },
    /// A one-time password, which is checked against the pass phrase that it was derived from.
    Otp {
        /// MD4, MD5 or SHA-1.
        function: Function,
        /// Iterations after the first.
        sequence: u32,
        /// The salt.
        seed: String,
        /// 64 bits.
        key: Vec<u8>,
    },
    /// PBKDF2 with HMAC-SHA-1.
    Pbkdf2 {
        /// Its bytes go in as they are written.
        salt: String,
        /// Iterations.
        rounds: u32,
        /// The key derived.
        key: Vec<u8>,
    },
    /// One pass of a hash function over password and salt.
    Digest {
        /// Which function.
        function: Function,
        /// Its result.
        digest: Vec<u8>,
        /// Empty for an unsalted scheme.
        salt: Vec<u8>,
    },
}

/// What an import gives for a password, in one of Dovecot's notations.
#[derive(Clone, PartialEq, Eq)]
pub enum Given {
    /// The password itself (`{PLAIN}`), to be hashed here and never stored.
    Plain(String),
    /// A hash, in the notation that is stored: always with its scheme.
    Hash(String),
}

/// Why a hash cannot be taken. Says nothing of its value.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ForeignError {
    /// There is no `{SCHEME}`.
    #[error("the hash has no scheme prefix; expected Dovecot's notation, such as {{SSHA512}}...")]
    NoScheme,
    /// The scheme is not one that can be checked here.
    #[error("the scheme {{{0}}} is not supported")]
    Scheme(String),
    /// The value does not have the form of its scheme.
    #[error("not a valid {{{0}}} hash")]
    Value(String),
    /// It is well-formed, but no login could be checked against it.
    #[error("{0}; set a new password instead")]
    Unusable(&'static str),
    /// Checking it would take too long.
    #[error("{0}")]
    Cost(String),
    /// Longer than [`PASSWORD_HASH_BYTES_MAX`].
    #[error("the hash is longer than {PASSWORD_HASH_BYTES_MAX} bytes")]
    Long,
}

/// Reads the value of a `hash` column.
///
/// # Errors
/// When it is no hash that can be checked here within bounds.
pub fn given(text: &str) -> Result<Given, ForeignError> {
    if text.len() > PASSWORD_HASH_BYTES_MAX {
        return Err(ForeignError::Long);
    }
    let with_scheme = if text.starts_with('{') { text.to_owned() } else { with_scheme_of_crypt(text)? };
    let (scheme, encoding, value) = split(&with_scheme)?;
    let plain = || decoded(encoding, value).ok_or_else(|| ForeignError::Value(scheme.clone()));
    match scheme.as_str() {
        "PLAIN" | "CLEARTEXT" | "CLEAR" => plain().map(Given::Plain),
        "PLAIN-TRUNC" => untruncated(&plain()?).map(|password| Given::Plain(password.to_owned())),
        _ => parse(with_scheme.trim_end()).map(|_| Given::Hash(with_scheme.trim_end().to_owned())),
    }
}

/// Whether a text is meant as a hash, usable or not, rather than as a password.
pub fn is_hash(text: &str) -> bool {
    match given(text) {
        Ok(_) | Err(ForeignError::Cost(_) | ForeignError::Unusable(_)) => true,
        Err(ForeignError::Value(_)) => text.starts_with('{'),
        Err(ForeignError::Scheme(scheme)) => scheme.len() > 2 && text.starts_with(&format!("{{{scheme}}}")),
        Err(ForeignError::NoScheme | ForeignError::Long) => false,
    }
}

/// `LENGTH-password`, where a password of just that length may be truncated. `doveadm pw` omits the length.
fn untruncated(value: &str) -> Result<&str, ForeignError> {
    match value.split_once('-').map(|(length, password)| (length.parse::<usize>(), password)) {
        Some((Ok(length), password)) if length == password.len() => {
            Err(ForeignError::Unusable("this {PLAIN-TRUNC} value may be only the start of the password"))
        }
        Some((Ok(_), password)) => Ok(password),
        _ => Ok(value),
    }
}

/// Parses a hash in the stored notation.
///
/// # Errors
/// When it is no hash that can be checked here within bounds.
pub fn parse(text: &str) -> Result<Foreign, ForeignError> {
    let (scheme, encoding, value) = split(text)?;
    let digest =
        |function, salted| digest(function, salted, encoding, value).ok_or_else(|| ForeignError::Value(scheme.clone()));
    match scheme.as_str() {
        "SHA" | "SHA1" => return digest(Function::Sha1, false),
        "SHA256" => return digest(Function::Sha256, false),
        "SHA512" => return digest(Function::Sha512, false),
        "SSHA" => return digest(Function::Sha1, true),
        "SSHA256" => return digest(Function::Sha256, true),
        "SSHA512" => return digest(Function::Sha512, true),
        "PLAIN-MD4" => return digest(Function::Md4, false),
        "PLAIN-MD5" | "LDAP-MD5" => return digest(Function::Md5, false),
        "MD5" if digest(Function::Md5, false).is_ok() => return digest(Function::Md5, false),
        "SMD5" => return digest(Function::Md5, true),
        "CRAM-MD5" | "HMAC-MD5" => return digest(Function::CramMd5, false),
        "DIGEST-MD5" => {
            let digest = encoding.unwrap_or(Encoding::Hex).decode(value).filter(|digest| digest.len() == 16);
            return digest.map(Foreign::DigestMd5).ok_or(ForeignError::Value(scheme));
        }
        _ => {}
    }
    // The other schemes are text; an encoding around it is decoded first.
    let Some(value) = decoded(encoding, value) else { return Err(ForeignError::Value(scheme)) };
    // As in Dovecot, the value selects the method within a family.
    let parsed = match scheme.as_str() {
        "ARGON2" | "ARGON2I" | "ARGON2ID" => argon2(value)?,
        "CRYPT" | "BLF-CRYPT" | "SHA512-CRYPT" | "SHA256-CRYPT" | "DES-CRYPT" => {
            crypt::parse(&value)?.map(Foreign::Crypt)
        }
        "MD5" | "MD5-CRYPT" => crypt::parse(&value)?.filter(|_| value.starts_with("$1$")).map(Foreign::Crypt),
        "PBKDF2" => pbkdf2(&value)?,
        "SCRAM-SHA-1" => scram(Function::Sha1, &value)?,
        "SCRAM-SHA-256" => scram(Function::Sha256, &value)?,
        "OTP" => otp(&value)?,
        _ => return Err(ForeignError::Scheme(scheme)),
    };
    parsed.ok_or(ForeignError::Value(scheme))
}

/// Some tools leave the scheme out where the value itself names it (crypt(5), PHC strings).
fn with_scheme_of_crypt(text: &str) -> Result<String, ForeignError> {
    let scheme = match text.strip_prefix('$').and_then(|rest| rest.split_once(['$', ','])).unwrap_or_default().0 {
        "2a" | "2b" | "2x" | "2y" => "BLF-CRYPT",
        "6" => "SHA512-CRYPT",
        "5" => "SHA256-CRYPT",
        "y" | "gy" | "7" | "sha1" | "md5" | "1" | "3" => "CRYPT",
        "argon2id" => "ARGON2ID",
        "argon2i" => "ARGON2I",
        _ => return Err(ForeignError::NoScheme),
    };
    Ok(format!("{{{scheme}}}{text}"))
}

/// `{SCHEME.ENCODING}value`: the scheme in upper case, the encoding if there is one, the value.
fn split(text: &str) -> Result<(String, Option<Encoding>, &str), ForeignError> {
    let inner = text.strip_prefix('{').and_then(|rest| rest.split_once('}'));
    let (name, value) = inner.filter(|(name, _)| is_name(name)).ok_or(ForeignError::NoScheme)?;
    let name = name.to_ascii_uppercase();
    let Some((scheme, encoding)) = name.split_once('.') else { return Ok((name, None, value)) };
    let encoding = match encoding {
        "HEX" => Encoding::Hex,
        "B64" | "BASE64" => Encoding::Base64,
        _ => return Err(ForeignError::Scheme(name)),
    };
    Ok((scheme.to_owned(), Some(encoding), value))
}

/// Short and of harmless characters, because it is shown in error messages.
fn is_name(name: &str) -> bool {
    (1..=32).contains(&name.len()) && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte))
}

/// How the bytes of a value are written.
#[derive(Clone, Copy)]
enum Encoding {
    Hex,
    Base64,
}

impl Encoding {
    fn decode(self, text: &str) -> Option<Vec<u8>> {
        match self {
            Encoding::Hex => hex::decode_vec(text),
            Encoding::Base64 => BASE64.decode(text).ok(),
        }
    }
}

fn decoded(encoding: Option<Encoding>, value: &str) -> Option<String> {
    encoding.map_or_else(|| Some(value.to_owned()), |encoding| String::from_utf8(encoding.decode(value)?).ok())
}

/// Without an encoding Dovecot takes an unsalted value for hexadecimal when it has the length of that, else for Base64.
fn digest(function: Function, salted: bool, encoding: Option<Encoding>, value: &str) -> Option<Foreign> {
    let is_hex = !salted && value.len() == 2 * function.bytes();
    let encoding = encoding.unwrap_or(if is_hex { Encoding::Hex } else { Encoding::Base64 });
    let mut digest = encoding.decode(value)?;
    if digest.len() < function.bytes() {
        return None;
    }
    let salt = digest.split_off(function.bytes());
    (salt.is_empty() != salted).then_some(Foreign::Digest { function, digest, salt })
}

fn argon2(value: String) -> Result<Option<Foreign>, ForeignError> {
    let Ok(hash) = argon2::password_hash::phc::PasswordHash::new(&value) else { return Ok(None) };
    let Ok(params) = argon2::Params::try_from(&hash) else { return Ok(None) };
    if hash.salt.is_none() || hash.hash.is_none() || !matches!(hash.algorithm.as_str(), "argon2i" | "argon2id") {
        return Ok(None);
    }
    bound("argon2 memory in KiB", params.m_cost(), FOREIGN_ARGON2_MEMORY_KIB_MAX)?;
    bound("argon2 passes", params.t_cost(), FOREIGN_ARGON2_PASSES_MAX)?;
    bound("argon2 lanes", params.p_cost(), FOREIGN_ARGON2_LANES_MAX)?;
    Ok(Some(Foreign::Argon2(value)))
}

/// `rounds,salt,StoredKey,ServerKey`, the last three in Base64.
fn scram(function: Function, value: &str) -> Result<Option<Foreign>, ForeignError> {
    let fields: Vec<&str> = value.split(',').collect();
    let [rounds, salt, key, _] = fields.as_slice() else { return Ok(None) };
    let (Ok(rounds @ 1..), Ok(salt), Ok(key)) = (rounds.parse::<u32>(), BASE64.decode(salt), BASE64.decode(key)) else {
        return Ok(None);
    };
    bound("SCRAM iterations", rounds, FOREIGN_PBKDF2_ROUNDS_MAX)?;
    Ok((key.len() == function.bytes()).then_some(Foreign::Scram { function, rounds, salt, key }))
}

/// `function sequence seed key`, the key in hexadecimal.
fn otp(value: &str) -> Result<Option<Foreign>, ForeignError> {
    let fields: Vec<&str> = value.split(' ').collect();
    let [function, sequence, seed, key] = fields.as_slice() else { return Ok(None) };
    let function = match *function {
        "md4" => Function::Md4,
        "md5" => Function::Md5,
        "sha1" => Function::Sha1,
        _ => return Ok(None),
    };
    let (Ok(sequence), Some(key)) = (sequence.parse(), hex::decode_vec(key)) else { return Ok(None) };
    bound("OTP sequence number", sequence, FOREIGN_PBKDF2_ROUNDS_MAX)?;
    Ok((key.len() == 8).then(|| Foreign::Otp { function, sequence, seed: (*seed).to_owned(), key }))
}

/// `$1$salt$rounds$key`, the key in hexadecimal.
fn pbkdf2(value: &str) -> Result<Option<Foreign>, ForeignError> {
    let fields: Vec<&str> = value.split('$').collect();
    let ["", "1", salt, rounds, key] = fields.as_slice() else { return Ok(None) };
    let (Ok(rounds), Some(key)) = (rounds.parse::<u32>(), hex::decode_vec(key)) else { return Ok(None) };
    if rounds == 0 || key.len() != Function::Sha1.bytes() {
        return Ok(None);
    }
    bound("PBKDF2 rounds", rounds, FOREIGN_PBKDF2_ROUNDS_MAX)?;
    Ok(Some(Foreign::Pbkdf2 { salt: (*salt).to_owned(), rounds, key }))
}

/// A login must not hold a processor for long, however the hash was made.
fn bound(what: &str, value: u32, most: u32) -> Result<(), ForeignError> {
    if value <= most {
        Ok(())
    } else {
        Err(ForeignError::Cost(format!("{what}: {value} exceeds the maximum of {most}")))
    }
}
