//! Detects two processes that run as the same node, because a data directory was copied: each process draws a random
//! number when it starts and sends it with every connection. A peer that is connected with one process rejects another
//! one of that node while the first still responds, and the rejected process learns the reason and must not serve.
//!
//! A probe distinguishes a dead process from a live one, so that a restarted node is admitted at once.

use crate::limits::{
    DUPLICATE_PROBE_INTERVAL, DUPLICATE_PROBE_TIMEOUT, DUPLICATE_REJECTED_FOR_MIN, DUPLICATE_REJECTED_FOR_MIN_LATER,
    DUPLICATE_REJECTIONS_MIN, PROCESS_YOUNG_FOR, REMOVAL_REPORT_FRESH_FOR, ROUND_TRIP_MAX,
};
use crate::runtime::{Instant, sleep, timeout};
use crate::transport::error::{AdmissionError, CallError, Code};
use crate::transport::protocol::VERSION;
use bytes::Bytes;
use futures::future::select_ok;
use model::NodeId;
use parking_lot::Mutex;
use quinn::{Connection, ConnectionError};
use std::collections::HashMap;
use tokio::sync::watch;

const INSTANCE_BYTES: usize = 8;

/// Identifies one process of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Instance([u8; INSTANCE_BYTES]);

impl Instance {
    /// A new random number for this process.
    pub fn draw() -> Result<Self, getrandom::Error> {
        let mut drawn = [0; INSTANCE_BYTES];
        getrandom::fill(&mut drawn)?;
        Ok(Instance(drawn))
    }

    /// Sends this process's number on a stream of its own.
    pub async fn send_hello(self, connection: &Connection) -> Result<(), CallError> {
        let mut hello = connection.open_uni().await.map_err(CallError::before_asking)?;
        let [a, b, c, d, e, f, g, h] = self.0;
        hello.write_all(&[VERSION, a, b, c, d, e, f, g, h]).await.map_err(CallError::of_write)?;
        // Fails only on a stream that has ended already.
        let _ = hello.finish();
        Ok(())
    }

    /// Receives the number of the process on the other side.
    pub async fn receive_hello(connection: &Connection) -> Result<Self, AdmissionError> {
        let mut hello = connection.accept_uni().await?;
        let (mut version, mut instance) = ([0], [0; INSTANCE_BYTES]);
        hello.read_exact(&mut version).await?;
        if version != [VERSION] {
            return Err(AdmissionError::Version(version[0]));
        }
        hello.read_exact(&mut instance).await?;
        Ok(Instance(instance))
    }
}

/// Whether the process at the other end of any of these connections still responds.
pub async fn is_alive(connections: &[Connection]) -> bool {
    let asked = connections.iter().map(|connection| Box::pin(answers(connection)));
    let round_trip = connections.iter().map(Connection::rtt).max().unwrap_or_default().min(ROUND_TRIP_MAX);
    let wait = DUPLICATE_PROBE_TIMEOUT + round_trip * 2;
    !connections.is_empty() && matches!(timeout(wait, select_ok(asked)).await, Ok(Ok(_)))
}

/// Waits for two new acknowledgements: the first may be for data that was in flight when the process died. An error
/// when the connection has ended.
async fn answers(connection: &Connection) -> Result<(), ()> {
    for _ in 0..2 {
        let before = connection.stats().frame_rx.acks;
        connection.send_datagram(Bytes::from_static(b"?")).map_err(|_| ())?;
        while connection.stats().frame_rx.acks == before {
            if connection.close_reason().is_some() {
                return Err(());
            }
            sleep(DUPLICATE_PROBE_INTERVAL).await;
        }
    }
    Ok(())
}

/// The peers that have rejected this process in favour of another one of this node.
pub struct Rejections {
    began: Instant,
    /// The last peer that reported that this node was removed from the cluster, and when.
    removal: Mutex<Option<(NodeId, Instant)>>,
    by: Mutex<HashMap<NodeId, Rejected>>,
    evicted: watch::Sender<Option<NodeId>>,
}

struct Rejected {
    first: Instant,
    times: u32,
}

