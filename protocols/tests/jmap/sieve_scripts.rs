//! Sieve scripts of an account.

use super::account::{ANN, Account};
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use protocols_jmap::{SieveFailure, text_id};
use serde_json::{Value, json};

fn set(account: &mut Account, arguments: Value) -> Value {
    account.call("SieveScript/set", arguments).unwrap()
}

/// Creates a script and gives its id.
fn add(account: &mut Account, name: &str, text: &str, is_active: bool) -> String {
    let blob = account.upload(text.as_bytes());
    let mut arguments = json!({ "create": { "k": { "name": name, "blobId": blob } } });
    if is_active {
        arguments["onSuccessActivateScript"] = json!("#k");
    }
    let response = set(account, arguments);
    let created = &response["created"]["k"];
    assert_eq!(created["isActive"], is_active, "{response}");
    created["id"].as_str().unwrap().to_owned()
}

/// Names of all scripts; the active one with `*`.
fn names(account: &mut Account) -> String {
    let got = account.call("SieveScript/get", json!({ "ids": null })).unwrap();
    let name = |script: &Value| {
        let mark = if script["isActive"] == true { "*" } else { "" };
        format!("{}{mark}", script["name"].as_str().unwrap())
    };
    let mut names: Vec<String> = got["list"].as_array().unwrap().iter().map(name).collect();
    names.sort();
    names.join(" ")
}

#[test]
fn the_text_of_a_script_is_a_blob_whose_id_never_names_another_text() {
    let mut account = Account::new();
    let id = add(&mut account, "a", "keep;", false);
    let got = account.call("SieveScript/get", json!({ "ids": [id, "x"] })).unwrap();
    assert_eq!(got["notFound"], json!(["x"]));
    let blob = got["list"][0]["blobId"].as_str().unwrap().to_owned();
    assert_eq!(account.download(&blob), b"keep;");
    let copy = set(&mut account, json!({ "create": { "k": { "name": "b", "blobId": blob } } }));
    assert_eq!(copy["created"]["k"].get("blobId"), None, "{copy}");
    let other = account.upload(b"stop;");
    let updated = set(&mut account, json!({ "update": { &id: { "blobId": other } } }));
    let new = updated["updated"][&id]["blobId"].as_str().unwrap();
    assert!(new != blob && new != other);
    assert_eq!((account.download(new), account.download(&blob)), (b"stop;".to_vec(), b"keep;".to_vec()));
}

#[test]
fn at_most_one_script_is_active_and_it_is_not_destroyed() {
    let mut account = Account::new();
    let a = add(&mut account, "a", "keep;", true);
    let b = add(&mut account, "b", "keep;", true);
    assert_eq!(names(&mut account), "a b*");
    let refused = set(&mut account, json!({ "destroy": [b], "onSuccessDeactivateScript": true }));
    assert_eq!(refused["notDestroyed"][&b]["type"], "sieveIsActive");
    assert_eq!(names(&mut account), "a b*", "nothing is deactivated when a change fails");
    let response = set(&mut account, json!({ "onSuccessActivateScript": a }));
    assert_eq!(response["updated"], json!({ &a: { "isActive": true }, &b: { "isActive": false } }));
    set(&mut account, json!({ "destroy": [b], "onSuccessActivateScript": "nonexistent" }));
    assert_eq!(names(&mut account), "a*");
    set(&mut account, json!({ "onSuccessDeactivateScript": true }));
    assert_eq!(names(&mut account), "a");
}

#[test]
fn activating_null_deactivates_only_in_a_call_without_changes() {
    let mut account = Account::new();
    let id = add(&mut account, "a", "keep;", true);
    set(&mut account, json!({}));
    set(&mut account, json!({ "update": { &id: { "name": "b" } }, "onSuccessActivateScript": null }));
    set(&mut account, json!({ "onSuccessActivateScript": null, "onSuccessDeactivateScript": false }));
    assert_eq!(names(&mut account), "b*");
    let response = set(&mut account, json!({ "onSuccessActivateScript": null }));
    assert_eq!(response["updated"], json!({ &id: { "isActive": false } }));
    assert_eq!(names(&mut account), "b");
}

