//! Which host gets the mail: what the name servers say, or fail to say, and hosts that want to be tried later.

use crate::dns::{Trouble, Zone};
use crate::sink::{Script, Sink, Tls};
use crate::world::{ANN, Plan, World, until};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hickory_resolver::proto::rr::RecordType;
use mail_core::retry::Retry;
use model::queue::row::Progress;
use node_server::dns::{Dns, DnsError};
use node_server::outbound::queue::connection::Connector;
use node_server::outbound::queue::tls_policy::Demand;
use rustls::RootCertStore;
use std::net::{IpAddr, Ipv4Addr};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;

/// No second attempt within a test.
fn patient(plan: Plan) -> Plan {
    Plan { retry: Retry::default(), ..plan }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_name_server_that_gives_no_clear_answer_makes_mail_wait() {
    let zone = Zone::default()
        .trouble("six.test", RecordType::AAAA, Trouble::ServFail)
        .trouble("silent.test", RecordType::AAAA, Trouble::Silence)
        .trouble("failing.test", RecordType::MX, Trouble::ServFail)
        .trouble("garbage.test", RecordType::MX, Trouble::Garbage)
        .trouble("host.garbage-host.test", RecordType::A, Trouble::Garbage)
        .mx("garbage-host.test", 10, "host.garbage-host.test");
    let world = World::start(patient(Plan::dns(zone.serve().await, 1))).await;
    let names = ["six.test", "silent.test", "failing.test", "garbage.test", "garbage-host.test"];
    for name in names {
        world.send(Some(ANN.0), &[&format!("x@{name}")]).await;
    }
    until("each has been tried", || world.recipients().values().all(|(_, text)| !text.is_empty())).await;
    let recipients = world.recipients();
    assert_eq!(recipients.len(), names.len());
    for (address, (progress, text)) in recipients {
        assert_eq!(progress, Progress::Pending, "{address}: {text}");
        assert!(text.starts_with("451 4.4.3 "), "{address}: {text}");
    }
    assert!(world.inbox(0).is_empty());
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clear_no_of_both_families_bounces() {
    let zone = Zone::default().mx("gone.test", 10, "host.gone.test").mx("empty.test", 10, "host.empty.test");
    let zone = zone.trouble("host.empty.test", RecordType::TXT, Trouble::Silence);
    let world = World::start(patient(Plan::dns(zone.serve().await, 1))).await;
    for name in ["gone.test", "empty.test"] {
        world.send(Some(ANN.0), &[&format!("x@{name}")]).await;
    }
    world.drained().await;
    let inbox = world.inbox(0);
    assert_eq!(inbox.len(), 2);
    for bounce in inbox {
        assert!(bounce.contains("Status: 5.1.2\r\n"), "{bounce}");
        assert!(!bounce.contains("Remote-MTA:") && !bounce.contains("Diagnostic-Code:"), "{bounce}");
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn odd_names_and_long_lists_of_hosts_are_tried() {
    let sink = Sink::start(Script::default()).await;
    let mut zone = Zone::default()
        .mx("under.test", 10, "m_x.under.test")
        .host("m_x.under.test", Ipv4Addr::LOCALHOST)
        .host("a_b.test", Ipv4Addr::LOCALHOST)
        .mx("many.test", 99, "last.many.test")
        .host("last.many.test", Ipv4Addr::LOCALHOST);
    for number in 0..30 {
        zone = zone.mx("many.test", number, &format!("gone{number}.many.test"));
    }
    let world = World::start(patient(Plan::dns(zone.serve().await, sink.address.port()))).await;
    for name in ["under.test", "a_b.test", "many.test"] {
        world.send(Some(ANN.0), &[&format!("x@{name}")]).await;
    }
    world.drained().await;
    assert_eq!(sink.taken.lock().len(), 3);
    assert!(world.inbox(0).is_empty());
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn hosts_of_equal_preference_share_the_mail() {
    let (port, sinks) = Sink::start_many(71, vec![Script::default(), Script::default(), Script::default()]).await;
    let mut zone = Zone::default();
    for number in 1..=3 {
        let host = format!("m{number}.eq.test");
        zone = zone.mx("eq.test", 10, &host).host(&host, Ipv4Addr::new(127, 71, 0, number));
    }
    let world = World::start(patient(Plan::dns(zone.serve().await, port))).await;
    // With 60 messages one of three hosts gets none once in ten thousand million runs.
    for _ in 0..60 {
        world.send(Some(ANN.0), &["x@eq.test"]).await;
    }
    world.drained().await;
    let taken: Vec<usize> = sinks.iter().map(|sink| sink.taken.lock().len()).collect();
    assert_eq!(taken.iter().sum::<usize>(), 60);
    assert!(taken.iter().all(|count| *count > 0), "{taken:?}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn after_4xx_the_next_host_is_tried_at_once() {
    let busy = Script { recipient: ["450 4.2.1 busy", "250 ok"].into(), ..Script::default() };
    let (port, sinks) = Sink::start_many(72, vec![busy, Script::default()]).await;
    let zone = Zone::default()
        .mx("two.test", 10, "best.two.test")
        .mx("two.test", 20, "next.two.test")
        .host("best.two.test", Ipv4Addr::new(127, 72, 0, 1))
        .host("next.two.test", Ipv4Addr::new(127, 72, 0, 2));
    let world = World::start(patient(Plan::dns(zone.serve().await, port))).await;
    world.send(Some(ANN.0), &["x@two.test", "y@two.test"]).await;
    world.drained().await;
    let taken = |sink: &Sink| sink.taken.lock().iter().flat_map(|taken| taken.recipients.clone()).collect::<Vec<_>>();
    assert_eq!(taken(&sinks[0]), ["RCPT TO:<y@two.test>"]);
    assert_eq!(taken(&sinks[1]), ["RCPT TO:<x@two.test>"]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_a_host_says_reaches_no_terminal_as_a_command() {
    let script = Script { recipient: ["450 x \u{1b}[31m \u{7}"].into(), ..Script::default() };
    let sink = Sink::start(script).await;
    let world = World::start(patient(Plan::relay(sink.address))).await;
    world.send(Some(ANN.0), &["x@example.net"]).await;
    until("it has been tried", || world.recipients().values().all(|(_, text)| !text.is_empty())).await;
    let text = world.recipients().into_values().map(|(_, text)| text).collect::<String>();
    assert!(text.ends_with("450 x ?[31m ?"), "{text:?}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn some_domains_have_a_route_and_all_others_their_mx_hosts() {
    let (by_name, below, mx) = (
        Sink::start(Script::default()).await,
        Sink::start(Script::default()).await,
        Sink::start(Script::default()).await,
    );
    let zone = Zone::default()
        .mx("example.net", 10, "mx.other.test")
        .mx("other.test", 10, "mx.other.test")
        .host("mx.other.test", Ipv4Addr::LOCALHOST);
    let routes = vec![format!("example.net=lmtp:{}", by_name.address), format!("*.example.net={}", below.address)];
    let world = World::start(Plan { routes, ..patient(Plan::dns(zone.serve().await, mx.address.port())) }).await;
    world
        .send(Some(ANN.0), &["x@example.net", "y@example.net", "x@a.example.net", "x@b.example.net", "x@other.test"])
        .await;
    world.drained().await;
    let taken = |sink: &Sink| sink.taken.lock().iter().flat_map(|taken| taken.recipients.clone()).collect::<Vec<_>>();
    assert_eq!(taken(&by_name), ["RCPT TO:<x@example.net>", "RCPT TO:<y@example.net>"]);
    // Domains with the same relay share a transaction.
    assert_eq!(taken(&below), ["RCPT TO:<x@a.example.net>", "RCPT TO:<x@b.example.net>"]);
    assert_eq!(below.taken.lock().len(), 1);
    assert_eq!(taken(&mx), ["RCPT TO:<x@other.test>"]);
    assert!(world.inbox(0).is_empty());
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn connections_come_from_the_address_that_is_configured() {
    let sink = Sink::start(Script::default()).await;
    let source = IpAddr::from([127, 84, 0, 1]);
    let world = World::start(patient(Plan { sources: vec![source], ..Plan::relay(sink.address) })).await;
    world.send(Some(ANN.0), &["x@example.net"]).await;
    world.drained().await;
    assert_eq!(*sink.peer.lock(), Some(source));
    world.stop().await;
    // An address of another machine, from the network for documentation.
    let connector = Connector::new(&[], RootCertStore::empty()).unwrap().coming_from(&[[192, 0, 2, 1].into()]);
    let said =
        connector.connect(([198, 51, 100, 1], 25).into(), "mx.test", "x.test").await.unwrap_err().reply.to_string();
    assert!(said.contains("source address 192.0.2.1: "), "{said}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_relay_that_wants_a_password_gets_it() {
    let sink = Sink::start(Script { offers: vec!["AUTH PLAIN LOGIN"], tls: Tls::Works, ..Script::default() }).await;
    let plan = Plan { login: Some(("ann", "secret")), ..Plan::relay(sink.address) };
    let world = World::start(plan).await;
    world.send(Some(ANN.0), &["x@example.net"]).await;
    world.drained().await;
    let taken = sink.taken.lock().clone();
    assert!(taken.len() == 1 && taken[0].tls, "{taken:?}");
    assert_eq!(taken[0].login, format!("AUTH PLAIN {}", STANDARD.encode("\0ann\0secret")));
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_relay_that_gets_a_password_must_show_a_certificate_of_a_known_authority() {
    let sink = Sink::start(Script { tls: Tls::Works, ..Script::default() }).await;
    let connector = Connector::new(&[], RootCertStore::empty()).unwrap();
    for (demand, is_taken) in [(Demand::Opportunistic, true), (Demand::Relay, false)] {
        let mut stream = BufReader::new(TcpStream::connect(sink.address).await.unwrap());
        stream.write_all(b"STARTTLS\r\n").await.unwrap();
        let mut lines = String::new();
        while !lines.ends_with("220 go\r\n") {
            assert_ne!(stream.read_line(&mut lines).await.unwrap(), 0);
        }
        let shaken = connector.start_tls("sink.example", sink.address, Box::new(stream.into_inner()), &demand).await;
        assert_eq!(shaken.is_ok(), is_taken);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_relay_that_demands_a_login_makes_mail_wait() {
    let script = Script { recipient: ["530 5.7.0 Authentication required"].into(), ..Script::default() };
    let sink = Sink::start(script).await;
    let world = World::start(patient(Plan::relay(sink.address))).await;
    world.send(Some(ANN.0), &["x@example.net"]).await;
    until("it was tried", || world.recipients().values().all(|(_, text)| !text.is_empty())).await;
    let expected = "451 4.7.8 authentication at the relay 127.0.0.1 failed: 530 5.7.0 Authentication required";
    assert_eq!(world.recipients()["x@example.net"], (Progress::Pending, expected.to_owned()));
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_relay_that_offers_a_login_and_denies_access_makes_mail_wait() {
    let recipient = ["554 5.7.1 Recipient address rejected: Access denied"; 2].into();
    let sink = Sink::start(Script { offers: vec!["AUTH PLAIN"], recipient, ..Script::default() }).await;
    let routes = vec![format!("own.test={}", sink.address)];
    let world = World::start(patient(Plan { routes, ..Plan::relay(sink.address) })).await;
    world.send(Some(ANN.0), &["x@example.net", "x@own.test"]).await;
    until("both were tried", || world.recipients().values().all(|(_, text)| !text.is_empty())).await;
    let states = Vec::from_iter(world.recipients().into_values().map(|(progress, _)| progress));
    assert_eq!(states, [Progress::Pending, Progress::Failed]);
    world.stop().await;
}

#[tokio::test]
async fn the_next_name_server_is_asked_after_servfail_or_refused() {
    // Whichever servers the resolver prefers, most names fail at the first that answers.
    let names: Vec<String> = (0..9).map(|number| format!("d{number}.test")).collect();
    let mut servers = Vec::new();
    for (server, trouble) in [Trouble::ServFail, Trouble::Refused, Trouble::ServFail].into_iter().enumerate() {
        let mut zone = Zone::default().trouble("broken.test", RecordType::MX, trouble);
        for (number, name) in names.iter().enumerate() {
            let knows = number % 3 == server;
            zone = if knows { zone.mx(name, 10, "mx.test") } else { zone.trouble(name, RecordType::MX, trouble) };
        }
        zone = if server == 2 { zone } else { zone.trouble("gone.test", RecordType::MX, trouble) };
        servers.push(zone.serve().await);
    }
    let dns = Dns::among(&servers).unwrap();
    for name in &names {
        assert_eq!(dns.exchanges(name).await.unwrap()[0].host, "mx.test");
    }
    assert_eq!(dns.exchanges("gone.test").await, Err(DnsError::NoSuchName));
    assert!(matches!(dns.exchanges("broken.test").await, Err(DnsError::Trouble(_))));
}
