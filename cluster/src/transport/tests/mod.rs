//! Two or three transports on loopback: what is delivered, what is rejected, and what one peer cannot do to another.

mod duplicate_process;

use super::*;
use crate::files::Files;
use crate::limits::{DATAGRAM_BYTES_MAX, FRAME_BYTES_FIRST, JOIN_BYTES_MAX};
use crate::transport::ServeError;
use bytes::{BufMut, BytesMut};
use futures::future::BoxFuture;
use std::net::UdpSocket;
use std::time::Duration;
use storage::disk::RealDisk;
use tempfile::TempDir;
use tokio::sync::watch;

/// Far longer than any test takes.
fn later() -> Instant {
    Instant::now() + Duration::from_secs(60)
}

/// Echoes requests and records them.
struct Echo {
    seen: Mutex<Vec<(NodeId, Service)>>,
    /// Streams are read while this holds true.
    reading: watch::Sender<bool>,
}

impl Handler for Echo {
    fn call(&self, from: NodeId, service: Service, request: Bytes) -> BoxFuture<'_, Result<Bytes, ServeError>> {
        self.seen.lock().push((from, service));
        Box::pin(async move {
            match service {
                Service::Transfer => Err(ServeError::Declined("not now")),
                Service::Configure => std::future::pending().await,
                _ => Ok(request),
            }
        })
    }

    fn stream(&self, from: NodeId, service: Service, head: Bytes, mut duplex: Duplex) -> BoxFuture<'_, ()> {
        self.seen.lock().push((from, service));
        Box::pin(async move {
            let mut reading = self.reading.subscribe();
            duplex.sender.send(head).await.unwrap();
            while reading.wait_for(|reading| *reading).await.is_ok() {
                match duplex.receiver.next().await {
                    Ok(Some(frame)) => duplex.sender.send(frame).await.unwrap(),
                    Ok(None) => return duplex.sender.finish().unwrap(),
                    Err(_) => return,
                }
            }
        })
    }

    fn join(&self, binding: [u8; 32], request: Bytes) -> BoxFuture<'_, Result<Bytes, ServeError>> {
        Box::pin(async move {
            match request.strip_prefix(&binding) {
                Some(b"please") => Ok(Bytes::from_static(b"welcome")),
                _ => Err(ServeError::Declined("no token")),
            }
        })
    }
}

/// A node of a cluster.
struct Node {
    id: NodeId,
    directory: TempDir,
    authority: Arc<Authority>,
    handler: Arc<Echo>,
    transport: Transport,
}

fn authority(directory: &TempDir, id: NodeId, founder: Option<&Authority>) -> Arc<Authority> {
    let files = Files::open(Arc::new(RealDisk::open(directory.path()).unwrap())).unwrap();
    let authority = match founder {
        Some(founder) => {
            let (key, certificate) = founder.export().unwrap();
            Authority::adopt(&files, &key, &certificate, id)
        }
        None => Authority::open(&files, id),
    };
    Arc::new(authority.unwrap())
}

fn options(authority: &Arc<Authority>, id: NodeId, handler: &Arc<Echo>, port: u16) -> TransportOptions {
    let bind = SocketAddr::from(([127, 0, 0, 1], port));
    TransportOptions {
        bind,
        socket: None,
        authority: authority.clone(),
        node: id,
        handler: handler.clone(),
        network: None,
        reach: crate::transport::Reach::PreviousRelease,
    }
}

impl Node {
    async fn start(id: u64, founder: Option<&Authority>) -> Node {
        let (id, directory) = (NodeId(id), tempfile::tempdir().unwrap());
        let authority = authority(&directory, id, founder);
        let handler = Arc::new(Echo { seen: Mutex::default(), reading: watch::Sender::new(true) });
        let transport = Transport::bind(options(&authority, id, &handler, 0)).await.unwrap();
        Node { id, directory, authority, handler, transport }
    }

    fn peer(&self) -> Peer {
        Peer { address: self.transport.local_address().to_string(), key: self.authority.node_key_hash() }
    }

    fn knows(&self, peers: &[&Node]) {
        self.transport.set_peers(peers.iter().map(|node| (node.id, node.peer())).collect());
    }

    async fn call(&self, to: &Node, service: Service, request: &'static [u8]) -> Result<Bytes, CallError> {
        self.transport.call(to.id, service, Bytes::from_static(request), later()).await
    }
}

