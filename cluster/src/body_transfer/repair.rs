//! Repairs bodies that rows name and that are damaged or missing on this node (I2, I15): from a peer, from another file
//! here, or from the fallback. Those that cannot be repaired are reported and retried.
//!
//! A witness repairs only the bodies that it holds, only from peers, and reports none as lost.

use crate::body_transfer::fallback::{self, BodyFallback};
use crate::body_transfer::fetch::{self, FetchError};
use crate::body_transfer::lost::{LostMessage, describe};
use crate::limits::{
    BODY_REPAIR_ATTEMPTS_QUICK, BODY_REPAIR_BACKOFF, BODY_REPAIR_INTERVAL, BODY_REPAIR_PAUSE_FACTOR,
    LOST_BODIES_PER_SEARCH_MAX, LOST_MESSAGES_SHOWN_MAX,
};
use crate::runtime::{Instant, beat, blocking_with};
use crate::transport::Transport;
use model::{BodyHash, NodeId};
use parking_lot::{Mutex, RwLock};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use storage::{BodyName, Store};

/// The repair of one node's bodies.
pub struct BodyRepair {
    store: Store,
    fallback: Mutex<Option<Arc<dyn BodyFallback>>>,
    lost: Mutex<BTreeMap<BodyHash, LostBody>>,
    /// Read during [`Store::retain_named`], which takes bodies off the list of missing ones until it finds their names.
    lookups: Arc<RwLock<()>>,
}

/// A body of which no sound copy was found.
struct LostBody {
    names: Vec<BodyName>,
    attempts: u32,
    attempted: Instant,
}

impl BodyRepair {
    /// Without a fallback.
    pub fn new(store: Store) -> Arc<Self> {
        Arc::new(BodyRepair { store, fallback: Mutex::default(), lost: Mutex::default(), lookups: Arc::default() })
    }

    /// Sets or removes the source of last resort.
    pub fn set_fallback(&self, fallback: Option<Arc<dyn BodyFallback>>) {
        *self.fallback.lock() = fallback;
    }

    /// The number of bodies of which no sound copy was found.
    pub fn lost_count(&self) -> u64 {
        self.lost.lock().len() as u64
    }

    /// The first of those after `after`, in the order of their hashes.
    pub fn lost_after(&self, after: Option<BodyHash>) -> Vec<BodyHash> {
        self.lost.lock().keys().copied().filter(|hash| Some(*hash) > after).take(LOST_BODIES_PER_SEARCH_MAX).collect()
    }

    /// All bodies that rows name and that this node lacks; `None` while that list may be incomplete.
    pub fn missing(&self) -> Option<Vec<BodyHash>> {
        self.lookups.try_write().map(|_alone| self.store.bodies().missing())
    }

    /// Whether any of `hashes` is among those, once the list is complete.
    pub async fn lacks_any(&self, hashes: BTreeSet<BodyHash>) -> io::Result<bool> {
        // Another repair may have given up on one, and not have listed it yet.
        if self.lost.lock().keys().any(|hash| hashes.contains(hash)) {
            return Ok(true);
        }
        let lookups = self.lookups.clone();
        blocking_with(&self.store, move |store| {
            let _alone = lookups.write();
            Ok(store.bodies().missing().iter().any(|hash| hashes.contains(hash)))
        })
        .await
    }

    /// The first messages with such bodies.
    pub async fn lost_messages(&self) -> Vec<LostMessage> {
        let names: Vec<(BodyHash, BodyName)> = {
            let lost = self.lost.lock();
            let names = lost.iter().flat_map(|(hash, body)| body.names.iter().map(|name| (*hash, name.clone())));
            names.take(LOST_MESSAGES_SHOWN_MAX).collect()
        };
        let store = self.store.clone();
        let described = move || names.iter().filter_map(|(hash, name)| describe(&store, *hash, name)).collect();
        crate::runtime::blocking(described).await.unwrap_or_default()
    }

    /// Repairs what readers and apply have reported; never returns.
    pub async fn run(self: Arc<Self>, transport: Transport) {
        loop {
            let mut due = self.store.bodies().take_suspects();
            due.extend(self.store.bodies().missing().into_iter().filter(|hash| self.is_due(hash)));
            let lookup = self.repair(&transport, due).await.unwrap_or_else(|error| {
                tracing::warn!(%error, "failed to repair message bodies, will retry");
                Duration::ZERO
            });
            beat((lookup * BODY_REPAIR_PAUSE_FACTOR).clamp(BODY_REPAIR_INTERVAL, BODY_REPAIR_BACKOFF)).await;
        }
    }

    fn is_due(&self, hash: &BodyHash) -> bool {
        let is_due = |body: &LostBody| {
            body.attempts < BODY_REPAIR_ATTEMPTS_QUICK || body.attempted.elapsed() > BODY_REPAIR_BACKOFF
        };
        self.lost.lock().get(hash).is_none_or(is_due)
    }

