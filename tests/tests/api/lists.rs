//! Large lists, made by the API and the command line: each member gets a message once, however it arrives.

use super::client::Client;
use super::run;
use super::site::{ANN, Site};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::ops::Range;

const ALL: &str = "all@example.org";

fn addresses(numbers: Range<usize>, domain: &str) -> Vec<String> {
    numbers.map(|number| format!("firstname.lastname{number:05}@{domain}")).collect()
}

/// Just small enough to travel inside an entry.
fn message() -> Vec<u8> {
    format!("From: {ANN}\r\nSubject: to all\r\n\r\n{}", "Dear all\r\n".repeat(3_000)).into_bytes()
}

fn start() -> Site {
    let site = Site::start("", &[]);
    site.imap().append("Drafts", "\\Draft", &message()).unwrap();
    site
}

fn add_alias(site: &Site, name: &str, targets: &[String]) {
    run(&site.node, &format!("alias add {name}@example.org {}", targets.join(" ")));
}

fn import(site: &Site, accounts: &[String]) {
    let lines = accounts.iter().map(|address| format!("{address},{{SSHA}}KxIOPAIn+o4m0kZzybBPf63xkNhtkyUW\n"));
    let file = site.directory.path().join("accounts.csv");
    std::fs::write(&file, format!("address,hash\n{}", String::from_iter(lines))).unwrap();
    run(&site.node, &format!("account import {}", file.display()));
}

fn messages_of(admin: &Client, address: &str) -> Value {
    admin.get(&format!("/quotas/{address}"))["used_messages"].clone()
}

/// The list has all members itself, and some again through a nested list and a group.
fn each_member_gets_each_message_once(local: usize, outside: usize) {
    let (site, local, outside) = (start(), addresses(0..local, "example.org"), addresses(0..outside, "example.net"));
    import(&site, &local);
    run(&site.node, &format!("group add board {}", local[..2].join(" ")));
    add_alias(&site, "some", &[&outside[..outside.len() / 2], &["group:Board".to_owned()]].concat());
    let targets = [&local[1..], &outside, &["some@example.org".to_owned()]].concat();
    let admin = Client::token(&site.node, "test --role admin");
    admin.call(&format!("PUT /aliases/{ALL}"), json!({ "targets": targets })).ok();
    let to = [ALL, "some@example.org", &local[0].replace('@', "+news@")];
    for service in ["smtp", "submission", "lmtp"] {
        site.smtp(service).deliver(ANN, &to, &message()).unwrap().expect(250).unwrap();
    }
    assert_eq!(site.submit(&to), Value::Null);
    site.wait_for_empty_queue();
    let mut relayed: BTreeMap<String, usize> = BTreeMap::new();
    site.relay.counts().recipients.into_iter().for_each(|to| *relayed.entry(to).or_default() += 1);
    assert!(relayed.len() == outside.len() && relayed.values().all(|copies| *copies == 4), "{}", relayed.len());
    for address in &local {
        assert_eq!(messages_of(&admin, address), 4, "{address}");
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_list_of_several_queue_rows_gets_its_mail_once_by_every_protocol() {
    each_member_gets_each_message_once(5, 3_100);
}

#[test]
#[ignore = "long: .ci/full runs it"]
fn a_list_of_ten_thousand_accounts_and_as_many_others_gets_its_mail_once() {
    each_member_gets_each_message_once(10_000, 10_000);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_list_that_no_message_could_reach_is_refused_when_it_is_made_or_permanently() {
    let site = start();
    add_alias(&site, "one", &addresses(0..15_000, "example.net"));
    add_alias(&site, "two", &addresses(0..1, "example.com"));
    let nest = ["alias", "add", ALL, "one@example.org", "two@example.org"];
    assert!(site.node.cli(&nest).status.success());
    run(&site.node, &format!("alias member add two@example.org {}", addresses(0..15_000, "example.com").join(" ")));
    let refusal = String::from_utf8(site.node.cli(&nest).stderr).unwrap();
    assert!(refusal.contains("30000 members (limit: 20000"), "{refusal}");

    let mut smtp = site.smtp("smtp");
    for transaction in [[("all", 550, "20000"), ("one", 250, "")], [("two", 250, ""), ("one", 452, "1700000 bytes")]] {
        smtp.command("MAIL FROM:<>").unwrap().expect(250).unwrap();
        for (list, code, limit) in transaction {
            let reply = smtp.command(&format!("RCPT TO:<{list}@example.org>")).unwrap().expect(code).unwrap();
            assert!(reply.text.contains(limit), "{}", reply.text);
        }
        smtp.command("RSET").unwrap();
    }
    for (to, limit) in [(&nest[2..3], "20000"), (&nest[3..], "1700000")] {
        let error = site.submit(to);
        assert!(error["type"] == "tooManyRecipients" && error.to_string().contains(limit), "{error}");
    }
    let tenant = Client::token(&site.node, "tenant --role domain-admin --domain example.org");
    assert_eq!(tenant.call(&format!("PUT /aliases/{ALL}"), json!({ "targets": ["group:staff"] })).status, 403);
}

#[test]
fn a_full_mailbox_does_not_defer_a_list_whose_other_members_have_the_message() {
    let site = start();
    import(&site, &addresses(0..64, "example.org"));
    // Members of one shard get their mail without the queue.
    let accounts: Vec<Value> = serde_json::from_str(&run(&site.node, "account list --json")).unwrap();
    let shard = &accounts.iter().find(|account| account["address"] == ANN).unwrap()["shard"];
    let other = accounts.iter().find(|account| account["shard"] == *shard && account["address"] != ANN).unwrap();
    let other = other["address"].as_str().unwrap();
    run(&site.node, &format!("alias add {ALL} {ANN} {other}"));
    run(&site.node, &format!("quota set {ANN} --messages 1"));
    for service in ["smtp", "lmtp"] {
        site.smtp(service).deliver("bob@example.net", &[ALL], &message()).unwrap().expect(250).unwrap();
    }
    run(&site.node, &format!("quota set {ANN} --unlimited"));
    site.node.cli(&["queue", "retry", "--all"]);
    site.wait_for_empty_queue();
    let admin = Client::token(&site.node, "test --role admin");
    // Ann has a draft and the quota warning too.
    assert_eq!([messages_of(&admin, ANN), messages_of(&admin, other)], [4, 2]);
}
