//! A provider that blocks this node, and the routes and limits that name its MX hosts.

use crate::dns::{Trouble, Zone};
use crate::sink::{Script, Sink, Step};
use crate::world::{ANN, Plan, World, until};
use hickory_resolver::proto::rr::RecordType;
use mail_core::retry::Retry;
use model::directory::DirectoryCommand;
use model::directory::sending::{self, SendingLimit};
use model::queue::row::Progress;
use std::net::Ipv4Addr;
use std::sync::Arc;

const BLOCK: &str = "550 5.7.1 Part of their network is on our block list (S3150)";

/// Domains `t0.test` to `t9.test` are at one provider.
fn zone() -> Zone {
    let zone = Zone::default().mx("own.test", 10, "mx.own.test").host("mx.own.test", Ipv4Addr::LOCALHOST);
    (0..10).fold(zone.trouble("unsure.test", RecordType::MX, Trouble::ServFail), |zone, number| {
        let host = format!("t{number}-test.mail.big.test");
        zone.mx(&format!("t{number}.test"), 10, &host).host(&host, Ipv4Addr::LOCALHOST)
    })
}

fn recipients(sink: &Sink) -> String {
    let taken = sink.taken.lock();
    let mut all = Vec::from_iter(taken.iter().flat_map(|taken| &taken.recipients).map(|line| &line[9..line.len() - 1]));
    all.sort_unstable();
    all.join(" ")
}

#[tokio::test(flavor = "multi_thread")]
async fn refusals_for_different_domains_of_a_provider_are_one_finding() {
    let rules = |step: Step<'_>| matches!(step, Step::Mail(line) if line.contains(ANN.0)).then_some(BLOCK);
    let sink = Sink::start(Script { rules: Some(Arc::new(rules)), ..Script::default() }).await;
    let world = World::start(Plan::dns(zone().serve().await, sink.address.port())).await;
    for number in 0..5 {
        assert!(world.streaks.findings("one").is_empty());
        world.send(Some(ANN.0), &[&format!("x@t{number}.test")]).await;
        world.drained().await;
    }

    let found = world.streaks.findings("one").remove(0).detail();
    for part in ["t4.test", BLOCK, "from 127.0.0.1", "mailnode route add 'mx:*.mail.big.test=HOST:587'"] {
        assert!(found.contains(part), "{found}");
    }
    for (domain, findings) in [("own.test", 1), ("t9.test", 0)] {
        world.send(None, &[&format!("x@{domain}")]).await;
        world.drained().await;
        assert_eq!(world.streaks.findings("one").len(), findings);
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_route_by_mx_comes_after_the_recipients_rule_and_before_the_relay() {
    for has_relay in [false, true] {
        let mut sinks = Vec::new();
        for _ in 0..3 {
            sinks.push(Sink::start(Script::default()).await);
        }
        let [mx, around, relay] = &sinks[..] else { unreachable!() };
        let routes =
            [format!("mx:*.big.test={}", around.address), "mx:t2-test.mail.big.test=mx".into(), "t3.test=mx".into()];
        let plan = Plan {
            routes: routes.into(),
            relay: has_relay.then_some(relay.address),
            retry: Retry::default(),
            ..Plan::dns(zone().serve().await, mx.address.port())
        };
        let world = World::start(plan).await;
        world
            .send(Some(ANN.0), &["x@own.test", "x@t0.test", "x@t1.test", "x@t2.test", "x@t3.test", "x@unsure.test"])
            .await;
        until("all were tried", || world.recipients().values().all(|(_, text)| !text.is_empty())).await;

        assert_eq!(recipients(around), "x@t0.test x@t1.test");
        assert_eq!(recipients(relay), if has_relay { "x@own.test" } else { "" });
        assert_eq!(recipients(mx).trim_start_matches("x@own.test "), "x@t2.test x@t3.test");
        assert_eq!(world.recipients()["x@unsure.test"].0, Progress::Pending);
        world.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_domains_of_a_provider_share_a_limit_by_mx() {
    let sink = Sink::start(Script::default()).await;
    let world = World::start(Plan::dns(zone().serve().await, sink.address.port())).await;
    let value = Some(SendingLimit { connections: None, per_minute: Some(1) }.to_string().into());
    world.change_directory(DirectoryCommand::SetSetting { name: sending::setting(Some("mx:*.big.test")), value }).await;

    for domain in ["t0", "t1", "t0", "own", "own", "own"] {
        world.send(Some(ANN.0), &[&format!("x@{domain}.test")]).await;
    }
    until("the others have arrived", || recipients(&sink).matches("own").count() == 3 && world.queued() <= 2).await;
    assert_eq!(sink.taken.lock().len(), 4, "{}", recipients(&sink));
    world.stop().await;
}
