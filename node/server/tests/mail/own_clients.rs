//! The site's own clients: logins on port 25, trusted networks, the machine's names, and the grant for any sender.

use crate::sessions::{Client, Node};
use crate::sink::{Script, Sink};
use crate::world::{ANN, BEN, PASSWORD, Plan};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use cluster::{Clock as _, SystemClock};
use model::directory::DirectoryCommand;
use node_server::dkim::SystemKeyGenerator;
use protocols_smtp::submission::UNVERIFIED_AUTHOR;

const TRUSTED: &str = "10.9.0.1";
const SIGNED: &str = "d=example.org;";

async fn signing_node() -> (Node, Sink) {
    routed_node(&[]).await
}

async fn routed_node(routes: &[&str]) -> (Node, Sink) {
    let routes = routes.iter().map(|route| (*route).to_owned()).collect();
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan { routes, ..Plan::relay(sink.address) }).await;
    let keys = mail_core::dkim::generate(&SystemKeyGenerator, &[], SystemClock.now(), 0).unwrap();
    node.world.change_directory(mail_core::dkim::store("example.org", &keys).unwrap()).await;
    (node, sink)
}

fn login(user: &str) -> String {
    format!("AUTH PLAIN {}", STANDARD.encode(format!("\0{user}\0{PASSWORD}")))
}

async fn send(client: &mut Client, sender: &str, recipient: &str, header: &str) {
    client.expect(&format!("MAIL FROM:<{sender}>"), "250").await;
    client.expect(&format!("RCPT TO:<{recipient}>"), "250").await;
    client.expect("DATA", "354").await;
    client.expect(&format!("{header}\r\n\r\ntext\r\n."), "250").await;
}

/// The message as the relay gets it.
async fn relayed((node, sink): (&Node, &Sink), client: &mut Client, sender: &str, header: &str) -> String {
    send(client, sender, "bob@example.net", header).await;
    node.world.drained().await;
    sink.taken.lock().pop().unwrap().data
}

