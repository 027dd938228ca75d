//! Mailbox actors: the ordered changes of each account go through a supervised actor of its own. An actor that is lost on the
//! way is asked again under the same operation id (I8).

mod actor;
mod registry;

use crate::limits::ACTOR_LOSSES_MAX;
use actor::Message;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail::accounts::{Account, Proposer};
use mail::mailbox::write_queue::OrderedChanges;
use model::mailbox::MailboxCommand;
use model::{OperationId, Reply};
use protocols::imap::store::StoreError;
use ractor::{ActorCell, SpawnErr};
use registry::Registry;
use tokio::sync::oneshot;

/// The mailbox actors of this node. Clones share them.
#[derive(Clone)]
pub struct MailboxActors {
    proposer: Proposer,
    registry: Registry,
}

impl MailboxActors {
    /// Starts their supervisor, below `parent` when there is one.
    ///
    /// # Errors
    /// When the actor system refuses.
    pub async fn start(proposer: Proposer, parent: Option<ActorCell>) -> Result<MailboxActors, SpawnErr> {
        Ok(MailboxActors { proposer, registry: Registry::start(parent).await? })
    }

    /// How many run.
    #[cfg(test)]
    pub fn count(&self) -> usize {
        self.registry.count()
    }

    /// Makes every actor fail.
    #[cfg(test)]
    pub fn crash(&self) {
        self.registry.crash();
    }

    /// Ends all of them; changes after this are refused as unavailable.
    #[cfg(test)]
    pub fn stop(&self) {
        self.registry.stop();
    }

    async fn ask(self, owner: Account, operation: OperationId, command: MailboxCommand) -> Result<Reply, StoreError> {
        for _ in 0..ACTOR_LOSSES_MAX {
            let actor = self.registry.actor(&owner, &self.proposer).ok_or(StoreError::Unavailable)?;
            let (answer, outcome) = oneshot::channel();
            let message = Message::Change { operation, command: command.clone(), answer };
            if actor.send_message(message).is_err() {
                self.registry.forget(&actor.get_cell());
                continue;
            }
            if let Ok(outcome) = outcome.await {
                return outcome;
            }
        }
        Err(StoreError::Unavailable)
    }
}

impl OrderedChanges for MailboxActors {
    fn carry_out(
        &self,
        owner: &Account,
        operation: OperationId,
        command: MailboxCommand,
    ) -> BoxFuture<'static, Result<Reply, StoreError>> {
        self.clone().ask(owner.clone(), operation, command).boxed()
    }
}
