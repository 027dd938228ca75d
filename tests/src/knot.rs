//! Debian's knot with one zone. As the server of the root zone it answers for every name, like a resolver.

use crate::cluster::{PATIENCE, wait_until};
use crate::programs::{Program, Server, free_address, unpacked};
use parking_lot::Mutex;
use std::fs;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::Command;
use tempfile::TempDir;

/// The secret of the TSIG key that may update the zone.
pub const SECRET: &str = "dGhlIHRlc3RzJyBrZXkgZm9yIHpvbmUgdXBkYXRlcyE=";
/// More than the dynamic updates between two reloads, each of which raises the serial too.
const SERIAL_STEP: u32 = 10_000;

/// A running knot. Dropping it kills it.
pub struct Knot {
    /// For UDP and TCP.
    pub address: SocketAddr,
    /// The serial, and the lines of the zone file.
    zone: Mutex<(u32, Vec<String>)>,
    knotc: PathBuf,
    _server: Server,
    directory: TempDir,
}

impl Knot {
    /// Serves an empty root zone on a free port.
    pub fn start() -> Knot {
        Knot::start_at(free_address(), ".")
    }

    /// Serves an empty zone. Its name server has no address, so no query goes elsewhere.
    ///
    /// # Panics
    /// When it is not installed or does not start.
    pub fn start_at(address: SocketAddr, origin: &str) -> Knot {
        let knotd = unpacked("knot", "usr/sbin/knotd");
        let directory = tempfile::tempdir().expect("a directory");
        let (own, ip, port) = (directory.path().display(), address.ip(), address.port());
        let key = format!("key:\n  - id: update\n    algorithm: hmac-sha256\n    secret: {SECRET}\n");
        let configuration = format!(
            "server:\n  rundir: {own}\n  listen: {ip}@{port}\n  udp-workers: 1\n  tcp-workers: 1\n\
             log:\n  - target: {own}/log\n    any: info\n\
             database:\n  storage: {own}\n\
             {key}\
             acl:\n  - id: update\n    key: update\n    action: update\n\
             zone:\n  - domain: {origin}\n    file: {own}/zone\n    acl: update\n    zonefile-sync: -1\n    \
             journal-content: none\n"
        );
        let file = |name| directory.path().join(name);
        for (name, text) in [("knot.conf", configuration), ("key", key), ("zone", zone_file(0, &[]))] {
            fs::write(file(name), text).expect("a file");
        }
        let mut command = Command::new(&knotd);
        command.arg("--config").arg(file("knot.conf"));
        let mut server = Server::start(command);
        wait_until("knot serves its zone", PATIENCE, || {
            let log = fs::read_to_string(file("log")).unwrap_or_default();
            assert!(server.is_running(), "knot has ended: {log}");
            log.contains("loaded, serial") && file("knot.sock").exists()
        });
        Knot { address, zone: Mutex::default(), knotc: knotd.with_file_name("knotc"), _server: server, directory }
    }

    /// Publishes lines of a zone file, such as `mail.example.org. A 127.0.0.1`. Dynamic updates are discarded.
    pub fn add(&self, records: &str) {
        self.edit(|lines| lines.extend(records.lines().map(str::to_owned)));
    }

    /// Withdraws the lines that begin with this text.
    pub fn remove(&self, start: &str) {
        self.edit(|lines| lines.retain(|line| !line.starts_with(start)));
    }

    /// All records, with dynamic updates.
    pub fn records(&self) -> String {
        self.control(&["zone-read", "--"])
    }

    /// The TSIG key as `keymgr -t` prints it.
    pub fn key_file(&self) -> String {
        self.directory.path().join("key").display().to_string()
    }

    fn edit(&self, change: impl FnOnce(&mut Vec<String>)) {
        let (serial, lines) = &mut *self.zone.lock();
        *serial += SERIAL_STEP;
        change(lines);
        fs::write(self.directory.path().join("zone"), zone_file(*serial, lines)).expect("a file");
        self.control(&["--blocking", "zone-reload"]);
    }

    fn control(&self, command: &[&str]) -> String {
        Program::new(&self.knotc, self.directory.path()).args(["--socket", "knot.sock"]).args(command).run().ok()
    }
}

fn zone_file(serial: u32, lines: &[String]) -> String {
    format!(
        "$TTL 1\n@ SOA ns.invalid. nobody.invalid. {serial} 3600 600 86400 1\n@ NS ns.invalid.\n{}\n",
        lines.join("\n")
    )
}
