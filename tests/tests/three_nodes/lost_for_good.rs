//! Two of three nodes are lost for good: the third is made a cluster of one by the commands that it prints itself, keeps the mail, and
//! new nodes join it.

use std::fs;
use std::process::Output;
use tests::cluster::{Cluster, PATIENCE, Shape};

const USER: &str = "ann@example.org";

fn said(output: &Output) -> String {
    [&output.stdout[..], &output.stderr[..]].map(String::from_utf8_lossy).concat()
}

#[test]
fn the_last_node_goes_on_alone_and_grows_again() {
    let mut cluster = Cluster::first(Shape { relays: false });
    while cluster.size() < 3 {
        cluster.grow();
    }
    cluster.wait_whole();
    cluster.add_account(USER);
    assert_eq!(cluster.deliver(1, USER, "before").unwrap().code, 250);
    cluster.wait_whole();
    for node in [1, 2] {
        cluster.kill(node);
        fs::remove_dir_all(cluster.data(node)).unwrap();
    }
    cluster.wait_until("its status names the command", PATIENCE, || {
        said(&cluster.cli(0, &["status"])).contains("mailnode cluster recover")
    });
    let running = cluster.cli(0, &["cluster", "recover", "--yes"]);
    assert!(running.status.code() == Some(5) && said(&running).contains("systemctl stop mailnode"), "{running:?}");
    cluster.kill(0);
    let unanswered = cluster.cli(0, &["cluster", "recover"]);
    assert!(unanswered.status.code() == Some(1) && said(&unanswered).contains("nothing was changed"), "{unanswered:?}");
    let recovered = cluster.cli(0, &["cluster", "recover", "--yes"]);
    let report = said(&recovered);
    assert!(recovered.status.success() && report.contains("permanently reject these nodes: n2, n3"), "{report}");
    cluster.restart(0);
    assert_eq!(cluster.deliver(0, USER, "alone").unwrap().code, 250);
    cluster.grow();
    cluster.grow();
    cluster.wait_whole();
    assert_eq!(cluster.count(4, USER, "INBOX").unwrap(), 2);
    cluster.finish();
}
