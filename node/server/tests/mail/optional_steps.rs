//! I16: what a script cannot do, or a panic in it or in the spam filter, costs no message.

use crate::sessions::Node;
use crate::sieve::{deliver, failure, filter, set};
use crate::sink::{Script, Sink};
use crate::world::{ANN, Plan, quick};
use cluster::{Cluster, SystemClock};
use mail_api::admin::SettingSource;
use mail_core::directory::{Directory, DirectorySource};
use mail_core::metrics::Metrics;
use mail_core::optional::Step;
use mail_core::settings::{Overrides, Settings};
use mail_flow::delivery::Delivery;
use mail_flow::scripts::Filters;
use mail_junk::spam::SpamFilter;
use model::directory::registry;
use model::mailbox::journal::Kind;
use model::{GroupId, Read, ReadError};
use serde_json::json;
use std::ops::Range;
use std::sync::Arc;

/// A directory that panics when it is asked about `boom@`, as `vacation` does of the sender.
#[derive(Clone)]
struct Mined(Cluster);

impl DirectorySource for Mined {
    fn rows(&self) -> Result<Box<dyn Read + '_>, ReadError> {
        Ok(Box::new(self.clone()))
    }
}

impl Read for Mined {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, ReadError> {
        assert!(!String::from_utf8_lossy(key).contains("boom"), "planted");
        self.0.read_stale(GroupId::DIRECTORY).unwrap().get(key)
    }

    fn scan(&self, range: Range<&[u8]>, visit: &mut model::txn::Visit<'_>) -> Result<(), ReadError> {
        self.0.read_stale(GroupId::DIRECTORY).unwrap().scan(range, visit)
    }
}

/// A node on which `deliver_with_panic` makes `vacation` panic.
async fn mined_node(sink: &Sink) -> Node {
    let mut node = Node::start(Plan::relay(sink.address)).await;
    let cluster = node.world.cluster.clone();
    let filters = Filters::new(Directory::new(Mined(cluster.clone())), "one".to_owned());
    node.world.delivery = Delivery::new(cluster, Arc::new(SystemClock), quick(), Arc::default()).filtered_by(filters);
    node
}

async fn deliver_with_panic(node: &Node) {
    deliver_below(node, "").await;
}

