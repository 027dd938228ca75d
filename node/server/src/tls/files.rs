//! Reads and reloads certificate and key files (PEM), with errors that name the file.
//!
//! A new certificate is taken when its files change or SIGHUP comes. Files that do not fit together (one is written
//! before the other) leave the old certificate in place and are looked at again.

use super::{Tls, chain};
use crate::limits::CERTIFICATE_POLL_INTERVAL;
use crate::text_file;
use mail_core::runner::JobHandle;
use rustls::crypto::ring;
use rustls::sign::CertifiedKey;
use std::io;
use std::path::{Path, PathBuf};
use std::time::SystemTime;
use tokio::signal::unix::{SignalKind, signal};

/// Where certificate and key are.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CertificateFiles {
    /// The chain, in any order.
    pub certificate: PathBuf,
    /// The private key.
    pub private_key: PathBuf,
}

/// Why TLS could not be set up.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    /// A file could not be read or written.
    #[error("{path}: {error}")]
    File {
        /// Which.
        path: PathBuf,
        /// Why.
        error: io::Error,
    },
    /// A file does not hold what it should.
    #[error("{path}: {reason}")]
    Content {
        /// Which.
        path: PathBuf,
        /// What is wrong.
        reason: String,
    },
    /// rustls refused the configuration.
    #[error("TLS: {0}")]
    Rustls(rustls::Error),
    /// A certificate could not be made.
    #[error("cannot generate a certificate: {0}")]
    Made(rcgen::Error),
}

impl CertificateFiles {
    /// Both files, checked against each other.
    pub(super) fn read(&self) -> Result<CertifiedKey, TlsError> {
        let content = |path: &Path, reason: String| TlsError::Content { path: path.to_owned(), reason };
        let failed = |path: &Path, error| TlsError::File { path: path.to_owned(), error };
        let chain = text_file::certificates(&self.certificate).map_err(|error| failed(&self.certificate, error))?;
        let key = text_file::private_key(&self.private_key).map_err(|error| failed(&self.private_key, error))?;
        let key = ring::sign::any_supported_type(&key).map_err(|_| {
            let supported = "RSA with 2048 to 4096 bits, ECDSA with P-256 or P-384, or Ed25519";
            content(&self.private_key, format!("the key is damaged or of an unsupported type; use {supported}"))
        })?;
        let chain = chain::ordered(chain, key.public_key().as_deref().unwrap_or_default());
        let certified = CertifiedKey::new(chain, key);
        match certified.keys_match() {
            Ok(()) => Ok(certified),
            Err(rustls::Error::InconsistentKeys(_)) => Err(content(
                &self.private_key,
                format!("the key does not match the certificate in {}", self.certificate.display()),
            )),
            Err(error) => Err(content(&self.certificate, format!("not a valid X.509 version 3 certificate ({error})"))),
        }
    }

    /// Modification times of both, to notice that they changed; `None` for a file that cannot be seen.
    pub fn modified(&self) -> [Option<SystemTime>; 2] {
        let of = |path: &Path| std::fs::metadata(path).and_then(|meta| meta.modified()).ok();
        [of(&self.certificate), of(&self.private_key)]
    }
}

/// Watches the files and SIGHUP.
pub async fn reload_when_changed((tls, files): (Tls, CertificateFiles), job: JobHandle) {
    let Ok(mut hangup) = signal(SignalKind::hangup()) else {
        return tracing::warn!("cannot handle SIGHUP; certificates are only loaded at startup");
    };
    let mut seen = files.modified();
    loop {
        let asked = tokio::select! {
            _ = hangup.recv() => true,
            () = cluster::runtime::beat(CERTIFICATE_POLL_INTERVAL) => false,
        };
        let now = files.modified();
        if !asked && now == seen {
            job.report(Ok(()));
            continue;
        }
        let reloaded = tls.reload(&files);
        match &reloaded {
            Ok(()) => {
                tracing::info!(certificate = %files.certificate.display(), "certificate reloaded");
                seen = now;
            }
            Err(error) => tracing::warn!(%error, "failed to reload the certificate, keeping the old one"),
        }
        job.report(reloaded.map_err(Into::into));
    }
}
