//! Types that are objects of the account (`model::mailbox::object`): what /get, /changes and /set of each have in common. Their
//! values are kept as JSON.

use super::arguments::{check_account, check_set_size, read, read_for};
use super::error::{MethodError, SetError};
use super::exchange::{Created, Done, Step, Work};
use super::patch;
use super::properties::Invalid;
use super::standard::{self, Get, GetChanges, Wanted, or_null};
use super::store::Store;
use crate::limits::jmap::TRIES_MAX;
use model::limits::{
    OBJECT_BYTES_MAX, OBJECT_BYTES_PER_ENTRY_MAX, OBJECT_BYTES_PER_KIND_MAX, OBJECTS_CREATED_PER_HOUR_MAX,
    OBJECTS_PER_KIND_MAX, SCRIPT_BYTES_PER_ENTRY_MAX,
};
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
use model::mailbox::{MailboxCommand, changes};
use model::{Reply, hex};
use protocols_base::store::StoreError;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// The members of an object.
pub type Members = Map<String, Value>;

/// A type.
pub trait ObjectType: 'static {
    /// Where it is kept.
    const KIND: Kind;
    /// The properties that clients set.
    const PROPERTIES: &'static [&'static str];
    /// Properties that the server sets, `id` first.
    const SERVER_SET: &'static [&'static str];
    /// Members that are kept and never shown.
    const HIDDEN: &'static [&'static str] = &[];
    /// There is one object, which is neither created nor destroyed: the type of the error when a client tries.
    const ONLY_ONE: Option<&'static str>;

    /// The object that is there though nobody has made it, with its id.
    fn given(store: &dyn Store) -> (&'static str, Members);

    fn new_id(store: &dyn Store) -> String {
        hex::encode(&store.random())
    }

    /// Objects that others refer to, by id. Each exists with this value if it has no row, and its destruction fails
    /// with this error.
    fn in_use(_store: &dyn Store) -> Result<BTreeMap<String, (Members, SetError)>, MethodError> {
        Ok(BTreeMap::new())
    }

    /// Checks an object as it would be.
    fn check(store: &dyn Store, object: &Members, invalid: &mut Invalid);

    /// The value to which `null` resets a property.
    fn default_of(_property: &str) -> Value {
        Value::Null
    }

    /// Properties that the server sets, beside the id.
    fn server_set(id: &str) -> Members;
}

/// All objects of a type by id, and whether each is kept.
fn all<T: ObjectType>(store: &dyn Store) -> Result<BTreeMap<String, (Members, bool)>, MethodError> {
    let rows = object::objects(store.rows(), store.account(), T::KIND, None, OBJECTS_PER_KIND_MAX as usize)?;
    let (id, given) = T::given(store);
    let mut all = BTreeMap::from_iter(T::in_use(store)?.into_iter().map(|(id, (members, _))| (id, (members, false))));
    all.insert(id.to_owned(), (given.clone(), false));
    for (id, row) in rows {
        let members: Members = serde_json::from_slice(&row.value).unwrap_or_default();
        // What a later release brought has its usual value.
        let whole = given.clone().into_iter().chain(members).collect();
        all.insert(String::from_utf8_lossy(&id).into_owned(), (whole, true));
    }
    Ok(all)
}

fn state<T: ObjectType>(store: &dyn Store) -> Result<u64, MethodError> {
    Ok(journal::kind(store.rows(), store.account(), T::KIND)?.state)
}

/// An object with everything that belongs to it.
pub fn find<T: ObjectType>(store: &dyn Store, id: &str) -> Result<Option<Members>, MethodError> {
    Ok(all::<T>(store)?.remove(id).map(|(members, _)| members))
}

fn show<T: ObjectType>(id: &str, members: Members) -> Value {
    let mut shown = members;
    shown.retain(|name, _| !T::HIDDEN.contains(&name.as_str()));
    shown.insert("id".into(), json!(id));
    shown.extend(T::server_set(id));
    Value::Object(shown)
}

/// /get (RFC 8620 section 5.1).
pub fn get<T: ObjectType>(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Get = read_for(store, arguments)?;
    let known: Vec<&str> = T::PROPERTIES.iter().chain(T::SERVER_SET).copied().collect();
    let wanted = Wanted::new(arguments.properties, &known)?;
    let (mut all, state) = (all::<T>(store)?, state::<T>(store)?.to_string());
    let (mut list, mut not_found) = (Vec::new(), Vec::new());
    let ids = match arguments.ids {
        Some(ids) => standard::ids(ids)?,
        None => all.keys().cloned().collect(),
    };
    for id in ids {
        match all.remove(&id) {
            Some((members, _)) => list.push(wanted.of(show::<T>(&id, members))),
            None => not_found.push(id),
        }
    }
    Ok(standard::got(&arguments.account_id, &state, list, not_found))
}

