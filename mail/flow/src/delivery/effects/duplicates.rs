//! Orders concurrent copies of a message for Sieve's `duplicate` test (RFC 7352 section 3). One copy claims the id, and
//! the others wait until it is delivered. A claim never makes the test true, so a node that fails while it holds one
//! can cause a second copy, but no loss.

use super::Effects;
use crate::delivery::commit::try_blocking;
use crate::limits::{DUPLICATE_CLAIM_POLL, DUPLICATE_CLAIM_TIMEOUT};
use crate::recipients::LocalTarget;
use crate::scripts::Decision;
use crate::scripts::memory::{self, Claim, Entry, Query};
use cluster::runtime::{Instant, sleep};
use faults::Fault;
use model::mailbox::MailboxCommand;
use model::mailbox::object::ObjectResult;
use model::{AccountId, Reply as Applied};
use protocols_smtp::Reply;
use std::collections::BTreeMap;

impl Effects<'_> {
    /// Claims the ids that the scripts want remembered. True if another message has one: they must run again.
    pub async fn claim_ids(&self, targets: &[LocalTarget], decisions: &[Decision]) -> Result<bool, Reply> {
        // Sorted, so that no two deliveries wait for each other.
        let mut entries = BTreeMap::new();
        for (target, decision) in targets.iter().zip(decisions) {
            if let Decision::Sorted(sorted) = decision
                && !faults::planted(Fault::DuplicatesUnclaimed)
            {
                entries.extend(sorted.seen.iter().map(|entry| ((target.account, entry.key), *entry)));
            }
        }
        let (deadline, mut is_known) = (Instant::now() + DUPLICATE_CLAIM_TIMEOUT, false);
        for ((account, _), entry) in entries {
            is_known |= self.claim_id(account, entry, deadline).await?;
        }
        Ok(is_known)
    }

    async fn claim_id(&self, account: AccountId, entry: Entry, deadline: Instant) -> Result<bool, Reply> {
        let Effects { shards, shard, arrival, .. } = *self;
        loop {
            let (rows, query) = (shards.rows(shard).await?, Query::new(arrival.id, &*shards.clock));
            let is_busy = match try_blocking(move || memory::claim(&rows, account, &entry, query)).await? {
                Claim::Known => return Ok(true),
                Claim::Own => false,
                Claim::Busy => true,
                Claim::Free(changes) => {
                    match shards.change_in(shard, MailboxCommand::Objects { account, changes }).await? {
                        Applied::Objects { results, .. } => matches!(
                            results.last(),
                            Some(ObjectResult::Exists | ObjectResult::Stale | ObjectResult::NotFound)
                        ),
                        _ => false,
                    }
                }
            };
            if !is_busy || Instant::now() >= deadline {
                return Ok(false);
            }
            sleep(DUPLICATE_CLAIM_POLL).await;
        }
    }

    /// Remembers or renews an id, after the message was stored and redirected.
    pub async fn remember_id(&self, account: AccountId, entry: Entry) -> Result<(), Reply> {
        let Effects { shards, shard, arrival, .. } = *self;
        let (rows, query) = (shards.rows(shard).await?, Query::new(arrival.id, &*shards.clock));
        let changes = try_blocking(move || memory::remember(&rows, account, &entry, query)).await?;
        shards.change_in(shard, MailboxCommand::Objects { account, changes }).await.map(drop)
    }
}
