//! Mailboxes: what IMAP calls folders, and their counts.

use super::account::Account;
use model::mailbox::{MailboxCommand, StoreMode};
use model::{AccountId, Flags};
use serde_json::{Value, json};

fn message(subject: &str) -> String {
    format!("Subject: {subject}\r\nMessage-ID: <{subject}@x>\r\n\r\ntext\r\n")
}

#[test]
fn mailboxes_have_roles_and_counts() {
    let mut account = Account::new();
    account.append("INBOX", Flags::NONE, 1, &message("one"));
    account.append("INBOX", Flags::SEEN, 2, &message("two"));
    account.append("INBOX", Flags::DELETED, 3, &message("three"));
    let inbox = account.mailbox("Inbox");
    assert_eq!(
        (&inbox["role"], &inbox["totalEmails"], &inbox["unreadEmails"]),
        (&json!("inbox"), &json!(2), &json!(1))
    );
    assert_eq!((&inbox["totalThreads"], &inbox["unreadThreads"]), (&json!(2), &json!(1)));
    assert_eq!(account.mailbox("Trash")["role"], "trash");
    assert_eq!(account.query(json!({ "filter": { "inMailbox": inbox["id"] } })).len(), 2);
}

/// One message twice in a folder, and copies whose flags differ, are one Email each.
#[test]
fn counts_agree_with_queries_whatever_was_copied() {
    let mut account = Account::new();
    account.append("INBOX", Flags::NONE, 1, &message("one"));
    account.append("INBOX", Flags::NONE, 1, &message("one"));
    account.append("INBOX", Flags::SEEN, 2, &message("two"));
    account.copy("INBOX", 3, "Archive", false);
    account.store("Archive", 1, StoreMode::Remove, Flags::SEEN, &[]);
    for name in ["Inbox", "Archive"] {
        let mailbox = account.mailbox(name);
        let all = json!({ "inMailbox": mailbox["id"] });
        let total = account.query(json!({ "filter": all })).len();
        let unread =
            json!({ "operator": "AND", "conditions": [all, { "notKeyword": "$seen" }, { "notKeyword": "$draft" }] });
        let unread = account.query(json!({ "filter": unread })).len();
        assert_eq!((&mailbox["totalEmails"], &mailbox["unreadEmails"]), (&json!(total), &json!(unread)), "{name}");
    }
}

#[test]
fn mailboxes_are_created_renamed_moved_and_destroyed() {
    let mut account = Account::new();
    let old = account.call("Mailbox/get", json!({ "ids": [] })).unwrap()["state"].clone();
    let made = account
        .call("Mailbox/set", json!({
            "ifInState": old,
            "create": { "b": { "name": "2026", "parentId": "#a" }, "a": { "name": "Work", "isSubscribed": false }, "x": { "name": "a/b" } },
        }))
        .unwrap();
    assert_eq!(made["notCreated"]["x"]["type"], "invalidProperties");
    let (work, year) = (made["created"]["a"]["id"].clone(), made["created"]["b"]["id"].clone());
    assert_eq!(account.mailbox("2026")["parentId"], work);
    assert_eq!(
        (&made["created"]["b"]["isSubscribed"], &made["created"]["a"]["isSubscribed"]),
        (&json!(true), &json!(false))
    );
    assert_ne!(made["newState"], old);
    let stale = account.call("Mailbox/set", json!({ "ifInState": old, "destroy": [year] }));
    assert_eq!(stale, Err("stateMismatch".into()));

    let id = work.as_str().unwrap();
    let set = account.call("Mailbox/set", json!({ "update": { id: { "name": "Old" } } })).unwrap();
    assert_eq!(set["updated"], json!({ id: null }));
    assert_eq!(account.mailbox("2026")["parentId"], work);
    let again = account.call("Mailbox/set", json!({ "create": { "k": { "name": "Old" } } })).unwrap();
    assert_eq!(again["notCreated"]["k"]["type"], "alreadyExists");
    let within = account.call("Mailbox/set", json!({ "update": { id: { "parentId": year } } })).unwrap();
    assert_eq!(within["notUpdated"][id]["type"], "invalidProperties");

    account.append("Old/2026", Flags::NONE, 1, &message("one"));
    let inbox = account.mailbox("Inbox")["id"].clone();
    let refused = account.call("Mailbox/set", json!({ "destroy": [work, year, inbox, "F99"] })).unwrap();
    let kind = |id: &Value| refused["notDestroyed"][id.as_str().unwrap()]["type"].as_str().unwrap();
    assert_eq!([kind(&work), kind(&year), kind(&inbox)], ["mailboxHasChild", "mailboxHasEmail", "forbidden"]);
    assert_eq!(refused["notDestroyed"]["F99"]["type"], "notFound");
    let gone = account.call("Mailbox/set", json!({ "destroy": [year, work], "onDestroyRemoveEmails": true })).unwrap();
    assert_eq!((&gone["destroyed"], &gone["notDestroyed"]), (&json!([year, work]), &Value::Null));
}

