//! SieveScript/set (RFC 9661 section 2.4). One replicated entry has all changes and the activation, so that at most one script is active.

use super::content::{blob_id, checked};
use super::{Scripts, all, is_active, state, text};
use crate::jmap::arguments::read;
use crate::jmap::error::{MethodError, SetError};
use crate::jmap::exchange::{Created, Step};
use crate::jmap::object::{Members, Of, Planned, SetAnswer, SetArguments, encoded, not_found};
use crate::jmap::store::Store;
use crate::limits::jmap::SIEVE_SCRIPTS_MAX;
use model::hex;
use model::limits::OBJECT_BYTES_PER_ENTRY_MAX;
use model::mailbox::journal::Kind;
use model::mailbox::object::ObjectAction;
use protocols_base::limits::scripts::SCRIPT_OBJECT_BYTES_MAX;
use protocols_base::script_name::script_name;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Activation {
    on_success_activate_script: Option<String>,
    #[serde(default)]
    on_success_deactivate_script: Option<bool>,
}

pub fn set(store: &dyn Store, arguments: Map<String, Value>, created: &Created) -> Result<Step, MethodError> {
    let mut arguments: SetArguments = read(arguments)?;
    // A script that an earlier call of the request has created.
    if let Some(Value::String(id)) = arguments.more.get_mut("onSuccessActivateScript")
        && let Some(known) = id.strip_prefix('#').and_then(|name| created.get(name))
    {
        *id = known.clone();
    }
    attempt(store, arguments, 1)
}

fn attempt(store: &dyn Store, arguments: SetArguments, tries: u32) -> Result<Step, MethodError> {
    let activation: Activation = read(arguments.more.clone())?;
    let state = state(store)?;
    arguments.check(store, state)?;
    let mut planned = Planned::new(&arguments, state);
    let mut edits = Edits { scripts: all(store)?, changed: BTreeMap::new() };
    for id in arguments.destroy.clone().unwrap_or_default() {
        match edits.destroy(&id) {
            Ok(()) => planned.add(Of::Destroy(id), ObjectAction::Destroy),
            Err(error) => planned.answer.refuse(Of::Destroy(id), &error),
        }
    }
    for (id, members) in arguments.update.clone().unwrap_or_default() {
        if let Err(error) = edits.update(store, &id, &members) {
            planned.answer.refuse(Of::Update(id, Value::Null), &error);
        }
    }
    let mut names = BTreeMap::new();
    for (name, members) in arguments.create.clone().unwrap_or_default() {
        let id = hex::encode(&store.random());
        match edits.create(store, &id, &members) {
            Ok(()) => drop(names.insert(id, name)),
            Err(error) => {
                planned.answer.refuse(Of::Create(name, id, Value::Null), &error);
            }
        }
    }
    let SetAnswer { not_created, not_updated, not_destroyed, .. } = &planned.answer;
    if [not_created, not_updated, not_destroyed].into_iter().all(Map::is_empty) {
        edits.activate(&activation, &names);
    }
    for (id, shown) in edits.changed {
        let value = encoded(edits.scripts.get(&id).unwrap_or(&Members::new()));
        match names.remove(&id) {
            Some(name) => planned.add(Of::Create(name, id, Value::Object(shown)), ObjectAction::Create(value)),
            None => {
                let shown = if shown.is_empty() { Value::Null } else { Value::Object(shown) };
                planned.add(Of::Update(id, shown), ObjectAction::Update { value, unchanged_since: None });
            }
        }
    }
    if planned.bytes() > OBJECT_BYTES_PER_ENTRY_MAX {
        let text = format!("a request is limited to {OBJECT_BYTES_PER_ENTRY_MAX} octets of scripts");
        return Err(MethodError::new("requestTooLarge", text));
    }
    Ok(planned.carry_out(store, Kind::SIEVE_SCRIPT, (arguments, tries), attempt))
}

/// The scripts as they will be.
struct Edits {
    scripts: Scripts,
    /// Those that are created or updated, with what the client has to be told of them.
    changed: BTreeMap<String, Members>,
}

