//! One verdict for each account, on every path of a message, and what follows from it.

use super::{ANN, BOB, GTUBE, PRIVATE, PUBLIC, SENDER, Site, message};
use clients::smtp::Smtp;
use tests::cluster::{PASSWORD, PATIENCE, wait_until};
use tests::name_server::NameServer;
use tests::rspamd::{Rspamd, SPAM};

const CLEAN: &str = "no, 0 of 5;";
const BY_GTUBE: &str = "yes, 100 of 5; gtube=100";
const BLOCKED: &str = "yes, 100 of 5; blocked=100";

impl Site {
    fn write_to(&self, to: &[&str], subject: &str, text: &str) {
        self.send(PUBLIC, SENDER, to, &message(SENDER, subject, text));
    }

    /// Checks folder and field, and returns the message.
    #[track_caller]
    fn assert_filed(&self, account: &str, subject: &str, folder: &str, field: &str) -> String {
        let filed = self.filed_among(account, subject, &["INBOX", folder]);
        assert_eq!((filed.folder.as_str(), filed.field().as_str()), (folder, field), "{account}, {subject}");
        filed.text
    }

    /// The addresses that the relay got, once only `held` messages are left in the queue.
    pub(super) fn relayed_except(&self, held: usize) -> Vec<String> {
        wait_until("the queue is drained", PATIENCE, || {
            self.json(&["queue", "list"]).as_array().unwrap().len() == held
        });
        let commands = self.relay.counts().recipients;
        let mut all: Vec<String> =
            commands.iter().map(|line| line.split(['<', '>']).nth(1).unwrap().to_owned()).collect();
        all.sort();
        all
    }

    fn await_trace(&self, words: &str) {
        wait_until(words, PATIENCE, || {
            String::from_utf8_lossy(&self.node.cli(&["trace", SENDER]).stdout).contains(words)
        });
    }
}

fn long(start: &str) -> String {
    format!("{start}\r\n{}", "one more line of text\r\n".repeat(60_000))
}

