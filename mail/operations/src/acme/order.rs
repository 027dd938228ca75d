//! Drives an order to its certificate (RFC 8555 section 7.4). Each step follows from the order's status at the CA, so
//! that another leader can resume it anywhere.

use super::attempt::{Attempt, Failure};
use super::rows::{Issued, Order, Progress, StoreError};
use super::timing::stored_reason;
use super::{CaError, Key, Keys, OrderStatus, Polled, Session};
use crate::limits::acme::{POLL_INTERVAL_MAX, POLL_INTERVAL_MIN, POLL_RETRY_AFTER_MAX};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use cluster::runtime::Doubling;
use cluster::runtime::sleep;
use mail_api::admin::ChallengeKind;
use mail_core::time::rfc3339;
use model::directory::registry;
use model::directory::settings::Swap;
use ring::digest::{SHA256, digest};

impl Attempt {
    pub async fn order(&mut self, mut kind: ChallengeKind) -> Result<(), Failure> {
        let key = self.keys.next.clone().or_else(|| self.keys.current.clone()).ok_or(StoreError::Stale)?;
        let session = self.session().await?;
        let url = match &self.progress.order {
            Some(order) => order.url.clone(),
            None => self.open_order(&*session, kind).await?,
        };
        let mut pauses = Doubling::new(POLL_INTERVAL_MIN, POLL_INTERVAL_MAX);
        let (mut pause, mut is_presented, mut skipped) = (pauses.step(), false, Vec::new());
        loop {
            let Polled { status, problem, retry_after } = session.status(&url, kind).await?;
            if let Some(problem) = problem {
                self.update_order(|order| order.problem = Some(stored_reason(&problem))).await?;
            }
            let asked = match status {
                OrderStatus::NotOffered => {
                    skipped.push(kind);
                    kind = self.next_challenge(&skipped)?;
                    self.update_order(|order| order.challenge = kind).await?;
                    continue;
                }
                OrderStatus::Pending(authorization) if !is_presented => {
                    self.present(kind, authorization).await?;
                    is_presented = true;
                    session.validate(&url, kind).await?
                }
                OrderStatus::Pending(_) | OrderStatus::Processing => {
                    pause = pauses.step();
                    retry_after
                }
                OrderStatus::Ready => session.finalize(&url, &self.name, &key).await?,
                OrderStatus::Valid(chain) => return self.install(chain, key).await,
            };
            sleep(pause.max(asked.min(POLL_RETRY_AFTER_MAX))).await;
        }
    }

    fn next_challenge(&self, skipped: &[ChallengeKind]) -> Result<ChallengeKind, CaError> {
        self.usable_challenges().into_iter().find(|kind| !skipped.contains(kind)).ok_or_else(|| {
            let names: Vec<_> = skipped.iter().map(|kind| kind.name()).collect();
            CaError::Rejected(format!("the CA does not offer {}", names.join(" or ")))
        })
    }

    /// Writes nothing if nothing changes.
    async fn update_order(&mut self, change: impl FnOnce(&mut Order)) -> Result<(), StoreError> {
        let swap = self.progress.update(|progress| {
            if let Some(order) = &mut progress.order {
                change(order);
            }
        });
        self.acme.commit(vec![swap]).await
    }

    async fn open_order(&mut self, session: &dyn Session, challenge: ChallengeKind) -> Result<String, Failure> {
        let configuration = &self.common.configuration;
        let replaced = self.progress.issued.as_ref().filter(|issued| issued.directory == configuration.directory());
        let url = session.new_order(&self.name, replaced.and_then(|issued| issued.validity.id.as_deref())).await?;
        let order = Order { url: url.clone(), revision: configuration.revision, challenge, problem: None };
        self.acme.commit(vec![self.progress.update(|progress| progress.order = Some(order))]).await?;
        tracing::info!(name = self.name, challenge = challenge.name(), "certificate ordered");
        Ok(url)
    }

    async fn present(&mut self, kind: ChallengeKind, authorization: String) -> Result<(), Failure> {
        let (owner, text) = self.dns_record(&authorization);
        let swaps = vec![self.progress.update(|_| ()), self.set_challenge(Some(authorization))];
        self.acme.commit(swaps).await?;
        if kind == ChallengeKind::Dns {
            let published = self.acme.dns.publish(&self.common.configuration.options, &owner, &text).await;
            published.map_err(|error| CaError::Rejected(format!("dns-01: {error}")))?;
        }
        Ok(())
    }

    async fn install(&mut self, chain: String, key: Key) -> Result<(), Failure> {
        let unusable = |reason: &str| CaError::Rejected(format!("the CA's certificate is unusable: {reason}"));
        let validity = self.acme.authority.inspect(&chain, &self.name, &key).map_err(|reason| unusable(&reason))?;
        let (now, expires_at) = (self.acme.clock.now(), rfc3339(validity.not_after));
        if validity.not_after <= now {
            return Err(unusable("it has expired by this node's clock").into());
        }
        let issued = Some(Issued::new(validity, self.common.configuration.directory(), now));
        let progress = Progress { issued, requests: self.progress.requests, ..Progress::default() };
        self.close_order(progress, Some(Keys { chain, current: Some(key), next: None })).await?;
        tracing::info!(name = self.name, expires_at, "certificate installed");
        Ok(())
    }

    /// Stores these values without the order and its challenge.
    pub async fn close_order(&mut self, progress: Progress, keys: Option<Keys>) -> Result<(), StoreError> {
        let is_dns = self.progress.order.as_ref().is_some_and(|order| order.challenge == ChallengeKind::Dns);
        if let Some(authorization) = self.challenge.as_ref().filter(|_| is_dns) {
            let (owner, text) = self.dns_record(authorization);
            if let Err(error) = self.acme.dns.withdraw(&self.common.configuration.options, &owner, &text).await {
                tracing::warn!(name = owner, error, "failed to delete the dns-01 record");
            }
        }
        let mut swaps = vec![self.progress.set(Progress { order: None, ..progress }), self.set_challenge(None)];
        swaps.extend(keys.map(|keys| self.keys.set(keys)));
        self.acme.commit(swaps).await
    }

    fn set_challenge(&mut self, authorization: Option<String>) -> Swap {
        let expected = std::mem::replace(&mut self.challenge, authorization.clone());
        Swap::new(registry::ACME_CHALLENGE.of(&self.name), expected, authorization)
    }

    /// RFC 8555 section 8.4.
    fn dns_record(&self, authorization: &str) -> (String, String) {
        (format!("_acme-challenge.{}", self.name), URL_SAFE_NO_PAD.encode(digest(&SHA256, authorization.as_bytes())))
    }
}
