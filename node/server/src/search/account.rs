//! Brings one account up to date: first all Emails that were there when indexing began, in the order of their creation, then
//! what changed since.

use super::Content;
use super::feeder::{Feeder, Trouble};
use crate::limits::{INDEXED_EMAILS_AT_ONCE, INDEXED_EMAILS_LISTED};
use cluster::ReadView;
use mail_core::optional::Step;
use mail_mailbox::texts_of;
use model::mailbox::changes::{self, Since};
use model::mailbox::email::EmailId;
use model::mailbox::lookup;
use model::{AccountId, GroupId, ModSeq, ReadError};
use protocols_base::mime::is_lost;
use search::{Progress, Texts, Writer};
use std::ops::{ControlFlow, RangeInclusive};

impl From<ReadError> for Trouble {
    fn from(error: ReadError) -> Self {
        Trouble::Account(error.to_string())
    }
}

impl Feeder {
    /// Indexes what is missing of an account, or removes the account when it is gone.
    pub(super) fn index_account(&mut self, account: AccountId, shard: GroupId) -> Result<(), Trouble> {
        let progress = self.progress(account)?;
        let state = lookup::index(&self.rows(shard)?, account)?.map(|index| (index.emails, index.messages));
        let mut progress = match (state, progress) {
            (None, None) | (Some((_, 0)), None) => return Ok(()),
            (None, Some(_)) => return Ok(self.remove(account)?),
            (Some((state, _)), None) => Progress { state, covered: 0 },
            (Some(_), Some(progress)) => progress,
        };
        if self.shared.content == Content::Documents {
            return self.index_documents(account, shard, progress);
        }
        loop {
            if progress.covered < progress.state {
                self.fill(account, shard, progress)?;
            }
            let Some(next) = self.follow(account, shard, progress.state)? else { return Ok(()) };
            progress = next;
        }
    }

    pub(super) fn rows(&self, shard: GroupId) -> Result<ReadView, Trouble> {
        self.cluster.read_stale(shard).map_err(|error| Trouble::Account(error.to_string()))
    }

    /// Indexes the Emails that were there at `progress.state`.
    fn fill(&mut self, account: AccountId, shard: GroupId, mut progress: Progress) -> Result<(), Trouble> {
        loop {
            let rows = self.rows(shard)?;
            let emails = oldest(&rows, account, progress.covered + 1..=progress.state)?;
            drop(rows);
            self.add_to_backlog(emails.len());
            let mut left = emails.as_slice();
            while !left.is_empty() {
                let (now, later) = left.split_at(left.len().min(INDEXED_EMAILS_AT_ONCE));
                self.index_emails(account, shard, now.iter().map(|(_, id)| *id))?;
                left = later;
                if let Some((next, _)) = later.first() {
                    // Others that were created by the same change may follow.
                    progress.covered = next.saturating_sub(1).max(progress.covered);
                    self.record(account, progress)?;
                }
            }
            if emails.len() < INDEXED_EMAILS_LISTED {
                progress.covered = progress.state;
                return Ok(self.record(account, progress)?);
            }
            progress.covered = emails.last().map_or(progress.covered, |(created, _)| *created);
            self.record(account, progress)?;
        }
    }

    /// Follows the changes after a state. When there are many it only removes what was deleted, and returns from where to
    /// [fill](Self::fill) in the rest, which goes on after a restart.
    fn follow(&mut self, account: AccountId, shard: GroupId, state: ModSeq) -> Result<Option<Progress>, Trouble> {
        let (mut since, mut are_many) = (Since::state(state), false);
        loop {
            let rows = self.rows(shard)?;
            let Some(changes) = changes::emails(&rows, account, &since, INDEXED_EMAILS_AT_ONCE)? else {
                // Deletions were forgotten: it is indexed from the start.
                self.remove(account)?;
                self.shared.news.account(account, shard);
                return Ok(None);
            };
            drop(rows);
            self.check()?;
            for email in changes.destroyed {
                self.writer.remove(account, email)?;
            }
            are_many |= changes.has_more;
            if !are_many {
                self.expect(changes.created.len());
                self.index_emails(account, shard, changes.created.into_iter())?;
            }
            since = changes.now;
            if !changes.has_more {
                let covered = if are_many { state } else { since.state };
                let progress = Progress { state: since.state, covered };
                if since.state != state {
                    self.record(account, progress)?;
                }
                return Ok(are_many.then_some(progress));
            }
        }
    }

    fn index_emails(
        &mut self,
        account: AccountId,
        shard: GroupId,
        emails: impl Iterator<Item = EmailId>,
    ) -> Result<(), Trouble> {
        self.check()?;
        let rows = self.rows(shard)?;
        for id in emails {
            // One that is gone meanwhile is among the changes that follow.
            if let Some(email) = lookup::email(&rows, account, id)? {
                self.index_email(account, &email)?;
            }
            self.shared.backlog.lock().done += 1;
        }
        Ok(())
    }

    /// An Email whose texts cannot be had is recorded as unknown, so that searches read it and the others are indexed (I16).
    fn index_email(&mut self, account: AccountId, email: &lookup::Email) -> Result<(), Trouble> {
        let (bodies, writer) = (self.cluster.bodies(), &mut self.writer);
        let (mut written, mut is_first) = (Ok(()), true);
        let mut write = |texts: Texts| {
            let add = if std::mem::take(&mut is_first) { Writer::add } else { Writer::extend };
            written = add(writer, account, email.id, &texts);
            if written.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        };
        let read = Step::Index.run(email.id, || texts_of(&bodies, email, &mut write));
        written?;
        match read {
            Some(Ok(())) => return Ok(()),
            // The node that has the body may be back at the second attempt.
            Some(Err(error)) if !is_lost(&error) && self.unreadable.entry(account).or_default().insert(email.id) => {
                return Err(Trouble::Account(error.to_string()));
            }
            Some(Err(error)) => Step::Index.report_failure(email.id, error),
            None => {}
        }
        Ok(self.writer.add(account, email.id, &Texts::of_unknown())?)
    }

    fn add_to_backlog(&self, emails: usize) {
        self.shared.backlog.lock().total += emails as u64;
    }

    /// So many Emails come next, whether they were counted before or arrived since.
    fn expect(&self, emails: usize) {
        let mut backlog = self.shared.backlog.lock();
        backlog.total = backlog.total.max(backlog.done + emails as u64);
    }
}

/// The Emails that were created first within a range, at most [`INDEXED_EMAILS_LISTED`] and perhaps some more that the change
/// of the last one created too.
pub(super) fn oldest(
    rows: &ReadView,
    account: AccountId,
    created: RangeInclusive<ModSeq>,
) -> Result<Vec<(ModSeq, EmailId)>, ReadError> {
    let mut found = Vec::new();
    let shorten = |found: &mut Vec<(ModSeq, EmailId)>| {
        found.sort_unstable();
        if let Some((last, _)) = found.get(INDEXED_EMAILS_LISTED - 1).copied() {
            found.truncate(found.partition_point(|(created, _)| *created <= last));
        }
    };
    lookup::emails(rows, account, &mut |email| {
        if created.contains(&email.created) {
            found.push((email.created, email.id));
        }
        if found.len() >= 2 * INDEXED_EMAILS_LISTED {
            shorten(&mut found);
        }
    })?;
    shorten(&mut found);
    Ok(found)
}
