//! CREATE, DELETE, RENAME and SUBSCRIBE, and changes of a folder's role and sort order.

use super::index::FolderIndex;
use super::name::{self, INBOX};
use super::owner::Owner;
use super::row::{self, FolderRow, FolderSettings, SpecialUse};
use super::{Place, Rules, copy, view};
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId};
use crate::key;
use crate::limits::{FOLDERS_PER_ACCOUNT_MAX, SUBSCRIPTIONS_PER_ACCOUNT_MAX};
use crate::outcome::{Change, Outcome, Touch};
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use crate::uidset::UidSet;

/// What a folder starts as.
pub struct NewFolder<'a> {
    /// Canonical name.
    pub name: &'a str,
    /// What it is for.
    pub special_use: Option<SpecialUse>,
}

/// Writes a new, empty folder; the caller has checked that the name is free.
pub fn insert(
    txn: &mut dyn Txn,
    place: Place,
    owner: &mut Owner,
    new: NewFolder<'_>,
    outcome: &mut Outcome,
) -> Result<(FolderId, u32), ReadError> {
    let (account, modseq) = (owner.account, owner.modseq());
    let above = owner.row_mut();
    let folder = FolderId(above.next_folder);
    above.next_folder += 1;
    above.folders += 1;
    // Seconds at creation, but always above every earlier one of the account (I6).
    let seconds = u32::try_from(place.now / 1000).unwrap_or(u32::MAX);
    above.last_uidvalidity = seconds.max(above.last_uidvalidity.saturating_add(1));
    let uidvalidity = above.last_uidvalidity;
    let mut index = modseq.map(|created| FolderIndex { created, ..FolderIndex::default() });
    if let Some(index) = &mut index {
        owner.log_folder(txn, folder, index, false)?;
    }
    let row = FolderRow {
        name: new.name.to_owned(),
        uidvalidity,
        uidnext: 1,
        highest_modseq: modseq.unwrap_or(1),
        messages: 0,
        unseen: 0,
        deleted: 0,
        bytes: 0,
        vanished: 0,
        vanished_floor: 0,
        keywords: Vec::new(),
        special_use: new.special_use,
        index,
        settings: FolderSettings::default(),
    };
    row::put_folder(txn, account, folder, &row);
    row::put_name(txn, account, new.name, folder);
    outcome.touched.push(Touch::Folder(account, folder));
    Ok((folder, uidvalidity))
}

/// CREATE: the folder and its missing parents (RFC 9051 section 6.3.4). A name that only held children becomes a folder.
pub fn create(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    name: &str,
    special_use: Option<SpecialUse>,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let name = match name::canonical_by(place.rules, name) {
        Ok(name) => name,
        Err(refusal) => return Ok(Reply::Refused(refusal)),
    };
    let Some(mut owner) = Owner::open(txn, account)? else { return Ok(Reply::Refused(Refusal::NoAccount)) };
    match row::named(txn, account, &name)? {
        // The name counts as a folder already.
        Some(row::NO_FOLDER) => owner.row_mut().folders = owner.row().folders.saturating_sub(1),
        Some(_) => return Ok(Reply::Refused(Refusal::Exists)),
        None => {}
    }
    if special_use.is_some() && view::special(txn, account, special_use)?.is_some() {
        return Ok(Reply::Refused(Refusal::Cannot));
    }
    let missing = missing_parents(txn, account, &name)?;
    if owner.row().folders + missing.len() as u64 >= FOLDERS_PER_ACCOUNT_MAX {
        return Ok(Reply::Refused(Refusal::Limit));
    }
    for parent in &missing {
        insert(txn, place, &mut owner, NewFolder { name: parent, special_use: None }, outcome)?;
    }
    let (folder, uidvalidity) = insert(txn, place, &mut owner, NewFolder { name: &name, special_use }, outcome)?;
    owner.finish(txn)?;
    outcome.changes.push(Change::FolderList(account));
    Ok(Reply::Folder { folder, uidvalidity })
}

fn missing_parents(txn: &dyn Txn, account: AccountId, name: &str) -> Result<Vec<String>, ReadError> {
    let mut missing = Vec::new();
    for parent in name::parents(name) {
        if row::named(txn, account, parent)?.is_none() {
            missing.push(parent.to_owned());
        }
    }
    Ok(missing)
}

