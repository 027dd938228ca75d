//! REQUIRETLS (RFC 8689): from a user's session through the queue to hosts that offer it, and back to the sender from others.

use crate::authority::Authority;
use crate::policies::{policy, policy_host, zone};
use crate::sessions::{Client, Node};
use crate::sieve::filter;
use crate::sink::{Script, Sink, Tls};
use crate::world::{ANN, PASSWORD, Plan};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use mail_core::retry::Retry;
use mail_flow::recipients::Resolved;
use model::directory::view::Target;
use protocols_base::address::Address;
use protocols_smtp::{Mail, Recipient, Return};
use std::collections::HashMap;
use std::net::Ipv4Addr;

// Hosts: with the extension, without it, and without TLS.
const GOOD: u8 = 1;
const LACKING: u8 = 2;
const PLAIN: u8 = 3;

async fn start() -> (Node, Vec<Sink>) {
    let strict = |domain: &str| (domain.to_owned(), policy("enforce", &format!("mx.{domain}")));
    let answers = HashMap::from([strict("good.test"), strict("lacking.test"), strict("broken.test")]);
    let authority = Authority::new();
    let names: Vec<String> = answers.keys().map(|domain| format!("mta-sts.{domain}")).collect();
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    let policies = policy_host(authority.server(&names), answers.clone()).await;
    let certificate = Some(authority.server(&["mx.good.test", "mx.lacking.test"]));
    let scripts = vec![
        Script { tls: Tls::Works, certificate: certificate.clone(), offers: vec!["REQUIRETLS"], ..Script::default() },
        Script { tls: Tls::Works, certificate, ..Script::default() },
        Script::default(),
    ];
    let (port, sinks) = Sink::start_many(85, scripts).await;
    let hosts = [("good.test", GOOD), ("lacking.test", LACKING), ("broken.test", PLAIN), ("plain.test", PLAIN)];
    let zone = hosts.into_iter().fold(zone(&answers), |zone, (domain, host)| {
        let name = format!("mx.{domain}");
        zone.mx(domain, 10, &name).host(&name, Ipv4Addr::new(127, 85, 0, host))
    });
    let plan = Plan {
        policies: Some(policies),
        authorities: authority.trusted(),
        retry: Retry::default(),
        ..Plan::dns(zone.serve().await, port)
    };
    (Node::start(plan).await, sinks)
}

/// A session of ann's under TLS.
async fn log_in(node: &Node) -> Client {
    let mut client = node.connect("submission").await;
    client.expect("EHLO laptop", "250-").await;
    let mut client = client.start_tls().await;
    assert!(client.say("EHLO laptop").await.contains("250-REQUIRETLS\r\n"));
    client.expect(&format!("AUTH PLAIN {}", STANDARD.encode(format!("\0{}\0{PASSWORD}", ANN.0))), "235").await;
    client
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_that_a_script_redirects_still_requires_tls() {
    let (node, sinks) = start().await;
    // Reports about it stay with ann.
    let script = r#"if header :is "subject" "secret" { redirect "x@good.test"; redirect "x@lacking.test"; }"#;
    filter(&node, script).await;
    let mut client = log_in(&node).await;
    client.expect("MAIL FROM:<ann@example.org> REQUIRETLS", "250").await;
    client.expect("RCPT TO:<ann@example.org>", "250").await;
    client.expect("DATA", "354").await;
    client.expect("Subject: secret\r\n\r\nthe text\r\n.", "250").await;
    node.world.drained().await;
    let taken = sinks.iter().map(|sink| sink.taken.lock().clone()).collect::<Vec<_>>();
    assert_eq!(taken.iter().map(Vec::len).collect::<Vec<_>>(), [1, 0, 0]);
    assert!(taken[0][0].sender.contains(" REQUIRETLS"), "{}", taken[0][0].sender);
    assert!(node.world.inbox(0).concat().contains("Status: 5.7.30"));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_goes_on_to_hosts_that_promise_the_same_and_is_returned_for_others() {
    let (node, sinks) = start().await;
    let mut client = log_in(&node).await;
    client.expect("MAIL FROM:<ann@example.org> RET=FULL REQUIRETLS", "250").await;
    for domain in ["good", "lacking", "broken", "plain"] {
        client.expect(&format!("RCPT TO:<x@{domain}.test>"), "250").await;
    }
    client.expect("DATA", "354").await;
    client.expect("Subject: secret\r\n\r\nthe text\r\n.", "250").await;
    node.world.drained().await;
    let taken = sinks.iter().map(|sink| sink.taken.lock().clone()).collect::<Vec<_>>();
    assert_eq!(taken.iter().map(Vec::len).collect::<Vec<_>>(), [1, 0, 0]);
    assert!(taken[0][0].tls && taken[0][0].sender.contains(" REQUIRETLS"), "{}", taken[0][0].sender);
    let reports = node.world.inbox(0).concat();
    let status = |domain: &str| {
        let about = reports.split(&format!("Final-Recipient: rfc822; x@{domain}.test\r\n")).nth(1).unwrap();
        about.split("Status: ").nth(1).and_then(|rest| rest.split("\r\n").next()).unwrap().to_owned()
    };
    assert_eq!(["lacking", "broken", "plain"].map(status), ["5.7.30", "5.7.10", "5.7.30"]);
    // Section 5: a report is tagged as the message was, and does not bring back its text.
    assert!(reports.contains("X-Require-TLS: yes\r\nAuto-Submitted") && !reports.contains("the text"), "{reports}");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_report_is_not_lost_for_want_of_tls() {
    let (node, sinks) = start().await;
    let to = |domain: &str| {
        let address = format!("x@{domain}.test");
        let recipient = Recipient::new(Address::parse(&address).unwrap());
        Resolved::new(recipient, vec![Target::Outside(address)])
    };
    let mail = Mail { ret: Some(Return::Headers), ..Mail::default() };
    let recipients = ["good", "lacking", "broken", "plain"].map(to).into();
    node.world.accept_mail(mail, recipients, b"X-Require-TLS: yes\r\nSubject: failure\r\n\r\n").await.unwrap();
    node.world.drained().await;
    let requiring =
        |sink: &Sink| sink.taken.lock().iter().map(|taken| taken.sender.contains(" REQUIRETLS")).collect::<Vec<_>>();
    assert_eq!(sinks.iter().map(requiring).collect::<Vec<_>>(), [vec![true], vec![false], vec![false, false]]);
    node.stop().await;
}
