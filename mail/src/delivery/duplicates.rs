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
use std::collections::BTreeSet;

/// What the claims of a message have found.
#[derive(Default)]
pub(super) struct Claims {
    /// Another message has one of the ids, so the scripts must run again.
    pub is_known: bool,
    /// These must wait until the clock is trusted: a guess would discard the message, or keep it twice.
    pub doubtful: BTreeSet<AccountId>,
}

impl Delivery {
    /// Claims the ids that the scripts want remembered.
    pub(super) async fn claim_ids(
        &self,
        (shard, message): (GroupId, MessageId),
        targets: &[LocalTarget],
        decisions: &[Decision],
    ) -> Result<Claims, Reply> {
        // Sorted, so that no two deliveries wait for each other.
        let mut keys = BTreeSet::new();
        for (target, decision) in targets.iter().zip(decisions) {
            if let Decision::Sorted(sorted) = decision
                && !faults::planted(Fault::DuplicatesUnclaimed)
            {
                keys.extend(sorted.seen.iter().map(|entry| (target.account, entry.key)));
            }
        }
        let (deadline, mut claims) = (Instant::now() + DUPLICATE_CLAIM_TIMEOUT, Claims::default());
        for key in keys {
            match self.claim_id((shard, message), key, deadline).await? {
                Claim::Known => claims.is_known = true,
                Claim::Doubtful => claims.doubtful.extend([key.0]),
                Claim::Free(_) | Claim::Busy | Claim::Own => {}
            }
        }
        Ok(claims)
    }

    async fn claim_id(
        &self,
        (shard, message): (GroupId, MessageId),
        (account, key): (AccountId, [u8; 32]),
        deadline: Instant,
    ) -> Result<Claim, Reply> {
        loop {
            let (rows, query) = (self.rows(shard).await?, Query::new(message, &*self.clock));
            let claim = blocking(move || memory::claim(&rows, account, key, query)).await;
            let is_busy = match claim.map_err(|error| unread(&error))?.map_err(|error| unread(&error))? {
                claim @ (Claim::Known | Claim::Doubtful | Claim::Own) => return Ok(claim),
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
                return Ok(if is_busy { Claim::Busy } else { Claim::Own });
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
