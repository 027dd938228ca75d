//! Reading mail from a running node: what is delivered is announced, what is acknowledged survives a kill, large
//! messages pass through without being held in memory, and clients that do not read delay no other.

use clients::imap::Imap;
use clients::smtp::Smtp;
use std::fs;
use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};
use tests::cluster::{PATIENCE, wait_until};
use tests::node::Node;

const USER: &str = "ann@example.org";
const PASSWORD: &str = "wind over water";

fn start() -> (tempfile::TempDir, Node) {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(&directory.path().join("data")).unwrap();
    node.add_account(USER, PASSWORD);
    (directory, node)
}

fn login(node: &Node) -> Imap {
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(USER, PASSWORD).unwrap();
    imap
}

fn text(responses: &[Vec<u8>]) -> String {
    String::from_utf8_lossy(&responses.join(&b'\n')).into_owned()
}

#[test]
fn delivered_mail_is_announced_to_an_idling_session() {
    let (_directory, node) = start();
    let mut imap = login(&node);
    imap.ok("SELECT INBOX").unwrap();
    let tag = imap.start("IDLE").unwrap();
    assert!(imap.response().unwrap().starts_with(b"+"));
    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
    for number in 1..=3 {
        smtp.deliver("bob@example.net", &[USER], b"Subject: hello\r\n\r\nworld\r\n").unwrap().expect(250).unwrap();
        let announced = format!("* {number} EXISTS");
        while imap.response().unwrap() != announced.as_bytes() {}
    }
    imap.send(b"DONE\r\n").unwrap();
    assert!(imap.finish_with(&tag, drop).unwrap().starts_with("OK"));
    let fetched = imap.ok("FETCH 3 (ENVELOPE BODY.PEEK[HEADER])").unwrap();
    let fetched = text(&fetched.untagged);
    assert!(fetched.contains("\"hello\"") && fetched.contains("Return-Path: <bob@example.net>"), "{fetched}");
}

#[test]
fn acknowledged_changes_survive_a_kill_and_uids_never_fall() {
    let (directory, mut node) = start();
    let mut imap = login(&node);
    imap.ok("CREATE Work").unwrap();
    for number in 0..4 {
        imap.append("INBOX", "", format!("Subject: {number}\r\n\r\nbody\r\n").as_bytes()).unwrap();
    }
    // CONDSTORE from the start: the first command that enables it has an answer of its own.
    imap.ok("SELECT INBOX (CONDSTORE)").unwrap();
    imap.ok("STORE 1 +FLAGS (\\Flagged later)").unwrap();
    imap.ok("MOVE 2 Work").unwrap();
    imap.ok("STORE 3 +FLAGS.SILENT (\\Deleted)").unwrap();
    imap.ok("EXPUNGE").unwrap();
    let counts = |imap: &mut Imap| {
        let status = |folder: &str| format!("STATUS {folder} (MESSAGES UIDNEXT UIDVALIDITY HIGHESTMODSEQ)");
        ["INBOX", "Work"].map(|folder| text(&imap.ok(&status(folder)).unwrap().untagged))
    };
    let before = counts(&mut imap);
    assert!(before[0].contains("MESSAGES 2") && before[0].contains("UIDNEXT 5"), "{before:?}");
    node.kill();

    let node = Node::start(&directory.path().join("data")).unwrap();
    let mut imap = login(&node);
    assert_eq!(counts(&mut imap), before);
    imap.ok("SELECT INBOX").unwrap();
    let flags = text(&imap.ok("FETCH 1 (FLAGS)").unwrap().untagged);
    assert!(flags.contains("\\Flagged") && flags.contains("later"), "{flags}");
    let appended = imap.append("INBOX", "", b"Subject: next\r\n\r\nbody\r\n").unwrap();
    assert!(appended.status.contains(" 5]"), "{}", appended.status);
}

fn memory_kb(node: &Node, field: &str) -> u64 {
    let status = fs::read_to_string(format!("/proc/{}/status", node.pid())).unwrap();
    let value = status.lines().find_map(|line| line.strip_prefix(field)).unwrap();
    value.trim().trim_end_matches(" kB").parse().unwrap()
}

fn peak_kb(node: &Node) -> u64 {
    memory_kb(node, "VmHWM:")
}

