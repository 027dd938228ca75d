//! A small HTTPS client. The role table makes too many requests to start curl for each.

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;
use tests::cluster::{PASSWORD, PATIENCE};
use tests::node::Node;

#[derive(Clone)]
pub struct Client {
    address: SocketAddr,
    hostname: String,
    tls: Arc<ClientConfig>,
    headers: BTreeMap<&'static str, String>,
}

#[derive(Debug)]
pub struct Response {
    pub status: u16,
    head: String,
    pub text: String,
}

impl Client {
    pub fn anonymous(node: &Node) -> Client {
        let mut roots = RootCertStore::empty();
        roots.add(CertificateDer::from_pem_file(node.data().join("tls/self-signed.pem")).unwrap()).unwrap();
        let tls = Arc::new(
            ClientConfig::builder_with_provider(clients::tls_provider())
                .with_safe_default_protocol_versions()
                .unwrap()
                .with_root_certificates(roots)
                .with_no_client_auth(),
        );
        let status: Value = serde_json::from_slice(&node.cli(&["status", "--json"]).stdout).unwrap();
        let hostname = status["hostname"].as_str().unwrap().to_owned();
        Client { address: node.address("https"), hostname, tls, headers: BTreeMap::new() }
            .with("Content-Type", "application/json")
    }

    /// `arguments` are those of `api-token create`.
    pub fn token(node: &Node, arguments: &str) -> Client {
        let secret = super::run(node, &format!("api-token create {arguments}"));
        Client::anonymous(node).with("Authorization", &format!("Bearer {}", secret.trim()))
    }

    pub fn session(node: &Node, name: &str, code: &Value) -> Client {
        let client = Client::anonymous(node);
        client.keeping(&client.at_root("POST /login", json!({ "name": name, "password": PASSWORD, "code": code })))
    }

    pub fn with(&self, name: &'static str, value: &str) -> Client {
        let mut client = self.clone();
        client.headers.insert(name, value.to_owned());
        client
    }

    /// Adds the cookie that a response sets.
    pub fn keeping(&self, response: &Response) -> Client {
        let cookie = response.header("set-cookie").unwrap_or_else(|| panic!("no cookie: {response:?}"));
        let before = self.headers.get("Cookie").cloned().unwrap_or_default();
        self.with("Cookie", &format!("{}; {before}", cookie.split(';').next().unwrap()))
    }

    /// The same credentials for another node.
    pub fn at(&self, node: &Node) -> Client {
        Client { headers: self.headers.clone(), ..Client::anonymous(node) }
    }

    /// `request` is a method and a path below `/api/v1`.
    pub fn call(&self, request: &str, body: impl ToString) -> Response {
        self.at_root(&request.replacen(' ', " /api/v1", 1), body)
    }

    pub fn get(&self, path: &str) -> Value {
        self.call(&format!("GET {path}"), "").ok()
    }

    pub fn at_root(&self, request: &str, body: impl ToString) -> Response {
        let mut bytes = Vec::new();
        let ended = self.send(request, &body.to_string()).read_to_end(&mut bytes);
        let all = String::from_utf8_lossy(&bytes);
        let (head, text) = all.split_once("\r\n\r\n").unwrap_or_else(|| panic!("{request}: {ended:?}"));
        Response { status: head[9..12].parse().unwrap(), head: head.to_owned(), text: text.to_owned() }
    }

    pub fn send(&self, request: &str, body: &str) -> StreamOwned<ClientConnection, TcpStream> {
        let socket = TcpStream::connect(self.address).unwrap();
        socket.set_nodelay(true).unwrap();
        socket.set_read_timeout(Some(PATIENCE)).unwrap();
        let tls = ClientConnection::new(self.tls.clone(), self.hostname.clone().try_into().unwrap()).unwrap();
        let mut stream = StreamOwned::new(tls, socket);
        let client = self.with("Host", &self.hostname).with("Content-Length", &body.len().to_string());
        let headers: String = client.headers.iter().map(|(name, value)| format!("{name}: {value}\r\n")).collect();
        stream.write_all(format!("{request} HTTP/1.1\r\n{headers}Connection: close\r\n\r\n{body}").as_bytes()).unwrap();
        stream
    }
}

impl Response {
    pub fn header(&self, name: &str) -> Option<&str> {
        self.head.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))
    }

    pub fn json(&self) -> Value {
        serde_json::from_str(&self.text).unwrap_or_default()
    }

    #[track_caller]
    pub fn ok(&self) -> Value {
        assert!(self.status < 300, "{self:?}");
        self.json()
    }

    /// `ok`, or the type of a well-formed problem.
    #[track_caller]
    pub fn outcome(&self) -> String {
        assert_eq!(self.header("cache-control"), Some("no-store"), "{self:?}");
        if self.status < 300 {
            return "ok".to_owned();
        }
        let problem = self.json();
        assert_eq!(self.header("content-type"), Some("application/problem+json"), "{self:?}");
        assert!(problem["status"] == self.status && problem["detail"].is_string(), "{self:?}");
        problem["type"].as_str().unwrap().strip_prefix("urn:mailnode:problem:").unwrap().to_owned()
    }
}
