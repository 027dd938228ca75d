//! Starting and stopping a node. A start determines the identity and authority (its own, or those of the cluster that
//! it joins), opens the cluster port and then every group, a few at a time, with progress.

pub(crate) mod options;
pub(crate) mod rpc_handler;

use crate::body_transfer::BodyRepair;
use crate::error::StartError;
use crate::files::{FileError, Files};
use crate::health::leaderless::LeaderlessTimes;
use crate::health::links::LinkTable;
use crate::health::quorum::QuorumMonitor;
use crate::lifecycle::options::{Progress, StartOptions};
use crate::lifecycle::rpc_handler::RpcHandler;
use crate::limits::{DIRECTORY_WAIT, DRAIN_TIMEOUT, PROPOSED_BYTES_MAX, RECOVERY_TIMEOUT};
use crate::members::{self, Waiting};
use crate::node::abandoned::AbandonedTable;
use crate::node::context::NodeContext;
use crate::node::delegation_table::DelegationTable;
use crate::node::handle::Cluster;
use crate::node::notices::Notices;
use crate::node::questions::Questions;
use crate::node::scrub_state::ScrubState;
use crate::node::shard_cache::ShardCache;
use crate::raft::{Replay, SharedContext};
use crate::repair::scrub;
use crate::repair::sick;
use crate::replicas::compaction;
use crate::replicas::identity::Identity;
use crate::replicas::{Directory, LocalReplicas};
use crate::routing::Router;
use crate::runtime::runner::Runner;
use crate::runtime::{blocking_with, ticks, timeout};
use crate::transport::authority::Authority;
use crate::transport::{Peer, Transport, TransportError, TransportOptions};
use futures::future::BoxFuture;
use model::directory::row::NodeFacts;
use model::{GroupId, NodeId};
use std::collections::BTreeMap;
use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::Duration;
use storage::Store;
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// Interval of progress reports while logs are replayed.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(200);

