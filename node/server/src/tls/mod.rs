//! The server's TLS: one rustls configuration whose certificates can be exchanged while the node runs.
//!
//! Also describes them for `status` and `certificate list`. [`pinned`] is for the node as a client: it verifies servers
//! whose certificates the operator has named.

mod certificate;
mod chain;
mod files;
pub mod pinned;
mod selection;
pub mod self_signed;
pub mod tlsa;

pub use certificate::Certificate;
pub use files::{CertificateFiles, TlsError, reload_when_changed};
pub use protocols_base::x509::not_after;
pub use self_signed::write_self_signed;

use cluster::live::Live;
use mail_api::admin::{AdminError, LocalCertificate};
use mail_core::time::rfc3339;
use mail_operations::acme::{Acme, expiry_warning};
use parking_lot::{Mutex, RwLock};
use protocols_auth::tlsa::Tlsa;
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::ServerCertVerifier;
use rustls::pki_types::{ServerName, UnixTime};
use rustls::{RootCertStore, ServerConfig};
use selection::{Replicated, Selection};
use std::sync::{Arc, OnceLock};
use tokio_rustls::TlsAcceptor;

/// The server's side of TLS. Clones share the certificate.
#[derive(Clone)]
pub struct Tls {
    config: Arc<ServerConfig>,
    selection: Arc<Selection>,
    /// Whether logins can be bound to the connection.
    pub offers_channel_binding: Live<bool>,
}

impl Tls {
    /// Reads the certificate chain and key (PEM).
    ///
    /// # Errors
    /// Names the file that cannot be read or does not fit.
    pub fn load(files: &CertificateFiles) -> Result<Tls, TlsError> {
        let local = RwLock::new(Certificate(Arc::new(files.read()?)));
        let selection = Arc::new(Selection { local, replicated: OnceLock::new() });
        let provider = cluster::tls_provider();
        let mut config = ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .map_err(TlsError::Rustls)?
            .with_no_client_auth()
            .with_cert_resolver(selection.clone());
        // Sealed tickets instead of a session cache: nothing to keep per client.
        config.ticketer = rustls::crypto::ring::Ticketer::new().map_err(TlsError::Rustls)?;
        config.send_tls13_tickets = 1;
        Ok(Tls { config: Arc::new(config), selection, offers_channel_binding: false.into() })
    }

    /// The same for a protocol with these names in ALPN. A client that offers others only is refused with the alert
    /// no_application_protocol (RFC 7301 section 3.2); one that offers none is served.
    #[must_use]
    pub fn speaking(&self, names: &[&str]) -> Tls {
        let mut config = ServerConfig::clone(&self.config);
        config.alpn_protocols = names.iter().map(|name| name.as_bytes().to_vec()).collect();
        Tls { config: Arc::new(config), ..self.clone() }
    }

    /// For one handshake.
    pub fn acceptor(&self) -> TlsAcceptor {
        TlsAcceptor::from(Arc::clone(&self.config))
    }

    /// From now on the cluster's certificates are served too. `has_files`: the loaded one is the operator's.
    pub fn serve_replicated(&self, acme: Acme, hostname: &str, has_files: bool) {
        let hostname = idna::domain_to_ascii(hostname).unwrap_or_default();
        self.selection.replicated.get_or_init(|| Replicated { acme, hostname, has_files, cache: Mutex::default() });
    }

    /// When the certificate for clients without SNI ends; see [`not_after`].
    pub fn not_after(&self) -> Option<i64> {
        not_after(self.selection.select(None).end_entity())
    }

    /// The TLSA record for the certificate that is served for this host name.
    pub fn tlsa(&self, host: &str) -> Option<Tlsa> {
        Tlsa::of_key(self.selection.select(Some(host)).end_entity())
    }

    /// Whether there is a certificate for this host name.
    pub fn is_for(&self, host: &str) -> bool {
        self.selection.select(Some(host)).covers(host)
    }

    /// Whether these authorities have signed the certificate that is served for this host name.
    pub fn is_trusted(&self, host: &str, authorities: &Arc<RootCertStore>) -> bool {
        let key = self.selection.select(Some(host)).0;
        let provider = cluster::tls_provider();
        let verifier = WebPkiServerVerifier::builder_with_provider(authorities.clone(), provider).build();
        let (Ok(verifier), Ok(name)) = (verifier, ServerName::try_from(host)) else { return false };
        let Some((end_entity, intermediates)) = key.cert.split_first() else { return false };
        verifier.verify_server_cert(end_entity, intermediates, &name, &[], UnixTime::now()).is_ok()
    }

