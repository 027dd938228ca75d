//! `account password-link`, and the requests that the link's page makes.

use clients::imap::Imap;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::thread;
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape, wait_until};
use tests::node::Node;
use tests::programs::{Program, require};

const ANN: &str = "ann@example.org";
const NEW: &str = "lanterns by the quay";
pub const OWNER: &str = "192.0.2.1";

/// The error, or else the status. `client` counts only on nodes with `--forwarded-from`.
fn post(https: SocketAddr, client: &str, path: &str, form: &Value) -> String {
    let home = tempfile::tempdir().unwrap();
    let curl = Program::new("curl", home.path()).args(["-sk", "--noproxy", "*", "-w", "\n%{http_code}", "--json"]);
    let more = [form.to_string(), format!("-HX-Forwarded-For: {client}"), format!("https://{https}{path}")];
    let output = curl.args(more).run().ok();
    let (body, status) = output.rsplit_once('\n').unwrap();
    serde_json::from_str::<Value>(body).unwrap_or_default()["error"].as_str().unwrap_or(status).to_owned()
}

pub fn check(https: SocketAddr, client: &str, token: &str) -> String {
    post(https, client, "/password-link/check", &json!({ "token": token }))
}

pub fn redeem(https: SocketAddr, token: &str, password: &str) -> String {
    post(https, OWNER, "/password-link/redeem", &json!({ "token": token, "password": password }))
}

pub fn run(node: &Node, arguments: &[&str]) -> String {
    let output = node.cli(arguments);
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

fn new_token(node: &Node) -> String {
    let url = run(node, &["account", "password-link", ANN, "--valid", "1h"]);
    url.trim().split_once(&format!(":{}/#/password/", node.address("https").port())).unwrap().1.to_owned()
}

#[test]
#[ignore = "needs curl"]
fn a_link_works_once_on_any_node_until_it_expires() {
    require(&["curl"]);
    let mut cluster = Cluster::start_with(2, Shape { relays: false }, &[]);
    cluster.add_account(ANN);
    let (token, nodes) = (&new_token(cluster.node(0)), [0, 1].map(|node| cluster.address(node, "https")));
    assert_eq!(check(nodes[1], OWNER, token), "200");
    assert_eq!(redeem(nodes[1], token, "password"), "common");
    cluster.imap(1, ANN).expect("the old password still works");

    let passwords = [NEW, "herons in the reeds"];
    let results = thread::scope(|scope| {
        let racers = [0, 1].map(|node| scope.spawn(move || redeem(nodes[node], token, passwords[node])));
        racers.map(|racer| racer.join().unwrap())
    });
    let winner = results.iter().position(|result| result == "204").unwrap();
    assert_eq!(results[1 - winner], "invalid");
    let logs_in = |password| Imap::connect(cluster.address(winner, "imap")).unwrap().login(ANN, password).is_ok();
    assert_eq!([passwords[winner], passwords[1 - winner], PASSWORD].map(logs_in), [true, false, false]);
    assert!((0..2).all(|node| !cluster.log(node).contains(token)));

    let token = new_token(cluster.node(0));
    cluster.restart_later(2);
    cluster.wait_until("the link has expired", PATIENCE, || redeem(nodes[1], &token, "short") == "invalid");
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn links_are_revoked_guesses_are_throttled_and_the_second_factor_stays() {
    require(&["curl"]);
    let data = tempfile::tempdir().unwrap();
    let node = Node::start_with(data.path(), &["--forwarded-from", "127.0.0.1/32"]).unwrap();
    let https = node.address("https");
    assert_eq!(node.cli(&["account", "password-link", ANN]).status.code(), Some(1));
    node.add_account(ANN, PASSWORD);
    for command in [&["password-link"][..], &["password-link", "--revoke"], &["password"], &["disable"]] {
        let token = new_token(&node);
        run(&node, &[&["account"], command, &[ANN]].concat());
        assert_eq!(check(https, OWNER, &token), "invalid", "{command:?}");
    }
    run(&node, &["account", "enable", ANN]);
    run(&node, &["second-factor", "on", ANN]);

    let (token, guesser) = (new_token(&node), "198.51.100.1");
    let guess = format!("aaaaaaaa{}", &token[8..]);
    assert_eq!(check(https, OWNER, &token[..40]), "invalid");
    wait_until("even the right token is refused unchecked", PATIENCE, || {
        thread::scope(|scope| {
            for _ in 0..22 {
                scope.spawn(|| assert_ne!(check(https, guesser, &guess), "200"));
            }
        });
        check(https, guesser, &token) == "unavailable"
    });
    assert_eq!(redeem(https, &token, NEW), "204");
    assert_eq!(post(https, OWNER, "/login", &json!({ "name": ANN, "password": NEW })), "code-needed");
    let (_, log) = node.stop();
    assert!(log.contains("invalid password link") && !log.contains(&token[8..40]) && !log.contains(NEW), "{log}");
}

#[test]
#[ignore = "needs curl"]
fn an_account_without_a_password_gets_one_by_a_link() {
    require(&["curl"]);
    let data = tempfile::tempdir().unwrap();
    let node = Node::start_with(data.path(), &[]).unwrap();
    node.add_account("bob@example.org", PASSWORD);
    let import = node.cli_with_input(&["account", "import", "-", "--without-passwords"], &format!("address\n{ANN}\n"));
    assert!(import.status.success(), "{import:?}");

    assert_eq!(redeem(node.address("https"), &new_token(&node), NEW), "204");
    Imap::connect(node.address("imap")).unwrap().login(ANN, NEW).unwrap();
}

#[test]
#[ignore = "needs curl"]
fn a_reset_ends_app_passwords_unless_they_are_kept() {
    require(&["curl"]);
    let data = tempfile::tempdir().unwrap();
    let node = Node::start_with(data.path(), &[]).unwrap();
    node.add_account(ANN, PASSWORD);
    let by_command = |flags: &[&str]| drop(run(&node, &[&["account", "password", ANN, "--generate"], flags].concat()));
    let by_link = |flags: &[&str]| {
        let url = run(&node, &[&["account", "password-link", ANN], flags].concat());
        assert_eq!(redeem(node.address("https"), url.trim().rsplit('/').next().unwrap(), NEW), "204");
    };

    for reset in [&by_command as &dyn Fn(&[&str]), &by_link] {
        let phone = run(&node, &["app-password", "add", ANN, "phone"]);
        let logs_in = || Imap::connect(node.address("imap")).unwrap().login(ANN, phone.trim()).is_ok();
        reset(&["--keep-credentials"]);
        assert!(logs_in());
        reset(&[]);
        assert!(!logs_in());
    }
}
