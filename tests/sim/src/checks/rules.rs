//! Rules never go back: once a node has picked some for a command, no node picks earlier ones for a later command.
//! Those of format 19 count as their predecessors: a node whose directory lags may miss them.

use crate::world::World;
use cluster::{Cluster, ProposeError};
use mail_core::replication::rules::by_latest_rules;
use model::Command;
use model::mailbox::{MailboxCommand, Rules};

/// [`by_latest_rules`], checked.
pub async fn pick(world: &World, cluster: &Cluster, command: MailboxCommand) -> Result<Command, ProposeError> {
    let latest = world.book.lock().rules.unwrap_or(Rules::First);
    // Only deletions are retained. No run turns undelete off.
    let floor = if command.deletes() { latest } else { latest.min(Rules::Format9) };
    let command = by_latest_rules(cluster, command).await?;
    let picked = match command {
        Command::MailboxBy(rules, _) | Command::Threaded(rules, ..) if rules.retains() => Rules::Retaining,
        Command::MailboxBy(rules, _) | Command::Threaded(rules, ..) => rules.min(Rules::Format9),
        _ => Rules::First,
    };
    if picked < floor {
        world.violation(format!("rules: node {} picked {picked:?} after {floor:?}", cluster.node().0));
    }
    let mut book = world.book.lock();
    book.rules = book.rules.max(Some(picked));
    Ok(command)
}
