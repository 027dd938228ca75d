//! Once a day, a shard's leader picks a few messages that were read or filed, and kept, as good mail. Each search
//! continues where the last one ended, so a sample that was forgotten does not come back.

use crate::limits::spam::learning::{KEPT_AFTER, KEPT_INTERVAL, KEPT_PER_SHARD_MAX, KEPT_SCAN_MAX, KEPT_WINDOW_MAX};
use crate::spam::Learner;
use crate::spam::learning::{Candidate, Folders, newest};
use mail_core::runner::Outcome;
use mail_mailbox::read_group;
use mail_mailbox::signals::state::JUNK;
use mail_mailbox::signals::{Observation, Observer, Signal};
use model::directory::registry;
use model::mailbox::lookup;
use model::mailbox::row::seconds;
use model::{AccountId, Flags, GroupId, Read, ReadError, UnixMillis};
use std::collections::BTreeMap;
use std::ops::Range;

/// Searches if `due_at` has come, and sets it to the next search.
pub async fn round(learner: &Learner, shard: GroupId, due_at: &mut UnixMillis) -> Outcome {
    let Some(now) = learner.node.clock.trusted_now().filter(|now| *due_at <= *now && learner.node.is_on()) else {
        return Ok(());
    };
    let [after, interval, window] = [KEPT_AFTER, KEPT_INTERVAL, KEPT_WINDOW_MAX].map(|time| time.as_millis() as u64);
    let name = registry::KEPT_UNTIL.of(shard);
    let (previous, end) = (learner.node.context().stored_time(&name)?, now.saturating_sub(after));
    let start = previous.unwrap_or(0).max(end.saturating_sub(window));
    if end < start + interval {
        *due_at = start + interval + after;
        return Ok(());
    }
    let picked =
        read_group(&learner.node.cluster, shard, move |from| pick(from, &(seconds(start)..seconds(end)))).await?;
    if !picked.is_empty() {
        learner.node.context().swap_time(&name, previous, Some(end)).await?;
    }
    for (account, observation) in picked {
        learner.observe(account, vec![observation]);
    }
    *due_at = now + interval;
    Ok(())
}

/// Takes one message of each account before a second of any, and likewise of its folders. Hashes stand in for a random
/// choice.
fn pick(from: &dyn Read, saved: &Range<i64>) -> Result<Vec<(AccountId, Observation)>, ReadError> {
    let mut picked = Vec::new();
    for (account, _) in lookup::accounts(from, None, usize::MAX)? {
        let mut turns = Vec::new();
        for folder in Folders::read(from, account)?.good {
            let mut kept = BTreeMap::new();
            for message in newest(from, account, &folder, KEPT_SCAN_MAX, saved.start)? {
                let candidate = Candidate::new(&folder, message);
                let is_doubtful = candidate.flags.intersects(Flags::DELETED | Flags::DRAFT | JUNK);
                if candidate.is_kept() && !is_doubtful && saved.contains(&candidate.row.saved_at) {
                    kept.insert(candidate.row.hash, candidate.row.size);
                }
            }
            // A hash's last byte orders the folders: the least hash would mostly be that of the largest.
            let first = kept.into_iter().take(KEPT_PER_SHARD_MAX).enumerate();
            turns.extend(first.map(|(turn, (body, size))| (turn, body.0[31], body, size)));
        }
        turns.sort_unstable();
        picked.extend(turns.into_iter().enumerate().map(|(rank, (_, _, body, size))| (rank, body, size, account)));
        picked.sort_unstable();
        picked.truncate(KEPT_PER_SHARD_MAX);
    }
    let signal = Signal::Kept;
    Ok(picked.into_iter().map(|(_, body, size, account)| (account, Observation { body, size, signal })).collect())
}
