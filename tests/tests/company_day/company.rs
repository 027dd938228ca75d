//! The company's cluster with its name server, rspamd and relay, and how the scripts are run against it.

use super::relay;
use serde_json::json;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use std::{env, fs};
use tempfile::TempDir;
use tests::cluster::{Cluster, PASSWORD, Shape};
use tests::name_server::NameServer;
use tests::node::binary;
use tests::programs::{Program, require, require_file};
use tests::rspamd::{GTUBE, Rspamd, SPAM};

/// Senders connect from here, and name their public address by the PROXY protocol.
const BALANCER: &str = "127.0.0.2";
/// The host of all wanted mail, and one on the block list.
const SENDER: Ipv4Addr = Ipv4Addr::new(11, 0, 0, 1);
const LISTED: Ipv4Addr = Ipv4Addr::new(11, 0, 0, 2);
/// The time that one script may take, with the sample and with the whole corpus.
const SCRIPT_TIMEOUT: Duration = Duration::from_secs(900);
const WHOLE_CORPUS_TIMEOUT: Duration = Duration::from_secs(6 * 3600);

pub struct Company {
    pub cluster: Cluster,
    pub scripts: Scripts,
    pub _rspamd: Rspamd,
}

/// The scripts share a working directory, in which `site.json` says where the cluster is.
pub struct Scripts {
    directory: TempDir,
    python: PathBuf,
}

impl Company {
    pub fn start() -> Company {
        let python = crate::clients::dkimpy::python();
        let playwright = Path::new(env!("CARGO_MANIFEST_DIR")).join("../web/ui/node_modules/playwright-core");
        require_file("playwright-core", playwright);
        require(&["node", "chromium"]);
        assert!(env::var_os("MAILNODE_CORPUS").is_some(), "needs the SpamAssassin corpus in MAILNODE_CORPUS");
        let dns = name_server();
        let rspamd = Rspamd::start(dns.address);
        let scripts = Scripts { directory: tempfile::tempdir().unwrap(), python };
        let relay = relay::start(scripts.directory.path().join("relay")).to_string();
        let (dns, milter) = (dns.address.to_string(), rspamd.address());
        let flags = [
            ["--dns", &dns],
            ["--relay", &relay],
            ["--milter", &milter],
            ["--proxy-protocol-from", &format!("{BALANCER}/32")],
            ["--dnsbl", "block.test"],
            ["--dnswl", "allow.test"],
            ["--junk-score", "5"],
            ["--recipients-per-hour", "100000"],
            ["--require-reverse-dns", "--arc-seal"],
        ];
        let cluster = Cluster::start_with(3, Shape { relays: false }, flags.as_flattened());
        scripts.write("site.json", &describe(&cluster));
        Company { cluster, scripts, _rspamd: rspamd }
    }
}

fn name_server() -> NameServer {
    let dns = NameServer::start();
    dns.host("mx.sender.example", SENDER);
    dns.reverse(SENDER, "mx.sender.example");
    dns.text("sender.example", &format!("v=spf1 ip4:{SENDER} -all"));
    dns.text("_dmarc.bank.example", "v=DMARC1; p=reject");
    dns.text("_dmarc.insurer.example", "v=DMARC1; p=quarantine");
    for name in ["2.0.0.127.block.test", "2.0.0.127.allow.test", "2.0.0.11.block.test"] {
        dns.host(name, Ipv4Addr::new(127, 0, 0, 2));
    }
    dns
}

fn describe(cluster: &Cluster) -> String {
    let node = |node: usize| {
        let services = ["smtp", "submission", "imap", "pop3", "managesieve", "https"];
        let ports = services.map(|name| (name.to_owned(), json!(cluster.address(node, name).port())));
        let ports: serde_json::Map<_, _> = ports.into_iter().collect();
        json!({ "host": cluster.address(node, "smtp").ip().to_string(), "ports": ports, "data": cluster.data(node) })
    };
    let site = json!({
        "nodes": (0..cluster.size()).map(node).collect::<Vec<_>>(), "binary": binary(), "password": PASSWORD,
        "balancer": BALANCER, "sender": SENDER.to_string(), "listed": LISTED.to_string(), "spam": SPAM, "gtube": GTUBE,
    });
    site.to_string()
}

impl Scripts {
    pub fn python(&self, script: &str, arguments: &[&str]) {
        self.run(&self.python, script, arguments);
    }

    pub fn node(&self, script: &str) {
        self.run(Path::new("node"), script, &[]);
    }

    /// How many messages `deliver.py` has had accepted.
    pub fn accepted(&self) -> usize {
        fs::read_to_string(self.directory.path().join("accepted.jsonl")).unwrap_or_default().lines().count()
    }

    pub fn write(&self, name: &str, text: &str) {
        fs::write(self.directory.path().join(name), text).unwrap();
    }

    fn run(&self, interpreter: &Path, script: &str, arguments: &[&str]) {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/company_day").join(script);
        let is_whole = env::var_os("MAILNODE_WHOLE_CORPUS").is_some();
        let program = Program::new(interpreter, self.directory.path()).args([path]).args(arguments);
        let program = program.environment("PYTHONDONTWRITEBYTECODE", "1");
        let began = Instant::now();
        let summary = program.patience(if is_whole { WHOLE_CORPUS_TIMEOUT } else { SCRIPT_TIMEOUT }).run().ok();
        println!("{script}, {} s: {}", began.elapsed().as_secs(), summary.trim_end());
    }
}
