//! The QUIC transport that the tasks of a cluster port share: connections to peers, and which process of a node has
//! them.

pub(super) mod accept;
pub(super) mod any_time;
pub(super) mod congestion;
pub(super) mod dial;
pub(super) mod drivers;
pub(super) mod duplicate_process;
pub(super) mod handshake_limit;
pub(super) mod join_handshake;
pub(super) mod log_throttle;
pub(super) mod outgoing;
pub(super) mod path_delay;
pub(super) mod peer_table;
pub(super) mod settings;
pub(super) mod socket;
pub(super) mod unknown_peers;

use crate::limits::RESOLVE_AGAIN_INTERVAL;
use crate::runtime::{self, Instant, sleep, timeout_at};
use crate::transport::authority::Authority;
use crate::transport::error::AdmissionError;
use crate::transport::error::{CallError, Code};
use crate::transport::fault::LinkFault;
use crate::transport::handler::Handler;
use crate::transport::quic::dial::{Dialer, resolve};
use crate::transport::quic::duplicate_process::{Instance, Rejections};
use crate::transport::quic::handshake_limit::HandshakeLimits;
use crate::transport::quic::log_throttle::LogThrottle;
use crate::transport::quic::outgoing::{Next, Outgoing};
use crate::transport::quic::peer_table::PeerTable;
use crate::transport::service::Lane;
use model::NodeId;
use parking_lot::Mutex;
use quinn::{Connection, Endpoint};
use std::sync::Arc;
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// The QUIC transport of this node, as its tasks share it.
pub struct QuicTransport {
    pub endpoint: Endpoint,
    pub authority: Arc<Authority>,
    pub handler: Arc<dyn Handler>,
    pub dialer: Dialer,
    pub peer_table: Mutex<PeerTable>,
    pub log_throttle: LogThrottle,
    /// Identifies this process, in case another one runs as the same node.
    pub instance: Instance,
    pub rejections: Arc<Rejections>,
    pub handshake_limits: HandshakeLimits,
    pub joins: Arc<Semaphore>,
    pub stopping: CancellationToken,
    pub tasks: TaskTracker,
}

impl QuicTransport {
    /// An open connection to a peer, as far as is known; dials when there is none.
    pub async fn connection(
        self: &Arc<Self>,
        node: NodeId,
        lane: Lane,
        deadline: Instant,
    ) -> Result<Connection, CallError> {
        let outgoing = self.peer_table.lock().outgoing(node);
        let outgoing =
            outgoing.ok_or_else(|| CallError::Unreachable(format!("node {} is not a known peer", node.0)))?;
        let mut changes = outgoing.subscribe(lane);
        loop {
            changes.mark_unchanged();
            match outgoing.next(lane) {
                Next::Use(connection) => return Ok(connection),
                Next::Fail(reason) => return Err(CallError::Unreachable(reason)),
                Next::Dial(failures) => self.clone().dial(outgoing.clone(), lane, failures),
                Next::Wait => {}
            }
            match timeout_at(deadline, changes.changed()).await {
                Ok(Ok(())) => {}
                _ => return Err(CallError::Unreachable(format!("connection to node {} timed out", node.0))),
            }
        }
    }

    fn dial(self: Arc<Self>, outgoing: Arc<Outgoing>, lane: Lane, failures: u32) {
        self.clone().spawn(async move {
            let node = outgoing.node;
            let mut dialed = self.dialer.dial(&outgoing, lane, failures > 0).await;
            if let Ok((connection, instance)) = &dialed
                && let Err(error) = self.check_process(node, *instance).await
            {
                let reason = error.to_string();
                connection.close(Code::Duplicate.number(), reason.as_bytes());
                dialed = Err(LinkFault::Other(reason));
            }

            let control =
                dialed.as_ref().ok().filter(|_| lane == Lane::Control).map(|(connection, _)| connection.clone());
            outgoing.dialed(lane, failures, dialed, |reason| {
                if self.log_throttle.is_first(&outgoing.peer.address, reason) {
                    tracing::warn!(node = node.0, "node is unreachable: {reason}");
                }
            });

            // Or `status` would report a name that has long been repaired.
            while outgoing.is_unresolved() && control.as_ref().is_some_and(|open| open.close_reason().is_none()) {
                sleep(RESOLVE_AGAIN_INTERVAL).await;
                outgoing.record_resolved(resolve(&outgoing.peer.address).await.ok().as_deref());
            }
        });
    }

    /// Makes sure that a connection with this process of a node leaves no other process of it connected; an error when
    /// another one is alive.
    async fn check_process(&self, node: NodeId, instance: Instance) -> Result<(), AdmissionError> {
        let conflicting = self.peer_table.lock().conflicting(node, instance);
        self.replace_dead(node, &conflicting).await
    }

    /// Closes the connections of a process that has ended; an error when it is alive.
    pub async fn replace_dead(&self, node: NodeId, conflicting: &[Connection]) -> Result<(), AdmissionError> {
        if duplicate_process::is_alive(conflicting).await {
            return Err(AdmissionError::Duplicate(node));
        }
        let reason = b"replaced by a newer process of the same node";
        conflicting.iter().for_each(|connection| connection.close(Code::Replaced.number(), reason));
        Ok(())
    }

    /// Runs a task until it ends or the transport stops.
    pub fn spawn(self: Arc<Self>, task: impl Future<Output = ()> + Send + 'static) {
        let stopping = self.stopping.clone();
        let running = async move {
            tokio::select! {
                biased;
                () = stopping.cancelled() => {}
                () = task => {}
            }
        };
        runtime::spawn(self.tasks.track_future(running));
    }
}
