//! The options of a node's start.

use crate::limits::BUSY_PROPOSALS;
use crate::members::{Join, Waiting};
use crate::raft::LogBounds;
use crate::runtime::clock::{Clock, SystemClock};
use crate::transport::Network;
use model::FORMAT;
use model::directory::row::NodeFacts;
use model::limits::SHARDS;
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use storage::Store;

/// Called with the number of replayed entries and of all entries to replay: `(done, of)`.
pub type Progress = Arc<dyn Fn(u64, u64) + Send + Sync>;

/// What a node starts with.
pub struct StartOptions {
    /// The open data directory.
    pub store: Store,
    /// This node's name; no two nodes of a cluster have the same.
    pub node_name: String,
    /// Whether the operator has chosen that name; otherwise it follows the host name.
    pub is_name_chosen: bool,
    /// Replaces the zone that the directory has for this node; `None` keeps it.
    pub zone: Option<String>,
    /// The name in its SMTP and IMAP greetings.
    pub hostname: String,
    /// Its release, as shown to operators.
    pub release: String,
    /// The address of the cluster port (UDP); with port 0 the kernel chooses one.
    pub bind: SocketAddr,
    /// The cluster port, when it is bound already: a node that drops privileges binds it before.
    pub socket: Option<UdpSocket>,
    /// `host:port` under which the other nodes reach the cluster port; by default `bind`, or the host name when `bind`
    /// is no specific address.
    pub advertise: Option<String>,
    /// The cluster to join when the data directory is empty; without it, the node becomes a cluster of one.
    pub join: Option<Join>,
    /// Joins as a witness. Once the data directory belongs to a node, it decides the mode.
    pub witness: bool,
    /// Supplies the time that is stamped into proposals.
    pub clock: Arc<dyn Clock>,
    /// Rate limit for data that this node sends to lagging replicas, in bytes per second; `None` is
    /// [`crate::limits::CATCH_UP_BYTES_PER_SECOND`] while the node is busy, and otherwise no limit.
    pub catch_up_bytes_per_second: Option<u64>,
    /// Shards of the cluster: all of them, except in a simulation, which has no time for many.
    pub shards: u32,
    /// The highest format that this node announces: [`FORMAT`], except where a simulation plays an earlier release.
    pub format: u32,
    /// When logs are compacted.
    pub log_bounds: LogBounds,
    /// Proposals in flight from which the node is busy and delays commit indexes. A simulation has too few for the default.
    pub busy_proposals: usize,
    /// The network between nodes; QUIC when there is none.
    pub network: Option<Arc<dyn Network>>,
    /// Reports how far the replay of the logs is; not called when there is nothing to replay.
    pub progress: Progress,
    /// Reports why a join or an upgrade does not get on.
    pub waiting: Waiting,
}

impl StartOptions {
    /// A cluster of one, reachable only from this machine.
    pub fn alone(store: Store, node_name: &str) -> Self {
        StartOptions {
            store,
            node_name: node_name.into(),
            is_name_chosen: true,
            zone: None,
            hostname: node_name.into(),
            release: env!("CARGO_PKG_VERSION").into(),
            bind: SocketAddr::from((Ipv4Addr::LOCALHOST, 0)),
            socket: None,
            advertise: None,
            join: None,
            witness: false,
            clock: Arc::new(SystemClock),
            catch_up_bytes_per_second: None,
            shards: SHARDS,
            format: FORMAT,
            log_bounds: LogBounds::default(),
            busy_proposals: BUSY_PROPOSALS,
            network: None,
            progress: Arc::new(|_, _| ()),
            waiting: Arc::new(drop),
        }
    }

    /// This node's entry in the directory when its cluster port is at `bind`; without its key, which it may not have
    /// yet.
    pub(crate) fn facts(&self, bind: SocketAddr) -> NodeFacts {
        let own =
            || if bind.ip().is_unspecified() { format!("{}:{}", self.hostname, bind.port()) } else { bind.to_string() };
        NodeFacts {
            name: self.node_name.clone(),
            hostname: self.hostname.clone(),
            version: self.release.clone(),
            address: self.advertise.clone().unwrap_or_else(own),
            key: [0; 32],
            format: self.format,
        }
    }
}
