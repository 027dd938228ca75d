//! What `status` and `certificate list` show of this node's certificates.

use super::Tls;
use mail::time::rfc3339;
use mail_api::admin::{AdminError, LocalCertificate};
use mail_operations::acme::expiry_warning;
use std::sync::Arc;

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
