//! Invalid tokens and options, and the claims of well-known providers. The browser tests have a real provider.

use super::claims::Claims;
use super::keys::Keys;
use super::options::validate;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use jsonwebtoken::{Algorithm, Header};
use mail_api::admin::OidcOptions;
use mail_logins::sources::Flow;
use protocols_base::sasl::Password;
use ring::hmac;
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::{Value, json};

const ISSUER: &str = "https://id.example.org";
const NOW: u64 = 10_000;

fn merged(mut base: Value, changes: &Value) -> Value {
    base.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    base
}

fn options(changes: &Value) -> OidcOptions {
    serde_json::from_value(merged(json!({"issuer": ISSUER, "client_id": "mail"}), changes)).unwrap()
}

/// Those of a valid ID token, with changes.
fn claims(changes: &Value) -> Claims {
    let base =
        json!({"iss": ISSUER, "aud": "mail", "sub": "7", "exp": NOW + 1, "nonce": "n", "email": "a@example.org"});
    Claims(merged(base, changes))
}

/// Each case has changes and a part of the expected error, or "Ok".
fn expect<E: std::fmt::Debug>(check: impl Fn(&Value) -> Result<(), E>, cases: &[(Value, &str)]) {
    for (changes, expected) in cases {
        let found = format!("{:?}", check(changes));
        assert!(found.contains(expected), "{changes}: {found}");
    }
}

#[test]
fn an_id_token_is_bound_to_issuer_client_nonce_and_time() {
    let check = |reauthenticate, changes: &Value| {
        let (redirect_uri, state, verifier) = (String::new(), String::new(), Password::new(String::new()));
        let flow = Flow { redirect_uri, state, nonce: "n".into(), verifier, reauthenticate, issuer: None };
        claims(changes).check_id_token(&options(&json!({})), &flow, NOW)
    };
    let cases = [
        (json!({}), "Ok"),
        (json!({"aud": ["mail", "wiki"], "azp": "mail"}), "Ok"),
        (json!({"exp": 9_950.5, "iat": NOW + 60}), "Ok"),
        (json!({"iss": "https://id.example.org/"}), "another issuer"),
        (json!({"iss": "accounts.google.com"}), "another issuer"),
        (json!({"iss": [ISSUER]}), "another issuer"),
        (json!({"aud": "wiki", "azp": "mail"}), "another client"),
        (json!({"aud": ["mail", "wiki"]}), "another client"),
        (json!({"azp": "wiki"}), "another client"),
        (json!({"nonce": "m"}), "nonce"),
        (json!({"nonce": null}), "nonce"),
        (json!({"exp": NOW - 60}), "expired"),
        (json!({"exp": null}), "expired"),
        (json!({"nbf": NOW + 61}), "not valid yet"),
        (json!({"iat": "soon"}), "not valid yet"),
    ];
    expect(|changes| check(false, changes), &cases);
    let fresh = [(json!({"auth_time": NOW}), "Ok"), (json!({"auth_time": NOW - 121}), "fresh"), (json!({}), "fresh")];
    expect(|changes| check(true, changes), &fresh);
}

#[test]
fn an_id_token_is_no_access_token() {
    let cases = [
        (json!({}), "not an access token"),
        (json!({"nonce": null, "azp": "mail"}), "not an access token"),
        (json!({"typ": "ID", "scope": "email"}), "not an access token"),
        (json!({"typ": "Refresh", "scope": "email"}), "not an access token"),
        (json!({"scope": "email", "at_hash": "x"}), "not an access token"),
        (json!({"typ": "Bearer", "aud": ["account", "mail"], "azp": "desktop"}), "Ok"),
        (json!({"scp": "mail"}), "Ok"),
        (json!({"scope": "email"}), "Ok"),
        (json!({"typ": "Bearer", "aud": "account", "azp": "mail"}), "audience"),
        (json!({"typ": "Bearer", "aud": null}), "audience"),
        (json!({"typ": "Bearer", "exp": NOW}), "expired"),
        (json!({"typ": "Bearer", "cnf": {"jkt": "x"}}), "bound to a key"),
    ];
    let header = Header::new(Algorithm::RS256);
    expect(|changes| claims(changes).check_access_token(&header, &options(&json!({})), NOW), &cases);
}

