//! Rules, DNS lists of domains, an account's history, and allow and block lists.

use super::{ANN, BOB, Filed, PRIVATE, PUBLIC, SENDER, Site, message};
use std::sync::atomic::{AtomicU32, Ordering};
use tests::cluster::{PASSWORD, PATIENCE, wait_until};

/// Makes a message worth 3 points.
const PROGRAM: &str = "Content-Type: application/octet-stream; name=a.exe\r\n";

/// Sends a message with further header fields and waits for it.
fn receive(site: &Site, (source, from): (&str, &str), to: &str, fields: &str, text: &str) -> Filed {
    static COUNT: AtomicU32 = AtomicU32::new(0);
    let subject = format!("case{:05}", COUNT.fetch_add(1, Ordering::Relaxed));
    let envelope = from.rsplit('<').next().unwrap().trim_end_matches('>');
    site.send(source, envelope, &[to], &format!("{fields}{}", message(from, &subject, text)));
    site.filed(to, &subject)
}

#[test]
#[ignore = "long: .ci/full processes"]
fn imitations_follow_the_directory() {
    let site = Site::start(&[]);
    let field = |from: &str, to: &str| receive(&site, (PRIVATE, from), to, "", "Hello").field();
    let (stranger, eve) = ("\"Miller, Bob\" <x@sender.example>", "eve@mill.example");
    assert_eq!(field(stranger, ANN), "no, 0 of 5;");
    site.run(&["account", "name", BOB, "Bob Miller"]);
    site.run(&["domain", "add", "mill.example"]);
    site.node.add_account(eve, PASSWORD);
    assert_eq!(field(stranger, ANN), "no, 2.5 of 5; impersonation=2.5");
    assert_eq!(field(stranger, eve), "no, 0 of 5;");
    assert_eq!(field("Bob Miller <tickets@help.example.org>", ANN), "no, 0 of 5;");
    assert_eq!(field("Bob Miller <bob@exmaple.org>", ANN), "yes, 5.5 of 5; impersonation=2.5 lookalike-domain=3");
    assert_eq!(field("eve@rni11.example", ANN), "no, 3 of 5; lookalike-domain=3");
    site.run(&["account", "name", BOB, "Bob Baker"]);
    assert_eq!(field(stranger, ANN), "no, 0 of 5;");
}

#[test]
fn phishing_goes_to_junk_and_notifications_do_not() {
    let site = Site::start(&[]);
    site.run(&["account", "name", BOB, "Bob Miller"]);
    site.dns.text("_dmarc.bank.example", "v=DMARC1; p=none");
    let list = "List-Id: <dev.sender.example>\r\n";
    for (from, fields, shown, expected) in [
        ("Bob Miller <x@sender.example>", "", "example.org", "yes, 5 of"),
        ("\"example.org IT Support\" <noreply@sender.example>", list, "example.org", "yes, 5 of"),
        ("forged@bank.example", "", "bank.example", "yes, 5 of"),
        ("forged@bank.example", "", "example.org", "yes, 5 of"),
        ("news@sender.example", "", "sender.example", "no, 0 of"),
        ("Bob Miller <x@sender.example>", list, "example.org", "no, 3 of"),
        ("Bob Miller <no-reply@sender.example>", "", "example.org", "no, 3 of"),
        ("\"Bob Miller (via Docs)\" <x@sender.example>", "", "example.org", "no, 3 of"),
    ] {
        let link = format!("<a href=\"https://other.example/\">https://{shown}/</a>");
        let field = receive(&site, (PUBLIC, from), ANN, &format!("{fields}Content-Type: text/html\r\n"), &link).field();
        assert!(field.starts_with(expected), "{from}: {field}");
    }
}

