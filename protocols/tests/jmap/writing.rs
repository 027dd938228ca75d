//! Writing and sending: new Emails, uploads, identities, submissions.

use super::account::Account;
use serde_json::{Value, json};

fn ids(account: &mut Account, names: &[&str]) -> Vec<String> {
    names.iter().map(|name| account.mailbox(name)["id"].as_str().unwrap().to_owned()).collect()
}

/// A letter in Drafts, and its id.
fn draft(account: &mut Account, more: Value) -> String {
    let drafts = ids(account, &["Drafts"]).remove(0);
    let mut email = json!({
        "mailboxIds": { drafts: true }, "keywords": { "$draft": true, "$seen": true },
        "from": [{ "name": "Ann", "email": "ann@example.org" }], "to": [{ "name": "Bób", "email": "bob@x.test" }],
        "bcc": [{ "email": "eve@x.test" }], "subject": "Grüße", "textBody": [{ "partId": "t", "type": "text/plain" }],
        "bodyValues": { "t": { "value": "Hello\nwörld" } },
    });
    email.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    let set = account.call("Email/set", json!({ "create": { "d": email } })).unwrap();
    set["created"]["d"]["id"].as_str().unwrap_or_else(|| panic!("{set}")).to_owned()
}

#[test]
fn a_letter_with_attachments_is_written_and_read_back() {
    let mut account = Account::new();
    let (picture, file) = (account.upload(&[0, 255, 13, 10]), account.upload("Ünicode".as_bytes()));
    let id = draft(
        &mut account,
        json!({
            "htmlBody": [{ "partId": "h", "type": "text/html" }],
            "bodyValues": { "t": { "value": "Hello\nwörld" }, "h": { "value": "<p>Hello<img src=\"cid:p1\">" } },
            "attachments": [
                { "blobId": picture, "type": "image/png", "cid": "p1", "disposition": "inline", "name": "p.png" },
                { "blobId": file, "type": "application/pdf", "disposition": "attachment", "name": "Ünicode näme.pdf" },
            ],
        }),
    );
    let asked = json!({ "ids": [id], "fetchAllBodyValues": true, "bodyProperties": ["partId", "blobId", "type", "name", "cid", "size"] });
    let email = account.call("Email/get", asked).unwrap()["list"][0].clone();
    assert_eq!((&email["subject"], &email["to"][0]["name"]), (&json!("Grüße"), &json!("Bób")));
    assert_eq!(email["keywords"], json!({ "$draft": true, "$seen": true }));
    assert!(email["messageId"][0].as_str().unwrap().ends_with("@mx.example.org"));
    assert_eq!(email["sentAt"], "2023-11-14T22:13:20Z");
    let part = email["textBody"][0]["partId"].as_str().unwrap();
    assert_eq!(email["bodyValues"][part]["value"], "Hello\nwörld");
    assert_eq!(email["htmlBody"][0]["type"], "text/html");
    let attachments = email["attachments"].as_array().unwrap();
    let found: Vec<_> = attachments.iter().map(|part| (part["name"].clone(), part["size"].clone())).collect();
    assert_eq!(found, [(json!("p.png"), json!(4)), (json!("Ünicode näme.pdf"), json!(8))]);
    assert_eq!(account.download(attachments[0]["blobId"].as_str().unwrap()), [0, 255, 13, 10]);
    assert_eq!(account.download(attachments[1]["blobId"].as_str().unwrap()), "Ünicode".as_bytes());
}

