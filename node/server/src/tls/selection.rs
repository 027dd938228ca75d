//! Selects the certificate of a handshake by its server name (RFC 6066 section 3). The cluster's certificates are read
//! and parsed at their first use, so their number does not slow the start.

use super::{Certificate, not_after};
use crate::limits::acme::CACHED_CERTIFICATES_MAX;
use cluster::DirectoryState;
use mail_operations::acme::{self, Acme};
use parking_lot::{Mutex, RwLock};
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use std::collections::HashMap;
use std::fmt;
use std::sync::{Arc, OnceLock};

pub(super) struct Selection {
    /// From this node's disk.
    pub local: RwLock<Certificate>,
    /// Set once the cluster runs.
    pub replicated: OnceLock<Replicated>,
}

pub(super) struct Replicated {
    pub acme: Acme,
    /// This node's, in lower case with A-labels.
    pub hostname: String,
    /// Whether the local certificate is the operator's, and not self-signed.
    pub has_files: bool,
    /// Only names that have a certificate, so clients cannot fill it.
    pub cache: Mutex<HashMap<String, (Option<DirectoryState>, Certificate)>>,
}

impl Selection {
    /// A client without a known name is treated as if it had asked for this node.
    pub fn select(&self, name: Option<&str>) -> Certificate {
        let local = self.local.read().clone();
        let Some(replicated) = self.replicated.get() else { return local };
        let named = |name| replicated.best(name, &local).or_else(|| local.covers(name).then(|| local.clone()));
        let public = || replicated.issued(&replicated.acme.public_hostname.get().filter(|_| !replicated.has_files)?);
        name.and_then(named).or_else(|| replicated.best(&replicated.hostname, &local)).or_else(public).unwrap_or(local)
    }
}

impl Replicated {
    /// The operator's certificate wins for its names until it expires.
    fn best(&self, name: &str, local: &Certificate) -> Option<Certificate> {
        let is_ahead = |end: i64| end.unsigned_abs() > self.acme.clock.now() / 1000;
        if self.has_files && local.covers(name) && not_after(local.end_entity()).is_some_and(is_ahead) {
            return Some(local.clone());
        }
        self.issued(name)
    }

    fn issued(&self, name: &str) -> Option<Certificate> {
        let (name, directory) = (name.trim_end_matches('.').to_ascii_lowercase(), &self.acme.directory);
        let state = directory.state();
        let (read_in, cached) = self.cache.lock().get(&name).cloned().unzip();
        if read_in == Some(state) {
            return cached;
        }
        // A replica that is being rebuilt has no rows for a while.
        let Ok(keys) = directory.with_rows(|rows| acme::keys(rows, &name)) else { return cached };
        let Some(key) = keys.current else {
            return cached.filter(|old| old.validity().is_some_and(|old| self.acme.clock.now() < old.not_after));
        };
        let certificate = Certificate::issued(&keys.chain, &key).ok()?;
        let mut cache = self.cache.lock();
        if cache.len() >= CACHED_CERTIFICATES_MAX {
            cache.clear();
        }
        cache.insert(name, (state, certificate.clone()));
        Some(certificate)
    }
}

impl ResolvesServerCert for Selection {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.select(hello.server_name()).0)
    }
}

impl fmt::Debug for Selection {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_struct("Selection").finish_non_exhaustive()
    }
}
