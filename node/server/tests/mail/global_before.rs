//! The global script `before` decides ahead of Junk and forwarding.

use crate::filters::{filter, go_on};
use crate::sessions::Node;
use crate::sink::{Script, Sink};
use crate::world::{ANN, BEN, Plan};
use model::directory::forward::Forward;
use model::directory::{DirectoryCommand, registry};

const RULES: &str = r#"require ["reject", "fileinto", "imap4flags", "mailbox"];
    if header :is "subject" "exe" { reject "No programs."; }
    elsif header :is "subject" "noise" { discard; }
    elsif header :is "subject" "trash" { fileinto "Trash"; }
    elsif header :is "subject" "below" { fileinto :create "Trash/Old"; }
    elsif header :is "subject" "dotted" { fileinto :create "INBOX.Trash.Old"; }
    elsif header :is "subject" "missing" { fileinto "Junk/Bulk"; }
    elsif header :is "subject" "deleted" { fileinto :create :flags "\\Deleted" "Review"; }
    elsif header :is "subject" "review" { fileinto :create "Review"; }"#;
const REJECTED: &str = "550 5.7.1 No programs.";
const LIST: &str = "list@example.org";

async fn start(filters: Vec<String>) -> (Node, Sink) {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan { filters, ..Plan::relay(sink.address) }).await;
    let (name, value) = (registry::SIEVE_SCRIPT.of("before"), Some(RULES.to_owned().into()));
    change(&node, DirectoryCommand::SetSetting { name, value }).await;
    (node, sink)
}

async fn change(node: &Node, command: DirectoryCommand) {
    node.world.change_directory(command).await;
    node.world.directory.forget_answers();
}

async fn send(node: &Node, recipients: &[&str], subject: &str, expected: &str) {
    let mut client = node.connect("smtp").await;
    client.expect("EHLO mx.sender.example", "250-").await;
    client.expect("MAIL FROM:<bob@sender.example>", "250").await;
    for to in recipients {
        client.expect(&format!("RCPT TO:<{to}>"), "250").await;
    }
    client.expect("DATA", "354").await;
    client.expect(&format!("From: <bob@sender.example>\r\nSubject: {subject}\r\n\r\nhello\r\n."), expected).await;
}

fn subjects(sink: &Sink) -> Vec<String> {
    let subject = |data: &str| data.lines().find_map(|line| line.strip_prefix("Subject: ")).map(str::to_owned);
    let mut all = Vec::from_iter(sink.taken.lock().drain(..).filter_map(|taken| subject(&taken.data)));
    all.sort();
    all
}

#[tokio::test(flavor = "multi_thread")]
async fn an_account_does_not_forward_what_the_script_stops() {
    for keeps_copy in [false, true] {
        let (node, sink) = start(Vec::new()).await;
        let forward = Some(Forward { targets: vec!["ann@home.example".into()], keeps_copy });
        change(&node, DirectoryCommand::SetForward { account: node.world.accounts[0].0, forward }).await;
        // The account has no folders yet.
        send(&node, &[ANN.0], "dotted", "250").await;
        for (subject, reply) in [("exe", REJECTED), ("noise", "250"), ("review", "250"), ("good", "250")] {
            send(&node, &[ANN.0], subject, reply).await;
        }
        node.world.drained().await;

        assert_eq!(subjects(&sink), ["good", "review"]);
        assert_eq!(node.world.inbox(0).len(), usize::from(keeps_copy));
        assert!(!keeps_copy || node.world.folder(0, "Review").len() == 1);
        node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_archive_gets_what_the_script_stops() {
    let sink = Sink::start(Script::default()).await;
    let routes = vec![format!("archive-to:{}={}", ANN.0, BEN.0)];
    let node = Node::start(Plan { routes, ..Plan::relay(sink.address) }).await;
    let (name, value) = (registry::SIEVE_SCRIPT.of("before"), Some(RULES.to_owned().into()));
    change(&node, DirectoryCommand::SetSetting { name, value }).await;

    for subject in ["dotted", "exe", "noise", "trash", "below", "deleted", "review"] {
        send(&node, &[ANN.0], subject, "250").await;
    }
    node.world.drained().await;
    assert_eq!([node.world.inbox(0).len(), node.world.inbox(1).len(), node.world.folder(1, "Review").len()], [0, 6, 1]);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_outside_members_of_an_alias_do_not_get_what_the_script_stops() {
    let (node, sink) = start(Vec::new()).await;
    change(&node, DirectoryCommand::SetAlias { address: LIST.into(), targets: vec!["z@far.example".into()] }).await;
    send(&node, &[LIST], "exe", REJECTED).await;
    send(&node, &[LIST], "review", "250").await;
    node.world.drained().await;
    assert_eq!(subjects(&sink), ["review"]);

    send(&node, &[LIST, BEN.0], "noise", "250").await;
    let (_, reason) = node.world.recipients().remove("z@far.example").unwrap();
    assert!(reason.starts_with("quarantined:") && reason.ends_with("the global script before"), "{reason}");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn junk_passes_the_script_and_stays_junk_if_that_keeps_it() {
    let marks_all = |letter, _: &str| match letter {
        b'E' => Some(vec![b"hX-Spam\0Yes\0".to_vec(), b"c".to_vec()]),
        _ => go_on(),
    };
    let (node, sink) = start(vec![filter(marks_all).await.0.to_string()]).await;
    for (subject, reply) in [("exe", REJECTED), ("noise", "250"), ("other", "250"), ("review", "250")] {
        send(&node, &[ANN.0], subject, reply).await;
    }
    send(&node, &[ANN.0], "missing", "250").await;
    // For two shards it is queued, and its sender is probably forged.
    send(&node, &[ANN.0, BEN.0], "exe", "250").await;
    node.world.drained().await;

    assert_eq!([node.world.inbox(0).len(), node.world.folder(0, "Junk").len()], [0, 3]);
    assert!(node.world.inbox(1).is_empty() && sink.taken.lock().is_empty());
    node.stop().await;
}
