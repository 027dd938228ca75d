//! Mail that a gateway passes on is judged by the host before it.

use crate::dns::Zone;
use crate::sessions::{Client, Node};
use crate::world::{ANN, Plan};
use cluster::{Clock, SystemClock};
use mail_flow::inbound::Thresholds;
use protocols_auth::dkim::{Algorithm, Signer, SigningKey};
use std::net::Ipv4Addr;

/// Public, greylisted, on the block list, and without a name.
const GATEWAY: &str = "7.7.7.7";
const ALICE: &str = "alice@sender.example";
/// The client has put a second address into it.
const AMBIGUOUS: &str = "Received: from x (a [9.9.9.9]) (unknown [8.8.8.8]) by gw; date\r\n";

fn key() -> SigningKey {
    SigningKey::new(Algorithm::Ed25519Sha256, &[7; 32]).unwrap()
}

async fn start(thresholds: Option<Thresholds>) -> Node {
    let (good, listed) = (Ipv4Addr::new(9, 9, 9, 9), Ipv4Addr::new(127, 0, 0, 2));
    let zone = Zone::default()
        .text("sender.example", "v=spf1 ip4:9.9.9.9 ip4:6.6.6.6 -all")
        .text("_dmarc.sender.example", "v=DMARC1; p=reject")
        .text("one._domainkey.sender.example", &key().record())
        .text("gateway.example", "v=spf1 ip4:7.7.7.7 -all")
        .text("forwarder.example", "v=spf1 ip4:9.9.9.9 -all")
        .reverse(good, "mx.test")
        .host("mx.test", good)
        .host("2.0.0.127.block.test", listed)
        .host("6.6.6.6.block.test", listed)
        .host("7.7.7.7.block.test", listed);
    let plan = Plan { dns: Some(zone.serve().await), ..Plan::relay("127.0.0.1:9".parse().unwrap()) };
    let (dnsbl, gateways) = (vec!["block.test"], vec!["7.7.7.7/32", "10.0.0.0/24", "127.0.0.1/32"]);
    Node::start(Plan { dnsbl, gateways, thresholds, greylists: true, ..plan }).await
}

fn received(address: &str) -> String {
    format!("Received: from mx.test (mx.test [{address}])\r\n\tby gw (Postfix) with ESMTP id 1; date\r\n")
}

async fn pass_on(node: &Node, client: (Client, &str), sender: &str, top: &str) -> (&'static str, String) {
    send(node, client, sender, |message| format!("{top}{message}")).await
}

/// Sends a message that must be accepted, as `finish` leaves it. Returns its folder and the stored copy.
async fn send(
    node: &Node,
    (mut client, hello): (Client, &str),
    sender: &str,
    finish: impl FnOnce(&str) -> String,
) -> (&'static str, String) {
    let id = format!("Message-ID: <{}@x.test>", node.world.inbox(0).len() + node.world.folder(0, "Junk").len());
    client.expect(&format!("{hello} gateway"), "250-").await;
    client.expect(&format!("MAIL FROM:<{sender}>"), "250").await;
    client.expect("RCPT TO:<eve@example.com>", "5").await;
    client.expect(&format!("RCPT TO:<{}>", ANN.0), "250").await;
    client.expect("DATA", "354").await;
    let message = format!("From: {ALICE}\r\nDate: Sun, 20 Dec 2026 12:00:00 +0000\r\n{id}\r\n\r\nhello\r\n");
    client.expect(&format!("{}.", finish(&message)), "250").await;
    let find = |folder| Some((folder, node.world.folder(0, folder).into_iter().find(|text| text.contains(&id))?));
    find("INBOX").or_else(|| find("Junk")).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_host_before_a_gateway_is_checked_and_nothing_is_rejected() {
    for thresholds in [None, Some(Thresholds { junk: 5, quarantine: None, reject: Some(4) })] {
        let node = start(thresholds).await;
        let good = received("9.9.9.9");
        for (sender, top, folder, expected) in [
            (ALICE, good.clone(), "INBOX", "dmarc=pass"),
            (ALICE, received("127.0.0.1") + &received("10.0.0.2") + &good, "INBOX", "dmarc=pass"),
            ("SRS0=hash=tt=sender.example=alice@gateway.example", good.clone(), "INBOX", "dmarc=pass"),
            ("SRS0=hash=tt=x.example=a@forwarder.example", good.clone(), "Junk", "spf=pass smtp.mailfrom=forwarder"),
            (ALICE, received("8.8.8.8") + &good, "Junk", "dmarc=fail"),
            (ALICE, received("6.6.6.6"), "Junk", "block.test=5"),
            (ALICE, AMBIGUOUS.to_owned() + &good, "Junk", "dmarc=fail"),
            (ALICE, String::new(), "INBOX", "node.example.org;\r\n\tnone"),
        ] {
            let (found, text) = pass_on(&node, (node.connect_from(GATEWAY).await, "EHLO"), sender, &top).await;
            assert!(found == folder && text.contains(expected), "{found}: {text}");
        }
        node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_gateway_may_be_private_or_speak_lmtp_but_must_be_listed_and_named() {
    let node = start(None).await;
    for (client, is_checked) in [
        ((node.connect_from("10.0.0.1").await, "EHLO"), true),
        ((node.connect("lmtp").await, "LHLO"), true),
        ((node.connect_from("10.0.1.1").await, "EHLO"), false),
        ((node.connect_unnamed().await, "EHLO"), false),
    ] {
        let (folder, text) = pass_on(&node, client, ALICE, &received("9.9.9.9")).await;
        // An unlisted one is a private client, and fails the author's policy itself.
        let (expected, result) = if is_checked { ("INBOX", "dmarc=pass") } else { ("Junk", "dmarc=fail") };
        assert!(folder == expected && text.contains(result), "{text}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_readable_hop_only_an_intact_signature_authenticates() {
    let node = start(None).await;
    for (top, body, folder, passes) in [
        ("", "hello", "INBOX", true),
        ("", "changed", "INBOX", false),
        (AMBIGUOUS, "hello", "INBOX", true),
        (AMBIGUOUS, "changed", "Junk", false),
    ] {
        let sign = |message: &str| {
            let mut signer = Signer::default();
            signer.push(message.as_bytes());
            let field = signer.finish().unwrap().sign(&key(), "sender.example", "one", SystemClock.now() / 1000);
            format!("{top}{}{}", field.unwrap(), message.replace("hello", body))
        };
        let (found, text) = send(&node, (node.connect_from(GATEWAY).await, "EHLO"), ALICE, sign).await;
        assert!(found == folder && text.contains("dmarc=pass") == passes && !text.contains("spf="), "{found}: {text}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_gateway_brings_only_bounces_to_a_rewritten_address() {
    let node = start(None).await;
    let mut client = node.connect_from(GATEWAY).await;
    client.expect("EHLO gateway", "250-").await;
    client.expect(&format!("MAIL FROM:<{ALICE}>"), "250").await;
    client.expect("RCPT TO:<SRS0=hash=tt=x.example=a@example.org>", "550 5.7.1 This address only accepts").await;
    node.stop().await;
}
