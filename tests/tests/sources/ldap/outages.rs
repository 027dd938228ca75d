//! Logins while the source is down or hangs: the cache, the grace, and what counts as a guess.

use super::slapd::Slapd;
use super::{ANN, PASSWORD, Site, start_node};
use crate::sources::kit::Outcome::{Accepted, Temporary, Wrong};
use crate::sources::kit::{assert_password, https};
use clients::clock;
use std::sync::mpsc;
use std::thread;
use tests::cluster::{PATIENCE, wait_until};
use tests::node::Node;
use tests::scrape::Scrape;

const GUESSES: &str = r#"mailnode_logins_total{result="failed"}"#;
const IN_GRACE: &str = r#"mailnode_source_logins_total{source="ldap",result="grace"}"#;

fn metric(node: &Node, sample: &str) -> f64 {
    Scrape::fetch(node.address("metrics")).unwrap().value(sample).unwrap_or_default()
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_grace_ends_with_its_time_a_rejection_or_a_new_stamp() {
    let users = ["ann", "rejected", "stamped"];
    let mut slapd = Slapd::start(&users);
    let directory = tempfile::tempdir().unwrap();
    let offset = directory.path().join("clock");
    // A clock in 2001 counts as never set, so the node follows its jumps at once.
    let past = 1_000_000_000 - chrono::Utc::now().timestamp();
    clock::set(&offset, past).unwrap();
    let environment = clock::environment(&offset);
    let environment = environment.each_ref().map(|(name, value)| (*name, value.as_str()));
    let flags = ["--ephemeral-ports", "--bind", "127.0.0.1", "--hostname", "mail.example.org"];
    let mut node = Node::spawn_in(&directory.path().join("data"), &flags, &environment).unwrap();
    node.ready().unwrap();
    let site = Site(&node);
    let url = format!("--url ldap://{} --plaintext", slapd.plain);
    site.add_source(&format!("--outage-grace 10m --attribute password-stamp=description {url}"));
    assert_eq!(users.map(|user| site.login(user, PASSWORD)), [Accepted; 3]);

    slapd.set("rejected", "userPassword", "another");
    slapd.set("stamped", "description", "changed");
    site.sync();
    clock::set(&offset, past + 120).unwrap();
    wait_until("the cache expires", PATIENCE, || site.login("rejected", PASSWORD) == Wrong);
    slapd.stop();
    assert_eq!(site.login("rejected", PASSWORD), Wrong, "the rejection is remembered");
    clock::set(&offset, past + 240).unwrap();
    wait_until("the rejection is forgotten", PATIENCE, || site.login("rejected", PASSWORD) == Temporary);
    let guesses = metric(&node, GUESSES);
    assert_eq!(site.login("rejected", PASSWORD), Temporary);
    assert_eq!(site.login("ann", "a guess"), Temporary);
    assert_password(&node, ANN, PASSWORD, Accepted);
    assert_eq!([GUESSES, IN_GRACE].map(|sample| metric(&node, sample)), [guesses + 1.0, 6.0]);
    assert_eq!(site.login("stamped", PASSWORD), Temporary);

    clock::set(&offset, past + 700).unwrap();
    wait_until("the grace expires", PATIENCE, || site.login("ann", PASSWORD) == Temporary);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_hanging_source_leaves_room_for_local_accounts_behind_the_same_address() {
    // One address may have 64 logins under way, 48 of them at a source.
    let (clients, waiting) = (64, 48);
    let mut slapd = Slapd::start(&["ann"]);
    let (_directory, node) = start_node(&["--forwarded-from", "127.0.0.1"]);
    let site = Site(&node);
    node.add_account("local@example.org", PASSWORD);
    site.add_source(&format!("--timeout 30s {}", slapd.flags()));
    site.sync();
    slapd.hang();
    let log_in = |user: &str| {
        https(&node, "/jmap/session", &["-HX-Forwarded-For: 192.0.2.1", "-u", &format!("{user}:{PASSWORD}")])
    };
    let (sender, replies) = mpsc::channel();
    thread::scope(|scope| {
        for _ in 0..clients {
            scope.spawn(|| sender.send(log_in(ANN)).unwrap());
        }
        assert!(replies.iter().take(clients - waiting).all(|reply| reply.starts_with("503")));
        assert!(log_in("local@example.org").starts_with("200"));
        assert_eq!(site.deliver("ann"), 250);
        slapd.stop();
        assert!(replies.iter().take(waiting).all(|reply| reply.starts_with("503")));
    });
    assert_eq!(metric(&node, GUESSES), 0.0);
}
