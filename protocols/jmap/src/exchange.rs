//! A request carried out: its calls in order, each with its response. Reads are answered at once. What methods cannot do themselves
//! is handed out as work, and the exchange goes on with what became of it.

use super::arguments::{copy_target, text_member};
use super::calendar_call::{self, CalendarCall, CalendarMethod};
use super::capability::Capability;
use super::compose::Composition;
use super::email::create::NewEmail;
use super::error::MethodError;
use super::reference::{Response, check_twice, resolve, resolve_targets};
use super::request::{Call, Request};
use super::store::Store;
use super::submission::{self, Outgoing};
use super::{
    blob_methods, contacts, email, identity, ids, mailbox, push_subscription, quota, sieve_script, thread, vacation,
};
use crate::limits::jmap::REFERENCED_BYTES_MAX;
use model::mailbox::MailboxCommand;
use model::mailbox::sharing::{Grantee, Rights};
use model::{AccountId, BodyRef, FolderId, OperationId, Reply, UidSet};
use protocols_base::store::StoreError;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, VecDeque};

/// What became of a change.
pub type Outcome = Result<Reply, StoreError>;

/// What the exchange needs to go on.
pub enum Want {
    /// Nothing: [`Exchange::response`] has everything.
    Nothing,
    /// This work, then [`Exchange::done`] with its results, then [`Exchange::advance`] with a state that has them.
    Work(Work),
    /// [`Exchange::advance`] with this account, or else [`Exchange::refuse`].
    Account(AccountId),
}

/// What a method cannot do itself.
pub enum Work {
    /// Bodies to be staged, so that a command can name them.
    Bodies(Vec<Composition>),
    /// Changes to be carried out in order.
    Changes(Vec<MailboxCommand>),
    /// Messages to be made ready for the queue.
    Outgoing(Vec<Outgoing>),
    /// Blobs to be kept as uploads in the user's own account.
    Uploads(Vec<Composition>),
    /// Changes of what a guest has read. The result is [`Done::Changes`].
    Seen(Vec<SeenChange>),
    /// Changes of ACLs. The result is [`Done::Changes`].
    Shares(Vec<Share>),
    /// A call about calendars, which is run on the planners of CalDAV.
    Calendars(Box<CalendarCall>),
    /// Changes of masked addresses, perhaps none, and then a listing of them.
    Masks(Vec<super::masked_email::Change>),
}

/// Messages that become read or unread for a guest.
pub struct SeenChange {
    /// Their folder.
    pub folder: FolderId,
    /// The messages.
    pub uids: UidSet,
    /// Whether they become read.
    pub is_seen: bool,
}

/// A changed entry of an ACL.
pub struct Share {
    /// The folder of the ACL.
    pub folder: FolderId,
    /// Who gets the rights.
    pub grantee: Grantee,
    /// They replace those that were allowed before.
    pub rights: Rights,
}

/// The results of some work, one for each thing that was asked for.
pub enum Done {
    /// Of [`Work::Bodies`].
    Bodies(Vec<Result<BodyRef, StoreError>>),
    /// Of [`Work::Changes`].
    Changes(Vec<Outcome>),
    /// Of [`Work::Outgoing`]; an error is what the client hears.
    Outgoing(Vec<Result<submission::Prepared, submission::Refused>>),
    /// Of [`Work::Uploads`]: id and size.
    Uploads(Vec<Result<(OperationId, u64), StoreError>>),
    /// Of [`Work::Calendars`]: the response.
    Calendars(Result<Value, MethodError>),
    /// Of [`Work::Masks`].
    Masks(super::masked_email::Outcome),
}

impl Done {
    /// Those of uploads.
    pub fn uploads(self) -> Vec<Result<(OperationId, u64), StoreError>> {
        if let Done::Uploads(uploads) = self { uploads } else { Vec::new() }
    }

    /// Those of changes.
    pub fn changes(self) -> Vec<Outcome> {
        if let Done::Changes(outcomes) = self { outcomes } else { Vec::new() }
    }

    /// Those of bodies.
    pub fn bodies(self) -> Vec<Result<BodyRef, StoreError>> {
        if let Done::Bodies(bodies) = self { bodies } else { Vec::new() }
    }

