//! `spam learn ACCOUNT`: learns an account's correspondents from Sent, spam from Junk, and good mail from its other
//! folders.
//!
//! When no operator has asked for it, less of an account's mail is learned: its correspondents, and good mail as far as
//! there is free room. That evicts and replaces no sample. Junk is left out: it has the mistakes of the former filter.

use super::selection::{Candidate, select};
use super::sent::newest_sent;
use super::stored::{ReadStored, Stored};
use super::{Counts, Folders, LearnError};
use crate::limits::spam::learning::{
    BATCH_MAX, BATCH_PAUSE, IMPORTED_PER_LABEL_MAX, UNASKED_HAM_MAX, UNASKED_SHARE_MAX, UNASKED_SHARE_MIN,
};
use crate::spam::Learner;
use cluster::ProposeError;
use cluster::runtime::{blocking, sleep};
use mail_core::accounts::Account;
use mail_core::delegation::{Query, Target};
use mail_core::ids;
use mail_core::replication::propose::propose_in_directory;
use mail_mailbox::signals::state::{JUNK, NOT_JUNK};
use model::directory::row::SettingValue;
use model::directory::spam::{Label, Origin, Pool, Sample, learned, pools};
use model::directory::{DirectoryCommand, registry, view};
use model::limits::SPAM_SAMPLES_MAX;
use model::{AccountId, BodyHash, Flags, FolderId, Read, ReadError};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

impl Learner {
    /// Returns when this node's model has the samples. A second run learns only what has changed.
    ///
    /// # Errors
    /// `Off`, `Unavailable`.
    pub async fn learn_folders(&self, owner: &Account) -> Result<Counts, LearnError> {
        if !self.node.is_on() {
            return Err(LearnError::Off);
        }
        let account = owner.id;
        let select = Select { account, spam_max: IMPORTED_PER_LABEL_MAX, ham_max: IMPORTED_PER_LABEL_MAX };
        let listed = self.node.delegator().query(owner, select);
        let Selected { total, spam, ham, sent } = listed.await.map_err(|_| LearnError::Unavailable)?;
        let mut counts = Counts { older: total.saturating_sub((spam.len() + ham.len()) as u64), ..Counts::default() };
        counts.correspondents = self.learn_sent(account, &sent).await?;
        let mut spam = self.read_candidates(account, Label::Spam, spam, &mut counts).await?;
        let mut ham = self.read_candidates(account, Label::Ham, ham, &mut counts).await?;
        let (read, mut keys) = ((spam.len() + ham.len()) as u64, BTreeSet::new());
        // A message in Junk and in another folder would change its label twice in every run.
        spam.retain(|(_, sample)| keys.insert(sample.message));
        ham.retain(|(_, sample)| keys.insert(sample.message));
        counts.folders = BTreeSet::from_iter(ham.iter().map(|(folder, _)| *folder)).len() as u64;
        // Interleaved, so that a run that is cut short leaves both kinds.
        while !spam.is_empty() || !ham.is_empty() {
            counts.spam += self.samples.learn(take_last(&mut spam)).await?;
            counts.ham += self.samples.learn(take_last(&mut ham)).await?;
        }
        counts.known = read - counts.spam - counts.ham;
        self.samples.caught_up().await?;
        Ok(counts)
    }

    /// The samples of these messages, in their order and with their folders. Counts what it leaves out.
    pub(super) async fn read_candidates(
        &self,
        account: AccountId,
        label: Label,
        candidates: Vec<Candidate>,
        counts: &mut Counts,
    ) -> Result<Vec<(FolderId, Sample)>, LearnError> {
        let mut samples = Vec::new();
        for batch in candidates.chunks(BATCH_MAX) {
            let messages = Vec::from_iter(batch.iter().map(|it| ((it.row.hash, it.row.size), label, Origin::Import)));
            let read = self.near_mail_of(account, ReadStored { account, messages }).await?;
            for (candidate, stored) in batch.iter().zip(read) {
                match stored {
                    None => counts.unreadable += 1,
                    Some(stored) if stored.is_own || candidate.flags.contains(Flags::DRAFT) => counts.own += 1,
                    Some(stored) if !is_confirmed(candidate, &stored, label) => counts.unconfirmed += 1,
                    Some(stored) => samples.push((candidate.folder, stored.sample)),
                }
            }
        }
        Ok(samples)
    }
}

#[derive(Serialize, Deserialize)]
pub(super) struct Selected {
    /// Messages in the folders that were chosen from.
    pub total: u64,
    pub spam: Vec<Candidate>,
    pub ham: Vec<Candidate>,
    /// See [`newest_sent`].
    pub sent: Vec<(BodyHash, u64)>,
}

/// Chooses the messages of an account to learn from.
#[derive(Serialize, Deserialize)]
pub(super) struct Select {
    pub account: AccountId,
    pub spam_max: usize,
    pub ham_max: usize,
}