#[test]
fn mail_from_outside_is_judged_and_that_of_users_is_not() {
    let site = Site::start(&[]);
    let longest = format!("{}@{}example", "a".repeat(250), format!("{}.", "b".repeat(60)).repeat(4));
    for (size, text) in [("small", GTUBE.to_owned()), ("large", long(GTUBE))] {
        for source in [PUBLIC, PRIVATE] {
            let subject = format!("{size} from {source}");
            let sent = format!("X-Junk-Score: {CLEAN}\r\n{}", message(SENDER, &subject, &text));
            site.send(source, SENDER, &[ANN], &sent);
            let stored = site.assert_filed(ANN, &subject, "Junk", BY_GTUBE);
            assert!(stored.contains(&sent) && stored.contains("Authentication-Results") == (source == PUBLIC));
        }
        // The fields on top exceed the bytes that are reserved for them.
        let (sent, to) = (message(SENDER, size, &text), format!("bob+{}@example.org", "c".repeat(60)));
        site.send(PUBLIC, &longest, &[&to], &sent);
        let filed = site.filed(BOB, size);
        assert!(filed.folder == "Junk" && filed.has("gtube") && filed.text.contains(&sent));
        assert!(filed.text.find("\r\nReceived: ") > Some(1100) && !filed.text.contains("        "));
    }
    site.await_trace("for ann@example.org: spam, 100 of 5 points. The message contains GTUBE");
    site.write_to(&[ANN], "good", "At noon?");
    site.assert_filed(ANN, "good", "INBOX", CLEAN);

    let mut lmtp = Smtp::connect(site.node.address("lmtp")).unwrap();
    lmtp.command("LHLO agent.example").unwrap().expect(250).unwrap();
    lmtp.deliver(SENDER, &[ANN], message(SENDER, "agent", GTUBE).as_bytes()).unwrap().expect(250).unwrap();
    site.assert_filed(ANN, "agent", "Junk", BY_GTUBE);

    site.submit(BOB, &[ANN], &format!("X-Junk-Score: {BY_GTUBE}\r\n{}", message(BOB, "colleague", GTUBE)));
    assert_eq!(site.filed(ANN, "colleague").folder, "INBOX");
    site.run(&["settings", "set", "spam-filter", "false"]);
    site.write_to(&[ANN], "off", GTUBE);
    site.assert_filed(ANN, "off", "INBOX", "");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn each_account_gets_its_own_verdict_and_its_own_junk_folder() {
    let (site, cy) = (Site::start(&[]), "cy@example.org");
    site.node.add_account(cy, PASSWORD);
    site.run(&["alias", "add", "team@example.org", ANN, BOB, cy]);
    site.run(&["spam", "block", SENDER, "--account", ANN]);
    site.run(&["spam", "allow", SENDER, "--account", BOB]);
    site.imap(ANN).ok("RENAME Junk Werbung").unwrap();
    for (size, text) in [("small", "At noon?".to_owned()), ("large", long(""))] {
        for to in [&["team@example.org"][..], &[ANN, BOB, cy]] {
            let subject = format!("{size} to {}", to.len());
            site.write_to(to, &subject, &text);
            let expected =
                [(ANN, "Werbung", BLOCKED), (BOB, "INBOX", "no, -100 of 5; allowed=-100"), (cy, "INBOX", CLEAN)];
            for ((account, folder, field), to) in expected.into_iter().zip(to.iter().cycle()) {
                let stored = site.assert_filed(account, &subject, folder, field);
                assert!(stored.contains(&format!("Delivered-To: {to}")) && stored.contains(&text));
                assert_eq!(stored.matches("X-Junk-Score").count(), 1);
            }
        }
    }
    site.write_to(&["ann+Archive@example.org", ANN], "direct", "");
    site.assert_filed(ANN, "direct", "Werbung", BLOCKED);
    site.write_to(&[BOB], "allowed", GTUBE);
    site.assert_filed(BOB, "allowed", "Junk", BY_GTUBE);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn content_is_neither_refused_nor_held_and_released_mail_is_no_spam() {
    let site = Site::start(&["--junk-score", "2", "--quarantine-score", "4", "--reject-score", "9"]);
    site.write_to(&[ANN], "content", GTUBE);
    assert_eq!(site.filed(ANN, "content").folder, "Junk");

    site.dns.text("_dmarc.careful.example", "v=DMARC1; p=quarantine");
    site.send(PUBLIC, SENDER, &[ANN, BOB], &message("boss@careful.example", "forged", ""));
    site.assert_filed(BOB, "forged", "Junk", "yes, 102 of 2; dmarc-fail=2 dmarc-quarantine=100");

    site.send("11.0.0.9", SENDER, &[ANN, BOB], &message(SENDER, "held", ""));
    site.run(&["queue", "release", "--all", "--include-quarantined"]);
    let filed = site.filed(BOB, "held");
    assert!(filed.folder == "INBOX" && filed.has("spf-fail") && filed.has("released"), "{filed:?}");
}

#[test]
fn spam_is_not_forwarded_outside() {
    let site = Site::start(&[]);
    site.run(&["account", "forward", ANN, "ann@example.net", "--no-copy"]);
    site.run(&["alias", "add", "team@example.org", BOB, "member@example.net"]);
    site.run(&["alias", "add", "away@example.org", "away@example.net"]);
    let all = [ANN, "team@example.org", "away@example.org"];
    site.write_to(&all, "for all", &long(GTUBE));
    site.assert_filed(ANN, "for all", "Junk", BY_GTUBE);
    site.assert_filed(BOB, "for all", "Junk", BY_GTUBE);
    assert!(site.relayed_except(1).is_empty());
    site.await_trace("held in the queue for external recipients of team@example.org");
    site.run(&["queue", "release", "--all"]);
    assert!(site.run(&["queue", "list"]).contains("on hold: spam, not forwarded"));
    let id = site.json(&["queue", "list"])[0]["id"].as_str().unwrap().to_owned();
    assert!(site.json(&["queue", "list"])[0]["never_expires"].is_null());
    site.run(&["settings", "set", "junk-retention", "0"]);
    wait_until("it is kept", PATIENCE, || site.run(&["queue", "show", &id]).contains("expires   never"));
    let kept = site.json(&["queue", "show", &id]);
    assert_eq!(kept["never_expires"], true);
    chrono::DateTime::parse_from_rfc3339(kept["expires"].as_str().unwrap()).unwrap();
    site.run(&["queue", "release", "--all", "--include-quarantined"]);
    assert_eq!(site.relayed_except(0), ["away@example.net", "member@example.net"]);

    site.write_to(&[ANN], "good", "");
    site.run(&["spam", "block", SENDER, "--account", ANN]);
    site.write_to(&all[..2], "for one", "");
    site.send(PRIVATE, SENDER, &[ANN], &message(SENDER, "alone", ""));
    site.assert_filed(ANN, "for one", "Junk", BLOCKED);
    site.assert_filed(ANN, "alone", "Junk", BLOCKED);
    assert_eq!(
        site.relayed_except(0),
        ["ann@example.net", "away@example.net", "member@example.net", "member@example.net"]
    );
    assert_eq!(site.imap(ANN).ok("EXAMINE INBOX").unwrap().exists(), Some(0));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn spam_that_was_not_forwarded_expires_once_the_postmaster_knows_and_other_held_mail_stays() {
    let site = Site::start(&["--junk-score", "2", "--quarantine-score", "4"]);
    site.run(&["alias", "add", "away@example.org", "away@example.net"]);
    site.send("11.0.0.9", SENDER, &[ANN], &message(SENDER, "quarantined", ""));
    site.run(&["alias", "add", "postmaster@example.org", BOB]);
    (0..40).for_each(|_| site.write_to(&["away@example.org"], "offer", GTUBE));
    assert!(site.relayed_except(41).is_empty());
    let first = site.json(&["queue", "list", "--to", "example.net"])[0]["id"].as_str().unwrap().to_owned();
    site.run(&["settings", "set", "junk-retention", "1s"]);
    assert!(site.relayed_except(1).is_empty());
    assert_eq!(site.json(&["queue", "list"])[0]["recipients"][0]["address"], ANN);
    let list = site.filed(BOB, "not forwarded").text;
    assert!(list.contains(&first) && list.contains("mailnode queue release ID"), "{list}");
    assert_eq!(list.matches("Subject: offer").count(), 40);

    // The next list is not due for a day, so this outlasts the mail in Junk that arrives after it.
    site.write_to(&["away@example.org"], "later", GTUBE);
    let mut imap = site.imap(ANN);
    for _ in 0..2 {
        site.write_to(&[ANN], "certain", GTUBE);
        wait_until("Junk has expired", PATIENCE, || imap.ok("EXAMINE Junk").unwrap().exists() == Some(0));
    }
    assert!(site.relayed_except(2).is_empty());
    assert_eq!(site.imap(BOB).ok("EXAMINE INBOX").unwrap().exists(), Some(1));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn only_scripts_that_test_for_spam_see_it_and_they_send_nothing_outside() {
    let site = Site::start(&[]);
    let aware = r#"require ["spamtest", "fileinto", "vacation", "envelope"];
        if not envelope :is "to" "ann@example.org" { stop; }
        vacation "Away";
        if allof (header :is "subject" "sorted", spamtest "10") { fileinto "Trash"; }
        if allof (header :is "subject" "good", spamtest "1") { fileinto "Drafts"; }
        if header :is "subject" "outside" { redirect "ann@example.net"; }
        if header :is "subject" "inside" { redirect "bob@example.org"; }"#;
    site.run(&["sieve", "global", "set", "before", &site.file("aware", aware)]);
    site.run(&["sieve", "global", "set", "after", &site.file("unaware", r#"require "fileinto"; fileinto "Archive";"#)]);
    site.run(&["spam", "block", SENDER, "--account", ANN]);
    let send = |subject| site.send(PUBLIC, SENDER, &[ANN], &format!("To: {ANN}\r\n{}", message(SENDER, subject, "")));
    for (subject, folder) in [("kept", "Junk"), ("sorted", "Trash"), ("outside", "Junk")] {
        send(subject);
        site.assert_filed(ANN, subject, folder, BLOCKED);
    }
    send("inside");
    assert!(!site.assert_filed(BOB, "inside", "Junk", "yes, 100 of 5; forwarded-spam=100").contains("blocked"));
    assert!(site.relayed_except(0).is_empty());

    site.run(&["spam", "allow", SENDER, "--account", ANN]);
    send("good");
    site.assert_filed(ANN, "good", "Drafts", "no, -100 of 5; allowed=-100");
    assert_eq!(site.relayed_except(0), [SENDER]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_script_before_decides_about_spam_without_testing_for_it() {
    let site = Site::start(&[]);
    let rules = r#"require "fileinto"; if header :is "subject" "program" { fileinto "Trash"; }"#;
    site.run(&["sieve", "global", "set", "before", &site.file("rules", rules)]);
    for (subject, folder) in [("program", "Trash"), ("other", "Junk")] {
        site.write_to(&[ANN], subject, GTUBE);
        site.assert_filed(ANN, subject, folder, BY_GTUBE);
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_milters_mark_overrules_an_allow_entry() {
    let dns = NameServer::start();
    let rspamd = Rspamd::start(dns.address);
    let site = Site::start(&["--milter", &rspamd.address()]);
    site.run(&["spam", "allow", SENDER]);
    for to in [&[ANN][..], &[ANN, BOB]] {
        let (marked, good) = (format!("marked for {}", to.len()), format!("good for {}", to.len()));
        site.write_to(to, &marked, SPAM);
        site.assert_filed(ANN, &marked, "Junk", "yes, 100 of 5; milter=100");
        site.send(PUBLIC, SENDER, to, &format!("To: {ANN}\r\n{}", message(SENDER, &good, &long(""))));
        site.assert_filed(ANN, &good, "INBOX", "no, -100 of 5; allowed=-100");
    }
}
