//! What users take for junk: messages that they move into or out of the folder Junk, for the training of content filters.

use super::Mailboxes;
use crate::limits::MARKS_PER_CHANGE_MAX;
use mail_core::accounts::Account;
use mail_core::delegation::{Kinds, Query};
use model::mailbox::email_set::{EmailChange, Patch};
use model::mailbox::row::SpecialUse;
use model::mailbox::{MailboxCommand, lookup, view};
use model::{AccountId, BodyHash, FolderId, Read, ReadError};
use serde::{Deserialize, Serialize};

/// One message and what its owner thinks of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    /// Its body.
    pub body: BodyHash,
    /// Junk, or none after all.
    pub is_junk: bool,
}

/// Takes marks for the training of a filter.
pub trait Trainer: Send + Sync {
    /// Keeps them; must not block.
    fn learn(&self, marks: Vec<Mark>);
}

impl Mailboxes {
    /// What a change that is about to be made says of messages.
    pub(super) async fn marks(&self, owner: &Account, command: &MailboxCommand) -> Vec<Mark> {
        if !matches!(command, MailboxCommand::Copy { .. } | MailboxCommand::Emails { .. }) {
            return Vec::new();
        }
        let (account, command) = (owner.id, command.clone());
        // The change itself does not depend on it.
        self.delegator.query(owner, Marks { account, command }).await.unwrap_or_default()
    }
}

#[derive(Serialize, Deserialize)]
struct Marks {
    account: AccountId,
    command: MailboxCommand,
}

impl Query for Marks {
    const KIND: &'static str = "mailbox.marks";
    type Answer = Vec<Mark>;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        marks(from, self.account, &self.command)
    }
}

pub(super) fn add_kinds(kinds: &mut Kinds) {
    kinds.query::<Marks>();
}

fn marks(from: &dyn Read, account: AccountId, command: &MailboxCommand) -> Result<Vec<Mark>, ReadError> {
    let folders = view::folders(from, account)?;
    let special = |what| folders.iter().find(|folder| folder.row.special_use == Some(what)).map(|folder| folder.id);
    let (junk, trash) = (special(SpecialUse::Junk), special(SpecialUse::Trash));
    let Some(junk) = junk else { return Ok(Vec::new()) };
    let mut marks = Vec::new();
    match command {
        MailboxCommand::Copy { source, destination, uids, .. } => {
            let Some(is_junk) = verdict(*source == junk, *destination == junk, Some(*destination) == trash) else {
                return Ok(marks);
            };
            view::messages_of(from, account, *source, uids, &mut |_, row| {
                if marks.len() < MARKS_PER_CHANGE_MAX {
                    marks.push(Mark { body: row.hash, is_junk });
                }
                Ok(())
            })?;
        }
        MailboxCommand::Emails { changes, .. } => {
            for change in changes.changes.iter().take(MARKS_PER_CHANGE_MAX) {
                let EmailChange::Update { id, mailboxes, .. } = change else { continue };
                let Some(email) = lookup::email(from, account, *id)? else { continue };
                let was_in = |folder: Option<FolderId>| email.locations.iter().any(|at| Some(at.folder) == folder);
                let will_be_in =
                    |folder: Option<FolderId>| folder.is_some_and(|one| contains(mailboxes, &one, was_in(folder)));
                let is_junk = verdict(was_in(Some(junk)), will_be_in(Some(junk)), will_be_in(trash));
                marks.extend(is_junk.map(|is_junk| Mark { body: email.hash, is_junk }));
            }
        }
        _ => {}
    }
    Ok(marks)
}

fn contains(patch: &Patch<FolderId>, folder: &FolderId, was_in: bool) -> bool {
    match patch {
        Patch::Replace(all) => all.contains(folder),
        Patch::Change { add, remove } => add.contains(folder) || was_in && !remove.contains(folder),
    }
}

/// Junk that is thrown away stays junk.
fn verdict(was_junk: bool, is_junk: bool, is_trash: bool) -> Option<bool> {
    (was_junk != is_junk && (is_junk || !is_trash)).then_some(is_junk)
}

#[cfg(test)]
mod tests {
    use super::super::sample::Sample;
    use super::*;
    use model::UidSet;
    use model::mailbox::Rules;
    use model::mailbox::email::EmailId;
    use model::mailbox::email_set::{EmailChanges, FlagPatch};
    use model::mailbox::view::folder_id;

    #[test]
    fn moves_into_and_out_of_junk_are_marks_and_throwing_away_is_none() {
        let mut sample = Sample::by(Rules::Format5);
        sample.append("INBOX", &["one", "two"]);
        sample.append("Junk", &["three"]);
        let folder = |name| folder_id(sample.rows(), sample.account, name).unwrap().unwrap();
        let (inbox, junk, trash, archive) = (folder("INBOX"), folder("Junk"), folder("Trash"), folder("Archive"));
        let marked = |command: MailboxCommand| {
            marks(sample.rows(), sample.account, &command).unwrap().iter().map(|mark| mark.is_junk).collect::<Vec<_>>()
        };
        let copied = |source, destination, remove| {
            let uids = UidSet::from_ranges([(1, u32::MAX)]);
            marked(MailboxCommand::Copy { account: sample.account, source, destination, uids, remove })
        };
        assert_eq!(copied(inbox, junk, true), [true, true]);
        // Clients without MOVE.
        assert_eq!(copied(junk, inbox, false), [false]);
        assert_eq!((copied(junk, trash, true), copied(inbox, archive, true)), (vec![], vec![]));
        let mut hash = None;
        view::messages_of(sample.rows(), sample.account, junk, &UidSet::from_ranges([(1, 1)]), &mut |_, row| {
            hash = Some(row.hash);
            Ok(())
        })
        .unwrap();
        let changed = |mailboxes| {
            let id = EmailId::of(&hash.unwrap());
            let update = EmailChange::Update { id, mailboxes, flags: FlagPatch::default(), keywords: Patch::default() };
            let changes = EmailChanges { if_in_state: None, changes: vec![update] };
            marked(MailboxCommand::Emails { account: sample.account, changes })
        };
        assert_eq!(changed(Patch::Replace(vec![inbox])), [false]);
        assert_eq!(changed(Patch::Change { add: vec![archive], remove: vec![junk] }), [false]);
        assert!(changed(Patch::Replace(vec![trash])).is_empty() && changed(Patch::default()).is_empty());
    }
}
