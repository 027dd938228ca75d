//! Proposes what the password service decides: our own hash in the place of a foreign one, sessions, app passwords.

use crate::auth::passwords::Writer;
use crate::ids;
use crate::limits::ADMIN_PROPOSE_TIMEOUT;
use crate::replication::format::supports;
use crate::replication::propose::propose_until;
use cluster::{Clock, Cluster};
use futures::FutureExt;
use futures::future::BoxFuture;
use model::directory::DirectoryCommand;
use model::{Command, GroupId, Reply};
use std::sync::Arc;

/// Proposes to the directory.
pub struct ByProposal {
    /// Where.
    pub cluster: Cluster,
    /// The time.
    pub clock: Arc<dyn Clock>,
}

impl Writer for ByProposal {
    fn write(&self, command: DirectoryCommand) -> BoxFuture<'static, Result<Reply, String>> {
        let (cluster, operation) = (self.cluster.clone(), ids::operation(self.clock.now()));
        async move {
            if let Some(feature) = command.feature()
                && !supports(&cluster, feature).await.map_err(|error| error.to_string())?
            {
                return Err("not supported until all nodes are upgraded; see: mailnode node list".into());
            }
            let command = Command::Directory(command);
            let proposed = propose_until(&cluster, GroupId::DIRECTORY, operation, command, ADMIN_PROPOSE_TIMEOUT);
            proposed.await.map_err(|error| error.to_string())
        }
        .boxed()
    }
}
