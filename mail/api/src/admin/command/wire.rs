//! The JSON of commands and replies on the admin socket and in idempotency keys. It stays the same across releases.
//!
//! | Path | With data | Without |
//! |---|---|---|
//! | `a/b` | `{"a": {"b": DATA}}` | `{"a": "b"}` |
//! | `a/{f}/b` | `{"a": {"f": FIELD, "change": {"b": OTHER FIELDS}}}` | `{"a": {"f": FIELD, "change": "b"}}` |
//! | `a?`, for an `Option` | `{"a": DATA}` | `"done"` |

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

const DONE: &str = "done";

pub fn encode<T: Serialize>(path: &str, data: &T) -> serde_json::Result<Value> {
    Ok(nest(path, (size_of::<T>() > 0).then(|| serde_json::to_value(data)).transpose()?))
}

/// `None` if `value` has another path; otherwise its data is taken out.
pub fn decode<T: DeserializeOwned>(path: &str, value: &mut Value) -> Option<serde_json::Result<T>> {
    unnest(path, value).map(serde_json::from_value)
}

fn nest(path: &str, mut data: Option<Value>) -> Value {
    let Some((tag, rest)) = path.split_once('/') else {
        return match (data, path.strip_suffix('?')) {
            (None, _) => path.into(),
            (Some(Value::Null), Some(_)) => DONE.into(),
            (Some(data), tag) => object(tag.unwrap_or(path), data),
        };
    };
    let Some(name) = field_name(tag) else { return object(tag, nest(rest, data)) };
    let field = data.as_mut().and_then(|fields| fields.as_object_mut()?.remove(name));
    json!({ name: field, "change": nest(rest, data.filter(|fields| *fields != json!({}))) })
}

fn unnest(path: &str, value: &mut Value) -> Option<Value> {
    let Some((tag, rest)) = path.split_once('/') else {
        let (tag, alone) = path.strip_suffix('?').map_or((path, path), |tag| (tag, DONE));
        return if *value == alone { Some(Value::Null) } else { value.get_mut(tag).map(Value::take) };
    };
    let Some(name) = field_name(tag) else { return unnest(rest, value.get_mut(tag)?) };
    let mut fields = unnest(rest, value.get_mut("change")?)?.as_object().cloned().unwrap_or_default();
    fields.insert(name.to_owned(), value.get_mut(name)?.take());
    Some(fields.into())
}

fn field_name(tag: &str) -> Option<&str> {
    tag.strip_prefix('{')?.strip_suffix('}')
}

/// `json!` would copy the data.
fn object(tag: &str, data: Value) -> Value {
    Value::from_iter([(tag, data)])
}
