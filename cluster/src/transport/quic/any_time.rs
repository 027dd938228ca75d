//! Verifies the certificates of members without regard to this node's clock, so that a node with a wrong clock can
//! connect and learn the time. Issuer, name and signatures are checked as ever, and then the pinned key. The dates add
//! nothing: every member holds the authority's key, and can sign any.

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{CertificateError, DigitallySignedStruct, DistinguishedName, Error, SignatureScheme};
use std::sync::Arc;

/// Wraps a verifier of servers or of clients.
#[derive(Debug)]
pub struct AnyTime<V: ?Sized>(pub Arc<V>);

/// Verifies at `now`, or else at the nearest time at which the certificate is valid.
pub fn verify<T>(now: UnixTime, verify_at: impl Fn(UnixTime) -> Result<T, Error>) -> Result<T, Error> {
    match verify_at(now) {
        Err(Error::InvalidCertificate(
            CertificateError::ExpiredContext { not_after: at, .. }
            | CertificateError::NotValidYetContext { not_before: at, .. },
        )) => verify_at(at),
        verdict => verdict,
    }
}

/// The methods that both traits have.
macro_rules! delegate_signatures {
    () => {
        fn verify_tls12_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            self.0.verify_tls12_signature(message, certificate, signature)
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            self.0.verify_tls13_signature(message, certificate, signature)
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            self.0.supported_verify_schemes()
        }
    };
}

impl<V: ServerCertVerifier> ServerCertVerifier for AnyTime<V> {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        verify(now, |at| self.0.verify_server_cert(end_entity, intermediates, name, ocsp_response, at))
    }

    delegate_signatures!();
}

impl ClientCertVerifier for AnyTime<dyn ClientCertVerifier> {
    fn client_auth_mandatory(&self) -> bool {
        self.0.client_auth_mandatory()
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        self.0.root_hint_subjects()
    }

    fn verify_client_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        verify(now, |at| self.0.verify_client_cert(end_entity, intermediates, at))
    }

    delegate_signatures!();
}
