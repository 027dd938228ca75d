//! Mail of another history: taking it from a data directory, and deciding whose it is (I19).

use super::Admin;
use super::people::accounts;
use cluster::{SalvageError, Salvaged};
use mail_api::admin::{AdminError, SetAsideItem};
use mail_api::execute;
use mail_core::accounts::Account;
use mail_flow::salvage::{QUEUE, assign, waiting};
use model::NodeId;
use std::io;
use std::path::PathBuf;

execute! { admin: Admin;
    ClusterSalvage { directory: path } => directory(admin, path).await,
    SetAside { assign } => set_aside(admin, assign).await,
}

/// Sets aside the mail that only the data directory `directory` has.
async fn directory(admin: &Admin, directory: PathBuf) -> Result<mail_api::admin::Salvaged, AdminError> {
    let shown = directory.display().to_string();
    let is_read_only =
        |error: &io::Error| matches!(error.kind(), io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem);
    match admin.services.cluster.salvage(directory).await {
        Ok(Salvaged { messages, is_inexact }) => Ok(mail_api::admin::Salvaged { messages, is_inexact }),
        Err(error @ SalvageError::Unavailable(_)) => Err(AdminError::unavailable(error.to_string())),
        Err(SalvageError::Io(error) | SalvageError::Open(storage::OpenError::Io(error))) if is_read_only(&error) => {
            let remedy = "move it into the node's own data directory, and give it the same owner";
            Err(AdminError::refused(format!("{shown}: {error}")).remedy(remedy))
        }
        Err(error) => Err(AdminError::refused(format!("{shown}: {error}"))),
    }
}

/// `decision` is an owner, and the address of the account that gets its mail.
async fn set_aside(admin: &Admin, decision: Option<(String, String)>) -> Result<Vec<SetAsideItem>, AdminError> {
    let proposer = admin.services.mailboxes.proposer();
    let failed = |error: Box<dyn std::error::Error + Send + Sync>| AdminError::unavailable(error.to_string());
    if let Some((owner, into)) = decision {
        if owner == QUEUE {
            return Err(AdminError::refused("queued mail returns to the queue, not to an account"));
        }
        if !waiting(proposer).await.map_err(failed)?.iter().any(|item| item.owner == owner) {
            return Err(AdminError::not_found(format!("{owner}: no mail is set aside on this node")));
        }
        let (id, row) = accounts::existing(admin, &into)?;
        assign(proposer, &owner, &Account::of(id, row)).await.map_err(failed)?;
    }
    waiting(proposer).await.map_err(failed)
}

/// Refuses if a node reports set-aside mail, which nothing would show after its removal.
pub(super) async fn check_removable(admin: &Admin, node: NodeId, name: &str) -> Result<(), AdminError> {
    let report = admin.services.cluster.overview().await.remove(&node);
    match report.map_or(0, |report| report.health.history.set_aside) {
        0 => Ok(()),
        count => Err(AdminError::refused(format!("{name} has the only copy of set-aside messages ({count})"))
            .remedy("run there: mailnode cluster set-aside")),
    }
}