#[test]
fn an_introspected_token_must_be_active_and_meant_for_us() {
    let cases = [
        (json!({"active": true, "aud": "imap"}), "Ok"),
        (json!({"active": true, "aud": null, "iss": null, "client_id": "imap"}), "Ok"),
        (json!({"active": false, "aud": "imap"}), "inactive"),
        (json!({"active": true, "aud": "mail", "client_id": "imap"}), "audience"),
        (json!({"active": true, "aud": null}), "audience"),
        (json!({"active": true, "token_type": "Bearer", "token_use": "refresh_token"}), "not an access token"),
    ];
    expect(|changes| claims(changes).check_introspection(&options(&json!({"audiences": ["imap"]})), NOW), &cases);
}

#[test]
fn only_a_verified_address_is_used() {
    let (plain, google) = (json!({}), json!({"issuer": "https://accounts.google.com"}));
    for (given, changes, is_used) in [
        (&plain, json!({}), false),
        (&plain, json!({"email_verified": true}), true),
        (&plain, json!({"email_verified": "true"}), true),
        (&plain, json!({"email_verified": "false"}), false),
        (&plain, json!({"xms_edov": true}), true),
        (&plain, json!({"xms_edov": "1"}), true),
        (&plain, json!({"xms_edov": "0"}), false),
        (&plain, json!({"email_verified": false, "xms_edov": true}), false),
        (&google, json!({"email_verified": true}), false),
        (&google, json!({"email_verified": true, "hd": "example.org"}), true),
        (&json!({"trust_addresses": true}), json!({"email_verified": false}), true),
    ] {
        assert_eq!(claims(&changes).user(&options(given)).unwrap().address == "a@example.org", is_used, "{changes}");
    }
    for subject in [json!(null), json!(""), json!("a\0b"), json!("x".repeat(256))] {
        assert!(claims(&json!({"sub": subject})).user(&options(&plain)).is_err());
    }
}

#[test]
fn only_a_published_signing_key_signs() {
    let [ours, other] = [1, 2].map(|seed| Ed25519KeyPair::from_seed_unchecked(&[seed; 32]).unwrap());
    let jwk = |key: &Ed25519KeyPair| json!({"kty": "OKP", "crv": "Ed25519", "x": BASE64.encode(key.public_key())});
    let symmetric = json!({"kty": "oct", "k": BASE64.encode(ours.public_key())});
    let set = json!({"keys": [{"kty": "new"}, symmetric, merged(jwk(&other), &json!({"use": "enc"})), jwk(&ours)]});
    let keys = Keys::parse(&set).unwrap();
    assert_eq!(keys.count(), 1);
    let passes = |header: Value, sign: &dyn Fn(&[u8]) -> String| {
        let message = [header, claims(&json!({})).0].map(|part| BASE64.encode(part.to_string())).join(".");
        let token = format!("{message}.{}", sign(message.as_bytes()));
        Claims::of_jwt(&token).is_ok_and(|(header, _)| keys.have_signed(&token, &header))
    };
    let by_us = |message: &[u8]| BASE64.encode(ours.sign(message));
    assert!(passes(json!({"alg": "EdDSA"}), &by_us));
    assert!(!passes(json!({"alg": "EdDSA"}), &|_| by_us(b"other claims")));
    assert!(!passes(json!({"alg": "ES256"}), &by_us));
    assert!(!passes(json!({"alg": "EdDSA", "kid": "unknown"}), &by_us));
    assert!(!passes(json!({"alg": "EdDSA", "crit": ["new"]}), &by_us));
    assert!(!passes(json!({"alg": "EdDSA", "jwk": jwk(&other)}), &|message| BASE64.encode(other.sign(message))));
    assert!(!passes(json!({"alg": "none"}), &|_| String::new()));
    let secret = hmac::Key::new(hmac::HMAC_SHA256, ours.public_key().as_ref());
    assert!(!passes(json!({"alg": "HS256"}), &|message| BASE64.encode(hmac::sign(&secret, message))));
}

#[test]
fn an_invalid_option_is_named() {
    let cases = [
        (json!({}), "Ok"),
        (json!({"issuer": "http://id.example.org"}), "--issuer"),
        (json!({"issuer": "https://a:b@id.example.org"}), "--issuer"),
        (json!({"issuer": "https://id.example.org/.well-known/openid-configuration"}), "must not end"),
        (json!({"client_id": ""}), "--client-id"),
        (json!({"label": "x".repeat(41)}), "1 to 40"),
        (json!({"scopes": ["a b"]}), "--scope"),
        (json!({"address_claim": "upn"}), "--trust-addresses"),
    ];
    expect(|changes| validate(&options(changes)), &cases);
}