/// Nodes 1, 2, … of one cluster that know each other.
async fn nodes<const N: usize>() -> [Node; N] {
    let mut nodes = vec![Node::start(1, None).await];
    for id in 2..=N as u64 {
        nodes.push(Node::start(id, Some(&nodes[0].authority)).await);
    }
    let all: Vec<&Node> = nodes.iter().collect();
    nodes.iter().for_each(|node| node.knows(&all));
    nodes.try_into().unwrap_or_else(|_| unreachable!())
}

#[tokio::test]
async fn a_call_is_answered_refused_or_unknown() {
    let [one, two] = nodes().await;
    assert_eq!(one.call(&two, Service::Vote, b"hello").await, Ok(Bytes::from_static(b"hello")));
    assert_eq!(two.call(&one, Service::Status, b"").await, Ok(Bytes::new()));
    assert_eq!(one.call(&two, Service::Transfer, b"").await, Err(CallError::Refused("not now".into())));
    let soon = Instant::now() + Duration::from_millis(300);
    let unanswered = one.transport.call(two.id, Service::Configure, Bytes::new(), soon).await;
    assert!(matches!(unanswered, Err(CallError::Unknown(_))), "{unanswered:?}");
    let nobody = one.transport.call(NodeId(9), Service::Vote, Bytes::new(), later()).await;
    assert!(matches!(nobody, Err(CallError::Unreachable(_))), "{nobody:?}");
    let seen = [Service::Vote, Service::Transfer, Service::Configure].map(|service| (one.id, service));
    assert_eq!(*two.handler.seen.lock(), seen);
    let status = one.transport.peers();
    assert!(matches!(&status[..], [status] if status.node == two.id && status.connected && status.sent_bytes > 0));
}

#[tokio::test]
async fn datagrams_grow_where_the_path_allows() {
    let [one, two] = nodes().await;
    let Backend::Quic(quic) = &one.transport.backend else { unreachable!() };
    let deadline = later();
    let connection = quic.connection(two.id, Lane::Control, deadline).await.unwrap();
    while connection.stats().path.current_mtu < DATAGRAM_BYTES_MAX - 100 {
        assert!(Instant::now() < deadline, "{:?}", connection.stats().path);
        one.call(&two, Service::Vote, b"").await.unwrap();
    }
    let large = Bytes::from(vec![7; 1_000_000]);
    assert!(one.transport.call(two.id, Service::Vote, large.clone(), deadline).await == Ok(large));
}

#[tokio::test]
async fn a_peer_that_came_back_elsewhere_is_reached_where_it_connects_from() {
    let [one, two] = nodes().await;
    // Nothing responds there: the socket is bound and never read.
    let silent = UdpSocket::bind("127.0.0.1:0").unwrap();
    let before = Peer { address: silent.local_addr().unwrap().to_string(), ..two.peer() };
    one.transport.set_peers([(two.id, before)].into());
    two.call(&one, Service::Vote, b"here").await.unwrap();
    loop {
        match one.call(&two, Service::Vote, b"found").await {
            Ok(answer) => break assert_eq!(answer, Bytes::from_static(b"found")),
            Err(error) => assert!(matches!(error, CallError::Unreachable(_)), "{error:?}"),
        }
    }
}

#[tokio::test]
async fn large_requests_arrive_whole_and_larger_ones_are_not_sent() {
    let [one, two] = nodes().await;
    for bytes in [FRAME_BYTES_FIRST, FRAME_BYTES_FIRST + 1, FRAME_BYTES_MAX] {
        let request: Bytes = (0..bytes).map(|at| (at % 251) as u8).collect();
        assert_eq!(one.transport.call(two.id, Service::Propose, request.clone(), later()).await, Ok(request));
    }
    let request = Bytes::from(vec![0; FRAME_BYTES_MAX + 1]);
    let refused = one.transport.call(two.id, Service::Propose, request, later()).await;
    assert!(matches!(refused, Err(CallError::Refused(_))), "{refused:?}");
}

#[tokio::test]
async fn a_call_that_was_answered_sends_nothing_more() {
    const CALLS: u64 = 20;
    let [one, two] = nodes().await;
    for _ in 0..CALLS {
        one.call(&two, Service::Vote, b"?").await.unwrap();
    }
    let stats = one.transport.quic().connection(two.id, Lane::Control, later()).await.unwrap().stats();
    assert!(stats.frame_tx.stop_sending + stats.frame_rx.stop_sending < CALLS / 2, "{stats:?}");
}

