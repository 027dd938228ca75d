//! Invitations and replies that arrive as mail: which of them change a calendar, on every way of delivery.

use crate::sessions::Node;
use crate::sieve::filter;
use crate::sink::{Script, Sink};
use crate::world::{ANN, BEN, PASSWORD, Plan, World, add, until};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use cluster::{Clock, SystemClock};
use mail_core::accounts::{Account, Proposer};
use mail_core::body::Pieces;
use mail_flow::dav::transact;
use mail_flow::imip::Calendars;
use mail_flow::recipients::{JUNK, LocalTarget};
use mail_flow::scripts::Arrival;
use mail_mailbox::Mailboxes;
use mail_mailbox::write_queue::Unsupervised;
use model::directory::DirectoryCommand;
use model::mailbox::dav::{self, Stored};
use model::mailbox::journal::Kind;
use model::{AccountId, GroupId};
use protocols_base::address::Address;
use protocols_dav::resource::uid_key;
use protocols_dav::{self as planner, Details, Error, Service, Store, collection};
use protocols_ical::itip;
use protocols_ical::object::Object;
use serde_json::json;
use std::sync::Arc;

const ZOE: &str = "zoe@a.example";
const CY: (&str, u32) = ("cy@example.org", 3);
/// What reception puts above mail that Zoe's domain has signed.
const SIGNED: &str = "Authentication-Results: one; dkim=pass header.d=a.example; dmarc=none\r\nReceived: by one\r\n";

fn mailboxes(world: &World) -> Mailboxes {
    let proposer = Proposer { cluster: world.cluster.clone(), clock: Arc::new(SystemClock) };
    Mailboxes::start(proposer.clone(), Arc::new(Unsupervised(proposer)), Pieces::default(), 2)
}

/// Zoe is one of Ann's contacts.
async fn start() -> (Node, Sink) {
    let sink = Sink::start(Script::default()).await;
    let with_calendars = |world: &mut World| {
        let calendars = Calendars::new(mailboxes(world), world.directory.clone(), "one".into(), Default::default());
        world.delivery = world.delivery.clone().scheduling_in(calendars);
    };
    let mut node = Node::start_with(Plan::relay(sink.address), with_calendars).await;
    node.world.stop_queue().await;
    node.world.start_queue().await;
    crate::sieve::set(&node, Kind::CONTACT_CARD, json!({"emails": {"e": {"address": ZOE}}})).await;
    (node, sink)
}

fn calendar(method: &str, uid: &str, organizer: &str, attendees: &[&str], answer: &str) -> String {
    let lines = Vec::from_iter(attendees.iter().map(|to| format!("ATTENDEE;PARTSTAT={answer}:mailto:{to}\r\n")));
    format!(
        "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Test//EN\r\n{method}BEGIN:VEVENT\r\nUID:{uid}\r\n\
         DTSTAMP:20261201T000000Z\r\nDTSTART:20900104T100000Z\r\nORGANIZER:mailto:{organizer}\r\n{}\
         END:VEVENT\r\nEND:VCALENDAR\r\n",
        lines.concat()
    )
}

fn invitation(uid: &str, organizer: &str, attendees: &[&str]) -> String {
    let calendar = calendar("METHOD:REQUEST\r\n", uid, organizer, attendees, "NEEDS-ACTION");
    format!("From: {organizer}\r\nContent-Type: text/calendar; method=REQUEST\r\n\r\n{calendar}")
}

fn acceptance(uid: &str, organizer: &str, attendee: &str) -> String {
    let calendar = calendar("METHOD:REPLY\r\n", uid, organizer, &[attendee], "ACCEPTED");
    format!("From: {attendee}\r\nContent-Type: text/calendar; method=REPLY\r\n\r\n{calendar}")
}

/// The invitation behind a text that makes the body a file.
fn large(invitation: &str) -> String {
    let (from, part) = invitation.split_once("\r\n").unwrap();
    let text = format!("{}\r\n", "x".repeat(70)).repeat(2_000);
    format!("{from}\r\nContent-Type: multipart/alternative; boundary=b\r\n\r\n--b\r\n\r\n{text}--b\r\n{part}--b--\r\n")
}

async fn send(node: &Node, user: Option<&str>, recipients: &[&str], message: &str) {
    let mut client = node.connect(if user.is_some() { "submission" } else { "smtp" }).await;
    client.expect("EHLO laptop.example", "250-").await;
    if let Some(user) = user {
        client.expect(&format!("AUTH PLAIN {}", STANDARD.encode(format!("\0{user}\0{PASSWORD}"))), "235").await;
    }
    client.expect(&format!("MAIL FROM:<{}>", user.unwrap_or(ZOE)), "250").await;
    for to in recipients {
        client.expect(&format!("RCPT TO:<{to}>"), "250").await;
    }
    client.expect("DATA", "354").await;
    client.expect(&format!("{message}."), "250").await;
    node.world.drained().await;
}

