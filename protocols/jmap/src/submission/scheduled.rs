//! Messages that are sent later: they leave with the Date of sending, and not at all when their Email is deleted by then.
//!
//! The decision is made once, when the first queued message of the submission is due, and stored in the submission by
//! compare-and-set. So it covers deletions by every protocol, all recipients share it, and moving the Email out of Trash
//! before that time takes the deletion back. This departs from RFC 8621 section 7.5, by which destroying an Email never
//! cancels.

use super::Kept;
use super::get::{messages, send_at};
use crate::limits::jmap::UNDO_SECONDS_MAX;
use crate::object::encoded;
use bytes::Bytes;
use chrono::{DateTime, FixedOffset};
use memchr::memmem;
use model::limits::OBJECTS_PER_KIND_MAX;
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, EmailChanges, FlagPatch, Patch};
use model::mailbox::journal::Kind;
use model::mailbox::name::is_within;
use model::mailbox::object::{ObjectAction, ObjectChange, object, objects};
use model::mailbox::row::{self, SpecialUse};
use model::mailbox::submission::{Effect, SubmissionChange, SubmissionChanges};
use model::mailbox::{MailboxCommand, lookup, view};
use model::queue::row::QueueRow;
use model::queue::{self, HELD, submitter};
use model::{AccountId, Flags, MessageId, Read, ReadError, UnixMillis};
use protocols_base::mime::{FilterMode, SentDate, fields, filter_fields, write};
use serde_json::Value;
use std::collections::BTreeSet;

/// Property of a stored submission: true until the decision is made.
pub(super) const IS_SCHEDULED: &str = "isScheduled";
/// Property of a stored submission.
pub(super) const IS_CANCELLED: &str = "isCancelled";

/// What the queue does with a held message that is due.
#[derive(Debug, PartialEq)]
pub enum Due {
    /// Sends it.
    Send,
    /// Proposes this command, which stores the decision, and asks again.
    Decide(MailboxCommand),
    /// Removes it. The command makes the Email a draft, so that a copy in Trash does not look sent.
    Cancel(Option<MailboxCommand>),
}

/// The next step for a queued message; `None` when it belongs to no submission of this account. `is_removed` is the
/// directory's word on the account, which the shard learns later.
///
/// # Errors
/// When rows cannot be read.
pub fn due(
    rows: &dyn Read,
    account: AccountId,
    is_removed: bool,
    message: MessageId,
) -> Result<Option<Due>, ReadError> {
    let all = objects(rows, account, Kind::SUBMISSION, None, OBJECTS_PER_KIND_MAX as usize)?;
    let hex = message.to_hex();
    let found =
        all.into_iter().filter(|(_, row)| memmem::find(&row.value, hex.as_bytes()).is_some()).find_map(|(id, row)| {
            let kept: Kept = serde_json::from_slice(&row.value).ok()?;
            messages(&kept).contains(&message).then_some((id, row, kept))
        });
    let Some((id, row, mut kept)) = found else { return Ok(None) };
    if is_set(&kept, IS_CANCELLED) {
        let email = email_of(rows, account, &kept)?;
        return Ok(Some(Due::Cancel(email.map(|email| mark_as_draft(account, email.id)))));
    }
    if !is_set(&kept, IS_SCHEDULED) {
        return Ok(Some(Due::Send));
    }
    if is_removed || has_returned(rows, account, &kept, row.created)? || is_withdrawn(rows, account, &kept)? {
        kept.insert(IS_CANCELLED.into(), true.into());
    }
    kept.remove(IS_SCHEDULED);
    let action = ObjectAction::Update { value: encoded(&kept), unchanged_since: Some(row.changed) };
    let changes = vec![SubmissionChange { object: ObjectChange { id, action }, effect: Effect::Nothing }];
    let changes = SubmissionChanges { if_in_state: None, changes };
    Ok(Some(Due::Decide(MailboxCommand::Submissions { account, changes })))
}

/// Whether the Email of a scheduled message has been destroyed and has come back. [`due`] is bound to cancel it.
///
/// An Email that is undeleted or restored has its former id, but a MODSEQ after `created`, that of the submission.
pub(super) fn has_returned(rows: &dyn Read, account: AccountId, kept: &Kept, created: u64) -> Result<bool, ReadError> {
    Ok(is_set(kept, IS_SCHEDULED) && email_of(rows, account, kept)?.is_some_and(|email| email.created > created))
}

