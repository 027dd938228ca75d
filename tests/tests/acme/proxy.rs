//! A reverse proxy that adds what pebble lacks: failures, renewal information (RFC 9773) and a CAA identity.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use parking_lot::Mutex;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ServerConfig, ServerConnection, StreamOwned};
use serde_json::{Value, json};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener};
use std::sync::Arc;
use std::thread;
use tests::pebble::Pebble;

#[derive(Default)]
pub struct State {
    /// The path and the JWS payload of each request, except those with a nonce that pebble rejected.
    pub requests: Vec<(String, Value)>,
    /// Requests whose path begins with the first text get the second as their response.
    pub canned: Option<(&'static str, String)>,
    /// Pebble handles requests whose path begins with this, but their responses are held back.
    pub held: Option<&'static str>,
    /// Changes the authorizations that pebble returns.
    pub authorization: Option<fn(&mut Value)>,
    /// In seconds, added to the responses with an authorization.
    pub retry_after: Option<u64>,
}

pub struct Proxy {
    pub state: Mutex<State>,
    directory: String,
    pebble: SocketAddr,
    ca_file: String,
}

impl Proxy {
    pub fn start(pebble: &Pebble) -> Arc<Proxy> {
        let listener = TcpListener::bind((pebble.address.ip(), 0)).unwrap();
        let directory = format!("https://{}/dir", listener.local_addr().unwrap());
        let proxy = Arc::new(Proxy {
            state: Mutex::default(),
            directory,
            pebble: pebble.address,
            ca_file: pebble.ca_file.clone(),
        });
        let chain = vec![CertificateDer::from_pem_file(&pebble.ca_file).unwrap()];
        let key = PrivateKeyDer::from_pem_file(&pebble.key_file).unwrap();
        let config = Arc::new(
            ServerConfig::builder_with_provider(clients::tls_provider())
                .with_safe_default_protocol_versions()
                .unwrap()
                .with_no_client_auth()
                .with_single_cert(chain, key)
                .unwrap(),
        );
        let shared = proxy.clone();
        thread::spawn(move || {
            for socket in listener.incoming().flatten() {
                let (proxy, connection) = (shared.clone(), ServerConnection::new(config.clone()).unwrap());
                thread::spawn(move || proxy.serve(BufReader::new(StreamOwned::new(connection, socket))));
            }
        });
        proxy
    }

    pub fn flags(&self) -> [&str; 4] {
        ["--acme-directory", &self.directory, "--acme-ca", &self.ca_file]
    }

    pub fn turn_on(&self, node: &tests::node::Node) {
        super::run(node, &[&["certificate", "on"], &self.flags()[..]].concat());
    }

    /// The payloads of the requests whose path begins with this.
    pub fn requests(&self, start: &str) -> Vec<Value> {
        let state = self.state.lock();
        state.requests.iter().filter(|(path, _)| path.starts_with(start)).map(|(_, payload)| payload.clone()).collect()
    }

    pub fn orders(&self, name: &str) -> Vec<Value> {
        self.requests("/order-plz").into_iter().filter(|order| order["identifiers"][0]["value"] == name).collect()
    }

    /// `status` may be followed by header fields.
    pub fn respond(&self, start: &'static str, status: &str, body: &Value) {
        self.state.lock().canned = Some((start, response(&format!("HTTP/1.1 {status}"), &body.to_string())));
    }

    fn serve(&self, mut client: BufReader<impl Read + Write>) -> io::Result<()> {
        let mut head = String::new();
        while client.read_line(&mut head)? > 2 {}
        let length = head.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
        let body = io::read_to_string(client.by_ref().take(length.unwrap_or(0)))?;
        let (path, payload) = (head.split(' ').nth(1).unwrap_or_default(), payload(&body).unwrap_or_default());
        let canned = self.state.lock().canned.clone().filter(|(start, _)| path.starts_with(start));
        let response = match canned {
            Some((_, response)) => response,
            None => self.forward(&(head.replacen("HTTP/1.1", "HTTP/1.0", 1) + &body), &payload)?,
        };
        if !response.contains("badNonce") {
            let mut state = self.state.lock();
            state.requests.push((path.to_owned(), payload));
            if state.held.is_some_and(|start| path.starts_with(start)) {
                drop(state);
                return io::copy(&mut client, &mut io::sink()).map(drop);
            }
        }
        client.get_mut().write_all(response.as_bytes())?;
        client.get_mut().flush()
    }

    fn forward(&self, request: &str, payload: &Value) -> io::Result<String> {
        let mut pebble = super::connect(&self.ca_file, self.pebble, &self.pebble.ip().to_string(), false)?;
        pebble.write_all(request.as_bytes())?;
        let original = io::read_to_string(pebble)?;
        let (head, body) = original.split_once("\r\n\r\n").unwrap_or_default();
        let Ok(mut object) = body.parse::<Value>() else { return Ok(response(head, body)) };
        if object["newOrder"].is_string() {
            object["renewalInfo"] = json!(self.directory.replace("/dir", "/renewal"));
            object["meta"]["caaIdentities"] = json!(["ca.example"]);
        } else if payload["replaces"].is_string() {
            object["replaces"] = payload["replaces"].clone();
        }
        let mut head = head.to_owned();
        if object["challenges"].is_array() {
            let state = self.state.lock();
            if let Some(change) = state.authorization {
                change(&mut object);
            }
            head.extend(state.retry_after.map(|seconds| format!("\r\nRetry-After: {seconds}")));
        }
        Ok(response(&head, &object.to_string()))
    }
}

fn payload(body: &str) -> Option<Value> {
    serde_json::from_slice(&URL_SAFE_NO_PAD.decode(body.parse::<Value>().ok()?["payload"].as_str()?).ok()?).ok()
}

fn response(head: &str, body: &str) -> String {
    let kept: Vec<&str> = head.lines().filter(|line| !line.starts_with("Content-Length")).collect();
    format!("{}\r\nContent-Length: {}\r\n\r\n{body}", kept.join("\r\n"), body.len())
}
