//! PushSubscription/set (RFC 8620 section 7.2.2): neither `accountId` nor states. Who sends the verification code learns of a new
//! subscription from the account's changes.

use super::get::date;
use super::{Keys, PushSubscription, PushUrl, subscriptions};
use crate::arguments::read;
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Done, Step, Work};
use crate::ids;
use crate::limits::jmap::{
    DEVICE_CLIENT_ID_BYTES_MAX, PUSH_LIFETIME_MS, PUSH_SUBSCRIPTIONS_MAX, PUSH_TYPE_BYTES_MAX, PUSH_TYPES_MAX,
    PUSH_URL_BYTES_MAX, TRIES_MAX,
};
use crate::object::{Members, Of, SetAnswer, SetArguments, not_found, unknown};
use crate::patch;
use crate::properties::Invalid;
use crate::store::Store;
use chrono::DateTime;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::{Reply, UnixMillis, hex};
use protocols_base::store::StoreError;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;
use subtle::ConstantTimeEq;

pub fn set(store: &dyn Store, mut arguments: Map<String, Value>, _: &Created) -> Result<Step, MethodError> {
    arguments.insert("accountId".to_owned(), json!(ids::account(store.account())));
    let arguments: SetArguments = read(arguments)?;
    attempt(store, SetArguments { if_in_state: None, ..arguments }, 1)
}

/// Values are made from those that are there, so the entry holds for this state only.
fn attempt(store: &dyn Store, arguments: SetArguments, tries: u32) -> Result<Step, MethodError> {
    let state = journal::kind(store.rows(), store.account(), Kind::PUSH_SUBSCRIPTION)?.state;
    arguments.check(store, state)?;
    // Expired ones are there until the shard's leader destroys them.
    let all = subscriptions(store.rows(), store.account())?.into_iter();
    let mut all: BTreeMap<_, _> = all.map(|(id, _, subscription)| (id, subscription)).collect();
    let mut count = all.len();
    all.retain(|_, subscription| subscription.is_of(store.owner().credential.as_deref()));
    let mut answer = SetAnswer::default();
    let (mut of, mut changes, mut shortened) = (Vec::new(), Vec::new(), Map::new());
    let change = |id: &str, action| ObjectChange { id: id.as_bytes().to_vec(), action };
    let mut patches = arguments.update.clone().unwrap_or_default();
    // Destroyed first, so that a client that has as many as it can have may replace one.
    for id in arguments.destroy.clone().unwrap_or_default() {
        if all.remove(&id).is_none() {
            answer.refuse(Of::Destroy(id), &not_found());
            continue;
        }
        if patches.remove(&id).is_some() {
            let error = SetError::new("willDestroy", "this call destroys the subscription");
            answer.refuse(Of::Update(id.clone(), Value::Null), &error);
        }
        count -= 1;
        changes.push(change(&id, ObjectAction::Destroy));
        of.push(Of::Destroy(id));
    }
    for (id, members) in patches {
        let updated = all
            .get(&id)
            .filter(|old| old.expires_at > store.now())
            .ok_or_else(not_found)
            .and_then(|old| update(store, &id, old, members.clone()));
        match updated {
            Ok(new) => {
                if members.get("expires").is_some_and(|wanted| *wanted != date(new.expires_at)) {
                    shortened.insert(id.clone(), json!({ "expires": date(new.expires_at) }));
                }
                let action = ObjectAction::Update { value: new.encode(), unchanged_since: None };
                changes.push(change(&id, action));
                of.push(Of::Update(id, Value::Null));
            }
            Err(error) => answer.refuse(Of::Update(id, Value::Null), &error),
        }
    }
    for (name, members) in arguments.create.clone().unwrap_or_default() {
        let id = hex::encode(&store.random());
        let is_full = count >= PUSH_SUBSCRIPTIONS_MAX;
        let full =
            || SetError::new("overQuota", format!("an account is limited to {PUSH_SUBSCRIPTIONS_MAX} subscriptions"));
        match if is_full { Err(full()) } else { create(store, members.clone()) } {
            Ok(new) => {
                count += 1;
                changes.push(change(&id, ObjectAction::Create(new.encode())));
                of.push(Of::Create(name, id.clone(), created(&id, &new, &members)));
            }
            Err(error) => answer.refuse(Of::Create(name, id, Value::Null), &error),
        }
    }
    let changes = ObjectChanges { kind: Kind::PUSH_SUBSCRIPTION, if_in_state: Some(state), changes };
    let command = MailboxCommand::Objects { account: store.account(), changes };
    let commands = if of.is_empty() { Vec::new() } else { vec![command] };
    let next = move |store: &dyn Store, done: Done, names: &mut Created| match done.changes().into_iter().next() {
        None => Ok(Step::Answer(without_states(answer.finish(state, of, &[], names), shortened))),
        Some(Ok(Reply::Objects { state, results })) => {
            Ok(Step::Answer(without_states(answer.finish(state, of, &results, names), shortened)))
        }
        Some(Err(StoreError::Stale)) if tries < TRIES_MAX => attempt(store, arguments, tries + 1),
        Some(_) => Err(unknown()),
    };
    Ok(Step::Do(Work::Changes(commands), Box::new(next)))
}

