//! One attempt for one name: does the work that is due, and stores its outcome or back-off.
//! Every write swaps the name's [`Progress`], which fences off a former leader.

use super::rows::{Backoff, Keys, Progress, Registration, Row, StoreError};
use super::snapshot::{Common, Role};
use super::timing::Work;
use super::{Acme, CaError, Session};
use crate::limits::acme::ATTEMPT_TIMEOUT;
use cluster::runtime::timeout;
use mail_core::ids;
use mail_core::time::rfc3339;
use model::directory::registry;
use model::directory::view;
use std::net::IpAddr;
use std::sync::Arc;

pub(super) struct Attempt {
    pub acme: Acme,
    pub name: String,
    pub role: Role,
    /// The names of the nodes and the balancer.
    pub hosts: Vec<String>,
    pub common: Common,
    pub progress: Row<Progress>,
    pub keys: Row<Keys>,
    /// The stored key authorization.
    pub challenge: Option<String>,
    /// Sorted; empty until they are looked up.
    pub addresses: Vec<IpAddr>,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum Failure {
    #[error(transparent)]
    Ca(#[from] CaError),
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl Acme {
    pub(super) async fn attempt(&self, name: &str, role: Role, hosts: Vec<String>) -> Result<(), StoreError> {
        self.barrier().await?;
        let (acme, name) = (self.clone(), name.to_owned());
        let read = self.read(move |rows| {
            let progress = Row::read(rows, registry::ACME_PROGRESS.of(&name))?;
            let keys = Row::read(rows, registry::ACME_KEYS.of(&name))?;
            let challenge = view::setting(rows, &registry::ACME_CHALLENGE.of(&name))?;
            let common = Common::read(rows)?;
            Ok(Attempt { acme, name, role, hosts, common, progress, keys, challenge, addresses: Vec::new() })
        });
        read.await?.run().await
    }

    /// Pauses all names. Attempts that began in the same state and fail together count once.
    pub(super) async fn back_off(&self, began: &Common, error: &CaError, asked_ms: u64) -> Result<(), StoreError> {
        let Common { configuration, mut registration, mut outage } = began.clone();
        let mut swaps =
            vec![outage.update(|outage| outage.ca_failed(&configuration, error, asked_ms, self.clock.now()))];
        if *error == CaError::UnknownAccount {
            swaps.push(registration.set(Registration::default()));
        }
        self.commit(swaps).await?;
        tracing::warn!(error = outage.reason, retry_at = rfc3339(outage.until), "ACME request failed");
        Ok(())
    }
}

impl Attempt {
    async fn run(mut self) -> Result<(), StoreError> {
        let now = self.acme.clock.now();
        if !self.common.may_call_ca(now) || !self.common.is_registered() {
            return Ok(());
        }
        let outcome = match self.progress.work(self.role, &self.common.configuration, now) {
            None => return Ok(()),
            Some(Work::Retire) => return self.retire().await,
            Some(Work::FetchRenewalWindow) => return self.fetch_renewal_window().await,
            Some(Work::Order) => {
                let Some(kind) = self.precheck().await? else { return Ok(()) };
                let ordered = timeout(ATTEMPT_TIMEOUT, self.order(kind)).await;
                ordered.unwrap_or_else(|_| Err(self.timed_out().into()))
            }
        };
        match outcome {
            Ok(()) => {}
            Err(Failure::Store(error)) => return Err(error),
            Err(Failure::Ca(error @ CaError::Rejected(_))) => self.fail(&error).await?,
            Err(Failure::Ca(error)) => {
                if matches!(error, CaError::RateLimited(..)) {
                    self.fail(&error).await?;
                }
                let asked_ms = if let CaError::Unavailable(_, ms) = error { ms } else { 0 };
                return self.acme.back_off(&self.common, &error, asked_ms).await;
            }
        }
        self.acme.commit(vec![self.common.outage.set(Backoff::default())]).await
    }

    pub async fn session(&self) -> Result<Arc<dyn Session>, CaError> {
        self.acme.authority.session(&self.common.configuration, &self.common.registration.account).await
    }

    fn timed_out(&self) -> CaError {
        let problem = self.progress.order.as_ref().and_then(|order| order.problem.as_ref());
        let cause = problem.map(|problem| format!("; {problem}")).unwrap_or_default();
        CaError::Rejected(format!("the CA did not complete the order in time{cause}"))
    }

    async fn fail(&mut self, error: &CaError) -> Result<(), StoreError> {
        let mut progress = Progress::clone(&self.progress);
        progress.backoff.name_failed(&self.common.configuration, error, self.acme.clock.now());
        if matches!(error, CaError::Rejected(_)) {
            progress.backoff.addresses = self.addresses.clone();
            self.close_order(progress, None).await?;
        } else {
            self.acme.commit(vec![self.progress.set(progress)]).await?;
        }
        let Backoff { reason, until, .. } = &self.progress.backoff;
        tracing::warn!(name = self.name, error = reason, retry_at = rfc3339(*until), "certificate order failed");
        Ok(())
    }

    /// The information is optional, so its outcome neither begins nor ends a back-off.
    async fn fetch_renewal_window(&mut self) -> Result<(), StoreError> {
        let Some(mut issued) = self.progress.issued.clone() else { return Ok(()) };
        let id = issued.validity.id.as_deref().unwrap_or_default();
        let window = async { self.session().await?.renewal_window(id).await }.await.ok();
        issued.follow(window, u64::from_be_bytes(ids::random()), self.acme.clock.now());
        self.acme.commit(vec![self.progress.update(|progress| progress.issued = Some(issued))]).await
    }

    async fn retire(&mut self) -> Result<(), StoreError> {
        if self.progress.has_certificate(self.acme.clock.now()) {
            self.close_order(Progress::clone(&self.progress), None).await
        } else {
            self.close_order(Progress::default(), Some(Keys::default())).await
        }
    }
}