#[test]
fn only_working_domain_lists_count_and_their_keys_stay_secret() {
    const KEY: &str = "abcdefghijklmnopqrstuvwxyz";
    let zones = ["good", "untested", "wild", "refusing"].map(|name| format!("{KEY}.{name}.example"));
    let [good, untested, wild, refusing] = &zones;
    let site = Site::start(&zones.iter().flat_map(|zone| ["--uribl", zone.as_str()]).collect::<Vec<_>>());
    for (zone, names, code) in [
        (good, "test bad.example example.org", "127.0.1.2"),
        (good, "parked.example", "192.0.2.1"),
        (untested, "bad.example", "127.0.0.2"),
        (wild, "test invalid bad.example", "127.0.0.2"),
        (refusing, "test", "127.0.0.2"),
        (refusing, "bad.example", "127.255.255.254"),
    ] {
        names.split(' ').for_each(|name| site.dns.host(&format!("{name}.{zone}"), code.parse().unwrap()));
    }
    let field = |text: &str| receive(&site, (PUBLIC, SENDER), ANN, "", text).field();
    assert_eq!(field("https://fine.example/ https://a.b.BAD.example/x"), "no, 3.5 of 5; uribl:good.example=3.5");
    assert_eq!(field("https://fine.example/ https://parked.example/ https://www.example.org/"), "no, 0 of 5;");
    wait_until("three lists are reported", PATIENCE, || site.node.log().matches("DNS list ignored").count() == 3);
    assert!(!site.node.log().contains(KEY));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn history_counts_for_authenticated_senders_and_one_account() {
    let site = Site::start(&["--junk-score", "3"]);
    // This domain has no DMARC record.
    site.dns.text("plain.example", &format!("v=spf1 ip4:{PUBLIC} -all"));
    let (friend, contact) = ("amy@plain.example", "cy@sender.example");
    let program = |source: &str, from: &str, to: &str| receive(&site, (source, from), to, PROGRAM, "MZ");
    assert_eq!(program(PUBLIC, friend, ANN).folder, "Junk");
    site.submit(ANN, &["Amy@Plain.example"], &message(ANN, "Hello", "Hello"));
    let cards = site.file("cy.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Cy\r\nEMAIL:Cy@Sender.example\r\nEND:VCARD\r\n");
    site.run(&["import", "contacts", ANN, &cards]);
    wait_until("the correspondent is recorded", PATIENCE, || program(PUBLIC, friend, ANN).has("correspondent"));
    assert_eq!(program(PUBLIC, contact, ANN).field(), "no, -97 of 3; executable=3 contact=-100");
    for from in [friend, contact] {
        assert_eq!([program(PRIVATE, from, ANN).folder, program(PUBLIC, from, BOB).folder], ["Junk"; 2], "{from}");
    }
    let mut imap = site.imap(ANN);
    imap.ok("SELECT INBOX").unwrap();
    imap.ok("MOVE 1:* Junk").unwrap();
    wait_until("the sender is marked", PATIENCE, || program(PUBLIC, contact, ANN).has("marked-spam"));
    assert_eq!(program(PUBLIC, contact, ANN).field(), "yes, 7 of 3; executable=3 marked-spam=4");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn only_a_reply_to_sent_mail_is_rescued() {
    let site = Site::start(&["--junk-score", "3"]);
    for (topic, folder, source, is_rescued) in
        [("lunch", "Sent", PUBLIC, true), ("dinner", "Sent", PRIVATE, false), ("offer", "Trash", PUBLIC, false)]
    {
        let first = format!("From: {ANN}\r\nMessage-ID: <{topic}@example.org>\r\nSubject: {topic}\r\n\r\nWell?\r\n");
        site.imap(ANN).append(folder, "", first.as_bytes()).unwrap();
        let reply = message(SENDER, &format!("Re: {topic}"), "MZ");
        site.send(source, SENDER, &[ANN], &format!("{PROGRAM}In-Reply-To: <{topic}@example.org>\r\n{reply}"));
        let filed = site.filed(ANN, topic);
        assert_eq!((filed.has("reply"), filed.folder == "INBOX"), (is_rescued, is_rescued), "{filed:?}");
    }
}

#[test]
fn the_nearest_and_most_specific_list_entry_decides() {
    let site = Site::start(&[]);
    let folder = |source: &str, from: &str, to: &str| receive(&site, (source, from), to, "", "Hello").folder;
    site.run(&["spam", "allow", "form@web.example"]);
    assert!(receive(&site, (PRIVATE, "form@web.example"), ANN, "", "Hello").has("allow-skipped"));

    site.run(&["spam", "block", "@Sender.example"]);
    site.run(&["spam", "block", "bücher.example"]);
    assert_eq!(folder(PRIVATE, "a@news.xn--bcher-kva.example", ANN), "Junk");
    assert_eq!(folder(PRIVATE, "a@other-sender.example", ANN), "INBOX");
    site.run(&["spam", "allow", SENDER]);
    assert_eq!([folder(PUBLIC, SENDER, ANN), folder(PRIVATE, SENDER, ANN)], ["INBOX", "Junk"]);
    site.run(&["spam", "block", SENDER, "--domain", "example.org"]);
    site.run(&["spam", "allow", "sender.example", "--account", ANN]);
    assert_eq!([folder(PUBLIC, SENDER, ANN), folder(PUBLIC, SENDER, BOB)], ["INBOX", "Junk"]);
    site.run(&["spam", "unlist", "sender.example", "--account", ANN]);
    assert_eq!(folder(PUBLIC, SENDER, ANN), "Junk");
}
