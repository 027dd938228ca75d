//! Mail for several people: each copy names its own envelope recipient, and an alias speaks for none of its members.

use crate::dns::Zone;
use crate::sessions::{Node, hand_over};
use crate::sieve::filter;
use crate::sink::{Script, Sink};
use crate::world::{ANN, BEN, Plan, add, until};
use model::directory::DirectoryCommand;

async fn alias(node: &Node, address: &str, targets: &[&str]) {
    let targets = targets.iter().map(|target| (*target).to_owned()).collect();
    node.world.change_directory(DirectoryCommand::SetAlias { address: address.into(), targets }).await;
}

async fn deliver(node: &Node, recipients: &[&str], message: &str) {
    let mut client = node.connect("smtp").await;
    client.expect("EHLO mx.sender.example", "250-").await;
    client.expect("MAIL FROM:<bob@sender.example>", "250").await;
    for recipient in recipients {
        client.expect(&format!("RCPT TO:<{recipient}>"), "250").await;
    }
    client.expect("DATA", "354").await;
    client.expect(&format!("{message}\r\n."), "250").await;
    node.world.drained().await;
}

fn top(recipient: &str) -> String {
    format!(
        "Return-Path: <bob@sender.example>\r\nDelivered-To: {recipient}\r\nX-Original-To: {recipient}\r\nReceived: "
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn each_copy_names_its_envelope_recipient_and_no_other() {
    let sink = Sink::start(Script::default()).await;
    let mut node = Node::start(Plan::relay(sink.address)).await;
    let in_anns_shard = add(&node.world.cluster, ("cay@example.org", ANN.1)).await;
    node.world.accounts.push(in_anns_shard);
    alias(&node, "sales@example.org", &[ANN.0]).await;
    alias(&node, "team@example.org", &[ANN.0, BEN.0, "far@elsewhere.example"]).await;
    for body in ["small".to_owned(), "a large body\r\n".repeat(20_000)] {
        // One entry, one entry with two bodies, the queue with two bodies, the queue with one.
        for (recipients, expected) in [
            (&["sales@example.org"][..], &[(0, "sales@example.org")][..]),
            (&["sales@example.org", "cay+x@example.org"], &[(0, "sales@example.org"), (2, "cay+x@example.org")]),
            (&["sales@example.org", BEN.0], &[(0, "sales@example.org"), (1, BEN.0)]),
            (&["team@example.org"], &[(0, "team@example.org"), (1, "team@example.org")]),
        ] {
            deliver(&node, recipients, &format!("Subject: s\r\n\r\n{body}end")).await;
            for (account, recipient) in expected {
                let copy = node.world.inbox(*account).pop().unwrap();
                assert!(copy.starts_with(&top(recipient)), "{recipients:?}: {}", &copy[..200]);
                assert!(copy.ends_with(&format!("\r\n\r\n{body}end\r\n")) && copy.matches("Delivered-To").count() == 1);
            }
        }
        assert!(sink.taken.lock().pop().unwrap().data.starts_with("Received: "));
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn rules_see_the_alias_also_when_the_message_passes_the_queue() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    alias(&node, "sales@example.org", &[ANN.0]).await;
    let text = r#"require ["envelope", "fileinto"];
        if allof (envelope "to" "sales@example.org", header "Delivered-To" "sales@example.org") { fileinto "Archive"; }"#;
    filter(&node, text).await;
    deliver(&node, &["sales@example.org"], "Subject: directly\r\n").await;
    deliver(&node, &["sales@example.org", BEN.0], "Subject: queued\r\n").await;
    deliver(&node, &[ANN.0], "Subject: personal\r\n").await;
    assert_eq!((node.world.folder(0, "Archive").len(), node.world.inbox(0).len()), (2, 1));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_vacation_reply_never_speaks_for_a_group() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    alias(&node, "team@example.org", &[ANN.0, BEN.0]).await;
    alias(&node, "a.n@example.org", &[ANN.0]).await;
    filter(&node, r#"require "vacation-seconds"; vacation :seconds 0 "away";"#).await;
    deliver(&node, &["team@example.org"], "To: team@example.org\r\n").await;
    assert!(sink.taken.lock().is_empty());
    for (recipient, to, author) in [
        ("team@example.org", "team@example.org, ann@example.org", ANN.0),
        ("a.n@example.org", "a.n@example.org", "a.n@example.org"),
    ] {
        deliver(&node, &[recipient], &format!("To: {to}\r\n")).await;
        let answer = sink.taken.lock().pop().unwrap().data;
        assert!(answer.contains(&format!("From: {author}\r\n")), "{answer}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn junk_does_not_go_to_the_outside_members_of_an_alias() {
    let zone = Zone::default().text("_dmarc.sender.example", "v=DMARC1; p=quarantine");
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan { dns: Some(zone.serve().await), ..Plan::relay(sink.address) }).await;
    alias(&node, "team@example.org", &[ANN.0, BEN.0, "far@elsewhere.example"]).await;
    let forged = "From: alice@sender.example\r\nSubject: s\r\n\r\nbody";
    assert!(hand_over(&node, "8.8.8.8", "team@example.org", forged).await.starts_with("250"));
    until("only what is held is queued", || node.world.recipients().keys().eq(["far@elsewhere.example"])).await;
    assert_eq!([0, 1].map(|account| node.world.folder(account, "Junk").len()), [1, 1]);
    assert!(sink.taken.lock().is_empty());
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bounce_to_an_alias_reaches_its_members_here_and_outside() {
    let sink = Sink::start(Script { recipient: ["550 5.1.1 no such user"].into(), ..Script::default() }).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    alias(&node, "team@example.org", &[ANN.0, "far@elsewhere.example"]).await;
    node.world.send(Some("team@example.org"), &["unknown@elsewhere.example"]).await;
    node.world.drained().await;
    let (here, outside) = (node.world.inbox(0), sink.taken.lock().clone());
    assert!(here.len() == 1 && here[0].contains("no such user"), "{here:?}");
    assert!(outside.len() == 1 && outside[0].recipients[0].contains("<far@elsewhere.example>"), "{outside:?}");
    node.stop().await;
}
