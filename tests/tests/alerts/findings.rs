//! What stops mail without any outage, such as an emptied group, appears in every view.

use super::{OPERATOR, Webhook, cli, configure, wait_for_events};
use serde_json::Value;
use tests::cluster::{PATIENCE, wait_until};
use tests::name_server::NameServer;
use tests::node::Node;
use tests::programs::free_address;

/// The details of the findings of a kind.
fn found(node: &Node, kind: &str) -> String {
    let status: Value = serde_json::from_str(&cli(node, "status --json", 0)).unwrap();
    let items = status["attention"].as_array().unwrap().iter().filter(|item| item["kind"] == kind);
    items.map(|item| item["detail"].as_str().unwrap()).collect()
}

#[test]
fn settings_that_stop_all_mail_are_findings_or_warnings() {
    let (home, dns) = (tempfile::tempdir().unwrap(), NameServer::start());
    let flags = ["--dns", &dns.address.to_string(), "--relay", &free_address().to_string()];
    let node = Node::start_with(&home.path().join("data"), &flags).unwrap();
    let said = |arguments: &[&str]| {
        let output = node.cli(arguments);
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    };
    assert!(said(&["route", "add", "from:*=reject"]).contains("refuses all mail"));
    cli(&node, "quota set default 1K", 0);
    let has_both = |text: String| text.contains("from:*=reject") && text.contains("the default quota");
    wait_until("both are found", PATIENCE, || has_both(found(&node, "stopped-mail")));
    assert!(has_both(said(&["doctor"])));
    cli(&node, "route add from:example.net=accept", 0);
    cli(&node, "quota set default 1G", 0);
    wait_until("both have ended", PATIENCE, || found(&node, "stopped-mail").is_empty());

    let status: Value = serde_json::from_str(&cli(&node, "status --json", 0)).unwrap();
    let smtp = status["listeners"].as_array().unwrap().iter().find(|it| it["name"] == "smtp").unwrap();
    let port = smtp["address"].as_str().unwrap().rsplit_once(':').unwrap().1;
    assert!(said(&["route", "add", &format!("example.com=127.0.0.1:{port}")]).contains("own SMTP port"));
    let script = home.path().join("before.sieve");
    for (text, is_warned) in [("# all\ndiscard;", true), ("if size :over 9M { discard; }", false)] {
        std::fs::write(&script, text).unwrap();
        let output = said(&["sieve", "global", "set", "before", script.to_str().unwrap()]);
        assert_eq!(output.contains("discards every message"), is_warned, "{output}");
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_emptied_group_missing_records_a_refusing_list_and_no_administrator_are_findings() {
    let (home, webhook, dns) = (tempfile::tempdir().unwrap(), Webhook::start(), NameServer::start());
    dns.host("mail.example.org", [127, 0, 0, 1].into());
    dns.host("test.links.example", [127, 0, 0, 1].into());
    let flags = ["--dns", &dns.address.to_string(), "--relay", &free_address().to_string()];
    let node = Node::start_with(home.path(), &flags).unwrap();
    configure(&node, &webhook, "1s");
    cli(&node, "account add ann@example.org --password-stdin", 0);
    cli(&node, "group add sales ann@example.org", 0);
    cli(&node, "alias add sales@example.org group:sales", 0);
    assert_eq!(found(&node, "dead-alias") + &found(&node, "no-administrator"), "");

    cli(&node, "group remove sales ann@example.org", 0);
    cli(&node, "settings set uribl links.example:bit2", 0);
    wait_for_events(&webhook, &["dead-alias (sales@", "records (example.org)", "dns-list (mail)"], &["begin"]);
    assert!(found(&node, "records").contains("MX example.org is missing"));
    assert!(cli(&node, "domain list --json", 0).contains("MX example.org is missing"));
    let doctor = cli(&node, "doctor", 1);
    for part in ["no account is in the group sales", "links.example is ignored on mail: it refuses queries"] {
        assert!(doctor.contains(part), "{part}: {doctor}");
    }

    cli(&node, "group add sales ann@example.org --reuse", 0);
    wait_for_events(&webhook, &["dead-alias (sales@"], &["begin", "end"]);
    cli(&node, &format!("account disable {OPERATOR}"), 0);
    node.cli(&["account", "disable", "admin@example.org"]);
    wait_until("the last administrator is missed", PATIENCE, || !found(&node, "no-administrator").is_empty());
}