/// The Emails that wait to be sent later. Removing one cancels its submission.
///
/// # Errors
/// When rows cannot be read.
pub fn waiting(rows: &dyn Read, account: AccountId) -> Result<BTreeSet<EmailId>, ReadError> {
    let all = objects(rows, account, Kind::SUBMISSION, None, OBJECTS_PER_KIND_MAX as usize)?;
    let marked = all.iter().filter(|(_, row)| memmem::find(&row.value, IS_SCHEDULED.as_bytes()).is_some());
    let stored = marked.filter_map(|(_, row)| serde_json::from_slice::<Kept>(&row.value).ok());
    let email = |kept: Kept| kept.get("emailId").and_then(Value::as_str).and_then(EmailId::parse);
    Ok(stored.filter(|kept| is_set(kept, IS_SCHEDULED)).filter_map(email).collect())
}

fn is_set(kept: &Kept, name: &str) -> bool {
    kept.get(name) == Some(&Value::Bool(true))
}

/// What must be cancelled when a submission is destroyed, because [`due`] cannot do so without it.
pub(super) fn on_destroy(rows: &dyn Read, account: AccountId, kept: &Kept) -> Result<Cancellation, ReadError> {
    let mut found = Cancellation::default();
    if is_set(kept, IS_CANCELLED) || (is_set(kept, IS_SCHEDULED) && is_withdrawn(rows, account, kept)?) {
        found.add(rows, account, kept, |_| true)?;
    }
    Ok(found)
}

/// Whether the Email that was submitted is deleted.
fn is_withdrawn(rows: &dyn Read, account: AccountId, kept: &Kept) -> Result<bool, ReadError> {
    email_of(rows, account, kept)?.map_or(Ok(true), |email| is_deleted(rows, account, &email))
}

fn email_of(rows: &dyn Read, account: AccountId, kept: &Kept) -> Result<Option<lookup::Email>, ReadError> {
    let id = kept.get("emailId").and_then(Value::as_str).and_then(EmailId::parse);
    id.map_or(Ok(None), |id| lookup::email(rows, account, id))
}

/// As [`Due::Cancel`], for several messages.
#[derive(Debug, Default)]
pub struct Cancellation {
    /// The commands that make their Emails drafts.
    pub marks: Vec<MailboxCommand>,
    /// What is to be removed from the queue.
    pub messages: BTreeSet<MessageId>,
}

impl Cancellation {
    /// Adds the messages of a submission that are still queued and `wanted`.
    fn add(
        &mut self,
        rows: &dyn Read,
        account: AccountId,
        kept: &Kept,
        wanted: impl Fn(&QueueRow) -> bool,
    ) -> Result<(), ReadError> {
        let mut queued = Vec::new();
        for message in messages(kept) {
            queued.extend(queue::view::message(rows, message)?.filter(&wanted).map(|_| message));
        }
        if !queued.is_empty() {
            self.marks.extend(email_of(rows, account, kept)?.map(|email| mark_as_draft(account, email.id)));
        }
        self.messages.extend(queued);
        Ok(())
    }
}

/// Finds all scheduled messages of an account, and those that are cancelled but still queued. `is_overdue` tells those
/// that were put on hold at their time.
///
/// # Errors
/// When rows cannot be read.
pub fn cancel_all(
    rows: &dyn Read,
    account: AccountId,
    now: UnixMillis,
    is_overdue: fn(&QueueRow) -> bool,
) -> Result<Cancellation, ReadError> {
    let mut found = Cancellation::default();
    // Their submissions may have been destroyed.
    for (message, row) in submitter::queued_by(rows, account)? {
        if is_overdue(&row) || (row.next_attempt_at != HELD && is_for_later(&row, row.next_attempt_at, now)) {
            found.messages.insert(message);
        }
    }
    // These may be on hold, or older than the record of submitters.
    for (_, row) in objects(rows, account, Kind::SUBMISSION, None, OBJECTS_PER_KIND_MAX as usize)? {
        let kept: Kept = serde_json::from_slice(&row.value).unwrap_or_default();
        // One whose Email was destroyed on success has no mark.
        let is_marked = is_set(&kept, IS_SCHEDULED) || is_set(&kept, IS_CANCELLED);
        let is_wanted = |row: &QueueRow| is_marked || is_overdue(row) || is_for_later(row, send_at(&kept), now);
        found.add(rows, account, &kept, is_wanted)?;
    }
    Ok(found)
}

