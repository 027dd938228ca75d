//! Divides a request into batches of consecutive calls that can run on one node. A batch carries all that its calls
//! need of the calls before, so the responses are those of the undivided request.

use super::capability::Capability;
use super::error::MethodError;
use super::exchange::{Created, Exchange, is_change};
use super::ids;
use super::reference::Response;
use super::request::{Call, Request};
use model::AccountId;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeSet;

/// The conditions of an Email filter that the full-text index answers.
const TEXT_CONDITIONS: [&str; 8] = ["text", "from", "to", "cc", "bcc", "subject", "body", "attachmentName"];

/// The most that calls may do to an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Effect {
    /// Nothing: they may be repeated.
    Reads,
    /// They update or destroy objects.
    Updates,
    /// They create objects, which a second attempt would double.
    Creates,
}

/// What decides where calls run. It grants nothing: each call checks its account and rights when it runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Needs {
    /// The account that they name, or else the user's.
    pub account: AccountId,
    /// Of all of them.
    pub effect: Effect,
    /// Whether one of them asks the full-text index.
    pub searches_text: bool,
}

/// Consecutive calls. Serialises only to a self-describing format.
#[derive(Serialize, Deserialize)]
pub struct Batch {
    /// Of its calls.
    pub needs: Needs,
    using: Vec<Capability>,
    is_lenient: bool,
    calls: Vec<Call>,
    /// With only those responses that the calls refer to.
    earlier: Progress,
}

/// Responses, and the state of the request after them. Serialises only to a self-describing format.
#[derive(Serialize, Deserialize)]
pub struct Progress {
    responses: Vec<Response>,
    created: Created,
    references_left: usize,
}

impl Needs {
    fn of(call: &Call, user: AccountId) -> Needs {
        let Call { method, arguments, .. } = call;
        let is_empty = |create: &Value| create.is_null() || create.as_object().is_some_and(|all| all.is_empty());
        let creates_nothing = !arguments.contains_key("#create") && arguments.get("create").is_none_or(is_empty);
        let effect = match is_change(method) {
            false => Effect::Reads,
            // A change of an event may send mail, which the client's node counts and retries.
            true if method.starts_with("Calendar") => Effect::Creates,
            true if method.ends_with("/set") && creates_nothing => Effect::Updates,
            true => Effect::Creates,
        };
        let is_query = matches!(method.as_str(), "Email/query" | "Email/queryChanges" | "AttachmentMatch/get");
        let may_have_text = || arguments.contains_key("#filter") || arguments.get("filter").is_some_and(has_text);
        let named = arguments.get("accountId").and_then(Value::as_str).and_then(ids::parse_account);
        Needs { account: named.unwrap_or(user), effect, searches_text: is_query && may_have_text() }
    }

    /// Of both, if they can share a batch.
    fn with(self, next: Needs) -> Option<Needs> {
        let is_alike = (self.effect == Effect::Creates) == (next.effect == Effect::Creates);
        let (effect, searches_text) = (self.effect.max(next.effect), self.searches_text || next.searches_text);
        // A search leaves even a node with the replica, and must not expose changes to the loss of its indexer.
        let can_share = is_alike && self.account == next.account && !(searches_text && effect == Effect::Updates);
        can_share.then_some(Needs { account: self.account, effect, searches_text })
    }
}

impl Batch {
    /// The client's names for its calls.
    pub fn call_ids(&self) -> Vec<String> {
        self.calls.iter().map(|call| call.id.clone()).collect()
    }
}

/// The JSON parser has bounded the depth.
fn has_text(filter: &Value) -> bool {
    TEXT_CONDITIONS.iter().any(|name| filter.get(*name).is_some_and(Value::is_string))
        || filter.get("conditions").and_then(Value::as_array).is_some_and(|terms| terms.iter().any(has_text))
}

impl Exchange {
    /// Those of each call that has not begun, in a request of `user`.
    pub fn needs(&self, user: AccountId) -> Vec<Needs> {
        self.calls.iter().map(|call| Needs::of(call, user)).collect()
    }

    /// Whether a call that has not begun may depend on a masked address, which may have been made a moment ago.
    pub fn may_need_masks(&self) -> bool {
        self.calls.iter().any(|call| match call.method.as_str() {
            "EmailSubmission/set" | "Identity/set" => call.arguments.contains_key("create"),
            "CalendarEvent/answer" => true,
            "OwnAddress/get" => {
                let candidates = call.arguments.get("candidates").and_then(|list| list.as_array());
                candidates.into_iter().flatten().filter_map(|it| it.as_str()).any(model::directory::masks::has_shape)
            }
            _ => false,
        })
    }

    /// Takes the next calls out of an exchange that is never advanced itself. [`Self::absorb`] must follow.
    pub fn next_batch(&mut self, user: AccountId) -> Option<Batch> {
        let mut needs = Needs::of(self.calls.front()?, user);
        let mut calls: Vec<Call> = Vec::new();
        while let Some(joint) = self.calls.front().and_then(|call| needs.with(Needs::of(call, user))) {
            needs = joint;
            calls.extend(self.calls.pop_front());
        }
        let references = calls.iter().flat_map(|call| &call.arguments).filter(|(name, _)| name.starts_with('#'));
        let named: BTreeSet<&str> = references.filter_map(|(_, reference)| result_of(reference)).collect();
        let responses = self.responses.iter().filter(|response| named.contains(response.call.as_str()));
        let earlier = Progress {
            responses: responses.cloned().collect(),
            created: self.created.clone(),
            references_left: self.references_left,
        };
        Some(Batch { needs, using: self.using.clone(), is_lenient: self.is_lenient, calls, earlier })
    }

