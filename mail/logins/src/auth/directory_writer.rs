//! Proposes what the password service decides: our own hash in the place of a foreign one, sessions, app passwords,
//! audit records.

use crate::auth::passwords::Writer;
use crate::limits::ADMIN_PROPOSE_TIMEOUT;
use cluster::{Clock, Cluster};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::ids;
use mail_core::replication::format::supports;
use mail_core::replication::propose::propose_until;
use model::audit::Row;
use model::directory::DirectoryCommand;
use model::{Command, Feature, GroupId, Reply};
use std::sync::Arc;

/// Proposes to the directory.
pub struct ByProposal {
    /// Where.
    pub cluster: Cluster,
    /// The time.
    pub clock: Arc<dyn Clock>,
}

impl ByProposal {
    fn propose(&self, feature: Option<Feature>, command: Command) -> BoxFuture<'static, Result<Reply, String>> {
        let (cluster, operation) = (self.cluster.clone(), ids::operation(self.clock.now()));
        async move {
            if let Some(feature) = feature
                && !supports(&cluster, feature).await.map_err(|error| error.to_string())?
            {
                return Err("not supported until all nodes are upgraded; see: mailnode node list".into());
            }
            let proposed = propose_until(&cluster, GroupId::DIRECTORY, operation, command, ADMIN_PROPOSE_TIMEOUT);
            proposed.await.map_err(|error| error.to_string())
        }
        .boxed()
    }
}

impl Writer for ByProposal {
    fn write(&self, command: DirectoryCommand) -> BoxFuture<'static, Result<Reply, String>> {
        self.propose(command.feature(), Command::Directory(command))
    }

    fn audit(&self, mut row: Row) -> BoxFuture<'static, Result<(), String>> {
        row.record.node = self.cluster.status().node_name;
        let proposed = self.propose(None, Command::audited(row, None));
        async move {
            match proposed.await? {
                Reply::Done => Ok(()),
                other => Err(format!("rejected by the directory: {other:?}")),
            }
        }
        .boxed()
    }
}
