//! The key by which push services recognise the cluster (VAPID, RFC 8292). It is a setting of the directory, so that each node signs
//! with the same one, and announced to JMAP clients (RFC 9749).

use super::recent::Recent;
use crate::limits::{PUSH_KEY_WAIT, PUSH_TOKEN_REUSE_SECONDS, PUSH_TOKEN_SECONDS};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use mail_core::directory::Directory;
use mail_logins::auth::passwords::Writer;
use model::directory::DirectoryCommand;
use model::directory::registry;
use parking_lot::Mutex;
use ring::error::Unspecified;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair};
use serde_json::json;
use std::sync::Arc;

/// The cluster's key. Clones share what is parsed.
#[derive(Clone)]
pub struct PushKey {
    directory: Directory,
    parsed: Arc<Mutex<Option<Parsed>>>,
}

/// A value of the setting, and the keys in it.
type Parsed = (String, Arc<Pair>);

/// A key pair, and its public half in base64url.
struct Pair {
    pair: EcdsaKeyPair,
    public: String,
    /// `Authorization` fields that were signed with it.
    fields: Recent<String>,
}

impl PushKey {
    /// The key in this directory.
    pub fn new(directory: Directory) -> PushKey {
        PushKey { directory, parsed: Arc::default() }
    }

    /// The public key, an uncompressed point in base64url; `None` while the cluster has no key.
    pub fn public(&self) -> Option<String> {
        Some(self.pair()?.public.clone())
    }

    /// The header field `Authorization` of a request to the server with this origin (RFC 8292 sections 2 and 3). `contact` is a URI
    /// where its operator reaches the one of this cluster, the same in every call. A field is reused, so that the server can cache
    /// its validation (section 5).
    pub fn authorization(&self, origin: &str, contact: &str, now_seconds: u64) -> Option<String> {
        let pair = self.pair()?;
        if let Some(field) = pair.fields.get(origin, now_seconds) {
            return Some(field);
        }
        let claims = json!({ "aud": origin, "exp": now_seconds.saturating_add(PUSH_TOKEN_SECONDS), "sub": contact });
        let encode = |part: &serde_json::Value| URL_SAFE_NO_PAD.encode(part.to_string());
        let signed = format!("{}.{}", encode(&json!({ "typ": "JWT", "alg": "ES256" })), encode(&claims));
        let signature = pair.pair.sign(&SystemRandom::new(), signed.as_bytes()).ok()?;
        let field = format!("vapid t={signed}.{}, k={}", URL_SAFE_NO_PAD.encode(signature.as_ref()), pair.public);
        pair.fields.insert(origin, now_seconds, field.clone());
        Some(field)
    }

    /// Read each time: the setting is a row in memory, and another node may have made it.
    fn pair(&self) -> Option<Arc<Pair>> {
        let setting = self.directory.setting(&registry::WEB_PUSH_KEY).ok()??;
        let mut parsed = self.parsed.lock();
        if let Some((_, pair)) = parsed.as_ref().filter(|(text, _)| *text == setting) {
            return Some(pair.clone());
        }
        let pair = Arc::new(parse(&setting)?);
        *parsed = Some((setting, pair.clone()));
        Some(pair)
    }

    /// Makes the key when the cluster has none. The directory's leader does so, that there is one.
    pub async fn make(self, writer: Arc<dyn Writer>) {
        while self.pair().is_none() {
            if self.directory.catch_up().await && self.pair().is_none() {
                let Ok(value) = generate() else { return tracing::error!("failed to generate the push (VAPID) key") };
                let command = DirectoryCommand::SetSetting { name: registry::WEB_PUSH_KEY, value: Some(value.into()) };
                match writer.write(command).await {
                    Ok(_) => return,
                    Err(error) => tracing::debug!(error, "the key for push messages was not written, will retry"),
                }
            }
            tokio::time::sleep(PUSH_KEY_WAIT).await;
        }
    }
}

fn generate() -> Result<String, Unspecified> {
    let document = EcdsaKeyPair::generate_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &SystemRandom::new())?;
    Ok(URL_SAFE_NO_PAD.encode(document.as_ref()))
}

fn parse(setting: &str) -> Option<Pair> {
    let document = URL_SAFE_NO_PAD.decode(setting).ok()?;
    let pair = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &document, &SystemRandom::new()).ok()?;
    let public = URL_SAFE_NO_PAD.encode(pair.public_key().as_ref());
    Some(Pair { pair, public, fields: Recent::new(PUSH_TOKEN_REUSE_SECONDS) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_core::directory::DirectorySource;
    use model::directory::apply;
    use model::memory::MemoryTxn;
    use model::{Outcome, Read, ReadError};
    use ring::signature::{ECDSA_P256_SHA256_FIXED, UnparsedPublicKey};
    use serde_json::Value;

    struct Rows(MemoryTxn);

    impl DirectorySource for Rows {
        fn rows(&self) -> Result<Box<dyn Read + '_>, ReadError> {
            Ok(Box::new(self.0.clone()))
        }
    }

    #[test]
    fn requests_are_signed_by_the_key_that_is_announced() {
        let mut rows = MemoryTxn::new();
        assert!(PushKey::new(Directory::new(Rows(rows.clone()))).public().is_none());
        let command =
            DirectoryCommand::SetSetting { name: registry::WEB_PUSH_KEY, value: Some(generate().unwrap().into()) };
        apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap();
        let key = PushKey::new(Directory::new(Rows(rows)));
        let field = key.authorization("https://push.example.net", "https://mail.example.org", 1_453_480_568).unwrap();
        let (token, public) = field.strip_prefix("vapid t=").unwrap().split_once(", k=").unwrap();
        assert_eq!(key.public().as_deref(), Some(public));
        let (signed, signature) = token.rsplit_once('.').unwrap();
        let decode = |text: &str| URL_SAFE_NO_PAD.decode(text).unwrap();
        let public = decode(public);
        assert!(public.len() == 65 && public[0] == 4);
        UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, public).verify(signed.as_bytes(), &decode(signature)).unwrap();
        let (header, claims) = signed.split_once('.').unwrap();
        let parse = |part: &str| serde_json::from_slice::<Value>(&decode(part)).unwrap();
        assert_eq!(parse(header), json!({ "typ": "JWT", "alg": "ES256" }));
        let expected =
            json!({ "aud": "https://push.example.net", "exp": 1_453_523_768, "sub": "https://mail.example.org" });
        assert_eq!(parse(claims), expected);
        let later =
            |origin, seconds: u64| key.authorization(origin, "https://mail.example.org", 1_453_480_568 + seconds);
        assert_eq!(later("https://push.example.net", 3599).as_ref(), Some(&field));
        assert_ne!(later("https://other.example.net", 1).as_ref(), Some(&field));
        assert_ne!(later("https://push.example.net", 3600).as_ref(), Some(&field));
    }
}