#[test]
fn what_cannot_be_written_says_why() {
    let mut account = Account::new();
    let drafts = ids(&mut account, &["Drafts"]).remove(0);
    let mailboxes = json!({ drafts: true });
    for (email, kind, properties) in [
        (json!({}), "invalidProperties", json!(["mailboxIds"])),
        (
            json!({ "mailboxIds": mailboxes, "subject": "a", "header:Subject:asText": "b" }),
            "invalidProperties",
            Value::Null,
        ),
        (json!({ "mailboxIds": mailboxes, "header:Content-Type": "text/html" }), "invalidProperties", Value::Null),
        (json!({ "mailboxIds": mailboxes, "id": "x" }), "invalidProperties", json!(["id"])),
        (json!({ "mailboxIds": mailboxes, "headers": [] }), "invalidProperties", json!(["headers"])),
        (json!({ "mailboxIds": mailboxes, "attachments": [{ "blobId": "U0" }] }), "blobNotFound", Value::Null),
        (
            json!({ "mailboxIds": mailboxes, "textBody": [{ "partId": "1" }] }),
            "invalidProperties",
            json!(["bodyValues"]),
        ),
        (
            json!({ "mailboxIds": mailboxes, "bodyStructure": { "subParts": 7 } }),
            "invalidProperties",
            json!(["bodyStructure"]),
        ),
    ] {
        let set = account.call("Email/set", json!({ "create": { "d": email } })).unwrap();
        let error = &set["notCreated"]["d"];
        assert_eq!(error["type"], kind, "{set}");
        assert!(properties.is_null() || error["properties"] == properties, "{set}");
    }
    assert!(account.query(json!({})).is_empty());
}

#[test]
fn uploads_become_messages_once_and_are_looked_into() {
    let mut account = Account::new();
    let inbox = ids(&mut account, &["Inbox"]).remove(0);
    let inner = "Subject: inner\r\n\r\ninner text";
    let outer = format!(
        "Subject: outer\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\nContent-Type: message/rfc822\r\n\r\n{inner}\r\n--b--\r\n"
    );
    let blob = account.upload(outer.as_bytes());
    let import = json!({ "emails": { "i": { "blobId": blob, "mailboxIds": { inbox.clone(): true }, "receivedAt": "2020-01-01T00:00:00Z" } } });
    let done = account.call("Email/import", import.clone()).unwrap();
    let id = done["created"]["i"]["id"].as_str().unwrap().to_owned();
    let again = account.call("Email/import", import).unwrap();
    assert_eq!(
        (&again["notCreated"]["i"]["type"], &again["notCreated"]["i"]["existingId"]),
        (&json!("alreadyExists"), &json!(id))
    );
    let email = account.call("Email/get", json!({ "ids": [id] })).unwrap()["list"][0].clone();
    assert_eq!(email["receivedAt"], "2020-01-01T00:00:00Z");
    let attached = email["attachments"][0]["blobId"].as_str().unwrap().to_owned();
    let asked = json!({ "blobIds": [attached, "B0"], "properties": ["subject", "textBody", "bodyValues"], "fetchTextBodyValues": true });
    let parsed = account.call("Email/parse", asked).unwrap();
    let message = &parsed["parsed"][&attached];
    assert_eq!((&message["subject"], &parsed["notFound"]), (&json!("inner"), &json!(["B0"])));
    assert!(message.get("id").is_none() && message["bodyValues"]["0"]["value"] == "inner text", "{message}");
    let text = message["textBody"][0]["blobId"].as_str().unwrap();
    assert_eq!(account.download(text), b"inner text");
    let bad = json!({ "emails": { "i": { "blobId": "U00", "mailboxIds": { inbox: true } } } });
    assert_eq!(account.call("Email/import", bad).unwrap()["notCreated"]["i"]["properties"], json!(["blobId"]));
}

