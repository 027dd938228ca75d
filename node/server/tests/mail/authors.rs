//! The From field of other hosts' mail: what is checked, what is stored, and what follows for a private client.

use crate::dns::Zone;
use crate::filters::filter;
use crate::sessions::{Node, hand_over};
use crate::world::{ANN, Plan};
use cluster::{Clock, SystemClock};
use protocols_auth::dkim::{Algorithm, Signer, SigningKey};

const PUBLIC: &str = "8.8.8.8";

fn zone() -> Zone {
    Zone::default()
        .text("_dmarc.bank.example", "v=DMARC1; p=reject")
        .text("_dmarc.forum.example", "v=DMARC1; p=reject")
        .text("_dmarc.lax.example", "v=DMARC1; p=none")
}

async fn plan(zone: Zone) -> Plan {
    Plan { dns: Some(zone.serve().await), ..Plan::relay("127.0.0.1:9".parse().unwrap()) }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_name_is_quoted_after_the_signature_and_the_filters_have_seen_it() {
    let key = SigningKey::new(Algorithm::Ed25519Sha256, &[7; 32]).unwrap();
    let message = "From: ann@bank.example via Forum <list@forum.example>\r\nSubject: s\r\n\r\nbody";
    let mut signer = Signer::default();
    signer.push(message.as_bytes());
    let signed =
        signer.finish().unwrap().sign(&key, "forum.example", "one", SystemClock.now() / 1000).unwrap() + message;
    let (milter, heard) = filter(|_, _| Some(vec![b"c".to_vec()])).await;

    for filters in [Vec::new(), vec![milter.to_string()]] {
        let node =
            Node::start(Plan { filters, ..plan(zone().text("one._domainkey.forum.example", &key.record())).await })
                .await;
        assert!(hand_over(&node, PUBLIC, ANN.0, message).await.contains("DMARC policy of forum.example"));
        assert!(hand_over(&node, PUBLIC, ANN.0, &signed).await.starts_with("250"));

        let stored = node.world.inbox(0).remove(0);
        assert!(stored.contains("dmarc=pass header.from=forum.example"), "{stored}");
        let from = "\r\nFrom: \"ann@bank.example via Forum\" <list@forum.example>\r\nX-Original-";
        assert!(stored.ends_with(&format!("{from}{message}\r\n")), "{stored}");
        node.stop().await;
    }
    assert!(heard.lock().iter().any(|step| step.starts_with("LFrom|ann@bank.example via")));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_that_ends_in_its_header_is_treated_alike() {
    let node = Node::start(plan(zone()).await).await;
    assert!(hand_over(&node, PUBLIC, ANN.0, "From: a@bank.example <a@lax.example>").await.starts_with("250"));
    assert!(node.world.inbox(0)[0].contains("\r\nFrom: \"a@bank.example\" <a@lax.example>\r\n"));

    let many = "From: a@1.example, a@2.example, a@3.example, a@4.example, a@bank.example";
    assert!(hand_over(&node, PUBLIC, ANN.0, many).await.contains("too many domains"));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_private_client_that_fails_a_policy_reaches_junk_and_is_a_finding() {
    let node = Node::start(plan(zone()).await).await;
    node.trusted.lock().push([10, 0, 0, 1].into());
    for (client, domain) in [("10.0.0.1", "bank"), ("10.0.0.2", "lax"), ("10.0.0.2", "unknown")] {
        assert!(
            hand_over(&node, client, ANN.0, &format!("From: a@{domain}.example\r\n\r\nb")).await.starts_with("250")
        );
    }
    let mut local = node.connect("smtp").await;
    for line in ["EHLO localhost", "MAIL FROM:<a@bank.example>", "RCPT TO:<ann@example.org>", "DATA"] {
        local.say(line).await;
    }
    local.expect("From: a@bank.example\r\n\r\nb\r\n.", "250").await;
    let inbox = node.world.inbox(0);
    assert!(inbox.len() == 4 && inbox.iter().all(|message| !message.contains("dmarc=")), "{inbox:?}");
    assert!(node.world.streaks.findings("one").is_empty());

    assert!(hand_over(&node, "172.17.0.1", ANN.0, "From: a@bank.example\r\n\r\nb").await.starts_with("250"));
    assert_eq!((node.world.inbox(0).len(), node.world.folder(0, "Junk").len()), (4, 1));
    let finding = node.world.streaks.findings("one").remove(0).detail();
    assert!(["172.17.0.1", "bank.example", "trusted-network"].iter().all(|word| finding.contains(word)), "{finding}");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_private_client_is_not_checked_while_policies_are_only_observed() {
    let node = Node::start(Plan { enforces: false, ..plan(zone()).await }).await;
    assert!(hand_over(&node, "172.17.0.1", ANN.0, "From: a@bank.example\r\n\r\nb").await.starts_with("250"));
    assert!(!node.world.inbox(0)[0].contains("Authentication-Results"));
    node.stop().await;
}
