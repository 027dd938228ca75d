//! What became of each recipient of a submission (RFC 8621 section 7, `deliveryStatus`).
//!
//! The queue's row ends with the last result, so results are stored in the submission before, by compare-and-set. Other
//! recipients are read from the queue. A submission's id is derived from those of its queued messages.

use super::Kept;
use super::get::messages;
use crate::object::encoded;
use model::limits::{OBJECT_BYTES_MAX, REPLY_TEXT_BYTES_MAX};
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, object};
use model::mailbox::submission::{Effect, SubmissionChange, SubmissionChanges};
use model::queue::row::{Progress, QueueRecipient};
use model::queue::{submitter, view};
use model::{AccountId, MessageId, Read, ReadError, hex};
use protocols_base::address::Address;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Property of a stored submission: [`Results`].
const RESULTS: &str = "results";
/// Property of a stored submission: the messages whose results are complete, although their rows may still exist.
const FINISHED: &str = "finished";
/// Property of a stored submission: [`super::Prepared::overlaps`].
pub(super) const OVERLAPS: &str = "overlaps";
/// Bytes of a reply's codes, which are never cut.
const CODES_BYTES: usize = "550 5.999.999".len();

#[derive(Clone, Copy, Debug, PartialEq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
enum Delivered {
    Queued,
    Yes,
    No,
    Unknown,
}

/// `delivered` and `smtpReply`.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
struct Status(Delivered, String);

/// By the [`normalized`] addresses of the envelope.
type Results = BTreeMap<String, Status>;

impl Status {
    /// The queue's text is a reply, after the name of the host if that is another, or the reason for a hold.
    fn of(recipient: &QueueRecipient) -> Status {
        let text = recipient.last_text.as_str();
        let is_reply = |rest: &&str| matches!(rest.as_bytes(), [b'2'..=b'5', b'0'..=b'9', b'0'..=b'9', b' ', ..]);
        let after_colons = text.match_indices(": ").filter_map(|(at, _)| text.get(at + 2..));
        let reply = std::iter::once(text).chain(after_colons).find(is_reply);
        let (delivered, codes) = match recipient.progress {
            Progress::Pending
            | Progress::PendingFor(_)
            | Progress::PendingVia(..)
            | Progress::PendingHandover(_)
            | Progress::PendingThrough(_)
            | Progress::PendingWithheld(_)
            | Progress::PendingArchive(_)
            | Progress::PendingAs { .. }
            | Progress::PendingOnce { .. } => {
                if text.is_empty() {
                    return Status(Delivered::Queued, "250 2.0.0 queued".into());
                }
                (Delivered::Queued, "451 4.0.0")
            }
            Progress::Failed => (Delivered::No, "554 5.0.0"),
            Progress::Delivered if reply == Some(text) => (Delivered::Yes, "250 2.0.0"),
            Progress::Delivered => (Delivered::Unknown, "250 2.0.0"),
        };
        Status(delivered, reply.map_or_else(|| format!("{codes} {text}"), str::to_owned))
    }

    /// Adds another member of a list. Mixed results are `unknown`, with the reply of a failure.
    fn merge(&mut self, other: &Status) {
        let rank = |status: &Status| (status.0 == Delivered::Queued, !status.1.starts_with('2'));
        if rank(other) > rank(self) {
            self.1.clone_from(&other.1);
        }
        self.0 = match (self.0, other.0) {
            (Delivered::Queued, _) | (_, Delivered::Queued) => Delivered::Queued,
            (one, other) if one == other => one,
            _ => Delivered::Unknown,
        };
    }
}

/// The id of the submission that queues a message. The ids of its messages differ only in their last two bytes.
pub(super) fn submission_id(message: MessageId) -> String {
    let [shared @ .., _, _] = message.0;
    hex::encode(&shared)
}

/// The account that has a submission for a queued message.
///
/// # Errors
/// When rows cannot be read.
pub fn account_of(rows: &dyn Read, message: MessageId) -> Result<Option<AccountId>, ReadError> {
    let Some(account) = submitter::of(rows, message)? else { return Ok(None) };
    Ok(object(rows, account, Kind::SUBMISSION, submission_id(message).as_bytes())?.map(|_| account))
}

/// The command that stores the final results among `recipients`; for pending ones it only changes the state, so that
/// clients look again. `None` when the submission was destroyed.
///
/// # Errors
/// When rows cannot be read.
pub fn record(
    rows: &dyn Read,
    account: AccountId,
    message: MessageId,
    recipients: &[QueueRecipient],
) -> Result<Option<MailboxCommand>, ReadError> {
    let id = submission_id(message).into_bytes();
    let Some(row) = object(rows, account, Kind::SUBMISSION, &id)? else { return Ok(None) };
    let mut kept: Kept = serde_json::from_slice(&row.value).unwrap_or_default();
    let is_final = |to: &&QueueRecipient| !to.progress.is_pending();
    let queued = view::message(rows, message)?.map(|row| row.recipients).unwrap_or_default();
    let done = Vec::from_iter(queued.iter().chain(recipients).filter(is_final));
    let addresses = BTreeSet::from_iter(done.iter().map(|to| (&to.address, &to.original)));
    if queued.iter().all(|to| addresses.contains(&(&to.address, &to.original)))
        && let Value::Object(finished) = kept.entry(FINISHED).or_insert_with(|| json!({}))
    {
        finished.insert(message.to_hex(), true.into());
    }
    let results = results_with(&kept, done.into_iter());
    let action = ObjectAction::Update { value: encoded_with(kept, results), unchanged_since: Some(row.changed) };
    let changes = vec![SubmissionChange { object: ObjectChange { id, action }, effect: Effect::Nothing }];
    Ok(Some(MailboxCommand::Submissions { account, changes: SubmissionChanges { if_in_state: None, changes } }))
}

