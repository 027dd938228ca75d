//! The audit log across groups, and what a domain administrator sees of a trace.

use super::{Client, Server, run};
use clients::smtp::Smtp;
use serde_json::Value;
use tests::cluster::{PASSWORD, PATIENCE, wait_until};

fn two_tenants() -> Server {
    let server = Server::start();
    for domain in ["a.example", "b.example"] {
        run(&server.node, &format!("domain add {domain}"));
        server.node.add_account(&format!("ann@{domain}"), PASSWORD);
    }
    server
}

fn actions(items: &Value) -> Vec<String> {
    items.as_array().unwrap().iter().map(|item| item["action"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn changes_of_the_directory_a_shard_and_one_node_form_one_log() {
    let Server { node, admin, directory, .. } = &two_tenants();
    run(node, "account vacation ann@a.example --text private");
    assert!(!node.cli(&["domain", "remove", "a.example"]).status.success());
    run(node, "account name ann@a.example Ann");
    run(node, &format!("export ann@a.example {}", directory.path().join("out").display()));
    let expected = [
        "import or export ann@a.example",
        "account name ann@a.example Ann",
        "account vacation ann@a.example --text",
        "account add ann@a.example",
        "domain add a.example",
    ];
    let listed: Value = serde_json::from_str(&run(node, "audit A.example --json")).unwrap();
    assert_eq!(actions(&listed), expected);
    assert!(listed.as_array().unwrap().iter().all(|item| item["interface"] == "cli" && item["unfinished"] == false));

    let mut page = admin.get("/audit?search=a.example&limit=2");
    let mut paged = actions(&page["items"]);
    while let Some(cursor) = page["next"].as_str() {
        page = admin.get(&format!("/audit?search=a.example&limit=2&cursor={cursor}"));
        paged.extend(actions(&page["items"]));
    }
    assert_eq!(paged, expected);
    let tenant = Client::token(node, "a --role domain-admin --domain a.example");
    assert_eq!(actions(&tenant.get("/audit")["items"]), expected);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_trace_hides_the_recipients_of_other_tenants() {
    let Server { node, admin, .. } = &two_tenants();
    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap();
    let message = b"From: bob@example.net\r\n\r\nx\r\n";
    smtp.deliver("bob@example.net", &["ann@a.example", "ann@b.example"], message).unwrap().expect(250).unwrap();
    let trace = |client: &Client| client.get("/trace?about=bob@example.net").to_string();
    wait_until("the message is traced", PATIENCE, || trace(admin).contains("in the mailbox of ann@b.example"));
    let seen = trace(&Client::token(node, "a --role domain-admin --domain a.example"));
    assert!(
        seen.contains("from bob@example.net") && seen.contains("ann@a.example") && !seen.contains("b.example"),
        "{seen}"
    );
}
