//! Who answers on the admin socket, which is open before the node has started.
//!
//! A command that comes early waits, so that a script need not. But a start can wait for other nodes without end, and
//! then `status` is how an operator finds out why: commands that change nothing soon get the reason instead, the others
//! before their client gives up.

use super::{AdminCommand, AdminError, Transfers};
use crate::limits::{START_EXPLAINED_AFTER, START_REFUSES_CHANGE_AFTER, START_REPORTED_AFTER};
use mail_api::AdminService;
use std::sync::Arc;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

/// What serves the commands of a node that has started.
#[derive(Clone)]
pub struct Serving {
    /// Executes them.
    pub handler: Arc<dyn AdminService>,
    /// Takes over the connections that copy mail.
    pub transfers: Option<Transfers>,
}

/// How far the node's start is. Clones share it.
#[derive(Clone, Default)]
pub struct Stage {
    serving: watch::Sender<Option<Serving>>,
    /// Why the start waits, once something is known to be wrong.
    obstacle: watch::Sender<Option<String>>,
}

impl Stage {
    /// The start waits for other nodes, or no longer does.
    pub fn explain(&self, obstacle: Option<String>) {
        self.obstacle.send_replace(obstacle);
    }

    /// The node has started.
    pub fn open(&self, serving: Serving) {
        self.serving.send_replace(Some(serving));
    }

    /// Waits until `command` can be served, or until it is better told why not.
    pub(super) async fn admit(&self, command: &AdminCommand) -> Result<Serving, AdminError> {
        let mut serving = self.serving.subscribe();
        let started = async { serving.wait_for(Option::is_some).await.ok().and_then(|serving| serving.clone()) };

        tokio::select! {
            biased;
            Some(serving) = started => Ok(serving),
            reason = self.reason(command) => Err(AdminError::unavailable(reason)),
        }
    }

    async fn reason(&self, command: &AdminCommand) -> String {
        let is_change = command.describe().effect.changes();
        sleep(if is_change { START_REFUSES_CHANGE_AFTER } else { START_EXPLAINED_AFTER }).await;
        let mut obstacle = self.obstacle.subscribe();
        drop(timeout(START_REPORTED_AFTER - START_EXPLAINED_AFTER, obstacle.wait_for(Option::is_some)).await);

        let known = obstacle.borrow().clone();
        known.unwrap_or_else(|| "this node is still starting; its log shows how far it is".to_owned())
    }
}
