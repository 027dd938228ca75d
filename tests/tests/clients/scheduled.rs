//! Messages that are sent later: deleting one by any protocol cancels it, and the others leave with the Date of sending.

use super::jmap::{ask, curl, parse};
use super::world::{USER, World, listing};
use chrono::{DateTime, FixedOffset};
use serde_json::{Map, Value, json};
use std::time::{SystemTime, UNIX_EPOCH};
use tests::cluster::{PATIENCE, wait_until};
use tests::sink::Sink;

/// Starts a node whose mail goes to `sink`; with the id of its account.
pub fn start(sink: &Sink) -> (World, Value) {
    let world = World::start_with(&["curl"], &["--relay", &sink.address.to_string(), "--dns", "127.0.0.1:9"]);
    let session = parse(&curl(&world, "/jmap/session").run().ok());
    (world, session["primaryAccounts"]["urn:ietf:params:jmap:mail"].clone())
}

/// Ids of all Emails by their subjects.
pub fn emails(world: &World, account: &Value) -> Map<String, Value> {
    let ids = json!({ "resultOf": "q", "name": "Email/query", "path": "/ids" });
    let get = json!({ "accountId": account, "#ids": ids, "properties": ["subject"] });
    let found = ask(world, "--http2", json!([["Email/query", { "accountId": account }, "q"], ["Email/get", get, "g"]]));
    let all = found[1]["list"].as_array().unwrap().iter();
    all.map(|email| (email["subject"].as_str().unwrap().to_owned(), email["id"].clone())).collect()
}

#[test]
#[ignore = "needs curl and python3"]
fn a_scheduled_message_that_is_deleted_does_not_leave() {
    let sink = Sink::start().unwrap();
    let (world, account) = start(&sink);
    let mut imap = world.imap();
    for name in ["expunged", "flagged", "trashed", "restored", "archived", "destroyed", "undo", "uncopied", "nested"] {
        let message = format!("Date: Mon, 1 Jan 2024 09:00:00 +0100\r\nFrom: <{USER}>\r\nSubject: {name}\r\n\r\nx\r\n");
        imap.append("Sent", "", message.as_bytes()).unwrap();
    }
    imap.ok("SELECT Sent").unwrap();
    let ids = emails(&world, &account);
    // The time in which all of the following must be done, on a busy machine too.
    let seconds = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs() + 10;
    let until = DateTime::from_timestamp(seconds.cast_signed(), 0).unwrap();
    let submission = |(name, id): (&String, &Value)| {
        let later = json!({ "HOLDUNTIL": until.format("%Y-%m-%dT%H:%M:%SZ").to_string() });
        let hold = if name == "undo" { json!({ "HOLDFOR": "9" }) } else { later };
        let to = json!([{ "email": format!("{name}@example.net") }, { "email": USER }]);
        let envelope = json!({ "mailFrom": { "email": USER, "parameters": hold }, "rcptTo": to });
        (name.clone(), json!({ "emailId": id, "identityId": "own", "envelope": envelope }))
    };
    let create: Map<String, Value> = ids.iter().map(submission).collect();
    let calls = json!([
        ["EmailSubmission/set", { "accountId": account, "create": create, "onSuccessDestroyEmail": ["#uncopied"] }, "s"],
        ["Email/set", { "accountId": account, "destroy": [ids["destroyed"], ids["undo"]] }, "d"],
    ]);
    let created = ask(&world, "--http2", calls)[0]["created"].clone();
    let by_imap = ["UID STORE 1:2 +FLAGS (\\Deleted)", "UID EXPUNGE 1", "UID MOVE 3:4 Trash", "UID MOVE 5 Archive"];
    for command in
        by_imap.into_iter().chain(["CREATE Trash/old", "UID MOVE 9 Trash/old", "SELECT Trash", "UID MOVE 2 Sent"])
    {
        imap.ok(command).unwrap();
    }

    // Each has two queued messages, one for the relay and one for the mailbox here.
    let (cancelled, attempted) = ("scheduled message cancelled", "delivery attempt");
    wait_until("all are due", PATIENCE, || {
        [cancelled, attempted].iter().map(|line| world.log().matches(line).count()).sum::<usize>() == 2 * ids.len()
    });
    let mut counts = sink.counts();
    counts.recipients.sort();
    let sent = ["archived", "restored", "uncopied", "undo"];
    assert_eq!(counts.recipients, sent.map(|name| format!("RCPT TO:<{name}@example.net>")));
    let date = until.with_timezone(&FixedOffset::east_opt(3600).unwrap()).format("Date: %a, %d %b %Y %H:%M:%S %z");
    assert!(counts.dates.iter().filter(|field| **field == date.to_string()).count() >= 3, "{counts:?}");
    for name in ids.keys() {
        let get = json!({ "accountId": account, "ids": [created[name]["id"]] });
        let found = ask(&world, "--http2", json!([["EmailSubmission/get", get, "g"]]));
        let status = if sent.contains(&name.as_str()) { "final" } else { "canceled" };
        assert_eq!(found[0]["list"][0]["undoStatus"], status, "{name}");
    }
    let folders = world.finish();
    assert_eq!(listing(&folders, "INBOX"), sent.map(|name| format!("{name} ")));
    assert_eq!(listing(&folders, "Trash"), ["trashed D"]);
}
