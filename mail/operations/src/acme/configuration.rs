//! The cluster's ACME configuration: its defaults, and how new options change it.

use mail_api::admin::{AcmeOptions, ChallengeKind};
use mail_core::directory::normalise_address;
use serde::{Deserialize, Serialize};

const LETS_ENCRYPT: &str = "https://acme-v02.api.letsencrypt.org/directory";

/// A stored row.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Configuration {
    /// Whether certificates are ordered.
    pub enabled: bool,
    /// Counts changes. A back-off ends with the revision that caused it.
    pub revision: u64,
    /// What the operator has given.
    pub options: AcmeOptions,
}

impl Configuration {
    /// The URL of the CA's directory.
    pub fn directory(&self) -> &str {
        self.options.directory.as_deref().unwrap_or(LETS_ENCRYPT)
    }

    pub(super) fn challenges(&self) -> Vec<ChallengeKind> {
        if !self.options.challenges.is_empty() {
            return self.options.challenges.clone();
        }
        let dns = self.options.dns_server.as_ref().map(|_| ChallengeKind::Dns);
        dns.into_iter().chain([ChallengeKind::Http, ChallengeKind::TlsAlpn]).collect()
    }

    /// An account is kept while this stays the same.
    pub(super) fn account_scope(&self) -> (String, Option<String>) {
        (self.directory().to_owned(), self.options.external_account.as_ref().map(|key| key.name.clone()))
    }

    /// With the given options over the stored ones, or after a `reset` over the defaults.
    ///
    /// # Errors
    /// Says which option is wrong or missing.
    pub fn turned_on(&self, given: AcmeOptions, reset: bool) -> Result<Configuration, String> {
        let mut kept = if reset { AcmeOptions::default() } else { self.options.clone() };
        if given.directory.as_ref().is_some_and(|url| url != self.directory()) {
            (kept.roots, kept.external_account) = (Vec::new(), None);
        }
        let options = AcmeOptions {
            directory: given.directory.or(kept.directory),
            roots: if given.roots.is_empty() { kept.roots } else { given.roots },
            contact: given.contact.as_deref().map(contact).transpose()?.or(kept.contact),
            external_account: given.external_account.or(kept.external_account),
            challenges: if given.challenges.is_empty() { kept.challenges } else { given.challenges },
            dns_server: given.dns_server.or(kept.dns_server),
            dns_key: given.dns_key.or(kept.dns_key),
        };
        options.directory.as_deref().map(check_directory_url).transpose()?;
        let dns = [options.dns_server.is_some(), options.dns_key.is_some()];
        if dns.contains(&false) && (dns.contains(&true) || options.challenges.contains(&ChallengeKind::Dns)) {
            return Err("dns-01 requires both --acme-dns-server and --acme-dns-key".to_owned());
        }
        // Under a new revision the leader checks the account, and replaces one that is deactivated.
        let revision = self.revision + u64::from(reset || !self.enabled || options != self.options);
        Ok(Configuration { enabled: true, revision, options })
    }
}

/// Returns the URL if it can be that of a directory.
///
/// # Errors
/// Says what is expected.
pub fn check_directory_url(url: &str) -> Result<String, String> {
    let authority = url.strip_prefix("https://").and_then(|rest| rest.split('/').next()).unwrap_or_default();
    if authority.is_empty() || authority.contains('@') || !url.bytes().all(|octet| octet.is_ascii_graphic()) {
        return Err("expected the https:// URL of an ACME directory, without a login".to_owned());
    }
    Ok(url.to_owned())
}

/// CAs take one ASCII address without header fields (RFC 8555 section 7.3).
fn contact(text: &str) -> Result<String, String> {
    let ascii = || {
        let address = normalise_address(text.strip_prefix("mailto:").unwrap_or(text)).ok()?;
        let (local, domain) = address.rsplit_once('@')?;
        let is_plain = local.bytes().all(|octet| octet.is_ascii_graphic() && !b"?,@".contains(&octet));
        is_plain.then_some(format!("{local}@{}", idna::domain_to_ascii(domain).ok()?))
    };
    ascii().ok_or_else(|| format!("{text}: the contact must be one mail address with an ASCII local part"))
}
