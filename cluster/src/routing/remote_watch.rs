//! Changes of a group without a local replica, watched on a node that has one. Whenever changes may have been missed,
//! the watcher is notified and reads again.

use crate::limits::{CHANGES_QUEUED_MAX, READ_TIMEOUT};
use crate::routing::Router;
use crate::routing::leader_cache::{Attempts, Target};
use crate::routing::message::{WatchEvent, WatchRequest, encode};
use crate::runtime::Instant;
use crate::transport::ServeError;
use crate::transport::{CallError, Duplex, Service};
use crate::watch::{Changes, Notice, RemoteChanges, Subscription};
use model::codec::decode;
use model::{GroupId, NodeId};
use std::sync::Arc;
use tokio::sync::mpsc;

impl Router {
    /// Subscribes to the changes of a group from now on, wherever its replicas are and move.
    pub fn watch(self: &Arc<Self>, group: GroupId) -> Subscription {
        let following = RemoteWatch { router: self.clone(), group };
        match self.groups.group(group) {
            Some(held) => held.context().changes.subscribe().or_remote(Box::new(following)),
            None => Subscription::remote(Box::new(following)),
        }
    }

    async fn follow(self: Arc<Self>, group: GroupId, notices: mpsc::Sender<Notice>) {
        let mut attempts = Attempts::new(Instant::now());
        loop {
            attempts = attempts.again(Instant::now() + READ_TIMEOUT);
            let target = self.target(group, &mut attempts).await;
            if let Target::Remote(node) = target {
                let node = self.sources(group, node).await.first().copied().unwrap_or(node);
                let heard = self.hear(node, group, &notices).await;
                tracing::debug!(node = node.0, %group, ?heard, "remote watch ended");
                self.leaders.forget(group);
            }
            tokio::select! {
                biased;
                () = notices.closed() => return,
                () = self.stopping.cancelled() => return,
                _ = self.pause(group, &mut attempts) => {}
            }
            // The watcher subscribes to the local replica from now on.
            if let Target::Local(_) = target {
                return;
            }
        }
    }

    async fn hear(&self, node: NodeId, group: GroupId, notices: &mpsc::Sender<Notice>) -> Result<(), CallError> {
        let head = encode(&WatchRequest { group });
        let deadline = Instant::now() + READ_TIMEOUT;
        let mut duplex = self.peer_client.transport()?.open(node, Service::Watch, head, deadline).await?;
        loop {
            let frame = tokio::select! {
                biased;
                frame = duplex.receiver.next() => frame?,
                () = notices.closed() => return Ok(()),
                () = self.stopping.cancelled() => return Ok(()),
            };
            let Some(frame) = frame else { return Ok(()) };
            let noticed = decode(&frame).map_err(|error| CallError::Refused(error.to_string()))?;
            let notice = match noticed {
                WatchEvent::Changed(change) => Notice::Changed(change),
                WatchEvent::Lagged => Notice::Lagged,
            };
            if notices.send(notice).await.is_err() {
                return Ok(());
            }
        }
    }

    /// Sends the local changes to another node until it unsubscribes. When it reads too slowly, it has to read
    /// everything again.
    pub(super) async fn serve_watch(&self, head: &[u8], mut duplex: Duplex) -> Result<(), ServeError> {
        let WatchRequest { group } = decode(head)?;
        let held = self.groups.group(group).ok_or(ServeError::NoReplica(group))?;
        let mut changes = held.context().changes.subscribe();
        // Changes before the subscription were missed.
        let mut notice = Notice::Lagged;
        loop {
            let noticed = match notice {
                Notice::Changed(change) => WatchEvent::Changed(change),
                Notice::Lagged => WatchEvent::Lagged,
            };
            duplex.sender.send(encode(&noticed)).await?;
            notice = tokio::select! {
                biased;
                next = changes.next() => match next {
                    Some(next) => next,
                    None => break,
                },
                () = duplex.sender.stopped() => break,
            };
        }
        Ok(duplex.sender.finish()?)
    }
}

struct RemoteWatch {
    router: Arc<Router>,
    group: GroupId,
}

impl RemoteChanges for RemoteWatch {
    fn follow(&self) -> Option<mpsc::Receiver<Notice>> {
        if self.router.stopping.is_cancelled() {
            return None;
        }
        let (notices, heard) = mpsc::channel(CHANGES_QUEUED_MAX);
        crate::runtime::spawn(self.router.clone().follow(self.group, notices));
        Some(heard)
    }

    fn here(&self) -> Option<Changes> {
        Some(self.router.groups.group(self.group)?.context().changes.clone())
    }
}
