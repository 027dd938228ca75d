//! `import postfix` on a copy of a host with system users: passwords, mail, UIDs, routes and keys, and a second run.

mod mail;
mod reruns;

use clients::imap::Imap;
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::process::{Command, Output};
use tests::node::{Node, command};

const PASSWORD: &str = "first of all";
const YESCRYPT: &str = "$y$j9T$saltsaltsaltsalt$F73YbbNPmMPmqFHGH9qYvJKKOZe/Ulh2kP18oRl3MF1";
const ANN: &str = "ann@localhost.localdomain";
const POSTCONF: &str = include_str!("../../node/migration/src/postfix/tests/system_users.postconf");
const DOVECONF: &str = include_str!("../../node/migration/src/postfix/tests/system_users.doveconf");
const MORE: &str = "inet_interfaces = all\nsmtpd_milters = inet:localhost:8891\n\
                    transport_maps = hash:/etc/postfix/transport\n\
                    smtp_sasl_auth_enable = yes\n\
                    smtp_sasl_password_maps = inline:{ [127.0.0.1]:2525=me:hidden-word }\n";

fn write(root: &Path, path: &str, text: &str) {
    let path = root.join(path);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, text).unwrap();
}

fn old_host(root: &Path) {
    write(root, "postconf", &format!("{POSTCONF}{MORE}"));
    write(root, "doveconf", DOVECONF);
    write(root, "etc/postfix/master.cf", "smtp inet n - n - - smtpd\n");
    write(root, "etc/postfix/transport", "partner.example smtp:[127.0.0.1]:2525\n");
    write(root, "etc/aliases", "root: ann\nsales: ann\nold: ann\n");
    write(root, "etc/passwd", "ann:x:1000:1000:Ann:/home/ann:/bin/sh\nbob:x:1001:1001::/home/bob:/bin/sh\n");
    write(root, "etc/shadow", &format!("ann:{YESCRYPT}:19000::::::\nbob:!{YESCRYPT}:19000::::::\n"));
    write(root, "home/ann/Maildir/cur/1.h:2,FS", "Subject: old\n\nold\n");
    write(root, "home/ann/Maildir/dovecot-uidlist", "3 V1234 N8\n7 :1.h\n");
    write(root, "etc/opendkim.conf", "Domain localhost.localdomain\nSelector old\nKeyFile /etc/dkim.key\n");
    tests::programs::require(&["openssl"]);
    let key = Command::new("openssl").args(["genrsa", "2048"]).output().unwrap();
    write(root, "etc/dkim.key", &String::from_utf8(key.stdout).unwrap());
}

#[track_caller]
fn said(output: Output) -> String {
    let [text, errors] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    assert!(output.status.success() && !format!("{text}{errors}").contains("hidden-word"), "{text}{errors}");
    text
}

/// The texts of the report's lines with this status.
fn with_status(report: &str, status: &str) -> Vec<String> {
    let report: Value = serde_json::from_str(report).unwrap();
    let lines = report["lines"].as_array().unwrap().iter().filter(|line| line["status"] == status);
    lines.map(|line| line["text"].as_str().unwrap().to_owned()).collect()
}

