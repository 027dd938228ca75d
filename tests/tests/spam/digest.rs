//! The Junk digest, as a user who has only POP3 meets it.

use super::wanted::activate;
use super::{ANN, BOB, GTUBE, PUBLIC, SENDER, Site, message};
use clients::pop3::Pop3;
use tests::cluster::{PASSWORD, PATIENCE, wait_until};
use tests::programs::Program;

/// Its domain asks for quarantine, and has no SPF record.
const AUTHOR: &str = "joe@strict.example";

fn maildrop(site: &Site, account: &str) -> Vec<String> {
    let mut pop3 = Pop3::connect(site.node.address("pop3")).unwrap();
    pop3.login(account, PASSWORD).unwrap();
    let count = String::from_utf8(pop3.lines("LIST").unwrap()).unwrap().lines().count();
    (1..=count).map(|number| String::from_utf8(pop3.lines(&format!("RETR {number}")).unwrap()).unwrap()).collect()
}

/// The page and, behind it, the status.
fn request(site: &Site, method: &str, link: &str) -> String {
    let url = format!("https://{}/junk/{}", site.node.address("https"), link.rsplit('/').next().unwrap());
    let curl =
        Program::new("curl", site.data.path()).args(["-sk", "--noproxy", "*", "-w", "%{http_code}", "-X", method]);
    curl.args([url]).run().ok().trim_end().to_owned()
}

