//! The ids by which nodes of format 18 and later ones each recognise what the others' scripts have sent (I8).
//!
//! Such a node runs an account's scripts for its first recipient only, and derives the id of what they send
//! from its number. Below format 19 all nodes use that id. Later they still look for it, since a retry may come late.

use super::Delivery;
use super::sending::caused_by;
use model::queue::QueueCommand;
use model::{AccountId, Command, Feature, MessageId, OperationId};
use protocols::smtp::Reply;

/// The place of a message among those that an account's scripts send because of `cause`.
#[derive(Clone, Copy)]
pub(super) struct Place {
    pub cause: MessageId,
    pub account: AccountId,
    pub number: usize,
}

impl Place {
    fn id(self) -> MessageId {
        let (mut hash, mut random) = (blake3::Hasher::new(), [0; 10]);
        hash.update(&self.cause.0).update(&self.account.0.to_be_bytes()).update(&(self.number as u64).to_be_bytes());
        hash.finalize_xof().fill(&mut random);
        MessageId::new(self.cause.millis(), random)
    }

    /// The operation that shows the place to be reserved for the message `by`, or for any.
    fn reservation(self, by: Option<MessageId>) -> OperationId {
        caused_by(self.cause, self.account, ("place", self.number, by))
    }
}

/// The id of the owner's notice of a failed vacation response, in every format.
pub(super) fn id_of_vacation_notice(cause: MessageId, account: AccountId) -> MessageId {
    Place { cause, account, number: usize::MAX - 1 }.id()
}

impl Delivery {
    /// The id under which to queue the message whose own id is `id`.
    pub(super) async fn id_at(&self, place: Place, id: MessageId) -> Result<MessageId, Reply> {
        let numbered = place.id();
        // An attempt that has reserved the place may still have its proposal under way.
        let is_in_use = !self.cluster.supports_stale(Feature::SickNodes)
            || self.is_queued(place.reservation(None)).await?
            || self.is_queued(numbered).await?;
        let is_numbered = is_in_use && !self.is_queued(id).await? && self.reserve(place, id).await?;
        Ok(if is_numbered { numbered } else { id })
    }

    /// False if the place is that of another message: a retry may have another script or another first recipient.
    async fn reserve(&self, place: Place, id: MessageId) -> Result<bool, Reply> {
        let [own, any] = [Some(id), None].map(|by| place.reservation(by));
        if self.is_queued(any).await? {
            return self.is_queued(own).await;
        }
        self.mark(own).await?;
        self.mark(any).await?;
        Ok(true)
    }

    /// Uses an operation id up, and queues nothing.
    pub(super) async fn mark(&self, operation: OperationId) -> Result<(), Reply> {
        self.queue_under(operation, Command::Queue(QueueCommand::Enqueue(Vec::new()))).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_vacation_notice_has_the_id_that_nodes_of_format_18_give_it() {
        let (cause, mut random) = (MessageId::new(9, [1; 10]), [0; 10]);
        let bytes = [&cause.0[..], &7_u64.to_be_bytes()[..], &(u64::MAX - 1).to_be_bytes()[..]].concat();
        blake3::Hasher::new().update(&bytes).finalize_xof().fill(&mut random);
        assert_eq!(id_of_vacation_notice(cause, AccountId(7)), MessageId::new(9, random));
    }
}
