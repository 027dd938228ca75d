//! Gives keys to domains that have none, and new ones to those whose operator asks for them.

use super::{DomainKey, KeyGenerator, UNPUBLISHED, generate};
use crate::directory::Directory;
use crate::limits::jobs::{DKIM_WRITE_ID_PERIOD_MS, DKIM_WRITE_IDS_MAX};
use crate::replication::propose::propose_in_directory;
use crate::{dkim, ids};
use cluster::{Clock, Cluster};
use model::directory::view;
use model::{OperationId, UnixMillis};
use std::sync::Arc;

/// Reads and writes the keys in the directory. Cheap to clone.
#[derive(Clone)]
pub struct KeyManager {
    pub cluster: Cluster,
    directory: Directory,
    pub clock: Arc<dyn Clock>,
    generator: Arc<dyn KeyGenerator>,
}

impl KeyManager {
    /// For this cluster.
    pub fn new(
        cluster: Cluster,
        directory: Directory,
        clock: Arc<dyn Clock>,
        generator: Arc<dyn KeyGenerator>,
    ) -> KeyManager {
        KeyManager { cluster, directory, clock, generator }
    }

    /// The keys of a domain, made now when it has none. Its name is normalised.
    ///
    /// # Errors
    /// Why there are none, in words.
    pub async fn ensure(&self, domain: &str) -> Result<Vec<DomainKey>, String> {
        let known = self.read(domain)?;
        if !known.is_empty() {
            return Ok(known);
        }
        let now = self.clock.now();
        let made = self.generated(known, now, now).await?;
        // Another node may have made some meanwhile, and somebody may have seen them.
        self.compare_and_set(domain, &[], &made).await
    }

    /// Adds keys that sign after so many seconds, or else once [`super::Rotation`] has found their records. Forgets
    /// those that still wait, and those whose records are not needed any more.
    ///
    /// # Errors
    /// Why it was not done, in words.
    pub async fn rotate(&self, domain: &str, overlap_seconds: Option<u64>) -> Result<Vec<DomainKey>, String> {
        self.catch_up().await?;
        let (known, now) = (self.read(domain)?, self.clock.now());
        let signs_from =
            overlap_seconds.map_or(UNPUBLISHED, |seconds| now.saturating_add(seconds.saturating_mul(1000)));
        let mut keys = dkim::kept(&known, now);
        keys.extend(self.generated(known.clone(), now, signs_from).await?);
        self.replace(domain, &known, &keys).await.map(|()| keys)
    }

    /// Adds a key that signs from now on, instead of the one of its kind. If its selector is taken, nothing changes.
    ///
    /// # Errors
    /// Why it was not done, in words.
    pub async fn adopt(&self, domain: &str, key: DomainKey) -> Result<Vec<DomainKey>, String> {
        self.catch_up().await?;
        let (known, now) = (self.read(domain)?, self.clock.now());
        if known.iter().any(|other| other.selector == key.selector) {
            return Ok(known);
        }
        // Only a later key retires another, and that may have been made in this millisecond.
        let is_tied = known.iter().any(|other| other.signs_from == now);
        let mut keys = known.clone();
        keys.push(DomainKey { signs_from: now + u64::from(is_tied), ..key });
        self.replace(domain, &known, &keys).await.map(|()| keys)
    }

    /// Forgets the keys of a domain that is not local any more.
    ///
    /// # Errors
    /// Why it was not done, in words.
    pub async fn forget(&self, domain: &str) -> Result<(), String> {
        if self.read(domain)?.is_empty() {
            return Ok(());
        }
        self.write(domain, &[], ids::operation(self.clock.now())).await
    }

    /// Gives keys to all local domains that have none.
    ///
    /// # Errors
    /// That of the last domain that failed.
    pub async fn fill(&self) -> Result<(), String> {
        let mut result = Ok(());
        for (domain, _) in self.domains(<[_]>::is_empty).await {
            match self.ensure(&domain).await {
                Ok(_) => tracing::info!(domain, "DKIM keys generated; publish their records: mailnode dns {domain}"),
                Err(error) => result = Err(format!("failed to generate DKIM keys for {domain}: {error}")),
            }
        }
        result
    }

