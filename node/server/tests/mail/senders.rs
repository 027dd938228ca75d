//! In whose name a user may send: the envelope and the authors of the message are compared with the login.

use crate::sessions::{Client, Node};
use crate::world::{ANN, BEN, PASSWORD, Plan};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use model::directory::DirectoryCommand;

/// A session of ann.
async fn of_ann(node: &Node) -> Client {
    let mut client = node.connect("submission").await;
    client.expect("EHLO laptop", "250-").await;
    client.expect(&format!("AUTH PLAIN {}", STANDARD.encode(format!("\0{}\0{PASSWORD}", ANN.0))), "235").await;
    client
}

async fn submit(client: &mut Client, header: &str, reply: &str) {
    client.expect("MAIL FROM:<ann@example.org>", "250").await;
    client.expect("RCPT TO:<ann@example.org>", "250").await;
    client.expect("DATA", "354").await;
    client.expect(&format!("{header}\r\n\r\nhello\r\n."), reply).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_envelope_and_every_author_belong_to_the_account() {
    let node = Node::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await;
    let alias = |address: &str, target: &str| DirectoryCommand::SetAlias {
        address: format!("{address}@example.org"),
        targets: vec![target.to_owned()],
    };
    node.world.change_directory(alias("sales", ANN.0)).await;
    node.world.change_directory(alias("boss", BEN.0)).await;
    let domain = "shop.example".to_owned();
    node.world.change_directory(DirectoryCommand::AddDomain { name: domain.clone() }).await;
    // As `@shop.example ann@example.org` in Postfix's smtpd_sender_login_maps.
    let catch_all = DirectoryCommand::SetCatchAll { domain, target: Some(ANN.0.to_owned()) };
    node.world.change_directory(catch_all).await;

    let mut client = of_ann(&node).await;
    for foreign in ["boss@example.org", "nobody@example.org", "ann@example.net"] {
        let refused =
            format!("553 5.7.1 You cannot send as {foreign}: the account ann@example.org has no such address");
        client.expect(&format!("MAIL FROM:<{foreign}>"), &refused).await;
    }
    for own in ["sales@example.org", "orders@shop.example", ""] {
        client.expect(&format!("MAIL FROM:<{own}>"), "250").await;
        client.expect("RSET", "250").await;
    }
    let refused = "550 5.7.1 You cannot send as boss@example.org: the account";
    for (header, reply) in [
        ("From: ann+list@example.org,\r\n Anything <any@shop.example>", "250"),
        ("From: boss@example.org\r\nSender: ann@example.org", refused),
        ("Subject: without an author", "250"),
        ("From: Ann <ann@example.org>, The Boss\r\n <boss@example.org>", refused),
        ("From: ann@example.org\r\nSubject: x\r\nfrom : boss@example.org", refused),
    ] {
        submit(&mut client, header, reply).await;
    }
    assert_eq!(node.world.inbox(0).len(), 2);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sloppy_author_is_repaired_and_then_checked() {
    let node = Node::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await;
    let mut client = of_ann(&node).await;
    let refused = "550 5.7.1 You cannot send as ben@example.org: the account";
    for (header, reply) in [
        ("From: Miller, Ann <ann@example.org>", "250"),
        ("From: ann (Cron Daemon)", "250"),
        ("From: ben (Cron Daemon)", refused),
        ("From: =?utf-8?q?ben=40example.org?=", refused),
        ("Bcc: ben@example.org,\r\nsecret@example.net", "554 5.6.0"),
    ] {
        submit(&mut client, header, reply).await;
    }
    assert_eq!(node.world.inbox(0).len(), 2);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_field_that_shows_an_address_but_has_none_is_refused() {
    let node = Node::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await;
    let mut client = of_ann(&node).await;
    for from in ["(ben@example.org)", "\"ben@example.org\":;"] {
        submit(&mut client, &format!("From: {from}"), "550 5.7.1 From needs an address").await;
    }
    node.stop().await;
}
