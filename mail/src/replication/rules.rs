//! By which rules a mailbox command is carried out: the latest that every node knows, as the active format says
//! (docs/decisions/2026-11-22-versions.md).

use crate::limits::{
    FORMAT_OF_APPEND_BY_NAME, FORMAT_OF_FILING, FORMAT_OF_INDEX, FORMAT_OF_KEYWORDS, FORMAT_OF_RULES,
    FORMAT_OF_UNFILTERED, FORMAT_OF_UPLOADS,
};
use crate::threads;
use cluster::{Cluster, ProposeError};
use model::Command;
use model::mailbox::{MailboxCommand, Rules};

/// The command as it is proposed now. New messages get the keys of their threads.
///
/// # Errors
/// `Unavailable` when the body of a new message cannot be read, or while a node has a release that does not know the command.
pub async fn by_latest_rules(cluster: &Cluster, command: MailboxCommand) -> Result<Command, ProposeError> {
    let format = cluster.active_format().await;
    let needed = match command {
        MailboxCommand::Upload { .. } | MailboxCommand::Submissions { .. } => FORMAT_OF_UPLOADS,
        MailboxCommand::File { .. } | MailboxCommand::AppendAt { .. } | MailboxCommand::Adopt { .. } => {
            FORMAT_OF_FILING
        }
        MailboxCommand::AppendPart { .. } => FORMAT_OF_KEYWORDS,
        MailboxCommand::AppendByName { .. } => FORMAT_OF_APPEND_BY_NAME,
        MailboxCommand::DeliverUnfiltered { .. } => FORMAT_OF_UNFILTERED,
        _ => 0,
    };
    if format < needed {
        return Err(ProposeError::Unavailable);
    }
    match format {
        FORMAT_OF_INDEX.. => {
            let keys = threads::keys_of(&cluster.bodies(), &command).await.map_err(|error| {
                tracing::warn!(%error, "failed to read the header of a new message");
                ProposeError::Unavailable
            })?;
            let rules = if format >= FORMAT_OF_KEYWORDS { Rules::Format9 } else { Rules::Format5 };
            Ok(if keys.is_empty() {
                Command::MailboxBy(rules, command)
            } else {
                Command::Threaded(rules, keys, command)
            })
        }
        FORMAT_OF_RULES.. if command.depends_on_rules() => Ok(Command::MailboxBy(Rules::Format4, command)),
        _ => Ok(Command::Mailbox(command)),
    }
}
