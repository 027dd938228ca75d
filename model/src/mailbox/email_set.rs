//! Changes of Emails as JMAP makes them (RFC 8621 section 4.6): mailboxes and keywords of an Email change together, in all places
//! it has. One entry takes all changes of a request, so `ifInState` holds for all of them (I5).

pub use crate::reply::EmailResult;

use super::email::{EmailId, Location};
use super::folder::client_flags;
use super::lookup;
use super::owner::Owner;
use super::retained::Retainer;
use super::row::{self, MessageRow, MessageState};
use super::thread::ThreadKeys;
use super::writer::FolderWriter;
use super::{NewMessage, Place};
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId, ModSeq};
use crate::limits::EMAILS_PER_ENTRY_MAX;
use crate::outcome::Outcome;
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Changes of Emails.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct EmailChanges {
    /// `ifInState`: nothing is changed when the state of Emails is another.
    pub if_in_state: Option<ModSeq>,
    /// Applied in order; each succeeds or fails on its own.
    pub changes: Vec<EmailChange>,
}

/// A change of one Email.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum EmailChange {
    /// A new Email, in at least one mailbox.
    Create {
        /// Its bytes, keywords and date.
        message: NewMessage,
        /// Where it is.
        mailboxes: Vec<FolderId>,
    },
    /// Other mailboxes or keywords.
    Update {
        /// Which Email.
        id: EmailId,
        /// Its mailboxes.
        mailboxes: Patch<FolderId>,
        /// Its keywords: system flags.
        flags: FlagPatch,
        /// The others, by name.
        keywords: Patch<String>,
    },
    /// It leaves all mailboxes.
    Destroy(EmailId),
}

/// How a set changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Patch<T> {
    /// It becomes this one.
    Replace(Vec<T>),
    /// Some come, others go.
    Change {
        /// Those that come.
        add: Vec<T>,
        /// Those that go.
        remove: Vec<T>,
    },
}

impl<T> Default for Patch<T> {
    fn default() -> Self {
        Patch::Change { add: Vec::new(), remove: Vec::new() }
    }
}

/// How system flags change: those of `set` come, all others of `clear` go.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FlagPatch {
    /// Those that come.
    pub set: Flags,
    /// Those that go.
    pub clear: Flags,
}

/// An account whose Emails are being changed: every folder that is touched, opened before anything changes.
struct Changing<'a> {
    txn: &'a mut dyn Txn,
    place: Place,
    owner: Owner,
    folders: BTreeMap<FolderId, FolderWriter>,
    /// Messages written by this entry so far: makes their files' names.
    ordinal: u32,
    retainer: Retainer,
}

/// Carries out changes of Emails; `keys` are those of the new ones.
pub fn set(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    batch: &EmailChanges,
    keys: &[ThreadKeys],
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if batch.changes.len() > EMAILS_PER_ENTRY_MAX {
        return Ok(Reply::Refused(Refusal::Limit));
    }
    let Some(mut owner) = Owner::open(txn, account)? else { return Ok(Reply::Refused(Refusal::NoAccount)) };
    let Some(index) = lookup::index(txn, account)? else { return Ok(Reply::Refused(Refusal::Outdated)) };
    if batch.if_in_state.is_some_and(|state| state != index.emails) {
        return Ok(Reply::Refused(Refusal::Stale));
    }
    let mut folders = BTreeMap::new();
    for folder in folders_of(txn, account, batch)? {
        if let Some(writer) = super::copy::open_live(txn, &mut owner, folder)? {
            folders.insert(folder, writer);
        }
    }
    let mut changing = Changing { txn, place, owner, folders, ordinal: 0, retainer: Retainer::new(place, account) };
    let (mut results, mut keys) = (Vec::with_capacity(batch.changes.len()), keys.iter());
    for change in &batch.changes {
        results.push(match change {
            EmailChange::Create { message, mailboxes } => changing.create(message, mailboxes, keys.next(), outcome)?,
            EmailChange::Update { id, mailboxes, flags, keywords } => {
                changing.update(*id, mailboxes, *flags, keywords, outcome)?
            }
            EmailChange::Destroy(id) => changing.destroy(*id, outcome)?,
        });
    }
    let Changing { txn, mut owner, folders, .. } = changing;
    for writer in folders.into_values() {
        writer.finish(txn, &mut owner, outcome)?;
    }
    owner.finish(txn)?;
    let state = lookup::index(txn, account)?.map_or(0, |index| index.emails);
    Ok(Reply::Emails { state, results })
}

