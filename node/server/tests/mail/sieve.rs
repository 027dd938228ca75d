//! Scripts and vacation responses of accounts, from SMTP to the mailbox and to other servers.

use crate::sessions::{Node, delivered_to};
use crate::sink::{Script, Sink};
use crate::world::{ANN, BEN, Plan};
use model::directory::DirectoryCommand;
use model::directory::registry;
use model::directory::row::SettingValue;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::{row, view};
use serde_json::json;

/// Replaces ann's only object of a type.
pub async fn set(node: &Node, kind: Kind, value: serde_json::Value) {
    set_for(node, 0, kind, value).await;
}

async fn set_for(node: &Node, user: usize, kind: Kind, value: serde_json::Value) {
    let (account, shard) = node.world.accounts[user];
    let made = MailboxCommand::CreateAccount { account, address: [ANN.0, BEN.0][user].to_owned() };
    node.world.change_mailbox(shard, made).await;
    let value = || value.to_string().into_bytes().into();
    let create = ObjectChange { id: b"one".to_vec(), action: ObjectAction::Create(value()) };
    let update =
        ObjectChange { id: b"one".to_vec(), action: ObjectAction::Update { value: value(), unchanged_since: None } };
    let changes = ObjectChanges { kind, if_in_state: None, changes: vec![create, update] };
    node.world.change_mailbox(shard, MailboxCommand::Objects { account, changes }).await;
}

/// Makes a script the one that filters ann's mail.
pub async fn filter(node: &Node, text: &str) {
    filter_for(node, 0, text).await;
}

/// The same for ann (0) or ben (1).
pub async fn filter_for(node: &Node, user: usize, text: &str) {
    set_for(node, user, Kind::SIEVE_SCRIPT, json!({"name": "rules", "isActive": true, "text": text})).await;
}