    /// The exchange that carries out a batch.
    pub fn of_batch(batch: Batch) -> Exchange {
        let Batch { using, is_lenient, calls, earlier, .. } = batch;
        let mut exchange = Exchange::new(Request { using, is_lenient, calls, created: None });
        exchange.inherited = earlier.responses.len();
        exchange.absorb(earlier);
        exchange
    }

    /// The result of a batch that has run to its end.
    pub fn into_progress(self) -> Progress {
        let responses = self.responses.into_iter().skip(self.inherited).collect();
        Progress { responses, created: self.created, references_left: self.references_left }
    }

    /// Adds the result of a batch.
    pub fn absorb(&mut self, progress: Progress) {
        self.responses.extend(progress.responses);
        (self.created, self.references_left) = (progress.created, progress.references_left);
    }

    /// Fails the calls of a batch that gave no result, and all later ones. The earlier responses stay.
    pub fn abandon(&mut self, call_ids: Vec<String>, effect: Effect) {
        let not_run = || MethodError::new("serverUnavailable", "cannot read the account right now");
        let unknown = || MethodError::new("serverPartialFail", "the outcome is unknown: check before retrying");
        let lost = call_ids.into_iter().map(|id| (id, if effect == Effect::Reads { not_run() } else { unknown() }));
        for (call, error) in lost.chain(self.calls.drain(..).map(|call| (call.id, not_run()))) {
            self.responses.push(Response { name: "error".into(), arguments: error.to_json(), call });
        }
    }
}

/// The call that a result reference names. Its parser also takes the members as an array.
fn result_of(reference: &Value) -> Option<&str> {
    reference.get("resultOf").or_else(|| reference.get(0))?.as_str()
}

#[cfg(test)]
mod tests {
    use super::*;
    use Effect::{Creates, Reads, Updates};
    use serde_json::json;

    const USER: AccountId = AccountId(1);

    fn exchange(calls: &Value) -> Exchange {
        Exchange::new(Request::from_value(json!({ "using": [], "methodCalls": calls, "createdIds": {} })).unwrap())
    }

    /// Account, effect, whether it searches text, and the number of calls.
    fn batches(calls: &Value) -> Vec<(u64, Effect, bool, usize)> {
        let mut exchange = exchange(calls);
        let all = std::iter::from_fn(|| exchange.next_batch(USER));
        all.map(|Batch { needs, calls, .. }| (needs.account.0, needs.effect, needs.searches_text, calls.len()))
            .collect()
    }

    #[test]
    fn a_request_is_divided_only_at_another_account_and_around_calls_that_create() {
        let calls = json!([
            ["Email/get", { "accountId": "A1" }, "a"],
            ["Email/set", { "create": { "draft": {} } }, "b"],
            ["EmailSubmission/set", { "#create": {} }, "c"],
            ["Email/import", {}, "d"],
            ["Core/echo", {}, "e"],
            ["Email/set", { "create": {}, "destroy": ["M1"] }, "f"],
            ["Email/query", { "filter": { "header": ["Message-ID"], "text": null } }, "g"],
            ["Email/query", { "accountId": "A2", "filter": { "conditions": [{ "body": "quince" }] } }, "h"],
            ["Nothing/known", { "accountId": "A2" }, "i"],
        ]);
        let expected = [(1, Reads, false, 1), (1, Creates, false, 3), (1, Updates, false, 3), (2, Reads, true, 2)];
        assert_eq!(batches(&calls), expected);
    }

    #[test]
    fn the_names_of_attachments_are_searched_where_the_index_is() {
        assert!(has_text(&json!({ "operator": "NOT", "conditions": [{ "attachmentName": "pdf" }] })));
    }

    #[test]
    fn changes_do_not_travel_with_a_search() {
        let calls = json!([["Email/set", {}, "a"], ["Email/query", { "filter": { "text": "quince" } }, "b"]]);
        assert_eq!(batches(&calls), [(1, Updates, false, 1), (1, Reads, true, 1)]);
    }

    #[test]
    fn a_lost_batch_has_an_unknown_outcome_and_later_calls_do_not_run() {
        let mut whole = exchange(&json!([["Email/set", {}, "a"], ["Email/import", {}, "b"]]));
        let lost = whole.next_batch(USER).unwrap();
        whole.abandon(lost.call_ids(), lost.needs.effect);
        assert!(whole.next_batch(USER).is_none());
        let errors = Vec::from_iter(whole.responses.iter().map(|one| json!([one.call, one.arguments["type"]])));
        assert_eq!(errors, [json!(["a", "serverPartialFail"]), json!(["b", "serverUnavailable"])]);
    }

    #[test]
    fn a_batch_carries_the_responses_that_it_refers_to_and_returns_only_its_own() {
        let reference = json!({ "resultOf": "b", "name": "Core/echo", "path": "" });
        let mut whole = exchange(&json!([["Core/echo", { "#x": reference }, "c"]]));
        let response = |call: &str| Response { name: "Core/echo".into(), arguments: json!({}), call: call.into() };
        let created = Created::from([("draft".to_owned(), "M1".to_owned())]);
        whole.absorb(Progress { responses: vec![response("a"), response("b")], created, references_left: 7 });

        let sent = serde_json::to_string(&whole.next_batch(USER).unwrap()).unwrap();
        let mut part = Exchange::of_batch(serde_json::from_str(&sent).unwrap());
        assert_eq!((part.responses.clone(), part.references_left), (vec![response("b")], 7));
        part.responses.push(response("c"));
        whole.absorb(part.into_progress());

        assert_eq!(whole.responses, ["a", "b", "c"].map(response));
        assert_eq!(whole.response("")["createdIds"], json!({ "draft": "M1" }));
    }
}