/// DELETE: the name is free at once; the messages are reaped behind it. With children the name stays without a folder,
/// until a DELETE after the last of them (RFC 9051 section 6.3.5).
pub fn delete(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    name: &str,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let Ok(name) = name::canonical_by(place.rules, name) else { return Ok(Reply::Refused(Refusal::NoFolder)) };
    let Some(mut owner) = Owner::open(txn, account)? else { return Ok(Reply::Refused(Refusal::NoAccount)) };
    let Some(folder) = row::named(txn, account, &name)? else { return Ok(Reply::Refused(Refusal::NoFolder)) };
    let has_children = view::folders_within(txn, account, &name)?.len() > 1;
    let keeps_name = has_children && folder != row::NO_FOLDER && place.rules >= Rules::Format4;
    if name == INBOX || has_children && !keeps_name {
        return Ok(Reply::Refused(Refusal::Cannot));
    }
    if keeps_name {
        row::put_name(txn, account, &name, row::NO_FOLDER);
    } else {
        txn.delete(&key::folder_name(account, &name));
        owner.row_mut().folders = owner.row().folders.saturating_sub(1);
    }
    if folder != row::NO_FOLDER {
        txn.put(&key::garbage(account, folder), &[]);
        log(txn, &mut owner, folder, true)?;
        outcome.touched.push(Touch::Folder(account, folder));
    }
    owner.finish(txn)?;
    outcome.changes.push(Change::FolderList(account));
    Ok(Reply::Done)
}

/// RENAME: the folder and everything below it keep their ids, UIDs and UIDVALIDITY.
pub fn rename(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    from: &str,
    to: &str,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let to = match name::canonical_by(place.rules, to) {
        Ok(to) => to,
        Err(refusal) => return Ok(Reply::Refused(refusal)),
    };
    let Ok(from) = name::canonical_by(place.rules, from) else { return Ok(Reply::Refused(Refusal::NoFolder)) };
    let Some(mut owner) = Owner::open(txn, account)? else { return Ok(Reply::Refused(Refusal::NoAccount)) };
    if row::named(txn, account, &from)?.is_none() {
        return Ok(Reply::Refused(Refusal::NoFolder));
    }
    if row::named(txn, account, &to)?.is_some() {
        return Ok(Reply::Refused(Refusal::Exists));
    }
    if from == INBOX {
        return rename_inbox(txn, place, account, &to, outcome);
    }
    let moved = view::folders_within(txn, account, &from)?;
    let renamed = |name: &str| format!("{to}{}", &name[from.len()..]);
    if name::is_within(&to, &from) {
        return Ok(Reply::Refused(Refusal::Cannot));
    }
    if let Some(refusal) = moved.iter().find_map(|(name, _)| name::canonical_by(place.rules, &renamed(name)).err()) {
        return Ok(Reply::Refused(if place.rules < Rules::Format4 { Refusal::Cannot } else { refusal }));
    }
    for (old, _) in &moved {
        txn.delete(&key::folder_name(account, old));
    }
    for parent in missing_parents(txn, account, &to)? {
        insert(txn, place, &mut owner, NewFolder { name: &parent, special_use: None }, outcome)?;
    }
    for (old, folder) in &moved {
        set_name(txn, &mut owner, *folder, &renamed(old))?;
        if *folder != row::NO_FOLDER {
            outcome.touched.push(Touch::Folder(account, *folder));
        }
    }
    owner.finish(txn)?;
    outcome.changes.push(Change::FolderList(account));
    Ok(Reply::Done)
}

fn set_name(txn: &mut dyn Txn, owner: &mut Owner, folder: FolderId, name: &str) -> Result<(), ReadError> {
    row::put_name(txn, owner.account, name, folder);
    if let Some(mut row) = row::folder(txn, owner.account, folder)? {
        name.clone_into(&mut row.name);
        if let Some(index) = &mut row.index {
            owner.log_folder(txn, folder, index, false)?;
        }
        row::put_folder(txn, owner.account, folder, &row);
    }
    Ok(())
}

