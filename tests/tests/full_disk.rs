//! A node whose disk is full: it stays up, refuses changes with a reason, serves what it has, and goes on when there is space.

use clients::imap::Imap;
use clients::smtp::Smtp;
use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::thread;
use std::time::{Duration, Instant};
use tests::disk::Disk;
use tests::node::Node;

const DISK_MEGABYTES: u64 = 600;

/// Longer than anything here takes on a busy machine.
const PATIENCE: Duration = Duration::from_secs(120);

const USER: &str = "ann@example.org";

fn session(node: &Node) -> io::Result<Imap> {
    let mut imap = Imap::connect_patiently(node.address("imap"), PATIENCE)?;
    imap.login(USER, "secret words")?;
    Ok(imap)
}

/// The code of the reply that decided.
fn deliver(node: SocketAddr, subject: &str) -> io::Result<(u16, String)> {
    let mut smtp = Smtp::connect_patiently(node, PATIENCE)?;
    smtp.command("EHLO client.example.net")?;
    let message = format!("Subject: {subject}\r\n\r\n{}\r\n", "x".repeat(2000));
    let reply = smtp.command("MAIL FROM:<bob@example.net>")?;
    if reply.code != 250 {
        return Ok((reply.code, reply.text));
    }
    let reply = smtp.command(&format!("RCPT TO:<{USER}>"))?;
    if reply.code != 250 {
        return Ok((reply.code, reply.text));
    }
    smtp.command("DATA")?.expect(354)?;
    smtp.send(message.as_bytes())?;
    let reply = smtp.command(".")?;
    Ok((reply.code, reply.text))
}

fn until<T>(what: &str, mut look: impl FnMut() -> Option<T>) -> T {
    let since = Instant::now();
    loop {
        if let Some(found) = look() {
            return found;
        }
        assert!(since.elapsed() < PATIENCE, "not in time: {what}");
        thread::park_timeout(Duration::from_millis(50));
    }
}

fn status(node: &Node) -> String {
    String::from_utf8_lossy(&node.cli(&["status"]).stdout).into_owned()
}

fn subjects(node: &Node) -> BTreeSet<String> {
    let mut imap = session(node).unwrap();
    imap.ok("SELECT INBOX").unwrap();
    let answer = imap.ok("UID FETCH 1:* BODY.PEEK[HEADER.FIELDS (SUBJECT)]").unwrap().text();
    answer.lines().filter_map(|line| line.strip_prefix("Subject: ")).map(|line| line.trim().to_owned()).collect()
}

#[test]
#[ignore = "needs root, mkfs.ext4 and a loop device"]
fn a_node_with_a_full_disk_serves_what_it_has_and_goes_on_when_there_is_space() {
    let disk = Disk::mount(DISK_MEGABYTES);
    let mut node = Node::start(&disk.data()).unwrap();
    node.add_account(USER, "secret words");
    let mut accepted = BTreeSet::new();
    thread::scope(|scope| {
        // Mail that is on its way when the disk fills up. The senders stop when this is dropped, by a panic too.
        let sending = Arc::new(());
        let deliveries = (0..4).map(|sender| {
            let (to, sending) = (node.address("smtp"), Arc::downgrade(&sending));
            scope.spawn(move || {
                let mut accepted = Vec::new();
                for number in 0.. {
                    let subject = format!("{sender}-{number}");
                    if let Ok((250, _)) = deliver(to, &subject) {
                        accepted.push(subject);
                    }
                    if sending.strong_count() == 0 {
                        return accepted;
                    }
                }
                accepted
            })
        });
        let deliveries: Vec<_> = deliveries.collect();
        until("some mail is there", || (subjects(&node).len() > 20).then_some(()));
        until("the disk is full", || {
            disk.fill();
            status(&node).contains("all writes are rejected").then_some(())
        });
        drop(sending);
        accepted.extend(deliveries.into_iter().flat_map(|delivery| delivery.join().unwrap()));
    });

    let (code, text) = deliver(node.address("smtp"), "refused").unwrap();
    assert_eq!((code, text.contains("storage")), (452, true), "{text}");
    let there = subjects(&node);
    assert!(there.is_superset(&accepted), "missing: {:?}", accepted.difference(&there));
    let mut imap = session(&node).unwrap();
    imap.ok("SELECT INBOX").unwrap();
    for command in ["STORE 1 +FLAGS (\\Flagged)", "CREATE Work"] {
        let refused = imap.command(command).unwrap();
        assert!(refused.status.starts_with("NO [UNAVAILABLE] Server disk is full"), "{command}: {}", refused.status);
    }
    assert!(imap.ok("FETCH 1 BODY.PEEK[]").unwrap().text().contains("Subject: "));

    fs::remove_file(disk.fill()).unwrap();
    until("mail is taken again", || (deliver(node.address("smtp"), "after").ok()?.0 == 250).then_some(()));
    imap.ok("STORE 1 +FLAGS (\\Flagged)").unwrap();
    assert!(node.ended(Duration::ZERO).is_none(), "it is the same process");
    accepted.insert("after".to_owned());
    node.kill();
    let node = Node::start(&disk.data()).unwrap();
    let there = subjects(&node);
    assert!(there.is_superset(&accepted), "missing: {:?}", accepted.difference(&there));
    assert!(!there.contains("refused"));
    assert!(node.stop().0.success());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_node_that_is_killed_on_a_full_disk_starts_when_there_is_space() {
    let disk = Disk::mount(DISK_MEGABYTES);
    let mut node = Node::start(&disk.data()).unwrap();
    node.add_account(USER, "secret words");
    assert_eq!(deliver(node.address("smtp"), "before").unwrap().0, 250);
    until("the disk is full", || {
        disk.fill();
        status(&node).contains("all writes are rejected").then_some(())
    });
    node.kill();
    let filler = disk.fill();
    if let Err(error) = Node::start(&disk.data()) {
        assert!(error.to_string().contains("No space left on device"), "{error}");
    }
    fs::remove_file(filler).unwrap();
    let node = Node::start(&disk.data()).unwrap();
    assert!(subjects(&node).contains("before"));
}
