//! What changed in an account since a state, type by type (RFC 8620 section 5.2), in time proportional to the changes.
//!
//! Emails and threads need no log of their own: each folder knows the latest change of its messages (tables `C` and `X`), all
//! count by one MODSEQ, and the account's row names the folders that changed last.

use super::email::{self, EmailId, Location, Vanished};
use super::index::AccountIndex;
use super::journal::{self, Kind, Logged};
use super::lookup;
use super::reap::REMOVED_FOLDERS;
use super::resync;
use super::row::{self, FolderRow};
use super::thread::{self, ThreadId};
use crate::codec;
use crate::hex;
use crate::ids::{AccountId, FolderId, ModSeq, Uid};
use crate::key;
use crate::txn::{Read, ReadError, prefix_end, scan_prefix};
use std::collections::BTreeMap;
use std::fmt;
use std::ops::ControlFlow;

/// A client's state of a type: a state of the server, or a position between two of them while the client reads changes in pages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Since {
    /// The MODSEQ from which the client started: what was created later is new to it.
    pub state: ModSeq,
    /// The log position of the last change it read; empty when it read all up to `state`.
    read: Vec<u8>,
}

impl Since {
    /// The state of the server at a MODSEQ.
    pub fn state(state: ModSeq) -> Self {
        Since { state, read: Vec::new() }
    }

    /// Reads what `Display` writes.
    pub fn parse(text: &str) -> Option<Self> {
        let (state, read) = text.split_once('-').unwrap_or((text, ""));
        let since = Since { state: state.parse().ok()?, read: hex::decode_vec(read)? };
        (since.to_string() == text).then_some(since)
    }

    /// The MODSEQ at which reading continues.
    fn next(&self) -> ModSeq {
        key::number_at(&self.read, 0).unwrap_or_else(|| self.state.saturating_add(1))
    }

    /// Whether the client has read the change at this log position.
    fn has_read(&self, place: &[u8]) -> bool {
        place <= self.read.as_slice()
    }
}

impl fmt::Display for Since {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}{}", self.state, if self.read.is_empty() { "" } else { "-" })?;
        out.write_str(&hex::encode(&self.read))
    }
}

/// Changes of a type; an id is in one list only.
#[derive(Clone, Debug, PartialEq)]
pub struct Changes<I> {
    /// Created after the state from which the client started.
    pub created: Vec<I>,
    /// Created before it, and changed.
    pub updated: Vec<I>,
    /// Destroyed. The client may never have seen them.
    pub destroyed: Vec<I>,
    /// The client's state after these changes.
    pub now: Since,
    /// Whether there are more changes.
    pub has_more: bool,
}

enum News {
    Created,
    Updated,
    Destroyed,
}

impl News {
    fn of(created: ModSeq, since: &Since) -> Self {
        if created > since.state { News::Created } else { News::Updated }
    }
}

fn changes<I: Ord>(news: BTreeMap<I, News>, now: Since, has_more: bool) -> Changes<I> {
    let mut changes = Changes { created: Vec::new(), updated: Vec::new(), destroyed: Vec::new(), now, has_more };
    for (id, news) in news {
        match news {
            News::Created => changes.created.push(id),
            News::Updated => changes.updated.push(id),
            News::Destroyed => changes.destroyed.push(id),
        }
    }
    changes
}

/// The client's state after a page of changes that ends at log position `last`.
fn after(since: &Since, last: Option<Vec<u8>>, has_more: bool, state: ModSeq) -> Since {
    match last.filter(|_| has_more) {
        Some(read) => Since { state: since.state, read },
        None => Since::state(state),
    }
}

/// The latest change of a message that is in a folder or left it.
struct MessageChange {
    place: Vec<u8>,
    at: Location,
    vanished: Option<Vec<u8>>,
}

/// Changed Emails, reading `count` changes of messages at most (at least one); `None` when they cannot be calculated.
pub fn emails(
    from: &dyn Read,
    account: AccountId,
    since: &Since,
    count: usize,
) -> Result<Option<Changes<EmailId>>, ReadError> {
    let Some(index) = known_since(from, account, since)? else { return Ok(None) };
    let (log, has_more) = messages(from, account, &index, since, count)?;
    let mut news = BTreeMap::new();
    for change in &log {
        let Some(id) = email_of(from, account, change)? else { continue };
        let is = email::read(from, account, id)?.map_or(News::Destroyed, |email| News::of(email.created, since));
        news.insert(id, is);
    }
    let now = after(since, log.into_iter().last().map(|change| change.place), has_more, index.emails);
    Ok(Some(changes(news, now, has_more)))
}

