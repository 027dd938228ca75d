//! Slips of an administrator's hand, and the lists that show who fills the disk.

use super::Server;
use clients::imap::Imap;
use clients::smtp::Smtp;
use serde_json::Value;
use tests::cluster::{PATIENCE, wait_until};
use tests::node::{Node, binary};
use tests::programs::{Program, require};

const PASSWORD: &str = "wind over water";

/// Standard output and error of a command that succeeds, without a terminal.
#[track_caller]
fn said(node: &Node, command: &str) -> String {
    let output = node.cli(&Vec::from_iter(command.split(' ')));
    assert!(output.status.success(), "{command}: {output:?}");
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

#[test]
#[ignore = "needs script"]
fn what_destroys_asks_on_a_terminal_and_says_what_goes() {
    require(&["script"]);
    let server = Server::start();
    let node = &server.node;
    node.add_account("ann@example.org", PASSWORD);
    said(node, "domain alias example.net example.org");
    said(node, "alias add all@example.org ann@example.org bob@far.example");
    said(node, "group add staff ann@example.org");
    said(node, "app-password add ann@example.org phone");
    let typed = |command: &str, answer: &str| {
        let line = format!("'{}' --data '{}' {command}", binary().display(), node.data().display());
        Program::new("script", server.directory.path()).args(["-qec", &line, "/dev/null"]).input(answer).run()
    };
    for (command, named) in [
        ("domain remove example.net", "DKIM"),
        ("domain alias example.net --off", "example.net"),
        ("alias remove all@example.org", "bob@far.example"),
        ("group remove staff --all", "ann@example.org"),
        ("account remove ann@example.org", "all@example.org"),
        ("app-password remove ann@example.org --all", "phone"),
        ("second-factor off ann@example.org", "recovery codes"),
        ("api-token revoke test", "token test"),
        ("sieve global remove before", "no copy"),
        ("backup off", "backed up"),
    ] {
        let text = typed(command, "no\n").fails_with(1);
        assert!(text.contains(named) && text.contains("nothing was changed"), "{command}: {text}");
    }
    assert!(said(node, "domain list").contains("example.net"));
    typed("domain remove example.net", "yes\n").ok();
    assert!(!said(node, "domain list").contains("example.net"));
    assert!(said(node, "alias remove all@example.org").contains("bob@far.example"));
}

#[test]
fn a_script_needs_a_flag_for_what_cannot_be_undone() {
    let server = Server::start();
    let node = &server.node;
    node.add_account("ann@example.org", PASSWORD);
    let script = server.directory.path().join("rules.sieve");
    std::fs::write(&script, "keep;").unwrap();
    said(node, &format!("sieve global set before {}", script.display()));
    said(node, "second-factor on ann@example.org");
    said(node, "domain add example.net");
    said(node, "alias add sales@example.org a@far.example b@far.example");
    said(node, "undelete --retention 0 --yes");

    let audit = said(node, "audit");
    let refused = |command: &str, flag: &str| {
        let output = node.cli(&Vec::from_iter(command.split(' ')));
        let is_named = String::from_utf8_lossy(&output.stderr).contains(flag);
        assert!(output.status.code() == Some(1) && is_named, "{command}: {output:?}");
    };
    for command in [
        "account leave ann@example.org --cancel-meetings",
        "account remove ann@example.org",
        "cluster salvage elsewhere",
        "domain remove example.net",
        "node promote",
        "node remove mail",
        "node replace mail other",
        "second-factor off ann@example.org",
        "second-factor on ann@example.org",
        "shard repair 1 --write --skip-entry 1",
        "sieve global remove before",
        "spam forget --all",
        "spam release ann@example.org --discard",
    ] {
        refused(command, "--yes");
    }
    assert_eq!(said(node, "audit"), audit);
    said(node, "account remove ann@example.org --yes");

    refused("alias add Sales@example.org c@far.example", "alias member add; to replace them, add --replace");
    said(node, "alias add sales@example.org B@far.example a@far.example");
    assert!(said(node, "alias add sales@example.org c@far.example --replace").contains("a@far.example"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn wrong_units_and_the_loss_of_the_last_administrator_get_a_warning() {
    let server = Server::start();
    let node = &server.node;
    said(node, "domain add small.example");
    for (command, warning) in [
        ("quota set default 500", "only 500 bytes"),
        ("domain cap small.example --bytes 100", "only 100 bytes"),
        ("settings set queue-expiry 5m", "only 5 minutes"),
        ("undelete --retention 1m --yes", "a month is 30d"),
        ("api-token create short --role read-only --valid 6m", "only 6 minutes"),
    ] {
        assert!(said(node, command).contains(warning), "{command}");
    }
    assert_eq!(said(node, "quota set default 500M"), "");

    node.add_account("ann@example.org", PASSWORD);
    let is_last = |command: &str| said(node, command).contains("no administrator is left");
    assert!(!is_last("account role ann@example.org admin"));
    assert!(!is_last("account role admin@example.org --remove"));
    assert!(is_last("account disable ann@example.org"));
    assert!(!is_last("account enable ann@example.org"));
    assert!(is_last("account role ann@example.org help-desk"));
    assert!(!is_last("account role ann@example.org --remove"));
}

#[test]
fn lists_show_usage_and_last_login_and_sort_by_them() {
    let server = Server::start();
    let node = &server.node;
    let (admin, ann, bob) = ("admin@example.org", "ann@example.org", "bob@example.org");
    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap();
    for (address, lines) in [(ann, 1), (bob, 5_000)] {
        node.add_account(address, PASSWORD);
        said(node, &format!("quota set {address} 1G"));
        let message = format!("From: cy@example.net\r\nSubject: size\r\n\r\n{}", "a line\r\n".repeat(lines));
        smtp.deliver("cy@example.net", &[address], message.as_bytes()).unwrap().expect(250).unwrap();
    }
    Imap::connect(node.address("imap")).unwrap().login(ann, PASSWORD).unwrap();
    let json = |command: &str| serde_json::from_str::<Value>(&said(node, &format!("{command} --json"))).unwrap();
    let shown = || json(&format!("account show {ann}"));
    wait_until("the login is recorded", PATIENCE, || shown()["last_login"].as_str().is_some_and(|day| day.len() == 10));
    assert_eq!(shown()["used_messages"], 1);
    assert_eq!(json("account list --sort size")[0]["address"], bob);
    assert_eq!(json("account list --sort last-login")[2]["address"], ann);
    assert_eq!(json("quota list --sort fullness")[0]["of"], bob);

    let pages = |order: &str| {
        let (mut addresses, mut cursor) = (Vec::new(), Some(String::new()));
        while let Some(after) = cursor {
            let page = server.admin.get(&format!("/accounts?sort={order}&limit=1&cursor={after}"));
            assert!(page["items"][0]["used_bytes"].is_u64(), "{page}");
            addresses.push(page["items"][0]["address"].as_str().unwrap().to_owned());
            cursor = page["next"].as_str().map(|next| next.replace(' ', "%20"));
        }
        addresses
    };
    assert_eq!(pages("address"), [admin, ann, bob]);
    assert_eq!(pages("last-login"), [admin, bob, ann]);
    assert_eq!(pages("size")[0], bob);

    said(node, &format!("account remove {ann}"));
    node.add_account(ann, PASSWORD);
    assert_eq!(shown()["last_login"], Value::Null, "a namesake has not logged in");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_quota_of_zero_is_no_limit_and_a_former_address_takes_its_grants_along() {
    let server = Server::start();
    let node = &server.node;
    node.add_account("ann@example.org", PASSWORD);
    node.add_account("bob@example.org", PASSWORD);
    let admin = super::Client::token(node, "zero --role admin");
    admin.call("PUT /quotas/ann@example.org", r#"{"bytes":0}"#).ok();
    assert_eq!(admin.get("/quotas/ann@example.org")["bytes"], Value::Null);
    said(node, "account send-as add bob@example.org ann@example.org");
    said(node, "account rename ann@example.org berg@example.org");
    assert!(said(node, "alias remove ann@example.org").contains("bob@example.org may no longer send as"));
    assert!(!said(node, "account send-as list bob@example.org").contains("ann@"));
}
