//! What goes with a removed account or domain, and what comes back.

use super::{Client, Server, run};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::json;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use tests::cluster::PASSWORD;
use tests::node::Node;

#[track_caller]
fn said(node: &Node, command: &str) -> String {
    let output = node.cli(&Vec::from_iter(command.split(' ')));
    assert!(output.status.success(), "{command}: {output:?}");
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

#[test]
fn lists_leave_with_an_account_and_return_with_its_undelete() {
    let Server { node, admin, .. } = &Server::start();
    ["lea@example.org", "max@example.org"].iter().for_each(|address| node.add_account(address, PASSWORD));
    run(node, "alias add sales@example.org lea@example.org");
    run(node, "alias add board@example.org lea@example.org max@example.org");
    let before = admin.get("/accounts/lea@example.org/inventory");
    assert!(before.to_string().contains("the list board@example.org"), "{before}");
    assert!(said(node, "account remove lea@example.org").contains("taken out of: the list board@example.org"));
    assert!(said(node, "undelete lea@example.org").contains("the alias sales@example.org"));
    assert_eq!(admin.get("/accounts/lea@example.org/inventory"), before);

    run(node, "account remove lea@example.org");
    assert!(!said(node, "account add lea@example.org").contains("named by"));
    assert!(!said(node, "account show lea@example.org").contains("board@"));
    // Nor when she is given the old mail.
    let old = admin.get("/removed-accounts")["items"][0]["id"].clone();
    run(node, &format!("undelete lea@example.org --removed {old}"));
    assert!(!admin.get("/accounts/lea@example.org/inventory")["items"].to_string().contains("board@"));
    run(node, "account remove max@example.org");
    assert!(!said(node, "account add max@example.org").contains("named by"), "he was the last member");
    // A script from the time when the member stayed.
    run(node, "alias member remove board@example.org lea@example.org");
    run(node, "alias member add board@example.org new@example.org");
    assert!(said(node, "account add new@example.org").contains("already named by the list board@example.org"));
    assert_eq!(admin.get("/aliases?q=board")["items"][0]["targets"], json!(["new@example.org"]));

    run(node, "account forward new@example.org new@example.net");
    let disabled = admin.call("POST /accounts/new@example.org/enabled", r#"{"enabled":false}"#).ok();
    assert!(disabled["warnings"].to_string().contains("new@example.net still works"), "{disabled}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn every_door_names_what_a_new_account_inherits() {
    let Server { node, admin, .. } = &Server::start();
    node.add_account("lea@example.org", PASSWORD);
    run(node, "alias add board@example.org lea@example.org");
    for user in ["one", "two", "three", "four", "five", "six"] {
        run(node, &format!("alias member add board@example.org {user}@example.org"));
    }
    let named = "is already named by the list board@example.org";
    let added = admin.call("POST /accounts", json!({ "address": "one@example.org" })).ok();
    let accounts = ["lea@example.org", "two@example.org"].map(|it| json!({ "address": it, "password": PASSWORD }));
    let batch = admin.call("POST /account-batches", json!({ "accounts": accounts })).ok();
    assert_eq!(added["warnings"], json!([format!("one@example.org {named}")]));
    assert_eq!(batch["warnings"], json!([format!("two@example.org {named}")]));
    let file = format!("address,password,aliases\nthree@example.org,{PASSWORD},four@example.org\n");
    let imported = node.cli_with_input(&["account", "import", "-"], &file);
    assert_eq!(String::from_utf8_lossy(&imported.stderr).matches(named).count(), 2, "{imported:?}");
    assert!(said(node, "alias add five@example.org lea@example.org").contains(named));
    assert!(said(node, "account rename one@example.org six@example.org").contains(named));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_script_that_redirects_to_an_address_is_named_when_it_changes_hands() {
    let Server { node, admin, .. } = &Server::start();
    ["lea@example.org", "max@example.org"].iter().for_each(|address| node.add_account(address, PASSWORD));
    let mut sieve = TcpStream::connect(node.address("managesieve")).unwrap();
    let (login, script) = (STANDARD.encode(format!("\0max@example.org\0{PASSWORD}")), "redirect \"Lea@example.org\";");
    let put = format!("PUTSCRIPT \"on\" {{{}+}}\r\n{script}", script.len());
    write!(sieve, "AUTHENTICATE \"PLAIN\" \"{login}\"\r\n{put}\r\nLOGOUT\r\n").unwrap();
    sieve.read_to_end(&mut Vec::new()).unwrap();
    for command in [
        "account show lea@example.org",
        "account remove lea@example.org",
        "account add lea@example.org",
        "account rename lea@example.org leah@example.org",
        "alias remove lea@example.org",
        "alias add lea@example.org leah@example.org",
        "alias remove lea@example.org",
    ] {
        assert!(said(node, command).contains("the script \"on\" of max@example.org"), "{command}");
    }
    let added = admin.call("POST /accounts", json!({ "address": "lea@example.org" })).ok();
    assert!(added["warnings"].to_string().contains("of max@example.org"), "{added}");
}

#[test]
fn a_cap_names_the_limit_that_is_reached() {
    let Server { node, .. } = &Server::start();
    run(node, "domain add small.example");
    node.add_account("lea@small.example", PASSWORD);
    let full = said(node, "domain cap small.example --accounts 1");
    assert!(full.contains("no room for another account: its limit of accounts is 1"), "{full}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_removed_domain_keeps_its_keys_and_loses_its_administrators() {
    let Server { node, admin, .. } = &Server::start();
    run(node, "domain add shop.example");
    node.add_account("lea@example.org", PASSWORD);
    let role = json!({ "name": "domain-admin", "domains": ["example.org", "shop.example"] });
    run(node, "account role lea@example.org domain-admin --domain example.org --domain shop.example");
    assert_eq!(admin.get("/accounts/lea@example.org")["role"], role);
    let tenant = Client::token(node, "shop --role domain-admin --domain shop.example");
    assert!(said(node, "domain show shop.example").contains("the API token shop"));
    let keys = admin.get("/domains/shop.example/dkim");
    run(node, "domain remove shop.example");
    run(node, "domain add shop.example");
    assert_eq!(admin.get("/domains/shop.example/dkim"), keys);
    assert_ne!(tenant.call("GET /domains/shop.example/dkim", "").outcome(), "ok");
    assert_eq!(admin.get("/accounts/lea@example.org")["role"]["domains"], json!(["example.org"]));
}