#[test]
#[ignore = "needs openssl"]
fn a_host_moves_and_a_second_run_follows_its_changes() {
    let directory = tempfile::tempdir().unwrap();
    let (root, data) = (directory.path().join("old"), directory.path().join("data"));
    old_host(&root);
    let top = root.to_str().unwrap();
    let (postconf, doveconf) = (format!("{top}/postconf"), format!("{top}/doveconf"));
    let import = [
        "import",
        "postfix",
        "--json",
        "--root",
        top,
        "--postconf",
        postconf.as_str(),
        "--doveconf",
        doveconf.as_str(),
    ];
    let preview = said(command().args(import).args(["--dry-run", "--data"]).arg(&data).output().unwrap());

    let node = Node::start_with(&data, &["--dns", "127.0.0.1:9", "--relay", "127.0.0.1:9"]).unwrap();
    let cli = |words: &str| said(node.cli(&Vec::from_iter(words.split(' '))));
    let dry = said(node.cli(&[&import[..], &["--dry-run"]].concat()));
    assert_eq!(with_status(&dry, "carried"), with_status(&preview, "carried"));
    assert!(!cli("account list").contains(ANN));

    // A filter that ends forbids the switch until it is accepted.
    write(&root, "postconf", &format!("{POSTCONF}{MORE}content_filter = scan:[127.0.0.1]:10024\n"));
    let refused = node.cli(&[&import[..], &["--dry-run"]].concat());
    let report = String::from_utf8(refused.stdout).unwrap();
    assert!(refused.status.code() == Some(1) && report.contains(r#""verdict": "unsafe""#), "{report}");
    said(node.cli(&[&import[..], &["--dry-run", "--accept", "content_filter"]].concat()));
    write(&root, "postconf", &format!("{POSTCONF}{MORE}"));

    assert_eq!(with_status(&said(node.cli(&import)), "carried").len(), with_status(&dry, "carried").len());

    assert!(Imap::connect(node.address("imap")).unwrap().login("bob@localhost.localdomain", PASSWORD).is_err());
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(ANN, PASSWORD).unwrap();
    assert_eq!(imap.ok("SELECT INBOX").unwrap().number_after("UIDVALIDITY"), Some(1234));
    let fetched = imap.ok("UID FETCH 7 FLAGS").unwrap().text();
    assert!(fetched.contains("\\Flagged") && fetched.contains("\\Seen"), "{fetched}");
    let keys: Value = serde_json::from_str(&cli("domain dkim list localhost.localdomain --json")).unwrap();
    assert!(keys.as_array().unwrap().iter().any(|key| key["selector"] == "old" && key["state"] == "signing"), "{keys}");
    assert_eq!(with_status(&said(node.cli(&import)), "carried"), Vec::<String>::new());

    cli("alias add sales@localhost.localdomain bob@localhost.localdomain --replace");
    cli("alias remove old@localhost.localdomain");
    cli("settings unset trusted-network");
    write(&root, "etc/aliases", "root: ann\nsales: ann\nold: ann\nnew: ann\n");
    write(&root, "home/ann/Maildir/new/2.h", "Subject: new\n\nnew\n");
    let report = said(node.cli(&import));
    let mail = format!("mail of {ANN}: 1 copied, 1 already present, 0 problems");
    assert_eq!(with_status(&report, "carried"), [format!("alias new@localhost.localdomain to {ANN}"), mail]);
    assert_eq!(with_status(&report, "kept").len(), 6, "{report}");
    assert!(!cli("alias list").contains("old@"));

    let check = node.cli(&[&import[..], &["--check"]].concat());
    let report = String::from_utf8(check.stdout).unwrap();
    assert!(check.status.code() == Some(1) && report.contains(r#""verdict": "unsafe""#), "{report}");
    let errors = with_status(&report, "error");
    let differs = |how: &str| errors.iter().any(|text| text.contains(how));
    assert!(
        errors.len() == 2 && differs("reaches nobody here") && differs("no longer reaches the mailbox ann@"),
        "{report}"
    );

    write(&root, "home/ann/.forward", "bob\n");
    said(node.cli(&import));
    fs::remove_file(root.join("home/ann/.forward")).unwrap();
    write(&root, "etc/aliases", "root: ann\nsales: root\nold: ann\nnew: bob\n");
    let other = YESCRYPT.replace("F73Y", "F74Y");
    write(&root, "etc/shadow", &format!("ann:!{YESCRYPT}:19000::::::\nbob:{other}:19000::::::\n"));
    let changes = [
        format!("removal of forward {ANN}, as on the old host"),
        format!("account {ANN}, disabled (locked on the old host)"),
        "alias new@localhost.localdomain to bob@localhost.localdomain".to_owned(),
    ];
    let check = String::from_utf8(node.cli(&[&import[..], &["--check"]].concat()).stdout).unwrap();
    assert_eq!(with_status(&check, "unsafe"), [format!("{ANN} is locked on the old host, but enabled here")]);
    let dry = said(node.cli(&[&import[..], &["--dry-run", "--no-mail"]].concat()));
    assert_eq!(with_status(&dry, "carried"), changes);
    let report = said(node.cli(&[&import[..], &["--no-mail"]].concat()));
    assert_eq!(with_status(&report, "carried"), changes);
    assert!(with_status(&report, "not-carried").iter().any(|text| text.contains("password has changed")), "{report}");
    assert!(with_status(&report, "kept").iter().any(|text| text.contains("unlocked on the old host")), "{report}");
    assert!(Imap::connect(node.address("imap")).unwrap().login(ANN, PASSWORD).is_err());
    let shown: Value = serde_json::from_str(&cli(&format!("account show {ANN} --json"))).unwrap();
    assert!(shown["forward"].is_null(), "{shown}");

    write(&root, "users", "cy:{PLAIN}first of all::::::userdb_quota_rule=*:bytes=5M\n");
    said(node.cli(&["account", "import", &format!("{top}/users")]));
    assert!(cli("quota show cy@localhost.localdomain").contains("5242880"));
    assert!(said(node.cli(&["import", "maildir", "cy", &format!("{top}/home/ann/Maildir")])).contains("2 copied"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn mail_reaches_only_its_owner_after_a_clash_a_rename_and_the_loss_of_the_record() {
    let directory = tempfile::tempdir().unwrap();
    let (root, data) = (directory.path().join("old"), directory.path().join("data"));
    old_host(&root);
    let node = Node::start_with(&data, &["--dns", "127.0.0.1:9", "--relay", "127.0.0.1:9"]).unwrap();
    let run = |words: &str| node.cli(&Vec::from_iter(words.split(' ')));
    let cli = |words: &str| said(run(words));
    let top = root.to_str().unwrap();
    let import = format!("import postfix --json --root {top} --postconf {top}/postconf --doveconf {top}/doveconf");
    let failing = || {
        let output = run(&import);
        assert_eq!(output.status.code(), Some(1), "{output:?}");
        String::from_utf8(output.stdout).unwrap()
    };
    let copied = |report: &str| with_status(report, "carried").iter().filter(|it| it.contains(": 1 copied")).count();

    let accounts: Value = serde_json::from_str(&cli("account list --json")).unwrap();
    cli("domain add localhost.localdomain");
    cli(&format!("account rename {} {ANN}", accounts[0]["address"].as_str().unwrap()));
    write(&root, "etc/aliases", "sales: ann, bob\nold: ann\n");
    let report = failing();
    assert!(copied(&report) == 0 && with_status(&report, "error")[0].contains("--merge"), "{report}");
    assert!(!cli("alias list").contains("sales@"));
    assert_eq!(copied(&cli(&format!("{import} --merge {ANN}"))), 1);

    cli(&format!("account rename {ANN} anna@localhost.localdomain"));
    write(&root, "home/ann/Maildir/new/2.h", "Subject: new\n\nnew\n");
    write(&root, "etc/aliases", "sales: ann\nold: ann\n");
    let report = cli(&import);
    assert!(copied(&report) == 1 && with_status(&report, "kept").iter().all(|it| !it.contains("alias")), "{report}");
    assert!(!cli("alias list").contains("bob@"));

    cli("alias remove old@localhost.localdomain");
    fs::remove_file(data.join("postfix-import.json")).unwrap();
    write(&root, "home/bob/Maildir/cur/3.h:2,S", "Subject: bob\n\nnew\n");
    write(&root, "etc/aliases", "sales: ann\nold: bob\n");
    assert_eq!(copied(&failing()), 0);
    assert!(with_status(&failing(), "error").iter().any(|it| it.starts_with(&format!("mail of {ANN}: not copied"))));
    assert!(!cli("alias list").contains("old@"));
    assert_eq!(copied(&String::from_utf8(run(&format!("{import} --merge-all")).stdout).unwrap()), 1);
    assert!(cli("alias list").contains("old@"));

    write(&root, "etc/passwd", "bob:x:1002:1002::/home/bob:/bin/sh\n");
    assert!(with_status(&failing(), "error").iter().any(|it| it.contains("another uid")));
}
