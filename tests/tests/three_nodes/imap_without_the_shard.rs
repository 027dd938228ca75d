//! IMAP on the fourth node, which has no replica of the account's shard.

use super::jmap_without_the_shard::{counters, outsider};
use clients::imap::Imap;
use tests::cluster::{Cluster, PATIENCE};

const ANN: &str = "ann@example.org";
const BOB: &str = "bob@example.org";
const MESSAGES: usize = 12;
/// With the most delegations that each may take, however many messages and folders there are.
const COMMANDS: [(&str, f64); 9] = [
    ("LIST \"\" * RETURN (STATUS (MESSAGES SIZE))", 2.0),
    ("EXAMINE INBOX", 2.0),
    ("UID FETCH 1:* (FLAGS ENVELOPE BODYSTRUCTURE RFC822.HEADER)", 2.0),
    ("FETCH 2:3 (BODY.PEEK[] BINARY.PEEK[1]<2.5>)", 1.0),
    ("UID SEARCH TEXT quince7", 2.0),
    ("UID SEARCH OR SEEN FUZZY BODY quince3", 2.0),
    ("SORT (REVERSE SUBJECT) UTF-8 LARGER 1", 3.0),
    ("THREAD REFERENCES UTF-8 ALL", 2.0),
    ("GETMETADATA INBOX /private/comment", 1.0),
];

fn answers(imap: &mut Imap) -> Vec<String> {
    COMMANDS.iter().map(|(command, _)| imap.ok(command).unwrap().text()).collect()
}

/// Whether every command was delegated, within its bound. Not so while the shard moves.
fn is_delegated(cluster: &Cluster, node: usize, expected: &[String]) -> bool {
    let (mut imap, mut is_within_bounds) = (cluster.imap(node, ANN).unwrap(), true);
    for ((command, most), expected) in COMMANDS.iter().zip(expected) {
        let [delegated, fallbacks] = counters(cluster, node);
        assert_eq!(imap.ok(command).unwrap().text(), *expected, "{command}");
        let after = counters(cluster, node);
        is_within_bounds &= (1.0..=*most).contains(&(after[0] - delegated)) && after[1] <= fallbacks;
    }
    is_within_bounds
}

#[test]
fn commands_take_few_round_trips_and_answer_as_on_the_leader() {
    let cluster = Cluster::start(4);
    cluster.add_account(ANN);
    cluster.add_account(BOB);
    let mut on_leader = cluster.imap(cluster.leader_of(ANN), ANN).unwrap();
    for number in 1..=MESSAGES {
        let message = format!("From: <bob@example.net>\r\nSubject: fruit {number}\r\n\r\na quince{number}\r\n");
        let flags = if number == 5 { "\\Seen" } else { "" };
        assert!(on_leader.append("INBOX", flags, message.as_bytes()).unwrap().status.starts_with("OK"));
    }
    on_leader.ok("SETMETADATA INBOX (/private/comment \"ripe\")").unwrap();
    on_leader.ok(&format!("SETACL INBOX {BOB} lr")).unwrap();
    let expected = answers(&mut cluster.imap(cluster.leader_of(ANN), ANN).unwrap());
    assert_eq!(expected[4..6], ["* SEARCH 7\n", "* SEARCH 3 5\n"]);
    let node = cluster.wait_for("reads that other nodes serve", PATIENCE, || {
        outsider(&cluster).filter(|node| is_delegated(&cluster, *node, &expected))
    });

    let (mut bob, shared) = (cluster.imap(node, BOB).unwrap(), format!("\"Other Users/{ANN}/INBOX\""));
    let listed = bob.ok("LIST \"\" * RETURN (STATUS (MESSAGES))").unwrap().text();
    assert!(listed.contains(&format!("STATUS {shared} (MESSAGES {MESSAGES})")), "{listed}");
    bob.ok(&format!("SELECT {shared}")).unwrap();
    bob.ok("COPY 1:* INBOX").unwrap();
    on_leader.ok(&format!("SETACL INBOX {BOB} l")).unwrap();
    let revoked = bob.command("FETCH 1 BODY.PEEK[]").unwrap();
    assert!(revoked.status.starts_with("NO [NOPERM]") && !revoked.text().contains("quince"), "{}", revoked.status);
    let mut bob = cluster.imap(node, BOB).unwrap();
    assert_eq!(bob.ok("SELECT INBOX").unwrap().exists(), Some(MESSAGES as u64));
    assert!(bob.ok("FETCH 7 BODY.PEEK[TEXT]").unwrap().text().contains("a quince7"));
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_literal_continues_when_its_delegate_is_killed() {
    let mut cluster = Cluster::start(4);
    cluster.add_account(ANN);
    // More than the buffers between the delegate and the client hold.
    let lines: String = (0..300_000).map(|number| format!("{number:064}\r\n")).collect();
    let message = format!("Subject: large\r\n\r\n{lines}");
    assert!(cluster.imap(0, ANN).unwrap().append("INBOX", "", message.as_bytes()).unwrap().status.starts_with("OK"));
    // Both other replicas are needed for a quorum.
    cluster.wait_whole();
    let node = cluster.wait_for("a node without the shard", PATIENCE, || outsider(&cluster));
    let (mut imap, leader) = (cluster.imap(node, ANN).unwrap(), cluster.leader_of(ANN));
    imap.ok("EXAMINE INBOX").unwrap();

    let tag = imap.start("FETCH 1 BODY.PEEK[]").unwrap();
    cluster.wait_until("a literal", PATIENCE, || imap.get_ref().peek(&mut [0; 1_000]).unwrap() == 1_000);
    cluster.kill(leader);
    let mut responses = Vec::new();
    let status = imap.finish_with(&tag, |response| responses.push(response)).unwrap();
    assert!(status.starts_with("OK"), "{status}");
    let expected = format!("* 1 FETCH (BODY[] {{{}}}\r\n{message})", message.len());
    responses.retain(|response| !response.starts_with(b"* OK"));
    assert!(responses == [expected.into_bytes()], "wrong bytes");
    imap.ok("NOOP").unwrap();
}
