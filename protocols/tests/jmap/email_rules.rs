//! Rules of RFC 8621 that clients rely on when they import, parse, list and write Emails.

use super::account::{ANN, Account};
use model::Flags;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use protocols_jmap::limits::jmap::SUBMISSIONS_KEPT_MAX;
use serde_json::{Value, json};

const PNG: &[u8] = b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR";

fn inbox(account: &mut Account) -> Value {
    json!({ account.mailbox("Inbox")["id"].as_str().unwrap(): true })
}

fn get(account: &mut Account, id: &Value) -> Value {
    account.call("Email/get", json!({ "ids": [id], "fetchAllBodyValues": true })).unwrap()["list"][0].take()
}

/// The new Email, or the error.
fn add(account: &mut Account, (method, list): (&str, &str), mut email: Value) -> Value {
    email["mailboxIds"] = inbox(account);
    let set = account.call(method, json!({ list: { "e": email } })).unwrap();
    set["created"]["e"].get("id").map_or_else(|| set["notCreated"]["e"].clone(), |id| get(account, id))
}

fn create(account: &mut Account, email: Value) -> Value {
    add(account, ("Email/set", "create"), email)
}

fn import(account: &mut Account, bytes: &[u8]) -> Value {
    let email = json!({ "blobId": account.upload(bytes) });
    add(account, ("Email/import", "emails"), email)
}

#[test]
fn import_and_parse_know_a_message_from_other_bytes() {
    let mut account = Account::new();
    let message = b"Received: by a;\r\n Thu, 2 Jan 2020 04:04:05 +0100\r\nReceived: by b; 1 Jan 2020 00:00 Z\r\n\r\nx";
    assert_eq!(import(&mut account, message)["receivedAt"], "2020-01-02T03:04:05Z");
    assert_eq!(import(&mut account, b"From a Thu Jan  2 04:04:05 2020\nSubject: mbox\n\nx")["subject"], "mbox");
    assert_eq!(import(&mut account, PNG)["type"], "invalidEmail");
    let wrong = add(&mut account, ("Email/import", "emails"), json!({ "blobId": "U0", "keywords": 1, "size": 1 }));
    assert_eq!(wrong["properties"], json!(["blobId", "keywords", "size"]));
    let (good, bad) = (account.upload(message), account.upload(PNG));
    let parsed = account.call("Email/parse", json!({ "blobIds": [good, bad], "properties": ["id"] })).unwrap();
    assert_eq!((&parsed["parsed"], &parsed["notParsable"]), (&json!({ good: { "id": null } }), &json!([bad])));
}

#[test]
fn decoded_names_have_no_control_characters() {
    let name = "=?utf-8?q?a=0D=0A=00b?=";
    let message = format!("From: {name} <a@x>\r\nContent-Type: application/pdf; name=\"{name}\"\r\n\r\nx");
    let email = import(&mut Account::new(), message.as_bytes());
    assert_eq!([&email["from"][0]["name"], &email["attachments"][0]["name"]], ["ab", "ab"]);
}

#[test]
fn a_long_thread_of_one_second_is_in_the_order_of_arrival() {
    let (mut account, mut ids) = (Account::new(), Vec::new());
    for number in 0..1_001 {
        account.append(
            "INBOX",
            Flags::NONE,
            5,
            &format!("References: <a@x>\r\nSubject: a\r\n\r\n{}", "x".repeat(number)),
        );
    }
    for position in [0, 1_000] {
        ids.extend(account.query(json!({ "sort": [{ "property": "size" }], "position": position })));
    }
    let thread = get(&mut account, &json!(ids[0]))["threadId"].take();
    assert_eq!(account.call("Thread/get", json!({ "ids": [thread] })).unwrap()["list"][0]["emailIds"], json!(ids));
    assert_eq!(account.query(json!({ "sort": [{ "property": "receivedAt" }] })), ids[..1_000]);
    assert_eq!(account.query(json!({ "collapseThreads": true })), ids[1_000..]);
}

#[test]
fn a_new_email_has_defaults_and_its_errors_are_complete() {
    let mut account = Account::new();
    let part = json!([{ "blobId": account.upload(b"x") }]);
    let email = create(&mut account, json!({ "textBody": part, "htmlBody": part, "messageId": null, "sentAt": null }));
    assert_eq!([&email["textBody"][0]["type"], &email["htmlBody"][0]["type"]], ["text/plain", "text/html"]);
    assert!(email["messageId"].is_array() && email["sentAt"].is_string(), "{email}");
    let wrong = create(&mut account, json!({ "to": 1, "keywords": 1, "textBody": 1, "size": 1 }));
    assert_eq!(wrong["properties"], json!(["keywords", "size", "textBody", "to"]));
    let missing = create(&mut account, json!({ "attachments": [{ "blobId": "U0" }, { "blobId": "U1" }] }));
    assert_eq!(missing["notFound"], json!(["U0", "U1"]));
    let (parts, text) = (vec![json!({ "partId": "1" }); 201], "x".repeat(100_000));
    let large = create(&mut account, json!({ "attachments": parts, "bodyValues": { "1": { "value": text } } }));
    assert_eq!(large["description"], "the texts of a call are limited to 20000000 bytes");
}

