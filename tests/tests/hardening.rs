//! What strangers and neighbours of a node can reach: its terminal, its ports, its files, its user.

use clients::imap::Imap;
use clients::smtp::Smtp;
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;
use std::process::Stdio;
use std::thread;
use std::time::{Duration, Instant};
use tests::node::Node;
use tests::programs::require_root;

const MESSAGE: &[u8] = b"From: Bob <bob@example.net>\r\nSubject: out\r\n\r\nhello\r\n";
const PATIENCE: Duration = Duration::from_secs(60);

fn until<T>(what: &str, mut look: impl FnMut() -> Option<T>) -> T {
    let end = Instant::now() + PATIENCE;
    loop {
        if let Some(found) = look() {
            return found;
        }
        assert!(Instant::now() < end, "{what}");
        thread::park_timeout(Duration::from_millis(50));
    }
}

fn deliver(node: &Node, to: &str) {
    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
    smtp.deliver("bob@example.net", &[to], MESSAGE).unwrap().expect(250).unwrap();
}

fn get(address: SocketAddr, path: &str) -> String {
    let mut stream = TcpStream::connect(address).unwrap();
    write!(stream, "GET {path} HTTP/1.1\r\nHost: node\r\nConnection: close\r\n\r\n").unwrap();
    let mut reply = String::new();
    stream.read_to_string(&mut reply).unwrap();
    reply
}

/// A mail server that has an answer for every recipient which does things to terminals.
fn rude_server() -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    thread::spawn(move || {
        for stream in listener.incoming().map_while(Result::ok) {
            thread::spawn(move || {
                let mut out = stream.try_clone().unwrap();
                let _ = out.write_all(b"220 rude.test\r\n");
                for line in BufReader::new(stream).lines().map_while(Result::ok) {
                    let reply: &[u8] = match line.get(..4).unwrap_or_default() {
                        "RCPT" => b"450 x \x1b[31m\x07\xc2\x9b2J\r\n",
                        "QUIT" => b"221 bye\r\n",
                        _ => b"250 ok\r\n",
                    };
                    if out.write_all(reply).is_err() {
                        return;
                    }
                }
            });
        }
    });
    address
}

fn assert_printable(what: &str, text: &str) {
    let bad = text.chars().find(|character| character.is_control() && *character != '\n');
    assert_eq!(bad, None, "in {what}: {text:?}");
}

