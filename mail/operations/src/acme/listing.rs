//! What `certificate list` and `status` show. Reads the local replica, so it works without a quorum.

use super::rows::Progress;
use super::snapshot::{Common, Role};
use super::{Acme, Validity};
use crate::limits::acme::{OUTAGE_FAILURES_MIN, PAGE_NAMES_MAX, WARNINGS_MAX};
use mail_api::admin::{AcmeStatus, AdminError, CertificateItem, CertificateList, CertificateState, LocalCertificate};
use mail_core::time::rfc3339;
use model::UnixMillis;

impl Acme {
    /// The configuration and the account; `None` when ACME is off.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub async fn status(&self) -> Result<Option<AcmeStatus>, AdminError> {
        Ok(self.read(Common::read).await?.status())
    }

    pub(crate) async fn list(
        &self,
        from: usize,
        local: Option<LocalCertificate>,
    ) -> Result<CertificateList, AdminError> {
        let (snapshot, now) = (self.snapshot().await?, self.clock.now());
        let (common, mut names) = (&snapshot.common, snapshot.by_role());
        names.retain(|(role, _, progress)| {
            progress.issued.is_some() || common.configuration.enabled && *role != Role::Removed
        });
        let next = from.checked_add(PAGE_NAMES_MAX).filter(|next| *next < names.len());
        let page = names.into_iter().skip(from).take(PAGE_NAMES_MAX);
        let certificates = page.map(|(role, name, progress)| common.item(role, name, progress, now)).collect();
        Ok(CertificateList { acme: common.status(), local, certificates, next })
    }

    /// Certificates that end soon, and those that a host lacks. A text stays the same while its cause does.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub async fn warnings(&self) -> Result<Vec<String>, AdminError> {
        let (snapshot, now) = (self.snapshot().await?, self.clock.now());
        let common = &snapshot.common;
        let names = snapshot.by_role().into_iter().filter(|_| common.configuration.enabled);
        let mut warnings: Vec<_> = names.filter_map(|(role, name, row)| common.warning(role, name, row, now)).collect();
        if warnings.len() > WARNINGS_MAX {
            warnings.truncate(WARNINGS_MAX);
            warnings.push("more certificates are missing or end soon".to_owned());
        }
        Ok(warnings)
    }
}

impl Common {
    pub fn status(&self) -> Option<AcmeStatus> {
        self.configuration.enabled.then(|| self.configured())
    }

    pub fn configured(&self) -> AcmeStatus {
        let account = self.is_registered().then_some(&self.registration.account);
        AcmeStatus {
            directory: self.configuration.directory().to_owned(),
            contact: self.configuration.options.contact.clone(),
            challenges: self.configuration.challenges(),
            account: account.map(|account| account.url.clone()),
            terms_of_service: account.and_then(|account| account.terms_of_service.clone()),
            caa_identities: account.map(|account| account.caa_identities.clone()).unwrap_or_default(),
            problem: self.outage().map(|outage| outage.reason.clone()),
            retry_at: self.outage().filter(|outage| outage.until > 0).map(|outage| rfc3339(outage.until)),
        }
    }

    fn item(&self, role: Role, name: &str, progress: &Progress, now: UnixMillis) -> CertificateItem {
        use CertificateState::*;
        let backoff = progress.backoff.under(&self.configuration).filter(|backoff| now < backoff.until);
        let (state, order_at, reason) = if role == Role::Removed {
            (Retired, None, Some("no longer a name of this cluster"))
        } else if !self.configuration.enabled {
            (Retired, None, Some("ACME is off"))
        } else if !progress.is_due(&self.configuration, now) {
            (Valid, progress.issued.as_ref().map(|issued| issued.renew_at), None)
        } else if let Some(obstacle) = &progress.obstacle {
            (Waiting, None, Some(obstacle.reason.as_str()))
        } else if let Some(backoff) = backoff {
            (Failed, Some(backoff.until), Some(backoff.reason.as_str()))
        } else if let Some(outage) = self.outage() {
            (Waiting, Some(outage.until.max(now)), Some(outage.reason.as_str()))
        } else if let Some(order) = &progress.order {
            (Ordering, None, order.problem.as_deref())
        } else {
            (Waiting, None, Some("queued"))
        };
        CertificateItem {
            name: name.to_owned(),
            state,
            expires_at: progress.issued.as_ref().map(|issued| rfc3339(issued.validity.not_after)),
            order_at: order_at.map(rfc3339),
            reason: reason.map(str::to_owned),
        }
    }

    fn warning(&self, role: Role, name: &str, progress: &Progress, now: UnixMillis) -> Option<String> {
        let is_elsewhere = progress.obstacle.as_ref().is_some_and(|obstacle| obstacle.elsewhere);
        if role == Role::Removed || role == Role::Discovery && is_elsewhere {
            return None;
        }
        if let Some(issued) = &progress.issued {
            return expiry_warning(&format!("the certificate for {name}"), &issued.validity, now);
        }
        let is_down = self.outage().is_some_and(|outage| outage.failures >= OUTAGE_FAILURES_MIN);
        let is_stuck = progress.backoff.failures > 0 || role == Role::Host && (is_down || progress.obstacle.is_some());
        is_stuck.then(|| format!("{name} has no certificate from the CA yet"))
    }
}

/// A sentence about a certificate that ends soon or has ended.
pub fn expiry_warning(subject: &str, validity: &Validity, now: UnixMillis) -> Option<String> {
    let verb = if now < validity.not_after { "expires" } else { "expired" };
    (now >= validity.ends_soon_at()).then(|| format!("{subject} {verb} at {}", rfc3339(validity.not_after)))
}
