//! Joining a cluster: an empty data directory, a token and the address of any node go in; the authority and the
//! identity of a node that holds no replica yet come out.
//!
//! The node key is written before the first request, the identity last: a node that is interrupted in between retries
//! with the same token and is the same node.

use crate::error::StartError;
use crate::files::Files;
use crate::limits::{JOIN_CONTACT_TIMEOUT, JOIN_RETRY_WAIT, JOIN_TIMEOUT};
use crate::members::peers;
use crate::members::token::{Token, prove};
use crate::replicas::identity::Identity;
use crate::runtime::{Instant, blocking_with, sleep_until};
use crate::transport::authority::Authority;
use crate::transport::{Contact, JoinError, Network, Peer, join_request};
use bytes::Bytes;
use model::directory::row::{NodeFacts, TokenId};
use model::directory::view;
use model::{GroupId, NodeId, codec};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;
use storage::Store;

/// The version of a witness's request. A release without witnesses cannot decode it, so it never admits a full node.
const WITNESS_REQUEST: u8 = 2;

/// Called with the reason when a start waits for other nodes because something is wrong, and with `None` after that.
pub type Waiting = Arc<dyn Fn(Option<String>) + Send + Sync>;

/// How an empty node joins its cluster.
#[derive(Clone, Debug)]
pub struct Join {
    /// `host:port` of the cluster port of any node.
    pub address: String,
    /// The text that [`crate::Cluster::create_token`] returned.
    pub token: String,
}

/// The request of a joining node.
#[derive(Debug, Serialize, Deserialize)]
pub struct JoinRequest {
    /// The token's id.
    pub token: TokenId,
    /// Proof that the node knows the token's secret; see [`crate::members::token`].
    pub proof: [u8; 32],
    /// The node's entry for the directory.
    pub facts: NodeFacts,
}

impl JoinRequest {
    fn encode(&self, is_witness: bool) -> Vec<u8> {
        if is_witness { codec::encode_as(WITNESS_REQUEST, self) } else { codec::encode(self) }
    }

    /// The request, and whether it is that of a witness.
    pub fn decode(bytes: &[u8]) -> Result<(Self, bool), model::ReadError> {
        if bytes.first() == Some(&WITNESS_REQUEST) {
            Ok((codec::decode_as(WITNESS_REQUEST, bytes)?, true))
        } else {
            Ok((codec::decode(bytes)?, false))
        }
    }
}

/// The response to a joining node.
#[derive(Serialize, Deserialize)]
pub enum JoinResponse {
    /// The node is a member.
    Admitted(Admitted),
    /// The request is rejected, with the reason.
    Refused(String),
    /// No decision is possible now: the node retries.
    Later(String),
}

/// The credentials and peers of a new member.
#[derive(Serialize, Deserialize)]
pub struct Admitted {
    /// The node's id.
    pub node: NodeId,
    /// The authority's key, PEM.
    pub ca_key: String,
    /// The authority's certificate, PEM.
    pub ca_certificate: String,
    /// The other members: the nodes that it accepts until the directory is replicated to it.
    pub peers: BTreeMap<NodeId, Peer>,
}

/// Retries until the cluster has decided, at most [`JOIN_TIMEOUT`]. `facts` has everything but the key. The
/// node asks for the role that its data directory has.
pub async fn join(
    store: &Store,
    join: &Join,
    facts: NodeFacts,
    network: Option<&dyn Network>,
    waiting: &Waiting,
) -> Result<(Identity, Authority), StartError> {
    let token: Token = join.token.parse().map_err(|reason: &str| StartError::Join(reason.into()))?;
    if join.address == facts.address {
        return Err(StartError::Join(format!("{} is this node's own address; specify another node", join.address)));
    }
    let key = blocking_with(store, prepare_node_key).await?;
    let facts = NodeFacts { key, ..facts };
    let target = JoinTarget { join, token: &token, network, is_witness: store.is_witness() };
    let (admitted, contact) = request_until(&target, &facts, waiting).await?;
    waiting(None);
    blocking_with(store, move |store| install(store, admitted, contact)).await
}