/// Whether it still waits for its time, and for longer than an "Undo" does.
fn is_for_later(row: &QueueRow, send_at: UnixMillis, now: UnixMillis) -> bool {
    let undo_until = row.accepted_at.saturating_add(1_000 * UNDO_SECONDS_MAX);
    row.attempts == 0 && row.lease.is_none() && send_at > undo_until.max(now)
}

/// Whether a stored submission is cancelled.
pub fn is_cancelled(value: &[u8]) -> bool {
    is_set(&serde_json::from_slice(value).unwrap_or_default(), IS_CANCELLED)
}

/// The command that takes over a submission of a lost history: one that is missing, or its cancellation. The Email of
/// a missing one must be back first, or it would count as undeleted.
///
/// # Errors
/// When rows cannot be read.
pub fn salvage(
    rows: &dyn Read,
    account: AccountId,
    id: Vec<u8>,
    value: Bytes,
) -> Result<Option<MailboxCommand>, ReadError> {
    let lost: Kept = serde_json::from_slice(&value).unwrap_or_default();
    let (action, effect) = match object(rows, account, Kind::SUBMISSION, &id)? {
        None => (ObjectAction::Create(value), Effect::Nothing),
        Some(_) if is_set(&lost, IS_CANCELLED) => {
            (ObjectAction::Update { value, unchanged_since: None }, Effect::Cancel(messages(&lost)))
        }
        Some(_) => return Ok(None),
    };
    let changes = vec![SubmissionChange { object: ObjectChange { id, action }, effect }];
    Ok(Some(MailboxCommand::Submissions { account, changes: SubmissionChanges { if_in_state: None, changes } }))
}

/// Whether each of its copies is in Trash, in a folder below it, or has `\Deleted`.
fn is_deleted(rows: &dyn Read, account: AccountId, email: &lookup::Email) -> Result<bool, ReadError> {
    let trash = view::special(rows, account, Some(SpecialUse::Trash))?;
    for at in &email.locations {
        let (state, folder) = (row::state(rows, account, at.folder, at.uid)?, row::folder(rows, account, at.folder)?);
        if state.is_some_and(|state| !state.flags.contains(Flags::DELETED))
            && folder
                .is_some_and(|folder| !trash.as_ref().is_some_and(|trash| is_within(&folder.name, &trash.row.name)))
        {
            return Ok(false);
        }
    }
    Ok(true)
}

fn mark_as_draft(account: AccountId, id: EmailId) -> MailboxCommand {
    let flags = FlagPatch { set: Flags::DRAFT, clear: Flags::NONE };
    let change = EmailChange::Update { id, mailboxes: Patch::default(), flags, keywords: Patch::default() };
    MailboxCommand::Emails { account, changes: EmailChanges { if_in_state: None, changes: vec![change] } }
}

/// A header section whose Date is `send_at`, in the zone that it had (RFC 5322 section 3.6.1). One that the client has signed
/// stays as it is.
pub(super) fn with_date(header: Vec<u8>, send_at: UnixMillis) -> Vec<u8> {
    if fields(&header).any(|field| field.is("DKIM-Signature")) {
        return header;
    }
    let written = fields(&header).find(|field| field.is("Date")).and_then(|field| SentDate::parse(field.value));
    let zone = FixedOffset::east_opt(written.map_or(0, |date| i32::from(date.zone_minutes) * 60));
    let time = i64::try_from(send_at).ok().and_then(DateTime::from_timestamp_millis);
    let Some((time, zone)) = time.zip(zone) else { return header };
    let date = write::field("Date", &[write::zoned_date_time(time.with_timezone(&zone))]);
    let others = filter_fields(&header, &["Date"], FilterMode::Drop);
    [date.into_bytes(), others].concat()
}
