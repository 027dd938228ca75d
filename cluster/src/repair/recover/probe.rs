//! Asks the peers of a stopped node whether they still run: a recovery beside them would split the cluster in two.
//!
//! The probe is an empty join request. Every release answers it, only a node of this cluster can, and it does not
//! compete with a running original of this data directory for its place.

use super::RecoverError;
use crate::error::StartError;
use crate::files::Files;
use crate::health::quorum::is_majority;
use crate::limits::RECOVERY_PROBE_TIMEOUT;
use crate::members::{load_addresses, load_peers};
use crate::runtime::{Instant, blocking_with};
use crate::transport::authority::certificate_key_hash;
use crate::transport::{JoinError, join_request};
use bytes::Bytes;
use futures::future::{BoxFuture, join_all};
use model::NodeId;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use storage::Store;

/// The addresses of the last known peers of `node` that answer.
///
/// # Errors
/// `PeersAlive` when they are a majority of those peers, or when this is a copy and its original runs among them.
pub fn probe_peers(store: &Store, node: NodeId) -> BoxFuture<'_, Result<Vec<String>, RecoverError>> {
    Box::pin(async move {
        let load = |store: &Store| {
            let files = Files::open(store.disk())?;
            Ok::<_, StartError>((
                load_peers(&files)?,
                load_addresses(&files)?,
                files.read("ca.crt")?.unwrap_or_default(),
            ))
        };
        let (mut peers, remembered, authority) = blocking_with(store, load).await?;
        let own = peers.remove(&node).filter(|_| !peers.is_empty()).map(|peer| peer.address);
        let authority = CertificateDer::from_pem_slice(&authority).ok();
        let fingerprint = authority.and_then(|certificate| certificate_key_hash(&certificate));
        let known = peers.len();
        let addresses = peers.into_iter().map(|(node, peer)| (peer.address, remembered.get(&node).copied()));
        let asked = addresses.chain(own.clone().map(|own| (own, None))).map(|(listed, last)| async move {
            // A peer whose name does not resolve may well be running.
            let last = last.map(|last| last.to_string()).filter(|last| *last != listed);
            let tries = [&listed].into_iter().chain(&last).map(|address| answers(address, fingerprint));
            let is_alive = join_all(tries).await.contains(&true);
            is_alive.then_some(listed)
        });
        let alive: Vec<String> = join_all(asked).await.into_iter().flatten().collect();
        let is_running = own.is_some_and(|own| alive.contains(&own)) || (known > 0 && is_majority(alive.len(), known));
        if is_running { Err(RecoverError::PeersAlive(alive)) } else { Ok(alive) }
    })
}

async fn answers(address: &str, fingerprint: Option<[u8; 32]>) -> bool {
    let deadline = Instant::now() + RECOVERY_PROBE_TIMEOUT;
    // A busy node can miss one handshake.
    for _ in 0..2 {
        match join_request(address, fingerprint.unwrap_or_default(), |_| Bytes::new(), deadline).await {
            Ok(_) | Err(JoinError::Refused(_) | JoinError::Unknown(_)) => return true,
            // Without the authority's certificate any cluster may be this one.
            Err(JoinError::OtherCluster) => return fingerprint.is_none(),
            Err(JoinError::Address(_) | JoinError::Unreachable(_)) => {}
        }
    }
    false
}
