//! What operators forget or mistype. Each slip is harmless, or the first message names its cause.

use super::{A, ANN, B, SMALL, WITNESS, deliver, destroy, json, letter, offer, served, start};
use std::fs;
use tests::cluster::{Cluster, PATIENCE, Shape};

fn status_text(cluster: &Cluster, node: usize) -> String {
    let output = cluster.cli(node, &["status"]);
    String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
}

#[test]
fn a_cluster_forms_and_returns_after_a_power_cut_although_no_name_resolves() {
    let mut cluster = Cluster::first(Shape { relays: false });
    cluster.kill(A);
    cluster.list_by_unresolvable_name(A);
    cluster.restart(A);
    for node in [B, WITNESS] {
        let (address, token) = cluster.invitation();
        assert_eq!(cluster.add_member(), node);
        cluster.list_by_unresolvable_name(node);
        cluster.spawn(node, &["--join", &address, "--token", &token]);
        cluster.ready(node);
    }
    cluster.wait_whole();
    cluster.add_account(ANN);
    let mut letters = deliver(&cluster, B, "before");
    // The last two have never been told each other's IP address.
    cluster.wait_until("every node has saved both addresses", PATIENCE, || {
        let nodes = json(&cluster, A, &["node", "list"]);
        nodes.as_array().unwrap().iter().all(|node| node["broken_links"].as_array().unwrap().is_empty())
    });

    (0..3).for_each(|node| cluster.kill(node));
    cluster.restart(B);
    cluster.wait_until("status names the cause", PATIENCE, || {
        status_text(&cluster, B).contains("n1 is unreachable: cannot resolve")
    });
    cluster.restart(WITNESS);

    letters.extend(deliver(&cluster, B, "after"));
    served(&cluster, WITNESS, &letters);
    assert!(status_text(&cluster, B).contains("uses the last known IP addresses"));
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_join_without_udp_ends_soon_and_status_tells_why_meanwhile() {
    let mut cluster = Cluster::first(Shape { relays: false });
    let (address, token) = cluster.invitation();
    cluster.pause(A);
    cluster.add_member();
    cluster.spawn(B, &["--join", &address, "--token", &token]);

    cluster.wait_until("status says why", PATIENCE, || status_text(&cluster, B).contains("waits to join"));
    assert!(cluster.failed_start(B).contains("pass UDP"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_drained_server_serves_while_the_other_is_dead() {
    let mut cluster = start(&[]);
    assert!(cluster.cli(A, &["node", "drain", "n2", "--wait", "--yes"]).status.success());
    assert!(status_text(&cluster, A).contains("mailnode node undrain n2"));

    cluster.kill(A);
    let letters = deliver(&cluster, B, "forgotten");
    served(&cluster, B, &letters);

    cluster.restart(A);
    cluster.wait_until("it is drained again", PATIENCE, || cluster.smtp(B).is_err());
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_reinstalled_first_server_defers_mail_and_a_new_disk_joins_under_a_new_name() {
    let mut cluster = start(&[]);
    let letters = deliver(&cluster, A, "before");

    destroy(&mut cluster, A);
    cluster.restart(A);
    cluster.wait_until("status says why", PATIENCE, || status_text(&cluster, A).contains("was reinstalled, stop it"));
    assert_eq!(offer(&cluster, A, &letter("deferred", SMALL)).unwrap(), 451);
    cluster.wait_until("its peer sees the wrong key", PATIENCE, || status_text(&cluster, B).contains("the wrong key"));

    destroy(&mut cluster, A);
    let (address, token) = cluster.invitation();
    let join = ["--join", &address, "--token", &token];
    cluster.spawn(A, &join);
    assert!(cluster.failed_start(A).contains("mailnode node replace n1 n1-2"));
    cluster.set_name(A, "n1-2");
    cluster.spawn(A, &join);
    cluster.ready(A);
    assert!(cluster.cli(B, &["node", "replace", "n1", "n1-2", "--wait", "--yes"]).status.success());
    served(&cluster, A, &letters);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_unmounted_disk_is_named_first_and_nothing_is_written_below_it() {
    let mut cluster = Cluster::first(Shape { relays: false });
    let (address, token) = cluster.invitation();
    cluster.add_member();
    let marker = cluster.data(B).with_extension("marker");
    let flags = ["--join", &address, "--token", &token, "--cluster-marker", marker.to_str().unwrap()];
    cluster.spawn(B, &flags);
    cluster.ready(B);
    cluster.wait_whole();

    destroy(&mut cluster, B);
    fs::create_dir(cluster.data(B)).unwrap();
    cluster.spawn(B, &flags);
    assert!(cluster.failed_start(B).contains("a disk may not be mounted"));
    assert_eq!(fs::read_dir(cluster.data(B)).unwrap().count(), 0);
}
