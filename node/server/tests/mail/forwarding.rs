//! Mail of others that an alias leads on to another server, and the way back of reports about it.

use crate::sessions::Node;
use crate::sink::{Script, Sink};
use crate::world::{ANN, BEN, Plan, World, add, until};
use cluster::{Clock, SystemClock};
use mail_flow::delivery::{Answers, Handling, Message};
use mail_flow::recipients::Resolved;
use model::directory::DirectoryCommand;
use model::directory::aliases::Senders;
use model::directory::forward::Forward;
use model::directory::registry;
use model::directory::view::Target;
use model::queue::QueueCommand;
use model::{Command, OperationId};
use protocols_base::address::Address;
use protocols_smtp::{Mail, Recipient};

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

#[tokio::test(flavor = "multi_thread")]
async fn the_rewritten_sender_has_the_domain_of_each_alias_whatever_orcpt_says() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    let alias =
        |address: &str, to: &str| DirectoryCommand::SetAlias { address: address.into(), targets: vec![to.into()] };
    for command in [
        DirectoryCommand::SetSetting { name: registry::FAKE_SALT_KEY, value: Some("07".repeat(32).into()) },
        DirectoryCommand::AddDomain { name: "shop.example".into() },
        alias("away@example.org", "ann@far.example"),
        alias("away@shop.example", "bob@far.example"),
    ] {
        node.world.change_directory(command).await;
    }
    let mut client = node.connect("smtp").await;
    client.expect("EHLO mx.sender.example", "250-").await;
    client.expect("MAIL FROM:<eve@sender.example>", "250").await;
    client.expect("RCPT TO:<away@example.org> ORCPT=rfc822;away@shop.example", "250").await;
    client.expect("RCPT TO:<away@shop.example> ORCPT=rfc822;bob@far.example", "250").await;
    client.expect("DATA", "354").await;
    client.expect("Subject: x\r\n\r\nhello\r\n.", "250").await;
    node.world.drained().await;
    let taken = sink.taken.lock().clone();
    for (to, sender) in [("<ann@far.example>", "=eve@example.org>"), ("<bob@far.example>", "=eve@shop.example>")] {
        let is_sent = taken.iter().any(|it| it.sender.contains(sender) && it.recipients[0].contains(to));
        assert!(is_sent && taken.len() == 2, "{taken:?}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bounce_passes_no_closed_list_of_another_domain_but_reaches_the_submitter_or_the_postmaster() {
    const BOARD: &str = "board@example.org";
    const ORDERS: &str = "orders@shop.example";
    const BOB: &str = "bob@elsewhere.example";
    let sink = Sink::start(Script { recipient: ["550 5.1.1 no such user"; 3].into(), ..Script::default() }).await;
    let world = World::start(Plan::relay(sink.address)).await;
    let alias = |address: &str, targets: &[&str]| DirectoryCommand::SetAlias {
        address: address.into(),
        targets: targets.iter().map(|target| (*target).to_owned()).collect(),
    };
    let ann = world.accounts[0].0;
    for command in [
        DirectoryCommand::AddDomain { name: "shop.example".into() },
        alias(BOARD, &[BEN.0]),
        alias("postmaster@shop.example", &[ANN.0, BOARD]),
        DirectoryCommand::RestrictAlias { address: BOARD.into(), senders: Some(Senders::default()) },
        DirectoryCommand::SendAs { account: ann, add: vec![ORDERS.into()], remove: Vec::new() },
    ] {
        world.change_directory(command).await;
    }
    let cases = [(1, vec![ANN.0, BOARD], None), (2, vec![BOARD], Some(ann)), (3, vec![BOARD], None)];
    for (bounces, targets, submitter) in cases {
        world.change_directory(alias(ORDERS, &targets)).await;
        world.directory.forget_answers();
        let (now, to) = (SystemClock.now(), Recipient::new(Address::parse(BOB).unwrap()));
        let message = Message {
            id: mail_core::ids::operation(now),
            accepted_at: now,
            mail: Mail { sender: Address::parse(ORDERS).ok(), ..Mail::default() },
            recipients: vec![Resolved::new(to, vec![Target::Outside(BOB.into())])],
            quarantine: None,
            local_body: None,
            outside_body: Some(world.body(b"Subject: x\r\n\r\nhello\r\n")),
        };
        let handling = Handling { submitter, ..Handling::default() };
        assert!(world.delivery.accept_with(&message, Answers::One, &handling).await.iter().all(Result::is_ok));
        world.drained().await;
        assert_eq!([0, 1].map(|account| world.inbox(account).len()), [bounces, 0]);
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_for_a_withheld_address_goes_the_way_of_new_mail_and_doubles_for_nobody() {
    const SALES: &str = "sales@example.org";
    const EARLY: &str = "early@elsewhere.example";
    const LATE: &str = "late@elsewhere.example";
    const HOME: &str = "ben@home.example";
    let sink = Sink::start(Script::default()).await;
    let world = World::start(Plan::relay(sink.address)).await;
    let set = |name, value: &str| DirectoryCommand::SetSetting { name, value: Some(value.to_owned().into()) };
    let forward = Some(Forward { targets: vec![HOME.into(), LATE.into()], keeps_copy: false });
    for command in [
        set(registry::AUTH_SOURCE.of("hr"), r#"{"name": "hr", "domains": ["example.org"], "options": {"pam": {}}}"#),
        set(registry::AUTH_WITHHELD.of(SALES), "hr -"),
        DirectoryCommand::SetForward { account: world.accounts[1].0, forward },
    ] {
        world.change_directory(command).await;
    }
    world.directory.forget_answers();
    let targets = vec![
        Target::Account { account: world.accounts[0].0, address: ANN.0.into(), folder: None },
        Target::Outside(EARLY.into()),
        Target::Waiting { address: SALES.into(), folder: None },
    ];
    let all = Resolved::new(Recipient::new(Address::parse("all@example.org").unwrap()), targets);
    world.accept(Some(ANN.0), vec![all], b"Subject: x\r\n\r\nhello\r\n").await.unwrap();
    until("the copy waits", || world.recipients().get(SALES).is_some_and(|(_, said)| said.contains("waits"))).await;

    let targets = [ANN.0, BEN.0, EARLY, LATE].map(str::to_owned).to_vec();
    world.change_directory(DirectoryCommand::SetAlias { address: SALES.into(), targets }).await;
    world.directory.forget_answers();
    world.drained().await;
    let commands = Vec::from_iter(sink.taken.lock().iter().flat_map(|taken| taken.recipients.clone()));
    let count = |to: &str| commands.iter().filter(|line| line.starts_with(&format!("RCPT TO:<{to}>"))).count();
    assert_eq!([EARLY, LATE, HOME].map(count), [1; 3], "{commands:?}");
    assert_eq!([0, 1].map(|account| world.inbox(account).len()), [1, 0]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn two_waiting_copies_double_for_nobody_after_the_shards_have_forgotten_the_message() {
    const WAITING: [&str; 2] = ["sales@example.org", "help@example.org"];
    const LATE: &str = "late@elsewhere.example";
    let sink = Sink::start(Script::default()).await;
    let world = World::start(Plan::relay(sink.address)).await;
    let set = |name, value: &str| DirectoryCommand::SetSetting { name, value: Some(value.to_owned().into()) };
    for command in [
        set(registry::AUTH_SOURCE.of("hr"), r#"{"name": "hr", "domains": ["example.org"], "options": {"pam": {}}}"#),
        set(registry::AUTH_WITHHELD.of(WAITING[0]), "hr -"),
        set(registry::AUTH_WITHHELD.of(WAITING[1]), "hr -"),
    ] {
        world.change_directory(command).await;
    }
    world.directory.forget_answers();
    let targets = WAITING.map(|address| Target::Waiting { address: address.into(), folder: None }).to_vec();
    let now = SystemClock.now();
    let message = Message {
        // As that of scheduled mail.
        id: mail_core::ids::operation(now - 2 * model::limits::OPERATION_MEMORY_MS),
        accepted_at: now,
        mail: Mail { sender: Address::parse(ANN.0).ok(), ..Mail::default() },
        recipients: vec![Resolved::new(Recipient::new(Address::parse("all@example.org").unwrap()), targets)],
        quarantine: None,
        local_body: Some(world.body(b"Return-Path: <ann@example.org>\r\nSubject: x\r\n\r\nhello\r\n")),
        outside_body: None,
    };
    assert!(world.delivery.accept(&message, Answers::One).await.iter().all(Result::is_ok));
    for (number, address) in (0_u8..).zip(WAITING) {
        let targets = vec![BEN.0.to_owned(), LATE.to_owned()];
        world.change_directory(DirectoryCommand::SetAlias { address: address.into(), targets }).await;
        world.directory.forget_answers();
        until("ben has a copy", || !world.inbox(1).is_empty()).await;
        // An entry with such an id makes the shard forget old deliveries.
        let (operation, nothing) = (OperationId::new(now, [8 * number; 10]), QueueCommand::Enqueue(Vec::new()));
        world.cluster.propose(world.accounts[1].1, operation, Command::Queue(nothing)).await.unwrap();
    }
    world.drained().await;
    let relayed = sink.taken.lock().len();
    assert_eq!((world.inbox(1).len(), relayed), (1, 1));
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mailbox_takes_a_waiting_copy_once_however_it_is_handed_over() {
    let sink = Sink::start(Script::default()).await;
    let world = World::start(Plan::relay(sink.address)).await;
    for (address, members) in [("sales@example.org", vec![BEN.0]), ("help@example.org", vec![ANN.0, BEN.0])] {
        let targets = members.into_iter().map(str::to_owned).collect();
        world.change_directory(DirectoryCommand::SetAlias { address: address.into(), targets }).await;
    }
    world.directory.forget_answers();
    let now = SystemClock.now();
    let first = mail_core::ids::operation(now);
    // A row of the same message that knows nothing of the first handover, as in another history.
    let mut diverged = first;
    diverged.0[15] ^= 0x80;
    // The last is another message with the same bytes.
    for (id, list, counts) in [
        (first, "sales@example.org", [0, 1]),
        (diverged, "help@example.org", [1, 1]),
        (mail_core::ids::operation(now), "sales@example.org", [1, 2]),
    ] {
        let targets = vec![Target::Waiting { address: list.into(), folder: None }];
        let message = Message {
            id,
            accepted_at: now,
            mail: Mail { sender: Address::parse(ANN.0).ok(), ..Mail::default() },
            recipients: vec![Resolved::new(Recipient::new(Address::parse(list).unwrap()), targets)],
            quarantine: None,
            local_body: Some(world.body(b"Return-Path: <ann@example.org>\r\nSubject: x\r\n\r\nhello\r\n")),
            outside_body: None,
        };
        world.delivery.queue_once(mail_core::ids::operation(now), &[&message]).await.unwrap();
        world.drained().await;
        assert_eq!([0, 1].map(|account| world.inbox(account).len()), counts, "{list}");
    }
    // A salvage compares the bytes, so they must not depend on the list.
    assert!(world.inbox(1).iter().all(|copy| copy.contains("Delivered-To: ben@example.org\r\n")));
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_redirect_that_has_passed_through_a_mailbox_does_not_stop_the_copy_that_it_keeps() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    let (world, now) = (&node.world, SystemClock.now());
    let first = mail_core::ids::operation(now);
    // Rows of one message, as in three histories.
    for (number, script, count) in [(0, "discard;", 0), (0x40, "keep;", 1), (0x80, "keep;", 1)] {
        crate::sieve::filter_for(&node, 0, &format!("redirect \"{}\";", BEN.0)).await;
        crate::sieve::filter_for(&node, 1, script).await;
        let list = format!("list{number}@example.org");
        let alias = DirectoryCommand::SetAlias { address: list.clone(), targets: vec![ANN.0.to_owned()] };
        world.change_directory(alias).await;
        world.directory.forget_answers();
        let mut id = first;
        id.0[15] ^= number;
        let targets = vec![Target::Waiting { address: list.clone(), folder: None }];
        let message = Message {
            id,
            accepted_at: now,
            mail: Mail { sender: Address::parse(ANN.0).ok(), ..Mail::default() },
            recipients: vec![Resolved::new(Recipient::new(Address::parse(&list).unwrap()), targets)],
            quarantine: None,
            local_body: Some(world.body(b"Return-Path: <ann@example.org>\r\nSubject: x\r\n\r\nhello\r\n")),
            outside_body: None,
        };
        world.delivery.queue_once(mail_core::ids::operation(now), &[&message]).await.unwrap();
        world.drained().await;
        assert_eq!([0, 1].map(|account| world.inbox(account).len()), [0, count], "{list}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bounce_reaches_every_member_of_a_large_list() {
    const ALL: &str = "all@example.org";
    // With the longer addresses, the bounce needs an entry of its own.
    for label in ["a".to_owned(), "a".repeat(60)] {
        let sink = Sink::start(Script { recipient: ["550 5.1.1 no such user"].into(), ..Script::default() }).await;
        let world = World::start(Plan::relay(sink.address)).await;
        let targets = Vec::from_iter((0..1_200).map(|number| format!("m{number:050}@{label}.{label}.example")));
        world.change_directory(DirectoryCommand::SetAlias { address: ALL.into(), targets }).await;
        world.directory.forget_answers();
        world.send(Some(ALL), &["bob@elsewhere.example"]).await;
        world.drained().await;
        let reached: usize = sink.taken.lock().iter().map(|taken| taken.recipients.len()).sum();
        assert_eq!(reached, 1_200);
        world.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_account_that_is_removed_after_rcpt_costs_the_others_nothing() {
    let sink = Sink::start(Script::default()).await;
    let world = World::start(Plan::relay(sink.address)).await;
    let to = |account, address: &str| {
        let target = Target::Account { account, address: address.to_owned(), folder: None };
        Resolved::new(Recipient::new(Address::parse(address).unwrap()), vec![target])
    };
    // Really removed: mail for an account that the directory has never known waits for its salvage.
    let (removed, _) = add(&world.cluster, ("gone@example.org", ANN.1)).await;
    let (ann, gone) = (to(world.accounts[0].0, ANN.0), to(removed, "gone@example.org"));
    let removal = Command::Directory(DirectoryCommand::RemoveAccount { address: "gone@example.org".into() });
    let reply =
        world.cluster.propose(model::GroupId::DIRECTORY, mail_core::ids::operation(SystemClock.now()), removal).await;
    assert_eq!(reply.unwrap(), model::Reply::Account(removed));
    let bytes = b"Subject: x\r\n\r\nhello\r\n";
    for recipients in [vec![ann.clone(), gone.clone()], vec![gone.clone(), ann]] {
        world.accept(Some("bob@sender.example"), recipients, bytes).await.unwrap();
    }
    world.drained().await;
    assert_eq!(world.inbox(0).len(), 2);
    assert!(world.accept(Some("bob@sender.example"), vec![gone], bytes).await.unwrap_err().contains("No such mailbox"));
    world.stop().await;
}