impl Cluster {
    /// Starts this node. An empty data directory becomes a cluster of one, with the directory group and every shard, or
    /// with [`StartOptions::join`] a node of another cluster. Otherwise every group is recovered from disk.
    ///
    /// Returns when each group with only this replica has a leader and has applied its committed entries, and when the
    /// node has a copy of the directory, of format [`model::FLOOR`] or later; in a larger cluster that copy may lag.
    pub fn start(mut options: StartOptions) -> BoxFuture<'static, Result<Cluster, StartError>> {
        Box::pin(async move {
            blocking_with(&options.store, members::check_supported).await?;
            let (bind, socket) = bind_port(&mut options)?;
            let facts = options.facts(bind);
            let (identity, authority) = identify(&options, &facts).await?;
            let own = identity.clone();
            let reach = blocking_with(&options.store, move |store| members::reach(store, &own)).await?;
            let (node, authority, shared) = (
                identity.node,
                Arc::new(authority),
                SharedContext { log_bounds: options.log_bounds, ..SharedContext::default() },
            );
            if let Some(rate) = options.catch_up_bytes_per_second {
                shared.peer_client.catch_up.set(rate);
            }
            shared.peer_client.load.set_busy_from(options.busy_proposals);
            let facts = NodeFacts { key: authority.node_key_hash(), ..facts };
            let (peers, addresses) = blocking_with(&options.store, load_peers).await?;
            let (stopping, tasks) = (CancellationToken::new(), TaskTracker::new());
            let store = options.store.clone();
            let clock = sick::clock_check::open(&store, options.clock.clone()).await;
            let replicas = LocalReplicas::new(store.clone(), identity, shared.clone(), stopping.clone(), tasks.clone());
            let router =
                Router::new(node, replicas.clone(), shared.peer_client.clone(), store.bodies(), stopping.clone());
            let body_repair = BodyRepair::new(store.clone());
            router.fetch_missing_bodies(Arc::downgrade(&body_repair));
            let rpc_handler =
                RpcHandler::new(replicas.clone(), router.clone(), shared.peer_client.clone(), store.bodies());
            let handler = rpc_handler.clone();
            let network = options.network.clone();
            let transport =
                TransportOptions { bind, socket, authority: authority.clone(), node, handler, network, reach };
            let transport = Transport::bind(transport).await?;
            transport.set_peers(peers.clone());
            addresses.into_iter().for_each(|(node, address)| transport.try_address(node, address));
            shared.connect(transport.clone());
            let context = Arc::new(NodeContext {
                node,
                facts,
                unregistered_zone: parking_lot::Mutex::new(options.zone.clone()),
                authority,
                transport,
                peer_client: shared.peer_client.clone(),
                store,
                runner: Runner::of_cluster(clock.clone(), stopping.clone(), tasks.clone()),
                clock,
                directory: Directory::new(replicas.clone()),
                quorums: QuorumMonitor::default(),
                links: LinkTable::default(),
                copy_progress: parking_lot::Mutex::default(),
                leaderless_times: LeaderlessTimes::default(),
                replicas,
                router,
                counters: shared.counters.clone(),
                shard_cache: ShardCache::default(),
                shards: options.shards,
                notices: Notices::default(),
                questions: Questions::default(),
                delegations: DelegationTable::default(),
                body_repair,
                scrub: ScrubState::default(),
                abandoned: AbandonedTable::default(),
                in_flight: Semaphore::new(PROPOSED_BYTES_MAX),
                stopping,
                tasks,
            });
            rpc_handler.open(&context);
            let cluster = Cluster::new(context);
            match cluster.begin(&options.progress, &options.waiting, &shared, peers).await {
                Ok(()) => Ok(cluster),
                Err(error) => {
                    cluster.shutdown().await;
                    Err(error)
                }
            }
        })
    }

    async fn begin(
        &self,
        progress: &Progress,
        waiting: &Waiting,
        shared: &SharedContext,
        peers: BTreeMap<NodeId, Peer>,
    ) -> Result<(), StartError> {
        let context = self.context();
        // First: replicas vote and lead while the rest of the start waits for the disk.
        context.serve("node-health", members::check_health);
        sick::clock_check::start(context).await;
        sick::abandoned_exchange::start(context).await;
        start_groups(progress, &context.replicas, shared).await?;
        context.leaderless_times.start(context.replicas.groups().iter().map(|group| group.context().group));
        let wake = shared.compaction_notify.clone();
        context.serve("log-compaction", move |context| compaction::run(context.replicas.clone(), wake.clone()));
        members::register_founder(context).await?;
        members::start(context, peers);
        context.serve("history", sick::history_check::run);
        if context.store.is_witness() {
            context.serve("witness-release", crate::node::release::run);
        }
        if let Some(replicas) = context.replicas.given_up().await {
            context.serve("former-replicas", move |context| scrub::release_lost(context, replicas.clone()));
        }
        context.tasks.close();
        self.wait_for_directory(waiting).await?;

        // Also a node that an old release has admitted waits. It votes by now, so its exit could cost the quorum.
        tokio::select! {
            biased;
            () = members::wait_for_floor(context, waiting) => Ok(()),
            why = self.evicted() => Err(StartError::Interrupted(why)),
            () = self.removed() => Err(StartError::Removed),
        }
    }

    /// A node that has just joined waits until the directory is replicated to it: without it no request can be served.
    async fn wait_for_directory(&self, waiting: &Waiting) -> Result<(), StartError> {
        let mut watch = self.context().directory.watch();
        let known = async {
            let mut is_logged = false;
            while !self.has_directory().await {
                if !is_logged {
                    tracing::info!("waiting for the directory to be replicated to this node");
                    is_logged = true;
                }
                waiting(self.why_no_directory());
                watch.changed(DIRECTORY_WAIT).await;
            }
            waiting(None);
        };
        tokio::select! {
            biased;
            known = timeout(RECOVERY_TIMEOUT, known) => {
                known.map_err(|_| StartError::Slow { group: GroupId::DIRECTORY })
            }
            () = self.removed() => Err(StartError::Removed),
        }
    }

    /// The broken links of this node, in either direction.
    fn why_no_directory(&self) -> Option<String> {
        let outward = members::own_links(self.context()).into_iter();
        let outward =
            outward.filter_map(|(node, link)| Some(format!("it does not reach node {}: {}", node.0, link.fault?)));
        let inward = self.context().links.of_neighbours().into_iter().filter_map(|(node, mut links)| {
            Some(format!("node {} does not reach it: {}", node.0, links.remove(&self.node())?.fault?))
        });

        let causes = Vec::from_iter(outward.chain(inward)).join("; ");
        (!causes.is_empty()).then(|| format!("this node has joined, and waits for the cluster's data; {causes}"))
    }

    /// A new replica replays the directory's past, with old passwords, and a rebuilt node is listed early in it.
    async fn has_directory(&self) -> bool {
        let (rows, group) = (self.context().directory.rows().await, self.context().group(GroupId::DIRECTORY));
        rows.zip(group)
            .is_some_and(|(rows, group)| rows.nodes.contains_key(&self.node()) && rows.drawn >= group.context().replica)
    }

    /// Rejects new proposals, waits for those in flight, transfers leadership, then stops every group. Everything
    /// acknowledged is durable before and after. The store stays open: its owner closes it.
    pub fn shutdown(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let context = self.context();
            let all = u32::try_from(PROPOSED_BYTES_MAX).unwrap_or(u32::MAX);
            context.store.give_up_waiting();
            // Later proposals queue behind this permit and are rejected by `close`.
            match timeout(DRAIN_TIMEOUT, context.in_flight.acquire_many(all)).await {
                Ok(Ok(permit)) => permit.forget(),
                Ok(Err(_)) => {}
                Err(_) => tracing::warn!("some proposals did not finish in time; their outcome is unknown"),
            }
            context.in_flight.close();
            sick::history_check::save(context).await;
            members::step_down_all(context).await;
            context.stopping.cancel();
            context.replicas.settle().await;
            // A failed start has not closed it yet, and an open tracker never finishes.
            context.tasks.close();
            context.tasks.wait().await;
            context.transport.shutdown().await;
            context.peer_client.disconnect();
            context.replicas.close();
            // It may hold a handle of this cluster.
            context.body_repair.set_fallback(None);
        })
    }
}

