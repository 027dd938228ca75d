//! Lines of JSON (RFC 8259), an object each. Errors name fields and never show values.

use super::Wrong;
use crate::admin::ImportItem;
use serde_json::{Map, Value, json};

/// The account of a line.
pub fn parse(line: &str) -> Result<ImportItem, Wrong> {
    let object: Map<String, Value> = serde_json::from_str(line).map_err(|error| {
        Wrong::new(if error.is_data() {
            "not a JSON object".to_owned()
        } else {
            format!("invalid JSON at column {}", error.column())
        })
    })?;
    let mut item = ImportItem::default();
    if let Some(Value::String(address)) = object.get("address") {
        item.address.clone_from(address);
    }
    match fill(&mut item, object) {
        Ok(()) => Ok(item),
        Err(reason) => Err(Wrong { address: item.address, reason }),
    }
}

fn fill(item: &mut ImportItem, object: Map<String, Value>) -> Result<(), String> {
    for (name, value) in object {
        match (name.as_str(), value) {
            ("address", Value::String(address)) => item.address = address,
            ("name", Value::String(name)) => item.name = name,
            ("password", Value::String(password)) => item.password = Some(password),
            ("hash", Value::String(hash)) => item.hash = Some(hash),
            ("admin", Value::Bool(admin)) => item.admin = admin,
            ("disabled", Value::Bool(disabled)) => item.disabled = disabled,
            ("aliases", Value::Array(values)) => item.aliases = strings(&name, values)?,
            ("send_as", Value::Array(values)) => item.send_as = strings(&name, values)?,
            ("name" | "password" | "hash" | "admin" | "disabled" | "aliases" | "send_as", Value::Null) => {}
            ("address" | "name" | "password" | "hash", _) => return Err(format!("field {name} must be a string")),
            ("admin" | "disabled", _) => return Err(format!("field {name} must be true or false")),
            ("aliases" | "send_as", _) => return Err(not_strings(&name)),
            _ => return Err(format!("unknown field {:?}", name.chars().take(40).collect::<String>())),
        }
    }
    Ok(())
}

fn strings(name: &str, values: Vec<Value>) -> Result<Vec<String>, String> {
    let string = |value| if let Value::String(text) = value { Ok(text) } else { Err(not_strings(name)) };
    values.into_iter().map(string).collect()
}

fn not_strings(name: &str) -> String {
    format!("field {name} must be an array of strings")
}

/// The line of an account.
pub fn write(item: &ImportItem) -> String {
    let ImportItem { address, name, hash, aliases, admin, disabled, send_as, .. } = item;
    let line = json!({
        "address": address, "name": name, "hash": hash, "aliases": aliases, "admin": admin, "disabled": disabled,
        "send_as": send_as
    });
    format!("{line}\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_an_account() {
        let line = r#"{"hash":"{SSHA}x","address":"ann@example.org","aliases":["a@b"],"admin":true,"name":null}"#;
        let item = parse(line).unwrap();
        assert_eq!(
            (item.address.as_str(), item.hash.as_deref(), item.admin),
            ("ann@example.org", Some("{SSHA}x"), true)
        );
        assert_eq!(item.aliases, ["a@b"]);
    }

    #[test]
    fn wrong_lines_are_named_without_their_values() {
        for line in [
            r#"{"address":"ann@example.org","password":7}"#,
            r#"{"address":"ann@example.org","password":"secret-word","uid":7}"#,
            r#"{"address":"ann@example.org","aliases":"secret-word"}"#,
            r#"{"address":"ann@example.org","aliases":[1]}"#,
            r#"{"address":"ann@example.org","admin":"secret-word"}"#,
            r#"["secret-word"]"#,
            r#"{"address":"secret-word"#,
            "",
        ] {
            let wrong = parse(line).unwrap_err();
            assert!(!wrong.reason.contains("secret-word"), "{wrong:?}");
            assert!(wrong.address == "ann@example.org" || !line.contains("ann@"), "{wrong:?}");
        }
    }
}
