//! Learning from the mail that an account already has: on request, after an import, and when the filter is switched on.

use super::{ANN, BOB, PUBLIC, SENDER, Site, message};
use serde_json::json;
use std::fs;
use tests::cluster::{PATIENCE, wait_until};

const LEARNED: &str = "spam filter learned from existing mail";

fn sent_to(recipient: &str) -> String {
    format!("To: {recipient}\r\n{}", message(ANN, "Hello", "Some words."))
}

/// Whether a new message of this sender to Ann gets the reason `correspondent`.
fn is_correspondent(site: &Site, sender: &str) -> bool {
    let subject = format!("Letter {}", site.imap(ANN).ok("EXAMINE INBOX").unwrap().exists().unwrap());
    site.send(PUBLIC, sender, &[ANN], &message(sender, &subject, "Some words."));
    site.filed(ANN, &subject).has("correspondent")
}

fn samples(site: &Site) -> [u64; 2] {
    let status = site.json(&["spam", "status"]);
    ["spam_samples", "ham_samples"].map(|name| status[name].as_u64().unwrap())
}

#[test]
fn spam_learn_takes_good_mail_from_every_folder_and_correspondents_from_sent() {
    let site = Site::start(&[]);
    let mut imap = site.imap(ANN);
    for folder in ["Family", "Old/Junk", "Corbeille", "Old/Verzonden"] {
        imap.ok(&format!("CREATE {folder}")).unwrap();
    }
    for folder in ["INBOX", "Archive", "Family", "Old/Junk", "Corbeille", "Trash", "Drafts"] {
        imap.append(folder, "", message(SENDER, "News", "Some words.").as_bytes()).unwrap();
    }
    let notice = format!("Auto-Submitted: auto-generated\r\n{}", message("postmaster@example.net", "Junk", "Pills"));
    imap.append("INBOX", r"\Seen", notice.as_bytes()).unwrap();
    let reply = format!("Auto-Submitted: auto-replied\r\n{}", sent_to("sue@sender.example"));
    for text in [sent_to(&format!("{SENDER}, {ANN}")), reply] {
        imap.append("Old/Verzonden", "", text.as_bytes()).unwrap();
    }
    let expected = json!({ "spam": 0, "ham": 3, "folders": 3, "correspondents": 1, "skipped": { "own": 1 } });
    assert_eq!(site.json(&["spam", "learn", ANN, BOB]), expected);
    assert_eq!(site.json(&["spam", "learn", ANN])["correspondents"], 0);
    assert!(is_correspondent(&site, SENDER) && !is_correspondent(&site, "sue@sender.example"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_import_teaches_good_mail_and_correspondents_but_not_its_junk() {
    let (site, maildir) = (Site::start(&[]), tempfile::tempdir().unwrap());
    let received = || message("sue@sender.example", "News", "Some words.");
    for (path, text) in [
        ("cur/1.x:2,S", received()),
        ("cur/2.x:2,", received()),
        (".Family/cur/3.x:2,S", received()),
        (".Junk/cur/4.x:2,S", received()),
        (".Sent/cur/5.x:2,S", sent_to(SENDER)),
    ] {
        let path = maildir.path().join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    site.run(&["import", "maildir", ANN, maildir.path().to_str().unwrap()]);
    wait_until("the import is learned", PATIENCE, || site.node.log().contains(LEARNED) && samples(&site) == [0, 2]);
    assert!(is_correspondent(&site, SENDER));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn uploads_into_sent_give_correspondents_also_beyond_the_backlog() {
    let site = Site::start(&[]);
    let mut imap = site.imap(ANN);
    imap.append("Sent", "", sent_to(SENDER).as_bytes()).unwrap();
    wait_until("one upload is recorded", PATIENCE, || is_correspondent(&site, SENDER));
    for first in [0, 500, 1_000] {
        let texts = (first..first + 500).map(|number| sent_to(&format!("user{}@sender.example", number / 100)));
        let literals: Vec<_> = texts.map(|text| format!("{{{}+}}\r\n{text}", text.len())).collect();
        imap.ok(&format!("APPEND Sent {}", literals.join(" "))).unwrap();
    }
    for sender in ["user0@sender.example", "user14@sender.example"] {
        wait_until(&format!("{sender} is recorded"), PATIENCE, || is_correspondent(&site, sender));
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_filter_that_is_switched_on_later_catches_up() {
    let site = Site::start(&[]);
    site.run(&["settings", "set", "spam-filter", "false"]);
    wait_until("the pause is noted", PATIENCE, || site.node.log().contains("will learn from existing mail"));
    let mut imap = site.imap(ANN);
    imap.append("Sent", "", sent_to(SENDER).as_bytes()).unwrap();
    for date in [r#""01-Jan-2020 10:00:00 +0000" "#, ""] {
        let text = message("sue@sender.example", "News", "Some words.");
        imap.ok(&format!("APPEND Archive (\\Seen) {date}{{{}+}}\r\n{text}", text.len())).unwrap();
    }
    site.run(&["settings", "set", "spam-filter", "true"]);
    wait_until("old mail is learned", PATIENCE, || site.node.log().contains(LEARNED) && samples(&site) == [0, 1]);
    assert!(is_correspondent(&site, SENDER));
}
