//! What the console gets from the API: overview, history, searches, and the import of a table.

mod history;
mod lists;
mod overview;
mod queue;
mod table;

use clients::smtp::Smtp;
use serde_json::Value;
use std::io::Write;
use std::net::TcpStream;
use std::process::Command;
use tests::cluster::{Cluster, PATIENCE, Shape};
use tests::name_server::NameServer;
use tests::sink::Sink;

const ANN: &str = "ann@example.org";
/// Clients claim their addresses in a PROXY header, on loopback. Only mail of a public one is scored.
const PRIVATE: &str = "192.0.2.1";
const PUBLIC: &str = "11.0.0.1";

struct Site {
    cluster: Cluster,
    /// The token that requests carry.
    token: String,
    dns: NameServer,
    _relay: Sink,
}

impl Site {
    fn start(nodes: usize) -> Site {
        let (dns, relay) = (NameServer::start(), Sink::start().unwrap());
        relay.open();
        let flags = format!("--dns {} --relay {} --proxy-protocol-from 127.0.0.0/8", dns.address, relay.address);
        let cluster = Cluster::start_with(nodes, Shape { relays: false }, &Vec::from_iter(flags.split(' ')));
        cluster.add_account(ANN);
        let mut site = Site { cluster, token: String::new(), dns, _relay: relay };
        site.take_role("admin");
        site
    }

    fn take_role(&mut self, role: &str) {
        self.token = self.run(&format!("api-token create test{} --role {role}", fastrand::u32(..)));
    }

    /// A command on the first node.
    fn run(&self, line: &str) -> String {
        let output = self.cluster.cli(0, &Vec::from_iter(line.split(' ')));
        assert!(output.status.success(), "{line}: {output:?}");
        String::from_utf8(output.stdout).unwrap().trim().to_owned()
    }

    fn curl(&self, node: usize, path: &str, arguments: &[&str]) -> Value {
        tests::programs::require(&["curl"]);
        let mut curl = Command::new("curl");
        curl.args(["-sSk", "--noproxy", "*", "--haproxy-protocol", "--max-time", "90"]).args(arguments);
        let output = curl.arg(format!("https://{}{path}", self.cluster.address(node, "https"))).output().unwrap();
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{path}: {output:?}"))
    }

    fn get(&self, node: usize, path: &str) -> Value {
        self.curl(node, &format!("/api/v1/{path}"), &["--oauth2-bearer", &self.token])
    }

    fn wait_for(&self, node: usize, path: &str, what: &str, holds: impl Fn(&Value) -> bool) -> Value {
        self.cluster.wait_for(what, PATIENCE, || Some(self.get(node, path)).filter(&holds))
    }

    /// One field of the items of all pages.
    fn list(&self, node: usize, path: &str, field: &str) -> Vec<String> {
        let (mut all, mut page) = (Vec::new(), self.get(node, path));
        loop {
            all.extend(column(&page, "items", field));
            let Some(next) = page["next"].as_str() else { return all };
            page = self.get(node, &format!("{path}&cursor={next}"));
        }
    }

    fn import(&self, bytes: impl AsRef<[u8]>, dry_run: bool) -> Value {
        let mut file = tempfile::NamedTempFile::new().unwrap();
        file.write_all(bytes.as_ref()).unwrap();
        let (body, kind) = (format!("@{}", file.path().display()), "Content-Type: application/octet-stream");
        let arguments = ["--oauth2-bearer", &self.token, "-H", kind, "--data-binary", &body];
        self.curl(0, &format!("/api/v1/account-table?dry_run={dry_run}"), &arguments)
    }

    fn smtp(&self, node: usize, source: &str) -> Smtp {
        let mut stream = TcpStream::connect(self.cluster.address(node, "smtp")).unwrap();
        stream.set_read_timeout(Some(PATIENCE)).unwrap();
        stream.write_all(format!("PROXY TCP4 {source} 127.0.0.1 40000 25\r\n").as_bytes()).unwrap();
        let mut smtp = Smtp::greeted(stream).unwrap();
        smtp.command("EHLO mx.sender.test").unwrap().expect(250).unwrap();
        smtp
    }
}

fn send(smtp: &mut Smtp, from: &str, to: &str, lines: usize) {
    let header = format!("From: Joe <{from}>\r\nSubject: =?utf-8?q?Gr=C3=BC=C3=9Fe?=\r\n\r\n");
    smtp.deliver(from, &[to], (header + &"Text\r\n".repeat(lines)).as_bytes()).unwrap().expect(250).unwrap();
}

/// One text field of the objects in an array of a reply.
fn column(reply: &Value, array: &str, field: &str) -> Vec<String> {
    let items = reply[array].as_array().unwrap_or_else(|| panic!("no {array} in {reply}"));
    items.iter().map(|item| item[field].as_str().unwrap().to_owned()).collect()
}
