//! Records the addresses that accounts write to, in batches and after the message was accepted. An address that is lost
//! to a crash or a failed proposal is recorded with the next message to it.

use super::address_hash;
use super::sender::normalised;
use crate::limits::spam::evidence::{CORRESPONDENTS_PENDING_MAX, CORRESPONDENTS_WAIT};
use crate::spam::Judge;
use cluster::runtime::{blocking, sleep, spawn};
use futures::future::join_all;
use model::AccountId;
use model::directory::spam::{AddressHash, is_correspondent};
use parking_lot::Mutex;
use std::collections::BTreeSet;

type Batch = BTreeSet<(AccountId, AddressHash)>;

/// What waits to be recorded. `Some` while a task is recording.
#[derive(Default)]
pub(super) struct Pending(Mutex<Option<Batch>>);

impl Pending {
    /// Returns whether a task has to be started.
    fn add(&self, account: AccountId, addresses: Vec<AddressHash>) -> bool {
        let mut slot = self.0.lock();
        let is_idle = slot.is_none();
        let batch = slot.get_or_insert_default();
        let room = CORRESPONDENTS_PENDING_MAX.saturating_sub(batch.len());
        batch.extend(addresses.into_iter().take(room).map(|address| (account, address)));
        is_idle
    }

    /// After `None` the task must end.
    fn take(&self) -> Option<Batch> {
        let mut slot = self.0.lock();
        let batch = slot.take().filter(|batch| !batch.is_empty())?;
        *slot = Some(Batch::new());
        Some(batch)
    }
}

impl Judge {
    /// Notes the recipients of a message that an account has sent. Returns at once.
    pub fn record_correspondents(&self, account: AccountId, recipients: impl IntoIterator<Item = String>) {
        if !self.node.is_on() {
            return;
        }
        let addresses = recipients.into_iter().filter_map(|address| normalised(&address));
        if self.evidence.correspondents.add(account, addresses.map(|to| address_hash(&to)).collect()) {
            spawn(self.clone().record_pending());
        }
    }

    async fn record_pending(self) {
        loop {
            sleep(CORRESPONDENTS_WAIT).await;
            let Some(batch) = self.evidence.correspondents.take() else { return };
            let directory = self.node.directory.clone();
            let is_new = move |&(account, address): &(AccountId, AddressHash)| {
                !directory.with_rows(|rows| is_correspondent(rows, account, address)).unwrap_or(false)
            };
            let new: Vec<(AccountId, AddressHash)> =
                blocking(move || batch.into_iter().filter(is_new).collect()).await.unwrap_or_default();
            let record = |own: &[(AccountId, AddressHash)]| {
                self.samples.add_correspondents(own[0].0, own.iter().map(|(_, address)| *address).collect())
            };
            let proposals: Vec<_> = new.chunk_by(|one, next| one.0 == next.0).map(record).collect();
            if let Some(error) = join_all(proposals).await.into_iter().find_map(Result::err) {
                tracing::warn!(%error, "correspondents not recorded for the spam filter");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_task_records_bounded_batches() {
        let pending = Pending::default();
        assert!(pending.add(AccountId(1), vec![AddressHash(1), AddressHash(1)]));
        assert!(!pending.add(AccountId(2), (0..20_000).map(AddressHash).collect()));
        assert_eq!(pending.take().unwrap().len(), CORRESPONDENTS_PENDING_MAX);
        assert!(!pending.add(AccountId(1), Vec::new()));
        assert_eq!(pending.take(), None);
        assert!(pending.add(AccountId(1), Vec::new()));
    }
}