impl Default for Rejections {
    fn default() -> Self {
        let (removal, by, evicted) = (Mutex::default(), Mutex::default(), watch::Sender::new(None));
        Rejections { began: Instant::now(), removal, by, evicted }
    }
}

impl Rejections {
    /// A connection with `peer` was closed: records whether that was in favour of another process of this node, or
    /// because this node was removed from the cluster.
    pub fn ended(&self, peer: NodeId, error: &ConnectionError) {
        if Code::NodeRemoved.has_closed(error) {
            *self.removal.lock() = Some((peer, Instant::now()));
        }
        if Code::Duplicate.has_closed(error) && self.is_final(peer) {
            self.evicted.send_if_modified(|by| by.replace(peer).is_none());
        }
    }

    /// The peer that has recently reported that this node was removed from the cluster.
    pub fn removal_reported_by(&self) -> Option<NodeId> {
        self.removal.lock().filter(|(_, at)| at.elapsed() < REMOVAL_REPORT_FRESH_FOR).map(|(peer, _)| peer)
    }

    /// A single rejection may be a race. Of two processes that different peers know, the one that was started last
    /// gives up first.
    fn is_final(&self, peer: NodeId) -> bool {
        let now = Instant::now();
        let is_young = now < self.began + PROCESS_YOUNG_FOR;
        let patience = if is_young { DUPLICATE_REJECTED_FOR_MIN } else { DUPLICATE_REJECTED_FOR_MIN_LATER };
        let mut by = self.by.lock();
        let rejected = by.entry(peer).or_insert(Rejected { first: now, times: 0 });
        rejected.times = rejected.times.saturating_add(1);
        rejected.times >= DUPLICATE_REJECTIONS_MIN && now >= rejected.first + patience
    }

    /// `peer` has accepted a connection of this process.
    pub fn accepted(&self, peer: NodeId) {
        self.by.lock().remove(&peer);
    }

    /// Waits until a peer rejects this process for good; returns that peer.
    pub async fn evicted(&self) -> NodeId {
        let mut evicted = self.evicted.subscribe();
        let peer = evicted.wait_for(Option::is_some).await.ok().and_then(|peer| *peer);
        match peer {
            Some(peer) => peer,
            // The sender exists as long as this waits.
            None => std::future::pending().await,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::on_virtual_time;
    use quinn::ApplicationClose;
    use std::time::Duration;

    const PEER: NodeId = NodeId(1);

    /// The time from the first rejection until a process that is rejected every 100 ms gives up.
    async fn given_up_after(rejections: &Rejections) -> Duration {
        let close = ApplicationClose { error_code: Code::Duplicate.number(), reason: Bytes::new() };
        let began = Instant::now();
        while rejections.evicted.borrow().is_none() {
            sleep(Duration::from_millis(100)).await;
            rejections.ended(PEER, &ConnectionError::ApplicationClosed(close.clone()));
            rejections.ended(NodeId(2), &ConnectionError::TimedOut);
        }
        began.elapsed() - Duration::from_millis(100)
    }

    #[test]
    fn who_was_started_last_gives_up_first() {
        let (young, _) = on_virtual_time(async { given_up_after(&Rejections::default()).await });
        let (old, _) = on_virtual_time(async {
            let rejections = Rejections::default();
            sleep(PROCESS_YOUNG_FOR).await;
            given_up_after(&rejections).await
        });
        assert_eq!((young, old), (DUPLICATE_REJECTED_FOR_MIN, DUPLICATE_REJECTED_FOR_MIN_LATER));
    }

    #[test]
    fn a_process_that_is_let_in_after_all_begins_anew() {
        let close = ApplicationClose { error_code: Code::Duplicate.number(), reason: Bytes::new() };
        let rejected = ConnectionError::ApplicationClosed(close);
        on_virtual_time(async {
            let rejections = Rejections::default();
            for _ in 0..10 {
                (0..DUPLICATE_REJECTIONS_MIN).for_each(|_| rejections.ended(PEER, &rejected));
                sleep(DUPLICATE_REJECTED_FOR_MIN).await;
                rejections.accepted(PEER);
            }
            assert!(rejections.evicted.borrow().is_none());
        });
    }
}
