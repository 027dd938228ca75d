//! Invitations and replies, between users and by mail from and to other servers. No page or mail program is open.

use super::{ANN, BOB, Site, await_event, card, create, data, event, events, has_line, meeting};
use clients::dav::{Dav, Entry, If, address_book, calendar};
use clients::smtp::Smtp;
use std::cell::Cell;
use std::fs;
use tests::balancer::{PROXY, connect_as};
use tests::cluster::{PASSWORD, PATIENCE, wait_until};
use tests::name_server::NameServer;
use tests::sink::Sink;

const CAT: &str = "cat@example.org";
const JOE: &str = "joe@sender.example";
/// The mail host of all other domains, by its PROXY header.
const PUBLIC: &str = "11.0.0.1";
const TO_JUNK: &str = r#"require "fileinto"; if header :contains "subject" "unwanted" { fileinto "Junk"; }"#;

/// A site, and the other servers as it sees them.
struct World {
    site: Site,
    relay: Sink,
    _dns: NameServer,
    sent: Cell<u32>,
}

impl World {
    fn start() -> World {
        let (dns, relay) = (NameServer::start(), Sink::start().unwrap());
        relay.keep_messages();
        dns.host("mx.provider.example", PUBLIC.parse().unwrap());
        dns.reverse(PUBLIC.parse().unwrap(), "mx.provider.example");
        for domain in ["sender.example", "other.example"] {
            dns.text(domain, &format!("v=spf1 ip4:{PUBLIC} -all"));
            dns.text(&format!("_dmarc.{domain}"), "v=DMARC1; p=none");
        }
        let (dns_at, relay_at) = (dns.address.to_string(), relay.address.to_string());
        let site = Site::start(&["--dns", &dns_at, "--relay", &relay_at, "--proxy-protocol-from", PROXY]);
        World { site, relay, _dns: dns, sent: Cell::new(0) }
    }

    /// Mails an iTIP message to Ann in Gmail's form, and returns its trace. SPF passes for `domain`.
    fn mail(&self, (from, domain): (&str, &str), subject: &str, method: &str, object: &str) -> String {
        let number = self.sent.replace(self.sent.get() + 1);
        let object = object.replace("VERSION:2.0\r\n", &format!("VERSION:2.0\r\nMETHOD:{method}\r\n"));
        let message = format!(
            "From: {from}\r\nTo: {ANN}\r\nSubject: {subject}\r\nDate: Mon, 7 Dec 2026 10:00:00 +0000\r\n\
             Message-ID: <{number}@{domain}>\r\nMIME-Version: 1.0\r\n\
             Content-Type: multipart/mixed; boundary=outer\r\n\r\n--outer\r\n\
             Content-Type: multipart/alternative; boundary=inner\r\n\r\n--inner\r\n\
             Content-Type: text/plain; charset=\"UTF-8\"\r\n\r\nAbout our lunch.\r\n--inner\r\n\
             Content-Type: text/calendar; charset=\"UTF-8\"; method={method}\r\n\r\n{object}\r\n--inner--\r\n\
             --outer\r\nContent-Type: application/ics; name=\"invite.ics\"\r\n\
             Content-Disposition: attachment; filename=\"invite.ics\"\r\n\r\n{object}\r\n--outer--\r\n"
        );
        // Each has its own sender, by which its trace is found.
        let sender = format!("bounces-{number}@{domain}");
        let mut smtp = Smtp::greeted(connect_as(PUBLIC, self.site.node.address("smtp")).unwrap()).unwrap();
        smtp.command("EHLO mx.provider.example").unwrap().expect(250).unwrap();
        smtp.deliver(&sender, &[ANN], message.as_bytes()).unwrap().expect(250).unwrap();
        let mut trace = String::new();
        wait_until(&format!("the trace of {subject:?} names the calendar"), PATIENCE, || {
            trace = String::from_utf8_lossy(&self.site.node.cli(&["trace", &sender]).stdout).into_owned();
            has_line(&trace, &["calendar", "changed for", ANN])
        });
        trace
    }

    /// Waits until the relay has this message for Joe, and returns it without folds.
    fn relayed(&self, method: &str) -> String {
        let find = || self.relay.messages().into_iter().find(|it| it.contains(&format!("METHOD:{method}")));
        wait_until(&format!("the relay has a {method}"), PATIENCE, || find().is_some());
        assert!(self.relay.counts().recipients.iter().all(|command| command.contains(JOE)));
        find().unwrap().replace("\r\n ", "")
    }
}