    /// Restores the files and names of those of `hashes` that rows name. Returns how long finding the names took.
    pub async fn repair(&self, transport: &Transport, hashes: BTreeSet<BodyHash>) -> io::Result<Duration> {
        if hashes.is_empty() {
            return Ok(Duration::ZERO);
        }
        let started = Instant::now();
        let named = self.look_up(&hashes).await?;
        let lookup = started.elapsed();
        let _hold = self.store.bodies().hold(&named.keys().copied().collect::<Vec<_>>());
        let mut obtained = Vec::new();
        for (hash, names) in named {
            match self.obtain(transport, hash, &names).await {
                Ok(()) => obtained.push(hash),
                Err(error) => self.record_lost(hash, names, error.to_string()).await?,
            }
        }
        if !obtained.is_empty() {
            let repaired =
                blocking_with(&self.store, |store| store.repair_bodies(&obtained).map(|()| obtained)).await?;
            self.lost.lock().retain(|hash, _| repaired.binary_search(hash).is_err());
        }
        Ok(lookup)
    }

    /// The first names of each of `hashes`. A body without a name is no longer missing or lost.
    pub async fn look_up(&self, hashes: &BTreeSet<BodyHash>) -> io::Result<BTreeMap<BodyHash, Vec<BodyName>>> {
        let (wanted, lookups) = (hashes.clone(), self.lookups.clone());
        let look_up = move |store: &Store| {
            let _lookup = lookups.read();
            store.retain_named(&wanted)
        };
        let named = blocking_with(&self.store, look_up).await?;
        self.lost.lock().retain(|hash, _| !hashes.contains(hash) || named.contains_key(hash));
        Ok(named)
    }

    /// Makes sure that a sound copy is staged or in its place.
    async fn obtain(&self, transport: &Transport, hash: BodyHash, names: &[BodyName]) -> Result<(), FetchError> {
        let bodies = self.store.bodies();
        bodies.forget_verification(&hash);
        if blocking_with(&bodies, move |bodies| bodies.open_here(&hash)).await.is_ok() {
            return Ok(());
        }
        match fetch::fetch(transport, connected_first(transport), &bodies, vec![hash]).await {
            Err(error) if !self.stage_named(hash, names.to_vec()).await? => Err(error),
            _ => Ok(()),
        }
    }

    /// Stages a body that no peer has provided; `false` when rows here do not name it, or there is no other source.
    pub async fn stage_without_peers(&self, hash: BodyHash) -> io::Result<bool> {
        let known = self.lost.lock().get(&hash).map(|body| body.names.clone());
        let names = match known {
            Some(names) => Some(names),
            None => blocking_with(&self.store, move |store| store.names_of(&[hash].into())).await?.remove(&hash),
        };
        let Some(names) = names else { return Ok(false) };
        let is_staged = self.stage_named(hash, names.clone()).await?;
        if !is_staged {
            self.record_lost(hash, names, FetchError::Absent(hash).to_string()).await?;
        }
        Ok(is_staged)
    }

    async fn stage_named(&self, hash: BodyHash, names: Vec<BodyName>) -> io::Result<bool> {
        if self.store.is_witness() {
            return Ok(false);
        }
        let salvage = move |store: &Store| {
            let sizes = names.iter().filter_map(|name| Some((name.0, describe(store, hash, name)?.size)));
            io::Result::Ok((store.salvage(hash, &names)?, sizes.collect::<BTreeMap<_, _>>()))
        };
        let (is_salvaged, sizes) = blocking_with(&self.store, salvage).await?;
        let Some(source) = self.fallback.lock().clone().filter(|_| !is_salvaged) else { return Ok(is_salvaged) };
        for (group, size) in sizes {
            match fallback::stage(&self.store.bodies(), source.fetch(group, hash, size), hash, size).await {
                Ok(()) => return Ok(true),
                Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                Err(error) => tracing::warn!(body = %hash.to_hex(), %error, "failed to fetch a body from the backup"),
            }
        }
        Ok(false)
    }

    async fn record_lost(&self, hash: BodyHash, names: Vec<BodyName>, reason: String) -> io::Result<()> {
        if self.store.is_witness() {
            tracing::warn!(body = %hash.to_hex(), reason, "damaged message body could not be fetched again");
            return Ok(());
        }
        {
            let mut lost = self.lost.lock();
            let attempts = lost.get(&hash).map_or(1, |body| body.attempts.saturating_add(1));
            if lost.insert(hash, LostBody { names: names.clone(), attempts, attempted: Instant::now() }).is_some() {
                return Ok(());
            }
        }
        blocking_with(&self.store, move |store| {
            for lost in names.iter().filter_map(|name| describe(store, hash, name)) {
                let which = lost.to_string();
                tracing::error!(which, reason, "message is damaged and no sound copy was found, will retry");
            }
            let groups: BTreeSet<_> = names.iter().map(|(group, _)| *group).collect();
            groups.into_iter().try_for_each(|group| store.record_missing(group, hash))
        })
        .await
    }
}

/// All peers, full nodes before witnesses. One that is not connected may only be slow to respond.
pub fn connected_first(transport: &Transport) -> Vec<NodeId> {
    let mut peers = transport.peers();
    peers.sort_by_key(|peer| (!peer.connected, transport.is_witness(peer.node)));
    peers.into_iter().map(|peer| peer.node).collect()
}
