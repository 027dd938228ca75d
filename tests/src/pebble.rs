//! Debian's pebble, an ACME server for tests. It resolves names only at the given name server.

use crate::cluster::{PATIENCE, wait_until};
use crate::programs::{Program, Server, free_address, unpacked};
use serde_json::json;
use std::fs;
use std::net::{SocketAddr, TcpStream};
use std::process::Command;
use tempfile::TempDir;

/// Key ID and HMAC key for external account binding.
pub const EXTERNAL_ACCOUNT: (&str, &str) = ("customer-1", "dGhlIHRlc3RzJyBleHRlcm5hbCBhY2NvdW50IGtleSE_Pz8-");

/// How it validates and issues.
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// Where it connects for http-01.
    pub http_port: u16,
    /// Where it connects for tls-alpn-01.
    pub tls_port: u16,
    /// Of its certificates.
    pub lifetime_seconds: u64,
    /// Whether new accounts need [`EXTERNAL_ACCOUNT`].
    pub requires_external_account: bool,
}

impl Default for Options {
    /// The ports are those of the nodes of a [`crate::cluster::Cluster`].
    fn default() -> Self {
        Options { http_port: 20_080, tls_port: 20_443, lifetime_seconds: 90 * 86_400, requires_external_account: false }
    }
}

/// A running pebble. Dropping it kills it.
pub struct Pebble {
    /// Where it speaks ACME.
    pub address: SocketAddr,
    /// The value for `--acme-directory`.
    pub directory: String,
    /// The value for `--acme-ca`: the certificate of that port.
    pub ca_file: String,
    /// The key of that certificate.
    pub key_file: String,
    /// The root of the certificates that it issues.
    pub root_file: String,
    _server: Server,
    _files: TempDir,
}

impl Pebble {
    /// Starts it and waits until it listens.
    ///
    /// # Panics
    /// When it is not installed or does not start.
    pub fn start(name_server: SocketAddr, options: Options) -> Pebble {
        let mut command = Command::new(unpacked("pebble", "usr/bin/pebble"));
        let files = tempfile::tempdir().expect("a directory");
        let write = |name: &str, text: String| {
            fs::write(files.path().join(name), text).expect("a file");
            files.path().join(name).display().to_string()
        };
        let (address, management) = (free_address(), free_address());
        let own =
            rcgen::generate_simple_self_signed([address, management].map(|at| at.ip().to_string())).expect("a key");
        let (ca_file, key_file) = (write("ca.pem", own.cert.pem()), write("key.pem", own.signing_key.serialize_pem()));
        let configuration = json!({ "pebble": {
            "listenAddress": address,
            "managementListenAddress": management,
            "certificate": ca_file,
            "privateKey": key_file,
            "httpPort": options.http_port,
            "tlsPort": options.tls_port,
            "certificateValidityPeriod": options.lifetime_seconds,
            "externalAccountBindingRequired": options.requires_external_account,
            "externalAccountMACKeys": { EXTERNAL_ACCOUNT.0: EXTERNAL_ACCOUNT.1 },
        }});
        command.args(["-config", &write("pebble.json", configuration.to_string())]);
        command.args(["-dnsserver", &name_server.to_string()]);
        command.env_clear().env("PEBBLE_VA_NOSLEEP", "1");
        command.stderr(fs::File::create(files.path().join("log")).expect("a file"));
        let mut server = Server::start(command);
        wait_until("pebble listens", PATIENCE, || {
            assert!(server.is_running(), "pebble has ended: {:?}", fs::read_to_string(files.path().join("log")));
            [address, management].iter().all(|at| TcpStream::connect(at).is_ok())
        });
        let url = format!("https://{management}/roots/0");
        let root = Program::new("curl", files.path()).args(["-fsS", "--noproxy", "*", "--cacert", &ca_file, &url]);
        let (root_file, directory) = (write("root.pem", root.run().ok()), format!("https://{address}/dir"));
        Pebble { address, directory, ca_file, key_file, root_file, _server: server, _files: files }
    }

    /// The flags that select this CA.
    pub fn flags(&self) -> [&str; 4] {
        ["--acme-directory", &self.directory, "--acme-ca", &self.ca_file]
    }
}
