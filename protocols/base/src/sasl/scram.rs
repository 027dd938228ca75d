//! Server side of SCRAM-SHA-1 and SCRAM-SHA-256 (RFC 5802, RFC 7677) with and without channel binding, and the keys an account keeps for it.
//! One type per waiting state, so that a message cannot be taken in the wrong one.

use super::hash::{Hash, Output};
use super::name::{comparable, is_same};
use super::{Failure, Material, Mechanism, Password, prepare_name, text};
use crate::limits::sasl::{NONCE_BYTES_MAX, SCRAM_ITERATIONS_MAX, SCRAM_SALT_BYTES};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use std::num::NonZeroU32;
use subtle::ConstantTimeEq as _;
use zeroize::Zeroizing;

/// What an account keeps so that its owner can prove to know the password: nothing that can log in elsewhere. Keys by SHA-1 have
/// 20 bytes, then zeroes.
#[derive(Clone, PartialEq, Eq)]
pub struct ScramKeys {
    /// Random bytes of this account, [`SCRAM_SALT_BYTES`] long when made by this code.
    pub salt: Vec<u8>,
    /// PBKDF2 rounds.
    pub iterations: u32,
    /// `H(HMAC(SaltedPassword, "Client Key"))`.
    pub stored_key: [u8; 32],
    /// `HMAC(SaltedPassword, "Server Key")`.
    pub server_key: [u8; 32],
}

impl std::fmt::Debug for ScramKeys {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("ScramKeys").field("iterations", &self.iterations).finish_non_exhaustive()
    }
}

impl ScramKeys {
    /// Derives the keys from a prepared password (see [`super::prepare_password`]). Takes milliseconds.
    ///
    /// # Errors
    /// `TooLong` when `iterations` is above the bound, `Malformed` when it is zero.
    pub fn derive(password: &Password, salt: &[u8], iterations: u32) -> Result<ScramKeys, Failure> {
        ScramKeys::derive_by(Hash::Sha256, password, salt, iterations)
    }

    /// As [`Self::derive`], for SCRAM-SHA-1.
    ///
    /// # Errors
    /// As [`Self::derive`].
    pub fn derive_sha1(password: &Password, salt: &[u8], iterations: u32) -> Result<ScramKeys, Failure> {
        ScramKeys::derive_by(Hash::Sha1, password, salt, iterations)
    }

    fn derive_by(hash: Hash, password: &Password, salt: &[u8], iterations: u32) -> Result<ScramKeys, Failure> {
        if iterations > SCRAM_ITERATIONS_MAX {
            return Err(Failure::TooLong);
        }
        let rounds = NonZeroU32::new(iterations).ok_or(Failure::Malformed)?;
        let salted = Zeroizing::new(hash.salted(password.as_bytes(), salt, rounds));
        let client_key = Zeroizing::new(hash.hmac(&salted, &[b"Client Key"]));
        Ok(ScramKeys {
            salt: salt.to_vec(),
            iterations,
            stored_key: hash.digest(&client_key),
            server_key: hash.hmac(&salted, &[b"Server Key"]),
        })
    }

    /// Keys that no password fits, the same each time for the same name in whatever form, as those of an account are, so
    /// that guessing finds no accounts.
    pub fn made_up(username: &str, material: &Material) -> ScramKeys {
        let username = comparable(username);
        let mut salt = hmac(&material.fake_salt_key, &[b"salt", username.as_bytes()]).to_vec();
        salt.truncate(SCRAM_SALT_BYTES);
        ScramKeys {
            salt,
            iterations: material.fake_iterations,
            stored_key: hmac(&material.fake_salt_key, &[b"stored", username.as_bytes()]),
            server_key: hmac(&material.fake_salt_key, &[b"server", username.as_bytes()]),
        }
    }
}

/// The client's first message is here; the keys of the account are awaited.
pub(super) struct AwaitKeys {
    hash: Hash,
    username: String,
    authzid: Option<String>,
    /// `cbind-input`: the GS2 header and the data of the channel.
    binding: Vec<u8>,
    client_first_bare: String,
    client_nonce: String,
    material: Material,
}

/// The server's first message is sent; the client's proof is awaited.
pub(super) struct AwaitFinal {
    hash: Hash,
    username: String,
    authzid: Option<String>,
    binding: Vec<u8>,
    nonce: String,
    /// `client-first-message-bare "," server-first-message`, the beginning of AuthMessage.
    exchanged: String,
    keys: ScramKeys,
    known: bool,
}

/// The proof was right.
pub(super) struct Verified {
    pub(super) username: String,
    pub(super) authzid: Option<String>,
    /// `v=` and the server's own proof, to be sent as last challenge.
    pub(super) server_final: Vec<u8>,
}

