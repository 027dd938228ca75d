//! Push subscriptions: made, verified, renewed, bounded and destroyed.

use super::account::Account;
use model::AccountId;
use protocols_jmap::limits::jmap::{PUSH_LIFETIME_MS, PUSH_SUBSCRIPTIONS_MAX};
use protocols_jmap::push_subscription::{PushSubscription, subscriptions};
use serde_json::{Value, json};

/// The keys of the example in RFC 8291 section 5.
fn keys() -> Value {
    json!({
        "p256dh": "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4",
        "auth": "BTBZMqHH6r4Tts7J_aSIgg",
    })
}

fn new(url: &str) -> Value {
    json!({ "deviceClientId": "a889-ffea-910", "url": url })
}

fn create(account: &mut Account, new: Value) -> Result<Value, Value> {
    let set = account.call("PushSubscription/set", json!({ "create": { "k": new } })).unwrap();
    assert!(["accountId", "oldState", "newState"].iter().all(|name| set.get(name).is_none()), "{set}");
    if set["created"].is_null() { Err(set["notCreated"]["k"].clone()) } else { Ok(set["created"]["k"].clone()) }
}

fn update(account: &mut Account, id: &str, change: Value) -> Result<Value, Value> {
    let set = account.call("PushSubscription/set", json!({ "update": { id: change } })).unwrap();
    if set["updated"].is_null() { Err(set["notUpdated"][id].clone()) } else { Ok(set["updated"][id].clone()) }
}

fn kept(account: &Account) -> Vec<(String, PushSubscription)> {
    let all = subscriptions(&account.rows, AccountId(7)).unwrap().into_iter();
    all.map(|(id, _, subscription)| (id, subscription)).collect()
}

#[test]
fn a_subscription_is_made_verified_renewed_and_destroyed() {
    let mut account = Account::new();
    let made = create(&mut account, new("https://push.example.com/push/?device=X8980fc")).unwrap();
    let id = made["id"].as_str().unwrap().to_owned();
    assert_eq!(
        made,
        json!({
            "id": id, "expires": "2023-11-21T22:13:20Z", "keys": null, "types": null, "verificationCode": null,
        })
    );
    let list = |account: &mut Account| account.call("PushSubscription/get", json!({ "ids": null })).unwrap();
    let shown = json!({
        "id": id, "deviceClientId": "a889-ffea-910", "verificationCode": null, "expires": "2023-11-21T22:13:20Z", "types": null,
    });
    assert_eq!(list(&mut account), json!({ "list": [shown], "notFound": [] }));

    let code = kept(&account)[0].1.code.clone();
    assert!(code.len() == 40);
    let sent: Value = serde_json::from_str(&kept(&account)[0].1.verification(&id)).unwrap();
    assert_eq!(sent, json!({ "@type": "PushVerification", "pushSubscriptionId": id, "verificationCode": code }));
    let refused = update(&mut account, &id, json!({ "verificationCode": "0".repeat(40) })).unwrap_err();
    assert_eq!((&refused["type"], &refused["properties"]), (&json!("invalidProperties"), &json!(["verificationCode"])));
    assert!(!kept(&account)[0].1.is_verified);
    assert_eq!(update(&mut account, &id, json!({ "verificationCode": code })), Ok(Value::Null));
    assert!(kept(&account)[0].1.is_verified);
    assert_eq!(list(&mut account)["list"][0]["verificationCode"], json!(code));

    account.now += 24 * 3600 * 1000;
    let renewed = update(&mut account, &id, json!({ "expires": "2030-01-01T00:00:00Z", "types": ["Email"] }));
    assert_eq!(renewed, Ok(json!({ "expires": "2023-11-22T22:13:20Z" })));
    assert_eq!(update(&mut account, &id, json!({ "expires": "2023-11-20T00:00:00Z" })), Ok(Value::Null));
    assert!(kept(&account)[0].1.is_verified && kept(&account)[0].1.types == Some(vec!["Email".to_owned()]));

    let destroyed = account.call("PushSubscription/set", json!({ "destroy": [id, "x"] })).unwrap();
    assert_eq!((&destroyed["destroyed"], &destroyed["notDestroyed"]["x"]["type"]), (&json!([id]), &json!("notFound")));
    assert!(kept(&account).is_empty());
}

