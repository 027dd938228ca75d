//! Mailboxes (RFC 8621 section 2).

pub mod get;
mod given;
pub mod query;
pub mod retention;
mod rights;
pub mod set;
mod tree;

use super::email::index_of;
use super::error::MethodError;
use super::ids;
use super::store::{Store, rights_in};
use model::FolderId;
use model::mailbox::changes::{self, Changes, Since};
use model::mailbox::name::{INBOX, SEPARATOR, parents};
use model::mailbox::row::{FolderRow, SpecialUse};
use model::mailbox::sharing::Rights;
use model::mailbox::{lookup, role, view};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// A mailbox.
#[derive(Clone)]
pub struct Mailbox {
    pub id: FolderId,
    /// The last part of its path. A level above that is no mailbox itself stays in it.
    pub name: String,
    pub parent: Option<FolderId>,
    pub is_subscribed: bool,
    /// The user's.
    pub rights: Rights,
    pub row: FolderRow,
}

/// All mailboxes that the user may look up, by path.
pub fn all(store: &dyn Store) -> Result<Vec<Mailbox>, MethodError> {
    let (rows, account) = (store.rows(), store.account());
    let subscribed: BTreeSet<String> = view::subscriptions(rows, account)?.into_iter().collect();
    let mut folders = view::folders(rows, account)?;
    role::imply_snoozed(&mut folders);
    folders.retain(|folder| rights_in(store, folder.id).contains(Rights::LOOKUP));
    let by_path: BTreeMap<&str, FolderId> =
        folders.iter().map(|folder| (folder.row.name.as_str(), folder.id)).collect();
    let places = folders.iter().map(|folder| {
        let path = folder.row.name.as_str();
        let above = parents(path).filter_map(|parent| by_path.get(parent).map(|id| (*id, parent.len() + 1))).last();
        let name = path.get(above.map_or(0, |(_, length)| length)..).unwrap_or(path);
        (name.to_owned(), above.map(|(id, _)| id))
    });
    let places: Vec<_> = places.collect();
    let mailboxes = folders.into_iter().zip(places).map(|(folder, (name, parent))| Mailbox {
        id: folder.id,
        name: if folder.row.name == INBOX { "Inbox".into() } else { name },
        parent,
        rights: rights_in(store, folder.id),
        is_subscribed: store.guest().is_some() || subscribed.contains(&folder.row.name),
        row: folder.row,
    });
    Ok(mailboxes.collect())
}

/// The role of the mailbox where snoozed Emails wait (RFC 9979 section 3.1).
pub const SNOOZED_ROLE: &str = SpecialUse::Snoozed.role();

/// Changed mailboxes, `most` at most, and whether only counts changed; `None` when they cannot be calculated.
fn changed(store: &dyn Store, since: &Since, most: usize) -> Result<Option<(Changes<FolderId>, bool)>, MethodError> {
    if let Some(guest) = store.guest() {
        return Ok(guest.changed_mailboxes(since, most).map(|changes| (changes, true)));
    }
    let found = changes::mailboxes(store.rows(), store.account(), since, most)?;
    let Some((mut changes, only_counts)) = found else { return Ok(None) };
    if !changes.created.is_empty() || !changes.destroyed.is_empty() {
        // IMAP deletes folders that have others below them. Those get another parent and name then, and when the folder returns.
        let is_orphan = |mailbox: &Mailbox| !changes.destroyed.is_empty() && mailbox.name.contains(SEPARATOR);
        let is_below_new = |mailbox: &Mailbox| mailbox.parent.is_some_and(|parent| changes.created.contains(&parent));
        let mut moved: Vec<FolderId> =
            all(store)?.iter().filter(|one| is_orphan(one) || is_below_new(one)).map(|one| one.id).collect();
        moved.retain(|id| !changes.created.contains(id) && !changes.updated.contains(id));
        changes.updated.extend(moved);
    }
    let count = changes.created.len() + changes.updated.len() + changes.destroyed.len();
    Ok((count <= most).then_some((changes, only_counts)))
}

/// The `sortOrder` of a mailbox other than the inbox until a client sets one.
fn default_order(role: Option<SpecialUse>) -> u32 {
    match role {
        // Behind the inbox, by name.
        Some(SpecialUse::Snoozed) => 1,
        Some(SpecialUse::Drafts) => 2,
        Some(SpecialUse::Sent) => 3,
        Some(SpecialUse::Archive) => 4,
        Some(SpecialUse::Junk) => 5,
        Some(SpecialUse::Trash) => 6,
        _ => 10,
    }
}

impl Mailbox {
    pub fn is_inbox(&self) -> bool {
        self.row.name == INBOX
    }

    pub fn role(&self) -> Option<&'static str> {
        if self.is_inbox() { Some("inbox") } else { self.row.special_use.map(SpecialUse::role) }
    }

    pub fn sort_order(&self) -> u32 {
        self.row.settings.sort_order.unwrap_or(if self.is_inbox() { 1 } else { default_order(self.row.special_use) })
    }

    /// As clients see it.
    pub fn show(&self, counts: &Counts) -> Value {
        let (emails, unread) = counts.of(self);
        let (threads, unread_threads) = counts.threads_of(self);
        json!({
            "id": ids::mailbox(self.id),
            "name": self.name,
            "parentId": self.parent.map(ids::mailbox),
            "role": self.role(),
            "sortOrder": self.sort_order(),
            "totalEmails": emails,
            "unreadEmails": unread,
            "totalThreads": threads,
            "unreadThreads": unread_threads,
            "isSubscribed": self.is_subscribed,
            "myRights": rights::show(if self.is_inbox() { self.rights & !Rights::DELETE } else { self.rights }),
        })
    }
}

/// Emails and unread ones per mailbox. Folders count messages; where one Email has several places, which is rare, the Emails
/// themselves are counted.
pub struct Counts {
    emails: Option<HashMap<FolderId, (u64, u64)>>,
    /// The folders' counters do not apply to a guest.
    threads: Option<HashMap<FolderId, (u64, u64)>>,
}

impl Counts {
    pub fn new(store: &dyn Store) -> Result<Counts, MethodError> {
        index_of(store)?;
        if store.guest().is_some() {
            let index = store.emails()?;
            return Ok(Counts { emails: Some(index.counts()), threads: Some(index.thread_counts()) });
        }
        let has_copies = lookup::has_further_locations(store.rows(), store.account())?;
        Ok(Counts { emails: if has_copies { Some(store.emails()?.counts()) } else { None }, threads: None })
    }

    fn threads_of(&self, mailbox: &Mailbox) -> (u64, u64) {
        match &self.threads {
            Some(counts) => counts.get(&mailbox.id).copied().unwrap_or_default(),
            None => mailbox.row.index.as_ref().map_or((0, 0), |index| (index.threads, index.unread_threads)),
        }
    }

    fn of(&self, mailbox: &Mailbox) -> (u64, u64) {
        match &self.emails {
            Some(counts) => counts.get(&mailbox.id).copied().unwrap_or_default(),
            None => {
                let unread = mailbox.row.index.as_ref().map_or(0, |index| index.unread);
                (mailbox.row.messages.saturating_sub(mailbox.row.deleted), unread)
            }
        }
    }
}

/// The path of a mailbox with this name below that one.
fn path(parent: Option<&str>, name: &str) -> String {
    parent.map_or_else(|| name.to_owned(), |parent| format!("{parent}{SEPARATOR}{name}"))
}
