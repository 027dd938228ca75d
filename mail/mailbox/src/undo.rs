//! Undoes a COPY or MULTIAPPEND of which only the first parts were carried out ([`model::mailbox::undo_parts`]).
//!
//! A session does that before it refuses the command. If it cannot, or is lost, the shard's leader does it later.

use super::Mailboxes;
use crate::limits::COPY_ABANDONED_AFTER;
use mail_core::accounts::Account;
use model::mailbox::copy_part::unfinished_copies;
use model::mailbox::{MailboxCommand, view};
use model::{AccountId, FolderId, OperationId, Read, ReadError, Reply, UidSet, key};
use protocols_base::store::StoreError;

/// What the acknowledged parts of a command have made.
pub(super) struct Made {
    /// Names the command.
    pub whole: OperationId,
    pub folder: FolderId,
    pub uids: UidSet,
}

/// Undoes a command whose next part has failed with `error`. Returns that error if the destination is as it was, which
/// a refusal promises (RFC 9051 section 6.4.7), and else `Unknown`.
pub(super) async fn after(error: StoreError, mailboxes: &Mailboxes, owner: &Account, made: Made) -> StoreError {
    if error == StoreError::Unknown || made.uids.is_empty() {
        return error;
    }
    if undo(mailboxes, owner, made).await == Ok(true) { error } else { StoreError::Unknown }
}

/// Whether nothing is left.
async fn undo(mailboxes: &Mailboxes, owner: &Account, Made { whole, folder, uids }: Made) -> Result<bool, StoreError> {
    let account = owner.id;
    let step = MailboxCommand::UndoParts { account, whole };
    while mailboxes.proposer.propose(owner.shard, step.clone()).await? == (Reply::Reaped { more: true }) {}

    let is_gone = move |from: &dyn Read| {
        let is_folder_deleted = from.get(&key::garbage(account, folder))?.is_some();
        Ok(is_folder_deleted || view::states_of(from, account, folder, &uids)?.is_empty())
    };
    mailboxes.read(owner.shard, is_gone).await
}

/// The commands of a shard that have lost their session by `now` (UTC milliseconds).
pub fn abandoned(from: &dyn Read, now: u64) -> Result<Vec<(AccountId, OperationId)>, ReadError> {
    let is_abandoned = |at: u64| now.saturating_sub(at) > COPY_ABANDONED_AFTER.as_millis() as u64;
    let unfinished = unfinished_copies(from)?.into_iter();
    Ok(unfinished.filter(|(_, _, row)| is_abandoned(row.at)).map(|(account, whole, _)| (account, whole)).collect())
}

#[cfg(test)]
mod tests {
    use super::super::sample::Sample;
    use super::*;
    use model::mailbox::copy_part::{CopyPart, PartOrder};

    #[test]
    fn a_copy_is_abandoned_when_no_part_comes_for_a_while() {
        let mut sample = Sample::new();
        sample.append("INBOX", &["one", "two"]);
        let folder = |name| view::folder_id(sample.rows(), sample.account, name).unwrap().unwrap();
        let (source, destination) = (folder("INBOX"), folder("Archive"));
        let (uids, copy) = (UidSet::from_ranges([(1, 1)]), OperationId([3; 16]));
        let part = CopyPart { source, destination, uids, copy, order: PartOrder::First };
        sample.apply(MailboxCommand::CopyPart { account: sample.account, part });

        let at = unfinished_copies(sample.rows()).unwrap()[0].2.at;
        assert!(abandoned(sample.rows(), at + 1_000).unwrap().is_empty());
        let later = at + 2 * COPY_ABANDONED_AFTER.as_millis() as u64;
        assert_eq!(abandoned(sample.rows(), later).unwrap(), [(sample.account, copy)]);
    }
}
