//! MTA-STS: which policies are taken, and which hosts get mail under them.

use crate::authority::Authority;
use crate::dns::{Trouble, Zone};
use crate::sink::{Script, Sink, Tls};
use crate::world::{ANN, Plan, World, policies, until};
use hickory_resolver::proto::rr::RecordType;
use mail_core::retry::Retry;
use model::queue::row::Progress;
use node_server::dns::Dns;
use protocols_auth::reports::tls::{Fault, PolicyKind};
use protocols_smtp::Mail;
use std::collections::HashMap;
use std::net::Ipv4Addr;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

/// A policy host for many domains: answers by the name that is asked for, with 404 for others.
pub async fn policy_host(tls: TlsAcceptor, answers: HashMap<String, String>) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let Ok(mut stream) = tls.accept(stream).await else { continue };
            let mut request = Vec::new();
            while !request.ends_with(b"\r\n\r\n") {
                request.push(stream.read_u8().await.unwrap());
            }
            let request = String::from_utf8(request).unwrap();
            assert!(request.starts_with("GET /.well-known/mta-sts.txt HTTP/1.1\r\n"), "{request}");
            let host = request.split("host: mta-sts.").nth(1).and_then(|rest| rest.split(':').next()).unwrap_or("");
            let missing = "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n".to_owned();
            // A client that has had enough is gone.
            let _ = stream.write_all(answers.get(host).unwrap_or(&missing).as_bytes()).await;
            let _ = stream.shutdown().await;
        }
    });
    port
}

fn answer(kind: &str, text: &str) -> String {
    format!("HTTP/1.1 200 OK\r\nContent-Type: {kind}\r\nContent-Length: {}\r\n\r\n{text}", text.len())
}

pub fn policy(mode: &str, host: &str) -> String {
    answer("text/plain; charset=utf-8", &format!("version: STSv1\r\nmode: {mode}\r\nmx: {host}\r\nmax_age: 86400\r\n"))
}

/// Domains with their policy hosts' answers. All MX hosts are at one port.
pub fn zone(answers: &HashMap<String, String>) -> Zone {
    answers.keys().fold(Zone::default(), |zone, domain| {
        zone.text(&format!("_mta-sts.{domain}"), "v=STSv1; id=1;")
            .host(&format!("mta-sts.{domain}"), Ipv4Addr::LOCALHOST)
    })
}

const VALID: u8 = 1;
const FORGED: u8 = 2;
const PLAIN: u8 = 3;

