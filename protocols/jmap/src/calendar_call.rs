//! Hands the calls about calendars to the driver, which runs them by `crate::calendars`. Only the calendar part of a
//! message is read here, because it is mail.

use super::arguments::{check_account, read};
use super::blob;
use super::email::{delivered_to, facts, invitation};
use super::error::MethodError;
use super::exchange::{Created, Done, Step, Work};
use super::ids::{self, BlobId};
use super::own_address::AddressKind;
use super::store::Store;
use model::AccountId;
use model::mailbox::email::EmailId;
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::read_range;
use protocols_dav::schedule::Wishes;
use protocols_ical::attached::Attached;
use protocols_ical::itip::{self, Incoming, Method};
use serde::Deserialize;
use serde_json::{Map, Value};

/// The type of a standard method.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// Calendar.
    Calendars,
    /// CalendarEvent.
    Events,
}

/// A method that only reads the account's calendars.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reading {
    /// /get.
    Get(Subject),
    /// /changes.
    Changes(Subject),
    /// CalendarEvent/query.
    Query,
}

/// A method that needs nothing of the account's mail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CalendarMethod {
    /// See [`Reading`].
    Read(Reading),
    /// /set.
    Set(Subject),
    /// Principal/getAvailability.
    GetAvailability,
}

/// A call with its references resolved.
pub struct CalendarCall {
    /// What `accountId` names. The user's rights in it are not checked yet.
    pub account: AccountId,
    /// What to do there.
    pub task: Task,
}

/// See [`CalendarCall`].
pub enum Task {
    /// A method, its arguments, and the ids that earlier calls have created.
    Method(CalendarMethod, Map<String, Value>, Created),
    /// CalendarEvent/answer.
    Answer(Answer),
    /// CalendarEvent/inspect.
    Inspect(Opened),
    /// CalendarEvent/apply, with the message's header section.
    Apply(Attached, Vec<u8>, Wishes),
}

/// What these methods need of a message.
pub struct Opened {
    /// `None` without a readable calendar part.
    pub attached: Option<Attached>,
    /// Its header section, which says whether the sender is authenticated.
    pub header: Vec<u8>,
}