#[tokio::test]
async fn streams_carry_frames_both_ways_on_both_lanes() {
    let [one, two] = nodes().await;
    for service in [Service::Append, Service::Bodies] {
        let opened = one.transport.open(two.id, service, Bytes::from_static(b"head"), later()).await;
        let Duplex { mut sender, mut receiver } = opened.unwrap();
        assert_eq!(receiver.next().await, Ok(Some(Bytes::from_static(b"head"))));
        for number in 0..100_u8 {
            sender.send(Bytes::from(vec![number; usize::from(number)])).await.unwrap();
        }
        sender.finish().unwrap();
        for number in 0..100_u8 {
            assert_eq!(receiver.next().await, Ok(Some(Bytes::from(vec![number; usize::from(number)]))));
        }
        assert_eq!(receiver.next().await, Ok(None));
    }
    assert_eq!(one.transport.quic().endpoint.open_connections(), 2, "a connection per lane");
}

#[tokio::test]
async fn a_stream_that_is_given_up_is_not_taken_for_finished() {
    let [one, two] = nodes().await;
    let Duplex { sender, mut receiver } =
        one.transport.open(two.id, Service::Watch, Bytes::from_static(b"head"), later()).await.unwrap();
    assert_eq!(receiver.next().await, Ok(Some(Bytes::from_static(b"head"))));
    drop(sender);
    assert!(matches!(receiver.next().await, Err(CallError::Unknown(_))));
}

#[tokio::test]
async fn a_peer_that_stops_reading_holds_its_sender_and_nobody_else() {
    const FRAME: usize = 1024 * 1024;
    let [one, two, three] = nodes().await;
    two.handler.reading.send_replace(false);
    let Duplex { mut sender, mut receiver } =
        one.transport.open(two.id, Service::Append, Bytes::new(), later()).await.unwrap();
    let sent = Arc::new(watch::Sender::new(0));
    let sending = tokio::spawn({
        let sent = sent.clone();
        async move {
            for _ in 0..64 {
                sender.send(Bytes::from(vec![0; FRAME])).await.unwrap();
                sent.send_modify(|sent| *sent += 1);
            }
            sender.finish().unwrap();
        }
    });
    sent.subscribe().wait_for(|sent| *sent >= 4).await.unwrap();
    for round in 0..200 {
        let to = [&two, &three][round % 2];
        assert_eq!(one.call(to, Service::Propose, b"still here").await, Ok(Bytes::from_static(b"still here")));
        assert!(*sent.borrow() < 16, "what is not read is not sent");
    }
    two.handler.reading.send_replace(true);
    let mut received = 0;
    while let Some(frame) = receiver.next().await.unwrap() {
        received += frame.len();
    }
    assert_eq!(received, 64 * FRAME);
    sending.await.unwrap();
}

#[tokio::test]
async fn who_is_not_listed_is_not_let_in_and_is_told() {
    let [one, two] = nodes().await;
    let third = Node::start(3, Some(&one.authority)).await;
    third.knows(&[&one]);
    let refused = third.call(&one, Service::Vote, b"").await;
    assert!(
        matches!(&refused, Err(CallError::Unreachable(reason)) if reason.contains("not a known cluster member")),
        "{refused:?}"
    );
    // A member's certificate with a key that the directory does not pin.
    let posing = Node::start(2, Some(&one.authority)).await;
    posing.knows(&[&one]);
    assert!(matches!(posing.call(&one, Service::Vote, b"").await, Err(CallError::Unreachable(_))));
    one.transport.set_peers(BTreeMap::from([(two.id, Peer { address: posing.peer().address, ..two.peer() })]));
    let posed = one.call(&two, Service::Vote, b"").await;
    assert!(matches!(&posed, Err(CallError::Unreachable(reason)) if reason.contains("has the wrong key")), "{posed:?}");
    // A listed key with the name of another node.
    let renamed = authority(&two.directory, NodeId(5), Some(&one.authority));
    let renamed = Transport::bind(options(&renamed, NodeId(5), &two.handler, 0)).await.unwrap();
    one.knows(&[&two]);
    renamed.set_peers(BTreeMap::from([(one.id, one.peer())]));
    let refused = renamed.call(one.id, Service::Vote, Bytes::new(), later()).await;
    assert!(
        matches!(&refused, Err(CallError::Unreachable(reason)) if reason.contains("does not belong to")),
        "{refused:?}"
    );
    assert_eq!(*one.handler.seen.lock(), []);
}

