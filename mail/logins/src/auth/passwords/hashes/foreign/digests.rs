//! The hash functions of Dovecot's schemes, and the credentials that it derives with them for SASL mechanisms.

use hmac::{Hmac, KeyInit, Mac};
use md4::Md4;
use md5::{Digest as _, Md5};
use sha1::Sha1;
use sha2::{Sha256, Sha512};

/// A function of a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Function {
    /// MD4.
    Md4,
    /// MD4 of UTF-16, as in NTLM.
    Nt,
    /// MD5.
    Md5,
    /// The outer and the inner state of HMAC-MD5 after its key.
    CramMd5,
    /// SHA-1.
    Sha1,
    /// SHA-256.
    Sha256,
    /// SHA-512.
    Sha512,
}

impl Function {
    /// Bytes of a digest.
    pub fn bytes(self) -> usize {
        match self {
            Function::Md4 | Function::Nt | Function::Md5 => 16,
            Function::Sha1 => 20,
            Function::Sha256 | Function::CramMd5 => 32,
            Function::Sha512 => 64,
        }
    }

    /// The digest of the concatenated parts.
    pub fn digest(self, parts: &[&[u8]]) -> Vec<u8> {
        let text = parts.concat();
        match self {
            Function::Md4 => Md4::digest(text).to_vec(),
            // crypt(3) widens bytes, not characters.
            Function::Nt => Md4::digest(text.iter().flat_map(|byte| [*byte, 0]).collect::<Vec<u8>>()).to_vec(),
            Function::Md5 => Md5::digest(text).to_vec(),
            Function::CramMd5 => cram_md5(&if text.len() > 64 { Md5::digest(text).to_vec() } else { text }),
            Function::Sha1 => Sha1::digest(text).to_vec(),
            Function::Sha256 => Sha256::digest(text).to_vec(),
            Function::Sha512 => Sha512::digest(text).to_vec(),
        }
    }

    /// The StoredKey of RFC 5802 section 3, for SHA-1 and SHA-256.
    pub fn scram(self, password: &[u8], salt: &[u8], rounds: u32) -> Option<Vec<u8>> {
        use pbkdf2::pbkdf2_hmac_array as salted;
        let client_key = match self {
            Function::Sha1 => hmac::<Hmac<Sha1>>(&salted::<Sha1, 20>(password, salt, rounds), b"Client Key"),
            Function::Sha256 => hmac::<Hmac<Sha256>>(&salted::<Sha256, 32>(password, salt, rounds), b"Client Key"),
            _ => None,
        };
        Some(self.digest(&[&client_key?]))
    }

    /// The one-time password (S/KEY) with this sequence number: each step folds a digest to 64 bits.
    pub fn otp(self, password: &[u8], seed: &str, sequence: u32) -> Vec<u8> {
        (0..=sequence).fold([seed.as_bytes(), password].concat(), |text, _| {
            let mut folded = vec![0; 8];
            for part in self.digest(&[&text]).chunks(8) {
                folded.iter_mut().zip(part).for_each(|(folded, byte)| *folded ^= byte);
            }
            if self == Function::Sha1 {
                folded.chunks_mut(4).for_each(<[u8]>::reverse);
            }
            folded
        })
    }
}

pub fn hmac<M: Mac + KeyInit>(key: &[u8], text: &[u8]) -> Option<Vec<u8>> {
    Some(M::new_from_slice(key).ok()?.chain_update(text).finalize().into_bytes().to_vec())
}

fn cram_md5(key: &[u8]) -> Vec<u8> {
    let state_after = |pad: u8| {
        let mut state = [0x6745_2301, 0xefcd_ab89, 0x98ba_dcfe, 0x1032_5476];
        md5::block_api::compress(&mut state, &[std::array::from_fn(|at| key.get(at).unwrap_or(&0) ^ pad)]);
        state
    };
    [0x5c, 0x36].into_iter().flat_map(state_after).flat_map(u32::to_le_bytes).collect()
}
