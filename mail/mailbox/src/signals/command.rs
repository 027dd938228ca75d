//! Finds the signals in a command, from the rows as they are before it is applied.

use super::Observation;
use super::state::{Role, State, junk_flags};
use model::mailbox::copy_part::CopyPart;
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, FlagPatch, Patch};
use model::mailbox::row::{self, MessageState};
use model::mailbox::{MailboxCommand, NewMessage, StoreMode, lookup, view};
use model::{AccountId, BodyHash, Flags, FolderId, Read, ReadError, UidSet};

/// Whether rows need to be read. The most frequent changes, of `\Seen` and `\Deleted`, need none.
pub(super) fn may_signal(command: &MailboxCommand) -> bool {
    let matters = |flags: Flags, names: &[String]| flags.contains(Flags::ANSWERED) || !junk_flags(names).is_empty();
    match command {
        MailboxCommand::Copy { .. } | MailboxCommand::CopyPart { .. } => true,
        MailboxCommand::Store { mode, flags, keywords, .. } => *mode == StoreMode::Replace || matters(*flags, keywords),
        MailboxCommand::Emails { changes, .. } => changes.changes.iter().any(|change| match change {
            EmailChange::Update { mailboxes, flags, keywords: Patch::Change { add, remove }, .. } => {
                *mailboxes != Patch::default() || matters(flags.set, add) || matters(Flags::NONE, remove)
            }
            EmailChange::Update { .. } | EmailChange::Create { .. } => true,
            EmailChange::Destroy(_) => false,
        }),
        _ => false,
    }
}

/// A new message. Its signal depends on its folder.
pub(super) struct Upload {
    body: BodyHash,
    size: u64,
    flags: Flags,
}

impl Upload {
    fn of(new: &NewMessage) -> Upload {
        Upload {
            body: new.body.hash,
            size: new.body.size,
            flags: new.flags & Flags::SYSTEM | junk_flags(&new.keywords),
        }
    }

    pub fn appended_by(command: &MailboxCommand) -> Vec<Upload> {
        match command {
            MailboxCommand::Append { messages, .. }
            | MailboxCommand::AppendPart { messages, .. }
            | MailboxCommand::AppendByName { messages, .. } => messages.iter().map(Upload::of).collect(),
            _ => Vec::new(),
        }
    }

    pub fn observe(&self, role: Role) -> Option<Observation> {
        let signal = State { role, flags: self.flags }.upload_signal()?;
        Some(Observation { body: self.body, size: self.size, signal })
    }
}

/// The rows of one account.
pub struct AccountRows<'a> {
    pub from: &'a dyn Read,
    pub account: AccountId,
}

impl AccountRows<'_> {
    /// For changes of Emails, one item for each, in their order.
    pub fn observe(&self, command: &MailboxCommand) -> Result<Vec<Option<Observation>>, ReadError> {
        match command {
            MailboxCommand::Copy { source, destination, uids, .. }
            | MailboxCommand::CopyPart { part: CopyPart { source, destination, uids, .. }, .. } => {
                let role = self.role([*destination])?;
                self.messages(*source, uids, |_, before| State { role, ..before })
            }
            MailboxCommand::Store { folder, uids, mode, flags, keywords, unchanged_since, .. } => {
                let given = *flags & Flags::SYSTEM | junk_flags(keywords);
                self.messages(*folder, uids, |message, before| match mode {
                    _ if unchanged_since.is_some_and(|since| message.modseq > since) => before,
                    StoreMode::Replace => State { flags: given, ..before },
                    StoreMode::Add => State { flags: before.flags | given, ..before },
                    StoreMode::Remove => State { flags: before.flags & !given, ..before },
                })
            }
            MailboxCommand::Emails { changes, .. } => changes.changes.iter().map(|one| self.email(one)).collect(),
            _ => Ok(Vec::new()),
        }
    }

    /// The opposite of an earlier correction, if the user has taken it back since.
    pub fn reversal(&self, earlier: Observation) -> Result<Option<Observation>, ReadError> {
        let Some(email) = lookup::email(self.from, self.account, EmailId::of(&earlier.body))? else { return Ok(None) };
        let (state, folders) = self.state_of(&email)?;
        Ok(state.reversal(earlier.signal, folders.len()).map(|signal| Observation { signal, ..earlier }))
    }

    /// The role that counts for a message in all these folders.
    fn role(&self, folders: impl IntoIterator<Item = FolderId>) -> Result<Role, ReadError> {
        folders.into_iter().try_fold(Role::default(), |role, folder| {
            Ok(row::folder(self.from, self.account, folder)?.map_or(role, |row| role.max(Role::of(&row))))
        })
    }

    fn messages(
        &self,
        folder: FolderId,
        uids: &UidSet,
        change: impl Fn(&MessageState, State) -> State,
    ) -> Result<Vec<Option<Observation>>, ReadError> {
        let mut found = Vec::new();
        let Some(folder_row) = row::folder(self.from, self.account, folder)? else { return Ok(found) };
        for message in view::states_of(self.from, self.account, folder, uids)? {
            let before = State::of(&folder_row, message.flags);
            if let Some(signal) = before.signal(change(&message, before)) {
                let row = row::message(self.from, self.account, folder, message.uid)?;
                found.push(row.map(|row| Observation { body: row.hash, size: row.size, signal }));
            }
        }
        Ok(found)
    }

    fn email(&self, change: &EmailChange) -> Result<Option<Observation>, ReadError> {
        match change {
            EmailChange::Create { message, mailboxes } => {
                Ok(Upload::of(message).observe(self.role(mailboxes.iter().copied())?))
            }
            EmailChange::Update { id, mailboxes, flags, keywords } => {
                let Some(email) = lookup::email(self.from, self.account, *id)? else { return Ok(None) };
                let (before, folders) = self.state_of(&email)?;
                let role = self.role(patched_folders(folders, mailboxes))?;
                let signal = before.signal(State { role, flags: patched_flags(before.flags, *flags, keywords) });
                Ok(signal.map(|signal| Observation { body: email.hash, size: email.size, signal }))
            }
            EmailChange::Destroy(_) => Ok(None),
        }
    }

    /// Leaves out the places with `\Deleted`, as JMAP does.
    fn state_of(&self, email: &lookup::Email) -> Result<(State, Vec<FolderId>), ReadError> {
        let (mut all, mut folders) = (State::default(), Vec::new());
        for at in &email.locations {
            if let Some(folder) = row::folder(self.from, self.account, at.folder)?
                && let Some(message) = row::state(self.from, self.account, at.folder, at.uid)?
                && !message.flags.contains(Flags::DELETED)
            {
                let one = State::of(&folder, message.flags);
                all = State { role: all.role.max(one.role), flags: all.flags | one.flags };
                folders.push(at.folder);
            }
        }
        Ok((all, folders))
    }
}

fn patched_folders(before: Vec<FolderId>, patch: &Patch<FolderId>) -> Vec<FolderId> {
    match patch {
        Patch::Replace(all) => all.clone(),
        Patch::Change { add, remove } => before.iter().filter(|id| !remove.contains(id)).chain(add).copied().collect(),
    }
}

fn patched_flags(before: Flags, system: FlagPatch, keywords: &Patch<String>) -> Flags {
    let keywords = match keywords {
        Patch::Replace(all) => junk_flags(all),
        Patch::Change { add, remove } => before & Flags::KEYWORDS & !junk_flags(remove) | junk_flags(add),
    };
    (before & !system.clear | system.set) & Flags::SYSTEM | keywords
}