#[test]
fn what_a_remote_server_said_does_nothing_to_a_terminal() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start_with(directory.path(), &["--relay", &rude_server().to_string()]).unwrap();
    assert!(node.cli(&["alias", "add", "out@example.org", "eve@rude.test"]).status.success());
    deliver(&node, "out@example.org");
    let shown = until("the refusal is shown", || {
        let list = String::from_utf8(node.cli(&["queue", "list"]).stdout).unwrap();
        let id = list.lines().nth(1)?.split_whitespace().next()?.to_owned();
        let shown = String::from_utf8(node.cli(&["queue", "show", &id]).stdout).unwrap();
        let json = String::from_utf8(node.cli(&["queue", "show", &id, "--json"]).stdout).unwrap();
        shown.contains("450").then_some(shown + &json + &list)
    });
    assert_printable("queue show", &shown);
    let (_, log) = node.stop();
    assert!(log.contains("450"), "{log}");
    assert_printable("the log", &log);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn idle_connections_keep_no_check_out_and_the_metrics_port_is_on_this_machine_only() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    let (http, metrics) = (node.address("http"), node.address("metrics"));
    let _idle: Vec<_> = (0..70).map(|_| TcpStream::connect(http).unwrap()).collect();
    assert!(get(http, "/readyz").starts_with("HTTP/1.1 200"));
    assert!(metrics.ip().is_loopback());
    assert!(get(metrics, "/metrics").contains("\nmailnode_sessions{service=\"imap\"} 0\n"));
    assert!(get(metrics, "/readyz").starts_with("HTTP/1.1 200"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_node_whose_port_is_taken_does_not_join() {
    let (here, there) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let first = Node::start_with(here.path(), &["--name", "first"]).unwrap();
    first.add_account("ann@example.org", "correct horse");
    let token = String::from_utf8(first.cli(&["token", "create", "--json"]).stdout).unwrap();
    let token: serde_json::Value = serde_json::from_str(&token).unwrap();
    let file = there.path().join("token");
    fs::write(&file, token["token"].as_str().unwrap()).unwrap();
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let (address, taken) = (first.address("cluster").to_string(), taken.local_addr().unwrap().to_string());
    let flags = ["--ephemeral-ports", "--bind", "127.0.0.1", "--name", "second", "--join", &address];
    let file = file.to_str().unwrap();
    let mut second =
        Node::spawn(&there.path().join("data"), &[&flags[..], &["--token-file", file, "--metrics", &taken]].concat());
    let (code, log) = second.as_mut().unwrap().ended(PATIENCE).expect("it ends");
    assert_eq!(code, Some(5), "{log}");
    assert!(log.contains("metrics: cannot listen on"), "{log}");
    let nodes = String::from_utf8(first.cli(&["node", "list"]).stdout).unwrap();
    assert!(!nodes.contains("second"), "{nodes}");
    // The first still has its quorum.
    deliver(&first, "ann@example.org");
    // The same token, from its file, once the port is free.
    let mut second = Node::spawn(&there.path().join("data"), &[&flags[..], &["--token-file", file]].concat()).unwrap();
    second.ready().unwrap();
    let nodes = String::from_utf8(first.cli(&["node", "list"]).stdout).unwrap();
    assert!(nodes.contains("second"), "{nodes}");
}

/// Everything below that others could open.
fn open_to_others(path: &Path, found: &mut Vec<String>) {
    // The node renames and removes files meanwhile.
    let meta = match fs::symlink_metadata(path) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return,
        meta => meta.unwrap(),
    };
    if !meta.is_symlink() && meta.permissions().mode() & 0o077 != 0 {
        found.push(format!("{} {:o}", path.display(), meta.permissions().mode()));
    }
    if meta.is_dir() {
        fs::read_dir(path).into_iter().flatten().flatten().for_each(|entry| open_to_others(&entry.path(), found));
    }
}

/// The ids of every thread (`Uid:` of proc_pid_status(5)).
fn user_ids(pid: u32) -> Vec<String> {
    let tasks = fs::read_dir(format!("/proc/{pid}/task")).unwrap();
    let status = |task: fs::DirEntry| fs::read_to_string(task.path().join("status")).unwrap_or_default();
    let line = |status: String, name: &str| status.lines().find(|line| line.starts_with(name)).map(str::to_owned);
    tasks.flat_map(|task| [line(status(task.unwrap()), "Uid:")]).flatten().collect()
}

#[test]
fn files_are_for_the_nodes_user_alone() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("data");
    let node = Node::start(&data).unwrap();
    let password = node.admin_password().unwrap();
    deliver(&node, "admin@example.org");
    Imap::connect(node.address("imap")).unwrap().login("admin@example.org", &password).unwrap();
    let mut found = Vec::new();
    open_to_others(&data, &mut found);
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
#[ignore = "needs root"]
fn root_binds_and_then_is_given_up_for_good() {
    require_root();
    let directory = tempfile::tempdir().unwrap();
    fs::set_permissions(directory.path(), fs::Permissions::from_mode(0o755)).unwrap();
    let data = directory.path().join("data");
    // Numbers that belong to no user of this machine; a port that root alone may open.
    let free = (600..1_000).find_map(|port| TcpListener::bind(("127.0.0.1", port)).ok());
    let port = free.expect("a free port").local_addr().unwrap().to_string();
    let flags = ["--user", "61234:61234", "--metrics", &port];
    let node = Node::start_with(&data, &flags).unwrap();
    assert_eq!(node.address("metrics").to_string(), port);
    let ids = user_ids(node.pid());
    assert!(!ids.is_empty() && ids.iter().all(|ids| ids == "Uid:\t61234\t61234\t61234\t61234"), "{ids:?}");
    assert!(get(node.address("metrics"), "/readyz").starts_with("HTTP/1.1 200"));
    deliver(&node, "admin@example.org");
    // Root's commands reach it, and what it wrote is its own.
    assert!(node.cli(&["status"]).status.success());
    assert_eq!(fs::metadata(data.join("identity")).unwrap().uid(), 61_234);
    assert!(node.stop().0.success());
    // Another user cannot read that data, and is refused before anything starts.
    let mut other = Node::spawn(&data, &["--ephemeral-ports", "--bind", "127.0.0.1", "--user", "61235:61235"]).unwrap();
    let (code, log) = other.ended(PATIENCE).expect("it ends");
    assert_eq!(code, Some(5), "{log}");
    assert!(log.contains("chown -R 61235:61235"), "{log}");
}

#[test]
#[ignore = "needs root"]
fn a_node_that_stays_root_says_so_and_reads_attachments_as_nobody() {
    let has_user = fs::read_to_string("/etc/passwd").unwrap().lines().any(|line| line.starts_with("mailnode:"));
    require_root();
    let directory = tempfile::tempdir().unwrap();
    if has_user {
        // Root keeps a directory that it has used.
        fs::write(directory.path().join("notes"), "").unwrap();
    }
    let node = Node::start(directory.path()).unwrap();
    let status = String::from_utf8(node.cli(&["status"]).stdout).unwrap();
    assert!(status.contains("runs as root") && status.contains("useradd"), "{status}");

    let mut command = tests::node::command();
    let mut child = command.arg("extract-text").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    child.stdout.as_mut().unwrap().read_exact(&mut [0; "ready\n".len()]).unwrap();
    let rights = fs::read_to_string(format!("/proc/{}/status", child.id())).unwrap();
    child.wait().unwrap();
    for line in ["Uid:\t65534\t65534\t65534\t", "CapPrm:\t0000000000000000", "NoNewPrivs:\t1"] {
        assert!(rights.contains(line), "{rights}");
    }
}

/// Where they are always on, they double the memory of a node.
#[test]
fn a_node_takes_no_huge_pages() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    let status = std::fs::read_to_string(format!("/proc/{}/status", node.pid())).unwrap();
    assert!(status.contains("\nTHP_enabled:\t0\n"), "{status}");
}
