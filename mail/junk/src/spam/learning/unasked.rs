//! Learns from an account's existing mail when no operator has asked for it: its correspondents, and good mail as far as
//! there is free room. It evicts and replaces no sample. Junk is left out: it has the mistakes of the former filter.

use super::folders::{Select, Selected, take_last};
use super::{Counts, LearnError};
use crate::limits::ADMIN_PROPOSE_TIMEOUT;
use crate::limits::spam::learning::{BATCH_PAUSE, UNASKED_HAM_MAX, UNASKED_SHARE_MAX, UNASKED_SHARE_MIN};
use crate::spam::SpamFilter;
use cluster::ProposeError;
use cluster::runtime::{blocking, sleep};
use mail_core::delegation::Target;
use mail_core::ids;
use mail_core::replication::format::supports;
use mail_core::replication::propose::propose_until;
use model::directory::row::SettingValue;
use model::directory::spam::{Label, Pool, learned, pools};
use model::directory::{DirectoryCommand, registry, view};
use model::limits::SPAM_SAMPLES_MAX;
use model::{AccountId, Command, Feature, GroupId};

impl SpamFilter {
    /// Asks the directory's leader to learn from an account. Does nothing until all nodes can.
    ///
    /// # Errors
    /// When the directory accepts no writes.
    pub async fn request_learning(&self, account: AccountId) -> Result<(), ProposeError> {
        if !supports(&self.cluster, Feature::ExistingMail).await? {
            return Ok(());
        }
        // The time only tells this request from an earlier one that the leader is working on.
        let now = self.clock.now();
        let (name, value) = (registry::SPAM_UNLEARNED.of(account), Some(SettingValue(now.to_string())));
        let command = Command::Directory(DirectoryCommand::SetSetting { name, value });
        let operation = ids::operation(now);
        propose_until(&self.cluster, GroupId::DIRECTORY, operation, command, ADMIN_PROPOSE_TIMEOUT).await.map(drop)
    }

    /// Takes good mail only if it arrived before `arrived_before`, in UTC seconds. A removed account is no error.
    pub async fn learn_unasked(&self, account: AccountId, arrived_before: i64) -> Result<(), LearnError> {
        let directory = self.directory.clone();
        let read = blocking(move || {
            directory.with_rows(|rows| {
                let Some(row) = view::account(rows, account)? else { return Ok(None) };
                Ok(Some((row.shard, budget(&pools(rows)?, view::count_accounts(rows, None)?))))
            })
        });
        let Some((shard, budget)) = read.await?.map_err(|_| LearnError::Unavailable)? else { return Ok(()) };
        let listed =
            self.delegator().query(Target { shard, account }, Select { account, spam_max: 0, ham_max: budget });
        let Selected { ham: mut good, sent, .. } = listed.await.map_err(|_| LearnError::Unavailable)?;
        let correspondents = self.learn_sent(account, &sent).await?;
        // Nobody has vouched for this inbox, and its unread mail may be spam.
        good.retain(|it| it.row.internal_date < arrived_before && (it.is_kept() || !it.is_in_inbox));
        let (mut left_out, mut ham) = (Counts::default(), 0_u64);
        let mut samples = self.read_candidates(account, Label::Ham, good, &mut left_out).await?;
        while !samples.is_empty() {
            let mut batch = take_last(&mut samples);
            batch.retain(|it| {
                matches!(self.directory.with_rows(|rows| learned(rows, it.account, it.message)), Ok(None))
            });
            ham += self.learn(batch).await?;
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
