//! Messages are appended while their shards lose the quorum. Their retries through another node add no copy, although
//! the first node is dead and the other has restarted; sending them once more does.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clients::smtp::Smtp;
use std::{fs, io};
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape};

const USER: &str = "ann@example.org";
/// Service, parameters of RCPT, and lines of text. A report of success takes a message through the queue.
type Kind = (&'static str, &'static str, usize);
const KINDS: [Kind; 4] = [("smtp", "", 1), ("smtp", " NOTIFY=SUCCESS", 2), ("submission", "", 3), ("lmtp", "", 4)];

/// Sends all of a message but its final dot.
fn begin(cluster: &Cluster, node: usize, (service, parameters, lines): Kind) -> io::Result<Smtp> {
    let mut smtp = Smtp::connect(cluster.address(node, service))?;
    smtp.command(if service == "lmtp" { "LHLO client.example.net" } else { "EHLO client.example.net" })?;
    if service == "submission" {
        smtp.command(&format!("AUTH PLAIN {}", STANDARD.encode(format!("\0{USER}\0{PASSWORD}"))))?.expect(235)?;
    }
    smtp.command(&format!("MAIL FROM:<{USER}>"))?.expect(250)?;
    smtp.command(&format!("RCPT TO:<{USER}>{parameters}"))?.expect(250)?;
    smtp.command("DATA")?.expect(354)?;
    let text = "hello\r\n".repeat(lines);
    smtp.send(format!("From: <{USER}>\r\nMessage-ID: <{lines}@example.org>\r\n\r\n{text}").as_bytes())?;
    Ok(smtp)
}

fn wait_for_empty_queue(cluster: &Cluster, node: usize) {
    let is_empty = || cluster.cli(node, &["queue", "list", "--json"]).stdout.trim_ascii() == b"[]";
    cluster.wait_until("the queue is empty", PATIENCE, is_empty);
}

/// Sends each message until it is accepted, and returns the copies of each once the queue is empty.
fn send_all(cluster: &Cluster, node: usize) -> [usize; 4] {
    for kind in KINDS {
        let send = || begin(cluster, node, kind)?.command(".")?.expect(250);
        cluster.wait_until("the message is accepted", PATIENCE, || send().is_ok());
    }
    wait_for_empty_queue(cluster, node);
    let mut imap = cluster.imap(node, USER).unwrap();
    imap.ok("EXAMINE INBOX").unwrap();
    let ids = imap.ok("FETCH 1:* BODY[HEADER.FIELDS (Message-ID)]").unwrap().text();
    KINDS.map(|(_, _, lines)| ids.matches(&format!("<{lines}@example.org>")).count())
}

#[test]
fn a_retry_adds_no_copy_and_an_equal_message_does() {
    let mut cluster = Cluster::start_with(3, Shape { relays: false }, &[]);
    cluster.add_account(USER);
    assert_eq!(cluster.deliver(0, USER, "creates the mailbox").unwrap().code, 250);
    let first = cluster.leader_of(USER);
    let others = [(first + 1) % 3, (first + 2) % 3];
    let mut sessions = KINDS.map(|kind| begin(&cluster, first, kind).unwrap());
    others.iter().for_each(|node| cluster.pause(*node));
    cluster.wait_until("they have stopped", PATIENCE, || others.iter().all(|node| cluster.node(*node).is_paused()));
    sessions.iter_mut().for_each(|smtp| smtp.send(b".\r\n").unwrap());
    assert_eq!(sessions.map(|mut smtp| smtp.read().unwrap().code), [451; 4]);
    others.iter().for_each(|node| cluster.resume(*node));
    cluster.wait_whole();
    let records = |node| fs::read(cluster.data(node).join("cluster/abandoned")).ok();
    cluster.wait_until("all nodes know the attempts", PATIENCE, || {
        others.iter().all(|node| records(*node) == records(first))
    });
    // A killed node's claims would hold the queue up.
    wait_for_empty_queue(&cluster, first);
    (0..3).for_each(|node| cluster.kill(node));
    others.iter().for_each(|node| cluster.spawn(*node, &[]));
    others.iter().for_each(|node| cluster.ready(*node));
    assert_eq!(send_all(&cluster, others[0]), [1; 4]);
    assert_eq!(send_all(&cluster, others[1]), [2; 4]);
    cluster.finish();
}