#[test]
fn an_email_is_sent_without_its_hidden_recipients_and_filed_then() {
    let mut account = Account::new();
    let id = draft(&mut account, json!({}));
    let folders = ids(&mut account, &["Drafts", "Sent"]);
    let (drafts, sent) = (format!("mailboxIds/{}", folders[0]), format!("mailboxIds/{}", folders[1]));
    let responses = account.request(json!([[
        "EmailSubmission/set",
        {
            "accountId": "A7", "create": { "s": { "emailId": id, "identityId": "own" } },
            "onSuccessUpdateEmail": { "#s": { drafts: null, sent: true, "keywords/$draft": null } },
        },
        "c"
    ]]));
    assert_eq!(
        (responses.len(), &responses[1][0], &responses[1][2]),
        (2, &json!("Email/set"), &json!("c")),
        "{responses:?}"
    );
    assert_eq!(responses[0][1]["created"]["s"]["undoStatus"], "final");
    let queue = account.queue();
    assert_eq!(queue.len(), 1);
    assert_eq!(queue[0].0, ["bob@x.test", "eve@x.test"]);
    assert!(queue[0].1.contains("To: ") && !queue[0].1.to_lowercase().contains("eve@"), "{}", queue[0].1);
    let email = account.call("Email/get", json!({ "ids": [id], "properties": ["mailboxIds", "keywords"] })).unwrap();
    assert_eq!(email["list"][0]["mailboxIds"], json!({ folders[1].as_str(): true }));
    assert_eq!(email["list"][0]["keywords"], json!({ "$seen": true }));
    let all = account.call("EmailSubmission/get", json!({ "ids": null })).unwrap();
    assert_eq!(all["list"][0]["deliveryStatus"]["bob@x.test"]["delivered"], "queued");
    assert_eq!(
        account.call("EmailSubmission/query", json!({ "filter": { "undoStatus": "pending" } })).unwrap()["ids"],
        json!([])
    );
}

#[test]
fn a_message_that_is_held_can_be_taken_back_until_it_leaves() {
    let mut account = Account::new();
    let id = draft(&mut account, json!({}));
    let envelope = json!({
        "mailFrom": { "email": "ann@example.org", "parameters": { "HOLDFOR": "60" } }, "rcptTo": [{ "email": "bob@x.test" }],
    });
    let create = json!({ "create": { "s": { "emailId": id, "identityId": "own", "envelope": envelope } } });
    let send = |account: &mut Account| {
        let set = account.call("EmailSubmission/set", create.clone()).unwrap();
        assert_eq!(set["created"]["s"]["undoStatus"], "pending", "{set}");
        set["created"]["s"]["id"].as_str().unwrap().to_owned()
    };
    let cancel = |id: &str| json!({ "update": { id: { "undoStatus": "canceled" } } });
    let first = send(&mut account);
    assert_eq!(account.queue().len(), 1);
    let set = account.call("EmailSubmission/set", cancel(&first)).unwrap();
    assert!(set["updated"].get(&first).is_some() && account.queue().is_empty(), "{set}");
    let shown = account.call("EmailSubmission/get", json!({ "ids": [first] })).unwrap();
    assert_eq!(shown["list"][0]["undoStatus"], "canceled");
    let second = send(&mut account);
    account.now += 61_000;
    let set = account.call("EmailSubmission/set", cancel(&second)).unwrap();
    assert_eq!(set["notUpdated"][&second]["type"], "cannotUnsend");
    assert_eq!(account.queue().len(), 1);
}

#[test]
fn nobody_sends_as_somebody_else() {
    let mut account = Account::new();
    let own = draft(&mut account, json!({}));
    let forged = draft(&mut account, json!({ "from": [{ "email": "bob@x.test" }] }));
    let mut refused = |submission: Value| {
        let set = account.call("EmailSubmission/set", json!({ "create": { "s": submission } })).unwrap();
        set["notCreated"]["s"]["type"].as_str().unwrap_or_else(|| panic!("{set}")).to_owned()
    };
    let to = |address: &str| json!([{ "email": address }]);
    let envelope = |from: &str, to: Value| json!({ "mailFrom": { "email": from }, "rcptTo": to });
    assert_eq!(refused(json!({ "emailId": forged, "identityId": "own" })), "forbiddenFrom");
    let as_bob = envelope("bob@x.test", to("a@x.test"));
    assert_eq!(refused(json!({ "emailId": own, "identityId": "own", "envelope": as_bob })), "forbiddenMailFrom");
    for (to, kind) in [
        (json!([]), "noRecipients"),
        (to("no address"), "invalidRecipients"),
        (to("a@nobody.test"), "invalidRecipients"),
    ] {
        let envelope = envelope("ann@example.org", to);
        assert_eq!(refused(json!({ "emailId": own, "identityId": "own", "envelope": envelope })), kind);
    }
    assert_eq!(refused(json!({ "emailId": "M0", "identityId": "own" })), "invalidProperties");
    assert!(account.queue().is_empty());
}

