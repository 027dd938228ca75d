//! Several address books, as JMAP and CardDAV see them.

use super::account::{ANN, Account};
use super::card_mirror::{DAVX5, card, catch_up, edit, put, restore, served, stored};
use model::mailbox::MailboxCommand;
use model::mailbox::dav::{self, MemberChange};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, object};
use protocols_jmap::contacts::id_of;
use serde_json::{Value, json};

fn set(account: &mut Account, arguments: Value) -> Value {
    account.call("AddressBook/set", arguments).unwrap()
}

fn create(account: &mut Account, name: &str) -> String {
    set(account, json!({ "create": { "k": { "name": name } } }))["created"]["k"]["id"].as_str().unwrap().to_owned()
}

fn books(account: &mut Account) -> Vec<String> {
    let got = account.call("AddressBook/get", json!({ "ids": null })).unwrap();
    let names = got["list"].as_array().unwrap().iter().map(|book| book["name"].as_str().unwrap().to_owned());
    let mut names = Vec::from_iter(names);
    names.sort();
    names
}

#[test]
fn a_book_is_created_filled_and_destroyed() {
    let mut account = Account::new();
    let cards =
        json!({ "a": { "uid": "a", "addressBookIds": { "#k": true } }, "b": { "addressBookIds": { "x": true } } });
    let responses = account.request(json!([
        ["AddressBook/set", { "accountId": "A7", "create": { "k": { "name": "Work" } } }, "0"],
        ["ContactCard/set", { "accountId": "A7", "create": cards }, "1"],
    ]));
    let made = &responses[0][1]["created"]["k"];
    let work = made["id"].as_str().unwrap();
    assert_eq!((work.len(), &made["isDefault"], &made["myRights"]["mayDelete"]), (32, &json!(false), &json!(true)));
    assert_eq!(responses[1][1]["notCreated"]["b"]["properties"], json!(["addressBookIds"]));
    put(&mut account, work, "d.vcf", DAVX5);
    let found = account.call("ContactCard/query", json!({ "filter": { "inAddressBook": work } })).unwrap();
    assert_eq!(found["ids"].as_array().unwrap().len(), 2);

    let refused = set(&mut account, json!({ "destroy": [work, "contacts"] }));
    assert_eq!(refused["notDestroyed"][work]["type"], "addressBookHasContents");
    assert_eq!(refused["notDestroyed"]["contacts"]["type"], "forbidden");
    let done = set(&mut account, json!({ "destroy": [work], "onDestroyRemoveContents": true }));
    assert_eq!((&done["destroyed"], books(&mut account)), (&json!([work]), vec!["Contacts".to_owned()]));
    assert!(card(&mut account, "a").is_null() && card(&mut account, "d5").is_null());
    let changes = account.call("AddressBook/changes", json!({ "sinceState": done["oldState"] })).unwrap();
    assert_eq!(changes["destroyed"], json!([work]));
}

#[test]
fn sync_reports_the_old_name_of_a_card_that_jmap_moves_or_destroys() {
    let mut account = Account::new();
    let work = create(&mut account, "Work");
    let removed = |account: &mut Account, book: &str, change: &dyn Fn(&mut Account)| {
        let before = dav::changes(&account.rows, ANN, Kind::VCARD, book, None, 10).unwrap().unwrap().position;
        change(account);
        catch_up(account);
        let changes = dav::changes(&account.rows, ANN, Kind::VCARD, book, Some(&before), 10).unwrap().unwrap().changes;
        assert_eq!(changes, [MemberChange::Removed("d.vcf".to_owned())]);
    };
    put(&mut account, "contacts", "d.vcf", DAVX5);
    removed(&mut account, "contacts", &|account| edit(account, "d5", json!({ "addressBookIds": { &work: true } })));
    assert_eq!(served(&mut account, "d5"), DAVX5);
    let destroy = json!({ "destroy": [id_of("d5")] });
    removed(&mut account, &work, &|account| drop(account.call("ContactCard/set", destroy.clone())));
}

