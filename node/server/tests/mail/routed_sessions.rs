//! What the routing table does within a session: archive copies, callouts, and spam for a server behind the cluster.

use crate::sessions::{Client, Node};
use crate::sink::{Script, Sink};
use crate::world::{ANN, BEN, PASSWORD, Plan, World, add, until};
use crate::{filters, sieve};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use cluster::SystemClock;
use mail_api::admin::SettingSource;
use mail_core::settings::{Overrides, Settings};
use mail_flow::recipients::Resolved;
use mail_junk::spam::SpamFilter;
use model::directory::DirectoryCommand;
use model::directory::view::Target;
use protocols_base::address::Address;
use std::sync::Arc;

const MAIL: &str = "MAIL FROM:<bob@sender.example>";

fn plan(sink: &Sink, route: &str) -> Plan {
    Plan { routes: vec![route.to_owned()], ..Plan::relay(sink.address) }
}

/// The first reply to the end of the message.
async fn send(client: &mut Client, recipients: &[&str], subject: &str) -> String {
    send_from(client, MAIL, recipients, subject).await
}

async fn send_from(client: &mut Client, mail: &str, recipients: &[&str], subject: &str) -> String {
    client.expect(mail, "250 2.1.0").await;
    for recipient in recipients {
        client.expect(&format!("RCPT TO:<{recipient}>"), "250 2.1.5").await;
    }
    client.expect("DATA", "354").await;
    client.say(&format!("Subject: {subject}\r\n\r\ntext\r\n.")).await
}

/// Of all transactions, sorted.
fn recipients(sink: &Sink) -> Vec<String> {
    let lines: Vec<String> = sink.taken.lock().iter().flat_map(|taken| taken.recipients.clone()).collect();
    let mut all = Vec::from_iter(lines.iter().map(|line| line.split(['<', '>']).nth(1).unwrap().to_owned()));
    all.sort();
    all
}

/// Its inbox is number 2.
async fn with_postmaster(plan: Plan) -> Node {
    let mut node = Node::start(plan).await;
    let postmaster = add(&node.world.cluster, ("postmaster@example.org", ANN.1)).await;
    node.world.accounts.push(postmaster);
    node
}