/// Binds the cluster port before this node joins: a member that cannot listen costs the others a vote, and a cluster of
/// one its quorum. A custom network needs only an address.
fn bind_port(options: &mut StartOptions) -> Result<(SocketAddr, Option<UdpSocket>), StartError> {
    let failed = |error| TransportError::Bind { address: options.bind, error };
    let socket = match options.socket.take() {
        Some(socket) => socket,
        None if options.network.is_some() && options.bind.port() != 0 => return Ok((options.bind, None)),
        None => UdpSocket::bind(options.bind).map_err(failed)?,
    };
    let address = socket.local_addr().map_err(failed)?;
    Ok((address, Some(socket)))
}

/// The peers, and the addresses at which they last answered.
type SavedPeers = (BTreeMap<NodeId, Peer>, BTreeMap<NodeId, SocketAddr>);

fn load_peers(store: &Store) -> Result<SavedPeers, StartError> {
    let files = Files::open(store.disk())?;
    Ok((members::load_peers(&files)?, members::load_addresses(&files)?))
}

/// This node's identity and authority; created and saved when it is new.
async fn identify(options: &StartOptions, facts: &NodeFacts) -> Result<(Identity, Authority), StartError> {
    let store = &options.store;
    let known = blocking_with(store, Identity::load).await?;
    if known.is_none() {
        choose_mode(options).await?;
    } else if options.witness && !store.is_witness() {
        tracing::warn!("this data directory belongs to a full node, ignoring --witness");
    }
    if let (None, Some(join)) = (&known, &options.join) {
        return members::join(store, join, facts.clone(), options.network.as_deref(), &options.waiting).await;
    }
    let invitation = options.join.clone();
    let name = options.is_name_chosen.then(|| options.node_name.clone());
    let shards = options.shards;
    blocking_with(store, move |store| {
        let belongs = known.is_some();
        let identity = match known {
            Some(identity) => identity,
            None => {
                let identity = Identity::first(shards);
                identity.save(store)?;
                identity
            }
        };
        let authority = Authority::open(&Files::open(store.disk())?, identity.node)?;
        if let Some(join) = invitation.filter(|_| belongs) {
            members::check_belongs(store, &join, &identity, &authority, name.as_deref())?;
            tracing::info!("data directory already belongs to the cluster, ignoring the join token");
        }
        Ok((identity, authority))
    })
    .await
}

