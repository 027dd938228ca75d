//! DELIVERBY (RFC 2852): what scripts redirect with a time, to hosts that know it and to one that does not.

use crate::dns::Zone;
use crate::sessions::Node;
use crate::sieve::{deliver, filter};
use crate::sink::{Script, Sink};
use crate::world::Plan;
use std::net::Ipv4Addr;

#[tokio::test(flavor = "multi_thread")]
async fn the_time_of_a_message_goes_with_it_and_its_owner_hears_of_hosts_that_do_not_know_it() {
    let offering = |offers| Script { offers, ..Script::default() };
    let scripts = vec![offering(vec!["DSN", "DELIVERBY 30"]), offering(vec!["DSN"])];
    let (port, sinks) = Sink::start_many(93, scripts).await;
    let zone = Zone::default()
        .host("knows.test", Ipv4Addr::new(127, 93, 0, 1))
        .host("lacks.test", Ipv4Addr::new(127, 93, 0, 2));
    let node = Node::start(Plan::dns(zone.serve().await, port)).await;
    let script = r#"require "redirect-deliverby";
        if header :is "subject" "timed" {
            redirect :bytimerelative 600 "returned@knows.test";
            redirect :bytimerelative 600 :bymode "notify" :bytrace "traced@knows.test";
            redirect :bytimerelative 600 "returned@lacks.test";
            redirect :bytimerelative 600 :bymode "notify" "reported@lacks.test";
        }"#;
    filter(&node, script).await;
    deliver(&node, "bob@sender.example", "timed", "250").await;
    node.world.drained().await;

    let mut known = sinks[0].taken.lock().clone();
    known.sort_by_key(|taken| taken.recipients.clone());
    let modes = known.iter().map(|taken| {
        let by = taken.sender.split_once("MAIL FROM:<ann@example.org>").and_then(|(_, rest)| rest.split_once(" BY="));
        let (seconds, mode) = by.and_then(|(_, by)| by.split_once(';')).expect(&taken.sender);
        assert!((1..=600).contains(&seconds.parse::<u32>().unwrap()), "{seconds}");
        mode.split_whitespace().next().unwrap().to_owned()
    });
    assert_eq!(modes.collect::<Vec<_>>(), ["R", "NT"]);
    let lacking = sinks[1].taken.lock().clone();
    assert_eq!(lacking.len(), 1, "{lacking:?}");
    assert!(!lacking[0].sender.contains("BY="), "{}", lacking[0].sender);
    assert!(lacking[0].recipients[0].starts_with("RCPT TO:<reported@lacks.test> NOTIFY=FAILURE,DELAY"));

    let reports = node.world.inbox(0);
    let about = |address: &str| {
        let recipient = format!("Final-Recipient: rfc822; {address}\r\n");
        let found: Vec<&String> = reports.iter().filter(|report| report.contains(&recipient)).collect();
        assert!(found.len() <= 1 && found.iter().all(|report| report.contains("\r\nDeliver-By-Date: ")), "{found:?}");
        let action = found.first().and_then(|report| report.split_once("\r\nAction: "));
        action.map(|(_, rest)| rest.lines().take(2).collect::<Vec<_>>().join(", "))
    };
    assert_eq!(about("returned@knows.test"), None);
    assert_eq!(about("traced@knows.test").as_deref(), Some("relayed, Status: 2.0.0"));
    assert_eq!(about("returned@lacks.test").as_deref(), Some("failed, Status: 5.3.3"));
    assert_eq!(about("reported@lacks.test").as_deref(), Some("relayed, Status: 2.0.0"));
    node.stop().await;
}
