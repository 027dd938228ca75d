//! A mail host for tests: says what its script says, and keeps the messages it takes.

use parking_lot::Mutex;
use rustls::pki_types::CertificateDer;
use std::collections::VecDeque;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

/// What the host does. Lists are used up one by one; then it says yes.
#[derive(Default)]
pub struct Script {
    /// Replies to AUTH.
    pub login: VecDeque<&'static str>,
    /// Replies to RCPT.
    pub recipient: VecDeque<&'static str>,
    /// Replies to the final dot; `drop` closes the connection without one.
    pub content: VecDeque<&'static str>,
    /// How many recipients a transaction may have.
    pub recipients_max: Option<usize>,
    /// The reply to a second MAIL in a session; `drop` closes the connection as soon as a message is taken.
    pub second: Option<&'static str>,
    /// Lines of the EHLO reply beside PIPELINING.
    pub offers: Vec<&'static str>,
    /// Whether STARTTLS is offered and works.
    pub tls: Tls,
    /// With what certificate; one that nobody has signed when it is absent.
    pub certificate: Option<TlsAcceptor>,
    /// Whether it answers at all.
    pub pace: Pace,
    /// Refuses by what the client has sent.
    pub rules: Option<Arc<Rules>>,
}

/// Gives the reply that refuses a step.
pub type Rules = dyn Fn(Step<'_>) -> Option<&'static str> + Send + Sync;

/// What [`Rules`] decide on.
pub enum Step<'a> {
    /// The MAIL command.
    Mail(&'a str),
    /// The end of a message.
    End(&'a Taken),
}

/// How a host answers.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Pace {
    #[default]
    AtOnce,
    /// It takes the connection and says nothing.
    Never,
    /// Its greeting has no end: an octet now and then.
    Dribbling,
}

/// What STARTTLS leads to.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Tls {
    #[default]
    NotOffered,
    Works,
    /// Offered, but no handshake follows.
    Broken,
}

/// A message that was taken.
#[derive(Clone, Debug)]
pub struct Taken {
    pub sender: String,
    pub recipients: Vec<String>,
    pub data: String,
    pub tls: bool,
    /// What AUTH said before.
    pub login: String,
}

/// A running host.
pub struct Sink {
    pub address: SocketAddr,
    pub taken: Arc<Mutex<Vec<Taken>>>,
    /// Connections so far.
    pub connections: Arc<Mutex<usize>>,
    /// Where the last one came from.
    pub peer: Arc<Mutex<Option<IpAddr>>>,
    /// The most connections that were open at a time.
    pub open_most: Arc<Mutex<usize>>,
}

impl Sink {
    pub async fn start(script: Script) -> Sink {
        Sink::at(TcpListener::bind("127.0.0.1:0").await.unwrap(), script)
    }

    /// One host per script, at the addresses 127.`network`.0.1, .2 and so on and one port.
    pub async fn start_many(network: u8, scripts: Vec<Script>) -> (u16, Vec<Sink>) {
        'port: loop {
            let mut listeners: Vec<TcpListener> = Vec::new();
            for number in 1..=scripts.len() {
                let port = listeners.first().map_or(0, |first| first.local_addr().unwrap().port());
                match TcpListener::bind((Ipv4Addr::new(127, network, 0, number as u8), port)).await {
                    Ok(listener) => listeners.push(listener),
                    Err(_) => continue 'port,
                }
            }
            let port = listeners[0].local_addr().unwrap().port();
            let sinks = listeners.into_iter().zip(scripts).map(|(listener, script)| Sink::at(listener, script));
            return (port, sinks.collect());
        }
    }

    /// One host with a script for 127.0.0.1 and one for ::1, at one port.
    pub async fn start_dual(ipv4: Script, ipv6: Script) -> (Sink, Sink) {
        loop {
            let six = TcpListener::bind((Ipv6Addr::LOCALHOST, 0)).await.expect("the loopback interface has IPv6");
            if let Ok(four) = TcpListener::bind((Ipv4Addr::LOCALHOST, six.local_addr().unwrap().port())).await {
                return (Sink::at(four, ipv4), Sink::at(six, ipv6));
            }
        }
    }

    fn at(listener: TcpListener, script: Script) -> Sink {
        let sink = Sink {
            address: listener.local_addr().unwrap(),
            taken: Arc::default(),
            connections: Arc::default(),
            peer: Arc::default(),
            open_most: Arc::default(),
        };
        let (taken, connections, open_most) = (sink.taken.clone(), sink.connections.clone(), sink.open_most.clone());
        let (open, peer) = (Arc::new(()), sink.peer.clone());
        let script = Arc::new(Mutex::new(script));
        tokio::spawn(async move {
            while let Ok((stream, address)) = listener.accept().await {
                *connections.lock() += 1;
                *peer.lock() = Some(address.ip());
                let host = Host { script: script.clone(), taken: taken.clone(), tls: false };
                let open = open.clone();
                let mut most = open_most.lock();
                *most = (*most).max(Arc::strong_count(&open) - 1);
                tokio::spawn(async move {
                    let _open = open;
                    // A client that goes away ends its connection only.
                    let _ = host.serve(Box::new(stream), true).await;
                });
            }
        });
        sink
    }
}

trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

struct Host {
    script: Arc<Mutex<Script>>,
    taken: Arc<Mutex<Vec<Taken>>>,
    tls: bool,
}