/// The response, with the expiry times that the server has changed.
fn without_states(mut response: Value, shortened: Map<String, Value>) -> Value {
    if let Some(members) = response.as_object_mut() {
        ["accountId", "oldState", "newState"].iter().for_each(|name| drop(members.remove(*name)));
        if let Some(updated) = members.get_mut("updated").and_then(Value::as_object_mut) {
            shortened.into_iter().for_each(|(id, new)| {
                updated.entry(id).and_modify(|changed| *changed = new);
            });
        }
    }
    response
}

/// What the server has set, and the usual values of what the client left out.
fn created(id: &str, new: &PushSubscription, members: &Members) -> Value {
    let mut shown = Map::from_iter([("id".to_owned(), json!(id)), ("expires".to_owned(), json!(date(new.expires_at)))]);
    let left_out = ["keys", "types", "verificationCode"].into_iter().filter(|name| !members.contains_key(*name));
    shown.extend(left_out.map(|name| (name.to_owned(), Value::Null)));
    Value::Object(shown)
}

fn invalid(name: &str, description: &str) -> SetError {
    SetError::invalid_properties([name], description)
}

fn create(store: &dyn Store, mut members: Members) -> Result<PushSubscription, SetError> {
    let settable = ["deviceClientId", "url", "keys", "verificationCode", "expires", "types"];
    let mut errors = Invalid::of_create(&mut members, &settable);
    let value = |name: &str| members.get(name).unwrap_or(&Value::Null);
    let [device, url] = ["deviceClientId", "url"].map(|name| value(name).as_str().unwrap_or_default());
    if device.is_empty() || device.len() > DEVICE_CLIENT_ID_BYTES_MAX {
        errors.add("deviceClientId", &format!("must be a string of 1 to {DEVICE_CLIENT_ID_BYTES_MAX} octets"));
    }
    if PushUrl::parse(url).is_none() {
        errors.add("url", &format!("must be an absolute https:// URL of at most {PUSH_URL_BYTES_MAX} octets"));
    }
    if !value("verificationCode").is_null() {
        errors.add("verificationCode", "must be null until the server has sent a code");
    }
    let new = PushSubscription {
        device_client_id: device.to_owned(),
        url: url.to_owned(),
        keys: errors.check(keys(value("keys"))).flatten(),
        expires_at: errors.check(expiry(store.now(), value("expires"))).unwrap_or_default(),
        types: errors.check(types(value("types"))).flatten(),
        code: hex::encode(&[store.random(), store.random()].concat()),
        is_verified: false,
        is_code_sent: false,
        credential: store.owner().credential.clone(),
    };
    errors.finish().map(|()| new)
}

fn update(
    store: &dyn Store,
    id: &str,
    old: &PushSubscription,
    mut members: Members,
) -> Result<PushSubscription, SetError> {
    let fixed = json!({ "id": id, "deviceClientId": old.device_client_id, "url": old.url, "keys": old.keys });
    let mut errors = Invalid::of_update(&mut members, &["expires", "types", "verificationCode"], |_| Ok(fixed))?;
    patch::refuse_paths(&members)?;
    let mut new = old.clone();
    new.credential = new.credential.or_else(|| store.owner().credential.clone());
    if let Some(value) = members.get("expires") {
        new.expires_at = errors.check(expiry(store.now(), value)).unwrap_or_default();
    }
    if let Some(value) = members.get("types") {
        new.types = errors.check(types(value)).flatten();
    }
    match members.get("verificationCode") {
        Some(Value::String(code)) if bool::from(code.as_bytes().ct_eq(old.code.as_bytes())) => new.is_verified = true,
        Some(Value::Null) if !old.is_verified => {}
        Some(_) => errors.add("verificationCode", "wrong verification code"),
        None => {}
    }
    errors.finish().map(|()| new)
}

fn keys(value: &Value) -> Result<Option<Keys>, SetError> {
    if value.is_null() {
        return Ok(None);
    }
    let member = |name: &str| value.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
    let keys = Keys { p256dh: member("p256dh"), auth: member("auth") };
    match keys.decode() {
        Some(_) => Ok(Some(keys)),
        None => Err(invalid("keys", "must be p256dh and auth in base64url (RFC 8291)")),
    }
}

/// RFC 8620 section 7.2: the server chooses a time when the client does not, and shortens one that is far.
fn expiry(now: UnixMillis, value: &Value) -> Result<UnixMillis, SetError> {
    let latest = now.saturating_add(PUSH_LIFETIME_MS);
    let wanted = match value {
        Value::Null => latest,
        value => {
            let date = value.as_str().and_then(|date| DateTime::parse_from_rfc3339(date).ok());
            let date = date.ok_or_else(|| invalid("expires", "invalid date"))?;
            u64::try_from(date.timestamp_millis()).unwrap_or_default()
        }
    };
    if wanted <= now {
        return Err(invalid("expires", "must be in the future"));
    }
    // Clients see whole seconds.
    Ok(wanted.min(latest) / 1000 * 1000)
}

fn types(value: &Value) -> Result<Option<Vec<String>>, SetError> {
    let refused = || {
        let text = format!("must be null or up to {PUSH_TYPES_MAX} names of at most {PUSH_TYPE_BYTES_MAX} octets");
        invalid("types", &text)
    };
    if value.is_null() {
        return Ok(None);
    }
    let list = value.as_array().filter(|list| list.len() <= PUSH_TYPES_MAX).ok_or_else(refused)?;
    let name = |name: &Value| name.as_str().filter(|name| name.len() <= PUSH_TYPE_BYTES_MAX).map(str::to_owned);
    list.iter().map(name).collect::<Option<_>>().map(Some).ok_or_else(refused)
}
