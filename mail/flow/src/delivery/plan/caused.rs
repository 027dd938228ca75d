//! The ids of what a message causes. A retry must not redirect or answer a second time, so each id is a hash of its
//! cause, and a shard takes an id once (I7, I8). Pure.

use crate::recipients::LocalTarget;
use mail_core::directory::fold;
use model::{AccountId, MessageId, codec};
use protocols::sieve::{NewMail, Purpose};
use serde::Serialize;

/// The id of what a message causes in an account: the same when the delivery is tried again. Its last byte is left to
/// [`super::enqueue::rows`].
pub fn caused_by(cause: MessageId, account: AccountId, what: impl Serialize) -> MessageId {
    let mut random = [0; 10];
    blake3::Hasher::new().update(&codec::encode(&(cause, account, what))).finalize_xof().fill(&mut random);
    MessageId::new(cause.millis(), random)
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

    #[test]
    fn what_a_message_causes_has_one_id_for_each_account_and_purpose() {
        let cause = MessageId::new(9, [1; 10]);
        let id = |account, what| caused_by(cause, AccountId(account), what);
        assert_eq!((id(1, "a"), id(1, "a").millis()), (id(1, "a"), 9));
        assert!(id(1, "a") != id(1, "b") && id(1, "a") != id(2, "a"));
    }
}
