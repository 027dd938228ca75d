//! Mail through relay services. Each stand-in refuses what its provider documents or its users report; its rules are
//! written here, and not read from the node's table.

use crate::dns::Zone;
use crate::sessions::{Node, hand_over};
use crate::sieve::{deliver, filter};
use crate::signatures::signatures;
use crate::sink::{Script, Sink, Step, Taken};
use crate::world::{ANN, BEN, Plan, until};
use cluster::{Clock, SystemClock};
use mail_core::dkim::{DomainKey, store};
use mail_core::hold_reason::RelayFault;
use mail_core::retry::Retry;
use model::directory::sending::{self, SendingLimit};
use model::directory::{DirectoryCommand, registry};
use model::queue::row::Progress;
use node_server::dkim::SystemKeyGenerator;
use protocols_base::mime::fields;
use protocols_smtp::submission::authors;
use std::net::Ipv4Addr;
use std::sync::Arc;

const LETTER: &str = "From: Ann <ann@example.org>\r\nDate: Thu, 1 Jan 2026 00:00:00 +0000\r\n\
    Message-ID: <1@example.org>\r\nSubject: s\r\n\r\ntext\r\n";

/// Whom a stand-in accepts in the envelope, or in From.
#[derive(Clone, Copy, PartialEq)]
enum Takes {
    Anybody,
    TheDomain,
    TheLogin,
}

#[derive(Clone, Copy)]
struct StandIn {
    host: &'static str,
    senders: Takes,
    authors: Takes,
    recipients_max: usize,
    signatures_max: usize,
    replaces: &'static [&'static str],
}

const OPEN: StandIn = StandIn {
    host: "",
    senders: Takes::TheDomain,
    authors: Takes::Anybody,
    recipients_max: 1000,
    signatures_max: 9,
    replaces: &[],
};
const VERIFYING: StandIn = StandIn { authors: Takes::TheDomain, ..OPEN };
const MAILBOX: StandIn = StandIn { senders: Takes::TheLogin, authors: Takes::TheLogin, recipients_max: 100, ..OPEN };
const SES: StandIn = StandIn {
    host: "email-smtp.eu-west-1.amazonaws.com",
    recipients_max: 50,
    signatures_max: 1,
    replaces: &["Date", "Message-ID"],
    ..VERIFYING
};
const GMAIL: StandIn = StandIn { host: "smtp.gmail.com", ..MAILBOX };
const WORKSPACE: StandIn = StandIn { host: "smtp-relay.gmail.com", recipients_max: 100, ..OPEN };
const MICROSOFT: StandIn = StandIn { host: "smtp.office365.com", ..MAILBOX };
const MAILGUN: StandIn = StandIn { host: "smtp.eu.mailgun.org", ..OPEN };
const POSTMARK: StandIn = StandIn { host: "smtp.postmarkapp.com", recipients_max: 50, ..VERIFYING };

const ALL: [StandIn; 10] = [
    SES,
    MAILGUN,
    POSTMARK,
    StandIn { host: "smtp-relay.brevo.com", recipients_max: 99, replaces: &["Message-ID"], ..VERIFYING },
    StandIn { host: "mail-eu.smtp2go.com", ..VERIFYING },
    GMAIL,
    WORKSPACE,
    MICROSOFT,
    StandIn { host: "example-org.mail.protection.outlook.com", recipients_max: 500, ..OPEN },
    // Not in the table: it has only its login to go by.
    StandIn { host: "smtp.hoster.test", signatures_max: 1, ..OPEN },
];

impl Takes {
    fn allows(self, address: &str) -> bool {
        match self {
            Takes::Anybody => true,
            Takes::TheDomain => address.ends_with("@example.org"),
            Takes::TheLogin => address == ANN.0,
        }
    }
}

