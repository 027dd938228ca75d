//! The ids of what a message causes, and those under which mailboxes record it (I7, I8). Pure.
//!
//! A retry must not redirect or answer a second time, so each id is a hash of its cause. After a recovery, two
//! histories of a shard may each have queued a waiting copy or a redirect, in different rows. A mailbox must still take
//! it once, so a record that rows share depends neither on a row's id, nor on how a handover groups its copies, nor on
//! the way by which a copy has come.

use crate::limits::HANDOVER_RECORD_MS;
use crate::recipients::LocalTarget;
use mail_core::directory::fold;
use model::queue::row::Record;
use model::{AccountId, MessageId, UnixMillis, codec};
use protocols_sieve::{NewMail, Purpose};
use serde::Serialize;

/// Of the waiting copies of a message, and the cause of its redirects and reports, from whichever of its rows. `own` is
/// that row's record. Shards forget a record by the time in its id, so that is never in the past.
pub fn of_row(mut row: MessageId, own: Option<Record>, now: UnixMillis) -> Record {
    if let Some(own) = own.filter(|own| own.id.millis() > now) {
        return own;
    }
    // The rows of one message differ in the last byte of their ids.
    row.0[15] = 0;
    let periods = now.saturating_sub(row.millis()) / HANDOVER_RECORD_MS + 1;
    let at = row.millis() + periods * HANDOVER_RECORD_MS;
    first(caused_by(MessageId::new(at, [0; 10]), AccountId(0), ("handover record", row)))
}

/// An account redirects a message to a target once, whichever copy reaches it first. `what` is as in the row's id.
pub fn of_redirect(cause: Record, account: AccountId, what: (&str, &Option<String>, bool)) -> Record {
    Record { root: cause.root, id: id_of_redirect(cause.root, account, what) }
}

/// Of a message that a script has written as its `number`th.
pub fn of_mail(cause: Record, target: &LocalTarget, (number, mail): (usize, &NewMail)) -> Record {
    // Only the first copy to arrive gets such a response.
    let is_once = matches!(mail.purpose, Purpose::Vacation { seconds, .. } if seconds > 0);
    first(id_of_mail(if is_once { cause.root } else { cause.id }, target, (number, mail)))
}

/// Of the copy that the owner keeps of such a message.
pub fn of_own_copy(cause: Record, target: &LocalTarget, mail: (usize, &NewMail)) -> MessageId {
    caused_by(id_of_mail(cause.id, target, mail), target.account, "own copy")
}

/// Of a report about `facts`. It is a message of its own: its redirects share nothing with those of its cause.
pub fn of_report(cause: Record, facts: impl Serialize) -> Record {
    let root = caused_by(cause.id, AccountId(0), ("report", facts));
    Record { root, id: caused_by(root, AccountId(0), "report") }
}

/// Of an attempt that keeps no copy of a row's message, and has yet to queue its redirects or its rejection.
pub fn of_passing(row: MessageId) -> MessageId {
    caused_by(row, AccountId(0), "passing")
}

/// Of such an attempt's intent to redirect to a target.
pub fn of_intent(row: MessageId, account: AccountId, to: &str) -> MessageId {
    caused_by(row, account, ("intent", fold(to)))
}

fn first(id: MessageId) -> Record {
    Record { root: id, id }
}

/// The id of what a message causes in an account: the same when the delivery is tried again. Its last byte is left to
/// [`super::enqueue::rows`].
pub fn caused_by(cause: MessageId, account: AccountId, what: impl Serialize) -> MessageId {
    hashed_id(cause.millis(), &codec::encode(&(cause, account, what)))
}

/// An id with the time `at`, whose other bytes are a hash of `name`.
pub fn hashed_id(at: UnixMillis, name: &[u8]) -> MessageId {
    let mut random = [0; 10];
    blake3::Hasher::new().update(name).finalize_xof().fill(&mut random);
    MessageId::new(at, random)
}

/// The id of a redirect, by its folded target and what its lineage says of the message.
pub fn id_of_redirect(cause: MessageId, account: AccountId, what: (&str, &Option<String>, bool)) -> MessageId {
    let (to, message_id, has_left) = what;
    caused_by(cause, account, ("redirect", to, message_id, has_left))
}

/// The id of the message that a run has written as its `number`th. Equal ones for several recipients share it.
pub fn id_of_mail(cause: MessageId, target: &LocalTarget, (number, mail): (usize, &NewMail)) -> MessageId {
    let account = target.account;
    match mail.purpose {
        Purpose::Vacation { key, .. } => caused_by(cause, account, ("vacation", key)),
        Purpose::Rejection => caused_by(cause, account, ("rejection", fold(&target.recipient.to_string()))),
        Purpose::Notification => {
            let to = Vec::from_iter(mail.recipients.iter().map(ToString::to_string));
            caused_by(cause, account, ("notification", number, to, &mail.subject))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::delivery::plan::enqueue::sibling;
    use model::limits::RESUMABLE_FOR_MS;
    use std::collections::BTreeSet;

    fn redirect(cause: Record, account: u64, to: &str) -> Record {
        of_redirect(cause, AccountId(account), (to, &None, false))
    }

    #[test]
    fn a_record_depends_on_the_message_alone_and_outlasts_the_handover() {
        let row = MessageId::new(5, [4; 10]);
        let record = of_row(row, None, 5);
        assert_eq!(of_row(sibling(row, 3), None, 20 * RESUMABLE_FOR_MS), record);
        assert_ne!(of_row(MessageId::new(5, [6; 10]), None, 5), record);
        assert_ne!(of_row(MessageId::new(6, [4; 10]), None, 5), record);
        for now in [0, HANDOVER_RECORD_MS + 4, HANDOVER_RECORD_MS + 5, 3 * HANDOVER_RECORD_MS] {
            assert!([None, Some(record)].iter().all(|own| of_row(row, *own, now).id.millis() > now));
        }
    }

    #[test]
    fn the_record_of_a_redirect_does_not_depend_on_the_way_to_its_account() {
        let root = first(MessageId::new(9, [1; 10]));
        let [one, other] = [1, 2].map(|member| redirect(root, member, "b@example.org"));
        let onward = redirect(one, 3, "c@example.org");
        assert_eq!(redirect(other, 3, "c@example.org"), onward);
        let of_other_message = redirect(first(MessageId::new(9, [2; 10])), 3, "c@example.org");
        let all = [root, one, other, onward, redirect(one, 3, "d@example.org"), of_other_message];
        assert_eq!(BTreeSet::from_iter(all.map(|record| record.id)).len(), all.len());
    }

    #[test]
    fn a_redirect_has_one_record_when_its_origin_is_renewed() {
        let at = |now| redirect(of_row(MessageId::new(5, [4; 10]), None, now), 1, "b@example.org");
        assert_eq!(at(6), at(6 + crate::limits::LINEAGE_PERIOD_MS));
    }

    #[test]
    fn a_redirect_that_waits_again_keeps_its_record() {
        let record = redirect(first(MessageId::new(9, [1; 10])), 1, "list@example.org");
        assert_eq!([2, 3].map(|row| of_row(MessageId::new(5, [row; 10]), Some(record), 6)), [record; 2]);
    }

    #[test]
    fn what_a_message_causes_has_one_id_for_each_account_and_purpose() {
        let cause = MessageId::new(9, [1; 10]);
        let id = |account, what| caused_by(cause, AccountId(account), what);
        assert_eq!((id(1, "a"), id(1, "a").millis()), (id(1, "a"), 9));
        assert!(id(1, "a") != id(1, "b") && id(1, "a") != id(2, "a"));
    }
}
