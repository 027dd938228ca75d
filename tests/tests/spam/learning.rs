//! Learning from users, folders and traps, and Junk expiry. A node learns an account's actions in order, so an action
//! that must teach nothing is followed by one that does.

use super::{ANN, BOB, GTUBE, PRIVATE, PUBLIC, SENDER, Site, message};
use clients::clock;
use clients::imap::Imap;
use clients::smtp::Smtp;
use serde_json::{Value, json};
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape, wait_until};
use tests::node::Node;
use tests::programs::{Program, require};

/// Waits for these numbers of spam and good samples.
fn expect_samples(site: &Site, origin: &str, expected: [u64; 2]) {
    wait_until(&format!("the samples by {origin} are {expected:?}"), PATIENCE, || {
        let status = site.json(&["spam", "status"]);
        let row = status["origins"].as_array().unwrap().iter().find(|row| row["origin"] == origin);
        ["spam", "ham"].map(|label| row.map_or(0, |row| row[label].as_u64().unwrap())) == expected
    });
}

fn expect_expiry(site: &Site, state: &str) {
    let line = format!("Junk expiry switched {state}");
    wait_until(&line, PATIENCE, || site.node.log().contains(&line));
}

fn append(imap: &mut Imap, folder: &str, flags: &str, from: &str) {
    imap.append(folder, flags, message(from, "Offer", "Some words.").as_bytes()).unwrap();
}

fn append_many(imap: &mut Imap, folder: &str, count: usize) {
    let messages = (0..count).map(|_| message(SENDER, "Offer", "Some words."));
    let literals: Vec<_> = messages.map(|text| format!("{{{}+}}\r\n{text}", text.len())).collect();
    imap.ok(&format!("APPEND {folder} {}", literals.join(" "))).unwrap();
}

fn run(imap: &mut Imap, commands: &[&str]) {
    for command in commands {
        imap.ok(command).unwrap();
    }
}

fn count(imap: &mut Imap, folder: &str) -> u64 {
    imap.ok(&format!("EXAMINE {folder}")).unwrap().exists().unwrap()
}

/// Restarts the node with its clock so many days ahead.
fn on_day(site: &mut Site, day: i64) {
    site.node.kill();
    // Otherwise it would doubt the new time, and expire nothing.
    let saved = site.data.path().join("cluster/clock");
    assert!(std::fs::remove_file(&saved).is_ok() || !saved.exists());
    let offset = site.data.path().join("clock");
    clock::set(&offset, day * 86_400).unwrap();
    let environment = clock::environment(&offset);
    let environment = environment.each_ref().map(|(name, value)| (*name, value.as_str()));
    let flags = format!(
        "--ephemeral-ports --bind 127.0.0.1 --hostname mail.example.org --dns {} --relay {}",
        site.dns.address, site.relay.address
    );
    site.node = Node::spawn_in(site.data.path(), &Vec::from_iter(flags.split(' ')), &environment).unwrap();
    site.node.ready().unwrap();
}

