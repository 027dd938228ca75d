//! Orders a witness's releases against the appends of a new leader. Full nodes that were rolled back after they had
//! confirmed an index can write other entries up to it, in a new term. Such an entry either cancels the release, or
//! finds it complete and lowers the released index.

use model::GroupId;
use std::collections::BTreeMap;
use tokio::sync::{Mutex, MutexGuard};

/// For each group, the highest term in which an append has arrived, also if consensus has not taken it yet.
#[derive(Default)]
pub struct SeenTerms(Mutex<BTreeMap<GroupId, u64>>);

impl SeenTerms {
    /// Records the term of an append, after a release in progress.
    pub async fn record(&self, group: GroupId, term: u64) {
        let mut terms = self.0.lock().await;
        let seen = terms.entry(group).or_default();
        *seen = term.max(*seen);
    }

    /// The terms. None is recorded while the guard lives.
    pub async fn freeze(&self) -> MutexGuard<'_, BTreeMap<GroupId, u64>> {
        self.0.lock().await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[tokio::test]
    async fn an_append_of_a_new_term_waits_for_the_release_in_progress() {
        let (terms, group) = (SeenTerms::default(), GroupId::DIRECTORY);
        terms.record(group, 5).await;
        let frozen = terms.freeze().await;
        let mut append = Box::pin(terms.record(group, 6));
        assert!(append.as_mut().now_or_never().is_none());
        assert_eq!(frozen[&group], 5);
        drop(frozen);
        append.await;
        terms.record(group, 4).await;
        assert_eq!(terms.freeze().await[&group], 6);
    }
}
