//! Which entries clients have noted about the mailboxes of an account (RFC 5464), with hashes of their values, so that a later state
//! says what changed. Pure.

use mail_mailbox::metadata::{ACCOUNT, decode};
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::objects;
use model::{AccountId, FolderId, ModSeq, Read, ReadError};
use protocols_imap::limits::imap::{LIST_METADATA_AT_ONCE, NOTIFY_ENTRIES_MAX};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

/// See the module.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct NotedEntries {
    state: ModSeq,
    by_folder: BTreeMap<FolderId, BTreeMap<String, u64>>,
    count: usize,
}

impl NotedEntries {
    /// Changes with every change of an entry.
    pub fn state(&self) -> ModSeq {
        self.state
    }

    /// How they are now; `None` when they still have the state `known`.
    pub fn read_after(known: ModSeq, from: &dyn Read, account: AccountId) -> Result<Option<NotedEntries>, ReadError> {
        let state = journal::kind(from, account, Kind::METADATA)?.state;
        if state == known {
            return Ok(None);
        }
        let (mut now, mut after) = (NotedEntries { state, ..NotedEntries::default() }, None::<Vec<u8>>);
        loop {
            let rows = objects(from, account, Kind::METADATA, after.as_deref(), LIST_METADATA_AT_ONCE)?;
            let Some((last, _)) = rows.last() else { return Ok(Some(now)) };
            after = Some(last.clone());
            for (id, row) in rows {
                let Some(id) = id.first_chunk() else { continue };
                let entries: BTreeMap<String, u64> =
                    decode(&row)?.into_iter().map(|(name, value)| (name, hash(&value))).collect();
                now.count += entries.len();
                now.by_folder.insert(FolderId(u64::from_be_bytes(*id)), entries);
            }
            if now.is_full() {
                return Ok(Some(now));
            }
        }
    }

    /// Whether there are more than can be followed; those behind them are missing then.
    pub fn is_full(&self) -> bool {
        self.count > NOTIFY_ENTRIES_MAX
    }

    /// Names of entries that were added, changed or removed, by folder; `None`: of the account.
    pub fn changes(&self, now: &NotedEntries) -> Vec<(Option<FolderId>, Vec<String>)> {
        let folders: BTreeSet<&FolderId> = self.by_folder.keys().chain(now.by_folder.keys()).collect();
        let changed = |folder: &FolderId| {
            let entries = |all: &NotedEntries| all.by_folder.get(folder).cloned().unwrap_or_default();
            let (before, now) = (entries(self), entries(now));
            let names: BTreeSet<&String> = before.keys().chain(now.keys()).collect();
            let changed = names.into_iter().filter(|name| before.get(*name) != now.get(*name));
            (Some(*folder).filter(|folder| *folder != ACCOUNT), changed.cloned().collect::<Vec<_>>())
        };
        folders.into_iter().map(changed).filter(|(_, names)| !names.is_empty()).collect()
    }
}

fn hash(value: &[u8]) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_mailbox::sample::Sample;
    use model::codec;
    use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
    use model::mailbox::{MailboxCommand, Rules};
    use protocols_imap::store::Metadata;

    fn note(sample: &mut Sample, folder: u64, entries: &[(&str, &str)]) {
        let entries = entries.iter().map(|(name, value)| ((*name).to_owned(), value.as_bytes().to_vec()));
        let value = || codec::encode(&entries.clone().collect::<Metadata>()).into();
        let id = folder.to_be_bytes().to_vec();
        let create = ObjectChange { id: id.clone(), action: ObjectAction::Create(value()) };
        let update = ObjectChange { id, action: ObjectAction::Update { value: value(), unchanged_since: None } };
        let changes = ObjectChanges { kind: Kind::METADATA, if_in_state: None, changes: vec![create, update] };
        sample.apply(MailboxCommand::Objects { account: sample.account, changes });
    }

    #[test]
    fn entries_that_come_change_or_go_are_named() {
        let mut sample = Sample::by(Rules::Format5);
        note(&mut sample, 0, &[("/private/a", "1")]);
        note(&mut sample, 1, &[("/private/a", "1"), ("/private/b", "1")]);
        let before = NotedEntries::read_after(0, sample.rows(), sample.account).unwrap().unwrap();
        assert!(NotedEntries::read_after(before.state(), sample.rows(), sample.account).unwrap().is_none());
        note(&mut sample, 1, &[("/private/a", "2"), ("/private/c", "1")]);
        note(&mut sample, 0, &[("/private/a", "1"), ("/private/d", "1")]);
        let now = NotedEntries::read_after(before.state(), sample.rows(), sample.account).unwrap().unwrap();
        let names = |names: &[&str]| names.iter().map(|name| format!("/private/{name}")).collect::<Vec<_>>();
        assert_eq!(before.changes(&now), [(None, names(&["d"])), (Some(FolderId(1)), names(&["a", "b", "c"]))]);
    }
}