    /// Lets keys sign that a clock far ahead has made.
    pub async fn correct_times(&self) -> Result<(), String> {
        let Some(now) = self.clock.trusted_now() else { return Ok(()) };
        let mut result = Ok(());
        for (domain, known) in self.domains(move |keys| dkim::corrected(keys, now).is_some()).await {
            let Some(keys) = dkim::corrected(&known, now) else { continue };
            match self.replace(&domain, &known, &keys).await {
                Ok(()) => tracing::warn!(domain, "DKIM keys from a wrong clock sign from now on"),
                Err(error) => result = Err(format!("failed to correct the times of DKIM keys for {domain}: {error}")),
            }
        }
        result
    }

    /// The local domains whose keys are `wanted`, with these keys.
    pub async fn domains(
        &self,
        wanted: impl Fn(&[DomainKey]) -> bool + Send + 'static,
    ) -> Vec<(String, Vec<DomainKey>)> {
        let directory = self.directory.clone();
        let look = cluster::runtime::blocking(move || {
            let names = directory.with_rows(view::domains).unwrap_or_default().into_iter().map(|(name, _)| name);
            let with_keys = names.filter_map(|name| dkim::read(&directory, &name).ok().map(|keys| (name, keys)));
            with_keys.filter(|(_, keys)| wanted(keys)).collect()
        });
        look.await.unwrap_or_default()
    }

    /// New keys, not stored yet.
    pub async fn generated(
        &self,
        known: Vec<DomainKey>,
        now: UnixMillis,
        signs_from: UnixMillis,
    ) -> Result<Vec<DomainKey>, String> {
        let generator = Arc::clone(&self.generator);
        let made = cluster::runtime::blocking(move || generate(&*generator, &known, now, signs_from)).await;
        made.map_err(|error| error.to_string())?
    }

    fn read(&self, domain: &str) -> Result<Vec<DomainKey>, String> {
        dkim::read(&self.directory, domain).map_err(|error| error.to_string())
    }

    /// Replaces the keys `known` by `keys`. Fails if somebody else has replaced them first.
    pub async fn replace(&self, domain: &str, known: &[DomainKey], keys: &[DomainKey]) -> Result<(), String> {
        let stored = self.compare_and_set(domain, known, keys).await?;

        // The next rotation may have followed already. A caller that took that for a failure would rotate once more.
        let mut added = keys.iter().filter(|key| !known.contains(key)).peekable();
        let was_stored = stored == keys || (added.peek().is_some() && added.all(|key| stored.contains(key)));
        if was_stored { Ok(()) } else { Err("the keys were changed concurrently; try again".to_owned()) }
    }

    /// Stores `keys` unless the domain's keys are no longer `known`. Returns the keys that it has then.
    ///
    /// The directory has no conditional write. So all writers that start from the same keys use the same operation id, and
    /// only the first is applied (I8), however late the others arrive.
    async fn compare_and_set(
        &self,
        domain: &str,
        known: &[DomainKey],
        keys: &[DomainKey],
    ) -> Result<Vec<DomainKey>, String> {
        self.catch_up().await?;
        let (now, mut stored) = (self.clock.now(), self.read(domain)?);
        // An id is used up if the domain was removed and added again since.
        let shared_ids = (0..DKIM_WRITE_IDS_MAX).map(|attempt| write_id(domain, known, now, attempt));
        let operations: Vec<OperationId> = shared_ids.chain([ids::operation(now)]).collect();
        for operation in operations {
            if stored != known {
                break;
            }
            self.write(domain, keys, operation).await?;
            self.catch_up().await?;
            stored = self.read(domain)?;
        }
        Ok(stored)
    }

    async fn write(&self, domain: &str, keys: &[DomainKey], operation: OperationId) -> Result<(), String> {
        let command = dkim::store(domain, keys).map_err(|error| error.to_string())?;
        let written = propose_in_directory(&self.cluster, operation, command).await;
        written.map(drop).map_err(|error| error.to_string())
    }

    async fn catch_up(&self) -> Result<(), String> {
        self.directory.catch_up_for_change(&self.cluster).await.map_err(|error| error.to_string())
    }
}

/// The operation id of a write that replaces `known`: the same on every node, except across the end of a period.
fn write_id(domain: &str, known: &[DomainKey], now: UnixMillis, attempt: u8) -> OperationId {
    let mut hasher = blake3::Hasher::new_derive_key("mailnode DKIM key write id");
    hasher.update(&model::codec::encode(&(domain, known, attempt)));
    let mut name = [0; 10];
    hasher.finalize_xof().fill(&mut name);
    OperationId::new(now - now % DKIM_WRITE_ID_PERIOD_MS, name)
}
