//! Whether a valid hash is weak, which an import reports.

use super::crypt::Method;
use super::{Foreign, Function, parse};

/// Why the password of a hash in the stored notation is easy to recover, if it is.
pub fn weakness(hash: &str) -> Option<&'static str> {
    const OBSOLETE: &str = "based on MD4 or MD5";
    match parse(hash).ok()? {
        Foreign::Crypt(crypt) => match crypt.method {
            Method::Des if crypt.text.len() == 13 => Some("DES, which checks only 8 characters"),
            Method::Des | Method::BsdiDes => Some("based on DES"),
            Method::Md5 | Method::Nt => Some(OBSOLETE),
            _ => None,
        },
        Foreign::Digest { function, salt, .. } if is_sha(function) => salt.is_empty().then_some("no salt"),
        Foreign::Digest { .. } | Foreign::DigestMd5(_) => Some(OBSOLETE),
        Foreign::Otp { .. } => Some("only 64 bits"),
        Foreign::Argon2(_) | Foreign::Pbkdf2 { .. } | Foreign::Scram { .. } => None,
    }
}

fn is_sha(function: Function) -> bool {
    matches!(function, Function::Sha1 | Function::Sha256 | Function::Sha512)
}
