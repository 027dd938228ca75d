//! The one choice of a cryptography library for TLS, inside the cluster and outside.

use rustls::crypto::CryptoProvider;
use std::sync::Arc;

/// The cryptographic algorithms of all TLS.
#[expect(deprecated, reason = "ring has no post-quantum key exchange, but the other provider is a large C library")]
pub fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}
