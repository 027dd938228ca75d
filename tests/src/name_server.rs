//! A name server on loopback, in a thread of its own: answers from a table, and NXDOMAIN for all other names.

use hickory_resolver::proto::op::{Message, MessageType, ResponseCode};
use hickory_resolver::proto::rr::rdata::{A, PTR, TXT};
use hickory_resolver::proto::rr::{Name, RData, Record};
use parking_lot::Mutex;
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::thread;

/// A running server.
pub struct NameServer {
    /// Where it listens.
    pub address: SocketAddr,
    records: Arc<Mutex<Vec<Record>>>,
}

impl NameServer {
    /// Starts one without records.
    ///
    /// # Panics
    /// When there is no port.
    pub fn start() -> NameServer {
        let socket = UdpSocket::bind("127.0.0.1:0").expect("a port");
        let server = NameServer { address: socket.local_addr().expect("an address"), records: Arc::default() };
        let records = server.records.clone();
        thread::spawn(move || {
            let mut buffer = [0; 2048];
            while let Ok((count, peer)) = socket.recv_from(&mut buffer) {
                if let Some(response) = respond(&records.lock(), &buffer[..count]) {
                    // The client may be gone.
                    let _ = socket.send_to(&response, peer);
                }
            }
        });
        server
    }

    /// Adds an A record.
    pub fn host(&self, host: &str, address: Ipv4Addr) {
        self.add(name(host), RData::A(A(address)));
    }

    /// Adds a PTR record.
    pub fn reverse(&self, address: Ipv4Addr, host: &str) {
        self.add(address.into(), RData::PTR(PTR(name(host))));
    }

    /// Adds a TXT record of at most 255 bytes.
    pub fn text(&self, at: &str, text: &str) {
        self.add(name(at), RData::TXT(TXT::try_new(text.as_bytes().chunks(255)).expect("it fits a record")));
    }

    fn add(&self, name: Name, data: RData) {
        self.records.lock().push(Record::from_rdata(name, 60, data));
    }
}

fn respond(records: &[Record], query: &[u8]) -> Option<Vec<u8>> {
    let query = Message::from_vec(query).ok()?;
    let question = query.queries.first()?.clone();
    let mut response = Message::new(query.metadata.id, MessageType::Response, query.metadata.op_code);
    response.metadata.recursion_available = true;
    let named: Vec<&Record> = records.iter().filter(|record| record.name == *question.name()).collect();
    if named.is_empty() {
        response.metadata.response_code = ResponseCode::NXDomain;
    }
    for record in named.into_iter().filter(|record| record.record_type() == question.query_type()) {
        response.add_answer(record.clone());
    }
    response.add_query(question);
    response.to_vec().ok()
}

fn name(text: &str) -> Name {
    Name::from_ascii(format!("{text}.")).expect("a name")
}