#[test]
fn changes_say_when_only_counts_changed() {
    let mut account = Account::new();
    let state = |account: &mut Account| account.call("Mailbox/get", json!({ "ids": [] })).unwrap()["state"].clone();
    let before = state(&mut account);
    account.append("INBOX", Flags::NONE, 1, &message("one"));
    let changes = account.call("Mailbox/changes", json!({ "sinceState": before })).unwrap();
    assert_eq!((changes["updated"].as_array().unwrap().len(), changes["updatedProperties"].is_array()), (1, true));
    assert_eq!(changes["newState"], state(&mut account));
    account.call("Mailbox/set", json!({ "create": { "k": { "name": "New" } } })).unwrap();
    let changes = account.call("Mailbox/changes", json!({ "sinceState": before })).unwrap();
    assert_eq!((changes["created"].as_array().unwrap().len(), &changes["updatedProperties"]), (1, &Value::Null));
    assert_eq!(account.call("Mailbox/changes", json!({ "sinceState": "x" })), Err("cannotCalculateChanges".into()));
}

#[test]
fn lists_of_mailboxes_are_filtered_and_ordered_as_trees() {
    let mut account = Account::new();
    account
        .call(
            "Mailbox/set",
            json!({ "create": {
            "a": { "name": "a" }, "z": { "name": "z", "parentId": "#a" }, "b": { "name": "B" },
        } }),
        )
        .unwrap();
    let mut names = |arguments: Value| -> Vec<String> {
        let ids = account.call("Mailbox/query", arguments).unwrap()["ids"].clone();
        let list = account.call("Mailbox/get", json!({ "ids": ids, "properties": ["name"] })).unwrap()["list"].clone();
        list.as_array().unwrap().iter().map(|mailbox| mailbox["name"].as_str().unwrap().to_owned()).collect()
    };
    let (by_name, plain) = (json!([{ "property": "name" }]), json!({ "hasAnyRole": false }));
    assert_eq!(names(json!({ "filter": plain, "sort": by_name })), ["a", "B", "z"]);
    assert_eq!(names(json!({ "filter": plain, "sort": by_name, "sortAsTree": true })), ["a", "z", "B"]);
    assert_eq!(names(json!({ "filter": { "name": "z" }, "filterAsTree": true })), Vec::<String>::new());
    assert_eq!(names(json!({ "filter": { "parentId": null, "role": null }, "sort": by_name, "position": -1 })), ["B"]);
    assert_eq!(names(json!({ "filter": { "operator": "NOT", "conditions": [plain] }, "limit": 1 })), ["Inbox"]);
}