impl StandIn {
    fn refusal(self, step: Step<'_>) -> Option<&'static str> {
        let taken = match step {
            Step::Mail(line) => return (!self.senders.allows(path(line))).then_some("501 Invalid MAIL FROM address"),
            Step::End(taken) => taken,
        };
        let header = taken.data.as_bytes();
        let values = |name| Vec::from_iter(fields(header).filter(|field| field.is(name)).map(|field| field.value));
        let foreign_sender = values("Sender").iter().any(|value| !value.ends_with(b"@example.org"));

        if taken.recipients.len() > self.recipients_max {
            Some("554 Transaction failed: Recipient count exceeded")
        } else if values("DKIM-Signature").len() > self.signatures_max {
            Some("554 Transaction failed: Duplicate header 'DKIM-Signature'")
        } else if !authors(header).iter().all(|author| self.authors.allows(author))
            || (foreign_sender && self.authors != Takes::Anybody)
        {
            Some("554 Message rejected: Email address is not verified")
        } else {
            None
        }
    }

    /// The message as its recipient gets it.
    fn passed_on(self, data: &str) -> String {
        self.replaces
            .iter()
            .fold(data.to_owned(), |data, name| data.replace(&format!("\n{name}: "), &format!("\n{name}: x")))
    }

    async fn start(self, script: Script) -> Site {
        let sink = Sink::start(Script {
            offers: vec!["AUTH LOGIN PLAIN"],
            rules: Some(Arc::new(move |step| self.refusal(step))),
            ..script
        })
        .await;
        let zone = Zone::default().host(self.host, Ipv4Addr::LOCALHOST);
        let plan = Plan {
            dns: Some(zone.serve().await),
            relay_name: Some(self.host),
            login: Some((ANN.0, "secret")),
            retry: Retry::default(),
            ..Plan::relay(sink.address)
        };
        let node = Node::start(plan).await;

        let keys = mail_core::dkim::generate(&SystemKeyGenerator, &[], SystemClock.now(), 0).unwrap();
        node.world.change_directory(store("example.org", &keys).unwrap()).await;
        let unpaced = SendingLimit { connections: None, per_minute: Some(0) }.to_string();
        let relay = format!("{}:{}", self.host, sink.address.port());
        for (name, value) in [(registry::FAKE_SALT_KEY, "07".repeat(32)), (sending::setting(Some(&relay)), unpaced)] {
            node.world.change_directory(DirectoryCommand::SetSetting { name, value: Some(value.into()) }).await;
        }
        Site { node, sink, keys }
    }
}

struct Site {
    node: Node,
    sink: Sink,
    keys: Vec<DomainKey>,
}

impl Site {
    async fn sent(&self) -> Vec<Taken> {
        self.node.world.drained().await;
        std::mem::take(&mut *self.sink.taken.lock())
    }

