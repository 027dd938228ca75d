//! A node from its first start to its last: what it prints, what the CLI does to it, how it stops, what survives.

use clients::imap::Imap;
use clients::smtp::Smtp;
use rustix::process::Signal;
use serde_json::Value;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::process::Output;
use tests::node::{Node, command};

const MESSAGE: &[u8] = b"From: Bob <bob@example.net>\r\nSubject: kept\r\n\r\nstill here\r\n";

fn deliver(node: &Node, to: &str) {
    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
    smtp.deliver("bob@example.net", &[to], MESSAGE).unwrap().expect(250).unwrap();
}

fn messages(node: &Node, user: &str, password: &str) -> u64 {
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(user, password).unwrap();
    imap.ok("STATUS INBOX (MESSAGES)").unwrap().number_after("MESSAGES").unwrap()
}

fn code(output: &Output) -> i32 {
    output.status.code().expect("the command was not killed")
}

fn stdout(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
fn mail_survives_a_stop_and_a_kill() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("data");
    let node = Node::start(&data).unwrap();
    let password = node.admin_password().expect("the first start names a file with the password");
    assert!(!node.banner().contains(&password) && !node.log().contains(&password), "a journal may keep both");
    for words in ["smtp", "imaps", "account add ann@example.org"] {
        assert!(node.banner().contains(words), "{words} is not in:\n{}", node.banner());
    }
    deliver(&node, "admin@example.org");
    let (status, log) = node.stop();
    assert!(status.success(), "{log}");

    let mut node = Node::start(&data).unwrap();
    assert_eq!(node.admin_password(), None, "the password is shown once");
    assert_eq!(messages(&node, "admin@example.org", &password), 1);
    deliver(&node, "Admin+folder@EXAMPLE.org");
    node.kill();

    let node = Node::start(&data).unwrap();
    assert_eq!(messages(&node, "admin@example.org", &password), 2);
    assert!(node.stop().0.success());
}

#[test]
fn the_cli_changes_the_directory_and_its_exit_codes_tell() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    node.add_account("ann@example.org", "first of all");
    assert_eq!(messages(&node, "ann@example.org", "first of all"), 0);
    assert_eq!(code(&node.cli(&["alias", "add", "abuse@example.org", "admin@example.org"])), 0);
    for (command, reason) in [
        ("account add ANN@example.org --generate", "already exists\n"),
        ("account add abuse@example.org --generate", "already exists as an alias"),
        ("account add ann@nowhere.example --generate", "mailnode domain add"),
        ("account password nobody@example.org --generate", "no such account"),
        ("account enable nobody@example.org", "no such account"),
        ("alias add ann@example.org bob@example.net", "already exists as an account"),
        ("alias remove nobody@example.org", "no such alias"),
        ("app-password remove ann@example.org 99", "no such session or app password"),
        ("catch-all nowhere.example ann@example.org", "no such domain"),
    ] {
        let refused = node.cli(&Vec::from_iter(command.split(' ')));
        assert!(code(&refused) == 1 && String::from_utf8_lossy(&refused.stderr).contains(reason), "{refused:?}");
    }
    assert_eq!(
        code(&node.cli_with_input(&["account", "password", "ann@example.org", "--password-stdin"], "second of all\n")),
        0
    );
    assert_eq!(messages(&node, "ann@example.org", "second of all"), 0);
    for (number, weak) in ["secret", "password123", "12345678"].into_iter().enumerate() {
        let address = format!("weak{number}@example.org");
        for command in ["add", "password"] {
            let done = node.cli_with_input(&["account", command, &address, "--password-stdin"], &format!("{weak}\n"));
            let text = String::from_utf8_lossy(&done.stderr);
            assert!(code(&done) == 0 && text.contains("warning: weak password") && !text.contains(weak), "{done:?}");
        }
        assert_eq!(messages(&node, &address, weak), 0);
        assert_eq!(code(&node.cli(&["account", "remove", &address])), 0);
    }

    assert_eq!(code(&node.cli(&["domain", "add", "Example.NET"])), 0);
    assert_eq!(code(&node.cli(&["alias", "add", "sales@example.net", "ann@example.org"])), 0);
    deliver(&node, "sales@example.net");
    assert_eq!(code(&node.cli(&["catch-all", "example.net", "ann@example.org"])), 0);
    deliver(&node, "anybody@example.net");
    assert_eq!(messages(&node, "ann@example.org", "second of all"), 2);
    assert_eq!(code(&node.cli(&["domain", "remove", "example.net"])), 1);

    let accounts: Value = serde_json::from_str(&stdout(&node.cli(&["account", "list", "--json"]))).unwrap();
    let addresses: Vec<_> = accounts.as_array().unwrap().iter().map(|item| item["address"].as_str().unwrap()).collect();
    assert_eq!(addresses, ["admin@example.org", "ann@example.org"]);
    let status: Value = serde_json::from_str(&stdout(&node.cli(&["status", "--json"]))).unwrap();
    assert_eq!((&status["available"], &status["domains"]), (&Value::Bool(true), &Value::from(2)));

    assert_eq!(code(&node.cli(&["account", "remove", "ann@example.org"])), 0);
    assert_eq!(code(&node.cli(&["account", "remove", "ann@example.org"])), 1);
    assert_eq!(code(&node.cli(&["queue", "show", "0"])), 1);
    assert_eq!(code(&node.cli(&["acount"])), 2);
    let (status, log) = node.stop();
    assert!(status.success());
    assert!(!log.contains("rebuilt") && !log.contains("panicked at"), "{log}");
}