    /// Those of messages on their way out.
    pub fn outgoing(self) -> Vec<Result<submission::Prepared, submission::Refused>> {
        if let Done::Outgoing(queued) = self { queued } else { Vec::new() }
    }
}

/// How a method goes on.
pub enum Step {
    /// It has its response.
    Answer(Value),
    /// It has its response, and the server adds this call (RFC 8621 section 7.5).
    AnswerAnd(Value, Call),
    /// It has failed.
    Fail(MethodError),
    /// It needs work done first.
    Do(Work, Next),
    /// It goes on in this account, or fails with this error if the user has no access to it.
    Enter(AccountId, &'static str, Next),
}

impl Step {
    /// Goes on in the account that `accountId` names.
    pub fn in_account(
        account: AccountId,
        next: impl FnOnce(&dyn Store, &mut Created) -> Result<Step, MethodError> + Send + 'static,
    ) -> Step {
        Step::Enter(account, "accountNotFound", Box::new(move |store, _, created| next(store, created)))
    }

    /// Goes on with the response that the work of this step leads to.
    pub fn and_then(self, then: Box<dyn FnOnce(Value) -> Step + Send>) -> Step {
        match self {
            Step::Answer(answer) => then(answer),
            Step::Do(work, next) => {
                Step::Do(work, Box::new(move |store, done, created| Ok(next(store, done, created)?.and_then(then))))
            }
            other => other,
        }
    }
}

/// Goes on with the results, in a state that has them.
pub type Next = Box<dyn FnOnce(&dyn Store, Done, &mut Created) -> Result<Step, MethodError> + Send>;

/// Ids of objects by the names under which the client created them.
pub type Created = BTreeMap<String, String>;

/// Changes that a method makes, and how it answers when it knows what became of them.
pub struct Plan {
    pub commands: Vec<MailboxCommand>,
    pub finish: Finish,
}

/// Answers with a state that has the changes.
pub type Finish = Box<dyn FnOnce(&dyn Store, Vec<Outcome>, &mut Created) -> Answer + Send>;

type Answer = Result<Value, MethodError>;

impl From<Plan> for Step {
    fn from(Plan { commands, finish }: Plan) -> Step {
        let next = |store: &dyn Store, done: Done, created: &mut Created| {
            finish(store, done.changes(), created).map(Step::Answer)
        };
        Step::Do(Work::Changes(commands), Box::new(next))
    }
}

/// See the module.
pub struct Exchange {
    pub(super) using: Vec<Capability>,
    pub(super) is_lenient: bool,
    pub(super) calls: VecDeque<Call>,
    pub(super) responses: Vec<Response>,
    /// How many of the responses are those of earlier batches.
    pub(super) inherited: usize,
    pub(super) created: Created,
    wants_created: bool,
    waiting: Option<(Call, Next)>,
    /// From the [`Step::Enter`] of the waiting call.
    entering: Option<(AccountId, &'static str)>,
    results: Option<Done>,
    /// Bytes that references may still copy.
    pub(super) references_left: usize,
}

impl Exchange {
    /// Nothing is carried out yet.
    pub fn new(request: Request) -> Exchange {
        Exchange {
            using: request.using,
            is_lenient: request.is_lenient,
            calls: request.calls.into(),
            responses: Vec::new(),
            inherited: 0,
            wants_created: request.created.is_some(),
            created: request.created.unwrap_or_default(),
            waiting: None,
            entering: None,
            results: None,
            references_left: REFERENCED_BYTES_MAX,
        }
    }

    /// An Email/import of one message whose bytes are staged already. Its creation id is `message`.
    pub fn importing(account: AccountId, new: NewEmail, body: BodyRef) -> Exchange {
        let call = Call { method: "Email/import".into(), arguments: Map::new(), id: String::new() };
        let step = Step::in_account(account, move |store, _| {
            let answer = email::set::Answer { is_import: true, ..Default::default() };
            Ok(answer.with_bodies(store, None, vec![(("message".into(), new), Ok(body))], Vec::new(), Vec::new()))
        });
        let empty = Exchange::new(Request::default());
        Exchange { waiting: Some((call, Box::new(move |_, _, _| Ok(step)))), ..empty }
    }

