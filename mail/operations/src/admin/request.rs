//! The way of every admin request: rights, audit, execution, redaction, log.

use super::access::roles;
use super::addresses::other_names;
use super::{Admin, audit, rights};
use faults::Fault;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_api::admin::{
    AdminCommand, AdminError, AdminReply, AuditItem, Caller, Credential, Descriptor, Effect, ErrorCode, ErrorKind,
    Interface, Place,
};
use mail_core::health::lost_quorum;

impl mail_api::AdminService for Admin {
    fn handle(&self, caller: Caller, command: AdminCommand) -> BoxFuture<'_, Result<AdminReply, AdminError>> {
        async move {
            let Descriptor { text, effect, .. } = command.describe();
            let said = audit::shortened(text);
            let by = &caller.name;
            let result = self.serve(&caller, command).await.map_err(|error| self.with_lost_quorum(error));
            match &result {
                Ok(AdminReply::Replayed) => tracing::debug!(command = said, by, "admin command repeated"),
                Ok(_) if effect.changes() => tracing::info!(command = said, by, "admin"),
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
        let descriptor = command.describe();
        let effect = descriptor.effect;
        if (effect.needs_current_directory() || needs_current_role(caller, effect))
            && !faults::planted(Fault::AdminReadsStale)
        {
            self.catch_up().await?;
            roles::confirm(self, caller)?;
        }
        let domain = rights::check(self, caller, &descriptor)?;
        if effect.is_audited() {
            audit::execute(self, caller, command, domain).await
        } else {
            self.run(caller, command).await
        }
    }

    /// Executes a command whose rights have been checked, and redacts its reply.
    pub(super) async fn run(&self, caller: &Caller, command: AdminCommand) -> Result<AdminReply, AdminError> {
        command
            .run(self, caller, rights::viewer(self, caller))
            .await
            .map_err(|error| other_names::with_hint(self, caller, error))
    }

    /// What cannot be done without a quorum names the group, the missing nodes and the next command.
    fn with_lost_quorum(&self, error: AdminError) -> AdminError {
        match lost_quorum(&self.services.cluster, &self.services.directory) {
            Some(loss) if error.code == Some(ErrorCode::NoQuorum) => {
                AdminError::unavailable(loss).code(ErrorCode::NoQuorum)
            }
            Some(loss) if error.kind == ErrorKind::Unavailable => {
                AdminError { text: format!("{error}: {loss}"), ..error }
            }
            _ => error,
        }
    }
}

/// A node that is cut off may not know of a revocation, so over HTTP it only reads, or tries to get its quorum back.
fn needs_current_role(caller: &Caller, effect: Effect) -> bool {
    caller.interface != Interface::CommandLine && effect.is_audited() && !effect.is_in(Place::Quorum)
}
