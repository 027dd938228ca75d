//! Holds back what would record the delivery of a damaged message: a queue may still have a sound copy of it.

use super::Result;
use super::waiting::owner_of;
use cluster::runtime::blocking_with;
use mail_core::accounts::Proposer;
use model::MessageId;
use model::mailbox::salvage::Salvaged;
use model::salvage::Lost;
use std::io;
use storage::Store;

/// The damaged messages that are set aside, once they were needed.
#[derive(Default)]
pub(super) struct Damaged(Option<Vec<Lost>>);

impl Damaged {
    /// Whether `lost`, which is sound, waits until a damaged message has returned or an operator has deleted its file.
    pub(super) async fn holds_back(&mut self, proposer: &Proposer, lost: &Lost) -> Result<bool> {
        let (known, unexamined) = deliveries_of(lost);
        if known.is_empty() && unexamined.is_empty() && !is_untraced(lost) {
            return Ok(false);
        }
        if self.0.is_none() {
            self.0 = Some(blocking_with(proposer.cluster.store(), list).await?);
        }
        Ok(self.0.iter().flatten().any(|damaged| waits_for(lost, damaged)))
    }
}

/// Reads every message. Blocks.
fn list(store: &Store) -> io::Result<Vec<Lost>> {
    let mut damaged = Vec::new();
    for record in store.salvage_records()?.into_iter().filter(|record| record.is_message) {
        // It may just have been put back.
        let Ok(lost) = record.read(store) else { continue };
        if lost.body().is_some_and(|body| body.inline.is_none() && record.damaged_file(store, body.hash).is_some()) {
            damaged.push(lost);
        }
    }
    Ok(damaged)
}

/// The Emails of one delivery wait together. With its record, a sound one would stop the queue from delivering the
/// damaged one; without it, the queue would deliver the sound one again.
fn waits_for(lost: &Lost, damaged: &Lost) -> bool {
    let hash = |lost: &Lost| lost.body().map(|body| body.hash);
    let ((known, unexamined), (other, other_unexamined)) = (deliveries_of(lost), deliveries_of(damaged));
    let is_sibling = known.iter().any(|delivery| other.contains(delivery) || other_unexamined.contains(delivery))
        || other.iter().any(|delivery| unexamined.contains(delivery));
    // It carries no record. Its own may be an untraced one, which waits.
    let may_be_untraced = is_untraced(lost) || (known.is_empty() && !unexamined.is_empty());
    (may_be_untraced || (is_sibling && hash(lost) != hash(damaged))) && owner_of(lost) == owner_of(damaged)
}

fn is_untraced(lost: &Lost) -> bool {
    matches!(lost, Lost::Mailbox(_, Salvaged::Untraced(_)) | Lost::Reaped(_, Salvaged::Untraced(_)))
}

/// Those that have stored a message, and those that may have.
fn deliveries_of(lost: &Lost) -> (&[MessageId], &[MessageId]) {
    match lost {
        Lost::Mailbox(_, Salvaged::Message { deliveries, unexamined, .. })
        | Lost::Reaped(_, Salvaged::Message { deliveries, unexamined, .. }) => {
            (deliveries.as_slice(), unexamined.as_slice())
        }
        _ => Default::default(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::mailbox::NewMessage;
    use model::mailbox::retained::Origin;
    use model::mailbox::sharing::Acl;
    use model::{AccountId, BodyHash, BodyRef, Flags, FolderId};

    fn id(number: u8) -> MessageId {
        MessageId::new(5, [number; 10])
    }

    fn message(account: u64, bytes: u8, known: &[u8], unexamined: &[u8]) -> Lost {
        let origin = Origin { folder: FolderId(1), name: "INBOX".into(), special_use: None };
        let body = BodyRef { hash: BodyHash([bytes; 32]), size: 1, inline: None };
        let message =
            NewMessage { body, flags: Flags::NONE, keywords: Vec::new(), internal_date: None, internal_zone: 0 };
        let [deliveries, unexamined] = [known, unexamined].map(|numbers| numbers.iter().copied().map(id).collect());
        let item = Salvaged::Message { origin, message, earlier: 0, deliveries, unexamined, acl: Acl::default() };
        Lost::Reaped(AccountId(account), item)
    }

    #[test]
    fn only_what_may_share_its_delivery_waits_for_a_damaged_message() {
        let damaged = message(1, 1, &[7], &[7]);
        assert!(waits_for(&message(1, 2, &[7], &[7]), &damaged));
        assert!(waits_for(&message(1, 2, &[], &[7]), &damaged));
        assert!(waits_for(&damaged, &message(1, 2, &[], &[7])));
        assert!(waits_for(&Lost::Reaped(AccountId(1), Salvaged::Untraced(id(8))), &damaged));
        for other in [message(1, 1, &[7], &[7]), message(1, 2, &[8], &[8]), message(2, 2, &[7], &[7])] {
            assert!(!waits_for(&other, &damaged), "{other:?}");
        }
    }

    #[test]
    fn a_message_waits_with_the_untraced_record_that_may_be_its_own() {
        let sound = message(1, 2, &[], &[8]);
        for damaged in [message(1, 1, &[7], &[7]), message(1, 1, &[], &[8]), message(1, 1, &[], &[])] {
            assert!(waits_for(&sound, &damaged), "{damaged:?}");
        }
        assert!(!waits_for(&sound, &message(2, 1, &[], &[8])));
    }
}
