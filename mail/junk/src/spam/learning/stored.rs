//! Reads the messages in an account's folders as samples.

use super::LearnError;
use crate::limits::spam::learning::HEAD_BYTES_MAX;
use crate::spam::sender::Sender;
use crate::spam::{Learner, sample};
use mail_core::body::beginning;
use mail_core::delegation::{self, Call};
use mail_core::dkim::Source;
use mail_core::optional::Step;
use mail_mailbox::on_blocking_thread;
use mail_mailbox::signals::state::State;
use model::directory::spam::{Label, Origin, Sample};
use model::directory::view::{Target, resolve};
use model::mailbox::row::MessageRow;
use model::mailbox::view::{self, FolderView};
use model::{AccountId, BodyHash, Flags, Read, ReadError, UidSet};
use protocols_base::mime::fields;
use protocols_base::store::StoreError;
use protocols_smtp::received::is_from_owner;
use serde::{Deserialize, Serialize};
use spam::{Excerpt, Verdict};
use std::io;

/// A message of an account.
#[derive(Serialize, Deserialize)]
pub(super) struct Stored {
    pub sample: Sample,
    /// The account or this server wrote it.
    pub is_own: bool,
    /// It got a verdict on arrival, unlike imported mail.
    pub was_judged: bool,
    /// The filter put it in Junk.
    pub was_judged_spam: bool,
}

impl Stored {
    /// Whether the sample shows a mistake of the filter, for the operator's figures. Uploads of old mail do not, nor the
    /// junk keyword that mail programs set on what the filter has junked, nor a user who takes a move back.
    pub fn is_counted(&self) -> bool {
        let contradicts_verdict = self.was_judged_spam != (self.sample.label == Label::Spam);
        self.sample.origin == Origin::Correction && self.was_judged && contradicts_verdict
    }
}

/// For each message, by hash and size, its sample if its body can be read.
#[derive(Serialize, Deserialize)]
pub(super) struct ReadStored {
    pub account: AccountId,
    pub messages: Vec<((BodyHash, u64), Label, Origin)>,
}

impl Call for ReadStored {
    const KIND: &'static str = "spam.samples";
    type Context = Learner;
    type Answer = Vec<Option<Stored>>;

    async fn run(self, learner: Learner) -> Result<Self::Answer, StoreError> {
        let ReadStored { account, messages } = self;
        on_blocking_thread(move || {
            let read =
                messages.into_iter().map(|(body, label, origin)| learner.read_stored(account, body, label, origin));
            Ok(Vec::from_iter(read))
        })
        .await
    }
}

impl Learner {
    /// Runs `call` on a node that has the bodies of an account.
    pub(super) async fn near_mail_of<C: Call<Context = Learner>>(
        &self,
        account: AccountId,
        call: C,
    ) -> Result<C::Answer, LearnError> {
        let answer = match self.node.directory.account_by_id(account).ok().flatten().map(|row| row.shard) {
            Some(shard) => self.node.delegator().call(delegation::Target { shard, account }, call, self).await,
            None => call.run(self.clone()).await,
        };
        answer.map_err(|_| LearnError::Unavailable)
    }

    /// `None` when the body cannot be read, as after it was erased. Blocks.
    fn read_stored(
        &self,
        account: AccountId,
        (hash, size): (BodyHash, u64),
        label: Label,
        origin: Origin,
    ) -> Option<Stored> {
        let read = || -> io::Result<Stored> {
            let body = self.node.cluster.bodies().open_whole(&hash, size)?;
            let head = beginning(&body, HEAD_BYTES_MAX)?;
            let excerpt = Excerpt::read(&mut Source(&body))?;
            let sender = Sender::of_stored(&excerpt, &head);
            // Spam often forges its recipient's address.
            let may_be_forged = !sender.is_authenticated && came_from_outside(&head);
            let is_by_owner =
                !may_be_forged && sender.address.as_ref().is_some_and(|it| self.leads_only_to(it, account));
            let verdict = Verdict::read(&head);
            Ok(Stored {
                sample: sample(&excerpt, Some(account), label, origin, sender.hash()),
                is_own: is_by_owner || is_notice(&head),
                was_judged: verdict.is_some(),
                was_judged_spam: verdict.is_some_and(|verdict| verdict.is_spam),
            })
        };
        let read = Step::Score.run(hash.to_hex(), read)?;
        read.inspect_err(|error| tracing::info!(%error, hash = hash.to_hex(), "failed to read a spam sample")).ok()
    }

    pub(super) fn leads_only_to(&self, address: &str, owner: AccountId) -> bool {
        let Ok(Ok(targets)) = self.node.directory.with_rows(|rows| resolve(rows, address)) else { return false };
        matches!(targets.as_slice(), [Target::Account { account, .. }] if *account == owner)
    }
}

fn came_from_outside(head: &[u8]) -> bool {
    fields(head).any(|field| field.is("Received")) && !is_from_owner(head)
}

/// Whether this server wrote it, as it does bounces and digests, which quote spam. All other mail has been received.
fn is_notice(head: &[u8]) -> bool {
    let has = |name: &str| fields(head).any(|field| field.is(name));
    has("Auto-Submitted") && !has("Received")
}

/// The last `count` messages that entered a folder since `saved_since` (UTC seconds), the latest first, with the flags
/// of their [`State`].
pub fn newest(
    from: &dyn Read,
    account: AccountId,
    folder: &FolderView,
    count: usize,
    saved_since: i64,
) -> Result<Vec<(MessageRow, Flags)>, ReadError> {
    let (mut found, mut end, mut span) = (Vec::new(), folder.row.uidnext, 1_u32);
    // Rows are scanned only forwards, and UIDs have gaps of any size: so in spans that double.
    while end > 1 {
        let start = end.saturating_sub(span).max(1);
        let mut states = view::states_of(from, account, folder.id, &UidSet::range(start, end - 1))?;
        states.drain(..states.len().saturating_sub(count - found.len()));
        let (mut rows, first) = (Vec::new(), states.first().map_or(start, |state| state.uid));
        view::messages_of(from, account, folder.id, &UidSet::range(first, end - 1), &mut |_, row| {
            rows.push(row);
            Ok(())
        })?;
        let flags = states.iter().map(|state| State::of(&folder.row, state.flags).flags);
        found.extend(rows.into_iter().zip(flags).rev());
        if found.len() == count || found.last().is_some_and(|(row, _)| row.saved_at < saved_since) {
            break;
        }
        (end, span) = (start, span.saturating_mul(2));
    }
    found.retain(|(row, _)| row.saved_at >= saved_since);
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_are_found_across_a_gap_in_the_uids() {
        let mut mailbox = mail_mailbox::sample::Sample::new();
        mailbox.append("INBOX", &["1", "22", "333", "4444"]);
        let mut folder = view::folder_by_name(mailbox.rows(), mailbox.account, "INBOX").unwrap().unwrap();
        for uidnext in [5, u32::MAX] {
            folder.row.uidnext = uidnext;
            let sizes = |count, since| {
                let found = newest(mailbox.rows(), mailbox.account, &folder, count, since).unwrap();
                Vec::from_iter(found.iter().map(|(row, _)| row.size))
            };
            assert_eq!((sizes(2, 0), sizes(9, 0), sizes(9, i64::MAX)), (vec![4, 3], vec![4, 3, 2, 1], vec![]));
        }
    }
}