/// ```abnf
/// client-first-message      = gs2-header client-first-message-bare
/// gs2-header                = gs2-cbind-flag "," [ "a=" saslname ] ","
/// gs2-cbind-flag            = ("p=" cb-name) / "n" / "y"
/// client-first-message-bare = [reserved-mext ","] username "," nonce ["," extensions]   ; RFC 5802 section 7
/// ```
pub(super) fn client_first(mechanism: Mechanism, message: &[u8], material: Material) -> Result<AwaitKeys, Failure> {
    let message = text(message)?;
    let mut parts = message.splitn(3, ',');
    let (Some(flag), Some(authzid), Some(bare)) = (parts.next(), parts.next(), parts.next()) else {
        return Err(Failure::Malformed);
    };
    // RFC 5802 section 6.
    let bound: &[u8] = match (flag, mechanism.binds_channel(), &material.binding) {
        ("p=tls-exporter", true, Some(binding)) => &binding.0,
        // "y": the client could bind and has seen no offer. If there was one, it was removed on the way.
        ("n", false, _) | ("y", false, None) => &[],
        _ if flag == "n" || flag == "y" || flag.starts_with("p=") => return Err(Failure::ChannelBinding),
        _ => return Err(Failure::Malformed),
    };
    let authzid = match authzid.strip_prefix("a=") {
        Some(name) => Some(prepare_name(&unescape(name)?)?),
        None if authzid.is_empty() => None,
        None => return Err(Failure::Malformed),
    };
    if bare.starts_with("m=") {
        return Err(Failure::Extension);
    }
    let mut attributes = bare.split(',');
    let username = attributes.next().and_then(|field| field.strip_prefix("n=")).ok_or(Failure::Malformed)?;
    let nonce = attributes.next().and_then(|field| field.strip_prefix("r=")).ok_or(Failure::Malformed)?;
    if nonce.len() > NONCE_BYTES_MAX {
        return Err(Failure::TooLong);
    }
    if nonce.is_empty() || !nonce.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Err(Failure::Malformed);
    }
    let username = prepare_name(&unescape(username)?)?;
    Ok(AwaitKeys {
        hash: if mechanism.is_sha1() { Hash::Sha1 } else { Hash::Sha256 },
        authzid: authzid.filter(|identity| !is_same(identity, &username)),
        username,
        binding: [message.strip_suffix(bare).unwrap_or_default().as_bytes(), bound].concat(),
        client_first_bare: bare.to_owned(),
        client_nonce: nonce.to_owned(),
        material,
    })
}

impl AwaitKeys {
    /// Whose keys are awaited.
    pub(super) fn username(&self) -> &str {
        &self.username
    }

    /// Makes the server's first message.
    pub(super) fn challenge(self, keys: Option<ScramKeys>) -> (AwaitFinal, Vec<u8>) {
        let known = keys.is_some();
        let keys = keys.unwrap_or_else(|| ScramKeys::made_up(&self.username, &self.material));
        let nonce = format!("{}{}", self.client_nonce, self.material.nonce);
        let server_first = format!("r={nonce},s={},i={}", STANDARD.encode(&keys.salt), keys.iterations);
        let next = AwaitFinal {
            hash: self.hash,
            username: self.username,
            authzid: self.authzid,
            binding: self.binding,
            exchanged: format!("{},{server_first}", self.client_first_bare),
            nonce,
            keys,
            known,
        };
        (next, server_first.into_bytes())
    }
}

impl AwaitFinal {
    /// ```abnf
    /// client-final-message-without-proof = channel-binding "," nonce ["," extensions]
    /// client-final-message               = client-final-message-without-proof "," proof   ; RFC 5802 section 7
    /// ```
    pub(super) fn verify(self, message: &[u8]) -> Result<Verified, Failure> {
        let message = text(message)?;
        let (without_proof, proof) = message.rsplit_once(",p=").ok_or(Failure::Malformed)?;
        let mut attributes = without_proof.split(',');
        let binding = attributes.next().and_then(|field| field.strip_prefix("c=")).ok_or(Failure::Malformed)?;
        let nonce = attributes.next().and_then(|field| field.strip_prefix("r=")).ok_or(Failure::Malformed)?;
        // RFC 5802 section 6: the binding repeats the GS2 header, so that it cannot be changed on the way.
        if STANDARD.decode(binding).ok() != Some(self.binding) {
            return Err(Failure::ChannelBinding);
        }
        if nonce != self.nonce {
            return Err(Failure::Malformed);
        }
        let proof = STANDARD.decode(proof).ok().filter(|proof| proof.len() == self.hash.bytes());
        let proof = proof.ok_or(Failure::Malformed)?;
        let auth_message: [&[u8]; 3] = [self.exchanged.as_bytes(), b",", without_proof.as_bytes()];
        // RFC 5802 section 3: ClientKey is ClientProof xor ClientSignature, and its hash must be the stored key.
        let mut client_key = self.hash.hmac(&self.keys.stored_key, &auth_message);
        for (byte, proven) in client_key.iter_mut().zip(proof) {
            *byte ^= proven;
        }
        let proven = self.hash.digest(&client_key).ct_eq(&self.keys.stored_key);
        if !bool::from(proven) || !self.known {
            return Err(Failure::BadCredentials);
        }
        let signature = self.hash.hmac(&self.keys.server_key, &auth_message);
        let server_final = format!("v={}", STANDARD.encode(self.hash.significant(&signature))).into_bytes();
        Ok(Verified { username: self.username, authzid: self.authzid, server_final })
    }
}

