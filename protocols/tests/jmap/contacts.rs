//! Address book and cards of an account.

use super::account::Account;
use proptest::prelude::*;
use serde_json::{Value, json};
use std::collections::BTreeMap;

fn set(account: &mut Account, arguments: Value) -> Value {
    account.call("ContactCard/set", arguments).unwrap()
}

/// Creates a card and gives its id.
fn add(account: &mut Account, card: Value) -> String {
    let response = set(account, json!({ "create": { "k": card } }));
    let created = &response["created"]["k"];
    created["id"].as_str().unwrap_or_else(|| panic!("{response}")).to_owned()
}

fn ann() -> Value {
    json!({
        "uid": "ann",
        "name": { "components": [{ "kind": "given", "value": "Ann" }, { "kind": "surname", "value": "Müller" }] },
        "emails": { "1": { "address": "ann@firm.example" }, "2": { "address": "a@home.example", "label": "private" } },
        "organizations": { "1": { "name": "Firm & Co" } },
        "addresses": { "1": { "components": [{ "kind": "locality", "value": "Bonn" }] } },
        "example.com:colour": "red",
    })
}

#[test]
fn the_default_address_book_is_renamed_and_stays() {
    let mut account = Account::new();
    let got = account.call("AddressBook/get", json!({ "ids": null })).unwrap();
    let (book, state) = (&got["list"][0], &got["state"]);
    assert_eq!(
        (&book["id"], &book["isDefault"], &book["myRights"]["mayDelete"]),
        (&json!("contacts"), &json!(true), &json!(false))
    );
    let changes = json!({
        "update": { "contacts": { "name": "People" } }, "destroy": ["contacts"],
        "onSuccessSetIsDefault": "contacts", "onDestroyRemoveContents": true,
    });
    let response = account.call("AddressBook/set", changes).unwrap();
    assert_eq!(response["notDestroyed"]["contacts"]["type"], "forbidden");
    assert_eq!(response["updated"], json!({ "contacts": null }));
    let refused = json!({ "update": { "contacts": { "name": "" } } });
    let refused = account.call("AddressBook/set", refused).unwrap();
    assert_eq!(refused["notUpdated"]["contacts"]["properties"], json!(["name"]));
    let changed = account.call("AddressBook/changes", json!({ "sinceState": state })).unwrap();
    assert_eq!((&changed["updated"], &changed["newState"]), (&json!(["contacts"]), &response["newState"]));
    let got = account.call("AddressBook/get", json!({ "ids": ["contacts", "x"] })).unwrap();
    assert_eq!((&got["list"][0]["name"], &got["notFound"]), (&json!("People"), &json!(["x"])));
}

#[test]
fn a_card_is_kept_with_what_the_server_adds() {
    let mut account = Account::new();
    let response = set(&mut account, json!({ "create": { "k": { "name": { "full": "Bo" } } } }));
    let shown = response["created"]["k"].clone();
    assert!(shown["uid"].as_str().unwrap().starts_with("urn:uuid:") && shown["addressBookIds"]["contacts"] == true);
    let id = add(&mut account, ann());
    let got = account.call("ContactCard/get", json!({ "ids": [id, "x"] })).unwrap();
    let card = &got["list"][0];
    assert_eq!((&card["emails"], &card["example.com:colour"]), (&ann()["emails"], &json!("red")));
    assert_eq!((&card["@type"], &card["version"], &got["notFound"]), (&json!("Card"), &json!("1.0"), &json!(["x"])));
    let names = account.call("ContactCard/get", json!({ "ids": null, "properties": ["name", "later"] })).unwrap();
    assert!(names["list"].as_array().unwrap().iter().all(|card| card.as_object().unwrap().len() == 2));
    // No account has two cards with one uid (RFC 9610 section 3).
    let again = set(&mut account, json!({ "create": { "k": ann() } }));
    assert_eq!(again["notCreated"]["k"]["existingId"], json!(id));
    let twice = set(&mut account, json!({ "create": { "a": { "uid": "x" }, "b": { "uid": "x" } } }));
    assert_eq!(
        (twice["created"].as_object().unwrap().len(), &twice["notCreated"]["b"]["type"]),
        (1, &json!("alreadyExists"))
    );
}

