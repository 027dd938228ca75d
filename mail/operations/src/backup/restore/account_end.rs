//! A removed account as it last was. A restore takes content from its moment, and access from here.
//!
//! Ann leaves on Monday and is removed on Friday. A restore to Sunday must not enable her account, or resume a
//! redirect that was ended.

use super::account_history::{Owner, Source};
use super::point::RestorePoint;
use crate::backup::error::Result;
use crate::backup::format::Repository;
use model::directory::inventory::departure;
use model::directory::row::AccountRow;
use model::directory::{access, holders, view};
use model::mailbox::journal::Kind;
use model::mailbox::row;
use model::{AccountId, Change, GroupId, Read};

/// The last state of an account, or of the one that was created again for the same person.
pub struct End {
    id: AccountId,
    pub row: AccountRow,
    pub has_second_factor: bool,
    /// The cluster knows that it was disabled, and the backup does not.
    is_missed: bool,
}

impl End {
    /// `directory` is that of the running cluster.
    pub fn find(repository: &Repository, directory: &dyn Read, owner: &Owner) -> Result<End> {
        let last = whole(repository)?.last(GroupId::DIRECTORY, |rows, _| {
            let heir = holders::heir(rows, owner.id)?;
            let heir = heir.filter(|(id, row)| *id != owner.id || row.created_at == owner.row.created_at);
            let Some((id, row)) = heir else { return Ok(None) };
            Ok(Some((id, row, access::second_factor(rows, id)?.is_some())))
        })?;
        let (id, row, has_second_factor) = last.unwrap_or((owner.id, owner.row.clone(), owner.has_second_factor));

        let mark = departure::was_disabled(holders::latest(directory, owner.id)?);
        let is_missed = row.enabled && view::setting(directory, &mark)?.is_some();
        Ok(End { id, row, has_second_factor, is_missed })
    }

    pub fn is_enabled(&self) -> bool {
        self.row.enabled && !self.is_missed
    }

    /// What `read` makes of its last scripts; `None` if they are unknown. It replays the shard once more.
    pub fn scripts<T>(
        &self,
        repository: &Repository,
        read: impl Fn(&dyn Read, AccountId) -> Result<T>,
    ) -> Result<Option<T>> {
        if self.is_missed {
            return Ok(None);
        }
        let change = Change::Objects(self.id, Kind::SIEVE_SCRIPT);
        whole(repository)?.last(self.row.shard, |rows, outcome| {
            let is_news = outcome.is_none_or(|outcome| outcome.changes.contains(&change))
                && row::account(rows, self.id)?.is_some_and(|row| !row.removed);
            is_news.then(|| read(rows, self.id)).transpose()
        })
    }
}

fn whole(repository: &Repository) -> Result<Source> {
    Source::new(repository, RestorePoint::newest(repository)?, false)
}