/// `saslname`: `=2C` is a comma, `=3D` an equals sign, any other `=` is an error (RFC 5802 section 5.1).
pub(super) fn unescape(name: &str) -> Result<String, Failure> {
    let mut parts = name.split('=');
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (sign, rest) = match (part.strip_prefix("2C"), part.strip_prefix("3D")) {
            (Some(rest), _) => (',', rest),
            (_, Some(rest)) => ('=', rest),
            _ => return Err(Failure::Malformed),
        };
        plain.push(sign);
        plain.push_str(rest);
    }
    Ok(plain)
}

fn hmac(key: &Output, parts: &[&[u8]]) -> Output {
    Hash::Sha256.hmac(key, parts)
}

#[cfg(test)]
mod tests {
    use super::super::{ChannelBinding, Server, Step};
    use super::*;

    /// The example of RFC 7677 section 3.
    const CLIENT_FIRST: &[u8] = b"n,,n=user,r=rOprNGfwEbeRWgbNEkqO";
    const SERVER_FIRST: &[u8] =
        b"r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";
    const CLIENT_FINAL: &[u8] =
        b"c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
    const SERVER_FINAL: &[u8] = b"v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=";

    fn material() -> Material {
        Material {
            nonce: "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0".into(),
            fake_salt_key: [9; 32],
            fake_iterations: 4096,
            binding: None,
        }
    }

    fn keys() -> ScramKeys {
        let salt = STANDARD.decode("W22ZaJ0SNY7soEsUEjb6gQ==").unwrap();
        ScramKeys::derive(&Password::new("pencil".into()), &salt, 4096).unwrap()
    }

    #[test]
    fn the_example_of_rfc_7677_works() {
        let (mut server, step) = Server::start(Mechanism::ScramSha256, material(), Some(CLIENT_FIRST));
        assert_eq!(step, Step::NeedScram { username: "user".into() });
        assert_eq!(server.scram_keys(Some(keys())), Step::Challenge(SERVER_FIRST.to_vec()));
        assert_eq!(server.respond(CLIENT_FINAL), Step::Challenge(SERVER_FINAL.to_vec()));
        assert_eq!(server.respond(b""), Step::Done { username: "user".into(), authzid: None });
    }

    #[test]
    fn the_example_of_rfc_5802_works_with_the_keys_of_sha_1_only() {
        const NONCE: &str = "r=fyko+d2lbbFgONRv9qkxdawL3rfcNHYJY1ZVvWVs7j";
        let (password, salt) = (Password::new("pencil".into()), STANDARD.decode("QSXCR+Q6sek8bf92").unwrap());
        let log_in = |keys: Result<ScramKeys, Failure>| {
            let material = Material { nonce: "3rfcNHYJY1ZVvWVs7j".into(), ..material() };
            let first = b"n,,n=user,r=fyko+d2lbbFgONRv9qkxdawL";
            let (mut server, _) = Server::start(Mechanism::ScramSha1, material, Some(first));
            server.scram_keys(keys.ok());
            server.respond(format!("c=biws,{NONCE},p=v0X8v3Bz2T0CJGbJQyF0X+HI4Ts=").as_bytes())
        };
        let server_final = b"v=rmF9pqV8S7suAoZWja4dJRkFsKQ=".to_vec();
        assert_eq!(log_in(ScramKeys::derive_sha1(&password, &salt, 4096)), Step::Challenge(server_final));
        assert_eq!(log_in(ScramKeys::derive(&password, &salt, 4096)), Step::Failed(Failure::BadCredentials));
    }

    #[test]
    fn a_wrong_proof_nonce_or_binding_fails() {
        let good = String::from_utf8(CLIENT_FINAL.to_vec()).unwrap();
        for (bad, failure) in [
            (good.replace("p=dHz", "p=dHy"), Failure::BadCredentials),
            (good.replace("r=rO", "r=rP"), Failure::Malformed),
            (good.replace("c=biws", "c=eSws"), Failure::ChannelBinding),
            (good.replace(",p=", ",q="), Failure::Malformed),
        ] {
            let (mut server, _) = Server::start(Mechanism::ScramSha256, material(), Some(CLIENT_FIRST));
            server.scram_keys(Some(keys()));
            assert_eq!(server.respond(bad.as_bytes()), Step::Failed(failure), "{bad}");
        }
    }

