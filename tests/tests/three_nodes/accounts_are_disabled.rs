//! An account is disabled on one node: every node ends its sessions and refuses its logins, and goes on taking its
//! mail.

use clients::imap::Imap;
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape};

const USER: &str = "ann@example.org";

#[test]
#[ignore = "long: .ci/full processes"]
fn all_nodes_refuse_it_and_take_its_mail() {
    let mut cluster = Cluster::first(Shape { relays: false });
    while cluster.size() < 3 {
        cluster.grow();
    }
    cluster.wait_whole();
    cluster.add_account(USER);
    cluster.add_account("bob@example.org");
    let mut open: Vec<Imap> = (0..3).map(|node| cluster.imap(node, USER).unwrap()).collect();
    let mut other = cluster.imap(2, "bob@example.org").unwrap();
    assert!(cluster.cli(0, &["account", "disable", USER]).status.success());
    for (node, session) in open.iter_mut().enumerate() {
        cluster.wait_until(&format!("the session on node {node} ends"), PATIENCE, || session.command("NOOP").is_err());
    }
    assert!(other.ok("NOOP").is_ok(), "others stay");
    for node in 0..3 {
        let mut imap = Imap::connect(cluster.address(node, "imap")).unwrap();
        let refused = imap.command(&format!("LOGIN {USER} \"{PASSWORD}\"")).unwrap().status;
        assert!(refused.starts_with("NO [CONTACTADMIN]") && refused.contains("disabled"), "{refused}");
        assert_eq!(cluster.deliver(node, USER, "still taken").unwrap().code, 250);
    }
    assert!(cluster.cli(1, &["account", "enable", USER]).status.success());
    for node in 0..3 {
        cluster.wait_until("it may log in again", PATIENCE, || cluster.imap(node, USER).is_ok());
        assert_eq!(cluster.count(node, USER, "INBOX").unwrap(), 3);
    }
    cluster.finish();
}