#[test]
fn nobody_shares_a_data_directory_and_nobody_answers_for_a_stopped_node() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    let second = node.cli(&["--ephemeral-ports"]);
    assert_eq!(code(&second), 5);
    assert!(String::from_utf8_lossy(&second.stderr).contains("in use"));
    assert!(node.cli(&["status"]).status.success(), "the first node goes on");
    node.stop();
    let status = command().arg("status").arg("--data").arg(directory.path()).output().unwrap();
    assert_eq!(code(&status), 3);
}

#[test]
fn a_stopping_node_tells_its_sessions() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    let mut sessions =
        ["smtp", "submission", "lmtp", "imap"].map(|service| TcpStream::connect(node.address(service)).unwrap());
    for session in &mut sessions {
        assert!(session.read(&mut [0; 512]).unwrap() > 0, "a greeting");
    }
    node.signal(Signal::TERM);
    let last = sessions.map(|mut session| {
        let mut text = String::new();
        session.read_to_string(&mut text).unwrap();
        text
    });
    for text in &last[..3] {
        assert!(text.starts_with("421 "), "{text:?}");
    }
    assert!(last[3].starts_with("* BYE"), "{:?}", last[3]);
    assert!(node.wait().0.success());
}

#[test]
fn health_is_told_over_http() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    let get = |service: &str, path: &str| {
        let mut stream = TcpStream::connect(node.address(service)).unwrap();
        write!(stream, "GET {path} HTTP/1.1\r\nHost: node\r\nConnection: close\r\n\r\n").unwrap();
        let mut reply = String::new();
        stream.read_to_string(&mut reply).unwrap();
        reply
    };
    assert!(get("http", "/healthz").starts_with("HTTP/1.1 200"));
    assert!(get("http", "/readyz").starts_with("HTTP/1.1 200"));
    assert!(get("metrics", "/metrics").contains("\nmailnode_sessions{service=\"imap\"} 0\n"));
}

/// RocksDB's threads run to the end. One that read a table after its destructor ended one stop of a hundred with SIGSEGV.
#[test]
#[cfg(target_env = "gnu")]
fn a_node_ends_without_running_static_destructors() {
    let directory = tempfile::tempdir().unwrap();
    let flags = ["--ephemeral-ports", "--bind", "127.0.0.1"];
    // ld.so(8) then logs both.
    let mut node = Node::spawn_in(directory.path(), &flags, &[("LD_DEBUG", "files")]).unwrap();
    node.ready().unwrap();
    let (status, log) = node.stop();
    assert!(status.success() && log.contains("calling init"), "{log}");
    assert!(!log.contains("calling fini"), "{log}");
}
