//! Extensions whose other half is the mailbox service: parts of stored messages, notifications, many mailboxes, another login.

use crate::net::deflate::Deflate;
use crate::servers::harness::{Client, Node, OTHER, PASSWORD, USER};
use bytes::BytesMut;
use tokio::io::AsyncBufReadExt;

fn message(subject: &str, body: &str) -> String {
    format!("Subject: {subject}\r\n\r\n{body}\r\n")
}

/// Reads lines up to the one with `what`.
async fn until(client: &mut Client, what: &str) -> Vec<String> {
    let mut lines = vec![client.line().await];
    while !lines.last().is_some_and(|line| line.contains(what)) {
        lines.push(client.line().await);
    }
    lines
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn parts_of_stored_messages_become_a_new_one() {
    let node = Node::start().await;
    let mut client = node.login().await;
    // One in its entry, one in a file.
    for size in [10, 50_000] {
        client.append("INBOX", "", &message("old", &"0123456789\0\n".repeat(size))).await;
    }
    let text = "TEXT {14+}\r\nSubject: new\r\n";
    let url = |uid| format!("URL /INBOX/;UID={uid}/;SECTION=TEXT/;PARTIAL=0.120");
    let (_, result) = client.command(&format!("APPEND Sent CATENATE ({text} {} {})", url(1), url(2))).await;
    assert!(result.starts_with("OK [APPENDUID "), "{result}");
    client.ok("APPEND Sent CATENATE (URL /INBOX/;UID=2 URL /INBOX/;UID=2)").await;
    client.ok("SELECT Sent").await;
    let sizes = client.ok("FETCH 1:2 (RFC822.SIZE)").await;
    let whole = 2 * (message("old", "").len() + 12 * 50_000);
    assert_eq!(sizes, ["* 1 FETCH (RFC822.SIZE 254)".to_owned(), format!("* 2 FETCH (RFC822.SIZE {whole})")]);
    // Octets are copied as they are.
    let copied = client.ok("FETCH 1 (BINARY.PEEK[]<14.12>)").await;
    assert!(copied[0].ends_with("0123456789\0\n)"), "{copied:?}");
    let (_, result) = client.command("APPEND Sent CATENATE (URL /INBOX/;UID=3)").await;
    assert!(result.starts_with("NO [BADURL /INBOX/;UID=3]"), "{result}");
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_session_hears_of_other_mailboxes_between_commands() {
    let node = Node::start().await;
    let (mut client, mut other) = (node.login().await, node.login().await);
    client.append("INBOX", "", &message("one", "text")).await;
    client.ok("SELECT INBOX").await;
    let events = "MessageNew MessageExpunge FlagChange";
    let set = format!(
        "NOTIFY SET STATUS (selected (MessageNew (UID PREVIEW) MessageExpunge)) (personal ({events} MailboxName))"
    );
    let told = client.ok(&set).await;
    assert!(told.iter().any(|line| line.starts_with("* STATUS \"Sent\" (MESSAGES 0")), "{told:?}");
    other.append("Sent", "", &message("two", "text")).await;
    assert!(client.line().await.starts_with("* STATUS \"Sent\" (MESSAGES 1 UIDNEXT 2 "));
    other.ok("SELECT Sent").await;
    other.ok("STORE 1 +FLAGS.SILENT (\\Seen)").await;
    assert!(client.line().await.contains("UNSEEN 0"));
    other.ok("CREATE new").await;
    assert_eq!(client.line().await, "* LIST (\\HasNoChildren) \"/\" \"new\"");
    other.ok("RENAME new newer").await;
    assert_eq!(client.line().await, "* LIST (\\HasNoChildren) \"/\" \"newer\" (\"OLDNAME\" (\"new\"))");
    other.append("INBOX", "", &message("three", "news")).await;
    let told = until(&mut client, "FETCH").await;
    assert_eq!(told, ["* 2 EXISTS", "* 0 RECENT", "* 2 FETCH (UID 2 PREVIEW \"news\")"]);
    client.ok("NOTIFY NONE").await;
    other.append("INBOX", "", &message("four", "text")).await;
    assert!(client.ok("NOOP").await.is_empty());
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn many_mailboxes_are_searched_and_none_is_left() {
    let node = Node::start().await;
    let mut client = node.login().await;
    for mailbox in ["INBOX", "Sent", "Archive"] {
        client.append(mailbox, "", &message(mailbox, "text")).await;
    }
    client.ok("SELECT INBOX").await;
    let found = client.ok("ESEARCH IN (personal) BODY text").await;
    assert_eq!(found.len(), 3, "{found:?}");
    assert!(found[0].contains("MAILBOX \"Archive\"") && found[0].ends_with(" UID ALL 1"), "{found:?}");
    assert_eq!(client.ok("SEARCH SUBJECT inbox").await, ["* SEARCH 1"]);
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_session_logs_in_again_and_compression_ends_with_the_old_login() {
    let node = Node::start().await;
    let mut client = node.login().await;
    client.ok("COMPRESS DEFLATE").await;
    let mut deflate = Deflate::new(Vec::new());
    let packed = deflate.pack(b"c1 UNAUTHENTICATE\r\n").unwrap();
    client.send(&packed).await;
    let mut text = BytesMut::new();
    while !deflate.has_ended() {
        deflate.take(client.stream.fill_buf().await.unwrap());
        let taken = client.stream.buffer().len();
        client.stream.consume(taken);
        while deflate.unpack(&mut text, 4096).unwrap() > 0 {}
    }
    assert_eq!(&text[..], b"c1 OK UNAUTHENTICATE completed\r\n");
    let (_, result) = client.command("SELECT INBOX").await;
    assert!(result.starts_with("BAD"), "{result}");
    client.ok(&format!("LOGIN {USER} \"{PASSWORD}\"")).await;
    client.ok("SELECT INBOX").await;
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn metadata_that_others_change_is_told_and_own_changes_are_not() {
    let node = Node::start().await;
    let (mut client, mut other) = (node.login().await, node.login().await);
    client.ok("SETMETADATA Sent (/private/comment \"a\" /private/color \"b\")").await;
    let events = "MessageNew MessageExpunge MailboxMetadataChange ServerMetadataChange";
    client.ok(&format!("NOTIFY SET (personal ({events}))")).await;
    client.ok("SETMETADATA Sent (/private/comment \"b\")").await;
    client.append("Sent", "", &message("own", "text")).await;
    assert!(client.ok("NOOP").await.is_empty());
    other.ok("SETMETADATA Sent (/private/comment NIL /private/color \"b\")").await;
    assert_eq!(client.line().await, "* METADATA \"Sent\" \"/private/comment\"");
    other.ok("SETMETADATA \"\" (/private/comment \"b\")").await;
    assert_eq!(client.line().await, "* METADATA \"\" \"/private/comment\"");
    other.append("Sent", "", &message("two", "text")).await;
    assert!(client.line().await.starts_with("* STATUS \"Sent\" (MESSAGES 2 UIDNEXT 3 "));
    let listed = client.ok("LIST \"\" Sent RETURN (METADATA (/private/comment /private/color))").await;
    assert_eq!(listed[1], "* METADATA \"Sent\" (\"/private/comment\" NIL \"/private/color\" \"b\")");
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_url_lets_another_user_read_a_part_until_its_key_is_reset() {
    let node = Node::start().await;
    let (mut client, mut other) = (node.login().await, node.login_as(OTHER).await);
    client.append("INBOX", "", &message("one", "secret")).await;
    let url = |access: &str| format!("imap://ann%40example.org@localhost/INBOX/;UID=1/;SECTION=TEXT;URLAUTH={access}");
    let mut authorized = Vec::new();
    for access in ["authuser", "user+ben%40example.org", "user+ann%40example.org", "submit+ben%40example.org"] {
        let told = client.ok(&format!("GENURLAUTH \"{}\" INTERNAL", url(access))).await;
        authorized.push(told[0].strip_prefix("* GENURLAUTH ").unwrap().to_owned());
    }
    let is_read = async |client: &mut Client, url: &str| {
        let told = client.ok(&format!("URLFETCH {url}")).await;
        assert!(told[0].starts_with(&format!("* URLFETCH {url} ")), "{told:?}");
        !told[0].ends_with(" NIL") && told.iter().any(|line| line.contains("secret"))
    };
    let mut read = Vec::new();
    for url in &authorized {
        read.push(is_read(&mut other, url).await);
    }
    assert_eq!(read, [true, true, false, false]);
    assert!(!is_read(&mut other, &authorized[0].replace("UID=1", "UID=2")).await, "another URL");
    let expired = url("authuser").replace(";URLAUTH", ";EXPIRE=2020-01-01T00:00:00Z;URLAUTH");
    let told = client.ok(&format!("GENURLAUTH \"{expired}\" INTERNAL")).await;
    assert!(!is_read(&mut other, told[0].strip_prefix("* GENURLAUTH ").unwrap()).await);
    let (_, result) = other.command(&format!("GENURLAUTH \"{}\" INTERNAL", url("authuser"))).await;
    assert!(result.starts_with("BAD "), "{result}");
    client.ok("RESETKEY INBOX").await;
    assert!(!is_read(&mut other, &authorized[0]).await);
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_keys_of_all_mailboxes_are_reset_however_many_there_are() {
    let node = Node::start().await;
    let mut client = node.login().await;
    let mut last = String::new();
    // One entry changes fewer.
    for number in 0..=model::limits::OBJECTS_PER_ENTRY_MAX {
        client.ok(&format!("CREATE m{number}")).await;
        let url = format!("imap://ann%40example.org@localhost/m{number}/;UID=1/;SECTION=TEXT;URLAUTH=authuser");
        let told = client.ok(&format!("GENURLAUTH \"{url}\" INTERNAL")).await;
        told[0].strip_prefix("* GENURLAUTH ").unwrap().clone_into(&mut last);
    }
    let last_mailbox = format!("m{}", model::limits::OBJECTS_PER_ENTRY_MAX);
    client.append(&last_mailbox, "", &message("one", "secret")).await;
    let read = client.ok(&format!("URLFETCH {last}")).await;
    assert!(!read[0].ends_with(" NIL"), "{read:?}");
    client.ok("RESETKEY").await;
    let read = client.ok(&format!("URLFETCH {last}")).await;
    assert!(read[0].ends_with(" NIL"), "{read:?}");
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn administrators_set_their_quota_and_others_do_not() {
    let node = Node::start().await;
    node.add_accounts().await;
    let (mut admin, mut other) = (node.login().await, node.login_as(OTHER).await);
    let told = admin.ok("SETQUOTA \"User quota\" (STORAGE 512)").await;
    assert!(told[0].starts_with("* QUOTA \"User quota\" (STORAGE 0 512 MAILBOX "), "{told:?}");
    let (_, result) = other.command("SETQUOTA \"User quota\" (STORAGE 512)").await;
    assert!(result.starts_with("NO [NOPERM]"), "{result}");
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_multiappend_beyond_one_entry_keeps_the_order_of_its_messages() {
    let node = Node::start().await;
    let mut client = node.login().await;
    // Those behind the first megabyte are staged; the last one has the body of one before it.
    let texts = (0..1_100).chain([1_000]).map(|number| message(&format!("n{number}"), &"x".repeat(1_200)));
    let literals: String = texts.map(|text| format!(" {{{}+}}\r\n{text}", text.len())).collect();
    let (_, result) = client.command(&format!("APPEND INBOX{literals}")).await;
    assert!(result.starts_with("OK [APPENDUID ") && result.contains(" 1:1101]"), "{result}");
    client.ok("SELECT INBOX").await;
    assert!(client.ok("SEARCH SUBJECT n1000").await[0].starts_with("* SEARCH 1001 1101"));
    node.shut_down().await;
}
