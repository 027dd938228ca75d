//! Restores an account's allow and block list and its spam samples, which are rows of the directory.

use super::account::Live;
use super::point::Findings;
use crate::backup::error::Result;
use model::directory::DirectoryCommand;
use model::directory::spam::{self, Listing, Sample, Scope, SpamCommand, StoredSample, Totals};
use model::limits::SPAM_SAMPLES_PER_ENTRY_MAX;
use model::{AccountId, GroupId, Read, Reply};

/// What the filter had of one account.
#[derive(Default)]
pub struct SpamRows {
    senders: Vec<(String, Listing)>,
    /// In the order of learning.
    samples: Vec<StoredSample>,
    seen: Totals,
}

impl SpamRows {
    /// Advances to a later state of the directory.
    pub fn update(&mut self, rows: &dyn Read, account: AccountId) -> Result<()> {
        self.senders = spam::list(rows, &Scope::Account(account))?;
        let totals = spam::totals(rows)?;
        if totals.removed != self.seen.removed {
            for stored in std::mem::take(&mut self.samples) {
                let learned = spam::learned(rows, Some(account), stored.sample.message)?;
                if learned.is_some_and(|learned| learned.sequence == stored.sequence) {
                    self.samples.push(stored);
                }
            }
        }
        while self.seen.added < totals.added {
            let page = spam::samples_after(rows, self.seen.added, SPAM_SAMPLES_PER_ENTRY_MAX)?;
            self.seen.added = page.last().map_or(totals.added, |last| last.sequence);
            self.samples.extend(page.into_iter().filter(|stored| stored.sample.account == Some(account)));
        }
        self.seen = totals;
        Ok(())
    }

    pub fn is_empty(&self) -> bool {
        self.senders.is_empty() && self.samples.is_empty()
    }

    /// Adds what `account` lacks. A sender or message that it has classified since stays as it is.
    pub fn restore(&self, live: &Live<'_>, account: AccountId, findings: &mut Findings) -> Result<()> {
        let present = live.read(GroupId::DIRECTORY)?;
        let commands = self.missing(&present, account)?;
        let mut refused = 0;
        for command in commands {
            refused += u32::from(matches!(live.change_directory(DirectoryCommand::Spam(command))?, Reply::Refused(_)));
        }
        if refused > 0 {
            findings.notes.add(format!("allowed or blocked senders not restored because the list is full: {refused}"));
        }
        Ok(())
    }

    fn missing(&self, present: &dyn Read, account: AccountId) -> Result<Vec<SpamCommand>> {
        let (mut commands, mut samples) = (Vec::new(), Vec::new());
        for (sender, listing) in &self.senders {
            let scope = Scope::Account(account);
            if spam::listing(present, &scope, sender)?.is_none() {
                commands.push(SpamCommand::SetListing { scope, sender: sender.clone(), listing: Some(*listing) });
            }
        }
        for StoredSample { sample, .. } in &self.samples {
            if spam::learned(present, Some(account), sample.message)?.is_none() {
                // With its sender, the sample would replace a later mark.
                let mark = sample.sender.map_or(Ok(None), |sender| spam::marked(present, account, sender))?;
                let sender = sample.sender.filter(|_| mark.is_none());
                samples.push(Sample { account: Some(account), sender, ..sample.clone() });
            }
        }
        let batches = samples.chunks(SPAM_SAMPLES_PER_ENTRY_MAX);
        commands.extend(batches.map(|batch| SpamCommand::Learn { samples: batch.to_vec() }));
        Ok(commands)
    }
}