#[test]
fn cards_of_another_form_are_refused() {
    let mut account = Account::new();
    let id = add(&mut account, ann());
    for (name, value) in [
        ("id", json!("x")),
        ("uid", json!("")),
        ("@type", json!("Group")),
        ("addressBookIds", json!({})),
        ("addressBookIds", json!({ "contacts": true, "other": true })),
        ("emails", json!([{ "address": "x" }])),
        ("emails", json!({ "1": {} })),
        ("name", json!({ "components": [{ "value": 1 }] })),
        ("keywords", json!({ "a": false })),
        ("updated", json!("yesterday")),
    ] {
        let refused = set(&mut account, json!({ "create": { "k": { name: value } } }));
        assert_eq!(refused["notCreated"]["k"]["properties"], json!([name]), "{refused}");
    }
    for (patch, error) in [
        (json!({ "uid": "other" }), "invalidProperties"),
        (json!({ "emails/1/address": null }), "invalidProperties"),
        (json!({ "emails/9/address": "x" }), "invalidPatch"),
    ] {
        let refused = set(&mut account, json!({ "update": { &id: patch, "x": {} } }));
        assert_eq!(refused["notUpdated"][&id]["type"], error, "{refused}");
        assert_eq!(refused["notUpdated"]["x"]["type"], "notFound");
    }
    let large = json!({ "create": { "k": { "notes": { "1": { "note": "x".repeat(300_000) } } } } });
    assert_eq!(set(&mut account, large)["notCreated"]["k"]["type"], "tooLarge");
    let pictures = (0..5).map(|n| (n.to_string(), json!({ "notes": { "1": { "note": "x".repeat(250_000) } } })));
    let many = json!({ "create": pictures.collect::<serde_json::Map<_, _>>() });
    assert_eq!(account.call("ContactCard/set", many), Err("requestTooLarge".into()));
}

#[test]
fn a_patch_changes_a_part_of_a_card() {
    let mut account = Account::new();
    let id = add(&mut account, ann());
    let state = account.call("ContactCard/get", json!({ "ids": [] })).unwrap()["state"].clone();
    account.now += 60_000;
    let patch = json!({ "emails/1/address": "ann@new.example", "organizations": null, "uid": "ann" });
    let response = set(&mut account, json!({ "ifInState": state, "update": { &id: patch } }));
    let card = account.call("ContactCard/get", json!({ "ids": [&id] })).unwrap()["list"][0].clone();
    assert_eq!((&card["emails"]["1"]["address"], card.get("organizations")), (&json!("ann@new.example"), None));
    assert!(card["updated"] == response["updated"][&id]["updated"] && card["updated"] != card["created"]);
    let stale = account.call("ContactCard/set", json!({ "ifInState": state, "destroy": [&id] }));
    assert_eq!(stale, Err("stateMismatch".into()));
    assert_eq!(set(&mut account, json!({ "destroy": [&id, "x"] }))["destroyed"], json!([id]));
    // Undone, it is the same card.
    assert_eq!(
        add(
            &mut account,
            card.as_object()
                .map(|card| {
                    let mut card = card.clone();
                    card.remove("id");
                    Value::Object(card)
                })
                .unwrap()
        ),
        id
    );
}

#[test]
fn cards_are_found_and_sorted() {
    let mut account = Account::new();
    add(&mut account, ann());
    add(
        &mut account,
        json!({
            "uid": "bo", "kind": "group", "members": { "ann": true }, "name": { "full": "Bo Li" }, "created": "2020-01-01T00:00:00Z",
            "phones": { "1": { "number": "+49 30 1234" } }, "notes": { "1": { "note": "met Ann in Rome" } },
        }),
    );
    let mut found = |filter: Value, sort: Value| {
        let list = account.call("ContactCard/query", json!({ "filter": filter, "sort": sort }))?;
        let got = account.call("ContactCard/get", json!({ "ids": list["ids"], "properties": ["uid"] }))?;
        let uids = got["list"].as_array().unwrap().iter().map(|card| card["uid"].as_str().unwrap().to_owned());
        Ok::<_, String>(uids.collect::<Vec<_>>().join(" "))
    };
    let newest = json!([{ "property": "created", "isAscending": false }]);
    for (filter, expected) in [
        (json!(null), "ann bo"),
        (json!({}), "ann bo"),
        (json!({ "text": "ann" }), "ann bo"),
        (json!({ "text": "\"ann in\" rom" }), "bo"),
        (json!({ "text": "firm bonn mull" }), "ann"),
        (json!({ "name": "ann" }), "ann"),
        (json!({ "name/surname": "ann" }), ""),
        (json!({ "name/surname": "muller", "organization": "firm" }), "ann"),
        (json!({ "email": "ann@firm.example" }), "ann"),
        (json!({ "email": "private" }), "ann"),
        (json!({ "phone": "1234", "note": "rome" }), "bo"),
        (json!({ "address": "bonn" }), "ann"),
        (json!({ "uid": "ANN" }), ""),
        (json!({ "uid": "ann", "inAddressBook": "contacts" }), "ann"),
        (json!({ "inAddressBook": "x" }), ""),
        (json!({ "kind": "individual" }), "ann"),
        (json!({ "hasMember": "ann" }), "bo"),
        (json!({ "createdBefore": "2020-01-01T00:00:01Z", "createdAfter": "2020-01-01T00:00:00Z" }), "bo"),
        (json!({ "operator": "NOT", "conditions": [{ "kind": "group" }] }), "ann"),
    ] {
        assert_eq!(found(filter.clone(), newest.clone()), Ok(expected.to_owned()), "{filter}");
    }
    assert_eq!(found(json!(null), json!([{ "property": "name/surname" }])), Ok("bo ann".to_owned()));
    assert_eq!(found(json!({ "x": 1 }), json!(null)), Err("unsupportedFilter".into()));
    assert_eq!(found(json!(null), json!([{ "property": "uid" }])), Err("unsupportedSort".into()));
}

