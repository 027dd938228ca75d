//! Each check of the network, the records and the machine passes on a sound host, and fails on one with its fault.
//! Nothing is contacted: the addresses exist only in `Host`.

use futures::future::BoxFuture;
use mail_api::admin::Severity::{self, Problem, Skipped, Warning};
use mail_api::admin::{DnsCheckItem, DnsRecordItem, Finding, ListenerItem};
use mail_core::dns::Resolver;
use mail_core::health::{self, Kind, Level};
use mail_operations::doctor::{self, Network, NextHop, SmtpProbe};
use protocols_auth::authentication::{Answer, Question};
use std::io;
use std::net::IpAddr;
use storage::disk::Space;

const NAME: &str = "mail.example.org";
const FOUR: &str = "11.0.0.1";
const SIX: &str = "2a00::1";

/// A machine, and what the DNS and the next hop tell it.
struct Host {
    name: &'static str,
    local: Vec<IpAddr>,
    /// `None` if the lookup fails.
    published: Option<Vec<IpAddr>>,
    reverse: Answer,
    next_hop: Vec<IpAddr>,
    /// Those of `next_hop` that greet.
    reachable: Vec<IpAddr>,
}

fn addresses(texts: &[&str]) -> Vec<IpAddr> {
    texts.iter().map(|text| text.parse().unwrap()).collect()
}

impl Resolver for Host {
    fn answer<'a>(&'a self, question: &'a Question) -> BoxFuture<'a, Answer> {
        let of_family = |name: &str, is_ipv4: bool| {
            let all = if name == self.name { self.published.clone() } else { Some(self.next_hop.clone()) };
            let found = all.map(|all| all.into_iter().filter(|address| address.is_ipv4() == is_ipv4).collect());
            found.map_or(Answer::Trouble, Answer::Addresses)
        };
        Box::pin(std::future::ready(match question {
            Question::Addresses4(name) if name.ends_with("list.example") => Answer::Trouble,
            Question::Addresses4(name) => of_family(name, true),
            Question::Addresses6(name) => of_family(name, false),
            _ => self.reverse.clone(),
        }))
    }
}

impl SmtpProbe for Host {
    fn greet(&self, address: IpAddr, _: u16) -> BoxFuture<'_, io::Result<()>> {
        let greets = self.reachable.contains(&address);
        Box::pin(async move { if greets { Ok(()) } else { Err(io::ErrorKind::ConnectionRefused.into()) } })
    }
}

impl Host {
    fn sound() -> Host {
        let (own, next_hop) = (addresses(&[FOUR, SIX]), addresses(&["11.0.0.25", "2a00::25"]));
        let (reverse, reachable) = (Answer::Names(vec![NAME.to_owned()]), next_hop.clone());
        Host { name: NAME, local: own.clone(), published: Some(own), reverse, next_hop, reachable }
    }

    async fn findings(&self) -> Vec<Finding> {
        let network = Network {
            sending_dns: self,
            dns: self,
            probe: self,
            hostname: self.name,
            local_addresses: self.local.clone(),
            source_addresses: &[],
            next_hop: Some(NextHop { host: "mx.example.net".to_owned(), port: 25, is_relay: false }),
            block_lists: Vec::new(),
        };
        let mut findings = network.check().await;
        findings.retain(|finding| finding.check != "block-list");
        findings
    }
}

#[tokio::test]
async fn each_fault_of_the_network_fails_its_check() {
    let sound = Host::sound;
    let findings = sound().findings().await;
    assert!(findings.len() == 7 && findings.iter().all(|finding| finding.severity == Severity::Ok), "{findings:?}");

    let published = |texts: &[&str]| Host { published: Some(addresses(texts)), ..sound() };
    let local = |texts: &[&str]| Host { local: addresses(texts), ..sound() };
    let reverse = |reverse| Host { reverse, ..sound() };
    for (host, severity, check, text) in [
        (Host { name: "mail", ..sound() }, Problem, "address", "has no domain"),
        (Host { published: None, ..sound() }, Problem, "resolver", "failed"),
        (published(&[]), Problem, "address", "has no address in the DNS"),
        (published(&["127.0.1.1"]), Warning, "address", "the Internet cannot reach"),
        (published(&["11.0.0.2"]), Warning, "address", "but this machine is 11.0.0.1"),
        (published(&[FOUR]), Warning, "address", "mail may leave from 2a00::1"),
        (local(&[FOUR]), Warning, "address", "no address of that family"),
        (local(&["10.0.0.1", SIX]), Warning, "address", "behind NAT"),
        (reverse(Answer::Nothing { name_exists: false }), Problem, "reverse-dns", "has no name"),
        (reverse(Answer::Names(vec!["pool.example.net".to_owned()])), Warning, "reverse-dns", "pool.example.net"),
        (reverse(Answer::Trouble), Skipped, "reverse-dns", "failed"),
        (Host { next_hop: Vec::new(), ..sound() }, Problem, "outgoing", "no usable address"),
        (Host { reachable: Vec::new(), ..sound() }, Problem, "outgoing", "over IPv4"),
        (Host { reachable: addresses(&["11.0.0.25"]), ..sound() }, Warning, "outgoing", "over IPv6"),
    ] {
        let findings = host.findings().await;
        let is_meant =
            |found: &Finding| found.severity == severity && found.check == check && found.text.contains(text);
        assert!(findings.iter().any(is_meant), "{text}: {findings:?}");
    }

    let unanswered = doctor::block_lists(&sound(), &["list.example".to_owned()], &addresses(&[FOUR])).await;
    assert_eq!(unanswered[0].severity, Skipped);
}

