//! Messages of `tests/mail/generator.mjs` through every Sieve action, bounces, JMAP and IMAP. A second node is the outside world.

use super::jmap::{ask, curl, parse};
use super::world::{PASSWORD, USER, World};
use clients::imap::Imap;
use clients::smtp::Smtp;
use protocols_base::mime::fields;
use serde_json::json;
use std::collections::BTreeMap;
use std::fs;
use tests::cluster::{PATIENCE, wait_until};
use tests::node::Node;
use tests::scrape::Scrape;

const OUTSIDE: &str = "all@sender.example";
const NO_DNS: [&str; 2] = ["--dns", "127.0.0.1:9"];

/// Each action that cannot go with another has an account of its own.
const SCRIPT: &str = r#"require ["body", "copy", "date", "duplicate", "editheader", "enclose", "enotify", "envelope", "extracttext",
    "fcc", "fileinto", "foreverypart", "imap4flags", "mailbox", "mime", "reject", "replace", "vacation-seconds", "variables"];
if header :matches "subject" "*" { set "subject" "${1}"; }
if envelope :localpart "to" "ann" {
    foreverypart { if header :mime :type "Content-Type" "text" { extracttext :first 200 "text"; break; } }
    if anyof (duplicate, date "date" "year" "2026", body :text :contains "hello", address :domain "cc" "other.example") {
        addflag "$Matched";
    }
    notify :message "Notified: ${subject} ${text}" "mailto:phone@sender.example";
    vacation :seconds 0 :fcc "Sent" "Away. You wrote: ${text}";
    redirect :copy "copy@sender.example";
    keep;
    deleteheader "Cc";
    addheader "X-Subject" "${subject}";
    fileinto :create "Edited";
} elsif envelope :localpart "to" "replaces" {
    foreverypart { if header :mime :type "Content-Type" ["image", "application"] { replace "removed: ${subject}"; } }
    keep;
    replace :subject "Replaced: ${subject}" "replaced";
    fileinto "Trash";
} elsif envelope :localpart "to" "encloses" {
    enclose :headers ["From", "To", "Date"] "enclosed";
} elsif envelope :localpart "to" "rejects" {
    reject "Not wanted: ${subject}";
} elsif envelope :localpart "to" "discards" {
    discard;
}"#;

/// All messages of a folder.
fn messages(imap: &mut Imap, folder: &str) -> Vec<Vec<u8>> {
    imap.ok(&format!("EXAMINE {folder}")).unwrap();
    let content = |response: Vec<u8>| {
        let start = response.windows(3).position(|end| end == b"}\r\n")? + 3;
        Some(response[start..].to_vec())
    };
    imap.ok("UID FETCH 1:* BODY.PEEK[]").unwrap().untagged.into_iter().filter_map(content).collect()
}

fn values(message: &[u8], name: &str) -> Vec<String> {
    let named = fields(message).filter(|field| field.is(name));
    named.map(|field| String::from_utf8_lossy(field.value).trim().to_owned()).collect()
}

