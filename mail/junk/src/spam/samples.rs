//! Turns messages into samples, and proposes changes to the filter's rows.

use crate::limits::spam::samples::MESSAGE_KEY_WORDS;
use crate::spam::FilterNode;
use crate::spam::follower::Follower;
use cluster::ProposeError;
use mail_core::directory::normalise_address;
use mail_core::ids;
use mail_core::replication::propose::propose_in_directory;
use model::directory::DirectoryCommand;
use model::directory::spam::{AddressHash, Label, MessageKey, Origin, Sample, SpamCommand};
use model::limits::{CORRESPONDENTS_PER_ENTRY_MAX, SPAM_FEATURES_MAX, SPAM_SAMPLES_PER_ENTRY_MAX};
use model::{AccountId, Reply};
use spam::{Excerpt, Features};
use std::sync::Arc;

/// The samples in the directory, and the model that this node has trained on them. Clones share it.
#[derive(Clone)]
pub struct Samples {
    pub(super) node: Arc<FilterNode>,
    pub(super) follower: Arc<Follower>,
}

const _: () = assert!(spam::limits::FEATURES_MAX <= SPAM_FEATURES_MAX);

/// The sample of a message. `sender` is its author, if authenticated.
pub fn sample(
    excerpt: &Excerpt,
    account: Option<AccountId>,
    label: Label,
    origin: Origin,
    sender: Option<AddressHash>,
) -> Sample {
    let (message, features) = (message_key(excerpt), spam::prior::sample_features(excerpt).into_hashes());
    Sample { account, message, label, origin, sender, features_version: Features::VERSION, features }
}

/// Identifies a message whatever its line endings and trace fields. Keys are stored, so this must not change.
pub fn message_key(excerpt: &Excerpt) -> MessageKey {
    let mut hasher = blake3::Hasher::new();
    hasher.update(excerpt.message_id.as_deref().unwrap_or_default());
    let authors = excerpt.authors.iter().map(|author| author.address.as_str());
    let text = excerpt.text.split_whitespace().take(MESSAGE_KEY_WORDS);
    for word in authors.chain(excerpt.subject.split_whitespace()).chain(text) {
        hasher.update(b" ").update(word.as_bytes());
    }
    MessageKey(truncated(hasher.finalize()))
}

/// The same for all spellings of an address. Hashes are stored, so this must not change.
pub fn address_hash(address: &str) -> AddressHash {
    let normalised = normalise_address(address).unwrap_or_else(|_| address.to_lowercase());
    AddressHash(u64::from_be_bytes(truncated(blake3::hash(normalised.as_bytes()))))
}

fn truncated<const BYTES: usize>(hash: blake3::Hash) -> [u8; BYTES] {
    std::array::from_fn(|index| hash.as_bytes()[index])
}

/// A label in metrics and in JSON.
pub fn label_name(label: Label) -> &'static str {
    match label {
        Label::Ham => "ham",
        Label::Spam => "spam",
    }
}

/// An origin in metrics and in JSON.
pub fn origin_name(origin: Origin) -> &'static str {
    match origin {
        Origin::Correction => "correction",
        Origin::Answered => "answered",
        Origin::Kept => "kept",
        Origin::Import => "import",
        Origin::Trap => "trap",
        Origin::Operator => "operator",
    }
}

impl Samples {
    /// Stores any number of samples, in order. Returns how many were new or replaced another.
    ///
    /// # Errors
    /// As [`FilterNode::propose`]. Some may have been stored; repeating them does no harm.
    pub async fn learn(&self, samples: Vec<Sample>) -> Result<u64, ProposeError> {
        let mut stored = 0;
        // The reply has one count, and the metric needs it by label and origin.
        let runs: Vec<_> = samples.chunk_by(|a, b| (a.label, a.origin) == (b.label, b.origin)).collect();
        for run in runs {
            let names = (label_name(run[0].label), origin_name(run[0].origin));
            for samples in run.chunks(SPAM_SAMPLES_PER_ENTRY_MAX) {
                let count = self.propose_counted(SpamCommand::Learn { samples: samples.to_vec() }).await?;
                (0..count).for_each(|_| self.node.metrics.spam.samples.increment(names));
                stored += count;
            }
        }
        Ok(stored)
    }

    /// Removes an owner's samples of these messages. Returns how many there were.
    ///
    /// # Errors
    /// As [`FilterNode::propose`].
    pub async fn forget(&self, account: Option<AccountId>, messages: Vec<MessageKey>) -> Result<u64, ProposeError> {
        let mut removed = 0;
        for messages in messages.chunks(SPAM_SAMPLES_PER_ENTRY_MAX) {
            removed += self.propose_counted(SpamCommand::Forget { account, messages: messages.to_vec() }).await?;
        }
        Ok(removed)
    }

    /// Removes all samples and marked senders of an owner. Returns how many samples there were.
    ///
    /// # Errors
    /// As [`FilterNode::propose`].
    pub async fn forget_owner(&self, account: Option<AccountId>) -> Result<u64, ProposeError> {
        self.propose_counted(SpamCommand::ForgetOwner { account }).await
    }

    /// Records addresses that an account has written to.
    ///
    /// # Errors
    /// As [`FilterNode::propose`].
    pub async fn add_correspondents(
        &self,
        account: AccountId,
        addresses: Vec<AddressHash>,
    ) -> Result<(), ProposeError> {
        for addresses in addresses.chunks(CORRESPONDENTS_PER_ENTRY_MAX) {
            self.node.propose(SpamCommand::AddCorrespondents { account, addresses: addresses.to_vec() }).await?;
        }
        Ok(())
    }

    async fn propose_counted(&self, command: SpamCommand) -> Result<u64, ProposeError> {
        Ok(if let Reply::Counted { messages } = self.node.propose(command).await? { messages } else { 0 })
    }
}

impl FilterNode {
    /// Proposes one entry, and retries it through elections.
    ///
    /// # Errors
    /// When the directory accepts no writes.
    pub async fn propose(&self, command: SpamCommand) -> Result<Reply, ProposeError> {
        let (operation, command) = (ids::operation(self.clock.now()), DirectoryCommand::Spam(command));
        propose_in_directory(&self.cluster, operation, command).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copies_of_a_message_share_a_key_and_other_messages_do_not() {
        let key = |text: &str| message_key(&Excerpt::of(text.as_bytes()));
        let file = "From: a@example.net\nMessage-ID: <1@example.net>\nSubject: Lunch\n\nAt noon,\nas always.\n";
        assert_eq!(key(file), key(&format!("Received: by mx.example.org\n{file}").replace('\n', "\r\n")));
        for (old, new) in [("a@", "b@"), ("<1", "<2"), ("Lunch", "Dinner"), ("noon", "one")] {
            assert_ne!(key(file), key(&file.replace(old, new)), "{new}");
        }
    }

    #[test]
    fn spellings_of_an_address_share_a_hash() {
        assert_eq!(address_hash("Ann@XN--BCHER-KVA.example"), address_hash("ann@bücher.example"));
        assert_ne!(address_hash("bob@bücher.example"), address_hash("ann@bücher.example"));
    }
}