/// Cuts the replies until the submission fits into an object.
fn encoded_with(mut kept: Kept, mut results: Results) -> bytes::Bytes {
    let mut bytes_max = REPLY_TEXT_BYTES_MAX;
    loop {
        for Status(_, reply) in results.values_mut() {
            reply.truncate(reply.floor_char_boundary(bytes_max));
        }
        kept.insert(RESULTS.into(), json!(results));
        let value = encoded(&kept);
        bytes_max /= 2;
        if value.len() <= OBJECT_BYTES_MAX || bytes_max < CODES_BYTES {
            return value;
        }
    }
}

/// The property `deliveryStatus`.
pub(super) fn property(rows: &dyn Read, kept: &Kept) -> Result<Map<String, Value>, ReadError> {
    let mut queued = Vec::new();
    let is_open =
        |message: &MessageId| kept.get(FINISHED).and_then(|finished| finished.get(message.to_hex())).is_none();
    for message in messages(kept).into_iter().filter(is_open) {
        queued.extend(view::message(rows, message)?.into_iter().flat_map(|row| row.recipients));
    }
    let (results, otherwise) = match kept.get("isCancelled") {
        Some(Value::Bool(true)) => (Results::new(), Status(Delivered::No, "554 5.0.0 canceled by the sender".into())),
        _ => (
            results_with(kept, queued.iter()),
            Status(Delivered::Unknown, "250 2.0.0 accepted, no result recorded".into()),
        ),
    };
    let show = |email: &str| {
        let Status(delivered, reply) = results.get(&normalized(email)).unwrap_or(&otherwise);
        (email.to_owned(), json!({ "smtpReply": reply, "delivered": delivered, "displayed": "unknown" }))
    };
    Ok(addresses(kept).map(show).collect())
}

fn addresses(kept: &Kept) -> impl Iterator<Item = &str> {
    let recipients = kept.get("envelope").and_then(|envelope| envelope["rcptTo"].as_array());
    recipients.into_iter().flatten().filter_map(|to| to["email"].as_str())
}

fn normalized(email: &str) -> String {
    Address::parse(email).map_or_else(|_| email.to_owned(), |address| address.to_string()).to_lowercase()
}

/// The stored results and those of queue recipients, which count for their address and their lists.
fn results_with<'a>(kept: &Kept, recipients: impl Iterator<Item = &'a QueueRecipient>) -> Results {
    let mut results = kept.get(RESULTS).and_then(|results| Results::deserialize(results).ok()).unwrap_or_default();
    let named = BTreeSet::from_iter(addresses(kept).map(normalized));
    let overlaps: Vec<(&str, &str)> = kept.get(OVERLAPS).and_then(|all| Vec::deserialize(all).ok()).unwrap_or_default();
    for to in recipients {
        let status = Status::of(to);
        let original = to.original.as_deref().and_then(|original| Some(original.split_once(';')?.1));
        let later = overlaps.iter().filter(|(address, _)| *address == to.address).map(|(_, alias)| *alias);
        let names = later.chain(original).chain([to.address.as_str()]);
        for name in names.map(normalized).filter(|name| named.contains(name)) {
            results.entry(name).or_insert_with(|| status.clone()).merge(&status);
        }
    }
    results
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_thousand_long_replies_fit_into_a_submission() {
        let recipients = Vec::from_iter((0..1_000).map(|number| QueueRecipient {
            address: format!("first.last.{number}@department.example.net"),
            original: None,
            notify: Default::default(),
            progress: Progress::Failed,
            last_text: format!("retry time exceeded; last error: mx.example.net (sts): 452 4.2.2 {}", "é".repeat(450)),
        }));
        let named = Vec::from_iter(recipients.iter().map(|to| json!({ "email": to.address, "parameters": null })));
        let kept = Kept::from_iter([("envelope".to_owned(), json!({ "rcptTo": named }))]);
        let value = encoded_with(kept.clone(), results_with(&kept, recipients.iter()));
        assert!(value.len() <= OBJECT_BYTES_MAX);
        let stored = results_with(&serde_json::from_slice(&value).unwrap(), std::iter::empty());
        let is_right = |status: &&Status| status.0 == Delivered::No && status.1.starts_with("452 4.2.2 éé");
        assert_eq!(stored.values().filter(is_right).count(), 1_000);
    }
}
