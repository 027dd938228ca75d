//! Learns or forgets one message that an operator gives. After a batch, await [`crate::spam::Samples::caught_up`].

use super::{Counts, LearnError};
use crate::spam::{Learner, message_key, sample};
use cluster::runtime::blocking;
use model::AccountId;
use model::directory::spam::{Label, Origin};
use spam::Excerpt;

impl Learner {
    /// Learns a message for an account, or for the cluster. A file's sender never counts as authenticated.
    ///
    /// # Errors
    /// Any [`LearnError`].
    pub async fn learn_message(
        &self,
        account: Option<AccountId>,
        message: Vec<u8>,
        label: Label,
    ) -> Result<Counts, LearnError> {
        if !self.node.is_on() {
            return Err(LearnError::Off);
        }
        let read = move || parse(&message).map(|excerpt| sample(&excerpt, account, label, Origin::Operator, None));
        let sample = blocking(read).await??;
        let stored = self.samples.learn(vec![sample]).await?;
        Ok(match label {
            _ if stored == 0 => Counts { known: 1, ..Counts::default() },
            Label::Spam => Counts { spam: 1, ..Counts::default() },
            Label::Ham => Counts { ham: 1, ..Counts::default() },
        })
    }

    /// Returns whether the message was a sample of this owner. Works while the filter is off.
    ///
    /// # Errors
    /// `NotAMessage`, `Unavailable`.
    pub async fn forget_message(&self, account: Option<AccountId>, message: Vec<u8>) -> Result<bool, LearnError> {
        let key = blocking(move || parse(&message).map(|excerpt| message_key(&excerpt))).await??;
        let removed = self.samples.forget(account, vec![key]).await?;
        Ok(removed > 0)
    }
}

/// Editors add a byte order mark.
fn parse(file: &[u8]) -> Result<Excerpt, LearnError> {
    let excerpt = Excerpt::of(file.strip_prefix("\u{feff}".as_bytes()).unwrap_or(file));
    let has_header = !excerpt.authors.is_empty() || !excerpt.subject.is_empty() || excerpt.message_id.is_some();
    has_header.then_some(excerpt).ok_or(LearnError::NotAMessage)
}
