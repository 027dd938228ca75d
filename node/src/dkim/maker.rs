//! Gives keys to domains that have none, and new ones to those whose operator asks for them.

use super::generate;
use crate::context::Services;
use crate::limits::DKIM_LOOK_INTERVAL;
use cluster::{Clock, Cluster};
use mail::directory::Directory;
use mail::dkim::{self, DomainKey};
use mail::ids;
use mail::limits::ADMIN_PROPOSE_TIMEOUT;
use mail::replication::propose::propose_until;
use model::directory::view;
use model::{Command, GroupId, UnixMillis};
use std::sync::Arc;

/// What it takes. Cheap to clone.
#[derive(Clone)]
pub struct KeyMaker {
    pub(super) cluster: Cluster,
    directory: Directory,
    pub(super) clock: Arc<dyn Clock>,
}

impl KeyMaker {
    /// For this cluster.
    pub fn new(cluster: Cluster, directory: Directory, clock: Arc<dyn Clock>) -> KeyMaker {
        KeyMaker { cluster, directory, clock }
    }

    /// For the cluster of this node.
    pub fn of(services: &Services) -> KeyMaker {
        KeyMaker::new(services.cluster.clone(), services.directory.clone(), Arc::clone(&services.clock))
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
        let made = generated(known, now, now).await?;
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
        keys.extend(generated(known, now, signs_from).await?);
        self.write(domain, keys).await
    }

    /// Forgets the keys of a domain that is not local any more.
    ///
    /// # Errors
    /// Why it was not done, in words.
    pub async fn forget(&self, domain: &str) -> Result<(), String> {
        if self.read(domain)?.is_empty() { Ok(()) } else { self.write(domain, Vec::new()).await.map(drop) }
    }

    /// Gives keys to domains that an earlier release made. The directory's leader does so. Never returns.
    pub async fn run(self) {
        loop {
            if self.cluster.leads(GroupId::DIRECTORY) {
                self.fill().await;
            }
            tokio::time::sleep(DKIM_LOOK_INTERVAL).await;
        }
    }

    /// Gives keys to all local domains that have none.
    pub async fn fill(&self) {
        for (domain, _) in self.domains(<[_]>::is_empty).await {
            match self.ensure(&domain).await {
                Ok(_) => tracing::info!(domain, "DKIM keys made; publish their records: mailnode dns {domain}"),
                Err(error) => tracing::warn!(domain, error, "DKIM keys were not made, will retry"),
            }
        }
    }

    /// The local domains whose keys are `wanted`, with these keys.
    pub(super) async fn domains(
        &self,
        wanted: impl Fn(&[DomainKey]) -> bool + Send + 'static,
    ) -> Vec<(String, Vec<DomainKey>)> {
        let directory = self.directory.clone();
        let look = tokio::task::spawn_blocking(move || {
            let names = directory.with_rows(view::domains).unwrap_or_default().into_iter().map(|(name, _)| name);
            let with_keys = names.filter_map(|name| dkim::read(&directory, &name).ok().map(|keys| (name, keys)));
            with_keys.filter(|(_, keys)| wanted(keys)).collect()
        });
        look.await.unwrap_or_default()
    }

    pub(super) fn read(&self, domain: &str) -> Result<Vec<DomainKey>, String> {
        dkim::read(&self.directory, domain).map_err(|error| error.to_string())
    }

    pub(super) async fn write(&self, domain: &str, keys: Vec<DomainKey>) -> Result<Vec<DomainKey>, String> {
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

pub(super) async fn generated(
    known: Vec<DomainKey>,
    now: UnixMillis,
    signs_from: UnixMillis,
) -> Result<Vec<DomainKey>, String> {
    let made = tokio::task::spawn_blocking(move || generate::keys(&known, now, signs_from)).await;
    made.map_err(|error| error.to_string())?.map_err(|_| "no random numbers for new keys".to_owned())
}