#[tokio::test]
async fn a_node_of_another_cluster_is_refused_both_ways() {
    let (ours, theirs) = (Node::start(1, None).await, Node::start(2, None).await);
    ours.knows(&[&theirs]);
    theirs.knows(&[&ours]);
    assert!(matches!(ours.call(&theirs, Service::Vote, b"").await, Err(CallError::Unreachable(_))));
    assert!(matches!(theirs.call(&ours, Service::Vote, b"").await, Err(CallError::Unreachable(_))));
    assert_eq!((&*ours.handler.seen.lock(), &*theirs.handler.seen.lock()), (&vec![], &vec![]));
}

#[tokio::test]
async fn a_removed_peer_is_cut_in_the_middle_of_a_stream() {
    let [one, two] = nodes().await;
    let Duplex { sender: _sender, mut receiver } =
        two.transport.open(one.id, Service::Append, Bytes::new(), later()).await.unwrap();
    assert_eq!(receiver.next().await, Ok(Some(Bytes::new())));
    assert!(one.call(&two, Service::Vote, b"").await.is_ok());
    one.knows(&[]);
    let cut = receiver.next().await;
    assert!(matches!(&cut, Err(CallError::Unknown(reason)) if reason.contains("membership has changed")), "{cut:?}");
    assert!(matches!(two.call(&one, Service::Vote, b"").await, Err(CallError::Unreachable(_))));
    assert!(matches!(one.call(&two, Service::Vote, b"").await, Err(CallError::Unreachable(_))));
    one.knows(&[&two]);
    assert!(one.call(&two, Service::Vote, b"").await.is_ok(), "and may come back");
}

