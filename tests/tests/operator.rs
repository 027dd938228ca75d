//! What an operator does with one node and reads of it: lost disks, stopped processes, logs, tokens, accounts.

use clients::imap::Imap;
use clients::smtp::{Reply, Smtp};
use rustix::process::Signal;
use serde_json::Value;
use std::fs;
use std::process::Output;
use std::time::Duration;
use tests::cluster::wait_until;
use tests::node::Node;

const PASSWORD: &str = "first of all";
const PATIENCE: Duration = Duration::from_secs(90);

fn code(output: &Output) -> i32 {
    output.status.code().expect("the command was not killed")
}

fn stdout(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn stderr(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

fn deliver(node: &Node, to: &str) -> Reply {
    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
    smtp.deliver("bob@example.net", &[to], b"Subject: x\r\n\r\nx\r\n").unwrap()
}

#[test]
fn an_empty_directory_becomes_a_new_cluster_once() {
    let directory = tempfile::tempdir().unwrap();
    let (data, marker) = (directory.path().join("data"), directory.path().join("elsewhere/marker"));
    let marker = ["--cluster-marker", marker.to_str().unwrap()];
    Node::start_with(&data, &marker).unwrap().stop();
    Node::start_with(&data, &marker).unwrap().stop();
    // The mount point of a disk that is not mounted.
    fs::rename(&data, directory.path().join("disk")).unwrap();
    fs::create_dir(&data).unwrap();
    let usual = ["--ephemeral-ports", "--bind", "127.0.0.1", "--hostname", "mail.example.org"];
    let mut refused = Node::spawn(&data, &[&usual[..], &marker].concat()).unwrap();
    let (code, log) = refused.ended(PATIENCE).expect("it does not start");
    assert_eq!(code, Some(5), "{log}");
    for step in ["mount it", "mailnode node replace mail", "mailnode token create", "mailnode --new-cluster"] {
        assert!(log.contains(step), "{step} is not in: {log}");
    }
    assert_eq!(fs::read_dir(&data).unwrap().count(), 0, "nothing is written under a mount point");
    let anew = Node::start_with(&data, &[&marker[..], &["--new-cluster"]].concat()).unwrap();
    assert!(anew.admin_password().is_some(), "a new cluster has a new administrator");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_command_to_a_stopped_process_ends_and_says_how_it_goes_on() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    node.signal(Signal::STOP);
    let status = node.cli(&["status"]);
    node.signal(Signal::CONT);
    let said = stderr(&status);
    assert_eq!(code(&status), 3, "{said}");
    assert!(said.contains("no response to `status`") && said.contains(&format!("kill -CONT {}", node.pid())), "{said}");
    assert_eq!(code(&node.cli(&["status"])), 0);
}

#[test]
fn reports_of_other_hosts_are_listed() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start_with(directory.path(), &["--report-address", "ann@example.org"]).unwrap();
    node.add_account("ann@example.org", PASSWORD);
    let report = b"From: r@example.net\r\nContent-Type: application/tlsrpt+json\r\n\r\n{\"organization-name\":\"Others\",\
        \"date-range\":{\"start-datetime\":\"2026-01-01T00:00:00Z\",\"end-datetime\":\"2026-01-01T23:59:59Z\"},\"report-id\":\"1\",\
        \"policies\":[{\"policy\":{\"policy-domain\":\"example.org\"},\"summary\":{\"total-successful-session-count\":7,\
        \"total-failure-session-count\":2},\"failure-details\":[{\"sending-mta-ip\":\"192.0.2.9\",\"failed-session-count\":2}]}]}\r\n";
    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
    smtp.deliver("r@example.net", &["ann@example.org"], report).unwrap().expect(250).unwrap();
    let listed = || stdout(&node.cli(&["reports", "list", "--domain", "Example.org"]));
    wait_until("the report is listed", PATIENCE, || listed().contains("192.0.2.9"));
    let lines: Vec<Vec<String>> =
        listed().lines().map(|line| line.split_whitespace().map(str::to_owned).collect()).collect();
    assert_eq!(lines[1], ["tls", "Others", "example.org", "2026-01-01T00:00:00Z", "7", "2"]);
    assert_eq!(lines[2], ["192.0.2.9", "0", "2"]);
    let json: Value = serde_json::from_slice(&node.cli(&["reports", "list", "--json"]).stdout).unwrap();
    assert_eq!(json["reports"][0]["failed"], 2);
    assert!(!stdout(&node.cli(&["reports", "list", "--domain", "example.net"])).contains("Others"));
    let header = "From: r@example.net\r\nSubject: Report Domain: example.org\r\nContent-Type: application/gzip\r\n";
    for body in ["unused", r#"{"policies":[{"policy":{},"summary":{"total-successful-session-count":4711}}]}"#] {
        let report = format!("{header}\r\n{body}\r\n");
        smtp.deliver("r@example.net", &["ann@example.org"], report.as_bytes()).unwrap().expect(250).unwrap();
    }
    wait_until("a report without a domain is listed", PATIENCE, || listed().contains(" 4711"));
    wait_until("an unreadable report is listed", PATIENCE, || listed().contains("unreadable: message"));
    assert!(node.stop().0.success());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn starts_and_stops_log_what_matters_once() {
    let directory = tempfile::tempdir().unwrap();
    Node::start(directory.path()).unwrap().stop();
    let (status, log) = Node::start(directory.path()).unwrap().stop();
    assert!(status.success(), "{log}");
    assert!(!log.contains("ERROR"), "{log}");
    assert_eq!(log.matches("groups opened").count(), 1, "{log}");
    assert!(log.lines().count() < 12, "{log}");
}

#[test]
fn with_json_logs_both_streams_hold_json_only() {
    let directory = tempfile::tempdir().unwrap();
    let flags = ["--ephemeral-ports", "--bind", "127.0.0.1", "--log-format", "json"];
    let node = Node::spawn(directory.path(), &flags).unwrap();
    let banner = node.first_line(PATIENCE).expect("it says that it is ready");
    let ready: Value = serde_json::from_str(&banner).expect("the banner is JSON");
    assert_eq!((&ready["message"], &ready["level"]), (&Value::from("ready"), &Value::from("INFO")));
    assert!(fs::exists(ready["password_file"].as_str().expect("a file")).unwrap());
    let second = node.cli(&flags);
    assert_eq!(code(&second), 5);
    let (_, log) = node.stop();
    for line in log.lines().chain(stderr(&second).lines()) {
        let line: Value = serde_json::from_str(line).unwrap_or_else(|error| panic!("{error}: {line}"));
        assert!(line["timestamp"].is_string() && line["level"].is_string(), "{line}");
    }
    assert!(stderr(&second).contains("in use"));
}

#[test]
fn tokens_are_listed_and_revoked() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    let made: Value = serde_json::from_str(&stdout(&node.cli(&["token", "create", "--json"]))).unwrap();
    let id = made["id"].as_str().unwrap();
    let listed = || -> Value { serde_json::from_str(&stdout(&node.cli(&["token", "list", "--json"]))).unwrap() };
    assert_eq!((&listed()[0]["id"], &listed()[0]["state"]), (&made["id"], &Value::from("open")));
    assert_eq!(code(&node.cli(&["token", "revoke", id])), 0);
    assert_eq!(listed(), Value::Array(Vec::new()));
    let again = node.cli(&["token", "revoke", id]);
    assert!(code(&again) == 1 && stderr(&again).contains("mailnode token list"), "{again:?}");
    let (token, host) = (made["token"].as_str().unwrap(), node.address("cluster").to_string());
    let flags = ["--ephemeral-ports", "--bind", "127.0.0.1", "--name", "two", "--join", &host, "--token", token];
    let other = tempfile::tempdir().unwrap();
    let (code, log) = Node::spawn(other.path(), &flags).unwrap().ended(PATIENCE).expect("it is not admitted");
    assert!(code == Some(5) && log.contains("mailnode token create"), "{code:?}: {log}");
}

#[test]
fn a_disabled_account_is_one_everywhere() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(&directory.path().join("one")).unwrap();
    node.add_account("ann@example.org", PASSWORD);
    assert_eq!(code(&node.cli(&["account", "disable", "ann@example.org"])), 0);
    assert!(stdout(&node.cli(&["account", "list"])).contains("disabled"));
    let mut smtp = Smtp::connect(node.address("submission")).unwrap();
    smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
    // "\0ann@example.org\0first of all" in base64.
    let refused = smtp.command("AUTH PLAIN AGFubkBleGFtcGxlLm9yZwBmaXJzdCBvZiBhbGw=").unwrap();
    assert!(refused.code == 525 && refused.text.contains("disabled"), "{refused:?}");
    assert_eq!(deliver(&node, "ann@example.org").code, 250);
    let second = Node::start(&directory.path().join("two")).unwrap();
    for name in ["accounts.csv", "accounts.jsonl"] {
        let file = directory.path().join(name);
        assert_eq!(code(&node.cli(&["account", "export", file.to_str().unwrap()])), 0);
        let imported = second.cli(&["account", "import", file.to_str().unwrap()]);
        assert_eq!(code(&imported), 0, "{imported:?}");
        let mut imap = Imap::connect(second.address("imap")).unwrap();
        let refused = imap.command(&format!("LOGIN ann@example.org \"{PASSWORD}\"")).unwrap().status;
        assert!(refused.starts_with("NO [CONTACTADMIN]"), "{refused}");
        assert_eq!(code(&second.cli(&["account", "remove", "ann@example.org", "--wait"])), 0);
    }
    assert_eq!(code(&node.cli(&["account", "enable", "ann@example.org"])), 0);
    Imap::connect(node.address("imap")).unwrap().login("ann@example.org", PASSWORD).unwrap();
}