#[tokio::test(flavor = "multi_thread")]
async fn an_enforced_policy_decides_which_hosts_get_mail() {
    let redirect = "HTTP/1.1 301 Moved\r\nLocation: /other\r\nContent-Length: 0\r\n\r\n".to_owned();
    let strict = |domain: &str| (domain.to_owned(), policy("enforce", &format!("*.{domain}")));
    let broken = |domain: &str, answer: String| (domain.to_owned(), answer);
    let answers = HashMap::from([
        strict("good.test"),
        strict("xn--bcher-kva.test"),
        strict("forged.test"),
        strict("plain.test"),
        strict("second.test"),
        ("other.test".to_owned(), policy("enforce", "mx.elsewhere.test")),
        ("testing.test".to_owned(), policy("testing", "mx.testing.test")),
        ("none.test".to_owned(), policy("none", "x")),
        broken("redirect.test", redirect),
        broken("html.test", policy("enforce", "x").replace("text/plain", "text/html")),
        broken(
            "large.test",
            answer(
                "text/plain",
                &("version: STSv1\nmode: enforce\nmx: x\nmax_age: 9\nx: ".to_owned() + &"y".repeat(10_000_000)),
            ),
        ),
    ]);
    let authority = Authority::new();
    let hosts: Vec<String> = answers.keys().map(|domain| format!("mta-sts.{domain}")).collect();
    let hosts: Vec<&str> = hosts.iter().map(String::as_str).collect();
    let policies = policy_host(authority.server(&hosts), answers.clone()).await;
    let mx = authority.server(&["mx.good.test", "mx.xn--bcher-kva.test", "mx.second.test", "mx.other.test"]);
    let scripts = vec![
        Script { tls: Tls::Works, certificate: Some(mx), ..Script::default() },
        Script { tls: Tls::Works, ..Script::default() },
        Script::default(),
    ];
    let (port, sinks) = Sink::start_many(81, scripts).await;
    let mut zone = zone(&answers)
        .mx("second.test", 5, "first.second.test")
        .host("first.second.test", Ipv4Addr::new(127, 81, 0, FORGED));
    for (domain, host) in [
        ("good.test", VALID),
        ("xn--bcher-kva.test", VALID),
        ("second.test", VALID),
        ("other.test", VALID),
        ("forged.test", FORGED),
        ("testing.test", FORGED),
        ("none.test", PLAIN),
        ("plain.test", PLAIN),
        ("redirect.test", PLAIN),
        ("html.test", PLAIN),
        ("large.test", PLAIN),
    ] {
        let name = format!("mx.{domain}");
        zone = zone.mx(domain, 10, &name).host(&name, Ipv4Addr::new(127, 81, 0, host));
    }
    let plan = Plan {
        policies: Some(policies),
        authorities: authority.trusted(),
        retry: Retry::default(),
        ..Plan::dns(zone.serve().await, port)
    };
    let world = World::start(plan).await;
    let names: Vec<String> = answers.keys().map(|domain| format!("x@{domain}")).collect();
    world.send(Some(ANN.0), &names.iter().map(String::as_str).collect::<Vec<_>>()).await;
    until("each has been tried", || world.recipients().values().all(|(_, text)| !text.is_empty())).await;
    let (sent, kept): (Vec<_>, Vec<_>) =
        world.recipients().into_iter().partition(|(_, (progress, _))| *progress == Progress::Delivered);
    let text =
        |address: &str| kept.iter().find(|(kept, _)| kept == address).map(|(_, (_, text))| text.as_str()).unwrap();
    for (address, reasons) in [
        (
            "x@forged.test",
            [
                "451 4.7.5 mx.forged.test: The TLS handshake failed: invalid peer certificate",
                "(TLS is required by the MTA-STS policy of forged.test)",
            ],
        ),
        ("x@plain.test", ["451 4.7.4 mx.plain.test: TLS is required, but", "the MTA-STS policy of plain.test"]),
        (
            "x@other.test",
            ["451 4.7.5 mx.other.test is not an MX host allowed by the policy", "the MTA-STS policy of other.test"],
        ),
    ] {
        assert!(reasons.iter().all(|reason| text(address).contains(reason)), "{}", text(address));
    }
    assert_eq!(kept.len(), 3, "{kept:?}");
    let said =
        |address: &str| sent.iter().find(|(sent, _)| sent == address).map(|(_, (_, text))| text.as_str()).unwrap();
    assert_eq!(said("x@good.test"), "mx.good.test (sts): 250 taken");
    assert_eq!(said("x@second.test"), "mx.second.test (sts): 250 taken");
    assert_eq!(said("x@testing.test"), "mx.testing.test (opportunistic): 250 taken");
    assert_eq!(said("x@redirect.test"), "mx.redirect.test: 250 taken");
    assert!(sinks[0].taken.lock().iter().all(|taken| taken.tls));
    let untrusted = || vec![Fault::CertificateNotTrusted];
    for (domain, sessions) in [
        ("good.test", vec![(PolicyKind::Sts, 1, vec![])]),
        ("forged.test", vec![(PolicyKind::Sts, 0, untrusted())]),
        ("testing.test", vec![(PolicyKind::Sts, 0, untrusted())]),
        ("plain.test", vec![(PolicyKind::Sts, 0, vec![Fault::StartTlsNotSupported])]),
        ("other.test", vec![(PolicyKind::Sts, 0, vec![Fault::ValidationFailure])]),
        ("none.test", vec![(PolicyKind::None, 0, vec![Fault::StartTlsNotSupported])]),
        (
            "html.test",
            vec![
                (PolicyKind::Sts, 0, vec![Fault::StsPolicyFetchError]),
                (PolicyKind::None, 0, vec![Fault::StartTlsNotSupported]),
            ],
        ),
    ] {
        assert_eq!(world.sessions(domain), sessions, "{domain}");
    }
    // The author would rather have it read by others than not delivered.
    let waiving = b"Subject: x\r\nTLS-Required: No\r\n\r\n";
    world.send_mail(Mail::default(), &["y@forged.test", "y@plain.test", "y@other.test"], waiving).await;
    until("all are delivered", || !world.recipients().keys().any(|address| address.starts_with('y'))).await;
    let mut taken: Vec<_> = sinks
        .iter()
        .flat_map(|sink| sink.taken.lock().clone())
        .filter(|taken| taken.data.contains("TLS-Required"))
        .collect();
    taken.sort_by_key(|taken| taken.recipients.clone());
    assert_eq!(taken.iter().map(|taken| taken.tls).collect::<Vec<_>>(), [true, true, false]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_verified_for_one_domain_does_not_count_for_another_at_the_same_host() {
    let strict = |domain: &str| (domain.to_owned(), policy("enforce", "mx.shared.test"));
    let answers = HashMap::from([strict("a.test"), strict("b.test")]);
    let authority = Authority::new();
    let policies = policy_host(authority.server(&["mta-sts.a.test", "mta-sts.b.test"]), answers.clone()).await;
    let script =
        Script { tls: Tls::Works, certificate: Some(authority.server(&["mx.shared.test"])), ..Script::default() };
    let sink = Sink::start(script).await;
    let mut zone = zone(&answers).host("mx.shared.test", Ipv4Addr::LOCALHOST).trouble(
        "later.test",
        RecordType::MX,
        Trouble::ServFail,
    );
    for domain in ["a.test", "b.test", "c.test"] {
        zone = zone.mx(domain, 10, "mx.shared.test");
    }
    let plan = Plan {
        policies: Some(policies),
        authorities: authority.trusted(),
        retry: Retry::default(),
        ..Plan::dns(zone.serve().await, sink.address.port())
    };
    let world = World::start(plan).await;
    let order = [("c", "opportunistic"), ("a", "sts"), ("c", "opportunistic"), ("b", "sts"), ("a", "sts")];
    for (number, (domain, protection)) in order.into_iter().enumerate() {
        let address = format!("{number}@{domain}.test");
        // A message stays in the queue, with what was said of each recipient, as long as one waits.
        world.send(Some(ANN.0), &[&address, "x@later.test"]).await;
        let expected = format!("mx.shared.test ({protection}): 250 taken");
        until("it arrives", || world.recipients().get(&address).is_some_and(|(_, said)| *said == expected)).await;
    }
    assert_eq!((sink.taken.lock().len(), *sink.connections.lock()), (5, 3));
    world.stop().await;
}

#[tokio::test]
async fn a_policy_outlives_its_record_and_is_known_to_other_nodes() {
    let answers = HashMap::from([("a.test".to_owned(), policy("enforce", "mx.a.test"))]);
    let authority = Authority::new();
    let port = policy_host(authority.server(&["mta-sts.a.test"]), answers.clone()).await;
    let dns = Dns::at(zone(&answers).serve().await).unwrap();
    let first = policies(port, dns, authority.trusted());
    assert!(first.of("A.test").await.unwrap().allows("mx.a.test"));
    assert!(first.of("[127.0.0.1]").await.is_none());
    let news = first.take_news().unwrap();
    assert_eq!((first.take_news(), first.changes()), (None, Some(news.clone())));
    // Its record is gone, and then the record is there and its policy is not.
    let missing = Zone::default().text("_mta-sts.a.test", "v=STSv1; id=2;");
    for zone in [Zone::default(), missing] {
        let other = policies(port, Dns::at(zone.serve().await).unwrap(), authority.trusted());
        assert!(other.of("a.test").await.is_none());
        other.hear(&news).unwrap();
        assert!(other.of("a.test").await.unwrap().allows("mx.a.test"));
        assert!(other.hear(b"\x01other").is_err() && other.take_news().is_none());
    }
}
