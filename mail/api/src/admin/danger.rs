//! The commands for which a browser's session must give its second factor again.

use super::{AccessChange, AdminCommand, ApiTokenCommand, BackupCommand, CertificateCommand};
use crate::password_link::LinkCommand;
use crate::undelete::UndeleteAction;

impl AdminCommand {
    /// Whether it destroys something, or grants access to mail or to the cluster.
    pub fn is_dangerous(&self) -> bool {
        use AdminCommand::*;
        match self {
            AccountAdd { admin, .. } => *admin,
            AccountImport { accounts } => accounts.iter().any(|item| item.admin),
            // Before it is parsed, any table may have an administrator.
            Console(super::ConsoleCommand::Table(table)) => !table.dry_run,
            Auth(command) => command.is_dangerous(),
            Setup(step) => step.is_dangerous(),
            Settings(command) => command.changes(),
            _ => matches!(
                self,
                DomainRemove { .. }
                    | AccountRemove { .. }
                    | AccountRole { .. }
                    | AccountAccess { .. }
                    | AccountPassword { .. }
                    | PasswordLink(LinkCommand::Create { .. })
                    | AccountExport { .. }
                    | Address(super::AddressCommand::Forward { forward: Some(_), .. })
                    | Access {
                        change: AccessChange::AddAppPassword { .. }
                            | AccessChange::SetSecondFactor
                            | AccessChange::RemoveSecondFactor
                            | AccessChange::RemovePasskey { .. },
                        ..
                    }
                    | Undelete { action: UndeleteAction::Purge, .. }
                    | UndeleteAccount { .. }
                    | UndeleteRetention { seconds: Some(_) }
                    | SieveSet { .. }
                    | Spam(super::SpamCommand::Forget { .. } | super::SpamCommand::Release { discard: true, .. })
                    | QueueChange { change: super::QueueChange::Remove | super::QueueChange::Redirect { .. }, .. }
                    | ApiToken(ApiTokenCommand::Create { .. })
                    | Backup(
                        BackupCommand::Set { .. } | BackupCommand::Off | BackupCommand::Prune { dry_run: false, .. }
                    )
                    | Certificate(CertificateCommand::Off)
                    | TokenCreate { .. }
                    | NodeRemove { .. }
                    | NodeReplace { .. }
                    | ShardRepair { write: true, .. }
                    | ClusterSalvage { .. }
                    | SetAside { assign: Some(_) }
            ),
        }
    }
}
