//! IPv4 and IPv6 on the way out: the families that source addresses allow, and the retry after a refusal of the IPv6 address.

use crate::dns::Zone;
use crate::sink::{Script, Sink};
use crate::world::{ANN, Plan, World, until};
use mail_core::retry::Retry;
use model::queue::row::Progress;
use std::net::{Ipv4Addr, Ipv6Addr};

/// What Gmail says at the end of the data.
const NO_PTR: &str = "550-5.7.25 [2001:db8::25] The IP address sending this message does not have a PTR\r\n\
                      550 5.7.25 record setup. - gsmtp";

/// A world that makes one attempt. `dual.test` has both addresses of the sink, `six.test` only IPv6; nothing listens at the IPv4
/// address of `half.test`.
async fn world(sink: &Sink, sources: &[&str], routes: &[String]) -> World {
    let zone = ["dual.test", "six.test", "half.test"]
        .iter()
        .fold(Zone::default(), |zone, name| zone.host6(name, Ipv6Addr::LOCALHOST))
        .host("dual.test", Ipv4Addr::LOCALHOST)
        .host("half.test", Ipv4Addr::new(127, 86, 0, 1));
    let sources = sources.iter().map(|source| source.parse().unwrap()).collect();
    let plan = Plan::dns(zone.serve().await, sink.address.port());
    World::start(Plan { sources, routes: routes.to_vec(), retry: Retry::default(), ..plan }).await
}

fn recipients(sink: &Sink) -> Vec<String> {
    sink.taken.lock().iter().flat_map(|taken| taken.recipients.clone()).collect()
}

/// Sends to an address that must be deferred; gives the reason.
async fn deferred(world: &World, address: &str) -> String {
    world.send(Some(ANN.0), &[address]).await;
    let state = || world.recipients().remove(address);
    until("it was tried", || state().is_none_or(|(_, text)| !text.is_empty())).await;
    let (progress, text) = state().expect("it is still queued");
    assert_eq!(progress, Progress::Pending);
    text
}

#[tokio::test(flavor = "multi_thread")]
async fn source_addresses_decide_the_families() {
    for (sources, expected) in [(&["127.86.0.2"][..], (1, 0)), (&["0.0.0.0"], (1, 0)), (&["127.86.0.2", "::"], (0, 1))]
    {
        let (four, six) = Sink::start_dual(Script::default(), Script::default()).await;
        let world = world(&four, sources, &[]).await;
        world.send(Some(ANN.0), &["x@dual.test"]).await;
        world.drained().await;
        assert_eq!((*four.connections.lock(), *six.connections.lock()), expected, "{sources:?}");
        world.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn without_ipv6_a_host_that_has_nothing_else_waits_unless_it_is_a_relay() {
    let (four, six) = Sink::start_dual(Script::default(), Script::default()).await;
    let world = world(&four, &["0.0.0.0"], &[format!("routed.test={}", six.address)]).await;
    world.send(Some(ANN.0), &["x@routed.test"]).await;
    world.drained().await;
    let expected = "451 4.4.4 six.test has no IPv4 address, and --source-address excludes the other address family";
    assert_eq!(deferred(&world, "x@six.test").await, expected);
    assert_eq!(recipients(&six), ["RCPT TO:<x@routed.test>"]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refusal_of_the_ipv6_address_is_retried_over_ipv4() {
    let recipient =
        ["450 4.7.25 Service unavailable, sending IPv6 address must have reverse DNS record", "550 5.1.1 no"];
    let script = Script { recipient: recipient.into(), content: [NO_PTR].into(), ..Script::default() };
    let (four, six) = Sink::start_dual(Script::default(), script).await;
    let world = world(&four, &[], &[]).await;
    world.send(Some(ANN.0), &["a@dual.test", "unknown@dual.test", "c@dual.test"]).await;
    world.drained().await;
    assert_eq!(recipients(&four), ["RCPT TO:<a@dual.test>", "RCPT TO:<c@dual.test>"]);
    let bounces = world.inbox(0);
    assert!(bounces.len() == 1 && !bounces[0].contains("5.7.25") && recipients(&six).is_empty(), "{bounces:?}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refusal_over_ipv6_is_final_when_ipv4_cannot_help() {
    let refusing =
        |replies: &[&'static str]| Script { content: replies.iter().copied().collect(), ..Script::default() };
    let ipv6 = refusing(&["554 5.7.1 Spam message rejected", NO_PTR, NO_PTR, NO_PTR]);
    let (four, _six) = Sink::start_dual(refusing(&[NO_PTR]), ipv6).await;
    let world = world(&four, &[], &[]).await;
    for (count, (address, connections)) in
        [("x@dual.test", 0), ("x@six.test", 0), ("x@dual.test", 1)].iter().enumerate()
    {
        world.send(Some(ANN.0), &[address]).await;
        world.drained().await;
        assert_eq!((world.inbox(0).len(), *four.connections.lock()), (count + 1, *connections), "{address}");
    }
    assert!(deferred(&world, "x@half.test").await.starts_with("451 4.4.1 connecting to half.test at 127.86.0.1"));
    world.stop().await;
}