#[test]
fn a_stored_from_field_is_sent_with_no_other_author_in_it() {
    let submit = |from: &str| {
        let mut account = Account::new();
        account.append("Drafts", model::Flags::DRAFT, 5, &format!("To: a@x.test\r\nFrom: {from}\r\n\r\ntext\r\n"));
        let submission = json!({ "emailId": account.query(json!({}))[0], "identityId": "own" });
        let set = account.call("EmailSubmission/set", json!({ "create": { "s": submission } })).unwrap();
        account.queue().pop().map(|(_, message)| message).ok_or_else(|| set["notCreated"]["s"]["type"].clone())
    };
    assert_eq!(submit("<ann@example.org> Chief <bob@x.test>"), Err(json!("forbiddenFrom")));
    assert!(submit("bob@x.test Chief <ann@example.org>").unwrap().contains("From: \"bob@x.test Chief\" <ann@"));
    assert!(submit("ann@example.org\r\nX: y\rFrom: bob@x.test").unwrap().contains("X: y From: bob"));
}

#[test]
fn identities_and_the_vacation_response_are_kept() {
    let mut account = Account::new();
    let get = |account: &mut Account| account.call("Identity/get", json!({ "ids": null })).unwrap();
    let first = get(&mut account);
    assert_eq!(
        (&first["list"][0]["email"], &first["list"][0]["mayDelete"]),
        (&json!("ann@example.org"), &json!(false))
    );
    let set = json!({
        "create": { "a": { "name": "Sales", "email": "sales@example.org" }, "b": { "email": "bob@x.test" } },
        "update": { "own": { "textSignature": "-- \nAnn" } }, "destroy": ["own"],
    });
    let set = account.call("Identity/set", set).unwrap();
    let id = set["created"]["a"]["id"].as_str().unwrap().to_owned();
    assert_eq!(
        (&set["notCreated"]["b"]["type"], &set["notDestroyed"]["own"]["type"]),
        (&json!("forbiddenFrom"), &json!("forbidden"))
    );
    let all = get(&mut account);
    let signature =
        all["list"].as_array().unwrap().iter().find(|one| one["id"] == "own").unwrap()["textSignature"].clone();
    assert_eq!((all["list"].as_array().unwrap().len(), signature), (2, json!("-- \nAnn")));
    let changes = account.call("Identity/changes", json!({ "sinceState": first["state"] })).unwrap();
    assert_eq!((&changes["created"], &changes["updated"]), (&json!([id]), &json!(["own"])));
    let stale = json!({ "ifInState": first["state"], "destroy": [id] });
    assert_eq!(account.call("Identity/set", stale), Err("stateMismatch".into()));

    let away = json!({ "update": { "singleton": { "isEnabled": true, "textBody": "away" } }, "create": { "x": {} }, "destroy": ["singleton"] });
    let set = account.call("VacationResponse/set", away).unwrap();
    assert_eq!(
        (&set["notCreated"]["x"]["type"], &set["notDestroyed"]["singleton"]["type"]),
        (&json!("singleton"), &json!("singleton"))
    );
    let shown = account.call("VacationResponse/get", json!({ "ids": null })).unwrap();
    assert_eq!((&shown["list"][0]["isEnabled"], &shown["list"][0]["textBody"]), (&json!(true), &json!("away")));
}

