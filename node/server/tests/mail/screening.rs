//! Hosts of others whose mail is refused or delayed before it comes.

use crate::dns::Zone;
use crate::sessions::{Node, hand_over};
use crate::world::{ANN, BEN, Plan};
use mail_flow::inbound::Thresholds;
use std::net::Ipv4Addr;
use std::time::Duration;
use tokio::io::AsyncReadExt;

const LISTED: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);

/// What a host at this address is told when it wants to write to a recipient.
async fn recipient_from(node: &Node, address: &str, recipient: &str) -> String {
    let mut client = node.connect_from(address).await;
    client.expect("EHLO mx.sender.example", "250-").await;
    client.expect("MAIL FROM:<bob@sender.example>", "250").await;
    let reply = client.say(&format!("RCPT TO:<{recipient}>")).await;
    client.expect("QUIT", "221").await;
    reply
}

#[tokio::test(flavor = "multi_thread")]
async fn hosts_on_a_dns_list_are_refused_unless_the_list_is_broken() {
    let zone = Zone::default()
        .host("2.0.0.127.block.test", LISTED)
        .host("8.8.8.8.block.test", LISTED)
        .text("8.8.8.8.block.test", "See https://block.test/?8.8.8.8")
        .host("7.8.8.8.block.test", LISTED)
        // Another owner answers every question.
        .host("2.0.0.127.sold.test", LISTED)
        .host("1.0.0.127.sold.test", LISTED)
        .host("9.9.9.9.sold.test", LISTED)
        // It has closed.
        .host("9.9.9.9.closed.test", LISTED)
        .host("2.0.0.127.allow.test", LISTED)
        .host("7.8.8.8.allow.test", LISTED);
    let dnsbl = vec!["sold.test", "closed.test", "block.test"];
    let plan = Plan { dns: Some(zone.serve().await), ..Plan::relay("127.0.0.1:9".parse().unwrap()) };
    let node = Node::start(Plan { dnsbl, dnswl: vec!["allow.test".to_owned()], ..plan }).await;
    let refused = "550 5.7.1 8.8.8.8 is listed by block.test: See https://block.test/?8.8.8.8\r\n";
    assert_eq!(recipient_from(&node, "8.8.8.8", ANN.0).await, refused);
    for (address, recipient) in [("8.8.8.8", "postmaster@example.org"), ("8.8.8.7", ANN.0), ("9.9.9.9", ANN.0)] {
        let reply = recipient_from(&node, address, recipient).await;
        assert!(reply.starts_with("250"), "{address} {recipient}: {reply}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn error_codes_of_a_dns_list_and_entries_without_trust_count_for_nothing() {
    // The last octet of the client, the codes of the block list and of the allow list, and the reply.
    let cases = [
        (1, "127.0.0.2", "127.0.0.255", "550"),
        (2, "127.0.0.2", "127.0.5.0", "550"),
        (3, "127.0.0.2", "127.255.255.254", "550"),
        (4, "127.0.0.2", "127.0.5.1", "250"),
        (5, "127.0.0.255", "127.0.5.0", "250"),
        (6, "127.0.0.1", "127.0.5.0", "250"),
    ];
    let mut zone =
        Zone::default().host("2.0.0.127.block.test", LISTED).host("2.0.0.127.allow.test", Ipv4Addr::new(127, 0, 10, 0));
    for (host, block, allow, _) in cases {
        zone = zone.host(&format!("{host}.8.8.8.block.test"), block.parse().unwrap());
        zone = zone.host(&format!("{host}.8.8.8.allow.test"), allow.parse().unwrap());
    }
    let plan = Plan { dns: Some(zone.serve().await), ..Plan::relay("127.0.0.1:9".parse().unwrap()) };
    let (dnsbl, dnswl) = (vec!["block.test"], vec!["allow.test".to_owned()]);
    let node = Node::start(Plan { dnsbl, dnswl, ..plan }).await;
    for (host, block, allow, reply) in cases {
        let said = recipient_from(&node, &format!("8.8.8.{host}"), ANN.0).await;
        assert!(said.starts_with(reply), "{block} {allow}: {said}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn unknown_hosts_come_back_once_and_large_senders_from_anywhere() {
    let zone = Zone::default().text("sender.example", "v=spf1 ip4:9.9.9.0/24 ip4:8.8.8.8 -all");
    let plan = Plan { dns: Some(zone.serve().await), ..Plan::relay("127.0.0.1:9".parse().unwrap()) };
    let node = Node::start(Plan { greylists: true, ..plan }).await;
    for (address, recipient, reply) in [
        // It may not send for the domain of the sender: its network counts.
        ("7.7.7.7", "nobody@example.org", "550 5.1.1"),
        ("7.7.7.7", ANN.0, "451 4.7.1 Greylisted"),
        ("7.7.8.7", ANN.0, "451 4.7.1 Greylisted"),
        ("7.7.7.9", ANN.0, "250"),
        ("7.7.7.7", BEN.0, "250"),
        // These may: the domain counts.
        ("9.9.9.9", ANN.0, "451 4.7.1 Greylisted"),
        ("9.9.9.9", BEN.0, "451 4.7.1 Greylisted"),
        ("8.8.8.8", ANN.0, "250"),
        ("9.9.9.9", "postmaster@example.org", "250"),
    ] {
        let said = recipient_from(&node, address, recipient).await;
        assert!(said.starts_with(reply), "{address} {recipient}: {said}");
    }
    let mut client = node.connect("smtp").await;
    client.expect("EHLO printer", "250-").await;
    client.expect("MAIL FROM:<printer@example.net>", "250").await;
    client.expect("RCPT TO:<ann@example.org>", "250").await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn hosts_need_a_name_that_leads_back_where_it_is_asked_for() {
    let [right, wrong] = [Ipv4Addr::new(8, 8, 8, 8), Ipv4Addr::new(9, 9, 9, 9)];
    let zone = Zone::default().reverse(right, "mx.test").reverse(wrong, "mx.test").host("mx.test", right);
    let plan = Plan { dns: Some(zone.serve().await), ..Plan::relay("127.0.0.1:9".parse().unwrap()) };
    let node = Node::start(Plan { requires_name: true, ..plan }).await;
    for (address, reply) in [("8.8.8.8", "250"), ("9.9.9.9", "550 5.7.25"), ("7.7.7.7", "550 5.7.25")] {
        let said = recipient_from(&node, address, ANN.0).await;
        assert!(said.starts_with(reply), "{address}: {said}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn hosts_wait_for_the_greeting_have_their_own_name_and_report_to_one_recipient() {
    let nowhere = "127.0.0.1:9".parse().unwrap();
    // Longer than any test: the reply comes because the host speaks.
    let node = Node::start(Plan { greeting_delay: Duration::from_secs(600), ..Plan::relay(nowhere) }).await;
    let mut stream = node.open_from("8.8.8.8", "EHLO impatient.example\r\n").await;
    let mut said = String::new();
    stream.read_to_string(&mut said).await.unwrap();
    assert_eq!(said, "554 5.5.1 Protocol error: command sent before the greeting\r\n");
    node.stop().await;

    let node = Node::start(Plan::relay(nowhere)).await;
    let mut client = node.connect_from("8.8.8.8").await;
    client.expect("EHLO Node.example.org", "250-").await;
    client.expect("MAIL FROM:<bob@example.net>", "550 5.7.1 You are not node.example.org").await;
    client.expect("EHLO mx.example.net", "250-").await;
    client.expect("MAIL FROM:<>", "250").await;
    client.expect("RCPT TO:<ann@example.org>", "250").await;
    client.expect("RCPT TO:<ben@example.org>", "452 4.5.3").await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn codes_choose_the_points_of_a_host_and_negative_points_reject_nothing() {
    // The last octet of the client, its entries, and the sum, to which SPF and the missing name add 3.
    let cases = [
        (1, &[("block", "127.0.0.10")][..], "no, 4 of"),
        (2, &[("block", "127.0.0.10"), ("block", "127.0.0.4")], "no, 5 of"),
        (3, &[("block", "127.0.0.30"), ("allow", "127.0.5.1")], "no, 3 of"),
        (4, &[("allow", "127.0.5.3")], "no, -17 of"),
        (5, &[("allow", "127.0.5.3"), ("allow", "127.0.10.255")], "no, 3 of"),
        (6, &[("block", "127.0.0.4"), ("block", "127.255.255.254")], "no, 3 of"),
    ];
    let mut zone = Zone::default().host("2.0.0.127.block.test", LISTED).host("2.0.0.127.allow.test", LISTED);
    zone = zone.host("9.8.8.8.block.test", Ipv4Addr::new(127, 0, 0, 9));
    for (host, entries, _) in cases {
        for (list, code) in entries {
            zone = zone.host(&format!("{host}.8.8.8.{list}.test"), code.parse().unwrap());
        }
    }
    let plan = Plan { dns: Some(zone.serve().await), ..Plan::relay("127.0.0.1:9".parse().unwrap()) };
    let dnsbl = vec!["block.test:9", "block.test:10-11=1", "allow.test:2-3=-20", "block.test:2-9=2"];
    let thresholds = Some(Thresholds { junk: 6, quarantine: Some(7), reject: Some(8) });
    let node = Node::start(Plan { thresholds, dnsbl, ..plan }).await;

    for (host, _, sum) in cases {
        let fields = "From: a@sender.example\r\nDate: Sun, 20 Dec 2026 12:00:00 +0000";
        let content = format!("{fields}\r\nMessage-ID: <{host}@sender.example>\r\n\r\ncase {host}");
        let reply = hand_over(&node, &format!("8.8.8.{host}"), ANN.0, &content).await;
        let inbox = node.world.folder(0, "INBOX");
        let message = inbox.iter().find(|message| message.contains(&format!("case {host}")));
        assert!(message.is_some_and(|message| message.contains(sum)), "{host}: {reply} {message:?}");
    }
    assert!(recipient_from(&node, "8.8.8.9", ANN.0).await.starts_with("550 5.7.1 8.8.8.9 is listed by block.test"));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_speaks_against_a_message_is_counted_and_named() {
    let good = Ipv4Addr::new(9, 9, 9, 9);
    let zone = Zone::default()
        .text("sender.example", "v=spf1 ip4:9.9.9.9 -all")
        .reverse(good, "mx.test")
        .host("mx.test", good)
        .host("2.0.0.127.points.test", LISTED)
        .host("9.9.9.9.points.test", LISTED);
    let plan = Plan { dns: Some(zone.serve().await), ..Plan::relay("127.0.0.1:9".parse().unwrap()) };
    let dnsbl = vec!["points.test=1"];
    let thresholds = Some(Thresholds { junk: 4, quarantine: Some(6), reject: Some(7) });
    let node = Node::start(Plan { thresholds, dnsbl, ..plan }).await;
    let content = "From: a@sender.example\r\nDate: Sun, 20 Dec 2026 12:00:00 +0000\r\n\r\nhello";
    for host in ["9.9.9.9", "8.8.8.8"] {
        assert!(hand_over(&node, host, ANN.0, content).await.starts_with("250"));
    }
    let held = hand_over(&node, "8.8.8.8", ANN.0, "From: a@sender.example\r\n\r\nhello").await;
    assert!(held.starts_with("250"), "{held}");
    let rejected = hand_over(&node, "8.8.8.8", ANN.0, "Subject: bare\r\n\r\nhello").await;
    assert!(rejected.starts_with("550 5.7.1 Rejected with junk score 7: no-date=1 no-from=1"), "{rejected}");
    let (_, reason) = &node.world.recipients()[ANN.0];
    assert!(node.world.queued() == 1 && reason.starts_with("quarantined: junk score 6: no-date=1"), "{reason}");
    let [inbox, junk] = ["INBOX", "Junk"].map(|folder| node.world.folder(0, folder));
    let scored = |messages: &[String], score: &str| {
        let to = crate::sessions::delivered_to(ANN.0);
        let top =
            format!("Return-Path: <alice@sender.example>\r\n{to}X-Junk-Score: {score}\r\nAuthentication-Results: ");
        assert!(messages.len() == 1 && messages[0].starts_with(&top), "{messages:?}");
    };
    scored(&inbox, "no, 2 of 4;\r\n\tno-message-id=1\r\n\tpoints.test=1");
    scored(&junk, "yes, 5 of 4;\r\n\tno-message-id=1\r\n\tno-reverse-name=2\r\n\tspf-fail=2\r\n\tunauthenticated=0");
    node.stop().await;
}
