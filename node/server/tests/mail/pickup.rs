//! Mail of the sendmail command, from a spooled file on: completed, delivered once, and bounced where it is refused.

use crate::sessions::Node;
use crate::world::{BEN, Plan};
use cluster::{Clock as _, SystemClock};
use node_server::pickup::submit;
use node_server::spool::Spooled;
use std::io::{Seek as _, Write as _};

const UID: u32 = 54_321;

fn spooled(sender: &str, recipients: &[&str], text: &str) -> Spooled {
    let mut content = tempfile::tempfile().unwrap();
    content.write_all(text.as_bytes()).unwrap();
    content.rewind().unwrap();
    Spooled {
        id: [1; 16],
        uid: UID,
        spooled_at: SystemClock.now(),
        sender: Some(sender.to_owned()),
        recipients: recipients.iter().map(|to| (*to).to_owned()).collect(),
        full_name: Some("Cron Daemon".to_owned()),
        notify: None,
        ret: None,
        envelope_id: None,
        size: text.len() as u64,
        content,
    }
}

async fn start() -> Node {
    Node::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_repeated_attempt_delivers_and_bounces_once() {
    let (node, spooled_at) = (start().await, SystemClock.now());
    for _ in 0..2 {
        let mail = spooled("www-data", &["ben", "nobody"], "To: ben\r\nSubject: s\r\n\r\noutput\r\n");
        submit(&node.smtp, &[], Spooled { spooled_at, ..mail }).await.unwrap();
        node.world.drained().await;
    }
    // The sender has no mailbox, and ann is the postmaster.
    let (bounces, delivered) = (node.world.inbox(0), node.world.inbox(1));
    assert_eq!((bounces.len(), delivered.len()), (1, 1));
    assert!(bounces[0].contains("nobody@example.org") && bounces[0].contains("output"), "{}", bounces[0]);
    for field in [
        "Received: by node.example.org (mailnode, from userid 54321)\r\n",
        "From: Cron Daemon <www-data@example.org>\r\n",
        "To: ben@example.org\r\n",
        "Date: ",
        "Message-ID: ",
    ] {
        assert!(delivered[0].contains(&format!("\r\n{field}")), "{field}: {}", delivered[0]);
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_user_who_may_not_send_reaches_nobody_by_the_bounce() {
    let node = start().await;
    submit(&node.smtp, &["0".to_owned()], spooled(BEN.0, &["ben"], "Subject: s\r\n\r\ntext\r\n")).await.unwrap();
    node.world.drained().await;
    assert_eq!(node.world.inbox(1).len(), 0);
    assert!(node.world.inbox(0)[0].contains("sendmail-user"));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_over_a_bound_goes_back_to_its_sender() {
    let node = start().await;
    let text = format!("{}\r\ntext\r\n", "Received: by x; date\r\n".repeat(60));
    submit(&node.smtp, &[], spooled(BEN.0, &["ann"], &text)).await.unwrap();
    node.world.drained().await;
    assert_eq!(node.world.inbox(0).len(), 0);
    assert!(node.world.inbox(1)[0].contains("Status: 5.4.6"));
    node.stop().await;
}
