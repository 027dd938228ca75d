//! The arguments and the response of Calendar/set and CalendarEvent/set. Each change is a transaction of its own.

use super::{Access, Members, calendar_set, event_set, share};
use crate::arguments::{check_set_size, read};
use crate::calendar_call::Subject;
use crate::error::{MethodError, SetError};
use crate::standard::or_null;
use protocols_dav::Plan;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// What `created` or `updated` says of an object.
pub type Outcome = Result<Value, SetError>;

/// A plan, and what to say once it is committed; `None` if another plan must follow.
pub(super) type Planned = Result<(Plan, Option<Value>), SetError>;

/// A call, and the outcomes so far.
pub struct Set {
    account_id: String,
    if_in_state: Option<String>,
    /// By the members of the response.
    results: BTreeMap<&'static str, Members>,
    destroyed: Vec<String>,
}

/// Of one object.
pub struct Change {
    subject: Subject,
    /// Its id, or its creation id.
    target: String,
    action: Action,
    options: Arc<Options>,
}

enum Action {
    Create(Members),
    Update(Members),
    Destroy,
}

/// What the id of an occurrence stands for.
#[derive(Clone, Copy, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Reach {
    #[default]
    This,
    Following,
    All,
}

/// What applies to all changes of a call.
pub(super) struct Options {
    pub reach: Reach,
    pub schedules: bool,
    /// The versions that events must have, by id.
    pub versions: BTreeMap<String, String>,
    /// Ids by creation id.
    pub created: BTreeMap<String, String>,
    removes_events: bool,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
struct Arguments {
    account_id: String,
    if_in_state: Option<String>,
    create: Option<BTreeMap<String, Members>>,
    update: Option<BTreeMap<String, Members>>,
    destroy: Option<BTreeSet<String>>,
    on_destroy_remove_events: bool,
    send_scheduling_messages: bool,
    range: Option<Reach>,
    if_version: Option<BTreeMap<String, String>>,
}

impl Set {
    /// With its changes in their order. `created` has the ids of earlier calls.
    pub fn parse(
        subject: Subject,
        arguments: Map<String, Value>,
        created: BTreeMap<String, String>,
    ) -> Result<(Set, Vec<Change>), MethodError> {
        let given: Arguments = read(arguments)?;
        let options = Arc::new(Options {
            reach: given.range.unwrap_or_default(),
            schedules: given.send_scheduling_messages,
            versions: given.if_version.unwrap_or_default(),
            created,
            removes_events: given.on_destroy_remove_events,
        });
        let creations = given.create.into_iter().flatten().map(|(name, object)| (name, Action::Create(object)));
        let updates = given.update.into_iter().flatten().map(|(id, patch)| (id, Action::Update(patch)));
        let actions =
            creations.chain(updates).chain(given.destroy.into_iter().flatten().map(|id| (id, Action::Destroy)));
        let changes = Vec::from_iter(actions.map(|(target, action)| Change {
            subject,
            target,
            action,
            options: options.clone(),
        }));
        check_set_size(changes.len())?;
        let (account_id, if_in_state) = (given.account_id, given.if_in_state);
        Ok((Set { account_id, if_in_state, results: BTreeMap::new(), destroyed: Vec::new() }, changes))
    }

    /// Checks `ifInState`, before the first change.
    pub fn check_state(&self, state: &str) -> Result<(), MethodError> {
        match self.if_in_state.as_deref().is_none_or(|expected| expected == state) {
            true => Ok(()),
            false => Err(MethodError::new("stateMismatch", format!("the state is {state}"))),
        }
    }

    pub fn record(&mut self, change: &Change, outcome: Outcome) {
        let (member, value) = match (&change.action, outcome) {
            (Action::Create(_), Ok(value)) => ("created", value),
            (Action::Update(_), Ok(value)) => ("updated", value),
            (Action::Destroy, Ok(_)) => return self.destroyed.push(change.target.clone()),
            (Action::Create(_), Err(error)) => ("notCreated", error.to_json()),
            (Action::Update(_), Err(error)) => ("notUpdated", error.to_json()),
            (Action::Destroy, Err(error)) => ("notDestroyed", error.to_json()),
        };
        self.results.entry(member).or_default().insert(change.target.clone(), value);
    }

    /// Without a `new_state`, the client gets one that matches no other.
    pub fn response(mut self, old_state: &str, new_state: Option<String>) -> Value {
        let mut response = json!({
            "accountId": self.account_id,
            "oldState": old_state,
            "newState": new_state.as_deref().unwrap_or("unknown"),
            "destroyed": (!self.destroyed.is_empty()).then_some(&self.destroyed),
        });
        for member in ["created", "updated", "notCreated", "notUpdated", "notDestroyed"] {
            response[member] = or_null(self.results.remove(member).unwrap_or_default());
        }
        response
    }
}

impl Change {
    /// The keys of `shareWith` that it names, in lower case. The context must have their grantees.
    pub fn identifiers(&self) -> Vec<String> {
        match (self.subject, &self.action) {
            (Subject::Calendars, Action::Update(patch)) => share::entries(patch).into_iter().map(|it| it.0).collect(),
            _ => Vec::new(),
        }
    }

    /// The next plan, on the current rows, and the outcome once it is committed; `None` if another plan must follow.
    pub fn plan(&self, access: &Access<'_>) -> (Plan, Option<Outcome>) {
        let (id, options) = (self.target.as_str(), &*self.options);
        let planned = match (self.subject, &self.action) {
            (Subject::Calendars, Action::Create(given)) => calendar_set::create(access, given),
            (Subject::Calendars, Action::Update(patch)) => calendar_set::update(access, id, patch),
            (Subject::Calendars, Action::Destroy) => calendar_set::destroy(access, id, options.removes_events),
            (Subject::Events, Action::Create(given)) => event_set::create(access, given, options),
            (Subject::Events, Action::Update(patch)) => event_set::change(access, id, Some(patch), options),
            (Subject::Events, Action::Destroy) => event_set::change(access, id, None, options),
        };
        match planned {
            Ok((plan, done)) => (plan, done.map(Ok)),
            Err(error) => (Plan::default(), Some(Err(error))),
        }
    }
}