#[tokio::test]
async fn garbage_changes_nothing_and_is_logged_once() {
    let [one, two] = nodes().await;
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    for length in [1_usize, 20, 100, 1200, 1400] {
        for first in [0x00, 0x40, 0xc0, 0xff] {
            let mut datagram = vec![first; length];
            datagram.iter_mut().enumerate().skip(1).for_each(|(at, byte)| *byte = (at * 7) as u8);
            socket.send_to(&datagram, two.transport.local_address()).unwrap();
        }
    }
    let connection = one.transport.quic().connection(two.id, Lane::Control, later()).await.unwrap();
    let mut oversized = BytesMut::from(&[VERSION, Service::Propose as u8][..]);
    oversized.put_u32(u32::MAX);
    let cut = [VERSION, Service::Propose as u8, 0, 0, 0, 9, 1];
    let bad: [&[u8]; 4] = [&[VERSION, 200], &[VERSION + 1, Service::Vote as u8], &oversized, &cut];
    for _ in 0..3 {
        for bytes in bad {
            let (mut send, mut receive) = connection.open_bi().await.unwrap();
            send.write_all(bytes).await.unwrap();
            send.finish().unwrap();
            assert!(receive.read_to_end(100).await.is_err());
        }
    }
    assert_eq!(*two.handler.seen.lock(), []);
    assert_eq!(one.call(&two, Service::Vote, b"fine").await, Ok(Bytes::from_static(b"fine")));
    assert_eq!(two.transport.quic().log_throttle.logged().len(), bad.len(), "each once");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_process_of_a_peer_is_killed_and_started_again() {
    let [one, two] = nodes().await;
    let (id, address) = (two.id, two.transport.local_address());
    let Node { directory, authority, handler, transport, .. } = two;
    transport.shutdown().await;
    drop(transport);
    let peers = BTreeMap::from([(one.id, one.peer())]);
    // A runtime that ends without closing its connections is equivalent to a killed process.
    let start = || {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
        let options = || options(&authority, id, &handler, address.port());
        let transport = loop {
            match runtime.block_on(Transport::bind(options())) {
                Ok(transport) => break transport,
                Err(error) => assert!(matches!(error, TransportError::Bind { .. }), "{error}"),
            }
        };
        transport.set_peers(peers.clone());
        (runtime, transport)
    };
    let start = || tokio::task::block_in_place(start);
    let (runtime, transport) = start();
    loop {
        match one.transport.call(id, Service::Vote, Bytes::new(), later()).await {
            Ok(_) => break,
            Err(error) => assert!(matches!(error, CallError::Unreachable(_)), "{error}"),
        }
        tokio::task::yield_now().await;
    }
    drop(transport);
    runtime.shutdown_background();
    let (runtime, transport) = start();
    let lost = one.transport.call(id, Service::Vote, Bytes::new(), later()).await;
    assert_eq!(lost, Err(CallError::Unknown("the peer restarted".into())));
    assert!(one.transport.call(id, Service::Vote, Bytes::new(), later()).await.is_ok());
    drop(transport);
    runtime.shutdown_background();
    drop(directory);
}

#[tokio::test]
async fn a_stranger_asks_one_thing_of_the_right_cluster() {
    let node = Node::start(1, None).await;
    let (address, fingerprint) = (node.transport.local_address().to_string(), node.authority.fingerprint());
    let please = |binding: [u8; 32]| Bytes::from([&binding[..], b"please"].concat());
    let (answer, contact) = join_request(&address, fingerprint, please, later()).await.unwrap();
    assert_eq!((&answer[..], contact.address.to_string()), (&b"welcome"[..], address.clone()));
    let without = |_| Bytes::from_static(b"please");
    let refused = join_request(&address, fingerprint, without, later()).await;
    assert_eq!(refused, Err(JoinError::Refused("no token".into())));
    let other = join_request(&address, [7; 32], |_| panic!("nothing is said to strangers"), later()).await;
    assert_eq!(other, Err(JoinError::OtherCluster));
    let large = |_| Bytes::from(vec![0; JOIN_BYTES_MAX + 2]);
    assert!(matches!(join_request(&address, fingerprint, large, later()).await, Err(JoinError::Unknown(_))));
    let nobody = UdpSocket::bind("127.0.0.1:0").unwrap().local_addr().unwrap().to_string();
    let unreachable = join_request(&nobody, fingerprint, please, later()).await;
    assert!(matches!(unreachable, Err(JoinError::Unreachable(_))), "{unreachable:?}");
    assert!(matches!(join_request("nowhere", fingerprint, please, later()).await, Err(JoinError::Address(_))));
    assert!(node.transport.peers().is_empty());
}

#[tokio::test]
async fn a_renewed_certificate_is_shown_and_accepted_whatever_its_dates() {
    let years = 2 * crate::limits::CERTIFICATE_LIFE;
    for signed_at in [SystemTime::now() + years, SystemTime::now() - years] {
        let [one, two] = nodes().await;
        assert!(one.call(&two, Service::Vote, b"").await.is_ok());
        assert!(one.authority.renew_if_due(signed_at).unwrap() && two.authority.renew_if_due(signed_at).unwrap());
        one.knows(&[]);
        one.knows(&[&two]);
        assert!(one.call(&two, Service::Vote, b"").await.is_ok());
        let connection = one.transport.quic().connection(two.transport.node, Lane::Control, later()).await.unwrap();
        assert_eq!(crate::transport::quic::dial::peer_certificate(&connection), Some(two.authority.node_certificate()));
    }
}

/// First packets of connections (RFC 9000 section 17.2.2), each of another one, made by a client that dials a socket
/// which never answers.
async fn first_packets(authority: &Arc<Authority>, count: usize) -> Vec<Vec<u8>> {
    let (mut packets, mut buffer) = (Vec::new(), [0; 2048]);
    for _ in 0..count {
        // Its own socket: what the client sends when it closes is no first packet.
        let silent = tokio::net::UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let client = Endpoint::client(SocketAddr::from(([127, 0, 0, 1], 0))).unwrap();
        let config = crate::transport::quic::settings::for_path(
            crate::transport::quic::settings::client(authority, crate::transport::Reach::PreviousRelease).unwrap(),
            Lane::Control,
            DATAGRAM_BYTES_MAX,
        );
        let _dialing = client.connect_with(config, silent.local_addr().unwrap(), "node-2.mailnode.internal").unwrap();
        let length = silent.recv(&mut buffer).await.unwrap();
        packets.push(buffer[..length].to_vec());
    }
    packets
}

#[tokio::test(flavor = "multi_thread")]
async fn first_packets_from_forged_addresses_keep_no_member_out() {
    let [one, two] = nodes().await;
    let packets = first_packets(&one.authority, 100).await;
    // Its socket is never read, as if the address were forged.
    let forger = UdpSocket::bind("127.0.0.1:0").unwrap();
    for packet in &packets {
        forger.send_to(packet, two.transport.local_address()).unwrap();
    }
    let shared = two.transport.quic().clone();
    while shared.handshake_limits.unvalidated_free() > 0 {
        crate::runtime::sleep(Duration::from_millis(1)).await;
    }
    // A member gets one dial, shorter than those connections keep their permits.
    let deadline = Instant::now() + crate::limits::DIAL_TIMEOUT;
    let answer = one.transport.call(two.id, Service::Vote, Bytes::from_static(b"hello"), deadline).await;
    assert_eq!(answer, Ok(Bytes::from_static(b"hello")));
    assert_eq!(shared.handshake_limits.unvalidated_free(), 0, "the flood is still there");
}
