//! The packaged fail2ban filter, judged by fail2ban-regex on the log of real failed logins.

use tests::node::Node;
use tests::programs::{Program, require, unpacked};

#[test]
#[ignore = "needs fail2ban and python3"]
fn fail2ban_finds_the_client_of_each_failed_login_and_no_other_address() {
    let fail2ban = unpacked("fail2ban", "usr/bin/fail2ban-regex");
    require(&["python3"]);
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start_with(&directory.path().join("data"), &["--forwarded-from", "127.0.0.1/32"]).unwrap();
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/clients/fail2ban_logins.py");
    let python = || Program::new("python3", directory.path()).args([script]);
    let ports = ["imap", "pop3", "submission", "managesieve", "https"].map(|name| node.address(name).port());
    python().args(["guess"]).args(ports.map(|port| port.to_string())).run().ok();
    let (_, log) = node.stop();
    let filter = concat!(env!("CARGO_MANIFEST_DIR"), "/../packaging/fail2ban/filter.d/mailnode.conf");
    python().args(["judge", filter]).args([fail2ban]).input(log).run().ok();
}
