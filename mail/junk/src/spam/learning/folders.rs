//! `spam learn ACCOUNT`: learns an account's correspondents from Sent, spam from Junk, and good mail from its other
//! folders.

use super::selection::{Candidate, select};
use super::sent::newest_sent;
use super::stored::{ReadStored, Stored};
use super::{Counts, Folders, LearnError};
use crate::limits::spam::learning::{BATCH_MAX, IMPORTED_PER_LABEL_MAX};
use crate::spam::SpamFilter;
use mail_core::accounts::Account;
use mail_core::delegation::Query;
use mail_mailbox::mailbox::signals::state::{JUNK, NOT_JUNK};
use model::directory::spam::{Label, Origin, Sample};
use model::{AccountId, BodyHash, Flags, FolderId, Read, ReadError};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

impl SpamFilter {
    /// Returns when this node's model has the samples. A second run learns only what has changed.
    ///
    /// # Errors
    /// `Off`, `Unavailable`.
    pub async fn learn_folders(&self, owner: &Account) -> Result<Counts, LearnError> {
        if !self.is_on() {
            return Err(LearnError::Off);
        }
        let account = owner.id;
        let select = Select { account, spam_max: IMPORTED_PER_LABEL_MAX, ham_max: IMPORTED_PER_LABEL_MAX };
        let listed = self.delegator().query(owner, select);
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
            counts.spam += self.learn(take_last(&mut spam)).await?;
            counts.ham += self.learn(take_last(&mut ham)).await?;
        }
        counts.known = read - counts.spam - counts.ham;
        self.caught_up().await?;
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