/// /changes (RFC 8620 section 5.2).
pub fn get_changes(store: &dyn Store, kind: Kind, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    list_changes(store, kind, None, read(arguments)?)
}

/// /changes of a type whose given object has always existed, although its first update creates its row.
pub fn changes_of<T: ObjectType>(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    list_changes(store, T::KIND, Some(T::given(store).0), read(arguments)?)
}

fn list_changes(
    store: &dyn Store,
    kind: Kind,
    given: Option<&str>,
    arguments: GetChanges,
) -> Result<Value, MethodError> {
    let (since, most) = arguments.check(store)?;
    let mut changes = changes::objects(store.rows(), store.account(), kind, &since, most)?;
    if let (Some(changes), Some(given)) = (&mut changes, given) {
        changes.updated.extend(changes.created.extract_if(.., |id| id.as_slice() == given.as_bytes()));
    }
    arguments.response(store, changes, |id| String::from_utf8_lossy(&id).into_owned()).map(Value::Object)
}

/// Arguments of a /set.
#[derive(Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SetArguments {
    pub account_id: String,
    pub if_in_state: Option<String>,
    pub create: Option<BTreeMap<String, Members>>,
    pub update: Option<BTreeMap<String, Members>>,
    pub destroy: Option<Vec<String>>,
    /// Arguments that only some types have.
    #[serde(flatten)]
    pub more: Members,
}

impl SetArguments {
    /// Checks what all types check: account, number of changes, state.
    pub fn check(&self, store: &dyn Store, state: u64) -> Result<(), MethodError> {
        check_account(store, &self.account_id)?;
        let count = |map: &Option<BTreeMap<String, Members>>| map.as_ref().map_or(0, BTreeMap::len);
        check_set_size(count(&self.create) + count(&self.update) + self.destroy.as_ref().map_or(0, Vec::len))?;
        match &self.if_in_state {
            Some(wanted) if *wanted != state.to_string() => Err(changed()),
            _ => Ok(()),
        }
    }

    /// Checks that the changes may be made in another state, after so many tries.
    pub fn check_again(&self, tries: u32) -> Result<(), MethodError> {
        match self.if_in_state {
            Some(_) => Err(changed()),
            None if tries < TRIES_MAX => Ok(()),
            None => Err(MethodError::new("serverUnavailable", "too many concurrent changes, try again")),
        }
    }
}

pub fn changed() -> MethodError {
    MethodError::new("stateMismatch", "the objects have changed")
}

/// Which object a change is for.
pub enum Of {
    /// The client's name, the id, and what the server has set.
    Create(String, String, Value),
    /// The id, and what the server has set; `null` for nothing.
    Update(String, Value),
    Destroy(String),
}

/// The response to a /set as far as it is known.
#[derive(Default)]
pub struct SetAnswer {
    pub account_id: String,
    pub old_state: u64,
    /// Ids whose update needs no change.
    pub unchanged: Vec<String>,
    pub not_created: Map<String, Value>,
    pub not_updated: Map<String, Value>,
    pub not_destroyed: Map<String, Value>,
}

impl SetAnswer {
    /// Notes a change that is not made.
    pub fn refuse(&mut self, of: Of, error: &SetError) {
        let (list, name) = match of {
            Of::Create(name, ..) => (&mut self.not_created, name),
            Of::Update(id, _) => (&mut self.not_updated, id),
            Of::Destroy(id) => (&mut self.not_destroyed, id),
        };
        list.insert(name, error.to_json());
    }

    /// The response, from the results of the changes.
    pub fn finish(mut self, state: u64, of: Vec<Of>, results: &[ObjectResult], names: &mut Created) -> Value {
        let (mut created, mut updated, mut destroyed) = (Map::new(), Map::new(), Vec::new());
        updated.extend(self.unchanged.drain(..).map(|id| (id, Value::Null)));
        for (of, result) in of.into_iter().zip(results) {
            if let Some(error) = refused(*result) {
                self.refuse(of, &error);
                continue;
            }
            match of {
                Of::Create(name, id, shown) => {
                    names.insert(name.clone(), id);
                    created.insert(name, shown);
                }
                Of::Update(id, shown) => drop(updated.insert(id, shown)),
                Of::Destroy(id) => destroyed.push(id),
            }
        }
        json!({
            "accountId": self.account_id,
            "oldState": self.old_state.to_string(),
            "newState": state.to_string(),
            "created": or_null(created),
            "updated": or_null(updated),
            "destroyed": if destroyed.is_empty() { Value::Null } else { json!(destroyed) },
            "notCreated": or_null(self.not_created),
            "notUpdated": or_null(self.not_updated),
            "notDestroyed": or_null(self.not_destroyed),
        })
    }
}

