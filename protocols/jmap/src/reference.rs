//! References to results of earlier calls (RFC 8620 section 3.7): `"#ids": { "resultOf": …, "name": …, "path": … }`.

use super::error::MethodError;
use super::exchange::Created;
use super::patch::unescape;
use crate::limits::jmap::{OBJECTS_IN_SET_MAX, REFERENCED_BYTES_MAX};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeSet;

/// A response to a call of the same request.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Response {
    /// `error` or the name of the method.
    pub name: String,
    /// Its arguments.
    pub arguments: Value,
    /// The client's name for the call.
    pub call: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct ResultReference {
    result_of: String,
    name: String,
    path: String,
}

/// Puts results in the places of references. `left` is how many bytes the request may still copy.
pub fn resolve(
    arguments: Map<String, Value>,
    before: &[Response],
    left: &mut usize,
) -> Result<Map<String, Value>, MethodError> {
    let mut resolved = Map::new();
    for (name, value) in arguments {
        let Some(plain) = name.strip_prefix('#') else {
            resolved.insert(name, value);
            continue;
        };
        let reference: ResultReference = serde_json::from_value(value).map_err(|error| {
            MethodError::invalid_arguments(format!("{name} is not a valid result reference: {error}"))
        })?;
        let found = look_up(&reference, before, left).ok_or_else(|| {
            let text = match *left {
                0 => format!("the references of a request are limited to {REFERENCED_BYTES_MAX} octets of results"),
                _ => format!("{name} does not resolve to a result"),
            };
            MethodError::new("invalidResultReference", text)
        })?;
        resolved.insert(plain.to_owned(), found);
    }
    Ok(resolved)
}

/// As [`resolve`], for arguments that say something twice.
pub fn check_twice(arguments: &Map<String, Value>) -> Result<(), MethodError> {
    let is_twice = |name: &&String| name.strip_prefix('#').is_some_and(|plain| arguments.contains_key(plain));
    match arguments.keys().find(is_twice) {
        Some(name) => {
            Err(MethodError::invalid_arguments(format!("{name} is given both as a reference and as a value")))
        }
        None => Ok(()),
    }
}

/// Replaces the creation ids of earlier calls in `update` and `destroy` of a /set (RFC 8620 section 5.3).
pub fn resolve_targets(arguments: &mut Map<String, Value>, created: &Created) {
    // A creation id that this call uses again no longer names the earlier object.
    let reused: BTreeSet<String> =
        arguments.get("create").and_then(Value::as_object).into_iter().flat_map(Map::keys).cloned().collect();
    let id_of = |target: &str| created.get(target.strip_prefix('#').filter(|name| !reused.contains(*name))?).cloned();
    if let Some(Value::Object(update)) = arguments.get_mut("update") {
        let found: Vec<_> = update.keys().filter_map(|target| Some((target.clone(), id_of(target)?))).collect();
        for (target, id) in found {
            // Neither of two patches of one object may get lost.
            if !update.contains_key(&id)
                && let Some(patch) = update.remove(&target)
            {
                update.insert(id, patch);
            }
        }
    }
    let Some(Value::Array(destroy)) = arguments.get_mut("destroy") else { return };
    for target in destroy.iter_mut() {
        if let Some(id) = target.as_str().and_then(id_of) {
            *target = Value::String(id);
        }
    }
    // The method refuses a list that is too long.
    if destroy.len() > OBJECTS_IN_SET_MAX {
        return;
    }
    // A repeated id would be reported as both destroyed and not found.
    let mut seen = BTreeSet::new();
    destroy.retain(|target| target.as_str().is_none_or(|id| seen.insert(id.to_owned())));
}

fn look_up(reference: &ResultReference, before: &[Response], left: &mut usize) -> Option<Value> {
    let response = before.iter().find(|response| response.call == reference.result_of)?;
    if response.name != reference.name {
        return None;
    }
    match reference.path.as_str() {
        "" => copy(&response.arguments, left),
        path => evaluate(&response.arguments, path.strip_prefix('/')?, left),
    }
}

/// A copy, when there is room for it.
fn copy(value: &Value, left: &mut usize) -> Option<Value> {
    if charge(value, left).is_none() {
        *left = 0;
        return None;
    }
    Some(value.clone())
}

/// Takes the memory that a value needs from `left`; `None` when it is not enough.
pub fn charge(value: &Value, left: &mut usize) -> Option<()> {
    let text = value.as_str().map_or(0, str::len);
    *left = left.checked_sub(text + size_of::<Value>())?;
    match value {
        Value::Array(items) => items.iter().try_for_each(|item| charge(item, left)),
        Value::Object(members) => members.iter().try_for_each(|(name, member)| {
            *left = left.checked_sub(name.len())?;
            charge(member, left)
        }),
        _ => Some(()),
    }
}

/// A JSON pointer (RFC 6901) in which `*` stands for every item of an array; arrays found so are joined.
fn evaluate(value: &Value, path: &str, left: &mut usize) -> Option<Value> {
    let (token, rest) = path.split_once('/').map_or((path, None), |(token, rest)| (token, Some(rest)));
    let go_on = |value: &Value, left: &mut usize| match rest {
        Some(rest) => evaluate(value, rest, left),
        None => copy(value, left),
    };
    match value {
        Value::Array(items) if token == "*" => {
            let mut all = Vec::new();
            for item in items {
                match go_on(item, left)? {
                    Value::Array(found) => all.extend(found),
                    found => all.push(found),
                }
                *left = left.checked_sub(1)?;
            }
            Some(Value::Array(all))
        }
        Value::Array(items) => {
            let is_index = token == "0" || !token.starts_with('0') && token.bytes().all(|digit| digit.is_ascii_digit());
            go_on(items.get(token.parse::<usize>().ok().filter(|_| is_index)?)?, left)
        }
        Value::Object(members) => go_on(members.get(&unescape(token))?, left),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn refer(path: &str) -> Result<Value, MethodError> {
        let result = json!({ "list": [{ "ids": ["a", "b"], "x/y": 1 }, { "ids": ["c"], "x/y": 2 }], "n": null });
        let before = [Response { name: "T/get".into(), arguments: result, call: "0".into() }];
        let arguments = json!({ "#ids": { "resultOf": "0", "name": "T/get", "path": path }, "k": 1 });
        let Value::Object(arguments) = arguments else { unreachable!() };
        resolve(arguments, &before, &mut 10_000).map(|mut resolved| resolved.remove("ids").unwrap())
    }

    #[test]
    fn paths_lead_into_results() {
        assert_eq!(refer("/list/*/ids").unwrap(), json!(["a", "b", "c"]));
        assert_eq!(refer("/list/1/ids/0").unwrap(), json!("c"));
        assert_eq!(refer("/list/*/x~1y").unwrap(), json!([1, 2]));
        assert_eq!(refer("/n").unwrap(), Value::Null);
        for path in ["list", "/nothing", "/list/2", "/list/01", "/n/*", "/list/*/nothing"] {
            assert!(refer(path).is_err(), "{path}");
        }
    }

    #[test]
    fn an_argument_is_given_once() {
        let Value::Object(arguments) = json!({ "ids": [], "#ids": {} }) else { unreachable!() };
        assert!(check_twice(&arguments).is_err());
    }
}