#[derive(Clone, Debug)]
enum Action {
    Create(u8),
    Update(u8),
    Destroy(u8),
    /// A client reads so many changes.
    Follow(u8),
}

fn action() -> impl Strategy<Value = Action> {
    let card = 0..6_u8;
    prop_oneof![
        card.clone().prop_map(Action::Create),
        card.clone().prop_map(Action::Update),
        card.prop_map(Action::Destroy),
        (1..4_u8).prop_map(Action::Follow),
    ]
}

/// A client that knows cards by their changes alone.
struct Client {
    state: Value,
    cards: BTreeMap<String, Value>,
}

impl Client {
    /// Reads a page of changes; returns whether there are more.
    fn follow(&mut self, account: &mut Account, most: u8) -> bool {
        let changes = json!({ "sinceState": self.state, "maxChanges": most });
        let changes = account.call("ContactCard/changes", changes).unwrap();
        for id in changes["destroyed"].as_array().unwrap() {
            self.cards.remove(id.as_str().unwrap());
        }
        let changed = [&changes["created"], &changes["updated"]].map(|ids| ids.as_array().unwrap().clone()).concat();
        let got = account.call("ContactCard/get", json!({ "ids": changed })).unwrap();
        for card in got["list"].as_array().unwrap() {
            self.cards.insert(card["id"].as_str().unwrap().to_owned(), card.clone());
        }
        // One that is gone by now is in a later page.
        self.state = changes["newState"].clone();
        changes["hasMoreChanges"] == true
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, ..ProptestConfig::default() })]

    #[test]
    fn changes_lead_to_what_is_there(actions in prop::collection::vec(action(), 1..40)) {
        let mut account = Account::new();
        let state = account.call("ContactCard/get", json!({ "ids": null })).unwrap()["state"].clone();
        let mut client = Client { state, cards: BTreeMap::new() };
        for action in actions {
            account.now += 1_000;
            let id = |card: u8| protocols_jmap::contacts::id_of(&card.to_string());
            match action {
                Action::Create(card) => drop(set(&mut account, json!({ "create": { "k": { "uid": card.to_string() } } }))),
                Action::Update(card) => drop(set(&mut account, json!({ "update": { id(card): { "language": "de" } } }))),
                Action::Destroy(card) => drop(set(&mut account, json!({ "destroy": [id(card)] }))),
                Action::Follow(most) => drop(client.follow(&mut account, most)),
            }
        }
        while client.follow(&mut account, 2) {}
        let got = account.call("ContactCard/get", json!({ "ids": null })).unwrap();
        let cards: Vec<&Value> = got["list"].as_array().unwrap().iter().collect();
        prop_assert_eq!(client.cards.values().collect::<Vec<_>>(), cards);
        prop_assert_eq!(&client.state, &got["state"]);
    }
}

#[test]
fn a_card_that_is_sent_back_whole_is_dated_only_if_it_changed() {
    let mut account = Account::new();
    let id = add(&mut account, json!({ "updated": "2001-01-01T00:00:00Z" }));
    let mut card = account.call("ContactCard/get", json!({ "ids": [id] })).unwrap()["list"][0].take();
    let same = set(&mut account, json!({ "update": { &id: card } }));
    assert_eq!((&same["updated"], &same["newState"]), (&json!({ &id: null }), &same["oldState"]));
    card["kind"] = json!("org");
    let changed = set(&mut account, json!({ "update": { &id: card } }));
    assert!(changed["updated"][&id]["updated"].is_string(), "{changed}");
}
