//! The queue and the callouts follow the routing table.

use crate::dns::Zone;
use crate::sessions::Node;
use crate::sink::{Script, Sink};
use crate::world::{ANN, BEN, OTHER_NODE, Plan, World, add, until};
use mail_core::retry::Retry;
use mail_flow::limits::ROUTED_ROUNDS_MAX;
use mail_flow::recipients::Resolved;
use model::directory::view::Target;
use model::directory::{DirectoryCommand, masks, registry};
use model::queue::row::Progress;
use protocols_base::address::Address;
use protocols_smtp::{Notify, Recipient};
use std::net::Ipv4Addr;
use tokio::net::{TcpStream, UnixListener};

const STRANGER: &str = "bob@sender.example";
const TEXT: &str = "Subject: s\r\n\r\ntext\r\n";

/// Mail without a rule goes to `relay`.
fn plan(relay: &Sink, routes: &[String]) -> Plan {
    Plan { routes: routes.to_vec(), ..Plan::relay(relay.address) }
}

async fn sinks() -> (Sink, Sink) {
    (Sink::start(Script::default()).await, Sink::start(Script::default()).await)
}

/// Turns on SRS and loop marks.
async fn set_secret(world: &World) {
    let secret = DirectoryCommand::SetSetting { name: registry::FAKE_SALT_KEY, value: Some("07".repeat(32).into()) };
    world.change_directory(secret).await;
}

async fn receive(node: &Node, recipient: &str, text: &str, reply: &str) {
    let mut client = node.connect("smtp").await;
    client.expect("EHLO mx.sender.example", "250-").await;
    client.expect(&format!("MAIL FROM:<{STRANGER}>"), "250").await;
    client.expect(&format!("RCPT TO:<{recipient}>"), "250").await;
    client.expect("DATA", "354").await;
    client.expect(&format!("{text}."), reply).await;
    node.world.drained().await;
}

/// Each transaction as `SENDER RECIPIENT…`, sorted.
fn envelopes(sink: &Sink) -> Vec<String> {
    let path = |line: &String| line.split(['<', '>']).nth(1).unwrap().to_owned();
    let mut all = Vec::new();
    for taken in sink.taken.lock().iter() {
        all.push(Vec::from_iter([&taken.sender].into_iter().chain(&taken.recipients).map(path)).join(" "));
    }
    all.sort();
    all
}

