//! JMAP clients that others wrote, behind a balancer in front of three nodes, of which one is killed and returns.

use serde_json::json;
use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::thread::{self, JoinHandle};
use std::time::Duration;
use tests::balancer::Balancer;
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape};
use tests::programs::{Program, require, require_file};

/// Where `.ci/run` puts what `tests/jmap-clients` names, below the home directory: `python/` and `node_modules/`.
const FOLDER: &str = ".cache/mailnode-tools/jmap-clients";
/// How long the clients may work in all.
const DAY: Duration = Duration::from_secs(400);

/// A client that works until it is told that it is enough.
struct Client {
    home: PathBuf,
    ends: JoinHandle<String>,
}

impl Client {
    fn start(home: PathBuf, program: &Path, arguments: &[&Path], (host, user): (&str, &str)) -> Client {
        fs::create_dir(&home).unwrap();
        let place = json!({ "host": host, "user": user, "password": PASSWORD, "folder": home });
        let certificates = home.with_file_name("certificates.pem");
        let program = Program::new(program, &home)
            .args(arguments)
            .args([place.to_string()])
            .patience(DAY)
            .environment("REQUESTS_CA_BUNDLE", &certificates)
            .environment("NODE_EXTRA_CA_CERTS", &certificates);
        Client { home, ends: thread::spawn(|| program.run().ok()) }
    }

    /// How often it has done everything that it does; `None` when it has ended, which it does only when something fails.
    fn rounds(&self) -> Option<u64> {
        let rounds = fs::read_to_string(self.home.join("rounds")).unwrap_or_default();
        (!self.ends.is_finished()).then(|| rounds.parse().unwrap_or(0))
    }

    fn finish(self) {
        fs::write(self.home.join("enough"), "").unwrap();
        let said = self.ends.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic));
        assert!(said.ends_with("done\n"), "{said}");
    }
}

/// Waits until each client has done everything `count` times more, or one has failed.
fn wait_for_rounds(cluster: &Cluster, clients: &[Client], count: u64) {
    let goals: Vec<_> = clients.iter().map(|client| client.rounds().map(|rounds| rounds + count)).collect();
    cluster.wait_until("the clients go on", PATIENCE, || {
        let mut all = clients.iter().map(Client::rounds).zip(&goals);
        all.clone().any(|(rounds, _)| rounds.is_none()) || all.all(|(rounds, goal)| rounds >= *goal)
    });
}

#[test]
#[ignore = "long: .ci/full processes"]
fn jmap_clients_work_while_a_node_dies_and_returns() {
    require(&["node"]);
    let folder = env::home_dir().unwrap_or_default().join(FOLDER);
    let python = folder.join("python/bin/python");
    require_file("jmap-engine", &python);
    require_file("jmap-jam", folder.join("node_modules/jmap-jam"));
    let mut cluster = Cluster::first(Shape { relays: false });
    while cluster.size() < 3 {
        cluster.grow();
    }
    cluster.wait_whole();
    let users = ["ann@example.org", "bob@example.org"];
    users.iter().for_each(|user| cluster.add_account(user));
    let directory = tempfile::tempdir().unwrap();
    let certificate = |node: usize| fs::read_to_string(cluster.data(node).join("tls/self-signed.pem")).unwrap();
    fs::write(directory.path().join("certificates.pem"), [0, 1, 2].map(certificate).concat()).unwrap();
    let balancer = Balancer::start([0, 1, 2].map(|node| cluster.address(node, "https")).to_vec()).unwrap();
    let host = format!("localhost:{}", balancer.port());

    let scripts = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/clients");
    let (engine, jam) = (scripts.join("jmap_engine_day.py"), scripts.join("jam_day.mjs"));
    let clients = [
        Client::start(directory.path().join("engine"), &python, &[&engine], (&host, users[0])),
        Client::start(directory.path().join("jam"), Path::new("node"), &[&jam, &folder], (&host, users[1])),
    ];
    wait_for_rounds(&cluster, &clients, 1);
    let leader = cluster.leader_of(users[0]);
    cluster.kill(leader);
    wait_for_rounds(&cluster, &clients, 2);
    cluster.restart(leader);
    wait_for_rounds(&cluster, &clients, 1);
    clients.into_iter().for_each(Client::finish);
    cluster.finish();
}
