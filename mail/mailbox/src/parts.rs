//! Large changes of one account, cut into entries that each occupy the shard for a few milliseconds: between two of them
//! the mail of everybody else in the shard gets its turn.
//!
//! STORE, MOVE and EXPUNGE act message by message, so their parts stand alone (RFC 6851 section 3.3). A COPY or MULTIAPPEND is all or
//! nothing: its parts are remembered until the last, and undone when one fails ([`super::undo`]).

use super::Mailboxes;
use super::undo::{self, Made};
use crate::limits::{APPENDED_AT_ONCE_MAX, FILES_PER_ENTRY, FLAGS_PER_ENTRY};
use mail_core::accounts::Account;
use mail_core::delegation::Query;
use model::directory::quota::Usage;
use model::mailbox::copy_part::{CopyPart, PartOrder};
use model::mailbox::{MailboxCommand, NewMessage, view};
use model::{AccountId, FolderId, Read, ReadError, Reply, Uid, UidSet};
use protocols_base::store::StoreError;
use protocols_imap::store::Copied;
use serde::{Deserialize, Serialize};

/// What a part may hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PartOf {
    /// Rows change: STORE.
    Rows,
    /// Files come or go as well: COPY, MOVE, EXPUNGE.
    Files,
}

impl PartOf {
    /// Messages of one part at most.
    pub fn messages_max(self) -> usize {
        match self {
            PartOf::Rows => FLAGS_PER_ENTRY,
            PartOf::Files => FILES_PER_ENTRY,
        }
    }

    /// Whether a set may name so many messages that it must be cut.
    pub fn may_exceed(self, uids: &UidSet) -> bool {
        uids.len() > self.messages_max() as u64
    }
}

/// The messages of `uids` that exist, in sets of at most `messages_max`, ascending; always at least one set.
pub fn cut(
    from: &dyn Read,
    account: AccountId,
    folder: FolderId,
    uids: &UidSet,
    messages_max: usize,
) -> Result<Vec<UidSet>, ReadError> {
    let states = view::states_of(from, account, folder, uids)?;
    let parts = states.chunks(messages_max.max(1)).map(|part| part.iter().map(|state| state.uid).collect());
    let parts: Vec<UidSet> = parts.collect();
    Ok(if parts.is_empty() { vec![UidSet::new()] } else { parts })
}

/// Cuts a set of messages into what single entries may hold; one that is small anyway is not looked at.
///
/// # Errors
/// As [`Mailboxes::read`].
pub async fn divide(
    mailboxes: &Mailboxes,
    owner: &Account,
    folder: FolderId,
    uids: UidSet,
    of: PartOf,
) -> Result<Vec<UidSet>, StoreError> {
    if !of.may_exceed(&uids) {
        return Ok(vec![uids]);
    }
    mailboxes.delegator.query(owner, Cut { account: owner.id, folder, uids, messages_max: of.messages_max() }).await
}

/// See [`cut`].
#[derive(Serialize, Deserialize)]
pub(super) struct Cut {
    account: AccountId,
    folder: FolderId,
    uids: UidSet,
    messages_max: usize,
}

impl Query for Cut {
    const KIND: &'static str = "mailbox.cut";
    type Answer = Vec<UidSet>;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        cut(from, self.account, self.folder, &self.uids, self.messages_max)
    }
}

/// A COPY or MOVE between two folders.
#[derive(Clone, Copy, Debug)]
pub struct Transfer {
    /// From.
    pub source: FolderId,
    /// To.
    pub destination: FolderId,
    /// MOVE.
    pub remove: bool,
}

/// Copies or moves part after part; `change` brings one command into the log. A MOVE that fails after its first part
/// returns what it has moved, as partial.
///
/// # Errors
/// As `change`, once a COPY is undone; `Unknown` if some of its copies are left.
pub async fn transfer<F: Future<Output = Result<Reply, StoreError>> + Send>(
    mailboxes: &Mailboxes,
    owner: &Account,
    transfer: Transfer,
    parts: Vec<UidSet>,
    change: impl Fn(MailboxCommand) -> F,
) -> Result<Copied, StoreError> {
    let Transfer { source, destination, remove } = transfer;
    let (account, proposer) = (owner.id, &mailboxes.proposer);
    let copy = (!remove && parts.len() > 1).then(|| proposer.operation());
    let last = parts.len().saturating_sub(1);
    let mut all = Copied::default();
    for (at, uids) in parts.into_iter().enumerate() {
        let command = match copy {
            None => MailboxCommand::Copy { account, source, destination, uids, remove },
            Some(copy) => {
                let part = CopyPart { source, destination, uids, copy, order: order(at, last) };
                MailboxCommand::CopyPart { account, part }
            }
        };
        let done = change(command).await.and_then(copied);
        match (done, copy) {
            (Ok(done), _) => {
                all.uidvalidity = done.uidvalidity;
                all.pairs.extend(done.pairs);
            }
            (Err(error), Some(whole)) => {
                let made = Made { whole, folder: destination, uids: all.pairs.iter().map(|pair| pair.1).collect() };
                return Err(undo::after(error, mailboxes, owner, made).await);
            }
            (Err(error), None) if all.pairs.is_empty() => return Err(error),
            (Err(_), None) => return Ok(Copied { is_partial: true, ..all }),
        }
    }
    Ok(all)
}