fn arrival(world: &World, message: &str) -> Arrival {
    let (id, body) = (mail_core::ids::operation(SystemClock.now()), world.body(message.as_bytes()));
    Arrival { id, mail: Default::default(), body, submitter: None, recorded_as: None }
}

async fn deliver_to_ann(world: &World, arrival: &Arrival, folder: Option<&str>) {
    let (recipient, folder) = (Address::parse(ANN.0).unwrap(), folder.map(str::to_owned));
    let targets = [LocalTarget::new(world.accounts[0].0, ANN.0.to_owned(), recipient, folder)];
    assert!(world.delivery.deliver_queued(arrival, &targets).await[0].is_ok());
}

fn stored(world: &World, (account, shard): (AccountId, GroupId), uid: &str) -> Option<Stored> {
    dav::by_uid(&world.cluster.read_stale(shard).unwrap(), account, Kind::EVENT, "calendar", uid_key(uid)).unwrap()
}

/// The attendees who have accepted, by one account's copy.
fn accepted(world: &World, account: (AccountId, GroupId), uid: &str) -> Vec<String> {
    let object = Object::parse(&stored(world, account, uid).unwrap().resource.body.inline.unwrap()).unwrap();
    let attendees = object.master().unwrap().all("ATTENDEE");
    attendees.filter(|it| it.parameter("PARTSTAT") == Some("ACCEPTED")).filter_map(itip::address).collect()
}