/// A client that applies the changes of a list has the list.
#[test]
fn changes_of_a_list_lead_to_the_list() {
    let mut account = Account::new();
    let list = json!({ "filter": { "hasAnyRole": false }, "sort": [{ "property": "name", "isAscending": false }] });
    let query = |account: &mut Account| account.call("Mailbox/query", list.clone()).unwrap();
    let create = json!({ "create": { "a": { "name": "a" }, "b": { "name": "b" }, "c": { "name": "c" } } });
    let made = account.call("Mailbox/set", create).unwrap();
    let id = |name: &str| made["created"][name]["id"].as_str().unwrap();
    let before = query(&mut account);
    assert_eq!((&before["ids"], &before["canCalculateChanges"]), (&json!([id("c"), id("b"), id("a")]), &json!(true)));
    let update =
        json!({ "update": { id("a"): { "name": "z" } }, "destroy": [id("b")], "create": { "d": { "name": "d" } } });
    account.call("Mailbox/set", update).unwrap();

    let since = |more: Value| {
        let mut arguments = list.clone();
        arguments["sinceQueryState"] = before["queryState"].clone();
        more.as_object().unwrap().iter().for_each(|(name, value)| arguments[name] = value.clone());
        arguments
    };
    let changes = account.call("Mailbox/queryChanges", since(json!({ "calculateTotal": true }))).unwrap();
    let names = |list: &Value| list.as_array().unwrap().iter().map(|id| id.as_str().unwrap().to_owned()).collect();
    let mut ids: Vec<String> = names(&before["ids"]);
    let removed: Vec<String> = names(&changes["removed"]);
    ids.retain(|id| !removed.contains(id));
    for added in changes["added"].as_array().unwrap() {
        ids.insert(added["index"].as_u64().unwrap() as usize, added["id"].as_str().unwrap().to_owned());
    }
    let now = query(&mut account);
    assert_eq!(
        (json!(ids), &changes["newQueryState"], &changes["total"]),
        (now["ids"].clone(), &now["queryState"], &json!(3))
    );

    let few = account.call("Mailbox/queryChanges", since(json!({ "maxChanges": 1 })));
    assert_eq!(few, Err("tooManyChanges".into()));
    let tree = account.call("Mailbox/queryChanges", since(json!({ "sortAsTree": true })));
    assert_eq!(tree, Err("cannotCalculateChanges".into()));
}

/// By IMAP a folder can go while those below it stay.
#[test]
fn mailboxes_below_one_that_goes_or_returns_have_changed() {
    let mut account = Account::new();
    let (a, below) = ("a".to_owned(), "a/b".to_owned());
    let create =
        |name: &String| MailboxCommand::CreateFolder { account: AccountId(7), name: name.clone(), special_use: None };
    account.change(create(&below));
    let child = account.mailbox("b");
    for (command, name) in
        [(MailboxCommand::DeleteFolder { account: AccountId(7), name: a.clone() }, "a/b"), (create(&a), "b")]
    {
        let state = account.call("Mailbox/get", json!({ "ids": [] })).unwrap()["state"].clone();
        account.change(command);
        assert_eq!(account.mailbox(name)["id"], child["id"]);
        let changes = account.call("Mailbox/changes", json!({ "sinceState": state })).unwrap();
        assert_eq!((&changes["updated"], &changes["updatedProperties"]), (&json!([child["id"]]), &Value::Null));
    }
}

/// Updates mailboxes by name; returns `notUpdated` in the same order.
fn update<const N: usize>(account: &mut Account, patches: [(&str, Value); N]) -> [Value; N] {
    let patches = patches.map(|(name, patch)| (account.mailbox(name)["id"].as_str().unwrap().to_owned(), patch));
    let set = account.call("Mailbox/set", json!({ "update": Value::from_iter(patches.clone()) })).unwrap();
    patches.map(|(id, _)| {
        assert_eq!(set["updated"].get(&id).is_some(), set["notUpdated"][&id].is_null(), "{set}");
        set["notUpdated"][&id].clone()
    })
}

#[test]
fn every_role_and_sort_order_is_kept() {
    let mut account = Account::new();
    for role in ["all", "flagged", "important", "memos", "scheduled", "snoozed", "templates"] {
        let new = |name: &str| json!({ "name": name, "role": role, "sortOrder": 3 });
        let set = account.call("Mailbox/set", json!({ "create": { "a": new(role), "b": new("second") } })).unwrap();
        assert_eq!(set["notCreated"]["b"]["properties"], json!(["role"]));
        let mailbox = account.mailbox(role);
        assert_eq!((&mailbox["role"], &mailbox["sortOrder"]), (&json!(role), &json!(3)));
    }
    update(&mut account, [("Inbox", json!({ "sortOrder": i32::MAX })), ("all", json!({ "sortOrder": null }))]);
    account.append("INBOX", Flags::NONE, 1, &message("one"));
    assert_eq!(["Inbox", "all"].map(|name| account.mailbox(name)["sortOrder"].clone()), [i32::MAX, 0]);
    let wrong = json!({ "name": "", "parentId": "F99", "role": "Junk", "sortOrder": 1_u32 << 31, "id": "x" });
    let [error] = update(&mut account, [("Sent", wrong)]);
    assert_eq!(error["properties"], json!(["id", "name", "parentId", "role", "sortOrder"]));
}