#[test]
fn imap_clients_correct_and_take_back() {
    let site = Site::start(&[]);
    let imap = &mut site.imap(ANN);
    for from in [SENDER, SENDER, SENDER, SENDER, ANN] {
        append(imap, "INBOX", "", from);
    }
    site.send(PRIVATE, SENDER, &[ANN], &message(ANN, "Forged", "Pay me."));
    assert_eq!(site.filed(ANN, "Forged").folder, "INBOX");
    for (commands, expected) in [
        (&["SELECT INBOX", "UID MOVE 1 Junk"][..], [1, 0]),
        (&["UID STORE 2 +FLAGS (Junk)", "UID COPY 2 Junk", r"UID STORE 2 FLAGS (\Deleted)", "EXPUNGE"], [2, 0]),
        (&["UID MOVE 5:6 Junk"], [3, 0]),
        (&["UID STORE 4 +FLAGS (NonJunk)", "UID STORE 3 +FLAGS ($Junk)"], [4, 0]),
        (&["UID STORE 3 FLAGS ($NotJunk)"], [3, 1]),
        (&["SELECT Junk", "UID MOVE 1 Trash", "UID MOVE 2 INBOX"], [2, 2]),
        (&["SELECT Trash", "UID MOVE 1 INBOX"], [1, 3]),
    ] {
        run(imap, commands);
        expect_samples(&site, "correction", expected);
    }
    append(imap, "Junk", r"\Draft", SENDER);
    append(imap, "Junk", "", SENDER);
    run(imap, &["SELECT INBOX", r"UID STORE 3:4 +FLAGS (\Answered)"]);
    expect_samples(&site, "answered", [0, 1]);
    expect_samples(&site, "correction", [2, 3]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_upload_to_an_ordinary_folder_only_takes_a_correction_back() {
    let site = Site::start(&[]);
    let imap = &mut site.imap(ANN);
    for (folder, flags) in [("Trash", ""), ("INBOX", "$Junk"), ("INBOX", "")] {
        let text = message(SENDER, "Offer", "Some words.");
        append(imap, "INBOX", "", SENDER);
        imap.append("Junk", "", text.as_bytes()).unwrap();
        // mbsync adds this field.
        imap.append(folder, flags, text.replace("Subject:", "X-TUID: abcdefghijkl\r\nSubject:").as_bytes()).unwrap();
    }
    append(imap, "Junk", "", SENDER);
    expect_samples(&site, "correction", [3, 1]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_waiting_correction_can_be_taken_back_through_another_node() {
    let mut cluster = Cluster::first(Shape { relays: false });
    cluster.add_account(ANN);
    cluster.grow();
    let [first, second] = &mut [0, 1].map(|node| cluster.imap(node, ANN).unwrap());
    append_many(first, "INBOX", 400);
    run(second, &["SELECT INBOX"]);
    run(first, &["SELECT INBOX", "STORE 1:* +FLAGS ($Junk)"]);
    run(second, &["STORE 391:* -FLAGS ($Junk)"]);
    cluster.wait_until("the last ten are learned as good", PATIENCE, || {
        let status: Value = serde_json::from_slice(&cluster.node(0).cli(&["spam", "status", "--json"]).stdout).unwrap();
        status["spam_samples"] == 390 && status["ham_samples"] == 10
    });
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_orderly_stop_loses_no_correction() {
    let mut site = Site::start(&[]);
    append_many(&mut site.imap(ANN), "Junk", 400);
    site.node.signal(rustix::process::Signal::TERM);
    assert_eq!(site.node.ended(PATIENCE).unwrap().0, Some(0));
    let (dns, relay) = (site.dns.address.to_string(), site.relay.address.to_string());
    site.node = Node::start_with(site.data.path(), &["--dns", &dns, "--relay", &relay]).unwrap();
    assert_eq!(site.json(&["spam", "status"])["origins"][0]["spam"], 400);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_account_that_fails_does_not_stop_the_others() {
    let site = Site::start(&[]);
    append(&mut site.imap(ANN), "INBOX", "", SENDER);
    for (failures, error, total) in [(5, "stopped before ann@", "0 ham"), (4, "skipped gone@", "1 ham")] {
        let output = site.node.cli(&[vec!["spam", "learn"], vec!["gone@example.org"; failures], vec![ANN]].concat());
        assert!(!output.status.success());
        assert!(String::from_utf8_lossy(&output.stderr).contains(error), "{output:?}");
        assert!(String::from_utf8_lossy(&output.stdout).contains(total), "{output:?}");
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn all_parts_of_a_large_copy_and_move_are_learned() {
    let site = Site::start(&[]);
    let imap = &mut site.imap(ANN);
    append_many(imap, "INBOX", 130);
    run(imap, &["SELECT INBOX", "COPY 1:* Junk"]);
    expect_samples(&site, "correction", [130, 0]);
    run(imap, &["SELECT Junk", "MOVE 1:* Archive"]);
    expect_samples(&site, "correction", [0, 130]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn jmap_clients_correct_and_a_refused_update_teaches_nothing() {
    require(&["curl"]);
    let (site, home) = (Site::start(&[]), tempfile::tempdir().unwrap());
    let imap = &mut site.imap(ANN);
    (0..2).for_each(|_| append(imap, "INBOX", "", SENDER));
    let curl = |path: &str, more: &[&str]| -> Value {
        let (url, user) = (format!("https://{}/jmap/{path}", site.node.address("https")), format!("{ANN}:{PASSWORD}"));
        let options = ["-sSk", "--noproxy", "*", "-u", &user, &url];
        serde_json::from_str(&Program::new("curl", home.path()).args(options).args(more).run().ok()).unwrap()
    };
    let using = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"];
    let account = curl("session", &[])["primaryAccounts"][using[1]].take();
    let call = |method: &str, mut arguments: Value| {
        arguments["accountId"] = account.clone();
        let request = json!({ "using": using, "methodCalls": [[method, arguments, "0"]] });
        curl("api", &["--json", &request.to_string()])["methodResponses"][0][1].take()
    };
    let [inbox, junk] = ["inbox", "junk"].map(|role| {
        call("Mailbox/query", json!({ "filter": { "role": role } }))["ids"][0].as_str().unwrap().to_owned()
    });
    let ids = call("Email/query", json!({}))["ids"].take();
    let update = |at: usize, patch: Value| call("Email/set", json!({ "update": { ids[at].as_str().unwrap(): patch } }));
    let refused = update(1, json!({ format!("mailboxIds/{inbox}"): null, "keywords/$junk": true }));
    assert!(refused["notUpdated"].is_object(), "{refused}");
    for (patch, expected) in [
        (json!({ "mailboxIds": { &junk: true } }), [1, 0]),
        (json!({ format!("mailboxIds/{junk}"): null, format!("mailboxIds/{inbox}"): true }), [0, 1]),
        (json!({ "keywords/$junk": true }), [1, 0]),
    ] {
        update(0, patch);
        expect_samples(&site, "correction", expected);
    }
    update(1, json!({ "keywords/$answered": true }));
    expect_samples(&site, "answered", [0, 1]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn folders_are_learned_once_with_counts_of_what_is_left_out() {
    let site = Site::start(&[]);
    site.send(PUBLIC, SENDER, &[ANN], &message(SENDER, "Caught", GTUBE));
    site.run(&["settings", "set", "spam-filter", "false"]);
    let imap = &mut site.imap(ANN);
    for (folder, from) in [("INBOX", SENDER), ("INBOX", SENDER), ("INBOX", ANN), ("Junk", SENDER)] {
        append(imap, folder, "", from);
    }
    run(imap, &["SELECT INBOX", "COPY 1 Junk"]);
    site.run(&["settings", "set", "spam-filter", "true"]);
    for expected in [[2, 1, 1, 1, 1], [0, 0, 4, 1, 1]] {
        let learned = site.json(&["spam", "learn", ANN, BOB]);
        let paths = ["/spam", "/ham", "/skipped/known", "/skipped/own", "/skipped/unconfirmed"];
        assert_eq!(paths.map(|path| learned.pointer(path).and_then(Value::as_u64)), expected.map(Some), "{learned}");
    }
    expect_samples(&site, "import", [2, 1]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn mail_that_the_filter_let_through_is_learned_only_once_read() {
    let site = Site::start(&[]);
    site.send(PUBLIC, SENDER, &[ANN], &message(SENDER, "Missed", "Cheap watches."));
    assert_eq!(site.json(&["spam", "learn", ANN])["skipped"]["unconfirmed"], 1);
    run(&mut site.imap(ANN), &["SELECT INBOX", "STORE 1 +FLAGS (\\Seen)"]);
    assert_eq!(site.json(&["spam", "learn", ANN])["ham"], 1);
}

#[test]
fn traps_are_learned_and_take_no_mail_from_others() {
    const TRAP: &str = "trap@example.org";
    let site = Site::start(&[]);
    site.run(&["settings", "set", "spam-trap", TRAP, ANN, "trap@elsewhere.example"]);
    site.send(PUBLIC, "", &[TRAP], &message(SENDER, "Bounce", "Not delivered."));
    site.run(&["catch-all", "example.org", BOB]);
    for (to, subject) in [(&[ANN][..], "Listed"), (&["Trap@example.org"], "Alone"), (&[TRAP, ANN], "Both")] {
        site.send(PUBLIC, SENDER, to, &message(SENDER, subject, "Some words."));
    }
    let mut lmtp = Smtp::connect(site.node.address("lmtp")).unwrap();
    lmtp.command("LHLO mx.example.org").unwrap().expect(250).unwrap();
    lmtp.deliver(SENDER, &[TRAP, ANN], message(SENDER, "Local", "Words.").as_bytes()).unwrap().expect(250).unwrap();
    lmtp.read().unwrap().expect(250).unwrap();
    lmtp.command("QUIT").unwrap().expect(221).unwrap();
    for subject in ["Listed", "Both", "Local"] {
        assert_eq!(site.filed(ANN, subject).folder, "INBOX");
    }
    let mut smtp = site.smtp("smtp", PUBLIC);
    smtp.command(&format!("MAIL FROM:<{SENDER}>")).unwrap().expect(250).unwrap();
    smtp.command("RCPT TO:<trap@elsewhere.example>").unwrap().expect(550).unwrap();
    assert_eq!(["INBOX", "Junk"].map(|folder| count(&mut site.imap(BOB), folder)), [0, 0]);
    expect_samples(&site, "trap", [3, 0]);
}

#[test]
fn folders_expire_without_the_filter_unless_their_owner_keeps_them() {
    let site = Site::start(&[]);
    site.run(&["settings", "set", "spam-filter", "false"]);
    let imap = &mut site.imap(ANN);
    for (folder, flags) in [("Archive", ""), ("Trash", r"\Flagged"), ("Trash", r"\Answered NonJunk")] {
        append(imap, folder, flags, SENDER);
    }
    let kept = site.json(&["account", "retention", ANN, "Archive", "never"]);
    assert_eq!(kept, json!([{ "folder": "Archive", "days": 0, "default_seconds": null, "seconds": null }]));
    site.run(&["settings", "set", "folder-retention", r"\Trash=1s", "Archive=1s"]);
    wait_until("Trash has only the flagged message", PATIENCE, || count(imap, "Trash") == 1);
    site.run(&["settings", "set", "folder-retention", r"\Trash=30d"]);
    site.run(&["undelete", ANN]);
    assert_eq!((count(imap, "Archive"), count(imap, "Trash")), (1, 2));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn expired_junk_can_be_undeleted() {
    let site = Site::start(&[]);
    let imap = &mut site.imap(ANN);
    append(imap, "Junk", "", SENDER);
    append(imap, "INBOX", "", SENDER);
    site.run(&["settings", "set", "junk-retention", "1s"]);
    wait_until("Junk is empty", PATIENCE, || count(imap, "Junk") == 0);
    site.run(&["settings", "set", "junk-retention", "0"]);
    site.run(&["undelete", ANN]);
    assert_eq!((count(imap, "INBOX"), count(imap, "Junk")), (1, 1));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn kept_mail_is_learned_and_junk_ages_from_its_move_and_from_the_switch() {
    let mut site = Site::start(&[]);
    expect_expiry(&site, "on");
    site.run(&["settings", "set", "spam-filter", "false"]);
    expect_expiry(&site, "off");
    let mut imap = site.imap(ANN);
    append(&mut imap, "Junk", "", SENDER);
    append(&mut imap, "INBOX", "", SENDER);
    on_day(&mut site, 100);
    site.run(&["settings", "set", "spam-filter", "true"]);
    expect_expiry(&site, "on");
    on_day(&mut site, 120);
    imap = site.imap(ANN);
    for (folder, flags) in [("INBOX", r"\Seen"), ("Archive", r"\Seen"), ("INBOX", ""), ("Trash", r"\Seen")] {
        append(&mut imap, folder, flags, SENDER);
    }
    on_day(&mut site, 124);
    expect_samples(&site, "kept", [0, 2]);
    imap = site.imap(ANN);
    run(&mut imap, &["SELECT INBOX", "UID MOVE 1 Junk"]);
    expect_samples(&site, "correction", [1, 0]);
    assert_eq!(count(&mut imap, "Junk"), 2);
    on_day(&mut site, 131);
    imap = site.imap(ANN);
    wait_until("Junk shrinks", PATIENCE, || count(&mut imap, "Junk") < 2);
    assert_eq!(imap.ok("UID SEARCH ALL").unwrap().number_after("SEARCH"), Some(2));
}
