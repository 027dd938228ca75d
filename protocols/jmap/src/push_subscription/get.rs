//! PushSubscription/get (RFC 8620 section 7.2.1): neither `accountId` nor `state`, and never the URL and keys.

use super::{PushSubscription, subscriptions};
use crate::arguments::read;
use crate::email::header::utc_date;
use crate::error::MethodError;
use crate::standard::{self, Wanted};
use crate::store::Store;
use model::UnixMillis;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

const PROPERTIES: [&str; 5] = ["id", "deviceClientId", "verificationCode", "expires", "types"];
/// Private to the device that made the subscription.
const PRIVATE: [&str; 2] = ["url", "keys"];

#[derive(Default, Deserialize)]
#[serde(default)]
struct Arguments {
    ids: Option<Vec<String>>,
    properties: Option<Vec<String>>,
}

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let Arguments { ids, properties } = read(arguments)?;
    if properties.iter().flatten().any(|name| PRIVATE.contains(&name.as_str())) {
        return Err(MethodError::new("forbidden", "a subscription's URL and keys cannot be retrieved"));
    }
    let wanted = Wanted::new(properties, &PROPERTIES)?;
    let living = subscriptions(store.rows(), store.account())?.into_iter();
    let credential = store.owner().credential.as_deref();
    let living = living.filter(|(_, _, one)| one.expires_at > store.now() && one.is_of(credential));
    let mut all: BTreeMap<_, _> = living.map(|(id, _, subscription)| (id, subscription)).collect();
    let ids = match ids {
        Some(ids) => standard::ids(ids)?,
        None => all.keys().cloned().collect(),
    };
    let (mut list, mut not_found) = (Vec::new(), Vec::new());
    for id in ids {
        match all.remove(&id) {
            Some(subscription) => list.push(wanted.of(show(&id, &subscription))),
            None => not_found.push(id),
        }
    }
    Ok(json!({ "list": list, "notFound": not_found }))
}

fn show(id: &str, subscription: &PushSubscription) -> Value {
    json!({
        "id": id,
        "deviceClientId": subscription.device_client_id,
        "verificationCode": subscription.is_verified.then_some(&subscription.code),
        "expires": date(subscription.expires_at),
        "types": subscription.types,
    })
}

/// When a subscription expires, as clients see it.
pub fn date(at: UnixMillis) -> String {
    utc_date(i64::try_from(at / 1000).unwrap_or(i64::MAX))
}
