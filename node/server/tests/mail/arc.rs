//! ARC: what this cluster says of mail that it leads on, and what it believes of others.

use crate::dns::Zone;
use crate::sessions::{Node, hand_over};
use crate::sink::{Script, Sink};
use crate::world::{ANN, Plan};
use cluster::{Clock, SystemClock};
use mail_core::dkim::store;
use model::directory::DirectoryCommand;

#[tokio::test(flavor = "multi_thread")]
async fn mail_that_a_trusted_domain_leads_on_is_not_taken_for_forged() {
    let keys = mail_core::dkim::generate(&node_server::dkim::SystemKeyGenerator, &[], SystemClock.now(), 0).unwrap();
    let mut zone = Zone::default()
        .text("sender.example", "v=spf1 ip4:9.9.9.9 -all")
        .text("_dmarc.sender.example", "v=DMARC1; p=reject");
    for key in &keys {
        zone = zone.text(&format!("{}._domainkey.example.org", key.selector), &crate::signatures::published(key));
    }
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan { dns: Some(zone.serve().await), ..Plan::relay(sink.address) }).await;
    node.world.change_directory(store("example.org", &keys).unwrap()).await;
    let targets = vec!["ann@elsewhere.example".to_owned()];
    node.world.change_directory(DirectoryCommand::SetAlias { address: "away@example.org".into(), targets }).await;
    let message = "From: alice@sender.example\r\nSubject: s\r\n\r\nbody";
    let (may_send, stranger) = ("9.9.9.9", "8.8.8.8");
    assert!(hand_over(&node, may_send, "away@example.org", message).await.starts_with("250"));
    node.world.drained().await;
    let sealed = sink.taken.lock().pop().unwrap().data;
    let start = "ARC-Seal: i=1; a=rsa-sha256; d=example.org;";
    assert!(sealed.starts_with(start) && sealed.contains("cv=none;"), "{sealed}");
    assert!(sealed.contains("ARC-Authentication-Results: i=1; node.example.org; spf=pass"), "{sealed}");

    let refused = "550 5.7.1 Rejected by the DMARC policy of sender.example\r\n";
    assert_eq!(hand_over(&node, stranger, ANN.0, message).await, refused);
    assert_eq!(hand_over(&node, stranger, ANN.0, &sealed.replace("body", "advertisement")).await, refused);
    let taken = hand_over(&node, stranger, ANN.0, &sealed).await;
    assert!(taken.starts_with("250"), "{taken}");
    let inbox = node.world.inbox(0);
    assert!(inbox.len() == 1 && inbox[0].contains("dmarc=fail") && inbox[0].contains("arc=pass"), "{inbox:?}");
    node.stop().await;
}