async fn deliver_below(node: &Node, top: &str) {
    let ann = protocols_smtp::Recipient::new(protocols_base::address::Address::parse(ANN.0).unwrap());
    let policy = mail_flow::recipients::Policy { directory: &node.world.directory, hostname: "one", now: 0 };
    let sender = mail_flow::recipients::Sender { account: None, address: None, is_trusted: false };
    let to = vec![policy.check_recipient(sender, &ann).await.unwrap()];
    let message = format!("{top}From: boom@example.org\r\nTo: ann@example.org\r\nSubject: kept\r\n\r\nhello\r\n");
    node.world.accept(Some("boom@example.org"), to, message.as_bytes()).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_panic_in_the_spam_filter_the_earlier_reasons_decide() {
    let sink = Sink::start(Script::default()).await;
    let mut node = mined_node(&sink).await;
    let (cluster, metrics) = (node.world.cluster.clone(), Arc::<Metrics>::default());
    let on = Overrides([("spam-filter", (SettingSource::Flag, vec!["true".to_owned()]))].into());
    let (settings, mined) = (Settings::new(node.world.directory.clone(), on), Directory::new(Mined(cluster.clone())));
    let filter = SpamFilter::new(cluster, mined, settings, Arc::new(SystemClock), metrics.clone());
    node.world.delivery = node.world.delivery.clone().judged_by(filter);
    for verdict in ["no, 1 of 5; no-date=1", "yes, 100 of 5; milter=100"] {
        deliver_below(&node, &format!("Return-Path: <>\r\nX-Junk-Score: {verdict}\r\nReceived: by one\r\n")).await;
    }
    assert_eq!((node.world.inbox(0).len(), node.world.folder(0, "Junk").len()), (1, 1));
    assert_eq!(metrics.spam.failures.get(), 2);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_panic_in_a_script_ends_in_the_inbox_with_a_count_and_a_notice() {
    let sink = Sink::start(Script::default()).await;
    let node = mined_node(&sink).await;
    filter(&node, r#"require ["vacation", "fileinto"]; fileinto "Trash"; vacation "away";"#).await;
    let before = Step::Script.failures();
    deliver_with_panic(&node).await;
    assert_eq!((node.world.inbox(0).len(), node.world.folder(0, "Trash").len()), (1, 0));
    assert!(Step::Script.failures() > before);
    assert!(failure(&node).starts_with("rules, line 1: internal server error"), "{}", failure(&node));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_panic_in_the_vacation_response_is_reported_to_its_owner_once() {
    let sink = Sink::start(Script::default()).await;
    let node = mined_node(&sink).await;
    set(&node, Kind::VACATION, json!({"isEnabled": true})).await;
    deliver_with_panic(&node).await;
    deliver_with_panic(&node).await;
    let inbox = node.world.inbox(0);
    let count = |subject: &str| inbox.iter().filter(|text| text.contains(&format!("Subject: {subject}\r\n"))).count();
    assert_eq!((count("kept"), count("Your vacation reply was not sent")), (2, 1), "{inbox:?}");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn mail_that_a_script_cannot_send_refuses_nothing() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    filter(&node, r#"require "vacation"; vacation "away";"#).await;
    deliver(&node, "printer@example.org", "scan", "250").await;
    assert_eq!(failure(&node), "");
    filter(&node, "require \"enotify\";\nnotify \"mailto:left@example.org\";").await;
    deliver(&node, "bob@sender.example", "notified", "250").await;
    assert_eq!(failure(&node), "rules, line 2: cannot send the notification: 550 5.1.1 No such user here");
    filter(&node, "\n\nredirect \"left@example.org\";").await;
    deliver(&node, "bob@sender.example", "redirected", "250").await;
    assert!(failure(&node).starts_with("rules, line 3: cannot redirect the message to left@example.org: 550"));
    filter(&node, "require \"fileinto\";\nfileinto \"Bills\";").await;
    deliver(&node, "bob@sender.example", "filed", "250").await;
    assert_eq!(failure(&node), "rules, line 2: folder \"Bills\" does not exist; the message was stored in the inbox");
    assert_eq!(node.world.inbox(0).len(), 4);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_vacation_text_with_a_nul_is_sent_without_it() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    set(&node, Kind::VACATION, json!({"isEnabled": true, "subject": "c\u{0}d", "textBody": "a\u{0}b\nnext"})).await;
    deliver(&node, "bob@sender.example", "one", "250").await;
    node.world.drained().await;
    let answer = sink.taken.lock().pop().unwrap().data;
    assert!(answer.contains("Subject: cd\r\n") && answer.ends_with("\r\n\r\nab\r\nnext\r\n"), "{answer}");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn edited_copies_beyond_the_size_of_an_entry_are_delivered() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    let text = r#"require ["editheader", "variables", "envelope", "fileinto"];
        if envelope :matches "to" "*" { addheader "X-For" "${1}"; } keep;
        addheader "X-Copy" "2"; fileinto "Trash"; addheader "X-Copy" "3"; fileinto "Drafts";"#;
    let (name, value) = (registry::SIEVE_SCRIPT.of("before"), Some(model::directory::row::SettingValue(text.into())));
    node.world.change_directory(model::directory::DirectoryCommand::SetSetting { name, value }).await;
    let mut client = node.connect("smtp").await;
    client.expect("EHLO mx.sender.example", "250-").await;
    client.expect("MAIL FROM:<bob@sender.example>", "250").await;
    let mut accounts = Vec::new();
    for number in 0..30 {
        let address = format!("member{number}@example.org");
        accounts.push(crate::world::add(&node.world.cluster, (&address, ANN.1)).await);
        client.expect(&format!("RCPT TO:<{address}>"), "250").await;
    }
    client.expect("DATA", "354").await;
    client.expect(&format!("Subject: minutes\r\n\r\n{}.", "a line of the minutes\r\n".repeat(1300)), "250").await;
    let mut node = node;
    node.world.accounts = accounts;
    for number in [0, 29] {
        let copy = node.world.folder(number, "Drafts").remove(0);
        assert!(copy.contains(&format!("X-For: member{number}@example.org\r\n")), "{}", &copy[..300]);
    }
    node.stop().await;
}
