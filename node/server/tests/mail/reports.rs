//! Reports between mail hosts: what is counted is sent once to those who ask for it, and reports of others are listed.

use crate::authority::Authority;
use crate::dns::Zone;
use crate::sessions::{Node, hand_over};
use crate::sink::{Script, Sink, Taken, Tls};
use crate::world::{ANN, Plan, World, until};
use cluster::{Clock, SystemClock};
use mail_core::dkim::store;
use model::directory::DirectoryCommand;
use model::directory::registry;
use parking_lot::Mutex;
use protocols_auth::reports::{Kind, Source, Summary, read_mail, read_packed};
use protocols_base::mime::Scanner;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

/// A server that takes what is posted to it.
async fn server(tls: TlsAcceptor) -> (u16, Arc<Mutex<Vec<Vec<u8>>>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (port, posted) = (listener.local_addr().unwrap().port(), Arc::new(Mutex::new(Vec::new())));
    let taken = posted.clone();
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let mut stream = tls.accept(stream).await.unwrap();
            let mut head = Vec::new();
            while !head.ends_with(b"\r\n\r\n") {
                head.push(stream.read_u8().await.unwrap());
            }
            let head = String::from_utf8(head).unwrap();
            assert!(head.starts_with("POST /v1 HTTP/1.1\r\n") && head.contains("application/tlsrpt+gzip"), "{head}");
            let length = head.split("content-length: ").nth(1).and_then(|rest| rest.split("\r\n").next()).unwrap();
            let mut body = vec![0; length.parse().unwrap()];
            stream.read_exact(&mut body).await.unwrap();
            taken.lock().push(body);
            stream.write_all(b"HTTP/1.1 201 Created\r\nContent-Length: 0\r\n\r\n").await.unwrap();
            stream.shutdown().await.unwrap();
        }
    });
    (port, posted)
}

fn report(taken: &Taken) -> Summary {
    let mut scanner = Scanner::new();
    scanner.push(taken.data.as_bytes());
    read_mail(&mut taken.data.as_bytes(), &scanner.finish()).unwrap().unwrap().remove(0)
}

#[tokio::test(flavor = "multi_thread")]
async fn domains_hear_once_how_the_tls_of_sessions_with_their_hosts_fared() {
    let authority = Authority::new();
    let (server_port, posted) = server(authority.server(&["collector.test"])).await;
    let scripts = vec![Script { tls: Tls::Works, ..Script::default() }, Script::default(), Script::default()];
    let (port, sinks) = Sink::start_many(83, scripts).await;
    let hosts = [("good.test", 1), ("plain.test", 2), ("silent.test", 2), ("reports.test", 3)];
    let zone = hosts.iter().fold(Zone::default(), |zone, (domain, number)| {
        let name = format!("mx.{domain}");
        zone.mx(domain, 10, &name).host(&name, Ipv4Addr::new(127, 83, 0, *number))
    });
    let zone = zone
        .host("collector.test", Ipv4Addr::LOCALHOST)
        .text("_smtp._tls.good.test", "v=TLSRPTv1; rua=mailto:tls@reports.test")
        .text("_smtp._tls.reports.test", "v=TLSRPTv1; rua=mailto:tls@reports.test")
        .text("_smtp._tls.plain.test", &format!("v=TLSRPTv1; rua=https://collector.test:{server_port}/v1"));
    let world = World::start(Plan { authorities: authority.trusted(), ..Plan::dns(zone.serve().await, port) }).await;
    let keys = mail_core::dkim::generate(&node_server::dkim::SystemKeyGenerator, &[], SystemClock.now(), 0).unwrap();
    world.change_directory(store("example.org", &keys).unwrap()).await;
    world.send(Some(ANN.0), &["a@good.test", "a@plain.test", "a@silent.test"]).await;
    world.drained().await;

    world.send_reports().await;
    world.drained().await;
    let taken = sinks[2].taken.lock().clone();
    assert_eq!((taken.len(), posted.lock().len()), (1, 1), "{taken:?}");
    let (mail, summary) = (&taken[0].data, report(&taken[0]));
    assert!(taken[0].sender.starts_with("MAIL FROM:<>"), "{}", taken[0].sender);
    assert!(mail.starts_with("DKIM-Signature: ") && mail.contains("d=example.org"), "{mail}");
    assert!(mail.contains("TLS-Report-Domain: good.test\r\nTLS-Report-Submitter: example.org\r\n"), "{mail}");
    assert_eq!((summary.kind, summary.domain.as_str()), (Kind::Tls, "good.test"));
    assert_eq!((summary.passed, summary.failed, summary.end - summary.begin), (1, 0, 86_399));
    let summary = read_packed(&posted.lock()[0]).unwrap();
    assert_eq!((summary.domain.as_str(), summary.passed, summary.failed), ("plain.test", 0, 1));
    // The session that carried the report is not reported.
    assert_eq!(world.sessions("reports.test"), []);

    // Another leader goes on where this one was; and if that was not noted, the mail has the same id.
    world.send_reports().await;
    assert_eq!(posted.lock().len(), 1);
    let forget = DirectoryCommand::SetSetting { name: registry::REPORTS_SENT_UNTIL, value: None };
    world.change_directory(forget).await;
    world.send_reports().await;
    world.drained().await;
    assert_eq!((sinks[2].taken.lock().len(), posted.lock().len()), (1, 2));
    world.stop().await;
}