#[test]
fn an_account_takes_its_own_aliases_with_it_and_names_the_others() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    node.add_account("ann@example.org", PASSWORD);
    for alias in
        [&["sales@example.org", "ann@example.org"][..], &["all@example.org", "ann@example.org", "admin@example.org"]]
    {
        assert_eq!(code(&node.cli(&[&["alias", "add"], alias].concat())), 0);
    }
    assert_eq!(deliver(&node, "sales@example.org").code, 250);
    let removed = node.cli(&["account", "remove", "ann@example.org", "--wait"]);
    assert_eq!(code(&removed), 0, "{removed:?}");
    let said = stdout(&removed);
    assert!(
        said.contains("also removed aliases: sales@example.org\n")
            && said.contains("taken out of: the list all@example.org\n"),
        "{said}"
    );
    let aliases = stdout(&node.cli(&["alias", "list"]));
    assert!(!aliases.contains("sales@") && aliases.contains("all@"), "{aliases}");
}

#[test]
fn a_temporary_password_opens_a_mailbox_and_leaves_the_owners_password_alone() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    // `doveadm pw -s SSHA256 -p 'Geheim 1'`
    let accounts = "address,hash\nann@example.org,{SSHA256}hQwk7DFIy8lv2YlQyWr83kKj1Xv34G0q2u+b7N1WQaRRILt/\n";
    assert_eq!(code(&node.cli_with_input(&["account", "import", "-"], accounts)), 0);
    let unknown = node.cli(&["account", "access", "bob@example.org"]);
    assert!(code(&unknown) == 1 && stderr(&unknown).contains("mailnode account list"), "{unknown:?}");
    let made = node.cli(&["account", "access", "ann@example.org", "--valid", "2d"]);
    let temporary = stdout(&made).trim().to_owned();
    assert_eq!((code(&made), temporary.len()), (0, 23), "{made:?}");
    for password in [temporary.as_str(), "Geheim 1", temporary.as_str()] {
        let mut imap = Imap::connect(node.address("imap")).unwrap();
        imap.login("ann@example.org", password).unwrap();
    }
    let (_, log) = node.stop();
    assert!(log.contains("temporary password created by an operator") && !log.contains(&temporary), "{log}");
}