/// Stores a user's answer in their copy.
fn answer(dav: &mut Dav, user: &str, copy: &Entry, status: &str) {
    let own = |line: &str| line.starts_with("ATTENDEE") && line.contains(user);
    let change = |line: &str| if own(line) { line.replace("NEEDS-ACTION", status) } else { line.to_owned() };
    let text = String::from_iter(data(copy).split_inclusive('\n').map(change));
    dav.put(&copy.href, If::Match(copy.text("getetag").unwrap()), text).unwrap().expect(204).unwrap();
}

#[track_caller]
fn assert_says(trace: &str, words: &[&str]) {
    assert!(has_line(trace, words), "no {words:?} in {trace}");
}

#[test]
fn replies_of_a_user_and_from_outside_reach_the_organiser_and_the_other_attendees() {
    let world = World::start();
    world.site.node.add_account(CAT, PASSWORD);
    let [mut ann, mut bob, mut cat] = [ANN, BOB, CAT].map(|user| world.site.dav(user));
    let path = calendar(ANN) + "lunch.ics";
    assert_eq!(create(&mut ann, &path, &meeting("lunch", ANN, &[BOB, CAT, JOE])), 201);
    let invitation = world.relayed("REQUEST");
    assert!(["DKIM-Signature:", "multipart/alternative", "UID:lunch"].iter().all(|it| invitation.contains(it)));
    await_event(&mut cat, CAT, &["UID:lunch"]);
    let copy = await_event(&mut bob, BOB, &["UID:lunch"]);
    answer(&mut bob, BOB, &copy, "ACCEPTED");
    await_event(&mut ann, ANN, &[BOB, "PARTSTAT=ACCEPTED"]);
    await_event(&mut cat, CAT, &[BOB, "PARTSTAT=ACCEPTED"]);

    let reply = |status: &str| {
        let attendee = format!("ATTENDEE;CUTYPE=INDIVIDUAL;PARTSTAT={status};CN=Joe;X-NUM-GUESTS=0:mailto:{JOE}");
        event("lunch", &format!("ORGANIZER;CN=Ann:mailto:{ANN}\r\n{attendee}\r\nSEQUENCE:0\r\n"))
    };
    let before = ann.get(&path).unwrap().text();
    for forger in
        [(JOE, "other.example"), ("eve@other.example", "other.example"), ("eve@sender.example", "sender.example")]
    {
        assert_says(&world.mail(forger, "Declined: Lunch", "REPLY", &reply("DECLINED")), &["not changed", "because"]);
    }
    assert_eq!(ann.get(&path).unwrap().text(), before);
    let trace = world.mail((JOE, "sender.example"), "Tentative: Lunch", "REPLY", &reply("TENTATIVE"));
    assert_says(&trace, &["calendar changed", "updated"]);
    for (dav, user) in [(&mut ann, ANN), (&mut bob, BOB), (&mut cat, CAT)] {
        await_event(dav, user, &[JOE, "PARTSTAT=TENTATIVE"]);
    }

    ann.delete(&path, If::Always).unwrap().expect(204).unwrap();
    world.relayed("CANCEL");
    await_event(&mut bob, BOB, &["STATUS:CANCELLED"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn only_a_known_and_authenticated_organiser_enters_the_calendar_and_the_trace_says_why() {
    let world = World::start();
    let (site, mut ann) = (&world.site, world.site.dav(ANN));
    let script = site.folder.path().join("script.sieve");
    fs::write(&script, TO_JUNK).unwrap();
    site.run(&["sieve", "global", "set", "before", script.to_str().unwrap()]);
    let (joe, invitation) = ((JOE, "sender.example"), meeting("lunch", JOE, &[ANN]));

    assert_says(&world.mail(joe, "Invitation: Lunch", "REQUEST", &invitation), &["not changed", "stranger"]);
    let contact = card("joe", "Joe", &format!("EMAIL:{JOE}\r\n"));
    assert_eq!(create(&mut ann, &(address_book(ANN) + "joe.vcf"), &contact), 201);
    let forged = world.mail((JOE, "other.example"), "Invitation: Lunch", "REQUEST", &invitation);
    assert_says(&forged, &["not changed", "not authenticated"]);
    assert_says(&world.mail(joe, "An unwanted invitation", "REQUEST", &invitation), &["not changed", "Junk"]);
    assert!(events(&mut ann, &calendar(ANN)).is_empty());

    assert_says(&world.mail(joe, "Invitation: Lunch", "REQUEST", &invitation), &["calendar changed", "added"]);
    let copy = await_event(&mut ann, ANN, &["UID:lunch"]);
    answer(&mut ann, ANN, &copy, "ACCEPTED");
    assert!(has_line(&world.relayed("REPLY"), &[ANN, "PARTSTAT=ACCEPTED"]));
    assert_eq!(world.relay.counts().begun, 1, "nothing else was answered");
}
