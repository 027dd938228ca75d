//! First packets of QUIC connections from forged addresses: complete and well encrypted, so that a node has to look into each, and
//! no sender ever hears the answer (RFC 9001 section 5, RFC 9000 section 17.2.2).

use rustls::pki_types::ServerName;
use rustls::quic::{ClientConnection, Version};
use rustls::{ClientConfig, RootCertStore, Side};
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

/// Addresses that the packets seem to come from.
const SOURCES: u16 = 500;

/// RFC 9000 section 14.1: smaller first datagrams are ignored.
const DATAGRAM_BYTES: usize = 1_200;

const ID_BYTES: usize = 8;
const NUMBER_BYTES: usize = 4;
const TAG_BYTES: usize = 16;

/// Sends until it is dropped.
pub struct Flood {
    stop: Arc<AtomicBool>,
    sent: Arc<AtomicUsize>,
    thread: Option<JoinHandle<()>>,
}

impl Flood {
    /// So many packets per second, to each of the targets in turn.
    pub fn start(targets: Vec<SocketAddr>, per_second: usize) -> Flood {
        let (stop, sent) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicUsize::new(0)));
        let (until, count) = (stop.clone(), sent.clone());
        let sockets: Vec<UdpSocket> = (0..SOURCES).map(source).collect();
        let hello = client_hello();
        let thread = thread::spawn(move || {
            let since = Instant::now();
            while !until.load(Ordering::Relaxed) {
                let due = since.elapsed().as_millis() as usize * per_second / 1_000;
                for number in count.load(Ordering::Relaxed)..due {
                    let packet = first_packet(&hello, (number as u64 + 1).to_be_bytes());
                    // What does not fit into the node's queue is lost, as on a wire.
                    let _ = sockets[number % sockets.len()].send_to(&packet, targets[number % targets.len()]);
                    count.fetch_add(1, Ordering::Relaxed);
                }
                thread::park_timeout(Duration::from_millis(5));
            }
        });
        Flood { stop, sent, thread: Some(thread) }
    }

    /// Packets so far.
    pub fn sent(&self) -> usize {
        self.sent.load(Ordering::Relaxed)
    }
}

impl Drop for Flood {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        self.thread.take().map(JoinHandle::join);
    }
}

fn source(number: u16) -> UdpSocket {
    let [high, low] = number.to_be_bytes();
    UdpSocket::bind((Ipv4Addr::new(127, 213, high, low.max(1)), 0)).expect("every address of 127.0.0.0/8 is here")
}

/// What a node that wants to join says first.
fn client_hello() -> Vec<u8> {
    let config = ClientConfig::builder_with_provider(clients::tls_provider());
    let config = config.with_protocol_versions(&[&rustls::version::TLS13]).expect("TLS 1.3");
    let mut config = config.with_root_certificates(RootCertStore::empty()).with_no_client_auth();
    config.alpn_protocols = vec![b"mailnode-join/1".to_vec()];
    // The only transport parameter that must be there: the source connection id, which is empty.
    let parameters = vec![0x0f, 0];
    let name = ServerName::try_from("node").expect("a name");
    let mut client = ClientConnection::new(Arc::new(config), Version::V1, name, parameters).expect("a client");
    let mut hello = Vec::new();
    client.write_hs(&mut hello);
    hello
}

fn first_packet(hello: &[u8], id: [u8; ID_BYTES]) -> Vec<u8> {
    let length = |bytes: usize| (0x4000 | bytes as u16).to_be_bytes();
    let mut header = vec![0xc0 | (NUMBER_BYTES - 1) as u8, 0, 0, 0, 1, ID_BYTES as u8];
    header.extend(id);
    // No source id, no token.
    header.extend([0, 0]);
    let left = DATAGRAM_BYTES - header.len() - 2;
    header.extend(length(left));
    header.extend([0; NUMBER_BYTES]);
    let mut payload = vec![0x06, 0];
    payload.extend(length(hello.len()));
    payload.extend(hello);
    payload.resize(left - NUMBER_BYTES - TAG_BYTES, 0);

    let suite = rustls::crypto::ring::cipher_suite::TLS13_AES_128_GCM_SHA256.tls13().expect("of TLS 1.3");
    let keys = suite.quic_suite().expect("it can QUIC").keys(&id, Side::Client, Version::V1).local;
    let tag = keys.packet.encrypt_in_place(0, &header, &mut payload).expect("it is encrypted");
    let (sample, (first, number)) = (&payload[..16], header.split_at_mut(1));
    let number_at = number.len() - NUMBER_BYTES;
    keys.header.encrypt_in_place(sample, &mut first[0], &mut number[number_at..]).expect("it is protected");
    [header.as_slice(), &payload, tag.as_ref()].concat()
}