#[test]
fn edits_of_a_fetched_email_go_into_a_new_one_and_never_into_the_old() {
    let mut account = Account::new();
    let mut email = import(&mut account, b"Subject: old\r\n\r\nold text");
    let (id, part) = (email["id"].as_str().unwrap().to_owned(), email["textBody"][0].clone());
    (email["subject"], email["bodyValues"]["0"]["value"]) = (json!("new"), json!("new text"));
    let set = account.call("Email/set", json!({ "update": { &id: email } })).unwrap();
    assert_eq!(set["notUpdated"][&id]["properties"], json!(["bodyValues", "subject"]));
    let new = create(&mut account, email.clone());
    assert_eq!([&new["subject"], &new["bodyValues"]["0"]["value"]], ["new", "new text"]);

    let forward = json!({ "textBody": [{ "partId": "0" }], "attachments": [part], "bodyValues": email["bodyValues"] });
    let texts = create(&mut account, forward)["bodyValues"].take();
    assert_eq!([&texts["1"]["value"], &texts["2"]["value"]], ["new text", "old text"]);
    (email["bodyStructure"], email["attachments"]) = (part, json!([{ "blobId": account.upload(PNG) }]));
    assert_eq!(create(&mut account, email)["type"], "invalidProperties");
}

#[test]
fn old_submissions_make_room_unless_they_are_queued() {
    let mut account = Account::new();
    let email = import(&mut account, b"From: ann@example.org\r\nTo: bob@x.test\r\n\r\nx");
    let send = json!({ "create": { "s": { "emailId": email["id"], "identityId": "own" } } });
    let queued = account.call("EmailSubmission/set", send.clone()).unwrap()["created"]["s"]["id"].take();
    let now = account.now;
    for numbers in Vec::from_iter(1..SUBMISSIONS_KEPT_MAX).chunks(250) {
        let finished = |number: &u64| ObjectChange {
            id: number.to_string().into(),
            action: ObjectAction::Create(json!({ "sendAt": now + number }).to_string().into()),
        };
        let changes = numbers.iter().map(finished).collect();
        let changes = ObjectChanges { kind: Kind::SUBMISSION, if_in_state: None, changes };
        account.change(MailboxCommand::Objects { account: ANN, changes });
    }
    assert!(account.call("EmailSubmission/set", send).unwrap()["notCreated"].is_null());
    let found = account.call("EmailSubmission/get", json!({ "ids": [queued, "1", "1000"] })).unwrap();
    assert_eq!(found["notFound"], json!(["1"]));
}

#[test]
fn a_missing_mailbox_is_named_along_with_other_invalid_properties() {
    let mut account = Account::new();
    let id = import(&mut account, b"Subject: x\r\n\r\nx")["id"].as_str().unwrap().to_owned();
    let wrong = json!({ "mailboxIds": { "F999": true }, "keywords": 1 });
    let set = account.call("Email/set", json!({ "create": { "e": wrong }, "update": { &id: wrong } })).unwrap();
    for error in [&set["notCreated"]["e"], &set["notUpdated"][&id]] {
        assert_eq!(error["properties"], json!(["keywords", "mailboxIds"]));
    }
}

#[test]
fn the_emails_of_a_call_share_the_limit_of_texts() {
    let mut account = Account::new();
    let (mailboxes, values) = (inbox(&mut account), json!({ "1": { "value": "x".repeat(100_000) } }));
    let email = |count: usize| {
        let parts = vec![json!({ "partId": "1" }); count];
        json!({ "mailboxIds": mailboxes, "bodyValues": values, "attachments": parts })
    };
    let set = account.call("Email/set", json!({ "create": { "a": email(1), "b": email(200) } })).unwrap();
    assert!(set["created"]["a"].is_object());
    assert_eq!(set["notCreated"]["b"]["type"], "tooLarge");
}

#[test]
fn a_repeated_field_of_a_part_is_found_among_many_others() {
    let mut part = json!({ "partId": "1", "location": "abcdefg ".repeat(500_000), "header:content-location": "a" });
    for number in 0..100_000 {
        part[format!("header:A{number}")] = json!("a");
    }
    let error = create(&mut Account::new(), json!({ "bodyValues": { "1": { "value": "x" } }, "bodyStructure": part }));
    assert_eq!(error["description"], "this field is already set by other properties");
}
