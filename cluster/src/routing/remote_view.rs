//! Views of groups without a local replica: opened on a node that has one, and pinned there while they are read.

use crate::error::ReadError;
use crate::limits::{READ_TIMEOUT, VIEW_CHUNK_BYTES, VIEW_IDLE_MAX, VIEWS_SERVED_MAX};
use crate::raft::group::Group;
use crate::routing::Router;
use crate::routing::leader_cache::{Attempts, Target, exists};
use crate::routing::message::{ViewQuery, ViewRequest, ViewResponse, encode};
use crate::routing::read::Barrier;
use crate::routing::read_view::ReadView;
use crate::runtime::{Instant, timeout};
use crate::transport::ServeError;
use crate::transport::{CallError, Duplex, Service};
use bytes::Bytes;
use model::codec::decode;
use model::{GroupId, NodeId, Read};
use std::ops::ControlFlow;
use std::sync::Arc;

/// Limits the views that are open for other nodes.
pub struct ViewLimit(tokio::sync::Semaphore);

impl Default for ViewLimit {
    fn default() -> Self {
        ViewLimit(tokio::sync::Semaphore::new(VIEWS_SERVED_MAX))
    }
}

impl Router {
    /// Linearizable read: the rows of a group with every write that was acknowledged before the call. Returns whether
    /// consensus had to be asked.
    pub async fn read(self: &Arc<Self>, group: GroupId) -> Result<(ReadView, bool), ReadError> {
        exists(group).map_err(|hint| ReadError::NotLeader { hint })?;
        if self.groups.group(group).is_some()
            && !self.leaders.is_lagging(group)
            && let Barrier::Ready { held, asked } = self.barrier(group).await?
        {
            return self.rows_of(&held).map(|rows| (rows, asked));
        }
        self.read_remote(group).await.map(|rows| (rows, true))
    }

    /// The rows of a group that has passed a read barrier. A replica is unregistered before its rows are deleted, so
    /// rows that were opened while it was registered are complete.
    fn rows_of(&self, held: &Arc<Group>) -> Result<ReadView, ReadError> {
        let rows = held.context().state.read().map_err(|error| ReadError::Broken(error.to_string()))?;
        let now = self.groups.group(held.context().group);
        if now.is_some_and(|now| Arc::ptr_eq(&now, held)) { Ok(rows.into()) } else { Err(ReadError::Unavailable) }
    }

    async fn read_remote(&self, group: GroupId) -> Result<ReadView, ReadError> {
        let mut attempts = Attempts::new(Instant::now() + READ_TIMEOUT);
        loop {
            let sources = match self.target(group, &mut attempts).await {
                Target::Remote(target) => self.sources(group, target).await,
                Target::Local(_) | Target::Unknown => Vec::new(),
            };
            for node in sources {
                match self.open_view(node, group).await {
                    Ok(view) => {
                        self.leaders.remember(group, node);
                        return Ok(view);
                    }
                    Err(error) => {
                        tracing::debug!(node = node.0, %group, %error, "view not opened, will retry");
                        self.leaders.forget(group);
                    }
                }
            }
            if !self.pause(group, &mut attempts).await {
                return Err(ReadError::Unavailable);
            }
        }
    }

    async fn open_view(&self, node: NodeId, group: GroupId) -> Result<ReadView, CallError> {
        let deadline = Instant::now() + READ_TIMEOUT;
        let head = encode(&ViewRequest { group });
        let mut duplex = self.peer_client.transport()?.open(node, Service::View, head, deadline).await?;
        let late = |_| CallError::Unknown("request timed out".into());
        let opened = crate::runtime::timeout_at(deadline, duplex.receiver.next()).await.map_err(late)??;
        match opened.map(|frame| decode::<ViewResponse>(&frame)) {
            Some(Ok(ViewResponse::Open)) => Ok(ReadView::pinned(duplex)),
            Some(Ok(ViewResponse::Failed(reason)) | Err(model::ReadError(reason))) => Err(CallError::Refused(reason)),
            _ => Err(CallError::Unknown("the stream ended".into())),
        }
    }

    /// Keeps a view open for another node until it ends the stream or is idle for [`VIEW_IDLE_MAX`].
    pub(super) async fn serve_view(self: &Arc<Self>, head: &[u8], mut duplex: Duplex) -> Result<(), ServeError> {
        let ViewRequest { group } = decode(head)?;
        let opened = match self.views.0.try_acquire() {
            _ if self.groups.group(group).is_none() => Err(ServeError::NoReplica(group)),
            // Only from the local replica: nodes would forward the request in a ring.
            Ok(permit) => match self.barrier(group).await {
                Ok(Barrier::Ready { held, .. }) => self.rows_of(&held).map(|rows| (rows, permit)),
                Ok(Barrier::Lagging) => Err(ReadError::Unavailable),
                Err(error) => Err(error),
            }
            .map_err(ServeError::failed),
            Err(_) => Err(ServeError::Busy("open views")),
        };
        let (mut rows, _permit) = match opened {
            Ok(opened) => opened,
            Err(reason) => {
                // The client tries another node.
                duplex.sender.send(encode(&ViewResponse::Failed(reason.to_string()))).await?;
                return Ok(duplex.sender.finish()?);
            }
        };
        duplex.sender.send(encode(&ViewResponse::Open)).await?;
        while let Ok(frame) = timeout(VIEW_IDLE_MAX, duplex.receiver.next()).await {
            let Some(frame) = frame? else { break };
            let ask = decode(&frame)?;
            let answered = crate::runtime::blocking(move || (look(&rows, ask), rows)).await;
            let (answer, again) = answered?;
            rows = again;
            duplex.sender.send(encode(&answer)).await?;
        }
        Ok(duplex.sender.finish()?)
    }
}

/// Blocks on the disk.
pub(super) fn look(rows: &dyn Read, ask: ViewQuery) -> ViewResponse {
    let answer = match ask {
        ViewQuery::Get(key) => rows.get(&key).map(|row| ViewResponse::Row(row.map(Bytes::from))),
        ViewQuery::Scan { start, end } => {
            let (mut found, mut bytes) = (Vec::new(), 0);
            let scanned = rows.scan(&start[..]..&end[..], &mut |key, value| {
                bytes += key.len() + value.len();
                found.push((Bytes::copy_from_slice(key), Bytes::copy_from_slice(value)));
                if bytes < VIEW_CHUNK_BYTES { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            });
            scanned.map(|()| ViewResponse::Rows { rows: found, more: bytes >= VIEW_CHUNK_BYTES })
        }
    };
    answer.unwrap_or_else(|error| ViewResponse::Failed(error.to_string()))
}
