//! RFC 8620 section 5.2: the changes since a state lead from it to what there is now, on whatever machine they are asked for. And
//! I1 for Emails: what was acknowledged is in every later response.

use crate::world::World;
use model::AccountId;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The responses to the calls of a request, in order: names and arguments.
pub type Responses = Vec<(String, Value)>;

/// What a response to a request that is sent now must show.
pub struct Must {
    known: Vec<(String, BTreeSet<&'static str>)>,
    gone: Vec<String>,
    account: AccountId,
}

impl Must {
    /// As of this moment.
    pub fn now(world: &World, account: AccountId) -> Self {
        let book = world.book.lock();
        let known = book.emails.known.iter().filter(|((of, _), _)| *of == account);
        let known = known.map(|((_, id), keywords)| (id.clone(), keywords.clone())).collect();
        let gone = book.emails.gone.iter().filter(|(of, _)| *of == account).map(|(_, id)| id.clone()).collect();
        Must { known, gone, account }
    }

    /// What is wrong with a view of all Emails.
    pub fn check(&self, world: &World, emails: &BTreeMap<String, Value>) -> Vec<String> {
        let doomed = &world.book.lock().emails.doomed;
        let mut wrong = Vec::new();
        for (id, keywords) in self.known.iter().filter(|(id, _)| !doomed.contains(&(self.account, id.clone()))) {
            match emails.get(id) {
                None => wrong.push(format!("I1: {id} was acknowledged and is not shown")),
                Some(email) if keywords.iter().any(|keyword| email["keywords"].get(*keyword).is_none()) => {
                    wrong.push(format!("I1: {id} was acknowledged to have {keywords:?} and is {email}"));
                }
                Some(_) => {}
            }
        }
        let returned = self.gone.iter().filter(|id| emails.contains_key(*id));
        wrong.extend(returned.map(|id| format!("I1: {id} was destroyed and is shown")));
        wrong
    }
}

/// A client's copy of all Emails of an account.
#[derive(Default)]
pub struct Copy {
    state: Option<String>,
    emails: BTreeMap<String, Value>,
}

impl Copy {
    /// The state that it shows.
    pub fn state(&self) -> Option<&str> {
        self.state.as_deref()
    }

    /// Emails by id.
    pub fn emails(&self) -> &BTreeMap<String, Value> {
        &self.emails
    }

    /// What to ask for: everything there is and, with a copy, the changes since. A request without changes is answered in one
    /// state.
    pub fn calls(&self) -> Vec<(&'static str, Value)> {
        let get = |call: &str, name: &str, path: &str| json!({ "#ids": { "resultOf": call, "name": name, "path": path }, "properties": ["mailboxIds", "keywords"] });
        let mut calls = vec![("Email/query", json!({})), ("Email/get", get("0", "Email/query", "/ids"))];
        if let Some(state) = &self.state {
            calls.push(("Email/changes", json!({ "sinceState": state })));
            calls.push(("Email/get", get("2", "Email/changes", "/created")));
            calls.push(("Email/get", get("2", "Email/changes", "/updated")));
        }
        calls
    }

    /// Takes the responses; what is wrong with them.
    pub fn take(&mut self, responses: &Responses) -> Vec<String> {
        let mut wrong = Vec::new();
        wrong
            .extend(responses.iter().filter(|(name, _)| name == "error").map(|(_, error)| format!("refused: {error}")));
        let list = |at: usize| {
            let list = responses.get(at).and_then(|(_, response)| response["list"].as_array());
            list.into_iter().flatten().map(|email| (email["id"].as_str().unwrap_or_default().to_owned(), email.clone()))
        };
        let all: BTreeMap<String, Value> = list(1).collect();
        let Some(state) = responses.get(1).and_then(|(_, all)| all["state"].as_str()).filter(|_| wrong.is_empty())
        else {
            return wrong;
        };
        if let Some((_, changes)) = responses.get(2) {
            let ids = |name: &str| changes[name].as_array().into_iter().flatten().filter_map(Value::as_str);
            let is_new = |id: &str| !self.emails.contains_key(id);
            let unknown =
                ids("updated").filter(|id| is_new(id)).map(|id| format!("{id} is updated and was never created"));
            wrong.extend(unknown);
            ids("destroyed").for_each(|id| drop(self.emails.remove(id)));
            self.emails.extend(list(3).chain(list(4)));
            let since = self.state.as_deref().unwrap_or_default();
            if changes["newState"] != json!(state) {
                wrong.push(format!("the changes since {since} end at {} in state {state}", changes["newState"]));
            }
            let ids: BTreeSet<&String> = all.keys().chain(self.emails.keys()).collect();
            for id in ids.into_iter().filter(|id| all.get(*id) != self.emails.get(*id)) {
                let (kept, now) = (self.emails.get(id), all.get(id));
                wrong
                    .push(format!("{changes} since {since} give {kept:?} for {id}, which is {now:?} in state {state}"));
            }
        }
        (self.emails, self.state) = (all, Some(state.to_owned()));
        wrong
    }
}
