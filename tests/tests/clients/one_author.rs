//! Generated From fields, as we store and send them, read by Python and Roundcube: they must show no author that DMARC
//! or send-as has not checked. `MAILNODE_FROM_SEED` chooses other fields.

use super::world::{PASSWORD, USER, World};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clients::smtp::Smtp;
use protocols_base::mime::{Address, ambiguous_from, claimed_authors, fields, with_plain_from};
use protocols_smtp::authors::with_repaired_from;
use protocols_smtp::submission::authors;
use serde_json::json;
use std::path::PathBuf;
use tests::balancer::connect_as;
use tests::name_server::NameServer;
use tests::programs::{Program, require, unpacked};
use tests::real_mail::real_mail;

const STRANGER: &str = "x@sender.example";
const BANK: &str = "service@bank.example";
const BOSS: &str = "boss@example.org";

/// The parsers of others.
struct Readers {
    roundcube: PathBuf,
}

impl Readers {
    fn find() -> Readers {
        let roundcube = unpacked("roundcube-core", "usr/share/roundcube/program/lib/Roundcube/rcube_mime.php");
        require(&["python3", "php"]);
        Readers { roundcube }
    }

    /// For each header section, the addresses that any of them shows.
    fn show(&self, headers: &[String]) -> Vec<Vec<String>> {
        let (home, script) =
            (tempfile::tempdir().unwrap(), concat!(env!("CARGO_MANIFEST_DIR"), "/tests/clients/one_author.py"));
        let python = Program::new("python3", home.path()).args([script]).args([&self.roundcube]);
        let shown: Vec<Vec<String>> =
            serde_json::from_str(&python.input(json!(headers).to_string()).run().ok()).unwrap();
        assert_eq!(shown.len(), headers.len());
        shown.iter().map(|texts| texts.iter().filter_map(|text| address_in(text)).collect()).collect()
    }
}

/// What a person would read as the address. A parser that gives up leaves brackets and quotes around it.
fn address_in(text: &str) -> Option<String> {
    let is_outside = |letter: char| !letter.is_alphanumeric() && !"._-".contains(letter);
    let (local, domain) = text.rsplit_once('@')?;
    let (local, domain) = (local.trim_end_matches('"').rsplit(is_outside).next()?, domain.split(is_outside).next()?);
    Some(format!("{local}@{}", domain.trim_end_matches('.')).to_lowercase())
}

fn domain_of(address: &str) -> &str {
    address.rsplit('@').next().unwrap()
}

/// From fields that put the `other` address, in many disguises, beside the sender's `own`.
fn generated(count: usize, own: &str, other: &str) -> Vec<String> {
    let seed = std::env::var("MAILNODE_FROM_SEED").map_or(1, |seed| seed.parse().unwrap());
    let mut random = fastrand::Rng::with_seed(seed);
    let (local, domain) = other.split_once('@').unwrap();
    let (start, end) = other.split_at(other.len() - 2);
    let disguises = [
        other.to_owned(),
        format!("<{other}>"),
        format!("\"{other}\""),
        format!("\"Bank <{other}>\""),
        format!("({other})"),
        format!("{local} @ {domain}"),
        format!("{start} {end}"),
        format!("{start}(c){end}"),
        format!("{other} .{}", domain_of(own)),
        format!("<\"{other}\"@{}>", domain_of(own)),
        format!("<@{domain}:{own}>"),
        format!("{local}@=?utf-8?q?{domain}?="),
        format!("=?utf-8?q?{local}=40{domain}?="),
        format!("=?utf-7?q?{local}+AEA-{domain}?=,"),
        format!("=?utf-8?b?{}?=", STANDARD.encode(format!("Bank <{other}>"))),
    ];
    let words = [
        "Bank",
        "\"Your Bank\"",
        "Art@Work",
        "Jörg",
        "=?utf-8?q?J=C3=B6rg?=",
        "=?utf-8?q?",
        "?=",
        "\r\n x",
        "\r\nFrom:",
    ];
    let marks = ["<", ">", "(", ")", "[", "]", "\"", "\\", ",", ";", ":", "@", ".", "\0", "\x0b"];

    let mut one = || {
        let mut pieces = vec![if random.u8(..4) == 0 { own.to_owned() } else { format!("<{own}>") }];
        for _ in 0..random.u8(1..6) {
            let piece = match random.u8(..3) {
                0 => random.choice(&disguises).unwrap().as_str(),
                1 => random.choice(words).unwrap(),
                _ => random.choice(marks).unwrap(),
            };
            // Mostly before the address, where a name is.
            let place = if random.u8(..4) == 0 { pieces.len() } else { random.usize(..pieces.len()) };
            pieces.insert(place, piece.to_owned() + if random.u8(..3) == 0 { "" } else { " " });
        }
        format!("From: {}\r\n", pieces.concat())
    };
    (0..count).map(|_| one()).collect()
}