/// Delivers a message to ann; the reply to its end.
pub async fn deliver(node: &Node, from: &str, subject: &str, expected: &str) {
    let mut client = node.connect("smtp").await;
    client.expect("EHLO mx.sender.example", "250-").await;
    client.expect(&format!("MAIL FROM:<{from}>"), "250").await;
    client.expect(&format!("RCPT TO:<{}>", ANN.0), "250").await;
    client.expect("DATA", "354").await;
    let text =
        format!("From: <{from}>\r\nTo: <{}>\r\nSubject: {subject}\r\nMessage-ID: <1@x.test>\r\n\r\nhello\r\n.", ANN.0);
    client.expect(&text, expected).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_script_files_redirects_refuses_and_discards() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    let text = r#"require ["fileinto", "imap4flags", "mailbox", "copy", "reject", "editheader"];
        if header :contains "subject" "work" { fileinto :create :flags ["\\Seen", "$Label1"] "Work/New"; }
        elsif header :contains "subject" "away" { redirect "ann@elsewhere.example"; }
        elsif header :contains "subject" "both" { addheader "X-Seen" "yes"; redirect :copy "ben@example.org"; }
        elsif header :contains "subject" "spam" { reject "No, thank you."; }
        elsif header :contains "subject" "noise" { discard; }"#;
    filter(&node, text).await;
    for subject in ["work", "away", "both", "noise", "rest"] {
        deliver(&node, "bob@sender.example", subject, "250").await;
    }
    deliver(&node, "bob@sender.example", "spam", "550 5.7.1 No, thank you.").await;
    node.world.drained().await;

    let subjects = |all: Vec<String>| {
        let subject = |text: &String| text.lines().find_map(|line| line.strip_prefix("Subject: ").map(str::to_owned));
        all.iter().filter_map(subject).collect::<Vec<_>>()
    };
    assert_eq!(subjects(node.world.inbox(0)), ["both", "rest"]);
    assert!(node.world.inbox(0)[0].contains(&format!("\r\nX-Original-To: {}\r\nX-Seen: yes\r\n", ANN.0)));
    assert_eq!(subjects(node.world.folder(0, "Work/New")), ["work"]);
    let (account, shard) = node.world.accounts[0];
    let rows = node.world.cluster.read_stale(shard).unwrap();
    let folder = view::folder_by_name(&rows, account, "Work/New").unwrap().unwrap();
    assert_eq!((folder.row.unseen, folder.row.keywords.len()), (0, 1));
    assert!(row::message(&rows, account, folder.id, 1).unwrap().is_some());

    let away = sink.taken.lock().pop().unwrap();
    assert!(away.sender.starts_with("MAIL FROM:<bob@sender.example>"), "{}", away.sender);
    assert!(away.recipients[0].starts_with("RCPT TO:<ann@elsewhere.example>"), "{:?}", away.recipients);
    assert!(sink.taken.lock().is_empty());
    let at_ben = node.world.inbox(1).remove(0);
    let top =
        format!("Return-Path: <bob@sender.example>\r\n{}X-Sieve-Redirected-From: {}\r\n", delivered_to(BEN.0), ANN.0);
    assert!(
        at_ben.starts_with(&top)
            && ["Return-Path", "Delivered-To"].iter().all(|name| at_ben.matches(name).count() == 1),
        "{at_ben}"
    );
    assert!(at_ben.contains("X-Seen: yes\r\n") && at_ben.ends_with("\r\n\r\nhello\r\n"), "{at_ben}");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_retry_keeps_the_message_only_if_its_redirect_was_not_queued() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    let (world, (account, _)) = (&node.world, node.world.accounts[0]);
    let ann = protocols_base::address::Address::parse(ANN.0).unwrap();
    let targets = [mail_flow::recipients::LocalTarget::new(account, ANN.0.to_owned(), ann, None)];
    let now = cluster::Clock::now(&cluster::SystemClock);
    let [blocked, queued, discarded] = [1, 2, 3].map(|number| model::MessageId::new(now, [number; 10]));
    // The first redirect cannot be queued, because its operation id has another answer.
    let (mut random, what) = ([0; 10], ("redirect", BEN.0, None::<String>, false));
    blake3::Hasher::new().update(&model::codec::encode(&(blocked, account, what))).finalize_xof().fill(&mut random);
    let operation = model::MessageId::new(now, random);
    for shard in world.cluster.shards() {
        let nothing = MailboxCommand::File { message: operation, bodies: Vec::new(), recipients: Vec::new() };
        world.cluster.propose(shard, operation, model::Command::Mailbox(nothing)).await.unwrap();
    }
    let redirect = r#"redirect "ben@example.org";"#;
    for (id, script, is_done, kept) in [
        (blocked, redirect, false, 0),
        (blocked, "keep;", true, 1),
        (blocked, "keep;", true, 1),
        (queued, redirect, true, 1),
        (queued, redirect, true, 1),
        (queued, "keep;", true, 1),
        (discarded, "discard;", true, 1),
        (discarded, "keep;", true, 1),
    ] {
        filter(&node, script).await;
        let (mail, body) = (protocols_smtp::Mail::default(), world.body(b"Subject: once\r\n\r\nhello\r\n"));
        let arrival = mail_flow::scripts::Arrival { id, mail, body, submitter: None, recorded_as: None };
        let results = world.delivery.deliver_queued(&arrival, &targets).await;
        assert_eq!((results[0].is_ok(), world.inbox(0).len()), (is_done, kept), "{script}");
    }
    world.drained().await;
    assert_eq!(world.inbox(1).len(), 1);
    node.stop().await;
}

/// Two days ahead, and it knows that it may be.
struct Doubted;

impl cluster::Clock for Doubted {
    fn now(&self) -> u64 {
        cluster::SystemClock.now() + 2 * 86_400_000
    }