    /// Answers calls until one needs work or another account. Work is for the account of `store`.
    pub fn advance(&mut self, store: &dyn Store) -> Want {
        loop {
            match self.entering {
                Some((account, _)) if account != store.account() => return Want::Account(account),
                Some(_) if store.guest().is_some_and(|guest| !guest.has_anywhere(Rights::LOOKUP)) => {
                    self.refuse(StoreError::NonExistent);
                }
                _ => self.entering = None,
            }
            let (call, step) = match self.waiting.take() {
                Some((call, next)) => {
                    let results = self.results.take().unwrap_or(Done::Changes(Vec::new()));
                    (call, next(store, results, &mut self.created))
                }
                None => {
                    let Some(mut call) = self.calls.pop_front() else { return Want::Nothing };
                    let step = self.call(store, &mut call);
                    (call, step)
                }
            };
            match step {
                Ok(Step::Answer(answer)) => self.respond(call, Ok(answer)),
                Ok(Step::AnswerAnd(answer, next)) => {
                    self.calls.push_front(Call { id: call.id.clone(), ..next });
                    self.respond(call, Ok(answer));
                }
                Ok(Step::Do(work, next)) => {
                    self.waiting = Some((call, next));
                    if !work.is_empty() {
                        return Want::Work(work);
                    }
                }
                Ok(Step::Enter(account, missing, next)) => {
                    (self.waiting, self.entering) = (Some((call, next)), Some((account, missing)));
                }
                Ok(Step::Fail(error)) | Err(error) => self.respond(call, Err(error)),
            }
        }
    }

    /// Fails the current call, because its account does not exist or cannot be read.
    pub fn refuse(&mut self, error: StoreError) {
        let error = match (self.entering.take(), error) {
            (Some((_, missing)), StoreError::NonExistent) => MethodError::no_account(missing),
            (Some(_), _) => MethodError::new("serverUnavailable", "cannot read the account right now"),
            (None, _) => MethodError::new("serverPartialFail", "the outcome is unknown: check before retrying"),
        };
        self.results = None;
        if let Some((call, _)) = self.waiting.take() {
            self.respond(call, Err(error));
        }
    }

    /// What became of the work.
    pub fn done(&mut self, results: Done) {
        self.results = Some(results);
    }

    /// The response (RFC 8620 section 3.4). `session_state` is that of the session resource.
    pub fn response(self, session_state: &str) -> Value {
        let responses =
            self.responses.into_iter().map(|response| json!([response.name, response.arguments, response.call]));
        let mut whole = json!({ "methodResponses": responses.collect::<Vec<_>>(), "sessionState": session_state });
        if let Some(whole) = whole.as_object_mut().filter(|_| self.wants_created) {
            whole.insert("createdIds".into(), json!(self.created));
        }
        whole
    }

    fn respond(&mut self, call: Call, answer: Answer) {
        let (name, arguments) = match answer {
            Ok(arguments) => (call.method, arguments),
            Err(error) => ("error".to_owned(), error.to_json()),
        };
        self.responses.push(Response { name, arguments, call: call.id });
    }