#[tokio::test]
async fn only_220_is_a_greeting() {
    for (greeting, is_ok) in [("220 ready\r\n", true), ("554 go away\r\n", false), ("", false)] {
        let stream = tokio::io::join(greeting.as_bytes(), tokio::io::sink());
        assert_eq!(super::read_greeting(stream).await.is_ok(), is_ok, "{greeting}");
    }
}

#[test]
fn each_record_that_mail_needs_is_a_problem_when_it_is_missing_or_wrong() {
    let judged = |kind: &str, labels: &str, result: &str| {
        let check = Some(DnsCheckItem { result: result.to_owned(), remark: String::new(), found: Vec::new() });
        let (name, kind) = (format!("{labels}example.org."), kind.to_owned());
        let record = DnsRecordItem { name, kind, value: String::new(), comment: String::new(), check };
        doctor::domain("example.org", &[record]).severity
    };
    let results = ["ok", "missing", "wrong", "unknown"];
    for (kind, labels) in [("A", "mail."), ("MX", ""), ("TXT", ""), ("TXT", "_dmarc."), ("TXT", "key._domainkey.")] {
        let severities = results.map(|result| judged(kind, labels, result));
        assert_eq!(severities, [Severity::Ok, Problem, Problem, Skipped], "{kind} {labels}");
    }
    assert_eq!(["missing", "wrong"].map(|result| judged("TXT", "_mta-sts.", result)), [Severity::Ok, Warning]);
}

#[test]
fn smtp_must_listen_on_port_25_and_beyond_loopback() {
    let is_reachable = |addresses: &[&str]| {
        let listener = |at: &&str| ListenerItem { name: "smtp".into(), address: (*at).into(), tls: "starttls".into() };
        doctor::smtp_port(&Vec::from_iter(addresses.iter().map(listener))).is_none()
    };
    assert!(is_reachable(&["[::]:25"]) && is_reachable(&["127.0.0.1:25", "11.0.0.1:25"]));
    for addresses in [&[][..], &["0.0.0.0:10025"], &["127.0.0.1:25", "[::1]:25"]] {
        assert!(!is_reachable(addresses), "{addresses:?}");
    }
}

#[test]
fn a_disk_fails_by_its_bytes_or_its_inodes() {
    let judged = |(free, files_free)| health::free_space(Space { total: 100, free, files: 100, files_free }).severity;
    assert_eq!([(50, 50), (8, 50), (4, 50), (50, 4)].map(judged), [Severity::Ok, Warning, Problem, Problem]);
}

#[test]
fn findings_of_the_cluster_fail_their_checks() {
    let shown = |kind, level, subject| {
        let finding = doctor::of_survey(&health::Finding::new(kind, level, subject, "wrong"), "here").unwrap();
        (finding.check, finding.severity)
    };
    for (kind, check) in [
        (Kind::Disk, "disk"),
        (Kind::Clock, "clock"),
        (Kind::Listener, "ports"),
        (Kind::Certificate, "certificate"),
        (Kind::NoAdministrator, "login"),
        (Kind::AccountHeld, "spam"),
        (Kind::DeadAlias, "aliases"),
        (Kind::StoppedMail, "settings"),
        (Kind::Milter, "milter"),
        (Kind::Backup, "backup"),
        (Kind::Archive, "archive"),
        (Kind::Queue, "outgoing"),
        (Kind::Blocked, "blocked"),
        (Kind::Other, "node"),
    ] {
        assert_eq!(shown(kind, Level::Critical, "elsewhere"), (check.to_owned(), Warning));
        assert_eq!(shown(kind, Level::Critical, ""), (check.to_owned(), Problem));
    }
}
