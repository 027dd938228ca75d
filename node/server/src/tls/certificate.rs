//! A chain with its key, and what it says of names and dates.

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use der::asn1::{AnyRef, GeneralizedTime, UtcTime};
use der::{Decode as _, SliceReader, Tagged as _};
use mail_operations::acme::{Key, Validity};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::sign::CertifiedKey;
use std::sync::Arc;
use webpki::EndEntityCert;

/// 2.5.29.35 (RFC 5280 section 4.2.1.1).
const AUTHORITY_KEY_IDENTIFIER: [u8; 3] = [0x55, 0x1d, 0x23];

/// Cheap to clone.
#[derive(Clone, Debug)]
pub struct Certificate(pub(super) Arc<CertifiedKey>);

impl Certificate {
    /// Parses a chain from an ACME server.
    ///
    /// # Errors
    /// When it is malformed, or for another key.
    pub fn issued(chain: &str, key: &Key) -> Result<Certificate, String> {
        let chain =
            CertificateDer::pem_slice_iter(chain.as_bytes()).collect::<Result<_, _>>().map_err(|_| "not PEM")?;
        let key = PrivateKeyDer::Pkcs8(STANDARD.decode(&key.private).map_err(|_| "the stored key is damaged")?.into());
        let certified = CertifiedKey::from_der(chain, key, &cluster::tls_provider());
        certified.map(|certified| Certificate(Arc::new(certified))).map_err(|error| error.to_string())
    }

    pub(super) fn end_entity(&self) -> &[u8] {
        self.0.cert.first().map_or(&[], |certificate| certificate)
    }

    fn parsed(&self) -> Option<EndEntityCert<'_>> {
        self.0.cert.first()?.try_into().ok()
    }

    /// Whether it is for this host name.
    pub fn covers(&self, host: &str) -> bool {
        let (Some(parsed), Ok(name)) = (self.parsed(), ServerName::try_from(host)) else { return false };
        parsed.verify_is_valid_for_subject_name(&name).is_ok()
    }

    pub(super) fn is_self_signed(&self) -> bool {
        self.parsed().is_some_and(|parsed| parsed.issuer() == parsed.subject())
    }

    pub(super) fn names(&self) -> Vec<String> {
        self.parsed().map(|parsed| parsed.valid_dns_names().map(str::to_owned).collect()).unwrap_or_default()
    }

    /// `None` when the dates are malformed.
    pub fn validity(&self) -> Option<Validity> {
        let fields: Vec<_> = elements(elements(AnyRef::from_der(self.end_entity()).ok()?).next()?).collect();
        // RFC 5280 section 4.1; rustls takes only version 3.
        let [_version, serial, _signature, _issuer, validity, .., extensions] = fields[..] else { return None };
        let mut times = elements(validity).map(unix_millis);
        let id = authority_key(extensions)
            .map(|key| [key, serial.value()].map(|part| URL_SAFE_NO_PAD.encode(part)).join("."));
        Some(Validity { not_before: times.next()??, not_after: times.next()??, id })
    }
}

fn elements(outer: AnyRef<'_>) -> impl Iterator<Item = AnyRef<'_>> {
    let mut reader = SliceReader::new(outer.value()).ok();
    std::iter::from_fn(move || AnyRef::decode(reader.as_mut()?).ok())
}

fn unix_millis(time: AnyRef<'_>) -> Option<u64> {
    let short = time.decode_as::<UtcTime>().map(|time| time.to_unix_duration());
    let since = short.or_else(|_| time.decode_as::<GeneralizedTime>().map(|time| time.to_unix_duration()));
    Some(since.ok()?.as_secs() * 1000)
}

fn authority_key(extensions: AnyRef<'_>) -> Option<&[u8]> {
    let is_wanted =
        |extension: &AnyRef<'_>| elements(*extension).next().is_some_and(|id| id.value() == AUTHORITY_KEY_IDENTIFIER);
    let value = elements(elements(elements(extensions).next()?).find(is_wanted)?).last()?;
    let first = elements(elements(value).next()?).next()?;
    (!first.tag().is_constructed()).then(|| first.value())
}