/// Folders that changes may touch.
fn folders_of(from: &dyn Read, account: AccountId, batch: &EmailChanges) -> Result<BTreeSet<FolderId>, ReadError> {
    let mut folders = BTreeSet::new();
    for change in &batch.changes {
        let id = match change {
            EmailChange::Create { mailboxes, .. } => {
                folders.extend(mailboxes.iter().copied());
                continue;
            }
            EmailChange::Update { id, mailboxes, .. } => {
                let (Patch::Replace(new) | Patch::Change { add: new, .. }) = mailboxes;
                folders.extend(new.iter().copied());
                id
            }
            EmailChange::Destroy(id) => id,
        };
        let email = lookup::email(from, account, *id)?;
        folders.extend(email.iter().flat_map(|email| &email.locations).map(|at| at.folder));
    }
    Ok(folders)
}

impl Changing<'_> {
    fn create(
        &mut self,
        message: &NewMessage,
        mailboxes: &[FolderId],
        keys: Option<&ThreadKeys>,
        outcome: &mut Outcome,
    ) -> Result<EmailResult, ReadError> {
        if mailboxes.is_empty() {
            return Ok(EmailResult::Nowhere);
        }
        let id = EmailId::of(&message.body.hash);
        if lookup::email(self.txn, self.owner.account, id)?.is_some() {
            return Ok(EmailResult::Exists);
        }
        let targets: BTreeSet<FolderId> = mailboxes.iter().copied().collect();
        if let Some(refused) = self.check_room(&targets) {
            return Ok(refused);
        }
        let bits = match self.keyword_bits(&targets, &message.keywords)? {
            Ok(bits) => bits,
            Err(refused) => return Ok(refused),
        };
        let new = MessageRow {
            hash: message.body.hash,
            size: message.body.size,
            internal_date: message.internal_date.unwrap_or(row::seconds(self.place.now)),
            internal_zone: message.internal_zone,
            saved_at: 0,
            file_index: 0,
            file_ordinal: 0,
        };
        for (folder, bits) in bits {
            self.add(folder, &new, client_flags(message.flags) | bits, keys, outcome)?;
        }
        Ok(EmailResult::Done)
    }

    fn update(
        &mut self,
        id: EmailId,
        mailboxes: &Patch<FolderId>,
        flags: FlagPatch,
        keywords: &Patch<String>,
        outcome: &mut Outcome,
    ) -> Result<EmailResult, ReadError> {
        let places = self.places(id)?;
        let Some((first, _)) = places.first().cloned() else { return Ok(EmailResult::NotFound) };
        let now: BTreeSet<FolderId> = places.iter().map(|(at, _)| at.folder).collect();
        let targets: BTreeSet<FolderId> = match mailboxes {
            Patch::Replace(new) => new.iter().copied().collect(),
            Patch::Change { add, remove } => {
                now.iter().filter(|folder| !remove.contains(folder)).chain(add).copied().collect()
            }
        };
        if targets.is_empty() {
            return Ok(EmailResult::Nowhere);
        }
        let new: BTreeSet<FolderId> = targets.difference(&now).copied().collect();
        if let Some(refused) = self.check_room(&new) {
            return Ok(refused);
        }
        let names = self.keywords(&places, keywords);
        let bits = match self.keyword_bits(&targets, &names)? {
            Ok(bits) => bits,
            Err(refused) => return Ok(refused),
        };
        // `$seen` holds for an Email when all its places have it.
        let system = places.iter().fold(Flags::NONE, |all, (_, was)| all | was.flags & Flags::SYSTEM);
        let is_seen = places.iter().all(|(_, was)| was.flags.contains(Flags::SEEN));
        let system = if is_seen { system } else { system & !Flags::SEEN };
        let system = system & !client_flags(flags.clear) | client_flags(flags.set);
        let Some(message) = row::message(self.txn, self.owner.account, first.folder, first.uid)? else {
            return Ok(EmailResult::NotFound);
        };
        // New places come first: without one the Email would end and begin anew.
        for folder in &new {
            let bits = bits.get(folder).copied().unwrap_or_default();
            self.add(*folder, &message, system | bits, None, outcome)?;
        }
        for (at, was) in places {
            let Some(writer) = self.folders.get_mut(&at.folder) else { continue };
            if !targets.contains(&at.folder) {
                writer.remove(self.txn, &mut self.owner, was, outcome)?;
                continue;
            }
            let flags = system | bits.get(&at.folder).copied().unwrap_or_default();
            if flags != was.flags {
                writer.set_flags(self.txn, &self.owner, was, flags, outcome)?;
            }
        }
        Ok(EmailResult::Done)
    }

    fn destroy(&mut self, id: EmailId, outcome: &mut Outcome) -> Result<EmailResult, ReadError> {
        let places = self.places(id)?;
        let is_there = !places.is_empty();
        for (at, was) in places {
            if let Some(writer) = self.folders.get_mut(&at.folder)
                && let Some(message) = writer.remove(self.txn, &mut self.owner, was, outcome)?
            {
                self.retainer.expunged(self.txn, (at.folder, writer.row()), (message, was), outcome)?;
            }
        }
        Ok(if is_there { EmailResult::Done } else { EmailResult::NotFound })
    }

    /// The places of an Email that are not marked as deleted: others do not exist for JMAP (RFC 8621 section 4.1.1).
    fn places(&self, id: EmailId) -> Result<Vec<(Location, MessageState)>, ReadError> {
        let account = self.owner.account;
        let mut places = Vec::new();
        for at in lookup::email(self.txn, account, id)?.into_iter().flat_map(|email| email.locations) {
            let state = row::state(self.txn, account, at.folder, at.uid)?;
            places.extend(state.filter(|state| !state.flags.contains(Flags::DELETED)).map(|state| (at, state)));
        }
        Ok(places)
    }

    fn check_room(&self, folders: &BTreeSet<FolderId>) -> Option<EmailResult> {
        let check = |folder: &FolderId| match self.folders.get(folder) {
            None => Some(EmailResult::NoMailbox),
            Some(writer) => (!writer.has_uids(1)).then_some(EmailResult::Full),
        };
        folders.iter().find_map(check)
    }

    /// The keywords that an Email has after a change.
    fn keywords(&self, places: &[(Location, MessageState)], patch: &Patch<String>) -> Vec<String> {
        let (add, remove) = match patch {
            Patch::Replace(new) => return new.clone(),
            Patch::Change { add, remove } => (add, remove),
        };
        let mut names: BTreeSet<String> = add.iter().cloned().collect();
        for (at, was) in places {
            let now = self.folders.get(&at.folder).map(|writer| writer.keyword_names(was.flags)).unwrap_or_default();
            let stays = |name: &String| !remove.iter().chain(add).any(|other| other.eq_ignore_ascii_case(name));
            names.extend(now.into_iter().filter(stays));
        }
        names.into_iter().collect()
    }

    /// The bits of keywords in each of these folders.
    fn keyword_bits(
        &mut self,
        folders: &BTreeSet<FolderId>,
        names: &[String],
    ) -> Result<Result<BTreeMap<FolderId, Flags>, EmailResult>, ReadError> {
        let mut all = BTreeMap::new();
        for folder in folders {
            let Some(writer) = self.folders.get_mut(folder) else { return Ok(Err(EmailResult::NoMailbox)) };
            writer.make_room(self.txn, self.place.rules, names)?;
            match writer.keyword_bits(self.place.rules, names) {
                Ok(bits) => drop(all.insert(*folder, bits)),
                Err(_) => return Ok(Err(EmailResult::Keywords)),
            }
        }
        Ok(Ok(all))
    }

    fn add(
        &mut self,
        folder: FolderId,
        message: &MessageRow,
        flags: Flags,
        keys: Option<&ThreadKeys>,
        outcome: &mut Outcome,
    ) -> Result<(), ReadError> {
        let Some(writer) = self.folders.get_mut(&folder) else { return Ok(()) };
        let row = MessageRow {
            saved_at: row::seconds(self.place.now),
            file_index: self.place.index,
            file_ordinal: self.ordinal,
            ..message.clone()
        };
        self.ordinal += 1;
        let keys = keys.map_or(&[][..], ThreadKeys::as_slice);
        writer.add(self.txn, &mut self.owner, &row, flags, keys, outcome)?;
        Ok(())
    }
}
