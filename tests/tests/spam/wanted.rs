//! What users have asked for outweighs the score: their rules, their block lists behind forwarding, their Junk folder.

use super::{ANN, BOB, GTUBE, PRIVATE, PUBLIC, SENDER, Site, message};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpStream;
use tests::cluster::{PASSWORD, PATIENCE};

pub(super) fn activate(site: &Site, account: &str, script: &str) {
    let mut stream = TcpStream::connect(site.node.address("managesieve")).unwrap();
    stream.set_read_timeout(Some(PATIENCE)).unwrap();
    let login = BASE64_STANDARD.encode(format!("\0{account}\0{PASSWORD}"));
    let put = format!("PUTSCRIPT \"rules\" {{{}+}}\r\n{script}", script.len());
    write!(stream, "AUTHENTICATE \"PLAIN\" \"{login}\"\r\n{put}\r\nSETACTIVE \"rules\"\r\n").unwrap();
    let lines = BufReader::new(stream).lines().map(Result::unwrap);
    let results: Vec<_> = lines.filter(|line| !line.starts_with('"')).take(4).collect();
    assert!(results.len() == 4 && results.iter().all(|line| line.starts_with("OK")), "{results:?}");
}

#[test]
fn a_rule_saves_the_authenticated_sender_that_it_names() {
    let site = Site::start(&["--junk-score", "3"]);
    let rules = r#"require "fileinto";
        if header :contains "subject" "unwanted" { if address :is "from" "joe@sender.example" { fileinto "Trash"; } }
        elsif header :contains "from" "joe@sender.example" { fileinto "Archive"; }"#;
    activate(&site, ANN, rules);
    let impostor = format!("\"{SENDER}\" <eve@sender.example>");
    for (subject, source, from, to, text, folder) in [
        ("alone", PUBLIC, SENDER, &[ANN][..], "MZ", "Archive"),
        ("together", PUBLIC, SENDER, &[ANN, BOB][..], "MZ", "Archive"),
        ("unconfirmed", PRIVATE, SENDER, &[ANN][..], "MZ", "Junk"),
        ("imitated", PUBLIC, impostor.as_str(), &[ANN][..], "MZ", "Junk"),
        ("unwanted", PUBLIC, SENDER, &[ANN][..], "MZ", "Junk"),
        (GTUBE, PUBLIC, SENDER, &[ANN][..], "MZ", "Junk"),
    ] {
        let program = format!("Content-Type: application/octet-stream; name=a.exe\r\n{}", message(from, subject, text));
        site.send(source, SENDER, to, &program);
        let filed = site.filed_among(ANN, subject, &["INBOX", "Archive", "Junk", "Trash"]);
        let is_saved = filed.field().starts_with("no") && filed.has("rule");
        assert_eq!((filed.folder.as_str(), is_saved), (folder, folder == "Archive"), "{filed:?}");
        assert_eq!(filed.text.matches("X-Junk-Score").count(), 1);
    }
    assert_eq!(site.filed(BOB, "together").folder, "Junk");
}

fn send_doubtful(site: &Site, to: &str, subject: &str) {
    let program = format!("Content-Type: application/octet-stream; name=a.exe\r\n{}", message(SENDER, subject, "MZ"));
    site.send(PUBLIC, SENDER, &[to], &program);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_sender_that_an_account_on_the_way_wants_is_wanted() {
    let site = Site::start(&["--junk-score", "3"]);
    site.run(&["account", "forward", ANN, BOB, "--no-copy"]);
    send_doubtful(&site, ANN, "unknown");
    assert_eq!(site.filed(BOB, "unknown").folder, "Junk");
    let rule = r#"if header :contains "X-Junk-Score" "yes" { stop; }
        if address :is "from" "joe@sender.example" { keep; }"#;
    activate(&site, ANN, rule);
    send_doubtful(&site, ANN, "local");
    let filed = site.filed(BOB, "local");
    assert!(filed.folder == "INBOX" && filed.has("forwarded-wanted") && !filed.has("rule"), "{filed:?}");

    site.run(&["account", "forward", ANN, "ann@example.net", "--no-copy"]);
    site.run(&["account", "forward", BOB, ANN, "--no-copy"]);
    send_doubtful(&site, ANN, "outside");
    send_doubtful(&site, BOB, "chain");
    assert_eq!(site.relayed_except(0), ["ann@example.net"; 2]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_allow_entry_holds_behind_a_redirect_and_that_of_a_domain_for_remote_members() {
    let site = Site::start(&["--junk-score", "3"]);
    activate(&site, ANN, r#"redirect "bob@example.org";"#);
    site.run(&["spam", "allow", SENDER, "--account", ANN]);
    send_doubtful(&site, ANN, "redirected");
    assert_eq!(site.filed(BOB, "redirected").folder, "INBOX");

    site.run(&["alias", "add", "team@example.org", BOB, "member@example.net"]);
    site.run(&["spam", "allow", SENDER, "--domain", "example.org"]);
    send_doubtful(&site, "team@example.org", "allowed");
    assert_eq!(site.relayed_except(0), ["member@example.net"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_block_holds_behind_forwarding() {
    let site = Site::start(&[]);
    site.run(&["spam", "block", SENDER, "--account", ANN]);
    for (subject, flags) in [("copied", &[][..]), ("moved", &["--no-copy"][..])] {
        site.run(&[&["account", "forward", ANN, BOB][..], flags].concat());
        site.send(PUBLIC, SENDER, &[ANN], &message(SENDER, subject, "Hello"));
        let filed = site.filed(BOB, subject);
        assert!(filed.folder == "Junk" && filed.has("forwarded-spam") && !filed.has("blocked"), "{filed:?}");
    }
    site.send(PUBLIC, SENDER, &[ANN, BOB], &message(SENDER, "direct", "Hello"));
    site.send(PUBLIC, SENDER, &[ANN], &message("amy@sender.example", "other", "Hello"));
    assert_eq!(["direct", "other"].map(|subject| site.filed(BOB, subject).folder), ["INBOX"; 2]);
    let mut imap = site.imap(BOB);
    imap.ok("EXAMINE Junk").unwrap();
    assert!(imap.ok("SEARCH HEADER Subject direct").unwrap().number_after("SEARCH").is_none());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn junk_is_found_by_its_role_which_a_new_junk_gets_back() {
    let site = Site::start(&["--spam-filter=false"]);
    site.dns.text("_dmarc.careful.example", "v=DMARC1; p=quarantine");
    let mut imap = site.imap(ANN);
    for (subject, commands, folder) in [
        ("renamed", &["RENAME Junk Werbung", "CREATE Junk"][..], "Werbung"),
        ("deleted", &["DELETE Junk", "DELETE Werbung", "CREATE Junk", "RENAME Junk Reklame"][..], "Reklame"),
        ("trashed", &["RENAME Reklame Trash/Reklame", "CREATE Junk"][..], "Junk"),
    ] {
        imap.ok("EXAMINE INBOX").unwrap();
        for command in commands {
            imap.ok(command).unwrap();
        }
        site.send(PUBLIC, SENDER, &[ANN, BOB], &message("boss@careful.example", subject, ""));
        assert_eq!(site.filed_among(ANN, subject, &["INBOX", folder]).folder, folder);
    }
}