/// Threads whose list of Emails changed; otherwise as [`emails`].
pub fn threads(
    from: &dyn Read,
    account: AccountId,
    since: &Since,
    count: usize,
) -> Result<Option<Changes<ThreadId>>, ReadError> {
    let Some(index) = known_since(from, account, since)? else { return Ok(None) };
    let (log, has_more) = messages(from, account, &index, since, count)?;
    let mut news = BTreeMap::new();
    for change in &log {
        let left = change.vanished.as_deref().filter(|value| !value.is_empty()).map(codec::decode::<Vanished>);
        let thread = match left.transpose()? {
            Some(vanished) => vanished.destroyed,
            None => None,
        };
        let joined = match email_of(from, account, change)? {
            Some(id) => {
                email::read(from, account, id)?.filter(|email| email.created > since.state).map(|e| e.thread(id))
            }
            None => None,
        };
        for thread in thread.into_iter().chain(joined) {
            let is_there = thread::any_member(from, account, thread)?.is_some();
            news.insert(thread, if is_there { News::of(thread.since, since) } else { News::Destroyed });
        }
    }
    let now = after(since, log.into_iter().last().map(|change| change.place), has_more, index.threads);
    Ok(Some(changes(news, now, has_more)))
}

/// The account's index when changes after `since` are known.
fn known_since(from: &dyn Read, account: AccountId, since: &Since) -> Result<Option<AccountIndex>, ReadError> {
    let index = lookup::index(from, account)?;
    Ok(index.filter(|index| since.next() > index.floor && since.state <= index.modseq))
}

fn email_of(from: &dyn Read, account: AccountId, change: &MessageChange) -> Result<Option<EmailId>, ReadError> {
    match &change.vanished {
        // It was expunged before its account was indexed.
        Some(value) if value.is_empty() => Ok(None),
        Some(value) => Ok(Some(codec::decode::<Vanished>(value)?.email)),
        None => {
            let message = row::message(from, account, change.at.folder, change.at.uid)?;
            Ok(message.map(|message| EmailId::of(&message.hash)))
        }
    }
}

/// Latest changes of messages in the order MODSEQ, folder, UID, and whether there are more than `count`.
fn messages(
    from: &dyn Read,
    account: AccountId,
    index: &AccountIndex,
    since: &Since,
    count: usize,
) -> Result<(Vec<MessageChange>, bool), ReadError> {
    let count = count.max(1);
    let mut folders = match index.changed_since(since.next().saturating_sub(1)) {
        Some(folders) => folders,
        None => folders(from, account)?.into_iter().map(|(folder, _)| folder).collect(),
    };
    if index.vanished > 0 {
        folders.push(REMOVED_FOLDERS);
    }
    let mut log = Vec::new();
    for folder in folders {
        for table in *b"CX" {
            changes_in(from, (table, account, folder), since, count, &mut log)?;
        }
    }
    log.sort_unstable_by(|one, two| one.place.cmp(&two.place));
    let has_more = log.len() > count;
    log.truncate(count);
    Ok((log, has_more))
}

