//! Defaults in /set, and the values in refusals. `tests/tests/clients/jmap_set.py` has the rules for all types.

use super::account::{ANN, Account};
use model::mailbox::MailboxCommand;
use model::{Flags, UidSet};
use protocols_jmap::RequestError;
use protocols_jmap::limits::jmap::MESSAGES_IN_SET_MAX;
use serde_json::{Map, Value, json};

#[test]
fn defaults_are_reported_on_create_and_restored_by_null() {
    let mut account = Account::new();
    let new = json!({ "name": "Ann", "email": "ann@example.org", "textSignature": "Bye" });
    let set = account.call("Identity/set", json!({ "create": { "a": new } })).unwrap();
    let id = set["created"]["a"]["id"].as_str().unwrap();
    let added = json!({ "id": id, "mayDelete": true, "replyTo": null, "bcc": null, "htmlSignature": "" });
    assert_eq!(set["created"]["a"], added);
    account.call("Identity/set", json!({ "update": { id: { "textSignature": null } } })).unwrap();
    assert_eq!(account.call("Identity/get", json!({ "ids": [id] })).unwrap()["list"][0]["textSignature"], "");
}

#[test]
fn refusals_of_sizes_are_permanent_and_state_the_limit() {
    let mut account = Account::new();
    let identity = |bytes: usize| json!({ "textSignature": "x".repeat(bytes) });
    let set = account.call("Identity/set", json!({ "create": { "a": identity(300_000) } })).unwrap();
    assert_eq!(set["notCreated"]["a"]["description"], "an object is limited to 262144 octets");
    let many: Map<String, Value> = (0..6).map(|name| (name.to_string(), identity(200_000))).collect();
    assert_eq!(account.call("Identity/set", json!({ "create": many })), Err("requestTooLarge".into()));
    let problem = RequestError::Limit("maxCallsInRequest").to_problem();
    assert_eq!(problem["detail"], "the request exceeds maxCallsInRequest (64)");
}

#[test]
fn an_email_of_more_copies_than_one_entry_takes_is_refused_alone() {
    let mut account = Account::new();
    account.append("INBOX", Flags::NONE, 1, "Subject: many\r\n\r\n");
    account.append("Sent", Flags::NONE, 2, "Subject: one\r\n\r\n");
    let ids = account.query(json!({ "sort": [{ "property": "receivedAt" }] }));
    let (source, destination) = (account.folder("INBOX"), account.folder("INBOX"));
    for doubling in 0..=MESSAGES_IN_SET_MAX.ilog2() {
        let uids = UidSet::range(1, 1 << doubling);
        account.change(MailboxCommand::Copy { account: ANN, source, destination, uids, remove: false });
    }

    let set = account.call("Email/set", json!({ "destroy": ids })).unwrap();
    assert_eq!((&set["notDestroyed"][&ids[0]]["type"], &set["destroyed"]), (&json!("tooLarge"), &json!([ids[1]])));
}