#[test]
fn a_message_is_held_redirected_released_and_its_way_is_known() {
    let directory = tempfile::tempdir().unwrap();
    // Nobody listens there.
    let node = Node::start_with(directory.path(), &["--relay", "127.0.0.1:1"]).unwrap();
    node.add_account("ann@example.org", PASSWORD);
    let done = |arguments: &[&str]| {
        let output = node.cli(arguments);
        assert!(output.status.success(), "{arguments:?}: {}", stderr(&output));
        stdout(&output)
    };
    done(&["alias", "add", "out@example.org", "eve@example.net"]);
    assert_eq!(deliver(&node, "out@example.org").code, 250);
    let tried = || {
        let list: Value = serde_json::from_str(&done(&["queue", "list", "--to", "example.net", "--json"])).unwrap();
        (list[0]["attempts"] == 1).then(|| list[0]["id"].as_str().unwrap().to_owned())
    };
    let mut id = None;
    wait_until("the first attempt has failed", PATIENCE, || {
        id = tried();
        id.is_some()
    });
    let id = id.unwrap();

    assert_eq!(done(&["queue", "hold", "--from", "example.com"]), "0 of 0 messages\n");
    done(&["queue", "hold", "--from", "bob@example.net"]);
    assert!(done(&["queue", "list", "--held"]).contains("on hold"));
    let refused = node.cli(&["queue", "retry", &id]);
    assert!(code(&refused) == 1 && stderr(&refused).contains("queue release"), "{}", stderr(&refused));
    assert_eq!(code(&node.cli(&["queue", "redirect", &id, "eve@example.net", "nobody@example.org"])), 1);
    assert_eq!(code(&node.cli(&["queue", "redirect", &id, "zoe@example.net", "ann@example.org"])), 1);
    done(&["queue", "redirect", &id, "eve@example.net", "ann@example.org"]);
    done(&["queue", "release", "--all"]);
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login("ann@example.org", PASSWORD).unwrap();
    let arrived = || imap.ok("STATUS INBOX (MESSAGES)").unwrap().text().contains("MESSAGES 1");
    wait_until("the message arrives", PATIENCE, arrived);

    let stages = ["message accepted", "queued", "delivery attempt", "changed by an operator", "in the mailbox"];
    for about in [id.as_str(), "bob@example.net"] {
        wait_until(&format!("{about} is traced"), PATIENCE, || {
            let way = done(&["trace", about]);
            stages.iter().all(|stage| way.contains(stage))
        });
    }
    assert_eq!(done(&["trace", "joebob@example.net"]), "no matching events found\n");
}
