//! Whether a Junk digest or a list of held spam has reached somebody in a local account.
//!
//! If the account's mail may go elsewhere, even as a copy, perhaps nobody reads its inbox, so only opening or removing
//! that very message counts. No script runs on it that could do so.
//!
//! A digest that is forwarded has the null sender, so nobody learns of a bounce, and a remote host's acceptance
//! confirms nothing.

use crate::delivery::onward::Forwarding;
use crate::delivery::plan::caused_by;
use crate::delivery::plan::enqueue::sibling;
use mail_core::accounts::{Account, account_of};
use mail_core::runner::Outcome;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::digest::ledger::{HeldLedger, Ledger, Receipt, Sending, unconfirmed_id};
use mail_mailbox::read_group;
use model::directory::forward;
use model::directory::view::Target;
use model::mailbox::deliver::{delivered_to, has_delivered};
use model::mailbox::name::INBOX;
use model::mailbox::row::{self, SpecialUse};
use model::mailbox::view;
use model::queue::row::QueueRow;
use model::{AccountId, Flags, GroupId, MessageId, Read, ReadError, UnixMillis};
use protocols_base::retention::{self, Defaults};
use protocols_base::store::StoreError;

/// What has become of a message in one account.
#[derive(Clone, Copy, Debug, PartialEq)]
enum State {
    Missing,
    /// Delivered to another folder and not read there, or perhaps expired.
    Elsewhere,
    InInbox,
    /// Read, deleted or moved by a user.
    Noticed,
}

/// Finds and records receipts.
pub struct Receipts<'a> {
    pub filter: &'a SpamFilter,
    pub forwarding: Forwarding<'a>,
}

impl Receipts<'_> {
    /// Records how far the awaited digests have got with the owner or the local `targets`.
    pub async fn confirm_digests(&self, owner: &Account, targets: &[AccountId]) -> Outcome {
        for (id, recorded) in awaited_digests(self.filter, owner.shard, owner.id).await? {
            let own = self.receipt(&[owner.id], &[stored_id(id, owner.id)]).await?;
            // The row of the local targets follows that of the remote ones.
            let receipt = own.max(self.receipt(targets, &[id, sibling(id, 1)]).await?);
            if receipt > recorded {
                let mark = if receipt == Receipt::Confirmed { id } else { unconfirmed_id(id) };
                let marked = self.forwarding.shards.record(owner.shard, mark, &[owner.id]).await;
                marked.map_err(|reply| format!("the receipt of a Junk digest was not recorded: {reply}"))?;
            }
        }
        Ok(())
    }

    /// How far the list of held spam `id` has got with the local ones among `targets`.
    pub async fn receipt_of_list(&self, targets: Vec<Target>, id: MessageId) -> Result<Receipt, StoreError> {
        let readers = self.forwarding.readers(None, targets).await.map_err(|_| StoreError::Unavailable)?;
        let accounts = Vec::from_iter(readers.iter().filter_map(account_of));
        self.receipt(&accounts, &[id]).await
    }

    /// For a queued message that a remote host has taken: if it is a digest or a list of held spam, records that.
    /// After a failure its mail is listed again.
    pub async fn note_relayed_digest(&self, message: MessageId, row: &QueueRow) {
        let filter = self.filter;
        if let Err(error) = HeldLedger::record_receipt(filter, message, Receipt::Unconfirmed).await {
            tracing::warn!(id = %message, %error, "failed to record whether a list of held spam has arrived");
        }
        let original = row.recipients.first().and_then(|first| first.original.as_deref()?.split_once(';'));
        let Some((_, address)) = original else { return };
        let Ok(Some((account, owner))) = filter.node.directory.account(address) else { return };
        let Ok(awaited) = awaited_digests(filter, owner.shard, account).await else { return };
        // The rows of one message differ in the last byte of their ids.
        let Some((id, Receipt::Missing)) = awaited.into_iter().find(|(id, _)| id.0[..15] == message.0[..15]) else {
            return;
        };
        if let Err(reply) = self.forwarding.shards.record(owner.shard, unconfirmed_id(id), &[account]).await {
            tracing::warn!(%id, %reply, "failed to record the delivery of a Junk digest");
        }
    }

    /// The best receipt of a message under one of `ids`, among the accounts that are enabled now.
    async fn receipt(&self, accounts: &[AccountId], ids: &[MessageId]) -> Result<Receipt, StoreError> {
        let filter = self.filter;
        let mut best = Receipt::Missing;
        for &account in accounts {
            let holder = filter.node.directory.account_by_id(account).map_err(|_| StoreError::Unavailable)?;
            let Some(holder) = holder.filter(|holder| holder.enabled) else { continue };
            let (directory, filters, ids) =
                (filter.node.directory.clone(), self.forwarding.filters.cloned(), ids.to_vec());
            let (defaults, now) = (filter.retention_defaults(), filter.node.clock.now());
            let read = read_group(&filter.node.cluster, holder.shard, move |from| {
                for id in ids {
                    match state_of(from, account, id, &defaults, now)? {
                        State::Missing => {}
                        State::Elsewhere => return Ok(Receipt::Unconfirmed),
                        State::Noticed => return Ok(Receipt::Confirmed),
                        State::InInbox => {
                            let forward = directory.with_rows(|rows| forward::of(rows, account))?;
                            let is_diverted = forward.is_some()
                                || filters.as_ref().map_or(Ok(false), |it| it.may_divert(from, account))?;
                            return Ok(if is_diverted { Receipt::Unconfirmed } else { Receipt::Confirmed });
                        }
                    }
                }
                Ok(Receipt::Missing)
            });
            best = best.max(read.await?);
            if best == Receipt::Confirmed {
                break;
            }
        }
        Ok(best)
    }
}

