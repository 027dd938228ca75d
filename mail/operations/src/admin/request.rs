//! The way of every admin request: rights, audit, execution, redaction, log.

use super::errors::NO_LEADER;
use super::{Admin, audit, rights, roles};
use faults::Fault;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail::health::lost_quorum;
use mail_api::admin::{AccessChange, AdminCommand, AdminError, AdminReply, AuditItem, Caller, Credential, Interface};

impl mail_api::AdminService for Admin {
    fn handle(&self, caller: Caller, command: AdminCommand) -> BoxFuture<'_, Result<AdminReply, AdminError>> {
        async move {
            let (said, changes, by) = (audit::shortened(command.to_string()), command.changes(), &caller.name);
            let result = self.serve(&caller, command).await.map_err(|error| self.with_lost_quorum(error));
            match &result {
                Ok(AdminReply::Replayed) => tracing::debug!(command = said, by, "admin command repeated"),
                Ok(_) if changes => tracing::info!(command = said, by, "admin"),
                Ok(_) => tracing::debug!(command = said, by, "admin"),
                Err(error) => tracing::info!(command = said, %error, by, "admin command failed"),
            }
            result
        }
        .boxed()
    }
}

impl mail_api::AdminAccess for Admin {
    fn identify<'a>(&'a self, credential: Credential<'a>) -> BoxFuture<'a, Result<Option<Caller>, AdminError>> {
        roles::identify(self, credential).boxed()
    }

    fn openings<'a>(&'a self, address: &'a str) -> BoxFuture<'a, Result<Vec<AuditItem>, AdminError>> {
        audit::openings(self, address).boxed()
    }
}

impl Admin {
    async fn serve(&self, caller: &Caller, command: AdminCommand) -> Result<AdminReply, AdminError> {
        if (changes_directory(&command) || needs_current_role(caller, &command))
            && !faults::planted(Fault::AdminReadsStale)
        {
            self.catch_up().await?;
            roles::confirm(self, caller)?;
        }
        let domain = rights::check(self, caller, &command)?;
        let traced = if let AdminCommand::Trace { about } = &command { about.clone() } else { String::new() };
        let reply = if audit::is_audited(&command) {
            audit::execute(self, caller, command, domain).await
        } else {
            self.run(caller, command).await
        };
        reply.map(|reply| rights::redact(self, caller, &traced, reply))
    }

    /// What cannot be done without a quorum names the group, the missing nodes and the next command.
    fn with_lost_quorum(&self, error: AdminError) -> AdminError {
        match (error, lost_quorum(&self.services.cluster, &self.services.directory)) {
            (AdminError::Unavailable(reason), Some(loss)) if reason == NO_LEADER => AdminError::Unavailable(loss),
            (AdminError::Unavailable(reason), Some(loss)) => AdminError::Unavailable(format!("{reason}: {loss}")),
            (error, _) => error,
        }
    }
}

/// Whether a command changes the directory. It must see every acknowledged change first, or it would refuse an account that
/// another node has just created, or miss its alias. The other commands also work while the directory has no quorum.
fn changes_directory(command: &AdminCommand) -> bool {
    use AdminCommand::*;
    let leaves_directory_alone = matches!(
        command,
        AccountAccess { .. }
            | Access { change: AccessChange::RemovePasskey { .. }, .. }
            | Transfer { .. }
            | QueueChange { .. }
            | NodeAddress { .. }
            | Alert(_)
            | Verify { .. }
            | ShardRepair { .. }
            | ShardRebalance { .. }
    );
    command.changes() && !leaves_directory_alone
}

/// A node that is cut off may not know of a revocation, so over HTTP it only reads, or tries to get its quorum back.
fn needs_current_role(caller: &Caller, command: &AdminCommand) -> bool {
    let restores_quorum = matches!(command, AdminCommand::NodeAddress { .. } | AdminCommand::ShardRepair { .. });
    caller.interface != Interface::CommandLine && audit::is_audited(command) && !restores_quorum
}