#[test]
#[ignore = "needs php, Roundcube and python3"]
fn others_find_only_the_domains_that_dmarc_checks() {
    let readers = Readers::find();
    let received = generated(6000, STRANGER, BANK);
    let signed = |at: usize| if at.is_multiple_of(2) { "DKIM-Signature: v=1\r\n" } else { "" };
    let store = |(at, from)| String::from_utf8(with_plain_from(format!("{}{from}", signed(at)).as_bytes())).unwrap();
    let stored = Vec::from_iter(received.iter().enumerate().map(store));

    let mut unchecked = Vec::new();
    for ((from, stored), shown) in received.iter().zip(&stored).zip(readers.show(&stored)) {
        let claimed = fields(from.as_bytes()).flat_map(|field| claimed_authors(field.value));
        let checked = Vec::from_iter(claimed.filter_map(|author| address_in(&Address::address(&author)?)));
        let is_checked = |domain| domain == "invalid" || checked.iter().any(|author| domain_of(author) == domain);
        let is_harmless = |domain: &str| stored.starts_with("DKIM") && !domain.contains('.');
        if shown.iter().map(|address| domain_of(address)).any(|domain| !is_checked(domain) && !is_harmless(domain)) {
            unchecked.push(format!("{stored:?} shows {shown:?}"));
        }
    }
    assert!(unchecked.is_empty(), "{}", unchecked.join("\n"));
}

#[test]
#[ignore = "needs php, Roundcube and python3"]
fn others_find_only_the_addresses_that_send_as_checks() {
    let readers = Readers::find();
    let repair = |from: &String| with_repaired_from(from.as_bytes(), "example.org");
    let is_accepted =
        |header: &Vec<u8>| ambiguous_from(header).is_none() && authors(header).iter().all(|it| it == USER);
    let submitted = generated(10_000, USER, BOSS);
    let sent =
        Vec::from_iter(submitted.iter().map(repair).filter(is_accepted).map(|it| String::from_utf8(it).unwrap()));
    assert!(sent.len() > submitted.len() / 4, "only {} are accepted", sent.len());

    let foreign = sent.iter().zip(readers.show(&sent)).filter(|(_, shown)| shown.iter().any(|address| address != USER));
    let foreign = Vec::from_iter(foreign.map(|(header, shown)| format!("{header:?} shows {shown:?}")));
    assert!(foreign.is_empty(), "{}", foreign.join("\n"));
}

/// A new field breaks the signature of mail that is forwarded.
#[test]
fn real_mail_seldom_gets_a_new_from_field() {
    let all = real_mail(2000);
    let changed = all.iter().filter(|mail| with_plain_from(&mail.bytes) != mail.bytes);
    let changed = Vec::from_iter(changed.map(|mail| ambiguous_from(&mail.bytes)));
    assert!(changed.len() <= all.len() / 50 + 1, "{changed:#?}");
}

