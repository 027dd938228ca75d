//! Finds what a replica has and the snapshot that replaces it lacks (I19). Not a part of apply.

mod accounts;
mod deliveries;
mod finished;
mod mailboxes;
mod queue;
mod recipients;
mod resources;

pub use finished::{settles_row, spare_operation, split_mark};
pub use recipients::recipients;

use crate::directory::import::NewAccount;
use crate::directory::placement::Placement;
use crate::limits::{OPERATION_MEMORY_MS, RESUMABLE_FOR_MS};
use crate::mailbox::retained::Item;
use crate::mailbox::salvage::Salvaged;
use crate::queue::NewQueued;
use crate::queue::deliver_by::DeliverBy;
use crate::txn::{first_in, scan_prefix};
use crate::{AccountId, BodyRef, GroupId, OperationId, Read, ReadError, key};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

/// Something that only the replaced replica had. Stored on disk: variants are added at the end only.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Lost {
    /// Log entries, which a backup may have saved under the indexes of others.
    Entries,
    /// An account of the directory.
    Account {
        /// The majority may have given it to another account.
        id: AccountId,
        /// Without its aliases.
        account: NewAccount,
        /// Whether its password alone let it log in.
        enabled: bool,
    },
    /// A part of an account's mail, calendars or contacts.
    Mailbox(Owner, Salvaged),
    /// A message of the queue.
    Queued {
        /// The shard of that queue.
        shard: GroupId,
        /// With the progress of each recipient.
        message: NewQueued,
        /// Its deadline (RFC 2852).
        by: Option<DeliverBy>,
        /// The account that had logged in.
        submitter: Option<AccountId>,
        /// Whether the winner may have sent or removed it, and has no proof of that. It returns on hold.
        is_doubtful: bool,
    },
    /// As `Mailbox`, for a removed account of which only the retained items were left, and no address.
    Reaped(AccountId, Salvaged),
    /// The id and value of a submission whose message is queued on one side only.
    Submission(Owner, Vec<u8>, Bytes),
    /// Joins, removals of nodes and moves of replicas.
    Placement(Placement),
    /// The removal of an account, which its shard may have kept.
    Removal(Owner),
}

/// An account as the replaced replica knew it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Owner {
    /// The shard of that replica.
    pub shard: GroupId,
    /// The majority may have given it to another account.
    pub id: AccountId,
    /// The address under which its mailboxes were created.
    pub address: String,
}

impl Lost {
    /// The body, if it is a message or a resource.
    pub fn body(&self) -> Option<&BodyRef> {
        match self {
            Lost::Mailbox(_, item) | Lost::Reaped(_, item) => item.body(),
            Lost::Queued { message, .. } => Some(&message.body),
            Lost::Entries | Lost::Account { .. } | Lost::Submission(..) => None,
            Lost::Placement(_) | Lost::Removal(_) => None,
        }
    }

    /// The value of a card that has no vCard, and so no body.
    pub fn card(&self) -> Option<&[u8]> {
        let (Lost::Mailbox(_, salvaged) | Lost::Reaped(_, salvaged)) = self else { return None };
        let Salvaged::Resource { item, .. } = salvaged else { return None };
        if let Item::Object { value, .. } = &**item { Some(&value[..]) } else { None }
    }

    /// Whether it is a message, an event or a contact. An operator sees these counted, and each as a file.
    pub fn is_content(&self) -> bool {
        self.body().is_some() || self.card().is_some()
    }
}

/// Two states of one group.
pub struct Comparison<'a> {
    /// The group of both.
    pub group: GroupId,
    /// The rows that are replaced.
    pub loser: &'a dyn Read,
    /// The rows of the majority.
    pub winner: &'a dyn Read,
    /// The first log index at which they differ, if that is known.
    pub fork: Option<u64>,
}

/// Receives each find, in the order in which they are to be put back.
pub type Sink<'a> = dyn FnMut(Lost) -> Result<(), ReadError> + 'a;

impl Comparison<'_> {
    /// Finds what only the loser has, except for what the winner has deleted.
    pub fn lost(&self, sink: &mut Sink<'_>) -> Result<(), ReadError> {
        if self.fork.is_some() || self.has_lost_operation()? {
            self.lost_placement(sink)?;
            sink(Lost::Entries)?;
        }
        if self.group.is_directory() {
            return self.lost_accounts(sink);
        }
        let since = self.first_lost_operation()?;
        self.lost_mail(since.is_some(), sink)?;
        since.map_or(Ok(()), |since| self.lost_queue(since, sink))
    }

    fn lost_placement(&self, sink: &mut Sink<'_>) -> Result<(), ReadError> {
        if !self.group.is_directory() {
            return Ok(());
        }
        let placement = Placement::read(self.loser)?;
        if placement.succeeds(&Placement::read(self.winner)?) { sink(Lost::Placement(placement)) } else { Ok(()) }
    }

    /// Whether the winner lacks an operation of the loser that it cannot have forgotten. Then it is behind, or of
    /// another history.
    ///
    /// Operations are forgotten oldest first, and by the time of later ones. Either test alone can be misled: by the
    /// late retry of an old operation, or by a clock that was ahead.
    pub fn has_lost_operation(&self) -> Result<bool, ReadError> {
        let Some(latest) = self.latest_missing_operation()? else { return Ok(false) };
        // The operation that made the winner forget may have had the older id of a sender's first attempt.
        let forgettable_at = latest.millis().saturating_add(OPERATION_MEMORY_MS - RESUMABLE_FOR_MS);
        let later = key::operation(OperationId::new(forgettable_at, [0; 10]));
        Ok(first_in(self.winner, later.as_slice()..b"P".as_slice(), 1)?.is_empty())
    }

    /// Of the loser's operations after the first that both remember.
    fn latest_missing_operation(&self) -> Result<Option<OperationId>, ReadError> {
        let mut has_common = false;
        let mut latest = Ok(None);
        scan_prefix(self.loser, b"O", &mut |key, _| {
            let Some(id) = queue::id_in(key) else { return ControlFlow::Continue(()) };
            match self.winner.get(key) {
                Ok(Some(_)) => has_common = true,
                Ok(None) => latest = Ok(has_common.then_some(id)),
                Err(error) => latest = Err(error),
            }
            if latest.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
        latest
    }
}

/// Visits the rows under `prefix` that `one` has and `other` lacks or has with another value.
fn differing(
    one: &dyn Read,
    other: &dyn Read,
    prefix: &[u8],
    mut visit: impl FnMut(&[u8], &[u8]) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    let mut result = Ok(());
    scan_prefix(one, prefix, &mut |key, value| {
        result =
            other.get(key).and_then(|same| if same.as_deref() == Some(value) { Ok(()) } else { visit(key, value) });
        if result.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    result
}
