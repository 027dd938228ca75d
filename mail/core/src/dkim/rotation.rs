//! Replaces DKIM keys on a schedule. The node cannot change the DNS, so new keys sign only after their records are found
//! there: an operator who publishes nothing keeps valid signatures by the old keys.

use crate::dkim::{self, DomainKey, KeyManager, Record, UNPUBLISHED, public_key};
use crate::dns::Resolver;
use crate::limits::jobs::DKIM_OVERLAP_MS;
use crate::live::Live;
use crate::runner::Outcome;
use model::UnixMillis;
use protocols_auth::authentication::{Answer, Question};
use std::sync::Arc;
use std::time::Duration;

/// The scheduled rotation of the keys of all local domains.
#[derive(Clone)]
pub struct Rotation {
    /// Reads and writes keys.
    pub keys: KeyManager,
    /// Where records are looked for.
    pub dns: Arc<dyn Resolver>,
    /// Keys that have signed for so long get successors; `None` for never.
    pub age: Live<Option<Duration>>,
}

impl Rotation {
    pub async fn step(&self) -> Outcome {
        let Some(now) = self.keys.clock.trusted_now() else { return Ok(()) };
        self.round(now).await
    }

    /// Takes the next step for each domain that is due at `now`.
    ///
    /// # Errors
    /// That of the last domain that failed.
    pub async fn round(&self, now: UnixMillis) -> Outcome {
        // Without a schedule, it still completes the rotations that an operator has begun.
        let age = self.age.get().unwrap_or(Duration::MAX);
        let is_due = move |from| from == UNPUBLISHED || Duration::from_millis(now.saturating_sub(from)) >= age;
        let due = self.keys.domains(move |keys| keys.iter().map(|key| key.signs_from).max().is_some_and(is_due));
        let mut outcome = Ok(());
        for (domain, keys) in due.await {
            let is_begun = keys.iter().any(|key| key.signs_from == UNPUBLISHED);
            let step =
                if is_begun { self.activate(&domain, keys, now).await } else { self.begin(&domain, keys, now).await };
            if let Err(error) = step {
                tracing::warn!(domain, error, "DKIM rotation failed, will retry");
                outcome = Err(format!("{domain}: {error}").into());
            }
        }
        outcome
    }

    async fn begin(&self, domain: &str, known: Vec<DomainKey>, now: UnixMillis) -> Result<(), String> {
        let mut keys = dkim::kept(&known, now);
        keys.extend(self.keys.generated(known.clone(), now, UNPUBLISHED).await?);
        self.keys.replace(domain, &known, &keys).await?;
        tracing::info!(domain, "DKIM rotation: new keys generated; publish their records: mailnode dns {domain}");
        Ok(())
    }

    async fn activate(&self, domain: &str, known: Vec<DomainKey>, now: UnixMillis) -> Result<(), String> {
        let mut keys = known.clone();
        for key in keys.iter_mut().filter(|key| key.signs_from == UNPUBLISHED) {
            if !self.is_published(domain, key).await {
                tracing::warn!(
                    domain,
                    selector = key.selector,
                    "DKIM rotation is waiting for a DNS record: mailnode dns {domain} --check"
                );
                return Ok(());
            }
            key.signs_from = now + DKIM_OVERLAP_MS;
        }
        self.keys.replace(domain, &known, &keys).await?;
        tracing::info!(domain, "DKIM rotation: records found, the new keys will sign after the overlap period");
        Ok(())
    }

    async fn is_published(&self, domain: &str, key: &DomainKey) -> bool {
        let Some(Record { name, text }) = Record::of(domain, key) else { return false };
        let Answer::Texts(found) = self.dns.answer(&Question::Texts(name)).await else { return false };
        found.iter().any(|found| public_key(&String::from_utf8_lossy(found)) == public_key(&text))
    }
}
