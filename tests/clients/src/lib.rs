//! What tests, benchmarks and fault injection use to look at a server from outside: small blocking mail clients that
//! return the responses unchanged, the output of `mailnode status --json`, and the library that moves a node's clock.
//! Must not know how a node works.
#![forbid(unsafe_code)]

pub mod clock;
pub mod dav;
pub mod http;
pub mod imap;
pub mod pop3;
pub mod smtp;
mod view;

pub use view::View;

/// The cryptographic algorithms of the tests' TLS, which are the node's.
#[expect(deprecated, reason = "as in `cluster::tls_provider`")]
pub fn tls_provider() -> std::sync::Arc<rustls::crypto::CryptoProvider> {
    rustls::crypto::ring::default_provider().into()
}