/// What the node wrote itself is well-formed and signed, whatever it quotes.
fn check_written(message: &[u8]) {
    let text = String::from_utf8_lossy(message);
    for name in ["From", "To", "Subject", "Date", "Message-ID"] {
        assert_eq!(values(message, name).len(), 1, "{name} in {text}");
    }
    assert!(values(message, "Bcc").is_empty() && !values(message, "DKIM-Signature").is_empty(), "{text}");
    assert!(fields(message).all(|field| field.whole.is_ascii()) && !message.contains(&0), "{text}");
    assert!(message.split(|octet| *octet == b'\n').all(|line| line.len() <= 999), "{text}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn generated_messages_pass_every_sieve_action_bounces_jmap_and_imap() {
    // One round has every pair of a field and a form.
    let count: usize = std::env::var("GENERATED_MESSAGES").map_or(66, |count| count.parse().unwrap());
    let directory = tempfile::tempdir().unwrap();
    let far_flags =
        ["--ephemeral-ports", "--bind", "127.0.0.1", "--hostname", "mx.sender.example", "--relay", "127.0.0.1:9"];
    let mut far =
        Node::spawn(directory.path(), &[&far_flags[..], &NO_DNS, &["--domain", "sender.example"]].concat()).unwrap();
    far.ready().unwrap();
    far.add_account(OUTSIDE, PASSWORD);
    for name in ["author", "phone", "copy"] {
        assert!(far.cli(&["alias", "add", &format!("{name}@sender.example"), OUTSIDE]).status.success());
    }
    let relay = far.address("smtp").to_string();
    let flags = [&NO_DNS[..], &["--relay", &relay, "--domain", "example.org"]].concat();
    let world = World::start_with(&["curl", "node"], &flags);
    let others = ["replaces", "encloses", "rejects", "discards"].map(|name| format!("{name}@example.org"));
    others.iter().for_each(|address| world.add_account(address));
    world.cli(&["alias", "add", "bounces@example.org", "unknown@sender.example"]);
    world.cli(&["sieve", "global", "set", "before", world.write("script", SCRIPT).to_str().unwrap()]);

    let generator = concat!(env!("CARGO_MANIFEST_DIR"), "/mail/generator.mjs");
    world.program("node").args([generator, "mail", "0", &count.to_string()]).run().ok();
    let mut recipients = vec![USER, "bounces@example.org"];
    recipients.extend(others.iter().map(String::as_str));
    let mut smtp = Smtp::connect_patiently(world.address("smtp"), PATIENCE).unwrap();
    smtp.command("EHLO mx.sender.example").unwrap().expect(250).unwrap();
    for seed in 0..count {
        let message = fs::read(world.home().join(format!("mail/{seed}.eml"))).unwrap();
        let stuffed = message
            .split_inclusive(|octet| *octet == b'\n')
            .flat_map(|line| [&b"."[..usize::from(line[0] == b'.')], line]);
        let stuffed = stuffed.collect::<Vec<_>>().concat();
        let reply = smtp.deliver("author@sender.example", &recipients, &stuffed[..stuffed.len() - 2]).unwrap();
        reply.expect(250).unwrap_or_else(|error| panic!("seed {seed}: {error}"));
    }

    let mut imap = world.imap();
    let mut outside = Imap::connect(far.address("imap")).unwrap();
    outside.login(OUTSIDE, PASSWORD).unwrap();
    let stored = |imap: &mut Imap, folder: &str| {
        imap.command(&format!("STATUS {folder} (MESSAGES)")).unwrap().number_after("MESSAGES").unwrap_or(0) as usize
    };
    // A notification, a copy and two bounces of each, and the answers.
    wait_until("all mail has arrived", PATIENCE * 4, || {
        stored(&mut imap, "Edited") == count && stored(&mut outside, "INBOX") >= 4 * count + stored(&mut imap, "Sent")
    });
    let mut kinds = BTreeMap::new();
    for message in messages(&mut outside, "INBOX") {
        let kind = match (values(&message, "Delivered-To")[0].as_str(), values(&message, "Content-Type").concat()) {
            ("copy@sender.example", _) => "copy",
            ("phone@sender.example", _) => "notification",
            (_, content) if content.starts_with("multipart/report") => "bounce",
            _ => "answer",
        };
        if kind != "copy" {
            check_written(&message);
        }
        *kinds.entry(kind).or_insert(0) += 1;
    }
    let answers = stored(&mut imap, "Sent");
    assert!(answers > count / 2, "most messages name their recipient: {answers}");
    assert_eq!(kinds, [("answer", answers), ("bounce", 2 * count), ("copy", count), ("notification", count)].into());

    for (address, folder) in
        [(USER, "INBOX"), (USER, "Edited"), (&others[0], "INBOX"), (&others[0], "Trash"), (&others[1], "INBOX")]
    {
        let mut imap = Imap::connect(world.address("imap")).unwrap();
        imap.login(address, PASSWORD).unwrap();
        imap.ok(&format!("EXAMINE {folder}")).unwrap();
        let fetched = imap.ok("FETCH 1:* (ENVELOPE BODYSTRUCTURE PREVIEW THREADID)").unwrap();
        assert_eq!(fetched.untagged.len(), count, "{address} {folder}");
        imap.ok("THREAD REFERENCES UTF-8 ALL").unwrap();
    }
    read_by_jmap(&world, 2 * count + answers);
    let scrape = Scrape::fetch(world.address("metrics")).unwrap();
    for step in ["script", "preview", "threading", "index", "delivered-to"] {
        let failures = scrape.value(&format!("mailnode_optional_step_failures_total{{step=\"{step}\"}}"));
        assert_eq!(failures, Some(0.0), "{step}: {}", world.log());
    }
}

fn read_by_jmap(world: &World, count: usize) {
    let account =
        parse(&curl(world, "/jmap/session").run().ok())["primaryAccounts"]["urn:ietf:params:jmap:mail"].clone();
    let mut read = 0;
    while read < count {
        let ids = json!({ "resultOf": "q", "name": "Email/query", "path": "/ids" });
        let calls = json!([
            ["Email/query", { "accountId": account, "sort": [{ "property": "subject" }], "position": read, "limit": 100 }, "q"],
            ["Email/get", { "accountId": account, "#ids": ids, "fetchAllBodyValues": true }, "e"],
            ["SearchSnippet/get", { "accountId": account, "#emailIds": ids, "filter": { "text": "hello" } }, "s"],
        ]);
        let answers = ask(world, "--http2", calls);
        let got = answers[1]["list"].as_array().unwrap().len();
        assert!(got > 0 && answers[1]["notFound"] == json!([]), "{read} of {count}: {}", answers[1]["notFound"]);
        read += got;
    }
    assert_eq!(read, count);
}
