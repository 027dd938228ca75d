//! Names in all forms people write them: the CLI, mail that comes in and logins mean the same account.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clients::imap::Imap;
use clients::smtp::Smtp;
use tests::node::Node;

const PASSWORD: &str = "first of all";

/// Messages in a folder, seen after a login with this name.
fn messages(node: &Node, user: &str, folder: &str) -> u64 {
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    let credentials = STANDARD.encode(format!("\0{user}\0{PASSWORD}"));
    imap.ok(&format!("AUTHENTICATE PLAIN {credentials}")).unwrap();
    imap.ok(&format!("STATUS {folder} (MESSAGES)")).unwrap().number_after("MESSAGES").unwrap()
}

fn deliver(node: &Node, to: &str) {
    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
    smtp.command("MAIL FROM:<bob@example.net> SMTPUTF8").unwrap().expect(250).unwrap();
    smtp.command(&format!("RCPT TO:<{to}>")).unwrap().expect(250).unwrap();
    smtp.command("DATA").unwrap().expect(354).unwrap();
    smtp.command("Subject: s\r\n\r\ntext\r\n.").unwrap().expect(250).unwrap();
}

fn refused(node: &Node, arguments: &[&str], reason: &str) {
    let output = node.cli(arguments);
    let text = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.code() == Some(1) && text.contains(reason), "{arguments:?}: {output:?}");
}

#[test]
fn one_account_has_many_names() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    assert!(node.cli(&["domain", "add", "B\u{fc}cher.example"]).status.success());
    refused(&node, &["domain", "add", "xn--bcher-kva.example"], "exists");
    let (composed, decomposed) = ("ren\u{e9}@b\u{fc}cher.example", "Rene\u{301}@XN--BCHER-KVA.example");
    node.add_account(decomposed, PASSWORD);
    refused(&node, &["account", "add", composed, "--generate"], "exists");
    deliver(&node, composed);
    deliver(&node, decomposed);
    for name in [composed, decomposed, "\"REN\u{c9}\"@b\u{fc}cher.example"] {
        assert_eq!(messages(&node, name, "INBOX"), 2, "{name}");
    }

    node.add_account("\"odd two\"@example.org", PASSWORD);
    deliver(&node, "\"Odd two\"@example.org");
    for name in ["\"odd two\"@example.org", "odd two@example.org"] {
        assert_eq!(messages(&node, name, "INBOX"), 1, "{name}");
    }
    assert!(node.stop().0.success());
}

#[test]
fn an_alias_leads_to_the_folder_it_names() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    node.add_account("ann@example.org", PASSWORD);
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login("ann@example.org", PASSWORD).unwrap();
    imap.ok("CREATE Work").unwrap();
    assert!(node.cli(&["alias", "add", "ToWork@example.org", "Ann+Work@Example.org"]).status.success());
    assert!(node.cli(&["catch-all", "example.org", "ann+Work@example.org"]).status.success());
    deliver(&node, "towork@example.org");
    deliver(&node, "anybody@example.org");
    assert_eq!(messages(&node, "ann@example.org", "Work"), 2);
    assert!(node.stop().0.success());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn what_is_no_domain_is_refused_with_the_reason() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    let long = format!("{}.example", "d".repeat(64));
    for (name, reason) in [
        (".example.net", "empty label"),
        ("example.net.", "empty label"),
        ("example..net", "empty label"),
        ("example-.net", "hyphen"),
        ("exa mple.net", "letters, digits"),
        ("[192.0.2.1]", "IP address"),
        ("192.0.2.1", "IP address"),
        ("2001:db8::1", "IP address"),
        (long.as_str(), "63 octets"),
    ] {
        refused(&node, &["domain", "add", name], reason);
    }
    assert!(node.stop().0.success());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_account_stored_with_its_quotes_logs_in_takes_mail_and_is_administered() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    let ok = |arguments: &[&str]| assert!(node.cli(arguments).status.success(), "{arguments:?}");
    // Quoted twice, it is stored as the release of format 2 stored it.
    node.add_account(r#""\"odd two\""@example.org"#, PASSWORD);
    let quoted = "\"odd two\"@example.org";
    refused(&node, &["account", "add", quoted, "--generate"], "exists");
    ok(&["catch-all", "example.org", "admin@example.org"]);
    ok(&["alias", "add", "odd@example.org", quoted]);
    ok(&["quota", "set", quoted, "1G"]);
    for recipient in [quoted, "\"Odd two+x\"@example.org", "odd@example.org"] {
        deliver(&node, recipient);
    }
    for name in [quoted, "odd two@example.org"] {
        assert_eq!(messages(&node, name, "INBOX"), 3, "{name}");
    }
    let mut smtp = Smtp::connect(node.address("submission")).unwrap();
    smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
    let credentials = STANDARD.encode(format!("\0{quoted}\0{PASSWORD}"));
    smtp.command(&format!("AUTH PLAIN {credentials}")).unwrap().expect(235).unwrap();
    for (author, code) in [(quoted, 250), ("\"odd three\"@example.org", 550)] {
        let message = format!("From: <{author}>\r\n\r\ntext\r\n");
        smtp.deliver(quoted, &["admin@example.org"], message.as_bytes()).unwrap().expect(code).unwrap();
    }
    refused(&node, &["account", "remove", "odd two@example.org"], quoted);
    ok(&["account", "remove", quoted]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_alias_that_went_with_its_account_can_still_be_removed_once() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    let code = |arguments: &[&str]| node.cli(arguments).status.code();
    node.add_account("ann@example.org", PASSWORD);
    assert_eq!(code(&["alias", "add", "sales@example.org", "ann@example.org"]), Some(0));
    assert_eq!(code(&["account", "remove", "ann@example.org"]), Some(0));
    assert!(!String::from_utf8_lossy(&node.cli(&["alias", "list"]).stdout).contains("sales"));
    assert_eq!(code(&["alias", "remove", "Sales@example.org"]), Some(0));
    assert_eq!(code(&["alias", "remove", "sales@example.org"]), Some(1));
    assert_eq!(code(&["alias", "remove", "sails@example.org"]), Some(1));
}