    #[test]
    fn an_unknown_user_gets_the_same_salt_each_time_and_fails_only_at_the_end() {
        let challenge = |name: &str| {
            let first = format!("n,,n={name},r=abc");
            let (mut server, _) = Server::start(Mechanism::ScramSha256, material(), Some(first.as_bytes()));
            let step = server.scram_keys(None);
            let Step::Challenge(challenge) = step else { panic!("{step:?}") };
            let nonce = format!("abc{}", material().nonce);
            let proof = STANDARD.encode([0; 32]);
            let last = server.respond(format!("c=biws,r={nonce},p={proof}").as_bytes());
            assert_eq!(last, Step::Failed(Failure::BadCredentials));
            challenge
        };
        assert_eq!(challenge("nobody"), challenge("nobody"));
        assert_ne!(challenge("nobody"), challenge("noone"));
        assert!(String::from_utf8(challenge("nobody")).unwrap().ends_with(",i=4096"));
    }

    #[test]
    fn gs2_headers_are_taken_or_refused_as_the_rfc_says() {
        let start = |first: &[u8]| Server::start(Mechanism::ScramSha256, material(), Some(first)).1;
        assert_eq!(start(b"y,,n=user,r=abc"), Step::NeedScram { username: "user".into() });
        assert_eq!(start(b"n,a=boss,n=us=2Cer=3D,r=abc"), Step::NeedScram { username: "us,er=".into() });
        assert_eq!(start(b"p=tls-exporter,,n=user,r=abc"), Step::Failed(Failure::ChannelBinding));
        assert_eq!(start(b"n,,m=x,n=user,r=abc"), Step::Failed(Failure::Extension));
        for bad in [
            &b""[..],
            b"n",
            b"n,,",
            b"n,,n=user",
            b"n,,n=us=er,r=abc",
            b"n,,n=user,r=",
            b"z,,n=user,r=abc",
            b"n,b,n=user,r=abc",
        ] {
            assert_eq!(start(bad), Step::Failed(Failure::Malformed), "{bad:?}");
        }
    }

    #[test]
    fn a_right_proof_counts_only_on_the_connection_that_it_is_bound_to() {
        const HEADER: &str = "p=tls-exporter,,";
        const BARE: &str = "n=user,r=rOprNGfwEbeRWgbNEkqO";
        let log_in = |seen_by_client: [u8; 32]| {
            let (material, first) = (material().bound_to(Some(ChannelBinding([1; 32]))), format!("{HEADER}{BARE}"));
            let (mut server, _) = Server::start(Mechanism::ScramSha256Plus, material, Some(first.as_bytes()));
            server.scram_keys(Some(keys()));
            let nonce = text(SERVER_FIRST).unwrap().split(',').next().unwrap();
            let last = format!("c={},{nonce}", STANDARD.encode([HEADER.as_bytes(), &seen_by_client].concat()));
            let salted = Hash::Sha256.salted(b"pencil", &keys().salt, NonZeroU32::new(4096).unwrap());
            let signature = hmac(&keys().stored_key, &[BARE.as_bytes(), b",", SERVER_FIRST, b",", last.as_bytes()]);
            let proof: Vec<u8> =
                hmac(&salted, &[b"Client Key"]).iter().zip(signature).map(|(key, mask)| key ^ mask).collect();
            server.respond(format!("{last},p={}", STANDARD.encode(proof)).as_bytes())
        };
        assert!(matches!(log_in([1; 32]), Step::Challenge(_)));
        assert_eq!(log_in([2; 32]), Step::Failed(Failure::ChannelBinding));
    }

    #[test]
    fn an_offer_of_channel_binding_cannot_be_removed_on_the_way() {
        let accepted = |mechanism, binding| {
            ["n", "y", "p=tls-exporter", "p=tls-unique"].map(|flag| {
                let first = format!("{flag},,n=user,r=abc");
                Server::start(mechanism, material().bound_to(binding), Some(first.as_bytes())).1
                    != Step::Failed(Failure::ChannelBinding)
            })
        };
        let offer = Some(ChannelBinding([1; 32]));
        assert_eq!(accepted(Mechanism::ScramSha256, offer), [true, false, false, false]);
        assert_eq!(accepted(Mechanism::ScramSha256Plus, offer), [false, false, true, false]);
        assert_eq!(accepted(Mechanism::ScramSha256Plus, None), [false; 4]);
    }
}