    fn call(&mut self, store: &dyn Store, call: &mut Call) -> Result<Step, MethodError> {
        let unknown = |text| MethodError::new("unknownMethod", text);
        let (capability, method) =
            find(&call.method).ok_or_else(|| unknown(format!("unknown method {}", call.method)))?;
        if !self.is_lenient && !self.using.contains(&capability) {
            return Err(unknown(format!("{} needs {} in using", call.method, capability.uri())));
        }
        check_twice(&call.arguments)?;
        let mut arguments = resolve(std::mem::take(&mut call.arguments), &self.responses, &mut self.references_left)?;
        let (argument, missing, unsupported) = match call.method.ends_with("/copy") {
            true => ("fromAccountId", "fromAccountNotFound", "fromAccountNotSupportedByMethod"),
            false => ("accountId", "accountNotFound", "accountNotSupportedByMethod"),
        };
        // Core/echo and push subscriptions are the user's, whatever the arguments say.
        let has_account = capability != Capability::Core || call.method == "Blob/copy";
        if has_account && !self.created.is_empty() {
            blob_methods::resolve_created(&mut arguments, &self.created);
        }
        if call.method.ends_with("/set") {
            resolve_targets(&mut arguments, &self.created);
        }
        let named = arguments.get(argument).and_then(Value::as_str).and_then(ids::parse_account);
        let user = store.guest().map_or(store.account(), |guest| guest.user);
        let using = self.using.clone();
        let is_handed_out = matches!(method, Method::Calendars(_));
        let run = move |store: &dyn Store, _: Done, created: &mut Created| match method {
            Method::Calendars(method) => calendar_call::hand_out(method, arguments, created),
            _ if store.guest().is_some() && !capability.is_shared() => Err(not_shared(unsupported)),
            Method::Read(method) => method(store, arguments).map(Step::Answer),
            Method::ReadKnown(method) => method(store, arguments, &using).map(Step::Answer),
            Method::Change(method) => method(store, arguments, created),
        };
        // Calendars have rights of their own, so their calls never enter the mail of an account.
        if is_handed_out {
            return run(store, Done::Changes(Vec::new()), &mut self.created);
        }
        Ok(Step::Enter(named.filter(|_| has_account).unwrap_or(user), missing, Box::new(run)))
    }
}

impl Work {
    fn is_empty(&self) -> bool {
        match self {
            Work::Bodies(bodies) | Work::Uploads(bodies) => bodies.is_empty(),
            Work::Seen(changes) => changes.is_empty(),
            Work::Shares(shares) => shares.is_empty(),
            Work::Masks(_) => false,
            Work::Changes(commands) => commands.is_empty(),
            Work::Outgoing(messages) => messages.is_empty(),
            Work::Calendars(_) => false,
        }
    }
}

type ReadMethod = fn(&dyn Store, Map<String, Value>) -> Answer;
type ReadKnownMethod = fn(&dyn Store, Map<String, Value>, &[Capability]) -> Answer;
type ChangeMethod = fn(&dyn Store, Map<String, Value>, &Created) -> Result<Step, MethodError>;

enum Method {
    Read(ReadMethod),
    /// What it returns depends on the capabilities that the client uses.
    ReadKnown(ReadKnownMethod),
    Change(ChangeMethod),
    Calendars(CalendarMethod),
}

fn not_shared(kind: &'static str) -> MethodError {
    MethodError::new(kind, "only the mail of this account is shared")
}

/// No other account has contacts for the user.
fn copy_contacts(from: &dyn Store, arguments: Map<String, Value>, _: &Created) -> Result<Step, MethodError> {
    let text = |name: &str| text_member(&arguments, name);
    let target = copy_target(from, text("fromAccountId"), text("accountId"))?;
    Ok(Step::in_account(target, |_, _| Err(not_shared("accountNotSupportedByMethod"))))
}

/// Whether a method may change an account.
pub(super) fn is_change(name: &str) -> bool {
    matches!(find(name), Some((_, Method::Change(_) | Method::Calendars(CalendarMethod::Set(_)))))
}

fn find(name: &str) -> Option<(Capability, Method)> {
    use Capability::{Blob, Contacts, Core, Mail, Quota, Sieve, Submission, Vacation};
    use Method::{Change, Read, ReadKnown};
    let no_changes_of_lists: ReadMethod =
        |_, _| Err(MethodError::new("cannotCalculateChanges", "cannot calculate changes for this query"));
    Some(match name {
        "Core/echo" => (Core, Read(|_, arguments| Ok(Value::Object(arguments)))),
        "Blob/copy" => (Core, Change(blob_methods::copy::copy)),
        "Blob/upload" => (Blob, Change(blob_methods::upload::upload)),
        "Blob/get" => (Blob, Read(blob_methods::get::get)),
        "Blob/lookup" => (Blob, ReadKnown(blob_methods::lookup::lookup)),
        "PushSubscription/get" => (Core, Read(push_subscription::get::get)),
        "PushSubscription/set" => (Core, Change(push_subscription::set::set)),
        "Mailbox/get" => (Mail, Read(mailbox::get::get)),
        "Mailbox/changes" => (Mail, Read(mailbox::get::changes)),
        "Mailbox/query" => (Mail, Read(mailbox::query::query)),
        "Mailbox/queryChanges" => (Mail, Read(mailbox::query::changes)),
        "Mailbox/set" => (Mail, Change(mailbox::set::set)),
        "MailboxRetention/get" => (Mail, Read(mailbox::retention::get)),
        "MailboxRetention/set" => (Mail, Change(mailbox::retention::set)),
        "Thread/get" => (Mail, Read(thread::get)),
        "Thread/changes" => (Mail, Read(thread::changes)),
        "Email/get" => (Mail, Read(email::get::get)),
        "Email/set" => (Mail, Change(email::set::set)),
        "Email/import" => (Mail, Change(email::import::import)),
        "Email/parse" => (Mail, Read(email::parse::parse)),
        "Email/copy" => (Mail, Change(email::copy::copy)),
        "Email/changes" => (Mail, Read(email::get::changes)),
        "Email/query" => (Mail, Read(email::query::query)),
        "Email/queryChanges" => (Mail, Read(email::query::changes)),
        "SearchSnippet/get" => (Mail, Read(email::snippet::get)),
        "AttachmentMatch/get" => (Mail, Read(email::attachment_match::get)),
        "Identity/get" => (Submission, Read(identity::get)),
        "Identity/changes" => (Submission, Read(identity::changes)),
        "Identity/set" => (Submission, Change(identity::set)),
        "OwnAddress/get" => (Submission, Read(super::own_address::get)),
        "EmailSubmission/get" => (Submission, Read(submission::get::get)),
        "EmailSubmission/changes" => (Submission, Read(submission::get::changes)),
        "EmailSubmission/query" => (Submission, Read(submission::query::query)),
        // RFC 8620 section 5.6 allows it; EmailSubmission/query says so in `canCalculateChanges`.
        "EmailSubmission/queryChanges" => (Submission, Read(no_changes_of_lists)),
        "EmailSubmission/set" => (Submission, Change(submission::set::set)),
        "MaskedEmail/get" => (Capability::MaskedEmail, Change(super::masked_email::get)),
        "MaskedEmail/set" => (Capability::MaskedEmail, Change(super::masked_email::set)),
        "VacationResponse/get" => (Vacation, Read(vacation::get)),
        "VacationResponse/set" => (Vacation, Change(vacation::set)),
        "SieveScript/get" => (Sieve, Read(sieve_script::get)),
        "SieveScript/set" => (Sieve, Change(sieve_script::set::set)),
        "SieveScript/query" => (Sieve, Read(sieve_script::query)),
        "SieveScript/validate" => (Sieve, Read(sieve_script::validate)),
        "SieveFailure/get" => (Sieve, Read(sieve_script::failure::get)),
        "Quota/get" => (Quota, ReadKnown(quota::get)),
        "Quota/changes" => (Quota, ReadKnown(quota::changes)),
        "Quota/query" => (Quota, ReadKnown(quota::query::query)),
        "Quota/queryChanges" => (Quota, ReadKnown(quota::query::changes)),
        "AddressBook/get" => (Contacts, Read(contacts::address_book::get)),
        "AddressBook/changes" => (Contacts, Read(contacts::address_book::changes)),
        "AddressBook/set" => (Contacts, Change(contacts::address_book::set)),
        "ContactCard/get" => (Contacts, Read(contacts::get::get)),
        "ContactCard/changes" => (Contacts, Read(contacts::get::changes)),
        "ContactCard/set" => (Contacts, Change(contacts::set::set)),
        "ContactCard/copy" => (Contacts, Change(copy_contacts)),
        "ContactCard/query" => (Contacts, Read(contacts::query::query)),
        "ContactCard/queryChanges" => (Contacts, Read(no_changes_of_lists)),
        "Colleague/query" => (Contacts, Read(contacts::colleague::query)),
        "CalendarEvent/answer" => (Capability::Calendars, Change(calendar_call::answer)),
        "CalendarEvent/inspect" => (Capability::Calendars, Change(calendar_call::inspect)),
        "CalendarEvent/apply" => (Capability::Calendars, Change(calendar_call::apply)),
        _ => (Capability::Calendars, Method::Calendars(CalendarMethod::find(name)?)),
    })
}
