//! The `spam` commands, with the files that people give them.

use super::{ANN, GTUBE, PUBLIC, SENDER, Site, message};
use serde_json::json;
use tests::cluster::{PATIENCE, wait_until};

const FROM_LINE: &str = "From joe@sender.example Mon Dec  7 10:00:00 2026\n";

#[track_caller]
fn assert_fails(site: &Site, arguments: &[&str], reason: &str) {
    let output = site.node.cli(arguments);
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(!output.status.success() && error.contains(reason), "{arguments:?}: {error}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_message_is_tested_however_it_was_saved() {
    let (site, original) = (Site::start(&[]), message(SENDER, "test", GTUBE));
    let test = |content: &str| site.json(&["spam", "test", &site.file("message", content)]);
    let (verdict, unix) = (test(&original), original.replace('\r', ""));
    assert!(verdict["spam"] == true && verdict["reasons"][0]["name"] == "gtube", "{verdict}");
    let mbox = format!("{FROM_LINE}{unix}\nFrom my desk\nPS: this is still the same message\n");
    for content in [&unix, &mbox, &format!("\u{feff}{original}"), &(original.clone() + &"long".repeat(2 << 20))] {
        assert_eq!(test(content), verdict);
    }
    assert!(site.node.cli_with_input(&["spam", "test", "-"], &unix).stdout.starts_with(b"spam: score"));
    assert_eq!(test(&message(SENDER, "test", "hello"))["spam"], false);
    for (content, reason) in [("", "empty"), ("%PDF-1.7", "not a mail message"), (&mbox.repeat(2), "several")] {
        assert_fails(&site, &["spam", "test", &site.file("wrong", content)], reason);
    }
}

#[test]
fn files_are_learned_and_forgotten_and_their_text_is_not_recorded() {
    let site = Site::start(&[]);
    let empty = site.json(&["spam", "status"]);
    let messages = ["one", "two", "three"].map(|word| message(SENDER, "confidential", word));
    let mbox = site.file("mbox", messages.each_ref().map(|text| format!("{FROM_LINE}{text}\n")).concat());
    assert_fails(&site, &["spam", "learn", &mbox], "add --spam or --ham");
    assert_fails(&site, &["spam", "learn", "--spam", &site.file("notes", "hello"), &mbox], "notes: not a mail");
    assert_eq!(site.json(&["spam", "learn", "--spam", &mbox])["skipped"], json!({ "known": 3 }));
    assert_eq!(site.json(&["spam", "learn", "--ham", &mbox, "--account", ANN])["ham"], 3);
    assert_eq!(site.json(&["spam", "status"])["origins"], json!([{ "origin": "operator", "spam": 3, "ham": 3 }]));
    let (status, lacking) = (site.run(&["spam", "status"]), empty["samples_needed"].as_u64().unwrap() - 3);
    assert!(status.contains(&format!("needs {lacking} more spam and {lacking} more ham")), "{status}");

    assert_fails(&site, &["spam", "forget"], "required");
    assert_eq!(site.json(&["spam", "forget", &site.file("first", &messages[0])])["samples"], 1);
    assert_eq!(site.json(&["spam", "forget", "--account", ANN, "--yes"])["samples"], 3);
    assert_eq!(site.json(&["spam", "forget", "--all", "--yes"])["samples"], 2);
    assert_eq!(site.json(&["spam", "status"]), empty);
    let audit = site.run(&["audit"]);
    assert!(audit.contains("spam learn --spam (messages: 3)"), "{audit}");
    assert!(!(audit + &site.node.log()).contains("confidential"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn lists_rates_and_the_switch_are_shown() {
    let site = Site::start(&[]);
    site.run(&["spam", "allow", "Joe@Sender.Example", "--account", ANN]);
    site.run(&["spam", "block", "sender.example"]);
    let own = json!({ "sender": SENDER, "list": "allow", "domain": null, "account": ANN });
    let shared = json!({ "sender": "sender.example", "list": "block", "domain": null, "account": null });
    assert_eq!(site.json(&["spam", "lists"]), json!([shared, own]));
    assert_eq!(site.json(&["spam", "lists", "--account", ANN]), json!([own]));
    assert_fails(&site, &["spam", "block", SENDER, "--domain", "sender.example"], "no such domain");

    site.send(PUBLIC, SENDER, &[ANN], &message(SENDER, "test", GTUBE));
    wait_until("the verdict is counted", PATIENCE, || site.json(&["spam", "status"])["day"]["judged_spam"] == 1);

    site.run(&["settings", "set", "spam-trap", ANN, "trap@example.org"]);
    let findings = String::from_utf8(site.node.cli(&["doctor"]).stdout).unwrap();
    assert!(findings.contains("the trap ann@example.org") && !findings.contains("trap@example.org"), "{findings}");

    let hint = "mailnode settings set spam-filter true";
    assert!(!site.run(&["status"]).contains(hint));
    site.run(&["settings", "set", "spam-filter", "false"]);
    assert!(site.run(&["status"]).contains(hint));
    site.run(&["settings", "unset", "spam-filter"]);
    assert!(!site.run(&["status"]).contains(hint), "on is the default of a new cluster");
}
