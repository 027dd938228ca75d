//! A guest's change of one Email: checks it against the rights, and splits it into IMAP's operations on single folders.

use super::Guest;
use crate::email::facts::{self, Facts};
use crate::email::set::{not_found, system};
use crate::error::{MethodError, SetError};
use crate::store::{Store, require};
use model::mailbox::email::{EmailId, Location};
use model::mailbox::email_set::{EmailChange, FlagPatch, Patch};
use model::mailbox::name::INBOX;
use model::mailbox::sharing::Rights;
use model::mailbox::{MailboxCommand, StoreMode, muting, row};
use model::{AccountId, Flags, FolderId, UidSet};
use std::collections::BTreeSet;

const SEEN: &str = "$seen";

/// The difference between an Email and what the client wants it to be.
pub struct Edit {
    pub id: EmailId,
    joins: BTreeSet<FolderId>,
    leaves: BTreeSet<FolderId>,
    /// Keywords other than `$seen`.
    sets: BTreeSet<String>,
    clears: BTreeSet<String>,
    was_seen: bool,
    is_seen: bool,
}

/// In this order, so that a failure never leaves an Email in no folder.
#[derive(Clone, Copy)]
pub enum Phase {
    Keywords,
    Join,
    Leave,
}

/// Emails with the same operation in the same folder share its commands.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Operation {
    Store { keywords: BTreeSet<String>, is_set: bool },
    Copy { destination: FolderId, remove: bool },
    Expunge,
}

/// Checks that Emails may be added to a folder. A hidden folder does not exist.
pub fn check_target(guest: &Guest, folder: FolderId) -> Result<(), SetError> {
    if guest.rights(folder) == Rights::NONE {
        return Err(SetError::invalid_properties(["mailboxIds"], "no such mailbox"));
    }
    require(guest.rights(folder), Rights::INSERT, "add messages to")
}

/// Whether the guest may set `$muted`.
pub fn may_mute(store: &dyn Store, guest: &Guest) -> Result<bool, MethodError> {
    let inbox = row::folder_id(store.rows(), store.account(), INBOX)?;
    Ok(inbox.is_some_and(|inbox| guest.rights(inbox).contains(muting::INBOX_RIGHTS)))
}

impl Edit {
    /// What is left to do once a new Email is in its first folder.
    pub fn of_new(id: EmailId, joins: BTreeSet<FolderId>, is_seen: bool) -> Edit {
        Edit {
            id,
            joins,
            leaves: BTreeSet::new(),
            sets: BTreeSet::new(),
            clears: BTreeSet::new(),
            was_seen: false,
            is_seen,
        }
    }

    /// An update or destruction, if the guest may make it.
    pub fn new(store: &dyn Store, guest: &Guest, change: EmailChange) -> Result<Edit, SetError> {
        let (EmailChange::Update { id, .. } | EmailChange::Destroy(id)) = change else { return Err(not_found()) };
        let (_, Facts { mailboxes, keywords: mut had }) = facts::find(store, id)?.ok_or_else(not_found)?;
        let before: BTreeSet<FolderId> = mailboxes.into_iter().collect();
        let (mut after, mut has) = (BTreeSet::new(), had.clone());
        if let EmailChange::Update { mailboxes, flags, keywords, .. } = change {
            (after, has) = (patched(&before, mailboxes), patched_keywords(&had, flags, keywords));
            if after.is_empty() {
                return Err(SetError::invalid_properties(["mailboxIds"], "an Email must be in at least one mailbox"));
            }
        }
        let (was_seen, is_seen) = (had.remove(SEEN), has.remove(SEEN));
        let (joins, leaves) = (&after - &before, &before - &after);
        joins.iter().try_for_each(|folder| check_target(guest, *folder))?;
        for folder in &before {
            // RFC 8621 section 2: keywords need the right in every mailbox of the Email.
            let needs = [
                (leaves.contains(folder), Rights::DELETE_MESSAGES | Rights::EXPUNGE, "remove messages from"),
                (had != has, Rights::WRITE, "change keywords in"),
                (was_seen != is_seen, Rights::SEEN, "mark messages as read in"),
            ];
            for (_, right, action) in needs.into_iter().filter(|(is_needed, ..)| *is_needed) {
                require(guest.rights(*folder), right, action)?;
            }
        }
        let sets = &has - &had;
        if sets.iter().any(|name| muting::mutes(name)) && !may_mute(store, guest)? {
            return Err(SetError::new("forbidden", "muting needs the right to remove messages from the inbox"));
        }
        Ok(Edit { id, joins, leaves, sets, clears: &had - &has, was_seen, is_seen })
    }