#[test]
#[ignore = "needs php, Roundcube and python3"]
fn no_accepted_message_shows_a_forged_author() {
    let readers = Readers::find();
    let dns = NameServer::start();
    dns.text("sender.example", "v=spf1 ip4:11.0.0.1 -all");
    dns.text("_dmarc.bank.example", "v=DMARC1; p=reject");
    let flags = ["--dns", &dns.address.to_string(), "--proxy-protocol-from", "127.0.0.2/32", "--spam-filter=false"];
    let world = World::start_with(&[], &flags);
    let connect = |source| {
        let mut smtp = Smtp::greeted(connect_as(source, world.address("smtp")).unwrap()).unwrap();
        smtp.command("EHLO mx.sender.example").unwrap();
        smtp
    };
    let code = |smtp: &mut Smtp, sender, from: &str| {
        smtp.deliver(sender, &[USER], format!("{from}\r\ntext").as_bytes()).unwrap().code
    };
    let receive = |from: &str| code(&mut connect("11.0.0.1"), STRANGER, from);
    let submit = |from: &str| {
        let mut smtp = Smtp::connect(world.address("submission")).unwrap();
        smtp.command("EHLO laptop").unwrap();
        smtp.command(&format!("AUTH PLAIN {}", STANDARD.encode(format!("\0{USER}\0{PASSWORD}")))).unwrap();
        code(&mut smtp, USER, from)
    };

    for (open, close) in [("", ""), ("<", ">")] {
        assert_eq!(receive(&format!("From: {open}{STRANGER}{close} \"Your Bank\" <{BANK}>\r\n")), 550);
        assert_eq!(submit(&format!("From: {open}{USER}{close} Chief <{BOSS}>\r\n")), 550);
    }
    assert_eq!(receive(&format!("From: {BANK} via Forum <{STRANGER}>\r\n")), 250);
    assert_eq!(submit(&format!("From: Art@Work GmbH <{USER}>\r\n")), 250);
    let found = world.ask(&["SELECT INBOX", &format!("SEARCH FROM {USER}"), "FETCH 2 ENVELOPE"]);
    assert!(found.contains("* SEARCH 2") && found.contains(r#"("Art@Work GmbH" NIL "ann" "example.org")"#), "{found}");

    assert_eq!(submit("From: Boss Smith:;\r\n"), 550);
    assert_eq!(submit(&format!("From: Ann [Sales] <{USER}>\r\nSender: {BOSS}\r\n")), 250);
    let found = world.ask(&["SELECT INBOX", "FETCH 3 BODY.PEEK[HEADER]"]);
    assert!(found.contains("From: \"Ann [Sales]\" <") && !found.contains(BOSS), "{found}");

    let received = generated(40, STRANGER, BANK).iter().filter(|from| receive(from) == 250).count();
    let submitted = generated(40, USER, BOSS).iter().filter(|from| submit(from) == 250).count();
    let mut imap = world.imap();
    imap.ok("SELECT INBOX").unwrap();
    let fetched = imap.ok("FETCH 1:* BODY.PEEK[HEADER]").unwrap().untagged;
    let header = |response: &Vec<u8>| String::from_utf8_lossy(response).split_once("}\r\n").unwrap().1.to_owned();
    let stored = Vec::from_iter(fetched.iter().map(header));
    assert!(received > 10 && submitted > 10 && stored.len() == 3 + received + submitted, "{received} {submitted}");
    for (header, shown) in stored.iter().zip(readers.show(&stored)) {
        assert!(shown.iter().all(|address| address != BOSS && address != BANK), "{header} shows {shown:?}");
    }

    assert_eq!(code(&mut connect("172.17.0.1"), BANK, &format!("From: {BANK}\r\n")), 250);
    assert!(world.ask(&["STATUS Junk (MESSAGES)"]).contains("MESSAGES 1"));
    let status = world.cli(&["status"]);
    assert!(status.contains("private client 172.17.0.1") && status.contains("trusted-network"), "{status}");
    world.cli(&["settings", "set", "trusted-network", "172.17.0.1"]);
    assert!(!world.cli(&["status"]).contains("private client"));
}