#[tokio::test(flavor = "multi_thread")]
async fn a_login_on_port_25_makes_a_submission_session_until_starttls() {
    let (node, sink) = signing_node().await;
    let mut client = node.connect("smtp").await;
    assert!(client.say("EHLO webmail").await.contains("AUTH "));
    client.expect(&login(BEN.0), "235").await;
    client.expect(&format!("MAIL FROM:<{}>", ANN.0), "553").await;
    let sent = relayed((&node, &sink), &mut client, BEN.0, "Bcc: hidden@example.net").await;
    assert!(sent.contains(SIGNED) && sent.contains("\r\nMessage-ID: ") && !sent.contains("hidden@"), "{sent}");
    let mut client = client.start_tls().await;
    client.expect(&format!("MAIL FROM:<{}>", BEN.0), "250").await;
    client.expect("RCPT TO:<bob@example.net>", "550 5.7.1").await;

    // Behind a proxy, loopback is not this machine.
    let mut client = node.connect_from("127.0.0.1").await;
    assert!(!client.say("EHLO laptop").await.contains("AUTH "));
    client.expect(&login(BEN.0), "538").await;
    client.start_tls().await.expect(&login(BEN.0), "235").await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trusted_network_relays_and_only_its_own_mail_is_signed() {
    let (node, sink) = signing_node().await;
    node.trusted.lock().push(TRUSTED.parse().unwrap());
    let mut client = node.connect_from(TRUSTED).await;
    let stranger = "Received: from a (unknown [9.9.9.9])\r\n\tby old (Postfix) with ESMTP id 1; date";
    let user = stranger.replace("ESMTP", "ESMTPSA");
    // More than an account may send within an hour.
    for (header, is_signed) in [
        ("From: scanner".to_owned(), true),
        ("From: boss@example.org".to_owned(), true),
        ("From: joe@example.com".to_owned(), false),
        (format!("{user}\r\nFrom: boss@example.org"), true),
        (format!("{stranger}\r\nFrom: boss@example.org"), false),
        (format!("{stranger}\r\n{user}\r\nFrom: boss@example.org"), false),
    ] {
        let sent = relayed((&node, &sink), &mut client, "any@example.org", &header).await;
        assert_eq!((sent.contains(SIGNED), sent.contains("\r\nDate: ")), (is_signed, true), "{sent}");
    }
    node.trusted.lock().clear();
    client.expect("MAIL FROM:<any@example.org>", "421").await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_proxy_that_names_no_client_is_not_trusted() {
    let (node, sink) = signing_node().await;
    node.trusted.lock().push([127, 0, 0, 1].into());
    let mut client = node.connect_unnamed().await;
    client.expect("MAIL FROM:<any@example.org>", "250").await;
    client.expect("RCPT TO:<bob@example.net>", "550 5.7.1").await;
    let mut client = node.connect("submission").await;
    assert!(relayed((&node, &sink), &mut client, "any@example.org", "Subject: s").await.contains(SIGNED));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_machines_names_mean_the_default_domain_for_its_own_clients_only() {
    let node = Node::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await;
    let names = ["ben", "ben@localhost", "ben@localhost.localdomain", "ben@node.example.org", "ben@node"];
    let mut client = node.connect("smtp").await;
    for name in names.into_iter().chain(["root@localhost"]) {
        send(&mut client, "root@node", name, &format!("Subject: {name}")).await;
    }
    let (of_ann, of_ben) = (node.world.inbox(0), node.world.inbox(1));
    assert_eq!((of_ann.len(), of_ben.len()), (1, names.len()));
    assert!(of_ann[0].starts_with("Return-Path: <root@example.org>\r\n"), "{}", of_ann[0]);

    let mut client = node.connect_from("10.9.0.2").await;
    client.expect("MAIL FROM:<bob@example.net>", "250").await;
    client.expect("RCPT TO:<ben@localhost>", "550 5.7.1").await;
    client.expect("RCPT TO:<root@example.org>", "550 5.1.1").await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_account_with_the_grant_uses_any_sender() {
    let (node, sink) = signing_node().await;
    let (account, add, remove) = (node.world.accounts[1].0, vec!["*".into()], Vec::new());
    node.world.change_directory(DirectoryCommand::SendAs { account, add, remove }).await;
    let mut client = node.connect("submission").await;
    client.expect(&login(BEN.0), "235").await;
    for (author, is_signed) in [("joe@example.com", false), (ANN.0, true)] {
        let sent = relayed((&node, &sink), &mut client, author, &format!("From: {author}")).await;
        assert_eq!(sent.contains(SIGNED), is_signed, "{sent}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn of_a_strangers_mail_that_comes_back_only_a_lists_post_is_signed() {
    // Nothing goes there.
    let (node, sink) = routed_node(&["example.org=lmtp:unix:/nonexistent/lmtp"]).await;
    node.trusted.lock().push(TRUSTED.parse().unwrap());
    let mut client = node.connect_from(TRUSTED).await;
    let ours =
        |with: &str| format!("Received: from a ([10.0.0.7])\r\n\tby node.example.org with {with} id 1; date\r\n");
    let (stranger, user, dovecot) = (ours("ESMTP"), ours("ESMTPSA"), ours("LMTP"));
    for (trace, author, is_signed) in [
        (user.clone(), BEN.0, true),
        (user + UNVERIFIED_AUTHOR, BEN.0, false),
        (stranger.clone(), BEN.0, false),
        (stranger.clone(), "list@example.org", true),
        (dovecot + &stranger, "dan@example.org", false),
    ] {
        let sent = relayed((&node, &sink), &mut client, ANN.0, &format!("{trace}From: {author}")).await;
        assert_eq!(sent.contains(SIGNED), is_signed, "{sent}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hidden_client_is_signed_and_a_stranger_cannot_hide() {
    let (node, sink) = routed_node(&["from:ben@example.org=hide-client"]).await;
    for (user, is_hidden) in [(BEN.0, true), (ANN.0, false)] {
        let mut client = node.connect("submission").await;
        client.expect("EHLO my-laptop", "250-").await;
        client.expect(&login(user), "235").await;
        let sent = relayed((&node, &sink), &mut client, user, "Subject: s").await;
        let shown = (sent.contains("my-laptop"), sent.contains("127.0.0.1"));
        assert_eq!((shown, sent.contains(SIGNED)), ((!is_hidden, !is_hidden), true), "{sent}");
    }
    send(&mut node.connect_from("10.9.0.2").await, BEN.0, ANN.0, "Subject: s").await;
    assert!(node.world.inbox(0)[0].contains("[10.9.0.2]"));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_granted_sender_at_the_host_name_stays() {
    let (node, _sink) = signing_node().await;
    let (account, add, remove) = (node.world.accounts[1].0, vec!["cron@node.example.org".into()], Vec::new());
    node.world.change_directory(DirectoryCommand::SendAs { account, add, remove }).await;
    let mut client = node.connect("submission").await;
    client.expect(&login(BEN.0), "235").await;
    send(&mut client, "cron@node.example.org", ANN.0, "Subject: s").await;
    assert!(node.world.inbox(0)[0].starts_with("Return-Path: <cron@node.example.org>\r\n"));
    node.stop().await;
}
