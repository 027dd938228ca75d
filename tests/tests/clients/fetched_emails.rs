//! What Email/get returns for real mail, Email/set accepts: as an update that changes nothing, and as a new Email.

use super::scheduled::start;
use super::submission::call;
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use tests::real_mail::real_mail;
use tests::sink::Sink;

const OF_HEADER: [&str; 9] = ["from", "sender", "to", "cc", "bcc", "replyTo", "subject", "inReplyTo", "references"];
const LISTS: [&str; 3] = ["textBody", "htmlBody", "attachments"];

/// Arguments of Email/get, as different clients have them.
fn views() -> [Value; 3] {
    let others = ["id", "mailboxIds", "headers", "bodyStructure", "bodyValues", "header:Received:all", "header:To"];
    let properties = [&OF_HEADER[..], &LISTS, &others].concat();
    let of_parts = ["partId", "blobId", "size", "type", "charset", "name", "cid", "disposition", "headers", "subParts"];
    [
        json!({ "fetchAllBodyValues": true }),
        json!({ "fetchTextBodyValues": true, "maxBodyValueBytes": 20 }),
        json!({ "properties": properties, "bodyProperties": of_parts }),
    ]
}

/// What a reader sees. A tab in a field becomes a space, a lone CR a line end, and an empty group nothing.
fn content(email: &Value) -> BTreeSet<String> {
    let fields = OF_HEADER.map(|name| format!("{name} {}", email[name]).replace("\\t", " ").replace("[]", "null"));
    let parts = LISTS.iter().flat_map(|list| email[list].as_array().unwrap()).map(|part| {
        let text = email["bodyValues"][part["partId"].as_str().unwrap()]["value"].as_str();
        let content = text.map_or_else(|| part["size"].to_string(), |text| text.replace(['\r', '\n'], ""));
        format!("{} {} {} {}", part["type"], part["name"], part["cid"], blake3::hash(content.as_bytes()))
    });
    parts.chain(fields).collect()
}

fn round_trip(sample: usize, step: usize) {
    let sink = Sink::start().unwrap();
    let (world, account) = start(&sink);
    let call = |method: &str, arguments| call(&world, &account, method, arguments);
    let get = |mut view: Value, ids: &[Value]| {
        view["ids"] = json!(ids);
        call("Email/get", view)["list"].as_array().unwrap().clone()
    };
    let mut imap = world.imap();
    for mail in real_mail(sample).iter().step_by(step) {
        imap.append("INBOX", "", &mail.bytes).unwrap();
    }
    let all = call("Email/query", json!({}))["ids"].as_array().unwrap().clone();
    assert!(!all.is_empty());
    for ids in all.chunks(50) {
        let read = |ids: &[Value]| Vec::from_iter(get(json!({ "fetchAllBodyValues": true }), ids).iter().map(content));
        let originals = read(ids);
        for view in views() {
            let emails = Map::from_iter(ids.iter().map(|id| id.as_str().unwrap().to_owned()).zip(get(view, ids)));
            let set = call("Email/set", json!({ "update": emails }));
            assert_eq!((&set["notUpdated"], &set["newState"]), (&Value::Null, &set["oldState"]));
            let set = call("Email/set", json!({ "create": emails }));
            // Two views can give the same bytes.
            let copy = |id: &str| match set["created"][id].get("id").or(set["notCreated"][id].get("existingId")) {
                Some(copy) => copy.clone(),
                None => panic!("{}: {}", emails[id]["subject"], set["notCreated"][id]),
            };
            let copies = read(&Vec::from_iter(ids.iter().map(|id| copy(id.as_str().unwrap()))));
            for original in &originals {
                assert!(copies.contains(original), "no copy has {original:?}");
            }
        }
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn fetched_emails_are_accepted_as_updates_and_as_new_ones() {
    round_trip(0, 3);
}

#[test]
#[ignore = "long: .ci/full runs it"]
fn fetched_emails_of_the_corpus_are_accepted() {
    round_trip(800, 1);
}