#[test]
fn a_card_that_moves_to_its_name_and_uid_gets_others_and_leaves_an_empty_book() {
    let mut account = Account::new();
    let work = create(&mut account, "Work");
    put(&mut account, &work, "d.vcf", DAVX5);
    put(&mut account, "contacts", "d.vcf", DAVX5);
    let both = account.call("ContactCard/get", json!({ "ids": null })).unwrap();
    assert_ne!(both["list"][0]["uid"], both["list"][1]["uid"]);
    edit(&mut account, "d5", json!({ "addressBookIds": { "contacts": true } }));
    assert_eq!(set(&mut account, json!({ "destroy": [&work] }))["destroyed"], json!([&work]));
    assert_eq!(dav::collection(&account.rows, ANN, Kind::VCARD, "contacts").unwrap().count, 2);
    let moved = served(&mut account, "d5");
    assert!(!moved.contains("UID:d5\r") && moved.contains("X-SIM=2"), "{moved}");
    assert_ne!(stored(&account, "d5").resource.name, "d.vcf");
}

#[test]
fn a_card_without_its_book_is_in_a_restored_one() {
    let mut account = Account::new();
    restore(&mut account, [json!({ "@type": "Card", "uid": "a", "addressBookIds": { "gone": true } })]);
    assert_eq!(books(&mut account), ["Contacts", "Restored"]);
    edit(&mut account, "a", json!({ "name": { "full": "Ann" } }));
    catch_up(&mut account);
    assert_eq!(stored(&account, "a").resource.collection, "gone");
    let done = set(&mut account, json!({ "destroy": ["gone"], "onDestroyRemoveContents": true }));
    assert_eq!((&done["destroyed"], books(&mut account).len()), (&json!(["gone"]), 1));
}

#[test]
fn the_properties_of_carddav_are_kept_and_never_shown() {
    let mut account = Account::new();
    let action = ObjectAction::Create(json!({ "name": "Work", "dav": { "path": "work" } }).to_string().into());
    let changes = vec![ObjectChange { id: b"w".to_vec(), action }];
    let changes = ObjectChanges { kind: Kind::ADDRESS_BOOK, if_in_state: None, changes };
    account.change(MailboxCommand::Objects { account: ANN, changes });
    assert_eq!(account.call("AddressBook/get", json!({ "ids": ["w"] })).unwrap()["list"][0].get("dav"), None);
    let refused = set(&mut account, json!({ "update": { "w": { "dav": null } } }));
    assert_eq!(refused["notUpdated"]["w"]["properties"], json!(["dav"]));
    set(&mut account, json!({ "update": { "w": { "name": "Firm" } } }));
    let row = object(&account.rows, ANN, Kind::ADDRESS_BOOK, b"w").unwrap().unwrap();
    let book: Value = serde_json::from_slice(&row.value).unwrap();
    assert_eq!((&book["name"], &book["dav"]["path"]), (&json!("Firm"), &json!("work")));
}

#[test]
fn clients_learn_when_a_book_comes_and_goes_with_its_cards() {
    let mut account = Account::new();
    let state = |account: &mut Account| account.call("AddressBook/get", json!({})).unwrap()["state"].clone();
    let changes =
        |account: &mut Account, since: &Value| account.call("AddressBook/changes", json!({ "sinceState": since }));
    let before = state(&mut account);
    restore(&mut account, [json!({ "@type": "Card", "uid": "a", "addressBookIds": { "gone": true } })]);
    assert_eq!(changes(&mut account, &before).unwrap_err(), "cannotCalculateChanges");
    let with_book = state(&mut account);
    set(&mut account, json!({ "ifInState": with_book }));
    account.call("ContactCard/set", json!({ "destroy": [id_of("a")] })).unwrap();
    assert_eq!(changes(&mut account, &with_book).unwrap_err(), "cannotCalculateChanges");
    assert!(changes(&mut account, &before).is_ok());
}
