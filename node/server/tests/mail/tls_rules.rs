//! Rules that require TLS, and handshakes that fail without one.

use crate::authority::Authority;
use crate::dns::Zone;
use crate::sink::{Script, Sink, Step, Tls};
use crate::world::{ANN, Plan, World, until};
use mail_core::retry::Retry;
use model::queue::row::Progress;
use std::net::Ipv4Addr;
use std::sync::Arc;

const HOSTS: [&str; 4] = ["plain", "broken", "selfmade", "good"];

async fn all_tried(world: &World) {
    until("all were tried", || world.recipients().values().all(|(_, text)| !text.is_empty())).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn mail_waits_unless_its_host_has_what_the_rule_requires() {
    let authority = Authority::new();
    let certificate = Some(authority.server(&["mx.good.test"]));
    let with = |tls| Script { tls, ..Script::default() };
    let scripts =
        vec![with(Tls::NotOffered), with(Tls::Broken), with(Tls::Works), Script { certificate, ..with(Tls::Works) }];
    let (port, sinks) = Sink::start_many(91, scripts).await;
    let (mut zone, mut routes, mut to) = (Zone::default(), vec!["tls:*=encrypted".to_owned()], Vec::new());
    for (number, name) in (1..).zip(HOSTS) {
        let host = format!("mx.{name}.test");
        zone = zone.mx(&format!("{name}.test"), 10, &host).host(&host, Ipv4Addr::new(127, 91, 0, number));
        routes.extend(["optional", "verified"].map(|level| format!("tls:{level}@{name}.test={level}")));
        to.extend(["optional", "encrypted", "verified"].map(|level| format!("{level}@{name}.test")));
    }
    let plan = Plan::dns(zone.serve().await, port);
    let world = World::start(Plan { routes, authorities: authority.trusted(), retry: Retry::default(), ..plan }).await;

    // No sender can waive the operator's rule.
    world.send_as(ANN.0, &Vec::from_iter(to.iter().map(String::as_str)), b"TLS-Required: No\r\n\r\ntext\r\n").await;
    all_tried(&world).await;

    let counts = Vec::from_iter(sinks.iter().map(|sink| sink.taken.lock().len()));
    assert_eq!(counts, [1, 1, 2, 3]);
    let mut waiting = world.recipients();
    waiting.retain(|_, (progress, _)| *progress == Progress::Pending);
    assert_eq!(waiting.len(), 5);
    for (address, (_, text)) in &waiting {
        assert!(!address.starts_with("optional") && text.contains("required by a tls: rule"), "{address}: {text}");
    }
    assert!(waiting["verified@selfmade.test"].1.contains("certificate"));
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_host_that_demands_tls_and_fails_the_handshake_makes_mail_wait() {
    let rules =
        |step: Step<'_>| matches!(step, Step::Mail(_)).then_some("530 5.7.0 Must issue a STARTTLS command first");
    let sink = Sink::start(Script { tls: Tls::Broken, rules: Some(Arc::new(rules)), ..Script::default() }).await;
    let zone = Zone::default().host("old.test", Ipv4Addr::LOCALHOST);
    let world =
        World::start(Plan { retry: Retry::default(), ..Plan::dns(zone.serve().await, sink.address.port()) }).await;
    world.send(Some(ANN.0), &["x@old.test"]).await;
    all_tried(&world).await;

    let (progress, text) = world.recipients().remove("x@old.test").expect("it has not bounced");
    assert_eq!(progress, Progress::Pending);
    assert!(text.contains("the TLS handshake with old.test failed (") && text.contains("530 5.7.0"), "{text}");
    world.stop().await;
}