    /// Takes the files as they are now for handshakes from now on; on error the old certificate stays.
    ///
    /// # Errors
    /// As [`Self::load`].
    pub fn reload(&self, files: &CertificateFiles) -> Result<(), TlsError> {
        let fresh = Arc::new(files.read()?);
        *self.selection.local.write() = Certificate(fresh);
        Ok(())
    }
}

impl Tls {
    /// The certificate on this node's disk.
    pub fn local(&self) -> LocalCertificate {
        let local = self.selection.local.read().clone();
        LocalCertificate {
            self_signed: self.selection.replicated.get().is_none_or(|replicated| !replicated.has_files),
            names: local.names(),
            expires_at: local.validity().map(|validity| rfc3339(validity.not_after)),
        }
    }

    /// The warnings that other nodes do not share.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub async fn own_warnings(&self) -> Result<Vec<String>, AdminError> {
        let Some(replicated) = self.selection.replicated.get() else { return Ok(Vec::new()) };
        let (acme, host, local) = (&replicated.acme, &replicated.hostname, self.selection.local.read().clone());
        let (served, now, mut warnings) = (self.selection.select(Some(host)), acme.clock.now(), Vec::new());
        if replicated.has_files {
            let names = Some(local.names().join(", ")).filter(|names| !names.is_empty());
            let names = names.as_deref().unwrap_or("no host name");
            let needed = [Some(host.clone()), acme.public_hostname.get().filter(|public| public != host)];
            let uncovered = needed.into_iter().flatten().filter(|name| !self.is_for(name));
            warnings.extend(uncovered.map(|name| format!("the certificate file is for {names}, not for {name}")));
            let subject = format!("the certificate file of {host}");
            warnings.extend(local.validity().and_then(|validity| expiry_warning(&subject, &validity, now)));
        }
        if !Arc::ptr_eq(&served.0, &local.0) && acme.status().await?.is_none() {
            let subject = format!("ACME is off, and the certificate for {host}");
            warnings.extend(served.validity().and_then(|validity| expiry_warning(&subject, &validity, now)));
        }
        Ok(warnings)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn served(tls: &Tls) -> Vec<u8> {
        tls.selection.select(None).end_entity().to_vec()
    }

    #[test]
    fn a_new_certificate_is_taken_and_a_broken_one_leaves_the_old() {
        let directory = tempfile::tempdir().unwrap();
        let files = CertificateFiles {
            certificate: directory.path().join("tls/certificate.pem"),
            private_key: directory.path().join("tls/key.pem"),
        };
        write_self_signed(&files, &["mail.example.org".to_owned()]).unwrap();
        let tls = Tls::load(&files).unwrap();
        assert!(tls.is_for("mail.example.org") && !tls.is_for("example.org") && !tls.is_for("no name"));
        let mut authorities = RootCertStore::empty();
        assert!(!tls.is_trusted("mail.example.org", &Arc::new(authorities.clone())));
        authorities.add(served(&tls).into()).unwrap();
        let authorities = Arc::new(authorities);
        assert!(tls.is_trusted("mail.example.org", &authorities) && !tls.is_trusted("example.org", &authorities));
        let first = served(&tls);
        write_self_signed(&files, &["mail.example.org".to_owned()]).unwrap();
        tls.reload(&files).unwrap();
        let second = served(&tls);
        assert_ne!(first, second);
        std::fs::write(&files.certificate, "nothing").unwrap();
        let error = tls.reload(&files).unwrap_err().to_string();
        assert!(error.contains("certificate.pem"), "{error}");
        assert_eq!(served(&tls), second);
    }

    #[test]
    fn a_key_that_does_not_fit_its_certificate_is_refused() {
        let directory = tempfile::tempdir().unwrap();
        let of = |name: &str| CertificateFiles {
            certificate: directory.path().join(format!("{name}.pem")),
            private_key: directory.path().join(format!("{name}.key")),
        };
        let (one, other) = (of("one"), of("other"));
        for files in [&one, &other] {
            write_self_signed(files, &["localhost".to_owned()]).unwrap();
        }
        let mixed = CertificateFiles { certificate: one.certificate, private_key: other.private_key };
        let error = Tls::load(&mixed).err().expect("it is refused").to_string();
        assert!(error.contains("other.key: the key does not match the certificate in"), "{error}");
    }
}