/// An answer to an invitation in the user's mail.
pub struct Answer {
    /// Anyone may have written it.
    pub invitation: Incoming,
    /// The header section of its message.
    pub header: Vec<u8>,
    /// In lower case. The user may send from it.
    pub address: String,
    /// Whether that is a mask, for which no other address may answer.
    pub is_masked: bool,
    /// A PARTSTAT.
    pub status: &'static str,
    /// Whether the invitation may update the stored event.
    pub replaces: bool,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct AnswerArguments {
    account_id: String,
    email_id: String,
    participation_status: String,
    email: Option<String>,
    #[serde(default)]
    replace: bool,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct InspectArguments {
    account_id: String,
    email_id: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct ApplyArguments {
    account_id: String,
    email_id: String,
    calendar_id: Option<String>,
    attendee: Option<String>,
    #[serde(default)]
    decline: bool,
}

impl CalendarMethod {
    pub(super) fn find(name: &str) -> Option<CalendarMethod> {
        Some(match name {
            "Calendar/get" => CalendarMethod::Read(Reading::Get(Subject::Calendars)),
            "Calendar/changes" => CalendarMethod::Read(Reading::Changes(Subject::Calendars)),
            "Calendar/set" => CalendarMethod::Set(Subject::Calendars),
            "CalendarEvent/get" => CalendarMethod::Read(Reading::Get(Subject::Events)),
            "CalendarEvent/changes" => CalendarMethod::Read(Reading::Changes(Subject::Events)),
            "CalendarEvent/query" => CalendarMethod::Read(Reading::Query),
            "CalendarEvent/set" => CalendarMethod::Set(Subject::Events),
            "Principal/getAvailability" => CalendarMethod::GetAvailability,
            _ => return None,
        })
    }
}

pub(super) fn hand_out(
    method: CalendarMethod,
    arguments: Map<String, Value>,
    created: &Created,
) -> Result<Step, MethodError> {
    let named = arguments.get("accountId").and_then(Value::as_str);
    let named = named.ok_or_else(|| MethodError::invalid_arguments("accountId is required"))?;
    let account = ids::parse_account(named).ok_or_else(|| MethodError::no_account("accountNotFound"))?;
    Ok(step(CalendarCall { account, task: Task::Method(method, arguments, created.clone()) }))
}

pub(super) fn answer(store: &dyn Store, arguments: Map<String, Value>, _: &Created) -> Result<Step, MethodError> {
    let AnswerArguments { account_id, email_id, participation_status, email, replace } = read(arguments)?;
    check_account(store, &account_id)?;
    let status = match participation_status.as_str() {
        "accepted" => "ACCEPTED",
        "tentative" => "TENTATIVE",
        "declined" => "DECLINED",
        _ => return Err(MethodError::invalid_arguments("participationStatus is accepted, tentative or declined")),
    };
    let Opened { attached, header } = open(store, &email_id)?;
    let parsed = attached.and_then(|attached| Incoming::of(&attached).ok()).filter(|it| it.method == Method::Request);
    let invitation = parsed.ok_or_else(unreadable)?;
    let recipient = delivered_to::property(&header);
    let chosen = email.map(|email| email.to_lowercase());
    let named = Vec::from_iter(recipient.as_str().map(str::to_lowercase).into_iter().chain(chosen.clone()));
    // Mail that came through a mask is answered from it or not at all, whoever else is invited.
    let known = store.own_addresses(&named)?;
    if known.iter().any(|own| own.kind == AddressKind::ForeignMask) {
        return Err(MethodError::new("forbidden", "the invitation is for somebody else's masked address"));
    }
    let mask = known.into_iter().find(|own| own.kind == AddressKind::Masked);
    let (is_masked, address) = match mask {
        Some(mask) => (true, mask.email),
        None => (false, attendee(store, &invitation, chosen)?),
    };
    if !store.may_send_as(&address) {
        return Err(MethodError::new("forbidden", format!("you may not send mail as {address}")));
    }
    Ok(step(CalendarCall {
        account: store.account(),
        task: Task::Answer(Answer { invitation, header, address, is_masked, status, replaces: replace }),
    }))
}

pub(super) fn inspect(store: &dyn Store, arguments: Map<String, Value>, _: &Created) -> Result<Step, MethodError> {
    let InspectArguments { account_id, email_id } = read(arguments)?;
    check_account(store, &account_id)?;
    Ok(step(CalendarCall { account: store.account(), task: Task::Inspect(open(store, &email_id)?) }))
}

pub(super) fn apply(store: &dyn Store, arguments: Map<String, Value>, _: &Created) -> Result<Step, MethodError> {
    let ApplyArguments { account_id, email_id, calendar_id, attendee, decline } = read(arguments)?;
    check_account(store, &account_id)?;
    let Opened { attached, header } = open(store, &email_id)?;
    let attached = attached.ok_or_else(unreadable)?;
    let wishes = Wishes { calendar: calendar_id, attendee: attendee.map(|it| it.to_lowercase()), declines: decline };
    Ok(step(CalendarCall { account: store.account(), task: Task::Apply(attached, header, wishes) }))
}

fn open(store: &dyn Store, email_id: &str) -> Result<Opened, MethodError> {
    let not_found = || MethodError::new("notFound", "no such Email");
    let id = EmailId::parse(email_id).ok_or_else(not_found)?;
    let (message, _) = facts::find(store, id)?.ok_or_else(not_found)?;
    let (structure, mut body) = (store.digest(&message)?.structure, store.body(&message)?);

    let mut text = invitation::text(&structure, &mut *body)?;
    if text.is_none()
        && let Some(unpacked) = blob::find(store, &BlobId::email(id).part(ids::UNPACKED))?
    {
        text = invitation::text(&unpacked.digest(store)?.structure, &mut unpacked.open(store)?)?;
    }

    let header = structure.root().map_or(0..0, |root| root.header.clone());
    let header = read_range(&mut *body, header, HEADER_SECTION_BYTES_MAX)?;
    Ok(Opened { attached: text.and_then(|text| Attached::read(text.as_bytes()).ok()), header })
}

fn unreadable() -> MethodError {
    MethodError::invalid_arguments("the Email has no readable invitation")
}

/// `chosen` if it is invited, or else an invited address of the user, or else `chosen`: a list may have been invited.
fn attendee(store: &dyn Store, invitation: &Incoming, chosen: Option<String>) -> Result<String, MethodError> {
    let invited = Vec::from_iter(itip::attendees(&invitation.object));
    if let Some(chosen) = chosen.clone().filter(|chosen| invited.contains(chosen)) {
        return Ok(chosen);
    }
    let mut own = store.own_addresses(&invited)?;
    own.retain(|own| own.kind != AddressKind::ForeignMask);
    own.sort_by_key(|own| own.kind == AddressKind::Granted);
    let address = own.iter().map(|own| own.email.to_lowercase()).find(|own| invited.contains(own)).or(chosen);
    address.ok_or_else(|| MethodError::invalid_arguments("none of your addresses is invited, so email is required"))
}

fn step(call: CalendarCall) -> Step {
    let next = |_: &dyn Store, done: Done, created: &mut Created| -> Result<Step, MethodError> {
        let Done::Calendars(response) = done else {
            return Err(MethodError::new("serverFail", "the call was not run"));
        };
        let response = response?;
        for (name, object) in response.get("created").and_then(Value::as_object).into_iter().flatten() {
            created.extend(object.get("id").and_then(Value::as_str).map(|id| (name.clone(), id.to_owned())));
        }
        Ok(Step::Answer(response))
    };
    Step::Do(Work::Calendars(Box::new(call)), Box::new(next))
}
