//! Guards for the time in which a peer is absent. Only then can a rollback go unnoticed and histories diverge (I19);
//! see `docs/decisions/old-data.md`.

use crate::error::ProposeError;
use crate::limits::ABSENCE_NOOP_INTERVAL;
use crate::node::context::NodeContext;
use crate::runtime::{Instant, beat};
use faults::Fault;
use model::directory::DirectoryCommand;
use model::{Command, GroupId};

/// Keeps the directory's log growing, so that two histories differ there in entries that both sides have applied.
/// An idle cluster would have no evidence that the last entry of a shard was acknowledged. Never returns.
pub async fn write_noops(context: &NodeContext) {
    loop {
        beat(ABSENCE_NOOP_INTERVAL).await;
        if context.leads(GroupId::DIRECTORY) && may_diverge(context) && !faults::planted(Fault::NoopsSkipped) {
            // The next one follows whatever the outcome.
            let _ = context.propose_own(Command::Noop, Instant::now() + ABSENCE_NOOP_INTERVAL).await;
        }
    }
}

/// Precedes the creation of accounts. A shard may outlive a history of the directory, so an id that two histories
/// had assigned would give one account the mail and the rights of another.
pub async fn skip_account_ids(context: &NodeContext, deadline: Instant) -> Result<(), ProposeError> {
    if !may_diverge(context) || faults::planted(Fault::AccountIdsReused) {
        return Ok(());
    }
    match context.propose_own(Command::Directory(DirectoryCommand::SkipAccountIds), deadline).await {
        Ok(_) => Ok(()),
        // The creation itself was not proposed.
        Err(ProposeError::Unknown) => Err(ProposeError::Unavailable),
        Err(error) => Err(error),
    }
}

/// Below the floor the old release may still return, and it does not know these entries.
fn may_diverge(context: &NodeContext) -> bool {
    context.peer_client.lacks_testimony() && context.is_at_floor()
}