/// The reply to RCPT for `named`, which leads to `target`.
async fn verify(world: &World, named: &str, target: &str, is_own_client: bool) -> String {
    let recipient = Recipient::new(Address::parse(named).unwrap());
    let to = Resolved::new(recipient, vec![Target::Outside(target.to_owned())]);
    let checked = world.callout.as_ref().unwrap().check(&to, is_own_client).await;
    checked.map_or_else(|reply| reply.to_string(), |()| "250".to_owned())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_split_domain_hands_on_unknown_recipients_and_members_with_their_sender() {
    // The old server is also the relay.
    let old = Sink::start(Script::default()).await;
    let node = Node::start(plan(&old, &[format!("example.org={}", old.address)])).await;
    set_secret(&node.world).await;
    let targets = [ANN.0, "cay@example.org", "far@elsewhere.example"].map(str::to_owned).to_vec();
    node.world.change_directory(DirectoryCommand::SetAlias { address: "team@example.org".into(), targets }).await;
    for recipient in ["dan@example.org", "team@example.org", BEN.0] {
        receive(&node, recipient, TEXT, "250").await;
    }
    let sent = envelopes(&old);
    assert!(sent[0].starts_with("SRS0=") && sent[0].ends_with("@example.org far@elsewhere.example"), "{sent:?}");
    assert_eq!(sent[1..], [format!("{STRANGER} cay@example.org"), format!("{STRANGER} dan@example.org")]);
    assert_eq!((node.world.inbox(0).len(), node.world.inbox(1).len()), (1, 1));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_address_of_a_catch_all_domain_is_refused_at_rcpt() {
    let (relay, _) = sinks().await;
    let node = Node::start(plan(&relay, &["burnt@example.org=reject".to_owned()])).await;
    let (domain, target) = ("example.org".to_owned(), Some(ANN.0.to_owned()));
    node.world.change_directory(DirectoryCommand::SetCatchAll { domain, target }).await;
    let mut client = node.connect("smtp").await;
    client.expect("EHLO mx.sender.example", "250-").await;
    client.expect(&format!("MAIL FROM:<{STRANGER}>"), "250").await;
    for (name, reply) in [("burnt", "550 5.1.1"), ("Burnt+x", "550 5.1.1"), ("other", "250")] {
        client.expect(&format!("RCPT TO:<{name}@example.org>"), reply).await;
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_rules_of_an_account_cover_its_masks() {
    let (relay, _) = sinks().await;
    let rules =
        ["from:ann@example.org=hide-client", "from:ann@example.org=own.test:25", "from:example.org=all.test:25"];
    let world = World::start(plan(&relay, &rules.map(str::to_owned))).await;
    for (user, address, expected) in
        [(0, "a2b3c4d5e6f7@example.org", (true, rules[1])), (1, "b2b3c4d5e6f7@example.org", (false, rules[2]))]
    {
        let creator = world.accounts[user].0;
        let mask = masks::Mask { address: address.to_owned(), creator, state: masks::State::Enabled, created_at: 1 };
        let store = world.directory.with_rows(|rows| masks::store(rows, creator, &mask, &masks::Note::default()));
        world.change_directory(store.unwrap()).await;
        let rule = world.directory.sender_rule(address).unwrap().unwrap().to_string();
        assert_eq!((world.directory.hides_client(address), rule.as_str()), expected);
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn mail_that_the_old_server_keeps_sending_back_is_refused() {
    let (relay, old) = sinks().await;
    let node = Node::start(plan(&relay, &[format!("example.org={}", old.address)])).await;
    set_secret(&node.world).await;
    let mut text = TEXT.to_owned();
    for _ in 0..ROUTED_ROUNDS_MAX {
        receive(&node, "dan@example.org", &text, "250").await;
        text = old.taken.lock().pop().unwrap().data;
    }
    receive(&node, "dan@example.org", &text, "554 5.4.6").await;
    assert!(old.taken.lock().is_empty());
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_account_that_is_created_while_its_mail_is_queued_gets_it() {
    let (relay, old) = sinks().await;
    let mut world = World::start(plan(&relay, &[format!("example.org={}", old.address)])).await;
    world.stop_queue().await;
    world.send(Some(ANN.0), &["cay@example.org", "dan@example.org"]).await;
    let cay = add(&world.cluster, ("cay@example.org", 3)).await;
    world.accounts.push(cay);
    world.start_queue().await;
    world.drained().await;
    assert_eq!(world.inbox(2).len(), 1);
    assert_eq!(envelopes(&old), ["ann@example.org dan@example.org"]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_callout_passes_on_refusals_and_sends_no_message() {
    let recipient = ["250 ok", "550 5.1.1 User unknown", "450 4.2.0 greylisted", "553 no such list"].into();
    let hop = Sink::start(Script { recipient, ..Script::default() }).await;
    let routes = [format!("example.org={}", hop.address), format!("relay:lists.example=lmtp:{}", hop.address)];
    let world = World::start(plan(&hop, &routes)).await;
    for _ in 0..2 {
        for (address, expected) in [
            ("cay@example.org", "250"),
            ("dan@example.org", "550 5.1.1 The recipient's server refuses this address: User unknown"),
            ("eve@example.org", "451 4.4.3"),
            ("none@lists.example", "553 5.1.1"),
        ] {
            let reply = verify(&world, address, address, false).await;
            assert!(reply.starts_with(expected), "{address}: {reply}");
        }
    }
    assert_eq!(verify(&world, "team@example.org", "dan@example.org", false).await, "250", "a member is not verified");
    assert_eq!((*hop.connections.lock(), hop.taken.lock().len()), (4, 0));
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn while_the_hop_is_down_only_strangers_in_a_split_domain_wait() {
    let (relay, folder) = (Sink::start(Script::default()).await, tempfile::tempdir().unwrap());
    let hop = format!("lmtp:unix:{}/missing", folder.path().display());
    let routes = ["example.org", "rt@example.org", "relay:backup.example"].map(|matched| format!("{matched}={hop}"));
    let world = World::start(plan(&relay, &routes)).await;
    for (address, is_own_client, expected) in [
        ("dan@example.org", false, "451 4.4.3"),
        ("dan@example.org", true, "250"),
        ("rt@example.org", false, "250"),
        ("dan@backup.example", false, "250"),
    ] {
        let reply = verify(&world, address, address, is_own_client).await;
        assert!(reply.starts_with(expected), "{address}: {reply}");
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_relay_domain_and_an_address_route_keep_sender_and_recipient() {
    let (relay, hop) = sinks().await;
    let routes = [format!("relay:lists.example=lmtp:{}", hop.address), format!("{}={}", BEN.0, hop.address)];
    let node = Node::start(plan(&relay, &routes)).await;
    set_secret(&node.world).await;
    for recipient in ["news-confirm+Ab1@lists.example", "ben+x@example.org"] {
        receive(&node, recipient, TEXT, "250").await;
    }
    let expected = [format!("{STRANGER} ben+x@example.org"), format!("{STRANGER} news-confirm+Ab1@lists.example")];
    assert_eq!(envelopes(&hop), expected);
    assert!(node.world.inbox(1).is_empty() && relay.taken.lock().is_empty());
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_mx_sends_only_to_better_hosts_and_else_waits() {
    let (port, hosts) = Sink::start_many(83, vec![Script::default(), Script::default()]).await;
    let zone = Zone::default()
        .mx("up.test", 10, "best.test")
        .mx("up.test", 20, OTHER_NODE)
        .mx("alone.test", 20, OTHER_NODE)
        .mx("alone.test", 30, "worse.test")
        .host("best.test", Ipv4Addr::new(127, 83, 0, 1))
        .host("worse.test", Ipv4Addr::new(127, 83, 0, 2))
        .host(OTHER_NODE, Ipv4Addr::new(127, 83, 0, 2));
    let routes = ["up.test", "alone.test", "gone.test"].map(|domain| format!("relay:{domain}=mx")).to_vec();
    let world = World::start(Plan { routes, retry: Retry::default(), ..Plan::dns(zone.serve().await, port) }).await;
    world.send(Some(STRANGER), &["x@up.test", "x@alone.test", "x@gone.test"]).await;
    until("each has been tried", || world.recipients().values().all(|(_, text)| !text.is_empty())).await;
    for address in ["x@alone.test", "x@gone.test"] {
        let (progress, text) = world.recipients().remove(address).unwrap();
        assert!(progress == Progress::Pending && text.starts_with("451 4.4.4 no better MX host"), "{address}: {text}");
    }
    assert_eq!(envelopes(&hosts[0]), [format!("{STRANGER} x@up.test")]);
    assert_eq!(*hosts[1].connections.lock(), 0);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn mail_waits_for_a_unix_socket_and_then_shares_a_session() {
    let ((relay, lmtp), folder) = (sinks().await, tempfile::tempdir().unwrap());
    let path = folder.path().join("lmtp");
    let world = World::start(plan(&relay, &[format!("rt@example.org=lmtp:unix:{}", path.display())])).await;
    world.send(Some(ANN.0), &["rt@example.org", "rt+x@example.org"]).await;
    let waits = || world.recipients().values().any(|(_, text)| text.starts_with("451 4.3.5 relay unix:"));
    until("the socket is missed", waits).await;
    let (listener, address) = (UnixListener::bind(&path).unwrap(), lmtp.address);
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            let mut host = TcpStream::connect(address).await.unwrap();
            tokio::spawn(async move { tokio::io::copy_bidirectional(&mut stream, &mut host).await });
        }
    });
    world.drained().await;
    world.send(Some(BEN.0), &["rt@example.org"]).await;
    world.drained().await;
    assert_eq!(envelopes(&lmtp), ["ann@example.org rt@example.org rt+x@example.org", "ben@example.org rt@example.org"]);
    assert_eq!(*lmtp.connections.lock(), 1);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_senders_relay_gets_its_login_in_a_session_of_its_own() {
    let host = Sink::start(Script { offers: vec!["AUTH PLAIN"], ..Script::default() }).await;
    let routes = vec![format!("from:shop.example={}", host.address), format!("open.test={}", host.address)];
    let unrouted = Plan::dns(Zone::default().serve().await, host.address.port());
    let world = World::start(Plan { routes, login: Some(("shop", "secret")), ..unrouted }).await;
    set_secret(&world).await;
    for recipient in ["x@far.test", "x@open.test", "y@far.test"] {
        world.send(Some("sales@shop.example"), &[recipient]).await;
        world.drained().await;
    }
    let has_login = Vec::from_iter(host.taken.lock().iter().map(|taken| !taken.login.is_empty()));
    assert_eq!((has_login, *host.connections.lock()), (vec![true, false, true], 2));
    assert!(envelopes(&host).iter().all(|envelope| envelope.starts_with("sales@shop.example ")));
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn discarded_mail_opens_no_connection_and_causes_no_notice() {
    let relay = Sink::start(Script::default()).await;
    let world = World::start(plan(&relay, &["void@example.org=discard".into(), "void.test=discard".into()])).await;
    let notify = Some(Notify { success: true, failure: true, delay: true });
    world.send_with(Some(ANN.0), &["void@example.org", "x@void.test"], notify).await;
    world.drained().await;
    assert_eq!((*relay.connections.lock(), world.inbox(0).len()), (0, 0));
    world.stop().await;
}

async fn sink_with_dsn() -> Sink {
    Sink::start(Script { offers: vec!["DSN"], ..Script::default() }).await
}

/// To x@far.test, who is to get no report either, with a copy for vault@far.test.
async fn send_archived(world: &World, sender: &str) {
    let [named, vault] =
        ["x@far.test", "vault@far.test"].map(|to| (Address::parse(to).unwrap(), vec![Target::Outside(to.to_owned())]));
    let recipient = Recipient { notify: Some(Notify::NEVER), ..Recipient::new(named.0) };
    let recipients = vec![Resolved::new(recipient, named.1), Resolved::archive_copy(vault.0, vault.1)];
    world.accept(Some(sender), recipients, TEXT.as_bytes()).await.unwrap();
    world.drained().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_archive_copy_has_the_null_sender_at_a_host_without_dsn() {
    let (relay, hop) = sinks().await;
    let world = World::start(plan(&relay, &[format!("from:*={}", hop.address)])).await;
    set_secret(&world).await;
    for sender in [ANN.0, STRANGER] {
        send_archived(&world, sender).await;
    }
    let copy = " vault@far.test";
    assert_eq!(envelopes(&hop), [copy, copy, "ann@example.org x@far.test", "bob@sender.example x@far.test"]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_named_recipient_keeps_the_sender_beside_an_archive_at_the_same_hop() {
    let relay = sink_with_dsn().await;
    let world = World::start(plan(&relay, &["archive:*=vault@far.test".into()])).await;
    set_secret(&world).await;
    send_archived(&world, STRANGER).await;
    let sent = envelopes(&relay);
    assert!(sent[0].starts_with("SRS0=") && sent[0].ends_with("@example.org vault@far.test"), "{sent:?}");
    assert_eq!(sent[1..], [format!("{STRANGER} x@far.test")]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_archive_elsewhere_gets_a_rewritten_sender() {
    let relay = sink_with_dsn().await;
    let node = Node::start(plan(&relay, &["archive:*=vault@far.test".into()])).await;
    set_secret(&node.world).await;
    receive(&node, ANN.0, TEXT, "250").await;
    let sent = envelopes(&relay);
    assert!(sent[0].starts_with("SRS0=") && sent[0].ends_with("@example.org vault@far.test"), "{sent:?}");
    assert_eq!((sent.len(), node.world.inbox(0).len()), (1, 1));
    assert!(relay.taken.lock()[0].recipients[0].trim_end().ends_with("<vault@far.test> NOTIFY=NEVER"));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_an_archive_elsewhere_learns_the_blind_recipients_that_its_rule_covers() {
    let relay = sink_with_dsn().await;
    let rules = ["archive:*=vault@far.test".into(), format!("archive-to:{}=anns@far.test", ANN.0)];
    let node = Node::start(plan(&relay, &rules)).await;
    let alias = DirectoryCommand::SetAlias { address: "out@example.org".into(), targets: vec!["x@far.test".into()] };
    node.world.change_directory(alias).await;
    set_secret(&node.world).await;

    let mut client = node.connect("smtp").await;
    client.expect("EHLO mx.sender.example", "250-").await;
    client.expect(&format!("MAIL FROM:<{STRANGER}>"), "250").await;
    for recipient in [ANN.0, BEN.0, "out@example.org"] {
        client.expect(&format!("RCPT TO:<{recipient}>"), "250").await;
    }
    client.expect("DATA", "354").await;
    client.expect(&format!("{TEXT}."), "250").await;
    node.world.drained().await;

    let named = |to: &str| {
        let taken = relay.taken.lock();
        let copy = taken.iter().find(|taken| taken.recipients.iter().any(|line| line.contains(to))).unwrap();
        assert_eq!(copy.recipients.len(), 1, "{to} shares its transaction");
        Vec::from_iter(copy.data.lines().filter_map(|line| line.strip_prefix("X-Envelope-To: "))).join(" ")
    };
    assert_eq!(named("<vault@far.test>"), format!("{} {} out@example.org", ANN.0, BEN.0));
    assert_eq!(named("<anns@far.test>"), ANN.0);
    assert_eq!(named("<x@far.test>"), "");
    assert!(!node.world.inbox(0)[0].contains(BEN.0));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn bounces_reach_senders_behind_the_cluster() {
    let hop = Sink::start(Script::default()).await;
    let relay = Sink::start(Script { recipient: ["550 5.1.1 no"; 2].into(), ..Script::default() }).await;
    let routes = [format!("example.org={}", hop.address), format!("relay:lists.example={}", hop.address)];
    let world = World::start(plan(&relay, &routes)).await;
    for sender in ["dan@example.org", "news-bounces@lists.example"] {
        world.send(Some(sender), &["x@far.test"]).await;
    }
    until("both bounces have left", || hop.taken.lock().len() == 2).await;
    assert_eq!(envelopes(&hop), [" dan@example.org", " news-bounces@lists.example"]);
    assert!(hop.taken.lock().iter().all(|taken| !taken.data.contains("Return-Path: <>")));
    world.stop().await;
}
