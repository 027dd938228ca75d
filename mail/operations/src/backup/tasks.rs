//! Commands that outlast a request: the client polls for their progress, and they are cancelled when it stops.

use super::error::{BackupError, Result};
use super::format::Work;
use crate::limits::backup::{ABANDONED_AFTER, COMMANDS_MAX, POLL_WAIT};
use cluster::runtime::{spawn, timeout};
use futures::FutureExt;
use futures::future::{BoxFuture, Shared};
use mail_api::admin::BackupReply;
use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use tokio::sync::Notify;

#[derive(Default)]
pub struct Tasks(Mutex<BTreeMap<u32, Task>>);

#[derive(Clone)]
struct Task {
    result: Shared<BoxFuture<'static, Result<BackupReply>>>,
    work: Work,
    polled: Arc<Notify>,
}

impl Tasks {
    /// Returns the id to poll.
    pub fn start(self: &Arc<Self>, work: Work, command: BoxFuture<'static, Result<BackupReply>>) -> Result<u32> {
        let mut running = self.0.lock();
        if running.len() >= COMMANDS_MAX {
            return Err(BackupError::Unavailable(format!("{COMMANDS_MAX} backup commands are running on this node")));
        }
        let (id, polled) = (u32::from_be_bytes(mail_core::ids::random()), Arc::new(Notify::new()));
        running.insert(id, Task { result: command.shared(), work, polled: polled.clone() });
        let tasks = self.clone();
        spawn(async move {
            while timeout(ABANDONED_AFTER, polled.notified()).await.is_ok() {}
            tasks.0.lock().remove(&id).inspect(|task| task.work.cancelled.cancel());
        });
        Ok(id)
    }

    pub async fn poll(&self, id: u32) -> Result<BackupReply> {
        let unknown = || BackupError::Unavailable("the command was interrupted; run it again".into());
        let Task { result, work, polled } = self.0.lock().get(&id).cloned().ok_or_else(unknown)?;
        polled.notify_one();
        let Ok(result) = timeout(POLL_WAIT, result).await else {
            return Ok(BackupReply::Running { task: id, bytes: work.transferred.load(Relaxed) });
        };
        self.0.lock().remove(&id);
        result
    }
}