/// Public addresses that may send for `sender.test` and that may not.
const RIGHT: &str = "9.9.9.9";
const WRONG: &str = "8.8.8.8";

#[tokio::test(flavor = "multi_thread")]
async fn domains_hear_how_mail_in_their_name_fared_where_they_may_send_reports() {
    let (port, sinks) = Sink::start_many(84, vec![Script::default()]).await;
    let agreed = "v=DMARC1; p=reject; rua=mailto:own@sender.test, mailto:small@sender.test!1k, mailto:x@agreed.test, mailto:x@victim.test";
    let zone = ["sender.test", "agreed.test", "victim.test"].iter().fold(Zone::default(), |zone, domain| {
        let name = format!("mx.{domain}");
        zone.mx(domain, 10, &name).host(&name, Ipv4Addr::new(127, 84, 0, 1))
    });
    let zone = zone
        .text("sender.example", "v=spf1 -all")
        .text("sender.test", "v=spf1 ip4:9.9.9.9 -all")
        .text("_dmarc.sender.test", agreed)
        .text("_dmarc.quiet.test", "v=DMARC1; p=none")
        .text("sender.test._report._dmarc.agreed.test", "v=DMARC1");
    let node = Node::start(Plan::dns(zone.serve().await, port)).await;
    let from = |domain: &str| format!("From: a@{domain}\r\nSubject: s\r\n\r\nbody");
    for (host, domain, code) in [
        (WRONG, "sender.test", "550"),
        (WRONG, "sender.test", "550"),
        (RIGHT, "a.sender.test", "550"),
        (RIGHT, "quiet.test", "250"),
    ] {
        let reply = hand_over(&node, host, ANN.0, &from(domain)).await;
        assert!(reply.starts_with(code), "{domain}: {reply}");
    }
    node.world.send_reports().await;
    node.world.drained().await;
    let taken = sinks[0].taken.lock().clone();
    let mut recipients: Vec<&str> = taken.iter().flat_map(|taken| &taken.recipients).map(String::as_str).collect();
    recipients.sort_unstable();
    assert_eq!(recipients, ["RCPT TO:<own@sender.test>", "RCPT TO:<x@agreed.test>"]);
    for taken in &taken {
        let summary = report(taken);
        assert_eq!((summary.kind, summary.domain.as_str(), summary.passed), (Kind::Dmarc, "sender.test", 0));
        let source = |address: &str, failed| Source { address: address.into(), passed: 0, failed };
        assert_eq!(summary.sources, [source(WRONG, 2), source(RIGHT, 1)]);
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_of_others_stay_mail_and_are_listed_when_somebody_answers_for_them() {
    let zone = Zone::default()
        .text("sender.example", "v=spf1 ip4:9.9.9.9 -all")
        .text("_dmarc.sender.example", "v=DMARC1; p=none");
    let nowhere = "127.0.0.1:9".parse().unwrap();
    let node = Node::start(Plan { dns: Some(zone.serve().await), ..Plan::relay(nowhere) }).await;
    let report = |id: &str| {
        format!(
            "From: r@sender.example\r\nContent-Type: text/xml\r\n\r\n<feedback><report_metadata><report_id>{id}</report_id></report_metadata>\
             <policy_published><domain>example.org</domain></policy_published><record><row><source_ip>192.0.2.9</source_ip>\
             <count>3</count></row></record></feedback>"
        )
    };
    let mails = [(WRONG, "forged"), (RIGHT, "genuine")];
    for (host, id) in mails {
        assert!(hand_over(&node, host, ANN.0, &report(id)).await.starts_with("250"));
    }
    assert!(hand_over(&node, RIGHT, ANN.0, "From: r@sender.example\r\n\r\nno report").await.starts_with("250"));
    assert!(hand_over(&node, RIGHT, crate::world::BEN.0, &report("elsewhere")).await.starts_with("250"));
    let first = async {
        loop {
            match node.world.received.list(None).await.unwrap() {
                none if none.is_empty() => tokio::time::sleep(Duration::from_millis(5)).await,
                listed => return listed,
            }
        }
    };
    let listed = tokio::time::timeout(Duration::from_secs(60), first).await.unwrap();
    assert_eq!((listed[0].from.as_str(), listed[0].summary.id.as_str()), ("sender.example", "genuine"));
    assert_eq!((listed[0].summary.failed, listed[0].summary.sources[0].address.as_str()), (3, "192.0.2.9"));
    until("all are mail", || node.world.inbox(0).len() == 3 && node.world.inbox(1).len() == 1).await;
    assert_eq!(node.world.received.list(None).await.unwrap().len(), 1);
    assert_eq!(node.world.received.list(Some("example.net".into())).await.unwrap(), []);
    node.stop().await;
}
