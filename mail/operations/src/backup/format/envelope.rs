//! Compression and encryption of one object.
//!
//! ```text
//! object = version(1) salt(32) AES-256-GCM(zstd(content)) tag(16)
//! ```
//! The cipher's key is derived from the random salt, so it is used once and the nonce is zero. The version and the
//! object's name are authenticated: an object that was renamed does not open.

use super::VERSION;
use crate::limits::backup::{KEY_BYTES_MIN, OBJECT_BYTES_MAX};
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use std::io::{self, Cursor};

const HEAD_BYTES: usize = 33;
/// On mail, level 3 takes a third longer to save 2 %.
const ZSTD_LEVEL: i32 = 2;
/// Spans a pack, so that an attachment that it has twice is stored once.
const ZSTD_WINDOW_LOG: u32 = 23;

/// The key of a backup. It has no `Debug` (I14).
#[derive(Clone, PartialEq, Eq)]
pub struct Key(pub(in crate::backup) [u8; 32]);

impl Key {
    /// A new key, as the text of its key file.
    pub(in crate::backup) fn generate() -> String {
        model::hex::encode(&mail_core::ids::random::<32>())
    }

    /// The key in a key file. White space around it, a byte order mark and the label of `backup set` do not count.
    ///
    /// # Errors
    /// When it is too short.
    pub fn parse(file: &[u8]) -> Result<Key, String> {
        let secret = file.strip_prefix("\u{feff}".as_bytes()).unwrap_or(file).trim_ascii();
        let secret = secret.strip_prefix(b"key: ").unwrap_or(secret);
        if secret.len() < KEY_BYTES_MIN {
            return Err(format!(
                "the key has {} characters, but needs at least {KEY_BYTES_MIN} random ones, as from: openssl rand -hex 32",
                secret.len()
            ));
        }
        Ok(Key(blake3::derive_key("mailnode backup key, version 1", secret)))
    }

    /// Recognises the key without revealing it.
    pub(super) fn check(&self, backup_id: &str) -> String {
        let mut hasher = blake3::Hasher::new_keyed(&self.0);
        hasher.update(b"check").update(backup_id.as_bytes()).finalize().to_string()
    }

    pub(super) fn seal(&self, name: &str, content: &[u8]) -> io::Result<Vec<u8>> {
        if content.len() > OBJECT_BYTES_MAX {
            return Err(io::Error::other(format!("{name} would exceed {OBJECT_BYTES_MAX} bytes")));
        }
        let mut object = Vec::with_capacity(2 * HEAD_BYTES + zstd::compress_bound(content.len()));
        object.push(VERSION);
        object.extend(mail_core::ids::random::<32>());
        let mut behind_head = Cursor::new(&mut object);
        behind_head.set_position(HEAD_BYTES as u64);
        let mut compressor = zstd::bulk::Compressor::new(ZSTD_LEVEL)?;
        compressor.window_log(ZSTD_WINDOW_LOG)?;
        compressor.compress_to_buffer(content, &mut behind_head)?;
        let (head, compressed) = object.split_at_mut(HEAD_BYTES);
        let seal = |cipher: LessSafeKey| cipher.seal_in_place_separate_tag(zero(), Aad::from(name), compressed).ok();
        let tag = self.cipher(head).and_then(seal).ok_or_else(|| io::Error::other("encryption failed"))?;
        object.extend(tag.as_ref());
        Ok(object)
    }

    /// `None` when the object is damaged.
    pub(super) fn open(&self, name: &str, mut object: Vec<u8>) -> Option<Vec<u8>> {
        let (head, sealed) = object.split_at_mut_checked(HEAD_BYTES)?;
        let compressed = self.cipher(head)?.open_in_place(zero(), Aad::from(name), sealed).ok()?;
        let bytes = zstd::zstd_safe::get_frame_content_size(compressed).ok()??;
        zstd::bulk::decompress(compressed, usize::try_from(bytes).ok()?.min(OBJECT_BYTES_MAX)).ok()
    }

    fn cipher(&self, head: &[u8]) -> Option<LessSafeKey> {
        let key = blake3::Hasher::new_keyed(&self.0).update(b"object").update(head).finalize();
        UnboundKey::new(&AES_256_GCM, key.as_bytes()).ok().map(LessSafeKey::new)
    }
}

fn zero() -> Nonce {
    Nonce::assume_unique_for_key([0; 12])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_object_opens_only_whole_under_its_name_and_key() {
        let [key, other] = (*b"ab").map(|byte| Key::parse(&[byte; 32]).unwrap());
        let object = key.seal("name", b"1000 EUR").unwrap();
        assert_eq!(key.open("name", object.clone()).unwrap(), b"1000 EUR");
        assert_eq!((key.open("other", object.clone()), other.open("name", object.clone())), (None, None));
        assert_ne!(key.seal("name", b"1000 EUR").unwrap()[HEAD_BYTES..], object[HEAD_BYTES..]);
        for at in 0..object.len() {
            let mut flipped = object.clone();
            flipped[at] ^= 1;
            assert_eq!((key.open("name", flipped), key.open("name", object[..at].to_vec())), (None, None), "{at}");
        }
    }

    #[test]
    fn a_key_survives_an_editor() {
        let text = Key::generate();
        assert!(Key::parse(format!("\u{feff} {text}\r\n").as_bytes()).unwrap() == Key::parse(text.as_bytes()).unwrap());
        assert!(Key::parse(b"secret\n").err().unwrap().contains("at least 32"));
    }
}