#[test]
fn names_are_unique_and_bad_scripts_are_refused_with_the_places_of_their_errors() {
    let mut account = Account::new();
    let id = add(&mut account, "a", "keep;", false);
    let (good, bad) = (account.upload(b"keep;"), account.upload(b"keep;\n  nonsense;\n"));
    let response = set(
        &mut account,
        json!({ "create": {
            "same": { "name": "a", "blobId": good }, "bad": { "name": "b", "blobId": bad }, "none": { "name": "c" },
            "control": { "name": "c\td", "blobId": good }, "active": { "isActive": true, "blobId": good },
            "unnamed": { "blobId": good },
        } }),
    );
    let refused = &response["notCreated"];
    assert_eq!((&refused["same"]["type"], &refused["same"]["existingId"]), (&json!("alreadyExists"), &json!(id)));
    assert_eq!(refused["bad"]["type"], "invalidSieve");
    assert!(refused["bad"]["description"].as_str().unwrap().starts_with("line 2, column 3: "), "{refused}");
    for name in ["none", "control", "active"] {
        assert_eq!(refused[name]["type"], "invalidProperties", "{name}");
    }
    assert_eq!(response["created"]["unnamed"]["name"], response["created"]["unnamed"]["id"]);
    let mut validate = |blob: &str| account.call("SieveScript/validate", json!({ "blobId": blob })).unwrap();
    assert_eq!(validate(&good)["error"], Value::Null);
    assert_eq!(validate(&bad)["error"]["type"], "invalidSieve");
    assert_eq!(validate("U1")["error"]["type"], "blobNotFound");
}

#[test]
fn a_script_with_too_many_redirects_is_stored_and_validates_with_a_warning() {
    let mut account = Account::new();
    let text = "redirect \"a@x.test\"; redirect \"b@x.test\";\nredirect \"c@x.test\";";
    add(&mut account, "a", text, true);
    let blob = account.upload(text.as_bytes());
    let response = account.call("SieveScript/validate", json!({ "blobId": blob })).unwrap();
    assert_eq!(response["error"], Value::Null);
    let warning = response["warnings"][0].as_str().unwrap();
    assert!(warning.starts_with("line 2, column 1: ") && warning.contains("at most 2 addresses"), "{warning}");
}

#[test]
fn scripts_are_found_by_name_and_activity_and_sorted() {
    let mut account = Account::new();
    let ids = ["Work", "home", "homework"].map(|name| add(&mut account, name, "keep;", name == "home"));
    let mut query = |arguments: Value| account.call("SieveScript/query", arguments).unwrap()["ids"].clone();
    let by_name = json!([{ "property": "name", "isAscending": false }]);
    assert_eq!(query(json!({ "filter": { "name": "WORK" }, "sort": by_name })), json!([ids[2], ids[0]]));
    assert_eq!(query(json!({ "filter": { "isActive": true } })), json!([ids[1]]));
    let by_activity = json!([{ "property": "isActive", "isAscending": false }, { "property": "name" }]);
    assert_eq!(query(json!({ "sort": by_activity })), json!([ids[1], ids[0], ids[2]]));
    assert_eq!(
        account.call("SieveScript/query", json!({ "sort": [{ "property": "size" }] })),
        Err("unsupportedSort".into())
    );
}

#[test]
fn the_failure_of_a_script_is_shown_until_the_script_is_changed() {
    let mut account = Account::new();
    let id = add(&mut account, "a", "keep;", true);
    let other = add(&mut account, "b", "stop;", false);
    let what = SieveFailure {
        blob_id: text_id("keep;"),
        failed_at: 1_700_000_000_000,
        message_id: "m1".into(),
        line: 3,
        description: "no".into(),
    };
    let change = ObjectChange { id: id.clone().into_bytes(), action: ObjectAction::Create(what.encode()) };
    let changes = ObjectChanges { kind: Kind::SIEVE_FAILURE, if_in_state: None, changes: vec![change] };
    account.change(MailboxCommand::Objects { account: ANN, changes });
    let got = account.call("SieveFailure/get", json!({ "ids": [id, other] })).unwrap();
    let shown = json!([{
        "id": id, "blobId": what.blob_id, "failedAt": "2023-11-14T22:13:20Z", "messageId": "m1", "line": 3, "description": "no",
    }]);
    assert_eq!((&got["list"], &got["notFound"]), (&shown, &json!([other])));
    set(&mut account, json!({ "onSuccessActivateScript": other }));
    let list =
        |account: &mut Account| account.call("SieveFailure/get", json!({ "ids": null })).unwrap()["list"].clone();
    assert_eq!(list(&mut account), shown, "the text is the same");
    let blob = account.upload(b"discard;");
    set(&mut account, json!({ "update": { &id: { "blobId": blob } } }));
    assert_eq!(list(&mut account), json!([]));
}