#[test]
#[ignore = "needs curl"]
fn a_pop3_user_gets_doubtful_mail_back_from_the_digest() {
    let site = Site::start(&[]);
    site.dns.text("_dmarc.strict.example", "v=DMARC1; p=quarantine");
    site.send(PUBLIC, AUTHOR, &[ANN, BOB], &message(AUTHOR, "See https://shop.example/", "the wallet"));
    assert_eq!([ANN, BOB].map(|account| site.filed(account, "See https").folder), ["Junk", "Junk"]);
    // A forwarding that leads nowhere leaves the mail in the inbox, so the digest goes there too.
    site.node.add_account("gone@example.org", PASSWORD);
    site.run(&["account", "forward", BOB, "gone@example.org", "--no-copy"]);
    site.run(&["account", "remove", "gone@example.org", "--yes"]);
    site.run(&["settings", "set", "junk-retention", "20s"]);
    let [ann, bob] = [ANN, BOB].map(|account| {
        wait_until("the digest has arrived", PATIENCE, || !maildrop(&site, account).is_empty());
        maildrop(&site, account).remove(0)
    });
    site.run(&["settings", "set", "junk-retention", "30d"]);
    assert!(ann.contains("<joe@strict[.]example> (not verified)") && !ann.contains("shop.example"), "{ann}");
    let [ann, bob] = [&ann, &bob].map(|text| text.lines().find(|line| line.starts_with("https://")).unwrap());

    assert!(request(&site, "GET", ann).contains("Move to inbox"));
    assert_eq!(maildrop(&site, ANN).len(), 1);
    for _ in 0..2 {
        assert!(request(&site, "POST", ann).contains("is in your inbox"));
        let mail = maildrop(&site, ANN);
        assert!(mail.len() == 2 && mail[1].contains("the wallet"), "{mail:?}");
    }

    site.run(&["account", "disable", BOB]);
    assert!(request(&site, "POST", bob).ends_with("404"));
    site.run(&["account", "enable", BOB]);
    assert_eq!(maildrop(&site, BOB).len(), 1);
    site.run(&["spam", "rescue", BOB, bob]);
    assert_eq!(maildrop(&site, BOB).len(), 2);

    site.node.add_account("cleo@example.org", PASSWORD);
    let refused = site.node.cli(&["spam", "rescue", "cleo@example.org", ann]);
    assert!(String::from_utf8_lossy(&refused.stderr).contains("belongs to another account"), "{refused:?}");
    let moved_out = || site.json(&["spam", "status"])["day"]["corrected_to_ham"].take();
    wait_until("each rescue is counted once", PATIENCE, || moved_out() == 2);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_digest_and_rescued_mail_follow_a_forwarding_or_a_redirect_without_a_copy() {
    const CLEO: &str = "cleo@example.org";
    let site = Site::start(&[]);
    site.node.add_account(CLEO, PASSWORD);
    site.dns.text("_dmarc.strict.example", "v=DMARC1; p=quarantine");
    for (account, subject) in [(ANN, "forwarded"), (BOB, "redirected")] {
        site.send(PUBLIC, AUTHOR, &[account], &message(AUTHOR, subject, "the wallet"));
        assert_eq!(site.filed(account, subject).folder, "Junk");
    }
    site.run(&["account", "forward", ANN, CLEO, "ann@example.net", "--no-copy"]);
    activate(&site, BOB, r#"redirect "cleo@example.org";"#);
    site.run(&["settings", "set", "junk-retention", "20s"]);
    wait_until("both digests have arrived", PATIENCE, || maildrop(&site, CLEO).len() == 2);
    site.run(&["settings", "set", "junk-retention", "30d"]);
    assert_eq!(site.relayed_except(0), ["ann@example.net"]);
    assert!(maildrop(&site, ANN).is_empty() && maildrop(&site, BOB).is_empty());

    let digests = maildrop(&site, CLEO);
    let [ann, bob] = [ANN, BOB].map(|account| {
        let digest = digests.iter().find(|text| text.contains(&format!("spam rescue {account}"))).unwrap();
        digest.lines().find(|line| line.starts_with("https://")).unwrap()
    });
    for _ in 0..2 {
        assert!(request(&site, "POST", ann).ends_with("200"));
        site.run(&["spam", "rescue", BOB, bob]);
    }
    assert_eq!(site.relayed_except(0), ["ann@example.net"; 2]);
    assert_eq!(["forwarded", "redirected"].map(|subject| site.filed(CLEO, subject).folder), ["INBOX"; 2]);
    assert_eq!(maildrop(&site, CLEO).len(), 4);

    site.run(&["account", "forward", ANN, "ann@example.net", "--no-copy"]);
    assert!(request(&site, "GET", ann).ends_with("404"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_link_and_a_release_at_the_same_time_send_a_remote_address_one_copy() {
    let site = Site::start(&[]);
    site.dns.text("_dmarc.strict.example", "v=DMARC1; p=quarantine");
    site.run(&["account", "forward", ANN, BOB, "ann@example.net", "--no-copy"]);
    site.run(&["alias", "add", "list@example.org", "ann@example.net", "other@example.net"]);
    let wanted = message(AUTHOR, "wanted", "the wallet");
    site.send(PUBLIC, AUTHOR, &[ANN], &wanted);
    let digest = || maildrop(&site, BOB).into_iter().find(|text| text.contains(&format!("spam rescue {ANN}")));
    site.run(&["settings", "set", "junk-retention", "20s"]);
    wait_until("the digest has arrived", PATIENCE, || digest().is_some());
    site.run(&["settings", "set", "junk-retention", "30d"]);
    let digest = digest().unwrap();
    let link = digest.lines().find(|line| line.starts_with("https://")).unwrap();
    site.send(PUBLIC, AUTHOR, &["list@example.org"], &wanted);
    assert_eq!(site.relayed_except(1), ["ann@example.net"]);

    let held = site.json(&["queue", "list"])[0]["id"].as_str().unwrap().to_owned();
    let node = &site.node;
    std::thread::scope(|scope| {
        for command in [vec!["queue", "release", &held], vec!["spam", "rescue", ANN, link]] {
            scope.spawn(move || wait_until(command[1], PATIENCE, || node.cli(&command).status.success()));
        }
    });
    assert_eq!(site.relayed_except(0), ["ann@example.net", "ann@example.net", "other@example.net"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_link_says_that_a_copy_has_bounced_and_sends_only_that_one_again() {
    let site = Site::start(&[]);
    site.dns.text("_dmarc.strict.example", "v=DMARC1; p=quarantine");
    site.run(&["account", "forward", ANN, BOB, "ann@example.net", "no-such-user@example.net", "--no-copy"]);
    site.send(PUBLIC, AUTHOR, &[ANN], &message(AUTHOR, "wanted", "the wallet"));
    let digest = || maildrop(&site, BOB).into_iter().find(|text| text.contains(&format!("spam rescue {ANN}")));
    site.run(&["settings", "set", "junk-retention", "20s"]);
    wait_until("the digest has arrived", PATIENCE, || digest().is_some());
    site.run(&["settings", "set", "junk-retention", "30d"]);
    let digest = digest().unwrap();
    let link = digest.lines().find(|line| line.starts_with("https://")).unwrap();
    // The digest, one copy, and a bounce for each try.
    let mut relayed = vec!["ann@example.net"; 2];
    for _ in 0..2 {
        assert!(request(&site, "POST", link).contains("on its way"));
        relayed.push(AUTHOR);
        assert_eq!(site.relayed_except(0), relayed);
        assert!(request(&site, "GET", link).contains("Forward this message?"));
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_targets_copy_moves_from_junk_to_its_inbox_and_unrescued_mail_expires_after_a_forwarded_digest() {
    let site = Site::start(&[]);
    site.dns.text("_dmarc.strict.example", "v=DMARC1; p=quarantine");
    site.run(&["account", "forward", ANN, BOB, "ann@example.net", "--no-copy"]);
    for subject in ["wanted", "unwanted"] {
        site.send(PUBLIC, AUTHOR, &[ANN], &message(AUTHOR, subject, "the wallet"));
        assert_eq!([ANN, BOB].map(|account| site.filed(account, subject).folder), ["Junk", "Junk"]);
    }
    let digest = || maildrop(&site, BOB).into_iter().find(|text| text.contains(&format!("spam rescue {ANN}")));
    site.run(&["settings", "set", "junk-retention", "20s"]);
    wait_until("the digest has arrived", PATIENCE, || digest().is_some());
    site.run(&["settings", "set", "junk-retention", "30d"]);
    let digest = digest().unwrap();
    site.run(&["spam", "rescue", ANN, digest.lines().find(|line| line.starts_with("https://")).unwrap()]);
    assert_eq!(site.relayed_except(0), ["ann@example.net"; 2]);
    assert_eq!(maildrop(&site, BOB).iter().filter(|text| text.contains("the wallet")).count(), 1);
    assert_eq!(site.imap(BOB).ok("EXAMINE Junk").unwrap().exists(), Some(1));

    // The digest counts by its copy in the inbox of the local target.
    site.run(&["settings", "set", "junk-retention", "1s"]);
    let mut imap = site.imap(ANN);
    wait_until("the listed mail has expired", PATIENCE, || imap.ok("EXAMINE Junk").unwrap().exists() == Some(0));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn rescued_mail_also_goes_to_the_targets_of_an_account_that_keeps_a_copy() {
    let site = Site::start(&[]);
    site.dns.text("_dmarc.strict.example", "v=DMARC1; p=quarantine");
    site.run(&["account", "forward", ANN, "ann@example.net"]);
    activate(&site, BOB, r#"require "copy"; redirect :copy "bob@example.net";"#);
    site.send(PUBLIC, AUTHOR, &[ANN, BOB], &message(AUTHOR, "wanted", "the wallet"));
    site.run(&["settings", "set", "junk-retention", "20s"]);
    wait_until("the digests have arrived", PATIENCE, || [ANN, BOB].iter().all(|it| !maildrop(&site, it).is_empty()));
    site.run(&["settings", "set", "junk-retention", "30d"]);
    for account in [ANN, BOB] {
        let digest = maildrop(&site, account).remove(0);
        site.run(&["spam", "rescue", account, digest.lines().find(|line| line.starts_with("https://")).unwrap()]);
    }
    assert_eq!(site.relayed_except(0), ["ann@example.net", "bob@example.net"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_release_skips_former_members_and_keeps_the_message_if_none_is_left() {
    let site = Site::start(&[]);
    site.dns.text("_dmarc.strict.example", "v=DMARC1; p=quarantine");
    site.run(&["alias", "add", "list@example.org", "a@example.net", "b@example.net"]);
    let held = || {
        site.send(PUBLIC, AUTHOR, &["list@example.org"], &message(AUTHOR, "wanted", "the wallet"));
        site.json(&["queue", "list"])[0]["id"].as_str().unwrap().to_owned()
    };
    let first = held();
    site.run(&["alias", "member", "remove", "list@example.org", "a@example.net"]);
    site.run(&["queue", "release", &first]);
    assert_eq!(site.relayed_except(0), ["b@example.net"]);

    let second = held();
    site.run(&["alias", "member", "add", "list@example.org", BOB]);
    site.run(&["alias", "member", "remove", "list@example.org", "b@example.net"]);
    assert!(!site.node.cli(&["queue", "release", &second]).status.success());
    site.run(&["queue", "redirect", &second, "b@example.net", "c@example.net"]);
    site.run(&["queue", "release", &second]);
    assert_eq!(site.relayed_except(0), ["b@example.net", "c@example.net"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_digest_must_be_opened_only_where_a_script_may_divert_mail() {
    const CLEO: &str = "cleo@example.org";
    const DORA: &str = "dora@example.org";
    let site = Site::start(&[]);
    site.node.add_account(CLEO, PASSWORD);
    site.dns.text("_dmarc.strict.example", "v=DMARC1; p=quarantine");
    site.node.add_account(DORA, PASSWORD);
    site.send(PUBLIC, AUTHOR, &[ANN, CLEO, DORA], &message(AUTHOR, "doubtful", "the wallet"));
    assert_eq!([ANN, CLEO, DORA].map(|account| site.filed(account, "doubtful").folder), ["Junk"; 3]);
    activate(&site, DORA, r#"require "vacation"; if not exists "from" { discard; stop; } vacation "Away";"#);
    // The digest of one goes to her own inbox, that of the other to a target's.
    site.run(&["account", "forward", CLEO, BOB, "--no-copy"]);
    for account in [ANN, BOB] {
        activate(&site, account, r#"if not exists "from" { discard; stop; } redirect "away@example.net";"#);
    }
    site.run(&["settings", "set", "junk-retention", "1s"]);
    assert_eq!([ANN, BOB].map(|account| site.filed(account, "that you may want").folder), ["INBOX"; 2]);
    let junk = |account: &str| site.imap(account).ok("EXAMINE Junk").unwrap().exists().unwrap();
    wait_until("the unopened digest in a plain inbox has counted", PATIENCE, || junk(DORA) == 0);
    // Each of these outlasts the notice.
    for _ in 0..3 {
        site.send(PUBLIC, SENDER, &[ANN], &message(SENDER, "certain", GTUBE));
        wait_until("the certain spam has expired", PATIENCE, || junk(ANN) <= 1);
    }
    for (reader, owner) in [(ANN, ANN), (BOB, CLEO)] {
        assert_eq!(junk(owner), 1);
        let mut imap = site.imap(reader);
        imap.ok("SELECT INBOX").unwrap();
        imap.ok("FETCH 1 BODY[]").unwrap();
        wait_until("the listed mail has expired", PATIENCE, || junk(owner) == 0);
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn mail_that_waits_for_its_digest_keeps_only_spam_out_of_a_full_mailbox() {
    let site = Site::start(&[]);
    site.dns.text("_dmarc.strict.example", "v=DMARC1; p=quarantine");
    let code = |from: &str, subject: &str| {
        let text = message(from, subject, "hello");
        site.smtp("smtp", PUBLIC).deliver(from, &[ANN], text.as_bytes()).unwrap().code
    };
    assert_eq!([code(AUTHOR, "doubtful"), code(AUTHOR, "second")], [250, 250]);
    site.run(&["quota", "set", ANN, "1M", "--messages", "2"]);
    // The refusal brings a warning, which takes one of the two places.
    assert_eq!([code(AUTHOR, "more"), code(SENDER, "wanted")], [452, 250]);
    assert_eq!(["wanted", "doubtful"].map(|subject| site.filed(ANN, subject).folder), ["INBOX", "Junk"]);
}
