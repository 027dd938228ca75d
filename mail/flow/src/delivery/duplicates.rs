//! Orders concurrent copies of a message for Sieve's `duplicate` test (RFC 7352 section 3). One copy claims the id, and
//! the others wait until it is delivered. A claim never makes the test true, so a node that fails while it holds one
//! can cause a second copy, but no loss.

use super::Delivery;
use super::filtering::unread;
use crate::limits::{DUPLICATE_CLAIM_POLL, DUPLICATE_CLAIM_TIMEOUT};
use crate::recipients::LocalTarget;
use crate::scripts::Decision;
use crate::scripts::memory::{self, Claim, Entry, Query};
use cluster::runtime::{Instant, blocking, sleep};
use faults::Fault;
use model::mailbox::MailboxCommand;
use model::mailbox::object::ObjectResult;
use model::{AccountId, GroupId, MessageId, Reply as Applied};
use protocols::smtp::Reply;
use std::collections::BTreeMap;

impl Delivery {
    /// Claims the ids that the scripts want remembered. True if another message has one: they must run again.
    pub(super) async fn claim_ids(
        &self,
        (shard, message): (GroupId, MessageId),
        targets: &[LocalTarget],
        decisions: &[Decision],
    ) -> Result<bool, Reply> {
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
            is_known |= self.claim_id((shard, message), (account, entry), deadline).await?;
        }
        Ok(is_known)
    }

    async fn claim_id(
        &self,
        (shard, message): (GroupId, MessageId),
        (account, entry): (AccountId, Entry),
        deadline: Instant,
    ) -> Result<bool, Reply> {
        loop {
            let (rows, query) = (self.rows(shard).await?, Query::new(message, &*self.clock));
            let claim = blocking(move || memory::claim(&rows, account, &entry, query)).await;
            let is_busy = match claim.map_err(|error| unread(&error))?.map_err(|error| unread(&error))? {
                Claim::Known => return Ok(true),
                Claim::Own => false,
                Claim::Busy => true,
                Claim::Free(changes) => {
                    match self.change_in(shard, MailboxCommand::Objects { account, changes }).await? {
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
    pub(super) async fn remember_id(
        &self,
        (shard, message): (GroupId, MessageId),
        account: AccountId,
        entry: Entry,
    ) -> Result<(), Reply> {
        let (rows, query) = (self.rows(shard).await?, Query::new(message, &*self.clock));
        let changes = blocking(move || memory::remember(&rows, account, &entry, query)).await;
        let changes = changes.map_err(|error| unread(&error))?.map_err(|error| unread(&error))?;
        self.change_in(shard, MailboxCommand::Objects { account, changes }).await.map(drop)
    }
}
