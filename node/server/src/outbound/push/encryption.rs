//! Encryption of push messages for the client (RFC 8291), in one record of the encoding `aes128gcm` (RFC 8188). The push service
//! between learns the length alone.

use mail_core::ids;
use protocols_jmap::push_subscription::Keys;
use ring::aead::{AES_128_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use ring::agreement::{ECDH_P256, EphemeralPrivateKey, UnparsedPublicKey, agree_ephemeral};
use ring::error::Unspecified;
use ring::hkdf::{HKDF_SHA256, KeyType, Prk, Salt};
use ring::rand::SystemRandom;

/// The record size that the header states.
const RECORD_BYTES: u32 = 4096;
/// The longest text: push services accept bodies of 4096 octets (RFC 8291 section 4).
const TEXT_BYTES_MAX: usize = 3993;
/// Ends the text of the last record (RFC 8188 section 2).
const LAST_RECORD: u8 = 2;

/// The body of a message with this text.
///
/// # Errors
/// When the client's keys are none, or the text is too long.
pub fn encrypt(keys: &Keys, text: &[u8]) -> Result<Vec<u8>, Unspecified> {
    let (client, auth) = keys.decode().ok_or(Unspecified)?;
    let private = EphemeralPrivateKey::generate(&ECDH_P256, &SystemRandom::new())?;
    let server = private.compute_public_key()?;
    let seal = |secret: &[u8]| seal(secret, (&client, server.as_ref()), &auth, ids::random(), text);
    agree_ephemeral(private, &UnparsedPublicKey::new(&ECDH_P256, client), seal)?
}

/// `secret` is what both private keys lead to, `client` and `server` are the public ones.
fn seal(
    secret: &[u8],
    (client, server): (&[u8], &[u8]),
    auth: &[u8],
    salt: [u8; 16],
    text: &[u8],
) -> Result<Vec<u8>, Unspecified> {
    if text.len() > TEXT_BYTES_MAX {
        return Err(Unspecified);
    }
    // RFC 8291 section 3.4.
    let info = [b"WebPush: info\0", client, server].concat();
    let combined: [u8; 32] = expand(&Salt::new(HKDF_SHA256, auth).extract(secret), &info)?;
    let pseudorandom = Salt::new(HKDF_SHA256, &salt).extract(&combined);
    let key: [u8; 16] = expand(&pseudorandom, b"Content-Encoding: aes128gcm\0")?;
    let nonce: [u8; 12] = expand(&pseudorandom, b"Content-Encoding: nonce\0")?;
    let mut record = [text, &[LAST_RECORD]].concat();
    LessSafeKey::new(UnboundKey::new(&AES_128_GCM, &key)?).seal_in_place_append_tag(
        Nonce::assume_unique_for_key(nonce),
        Aad::empty(),
        &mut record,
    )?;
    // RFC 8188 section 2.1: salt, record size, and the server's public key as the id of the key.
    let id_bytes = u8::try_from(server.len()).map_err(|_| Unspecified)?;
    Ok([&salt[..], &RECORD_BYTES.to_be_bytes(), &[id_bytes], server, &record].concat())
}

struct Length(usize);

impl KeyType for Length {
    fn len(&self) -> usize {
        self.0
    }
}

fn expand<const BYTES: usize>(key: &Prk, info: &[u8]) -> Result<[u8; BYTES], Unspecified> {
    let mut bytes = [0; BYTES];
    key.expand(&[info], Length(BYTES))?.fill(&mut bytes)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use base64::Engine;
    use base64::engine::general_purpose::URL_SAFE_NO_PAD;

    fn decode(text: &str) -> Vec<u8> {
        URL_SAFE_NO_PAD.decode(text).unwrap()
    }

    const CLIENT: &str = "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4";
    const AUTH: &str = "BTBZMqHH6r4Tts7J_aSIgg";

    #[test]
    fn the_example_of_rfc_8291_is_encrypted_to_its_octets() {
        let server = "BP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A8";
        let secret = decode("kyrL1jIIOHEzg3sM2ZWRHDRB62YACZhhSlknJ672kSs");
        let salt = decode("DGv6ra1nlYgDCS1FRnbzlw").try_into().unwrap();
        let text = b"When I grow up, I want to be a watermelon";
        let sealed = seal(&secret, (&decode(CLIENT), &decode(server)), &decode(AUTH), salt, text).unwrap();
        let expected = "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK\
            6PBru3jl7A_yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN";
        assert_eq!(URL_SAFE_NO_PAD.encode(sealed), expected);
    }

    #[test]
    fn each_message_has_keys_of_its_own_and_a_bound() {
        let keys = Keys { p256dh: CLIENT.into(), auth: AUTH.into() };
        let (one, other) = (encrypt(&keys, b"text").unwrap(), encrypt(&keys, b"text").unwrap());
        assert!(one.len() == 86 + 4 + 1 + 16 && one[..16] != other[..16] && one[21..86] != other[21..86]);
        assert_eq!(encrypt(&keys, &[b'x'; TEXT_BYTES_MAX]).unwrap().len(), 4096);
        assert!(encrypt(&keys, &[b'x'; TEXT_BYTES_MAX + 1]).is_err());
        let mut point = decode(CLIENT);
        point[64] ^= 1;
        let off_the_curve = Keys { p256dh: URL_SAFE_NO_PAD.encode(point), auth: AUTH.into() };
        assert!(encrypt(&off_the_curve, b"text").is_err());
    }
}
