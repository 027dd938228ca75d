//! How long mailboxes keep their mail. The site's default here is a week for Trash.

use super::account::Account;
use serde_json::{Value, json};

fn shown(account: &mut Account, name: &str) -> Value {
    let id = account.mailbox(name)["id"].clone();
    let got = account.call("MailboxRetention/get", json!({ "ids": [id] })).unwrap();
    json!(["days", "defaultSeconds", "seconds", "maySet"].map(|name| got["list"][0][name].clone()))
}

/// The type of the error, or null.
fn set(account: &mut Account, name: &str, patch: Value) -> Value {
    let id = account.mailbox(name)["id"].as_str().unwrap().to_owned();
    let set = account.call("MailboxRetention/set", json!({ "update": { (id.clone()): patch } })).unwrap();
    set["notUpdated"][&id]["type"].clone()
}

#[test]
fn a_choice_overrides_the_default_and_follows_a_rename() {
    let account = &mut Account::new();
    assert_eq!(shown(account, "Archive"), json!([null, null, null, true]));
    for (days, seconds) in [(json!(2), json!(172_800)), (json!(0), Value::Null), (Value::Null, json!(604_800))] {
        assert_eq!(set(account, "Trash", json!({ "days": days })), Value::Null);
        assert_eq!(shown(account, "Trash"), json!([days, 604_800, seconds, true]));
    }
    set(account, "Archive", json!({ "days": 1 }));
    let id = account.mailbox("Archive")["id"].as_str().unwrap().to_owned();
    account.call("Mailbox/set", json!({ "update": { (id): { "name": "Old" } } })).unwrap();
    assert_eq!(shown(account, "Old"), json!([1, null, 86_400, true]));
}

#[test]
fn wrong_choices_and_those_for_drafts_are_refused() {
    let account = &mut Account::new();
    for days in [json!(-1), json!(1.5), json!("30"), json!(3651), json!(1_u64 << 32)] {
        assert_eq!(set(account, "Trash", json!({ "days": days })), "invalidProperties");
    }
    assert_eq!(set(account, "Trash", json!({ "seconds": 1 })), "invalidProperties");
    assert_eq!(set(account, "Drafts", json!({ "days": 1 })), "forbidden");
    assert_eq!(shown(account, "Drafts"), json!([null, null, null, false]));
}
