//! What a backup knows of one account: at one moment, or at any time.

use super::account_spam::SpamRows;
use super::point::RestorePoint;
use super::replay::{Cutoff, Replay};
use crate::backup::error::{BackupError, Result};
use crate::backup::format::{Generation, GroupObjects, History, Kind, Repository};
use model::directory::links::{self, Link, LinkKind};
use model::directory::row::AccountRow;
use model::directory::{access, view};
use model::mailbox::email::{self, EmailId};
use model::mailbox::row::{self, SpecialUse};
use model::mailbox::view::changes_since;
use model::{
    AccountId, BodyHash, Change, Flags, FolderId, GroupId, ModSeq, Outcome, Read, Touch, Txn, UnixMillis, codec, key,
};
use protocols_base::retention::{self, Days};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::ControlFlow::{self, Break, Continue};
use storage::rows::Scratch;
use storage::snapshot::scan;

/// Follows the rows of a group through one chain.
trait Follower {
    /// `outcome` is `None` for the first state.
    fn see(&mut self, rows: &dyn Read, at: UnixMillis, outcome: Option<&Outcome>) -> Result<ControlFlow<()>>;

    /// Whether older chains need no search.
    fn is_done(&self) -> bool {
        false
    }
}

/// The states of a backup that are searched.
pub struct Source {
    pub point: RestorePoint,
    /// Newest first; `None` for the restore point alone.
    generations: Option<Vec<Generation>>,
}

impl Source {
    pub fn new(repository: &Repository, point: RestorePoint, is_one_moment: bool) -> Result<Source> {
        let generations =
            if is_one_moment { None } else { Some(repository.generations()?.into_iter().rev().collect()) };
        Ok(Source { point, generations })
    }

    pub fn is_one_moment(&self) -> bool {
        self.generations.is_none()
    }

