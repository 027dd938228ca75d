//! Passkeys against an authenticator made of `ring`'s keys, as browsers describe one.

use super::*;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::digest::{SHA256, digest};
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair, Ed25519KeyPair, KeyPair};
use serde_json::json;

const ID: &[u8] = b"credential";
const PRESENT_AND_VERIFIED: u8 = 0x05;

enum Keys {
    P256(EcdsaKeyPair),
    Edwards(Ed25519KeyPair),
}

impl Keys {
    fn new(algorithm: i64) -> Keys {
        let random = SystemRandom::new();
        if algorithm == -8 {
            let document = Ed25519KeyPair::generate_pkcs8(&random).unwrap();
            return Keys::Edwards(Ed25519KeyPair::from_pkcs8(document.as_ref()).unwrap());
        }
        let kind = &ECDSA_P256_SHA256_ASN1_SIGNING;
        let document = EcdsaKeyPair::generate_pkcs8(kind, &random).unwrap();
        Keys::P256(EcdsaKeyPair::from_pkcs8(kind, document.as_ref(), &random).unwrap())
    }

    /// SubjectPublicKeyInfo.
    fn public(&self) -> Vec<u8> {
        let head = |text: &str| URL_SAFE_NO_PAD.decode(text).unwrap();
        match self {
            Keys::P256(keys) => [&head("MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgA")[..], keys.public_key().as_ref()].concat(),
            Keys::Edwards(keys) => [&head("MCowBQYDK2VwAyEA")[..], keys.public_key().as_ref()].concat(),
        }
    }

    fn sign(&self, message: &[u8]) -> Vec<u8> {
        match self {
            Keys::P256(keys) => keys.sign(&SystemRandom::new(), message).unwrap().as_ref().to_vec(),
            Keys::Edwards(keys) => keys.sign(message).as_ref().to_vec(),
        }
    }
}

fn site() -> Site {
    Site::new("https://mail.example.org:443").unwrap()
}

fn authenticator_data(site: &str, flags: u8, counter: u32) -> Vec<u8> {
    [digest(&SHA256, site.as_bytes()).as_ref(), &[flags], &counter.to_be_bytes()].concat()
}

/// A new passkey and its keys.
fn created(algorithm: i64, counter: u32) -> (Passkey, Keys) {
    let keys = Keys::new(algorithm);
    let mut data = authenticator_data("mail.example.org", PRESENT_AND_VERIFIED | 0x40, counter);
    data.extend([&[0; 16][..], &[0, 10], ID, b"a COSE key that is not read"].concat());
    let credential = create(&site(), &data, (algorithm, &keys.public())).unwrap();
    assert_eq!(credential.id, ID);
    (Passkey::new(credential, &site(), "Phone".to_owned(), 1), keys)
}

/// Logs in with this authenticator data and challenge.
fn log_in(passkey: &mut Passkey, keys: &Keys, data: &[u8], challenge: &[u8], now: u64) -> Result<(), Refusal> {
    let client_data = b"{}";
    let signature = keys.sign(&[data, digest(&SHA256, client_data).as_ref()].concat());
    passkey.accept(&site(), (data, client_data, &signature), (challenge, 100), now)
}

#[test]
fn a_login_is_accepted_once_for_each_challenge() {
    for algorithm in [-7, -8] {
        let (mut passkey, keys) = created(algorithm, 0);
        let data = authenticator_data("mail.example.org", PRESENT_AND_VERIFIED, 0);
        assert_eq!(log_in(&mut passkey, &keys, &data, b"1", 5), Ok(()));
        // Any node reads what another one has written.
        passkey = Passkey::decode(&passkey.encode()).unwrap();
        assert_eq!(log_in(&mut passkey, &keys, &data, b"1", 6), Err(Refusal::Challenge));
        assert_eq!(log_in(&mut passkey, &keys, &data, b"2", 7), Ok(()));
        assert_eq!(passkey.used_at, Some(7));
        assert_eq!(log_in(&mut passkey, &created(algorithm, 0).1, &data, b"3", 7), Err(Refusal::Signature));
    }
}

