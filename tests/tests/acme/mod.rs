//! Certificates by ACME, from pebble with knot as the DNS. Every node with ACME is given pebble's directory.

mod cluster;
mod fallback;
mod files;
mod names;
mod proxy;
mod unreliable_ca;

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};
use serde_json::Value;
use std::io;
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;
use tempfile::TempDir;
use tests::cluster::{PATIENCE, wait_until};
use tests::knot::Knot;
use tests::node::Node;
use tests::pebble::{Options, Pebble};

const HOST: &str = "mail.example.org";
const HOST_RECORD: &str = "mail.example.org. A 127.0.0.1";

/// One node, with ACME still off.
struct Site {
    node: Node,
    knot: Knot,
    pebble: Pebble,
    directory: TempDir,
}

impl Site {
    fn start(options: Options, flags: &[&str]) -> Site {
        let (knot, directory) = (Knot::start(), tempfile::tempdir().unwrap());
        let node = start_node(&directory, &knot, flags);
        let [http_port, tls_port] = ["http", "https"].map(|service| node.address(service).port());
        let pebble = Pebble::start(knot.address, Options { http_port, tls_port, ..options });
        Site { node, knot, pebble, directory }
    }

    fn turn_on(&self, more: &[&str]) -> String {
        run(&self.node, &[&["certificate", "on"], &self.pebble.flags()[..], more].concat())
    }

    /// Waits for a certificate of pebble that is not `old`.
    fn served(&self, name: &str, old: &[u8]) -> Vec<u8> {
        wait_for_certificate(&self.pebble, self.node.address("imaps"), name, old)
    }

    fn write(&self, name: &str, text: &str) -> String {
        let path = self.directory.path().join(name);
        std::fs::write(&path, text).unwrap();
        path.display().to_string()
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!(
                "{}{}",
                self.node.log(),
                String::from_utf8_lossy(&self.node.cli(&["certificate", "list"]).stdout)
            );
        }
    }
}

fn start_node(directory: &TempDir, knot: &Knot, flags: &[&str]) -> Node {
    let usual = ["--dns", &knot.address.to_string(), "--relay", "127.0.0.1:9"];
    Node::start_with(&directory.path().join("data"), &[&usual, flags].concat()).unwrap()
}

fn run(node: &Node, arguments: &[&str]) -> String {
    let output = node.cli(arguments);
    assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

fn list(node: &Node) -> Value {
    run(node, &["certificate", "list", "--json"]).parse().unwrap()
}

fn warnings(node: &Node) -> String {
    run(node, &["status", "--json"]).parse::<Value>().unwrap()["certificate_warnings"].to_string()
}

fn wait_for<T>(what: &str, mut look: impl FnMut() -> Option<T>) -> T {
    let mut found = None;
    wait_until(what, PATIENCE, || {
        found = look();
        found.is_some()
    });
    found.unwrap()
}

/// Returns the name's item of the list.
fn wait_for_state(node: &Node, name: &str, state: &str, reason: &str) -> Value {
    wait_for(&format!("{name} is {state}: {reason}"), || {
        let item = list(node)["certificates"].as_array()?.iter().find(|item| item["name"] == name)?.clone();
        (item["state"] == state && item["reason"].as_str().unwrap_or_default().contains(reason)).then_some(item)
    })
}

fn wait_for_certificate(pebble: &Pebble, address: SocketAddr, name: &str, old: &[u8]) -> Vec<u8> {
    wait_for(&format!("{address} has a new certificate for {name}"), || {
        handshake(&pebble.root_file, address, name, true).ok().filter(|certificate| certificate != old)
    })
}

/// The server's certificate, verified for this name.
fn handshake(root_file: &str, address: SocketAddr, name: &str, with_sni: bool) -> io::Result<Vec<u8>> {
    Ok(connect(root_file, address, name, with_sni)?.conn.peer_certificates().unwrap()[0].to_vec())
}

fn connect(
    root_file: &str,
    address: SocketAddr,
    name: &str,
    with_sni: bool,
) -> io::Result<StreamOwned<ClientConnection, TcpStream>> {
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_file(root_file).map_err(io::Error::other)?).unwrap();
    let mut config = ClientConfig::builder_with_provider(clients::tls_provider())
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth();
    config.enable_sni = with_sni;
    let mut connection = ClientConnection::new(Arc::new(config), name.to_owned().try_into().unwrap()).unwrap();
    let mut socket = TcpStream::connect(address)?;
    socket.set_read_timeout(Some(PATIENCE))?;
    connection.complete_io(&mut socket)?;
    Ok(StreamOwned::new(connection, socket))
}

/// Identifies the key of a certificate.
fn tlsa(certificate: &[u8]) -> String {
    protocols_auth::tlsa::Tlsa::of_key(certificate).unwrap().to_string()
}
