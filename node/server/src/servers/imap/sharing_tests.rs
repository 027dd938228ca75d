//! Mailboxes that users share (RFC 4314), between accounts in different shards.

use crate::servers::harness::{Client, Node, OTHER_USER, USER};
use model::directory::registry;

fn message(subject: &str, body: &str) -> String {
    format!("Subject: {subject}\r\n\r\n{body}\r\n")
}

/// A mailbox of ann as bob calls it.
fn anns(mailbox: &str) -> String {
    format!("\"Other Users/{USER}/{mailbox}\"")
}

async fn refused(client: &mut Client, command: &str, code: &str) {
    let (untagged, result) = client.command(command).await;
    assert!(result.starts_with(&format!("NO {code}")), "{command}: {untagged:?} {result}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_user_sees_what_is_shared_until_it_is_not() {
    let node = Node::start().await;
    let (mut ann, mut bob) = (node.login().await, node.login_as(OTHER_USER).await);
    ann.ok("CREATE Team/Plans").await;
    ann.append("Team/Plans", "", &message("one", "text")).await;
    let (plans, own) = (anns("Team/Plans"), bob.ok("LIST \"\" *").await);
    refused(&mut bob, &format!("SELECT {plans}"), "[NONEXISTENT]").await;
    refused(&mut bob, &format!("MYRIGHTS {plans}"), "[NONEXISTENT]").await;
    ann.ok(&format!("SETACL Team/Plans {OTHER_USER} lrs")).await;
    let listed = bob.ok("LIST \"\" * RETURN (MYRIGHTS STATUS (MESSAGES))").await;
    assert!(listed.contains(&format!("* LIST (\\HasNoChildren) \"/\" {plans}")), "{listed:?}");
    assert!(listed.contains(&format!("* STATUS {plans} (MESSAGES 1)")), "{listed:?}");
    assert!(listed.contains(&format!("* MYRIGHTS {plans} \"lrs\"")), "{listed:?}");
    bob.ok(&format!("SUBSCRIBE {plans}")).await;
    assert!(bob.ok("LSUB \"\" *").await.iter().any(|line| line.ends_with(&plans)));
    let selected = bob.ok(&format!("SELECT {plans}")).await;
    assert!(selected.iter().any(|line| line.starts_with("* OK [PERMANENTFLAGS (\\Seen)]")), "{selected:?}");
    let fetched = bob.ok("FETCH 1 (BODY[TEXT])").await;
    assert!(fetched[0].contains("text") && fetched[0].contains("\\Seen"), "{fetched:?}");
    assert_eq!(bob.ok("SEARCH BODY text").await, ["* SEARCH 1"]);
    assert_eq!(bob.ok("SORT (SUBJECT) UTF-8 ALL").await, ["* SORT 1"]);
    // News come as in a mailbox of one's own.
    bob.send(b"i IDLE\r\n").await;
    assert!(bob.line().await.starts_with('+'));
    ann.append("Team/Plans", "", &message("two", "text")).await;
    assert_eq!(bob.line().await, "* 2 EXISTS");
    bob.send(b"DONE\r\n").await;
    while !bob.line().await.starts_with("i OK") {}
    // The right goes along when the mailbox gets another name, and ends with the next command.
    ann.ok("RENAME Team/Plans Team/Done").await;
    assert_eq!(bob.ok(&format!("MYRIGHTS {}", anns("Team/Done"))).await.len(), 1);
    ann.ok(&format!("DELETEACL Team/Done {OTHER_USER}")).await;
    refused(&mut bob, "FETCH 1 (FLAGS)", "[NOPERM]").await;
    assert_eq!(bob.line().await, "* BYE The right to read the selected mailbox was revoked");
    let mut bob = node.login_as(OTHER_USER).await;
    assert_eq!(bob.ok("LIST \"\" *").await, own);
    assert!(bob.ok("LIST (SUBSCRIBED) \"\" *").await.iter().any(|line| line.contains("\\NonExistent")));
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn old_rows_cannot_say_that_an_owner_shares_nothing() {
    let node = Node::start().await;
    let mut bob = node.login_as(OTHER_USER).await;
    // The directory knows of a share that the owner's rows here lack.
    node.set(registry::SHARED_WITH_ANYONE.of(node.owner.id), Some("yes")).await;
    bob.ok(&format!("SUBSCRIBE {}", anns("Team"))).await;
    bob.ok("LIST \"\" *").await;
    node.lose_the_others().await;
    let (listed, result) = bob.command("LIST \"\" *").await;
    assert!(result.starts_with("NO [UNAVAILABLE]"), "{result}");
    assert!(listed.iter().any(|line| line.ends_with("\"INBOX\"")), "{listed:?}");
    assert!(listed.contains(&format!("* LIST (\\Noselect \\HasNoChildren) \"/\" {}", anns("Team"))), "{listed:?}");
    refused(&mut bob, "ESEARCH IN (subscribed) ALL", "[UNAVAILABLE]").await;
    refused(&mut bob, &format!("STATUS {} (MESSAGES)", anns("Team")), "[UNAVAILABLE]").await;
    assert!(bob.ok("LSUB \"\" *").await.iter().any(|line| line.ends_with(&anns("Team"))));
    bob.ok("LIST \"\" %").await;
    node.shut_down().await;
}

/// Commands with the rights that each needs, beside `r`. `SHARED` is a mailbox with two messages, the second of which
/// has `\Deleted`, `SPARE` one where everything is allowed, and `NEW` a name that nobody has.
const COMMANDS: [(&str, &str); 24] = [
    ("SELECT SHARED", "r"),
    ("EXAMINE SHARED", "r"),
    ("STATUS SHARED (MESSAGES)", "r"),
    ("CREATE SHARED/NEW", "k"),
    ("DELETE SHARED", "x"),
    ("RENAME SPARE SHARED/NEW", "k"),
    ("RENAME SHARED SPARE/NEW", "x"),
    ("GETACL SHARED", "a"),
    ("SETACL SHARED anyone l", "a"),
    ("DELETEACL SHARED anyone", "a"),
    ("LISTRIGHTS SHARED anyone", "a"),
    ("GETMETADATA SHARED /shared/comment", "l"),
    ("SETMETADATA SHARED (/shared/comment \"x\")", "lw"),
    ("APPEND SHARED {3+}\r\nx\r\n", "i"),
    ("APPEND INBOX CATENATE (URL \"/SHARED/;UID=1\")", "r"),
    ("selected COPY 1 SHARED", "i"),
    ("selected MOVE 1 INBOX", "te"),
    ("selected STORE 1 +FLAGS (\\Seen)", "s"),
    ("selected STORE 1 +FLAGS (\\Flagged)", "w"),
    ("selected STORE 1 +FLAGS (later)", "w"),
    ("selected STORE 1 +FLAGS (\\Deleted)", "t"),
    ("selected EXPUNGE", "e"),
    ("selected UID EXPUNGE 1:*", "e"),
    ("selected REPLACE 1 INBOX {3+}\r\nx\r\n", "te"),
];

const ALL: &str = "lrswipkxtea";

/// The command for the mailboxes of one case.
fn filled_in(command: &str, number: u32) -> String {
    let quoted = |name: &str| anns(&format!("Parent/{name}{number}"));
    let below = |name: &str| quoted(name).replace(&format!("{name}{number}\""), &format!("{name}{number}/new\""));
    let url = format!("/Other%20Users/{USER}/Parent/shared{number}/;");
    let command = command.replace("/SHARED/;", &url).replace("SHARED/NEW", &below("shared"));
    let command = command.replace("SPARE/NEW", &below("spare")).replace("SHARED", &quoted("shared"));
    command.replace("SPARE", &quoted("spare"))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_command_needs_its_rights() {
    let node = Node::start().await;
    let mut ann = node.login().await;
    ann.ok("CREATE Parent").await;
    node.set(registry::groups_of(node.other_user).of("team"), Some("yes")).await;
    ann.ok(&format!("SETACL Parent {OTHER_USER} {ALL}")).await;
    let mut number = 0;
    for (command, needed) in COMMANDS {
        let without_one = needed.chars().map(|right| (ALL.replace(right, ""), false));
        for (rights, is_allowed) in without_one.chain([(format!("r{needed}"), true)]) {
            number += 1;
            let name = format!("Parent/shared{number}");
            ann.ok(&format!("CREATE Parent/spare{number}")).await;
            ann.ok(&format!("CREATE {name}")).await;
            ann.append(&name, "", &message("one", "text")).await;
            ann.append(&name, "\\Deleted", &message("two", "text")).await;
            // A group gives the same rights as the user's own entry, which is inherited.
            ann.ok(&format!("DELETEACL {name} {OTHER_USER}")).await;
            let identifier = if number % 2 == 0 { OTHER_USER } else { "$team" };
            ann.ok(&format!("SETACL {name} {identifier} {rights}")).await;
            let mut bob = node.login_as(OTHER_USER).await;
            let mut command = command;
            if let Some(rest) = command.strip_prefix("selected ") {
                bob.ok(&filled_in("SELECT SHARED", number)).await;
                command = rest;
            }
            let (_, result) = bob.command(&filled_in(command, number)).await;
            assert_eq!(result.starts_with("OK"), is_allowed, "{command} with {rights}: {result}");
        }
    }
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn messages_go_between_accounts_with_the_flags_that_may_be_set() {
    let node = Node::start().await;
    let (mut ann, mut bob) = (node.login().await, node.login_as(OTHER_USER).await);
    ann.ok("CREATE Team").await;
    ann.ok(&format!("SETACL Team {OTHER_USER} lriste")).await;
    let (team, large) = (anns("Team"), "0123456789\r\n".repeat(20_000));
    bob.append("INBOX", "\\Seen \\Flagged later", &message("small", "text")).await;
    bob.append("INBOX", "\\Deleted", &message("large", &large)).await;
    let selected = bob.ok("SELECT INBOX").await;
    let (_, copied) = bob.command(&format!("COPY 1:2 {team}")).await;
    assert!(copied.starts_with("OK [COPYUID ") && copied.contains(" 1:2 1:2]"), "{copied}");
    bob.ok(&format!("MOVE 1 {team}")).await;
    assert!(bob.ok("FETCH 1:* (UID)").await == ["* 1 FETCH (UID 2)"], "{selected:?}");
    ann.ok("SELECT Team").await;
    let fetched = ann.ok("FETCH 1:* (FLAGS RFC822.SIZE)").await;
    let size = |body: &str| message("small", body).len();
    // What Bob has read is not read by Ann.
    let expected = [("", size("text")), ("\\Deleted", size(&large)), ("", size("text"))];
    let line = |(at, (flags, size)): (usize, &(&str, usize))| {
        format!("* {} FETCH (FLAGS ({flags}) RFC822.SIZE {size})", at + 1)
    };
    assert_eq!(fetched, expected.iter().enumerate().map(line).collect::<Vec<_>>());
    // And back.
    bob.ok(&format!("SELECT {team}")).await;
    bob.ok("UID MOVE 2 Archive").await;
    let left = ["* 1 FETCH (UID 1 FLAGS (\\Seen))", "* 2 FETCH (UID 3 FLAGS (\\Seen))"];
    assert_eq!(bob.ok("UID FETCH 1:* (UID FLAGS)").await, left);
    bob.ok("SELECT Archive").await;
    let fetched = bob.ok("FETCH 1 (FLAGS BODY.PEEK[TEXT])").await;
    assert!(fetched[0].contains("\\Deleted") && fetched[0].contains(large.as_str()));
    // What cannot be stored there is refused, and nothing is lost.
    refused(&mut bob, &format!("MOVE 1 {}", anns("Nowhere")), "[TRYCREATE]").await;
    refused(&mut bob, &format!("RENAME Archive {}", anns("Team/Archive")), "[NOPERM]").await;
    assert_eq!(bob.ok("FETCH 1 (UID)").await, ["* 1 FETCH (UID 1)"]);
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lists_name_everybody_and_deny_rights_and_are_inherited() {
    let node = Node::start().await;
    node.add_accounts().await;
    let (mut ann, mut bob) = (node.login().await, node.login_as(OTHER_USER).await);
    ann.ok("CREATE Public").await;
    ann.ok("SETACL Public authenticated lrk").await;
    ann.ok(&format!("SETACL Public -{OTHER_USER} r")).await;
    let list = format!("* ACL \"Public\" \"{USER}\" \"lrswipkxteacd\" \"anyone\" \"lrkc\" \"-{OTHER_USER}\" \"r\"");
    assert_eq!(ann.ok("GETACL Public").await, [list]);
    assert_eq!(
        bob.ok(&format!("MYRIGHTS {}", anns("Public"))).await,
        [format!("* MYRIGHTS {} \"lkc\"", anns("Public"))]
    );
    refused(&mut bob, &format!("SELECT {}", anns("Public")), "[NOPERM]").await;
    assert!(bob.ok("LIST \"\" *").await.iter().any(|line| line.ends_with(&anns("Public"))));
    bob.ok(&format!("CREATE {}", anns("Public/a/b"))).await;
    assert_eq!(ann.ok("GETACL Public/a/b").await[0].matches("anyone").count(), 1);
    assert_eq!(ann.ok("GETACL Public/a").await[0].matches("anyone").count(), 1);
    for refusal in [format!("{USER} lr"), "nobody@example.org lr".to_owned(), "$team lr".to_owned()] {
        refused(&mut ann, &format!("SETACL Public {refusal}"), "[CANNOT]").await;
    }
    ann.ok(&format!("SETACL Public {USER} +a")).await;
    for mailbox in ["Public", "Public/a", "Public/a/b"] {
        ann.ok(&format!("DELETEACL {mailbox} anyone")).await;
    }
    assert!(!bob.ok("LIST \"\" *").await.iter().any(|line| line.contains("Other Users")));
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn mailboxes_that_belong_to_nobody_have_a_namespace_of_their_own() {
    let node = Node::start().await;
    node.add_accounts().await;
    let (mut ann, mut bob) = (node.login().await, node.login_as(OTHER_USER).await);
    assert_eq!(
        bob.ok("NAMESPACE").await,
        ["* NAMESPACE ((\"\" \"/\")) ((\"Other Users/\" \"/\")) ((\"Shared/\" \"/\"))"]
    );
    ann.ok("CREATE Team").await;
    ann.ok("SETACL Team anyone lrk").await;
    let (of_ann, of_nobody) = (anns("Team"), anns("Team").replace("Other Users", "Shared"));
    let shared = registry::SHARED_ACCOUNT.of(node.owner.id);
    for (value, name, other) in [(None, &of_ann, &of_nobody), (Some("yes"), &of_nobody, &of_ann)] {
        node.set(shared.clone(), value).await;
        let listed = bob.ok("LIST \"\" *").await;
        assert!(listed.iter().any(|line| line.ends_with(name.as_str())), "{listed:?}");
        assert!(!listed.iter().any(|line| line.ends_with(other.as_str())), "{listed:?}");
        bob.ok(&format!("SELECT {name}")).await;
        refused(&mut bob, &format!("SELECT {other}"), "[NONEXISTENT]").await;
        bob.ok(&format!("CREATE {}", name.replace("Team", &format!("Team/{}", value.is_some())))).await;
    }
    assert!(ann.ok("LIST \"\" Team/*").await.len() == 2);
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn members_of_a_group_have_its_rights_while_they_are_in_it() {
    let node = Node::start().await;
    node.add_accounts().await;
    let (mut ann, mut bob) = (node.login().await, node.login_as(OTHER_USER).await);
    ann.ok("CREATE Team").await;
    refused(&mut ann, "SETACL Team $sales lr", "[CANNOT]").await;
    let member = registry::groups_of(node.other_user).of("sales");
    node.set(member.clone(), Some("yes")).await;
    ann.ok("SETACL Team $Sales lr").await;
    ann.ok("SETACL Team group:sales +s").await;
    let team = anns("Team");
    assert!(ann.ok("GETACL Team").await[0].ends_with(" \"$sales\" \"lrs\""));
    assert_eq!(bob.ok(&format!("MYRIGHTS {team}")).await, [format!("* MYRIGHTS {team} \"lrs\"")]);
    assert!(bob.ok("LIST \"\" *").await.iter().any(|line| line.ends_with(&team)));
    bob.ok(&format!("SELECT {team}")).await;
    // Rights can be taken from a group that others have.
    ann.ok("SETACL Team anyone lri").await;
    ann.ok("SETACL Team -$sales i").await;
    assert_eq!(bob.ok(&format!("MYRIGHTS {team}")).await, [format!("* MYRIGHTS {team} \"lrs\"")]);
    ann.ok("DELETEACL Team anyone").await;
    node.set(member.clone(), None).await;
    let (_, result) = bob.command("FETCH 1:* (FLAGS)").await;
    assert!(result.starts_with("NO"), "{result}");
    let mut bob = node.login_as(OTHER_USER).await;
    refused(&mut bob, &format!("SELECT {team}"), "[NONEXISTENT]").await;
    assert!(!bob.ok("LIST \"\" *").await.iter().any(|line| line.ends_with(&team)));
    ann.ok("DELETEACL Team $sales").await;
    ann.ok("DELETEACL Team -$sales").await;
    node.set(member, Some("yes")).await;
    refused(&mut bob, &format!("SELECT {team}"), "[NONEXISTENT]").await;
    node.shut_down().await;
}
