//! SieveScript/set (RFC 9661 section 2.4). One replicated entry has all changes and the activation, so that at most one script is active.

use super::content::{blob_id, checked};
use super::{Scripts, all, is_active, state, text};
use crate::arguments::read;
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Step};
use crate::limits::jmap::SIEVE_SCRIPTS_MAX;
use crate::object::{Members, Of, Planned, SetAnswer, SetArguments, encoded, not_found};
use crate::patch;
use crate::properties::Invalid;
use crate::standard::or_null;
use crate::store::Store;
use model::hex;
use model::mailbox::journal::Kind;
use model::mailbox::object::ObjectAction;
use protocols_base::limits::scripts::SCRIPT_OBJECT_BYTES_MAX;
use protocols_base::script_name::script_name;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

const SETTABLE: [&str; 2] = ["name", "blobId"];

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
    quirk_null_deactivates(&mut arguments);
    attempt(store, arguments, 1)
}

/// Drafts of RFC 9661 deactivated with `onSuccessActivateScript: null`. A client that writes `null` for every unused
/// argument must keep its filters, so this applies only to a call that would otherwise do nothing.
fn quirk_null_deactivates(arguments: &mut SetArguments) {
    let has_changes = arguments.create.iter().chain(&arguments.update).any(|objects| !objects.is_empty())
        || arguments.destroy.iter().any(|ids| !ids.is_empty());
    if !has_changes && arguments.more.get("onSuccessActivateScript") == Some(&Value::Null) {
        arguments.more.entry("onSuccessDeactivateScript").or_insert(Value::Bool(true));
    }
}

fn attempt(store: &dyn Store, arguments: SetArguments, tries: u32) -> Result<Step, MethodError> {
    let activation: Activation = read(arguments.more.clone())?;
    let state = state(store)?;
    arguments.check(store, state)?;
    let mut planned = Planned::new(&arguments, state);
    let mut edits = Edits { scripts: all(store)?, changed: BTreeMap::new() };
    let mut update = arguments.update.clone().unwrap_or_default();
    for id in arguments.destroy.clone().unwrap_or_default() {
        match edits.destroy(&id) {
            Ok(()) => {
                if update.remove(&id).is_some() {
                    let error = SetError::new("willDestroy", "this call destroys the script");
                    planned.answer.refuse(Of::Update(id.clone(), Value::Null), &error);
                }
                planned.add(Of::Destroy(id), ObjectAction::Destroy);
            }
            Err(error) => planned.answer.refuse(Of::Destroy(id), &error),
        }
    }
    for (id, members) in update {
        match edits.update(store, &id, members) {
            Ok(()) if edits.changed.contains_key(&id) => {}
            Ok(()) => planned.unchanged(id),
            Err(error) => planned.answer.refuse(Of::Update(id, Value::Null), &error),
        }
    }
    let mut names = BTreeMap::new();
    for (name, members) in arguments.create.clone().unwrap_or_default() {
        let id = hex::encode(&store.random());
        match edits.create(store, &id, members) {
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
                planned.add(Of::Update(id, or_null(shown)), ObjectAction::Update { value, unchanged_since: None });
            }
        }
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

    fn create(&mut self, store: &dyn Store, id: &str, mut members: Members) -> Result<(), SetError> {
        if self.scripts.len() >= SIEVE_SCRIPTS_MAX {
            return Err(SetError::new("overQuota", format!("an account is limited to {SIEVE_SCRIPTS_MAX} scripts")));
        }
        members.retain(|name, value| name != "isActive" || *value != Value::Bool(false));
        let mut invalid = Invalid::of_create(&mut members, &SETTABLE);
        if !members.contains_key("blobId") {
            invalid.add("blobId", "the script is missing");
        }
        let mut shown = json!({ "id": id, "isActive": false }).as_object().cloned().unwrap_or_default();
        let mut script = Members::from_iter([("isActive".to_owned(), json!(false))]);
        self.apply(store, (id, members), invalid, &mut script, &mut shown)?;
        // ManageSieve knows scripts by their names, so each has one.
        if !script.contains_key("name") {
            script.insert("name".into(), json!(id));
            shown.insert("name".into(), json!(id));
        }
        self.keep(id, script, shown)
    }

    fn update(&mut self, store: &dyn Store, id: &str, mut members: Members) -> Result<(), SetError> {
        let old = self.scripts.get(id).ok_or_else(not_found)?;
        let invalid =
            Invalid::of_update(&mut members, &SETTABLE, |_| Ok(json!({ "id": id, "isActive": is_active(old) })))?;
        // What is stored passes, even if it would be refused as new.
        members.retain(|name, value| match name.as_str() {
            "name" => *value != text(old, "name"),
            "blobId" => *value != blob_id(text(old, "text")),
            _ => true,
        });
        let (mut script, mut shown) = (old.clone(), Members::new());
        self.apply(store, (id, members), invalid, &mut script, &mut shown)?;
        if script == *old && shown.is_empty() {
            return Ok(());
        }
        self.keep(id, script, shown)
    }

    /// Sets the properties that a client gives.
    fn apply(
        &self,
        store: &dyn Store,
        (id, mut members): (&str, Members),
        mut invalid: Invalid,
        script: &mut Members,
        shown: &mut Members,
    ) -> Result<(), SetError> {
        if let Some(blob) = invalid.take::<String>(&mut members, "blobId")
            && let Some((text, _)) = invalid.check(checked(store, &blob))
        {
            let own = blob_id(&text);
            if own != blob {
                shown.insert("blobId".into(), json!(own));
            }
            script.insert("text".into(), json!(text));
        }
        if let Some(Some(name)) = invalid.take::<Option<String>>(&mut members, "name")
            && let Some(name) = invalid.check(self.free_name(id, name))
        {
            script.insert("name".into(), json!(name));
        }
        patch::refuse_paths(&members)?;
        invalid.finish()
    }

    fn free_name(&self, id: &str, name: String) -> Result<String, SetError> {
        let name = script_name(name).map_err(|reason| SetError::invalid_properties(["name"], reason))?;
        let is_other = |(other, script): &(&String, &Members)| *other != id && text(script, "name") == name;
        if let Some((other, _)) = self.scripts.iter().find(is_other) {
            let error = SetError::new("alreadyExists", "a script with this name already exists");
            return Err(error.with("existingId", json!(other)));
        }
        Ok(name)
    }

    fn keep(&mut self, id: &str, script: Members, shown: Members) -> Result<(), SetError> {
        if encoded(&script).len() > SCRIPT_OBJECT_BYTES_MAX {
            let text = format!("a script with its name is limited to {SCRIPT_OBJECT_BYTES_MAX} octets as JSON");
            return Err(SetError::new("tooLarge", text));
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