/// Why a change was not made.
pub fn refused(result: ObjectResult) -> Option<SetError> {
    Some(match result {
        ObjectResult::Done => return None,
        // The server chooses the ids of new objects, so an invalid id is one that does not exist.
        ObjectResult::NotFound | ObjectResult::Invalid => not_found(),
        ObjectResult::Exists => SetError::new("alreadyExists", "the object already exists"),
        ObjectResult::Stale => SetError::new("serverUnavailable", "the object was modified concurrently, try again"),
        ObjectResult::TooLarge => {
            SetError::new("tooLarge", format!("an object is limited to {OBJECT_BYTES_MAX} octets"))
        }
        ObjectResult::OverQuota => {
            let limits = format!("{OBJECTS_PER_KIND_MAX} objects and {OBJECT_BYTES_PER_KIND_MAX} octets");
            SetError::new("overQuota", format!("an account is limited to {limits} of one type"))
        }
        ObjectResult::RateLimited => {
            let text = format!("at most {OBJECTS_CREATED_PER_HOUR_MAX} objects of one type can be created per hour");
            SetError::new("rateLimit", text)
        }
        ObjectResult::TooLate => SetError::new("cannotUnsend", "the message is already being sent, or cannot be sent"),
    })
}

pub fn not_found() -> SetError {
    SetError::new("notFound", "no such object")
}

/// Changes that a /set makes in one replicated entry, and its response as far as it is known.
#[derive(Default)]
pub struct Planned {
    pub answer: SetAnswer,
    of: Vec<Of>,
    changes: Vec<ObjectChange>,
}

/// Plans a /set anew, in the state that others have made meanwhile.
type Again = fn(&dyn Store, SetArguments, u32) -> Result<Step, MethodError>;

impl Planned {
    /// Nothing yet; `state` is the type's state from which the changes are derived.
    pub fn new(arguments: &SetArguments, state: u64) -> Planned {
        let answer = SetAnswer { account_id: arguments.account_id.clone(), old_state: state, ..SetAnswer::default() };
        Planned { answer, ..Planned::default() }
    }

    /// Adds the change of an object.
    pub fn add(&mut self, of: Of, action: ObjectAction) {
        let (Of::Create(_, id, _) | Of::Update(id, _) | Of::Destroy(id)) = &of;
        self.changes.push(ObjectChange { id: id.as_bytes().to_vec(), action });
        self.of.push(of);
    }

    /// Reports an update that changes nothing, so that the state stays as it is.
    pub fn unchanged(&mut self, id: String) {
        self.answer.unchanged.push(id);
    }

    /// Bytes of the values.
    pub fn bytes(&self) -> usize {
        let size = |change: &ObjectChange| match &change.action {
            ObjectAction::Create(value) | ObjectAction::Update { value, .. } => value.len(),
            ObjectAction::Destroy => 0,
        };
        self.changes.iter().map(size).sum()
    }

    /// Makes the changes. New values are derived from the old ones, so the entry holds for this state only; for another one `again`
    /// plans them anew, after so many tries.
    pub fn carry_out(
        self,
        store: &dyn Store,
        kind: Kind,
        (arguments, tries): (SetArguments, u32),
        again: Again,
    ) -> Step {
        let bytes_max =
            if kind == Kind::SIEVE_SCRIPT { SCRIPT_BYTES_PER_ENTRY_MAX } else { OBJECT_BYTES_PER_ENTRY_MAX };
        if self.bytes() > bytes_max {
            let text = format!("a call is limited to {bytes_max} octets of objects");
            return Step::Fail(MethodError::new("requestTooLarge", text));
        }
        let Planned { answer, of, changes } = self;
        let old_state = answer.old_state;
        let changes = ObjectChanges { kind, if_in_state: Some(old_state), changes };
        let command = MailboxCommand::Objects { account: store.account(), changes };
        let commands = if of.is_empty() { Vec::new() } else { vec![command] };
        let next = move |store: &dyn Store, done: Done, names: &mut Created| match done.changes().into_iter().next() {
            None => Ok(Step::Answer(answer.finish(old_state, of, &[], names))),
            Some(Ok(Reply::Objects { state, results })) => Ok(Step::Answer(answer.finish(state, of, &results, names))),
            Some(Err(StoreError::Stale)) => {
                arguments.check_again(tries)?;
                again(store, arguments, tries + 1)
            }
            Some(Err(StoreError::DiskFull)) => Err(MethodError::new("serverFail", "the server's disk is full")),
            Some(Err(StoreError::Exceeded(limit))) => Err(MethodError::new("requestTooLarge", limit.to_string())),
            Some(_) => Err(unknown()),
        };
        Step::Do(Work::Changes(commands), Box::new(next))
    }
}

