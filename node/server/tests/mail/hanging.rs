//! Hosts that hang and hosts that dribble: what others get meanwhile, what a restart keeps, and that each is given up in time.

use crate::dns::Zone;
use crate::sink::{Pace, Script, Sink};
use crate::world::{ANN, BEN, Plan, World, until};
use mail_core::retry::Retry;
use mail_flow::limits::queue::DELIVERIES_MAX;
use mail_flow::queue::parcel::Parcel;
use mail_flow::recipients::Resolved;
use model::GroupId;
use model::directory::view::Target;
use model::queue::row::Progress;
use node_server::limits::{DESTINATION_TIMEOUT, IDLE_SESSION_LIFETIME, SESSIONS_PER_HOST};
use node_server::outbound::queue::connection::{Connector, Peer};
use node_server::outbound::queue::hosts::Hosts;
use node_server::outbound::queue::idle::IdleSessions;
use node_server::outbound::queue::route::NextHost;
use node_server::outbound::queue::smtp_client::{Conversation, Introduction, Purpose, converse};
use node_server::outbound::queue::tls_policy::Demand;
use protocols_base::address::Address;
use protocols_smtp::client::{Outcome, TlsPolicy};
use protocols_smtp::{Mail, Recipient};
use rustls::RootCertStore;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader, DuplexStream};
use tokio::runtime::Runtime;
use tokio::time::{Instant, sleep};

/// A host per script and a zone in which `d1.test` is the first of them, and so on; nothing is tried twice but by a restart.
async fn hosts(network: u8, scripts: Vec<Script>) -> (Plan, Vec<Sink>) {
    let (port, sinks) = Sink::start_many(network, scripts).await;
    let names = 1..=sinks.len() as u8;
    let zone = names.fold(Zone::default(), |zone, number| {
        zone.host(&format!("d{number}.test"), Ipv4Addr::new(127, network, 0, number))
    });
    (Plan { retry: Retry::default(), ..Plan::dns(zone.serve().await, port) }, sinks)
}

fn paced(pace: Pace) -> Script {
    Script { pace, ..Script::default() }
}

