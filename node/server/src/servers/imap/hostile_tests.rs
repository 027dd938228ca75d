//! Clients that want more than there is room for: entries without end, messages that contain themselves.

use crate::servers::harness::{Client, Node};
use protocols_imap::limits::imap::{APPEND_URLS_MAX, METADATA_ENTRIES_MAX};

/// Sets entries of INBOX, as many as a command may name.
async fn annotate(client: &mut Client, first: usize) -> String {
    let entries = (first..first + METADATA_ENTRIES_MAX).map(|number| format!("/private/e{number} \"x\""));
    client.command(&format!("SETMETADATA INBOX ({})", entries.collect::<Vec<_>>().join(" "))).await.1
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn of_ten_thousand_entries_of_a_mailbox_the_first_are_kept() {
    let node = Node::start().await;
    let mut client = node.login().await;
    assert!(annotate(&mut client, 0).await.starts_with("OK"));
    for first in (METADATA_ENTRIES_MAX..10_000).step_by(METADATA_ENTRIES_MAX) {
        let result = annotate(&mut client, first).await;
        assert!(result.starts_with("NO [METADATA TOOMANY]"), "{result}");
    }
    let told = client.ok("GETMETADATA INBOX (/private/e0 /private/e100)").await;
    assert_eq!(told, ["* METADATA \"INBOX\" (\"/private/e0\" \"x\" \"/private/e100\" NIL)"]);
    // One that is removed makes room.
    client.ok("SETMETADATA INBOX (/private/e0 NIL /private/e100 \"y\")").await;
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn messages_that_contain_the_one_before_many_times_stop_at_the_greatest_size() {
    let node = Node::start().await;
    let mut client = node.login().await;
    client.append("INBOX", "", &"0123456789".repeat(100)).await;
    let mut copies = 0;
    let refused = loop {
        copies += 1;
        let urls = vec![format!("URL /INBOX/;UID={copies}"); 30].join(" ");
        let (_, result) = client.command(&format!("APPEND INBOX CATENATE ({urls})")).await;
        if !result.starts_with("OK") {
            break result;
        }
        assert!(copies < 10, "the messages grow without end");
    };
    assert!(refused.starts_with("NO [TOOBIG]"), "{refused}");
    let urls = vec!["URL /INBOX/;UID=1"; APPEND_URLS_MAX + 1].join(" ");
    let (_, result) = client.command(&format!("APPEND INBOX CATENATE ({urls})")).await;
    assert!(result.starts_with("NO [LIMIT]"), "{result}");
    client.ok("NOOP").await;
    node.shut_down().await;
}
