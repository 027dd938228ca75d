//! Mail of others that an alias leads on to another server, and the way back of reports about it.

use crate::sessions::Node;
use crate::sink::{Script, Sink};
use crate::world::{ANN, Plan};
use model::directory::DirectoryCommand;
use model::directory::registry;

#[tokio::test(flavor = "multi_thread")]
async fn forwarded_mail_has_a_sender_of_ours_to_whom_reports_find_their_way() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    let secret = DirectoryCommand::SetSetting { name: registry::FAKE_SALT_KEY, value: Some("07".repeat(32).into()) };
    node.world.change_directory(secret).await;
    let targets = vec!["ann@elsewhere.example".to_owned()];
    node.world.change_directory(DirectoryCommand::SetAlias { address: "away@example.org".into(), targets }).await;
    let deliver = async |sender: &str, recipient: &str| {
        let mut client = node.connect("smtp").await;
        client.expect("EHLO mx.sender.example", "250-").await;
        client.expect(&format!("MAIL FROM:<{sender}>"), "250").await;
        client.expect(&format!("RCPT TO:<{recipient}>"), "250").await;
        client.expect("DATA", "354").await;
        client.expect("Subject: x\r\n\r\nhello\r\n.", "250").await;
        node.world.drained().await;
        let message = sink.taken.lock().pop().unwrap();
        (message.sender, message.recipients)
    };
    let (sender, recipients) = deliver("Bob@sender.example", "away@example.org").await;
    assert!(recipients[0].starts_with("RCPT TO:<ann@elsewhere.example>"), "{recipients:?}");
    let rewritten = sender.strip_prefix("MAIL FROM:<").and_then(|rest| rest.split_once('>')).unwrap().0;
    assert!(rewritten.starts_with("SRS0=") && rewritten.ends_with("=sender.example=Bob@example.org"), "{sender}");

    let (sender, recipients) = deliver("", rewritten).await;
    assert!(sender.starts_with("MAIL FROM:<>") && recipients[0].starts_with("RCPT TO:<Bob@sender.example>"));
    // A sender here is authorised already.
    assert!(deliver(ANN.0, "away@example.org").await.0.starts_with("MAIL FROM:<ann@example.org>"));

    let mut client = node.connect("smtp").await;
    client.expect("EHLO mx.sender.example", "250-").await;
    client.expect("MAIL FROM:<>", "250").await;
    let forged = rewritten.replace("Bob", "eve");
    client.expect(&format!("RCPT TO:<{forged}>"), "550 5.7.1 This return address is forged").await;
    node.stop().await;
}
