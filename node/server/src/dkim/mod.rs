//! Generates private DKIM keys from the system's randomness. `mail_core::dkim` stores them and signs.

mod rsa;

use crate::context::Services;
use mail_core::dkim::{KeyGenerator, KeyManager};
use protocols_auth::dkim::Algorithm;
use std::sync::Arc;

/// Generates real keys.
pub struct SystemKeyGenerator;

impl KeyGenerator for SystemKeyGenerator {
    fn private_key(&self, algorithm: Algorithm) -> Result<Vec<u8>, String> {
        match algorithm {
            Algorithm::Ed25519Sha256 => Ok(mail_core::ids::random::<32>().to_vec()),
            Algorithm::RsaSha256 => {
                rsa::private_key().map_err(|error| format!("failed to generate an RSA key: {error}"))
            }
        }
    }
}

/// The key manager for the cluster of this node.
pub fn key_manager(services: &Services) -> KeyManager {
    KeyManager::new(
        services.cluster.clone(),
        services.directory.clone(),
        Arc::clone(&services.clock),
        Arc::new(SystemKeyGenerator),
    )
}
