//! A name server for tests: answers from a table over UDP, NXDOMAIN for everything else, and no good answer where asked.

use crate::signing::Signing;
use hickory_resolver::proto::dnssec::TrustAnchors;
use hickory_resolver::proto::op::{Message, MessageType, ResponseCode};
use hickory_resolver::proto::rr::rdata::{A, AAAA, CAA, MX, NS, PTR, SRV, TLSA, TXT};
use hickory_resolver::proto::rr::{Name, RData, Record, RecordType};
use std::collections::HashMap;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use tokio::net::UdpSocket;

/// What the server does instead of answering.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Trouble {
    ServFail,
    Refused,
    Silence,
    /// The answer ends in the middle of its header.
    Garbage,
}

/// Names and their records. A name with an empty list exists without records.
#[derive(Default)]
pub struct Zone(HashMap<Name, Vec<RData>>, Vec<(Name, RecordType, Trouble)>, Option<Signing>);

impl Zone {
    /// A name that exists, and one kind of its records that the server has trouble with.
    pub fn trouble(mut self, name: &str, kind: RecordType, trouble: Trouble) -> Self {
        self.0.entry(absolute(name)).or_default();
        self.1.push((absolute(name), kind, trouble));
        self
    }

    pub fn host(mut self, name: &str, address: Ipv4Addr) -> Self {
        self.0.entry(absolute(name)).or_default().push(RData::A(A(address)));
        self
    }

    pub fn host6(mut self, name: &str, address: Ipv6Addr) -> Self {
        self.0.entry(absolute(name)).or_default().push(RData::AAAA(AAAA(address)));
        self
    }

    pub fn mx(mut self, name: &str, preference: u16, host: &str) -> Self {
        self.0.entry(absolute(name)).or_default().push(RData::MX(MX::new(preference, absolute(host))));
        self
    }

    pub fn text(mut self, name: &str, text: &str) -> Self {
        let record = TXT::try_new(text.as_bytes().chunks(255)).unwrap();
        self.0.entry(absolute(name)).or_default().push(RData::TXT(record));
        self
    }

    pub fn service(mut self, name: &str, port: u16, host: &str) -> Self {
        self.0.entry(absolute(name)).or_default().push(RData::SRV(SRV::new(0, 1, port, absolute(host))));
        self
    }

    /// A CAA record that allows this authority, or none.
    pub fn issuer(mut self, name: &str, authority: Option<&str>) -> Self {
        let authority = authority.map(|name| Name::from_ascii(name).unwrap());
        self.0.entry(absolute(name)).or_default().push(RData::CAA(CAA::new_issue(false, authority, Vec::new())));
        self
    }

    /// The name of an address.
    pub fn reverse(mut self, address: Ipv4Addr, host: &str) -> Self {
        let name = Name::from(IpAddr::from(address));
        self.0.entry(name).or_default().push(RData::PTR(PTR(absolute(host))));
        self
    }

    /// Signs all names from the root on, and says who trusts the key.
    pub fn signed(mut self) -> (Self, Arc<TrustAnchors>) {
        let (signing, anchors) = Signing::new();
        self.0.insert(Name::root(), signing.root());
        self.2 = Some(signing);
        (self, anchors)
    }

    /// A zone of its own without signatures. Call it after `signed`.
    pub fn unsigned(mut self, name: &str) -> Self {
        self.0.entry(absolute(name)).or_default().push(RData::NS(NS(absolute("ns.test"))));
        self.2.as_mut().unwrap().unsigned.push(absolute(name));
        self
    }

    /// Records of this name are not what was signed. Call it after `signed`.
    pub fn forged(mut self, name: &str) -> Self {
        self.2.as_mut().unwrap().forged.push(absolute(name));
        self
    }

    /// The TLSA record of a host's port, with usage, selector and matching type.
    pub fn tlsa(mut self, host: &str, port: u16, (usage, selector, matching): (u8, u8, u8), data: &[u8]) -> Self {
        let record = TLSA::new(usage.into(), selector.into(), matching.into(), data.to_vec());
        self.0.entry(absolute(&format!("_{port}._tcp.{host}"))).or_default().push(RData::TLSA(record));
        self
    }

    /// Serves until the test ends.
    pub async fn serve(self) -> SocketAddr {
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let address = socket.local_addr().unwrap();
        tokio::spawn(async move {
            let mut buffer = [0; 2048];
            while let Ok((count, peer)) = socket.recv_from(&mut buffer).await {
                if let Ok(query) = Message::from_vec(&buffer[..count]) {
                    let trouble = self.trouble_with(&query);
                    let mut answer = self.answer(query).to_vec().unwrap();
                    if trouble == Some(Trouble::Garbage) {
                        answer.truncate(7);
                    }
                    if trouble != Some(Trouble::Silence) {
                        let _ = socket.send_to(&answer, peer).await;
                    }
                }
            }
        });
        address
    }

    fn trouble_with(&self, query: &Message) -> Option<Trouble> {
        let question = query.queries.first()?;
        let fits = |(name, kind, _): &&(Name, RecordType, Trouble)| {
            name.to_lowercase() == question.name().to_lowercase() && *kind == question.query_type()
        };
        self.1.iter().find(fits).map(|(_, _, trouble)| *trouble)
    }

    fn answer(&self, query: Message) -> Message {
        let mut answer = Message::new(query.metadata.id, MessageType::Response, query.metadata.op_code);
        let Some(question) = query.queries.first().cloned() else { return answer };
        if let Some(trouble @ (Trouble::ServFail | Trouble::Refused)) = self.trouble_with(&query) {
            answer.metadata.response_code =
                if trouble == Trouble::Refused { ResponseCode::Refused } else { ResponseCode::ServFail };
            answer.add_query(question);
            return answer;
        }
        let known = self.0.iter().find(|(name, _)| name.to_lowercase() == question.name().to_lowercase());
        match known {
            None => answer.metadata.response_code = ResponseCode::NXDomain,
            Some((_, records)) => {
                let fits = |record: &&RData| {
                    record.record_type() == question.query_type() || question.query_type() == RecordType::ANY
                };
                for record in records.iter().filter(fits) {
                    answer.add_answer(Record::from_rdata(question.name().clone(), 60, record.clone()));
                }
            }
        }
        if let Some(signing) = &self.2 {
            signing.sign(&question, &mut answer);
        }
        answer.add_query(question);
        answer
    }
}

fn absolute(name: &str) -> Name {
    Name::from_ascii(format!("{}.", name.trim_end_matches('.'))).unwrap()
}
