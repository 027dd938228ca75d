//! Which system users get accounts, and whose mail they see after a change.

use super::machine::{HASH, Machine, PASSWORD};
use super::{ADD, ANN, BOB, CAT, REJECTED, UNAVAILABLE, assert_fails, run, sync};
use crate::sources::kit::{Outcome, Protocol, SASL_PROTOCOLS, assert_password, by_password};
use clients::imap::Imap;
use clients::smtp::Smtp;
use tests::cluster::{Cluster, Shape};
use tests::node::Node;

fn deliver(node: &Node, to: &str) {
    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap();
    let message = b"From: sender@example.net\r\nSubject: private\r\n\r\ntext\r\n";
    assert_eq!(smtp.deliver("sender@example.net", &[to], message).unwrap().code, 250);
}

#[track_caller]
fn messages(node: &Node, user: &str) -> u64 {
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(user, PASSWORD).unwrap();
    imap.ok("SELECT INBOX").unwrap().exists().unwrap()
}

#[test]
#[ignore = "needs pam_wrapper, nss_wrapper and curl"]
fn regular_users_log_in_with_their_system_password() {
    let machine = Machine::new();
    let node = machine.node();
    run(&node, "domain add example.com");
    run(&node, &format!("{ADD} --domain example.com"));
    assert_password(&node, ANN, PASSWORD, Outcome::Accepted);
    assert_eq!(sync(&node)["users"], 3);
    assert_eq!(sync(&node)["updated"], 0);
    assert!(run(&node, "account list --json").contains("\"Ann Müller\""));
    assert!(run(&node, "alias list").contains("ann@example.com"));
    let groups = run(&node, "group list --json");
    assert!(groups.contains("sales") && !groups.contains("sudo") && !groups.contains("\"ann\""), "{groups}");

    machine.replace(&format!("bob:{PASSWORD}:mailnode"), &format!("bob:{PASSWORD}:sshd"));
    assert_fails(&node, BOB, PASSWORD, (REJECTED, "account check", "Permission denied"));
    assert_eq!(by_password(&node, Protocol::Imap, BOB, PASSWORD), Outcome::Disabled);
    assert_password(&node, ANN, "wrong", Outcome::Wrong);
    assert!(!node.log().contains(PASSWORD));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn mail_programs_may_omit_the_domain_of_the_only_source() {
    let machine = Machine::new();
    let node = machine.node();
    assert!(node.cli_with_input(&["account", "add", BOB, "--password-stdin"], PASSWORD).status.success());
    run(&node, ADD);
    for protocol in SASL_PROTOCOLS.into_iter().chain([Protocol::Jmap]) {
        assert_eq!(by_password(&node, protocol, "ann", PASSWORD), Outcome::Accepted, "{protocol:?}");
    }
    deliver(&node, ANN);
    assert_eq!(messages(&node, "Ann"), 1);
    assert_eq!(by_password(&node, Protocol::Imap, "ann", "wrong"), Outcome::Wrong);
    assert_eq!(by_password(&node, Protocol::Imap, "bob", PASSWORD), Outcome::Accepted, "a local account");
    run(&node, "domain add example.com");
    run(&node, "auth add pam --name second --domain example.com --sync-interval 0");
    assert_eq!(by_password(&node, Protocol::Imap, "ann", PASSWORD), Outcome::Accepted, "the default domain");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_name_with_capitals_is_found_by_its_address() {
    let machine = Machine::new();
    machine.replace("ann:", "Ann:");
    let node = machine.node();
    run(&node, ADD);
    assert_eq!(messages(&node, ANN), 0);
    for command in ["test", "unlink", "link"] {
        run(&node, &format!("auth {command} {ANN}"));
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_name_with_a_domain_gets_a_plain_address() {
    for flags in ["", " --link-by-uid"] {
        let machine = Machine::new();
        for (old, new) in [("ann:", "ann@example.org:"), ("bob:", r"AD\bob:"), ("cat:", "cat@example.net:")] {
            machine.replace(old, new);
        }
        let node = machine.node();
        run(&node, &format!("{ADD}{flags}"));
        assert_eq!([messages(&node, ANN), messages(&node, BOB)], [0, 0]);
        let report = sync(&node);
        assert!(report["users"] == 2 && report["warnings"].to_string().contains("cat@example.net"), "{report}");
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_shadow_file_locks_and_expires_accounts() {
    let machine = Machine::new();
    let node = machine.node();
    run(&node, ADD);
    sync(&node);
    machine.replace("ann:$", "ann:!$");
    machine.replace(&format!("bob:{HASH}:19000:0:99999:7::"), &format!("bob:{HASH}:19000:0:99999:7::1"));
    machine.replace("cat:$6$mailnode", "cat:$6$changed");
    let report = sync(&node);
    assert!(report["disabled"] == 2 && report["updated"] == 1, "{report}");
    assert_eq!(by_password(&node, Protocol::Imap, ANN, PASSWORD), Outcome::Disabled);
    machine.replace("ann:!$", "ann:$");
    assert_eq!(sync(&node)["enabled"], 1);
    assert_eq!(messages(&node, ANN), 0);

    machine.replace(":19000:0:99999:7::", ":0:0:90:7:30:");
    assert_eq!(sync(&node)["disabled"], 0, "the passwords must be changed");
    machine.replace(":0:0:90:", ":19000:0:90:");
    assert_eq!(sync(&node)["disabled"], 2, "they expired more than 30 days ago");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_reused_uid_gets_no_mail_and_a_rename_by_the_guide_keeps_it() {
    let machine = Machine::new();
    let node = machine.node();
    run(&node, ADD);
    sync(&node);
    deliver(&node, ANN);
    deliver(&node, CAT);
    machine.replace("cat:", "dan:");
    assert_eq!(messages(&node, "dan@example.org"), 0);
    assert_eq!(sync(&node)["vanished"], 1);

    run(&node, "auth unlink ann@example.org");
    run(&node, "account rename ann@example.org berg@example.org");
    machine.replace("ann:", "berg:");
    run(&node, "auth link berg@example.org");
    assert_eq!(sync(&node)["created"], 0);
    assert_eq!(messages(&node, "berg@example.org"), 1);
    assert_eq!(by_password(&node, Protocol::Imap, CAT, PASSWORD), Outcome::Wrong);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_new_user_with_a_vanished_users_name_gets_the_mail_only_by_a_link() {
    let machine = Machine::new();
    let node = machine.node();
    run(&node, ADD);
    sync(&node);
    deliver(&node, CAT);
    run(&node, &format!("app-password add {CAT} phone"));
    let vanish_and_return_as = |line: &str| {
        machine.replace("cat:x:1002", "cat:x:2");
        assert_eq!(sync(&node)["vanished"], 1);
        machine.replace("cat:x:2", line);
        sync(&node)
    };
    assert_eq!(vanish_and_return_as("cat:x:1002")["enabled"], 1);

    let report = vanish_and_return_as("cat:x:7001");
    assert!(report["warnings"].to_string().contains("mailnode auth link cat@example.org"), "{report}");
    assert_eq!(by_password(&node, Protocol::Imap, CAT, PASSWORD), Outcome::Disabled);

    run(&node, &format!("auth link {CAT}"));
    assert_eq!(sync(&node)["vanished"], 0);
    assert_eq!(messages(&node, CAT), 1);
    assert!(!run(&node, &format!("app-password list {CAT}")).contains("phone"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn links_by_uid_follow_a_rename_and_refuse_another_uid() {
    let machine = Machine::new();
    let node = machine.node();
    run(&node, &format!("{ADD} --link-by-uid --max-uid 1001"));
    assert_eq!(sync(&node)["created"], 2);
    deliver(&node, ANN);
    machine.replace("ann:", "berg:");
    assert_eq!(sync(&node)["renamed"], 1);
    assert_eq!(messages(&node, "berg@example.org"), 1);
    machine.replace("berg:x:1000", "berg:x:1001");
    machine.replace("bob:x:1001", "bob:x:1000");
    assert_eq!(by_password(&node, Protocol::Imap, BOB, PASSWORD), Outcome::Temporary);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn only_a_new_source_changes_how_accounts_are_linked() {
    let machine = Machine::new();
    let node = machine.node();
    run(&node, ADD);
    sync(&node);
    deliver(&node, ANN);
    let refusal = node.cli(&["auth", "set", "pam", "--link-by-uid"]);
    assert!(String::from_utf8_lossy(&refusal.stderr).contains("link-by-uid cannot change"), "{refusal:?}");
    run(&node, "auth remove pam");
    run(&node, &format!("{ADD} --name system --link-by-uid --adopt"));
    assert_eq!(sync(&node)["created"], 0);
    assert_eq!(messages(&node, ANN), 1);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn three_nodes_with_different_uids_share_the_accounts() {
    let machines: Vec<_> = (0..3).map(|_| Machine::new()).collect();
    machines[1].replace("ann:x:1000", "ann:x:1001");
    machines[1].replace("bob:x:1001", "bob:x:1000");
    let mut helpers: Vec<_> = machines.iter().map(Machine::listen).collect();
    let mut cluster = Cluster::first(Shape { relays: false });
    cluster.kill(0);
    cluster.spawn(0, &["--pam-socket", &machines[0].path("socket")]);
    cluster.ready(0);
    for machine in &machines[1..] {
        let ((host, token), node) = (cluster.invitation(), cluster.add_member());
        cluster.spawn(node, &["--join", &host, "--token", &token, "--pam-socket", &machine.path("socket")]);
        cluster.ready(node);
    }
    cluster.wait_whole();
    run(cluster.node(0), ADD);
    sync(cluster.node(0));
    deliver(cluster.node(0), ANN);
    for node in (0..3).map(|node| cluster.node(node)) {
        assert_eq!(sync(node)["changes"], serde_json::json!([]));
        assert_password(node, ANN, PASSWORD, Outcome::Accepted);
        assert_eq!((messages(node, ANN), messages(node, BOB)), (1, 0));
    }

    drop(helpers.pop());
    assert_password(cluster.node(2), CAT, PASSWORD, Outcome::Temporary);
    assert_fails(cluster.node(2), CAT, PASSWORD, (UNAVAILABLE, "helper", "Connection refused"));
    deliver(cluster.node(2), CAT);
    assert_eq!(messages(cluster.node(1), CAT), 1);
    cluster.finish();
}
