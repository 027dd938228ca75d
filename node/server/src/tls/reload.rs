//! Takes a new certificate when its files change or SIGHUP comes. Files that do not fit together (one is written before
//! the other) leave the old certificate in place and are looked at again.

use super::{CertificateFiles, Tls};
use crate::limits::CERTIFICATE_POLL_INTERVAL;
use mail::runner::JobHandle;
use tokio::signal::unix::{SignalKind, signal};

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