    /// Passes a follower through each chain of a group, newest first, and then to `finish` with the last state it saw.
    fn follow<F: Follower>(
        &mut self,
        group: GroupId,
        start: impl Fn() -> F,
        mut finish: impl FnMut(F, &GroupObjects, Replay) -> Result<()>,
    ) -> Result<()> {
        let Some(generations) = &self.generations else {
            let (mut follower, replay) = (start(), self.point.replay(group)?);
            let _ = follower.see(&replay.rows, replay.at, None)?;
            return finish(follower, &self.point.generation.group(group), replay);
        };
        for generation in generations {
            let (objects, findings) = (generation.group(group), &mut self.point.findings);
            let checkpoint = findings.survive(generation.checkpoint())?.flatten();
            let saved = checkpoint.and_then(|checkpoint| checkpoint.groups.get(group.0 as usize).copied());
            let history = History::read(&objects)?;
            if let Some(saved) = saved.filter(|_| history.snapshots.is_empty()) {
                findings.survive::<()>(Err(objects.missing(Kind::Snapshot, saved.snapshot)))?;
            }
            for chain in history.chains().iter().rev() {
                findings.survive(history.check_end(&objects, chain, saved.unwrap_or_default().log))?;
                let Some(mut replay) = findings.survive(Replay::load(&objects, chain.snapshot))? else { continue };
                let mut follower = start();
                if follower.see(&replay.rows, replay.at, None)?.is_continue() {
                    let mut see = |rows: &dyn Read, at, outcome: &Outcome| follower.see(rows, at, Some(outcome));
                    findings.survive(replay.apply(&objects, chain, Cutoff::NONE, &mut see))?;
                }
                let is_done = follower.is_done();
                finish(follower, &objects, replay)?;
                if is_done {
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    /// The last thing that `read` finds in the states of a group. It gets what [`Follower::see`] gets.
    pub fn last<T>(
        &mut self,
        group: GroupId,
        read: impl Fn(&dyn Read, Option<&Outcome>) -> Result<Option<T>>,
    ) -> Result<Option<T>> {
        let mut last = None;
        let start = || Last { read: &read, found: None };
        self.follow(group, start, |follower, _, _| {
            last = follower.found;
            Ok(())
        })?;
        Ok(last)
    }

    /// The accounts that had an address, the latest first. Its `current` owner counts under earlier names too.
    pub fn owners(&mut self, address: &str, current: Option<&(AccountId, AccountRow)>) -> Result<Vec<Owner>> {
        let mut owners: Vec<Owner> = Vec::new();
        let start = || Owners { address, current, found: Vec::new() };
        self.follow(GroupId::DIRECTORY, start, |follower, _, _| {
            owners.extend(follower.found.into_iter().rev());
            owners.dedup_by_key(|owner| owner.id);
            Ok(())
        })?;
        Ok(owners)
    }

    /// Passes the account's mail in each chain to `visit`, newest first.
    pub fn mail(
        &mut self,
        repository: &Repository,
        owner: &Owner,
        visit: impl FnMut(Mail, &GroupObjects, Replay) -> Result<()>,
    ) -> Result<()> {
        let start = || Mail {
            account: owner.id,
            folders: BTreeMap::new(),
            modseqs: BTreeMap::new(),
            messages: repository.scratch(),
        };
        self.follow(owner.row.shard, start, visit)
    }
}

struct Last<F, T> {
    read: F,
    found: Option<T>,
}

impl<F: Fn(&dyn Read, Option<&Outcome>) -> Result<Option<T>>, T> Follower for Last<F, T> {
    fn see(&mut self, rows: &dyn Read, _: UnixMillis, outcome: Option<&Outcome>) -> Result<ControlFlow<()>> {
        self.found = (self.read)(rows, outcome)?.or(self.found.take());
        Ok(Continue(()))
    }

    fn is_done(&self) -> bool {
        self.found.is_some()
    }
}

/// An account as the directory last had it.
pub struct Owner {
    pub id: AccountId,
    pub row: AccountRow,
    pub has_second_factor: bool,
    pub spam: SpamRows,
    pub links: Vec<(LinkKind, Link)>,
    /// Whether the current owner of the address existed at the same time, as another account.
    pub is_beside_current: bool,
    /// The last moment at which it is known to have existed.
    pub until: UnixMillis,
    exists: bool,
}

struct Owners<'a> {
    address: &'a str,
    current: Option<&'a (AccountId, AccountRow)>,
    found: Vec<Owner>,
}

impl Follower for Owners<'_> {
    fn see(&mut self, rows: &dyn Read, at: UnixMillis, _: Option<&Outcome>) -> Result<ControlFlow<()>> {
        let mut current = None;
        if let Some((id, now)) = self.current {
            current = view::account(rows, *id)?.filter(|then| then.created_at == now.created_at).map(|row| (*id, row));
        }
        let current_id = current.as_ref().map(|(id, _)| *id);
        if let Some((id, row)) = view::account_by_address(rows, self.address)?.or(current) {
            let is_beside_current = current_id.is_some_and(|current| current != id);
            let mut links = Vec::new();
            for kind in [LinkKind::Password, LinkKind::OpenId] {
                links.extend(links::of(rows, id, kind)?.map(|link| (kind, link)));
            }
            let has_second_factor = access::second_factor(rows, id)?.is_some();
            let mut spam = self.found.pop_if(|last| last.id == id).map(|last| last.spam).unwrap_or_default();
            spam.update(rows, id)?;
            let owner = Owner { id, row, has_second_factor, spam, links, is_beside_current, until: at, exists: true };
            self.found.push(owner);
        } else if let Some(last) = self.found.last_mut().filter(|last| last.exists) {
            (last.until, last.exists) = (at.saturating_sub(1), false);
        }
        Ok(Continue(()))
    }
}

/// Every folder and message that an account had during a chain, each as it last was.
pub struct Mail {
    account: AccountId,
    pub folders: BTreeMap<FolderId, Folder>,
    /// Up to which each folder's changes are recorded.
    modseqs: BTreeMap<FolderId, ModSeq>,
    /// A [`Message`] under the key of its row.
    pub messages: Scratch,
}

#[derive(Clone)]
pub struct Folder {
    pub name: String,
    pub special_use: Option<SpecialUse>,
    pub sort_order: Option<u32>,
    /// Its owner's choice. Changing it touches no folder, so [`Mail`] knows it only of those that were deleted.
    pub retention: Option<Days>,
    pub is_deleted: bool,
}

#[derive(Serialize, Deserialize)]
pub struct Message {
    pub folder: FolderId,
    pub hash: BodyHash,
    pub internal_date: i64,
    pub flags: Flags,
    pub keywords: Vec<String>,
    pub is_expunged: bool,
}

impl Follower for Mail {
    fn see(&mut self, rows: &dyn Read, _: UnixMillis, outcome: Option<&Outcome>) -> Result<ControlFlow<()>> {
        // What follows a removal only erases.
        if row::account(rows, self.account)?.is_some_and(|row| row.removed) {
            return Ok(Break(()));
        }
        match outcome {
            Some(outcome) => {
                outcome.touched.iter().try_for_each(|touch| self.record(rows, touch))?;
                outcome.changes.iter().try_for_each(|change| self.record_keywords(rows, change))?;
            }
            None => b"FM".iter().copied().try_for_each(|table| {
                scan::<BackupError>(rows, &key::of_account(table, self.account), |key, _| {
                    model::backup::touch_of(key).map_or(Ok(()), |touch| self.record(rows, &touch))
                })
            })?,
        }
        Ok(Continue(()))
    }
}

impl Mail {
    pub fn is_deleted(&self, message: &Message) -> bool {
        message.is_expunged || self.folders.get(&message.folder).is_some_and(|folder| folder.is_deleted)
    }

    /// Keywords are in no file's name, so a change of them alone touches nothing.
    fn record_keywords(&mut self, rows: &dyn Read, change: &Change) -> Result<()> {
        let &Change::Folder { account, folder, modseq } = change else { return Ok(()) };
        if account != self.account {
            return Ok(());
        }
        let since = self.modseqs.insert(folder, modseq).unwrap_or_default();
        let changed = changes_since(rows, account, folder, since)?.into_iter().flat_map(|changes| changes.changed);
        changed.map(|state| Touch::Flags(account, folder, state.uid)).try_for_each(|touch| self.record(rows, &touch))
    }

    fn record(&mut self, rows: &dyn Read, touch: &Touch) -> Result<()> {
        let (account, folder, uid) = match *touch {
            Touch::Folder(account, folder) if account == self.account => (account, folder, None),
            Touch::Message(account, folder, uid) | Touch::Flags(account, folder, uid) if account == self.account => {
                (account, folder, Some(uid))
            }
            _ => return Ok(()),
        };
        let is_garbage = rows.get(&key::garbage(account, folder))?.is_some();
        let Some(folder_row) = row::folder(rows, account, folder)?.filter(|_| !is_garbage) else {
            if let Some(known) = self.folders.get_mut(&folder).filter(|known| !known.is_deleted) {
                (known.is_deleted, known.retention) = (true, retention::choice(rows, account, folder)?);
            }
            return Ok(());
        };
        let row::FolderRow { name, special_use, keywords, settings, highest_modseq, .. } = folder_row;
        self.modseqs.entry(folder).or_insert(highest_modseq);
        let sort_order = settings.sort_order;
        self.folders.insert(folder, Folder { name, special_use, sort_order, retention: None, is_deleted: false });
        let Some(uid) = uid else { return Ok(()) };
        let key = key::message(account, folder, uid);
        let present = row::message(rows, account, folder, uid)?.zip(row::state(rows, account, folder, uid)?);
        if let Some((row::MessageRow { hash, internal_date, .. }, row::MessageState { flags, .. })) = present {
            let set = keywords.into_iter().enumerate().filter(|(bit, _)| flags.has_keyword(*bit));
            let keywords = set.map(|(_, keyword)| keyword).collect();
            self.messages.put(
                &key,
                &codec::encode(&Message { folder, hash, internal_date, flags, keywords, is_expunged: false }),
            );
        } else if let Some(value) = self.messages.get(&key)? {
            let gone: Message = codec::decode(&value)?;
            // It was moved, or is one of the many versions of a draft.
            if gone.flags.contains(Flags::DRAFT) || email::read(rows, account, EmailId::of(&gone.hash))?.is_some() {
                self.messages.delete(&key);
            } else {
                self.messages.put(&key, &codec::encode(&Message { is_expunged: true, ..gone }));
            }
        }
        Ok(())
    }
}
