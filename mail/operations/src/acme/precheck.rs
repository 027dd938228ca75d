//! Decides from the DNS whether a name can be ordered, so that hopeless orders do not count against rate limits.

use super::attempt::Attempt;
use super::rows::{Obstacle, Progress, StoreError, unavailable};
use super::snapshot::Role;
use futures::future::join_all;
use mail_api::admin::ChallengeKind;
use mail_core::directory::local_domain;
use std::net::IpAddr;

/// The usages that SMTP knows (RFC 7672 section 3.1).
const DANE_TA: u8 = 2;
const DANE_EE: u8 = 3;

impl Attempt {
    /// The challenge to order with; `None` while the name has to wait. Stores the reason, and the name's first key.
    pub async fn precheck(&mut self) -> Result<Option<ChallengeKind>, StoreError> {
        if self.progress.order.as_ref().is_some_and(|order| order.revision != self.common.configuration.revision) {
            self.close_order(Progress::clone(&self.progress), None).await?;
        }
        let found = self.acme.dns.addresses(&self.name).await;
        self.addresses = found.clone().unwrap_or_default();
        self.addresses.sort_unstable();
        let backoff = self.progress.backoff.under(&self.common.configuration);
        if backoff.is_some_and(|backoff| !backoff.is_over(&self.addresses, self.acme.clock.now())) {
            return Ok(None);
        }
        if let Some(order) = &self.progress.order {
            return Ok(Some(order.challenge));
        }
        let mut verdict = self.challenge_kind(found.is_some()).await;
        // A host gets its key early, for the TLSA record of `mailnode dns`.
        let has_key = self.keys.current.is_some() || self.keys.next.is_some();
        let needs_key = !has_key && (verdict.is_ok() || self.role == Role::Host);
        let key = needs_key.then(|| self.acme.authority.generate_key()).transpose().map_err(unavailable)?;
        let mut swaps = Vec::from_iter(key.map(|key| self.keys.update(|keys| keys.next = Some(key))));
        if verdict.is_ok()
            && let Some(reason) = self.caa_conflict().await.or(self.tlsa_conflict().await)
        {
            verdict = Err(Obstacle { reason, elsewhere: false });
        }
        swaps.push(self.progress.update(|progress| {
            progress.obstacle = verdict.clone().err();
            // Keeps the row in existence, through which the key of a removed name is found.
            progress.forced |= needs_key;
        }));
        self.acme.commit(swaps).await?;
        Ok(verdict.ok())
    }

    /// In the order of preference.
    pub fn usable_challenges(&self) -> Vec<ChallengeKind> {
        let mut kinds = self.common.configuration.challenges();
        if self.addresses.is_empty() {
            kinds.retain(|kind| *kind == ChallengeKind::Dns && self.role == Role::Host);
        }
        kinds
    }

    async fn challenge_kind(&self, is_answered: bool) -> Result<ChallengeKind, Obstacle> {
        let obstacle = |reason: &str| Err(Obstacle { reason: reason.to_owned(), elsewhere: is_answered });
        if !self.name.contains('.') || local_domain(&self.name).is_err() {
            return obstacle("not a fully qualified host name");
        }
        let kinds = self.usable_challenges();
        if kinds.is_empty() {
            return obstacle(if is_answered { "no A or AAAA record in the DNS" } else { "the DNS lookup fails" });
        }
        if self.role == Role::Discovery && !self.points_here().await {
            return obstacle("points to an address that belongs to no node's host name, nor to public-hostname");
        }
        let failures = self.progress.backoff.under(&self.common.configuration).map_or(0, |backoff| backoff.failures);
        Ok(kinds[failures as usize % kinds.len()])
    }

    /// Compares with the hosts' records, because behind NAT or a balancer no interface has the public address.
    async fn points_here(&self) -> bool {
        let found = join_all(self.hosts.iter().map(|host| self.acme.dns.addresses(host))).await;
        let own: Vec<IpAddr> = found.into_iter().flatten().flatten().collect();
        self.addresses.iter().all(|address| own.contains(address))
    }

    /// RFC 8659 section 3: the closest records decide. What is unknown here is left to the CA.
    async fn caa_conflict(&self) -> Option<String> {
        let identities = &self.common.registration.account.caa_identities;
        let (identity, mut name) = (identities.first()?, self.name.as_str());
        while let Some((_, parent)) = name.split_once('.') {
            let records = self.acme.dns.caa(name).await?;
            if !records.is_empty() {
                let issuers: Vec<String> = records.into_iter().flatten().collect();
                let is_allowed = issuers.is_empty() || issuers.iter().any(|issuer| identities.contains(issuer));
                let reason = format!("CAA records forbid this CA; publish: {name}. CAA 0 issue \"{identity}\"");
                return (!is_allowed).then_some(reason);
            }
            name = parent;
        }
        None
    }

    /// Senders that use DANE would refuse a new key that the host's records do not name (RFC 7671 section 8.1).
    async fn tlsa_conflict(&self) -> Option<String> {
        let key = self.keys.next.as_ref().filter(|_| self.role == Role::Host)?;
        let owner = format!("_25._tcp.{}", self.name);
        let reason = format!("TLSA records do not name the new key; also publish: {owner}. TLSA {}", key.tlsa);
        let Some(records) = self.acme.dns.tlsa(&owner).await else {
            // Some name servers fail on every TLSA query, so a failure only prolongs a known conflict.
            return (self.progress.obstacle.as_ref()?.reason == reason).then_some(reason);
        };
        let is_pinned = records.iter().any(|record| matches!(record.usage, DANE_TA | DANE_EE));
        let is_named = records.iter().any(|record| record.to_string() == key.tlsa);
        (is_pinned && !is_named).then_some(reason)
    }
}
