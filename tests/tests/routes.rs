//! `mailnode route`: the table is edited rule by rule, and its explanations agree with what SMTP does.

use clients::smtp::Smtp;
use serde_json::Value;
use tests::name_server::NameServer;
use tests::node::Node;
use tests::sink::Sink;

#[track_caller]
fn exits(node: &Node, code: i32, command: &str) -> String {
    let output = node.cli(&Vec::from_iter(command.split(' ')));
    let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{command}: {said}");
    said
}

/// The values of `field` in the list `list` of a command's JSON.
#[track_caller]
fn column(node: &Node, command: &str, list: &str, field: &str) -> String {
    let reply: Value = serde_json::from_str(&exits(node, 0, &format!("{command} --json"))).unwrap();
    Vec::from_iter(reply[list].as_array().unwrap().iter().map(|item| item[field].as_str().unwrap())).join(" ")
}

fn rcpt(node: &Node, from: &str, to: &str) -> u16 {
    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap();
    assert_eq!(smtp.command(&format!("MAIL FROM:<{from}>")).unwrap().code, 250);
    smtp.command(&format!("RCPT TO:<{to}>")).unwrap().code
}

#[test]
fn rules_are_added_explained_and_removed() {
    let (directory, old, dns) = (tempfile::tempdir().unwrap(), Sink::start().unwrap(), NameServer::start());
    let flags = format!(
        "--ephemeral-ports --bind 127.0.0.1 --hostname mail.example.org --relay 127.0.0.1:9 --dns {}",
        dns.address
    );
    let mut node = Node::spawn(&directory.path().join("data"), &Vec::from_iter(flags.split(' '))).unwrap();
    node.ready().unwrap();
    node.add_account("ann@example.org", "wind over water");
    let (run, old) = (|command: &str| exits(&node, 0, command), old.address);

    run("catch-all example.org ann@example.org");
    let said = run("route add example.org=127.0.0.1:9");
    assert!(said.contains("split delivery is in force") && said.contains("catch-all no longer"), "{said}");
    assert!(exits(&node, 1, &format!("route add example.org={old}")).contains("--replace"));
    run(&format!("route add example.org={old} --replace"));
    assert!(run(&format!("route add Example.ORG={old}")).contains("no changes"));
    let said = run("route add from:spam.example=reject noreply@example.org=discard archive:*=all@example.net");
    assert!(said.contains("is discarded") && said.matches("warning:").count() == 1, "{said}");
    assert_eq!(column(&node, "route list", "rules", "kind"), "split-domain reject recipient archive");
    assert!(run("route list").contains("the relay 127.0.0.1:9"));
    assert!(!run("alias add team@example.org ann@example.org bob@example.org").contains("warning"));

    for (from, to, code, steps) in [
        ("z@example.net", "team@example.org", 250, "alias split-domain mailbox next-hop"),
        ("z@example.net", "bob@example.org", 250, "split-domain callout next-hop"),
        ("z@example.net", "noreply@example.org", 250, "discard"),
        ("z@example.net", "bob@example.net", 550, "relay"),
        ("z@spam.example", "ann@example.org", 550, "mailbox"),
    ] {
        let rejected = if from.ends_with("spam.example") { "sender-rejected " } else { "" };
        let stranger = if code == 250 { "stranger-accepted" } else { "stranger-refused" };
        let explained = column(&node, &format!("route explain {to} --from {from}"), "steps", "kind");
        assert_eq!(explained, format!("{rejected}{stranger} own-client-accepted {steps} archive"));
        assert_eq!(rcpt(&node, from, to), code, "{from} to {to}");
    }
    assert!(column(&node, "route explain root", "steps", "kind").starts_with("machine-name"));

    exits(&node, 1, "route add relay:example.net=ann:hush@127.0.0.1:9");
    assert!(!run("audit --json").contains("hush") && !node.log().contains("hush"));
    exits(&node, 1, "route remove example.org relay:example.net");
    run("route remove example.org from:spam.example=reject archive:*");
    assert_eq!(column(&node, "route list", "rules", "rule"), "noreply@example.org=discard");
    assert!(run("settings history").contains("- route from:spam.example=reject"));
    assert!(column(&node, "route explain bob@example.org", "steps", "kind").ends_with("catch-all mailbox"));

    run("route add archive-from:ann@example.org=out@example.net archive-to:ann@example.org=in@example.net");
    assert_eq!(column(&node, "route list", "rules", "kind"), "recipient archive-from archive-to");
    for (message, copied, other) in
        [("far@example.net --from ann@example.org", "out@", "in@"), ("ann@example.org", "in@", "out@")]
    {
        let said = run(&format!("route explain {message}"));
        assert!(said.contains(&format!("archive {copied}")) && !said.contains(&format!("archive {other}")), "{said}");
    }
    run("route remove archive-from:ann@example.org archive-to:ann@example.org");

    let lost = "leads to no account";
    assert!(run("route add archive:ann@example.org=vault@example.org").contains(lost));
    assert!(run("route explain ann@example.org").contains(lost));
    assert!(String::from_utf8(node.cli(&["status"]).stdout).unwrap().contains(lost));
    let rule = "archive:ann@example.org=vault@example.org";
    assert!(run("alias add vault@example.org ann@example.org").contains(&format!("the route {rule}")));
    assert!(exits(&node, 1, "alias remove vault@example.org").contains(&format!("route remove {rule}")));
    let said = run("account add noreply@example.org");
    assert!(said.contains("does not arrive") && said.contains("noreply@example.org=discard"), "{said}");
    assert!(run("account rename noreply@example.org lee@example.org").contains("noreply@example.org=discard"));

    run("route add from:ann@example.org=127.0.0.1:19");
    run("alias add away@example.org far@example.net");
    let explained = column(&node, "route explain away@example.org --from ann@example.org", "steps", "kind");
    assert!(explained.ends_with("alias next-hop relay archive"), "{explained}");

    let added = "mx:*.big.test=127.0.0.1:29 tls:example.net=verified burnt@example.org=reject";
    run(&format!("route add {added}"));
    assert!(run("route list --json").contains("only as far as its next hop"));
    assert!(column(&node, "route explain far@example.net", "steps", "kind").ends_with("relay exchange tls"));
    assert_eq!(["burnt", "other"].map(|name| rcpt(&node, "z@example.net", &format!("{name}@example.org"))), [550, 250]);
    run("route remove mx:*.big.test tls:example.net burnt@example.org");

    run("domain add vault.example");
    run("alias add vault@example.org v@vault.example --replace");
    assert!(exits(&node, 1, "domain remove vault.example").contains("archive copies go to v@vault.example"));
    run(&format!("route remove {rule}"));
    run("alias remove vault@example.org");
    run("domain remove vault.example");
    assert!(run("route add archive:*=noreply@example.org").contains(lost), "it is discarded");
    assert!(run("settings set default-domain vault.example").contains("no effect"));
    assert!(run("settings set master-user lee@example.org").contains("role admin"));
}