/// Whether a data directory that already belongs to a node may be started with `--join`: it must be that node of the
/// token's cluster, and then the token is not needed. `name` is the one that the operator has chosen, if any.
/// Changes nothing. Blocks.
pub fn check_belongs(
    store: &Store,
    join: &Join,
    identity: &Identity,
    authority: &Authority,
    name: Option<&str>,
) -> Result<(), StartError> {
    let data = store.data().display();
    // An unreadable token proves nothing, like one that was used long ago and lost since.
    let other = join.token.parse::<Token>().is_ok_and(|token| token.fingerprint != authority.fingerprint());
    if other {
        return Err(StartError::Join(format!(
            "{data} belongs to a different cluster than the token; use an empty data directory to join, or omit \
             --join and --token to restart this node"
        )));
    }
    match known_name(store, identity)?.zip(name) {
        Some((own, name)) if own != name => Err(StartError::Join(format!(
            "{data} belongs to node {own}, not {name}; use an empty data directory to join as {name}, or restart \
             {own} with: --name {own}"
        ))),
        _ => Ok(()),
    }
}

/// The node's name in the local copy of the directory; `None` when that is not replicated yet.
fn known_name(store: &Store, identity: &Identity) -> Result<Option<String>, StartError> {
    let group = GroupId::DIRECTORY;
    if !identity.replicas.contains_key(&group) {
        return Ok(None);
    }
    let failed = |reason: String| StartError::Group { group, reason };
    let rows = store.state(group).and_then(|state| state.read()).map_err(|error| failed(error.to_string()))?;
    let row = view::node(&rows, identity.node).map_err(|error| failed(error.to_string()))?;
    Ok(row.map(|row| row.facts.name))
}

/// The node to contact, and the credentials to show.
struct JoinTarget<'a> {
    join: &'a Join,
    token: &'a Token,
    network: Option<&'a dyn Network>,
    is_witness: bool,
}

async fn request_until(
    target: &JoinTarget<'_>,
    facts: &NodeFacts,
    waiting: &Waiting,
) -> Result<(Admitted, Option<Contact>), StartError> {
    let began = Instant::now();
    let mut has_answered = false;
    loop {
        let answer = request(target, facts, began + JOIN_TIMEOUT).await;
        has_answered |= !matches!(answer, Err(JoinError::Address(_) | JoinError::Unreachable(_)));
        let reason = match answer {
            Ok((JoinResponse::Admitted(admitted), contact)) => return Ok((admitted, contact)),
            Ok((JoinResponse::Refused(reason), _)) => return Err(StartError::NotAdmitted(reason)),
            Ok((JoinResponse::Later(reason), _)) => reason,
            Err(error @ (JoinError::Refused(_) | JoinError::OtherCluster)) => {
                return Err(StartError::Join(error.to_string()));
            }
            Err(error @ JoinError::Address(_)) => format!("{error}; check the name, or give --join an IP address"),
            Err(error @ JoinError::Unreachable(_)) => {
                format!("{error}; check that a node runs there, and that firewalls pass UDP to that port, not only TCP")
            }
            Err(error @ JoinError::Unknown(_)) => error.to_string(),
        };

        let next = Instant::now() + JOIN_RETRY_WAIT;
        if next >= began + if has_answered { JOIN_TIMEOUT } else { JOIN_CONTACT_TIMEOUT } {
            return Err(StartError::Join(reason));
        }
        tracing::warn!(address = target.join.address, reason, "join request not accepted yet, will retry");
        waiting(Some(format!("this node waits to join through {}: {reason}", target.join.address)));
        sleep_until(next).await;
    }
}

/// A custom network has no contact, because it needs no addresses.
async fn request(
    target: &JoinTarget<'_>,
    facts: &NodeFacts,
    deadline: Instant,
) -> Result<(JoinResponse, Option<Contact>), JoinError> {
    let JoinTarget { join, token, network, is_witness } = target;
    let request = |binding| {
        let proof = prove(&token.key(), &binding, facts, *is_witness);
        Bytes::from(JoinRequest { token: token.id, proof, facts: facts.clone() }.encode(*is_witness))
    };
    let (answer, contact) = match network {
        Some(network) => (network.request_join(&join.address, Box::new(request), deadline).await?, None),
        None => {
            let (answer, contact) = join_request(&join.address, token.fingerprint, request, deadline).await?;
            (answer, Some(contact))
        }
    };

    let response = codec::decode(&answer);
    Ok((response.map_err(|error| JoinError::Unknown(format!("cannot decode the response: {error}")))?, contact))
}

fn prepare_node_key(store: &Store) -> Result<[u8; 32], StartError> {
    Ok(Authority::prepare_node_key(&Files::open(store.disk())?)?)
}

