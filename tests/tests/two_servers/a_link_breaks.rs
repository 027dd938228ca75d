//! The link between the two servers breaks, and both still reach the witness.

use super::{A, ANN, B, LARGE, WITNESS, deliver, has_finding, letter, offer, served, wait_released};
use tests::cluster::{Cluster, PATIENCE};
use tests::relay::Way;

/// A pair with its witness, whose links can be cut.
fn start() -> Cluster {
    let mut cluster = Cluster::start(2);
    cluster.grow_witness();
    cluster.wait_whole();
    cluster.add_account(ANN);
    cluster
}

/// Waits until `status` on `node` has all these words.
fn wait_for_status(cluster: &Cluster, node: usize, words: &[&str]) {
    cluster.wait_until(&format!("the status of {} has {words:?}", cluster.name(node)), PATIENCE, || {
        let text = String::from_utf8_lossy(&cluster.cli(node, &["status"]).stdout).into_owned();
        words.iter().all(|word| text.contains(word))
    });
}

#[test]
fn both_servers_serve_through_the_witness_and_every_status_names_the_link() {
    let cluster = start();

    cluster.partition(&[A], &[B]);
    let expected = ["cannot lose n3 now", "link between n1 and n2 is broken", "no answer over UDP", "through n3"];
    for node in [A, B, WITNESS] {
        wait_for_status(&cluster, node, &expected);
    }

    // One of the two does not lead the account's shard.
    let letters = [deliver(&cluster, A, "first"), deliver(&cluster, B, "second")].concat();
    assert!(served(&cluster, A, &letters) == served(&cluster, B, &letters));
    wait_released(&cluster, WITNESS);

    cluster.heal();
    wait_for_status(&cluster, A, &["can lose any 1 node"]);
    assert_eq!(has_finding(&cluster, A, "link"), Some(false));
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_server_whose_links_lose_large_packets_gives_way_and_a_smaller_mtu_is_enough() {
    let cluster = start();
    let ways = [(A, B), (B, A), (WITNESS, B), (B, WITNESS)];

    ways.into_iter().for_each(|(from, to)| cluster.set_way(from, to, Way::UpTo(1_172)));
    wait_for_status(&cluster, A, &["n2 is unreachable", "accepting mail"]);
    wait_for_status(&cluster, B, &["not accepting mail"]);
    assert!([A, B].iter().any(|node| cluster.log(*node).contains("large ones are lost")));
    let mut letters = deliver(&cluster, A, "narrow");
    assert_eq!(offer(&cluster, B, &letter("refused", LARGE)).unwrap(), 451);

    cluster.heal();
    cluster.wait_whole();
    letters.extend(deliver(&cluster, B, "wide"));
    // What an MTU of 1280 leaves under IPv6.
    ways.into_iter().for_each(|(from, to)| cluster.set_way(from, to, Way::UpTo(1_232)));
    letters.extend(deliver(&cluster, B, "tunnelled"));
    assert!(served(&cluster, A, &letters) == served(&cluster, B, &letters));
    cluster.finish();
}
