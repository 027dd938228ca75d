//! `spam learn ACCOUNT`: learns the newest messages of Inbox as good mail, and those of Junk as spam.

use super::{Counts, LearnError, newest};
use crate::accounts::Account;
use crate::limits::spam::learning::{BATCH_MAX, IMPORTED_PER_FOLDER_MAX};
use crate::mailbox::signals::state::{JUNK, NOT_JUNK};
use crate::spam::SpamFilter;
use cluster::runtime::blocking;
use model::directory::spam::{Label, Origin, Sample};
use model::mailbox::row::{MessageRow, SpecialUse};
use model::mailbox::view;
use model::{AccountId, Flags};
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
        let (mut counts, mut keys) = (Counts::default(), BTreeSet::new());
        let mut spam = self.read_folder(owner, Label::Spam, &mut counts).await?;
        let mut ham = self.read_folder(owner, Label::Ham, &mut counts).await?;
        let read = (spam.len() + ham.len()) as u64;
        // A message in both folders would change its label twice in every run.
        spam.retain(|sample| keys.insert(sample.message.0));
        ham.retain(|sample| keys.insert(sample.message.0));
        // Interleaved, so that a run that is cut short leaves both kinds; the oldest first, as they are evicted.
        while !spam.is_empty() || !ham.is_empty() {
            counts.spam += self.learn(take_oldest(&mut spam)).await?;
            counts.ham += self.learn(take_oldest(&mut ham)).await?;
        }
        counts.known = read - counts.spam - counts.ham;
        self.caught_up().await?;
        Ok(counts)
    }

    /// The samples of the folder for a label, the newest first. Counts what it leaves out.
    async fn read_folder(&self, owner: &Account, label: Label, counts: &mut Counts) -> Result<Vec<Sample>, LearnError> {
        let account = owner.id;
        let listed = self.read_shard(owner.shard, move |from| {
            let folder = match label {
                Label::Ham => view::folder_by_name(from, account, "INBOX")?,
                Label::Spam => view::special(from, account, Some(SpecialUse::Junk))?,
            };
            let Some(folder) = folder else { return Ok((0, Vec::new())) };
            Ok((folder.row.messages, newest(from, account, &folder, IMPORTED_PER_FOLDER_MAX, i64::MIN)?))
        });
        let (total, messages) = listed.await.map_err(|_| LearnError::Unavailable)?;
        counts.older += total.saturating_sub(messages.len() as u64);
        let mut samples = Vec::new();
        for batch in messages.chunks(BATCH_MAX) {
            let (filter, batch) = (self.clone(), batch.to_vec());
            let (read, left_out) = blocking(move || filter.read_imported(account, label, batch)).await?;
            samples.extend(read);
            *counts += left_out;
        }
        Ok(samples)
    }

    fn read_imported(
        &self,
        account: AccountId,
        label: Label,
        batch: Vec<(MessageRow, Flags)>,
    ) -> (Vec<Sample>, Counts) {
        let (mut samples, mut counts) = (Vec::new(), Counts::default());
        let doubtful = Flags::DELETED | if label == Label::Spam { NOT_JUNK } else { JUNK };
        for (row, flags) in batch {
            let is_unread_junk = label == Label::Spam && !flags.intersects(Flags::SEEN | JUNK);
            let is_unread_inbox = label == Label::Ham && !flags.contains(Flags::SEEN);
            match self.read_stored(account, (row.hash, row.size), label, Origin::Import) {
                None => counts.unreadable += 1,
                Some(stored) if stored.is_own || flags.contains(Flags::DRAFT) => counts.own += 1,
                // The filter must not learn its own mistakes.
                Some(stored) if stored.was_judged_spam && is_unread_junk => counts.unconfirmed += 1,
                Some(stored) if stored.was_judged && is_unread_inbox => counts.unconfirmed += 1,
                Some(_) if flags.intersects(doubtful) => counts.unconfirmed += 1,
                Some(stored) => samples.push(stored.sample),
            }
        }
        (samples, counts)
    }
}

fn take_oldest(samples: &mut Vec<Sample>) -> Vec<Sample> {
    samples.drain(samples.len().saturating_sub(BATCH_MAX)..).rev().collect()
}