    fn now_and_rival(&self) -> (u64, u64) {
        (self.now(), cluster::SystemClock.now())
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clock_in_doubt_defers_a_possible_duplicate_for_its_account_alone() {
    let mut node = Node::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await;
    let neighbour = crate::world::add(&node.world.cluster, ("cem@example.org", ANN.1)).await;
    node.world.accounts.push(neighbour);
    let world = &node.world;
    let targets = [(0, ANN.0), (2, "cem@example.org")].map(|(user, name)| {
        let address = protocols_base::address::Address::parse(name).unwrap();
        mail_flow::recipients::LocalTarget::new(world.accounts[user].0, name.to_owned(), address, None)
    });
    filter(&node, r#"require "duplicate"; if duplicate :seconds 86400 { discard; }"#).await;
    let filters = mail_flow::scripts::Filters::new(world.directory.clone(), "one".to_owned());
    let clock = std::sync::Arc::new(Doubted);
    let doubting =
        mail_flow::delivery::Delivery::new(world.cluster.clone(), clock, crate::world::quick(), Default::default())
            .filtered_by(filters);
    let arrival = |number| mail_flow::scripts::Arrival {
        id: model::MessageId::new(cluster::Clock::now(&cluster::SystemClock), [number; 10]),
        mail: Default::default(),
        body: world.body(b"Message-ID: <1@x.test>\r\n\r\nhello\r\n"),
        submitter: None,
        recorded_as: None,
    };
    assert_eq!(world.delivery.deliver_queued(&arrival(1), &targets).await, [Ok(()), Ok(())]);
    let second = arrival(2);
    let results = doubting.deliver_queued(&second, &targets).await;
    assert_eq!(Vec::from_iter(results.iter().map(|it| it.as_ref().err().map(|it| it.code()))), [Some(451), None]);
    assert_eq!((world.inbox(0).len(), world.inbox(2).len()), (1, 2));
    assert_eq!(world.delivery.deliver_queued(&second, &targets).await, [Ok(()), Ok(())]);
    assert_eq!((world.inbox(0).len(), world.inbox(2).len()), (1, 2));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_script_of_a_disabled_account_sends_nothing_off_the_site() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    let targets = vec![BEN.0.to_owned(), "ann@home.example".to_owned()];
    node.world.change_directory(DirectoryCommand::SetAlias { address: "mixed@example.org".into(), targets }).await;
    let set_enabled = |enabled| DirectoryCommand::SetEnabled { address: ANN.0.to_owned(), enabled };
    node.world.change_directory(set_enabled(false)).await;
    let sent_to = || {
        let taken: Vec<_> = std::mem::take(&mut *sink.taken.lock());
        Vec::from_iter(taken.iter().map(|mail| mail.recipients[0].split(['<', '>']).nth(1).unwrap().to_owned()))
    };
    for (count, text) in (1..).zip([
        r#"redirect "ann@home.example";"#,
        r#"require "copy"; redirect :copy "ann@home.example";"#,
        r#"redirect "ann@home.example"; discard;"#,
        r#"redirect "mixed@example.org";"#,
        r#"require "variables"; set "to" "ann@home.example"; redirect "${to}";"#,
        r#"require "enotify"; notify "mailto:ann@home.example";"#,
        r#"require "reject"; reject "Write to ann@home.example.";"#,
        r#"require "ereject"; ereject "Write to ann@home.example.";"#,
        r#"require ["vacation", "variables"]; set "to" "ann@home.example"; vacation "Write to ${to}.";"#,
    ]) {
        filter(&node, text).await;
        deliver(&node, "bob@sender.example", &format!("number {count}"), "250").await;
        node.world.drained().await;
        assert_eq!((node.world.inbox(0).len(), sent_to().len()), (count, 0), "{text}");
    }
    filter(&node, &format!("redirect \"{}\";", BEN.0)).await;
    deliver(&node, "bob@sender.example", "inside", "250").await;
    node.world.drained().await;
    assert_eq!((node.world.inbox(0).len(), node.world.inbox(1).len()), (9, 1));

    // The administrator's redirect works, and what that script includes of the user's does not.
    filter(&node, r#"require "copy"; redirect :copy "ann@home.example";"#).await;
    let text = r#"require ["copy", "include"]; redirect :copy "archive@firm.example"; include :personal "rules";"#;
    let before = |value| DirectoryCommand::SetSetting { name: registry::SIEVE_SCRIPT.of("before"), value };
    node.world.change_directory(before(Some(SettingValue(text.to_owned())))).await;
    deliver(&node, "bob@sender.example", "global", "250").await;
    node.world.drained().await;
    assert_eq!(sent_to(), ["archive@firm.example"]);

    node.world.change_directory(before(None)).await;
    set(&node, Kind::VACATION, json!({"isEnabled": true})).await;
    deliver(&node, "cy@sender.example", "answered", "250").await;
    node.world.drained().await;
    assert_eq!(sent_to(), ["cy@sender.example"]);

    set(&node, Kind::VACATION, json!({"isEnabled": false})).await;
    node.world.change_directory(set_enabled(true)).await;
    deliver(&node, "bob@sender.example", "back", "250").await;
    node.world.drained().await;
    assert_eq!(sent_to(), ["ann@home.example"]);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn two_accounts_that_redirect_to_each_other_keep_the_message() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    filter(&node, &format!("redirect \"{}\";", BEN.0)).await;
    let targets = vec![ANN.0.to_owned()];
    let alias = DirectoryCommand::SetAlias { address: "circle@example.org".into(), targets };
    node.world.change_directory(alias).await;
    deliver(&node, "bob@sender.example", "once", "250").await;
    node.world.drained().await;
    assert_eq!((node.world.inbox(0).len(), node.world.inbox(1).len()), (0, 1));
    // Back to ann by way of an alias.
    filter(&node, "redirect \"circle@example.org\";").await;
    deliver(&node, "bob@sender.example", "circle", "250").await;
    node.world.drained().await;
    assert_eq!((node.world.inbox(0).len(), node.world.inbox(1).len()), (1, 1));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_vacation_response_answers_each_sender_once() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    let response = json!({"isEnabled": true, "subject": "Away", "textBody": "Back in \"May\"."});
    set(&node, Kind::VACATION, response).await;
    for (from, subject) in [("bob@sender.example", "one"), ("bob@sender.example", "two"), ("eve@sender.example", "x")] {
        deliver(&node, from, subject, "250").await;
        node.world.drained().await;
    }
    assert_eq!(node.world.inbox(0).len(), 3);
    let answers: Vec<_> = std::mem::take(&mut *sink.taken.lock());
    let to: Vec<&str> = answers.iter().map(|answer| answer.recipients[0].split(['<', '>']).nth(1).unwrap()).collect();
    assert_eq!(to, ["bob@sender.example", "eve@sender.example"]);
    assert!(answers[0].sender.starts_with("MAIL FROM:<>"));
    let text = &answers[0].data;
    assert!(text.contains("Subject: Away\r\n") && text.contains("Back in \"May\".\r\n"), "{text}");
    assert!(text.contains("In-Reply-To: <1@x.test>\r\nReferences: <1@x.test>\r\n"), "{text}");
    assert!(text.contains("Auto-Submitted: auto-replied\r\n") && text.contains("From: ann@example.org\r\n"), "{text}");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_vacation_response_has_the_name_that_is_set_in_webmail() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    set(&node, Kind::VACATION, json!({"isEnabled": true})).await;
    let (account, shard) = node.world.accounts[0];
    let named = ObjectChange { id: b"own".to_vec(), action: ObjectAction::Create(r#"{"name":"Ann Smith"}"#.into()) };
    let changes = ObjectChanges { kind: Kind::IDENTITY, if_in_state: None, changes: vec![named] };
    node.world.change_mailbox(shard, MailboxCommand::Objects { account, changes }).await;

    deliver(&node, "bob@sender.example", "one", "250").await;
    node.world.drained().await;
    let text = sink.taken.lock()[0].data.replace('"', "");
    assert!(text.contains("From: Ann Smith <ann@example.org>\r\n"), "{text}");
    node.stop().await;
}

/// What the owner learns of ann's script.
pub fn failure(node: &Node) -> String {
    let (account, shard) = node.world.accounts[0];
    let rows = node.world.cluster.read_stale(shard).unwrap();
    let failures = protocols_jmap::failures(&rows, account).unwrap();
    let all = failures.iter().map(|(_, name, what)| format!("{name}, line {}: {}", what.line, what.description));
    all.collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_script_that_fails_keeps_the_message() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    filter(&node, "require [\"include\"]; include \"missing\"; discard;").await;
    deliver(&node, "bob@sender.example", "kept", "250").await;
    assert_eq!(failure(&node), "rules, line 1: no such script \"missing\"");
    filter(&node, "keep;\nthis is no script").await;
    assert_eq!(failure(&node), "", "the script was changed");
    deliver(&node, "bob@sender.example", "kept as well", "250").await;
    assert!(failure(&node).starts_with("rules, line 2: "), "{}", failure(&node));
    assert_eq!(node.world.inbox(0).len(), 2);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn scripts_of_the_administrator_run_around_those_of_accounts() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    deliver(&node, "bob@sender.example", "a virus before there are scripts", "250").await;
    for (name, text) in [
        ("before", r#"if header :contains "subject" "virus" { discard; }"#),
        ("after", r#"require ["fileinto"]; if header :contains "subject" "late" { fileinto "Archive"; }"#),
        ("lists", r#"require ["fileinto"]; if header :contains "subject" "list" { fileinto "Trash"; }"#),
    ] {
        let (name, value) = (registry::SIEVE_SCRIPT.of(name), Some(SettingValue(text.to_owned())));
        node.world.change_directory(DirectoryCommand::SetSetting { name, value }).await;
    }
    deliver(&node, "bob@sender.example", "a virus", "250").await;
    deliver(&node, "bob@sender.example", "late, without a script", "250").await;
    let text = r#"require ["fileinto", "include"]; include :global "lists";
        if header :contains "subject" "mine" { fileinto "Drafts"; }"#;
    filter(&node, text).await;
    for subject in ["my own virus", "late", "mine and late", "from a list", "rest"] {
        deliver(&node, "bob@sender.example", subject, "250").await;
    }
    node.world.drained().await;
    let count = |folder: &str| node.world.folder(0, folder).len();
    assert_eq!([count("INBOX"), count("Archive"), count("Drafts"), count("Trash")], [2, 2, 1, 1]);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reason_that_is_not_ascii_goes_by_mail_or_is_replaced() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    let replaced = "550 5.7.1 Message rejected by the recipient";
    filter(&node, r#"require "ereject"; ereject "Nicht erwünscht";"#).await;
    deliver(&node, "bob@sender.example", "a", replaced).await;
    filter(&node, r#"require "reject"; reject "Nicht erwünscht";"#).await;
    deliver(&node, "", "b", replaced).await;
    deliver(&node, "news-request@sender.example", "b", replaced).await;
    deliver(&node, "bob@sender.example", "b\r\nList-Id: <news.sender.example>", replaced).await;
    deliver(&node, "bob@sender.example", "c", "250").await;
    node.world.drained().await;
    let sent: Vec<_> = std::mem::take(&mut *sink.taken.lock());
    assert_eq!((sent.len(), node.world.inbox(0).len()), (1, 0));
    assert!(sent[0].sender.starts_with("MAIL FROM:<>") && sent[0].data.contains("Nicht erw=C3=BCnscht"));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stored_script_creates_no_folder_in_the_shared_namespace() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    filter(&node, r#"require ["fileinto", "mailbox"]; fileinto :create "Shared/info@example.test/x";"#).await;
    deliver(&node, "bob@sender.example", "a", "250").await;
    assert_eq!(node.world.inbox(0).len(), 1);
    assert!(failure(&node).contains("reserved for other accounts"), "{}", failure(&node));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_created_folder_gets_its_special_use_if_that_is_free() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    let script = r#"require ["fileinto", "mailbox", "special-use"];
        if allof (specialuse_exists ["\\Important", "\\Snoozed"], mailboxexists ["A", "B"]) { stop; }
        fileinto :create :specialuse "\\Important" "A";
        fileinto :create :specialuse "\\Important" "B";
        fileinto :create "Snoozed";"#;
    filter(&node, script).await;
    for kept in [0, 1] {
        deliver(&node, "bob@sender.example", "a", "250").await;
        assert_eq!(node.world.inbox(0).len(), kept);
    }
    node.stop().await;
}