    async fn alias(&self, name: &str, targets: &[&str]) {
        let (address, targets) = (format!("{name}@example.org"), targets.iter().map(|to| (*to).to_owned()).collect());
        self.node.world.change_directory(DirectoryCommand::SetAlias { address, targets }).await;
    }
}

fn path(line: &str) -> &str {
    line.split(['<', '>']).nth(1).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn each_provider_takes_letters_replies_and_forwarded_mail() {
    for stand_in in ALL {
        let (host, site) = (stand_in.host, stand_in.start(Script::default()).await);

        let many = Vec::from_iter((0..120).map(|number| format!("r{number}@example.net")));
        site.node.world.send_as(ANN.0, &Vec::from_iter(many.iter().map(String::as_str)), LETTER.as_bytes()).await;
        let sent = site.sent().await;
        assert_eq!(sent.iter().map(|taken| taken.recipients.len()).sum::<usize>(), 120, "{host}");
        assert!(sent[0].data.ends_with(LETTER) && path(&sent[0].sender) == ANN.0, "{host}");
        assert_eq!(signatures(&stand_in.passed_on(&sent[0].data), &site.keys), 1, "{host}");
        assert_eq!(sent[0].data.contains("X-PM-KeepID: true\r\n"), host == POSTMARK.host);

        filter(&site.node, r#"require "vacation"; vacation "away";"#).await;
        deliver(&site.node, "bob@sender.example", "s", "250").await;
        let sent = site.sent().await;
        assert_eq!(sent.len(), 1, "{host}");
        assert_eq!(authors(sent[0].data.as_bytes()), [ANN.0], "{host}");

        site.alias("info", &["far@example.net"]).await;
        let foreign =
            "DKIM-Signature: v=1\r\nSender: pa@sender.example\r\nFrom: Alice <alice@sender.example>\r\n\r\nhi";
        assert!(hand_over(&site.node, "9.9.9.9", "info@example.org", foreign).await.starts_with("250"));
        let sent = site.sent().await;
        assert!(sent.len() == 1 && sent[0].data.ends_with("\r\n\r\nhi\r\n"), "{host}: {sent:?}");
        if stand_in.authors == Takes::Anybody {
            assert!(sent[0].data.contains(foreign), "{host}");
        } else {
            assert!(sent[0].data.contains("\r\nReply-To: Alice <alice@sender.example>\r\n"), "{host}");
            assert_eq!(signatures(&stand_in.passed_on(&sent[0].data), &site.keys), 1, "{host}");
        }

        // Only the question that got the vacation reply: nothing has bounced.
        assert_eq!(site.node.world.inbox(0).len(), 1, "{host}");
        site.node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bounce_reaches_the_sender_of_forwarded_mail_through_each_provider() {
    for stand_in in ALL {
        let site = stand_in.start(Script { recipient: ["550 5.1.1 no such user"].into(), ..Script::default() }).await;
        site.alias("info", &["gone@example.net"]).await;
        hand_over(&site.node, "9.9.9.9", "info@example.org", "From: alice@sender.example\r\n\r\nhi").await;

        let sent = site.sent().await;
        assert!(sent.len() == 1 && sent[0].data.contains("Status: 5.1.1"), "{}: {sent:?}", stand_in.host);
        assert_eq!(path(&sent[0].recipients[0]), "alice@sender.example");
        assert_eq!(signatures(&stand_in.passed_on(&sent[0].data), &site.keys), 1, "{}", stand_in.host);
        site.node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_large_forwarded_message_arrives_whole_in_seven_bits() {
    let site = SES.start(Script::default()).await;
    site.alias("info", &["far@example.net"]).await;
    let lines = "ein schöner Tag\r\n".repeat(20_000);
    let text = format!(
        "From: alice@sender.example\r\nMIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\n\r\n{lines}end"
    );
    hand_over(&site.node, "9.9.9.9", "info@example.org", &text).await;

    let data = site.sent().await.remove(0).data;
    assert!(data.is_ascii() && data.contains("From: \"alice@sender.example via example.org\""), "{}", &data[..2000]);
    assert_eq!((data.matches("ein sch=C3=B6ner Tag\r\n").count(), signatures(&data, &site.keys)), (20_000, 1));
    site.node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn forwarded_mail_is_in_the_name_of_the_domain_that_forwards_it() {
    let site = StandIn { senders: Takes::Anybody, authors: Takes::Anybody, ..SES }.start(Script::default()).await;
    site.node.world.change_directory(DirectoryCommand::AddDomain { name: "shop.example".into() }).await;
    let (address, targets) = ("info@shop.example".to_owned(), vec!["far@example.net".to_owned()]);
    site.node.world.change_directory(DirectoryCommand::SetAlias { address, targets }).await;

    let mut client = site.node.connect("smtp").await;
    client.expect("EHLO mx.sender.example", "250-").await;
    client.expect("MAIL FROM:<>", "250").await;
    client.expect("RCPT TO:<info@shop.example>", "250").await;
    client.expect("DATA", "354").await;
    client.expect("From: boss@example.org\r\n\r\nhi\r\n.", "250").await;

    let sent = site.sent().await.remove(0);
    assert_eq!(path(&sent.sender), "double-bounce@shop.example");
    assert_eq!(authors(sent.data.as_bytes()), ["noreply@shop.example"]);
    site.node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn mail_waits_while_a_quota_is_used_up_and_the_relay_is_named() {
    let microsoft = [
        "554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException",
        "554 5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException",
    ];
    let workspace = ["550-5.7.1 Daily SMTP relay sending limit exceeded for\r\n550 5.7.1 this customer."];
    for (stand_in, used_up, other) in [
        (GMAIL, &["550 5.4.5 Daily user sending limit exceeded"][..], "550 5.7.1 Unsolicited mail"),
        (WORKSPACE, &workspace[..], "550 5.7.1 Invalid credentials for relay"),
        (MICROSOFT, &microsoft[..], "554 5.2.0 STOREDRV.Submission.Exception:SendAsDeniedException"),
    ] {
        let content = used_up.iter().copied().chain([other]).collect();
        let site = stand_in.start(Script { content, ..Script::default() }).await;
        for (number, reply) in used_up.iter().enumerate() {
            let recipient = format!("x{number}@example.net");
            site.node.world.send_as(ANN.0, &[&recipient], LETTER.as_bytes()).await;

            let waiting = || site.node.world.recipients().remove(&recipient);
            until("it was tried", || waiting().is_none_or(|(_, text)| !text.is_empty())).await;
            let (progress, text) = waiting().unwrap_or_else(|| panic!("bounced after {reply}"));
            assert_eq!(progress, Progress::Pending);
            assert!(RelayFault::text_in(&text).is_some_and(|fault| fault.contains(stand_in.host)), "{text}");
        }

        site.node.world.send_as(ANN.0, &["other@example.net"], LETTER.as_bytes()).await;
        until("another refusal bounces", || site.node.world.inbox(0).len() == 1).await;
        site.node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_customer_instructs_a_service_and_ses_gets_no_field_twice() {
    for (stand_in, instruction, copies) in
        [(SES, "x-ses-configuration-set: a\r\n", 1), (MAILGUN, "X-Mailgun-Tag: a\r\n", 2)]
    {
        let site = stand_in.start(Script::default()).await;
        site.alias("info", &["far@example.net"]).await;
        let repeated = "Delivered-To: b@list.example\r\nList-Id: <a>\r\nDelivered-To: a@list.example\r\nlist-id: <b>";
        let foreign = format!("{instruction}{repeated}\r\nFrom: alice@sender.example\r\n\r\nList-Id: text");
        assert!(hand_over(&site.node, "9.9.9.9", "info@example.org", &foreign).await.starts_with("250"));

        let data = site.sent().await.remove(0).data;
        let count = |name| fields(data.as_bytes()).filter(|field| field.is(name)).count();
        assert_eq!([count("Delivered-To"), count("List-Id")], [copies; 2], "{data}");
        assert!(!data.contains(instruction) && data.ends_with("\r\n\r\nList-Id: text\r\n"), "{data}");

        site.node.world.send_as(ANN.0, &["x@example.net"], format!("{instruction}{LETTER}").as_bytes()).await;
        assert!(site.sent().await[0].data.contains(instruction));
        site.node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_catch_all_takes_the_bounce_of_a_bounce() {
    let site = SES.start(Script::default()).await;
    let (domain, target) = ("example.org".to_owned(), Some(BEN.0.to_owned()));
    site.node.world.change_directory(DirectoryCommand::SetCatchAll { domain, target }).await;

    let mut client = site.node.connect("smtp").await;
    client.expect("EHLO mx.sender.example", "250-").await;
    client.expect("MAIL FROM:<>", "250").await;
    client.expect("RCPT TO:<double-bounce@example.org>", "550 5.1.1").await;
    client.expect("RCPT TO:<other@example.org>", "250").await;
    site.node.stop().await;
}