/// Appends all messages or none; returns the folder's UIDVALIDITY and their UIDs in order.
///
/// # Errors
/// As [`Mailboxes::change`]; `Unknown` if only the first parts are stored.
pub async fn append(
    mailboxes: &Mailboxes,
    owner: &Account,
    folder: FolderId,
    messages: Vec<NewMessage>,
) -> Result<(u32, Vec<Uid>), StoreError> {
    let (account, proposer) = (owner.id, &mailboxes.proposer);
    if messages.len() <= APPENDED_AT_ONCE_MAX {
        return appended(
            mailboxes.change_unordered(owner, MailboxCommand::Append { account, folder, messages }).await?,
        );
    }
    let more = Usage { bytes: messages.iter().map(|new| new.body.size).sum(), messages: messages.len() as u64 };
    mailboxes.check_room(owner, more).await?;
    // An applied part releases its staged bodies, and a later one may name the same.
    let staged: Vec<_> = messages.iter().filter(|new| new.body.inline.is_none()).map(|new| new.body.hash).collect();
    let _hold = proposer.cluster.bodies().hold(&staged);
    let (whole, last) = (proposer.operation(), (messages.len() - 1) / FILES_PER_ENTRY);
    let (mut uidvalidity, mut all) = (0, Vec::with_capacity(messages.len()));
    for (at, part) in messages.chunks(FILES_PER_ENTRY).enumerate() {
        let (order, messages) = (order(at, last), part.to_vec());
        let command = MailboxCommand::AppendPart { account, folder, whole, order, messages };
        match mailboxes.change_unordered(owner, command).await.and_then(appended) {
            Ok((validity, uids)) => {
                uidvalidity = validity;
                all.extend(uids);
            }
            Err(error) => {
                let made = Made { whole, folder, uids: all.into_iter().collect() };
                return Err(undo::after(error, mailboxes, owner, made).await);
            }
        }
    }
    Ok((uidvalidity, all))
}

fn appended(reply: Reply) -> Result<(u32, Vec<Uid>), StoreError> {
    match reply {
        Reply::Appended { uidvalidity, uids, .. } => Ok((uidvalidity, uids.iter().collect())),
        _ => Err(StoreError::Internal),
    }
}

/// As [`append`], to the folder that has this name by then.
///
/// # Errors
/// As [`append`].
pub async fn append_by_name(
    mailboxes: &Mailboxes,
    owner: &Account,
    name: String,
    messages: Vec<NewMessage>,
) -> Result<(u32, Vec<Uid>), StoreError> {
    let account = owner.id;
    if messages.len() <= APPENDED_AT_ONCE_MAX {
        let command = MailboxCommand::AppendByName { account, name, messages };
        return appended(mailboxes.change_unordered(owner, command).await?);
    }
    // All parts go to one folder.
    let folder = mailboxes.look_up(owner.shard, |from| model::mailbox::view::folder_id(from, account, &name)).await?;
    append(mailboxes, owner, folder.ok_or(StoreError::NonExistent)?, messages).await
}

fn order(at: usize, last: usize) -> PartOrder {
    match at {
        0 => PartOrder::First,
        at if at == last => PartOrder::Last,
        _ => PartOrder::Middle,
    }
}

fn copied(reply: Reply) -> Result<Copied, StoreError> {
    match reply {
        Reply::Copied { uidvalidity, from, to, .. } => {
            Ok(Copied { uidvalidity, pairs: from.iter().zip(to.iter()).collect(), is_partial: false })
        }
        _ => Err(StoreError::Internal),
    }
}

#[cfg(test)]
mod tests {
    use super::super::sample::Sample;
    use super::*;
    use model::mailbox::view::folder_id;

    #[test]
    fn a_set_is_cut_by_the_messages_that_exist() {
        let mut sample = Sample::new();
        sample.append("INBOX", &["one", "two", "three", "four", "five"]);
        let folder = folder_id(sample.rows(), sample.account, "INBOX").unwrap().unwrap();
        let cut = |uids, most| cut(sample.rows(), sample.account, folder, &uids, most).unwrap();
        let all = UidSet::from_ranges([(1, u32::MAX)]);
        let ranges: Vec<_> = cut(all.clone(), 2).iter().map(|part| part.ranges().to_vec()).collect();
        assert_eq!(ranges, [vec![(1, 2)], vec![(3, 4)], vec![(5, 5)]]);
        assert_eq!(cut(UidSet::from_ranges([(2, 2), (4, 4)]), 2).len(), 1);
        assert_eq!(cut(UidSet::from_ranges([(7, 9)]), 2), [UidSet::new()]);
        assert!(
            PartOf::Files.may_exceed(&all)
                && !PartOf::Files.may_exceed(&UidSet::from_ranges([(1, FILES_PER_ENTRY as u32)]))
        );
    }

    #[test]
    fn parts_are_first_middle_and_last() {
        assert_eq!([0, 1, 2].map(|at| order(at, 2)), [PartOrder::First, PartOrder::Middle, PartOrder::Last]);
        assert_eq!([0, 1].map(|at| order(at, 1)), [PartOrder::First, PartOrder::Last]);
    }
}