impl Host {
    async fn serve(self, stream: Box<dyn Stream>, greet: bool) -> std::io::Result<()> {
        let mut stream = BufReader::new(stream);
        let pace = self.script.lock().pace;
        if pace == Pace::Dribbling {
            stream.write_all(b"220-").await?;
        }
        if pace != Pace::AtOnce {
            // Until the other side ends it.
            loop {
                tokio::time::sleep(std::time::Duration::from_millis(500)).await;
                if pace == Pace::Dribbling {
                    stream.write_all(b"x").await?;
                }
            }
        }
        if greet {
            stream.write_all(b"220 sink.example ESMTP\r\n").await?;
        }
        let (mut sender, mut recipients, mut login) = (String::new(), Vec::new(), String::new());
        let (second, recipients_max) = {
            let script = self.script.lock();
            (script.second, script.recipients_max.unwrap_or(usize::MAX))
        };
        let mut is_lmtp = false;
        let rules = self.script.lock().rules.clone();
        let refusal = |step: Step<'_>| rules.as_ref().and_then(|rules| rules(step));
        loop {
            let mut line = String::new();
            if stream.read_line(&mut line).await? == 0 {
                return Ok(());
            }
            let verb = line.trim().to_ascii_uppercase();
            let reply = if verb.starts_with("EHLO") || verb.starts_with("LHLO") {
                is_lmtp = verb.starts_with("LHLO");
                self.hello()
            } else if verb == "STARTTLS" {
                stream.write_all(b"220 go\r\n").await?;
                return self.start_tls(stream.into_inner()).await;
            } else if verb.starts_with("AUTH") {
                line.trim().clone_into(&mut login);
                if verb == "AUTH XOAUTH2" {
                    stream.write_all(b"334 \r\n").await?;
                    stream.read_line(&mut login).await?;
                }
                self.script.lock().login.pop_front().unwrap_or("235 welcome").to_owned()
            } else if let Some(reply) = second.filter(|_| verb.starts_with("MAIL") && !sender.is_empty()) {
                reply.to_owned()
            } else if let Some(reply) = verb.starts_with("MAIL").then(|| refusal(Step::Mail(&line))).flatten() {
                (sender, recipients) = (String::new(), Vec::new());
                reply.to_owned()
            } else if verb.starts_with("RCPT") && sender.is_empty() {
                "503 no sender".to_owned()
            } else if verb.starts_with("MAIL") {
                (sender, recipients) = (line.trim().to_owned(), Vec::new());
                "250 ok".to_owned()
            } else if verb.starts_with("RCPT") && recipients.len() >= recipients_max {
                "452 4.5.3 too many recipients".to_owned()
            } else if verb.starts_with("RCPT") {
                let reply = self.script.lock().recipient.pop_front().unwrap_or("250 ok");
                if reply.starts_with('2') {
                    recipients.push(line.trim().to_owned());
                }
                reply.to_owned()
            } else if verb == "DATA" && recipients.is_empty() {
                "503 no recipients".to_owned()
            } else if verb == "DATA" {
                stream.write_all(b"354 go\r\n").await?;
                let data = read_data(&mut stream).await?;
                let message = Taken {
                    sender: sender.clone(),
                    recipients: recipients.clone(),
                    data,
                    tls: self.tls,
                    login: login.clone(),
                };
                let reply = refusal(Step::End(&message)).or_else(|| self.script.lock().content.pop_front());
                let reply = reply.unwrap_or("250 taken");
                if reply == "drop" {
                    return Ok(());
                }
                if reply.starts_with('2') {
                    self.taken.lock().push(message);
                }
                if second == Some("drop") {
                    return stream.write_all(format!("{reply}\r\n").as_bytes()).await;
                }
                // RFC 2033 section 4.2: one reply per recipient.
                vec![reply; if is_lmtp { recipients.len() } else { 1 }].join("\r\n")
            } else if verb == "QUIT" {
                stream.write_all(b"221 bye\r\n").await?;
                return Ok(());
            } else {
                "250 ok".to_owned()
            };
            stream.write_all(format!("{reply}\r\n").as_bytes()).await?;
        }
    }

    fn hello(&self) -> String {
        let script = self.script.lock();
        let mut reply = "250-sink.example\r\n".to_owned();
        let start_tls = script.tls != Tls::NotOffered && !self.tls;
        for offer in script.offers.iter().copied().chain(start_tls.then_some("STARTTLS")) {
            reply.push_str(&format!("250-{offer}\r\n"));
        }
        reply + "250 PIPELINING"
    }

    async fn start_tls(mut self, stream: Box<dyn Stream>) -> std::io::Result<()> {
        if self.script.lock().tls == Tls::Broken {
            let mut stream = stream;
            return stream.write_all(b"this is no handshake at all\r\n").await;
        }
        let certificate = self.script.lock().certificate.clone();
        let stream = certificate.unwrap_or_else(acceptor).accept(stream).await?;
        self.tls = true;
        Box::pin(self.serve(Box::new(stream), false)).await
    }
}

async fn read_data(stream: &mut BufReader<Box<dyn Stream>>) -> std::io::Result<String> {
    let mut data = String::new();
    loop {
        let mut line = String::new();
        if stream.read_line(&mut line).await? == 0 || line == ".\r\n" {
            return Ok(data);
        }
        data.push_str(line.strip_prefix('.').unwrap_or(&line));
    }
}

fn acceptor() -> TlsAcceptor {
    let rcgen::CertifiedKey { cert, signing_key } =
        rcgen::generate_simple_self_signed(["sink.example".to_owned()]).unwrap();
    acceptor_with(vec![cert.der().clone()], &signing_key)
}

/// Shows this chain.
pub fn acceptor_with(chain: Vec<CertificateDer<'static>>, key: &rcgen::KeyPair) -> TlsAcceptor {
    let key = rustls::pki_types::PrivatePkcs8KeyDer::from(key.serialize_der());
    let provider = cluster::tls_provider();
    let config = rustls::ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(chain, key.into())
        .unwrap();
    TlsAcceptor::from(Arc::new(config))
}
