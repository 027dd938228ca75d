//! One replica indexes an account's texts. When it dies, searches find the same, and another node indexes the account.

use crate::imap::indexed;
use tests::cluster::{Cluster, PATIENCE};

const ANN: &str = "ann@example.org";

/// The first UID with a word, or `None` while the node cannot search.
fn search(cluster: &Cluster, node: usize, word: &str) -> Option<Option<u64>> {
    let mut imap = cluster.imap(node, ANN).ok()?;
    imap.ok("SELECT INBOX").ok()?;
    Some(imap.ok(&format!("UID SEARCH TEXT {word}")).ok()?.number_after("SEARCH"))
}

fn check_searches(cluster: &Cluster) {
    for node in cluster.living() {
        for (word, expected) in [("quince", Some(2)), ("quartz", None)] {
            assert_eq!(cluster.wait_for("a search", PATIENCE, || search(cluster, node, word)), expected, "{word}");
        }
    }
}

fn with_index(cluster: &Cluster) -> Vec<usize> {
    cluster.living().filter(|node| indexed(cluster.data(*node)) > 0).collect()
}

#[test]
#[ignore = "long: .ci/full processes"]
fn one_node_indexes_and_another_follows_a_search_after_its_death() {
    let mut cluster = Cluster::start(3);
    // Nodes have indexed more shards while the cluster was forming, and notice that only after seconds.
    for node in 0..3 {
        cluster.kill(node);
        cluster.restart(node);
        cluster.wait_whole();
    }
    cluster.add_account(ANN);
    for subject in ["apple", "quince", "pear"] {
        cluster.deliver(0, ANN, subject).unwrap().expect(250).unwrap();
    }
    let indexer = cluster.wait_for("an index", PATIENCE, || with_index(&cluster).first().copied());
    check_searches(&cluster);
    assert_eq!(with_index(&cluster), [indexer]);

    cluster.kill(indexer);
    check_searches(&cluster);
    cluster.wait_until("another index", PATIENCE, || {
        check_searches(&cluster);
        !with_index(&cluster).is_empty()
    });
    check_searches(&cluster);
}