/// Makes the mode of a new node durable before it asks to join, so that it is never admitted in another role.
async fn choose_mode(options: &StartOptions) -> Result<(), StartError> {
    let is_witness = options.witness;
    if is_witness && options.join.is_none() {
        return Err(StartError::Join("a witness cannot found a cluster; add --join ADDRESS --token TOKEN".into()));
    }
    if is_witness == options.store.is_witness() {
        return Ok(());
    }
    blocking_with(&options.store, move |store| {
        let changed = if is_witness { store.become_witness() } else { store.cease_witness() };
        changed.map_err(|error| StartError::from(FileError::Io { path: storage::WITNESS_FILE.into(), error }))
    })
    .await
}

async fn start_groups(progress: &Progress, replicas: &LocalReplicas, shared: &SharedContext) -> Result<(), StartError> {
    let (all, pending) = replicas.open().await?;
    tokio::select! {
        biased;
        started = replicas.start(all) => started,
        never = report_progress(progress, &shared.replay, pending) => match never {},
    }
}

async fn report_progress(progress: &Progress, replay: &Replay, of: u64) -> ! {
    let mut ticks = ticks(PROGRESS_INTERVAL);
    loop {
        ticks.tick().await;
        if of > 0 {
            // Electing a leader adds one entry to each log.
            progress(replay.done().min(of), of);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::waiting_entries;
    use crate::testing;
    use parking_lot::Mutex;

    const WAITING: u64 = 3_000;

    #[tokio::test(flavor = "multi_thread")]
    async fn a_log_that_was_not_applied_is_replayed_with_progress() {
        let directory = tempfile::tempdir().unwrap();
        let heard = Arc::new(Mutex::new(Vec::new()));
        let start = async || {
            let (store, heard) = (testing::reopen_store(directory.path()).await, heard.clone());
            let progress: Progress = Arc::new(move |done, of| heard.lock().push((done, of)));
            Cluster::start(StartOptions { progress, ..StartOptions::alone(store, "one") }).await.unwrap()
        };
        let node = start().await;
        node.shutdown().await;
        waiting_entries(&node.store().log(GroupId::DIRECTORY).unwrap(), WAITING).await;
        node.store().close().unwrap();
        drop(node);
        assert_eq!(*heard.lock(), [], "nothing is told when nothing waits");
        let node = start().await;
        let heard = std::mem::take(&mut *heard.lock());
        assert!(heard.first().is_some_and(|(_, of)| *of == WAITING), "{heard:?}");
        assert!(heard.is_sorted() && heard.iter().all(|(done, of)| done <= of));
        let rows = node.read_stale(GroupId::DIRECTORY).unwrap();
        let last = format!("n{}", WAITING - 1);
        assert!(model::directory::view::setting(&rows, &testing::setting_key(&last)).unwrap().is_some());
    }
}