/// Of 50 destinations 10 hang, 10 dribble and 10 refuse.
fn script(number: usize) -> Script {
    match number % 5 {
        0 => paced(Pace::Never),
        1 => paced(Pace::Dribbling),
        2 => Script { recipient: ["550 5.1.1 no"; 4].into(), ..Script::default() },
        _ => Script::default(),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_living_destination_gets_one_copy_whatever_the_others_and_restarts_do() {
    let (plan, sinks) = hosts(73, (0..50).map(script).collect()).await;
    let mut world = World::start(plan).await;
    let recipients: Vec<String> = (1..=50).map(|number| format!("x@d{number}.test")).collect();
    let recipients: Vec<&str> = recipients.iter().map(String::as_str).collect();
    world.send(Some(ANN.0), &recipients).await;
    let living: Vec<&Sink> =
        sinks.iter().enumerate().filter(|(number, _)| number % 5 > 2).map(|(_, sink)| sink).collect();
    let copies = || living.iter().map(|sink| sink.taken.lock().len()).collect::<Vec<_>>();
    for arrived in [1, 12, living.len()] {
        until("some have it", || copies().iter().filter(|count| **count > 0).count() >= arrived).await;
        world.stop_queue().await;
        world.start_queue().await;
    }
    let count = |world: &World, wanted| {
        let recipients = world.recipients();
        recipients.iter().filter(|(address, (progress, _))| address.starts_with("x@") && *progress == wanted).count()
    };
    until("operators see who has it", || count(&world, Progress::Delivered) == living.len()).await;
    world.stop_queue().await;
    assert_eq!(copies(), vec![1; living.len()]);
    let states = [Progress::Delivered, Progress::Failed, Progress::Pending].map(|state| count(&world, state));
    assert_eq!(states, [20, 10, 20]);
    world.start_queue().await;
    let reported = |world: &World| {
        let reports = world.inbox(0).concat();
        let field = |number| format!("Final-Recipient: rfc822; x@d{}.test\r\n", number + 1);
        let refusing = (0..50).filter(|number| number % 5 == 2);
        refusing.map(|number| reports.matches(&field(number)).count()).collect::<Vec<_>>()
    };
    until("the sender knows who refused it", || reported(&world).iter().all(|count| *count > 0)).await;
    world.stop_queue().await;
    assert_eq!(reported(&world), [1; 10]);
    assert_eq!(copies(), vec![1; living.len()]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_result_is_seen_and_kept_while_another_destination_hangs() {
    let (plan, sinks) = hosts(74, vec![paced(Pace::Dribbling), Script::default()]).await;
    let mut world = World::start(plan).await;
    world.send(Some(ANN.0), &["x@d1.test", "x@d2.test"]).await;
    until("the result is in the queue", || {
        world.recipients().get("x@d2.test").is_some_and(|(progress, _)| *progress == Progress::Delivered)
    })
    .await;
    world.stop_queue().await;
    world.start_queue().await;
    until("the one that dribbles is tried again", || *sinks[0].connections.lock() == 2).await;
    assert_eq!((sinks[1].taken.lock().len(), *sinks[1].connections.lock()), (1, 1));
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn mail_to_hosts_that_hang_does_not_hold_up_those_that_answer() {
    let living = [Script::default(), Script::default()];
    let scripts = (0..DELIVERIES_MAX).map(|_| paced(Pace::Never)).chain(living).collect();
    let (plan, sinks) = hosts(75, scripts).await;
    let world = World::start(plan).await;
    let taken = |number: usize| sinks[number - 1].taken.lock().len();
    let (known, new) = (DELIVERIES_MAX + 1, DELIVERIES_MAX + 2);
    world.send(Some(BEN.0), &[&format!("x@d{known}.test")]).await;
    until("it answers once", || taken(known) == 1).await;
    for number in 0..DELIVERIES_MAX * 2 {
        world.send(Some(ANN.0), &[&format!("x@d{}.test", number % DELIVERIES_MAX + 1)]).await;
    }
    let open = || sinks[..DELIVERIES_MAX].iter().map(|sink| *sink.connections.lock()).sum::<usize>();
    until("all that hang are tried", || open() == DELIVERIES_MAX).await;
    for _ in 0..20 {
        world.send(Some(BEN.0), &[&format!("x@d{known}.test")]).await;
    }
    world.send(Some(BEN.0), &[&format!("x@d{new}.test")]).await;
    until("the others arrive", || taken(known) == 21 && taken(new) == 1).await;
    // One that never answered gets no second connection meanwhile.
    assert_eq!(open(), DELIVERIES_MAX);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn twenty_thousand_messages_for_a_host_that_hangs_hold_up_no_other_in_their_shard() {
    let (plan, sinks) = hosts(78, vec![paced(Pace::Never), Script::default()]).await;
    let mut world = World::start(plan).await;
    world.stop_queue().await;
    for _ in 0..40 {
        world.enqueue(GroupId(3), "x@d1.test", 500).await;
    }
    world.enqueue(GroupId(3), "x@d2.test", 1).await;
    world.start_queue().await;
    until("the other one arrives", || sinks[1].taken.lock().len() == 1).await;
    assert_eq!(*sinks[0].open_most.lock(), 1);
    world.stop().await;
}

/// A message on disk, with the world that has it.
fn parcel(real: &Runtime, recipients: usize, size: usize) -> (World, Parcel) {
    let (world, body) = real.block_on(async {
        let world = World::start(Plan::relay(([127, 0, 0, 1], 9).into())).await;
        let content = "0123456789abcde\n".repeat(size / 16);
        let ann = Target::Account { account: world.accounts[0].0, address: ANN.0.into(), folder: None };
        let to = Resolved::new(Recipient::new(Address::parse(ANN.0).unwrap()), vec![ann]);
        // A message in a mailbox is on disk.
        world.accept(None, vec![to], content.as_bytes()).await.unwrap();
        let body = world.body(content.as_bytes());
        (world, body)
    });
    let body = Arc::new(world.cluster.bodies().open_body(&body.hash).unwrap());
    let parcel = Parcel {
        message: mail_core::ids::operation(0),
        mail: Mail::default(),
        recipients: vec![Recipient::new(Address::parse("x@example.net").unwrap()); recipients],
        body,
        is_archive_copy: false,
        archived: Vec::new(),
        survey: Arc::default(),
        edit: None,
        signatures: Arc::default(),
        clock: world.cluster.clock(),
    };
    (world, parcel)
}

/// A time that passes as soon as everybody waits.
fn paused() -> Runtime {
    tokio::runtime::Builder::new_current_thread().enable_all().start_paused(true).build().unwrap()
}

async fn send_to<F: Future<Output = ()> + Send + 'static>(
    parcel: &Parcel,
    host: impl FnOnce(DuplexStream) -> F,
) -> Conversation {
    let (ours, theirs) = tokio::io::duplex(1024);
    tokio::spawn(host(theirs));
    let introduction = Introduction {
        hostname: "node.example.org",
        host: "mx.example.net",
        address: Peer::Tcp(([127, 0, 0, 1], 25).into()),
        tls: TlsPolicy::Never,
        demand: &Demand::Opportunistic,
        relay: None,
        credentials: None,
        deadline: Instant::now() + DESTINATION_TIMEOUT,
    };
    converse(&Connector::new(&[], RootCertStore::empty()).unwrap(), Box::new(ours), introduction, Purpose::Send(parcel))
        .await
}

/// Speaks to a host over a pipe. Gives the outcome and how long it took.
fn conversation_with<F: Future<Output = ()> + Send + 'static>(
    recipients: usize,
    size: usize,
    host: impl FnOnce(DuplexStream) -> F,
) -> (Conversation, Duration) {
    let real = Runtime::new().unwrap();
    let (world, parcel) = parcel(&real, recipients, size);
    let result = paused().block_on(async {
        let began = Instant::now();
        (send_to(&parcel, host).await, began.elapsed())
    });
    real.block_on(world.stop());
    result
}

/// Says yes to everything.
async fn polite(host: DuplexStream) {
    let (read, mut write) = tokio::io::split(host);
    let mut lines = BufReader::new(read).lines();
    let _ = write.write_all(b"220 polite\r\n").await;
    let mut is_content = false;
    while let Ok(Some(line)) = lines.next_line().await {
        is_content = line == "DATA" || (is_content && line != ".");
        let reply = if line == "DATA" {
            "354 go\r\n"
        } else if is_content {
            ""
        } else {
            "250 ok\r\n"
        };
        let _ = write.write_all(reply.as_bytes()).await;
    }
}

#[test]
fn an_idle_session_waits_for_a_moment_and_gives_its_place_to_one_that_needs_it() {
    let real = Runtime::new().unwrap();
    let (world, parcel) = parcel(&real, 1, 16);
    paused().block_on(async {
        let (hosts, idle) = (Hosts::default(), IdleSessions::default());
        let host = NextHost { name: "mx.example.net".into(), port: 25, is_signed: false };
        let began = Instant::now();
        for _ in 0..SESSIONS_PER_HOST {
            let (place, open) = idle.enter(&hosts, &host, |_| false).await.unwrap();
            assert!(open.is_none());
            idle.keep(send_to(&parcel, polite).await.session.unwrap(), place);
        }
        assert!(hosts.is_full(&host));
        let (other, open) = idle.enter(&hosts, &host, |_| false).await.unwrap();
        assert!(open.is_none() && began.elapsed() < IDLE_SESSION_LIFETIME);
        let (place, open) = idle.enter(&hosts, &host, |open| open.host == host.name).await.unwrap();
        let again = open.unwrap().send(&parcel, Instant::now() + DESTINATION_TIMEOUT).await;
        assert!(matches!(again.outcomes[..], [Outcome::Delivered(_)]) && again.session.is_some());
        drop((place, other));
        sleep(IDLE_SESSION_LIFETIME * 2).await;
        let (_, open) = idle.enter(&hosts, &host, |_| true).await.unwrap();
        assert!(open.is_none());
    });
    real.block_on(world.stop());
}

fn is_later(conversation: &Conversation) -> bool {
    conversation.outcomes.iter().all(|outcome| matches!(outcome, Outcome::TryLater(_)))
}

#[test]
fn an_octet_a_minute_does_not_hold_a_command() {
    let (conversation, took) = conversation_with(1, 16, |mut host| async move {
        let _ = host.write_all(b"220-").await;
        while host.write_all(b"x").await.is_ok() {
            sleep(Duration::from_secs(60)).await;
        }
    });
    assert!(is_later(&conversation));
    // RFC 5321 section 4.5.3.2.1: the greeting gets five minutes, from the first octet to the last.
    assert_eq!(took.as_secs(), 300);
}

#[test]
fn a_reply_every_four_minutes_does_not_hold_a_destination() {
    let (conversation, took) = conversation_with(50, 16, |host| async move {
        let (read, mut write) = tokio::io::split(host);
        let mut lines = BufReader::new(read).lines();
        let _ = write.write_all(b"220 slow\r\n").await;
        while let Ok(Some(_)) = lines.next_line().await {
            sleep(Duration::from_secs(240)).await;
            if write.write_all(b"250 ok\r\n").await.is_err() {
                return;
            }
        }
    });
    assert!(is_later(&conversation));
    assert_eq!(took.as_secs(), DESTINATION_TIMEOUT.as_secs());
}

#[test]
fn a_host_that_reads_the_content_drop_by_drop_is_given_up() {
    let (conversation, took) = conversation_with(1, 200_000, |host| async move {
        let (read, mut write) = tokio::io::split(host);
        let mut lines = BufReader::with_capacity(64, read);
        let _ = write.write_all(b"220 slow\r\n").await;
        let mut line = String::new();
        while lines.read_line(&mut line).await.is_ok_and(|count| count > 0) {
            let reply = if line.starts_with("DATA") { "354 go\r\n" } else { "250 ok\r\n" };
            if write.write_all(reply.as_bytes()).await.is_err() {
                return;
            }
            if line.starts_with("DATA") {
                break;
            }
            line.clear();
        }
        let mut octets = [0; 64];
        while lines.read(&mut octets).await.is_ok_and(|count| count > 0) {
            sleep(Duration::from_secs(60)).await;
        }
    });
    assert!(is_later(&conversation));
    assert!(took.as_secs() <= DESTINATION_TIMEOUT.as_secs(), "{took:?}");
}

#[test]
fn the_reply_to_the_final_dot_gets_its_ten_minutes_and_no_more() {
    let (conversation, took) = conversation_with(1, 16, |host| async move {
        let (read, mut write) = tokio::io::split(host);
        let mut lines = BufReader::new(read).lines();
        let _ = write.write_all(b"220 slow\r\n").await;
        let mut is_content = false;
        while let Ok(Some(line)) = lines.next_line().await {
            let reply = match line.as_str() {
                "DATA" => "354 go\r\n",
                "." => break,
                _ if is_content => "",
                _ => "250 ok\r\n",
            };
            is_content |= line == "DATA";
            let _ = write.write_all(reply.as_bytes()).await;
        }
        while write.write_all(b"2").await.is_ok() {
            sleep(Duration::from_secs(60)).await;
        }
    });
    // RFC 5321 section 4.5.3.2.6. The host may have it: nothing else may be said of it.
    assert!(matches!(conversation.outcomes[..], [Outcome::Unknown(_)]));
    assert_eq!(took.as_secs(), 600);
}
