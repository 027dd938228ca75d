//! Whether a Junk digest or a list of held spam has reached somebody in a local account.
//!
//! If the account's mail may go elsewhere, even as a copy, perhaps nobody reads its inbox, so only opening or removing
//! that very message counts. No script runs on it that could do so.

use super::Delivery;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::digest::Receipt;
use model::directory::forward;
use model::mailbox::deliver::delivered_to;
use model::mailbox::name::INBOX;
use model::mailbox::row;
use model::{AccountId, Flags, MessageId, Read, ReadError, UnixMillis};
use protocols::imap::store::StoreError;
use protocols::jmap::retention::{self, Defaults};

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

impl Delivery {
    /// The best receipt of a message under one of `ids`, among the accounts that are enabled now.
    pub(super) async fn receipt(
        &self,
        filter: &SpamFilter,
        accounts: &[AccountId],
        ids: &[MessageId],
    ) -> Result<Receipt, StoreError> {
        let mut best = Receipt::Missing;
        for &account in accounts {
            let holder = filter.directory.account_by_id(account).map_err(|_| StoreError::Unavailable)?;
            let Some(holder) = holder.filter(|holder| holder.enabled) else { continue };
            let (directory, filters, ids) = (filter.directory.clone(), self.filters.clone(), ids.to_vec());
            let (defaults, now) = (filter.retention_defaults(), filter.clock.now());
            let read = filter.read_shard(holder.shard, move |from| {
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

#[cfg(test)]
mod tests {
    use super::*;
    use mail_mailbox::mailbox::sample::Sample;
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
        let defaults = Defaults { is_supported: true, folders: Vec::new(), junk_seconds: None };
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
