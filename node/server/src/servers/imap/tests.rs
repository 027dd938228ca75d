//! Sessions over real sockets on a real store.

use crate::servers::harness::{Client, Node, PASSWORD, USER};
use mail_access::imap::views;
use mail_mailbox::parts::{Transfer, transfer};
use model::UidSet;
use model::mailbox::view;
use protocols_base::store::StoreError;
use protocols_imap::store::Copied;
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use tokio::io::{AsyncBufReadExt, AsyncReadExt};

fn message(subject: &str, body: &str) -> String {
    format!("From: Bob <bob@example.net>\r\nTo: ann@example.org\r\nSubject: {subject}\r\n\r\n{body}\r\n")
}

async fn with_three(node: &Node) -> Client {
    let mut client = node.login().await;
    for subject in ["one", "two", "three"] {
        client.append("INBOX", "", &message(subject, "text")).await;
    }
    client.ok("SELECT INBOX").await;
    client
}

fn has(lines: &[String], what: &str) -> bool {
    lines.iter().any(|line| line.contains(what))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn mail_is_appended_fetched_searched_and_expunged() {
    let node = Node::start().await;
    let mut client = with_three(&node).await;
    let fetched = client.ok("FETCH 1:* (UID ENVELOPE RFC822.SIZE BODY.PEEK[TEXT])").await;
    assert_eq!(fetched.len(), 3, "{fetched:?}");
    assert!(fetched[1].contains("\"two\"") && fetched[1].contains("text"), "{fetched:?}");
    // The second time from the digests that were kept.
    assert_eq!(client.ok("FETCH 1:* (UID ENVELOPE RFC822.SIZE BODY.PEEK[TEXT])").await, fetched);
    assert_eq!(client.ok("SEARCH SUBJECT thr").await, ["* SEARCH 3"]);
    assert_eq!(client.ok("SEARCH BODY text").await, ["* SEARCH 1 2 3"]);
    let stored = client.ok("STORE 1 +FLAGS (\\Deleted $Important)").await;
    assert!(has(&stored, "\\Deleted") && has(&stored, "$Important"), "{stored:?}");
    assert!(has(&client.ok("EXPUNGE").await, "* 1 EXPUNGE"));
    let counted = client.ok("STATUS INBOX (MESSAGES UIDNEXT UNSEEN)").await;
    assert!(has(&counted, "MESSAGES 2") && has(&counted, "UIDNEXT 4") && has(&counted, "UNSEEN 2"), "{counted:?}");
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn messages_are_copied_and_moved_between_folders_made_and_removed() {
    let node = Node::start().await;
    let mut client = with_three(&node).await;
    client.ok("CREATE Work/2026").await;
    let (_, result) = client.command("COPY 1:2 Work/2026").await;
    assert!(result.starts_with("OK [COPYUID ") && result.contains(" 1:2 1:2]"), "{result}");
    let (moved, _) = client.command("MOVE 3 Work/2026").await;
    assert!(has(&moved, "[COPYUID ") && has(&moved, "* 3 EXPUNGE"), "{moved:?}");
    let (_, result) = client.command("COPY 1 Nowhere").await;
    assert!(result.starts_with("NO [TRYCREATE]"), "{result}");
    let status = client.ok("STATUS Work/2026 (MESSAGES)").await;
    assert!(has(&status, "MESSAGES 3"), "{status:?}");
    client.ok("RENAME Work/2026 Old").await;
    assert!(has(&client.ok("LIST \"\" *").await, "Old"));
    client.ok("DELETE Old").await;
    let (_, result) = client.command("SELECT Old").await;
    assert!(result.starts_with("NO"), "{result}");
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_idling_session_hears_of_another_sessions_mail() {
    let node = Node::start().await;
    let (mut idler, mut writer) = (with_three(&node).await, node.login().await);
    idler.send(b"i IDLE\r\n").await;
    assert!(idler.line().await.starts_with("+ "));
    writer.append("INBOX", "\\Seen", &message("four", "news")).await;
    assert_eq!(idler.line().await, "* 4 EXISTS");
    idler.send(b"DONE\r\n").await;
    while !idler.line().await.starts_with("i OK") {}
    assert!(has(&idler.ok("FETCH 4 (FLAGS)").await, "\\Seen"));
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_client_that_was_away_fetches_only_the_difference() {
    let node = Node::start().await;
    let mut client = with_three(&node).await;
    client.ok("ENABLE QRESYNC").await;
    let selected = client.ok("SELECT INBOX").await;
    let number = |what: &str| {
        let line = selected.iter().find(|line| line.contains(what)).unwrap();
        line.split(what).nth(1).unwrap().split(']').next().unwrap().to_owned()
    };
    let (uidvalidity, modseq) = (number("[UIDVALIDITY "), number("[HIGHESTMODSEQ "));
    client.ok("UNSELECT").await;
    let mut other = node.login().await;
    other.ok("SELECT INBOX").await;
    other.ok("STORE 1 +FLAGS.SILENT (\\Deleted)").await;
    other.ok("STORE 2 +FLAGS.SILENT (\\Flagged)").await;
    other.ok("EXPUNGE").await;
    let news = client.ok(&format!("SELECT INBOX (QRESYNC ({uidvalidity} {modseq}))")).await;
    assert!(has(&news, "VANISHED (EARLIER) 1"), "{news:?}");
    assert!(has(&news, "* 1 FETCH (UID 2 FLAGS (\\Flagged)"), "{news:?}");
    assert!(!has(&news, "UID 3"), "{news:?}");
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_large_message_passes_both_ways_unchanged() {
    let node = Node::start().await;
    let mut client = node.login().await;
    let line = "0123456789abcdef0123456789abcdef0123456789abcdef\r\n";
    let large = message("large", &line.repeat(60_000));
    client.append("INBOX", "", &large).await;
    client.ok("SELECT INBOX").await;
    let fetched = client.ok("FETCH 1 (BODY.PEEK[])").await;
    let start = fetched[0].find("From:").unwrap();
    assert!(fetched[0][start..start + large.len()] == large);
    let part = client.ok("FETCH 1 (BODY.PEEK[]<1000000.10>)").await;
    assert!(part[0].contains(&large[1_000_000..1_000_010]), "{part:?}");
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_decoded_attachment_larger_than_a_slice_is_whole() {
    let node = Node::start().await;
    let mut client = node.login().await;
    let line = "QUJDREVGR0hJSktMTU5PUFFSU1RVVldYWVphYmNkZWZnaGlqa2xtbm9wcXJzdHV2d3h5\r\n";
    let header = "Content-Type: application/octet-stream\r\nContent-Transfer-Encoding: base64\r\n";
    let large = format!("Subject: data\r\n{header}\r\n{}", line.repeat(200_000));
    client.append("INBOX", "", &large).await;
    client.ok("SELECT INBOX").await;
    let fetched = client.ok("FETCH 1 (BINARY.PEEK[1] UID)").await;
    let decoded = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxy".repeat(200_000);
    let start = fetched[0].find("ABC").unwrap();
    assert!(fetched[0][start..start + decoded.len()] == decoded);
    assert!(fetched[0][start + decoded.len()..].contains("UID 1"));
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sessions_carry_on_when_their_mailbox_actor_crashes() {
    let node = Node::start().await;
    let mut client = with_three(&node).await;
    for round in 0..3 {
        client.ok("STORE 1 +FLAGS (before)").await;
        assert_eq!(node.actors.count(), 1);
        node.actors.crash();
        client.ok(&format!("STORE 1 +FLAGS (round{round})")).await;
        client.append("INBOX", "", &message("after", "crash")).await;
    }
    assert!(has(&client.ok("STATUS INBOX (MESSAGES)").await, "MESSAGES 6"));
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_compressed_session_works_both_ways() {
    let node = Node::start().await;
    let mut client = with_three(&node).await;
    client.ok("COMPRESS DEFLATE").await;
    let (mut packer, mut text) = (crate::net::deflate::Deflate::new(Vec::new()), bytes::BytesMut::new());
    let packed = packer.pack(b"c1 FETCH 1:* (ENVELOPE)\r\nc2 NOOP\r\n").unwrap();
    client.send(&packed).await;
    while !text.ends_with(b"c2 OK NOOP completed\r\n") {
        packer.take(client.stream.fill_buf().await.unwrap());
        let taken = client.stream.buffer().len();
        client.stream.consume(taken);
        while packer.unpack(&mut text, 4096).unwrap() > 0 {}
    }
    assert_eq!(text.windows(8).filter(|part| part == b"ENVELOPE").count(), 3);
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn several_messages_are_appended_together_or_not_at_all() {
    let node = Node::start().await;
    let mut client = with_three(&node).await;
    let (small, large) = (message("a", "b"), message("c", &"0123456789\r\n".repeat(100_000)));
    let both = format!("APPEND INBOX {{{}+}}\r\n{small} (\\Seen) {{{}+}}\r\n{large}", small.len(), large.len());
    let (_, result) = client.command(&both).await;
    assert!(result.starts_with("OK [APPENDUID ") && result.contains(" 4:5]"), "{result}");
    assert!(has(&client.ok("FETCH 5 (FLAGS RFC822.SIZE)").await, &format!("RFC822.SIZE {}", large.len())));
    let broken = format!("APPEND INBOX {{{}+}}\r\n{small} nonsense", small.len());
    let (_, result) = client.command(&broken).await;
    assert!(result.starts_with("BAD"), "{result}");
    assert!(has(&client.ok("STATUS INBOX (MESSAGES)").await, "MESSAGES 5"));
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stopping_node_says_goodbye() {
    let node = Node::start().await;
    let mut client = node.login().await;
    node.stop.cancel();
    assert!(client.line().await.starts_with("* BYE"));
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wrong_passwords_are_refused_and_the_session_goes_on() {
    let node = Node::start().await;
    let mut client = node.connect().await;
    let (_, result) = client.command("LOGIN ann@example.org wrong").await;
    assert!(result.starts_with("NO [AUTHENTICATIONFAILED]"), "{result}");
    let (_, result) = client.command("SELECT INBOX").await;
    assert!(result.starts_with("BAD") || result.starts_with("NO"), "{result}");
    client.ok(&format!("LOGIN {} \"{}\"", USER, PASSWORD)).await;
    client.ok("SELECT INBOX").await;
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_message_whose_body_is_nowhere_is_not_left_out_as_if_it_did_not_exist() {
    let node = Node::start().await;
    let mut client = with_three(&node).await;
    let mut other = node.login().await;
    other.ok("SELECT INBOX").await;
    other.ok("STORE 1 +FLAGS.SILENT (\\Deleted)").await;
    other.ok("EXPUNGE").await;
    node.lose_bodies();
    let wanted = "UID FETCH 1 (BODY.PEEK[HEADER.FIELDS (SUBJECT)])";
    assert!(!has(&client.ok(wanted).await, "FETCH"), "this one is expunged");
    for command in
        ["UID FETCH 1:* (BODY.PEEK[TEXT])", "UID FETCH 2 (ENVELOPE)", "SEARCH BODY text", "SEARCH SUBJECT two"]
    {
        let (untagged, result) = client.command(command).await;
        assert!(result.starts_with("NO [UNAVAILABLE]"), "{command}: {untagged:?} {result}");
    }
    client.ok("UID FETCH 2 (FLAGS)").await;
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn flags_that_may_be_old_are_marked_and_unknown_messages_are_not_passed_over_in_a_minority() {
    let node = Node::start().await;
    let mut client = with_three(&node).await;
    node.lose_the_others().await;
    let told = |lines: &[String]| lines.iter().filter(|line| line.starts_with("* OK [UNAVAILABLE]")).count();
    let fetched = client.ok("FETCH 1:* (FLAGS)").await;
    assert!(told(&fetched) == 1 && fetched.len() == 4 && fetched[0].starts_with("* OK"), "{fetched:?}");
    assert_eq!(told(&client.ok("UID FETCH 1 (FLAGS)").await), 0, "it was told");
    for command in ["UID STORE 4 +FLAGS (\\Seen)", "UID COPY 4 Sent", "UID MOVE 4 Sent", "UID EXPUNGE 1", "EXPUNGE"] {
        let (_, result) = client.command(command).await;
        assert!(result.starts_with("NO [UNAVAILABLE]"), "{command}: {result}");
    }
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn in_a_minority_what_is_selected_can_be_read_and_the_client_is_told_once() {
    let node = Node::start().await;
    let mut client = with_three(&node).await;
    node.lose_the_others().await;
    let told = |lines: &[String]| lines.iter().filter(|line| line.starts_with("* OK [UNAVAILABLE]")).count();
    let fetched = client.ok("FETCH 1 (UID BODY.PEEK[TEXT])").await;
    assert!(told(&fetched) == 1 && fetched[0].starts_with("* OK") && has(&fetched, "text"), "{fetched:?}");
    let searched = client.ok("SEARCH SUBJECT two").await;
    assert_eq!(searched, ["* SEARCH 2"]);
    assert_eq!(told(&client.ok("NOOP").await), 0);
    for command in ["STORE 1 +FLAGS (\\Seen)", "COPY 1 Sent"] {
        let (_, result) = client.command(command).await;
        assert!(result.starts_with("NO [UNAVAILABLE]"), "{command}: {result}");
    }
    client.ok("NOOP").await;
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn in_a_minority_a_client_logs_in_and_reads_what_is_here() {
    let node = Node::start().await;
    with_three(&node).await;
    node.lose_the_others().await;
    let mut client = node.connect().await;
    let login = client.ok(&format!("LOGIN {} \"{}\"", USER, PASSWORD)).await;
    assert!(has(&login, "* OK [ALERT] "), "{login:?}");
    assert!(has(&client.ok("LIST \"\" *").await, "INBOX"));
    assert!(has(&client.ok("STATUS INBOX (MESSAGES)").await, "MESSAGES 3)"));
    let (selected, result) = client.command("SELECT INBOX").await;
    assert!(has(&selected, "* OK [UNAVAILABLE] ") && has(&selected, "* 3 EXISTS"), "{selected:?}");
    assert!(result.starts_with("OK [READ-ONLY]"), "{result}");
    assert!(has(&client.ok("FETCH 1 (BODY[TEXT])").await, "text"));
    // What old rows do not have may exist all the same, and a cache may be newer than they are.
    client.ok("ENABLE QRESYNC").await;
    let validity = selected.iter().find_map(|line| line.split_once("[UIDVALIDITY ")?.1.split(']').next()).unwrap();
    for command in
        ["SELECT Elsewhere", "STATUS Elsewhere (MESSAGES)", &format!("SELECT INBOX (QRESYNC ({validity} 999999))")]
    {
        let (_, result) = client.command(command).await;
        assert!(result.starts_with("NO [UNAVAILABLE]"), "{command}: {result}");
    }
    client.ok(&format!("SELECT INBOX (QRESYNC ({validity} 1))")).await;
    node.shut_down().await;
}

/// Appends `count` messages in one command.
async fn append_many(client: &mut Client, count: usize) {
    let message = message("many", "text");
    let literal = format!(" () {{{}+}}\r\n{message}", message.len());
    client.ok(&format!("APPEND INBOX{}", literal.repeat(count))).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_large_copy_takes_all_messages_or_none() {
    let node = Node::start().await;
    let (mut client, mut other) = (node.login().await, node.login().await);
    append_many(&mut client, 301).await;
    client.ok("SELECT INBOX").await;
    other.ok("SELECT INBOX").await;
    other.ok("STORE 300 +FLAGS.SILENT (\\Deleted)").await;
    other.ok("EXPUNGE").await;
    let (untagged, result) = client.command("COPY 1:* Archive").await;
    assert!(result.starts_with("NO [EXPUNGEISSUED]") && has(&untagged, "* 300 EXPUNGE"), "{untagged:?} {result}");
    assert!(has(&client.ok("STATUS Archive (MESSAGES)").await, "MESSAGES 0)"));
    other.ok("STORE 1 +FLAGS.SILENT (\\Deleted)").await;
    other.ok("EXPUNGE").await;
    let (_, result) = client.command("MOVE 1:2 Archive").await;
    assert!(result.starts_with("NO [EXPUNGEISSUED]"), "{result}");
    // By UID what is gone is passed over.
    other.ok("STORE 1 +FLAGS.SILENT (\\Deleted)").await;
    other.ok("EXPUNGE").await;
    let (_, result) = client.command("UID COPY 1:301 Archive").await;
    assert!(result.contains(" 3:299,301 1:298]"), "{result}");
    assert!(has(&client.ok("STATUS Archive (MESSAGES)").await, "MESSAGES 298)"));
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_deleted_folder_leaves_its_children_and_their_mail() {
    let node = Node::start().await;
    let mut client = node.login().await;
    client.ok("CREATE d1/x").await;
    client.append("d1", "", &message("gone", "text")).await;
    client.append("d1/x", "", &message("stays", "text")).await;
    let before = client.ok("STATUS d1 (UIDVALIDITY)").await;
    client.ok("DELETE d1").await;
    assert_eq!(client.ok("LIST \"\" d1").await, ["* LIST (\\Noselect \\HasChildren) \"/\" \"d1\""]);
    assert!(has(&client.ok("STATUS d1/x (MESSAGES)").await, "MESSAGES 1)"));
    let (_, result) = client.command("DELETE d1").await;
    assert!(result.starts_with("NO [HASCHILDREN]"), "{result}");
    client.ok("CREATE d1").await;
    assert!(client.ok("STATUS d1 (UIDVALIDITY)").await > before);
    for name in ["d1", "d1/x"] {
        client.ok(&format!("DELETE {name}")).await;
    }
    assert_eq!(client.ok("LIST \"\" d1*").await, ["* LIST (\\Noselect \\HasNoChildren) \"/\" \"d1\""]);
    client.ok("DELETE d1").await;
    assert!(client.ok("LIST \"\" d1*").await.is_empty());
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_folder_takes_any_message_however_many_keywords_it_has() {
    let node = Node::start().await;
    let (mut client, mut other) = (node.login().await, node.login().await);
    let keywords: Vec<String> = (0..120).map(|number| format!("k{number}")).collect();
    client.append("INBOX", &keywords.join(" "), &message("full", "text")).await;
    let selected = client.ok("SELECT INBOX").await;
    assert!(has(&selected, "k119)] Flags permitted"), "no \\* while all are in use: {selected:?}");
    client.append("INBOX", "another", &message("without", "text")).await;
    assert!(has(&client.ok("FETCH 2 FLAGS").await, "FLAGS ())"));
    let (_, result) = client.command("STORE 2 +FLAGS (another)").await;
    assert!(result.starts_with("NO [LIMIT]"), "{result}");
    // Another session takes a keyword off; its place goes to the next, which every session shows by its own name.
    other.ok("SELECT INBOX").await;
    other.ok("STORE 1 -FLAGS.SILENT (k7)").await;
    let stored = client.ok("STORE 2 +FLAGS (another)").await;
    assert!(has(&stored, "* 2 FETCH (FLAGS (another))"), "{stored:?}");
    for session in [&mut client, &mut other] {
        let fetched = session.ok("FETCH 1:2 FLAGS").await;
        let first = fetched.iter().find(|line| line.starts_with("* 1 FETCH")).unwrap();
        assert!(!first.contains("another") && !first.contains("k7 "), "{fetched:?}");
        assert!(has(&fetched, "* 2 FETCH (FLAGS (another))"), "{fetched:?}");
    }
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nul_is_sent_in_no_literal_however_large_the_message() {
    let node = Node::start().await;
    let mut client = node.login().await;
    for size in [10, 300_000] {
        let body = format!("Subject: s\r\n\r\na\0{}\0", "b".repeat(size));
        client.append("INBOX", "", &body).await;
    }
    client.ok("SELECT INBOX").await;
    for (number, size) in [(1, 10), (2, 300_000)] {
        client.send(format!("x FETCH {number} (BODY.PEEK[1] BINARY.PEEK[1])\r\n").as_bytes()).await;
        let text = [&b"a\x80"[..], &b"b".repeat(size), b"\x80"].concat();
        let binary = [&b"a\0"[..], &b"b".repeat(size), b"\0"].concat();
        let head = |literal: &str| format!("{literal}{{{}}}\r\n", size + 3).into_bytes();
        let fetched = format!("* {number} FETCH (BODY[1] ").into_bytes();
        let expected =
            [fetched, head(""), text, b" BINARY[1] ".to_vec(), head("~"), binary, b")\r\n".to_vec()].concat();
        let mut read = vec![0; expected.len()];
        client.stream.read_exact(&mut read).await.unwrap();
        assert!(read == expected, "{number}");
        assert_eq!(client.line().await, "x OK FETCH completed");
    }
    node.shut_down().await;
}

#[tokio::test]
async fn a_command_or_message_letter_by_letter_is_given_up_and_silence_is_not() {
    use crate::limits::sessions::IMAP_COMMAND_GRACE;
    use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
    use tokio::time::{Instant, sleep};
    let node = Node::start().await;
    for begun in ["x NOO", "x APPEND INBOX {100000+}\r\nSubject: ", "x IDLE\r\nDON", ""] {
        let (reader, mut writer) = node.login().await.stream.into_inner().into_split();
        writer.write_all(begun.as_bytes()).await.unwrap();
        tokio::time::pause();
        let (since, letters) = (Instant::now(), !begun.is_empty());
        let dribbling = tokio::spawn(async move {
            while !letters || writer.write_all(b"x").await.is_ok() {
                sleep(IMAP_COMMAND_GRACE / 5).await;
            }
        });
        let mut lines = BufReader::new(reader).lines();
        while lines.next_line().await.unwrap().is_some_and(|line| !line.starts_with("* BYE")) {}
        assert_eq!(since.elapsed() < 2 * IMAP_COMMAND_GRACE, letters, "{begun}");
        dribbling.abort();
        tokio::time::resume();
    }
    node.shut_down().await;
}

#[tokio::test]
async fn a_client_hears_every_two_minutes_while_it_idles_and_not_otherwise() {
    use crate::limits::{IMAP_IDLE_NOTICE_INTERVAL, IMAP_IDLE_TIMEOUT};
    use tokio::time::Instant;
    let node = Node::start().await;
    let mut client = node.login().await;
    tokio::time::pause();
    let since = Instant::now();
    client.send(b"i IDLE\r\n").await;
    assert!(client.line().await.starts_with("+ "));
    for notices in 1..=3 {
        assert_eq!(client.line().await, "* OK Still here");
        // Other timers of the node move the clock while bytes are on their way.
        assert_eq!(since.elapsed().as_secs() / IMAP_IDLE_NOTICE_INTERVAL.as_secs(), notices);
    }
    let since = Instant::now();
    client.send(b"DONE\r\n").await;
    assert!(client.line().await.starts_with("i OK"));
    assert_eq!(client.line().await, "* BYE Disconnected for inactivity");
    assert!(since.elapsed() >= IMAP_IDLE_TIMEOUT);
    tokio::time::resume();
    node.shut_down().await;
}

/// Copies or moves two messages in two parts, of which the second fails with `error` after `meanwhile`. Returns the
/// outcome, and how many messages the destination has then.
async fn fail_half_way(
    node: &Node,
    remove: bool,
    meanwhile: &[&str],
    error: StoreError,
) -> (Result<Copied, StoreError>, usize) {
    let mut client = node.login().await;
    for subject in ["one", "two"] {
        client.append("INBOX", "", &message(subject, "text")).await;
    }
    client.ok("SELECT INBOX").await;
    let (mailboxes, owner, account) = (&node.mailboxes, &node.owner, node.owner.id);
    let folder = async |name| {
        let found = mailboxes.read(owner.shard, move |from| views::folder_id(from, account, name)).await;
        found.unwrap().unwrap()
    };
    let (source, destination) = (folder("INBOX").await, folder("Archive").await);

    let (calls, client) = (AtomicUsize::new(0), &tokio::sync::Mutex::new(client));
    let change = |command| {
        let call = calls.fetch_add(1, Relaxed);
        async move {
            if call == 0 {
                return mailboxes.change(owner, command).await;
            }
            for command in meanwhile {
                client.lock().await.ok(command).await;
            }
            Err(error)
        }
    };
    let parts = [1, 2].map(|uid| UidSet::range(uid, uid)).to_vec();
    let outcome = transfer(mailboxes, owner, Transfer { source, destination, remove }, parts, change).await;

    let left = mailboxes.read(owner.shard, move |from| view::states(from, account, destination)).await;
    (outcome, left.unwrap().len())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_copy_that_fails_half_way_is_refused_only_if_the_destination_is_as_it_was() {
    let emptying = ["STORE 1:* +FLAGS.SILENT (\\Deleted)", "EXPUNGE"];
    for (meanwhile, error, expected) in [
        (&[][..], StoreError::Limit, (Some(StoreError::Limit), 0)),
        (&emptying[..], StoreError::Gone, (Some(StoreError::Unknown), 1)),
        (&[][..], StoreError::Unknown, (Some(StoreError::Unknown), 1)),
    ] {
        let node = Node::start().await;
        let (outcome, left) = fail_half_way(&node, false, meanwhile, error).await;
        assert_eq!((outcome.err(), left), expected);
        node.shut_down().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_move_that_fails_half_way_names_what_it_has_moved() {
    let node = Node::start().await;
    let (outcome, left) = fail_half_way(&node, true, &[], StoreError::Unavailable).await;
    let moved = outcome.unwrap();
    assert_eq!((moved.pairs, moved.is_partial, left), (vec![(1, 1)], true, 1));
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_large_inbox_is_renamed_in_parts() {
    let node = Node::start().await;
    let mut client = node.login().await;
    append_many(&mut client, 301).await;
    client.ok("CREATE INBOX/child").await;
    assert!(client.command("RENAME INBOX Sent").await.1.starts_with("NO [ALREADYEXISTS]"));
    client.ok("RENAME inbox old/2026").await;

    assert!(has(&client.ok("STATUS INBOX (MESSAGES UIDNEXT)").await, "MESSAGES 0 UIDNEXT 302"));
    client.ok("STATUS INBOX/child (MESSAGES)").await;
    client.ok("SELECT old/2026").await;
    let fetched = client.ok("FETCH 1:* (MODSEQ)").await;
    let entries = BTreeSet::from_iter(fetched.iter().filter_map(|line| Some(line.split_once("MODSEQ (")?.1)));
    assert_eq!((fetched.iter().filter(|line| line.contains("FETCH")).count(), entries.len()), (301, 3));
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn select_needs_one_read_barrier_and_store_and_append_need_none() {
    let node = Node::start().await;
    let mut client = with_three(&node).await;
    let reads = || node.mailboxes.proposer().cluster.metrics().reads;
    let append = "APPEND INBOX {4+}\r\ntext";
    // The third STORE changes nothing.
    let stores = ["UID STORE 1 +FLAGS (\\Seen)", "UID STORE 1 -FLAGS (\\Seen)", "UID STORE 1 -FLAGS (\\Seen)"];
    for (commands, barriers) in [(&["SELECT INBOX"][..], 1), (&stores, 0), (&["UNSELECT", append, "SELECT INBOX"], 1)] {
        let mut fewest = u64::MAX;
        // Background work reads too, now and then.
        for _ in 0..20 {
            let before = reads();
            for command in commands {
                client.ok(command).await;
            }
            fewest = fewest.min(reads() - before);
        }
        assert_eq!(fewest, barriers, "{commands:?}");
    }
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_small_message_goes_to_the_folder_that_has_the_name_when_it_is_complete() {
    let node = Node::start().await;
    let (mut client, mut other) = (node.login().await, node.login().await);
    for (meanwhile, result) in [(&["RENAME Work Old", "CREATE Work"][..], "OK "), (&["DELETE Work"], "NO [TRYCREATE]")]
    {
        other.command("CREATE Work").await;
        client.send(b"t APPEND Work {4}\r\n").await;
        assert!(client.line().await.starts_with('+'));
        for command in meanwhile {
            other.ok(command).await;
        }
        client.send(b"text\r\n").await;
        let answer = client.line().await;
        assert!(answer.starts_with(&format!("t {result}")), "{answer}");
    }
    assert!(has(&other.ok("STATUS Old (MESSAGES)").await, "MESSAGES 0"));
    node.shut_down().await;
}