/// /set (RFC 8620 section 5.3).
pub fn set<T: ObjectType>(store: &dyn Store, arguments: Map<String, Value>, _: &Created) -> Result<Step, MethodError> {
    attempt::<T>(store, read(arguments)?, 1)
}

/// A /set, after so many tries.
pub fn attempt<T: ObjectType>(store: &dyn Store, arguments: SetArguments, tries: u32) -> Result<Step, MethodError> {
    let state = state::<T>(store)?;
    arguments.check(store, state)?;
    let all = all::<T>(store)?;
    let mut planned = Planned::new(&arguments, state);
    for (name, members) in arguments.create.clone().unwrap_or_default() {
        let id = T::new_id(store);
        match create::<T>(store, members.clone()) {
            Ok(object) => {
                // RFC 8620 section 5.3: all that the client did not send.
                let mut shown = object.clone();
                shown.retain(|name, value| members.get(name) != Some(&*value));
                shown.extend(T::server_set(&id));
                shown.insert("id".into(), json!(id));
                let action = ObjectAction::Create(encoded(&object));
                planned.add(Of::Create(name, id, Value::Object(shown)), action);
            }
            Err(error) => planned.answer.refuse(Of::Create(name, id, Value::Null), &error),
        }
    }
    for (id, members) in arguments.update.clone().unwrap_or_default() {
        let found = all.get(&id).ok_or_else(not_found);
        let made = found.and_then(|(old, is_kept)| Ok((update::<T>(store, &id, old, members)?, *is_kept)));
        let of = Of::Update(id.clone(), Value::Null);
        match made {
            Ok((None, _)) => planned.unchanged(id),
            Ok((Some(object), true)) => {
                planned.add(of, ObjectAction::Update { value: encoded(&object), unchanged_since: None });
            }
            Ok((Some(object), false)) => planned.add(of, ObjectAction::Create(encoded(&object))),
            Err(error) => planned.answer.refuse(of, &error),
        }
    }
    let in_use = if arguments.destroy.is_some() { T::in_use(store)? } else { BTreeMap::new() };
    for id in arguments.destroy.clone().unwrap_or_default() {
        if id == T::given(store).0 {
            let kind = T::ONLY_ONE.unwrap_or("forbidden");
            planned.answer.refuse(Of::Destroy(id), &SetError::new(kind, "this object cannot be destroyed"));
        } else if let Some((_, error)) = in_use.get(&id) {
            planned.answer.refuse(Of::Destroy(id), error);
        } else {
            planned.add(Of::Destroy(id), ObjectAction::Destroy);
        }
    }
    Ok(planned.carry_out(store, T::KIND, (arguments, tries), attempt::<T>))
}

/// I8: the outcome of an entry is not known.
pub fn unknown() -> MethodError {
    let text = "the outcome is unknown: check the objects before retrying";
    MethodError::new("serverUnavailable", text)
}

/// An object's value.
pub fn encoded(object: &Members) -> bytes::Bytes {
    serde_json::to_vec(object).unwrap_or_default().into()
}

fn create<T: ObjectType>(store: &dyn Store, mut members: Members) -> Result<Members, SetError> {
    if let Some(refusal) = T::ONLY_ONE {
        return Err(SetError::new(refusal, "only one object of this type can exist"));
    }
    let mut invalid = Invalid::of_create(&mut members, T::PROPERTIES);
    let object = patched::<T>(T::given(store).1, members)?;
    T::check(store, &object, &mut invalid);
    invalid.finish().map(|()| object)
}

/// The new value; `None` when the patch changes nothing.
fn update<T: ObjectType>(
    store: &dyn Store,
    id: &str,
    old: &Members,
    mut patch: Members,
) -> Result<Option<Members>, SetError> {
    let mut invalid = Invalid::of_update(&mut patch, T::PROPERTIES, |_| Ok(show::<T>(id, old.clone())))?;
    let new = Some(patched::<T>(old.clone(), patch)?).filter(|new| new != old);
    if let Some(new) = &new {
        T::check(store, new, &mut invalid);
    }
    invalid.finish().map(|()| new)
}

fn patched<T: ObjectType>(old: Members, patch: Members) -> Result<Members, SetError> {
    let mut object = patch::apply(old, patch)?;
    for name in T::PROPERTIES {
        object.entry(*name).or_insert_with(|| T::default_of(name));
    }
    Ok(object)
}

/// Checks that a member is a text, or null where that is allowed.
pub fn check_text(object: &Members, name: &str, may_be_null: bool) -> Result<(), SetError> {
    match object.get(name) {
        Some(Value::String(_)) => Ok(()),
        None | Some(Value::Null) if may_be_null => Ok(()),
        _ => Err(SetError::invalid_properties([name], "must be a string")),
    }
}
