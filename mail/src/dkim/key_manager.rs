//! Gives keys to domains that have none, and new ones to those whose operator asks for them.

use super::{DomainKey, KeyGenerator, generate};
use crate::directory::Directory;
use crate::limits::ADMIN_PROPOSE_TIMEOUT;
use crate::replication::propose::propose_until;
use crate::{dkim, ids};
use cluster::{Clock, Cluster};
use model::directory::view;
use model::{Command, GroupId, UnixMillis};
use std::sync::Arc;

/// Reads and writes the keys in the directory. Cheap to clone.
#[derive(Clone)]
pub struct KeyManager {
    pub(crate) cluster: Cluster,
    directory: Directory,
    pub(crate) clock: Arc<dyn Clock>,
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
        self.directory.catch_up().await;
        match self.read(domain)? {
            known if known.is_empty() => self.write(domain, made).await,
            known => Ok(known),
        }
    }

    /// Adds keys that sign after so many seconds; forgets those that still wait, and those whose records are not needed any more.
    ///
    /// # Errors
    /// Why it was not done, in words.
    pub async fn rotate(&self, domain: &str, overlap_seconds: u64) -> Result<Vec<DomainKey>, String> {
        self.directory.catch_up().await;
        let (known, now) = (self.read(domain)?, self.clock.now());
        let signs_from = now.saturating_add(overlap_seconds.saturating_mul(1000));
        let mut keys = dkim::kept(&known, now);
        keys.extend(self.generated(known, now, signs_from).await?);
        self.write(domain, keys).await
    }

    /// Forgets the keys of a domain that is not local any more.
    ///
    /// # Errors
    /// Why it was not done, in words.
    pub async fn forget(&self, domain: &str) -> Result<(), String> {
        if self.read(domain)?.is_empty() { Ok(()) } else { self.write(domain, Vec::new()).await.map(drop) }
    }

    /// Gives keys to all local domains that have none.
    pub async fn fill(&self) {
        for (domain, _) in self.domains(<[_]>::is_empty).await {
            match self.ensure(&domain).await {
                Ok(_) => tracing::info!(domain, "DKIM keys generated; publish their records: mailnode dns {domain}"),
                Err(error) => tracing::warn!(domain, error, "failed to generate DKIM keys, will retry"),
            }
        }
    }

    /// The local domains whose keys are `wanted`, with these keys.
    pub(crate) async fn domains(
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
    pub(crate) async fn generated(
        &self,
        known: Vec<DomainKey>,
        now: UnixMillis,
        signs_from: UnixMillis,
    ) -> Result<Vec<DomainKey>, String> {
        let generator = Arc::clone(&self.generator);
        let made = cluster::runtime::blocking(move || generate(&*generator, &known, now, signs_from)).await;
        made.map_err(|error| error.to_string())?
    }

    pub(crate) fn read(&self, domain: &str) -> Result<Vec<DomainKey>, String> {
        dkim::read(&self.directory, domain).map_err(|error| error.to_string())
    }

    pub(crate) async fn write(&self, domain: &str, keys: Vec<DomainKey>) -> Result<Vec<DomainKey>, String> {
        let command = dkim::store(domain, &keys).map_err(|error| error.to_string())?;
        let (operation, command) = (ids::operation(self.clock.now()), Command::Directory(command));
        let patience = ADMIN_PROPOSE_TIMEOUT;
        let written = propose_until(&self.cluster, GroupId::DIRECTORY, operation, command, patience).await;
        written.map_err(|error| error.to_string())?;
        // Another node may have written others at the same time: the last ones count.
        self.directory.catch_up().await;
        self.read(domain)
    }
}
