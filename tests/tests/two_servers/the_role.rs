//! What a witness is not, and which arrangements are refused.

use super::{A, ANN, B, WITNESS, deliver, files, has_finding, json, served, wait_released};
use std::net::TcpStream;
use tests::cluster::{Cluster, PATIENCE, Shape};

const MAIL_SERVICES: [&str; 10] =
    ["smtp", "lmtp", "submission", "submissions", "imap", "imaps", "pop3", "pop3s", "managesieve", "https"];

/// The kind of the finding that suggests a witness.
const HINT: &str = "two-nodes";

#[test]
#[ignore = "long: .ci/full processes"]
fn a_witness_only_votes_and_never_stands_beside_one_full_node() {
    let mut cluster = Cluster::first(Shape { relays: false });
    cluster.add_account(ANN);
    let mut letters = deliver(&cluster, A, "alone");
    join_second_node(&mut cluster);
    cluster.wait_until("a pair suggests a witness", PATIENCE, || has_finding(&cluster, A, HINT) == Some(true));

    assert_eq!(cluster.add_member(), WITNESS);
    cluster.spawn(WITNESS, &["--witness"]);
    assert!(cluster.failed_start(WITNESS).contains("requires join"));
    cluster.join_witness(WITNESS);
    cluster.wait_whole();
    letters.extend(deliver(&cluster, B, "witnessed"));
    assert!(served(&cluster, A, &letters) == served(&cluster, B, &letters));
    for node in [A, B, WITNESS] {
        assert_eq!(cluster.witnesses(node).unwrap(), ["n3"]);
        cluster.wait_until("any one node may be lost", PATIENCE, || {
            cluster.status(node).is_some_and(|it| it["health"]["state"] == "healthy" && it["health"]["can_lose"] == 1)
        });
    }
    assert_eq!(has_finding(&cluster, A, HINT), Some(false));
    assert_only_votes(&cluster);

    let removed = cluster.cli(A, &["node", "remove", "n2", "--yes"]);
    assert_eq!(removed.status.code(), Some(1), "{removed:?}");
    let nodes = json(&cluster, A, &["node", "list"]);
    assert!(nodes.as_array().unwrap().iter().all(|node| node["standing"] == "active"), "{nodes}");

    // Without peers that answer, only the role is left to refuse a recovery.
    [A, B, WITNESS].into_iter().for_each(|node| cluster.kill(node));
    let recovered = cluster.cli(WITNESS, &["cluster", "recover", "--yes"]);
    assert_eq!(recovered.status.code(), Some(1), "{recovered:?}");
    [A, B, WITNESS].into_iter().for_each(|node| cluster.spawn(node, &[]));
    [A, B, WITNESS].into_iter().for_each(|node| cluster.ready(node));
    cluster.wait_whole();
    assert_only_votes(&cluster);
    cluster.finish();
}

/// It is refused as a witness, and then joins from the same directory as a full node.
fn join_second_node(cluster: &mut Cluster) {
    assert_eq!(cluster.add_member(), B);
    let (host, token) = cluster.invitation();
    cluster.spawn(B, &["--join", &host, "--token", &token, "--witness"]);
    cluster.failed_start(B);
    assert_eq!(cluster.names_of_members(A).unwrap(), ["n1"]);
    let (host, token) = cluster.invitation();
    cluster.spawn(B, &["--join", &host, "--token", &token]);
    cluster.ready(B);
    cluster.wait_whole();
}

fn assert_only_votes(cluster: &Cluster) {
    for service in MAIL_SERVICES {
        assert!(TcpStream::connect(cluster.address(WITNESS, service)).is_err(), "the witness serves {service}");
    }
    cluster.wait_until("the witness leads nothing", PATIENCE, || cluster.led_by(A, WITNESS) == Some(0));
    let records = json(cluster, A, &["dns", "example.org"]).to_string();
    assert!(records.contains("n2.example.org") && !records.contains("n3.example.org"), "{records}");
    wait_released(cluster, WITNESS);
    for directory in ["mail", "queue", "search", "search-documents"] {
        let found = files(&cluster.data(WITNESS).join(directory));
        assert!(found.is_empty(), "{found:?}");
    }
}
