//! What an import must know about a valid hash: whether it is weak, and whether older nodes can verify it.

use super::crypt::{Method, is_base64};
use super::{Foreign, Function, parse, split};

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

/// Whether a node of this release verifies the hash. One that does not would reject the right password.
pub fn is_verified_by(release: &str, hash: &str) -> bool {
    if !matches!(release, "0.1.0" | "0.2.0" | "0.3.0") {
        return true;
    }
    let (Ok((scheme, ..)), Ok(foreign)) = (split(hash), parse(hash)) else { return false };
    match foreign {
        Foreign::Argon2(value) => value.starts_with(&format!("${}$", scheme.to_ascii_lowercase())),
        Foreign::Crypt(crypt) => match (scheme.as_str(), crypt.method) {
            ("CRYPT" | "BLF-CRYPT", Method::Bcrypt) => true,
            ("CRYPT" | "SHA512-CRYPT", Method::Sha512 { .. }) | ("CRYPT" | "SHA256-CRYPT", Method::Sha256 { .. }) => {
                !crypt.salt.is_empty() && is_base64(&crypt.salt)
            }
            _ => false,
        },
        Foreign::Digest { function, .. } => is_sha(function),
        Foreign::Pbkdf2 { .. } => true,
        Foreign::DigestMd5(_) | Foreign::Scram { .. } | Foreign::Otp { .. } => false,
    }
}

fn is_sha(function: Function) -> bool {
    matches!(function, Function::Sha1 | Function::Sha256 | Function::Sha512)
}