#[tokio::test(flavor = "multi_thread")]
async fn neither_sender_nor_recipient_learns_of_an_archive_copy() {
    let sink = Sink::start(Script { recipient: ["250 ok", "550 5.1.1 gone"].into(), ..Script::default() }).await;
    let node = with_postmaster(plan(&sink, "archive:ben@example.org=vault@archive.example")).await;
    let mut client = node.connect("smtp").await;
    for (recipient, subject) in [(BEN.0, "archived"), (BEN.0, "refused by the archive"), (ANN.0, "not archived")] {
        let reply = send(&mut client, &[recipient], subject).await;
        assert!(reply.starts_with("250 2.0.0") && !reply.contains("vault"), "{reply}");
        node.world.drained().await;
    }
    assert_eq!(recipients(&sink), ["vault@archive.example"], "no bounce has left");
    assert!(sink.taken.lock()[0].data.contains("Subject: archived\r\n"));
    let inbox = node.world.inbox(1);
    assert_eq!((inbox.len(), node.world.inbox(0).len()), (2, 1));
    assert!(inbox.iter().all(|message| !message.contains("vault")), "{inbox:?}");
    let notices = node.world.inbox(2);
    assert_eq!(notices.len(), 1, "the postmaster hears of the refused copy");
    let notice = &notices[0];
    assert!(notice.contains("vault@archive.example") && !notice.contains("refused by the archive"), "{notice}");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_lmtp_message_is_accepted_together_with_its_one_archive_copy() {
    let sink = Sink::start(Script::default()).await;
    let mut node = Node::start(plan(&sink, "archive:*=vault@example.org")).await;
    // In ann's shard, where a direct delivery could refuse one and store for the other.
    let vault = add(&node.world.cluster, ("vault@example.org", ANN.1)).await;
    node.world.accounts.push(vault);
    let mut client = node.connect("lmtp").await;
    client.expect("LHLO agent", "250-").await;
    let reply = send(&mut client, &[ANN.0], "taken").await;
    assert!(reply.starts_with("250 2.0.0"), "{reply}");
    node.world.drained().await;
    let (of_ann, of_vault) = (node.world.inbox(0), node.world.inbox(2));
    assert_eq!((of_ann.len(), of_vault.len()), (1, 1));
    assert!(!of_ann[0].contains("vault"), "{}", of_ann[0]);

    // A reply for the archive would be read as that to the next command.
    assert!(send(&mut client, &["vault@example.org"], "named").await.starts_with("250 2.0.0"));
    node.world.drained().await;
    assert_eq!(node.world.inbox(2).len(), 2);

    sieve::filter(&node, r#"require "reject"; reject "No.";"#).await;
    let reply = send(&mut client, &[ANN.0], "refused").await;
    assert!(reply.starts_with("250 2.0.0"), "the copy of a refused message would be repeated in a retry: {reply}");
    until("the sender has the bounce", || recipients(&sink) == ["bob@sender.example"]).await;
    node.world.drained().await;
    assert_eq!((node.world.inbox(0).len(), node.world.inbox(2).len()), (1, 3));
    assert!(!sink.taken.lock()[0].data.contains("vault"));
    client.expect(MAIL, "250 2.1.0").await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_script_of_an_archive_does_not_answer_the_sender() {
    let sink = Sink::start(Script { recipient: ["550 5.1.1 gone"].into(), ..Script::default() }).await;
    let node = with_postmaster(plan(&sink, "archive:ann@example.org=ben@example.org")).await;
    // A reason that is not ASCII would be sent as a message.
    let text = r#"require ["reject", "vacation"];
        if header :is "subject" "reject" { reject "Nö."; }
        elsif header :is "subject" "redirect" { redirect "vault@archive.example"; }
        else { vacation :addresses ["ann@example.org"] "Away."; }"#;
    sieve::filter_for(&node, 1, text).await;
    for subject in ["vacation", "reject", "redirect"] {
        sieve::deliver(&node, "bob@sender.example", subject, "250").await;
        node.world.drained().await;
    }
    until("the postmaster has heard of the lost copy", || node.world.inbox(2).len() == 1).await;
    node.world.drained().await;
    assert_eq!((node.world.inbox(0).len(), node.world.inbox(1).len(), recipients(&sink).len()), (3, 2, 0));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_client_cannot_pass_its_recipient_off_as_an_archive_copy() {
    let sink = Sink::start(Script { recipient: ["550 5.1.1 gone"; 3].into(), ..Script::default() }).await;
    let node = with_postmaster(plan(&sink, "archive:ben@example.org=vault@archive.example")).await;
    let mut client = logged_in(&node, ANN.0).await;
    for original in ["", " ORCPT=rfc822;vault@archive.example", " ORCPT=Archive;vault@archive.example"] {
        client.expect("MAIL FROM:<ann@example.org>", "250").await;
        client.expect(&format!("RCPT TO:<vault@archive.example> NOTIFY=NEVER{original}"), "250").await;
        client.expect("DATA", "354").await;
        client.expect("Subject: s\r\n\r\ntext\r\n.", "250").await;
        node.world.drained().await;
    }
    assert!(*sink.connections.lock() > 0 && recipients(&sink).is_empty());
    assert_eq!(node.world.inbox(2).len(), 0, "no copy is lost");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_session_refuses_the_recipient_that_the_old_server_does_not_know() {
    let old = Sink::start(Script { recipient: ["550 5.1.1 User unknown"].into(), ..Script::default() }).await;
    let node = Node::start(plan(&old, &format!("example.org={}", old.address))).await;
    let mut client = node.connect("smtp").await;
    client.expect(MAIL, "250").await;
    client.expect("RCPT TO:<ben@example.org>", "250").await;
    assert_eq!(*old.connections.lock(), 0, "an account here needs no callout");
    client.expect("RCPT TO:<dan@example.org>", "550 5.1.1").await;
    client.expect("RCPT TO:<cay@example.org>", "250").await;
    client.expect("DATA", "354").await;
    client.expect("Subject: s\r\n\r\ntext\r\n.", "250").await;
    node.world.drained().await;
    assert_eq!(recipients(&old), ["cay@example.org"]);
    assert_eq!(node.world.inbox(1).len(), 1);
    node.stop().await;
}

fn switch_on_spam_filter(world: &mut World) {
    let on = Overrides([("spam-filter", (SettingSource::Flag, vec!["true".to_owned()]))].into());
    let (directory, settings) = (world.directory.clone(), Settings::new(world.directory.clone(), on));
    let filter = SpamFilter::new(world.cluster.clone(), directory, settings, Arc::new(SystemClock), Arc::default());
    world.delivery = world.delivery.clone().judged_by(filter);
}

#[tokio::test(flavor = "multi_thread")]
async fn spam_is_handed_to_the_old_server_and_not_forwarded_elsewhere() {
    let preparations: [fn(&mut World); 2] = [|_| {}, switch_on_spam_filter];
    for prepare in preparations {
        let (milter, _) = filters::filter(|letter, _| match letter {
            b'E' => Some(vec![b"i\0\0\0\0X-Spam\0Yes\0".to_vec(), b"c".to_vec()]),
            _ => Some(vec![b"c".to_vec()]),
        })
        .await;
        // The old server is also the relay.
        let old = Sink::start(Script::default()).await;
        let split = plan(&old, &format!("example.org={}", old.address));
        let node = Node::start_with(Plan { filters: vec![milter.to_string()], ..split }, prepare).await;
        let targets = [ANN.0, "cay@example.org", "far@elsewhere.example"].map(str::to_owned).to_vec();
        node.world.change_directory(DirectoryCommand::SetAlias { address: "team@example.org".into(), targets }).await;
        let mut client = node.connect("smtp").await;
        client.expect("EHLO mx.sender.example", "250-").await;
        let reply = send(&mut client, &["team@example.org", "dan@example.org"], "pills").await;
        assert!(reply.starts_with("250"), "{reply}");
        until("only what is held is queued", || node.world.recipients().keys().eq(["far@elsewhere.example"])).await;
        assert_eq!(recipients(&old), ["cay@example.org", "dan@example.org"]);
        node.stop().await;
    }
}

async fn logged_in(node: &Node, user: &str) -> Client {
    let mut client = node.connect("smtp").await;
    client.expect("EHLO webmail", "250-").await;
    client.expect(&format!("AUTH PLAIN {}", STANDARD.encode(format!("\0{user}\0{PASSWORD}"))), "235").await;
    client
}

async fn submit(node: &Node, user: &str, sender: &str, recipient: &str) {
    let mut client = logged_in(node, user).await;
    let reply = send_from(&mut client, &format!("MAIL FROM:<{sender}>"), &[recipient], "s").await;
    assert!(reply.starts_with("250"), "{reply}");
    node.world.drained().await;
}

fn alias(address: &str, target: &str) -> DirectoryCommand {
    DirectoryCommand::SetAlias { address: address.into(), targets: vec![target.into()] }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_catch_all_gets_an_archive_copy() {
    let sink = Sink::start(Script::default()).await;
    let routes = ["archive:*=typo@example.org", "archive:*=vault@example.org"].map(str::to_owned).to_vec();
    let node = with_postmaster(Plan { routes, ..Plan::relay(sink.address) }).await;
    let catch_all = DirectoryCommand::SetCatchAll { domain: "example.org".into(), target: Some(ANN.0.into()) };
    for command in [catch_all, alias("vault@example.org", "nobody@example.org")] {
        node.world.change_directory(command).await;
    }
    let mut client = node.connect("smtp").await;
    assert!(send(&mut client, &[BEN.0], "private").await.starts_with("250"));
    // As if it had been queued while the address had a route.
    let typo = "typo@example.org";
    let copy = Resolved::archive_copy(Address::parse(typo).unwrap(), vec![Target::Outside(typo.into())]);
    node.world.accept(Some(BEN.0), vec![copy], b"Subject: s\r\n\r\n").await.unwrap();
    node.world.drained().await;
    assert_eq!((node.world.inbox(0).len(), node.world.inbox(1).len(), recipients(&sink).len()), (0, 1, 0));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_account_is_archived_under_any_sender_and_after_a_rename() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(plan(&sink, "archive:ben@example.org=vault@archive.example")).await;
    node.world.change_directory(alias("sales@example.org", BEN.0)).await;
    for sender in ["sales@example.org", ""] {
        submit(&node, BEN.0, sender, ANN.0).await;
    }
    let new = "lee@example.org";
    node.world.change_directory(DirectoryCommand::RenameAccount { old: BEN.0.into(), new: new.into() }).await;
    submit(&node, new, new, ANN.0).await;
    submit(&node, ANN.0, ANN.0, new).await;
    submit(&node, ANN.0, ANN.0, ANN.0).await;
    assert_eq!(recipients(&sink), ["vault@archive.example"; 4]);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rule_of_one_direction_copies_nothing_of_the_other() {
    let sink = Sink::start(Script::default()).await;
    let routes = ["archive-from:ben@example.org=out@archive.example", "archive-to:ben@example.org=in@archive.example"];
    let node = Node::start(Plan { routes: routes.map(str::to_owned).to_vec(), ..Plan::relay(sink.address) }).await;
    node.world.change_directory(alias("sales@example.org", BEN.0)).await;
    for sender in [BEN.0, "sales@example.org", ""] {
        submit(&node, BEN.0, sender, ANN.0).await;
    }
    assert_eq!(recipients(&sink), ["out@archive.example"; 3]);
    sink.taken.lock().clear();
    for recipient in [BEN.0, "sales@example.org", ANN.0] {
        submit(&node, ANN.0, ANN.0, recipient).await;
    }
    assert_eq!(recipients(&sink), ["in@archive.example"; 2]);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_senders_hop_takes_its_domain_alias_and_no_forged_mail() {
    let (relay, hop) = (Sink::start(Script::default()).await, Sink::start(Script::default()).await);
    let node = Node::start(plan(&relay, &format!("from:ben@example.org={}", hop.address))).await;
    for command in [
        alias("away@example.org", "far@elsewhere.example"),
        DirectoryCommand::AddDomain { name: "example.com".into() },
        DirectoryCommand::SetDomainAlias { domain: "example.com".into(), target: Some("example.org".into()) },
    ] {
        node.world.change_directory(command).await;
    }
    let mut stranger = node.connect("smtp").await;
    let reply = send_from(&mut stranger, "MAIL FROM:<ben@example.org>", &["away@example.org"], "forged").await;
    assert!(reply.starts_with("250"), "{reply}");
    node.world.drained().await;
    assert_eq!((recipients(&relay).len(), recipients(&hop).len()), (1, 0));
    for sender in [BEN.0, "ben@example.com"] {
        submit(&node, BEN.0, sender, "away@example.org").await;
    }
    assert_eq!((recipients(&relay).len(), recipients(&hop).len()), (1, 2));
    node.stop().await;
}
