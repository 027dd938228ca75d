//! A node delivers without asking for scripts first. A script that was stored through another node still sorts the very next message.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpStream;
use tests::cluster::{Cluster, PASSWORD, PATIENCE};
use tests::scrape::Scrape;

const USER: &str = "ann@example.org";
const SCRIPT: &str = "require \"fileinto\"; fileinto \"Archive\";";
/// Messages whose read barriers and entries are counted.
const MESSAGES: u32 = 60;

/// Sends commands of ManageSieve, which must all succeed.
fn manage(cluster: &Cluster, node: usize, commands: &[&str]) {
    let mut stream = TcpStream::connect(cluster.address(node, "managesieve")).unwrap();
    stream.set_read_timeout(Some(PATIENCE)).unwrap();
    let login = STANDARD.encode(format!("\0{USER}\0{PASSWORD}"));
    write!(stream, "AUTHENTICATE \"PLAIN\" \"{login}\"\r\n{}\r\n", commands.join("\r\n")).unwrap();
    let lines = BufReader::new(stream).lines().map(Result::unwrap);
    // The greeting and the login come first.
    let results: Vec<_> = lines.filter(|line| !line.starts_with('"')).take(2 + commands.len()).collect();
    assert!(results.len() == 2 + commands.len() && results.iter().all(|line| line.starts_with("OK")), "{results:?}");
}

fn through_each_node(cluster: &Cluster, messages: u32, lines: usize) {
    for node in (0..3).cycle().take(messages as usize) {
        let message = format!("From: <bob@example.net>\r\nSubject: news\r\n\r\n{}", "hello\r\n".repeat(lines));
        let reply = cluster.smtp(node).unwrap().deliver("bob@example.net", &[USER], message.as_bytes());
        reply.unwrap().expect(250).unwrap();
    }
}

fn inbox_and_archive(cluster: &Cluster) -> [u64; 2] {
    ["INBOX", "Archive"].map(|folder| cluster.count(0, USER, folder).unwrap())
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_new_script_sorts_the_next_message_on_every_node_and_then_costs_no_second_entry() {
    a_new_script_sorts(1);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_new_script_sorts_the_next_large_message_on_every_node() {
    a_new_script_sorts(6_000);
}

fn a_new_script_sorts(lines: usize) {
    let cluster = Cluster::start(3);
    cluster.add_account(USER);
    for node in 0..3 {
        cluster.wait_for("the account is known", PATIENCE, || cluster.imap(node, USER).ok());
    }
    let count = |node, name: &str| Scrape::fetch(cluster.address(node, "metrics")).unwrap().value(name).unwrap();
    let barriers = || (0..3).map(|node| count(node, "mailnode_read_barriers_total")).sum::<f64>();
    let mut unsorted = 0;
    // Each background job that reads every shard can spoil a round.
    let has_few_barriers = (0..10).any(|_| {
        let before = barriers();
        through_each_node(&cluster, MESSAGES, lines);
        unsorted += MESSAGES;
        barriers() - before < f64::from(MESSAGES)
    });
    assert!(has_few_barriers, "each message takes a barrier");

    let put = format!("PUTSCRIPT \"sort\" {{{}+}}\r\n{SCRIPT}", SCRIPT.len());
    manage(&cluster, 1, &[&put, "SETACTIVE \"sort\""]);
    through_each_node(&cluster, 3, lines);
    assert_eq!(inbox_and_archive(&cluster), [unsorted, 3].map(u64::from));

    let applied = || count(0, "mailnode_applied_entries_total");
    let before = applied();
    through_each_node(&cluster, MESSAGES, lines);
    assert_eq!(inbox_and_archive(&cluster), [unsorted, 3 + MESSAGES].map(u64::from));
    // Other groups add a few entries, as when leaders move.
    let entries = applied() - before;
    assert!(entries < f64::from(2 * MESSAGES), "{entries} entries");

    manage(&cluster, 2, &["SETACTIVE \"\"", "DELETESCRIPT \"sort\""]);
    through_each_node(&cluster, 6, lines);
    assert_eq!(inbox_and_archive(&cluster), [unsorted + 6, 3 + MESSAGES].map(u64::from));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_largest_script_finds_duplicates_that_reach_all_nodes_at_once() {
    let cluster = Cluster::start(3);
    cluster.add_account(USER);
    for node in 0..3 {
        cluster.wait_for("the account is known", PATIENCE, || cluster.imap(node, USER).ok());
    }
    let mut script =
        r#"require ["duplicate", "fileinto"]; if duplicate :header "subject" { fileinto "Archive"; }"#.to_owned();
    script += &"\n# a \"comment\" ".repeat(50_000);
    script += &"\n".repeat(768 * 1024 - script.len());
    let put = |name: &str| format!("PUTSCRIPT \"{name}\" {{{}+}}\r\n{script}", script.len());
    // The second activation has both scripts in one entry.
    manage(&cluster, 0, &[&put("a"), &put("b"), "SETACTIVE \"a\"", "SETACTIVE \"b\""]);
    for round in 0..5 {
        let message = &format!("Subject: {round}\r\n\r\nhello\r\n");
        let clients = [0, 1, 2].map(|node| cluster.smtp(node).unwrap());
        std::thread::scope(|scope| {
            for mut client in clients {
                scope.spawn(move || {
                    client.deliver("bob@example.net", &[USER], message.as_bytes()).unwrap().expect(250).unwrap()
                });
            }
        });
    }
    assert_eq!(inbox_and_archive(&cluster), [5, 10]);
}