fn state_of(
    from: &dyn Read,
    account: AccountId,
    id: MessageId,
    defaults: &Defaults,
    now: UnixMillis,
) -> Result<State, ReadError> {
    let Some((folder, uid)) = delivered_to(from, id, account)? else { return Ok(State::Missing) };
    let state = row::state(from, account, folder, uid)?;
    if state.as_ref().is_some_and(|state| state.flags.intersects(Flags::SEEN | Flags::DELETED)) {
        return Ok(State::Noticed);
    }
    if row::folder_id(from, account, INBOX)? != Some(folder) {
        return Ok(State::Elsewhere);
    }
    if state.is_some() {
        return Ok(State::InInbox);
    }
    let Some(inbox) = row::folder(from, account, folder)? else { return Ok(State::Elsewhere) };
    let kept_seconds = defaults.seconds(&inbox, retention::choice(from, account, folder)?);
    let may_have_expired = kept_seconds.is_some_and(|kept| now.saturating_sub(id.millis()).div_ceil(1000) >= kept);
    Ok(if may_have_expired { State::Elsewhere } else { State::Noticed })
}

/// The id under which the owner's inbox gets the digest `id`. A delivery under `id` itself would count.
pub fn stored_id(id: MessageId, account: AccountId) -> MessageId {
    caused_by(id, account, "unread digest")
}

/// The digests that have been begun and may still be confirmed, with what is recorded of each.
async fn awaited_digests(
    spam: &SpamFilter,
    shard: GroupId,
    account: AccountId,
) -> Result<Vec<(MessageId, Receipt)>, StoreError> {
    let read = read_group(&spam.node.cluster, shard, move |from| {
        let Some(junk) = view::special(from, account, Some(SpecialUse::Junk))? else { return Ok(Vec::new()) };
        let (ledger, _) = Ledger::read(from, account, &junk)?;
        let mut awaited =
            Vec::from_iter(ledger.listed.iter().filter_map(|it| Some((it.awaited?, Receipt::Unconfirmed))));
        if let Some(Sending { id, .. }) = ledger.sending {
            let has_arrived = has_delivered(from, unconfirmed_id(id), account)?;
            awaited.push((id, if has_arrived { Receipt::Unconfirmed } else { Receipt::Missing }));
        }
        Ok(awaited)
    });
    read.await
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_mailbox::sample::Sample;
    use model::mailbox::journal::Kind;
    use model::mailbox::object::ObjectChanges;
    use model::mailbox::{LocalRecipient, MailboxCommand, Rules, StoreMode};
    use model::{BodyHash, BodyRef, FolderId, UidSet};

    const START: UnixMillis = 1_000_000_000_000;
    const DAY: u64 = 24 * 3600 * 1000;

    /// The folder has the digest under UID 1, and a later message.
    fn delivered(name: &str) -> (Sample, FolderId) {
        let mut sample = Sample::by(Rules::Format5);
        let hash = BodyHash(*blake3::hash(b"digest").as_bytes());
        let body = BodyRef { hash, size: 6, inline: Some("digest".into()) };
        assert_eq!(at(&sample, START), State::Missing);
        let recipients = vec![LocalRecipient { account: sample.account, folder: Some(name.to_owned()) }];
        sample.apply(MailboxCommand::Deliver { message: MessageId::new(START, [1; 10]), body, recipients });
        sample.append(name, &["later"]);
        let folder = row::folder_id(sample.rows(), sample.account, name).unwrap().unwrap();
        (sample, folder)
    }

    fn at(sample: &Sample, now: UnixMillis) -> State {
        let defaults = Defaults { folders: Vec::new(), junk_seconds: None };
        state_of(sample.rows(), sample.account, MessageId::new(START, [1; 10]), &defaults, now).unwrap()
    }

    #[test]
    fn only_reading_the_digest_itself_counts() {
        for (name, unread) in [(INBOX, State::InInbox), ("Junk", State::Elsewhere)] {
            let (mut sample, folder) = delivered(name);
            for (uid, expected) in [(2, unread), (1, State::Noticed)] {
                let (account, uids, keywords) = (sample.account, UidSet::range(uid, uid), Vec::new());
                let (mode, flags, unchanged_since) = (StoreMode::Add, Flags::SEEN, None);
                sample.apply(MailboxCommand::Store { account, folder, uids, mode, flags, keywords, unchanged_since });
                assert_eq!(at(&sample, START), expected, "{name} {uid}");
            }
        }
    }

    #[test]
    fn a_digest_that_has_left_the_inbox_counts_unless_it_may_have_expired() {
        let (mut sample, source) = delivered(INBOX);
        let (account, uids) = (sample.account, UidSet::range(1, 1));
        let destination = row::folder_id(sample.rows(), account, "Trash").unwrap().unwrap();
        sample.apply(MailboxCommand::Copy { account, source, destination, uids, remove: true });
        assert_eq!(at(&sample, START + DAY), State::Noticed);
        let changes = Vec::from_iter(retention::change(sample.rows(), account, source, Some(1)).unwrap());
        let changes = ObjectChanges { kind: Kind::RETENTION, if_in_state: None, changes };
        sample.apply(MailboxCommand::Objects { account, changes });
        assert_eq!([at(&sample, START + DAY / 2), at(&sample, START + DAY)], [State::Noticed, State::Elsewhere]);
    }
}
