//! What is to be done about the snoozed messages of an account at a time. Pure.

use super::reminder::{Heads, IsOwn, end};
use crate::limits::snooze::{REMINDERS_AT_ONCE, SNOOZE_KEPT_MS, SNOOZE_LOOK_AGAIN_WAIT};
use model::limits::{EMAILS_PER_ENTRY_MAX, OBJECTS_PER_ENTRY_MAX, OBJECTS_PER_KIND_MAX};
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, EmailChanges, FlagPatch, Patch};
use model::mailbox::journal::{self, Kind};
use model::mailbox::name::INBOX;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, objects};
use model::mailbox::row::SpecialUse;
use model::mailbox::{MailboxCommand, lookup, row, view};
use model::{AccountId, Flags, FolderId, Read, ReadError, UnixMillis};
use protocols_jmap::snooze::{Snooze, parse_object_id};
use protocols_jmap::{reminder, scheduled};
use std::collections::BTreeMap;

/// Marks messages that came back (RFC 9979 section 2.13).
pub const NEW: &str = "$new";

/// See the module.
#[derive(Debug, Default, PartialEq)]
pub struct Plan {
    /// The account's address; empty when there is no such account any more.
    pub address: String,
    /// What to propose. Each command holds for the state that was read, and does nothing in another.
    pub commands: Vec<MailboxCommand>,
    /// When to look again; `None` when nothing is snoozed.
    pub next: Option<UnixMillis>,
}

/// A message whose time has come.
struct Due {
    id: EmailId,
    from: FolderId,
    received: i64,
}

/// Reads the account and plans for `now`.
///
/// # Errors
/// When rows cannot be read.
pub fn plan(
    from: &dyn Read,
    heads: Heads<'_>,
    is_own: IsOwn<'_>,
    account: AccountId,
    now: UnixMillis,
) -> Result<Plan, ReadError> {
    let Some(index) = lookup::index(from, account)? else { return Ok(Plan::default()) };
    let address = row::account(from, account)?.map(|row| row.address).unwrap_or_default();
    let (mut due, mut over, mut next) = (BTreeMap::<_, Vec<Due>>::new(), Vec::new(), None::<UnixMillis>);
    let mut look_at = |at: UnixMillis| next = Some(next.map_or(at, |next| next.min(at)));
    let mut reminders = Vec::new();
    let snoozed = view::special(from, account, Some(SpecialUse::Snoozed))?.map(|folder| folder.id);
    // A time that is written before an undelete may be older than the folder.
    let folder_of = |time: Snooze| snoozed.filter(|_| time.folder() == row::NO_FOLDER).unwrap_or(time.folder());
    for (id, row) in objects(from, account, Kind::SNOOZE, None, OBJECTS_PER_KIND_MAX as usize)? {
        let snooze = Snooze::decode(&row);
        if let Some(snooze) = snooze.filter(|snooze| snooze.until > now) {
            look_at(snooze.until);
            continue;
        }
        if let Some(email) = reminder::parse_object_id(&id)
            && reminder::is_pending(from, account, email)?
        {
            reminders.push(email);
            continue;
        }
        let waiting = match snooze.zip(parse_object_id(&id)) {
            Some((snooze, id)) => waiting(from, account, id, folder_of(snooze))?.map(|email| (snooze, email)),
            None => None,
        };
        match (waiting, snooze) {
            (Some((snooze, email)), _) if due.values().map(Vec::len).sum::<usize>() < EMAILS_PER_ENTRY_MAX => {
                let waits = Due { id: email.id, from: folder_of(snooze), received: email.received };
                due.entry(email.thread).or_default().push(waits);
            }
            (Some(_), _) => {}
            (None, Some(snooze)) if snooze.until + SNOOZE_KEPT_MS > now => {
                look_at(now + SNOOZE_LOOK_AGAIN_WAIT.as_millis() as UnixMillis);
            }
            (None, _) => over.push(ObjectChange { id, action: ObjectAction::Destroy }),
        }
    }
    if !reminders.is_empty() {
        // Nobody can have answered what has not left.
        let unsent = scheduled::waiting(from, account)?;
        reminders.retain(|email| !unsent.contains(email));
        look_at(now + SNOOZE_LOOK_AGAIN_WAIT.as_millis() as UnixMillis);
    }
    let mut commands = Vec::new();
    if !due.is_empty() || !reminders.is_empty() {
        let inbox = row::folder_id(from, account, INBOX)?.unwrap_or(row::NO_FOLDER);
        let mut changes = Vec::from_iter(due.into_values().flat_map(|thread| returned(thread, inbox)));
        for email in reminders.into_iter().take(REMINDERS_AT_ONCE.min(EMAILS_PER_ENTRY_MAX - changes.len())) {
            changes.push(end(from, heads, is_own, account, email)?);
        }
        let changes = EmailChanges { if_in_state: Some(index.emails), changes };
        commands.push(MailboxCommand::Emails { account, changes });
    }
    if !over.is_empty() {
        over.truncate(OBJECTS_PER_ENTRY_MAX);
        let state = journal::kind(from, account, Kind::SNOOZE)?.state;
        let changes = ObjectChanges { kind: Kind::SNOOZE, if_in_state: Some(state), changes: over };
        commands.push(MailboxCommand::Objects { account, changes });
    }
    if !commands.is_empty() {
        look_at(now);
    }
    Ok(Plan { address, commands, next })
}

/// The Email if it is in Snoozed. One that was moved elsewhere or deleted does not return.
fn waiting(
    from: &dyn Read,
    account: AccountId,
    id: EmailId,
    snoozed: FolderId,
) -> Result<Option<lookup::Email>, ReadError> {
    let Some(email) = lookup::email(from, account, id)? else { return Ok(None) };
    for at in email.locations.iter().filter(|at| at.folder == snoozed) {
        let state = row::state(from, account, at.folder, at.uid)?;
        if state.is_some_and(|state| !state.flags.contains(Flags::DELETED)) {
            return Ok(Some(email));
        }
    }
    Ok(None)
}

/// All messages of a conversation go to the inbox; the newest becomes unread and is marked.
fn returned(thread: Vec<Due>, inbox: FolderId) -> impl Iterator<Item = EmailChange> {
    let newest = thread.iter().max_by_key(|due| (due.received, due.id)).map(|due| due.id);
    thread.into_iter().map(move |Due { id, from, .. }| {
        let is_newest = Some(id) == newest;
        EmailChange::Update {
            id,
            mailboxes: Patch::Change { add: vec![inbox], remove: vec![from] },
            flags: FlagPatch { set: Flags::NONE, clear: if is_newest { Flags::SEEN } else { Flags::NONE } },
            keywords: Patch::Change {
                add: is_newest.then(|| NEW.to_owned()).into_iter().collect(),
                remove: Vec::new(),
            },
        }
    })
}

/// The same changes without the mark, for an inbox that has no room for another keyword.
pub fn without_mark(command: MailboxCommand) -> MailboxCommand {
    let MailboxCommand::Emails { account, mut changes } = command else { return command };
    for change in &mut changes.changes {
        if let EmailChange::Update { keywords: Patch::Change { add, .. }, .. } = change {
            add.clear();
        }
    }
    MailboxCommand::Emails { account, changes }
}