impl Edits {
    fn destroy(&mut self, id: &str) -> Result<(), SetError> {
        if is_active(self.scripts.get(id).ok_or_else(not_found)?) {
            return Err(SetError::new("sieveIsActive", "the active script cannot be destroyed"));
        }
        self.scripts.remove(id);
        Ok(())
    }

    fn create(&mut self, store: &dyn Store, id: &str, members: &Members) -> Result<(), SetError> {
        if self.scripts.len() >= SIEVE_SCRIPTS_MAX {
            return Err(SetError::new("overQuota", format!("an account is limited to {SIEVE_SCRIPTS_MAX} scripts")));
        }
        if !members.contains_key("blobId") {
            return Err(SetError::invalid_properties(["blobId"], "the script is missing"));
        }
        let mut shown = json!({ "id": id, "isActive": false }).as_object().cloned().unwrap_or_default();
        let mut script = Members::from_iter([("isActive".to_owned(), json!(false))]);
        self.apply(store, (id, members), &mut script, &mut shown)?;
        // ManageSieve knows scripts by their names, so each has one.
        if !script.contains_key("name") {
            script.insert("name".into(), json!(id));
            shown.insert("name".into(), json!(id));
        }
        self.keep(id, script, shown)
    }

    fn update(&mut self, store: &dyn Store, id: &str, members: &Members) -> Result<(), SetError> {
        let mut script = self.scripts.get(id).ok_or_else(not_found)?.clone();
        let mut shown = Members::new();
        self.apply(store, (id, members), &mut script, &mut shown)?;
        self.keep(id, script, shown)
    }

    /// Sets the properties that a client gives.
    fn apply(
        &self,
        store: &dyn Store,
        (id, members): (&str, &Members),
        script: &mut Members,
        shown: &mut Members,
    ) -> Result<(), SetError> {
        for (property, value) in members {
            match (property.as_str(), value) {
                ("name", Value::Null) => {}
                ("name", Value::String(name)) => {
                    let name =
                        script_name(name.clone()).map_err(|reason| SetError::invalid_properties(["name"], reason))?;
                    let is_other = |(other, script): &(&String, &Members)| *other != id && text(script, "name") == name;
                    if let Some((other, _)) = self.scripts.iter().find(is_other) {
                        let error = SetError::new("alreadyExists", "a script with this name already exists");
                        return Err(error.with("existingId", json!(other)));
                    }
                    script.insert("name".into(), json!(name));
                }
                ("blobId", Value::String(blob)) => {
                    let text = checked(store, blob)?;
                    let own = blob_id(&text);
                    if own != *blob {
                        shown.insert("blobId".into(), json!(own));
                    }
                    script.insert("text".into(), json!(text));
                }
                // Clients may repeat what the server has set (RFC 8620 section 5.3).
                ("id", Value::String(same)) if same == id => {}
                ("isActive", Value::Bool(same)) if *same == is_active(script) => {}
                _ => return Err(SetError::invalid_properties([property.as_str()], "this property cannot be set")),
            }
        }
        Ok(())
    }

    fn keep(&mut self, id: &str, script: Members, shown: Members) -> Result<(), SetError> {
        if encoded(&script).len() > SCRIPT_OBJECT_BYTES_MAX {
            return Err(SetError::new("tooLarge", "the script exceeds the size limit"));
        }
        self.scripts.insert(id.to_owned(), script);
        self.changed.insert(id.to_owned(), shown);
        Ok(())
    }

    /// Makes the chosen script the active one. An id that does not exist changes nothing.
    fn activate(&mut self, activation: &Activation, names: &BTreeMap<String, String>) {
        let wanted = activation.on_success_activate_script.as_deref().and_then(|id| match id.strip_prefix('#') {
            Some(created) => names.iter().find(|(_, name)| *name == created).map(|(id, _)| id.clone()),
            None => self.scripts.contains_key(id).then(|| id.to_owned()),
        });
        if wanted.is_none() && activation.on_success_deactivate_script != Some(true) {
            return;
        }
        for (id, script) in &mut self.scripts {
            let is_wanted = wanted.as_ref() == Some(id);
            if is_active(script) != is_wanted {
                script.insert("isActive".into(), json!(is_wanted));
                self.changed.entry(id.clone()).or_default().insert("isActive".into(), json!(is_wanted));
            }
        }
    }
}