    /// The operations of a phase, for an Email that is in these readable places now.
    pub fn operations(&self, phase: Phase, guest: &Guest, places: &[Location]) -> Vec<(Location, Operation)> {
        let mut leaving = places.iter().filter(|at| self.leaves.contains(&at.folder));
        let mut all = Vec::new();
        match phase {
            Phase::Keywords => {
                for (keywords, is_set) in [(&self.sets, true), (&self.clears, false)] {
                    let writable = places.iter().filter(|at| guest.rights(at.folder).contains(Rights::WRITE));
                    let store = |at: &Location| (*at, Operation::Store { keywords: keywords.clone(), is_set });
                    all.extend(writable.filter(|_| !keywords.is_empty()).map(store));
                }
            }
            Phase::Join => {
                // The usual move is one entry.
                let moved = leaving.next().filter(|_| self.joins.len() == 1);
                let copy = |folder: &FolderId| Operation::Copy { destination: *folder, remove: moved.is_some() };
                if let Some(at) = moved.or(places.first()) {
                    all.extend(self.joins.iter().map(|folder| (*at, copy(folder))));
                }
            }
            Phase::Leave => all.extend(leaving.map(|at| (*at, Operation::Expunge))),
        }
        all
    }

    /// What the guest's `\Seen` has to become in a place, which may be a new one; `None` when it stays.
    pub fn seen_change(&self, guest: &Guest, at: &Location) -> Option<bool> {
        let changes = self.was_seen != self.is_seen || self.is_seen && self.joins.contains(&at.folder);
        (changes && guest.rights(at.folder).contains(Rights::SEEN)).then_some(self.is_seen)
    }
}

impl Operation {
    pub fn commands(self, account: AccountId, folder: FolderId, uids: UidSet) -> Vec<MailboxCommand> {
        let store = |uids, mode, flags, keywords| MailboxCommand::Store {
            account,
            folder,
            uids,
            mode,
            flags,
            keywords,
            unchanged_since: None,
        };
        match self {
            Operation::Store { keywords, is_set } => {
                let flags: Flags = keywords.iter().filter_map(|name| system(name)).collect();
                let others: Vec<String> = keywords.into_iter().filter(|name| system(name).is_none()).collect();
                vec![store(uids, if is_set { StoreMode::Add } else { StoreMode::Remove }, flags, others)]
            }
            Operation::Copy { destination, remove } => {
                vec![MailboxCommand::Copy { account, source: folder, destination, uids, remove }]
            }
            Operation::Expunge => vec![
                store(uids.clone(), StoreMode::Add, Flags::DELETED, Vec::new()),
                MailboxCommand::Expunge { account, folder, uids: Some(uids) },
            ],
        }
    }
}

fn patched<T: Ord + Clone>(before: &BTreeSet<T>, patch: Patch<T>) -> BTreeSet<T> {
    match patch {
        Patch::Replace(all) => all.into_iter().collect(),
        Patch::Change { add, remove } => {
            before.iter().filter(|one| !remove.contains(one)).cloned().chain(add).collect()
        }
    }
}

fn patched_keywords(before: &BTreeSet<String>, flags: FlagPatch, others: Patch<String>) -> BTreeSet<String> {
    let kept = &patched(before, others) - &facts::keywords(flags.clear, &[]);
    &kept | &facts::keywords(flags.set, &[])
}