#[test]
fn other_sites_and_users_that_were_not_verified_are_refused() {
    let (mut passkey, keys) = created(-7, 0);
    for (data, refusal) in [
        (authenticator_data("evil.example", PRESENT_AND_VERIFIED, 0), Refusal::Site),
        (authenticator_data("mail.example.org", 0x01, 0), Refusal::NotVerified),
        (authenticator_data("mail.example.org", 0x04, 0), Refusal::NotVerified),
        (vec![0; 36], Refusal::Malformed),
    ] {
        assert_eq!(log_in(&mut passkey, &keys, &data, b"1", 5), Err(refusal));
    }
    let elsewhere = Site::new("https://other.example.org").unwrap();
    assert_eq!(passkey.accept(&elsewhere, (&[], &[], &[]), (&[], 9), 1), Err(Refusal::Site));
}

#[test]
fn a_signature_counter_only_rises_unless_it_is_always_zero() {
    let (mut passkey, keys) = created(-7, 3);
    for (number, (counter, expected)) in
        [(3, Err(Refusal::Counter)), (0, Err(Refusal::Counter)), (4, Ok(())), (4, Err(Refusal::Counter)), (9, Ok(()))]
            .into_iter()
            .enumerate()
    {
        let data = authenticator_data("mail.example.org", PRESENT_AND_VERIFIED, counter);
        assert_eq!(log_in(&mut passkey, &keys, &data, &[number as u8], 5), expected, "{number}");
    }
}

#[test]
fn client_data_is_for_one_site_and_ceremony() {
    let data = |kind: &str, origin: &str, more: bool| {
        let challenge = URL_SAFE_NO_PAD.encode("challenge");
        json!({ "type": kind, "challenge": challenge, "origin": origin, "crossOrigin": more, "x": 1 }).to_string()
    };
    let parse = |text: &str| ClientData::parse(text.as_bytes(), &site(), Ceremony::Get).map(|data| data.challenge);
    assert_eq!(parse(&data("webauthn.get", "https://mail.example.org", false)), Ok(b"challenge".to_vec()));
    for wrong in [
        data("webauthn.create", "https://mail.example.org", false),
        data("webauthn.get", "https://mail.example.org.evil.example", false),
        data("webauthn.get", "http://mail.example.org", false),
        data("webauthn.get", "https://mail.example.org", true),
    ] {
        assert_eq!(parse(&wrong), Err(Refusal::Site), "{wrong}");
    }
    assert_eq!(parse("[]"), Err(Refusal::Malformed));
}

#[test]
fn a_site_has_a_name() {
    let of = |server: &str| Site::new(server).map(|site| site.id().to_owned());
    assert_eq!(of("https://Mail.example.org:8443").as_deref(), Some("mail.example.org"));
    assert_eq!(of("https://localhost:1").as_deref(), Some("localhost"));
    for server in ["https://192.0.2.1", "https://[2001:db8::1]:443", "http://mail.example.org", "https://", ""] {
        assert_eq!(of(server), None, "{server}");
    }
}

#[test]
fn keys_of_other_kinds_are_refused() {
    let keys = Keys::new(-7).public();
    let data = [authenticator_data("mail.example.org", 0x45, 0), vec![0; 18]].concat();
    for (algorithm, key) in [(-8, &keys[..]), (-257, &keys), (-35, &keys), (-7, &keys[..90]), (-7, &[])] {
        assert_eq!(create(&site(), &data, (algorithm, key)), Err(Refusal::Key));
    }
    let without = authenticator_data("mail.example.org", PRESENT_AND_VERIFIED, 0);
    assert_eq!(create(&site(), &without, (-7, &keys)), Err(Refusal::Malformed));
}