impl Query for Select {
    const KIND: &'static str = "spam.select";
    type Answer = Selected;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        let Folders { good, junk, sent } = Folders::read(from, self.account)?;
        Ok(Selected {
            total: good.iter().chain(&junk).map(|folder| folder.row.messages).sum(),
            spam: select(from, self.account, &junk, self.spam_max)?,
            ham: select(from, self.account, &good, self.ham_max)?,
            sent: newest_sent(from, self.account, &sent)?,
        })
    }
}

/// The filter must not learn its own mistakes.
fn is_confirmed(candidate: &Candidate, stored: &Stored, label: Label) -> bool {
    let has = |flags: Flags| candidate.flags.intersects(flags);
    match label {
        Label::Spam => !has(Flags::DELETED | NOT_JUNK) && (!stored.was_judged_spam || has(Flags::SEEN | JUNK)),
        Label::Ham if has(Flags::DELETED | JUNK) => false,
        // A script may file spam anywhere, and reading it there does not make it good.
        Label::Ham if stored.was_judged_spam => candidate.was_moved() || has(NOT_JUNK | Flags::ANSWERED),
        Label::Ham => !stored.was_judged || candidate.is_kept(),
    }
}

/// The next batch to learn. What is learned first is evicted first, so a selection is learned backwards.
pub(super) fn take_last(samples: &mut Vec<(FolderId, Sample)>) -> Vec<Sample> {
    samples.drain(samples.len().saturating_sub(BATCH_MAX)..).rev().map(|(_, sample)| sample).collect()
}

impl Learner {
    /// Asks the directory's leader to learn from an account. Does nothing until all nodes can.
    ///
    /// # Errors
    /// When the directory accepts no writes.
    pub async fn request_learning(&self, account: AccountId) -> Result<(), ProposeError> {
        // The time only tells this request from an earlier one that the leader is working on.
        let now = self.node.clock.now();
        let (name, value) = (registry::SPAM_UNLEARNED.of(account), Some(SettingValue(now.to_string())));
        let command = DirectoryCommand::SetSetting { name, value };
        let operation = ids::operation(now);
        propose_in_directory(&self.node.cluster, operation, command).await.map(drop)
    }

    /// Takes good mail only if it arrived before `arrived_before`, in UTC seconds. A removed account is no error.
    pub async fn learn_unasked(&self, account: AccountId, arrived_before: i64) -> Result<(), LearnError> {
        let directory = self.node.directory.clone();
        let read = blocking(move || {
            directory.with_rows(|rows| {
                let Some(row) = view::account(rows, account)? else { return Ok(None) };
                Ok(Some((row.shard, budget(&pools(rows)?, view::count_accounts(rows, None)?))))
            })
        });
        let Some((shard, budget)) = read.await?.map_err(|_| LearnError::Unavailable)? else { return Ok(()) };
        let listed =
            self.node.delegator().query(Target { shard, account }, Select { account, spam_max: 0, ham_max: budget });
        let Selected { ham: mut good, sent, .. } = listed.await.map_err(|_| LearnError::Unavailable)?;
        let correspondents = self.learn_sent(account, &sent).await?;
        // Nobody has vouched for this inbox, and its unread mail may be spam.
        good.retain(|it| it.row.internal_date < arrived_before && (it.is_kept() || !it.is_in_inbox));
        let (mut left_out, mut ham) = (Counts::default(), 0_u64);
        let mut samples = self.read_candidates(account, Label::Ham, good, &mut left_out).await?;
        while !samples.is_empty() {
            let mut batch = take_last(&mut samples);
            batch.retain(|it| {
                matches!(self.node.directory.with_rows(|rows| learned(rows, it.account, it.message)), Ok(None))
            });
            ham += self.samples.learn(batch).await?;
            sleep(BATCH_PAUSE).await;
        }
        if ham + correspondents > 0 {
            tracing::info!(account = account.0, ham, correspondents, "spam filter learned from existing mail");
        }
        Ok(())
    }
}

/// The messages to take from one of so many accounts.
fn budget(pools: &[Pool], accounts: u64) -> usize {
    let all: u64 = pools.iter().map(|pool| pool.samples).sum();
    let ham: u64 = pools.iter().filter(|pool| pool.label == Label::Ham).map(|pool| pool.samples).sum();
    let room = UNASKED_HAM_MAX.saturating_sub(ham).min(SPAM_SAMPLES_MAX.saturating_sub(all));
    (UNASKED_HAM_MAX / accounts.max(1)).clamp(UNASKED_SHARE_MIN, UNASKED_SHARE_MAX).min(room) as usize
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accounts_share_the_free_room_and_evict_nothing() {
        let pool = |label, samples| Pool { account: None, label, samples, latest: 1 };
        assert_eq!([1, 50, 10_000].map(|accounts| budget(&[], accounts)), [1_000, 100, 20]);
        assert_eq!(budget(&[pool(Label::Ham, UNASKED_HAM_MAX - 3)], 1), 3);
        assert_eq!(budget(&[pool(Label::Spam, SPAM_SAMPLES_MAX)], 1), 0);
    }
}
