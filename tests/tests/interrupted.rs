//! A client or its node goes away in the middle of a large COPY, and the client goes on from what it finds (I22).

use clients::imap::Imap;
use std::time::Duration;
use tests::cluster::wait_until;
use tests::node::Node;

const USER: &str = "ann@example.org";
const PASSWORD: &str = "wind over water";
/// Their COPY lasts until the node has noticed a client that is gone.
const MESSAGES: u64 = 20_000;
/// More than a leader takes to find an abandoned COPY.
const PATIENCE: Duration = Duration::from_secs(300);

fn select_inbox(node: &Node) -> Imap {
    let mut imap = Imap::connect_patiently(node.address("imap"), PATIENCE).unwrap();
    imap.login(USER, PASSWORD).unwrap();
    imap.ok("SELECT INBOX").unwrap();
    imap
}

fn copies(imap: &mut Imap) -> u64 {
    imap.ok("STATUS Archive (MESSAGES)").unwrap().number_after("MESSAGES").unwrap()
}

/// Returns the session whose COPY has made its first copies.
fn begin_copy(node: &Node) -> Imap {
    node.add_account(USER, PASSWORD);
    let (mut copying, mut watching) = (select_inbox(node), select_inbox(node));
    for thousand in 0..MESSAGES / 1_000 {
        let messages = (0..1_000).map(|number| format!("Subject: {thousand} {number}\r\n\r\nbody\r\n"));
        let literals = String::from_iter(messages.map(|message| format!(" {{{}+}}\r\n{message}", message.len())));
        copying.ok(&format!("APPEND INBOX{literals}")).unwrap();
    }

    copying.start("COPY 1:* Archive").unwrap();
    wait_until("the first copies", PATIENCE, || copies(&mut watching) > 0);
    copying
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_copy_is_finished_when_its_client_hangs_up() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(&directory.path().join("data")).unwrap();
    drop(begin_copy(&node));

    let mut imap = select_inbox(&node);
    wait_until("all copies", PATIENCE, || copies(&mut imap) == MESSAGES);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_copy_that_is_resumed_after_a_crash_loses_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let mut node = Node::start(&directory.path().join("data")).unwrap();
    let _copying = begin_copy(&node);
    node.kill();

    let node = Node::start(&directory.path().join("data")).unwrap();
    let mut imap = select_inbox(&node);
    let seen = copies(&mut imap);
    assert!((1..MESSAGES).contains(&seen), "{seen}");
    imap.ok(&format!("COPY {}:* Archive", seen + 1)).unwrap();
    imap.ok("STORE 1:* +FLAGS.SILENT (\\Deleted)").unwrap();
    imap.ok("EXPUNGE").unwrap();

    wait_until("the leader's cleanup", PATIENCE, || node.log().contains("whose session was lost"));
    // The cleanup's first entry, which would take copies, is in the log before these.
    (0..10).for_each(|_| drop(imap.ok("SUBSCRIBE Archive").unwrap()));
    assert_eq!(copies(&mut imap), MESSAGES);
}
