//! The certificates that the cluster orders by ACME (RFC 8555). Times are RFC 3339.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;
use utoipa::ToSchema;

/// How certificates are ordered. Also stored in the directory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct AcmeOptions {
    /// The URL of the CA's directory; `None` is Let's Encrypt.
    pub directory: Option<String>,
    /// Roots for the connection to the CA instead of the system's, each DER in Base64.
    pub roots: Vec<String>,
    /// A mail address for the CA's notices.
    pub contact: Option<String>,
    /// External account binding (RFC 8555 section 7.3.4).
    pub external_account: Option<HmacKey>,
    /// Used in turn while validation fails; empty for all that are possible.
    pub challenges: Vec<ChallengeKind>,
    /// Host and port of the name server that takes updates for dns-01 (RFC 2136).
    pub dns_server: Option<(String, u16)>,
    /// Signs those updates (RFC 8945).
    pub dns_key: Option<HmacKey>,
}

/// A shared secret, which `Debug` omits (I14).
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HmacKey {
    /// Its name or key ID.
    pub name: String,
    /// `hmac-sha256`, `hmac-sha384` or `hmac-sha512`.
    pub algorithm: String,
    /// The decoded secret.
    pub secret: Vec<u8>,
}

/// How control of a name is proven.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub enum ChallengeKind {
    /// On port 80.
    #[serde(rename = "http-01")]
    Http,
    /// On port 443 (RFC 8737).
    #[serde(rename = "tls-alpn-01")]
    TlsAlpn,
    /// By a TXT record.
    #[serde(rename = "dns-01")]
    Dns,
}

/// The configuration without its secrets, and the state of the account.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AcmeStatus {
    /// The URL of the CA's directory.
    pub directory: String,
    /// The address for the CA's notices.
    pub contact: Option<String>,
    /// In the order of use.
    pub challenges: Vec<ChallengeKind>,
    /// The account's URL, once it is registered.
    pub account: Option<String>,
    /// The URL of the terms that were accepted.
    pub terms_of_service: Option<String>,
    /// The CA's names in CAA records, if it has published any.
    pub caa_identities: Vec<String>,
    /// Why the last request to the CA failed.
    pub problem: Option<String>,
    /// When the back-off after that ends.
    pub retry_at: Option<String>,
}

/// A page of certificates.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CertificateList {
    /// `None` when ACME is off.
    pub acme: Option<AcmeStatus>,
    /// The certificate on the disk of the node that replies.
    pub local: Option<LocalCertificate>,
    /// One for each name.
    pub certificates: Vec<CertificateItem>,
    /// Where the next page begins, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<usize>,
}

/// The certificate of `--certificate`, or the one that the node has generated.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct LocalCertificate {
    /// Whether the node has generated it.
    pub self_signed: bool,
    /// Its DNS names.
    pub names: Vec<String>,
    /// The end of its validity.
    pub expires_at: Option<String>,
}

/// A name and its certificate.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct CertificateItem {
    /// With A-labels.
    pub name: String,
    /// What the leader is doing about it.
    pub state: CertificateState,
    /// `None` until there is a certificate.
    pub expires_at: Option<String>,
    /// When it is ordered next, if that depends on time.
    pub order_at: Option<String>,
    /// Why it waits or has failed.
    pub reason: Option<String>,
}

/// In every state, the last certificate of the name is still served.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CertificateState {
    /// Issued, and not due for renewal.
    Valid,
    /// Missing or due, and not ordered yet.
    Waiting,
    /// The CA has an open order.
    Ordering,
    /// The last order failed.
    Failed,
    /// Not renewed any more.
    Retired,
}

impl HmacKey {
    /// The first is the default.
    pub const ALGORITHMS: [&str; 3] = ["hmac-sha256", "hmac-sha384", "hmac-sha512"];

    /// Takes the secret in either alphabet of Base64.
    ///
    /// # Errors
    /// What is wrong, without the secret.
    pub fn parse(name: &str, algorithm: &str, secret: &str) -> Result<HmacKey, String> {
        let algorithm = algorithm.trim_end_matches('.').to_ascii_lowercase();
        if !Self::ALGORITHMS.contains(&algorithm.as_str()) {
            return Err(format!("the algorithm must be one of {}", Self::ALGORITHMS.join(", ")));
        }
        let secret = STANDARD_NO_PAD.decode(secret.trim_end_matches('=').replace('-', "+").replace('_', "/"));
        let secret = secret.ok().filter(|secret| !secret.is_empty()).ok_or("the secret is not valid Base64")?;
        Ok(HmacKey { name: name.to_owned(), algorithm, secret })
    }
}

impl fmt::Debug for HmacKey {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_struct("HmacKey").field("name", &self.name).finish_non_exhaustive()
    }
}

impl ChallengeKind {
    /// As in the RFCs.
    pub fn name(self) -> &'static str {
        match self {
            Self::Http => "http-01",
            Self::TlsAlpn => "tls-alpn-01",
            Self::Dns => "dns-01",
        }
    }
}

impl FromStr for ChallengeKind {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let found =
            [Self::Http, Self::TlsAlpn, Self::Dns].into_iter().find(|kind| kind.name().eq_ignore_ascii_case(text));
        found.ok_or_else(|| "expected http-01, tls-alpn-01 or dns-01".to_owned())
    }
}

impl CertificateState {
    /// As in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Valid => "valid",
            Self::Waiting => "waiting",
            Self::Ordering => "ordering",
            Self::Failed => "failed",
            Self::Retired => "retired",
        }
    }
}