#[test]
fn a_subscription_is_seen_with_its_credential_only() {
    let mut account = Account::new();
    let id = create(&mut account, new("https://push.example.com/1")).unwrap()["id"].as_str().unwrap().to_owned();
    let list = |account: &mut Account| {
        let got = account.call("PushSubscription/get", json!({ "ids": null })).unwrap();
        got["list"].as_array().unwrap().len()
    };
    let own = account.owner.credential.replace("access-1".into());
    assert_eq!((list(&mut account), own), (0, Some("password".into())));
    assert_eq!(update(&mut account, &id, json!({ "types": null })).unwrap_err()["type"], "notFound");
    let destroyed = account.call("PushSubscription/set", json!({ "destroy": [id] })).unwrap();
    assert_eq!(destroyed["notDestroyed"][&id]["type"], "notFound");
    account.owner.credential = None;
    assert_eq!(list(&mut account), 0);

    // One without a name is seen by all and belongs to the first that changes it.
    let id = create(&mut account, new("https://push.example.com/2")).unwrap()["id"].as_str().unwrap().to_owned();
    for (credential, seen) in [("access-1", 1), ("access-2", 0), ("access-1", 1)] {
        account.owner.credential = Some(credential.into());
        assert_eq!(list(&mut account), seen, "{credential}");
        assert_eq!(update(&mut account, &id, json!({ "types": ["Email"] })).is_ok(), seen == 1);
    }
}

#[test]
fn url_and_keys_are_never_shown_and_never_change() {
    let mut account = Account::new();
    let mut with_keys = new("https://push.example.com/1");
    with_keys["keys"] = keys();
    let made = create(&mut account, with_keys).unwrap();
    let id = made["id"].as_str().unwrap().to_owned();
    assert!(made.get("keys").is_none());
    assert!(kept(&account)[0].1.keys.as_ref().unwrap().decode().is_some());
    for name in ["url", "keys"] {
        let got = account.call("PushSubscription/get", json!({ "ids": null, "properties": [name] }));
        assert_eq!(got, Err("forbidden".to_owned()));
        assert_eq!(update(&mut account, &id, json!({ name: null })).unwrap_err()["type"], "invalidProperties");
    }
    assert!(!format!("{:?}", kept(&account)).contains("push.example.com"));
}

#[test]
fn what_cannot_be_is_refused_with_the_property() {
    let mut account = Account::new();
    let of = |name: &str, value: Value| {
        let mut subscription = new("https://push.example.com/1");
        subscription[name] = value;
        subscription
    };
    for (name, value) in [
        ("url", json!("http://push.example.com/")),
        ("url", Value::Null),
        ("deviceClientId", json!("")),
        ("keys", json!({ "p256dh": "BCVx", "auth": "BTBZMqHH6r4Tts7J_aSIgg" })),
        ("verificationCode", json!("guessed")),
        ("expires", json!("2023-11-14T00:00:00Z")),
        ("expires", json!("soon")),
        ("types", json!("Email")),
        ("types", json!([7])),
        ("id", json!("x")),
    ] {
        let refused = create(&mut account, of(name, value)).unwrap_err();
        assert_eq!((&refused["type"], &refused["properties"]), (&json!("invalidProperties"), &json!([name])));
    }
    assert!(kept(&account).is_empty());
}

#[test]
fn their_number_is_bounded_and_expired_ones_are_not_there() {
    let mut account = Account::new();
    for number in 0..PUSH_SUBSCRIPTIONS_MAX {
        create(&mut account, new(&format!("https://push.example.com/{number}"))).unwrap();
    }
    assert_eq!(create(&mut account, new("https://push.example.com/x")).unwrap_err()["type"], "overQuota");
    let old = kept(&account)[0].0.clone();
    let replace = json!({ "create": { "k": new("https://push.example.com/x") }, "destroy": [old] });
    assert!(account.call("PushSubscription/set", replace).unwrap()["created"]["k"].is_object());
    account.now += PUSH_LIFETIME_MS;
    let got = account.call("PushSubscription/get", json!({ "ids": null })).unwrap();
    assert_eq!(got["list"], json!([]));
    // The leader destroys them; until then there are no places for others.
    assert_eq!(create(&mut account, new("https://push.example.com/y")).unwrap_err()["type"], "overQuota");
    assert_eq!(kept(&account).len(), PUSH_SUBSCRIPTIONS_MAX);
}
