//! A provider's public keys (RFC 7517) and the signatures of tokens (RFC 7515). `jsonwebtoken` parses, ring verifies.

use jsonwebtoken::crypto::{CryptoProvider, JwtVerifier, KeyUtils};
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::jwk::Jwk;
use jsonwebtoken::signature::{Error, Verifier};
use jsonwebtoken::{Algorithm, AlgorithmFamily, DecodingKey, DecodingKeyKind, Header, Validation};
use mail_logins::sources::SourceError;
use ring::signature::{
    self as algorithms, RsaParameters, RsaPublicKeyComponents, UnparsedPublicKey, VerificationAlgorithm,
};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;
use std::collections::HashSet;

static RING: CryptoProvider = CryptoProvider {
    signer_factory: |_, _| Err(ErrorKind::UnsupportedAlgorithm.into()),
    verifier_factory: |algorithm, key| Ok(Box::new(RingVerifier(*algorithm, key.clone()))),
    key_utils: KeyUtils::new_unimplemented(),
};

/// At least one, and none symmetric.
pub struct Keys(Vec<Key>);

struct Key {
    id: Option<String>,
    /// Entra ID does not state it.
    algorithm: Option<Algorithm>,
    public: DecodingKey,
}

impl Keys {
    /// Skips keys for encryption and of unknown types (RFC 7517 section 5).
    pub fn parse(set: &Value) -> Result<Keys, SourceError> {
        // Fails only if it is installed already.
        RING.install_default().ok();
        let keys: Vec<_> = set["keys"].as_array().into_iter().flatten().filter_map(Key::parse).collect();
        if keys.is_empty() {
            return Err(SourceError::Unavailable("the provider publishes no RSA, ECDSA or Ed25519 signing key".into()));
        }
        Ok(Keys(keys))
    }

    pub fn count(&self) -> usize {
        self.0.len()
    }

    /// Checks no claim. Keys that the header carries or points to are ignored.
    pub fn have_signed(&self, token: &str, header: &Header) -> bool {
        let validation = Validation {
            required_spec_claims: HashSet::new(),
            validate_exp: false,
            validate_aud: false,
            ..Validation::new(header.alg)
        };
        self.0
            .iter()
            .any(|key| key.fits(header) && jsonwebtoken::decode::<IgnoredAny>(token, &key.public, &validation).is_ok())
    }
}

impl Key {
    fn parse(jwk: &Value) -> Option<Key> {
        let public = DecodingKey::from_jwk(&Jwk::deserialize(jwk).ok()?).ok()?;
        let algorithm = jwk["alg"].as_str().map(str::parse).transpose().ok()?;
        let signs = jwk["use"].as_str().is_none_or(|purpose| purpose == "sig");
        let id = jwk["kid"].as_str().map(str::to_owned);
        (signs && public.family() != AlgorithmFamily::Hmac).then_some(Key { id, algorithm, public })
    }

    /// RFC 8725 section 3.1.
    fn fits(&self, header: &Header) -> bool {
        (header.kid.is_none() || header.kid == self.id)
            && self.public.family() == header.alg.family()
            && self.algorithm.is_none_or(|algorithm| algorithm == header.alg)
    }
}

struct RingVerifier(Algorithm, DecodingKey);

impl JwtVerifier for RingVerifier {
    fn algorithm(&self) -> Algorithm {
        self.0
    }
}

impl Verifier<Vec<u8>> for RingVerifier {
    fn verify(&self, message: &[u8], signature: &Vec<u8>) -> Result<(), Error> {
        let rsa = |parameters: &RsaParameters| {
            let DecodingKeyKind::RsaModulusExponent { n, e } = self.1.kind() else { return false };
            // Some libraries write a sign byte before the modulus, which ring refuses.
            let n = n.strip_prefix(&[0]).unwrap_or(n);
            RsaPublicKeyComponents { n, e: e.as_slice() }.verify(parameters, message, signature).is_ok()
        };
        let curve = |algorithm: &'static dyn VerificationAlgorithm| {
            let point = self.1.try_get_as_bytes();
            point.is_ok_and(|point| UnparsedPublicKey::new(algorithm, point).verify(message, signature).is_ok())
        };
        let is_valid = match self.0 {
            Algorithm::RS256 => rsa(&algorithms::RSA_PKCS1_2048_8192_SHA256),
            Algorithm::RS384 => rsa(&algorithms::RSA_PKCS1_2048_8192_SHA384),
            Algorithm::RS512 => rsa(&algorithms::RSA_PKCS1_2048_8192_SHA512),
            Algorithm::PS256 => rsa(&algorithms::RSA_PSS_2048_8192_SHA256),
            Algorithm::PS384 => rsa(&algorithms::RSA_PSS_2048_8192_SHA384),
            Algorithm::PS512 => rsa(&algorithms::RSA_PSS_2048_8192_SHA512),
            Algorithm::ES256 => curve(&algorithms::ECDSA_P256_SHA256_FIXED),
            Algorithm::ES384 => curve(&algorithms::ECDSA_P384_SHA384_FIXED),
            Algorithm::EdDSA => curve(&algorithms::ED25519),
            _ => false,
        };
        is_valid.then_some(()).ok_or_else(Error::new)
    }
}
