//! Rules never go back: once a node has picked some for a command, no node picks earlier ones for a later command.

use crate::world::World;
use cluster::{Cluster, ProposeError};
use mail::replication::rules::by_latest_rules;
use model::Command;
use model::mailbox::{MailboxCommand, Rules};

/// [`by_latest_rules`], checked.
pub async fn pick(world: &World, cluster: &Cluster, command: MailboxCommand) -> Result<Command, ProposeError> {
    let floor = world.book.lock().rules.unwrap_or(Rules::First);
    let command = by_latest_rules(cluster, command).await?;
    let picked = match command {
        // Retention depends on the command and on a setting.
        Command::Threaded(Rules::Retaining, ..) => Rules::Format9,
        Command::MailboxBy(rules, _) | Command::Threaded(rules, ..) => rules,
        _ => Rules::First,
    };
    if picked < floor {
        world.violation(format!("rules: node {} picked {picked:?} after {floor:?}", cluster.node().0));
    }
    let mut book = world.book.lock();
    book.rules = book.rules.max(Some(picked));
    Ok(command)
}
