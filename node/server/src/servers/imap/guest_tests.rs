//! `\Seen` in a mailbox of another user: each user has their own.

use crate::servers::harness::{Client, Node, OTHER_USER};

const TEAM: &str = "\"Other Users/ann@example.org/Team\"";

fn message(subject: &str) -> String {
    format!("Subject: {subject}\r\n\r\ntext\r\n")
}

/// Ann, who has read the second of three messages, and Bob with some rights in her mailbox.
async fn share(node: &Node, rights: &str) -> (Client, Client) {
    let (mut ann, bob) = (node.login().await, node.login_as(OTHER_USER).await);
    ann.ok("CREATE Team").await;
    for (subject, flags) in [("one", ""), ("two", "\\Seen"), ("three", "")] {
        ann.append("Team", flags, &message(subject)).await;
    }
    ann.ok(&format!("SETACL Team {OTHER_USER} {rights}")).await;
    (ann, bob)
}

/// The answer to a search, with everything that others did before.
async fn search(client: &mut Client, keys: &str) -> String {
    client.ok("NOOP").await;
    let untagged = client.ok(&format!("SEARCH {keys}")).await;
    untagged.into_iter().find(|line| line.starts_with("* SEARCH")).unwrap()
}

/// The value of a response code of SELECT.
fn code(selected: &[String], name: &str) -> u64 {
    let start = format!("* OK [{name} ");
    let code = selected.iter().find_map(|line| line.strip_prefix(&start)).unwrap();
    code.split(']').next().unwrap().parse().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_one_user_has_read_stays_unread_for_the_other() {
    let node = Node::start().await;
    let (mut ann, mut bob) = share(&node, "lrswite").await;
    let mut elsewhere = node.login_as(OTHER_USER).await;
    for client in [&mut bob, &mut elsewhere] {
        let selected = client.ok(&format!("SELECT {TEAM}")).await;
        assert_eq!(code(&selected, "UNSEEN"), 1);
        assert_eq!(search(client, "UNSEEN").await, "* SEARCH 1 2 3");
    }
    elsewhere.send(b"i IDLE\r\n").await;
    assert!(elsewhere.line().await.starts_with('+'));
    let fetched = bob.ok("FETCH 1 (BODY[TEXT])").await;
    assert!(fetched[0].contains("\\Seen"), "{fetched:?}");
    assert_eq!(elsewhere.line().await, "* 1 FETCH (FLAGS (\\Seen))");
    elsewhere.send(b"DONE\r\n").await;
    while !elsewhere.line().await.starts_with("i OK") {}
    assert_eq!(search(&mut elsewhere, "UNSEEN").await, "* SEARCH 2 3");
    // Ann has read the second message and no other, and what she reads is unread for Bob.
    assert_eq!(ann.ok("STATUS Team (UNSEEN)").await, ["* STATUS \"Team\" (UNSEEN 2)"]);
    ann.ok("SELECT Team").await;
    assert_eq!(search(&mut ann, "SEEN").await, "* SEARCH 2");
    ann.ok("STORE 2:3 +FLAGS (\\Seen)").await;
    assert_eq!(search(&mut bob, "SEEN").await, "* SEARCH 1");
    let count = format!("* STATUS {TEAM} (UNSEEN 2)");
    assert_eq!(
        node.login_as(OTHER_USER).await.ok(&format!("STATUS {TEAM} (UNSEEN)")).await,
        std::slice::from_ref(&count)
    );
    assert!(bob.ok("LIST \"\" * RETURN (STATUS (UNSEEN))").await.contains(&count));
    // FLAGS replaces what Bob has read and the flags of the message.
    bob.ok("STORE 2 FLAGS (\\Seen \\Flagged)").await;
    bob.ok("STORE 1 FLAGS (\\Answered)").await;
    assert_eq!(search(&mut bob, "SEEN").await, "* SEARCH 2");
    assert_eq!(search(&mut ann, "SEEN").await, "* SEARCH 2 3");
    assert_eq!(search(&mut ann, "OR FLAGGED ANSWERED").await, "* SEARCH 1 2");
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_client_that_was_away_learns_what_was_read_meanwhile() {
    let node = Node::start().await;
    let (_, mut bob) = share(&node, "lrs").await;
    let mut elsewhere = node.login_as(OTHER_USER).await;
    bob.ok("ENABLE QRESYNC").await;
    let (selected, result) = bob.command(&format!("SELECT {TEAM}")).await;
    // Nothing can be changed that others see (RFC 4314 section 5.2).
    assert!(result.starts_with("OK [READ-ONLY]"), "{result}");
    assert!(selected.iter().any(|line| line.starts_with("* OK [PERMANENTFLAGS (\\Seen)]")), "{selected:?}");
    let (uidvalidity, before) = (code(&selected, "UIDVALIDITY"), code(&selected, "HIGHESTMODSEQ"));
    bob.ok("UNSELECT").await;
    elsewhere.ok(&format!("SELECT {TEAM}")).await;
    elsewhere.ok("STORE 2 +FLAGS.SILENT (\\Seen)").await;
    let status = elsewhere.ok(&format!("STATUS {TEAM} (HIGHESTMODSEQ)")).await;
    let selected = bob.ok(&format!("SELECT {TEAM} (QRESYNC ({uidvalidity} {before}))")).await;
    let after = code(&selected, "HIGHESTMODSEQ");
    let counted = format!("* STATUS {TEAM} (HIGHESTMODSEQ {after})");
    assert!(after > before && status.contains(&counted), "{status:?} {selected:?}");
    let changed: Vec<_> = selected.iter().filter(|line| line.contains(" FETCH ")).collect();
    assert_eq!(changed, [&format!("* 2 FETCH (UID 2 FLAGS (\\Seen) MODSEQ ({after}))")]);
    assert_eq!(bob.ok(&format!("FETCH 1:* (FLAGS) (CHANGEDSINCE {after})")).await.len(), 0);
    let (untagged, result) = bob.command(&format!("STORE 1:2 (UNCHANGEDSINCE {before}) -FLAGS (\\Seen)")).await;
    assert!(result.starts_with("OK [MODIFIED 2]"), "{untagged:?} {result}");
    assert_eq!(search(&mut bob, "SEEN").await, "* SEARCH 2");
    bob.ok(&format!("STORE 1:2 (UNCHANGEDSINCE {after}) -FLAGS (\\Seen)")).await;
    assert_eq!(search(&mut elsewhere, "SEEN").await, "* SEARCH");
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_messages_are_read_by_who_brings_them() {
    let node = Node::start().await;
    let (mut ann, mut bob) = share(&node, "lrswitek").await;
    bob.append(TEAM, "\\Seen \\Flagged", &message("four")).await;
    bob.append("INBOX", "\\Seen", &message("five")).await;
    bob.append("INBOX", "", &message("six")).await;
    bob.ok("SELECT INBOX").await;
    bob.ok(&format!("COPY 1:2 {TEAM}")).await;
    bob.ok(&format!("SELECT {TEAM}")).await;
    ann.ok("SELECT Team").await;
    assert_eq!(search(&mut bob, "SEEN").await, "* SEARCH 4 5");
    assert_eq!(search(&mut ann, "SEEN").await, "* SEARCH 2");
    // Within Ann's account both keep what they have read, and to his own Bob takes what he has.
    let below = TEAM.replace("Team", "Team/Done");
    bob.ok(&format!("CREATE {below}")).await;
    bob.ok(&format!("COPY 2:4 {below}")).await;
    bob.ok("COPY 2,5 Archive").await;
    ann.ok("SELECT Team/Done").await;
    assert_eq!(search(&mut ann, "SEEN").await, "* SEARCH 1");
    bob.ok(&format!("SELECT {below}")).await;
    assert_eq!(search(&mut bob, "SEEN").await, "* SEARCH 3");
    bob.ok("SELECT Archive").await;
    assert_eq!(search(&mut bob, "SEEN").await, "* SEARCH 2");
    // Without the right he keeps nothing of that.
    ann.ok(&format!("SETACL Team {OTHER_USER} lri")).await;
    bob.ok(&format!("COPY 2 {TEAM}")).await;
    bob.ok(&format!("SELECT {TEAM}")).await;
    bob.ok("FETCH 1 (BODY[TEXT])").await;
    assert_eq!(search(&mut bob, "SEEN").await, "* SEARCH 4 5");
    assert_eq!(ann.ok("STATUS Team (MESSAGES)").await, ["* STATUS \"Team\" (MESSAGES 7)"]);
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_guest_who_may_empty_the_inbox_can_mute() {
    let node = Node::start().await;
    let (mut ann, mut bob) = share(&node, "lrswite").await;
    bob.append("INBOX", "$muted", &message("four")).await;
    ann.ok("SELECT Team").await;
    for (inbox_rights, muted) in [("lrsw", "* SEARCH"), ("lrte", "* SEARCH 1 6 7")] {
        ann.ok(&format!("SETACL INBOX {OTHER_USER} {inbox_rights}")).await;
        bob.ok("SELECT INBOX").await;
        bob.ok(&format!("COPY 1 {TEAM}")).await;
        bob.append(TEAM, "$Muted", &message(inbox_rights)).await;
        bob.ok(&format!("SELECT {TEAM}")).await;
        bob.ok("STORE 1 +FLAGS ($muted other)").await;
        assert_eq!(search(&mut ann, "KEYWORD $muted").await, muted);
    }
    node.shut_down().await;
}
