//! What holds for all routes: errors, repetition, hang-ups, jobs, networks and throttling.

use super::{Client, Server, run};
use serde_json::{Value, json};
use std::thread;
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape, wait_until};

/// A backup job that has ended well.
pub fn finished(client: &Client, job: &Value) -> Value {
    let poll = || client.get(&format!("/backup/jobs/{}", job["id"].as_str().unwrap()));
    wait_until("the job ends", PATIENCE, || poll()["running"] == false);
    assert_eq!(poll()["error"], Value::Null);
    poll()
}

#[test]
fn bad_requests_get_problems_and_change_nothing() {
    let Server { admin, node, .. } = &Server::start();
    let (before, domain) = (admin.get("/audit"), r#"{"name":"a.example"}"#);
    let file = tempfile::NamedTempFile::new().unwrap();
    let unwritable = json!({ "target": { "url": file.path().join("backup") } }).to_string();
    let inside = json!({ "target": { "url": node.data().join("backup") } }).to_string();
    for (request, body, outcome) in [
        ("GET /nothing", "", "not-found"),
        ("GET /accounts/nobody@example.org", "", "not-found"),
        ("GET /accounts/%FF", "", "invalid-request"),
        ("GET /shards/x/repair", "", "not-found"),
        ("GET /audit?limit=0", "", "refused"),
        ("GET /audit?limt=1", "", "invalid-request"),
        ("PUT /me", "", "method-not-allowed"),
        ("POST /domains", "", "invalid-request"),
        ("POST /domains", "{", "invalid-request"),
        ("POST /domains", r#"["a.example"]"#, "invalid-request"),
        ("POST /domains", r#"{"name":"a.example","dry_run":true}"#, "invalid-request"),
        ("POST /domains?dry_run=true", domain, "invalid-request"),
        ("POST /domains", r#"{"name":"a b"}"#, "refused"),
        ("POST /domains", &" ".repeat(1024 * 1024 + 1), "too-large"),
        ("DELETE /quotas/default", r#"{"dry_run":true}"#, "invalid-request"),
        ("POST /queue-changes", r#"{"action":"remove"}"#, "refused"),
        ("POST /join-tokens", r#"{"valid_seconds":0}"#, "refused"),
        ("PUT /backup", &inside, "refused"),
        ("PUT /backup", &unwritable, "refused"),
    ] {
        assert_eq!(admin.call(request, body).outcome(), outcome, "{request} {body:.60}");
    }
    for (name, value, outcome) in
        [("Content-Type", "text/plain", "unsupported-media-type"), ("Idempotency-Key", "a b", "invalid-request")]
    {
        assert_eq!(admin.with(name, value).call("POST /domains", domain).outcome(), outcome);
    }
    assert_eq!(admin.call("PUT /me", "").header("allow"), Some("GET,HEAD"));
    assert_eq!(admin.get("/audit"), before);
    admin.call("POST /domains", format!("\u{feff}{domain}\r\n")).ok();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn changes_are_made_once_and_outlive_their_client() {
    let cluster = Cluster::start_with(2, Shape { relays: false }, &[]);
    let admin = Client::token(cluster.node(0), "test --role admin");
    let (keyed, ann) = (admin.with("Idempotency-Key", "1"), json!({ "address": "ann@example.org" }));
    assert!(keyed.call("POST /accounts", &ann).ok()["password"].is_string());
    let again = keyed.at(cluster.node(1)).call("POST /accounts", &ann);
    assert_eq!((again.status, again.header("idempotent-replayed")), (204, Some("true")));
    assert_eq!(admin.call("POST /accounts", &ann).outcome(), "exists");

    // Each member is a log entry of its own. The client hangs up when it sees the first.
    let hash = &admin.get("/export/accounts")["items"][0]["hash"];
    let members = Vec::from_iter((0..100).map(|number| format!("user{number}@example.org")));
    let accounts = Vec::from_iter(members.iter().map(|address| json!({ "address": address, "hash": hash })));
    admin.call("POST /account-batches", json!({ "accounts": accounts })).ok();
    let stream = admin.send("POST /api/v1/groups/all/members", &json!({ "members": members }).to_string());
    let added = || admin.get("/groups")["items"][0]["members"].as_array().map_or(0, Vec::len);
    wait_until("the change begins", PATIENCE, || added() > 0);
    drop(stream);
    wait_until("the change is complete", PATIENCE, || added() == members.len());

    let target = tempfile::tempdir().unwrap();
    assert!(admin.call("PUT /backup", json!({ "target": { "url": target.path() } })).ok()["new_key"].is_string());
    let job = finished(&admin.at(cluster.node(1)), &admin.call("POST /backup/now", "").ok());
    assert!(job["saved"]["until"].is_string(), "{job}");

    for (action, standing) in [("drain", "draining"), ("undrain", "active")] {
        admin.call(&format!("POST /nodes/{}/{action}", cluster.name(1)), "").ok();
        wait_until(standing, PATIENCE, || admin.get("/nodes")["items"][1]["standing"] == standing);
    }
    cluster.finish();
}

#[test]
fn administration_is_bound_to_networks_or_off() {
    let Server { admin, node, .. } = &Server::start();
    let [inside, outside] = ["10.1.2.3", "10.1.2.3, 192.0.2.1"].map(|from| admin.with("X-Forwarded-For", from));
    let set = |client: &Client, value| client.call("PATCH /settings", json!({ "values": { "admin-from": [value] } }));
    for value in ["10.0.0.0/8", "none"] {
        assert!(set(&outside, value).text.contains("lock you out"));
    }
    assert!(set(&inside, "10.0.0.0/33").text.contains("expected a network"));
    set(&inside, "10.0.0.0/8").ok();
    assert_eq!(
        [&inside, &outside, admin].map(|client| client.call("GET /me", "").outcome()),
        ["ok", "network", "network"]
    );
    for request in ["GET /admin", "GET /admin/", "GET /api/v1/openapi.json"] {
        assert_eq!([&inside, &outside].map(|client| client.at_root(request, "").status == 403), [false, true]);
    }

    run(node, "settings set admin-from none");
    assert_eq!(inside.call("GET /me", "").outcome(), "network");
    node.add_account("ann@example.org", PASSWORD);
    run(node, "account access ann@example.org");
    let openings = Client::session(node, "ann@example.org", &Value::Null).at_root("GET /account/openings", "").ok();
    assert!(openings["items"][0]["action"].as_str().unwrap().starts_with("account access ann@"), "{openings}");
    assert_eq!(Client::anonymous(node).at_root("GET /account/openings", "").status, 401);
}

#[test]
fn invalid_tokens_are_logged_and_throttled() {
    let Server { admin, node, .. } = &Server::start();
    let admin = admin.with("X-Forwarded-For", "192.0.2.1");
    let wrong = admin.with("Authorization", "Bearer mistyped-secret");
    wait_until("the client is throttled", PATIENCE, || {
        thread::scope(|scope| (0..22).for_each(|_| drop(scope.spawn(|| wrong.call("GET /me", "")))));
        let response = wrong.call("GET /me", "");
        response.outcome() == "throttled" && response.header("retry-after").is_some()
    });
    admin.get("/me");
    let is_failure = |line: &str| ["login failed", "192.0.2.1", "invalid token"].iter().all(|word| line.contains(word));
    assert!(node.log().lines().any(is_failure) && !node.log().contains("mistyped-secret"));
}
