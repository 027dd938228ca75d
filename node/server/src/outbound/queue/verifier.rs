//! Checks the certificates of mail hosts where no known authority has to vouch for them: any certificate will do, or those that the
//! host's TLSA records name (RFC 7672 section 3).

use super::tls_policy::Records;
use protocols_base::x509::public_key_info;
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, verify_tls13_signature_with_raw_key};
use rustls::pki_types::{CertificateDer, ServerName, SubjectPublicKeyInfoDer, UnixTime};
use rustls::{CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};
use std::sync::Arc;
use webpki::RawPublicKeyEntity;

/// See the module. The handshake itself must be genuine in any case.
#[derive(Debug)]
struct Verifier {
    provider: Arc<CryptoProvider>,
    /// `None` takes any certificate.
    records: Option<Arc<Records>>,
}

/// TLS with a host whose certificate these records name, or with any certificate.
///
/// # Errors
/// When TLS cannot be configured.
pub fn client_config(records: Option<Arc<Records>>) -> Result<ClientConfig, Error> {
    let provider = cluster::tls_provider();
    let verifier = Arc::new(Verifier { provider: provider.clone(), records });
    let config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .dangerous()
        .with_custom_certificate_verifier(verifier)
        .with_no_client_auth();
    Ok(config)
}

impl Verifier {
    /// Whether the chain ends at an authority that the records name. RFC 7672 section 3.2.2: the certificate must then be valid for the
    /// host or for the domain.
    fn verify_anchors(
        &self,
        records: &Records,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let mut anchors = RootCertStore::empty();
        let sent = intermediates.iter().filter(|certificate| records.tlsa.name_anchor(certificate));
        let published = records.tlsa.anchors().map(CertificateDer::from);
        anchors.add_parsable_certificates(
            sent.map(|certificate| certificate.clone().into_owned()).chain(published.map(CertificateDer::into_owned)),
        );
        if anchors.is_empty() {
            return Err(Error::General("no TLSA record matches the certificate".into()));
        }
        let verifier = WebPkiServerVerifier::builder_with_provider(Arc::new(anchors), self.provider.clone()).build();
        let verifier = verifier.map_err(|error| Error::General(error.to_string()))?;
        let verify = |name: &str| {
            let name = ServerName::try_from(name).map_err(|error| Error::General(error.to_string()))?;
            verifier.verify_server_cert(end_entity, intermediates, &name, &[], now)
        };
        verify(&records.host).or_else(|error| verify(&records.domain).map_err(|_| error))
    }
}

/// The handshake is verified with the key alone: webpki parses no X.509 v1 certificates, which many mail hosts made for themselves.
fn public_key<'a>(certificate: &'a CertificateDer<'_>) -> Result<SubjectPublicKeyInfoDer<'a>, Error> {
    Ok(public_key_info(certificate).ok_or(CertificateError::BadEncoding)?.into())
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        match &self.records {
            Some(records) if !records.tlsa.name_end_entity(end_entity) => {
                self.verify_anchors(records, end_entity, intermediates, now)
            }
            _ => Ok(ServerCertVerified::assertion()),
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key = public_key(certificate)?;
        let key = RawPublicKeyEntity::try_from(&key).map_err(|_| CertificateError::BadEncoding)?;
        // In TLS 1.2 a scheme does not name the curve, so it has several algorithms.
        let schemes = self.provider.signature_verification_algorithms.mapping.iter();
        let mut algorithms = schemes.filter(|(scheme, _)| *scheme == signature.scheme).flat_map(|(_, all)| all.iter());
        if algorithms.any(|algorithm| key.verify_signature(*algorithm, message, signature.signature()).is_ok()) {
            return Ok(HandshakeSignatureValid::assertion());
        }
        Err(CertificateError::BadSignature.into())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        verify_tls13_signature_with_raw_key(message, &public_key(certificate)?, signature, algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}