#[test]
fn a_node_at_rest_returns_the_memory_of_a_password_check() {
    let (_directory, node) = start();
    let _session = login(&node);
    // The allocator alone takes a minute.
    wait_until("memory is returned", Duration::from_secs(40), || memory_kb(&node, "VmRSS:") + 15_000 < peak_kb(&node));
}

#[test]
fn a_large_message_passes_both_ways_without_being_held() {
    // The index fills a buffer of its own, at a moment of its own choice.
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start_with(&directory.path().join("data"), &["--search-index", "false"]).unwrap();
    node.add_account(USER, PASSWORD);
    let mut imap = login(&node);
    let large =
        [b"Subject: large\r\n\r\n".as_slice(), &b"0123456789abcdef0123456789abcdef\r\n".repeat(1_500_000)].concat();
    // What the first message of any size loads does not count.
    imap.append("Drafts", "", b"Subject: small\r\n\r\nbody\r\n").unwrap();
    fs::write(format!("/proc/{}/clear_refs", node.pid()), "5").unwrap();
    let before = peak_kb(&node);
    assert!(imap.append("INBOX", "", &large).unwrap().status.starts_with("OK"));
    imap.ok("SELECT INBOX").unwrap();
    let fetched = imap.ok("FETCH 1 (BODY.PEEK[])").unwrap();
    assert!(fetched.untagged[0].windows(large.len()).next_back().is_some(), "all of it came");
    assert!(fetched.untagged[0].ends_with(b"0123456789abcdef\r\n)"));
    let rise = peak_kb(&node).saturating_sub(before);
    assert!(rise < 35_000, "a message of {} kB raised the peak by {rise} kB", large.len() / 1_000);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_large_text_is_indexed_without_being_held() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("data");
    let node = Node::start_with(&data, &["--message-size", "80M"]).unwrap();
    node.add_account(USER, PASSWORD);
    let mut imap = login(&node);
    imap.append("Drafts", "", b"Subject: small\r\n\r\nbody\r\n").unwrap();
    wait_until("the small message is indexed", PATIENCE, || indexed(&data) >= 2);
    fs::write(format!("/proc/{}/clear_refs", node.pid()), "5").unwrap();
    let (before, documents) = (peak_kb(&node), indexed(&data));

    let large =
        [b"Subject: large\r\n\r\n".as_slice(), &b"0123456789abcdef0123456789abcdef\r\n".repeat(2_400_000)].concat();
    assert!(imap.append("INBOX", "", &large).unwrap().status.starts_with("OK"));
    wait_until("the large message is indexed", PATIENCE, || indexed(&data) > documents);

    let (size, rise) = (large.len() / 1_000, peak_kb(&node).saturating_sub(before));
    assert!(rise < 75_000, "a message of {size} kB raised the peak by {rise} kB");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn clients_that_do_not_read_hold_up_nobody() {
    let (_directory, node) = start();
    let mut imap = login(&node);
    let large = b"Subject: large\r\n\r\n0123456789abcdef0123456789abcdef\r\n".repeat(200_000);
    assert!(imap.append("INBOX", "", &large).unwrap().status.starts_with("OK"));
    // More of them than the node has threads for blocking work.
    let mut silent = Vec::new();
    for _ in 0..160 {
        let mut client = login(&node);
        client.ok("SELECT INBOX").unwrap();
        client.start("FETCH 1 (BODY.PEEK[] BINARY.PEEK[1])").unwrap();
        silent.push(client);
    }
    imap.ok("SELECT INBOX").unwrap();
    let fetched = imap.ok("FETCH 1 (BODY.PEEK[HEADER] BODYSTRUCTURE)").unwrap();
    assert!(text(&fetched.untagged).contains("Subject: large"));
}

/// More messages than any entry changes: STORE, COPY, MOVE and EXPUNGE are carried out in parts.
#[test]
#[ignore = "long: .ci/full processes"]
fn changes_of_many_messages_are_whole_before_and_after_a_kill() {
    const MANY: usize = 1_100;
    let (directory, mut node) = start();
    let mut imap = login(&node);
    let message = "Subject: many\r\n\r\nbody\r\n";
    let together = format!("APPEND INBOX{}", format!(" () {{{}+}}\r\n{message}", message.len()).repeat(MANY / 10));
    (0..10).for_each(|_| assert!(imap.command(&together).unwrap().status.starts_with("OK")));
    imap.ok("SELECT INBOX (CONDSTORE)").unwrap();
    let stored = imap.ok("STORE 1:* +FLAGS (\\Flagged later)").unwrap();
    let is_flagged = |line: &&Vec<u8>| {
        let line = text(&[line.to_vec()]);
        line.contains(" FETCH (") && line.contains("\\Flagged")
    };
    assert_eq!(stored.untagged.iter().filter(is_flagged).count(), MANY);
    let copied = imap.ok("COPY 1:* Archive").unwrap().status;
    assert!(copied.contains(" 1:1100 1:1100]"), "{copied}");
    let moved = imap.ok("MOVE 1:600 Trash").unwrap();
    assert!(text(&moved.untagged).contains(" 1:600 1:600]"), "{moved:?}");
    imap.ok("STORE 1:* +FLAGS.SILENT (\\Deleted)").unwrap();
    let expunged = imap.ok("EXPUNGE").unwrap();
    assert_eq!(expunged.untagged.iter().filter(|line| line.ends_with(b" EXPUNGE")).count(), MANY - 600);
    let counts = |imap: &mut Imap| {
        let status = |folder: &str| format!("STATUS {folder} (MESSAGES UIDNEXT UNSEEN)");
        ["INBOX", "Archive", "Trash"].map(|folder| text(&imap.ok(&status(folder)).unwrap().untagged))
    };
    let before = counts(&mut imap);
    for (counts, messages) in before.iter().zip([0, MANY, 600]) {
        assert!(counts.contains(&format!("MESSAGES {messages} ")), "{counts}");
    }
    node.kill();
    let node = Node::start(&directory.path().join("data")).unwrap();
    let mut imap = login(&node);
    assert_eq!(counts(&mut imap), before);
    imap.ok("SELECT Archive").unwrap();
    let fetched = imap.ok("FETCH 1:* (FLAGS)").unwrap();
    assert!(fetched.untagged.iter().all(|line| text(&[line.to_vec()]).contains("\\Flagged")), "flags are copied");
}

/// Processor time of the node so far, in hundredths of a second.
fn processor_time(node: &Node) -> u64 {
    let stat = fs::read_to_string(format!("/proc/{}/stat", node.pid())).unwrap();
    let fields = stat.rsplit_once(") ").unwrap().1;
    fields.split(' ').skip(11).take(2).map(|ticks| ticks.parse::<u64>().unwrap()).sum()
}

/// Waits until the node uses more, or less, than a tenth of a processor for half a second.
fn until_busy(node: &Node, wanted: bool) {
    let since = Instant::now();
    loop {
        let before = (processor_time(node), Instant::now());
        while before.1.elapsed() < Duration::from_millis(500) {
            thread::park_timeout(Duration::from_millis(50));
        }
        if (processor_time(node) - before.0 > 5) == wanted {
            return eprintln!("busy: {wanted} after {:?}", since.elapsed());
        }
        assert!(since.elapsed() < Duration::from_secs(60), "the node should be busy: {wanted}");
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn searches_end_when_their_clients_hang_up_and_hold_up_no_other_account() {
    let (_directory, node) = start();
    node.add_account("ben@example.org", PASSWORD);
    let mut imap = login(&node);
    let large = b"Subject: large\r\n\r\n0123456789abcdef0123456789abcdef\r\n".repeat(80_000);
    (0..10).for_each(|_| assert!(imap.append("INBOX", "", &large).unwrap().status.starts_with("OK")));
    // Hours of work for each client.
    let searches = "x SEARCH OR TEXT \"quince\" OR TEXT \"quail\" TEXT \"quartz\"\r\n".repeat(2_000);
    let mut searching = Vec::new();
    for _ in 0..20 {
        let mut client = login(&node);
        client.ok("SELECT INBOX").unwrap();
        client.send(searches.as_bytes()).unwrap();
        searching.push(client);
    }
    until_busy(&node, true);
    let mut other = Imap::connect(node.address("imap")).unwrap();
    other.login("ben@example.org", PASSWORD).unwrap();
    let since = Instant::now();
    for _ in 0..50 {
        assert!(other.append("INBOX", "", b"Subject: small\r\n\r\nbody\r\n").unwrap().status.starts_with("OK"));
        other.ok("SELECT INBOX").unwrap();
        other.ok("FETCH * (FLAGS BODY.PEEK[])").unwrap();
    }
    eprintln!("150 commands of another account took {:?}", since.elapsed());
    until_busy(&node, true);
    drop(searching);
    until_busy(&node, false);
}

/// How many documents the full-text index of a node has committed.
pub fn indexed(data: &Path) -> u64 {
    let found = fs::read_dir(data.join("search")).into_iter().flatten().flatten();
    let commits = found.filter_map(|version| fs::read(version.path().join("meta.json")).ok());
    let documents = |meta: Vec<u8>| {
        let meta: serde_json::Value = serde_json::from_slice(&meta).unwrap_or_default();
        meta["segments"].as_array().into_iter().flatten().filter_map(|segment| segment["max_doc"].as_u64()).sum::<u64>()
    };
    commits.map(documents).sum()
}

/// The index spares reading messages and must not change what is found.
#[test]
fn searches_find_the_same_before_and_after_mail_is_indexed() {
    const MESSAGES: u64 = 60;
    let (directory, node) = start();
    let mut imap = login(&node);
    for number in 0..MESSAGES {
        let text = if number % 20 == 7 { "An <b>in</b>voice&nbsp;for Café Noir, XquinceX" } else { "Nothing of note" };
        let message = format!(
            "From: bob{number}@example.net\r\nSubject: letter {number}\r\nContent-Type: text/html; charset=utf-8\r\n\r\n{text}\r\n"
        );
        assert!(imap.append("INBOX", "", message.as_bytes()).unwrap().status.starts_with("OK"));
    }
    imap.ok("SELECT INBOX").unwrap();
    let mut check = || {
        for (keys, expected) in [
            ("TEXT quince", " 8 28 48"),
            ("BODY nbsp", " 8 28 48"),
            ("TEXT invoice", ""),
            ("FUZZY TEXT invoice", " 8 28 48"),
            ("FUZZY BODY \"cafe noir\" FROM bob27@", " 28"),
            ("FUZZY TEXT quince", ""),
            ("SUBJECT \"TTER 41\"", " 42"),
            ("HEADER Subject \"letter 5\" NOT TEXT quince", " 6 51 52 53 54 55 56 57 58 59 60"),
            ("OR TEXT bob30@example FUZZY SUBJECT 31", " 31 32"),
        ] {
            let found = text(&imap.ok(&format!("SEARCH {keys}")).unwrap().untagged);
            assert_eq!(found, format!("* SEARCH{expected}"), "{keys}");
        }
    };
    check();
    let since = Instant::now();
    while indexed(&directory.path().join("data")) <= MESSAGES {
        check();
        assert!(since.elapsed() < Duration::from_secs(120), "the mail should be indexed");
    }
    check();
    // A second place of an indexed Email, and an Email that the index has not seen.
    imap.ok("COPY 8 INBOX").unwrap();
    assert!(imap.append("INBOX", "", b"Subject: late\r\n\r\nquince\r\n").unwrap().status.starts_with("OK"));
    imap.ok("NOOP").unwrap();
    assert_eq!(text(&imap.ok("SEARCH TEXT quince").unwrap().untagged), "* SEARCH 8 28 48 61 62");
}

/// More messages than are followed at a time are indexed as those of a new account are.
#[test]
#[ignore = "long: .ci/full processes"]
fn mail_that_comes_at_once_is_indexed_whole() {
    const MESSAGES: u64 = 1_000;
    let (directory, node) = start();
    let data = directory.path().join("data");
    let mut imap = login(&node);
    let message = |number: u64| format!("Subject: letter {number}\r\n\r\nquince{number:04}\r\n");
    assert!(imap.append("INBOX", "", message(0).as_bytes()).unwrap().status.starts_with("OK"));
    wait_until("the first message is indexed", PATIENCE, || indexed(&data) > 0);
    let literals: String = (1..MESSAGES).map(message).map(|text| format!(" {{{}+}}\r\n{text}", text.len())).collect();
    imap.send(format!("x APPEND INBOX{literals}\r\n").as_bytes()).unwrap();
    assert!(imap.finish_with("x", drop).unwrap().starts_with("OK"));
    wait_until("all messages are indexed", PATIENCE, || indexed(&data) > MESSAGES);
    imap.ok("SELECT INBOX").unwrap();
    for number in [0, 1, 600, MESSAGES - 1] {
        let found = text(&imap.ok(&format!("SEARCH FUZZY TEXT quince{number:04}")).unwrap().untagged);
        assert_eq!(found, format!("* SEARCH {}", number + 1));
    }
}