#[test]
fn snippets_mark_what_was_looked_for() {
    let mut account = Account::new();
    let id = draft(&mut account, json!({}));
    let filter = json!({ "operator": "AND", "conditions": [{ "text": "WORLD grusse" }, { "operator": "NOT", "conditions": [{ "text": "hello" }] }] });
    let got = account.call("SearchSnippet/get", json!({ "filter": filter, "emailIds": [id, "M0"] })).unwrap();
    assert_eq!(got["list"][0]["preview"], "Hello <mark>wörld</mark>");
    assert_eq!((&got["list"][0]["subject"], &got["notFound"]), (&json!("<mark>Grüße</mark>"), &json!(["M0"])));
}

#[test]
fn a_snoozed_email_says_when_it_returns_as_long_as_it_waits() {
    let mut account = Account::new();
    let id = draft(&mut account, json!({}));
    let until = json!({ "until": "2026-01-02T03:04:05Z" });
    let patch = json!({ "snoozed": until });
    let set = account.call("Email/set", json!({ "update": { &id: patch } })).unwrap();
    assert_eq!(set["notUpdated"][&id]["type"], "invalidProperties");
    let create = json!({ "create": { "s": { "name": "Snoozed", "role": "snoozed" } } });
    let folder = account.call("Mailbox/set", create).unwrap()["created"]["s"]["id"].as_str().unwrap().to_owned();
    assert_eq!(account.mailbox("Snoozed")["role"], "snoozed");
    let inbox = ids(&mut account, &["Inbox"]).remove(0);
    let mut snooze = |mailbox: &str, snoozed: Value| {
        let patch = json!({ "mailboxIds": { mailbox: true }, "snoozed": snoozed });
        let set = account.call("Email/set", json!({ "update": { &id: patch } })).unwrap();
        assert_eq!(set["updated"], json!({ &id: null }), "{set}");
        let email = account.call("Email/get", json!({ "ids": [&id], "properties": ["snoozed"] })).unwrap();
        email["list"][0]["snoozed"].clone()
    };
    assert_eq!(snooze(&folder, until.clone()), until);
    let later = json!({ "until": "2027-01-02T03:04:05Z" });
    assert_eq!(snooze(&folder, later.clone()), later);
    assert_eq!(snooze(&inbox, later), Value::Null);
    assert_eq!(snooze(&folder, Value::Null), Value::Null);
}

#[test]
fn a_reminder_is_shown_and_cancelled() {
    let mut account = Account::new();
    let id = draft(&mut account, json!({}));
    let until = json!({ "until": "2026-01-02T03:04:05Z" });
    for value in [&until, &Value::Null] {
        let set = account.call("Email/set", json!({ "update": { &id: { "remind": value } } })).unwrap();
        assert!(set["notUpdated"].is_null(), "{set}");
        let got = account.call("Email/get", json!({ "ids": [&id], "properties": ["remind", "keywords"] })).unwrap();
        assert_eq!(&got["list"][0]["remind"], value);
        assert_eq!(got["list"][0]["keywords"]["$awaitinganswer"].is_null(), value.is_null());
    }
}

#[test]
fn a_calendar_names_its_method_in_its_type() {
    let mut account = Account::new();
    let drafts = ids(&mut account, &["Drafts"]).remove(0);
    let email = json!({
        "mailboxIds": { drafts: true }, "bodyStructure": { "partId": "c", "type": "text/calendar" },
        "bodyValues": { "c": { "value": "BEGIN:VCALENDAR\r\nMETHOD:REPLY\r\nEND:VCALENDAR" } },
    });
    let set = account.call("Email/set", json!({ "create": { "e": email } })).unwrap();
    let id = &set["created"]["e"]["id"];
    let asked = json!({ "ids": [id], "properties": ["header:Content-Type"] });
    let email = account.call("Email/get", asked).unwrap()["list"][0].clone();
    assert_eq!(email["header:Content-Type"], " text/calendar; method=\"REPLY\"; charset=utf-8");
}