/// Changes Ann's default calendar without scheduling.
async fn edit(
    world: &World,
    change: impl Fn(&dyn Store, &planner::Collection, &mut planner::Plan) + Send + Sync + 'static,
) {
    let ann = Account { id: world.accounts[0].0, shard: world.accounts[0].1, address: ANN.0.to_owned() };
    let plan = move |store: &dyn Store| -> Result<(planner::Plan, ()), Error> {
        let mut plan = planner::Plan::default();
        change(store, &collection::own(store, Service::Calendars)?[0], &mut plan);
        Ok((plan, ()))
    };
    transact(&mailboxes(world), &ann, plan).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_users_invitation_reaches_its_attendees_directly_and_through_the_queue() {
    let (node, _sink) = start().await;
    let (world, cy) = (&node.world, add(&node.world.cluster, CY).await);
    for (address, targets) in [("boss@example.org", vec![BEN.0]), ("all@example.org", vec![BEN.0, CY.0])] {
        let targets = targets.into_iter().map(str::to_owned).collect();
        world.change_directory(DirectoryCommand::SetAlias { address: address.into(), targets }).await;
    }
    world.directory.forget_answers();
    let boss = ["boss@example.org"];
    send(&node, Some(ANN.0), &boss, &large(&invitation("direct", ANN.0, &boss))).await;
    send(&node, Some(ANN.0), &["all@example.org"], &large(&invitation("queued", ANN.0, &[BEN.0]))).await;
    let has = |account, uid: &str| stored(world, account, uid).is_some();
    assert!(has(world.accounts[1], "direct") && has(world.accounts[1], "queued") && !has(cy, "queued"));
    assert_eq!(world.inbox(1).len(), 2);

    let all = ["all@example.org"];
    send(&node, Some(ANN.0), &all, &invitation("list", ANN.0, &all)).await;
    assert!(has(world.accounts[1], "list") && has(cy, "list"));

    let bytes = calendar("", "list", ANN.0, &[all[0], boss[0]], "NEEDS-ACTION");
    edit(world, move |store, calendar, plan| {
        let object = Object::parse(bytes.as_bytes()).unwrap();
        plan.put_event(store, calendar, "a.ics", None, &object, bytes.clone().into(), &Details::default()).unwrap();
    })
    .await;
    for (list, expected) in [(boss[0], vec![]), (all[0], vec![CY.0])] {
        let reply = acceptance("list", ANN.0, CY.0).replace("ATTENDEE", &format!("ATTENDEE;MEMBER=\"mailto:{list}\""));
        send(&node, Some(CY.0), &[ANN.0], &reply).await;
        assert_eq!(accepted(world, world.accounts[0], "list"), expected);
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reply_shows_in_the_copies_of_its_sender_the_organiser_and_other_attendees() {
    let (node, sink) = start().await;
    let (world, cy) = (&node.world, add(&node.world.cluster, CY).await);
    world.directory.forget_answers();
    let bytes = calendar("", "a", ANN.0, &[BEN.0, CY.0], "NEEDS-ACTION");
    edit(world, move |store, calendar, plan| {
        let object = Object::parse(bytes.as_bytes()).unwrap();
        plan.put_event(store, calendar, "a.ics", None, &object, bytes.clone().into(), &Details::default()).unwrap();
    })
    .await;
    send(&node, Some(ANN.0), &[BEN.0, CY.0], &invitation("a", ANN.0, &[BEN.0, CY.0])).await;
    send(&node, Some(BEN.0), &[ANN.0], &acceptance("a", ANN.0, BEN.0)).await;
    assert_eq!([0, 1].map(|user| accepted(world, world.accounts[user], "a")), [[BEN.0], [BEN.0]]);
    until("the reply is passed on", || accepted(world, cy, "a") == [BEN.0]).await;
    assert_eq!(world.inbox(0).len(), 1);

    deliver_to_ann(world, &arrival(world, &(SIGNED.to_owned() + &invitation("b", ZOE, &[ANN.0]))), None).await;
    send(&node, Some(ANN.0), &[ZOE], &acceptance("b", ZOE, ANN.0)).await;
    assert_eq!(accepted(world, world.accounts[0], "b"), [ANN.0]);
    assert_eq!(sink.taken.lock().len(), 1);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_known_author_with_a_proof_adds_an_event() {
    let (node, _sink) = start().await;
    let (world, google) = (&node.world, "Sender: calendar-notification@google.com\r\n");
    let twice = SIGNED.replace("one; ", "one; dkim=pass header.d=google.com; ") + google;
    let forward = format!("{SIGNED}From: {ZOE}\r\nContent-Type: message/rfc822\r\n\r\n");
    for (uid, top, organizer, is_added) in [
        ("signed", SIGNED.to_owned(), ZOE, true),
        ("signed by Google too", twice, ZOE, true),
        ("signed by its Sender alone", SIGNED.replace("a.example", "google.com") + google, ZOE, false),
        ("stranger", SIGNED.to_owned(), "eve@a.example", false),
        ("local domain", SIGNED.to_owned(), BEN.0, false),
        ("attached", forward, ZOE, false),
    ] {
        deliver_to_ann(world, &arrival(world, &(top + &invitation(uid, organizer, &[ANN.0]))), None).await;
        assert_eq!(stored(world, world.accounts[0], uid).is_some(), is_added, "{uid}");
    }
    send(&node, None, &[ANN.0], &(SIGNED.to_owned() + &invitation("own results", ZOE, &[ANN.0]))).await;
    assert!(stored(world, world.accounts[0], "own results").is_none());

    let named =
        invitation("file", ZOE, &[ANN.0]).replace("text/calendar; method=REQUEST", "application/pdf; name=a.ics");
    deliver_to_ann(world, &arrival(world, &(SIGNED.to_owned() + &named)), None).await;
    assert!(stored(world, world.accounts[0], "file").is_some());
    assert_eq!(world.inbox(0).len(), 8);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn junk_and_mail_that_a_script_throws_away_add_nothing() {
    let (node, _sink) = start().await;
    let world = &node.world;
    for (uid, script, folder, is_added) in [
        ("verdict", "keep;", Some(JUNK), false),
        ("junk", r#"fileinto "Junk";"#, None, false),
        ("trash", r#"fileinto :create "Trash/Old";"#, None, false),
        ("discarded", "discard;", None, false),
        ("redirected", r#"redirect "ann@far.example";"#, None, false),
        ("filed", r#"fileinto :create "Work";"#, None, true),
    ] {
        filter(&node, &format!(r#"require ["fileinto", "mailbox"]; {script}"#)).await;
        deliver_to_ann(world, &arrival(world, &(SIGNED.to_owned() + &invitation(uid, ZOE, &[ANN.0]))), folder).await;
        assert_eq!(stored(world, world.accounts[0], uid).is_some(), is_added, "{uid}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_repeated_delivery_does_not_bring_a_deleted_event_back() {
    let (node, _sink) = start().await;
    let world = &node.world;
    let arrival = arrival(world, &(SIGNED.to_owned() + &invitation("a", ZOE, &[ANN.0])));
    deliver_to_ann(world, &arrival, None).await;
    let event = stored(world, world.accounts[0], "a").unwrap();
    edit(world, move |_, calendar, plan| plan.remove(calendar, &event)).await;
    deliver_to_ann(world, &arrival, None).await;
    assert!(stored(world, world.accounts[0], "a").is_none());
    assert_eq!(world.inbox(0).len(), 1);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn broken_data_costs_no_mail() {
    let message = invitation("a", ANN.0, &[BEN.0]).replace("END:VEVENT", "END");
    let (node, _sink) = start().await;
    send(&node, Some(ANN.0), &[BEN.0], &message).await;
    assert!(stored(&node.world, node.world.accounts[1], "a").is_none());
    assert_eq!(node.world.inbox(1).len(), 1);
    node.stop().await;
}