/// Adds the next changes of one folder, one more than `count` at most.
fn changes_in(
    from: &dyn Read,
    (table, account, folder): (u8, AccountId, FolderId),
    since: &Since,
    count: usize,
    log: &mut Vec<MessageChange>,
) -> Result<(), ReadError> {
    let prefix = key::in_folder(table, account, folder);
    // Of a MODSEQ that was read in part, folders up to that of the last change are done.
    let read = (key::number_at(&since.read, 8).map(FolderId), key::trailing_uid(&since.read));
    let (modseq, uid): (ModSeq, Uid) = match read {
        (Some(last), Some(uid)) if folder == last => (since.next(), uid),
        (Some(last), Some(_)) if folder < last => (since.next().saturating_add(1), 0),
        _ => (since.next(), 0),
    };
    let start = [prefix.as_slice(), &modseq.to_be_bytes(), &uid.to_be_bytes()].concat();
    let most = log.len() + count + 1;
    from.scan(&start..&prefix_end(&prefix), &mut |key, value| {
        let place = [key.get(17..25), key.get(9..17), key.get(25..)].map(Option::unwrap_or_default).concat();
        if let Some(uid) = key::trailing_uid(key).filter(|_| !since.has_read(&place)) {
            let vanished = (table == b'X').then(|| value.to_vec());
            log.push(MessageChange { place, at: Location { folder, uid }, vanished });
        }
        if log.len() < most { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })
}

/// All folders with their rows.
fn folders(from: &dyn Read, account: AccountId) -> Result<Vec<(FolderId, FolderRow)>, ReadError> {
    let (mut folders, mut failed) = (Vec::new(), None);
    scan_prefix(from, &key::folders(account), &mut |key, value| {
        match row::decode_folder(value) {
            Ok(row) => folders.extend(key::number_at(key, 9).map(|folder| (FolderId(folder), row))),
            Err(error) => failed = Some(error),
        }
        if failed.is_none() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    failed.map_or(Ok(folders), Err)
}

/// Changed folders, `count` at most (at least one), and whether only counters changed (RFC 8621 section 2.2); `None` when they
/// cannot be calculated.
pub fn mailboxes(
    from: &dyn Read,
    account: AccountId,
    since: &Since,
    count: usize,
) -> Result<Option<(Changes<FolderId>, bool)>, ReadError> {
    let floor = journal::kind(from, account, Kind::MAILBOX)?.floor.max(resync::floor(from)?);
    let index = lookup::index(from, account)?;
    let Some(index) = index.filter(|index| since.next() > floor && since.state <= index.modseq) else {
        return Ok(None);
    };
    let mut changed = BTreeMap::new();
    for (place, id, logged) in history(from, account, Kind::MAILBOX, since, usize::MAX)? {
        let folder = FolderId(key::number_at(&id, 0).unwrap_or_default());
        changed.insert(place, (folder, logged, true));
    }
    let counted = match index.changed_since(since.next().saturating_sub(1)) {
        Some(folders) => {
            let mut rows = Vec::with_capacity(folders.len());
            for folder in folders {
                rows.extend(row::folder(from, account, folder)?.map(|row| (folder, row)));
            }
            rows
        }
        None => folders(from, account)?,
    };
    for (folder, row) in counted {
        let Some(index) = row.index.filter(|index| !index.removed && index.counted > index.logged) else { continue };
        let place = |modseq: ModSeq| [modseq.to_be_bytes(), folder.0.to_be_bytes()].concat();
        if index.counted >= since.next() && !since.has_read(&place(index.counted)) {
            let is_logged = changed.remove(&place(index.logged)).is_some();
            let logged = Logged { created: index.created, is_destroyed: false };
            changed.insert(place(index.counted), (folder, logged, is_logged));
        }
    }
    let has_more = changed.len() > count.max(1);
    let page: Vec<_> = changed.into_iter().take(count.max(1)).collect();
    let only_counts = page.iter().all(|(_, (_, _, is_logged))| !is_logged);
    let last = page.last().map(|(place, _)| place.clone());
    let news = page.into_iter().map(|(_, (folder, logged, _))| (folder, news_of(logged, since))).collect();
    Ok(Some((changes(news, after(since, last, has_more, index.mailboxes), has_more), only_counts)))
}

fn news_of(logged: Logged, since: &Since) -> News {
    if logged.is_destroyed { News::Destroyed } else { News::of(logged.created, since) }
}

/// Changed objects of a type, `count` at most (at least one); `None` when they cannot be calculated.
pub fn objects(
    from: &dyn Read,
    account: AccountId,
    kind: Kind,
    since: &Since,
    count: usize,
) -> Result<Option<Changes<Vec<u8>>>, ReadError> {
    let row = journal::kind(from, account, kind)?;
    // State 0 means no objects in every history, and is still the state of a type that never had any.
    let is_lost = *since != Since::state(0) && since.next() <= resync::floor(from)?;
    if is_lost || since.next() <= row.floor || since.state > row.state {
        return Ok(None);
    }
    let mut log = history(from, account, kind, since, count.max(1).saturating_add(1))?;
    let has_more = log.len() > count.max(1);
    log.truncate(count.max(1));
    let last = log.last().map(|(place, ..)| place.clone());
    let news = log.into_iter().map(|(_, id, logged)| (id, news_of(logged, since))).collect();
    Ok(Some(changes(news, after(since, last, has_more, row.state), has_more)))
}

type History = Vec<(Vec<u8>, Vec<u8>, Logged)>;

/// The next changes of a type: places in the log, ids, and what happened.
fn history(from: &dyn Read, account: AccountId, kind: Kind, since: &Since, count: usize) -> Result<History, ReadError> {
    let prefix = key::history_of(account, kind);
    let start = match since.read.as_slice() {
        [] => key::history(account, kind, since.next(), &[]),
        // The smallest key above that one.
        read => [prefix.as_slice(), read, &[0]].concat(),
    };
    let (mut found, mut failed) = (Vec::new(), None);
    from.scan(&start..&prefix_end(&prefix), &mut |key, value| {
        let place = key.get(prefix.len()..).unwrap_or_default();
        match codec::decode(value) {
            Ok(logged) => found.push((place.to_vec(), place.get(8..).unwrap_or_default().to_vec(), logged)),
            Err(error) => failed = Some(error),
        }
        if failed.is_none() && found.len() < count { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    failed.map_or(Ok(found), Err)
}
