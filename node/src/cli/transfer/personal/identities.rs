//! Imports rows of Roundcube's `identities` table, given as JSON, as JMAP identities (RFC 8621 section 6).

use super::{Failure, Report, TransferClient, call, decode, invalid, read};
use protocols_base::address::Address;
use protocols_base::mime::addresses;
use serde_json::{Deserializer, Value, json};
use std::path::Path;

/// The id of the identity that every account has.
const OWN: &str = "own";
const IMPORTED: [&str; 7] = ["email", "name", "reply-to", "bcc", "signature", "html_signature", "standard"];
const BOOKKEEPING: [&str; 4] = ["identity_id", "user_id", "changed", "del"];
/// What an identity has besides its name and address.
const SETTINGS: [&str; 4] = ["replyTo", "bcc", "textSignature", "htmlSignature"];

pub fn import(node: &mut TransferClient, file: &Path, report: &mut Report) -> Result<(), Failure> {
    let text = decode(file, &read(file, report)?, report).map_err(|error| invalid(file, error))?;
    let rows = parse(&text).map_err(|error| invalid(file, format!("invalid JSON: {error}")))?;
    let mut rows: Vec<(usize, Value)> = (1..).zip(rows).collect();
    rows.sort_by_key(|(_, row)| !is_set(&row["standard"]));
    let response = call(node, "Identity/get", json!({}))?;
    let mut unmatched = response["methodResponses"][0][1]["list"].as_array().cloned().unwrap_or_default();
    let own = unmatched.iter().find(|known| known["id"] == OWN).cloned().unwrap_or_default();
    for (number, row) in rows {
        let place = format!("identity {number} ({})", row["email"].as_str().unwrap_or("no address"));
        if is_set(&row["del"]) {
            report.leave_out(place, "it was deleted");
            continue;
        }
        for (field, value) in row.as_object().into_iter().flatten() {
            if !IMPORTED.contains(&field.as_str()) && !BOOKKEEPING.contains(&field.as_str()) && !is_blank(value) {
                report.leave_out(&place, format!("identities have no field {field:?}"));
            }
        }
        if is_set(&row["standard"]) && email(&row) != email(&own) {
            report.note(&place, "it was the default; here new messages start with the account's own address");
        }
        match convert(&row) {
            Ok(identity) => store(node, identity, &mut unmatched, &place, report)?,
            Err(reason) => report.problem(place, reason),
        }
    }
    Ok(())
}

fn parse(text: &str) -> serde_json::Result<Vec<Value>> {
    let mut rows = Vec::new();
    for value in Deserializer::from_str(text).into_iter() {
        match value? {
            Value::Array(several) => rows.extend(several),
            one => rows.push(one),
        }
    }
    Ok(rows)
}

fn is_set(flag: &Value) -> bool {
    *flag == true || *flag == 1 || *flag == "1" || *flag == "true"
}

fn is_blank(value: &Value) -> bool {
    value.is_null() || *value == ""
}

fn email(identity: &Value) -> String {
    identity["email"].as_str().unwrap_or_default().trim().to_lowercase()
}

fn convert(row: &Value) -> Result<Value, String> {
    let text = |field: &str| match &row[field] {
        Value::Null => Ok(""),
        value => value.as_str().ok_or_else(|| format!("{field} must be a string")),
    };
    let list = |field| address_list(text(field)?).ok_or_else(|| format!("{field} is not a list of addresses"));
    if email(row).is_empty() {
        return Err("the field email is missing".to_owned());
    }
    let signature = text("signature")?.replace("\r\n", "\n");
    // Mail programs add the delimiter.
    let plain = signature.strip_prefix("-- \n").or(signature.strip_prefix("--\n")).unwrap_or(&signature);
    let (plain, html) = if is_set(&row["html_signature"]) { ("", signature.as_str()) } else { (plain, "") };
    Ok(json!({
        "email": text("email")?.trim(), "name": text("name")?.trim(), "replyTo": list("reply-to")?, "bcc": list("bcc")?,
        "textSignature": plain, "htmlSignature": html,
    }))
}

fn address_list(text: &str) -> Option<Value> {
    let mut list = Vec::new();
    for entry in addresses(text.as_bytes()).iter().filter(|entry| !entry.is_group_marker()) {
        let email = entry.address().filter(|address| Address::parse(address).is_ok())?;
        list.push(json!({ "name": entry.decoded_name(), "email": email }));
    }
    if list.is_empty() { text.trim().is_empty().then_some(Value::Null) } else { Some(list.into()) }
}

/// `unmatched` are the account's identities from before the import that no row has matched yet.
fn store(
    node: &mut TransferClient,
    mut identity: Value,
    unmatched: &mut Vec<Value>,
    place: &str,
    report: &mut Report,
) -> Result<(), Failure> {
    let mut take = |fits: &dyn Fn(&Value) -> bool| {
        let at = unmatched.iter().position(|known| email(known) == email(&identity) && fits(known));
        at.map(|at| unmatched.remove(at)).is_some()
    };
    let is_namesake = |known: &Value| known["name"] == identity["name"];
    let arguments = if take(&|known| is_namesake(known) && SETTINGS.iter().all(|it| known[it] == identity[it])) {
        report.already_there += 1;
        return Ok(());
    } else if take(&|known| known["id"] == OWN && SETTINGS.iter().all(|it| is_blank(&known[it]))) {
        identity.as_object_mut().and_then(|patch| patch.remove("email"));
        json!({ "update": { OWN: identity } })
    } else if take(&is_namesake) {
        report.problem(place, "the account has a different identity with this name and address, which was kept");
        return Ok(());
    } else {
        json!({ "create": { "new": identity } })
    };
    if arguments.to_string().len() > model::limits::OBJECT_BYTES_MAX {
        report.problem(place, format!("the signature is too large (limit: {} bytes)", model::limits::OBJECT_BYTES_MAX));
        return Ok(());
    }
    let response = call(node, "Identity/set", arguments)?;
    let answer = &response["methodResponses"][0][1];
    match answer["notCreated"].get("new").or(answer["notUpdated"].get(OWN)) {
        None => report.copied += 1,
        Some(error) if error["type"] == "forbiddenFrom" => {
            report.problem(place, "the account may not send as this address; add an alias or a send-as grant first");
        }
        Some(error) => report.problem(place, format!("rejected by the node: {error}")),
    }
    Ok(())
}
