//! What sessions read of an account: SELECT, changes, LIST, STATUS. Functions of the rows alone, to be run on blocking
//! threads; nothing here waits or writes.

use crate::limits::FOLDERS_TOGETHER_MIN;
use mail_mailbox::reading::snapshots::Snapshots;
use model::limits::FOLDERS_PER_ACCOUNT_MAX;
use model::mailbox::name::{self, INBOX, OTHER_USERS, SHARED};
use model::mailbox::role::imply_snoozed;
use model::mailbox::row::{self, FolderRow, MessageState};
use model::mailbox::view::{self, FolderView};
use model::txn::prefix_end;
use model::{AccountId, Flags, FolderId, ModSeq, Read, ReadError, UidSet, key};
use protocols_base::store::StoreError;
use protocols_imap::store::{
    AccountChanges, Changes, MailboxInfo, MailboxStatus, Rights, Selected, StatusWant, Stored,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::sync::Arc;

pub use model::mailbox::view::folder_id;

/// What apply does not check of a RENAME: that no child gets a reserved name, and that missing parents can be made.
pub fn rename_refusal(
    from: &dyn Read,
    account: AccountId,
    old: &str,
    new: &str,
) -> Result<Option<StoreError>, ReadError> {
    if old != INBOX && [OTHER_USERS, SHARED].contains(&format!("{new}/").as_str()) {
        let is_reserved = |below: &str| name::of_other_user(&format!("{new}{below}")).is_some();
        if view::folders(from, account)?.iter().filter_map(|folder| folder.row.name.strip_prefix(old)).any(is_reserved)
        {
            return Ok(Some(StoreError::Cannot));
        }
    }
    let mut folders = row::account(from, account)?.map_or(0, |row| row.folders);
    for parent in name::parents(new) {
        folders += u64::from(row::named(from, account, parent)?.is_none());
    }
    Ok((folders > FOLDERS_PER_ACCOUNT_MAX).then_some(StoreError::Limit))
}

/// SELECT: the snapshot, with what vanished since when the client's UIDVALIDITY still holds (RFC 7162 section 3.2.5).
pub fn select(
    from: &dyn Read,
    snapshots: &Snapshots,
    account: AccountId,
    name: &str,
    since: Option<(u32, ModSeq)>,
) -> Result<Option<Selected>, ReadError> {
    let Some(folder) = view::folder_by_name(from, account, name)? else { return Ok(None) };
    let messages = match snapshots.get(account, folder.id, folder.row.highest_modseq) {
        Some(messages) => messages,
        None => {
            let messages = Arc::new(view::states(from, account, folder.id)?);
            snapshots.put(account, folder.id, folder.row.highest_modseq, &messages);
            messages
        }
    };
    let vanished = match since {
        Some((uidvalidity, since)) if uidvalidity == folder.row.uidvalidity => {
            vanished_of(from, account, (folder.id, &folder.row), since)?
        }
        _ => None,
    };
    Ok(Some(Selected {
        folder: folder.id,
        uidvalidity: folder.row.uidvalidity,
        uidnext: folder.row.uidnext,
        highest_modseq: folder.row.highest_modseq,
        messages,
        keywords: Arc::new(folder.row.keywords),
        rights: Rights::ALL,
        has_own_seen: false,
        stale: false,
        vanished,
    }))
}

/// UIDs expunged after `since`. Outer `None`: no such folder. Inner `None`: the memory does not reach back so far.
pub fn vanished(
    from: &dyn Read,
    account: AccountId,
    folder: FolderId,
    since: ModSeq,
) -> Result<Option<Option<UidSet>>, ReadError> {
    match row::folder(from, account, folder)? {
        Some(row) => vanished_of(from, account, (folder, &row), since).map(Some),
        None => Ok(None),
    }
}

fn vanished_of(
    from: &dyn Read,
    account: AccountId,
    (folder, row): (FolderId, &FolderRow),
    since: ModSeq,
) -> Result<Option<UidSet>, ReadError> {
    if since < row.vanished_floor {
        return Ok(None);
    }
    let mut uids = Vec::new();
    let start = key::vanished(account, folder, since.saturating_add(1), 0);
    from.scan(&start..&prefix_end(&key::in_folder(b'X', account, folder)), &mut |key, _| {
        uids.extend(key::trailing_uid(key));
        ControlFlow::Continue(())
    })?;
    Ok(Some(UidSet::from_iter(uids)))
}

/// What changed after `since`. `keywords_known` is the session's keyword table; the folder's is given when it is another.
/// `None`: no such folder, or one being removed.
pub fn changes(
    from: &dyn Read,
    account: AccountId,
    folder: FolderId,
    since: ModSeq,
    keywords_known: &[String],
) -> Result<Option<Changes>, ReadError> {
    if is_gone(from, account, folder)? {
        return Ok(None);
    }
    let Some(changes) = view::changes_since(from, account, folder, since)? else { return Ok(None) };
    Ok(Some(Changes {
        changed: changes.changed,
        vanished: changes.vanished,
        highest_modseq: changes.row.highest_modseq,
        uidnext: changes.row.uidnext,
        keywords: if_other(changes.row.keywords, keywords_known),
    }))
}

/// Whether a folder's name is gone and its rows wait to be reaped.
pub fn is_gone(from: &dyn Read, account: AccountId, folder: FolderId) -> Result<bool, ReadError> {
    Ok(from.get(&key::garbage(account, folder))?.is_some())
}

/// A keyword table when it is another than the one known.
pub fn if_other(keywords: Vec<String>, known: &[String]) -> Option<Arc<Vec<String>>> {
    (keywords != known).then(|| Arc::new(keywords))
}

/// What one entry of a STORE did.
#[derive(Serialize, Deserialize)]
pub struct StoreDone {
    /// The messages it addressed.
    pub uids: UidSet,
    /// The states it made.
    pub changed: Vec<MessageState>,
    /// What it left alone.
    pub modified: UidSet,
    /// The folder's HIGHESTMODSEQ behind it.
    pub modseq: ModSeq,
}

/// After STORE, from its entries' own replies: possible when they changed or left alone every message addressed, as they mostly
/// do. Nothing is read then.
pub fn stored_as_replied(done: &[StoreDone]) -> Option<Stored> {
    let mut all = Stored { states: Vec::new(), modified: Vec::new(), overtaken: Vec::new(), keywords: None };
    for entry in done {
        if entry.changed.len() as u64 + entry.modified.len() != entry.uids.len() {
            return None;
        }
        all.states.extend(entry.changed.clone());
        all.modified.extend(entry.modified.iter());
    }
    Some(all)
}

/// After STORE: the states its entries left of the messages addressed, except those left alone. Another session may have
/// changed them since; the MODSEQ of that change is not reported as this one's, or the client would take it for its own.
/// The entries ascend by UID.
pub fn stored(from: &dyn Read, account: AccountId, folder: FolderId, done: &[StoreDone]) -> Result<Stored, ReadError> {
    let mut all = Stored { states: Vec::new(), modified: Vec::new(), overtaken: Vec::new(), keywords: None };
    for entry in done {
        let part = stored_by(from, account, folder, entry)?;
        all.states.extend(part.states);
        all.modified.extend(part.modified);
        all.overtaken.extend(part.overtaken);
    }
    Ok(all)
}

fn stored_by(from: &dyn Read, account: AccountId, folder: FolderId, done: &StoreDone) -> Result<Stored, ReadError> {
    let mut states = view::states_of(from, account, folder, &done.uids)?;
    states.retain(|state| !done.modified.contains(state.uid));
    for made in &done.changed {
        if let Ok(at) = states.binary_search_by_key(&made.uid, |state| state.uid)
            && let Some(state) = states.get_mut(at)
        {
            *state = *made;
        }
    }
    let overtaken = states.iter().filter(|state| state.modseq > done.modseq).map(|state| state.uid).collect();
    Ok(Stored { states, modified: done.modified.iter().collect(), overtaken, keywords: None })
}

/// Every mailbox, names that only hold children, and subscriptions that outlived their mailbox (RFC 9051 section 6.3.7).
pub fn mailboxes(from: &dyn Read, account: AccountId) -> Result<Vec<MailboxInfo>, ReadError> {
    let mut subscribed: BTreeSet<String> = view::subscriptions(from, account)?.into_iter().collect();
    let mut all = Vec::new();
    let mut folders = view::folders(from, account)?;
    imply_snoozed(&mut folders);
    for folder in folders {
        all.push(MailboxInfo {
            subscribed: subscribed.remove(&folder.row.name),
            name: folder.row.name,
            folder: Some(folder.id),
            no_select: false,
            special_use: folder.row.special_use,
            rights: Rights::ALL,
        });
    }
    for name in view::names_without_folder(from, account)? {
        let subscribed = subscribed.remove(&name);
        let (special_use, rights) = (None, Rights::ALL);
        all.push(MailboxInfo { name, folder: None, subscribed, no_select: true, special_use, rights });
    }
    all.extend(subscribed.into_iter().map(subscribed_name));
    Ok(all)
}

/// A name that is subscribed to and has no mailbox.
pub(super) fn subscribed_name(name: String) -> MailboxInfo {
    let (special_use, rights) = (None, Rights::ALL);
    MailboxInfo { name, folder: None, subscribed: true, no_select: false, special_use, rights }
}

/// Counts of mailboxes, in the order asked; `None` where there is none.
pub fn statuses(
    from: &dyn Read,
    account: AccountId,
    names: &[String],
    want: StatusWant,
) -> Result<Vec<Option<MailboxStatus>>, ReadError> {
    if names.len() < FOLDERS_TOGETHER_MIN {
        return names.iter().map(|name| status_of(from, account, name, want)).collect();
    }
    let folders = view::folders(from, account)?;
    let found = |name: &String| {
        let name = name::canonical(name)?;
        // By name ascending.
        let at = folders.binary_search_by(|folder| folder.row.name.as_str().cmp(&name)).ok()?;
        folders.get(at)
    };
    names.iter().map(|name| found(name).map(|folder| counted(from, account, folder, want)).transpose()).collect()
}

/// Counts of a mailbox; `None` when there is none of this name.
pub fn status_of(
    from: &dyn Read,
    account: AccountId,
    name: &str,
    want: StatusWant,
) -> Result<Option<MailboxStatus>, ReadError> {
    let folder = view::folder_by_name(from, account, name)?;
    folder.map(|folder| counted(from, account, &folder, want)).transpose()
}

fn counted(
    from: &dyn Read,
    account: AccountId,
    folder: &FolderView,
    want: StatusWant,
) -> Result<MailboxStatus, ReadError> {
    let mut status = status(folder.id, &folder.row);
    if want.deleted_storage && status.deleted > 0 {
        status.deleted_bytes = deleted_bytes(from, account, folder.id)?;
    }
    Ok(status)
}

/// What changed in an account since a MODSEQ of [`AccountChanges`]; `with_names`: the list of mailboxes too.
pub fn account_changes(
    from: &dyn Read,
    account: AccountId,
    since: Option<ModSeq>,
    with_names: bool,
) -> Result<AccountChanges, ReadError> {
    // Accounts of earlier formats have no MODSEQ of their own until they are indexed.
    let index = row::account(from, account)?.and_then(|row| row.index);
    let counts = match since.zip(index.as_ref()).and_then(|(since, index)| index.changed_since(since)) {
        Some(changed) => {
            let mut counts = Vec::with_capacity(changed.len());
            for folder in changed {
                counts.extend(row::folder(from, account, folder)?.map(|row| status(folder, &row)));
            }
            counts
        }
        None => view::folders(from, account)?.iter().map(|folder| status(folder.id, &folder.row)).collect(),
    };
    let mailboxes = if with_names { Some(mailboxes(from, account)?) } else { None };
    let modseq = index.map_or(0, |index| index.modseq);
    Ok(AccountChanges { modseq, counts, mailboxes, ..AccountChanges::default() })
}

fn deleted_bytes(from: &dyn Read, account: AccountId, folder: FolderId) -> Result<u64, ReadError> {
    let states = view::states_of(from, account, folder, &UidSet::from_ranges([(1, u32::MAX)]))?;
    let deleted: UidSet =
        states.iter().filter(|state| state.flags.contains(Flags::DELETED)).map(|state| state.uid).collect();
    let mut bytes = 0;
    view::messages_of(from, account, folder, &deleted, &mut |_, row| {
        bytes += row.size;
        Ok(())
    })?;
    Ok(bytes)
}

/// A folder's counts that are kept in its row.
pub(super) fn status(folder: FolderId, row: &FolderRow) -> MailboxStatus {
    let count = |number: u64| u32::try_from(number).unwrap_or(u32::MAX);
    MailboxStatus {
        folder,
        messages: count(row.messages),
        uidnext: row.uidnext,
        uidvalidity: row.uidvalidity,
        unseen: count(row.unseen),
        deleted: count(row.deleted),
        deleted_bytes: 0,
        size_bytes: row.bytes,
        highest_modseq: row.highest_modseq,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_mailbox::sample::Sample;
    use model::Flags;
    use model::mailbox::{MailboxCommand, StoreMode};

    #[test]
    fn select_gives_the_snapshot_and_changes_follow_it() {
        let mut sample = Sample::new();
        sample.append("INBOX", &["one", "two", "three"]);
        let selected = select(sample.rows(), &Snapshots::default(), sample.account, "inbox", None).unwrap().unwrap();
        assert_eq!(selected.messages.iter().map(|state| state.uid).collect::<Vec<_>>(), [1, 2, 3]);
        assert_eq!(selected.uidnext, 4);
        let folder = selected.folder;
        sample.apply(MailboxCommand::Store {
            account: sample.account,
            folder,
            uids: UidSet::from_ranges([(2, 2)]),
            mode: StoreMode::Add,
            flags: Flags::DELETED,
            keywords: vec!["later".into()],
            unchanged_since: None,
        });
        sample.apply(MailboxCommand::Expunge { account: sample.account, folder, uids: None });
        sample.append("INBOX", &["four"]);
        let news = changes(sample.rows(), sample.account, folder, selected.highest_modseq, &[]).unwrap().unwrap();
        assert_eq!(news.changed.iter().map(|state| state.uid).collect::<Vec<_>>(), [4]);
        assert_eq!(news.vanished.iter().collect::<Vec<_>>(), [2]);
        let keywords = news.keywords.unwrap();
        assert_eq!(keywords.as_slice(), ["later"]);
        let again = changes(sample.rows(), sample.account, folder, selected.highest_modseq, &keywords);
        assert_eq!(again.unwrap().unwrap().keywords, None);
        let again = select(
            sample.rows(),
            &Snapshots::default(),
            sample.account,
            "INBOX",
            Some((selected.uidvalidity, selected.highest_modseq)),
        )
        .unwrap()
        .unwrap();
        assert_eq!(again.vanished.unwrap().iter().collect::<Vec<_>>(), [2]);
        let other =
            select(sample.rows(), &Snapshots::default(), sample.account, "INBOX", Some((1, 1))).unwrap().unwrap();
        assert_eq!(other.vanished, None);
    }

    #[test]
    fn account_changes_name_the_folders_that_changed() {
        let mut sample = Sample::by(model::mailbox::Rules::Format5);
        let all = account_changes(sample.rows(), sample.account, None, true).unwrap();
        assert_eq!(all.counts.len(), mailboxes(sample.rows(), sample.account).unwrap().len());
        assert!(all.mailboxes.is_some());
        sample.append("INBOX", &["one"]);
        let news = account_changes(sample.rows(), sample.account, Some(all.modseq), false).unwrap();
        assert_eq!(news.counts.iter().map(|status| status.messages).collect::<Vec<_>>(), [1]);
        assert_eq!(news.mailboxes, None);
        let none = account_changes(sample.rows(), sample.account, Some(news.modseq), false).unwrap();
        assert!(none.counts.is_empty());
    }

    #[test]
    fn list_shows_special_uses_and_orphaned_subscriptions() {
        let mut sample = Sample::new();
        sample.apply(MailboxCommand::Subscribe { account: sample.account, name: "Gone".into(), on: true });
        let all = mailboxes(sample.rows(), sample.account).unwrap();
        let gone = all.iter().find(|info| info.name == "Gone").unwrap();
        assert!(gone.folder.is_none() && gone.subscribed);
        let sent = all.iter().find(|info| info.name == "Sent").unwrap();
        assert_eq!(sent.special_use, Some(row::SpecialUse::Sent));
    }

    #[test]
    fn a_removed_folder_has_no_changes_and_no_status() {
        let mut sample = Sample::new();
        sample.apply(MailboxCommand::CreateFolder { account: sample.account, name: "a".into(), special_use: None });
        let folder = folder_id(sample.rows(), sample.account, "a").unwrap().unwrap();
        sample.apply(MailboxCommand::DeleteFolder { account: sample.account, name: "a".into() });
        assert!(changes(sample.rows(), sample.account, folder, 1, &[]).unwrap().is_none());
        assert_eq!(
            statuses(sample.rows(), sample.account, &["a".into(), "Sent".into()], StatusWant::default()).unwrap()[0],
            None
        );
    }

    #[test]
    fn counts_of_many_mailboxes_are_those_of_each() {
        let mut sample = Sample::new();
        sample.append("inbox", &["one", "two"]);
        for name in ["a", "a/b", "B", "ä"] {
            let (account, name) = (sample.account, name.to_owned());
            sample.apply(MailboxCommand::CreateFolder { account, name: name.clone(), special_use: None });
            sample.append(&name, &["three"]);
        }
        let names = ["inbox", "Sent", "ä", "", "a", "b", "B", "a/b", "gone", "a/", "Trash"].map(str::to_owned);
        let many: Vec<String> = names.iter().cycle().take(FOLDERS_TOGETHER_MIN + 1).cloned().collect();
        let want = StatusWant::default();
        let each: Vec<_> =
            many.iter().map(|name| status_of(sample.rows(), sample.account, name, want).unwrap()).collect();
        assert_eq!(statuses(sample.rows(), sample.account, &many, want).unwrap(), each);
        let messages: Vec<_> =
            each.iter().take(5).map(|status| status.as_ref().map(|status| status.messages)).collect();
        assert_eq!(messages, [Some(2), Some(0), Some(1), None, Some(1)]);
    }

    #[test]
    fn a_store_tells_what_it_made_and_not_what_came_after() {
        let mut sample = Sample::new();
        sample.append("INBOX", &["one", "two", "three"]);
        let folder = folder_id(sample.rows(), sample.account, "INBOX").unwrap().unwrap();
        let uids = |first, last| UidSet::from_ranges([(first, last)]);
        let store = |sample: &mut Sample, uids, flags| {
            sample.apply(MailboxCommand::Store {
                account: sample.account,
                folder,
                uids,
                mode: StoreMode::Add,
                flags,
                keywords: Vec::new(),
                unchanged_since: None,
            })
        };
        store(&mut sample, uids(3, 3), Flags::SEEN);
        let model::Reply::Stored { changed, modified, modseq, .. } = store(&mut sample, uids(1, 3), Flags::SEEN) else {
            panic!("stored");
        };
        store(&mut sample, uids(2, 3), Flags::FLAGGED);
        let done = [StoreDone { uids: uids(1, 3), changed, modified, modseq }];
        let stored = stored(sample.rows(), sample.account, folder, &done).unwrap();
        let told: Vec<_> = stored.states.iter().map(|state| (state.uid, state.flags, state.modseq)).collect();
        let (seen, both) = (Flags::SEEN, Flags::SEEN | Flags::FLAGGED);
        assert_eq!(told, [(1, seen, modseq), (2, seen, modseq), (3, both, modseq + 1)]);
        assert_eq!(stored.overtaken, [3]);
        assert!(stored_as_replied(&done).is_none(), "what message 3 has is not in the reply");
        let [StoreDone { uids: _, changed, modified, modseq }] = done;
        let replied = stored_as_replied(&[StoreDone { uids: uids(1, 2), changed, modified, modseq }]).unwrap();
        assert_eq!(replied.states, stored.states[..2]);
    }
}
