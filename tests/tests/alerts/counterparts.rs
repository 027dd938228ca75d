//! A webhook and a resolver that can be made to fail.

use parking_lot::Mutex;
use serde_json::Value;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::thread;
use std::time::{Duration, Instant};
use tests::cluster::PATIENCE;

#[derive(Default)]
pub struct Webhook {
    pub url: String,
    pub fails: AtomicBool,
    /// The first request of each id.
    accepted: Mutex<Vec<Value>>,
}

impl Webhook {
    pub fn start() -> Arc<Webhook> {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}/hook?key=secret", listener.local_addr().unwrap());
        let webhook = Arc::new(Webhook { url, ..Webhook::default() });
        let own = webhook.clone();
        thread::spawn(move || listener.incoming().flatten().for_each(|stream| drop(own.answer(&stream))));
        webhook
    }

    fn answer(&self, mut stream: &TcpStream) -> io::Result<()> {
        let mut reader = BufReader::new(stream);
        let head = Vec::from_iter((&mut reader).lines().map_while(Result::ok).take_while(|line| !line.is_empty()));
        let length = head.iter().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
        let body: Value = serde_json::from_reader(reader.take(length.unwrap_or(0)))?;
        if self.fails.load(Relaxed) || head[0] != "POST /hook?key=secret HTTP/1.1" {
            return stream.write_all(b"HTTP/1.1 503 Busy\r\n\r\n");
        }
        let mut accepted = self.accepted.lock();
        if accepted.iter().all(|earlier| earlier["id"] != body["id"]) {
            accepted.push(body);
        }
        stream.write_all(b"HTTP/1.1 204 No Content\r\n\r\n")
    }

    /// The events of the alerts whose title, `KIND (SUBJECT)`, begins so.
    pub fn events(&self, title: &str) -> Vec<String> {
        let field = |body: &Value, name: &str| body[name].as_str().unwrap().to_owned();
        let is_meant =
            |body: &&Value| format!("{} ({})", field(body, "kind"), field(body, "subject")).starts_with(title);
        self.accepted.lock().iter().filter(is_meant).map(|body| field(body, "event")).collect()
    }
}

pub struct Resolver {
    pub address: SocketAddr,
    pub fails: AtomicBool,
    /// When the node began each round of checks that failed.
    pub failed_rounds: Mutex<Vec<Instant>>,
}

impl Resolver {
    pub fn start(upstream: SocketAddr) -> Arc<Resolver> {
        let [front, back] = [(); 2].map(|()| UdpSocket::bind("127.0.0.1:0").unwrap());
        back.set_read_timeout(Some(PATIENCE)).unwrap();
        let address = front.local_addr().unwrap();
        let resolver = Arc::new(Resolver { address, fails: false.into(), failed_rounds: Mutex::default() });
        let own = resolver.clone();
        thread::spawn(move || -> io::Result<()> {
            let mut packet = [0; 4096];
            loop {
                let (mut length, client) = front.recv_from(&mut packet)?;
                if own.fails.load(Relaxed) {
                    own.count(&packet[..length]);
                    // The query as a response with SERVFAIL.
                    packet[2..4].copy_from_slice(&[0x81, 0x82]);
                } else {
                    back.send_to(&packet[..length], upstream)?;
                    length = back.recv(&mut packet)?;
                }
                front.send_to(&packet[..length], client)?;
            }
        });
        resolver
    }

    fn count(&self, query: &[u8]) {
        let mut rounds = self.failed_rounds.lock();
        let is_retry = rounds.last().is_some_and(|last| last.elapsed() < Duration::from_secs(2));
        if !is_retry && query.windows(6).any(|label| label == b"_dmarc") {
            rounds.push(Instant::now());
        }
    }
}