#[test]
fn a_role_moves_only_if_its_holder_gives_it_up_in_the_same_call() {
    let mut account = Account::new();
    let role = |role: &str| json!({ "role": role });
    let failing = json!({ "role": null, "name": "Sent" });
    let [taker, holder, inbox] =
        update(&mut account, [("Archive", role("junk")), ("Junk", failing), ("Inbox", role("all"))]);
    assert_eq!([&taker["properties"], &inbox["properties"]], [&json!(["role"]); 2]);
    assert_eq!(holder["existingId"], account.mailbox("Sent")["id"]);

    let state = account.call("Mailbox/get", json!({ "ids": [] })).unwrap()["state"].clone();
    update(&mut account, [("Archive", role("junk")), ("Junk", role("archive"))]);
    let [archive, junk] = ["Archive", "Junk"].map(|name| account.mailbox(name));
    assert_eq!(json!([archive["role"], junk["role"], archive["sortOrder"]]), json!(["junk", "archive", 4]));
    let changes = account.call("Mailbox/changes", json!({ "sinceState": state })).unwrap();
    assert_eq!((changes["updated"].as_array().unwrap().len(), &changes["updatedProperties"]), (2, &Value::Null));

    let replace = json!({ "create": { "k": { "name": "Spam", "role": "junk" } }, "destroy": [archive["id"]] });
    assert_eq!(account.call("Mailbox/set", replace).unwrap()["created"]["k"]["role"], "junk");
}

#[test]
fn a_name_can_be_reused_by_the_call_that_frees_it() {
    let mut account = Account::new();
    let [archive, junk] = ["Archive", "Junk"].map(|name| account.mailbox(name)["id"].as_str().unwrap().to_owned());
    let create = json!({ "a": { "name": "Junk" }, "b": { "name": "Old", "parentId": "#a" } });
    let made = account.call("Mailbox/set", json!({ "create": create, "destroy": [junk] })).unwrap();
    assert_eq!(account.mailbox("Old")["parentId"], made["created"]["a"]["id"]);
    update(&mut account, [("Archive", json!({ "name": "Sent" })), ("Sent", json!({ "name": "Outbox" }))]);
    assert_eq!(account.mailbox("Sent")["id"], archive);
}

#[test]
fn a_renamed_tree_stays_subscribed_and_out_of_other_namespaces() {
    let mut account = Account::new();
    let below = |name: &str| json!({ "name": name, "parentId": "#a" });
    let create = json!({ "create": { "a": { "name": "Work" }, "b": below("info@example.test"), "c": below("INBOX") } });
    let made = account.call("Mailbox/set", create).unwrap();
    assert_eq!(update(&mut account, [("Work", json!({ "name": "Shared" }))])[0]["properties"], json!(["name"]));
    update(&mut account, [("Work", json!({ "name": "100% done" }))]);
    for name in ["100% done", "info@example.test", "INBOX"] {
        assert_eq!(account.mailbox(name)["isSubscribed"], true, "{name}");
    }
    let parent_first = ["a", "b", "c"].map(|name| &made["created"][name]["id"]);
    assert_eq!(account.call("Mailbox/set", json!({ "destroy": parent_first })).unwrap()["notDestroyed"], Value::Null);
}

#[test]
fn nested_renames_move_a_bounded_number_of_subscriptions() {
    let (mut account, mut parent, mut patches) = (Account::new(), Value::Null, json!({}));
    for _ in 0..150 {
        let create = json!({ "create": { "k": { "name": "a", "parentId": parent } } });
        parent = account.call("Mailbox/set", create).unwrap()["created"]["k"]["id"].clone();
        patches[parent.as_str().unwrap()] = json!({ "name": "b" });
    }
    let set = account.call("Mailbox/set", json!({ "update": patches })).unwrap();
    assert!(set["notUpdated"].as_object().unwrap().values().all(|error| error["type"] == "rateLimit"));
    let deepest = account.call("Mailbox/get", json!({ "ids": [parent] })).unwrap();
    assert_eq!(deepest["list"][0]["isSubscribed"], true);
}
