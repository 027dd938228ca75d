//! The Blob extension (RFC 9404).

use super::account::Account;
use protocols_jmap::ids;
use serde_json::{Value, json};

const FOX: &str = "The quick brown fox jumped over the lazy dog.";

fn get(account: &mut Account, id: &str, mut arguments: Value) -> Value {
    arguments["ids"] = json!([id]);
    let mut blob = account.call("Blob/get", arguments).unwrap()["list"][0].take();
    blob.as_object_mut().unwrap().remove("id");
    blob
}

#[test]
fn blobs_are_made_of_others_by_creation_id() {
    let data = json!([
        { "data:asText": "How" },
        { "blobId": "#fox", "offset": 3, "length": 7 },
        { "data:asText": "was t" },
        { "blobId": "#fox", "offset": 1, "length": 1 },
        { "data:asBase64": "YXQ/" },
    ]);
    let create = json!({ "cat": { "data": data }, "fox": { "data": [{ "data:asText": FOX }] }, "nil": { "data": [] } });
    let responses = Account::new().request(json!([
        ["Blob/upload", { "accountId": "A7", "create": create }, "0"],
        ["Blob/get", { "accountId": "A7", "ids": ["#cat", "#nil", "none"] }, "1"],
    ]));
    let got = &responses[1][1];
    assert_eq!(got["list"][0]["data:asText"], "How quick was that?");
    assert_eq!((&got["list"][1]["size"], &got["notFound"]), (&json!(0), &json!(["none"])));
}

#[test]
fn invalid_sources_are_refused() {
    let mut account = Account::new();
    let fox = account.upload(FOX.as_bytes());
    for (data, error) in [
        (json!([{ "data:asBase64": "?" }]), "invalidProperties"),
        (json!([{ "data:asText": "a", "blobId": fox }]), "invalidProperties"),
        (json!([{ "blobId": fox, "offset": 46 }]), "invalidProperties"),
        (json!([{ "blobId": fox, "offset": 1, "length": u64::MAX }]), "invalidProperties"),
        (json!([{ "blobId": "#new" }]), "invalidProperties"),
        (json!([{ "blobId": "none" }]), "blobNotFound"),
        (json!(vec![json!({ "data:asText": "a" }); 65]), "tooLarge"),
    ] {
        let response = account.call("Blob/upload", json!({ "create": { "new": { "data": data } } })).unwrap();
        assert_eq!(response["notCreated"]["new"]["type"], error, "{data}");
    }
}

#[test]
fn ranges_have_digests_and_may_be_truncated_or_no_text() {
    let mut account = Account::new();
    let (fox, umlaut) = (account.upload(FOX.as_bytes()), account.upload("ä".as_bytes()));
    let range = json!({ "offset": 4, "length": 9, "properties": ["digest:sha", "digest:sha-256"] });
    let digests = json!({
        "digest:sha": "QiRAPtfyX8K6tm1iOAtZ87Xj3Ww=",
        "digest:sha-256": "gdg9INW7lwHK6OQ9u0dwDz2ZY/gubi0En0xlFpKt0OA=",
    });
    assert_eq!(get(&mut account, &fox, range), digests);
    for (range, text) in [(json!({ "offset": 41, "length": 5 }), "dog."), (json!({ "offset": 46 }), "")] {
        assert_eq!(get(&mut account, &fox, range), json!({ "data:asText": text, "isTruncated": true, "size": 45 }));
    }
    let half = json!({ "data:asBase64": "ww==", "isEncodingProblem": true, "size": 2 });
    assert_eq!(get(&mut account, &umlaut, json!({ "length": 1 })), half);
    let large = account.upload(&vec![0; 2 << 20]);
    assert_eq!(account.call("Blob/get", json!({ "ids": [large] })), Err("requestTooLarge".into()));
}

#[test]
fn an_attachment_is_read_decoded_and_leads_to_its_email() {
    let mut account = Account::new();
    let (inbox, data) = (ids::mailbox(account.folder("INBOX")), json!([{ "data:asText": FOX.repeat(9_000) }]));
    let email = json!({ "mailboxIds": { &inbox: true }, "attachments": [{ "blobId": "#file", "type": "a/b" }] });
    let responses = account.request(json!([
        ["Blob/upload", { "accountId": "A7", "create": { "file": { "data": data } } }, "0"],
        ["Email/set", { "accountId": "A7", "create": { "new": email } }, "1"],
    ]));
    let id = &responses[1][1]["created"]["new"]["id"];
    let got = account.call("Email/get", json!({ "ids": [id] })).unwrap();
    let part = got["list"][0]["attachments"][0]["blobId"].as_str().unwrap();
    let range = json!({ "offset": 45 * 2_000, "length": 45 * 6_000 });
    assert!(get(&mut account, part, range) == json!({ "data:asText": FOX.repeat(6_000), "size": 45 * 9_000 }));
    let found = account.call("Blob/lookup", json!({ "ids": [part], "typeNames": ["Email", "Mailbox"] })).unwrap();
    assert_eq!(found["list"][0]["matchedIds"], json!({ "Email": [id], "Mailbox": [inbox] }));
    assert_eq!(account.call("Blob/lookup", json!({ "ids": [], "typeNames": ["Cat"] })), Err("unknownDataType".into()));
}
