//! `spam learn ACCOUNT`: learns an account's correspondents from Sent, spam from Junk, and good mail from its other
//! folders.

use super::selection::{Candidate, select};
use super::sent::newest_sent;
use super::stored::Stored;
use super::{Counts, Folders, LearnError};
use crate::accounts::Account;
use crate::limits::spam::learning::{BATCH_MAX, IMPORTED_PER_LABEL_MAX};
use crate::mailbox::signals::state::{JUNK, NOT_JUNK};
use crate::spam::SpamFilter;
use cluster::runtime::blocking;
use model::directory::spam::{Label, Origin, Sample};
use model::{AccountId, Flags, FolderId};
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
        let listed = self.read_shard(owner.shard, move |from| {
            let Folders { good, junk, sent } = Folders::read(from, account)?;
            let total: u64 = good.iter().chain(&junk).map(|folder| folder.row.messages).sum();
            let spam = select(from, account, &junk, IMPORTED_PER_LABEL_MAX)?;
            let ham = select(from, account, &good, IMPORTED_PER_LABEL_MAX)?;
            Ok((total, spam, ham, newest_sent(from, account, &sent)?))
        });
        let (total, spam, ham, sent) = listed.await.map_err(|_| LearnError::Unavailable)?;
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
            let (filter, batch) = (self.clone(), batch.to_vec());
            let (read, left_out) = blocking(move || filter.read_batch(account, label, batch)).await?;
            samples.extend(read);
            *counts += left_out;
        }
        Ok(samples)
    }

    fn read_batch(&self, account: AccountId, label: Label, batch: Vec<Candidate>) -> (Vec<(FolderId, Sample)>, Counts) {
        let (mut samples, mut counts) = (Vec::new(), Counts::default());
        for candidate in batch {
            match self.read_stored(account, (candidate.row.hash, candidate.row.size), label, Origin::Import) {
                None => counts.unreadable += 1,
                Some(stored) if stored.is_own || candidate.flags.contains(Flags::DRAFT) => counts.own += 1,
                Some(stored) if !is_confirmed(&candidate, &stored, label) => counts.unconfirmed += 1,
                Some(stored) => samples.push((candidate.folder, stored.sample)),
            }
        }
        (samples, counts)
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
