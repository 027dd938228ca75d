//! Email/copy (RFC 8621 section 4.7). The accounts may be in different shards, so the bytes are stored anew, and an
//! original is destroyed only after its copy is durable.

use super::create::NewEmail;
use super::facts;
use super::header::utc_date;
use super::set::{Answer, check_state, not_found};
use crate::arguments::{check_set_size, copy_target, read};
use crate::blob;
use crate::compose::Composition;
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Step};
use crate::ids::BlobId;
use crate::properties::Invalid;
use crate::request::Call;
use crate::store::Store;
use model::mailbox::email::EmailId;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Arguments {
    from_account_id: String,
    if_from_in_state: Option<String>,
    account_id: String,
    if_in_state: Option<String>,
    create: BTreeMap<String, Map<String, Value>>,
    #[serde(default)]
    on_success_destroy_original: bool,
    destroy_from_if_in_state: Option<String>,
}

/// Begins in the account of the originals.
pub fn copy(from: &dyn Store, arguments: Map<String, Value>, created: &Created) -> Result<Step, MethodError> {
    let mut arguments: Arguments = read(arguments)?;
    let target = copy_target(from, &arguments.from_account_id, &arguments.account_id)?;
    check_set_size(arguments.create.len())?;
    check_state(from, arguments.if_from_in_state.as_deref())?;
    let (mut new, mut not_created, mut originals) = (Vec::new(), Map::new(), BTreeMap::new());
    for (name, properties) in std::mem::take(&mut arguments.create) {
        match original(from, properties, created) {
            Ok((id, email, composition)) => {
                originals.insert(name.clone(), id);
                new.push((name, email, composition));
            }
            Err(error) => drop(not_created.insert(name, error.to_json())),
        }
    }
    Ok(Step::in_account(target, move |store, _| {
        let (old_state, if_in_state) = check_state(store, arguments.if_in_state.as_deref())?;
        let account_id = arguments.account_id.clone();
        let answer = Answer { account_id, old_state, is_import: true, not_created, ..Answer::default() };
        let step = answer.carry_out(store, if_in_state, new, Vec::new(), Vec::new());
        Ok(step.and_then(Box::new(move |response| finish(arguments, &originals, response))))
    }))
}

fn original(
    store: &dyn Store,
    mut properties: Map<String, Value>,
    created: &Created,
) -> Result<(EmailId, NewEmail, Composition), SetError> {
    let Some(Value::String(id)) = properties.remove("id") else {
        return Err(SetError::invalid_properties(["id"], "the id of the original is required"));
    };
    let id = id.strip_prefix('#').and_then(|name| created.get(name)).unwrap_or(&id);
    let id = EmailId::parse(id).ok_or_else(not_found)?;
    let (found, facts) = facts::find(store, id)?.ok_or_else(not_found)?;
    let source = blob::find(store, &BlobId::email(id))?.ok_or_else(not_found)?;
    properties.entry("keywords").or_insert_with(|| facts.keywords.into_iter().map(|name| (name, true)).collect());
    properties.entry("receivedAt").or_insert_with(|| json!(utc_date(found.received)));
    let mut invalid = Invalid::of_create(&mut properties, &["mailboxIds", "keywords", "receivedAt"]);
    let email = NewEmail::read(&mut properties, created, &mut invalid);
    invalid.finish()?;
    Ok((id, email, Composition::of(source)))
}

fn finish(arguments: Arguments, originals: &BTreeMap<String, EmailId>, mut response: Value) -> Step {
    response["fromAccountId"] = json!(arguments.from_account_id);
    if !arguments.on_success_destroy_original {
        return Step::Answer(response);
    }
    let copied = originals.iter().filter(|(name, _)| response["created"].get(name.as_str()).is_some());
    let arguments = Map::from_iter([
        ("accountId".to_owned(), json!(arguments.from_account_id)),
        ("ifInState".to_owned(), json!(arguments.destroy_from_if_in_state)),
        ("destroy".to_owned(), json!(copied.map(|(_, id)| id.to_string()).collect::<BTreeSet<_>>())),
    ]);
    Step::AnswerAnd(response, Call { method: "Email/set".into(), arguments, id: String::new() })
}
