//! Change notification for the watchers of a group. Bounded: a watcher that lags behind has to read again.

use crate::limits::CHANGES_QUEUED_MAX;
use model::Change;
use parking_lot::RwLock;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::{broadcast, mpsc};

/// The sending side of one group. Clones share it.
#[derive(Clone)]
pub struct Changes {
    shared: Arc<Inner>,
}

struct Inner {
    sender: RwLock<Option<broadcast::Sender<Notice>>>,
    version: AtomicU64,
}

/// What a watcher receives.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Notice {
    /// This changed; the rows already show it.
    Changed(Change),
    /// Changes were missed: read everything again.
    Lagged,
}

/// The receiving side.
pub struct Subscription {
    source: Source,
    remote: Option<Box<dyn RemoteChanges>>,
}

enum Source {
    Local(broadcast::Receiver<Notice>),
    Remote(mpsc::Receiver<Notice>),
    Closed,
}

/// The changes of a group without a local replica, from another node.
pub trait RemoteChanges: Send + Sync {
    /// Subscribes on another node; the first notice is [`Notice::Lagged`]. Ends when that replica is removed, or when a
    /// local one exists. `None` when the node is shutting down.
    fn follow(&self) -> Option<mpsc::Receiver<Notice>>;

    /// The changes of the local replica, when there is one by now.
    fn here(&self) -> Option<Changes>;
}

impl Changes {
    /// A group without watchers.
    pub fn new() -> Self {
        let sender = RwLock::new(Some(broadcast::Sender::new(CHANGES_QUEUED_MAX)));
        Changes { shared: Arc::new(Inner { sender, version: AtomicU64::new(0) }) }
    }

    /// Subscribes to all changes from now on; to none once the group is closed.
    pub fn subscribe(&self) -> Subscription {
        let receiver = match &*self.shared.sender.read() {
            Some(sender) => sender.subscribe(),
            None => broadcast::Sender::new(1).subscribe(),
        };
        Subscription { source: Source::Local(receiver), remote: None }
    }

    /// As [`Self::subscribe`]; `None` once the group is closed.
    fn receiver(&self) -> Option<broadcast::Receiver<Notice>> {
        self.shared.sender.read().as_ref().map(broadcast::Sender::subscribe)
    }

    /// Notifies every watcher. The rows must show the changes already.
    pub fn publish(&self, changes: Vec<Change>) {
        if !changes.is_empty() {
            self.send(changes.into_iter().map(Notice::Changed));
        }
    }

    /// Notifies every watcher that anything may have changed.
    pub fn publish_all(&self) {
        self.send([Notice::Lagged]);
    }

    /// Increases with every change: what was read under one version is valid while the version is the same.
    pub fn version(&self) -> u64 {
        self.shared.version.load(Ordering::Acquire)
    }

    /// Ends every subscription.
    pub fn close(&self) {
        self.shared.sender.write().take();
    }

    fn send(&self, notices: impl IntoIterator<Item = Notice>) {
        self.shared.version.fetch_add(1, Ordering::AcqRel);
        if let Some(sender) = &*self.shared.sender.read()
            && sender.receiver_count() > 0
        {
            for notice in notices {
                // Fails only when the last watcher has unsubscribed meanwhile.
                let _ = sender.send(notice);
            }
        }
    }
}

impl Default for Changes {
    fn default() -> Self {
        Self::new()
    }
}

impl Subscription {
    /// Subscribes to changes on another node.
    pub fn remote(remote: Box<dyn RemoteChanges>) -> Self {
        let source = remote.follow().map_or(Source::Closed, Source::Remote);
        Subscription { source, remote: Some(remote) }
    }

    /// Continues with another node when the local group is closed.
    pub fn or_remote(self, remote: Box<dyn RemoteChanges>) -> Self {
        Subscription { remote: Some(remote), ..self }
    }

    /// The next notice; `None` once the cluster is shut down. Cancel-safe.
    pub async fn next(&mut self) -> Option<Notice> {
        loop {
            match &mut self.source {
                Source::Local(receiver) => match receiver.recv().await {
                    Ok(notice) => return Some(notice),
                    Err(RecvError::Lagged(_)) => return Some(Notice::Lagged),
                    Err(RecvError::Closed) => {}
                },
                // Another replica may apply an entry before the local one does: a watcher that reads local rows would miss it.
                Source::Remote(receiver) => match receiver.recv().await {
                    Some(notice) if self.local().is_none() => return Some(notice),
                    _ => {}
                },
                Source::Closed => return None,
            }
            if let Some(receiver) = self.local() {
                self.source = Source::Local(receiver);
                // Earlier changes were missed.
                return Some(Notice::Lagged);
            }
            let followed = self.remote.as_ref().and_then(|remote| remote.follow());
            self.source = followed.map_or(Source::Closed, Source::Remote);
        }
    }

    /// Subscribes to the local replica, when there is one by now.
    fn local(&self) -> Option<broadcast::Receiver<Notice>> {
        self.remote.as_ref()?.here()?.receiver()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::AccountId;

    #[tokio::test]
    async fn a_slow_watcher_hears_that_it_lagged_and_then_the_newest() {
        let changes = Changes::new();
        let mut slow = changes.subscribe();
        let count = CHANGES_QUEUED_MAX as u64 + 5;
        (0..count).for_each(|account| changes.publish(vec![Change::FolderList(AccountId(account))]));
        assert_eq!(slow.next().await, Some(Notice::Lagged));
        assert_eq!(slow.next().await, Some(Notice::Changed(Change::FolderList(AccountId(5)))));
        changes.close();
        let mut rest = 0;
        while slow.next().await.is_some() {
            rest += 1;
        }
        assert_eq!(rest, CHANGES_QUEUED_MAX - 1);
        assert_eq!(changes.subscribe().next().await, None);
        assert_eq!(changes.version(), count);
    }

    /// A replica that is created locally while its changes are watched on another node.
    struct Comes {
        here: Arc<std::sync::OnceLock<Changes>>,
        remote: parking_lot::Mutex<Option<mpsc::Receiver<Notice>>>,
    }

    impl RemoteChanges for Comes {
        fn follow(&self) -> Option<mpsc::Receiver<Notice>> {
            self.remote.lock().take()
        }

        fn here(&self) -> Option<Changes> {
            self.here.get().cloned()
        }
    }

    #[tokio::test]
    async fn a_watcher_moves_to_a_new_local_replica_at_the_next_remote_notice_or_its_end() {
        for is_remote_ended in [false, true] {
            let (there, heard) = mpsc::channel(1);
            let here = Arc::new(std::sync::OnceLock::new());
            let comes = Comes { here: here.clone(), remote: parking_lot::Mutex::new(Some(heard)) };
            let mut changes = Subscription::remote(Box::new(comes));
            let queued = |due| Notice::Changed(Change::Queue(due));
            there.send(queued(1)).await.unwrap();
            assert_eq!(changes.next().await, Some(queued(1)));
            let here = here.get_or_init(Changes::new);
            if is_remote_ended {
                drop(there);
            } else {
                there.send(queued(2)).await.unwrap();
            }
            assert_eq!(changes.next().await, Some(Notice::Lagged));
            // The local replica applies that entry later.
            here.publish(vec![Change::Queue(2)]);
            assert_eq!(changes.next().await, Some(queued(2)));
        }
    }
}