/// Changes the role and the sort order, where given. Another folder that has the role loses it in the same step.
pub fn configure(
    txn: &mut dyn Txn,
    account: AccountId,
    name: &str,
    special_use: Option<Option<SpecialUse>>,
    sort_order: Option<u32>,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let Some(mut owner) = Owner::open(txn, account)? else { return Ok(Reply::Refused(Refusal::NoAccount)) };
    let Some(before) = view::folder_by_name(txn, account, name)? else { return Ok(Reply::Refused(Refusal::NoFolder)) };
    let mut row = before.row.clone();
    if let Some(special_use) = special_use.filter(|special_use| *special_use != row.special_use) {
        if row.name == INBOX {
            return Ok(Reply::Refused(Refusal::Cannot));
        }
        if special_use.is_some()
            && let Some(holder) = view::special(txn, account, special_use)?.filter(|holder| holder.id != before.id)
        {
            let settings = FolderSettings { role_from: holder.row.uidnext, ..holder.row.settings };
            row::put_folder(txn, account, holder.id, &FolderRow { special_use: None, settings, ..holder.row });
            log(txn, &mut owner, holder.id, false)?;
            outcome.touched.push(Touch::Folder(account, holder.id));
        }
        (row.special_use, row.settings.role_from) = (special_use, row.uidnext);
    }
    row.settings.sort_order = sort_order.or(row.settings.sort_order);
    if row != before.row {
        row::put_folder(txn, account, before.id, &row);
        log(txn, &mut owner, before.id, false)?;
        // No file changes, but a restore from backup follows folders by their touches.
        outcome.touched.push(Touch::Folder(account, before.id));
        owner.finish(txn)?;
        outcome.changes.push(Change::FolderList(account));
    }
    Ok(Reply::Done)
}

/// Logs a change of a folder that is indexed; one that is removed counts no longer for its account.
fn log(txn: &mut dyn Txn, owner: &mut Owner, folder: FolderId, is_destroyed: bool) -> Result<(), ReadError> {
    if owner.row().index.is_none() {
        return Ok(());
    }
    let Some(mut row) = row::folder(txn, owner.account, folder)? else { return Ok(()) };
    let Some(index) = &mut row.index else { return Ok(()) };
    owner.log_folder(txn, folder, index, is_destroyed)?;
    index.removed = is_destroyed;
    if let Some(account) = owner.index_mut().filter(|_| is_destroyed) {
        account.messages = account.messages.saturating_sub(row.messages);
        account.bytes = account.bytes.saturating_sub(row.bytes);
    }
    row::put_folder(txn, owner.account, folder, &row);
    Ok(())
}

/// RFC 9051 section 6.3.6: the messages of INBOX move to a new folder, INBOX stays and its children too. Only logs
/// before format 21 have this entry, whose cost is not bounded; sessions create the folder and move in parts.
fn rename_inbox(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    to: &str,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let made = create(txn, place, account, to, None, outcome)?;
    let (Reply::Folder { folder, .. }, Some(inbox)) = (&made, row::folder_id(txn, account, INBOX)?) else {
        return Ok(made);
    };
    let all = UidSet::from_ranges([(1, u32::MAX)]);
    copy::copy_existing(txn, place, account, (inbox, *folder), &all, true, outcome)?;
    Ok(Reply::Done)
}

/// SUBSCRIBE and UNSUBSCRIBE; the folder need not exist (RFC 9051 section 6.3.7).
pub fn subscribe(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    name: &str,
    on: bool,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let name = match name::canonical_by(place.rules, name) {
        Ok(name) => name,
        Err(refusal) => return Ok(Reply::Refused(refusal)),
    };
    let Some(mut owner) = Owner::open(txn, account)? else { return Ok(Reply::Refused(Refusal::NoAccount)) };
    let row = key::subscription(account, &name);
    let is_changed = txn.get(&row)?.is_some() != on;
    if !on {
        txn.delete(&row);
    } else if is_changed {
        if view::subscriptions(txn, account)?.len() >= SUBSCRIPTIONS_PER_ACCOUNT_MAX {
            return Ok(Reply::Refused(Refusal::Limit));
        }
        txn.put(&row, &[]);
    }
    if let Some(folder) = row::folder_id(txn, account, &name)?.filter(|_| is_changed) {
        log(txn, &mut owner, folder, false)?;
    }
    owner.finish(txn)?;
    outcome.changes.push(Change::FolderList(account));
    Ok(Reply::Done)
}

/// Bits of system flags a client may set.
pub fn client_flags(flags: Flags) -> Flags {
    flags & Flags::SYSTEM
}
