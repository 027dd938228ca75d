//! Compares a password with a kept hash, our own or a foreign one. Takes a processor for milliseconds to seconds: only
//! for blocking threads.

use super::foreign::{self, Foreign, Function};
use argon2::Argon2;
use argon2::password_hash::PasswordVerifier;
use sha1::Sha1;
use subtle::ConstantTimeEq;

/// Whether this is the password of a hash as the directory keeps it for the account `address`.
pub fn fits(address: &str, password: &[u8], hash: &str) -> bool {
    if hash.starts_with('{') {
        foreign::parse(hash).is_ok_and(|foreign| fits_foreign(address, password, &foreign))
    } else {
        fits_argon2(password, hash)
    }
}

fn fits_argon2(password: &[u8], hash: &str) -> bool {
    PasswordVerifier::<str>::verify_password(&Argon2::default(), password, hash).is_ok()
}

fn fits_foreign(address: &str, password: &[u8], foreign: &Foreign) -> bool {
    match foreign {
        Foreign::Argon2(hash) => fits_argon2(password, hash),
        Foreign::Crypt(crypt) => crypt.fits(password),
        Foreign::DigestMd5(digest) => {
            let (user, domain) = address.rsplit_once('@').unwrap_or_default();
            // The realm is empty if the user name had no domain on the old server.
            let of = |realm| Function::Md5.digest(&[format!("{user}:{realm}:").as_bytes(), password]);
            (of(domain).ct_eq(digest) | of("").ct_eq(digest)).into()
        }
        Foreign::Scram { function, rounds, salt, key } => {
            function.scram(password, salt, *rounds).is_some_and(|derived| derived.ct_eq(key).into())
        }
        Foreign::Otp { function, sequence, seed, key } => function.otp(password, seed, *sequence).ct_eq(key).into(),
        Foreign::Pbkdf2 { salt, rounds, key } => {
            let mut derived = [0; 20];
            pbkdf2::pbkdf2_hmac::<Sha1>(password, salt.as_bytes(), *rounds, &mut derived);
            derived.ct_eq(key).into()
        }
        Foreign::Digest { function, digest, salt } => function.digest(&[password, salt]).ct_eq(digest).into(),
    }
}