fn install(store: &Store, admitted: Admitted, contact: Option<Contact>) -> Result<(Identity, Authority), StartError> {
    let Admitted { node, ca_key, ca_certificate, peers } = admitted;
    let files = Files::open(store.disk())?;
    let authority = Authority::adopt(&files, &ca_key, &ca_certificate, node)?;
    peers::save(&files, &peers)?;
    if let Some(Contact { address, key }) = contact {
        // Its listed name may not resolve here. It will pass on the addresses of the others.
        let contacted = peers.iter().filter(|(_, peer)| Some(peer.key) == key);
        peers::save_addresses(&files, &contacted.map(|(node, _)| (*node, address)).collect())?;
    }
    let identity = Identity::admitted(node);
    identity.save(store)?;
    tracing::info!(node = node.0, peers = peers.len(), "joined the cluster");
    Ok((identity, authority))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Cluster, StartOptions, testing};
    use std::time::Duration;

    #[test]
    fn an_earlier_release_decodes_the_request_of_a_full_node_and_not_that_of_a_witness() {
        let request = JoinRequest { token: [1; 8], proof: [2; 32], facts: NodeFacts::default() };
        assert_eq!(request.encode(false), codec::encode(&(request.token, request.proof, &request.facts)));
        assert!(codec::decode::<JoinRequest>(&request.encode(true)).is_err());
        for is_witness in [false, true] {
            assert_eq!(JoinRequest::decode(&request.encode(is_witness)).unwrap().1, is_witness);
        }
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_newcomer_that_cannot_bind_its_port_is_not_admitted() {
        let (here, there) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let (one_store, two_store) = (testing::open_store(here.path()), testing::open_store(there.path()));
        let one = Cluster::start(StartOptions::alone(one_store, "one")).await.unwrap();
        let token = one.create_token(Duration::from_secs(3600)).await.unwrap();
        let join = Some(Join { address: one.cluster_address().to_string(), token });
        let taken = std::net::UdpSocket::bind("127.0.0.1:0").unwrap();
        let bind = taken.local_addr().unwrap();
        let options = StartOptions { bind, join, ..StartOptions::alone(two_store, "two") };
        let refused = Cluster::start(options).await.err().unwrap();
        assert!(matches!(refused, StartError::Transport(_)), "{refused}");
        assert_eq!(one.nodes().await.unwrap().len(), 1);
        one.shutdown().await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_joiner_that_was_cut_off_comes_again_with_its_token_and_is_the_same_node() {
        let (here, there) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let (one_store, two_store) = (testing::open_store(here.path()), testing::open_store(there.path()));
        let one = Cluster::start(StartOptions::alone(one_store, "one")).await.unwrap();
        let token = one.create_token(Duration::from_secs(3600)).await.unwrap();
        let join = Join { address: one.cluster_address().to_string(), token };
        let key = Authority::prepare_node_key(&Files::open(two_store.disk()).unwrap()).unwrap();
        let facts = NodeFacts { name: "two".into(), key, format: model::FORMAT, ..NodeFacts::default() };
        let token = join.token.parse().unwrap();
        let target = JoinTarget { join: &join, token: &token, network: None, is_witness: false };
        let (admitted, _) = request_until(&target, &facts, &(Arc::new(drop) as Waiting)).await.unwrap();
        assert_eq!(admitted.node, NodeId(2));
        // The process ends before it saves the response, and starts again.
        drop(admitted);
        let begin = |token: String| {
            let join = Some(Join { token, ..join.clone() });
            Cluster::start(StartOptions { join, ..StartOptions::alone(two_store.clone(), "two") })
        };
        let two = begin(join.token.clone()).await.unwrap();
        assert_eq!(two.node(), NodeId(2));
        assert_eq!(one.nodes().await.unwrap().len(), 2);
        two.shutdown().await;
        // From now on it is a member: the token is not needed, but it must be for this cluster.
        for token in ["spent".into(), join.token.clone()] {
            let two = begin(token).await.unwrap();
            assert_eq!(two.node(), NodeId(2));
            two.shutdown().await;
        }
        let (fingerprint, other) = (join.token.split('.').nth(1).unwrap(), "ab".repeat(32));
        let refused = begin(join.token.replace(fingerprint, &other)).await.err().unwrap().to_string();
        assert!(refused.contains("a different cluster"), "{refused}");
        let renamed = StartOptions { join: Some(join.clone()), ..StartOptions::alone(two_store.clone(), "three") };
        let refused = Cluster::start(renamed).await.err().unwrap().to_string();
        assert!(refused.contains("--name two"), "{refused}");
        let moved = StartOptions { join: Some(join.clone()), ..StartOptions::alone(two_store.clone(), "three") };
        Cluster::start(StartOptions { is_name_chosen: false, ..moved }).await.unwrap().shutdown().await;
        one.shutdown().await;
    }
}
