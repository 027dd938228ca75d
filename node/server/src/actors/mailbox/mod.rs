//! Mailbox actors: the ordered changes of each account go through a supervised actor of its own. An actor that is lost on the
//! way is asked again under the same operation id (I8).
//!
//! An actor takes changes in the order of arrival. It starts on demand, and ends itself when idle. It owns nothing that
//! cannot be lost: a crash costs the sessions a second try under the same operation id.
//!
//! Messages carry decisions; a body in one is a reference-counted handle, and each session has one change under way.

mod registry;

use crate::limits::{ACTOR_LOSSES_MAX, MAILBOX_ACTOR_IDLE};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::accounts::{Account, Proposer};
use mail_mailbox::write_queue::{OrderedChanges, carry_out};
use model::mailbox::MailboxCommand;
use model::{OperationId, Reply};
use protocols_base::store::StoreError;
use ractor::{Actor, ActorCell, ActorProcessingErr, ActorRef, SpawnErr};
use registry::Registry;
use std::sync::Arc;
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
        let mut failure = StoreError::Unavailable;
        for _ in 0..ACTOR_LOSSES_MAX {
            let actor = self.registry.actor(&owner, &self.proposer).ok_or(failure)?;
            let (answer, outcome) = oneshot::channel();
            let message = Message::Change { operation, command: command.clone(), answer };
            if actor.send_message(message).is_err() {
                self.registry.forget(&actor.get_cell());
                continue;
            }
            if let Ok(outcome) = outcome.await {
                return outcome;
            }
            // The lost actor may have proposed it.
            failure = StoreError::Unknown;
        }
        Err(failure)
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

/// The answer to one change. A channel that closes without one means: ask again.
pub type Answer = oneshot::Sender<Result<Reply, StoreError>>;

/// What a mailbox actor is told.
pub enum Message {
    /// Bring this change into the log and answer when it is carried out.
    Change {
        /// Stays the same when the change is asked for again (I8).
        operation: OperationId,
        /// The decision.
        command: MailboxCommand,
        /// Where the outcome goes.
        answer: Answer,
    },
    /// Time to see whether anybody needs this actor.
    IdleCheck,
    /// Fails on purpose.
    #[cfg(test)]
    Panic,
}

/// What an actor is made of.
pub struct Arguments {
    /// Whose mailboxes.
    pub owner: Account,
    /// Takes the proposals.
    pub proposer: Proposer,
    /// Where the actor is found; it takes itself out when it ends.
    pub registry: Registry,
}

/// An actor's state.
pub struct State {
    owner: Arc<Account>,
    proposer: Proposer,
    registry: Registry,
    used_since_check: bool,
}

/// The behaviour; all state is in [`State`].
pub struct MailboxActor;

impl Actor for MailboxActor {
    type Msg = Message;
    type State = State;
    type Arguments = Arguments;

    async fn pre_start(&self, myself: ActorRef<Message>, arguments: Arguments) -> Result<State, ActorProcessingErr> {
        myself.send_after(MAILBOX_ACTOR_IDLE, || Message::IdleCheck);
        let Arguments { owner, proposer, registry } = arguments;
        Ok(State { owner: Arc::new(owner), proposer, registry, used_since_check: true })
    }

    async fn handle(
        &self,
        myself: ActorRef<Message>,
        message: Message,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            Message::Change { operation, command, answer } => state.start(operation, command, answer),
            Message::IdleCheck => state.check_idle(&myself),
            #[cfg(test)]
            Message::Panic => panic!("injected"),
        }
        Ok(())
    }
}

impl State {
    /// Starts a change. The log keeps the order of starting, and changes on their way together share one sync, so
    /// the actor does not wait for the outcome.
    fn start(&mut self, operation: OperationId, command: MailboxCommand, answer: Answer) {
        self.used_since_check = true;
        let (proposer, owner) = (self.proposer.clone(), self.owner.clone());
        tokio::spawn(async move {
            // Without a receiver the session has ended meanwhile; the change stands all the same.
            let _ = answer.send(carry_out(proposer, owner, operation, command).await);
        });
    }

    /// Ends the actor when nobody used it for a while. A message that comes in between is lost with its answer
    /// channel, and asked again of the next actor.
    fn check_idle(&mut self, myself: &ActorRef<Message>) {
        if std::mem::take(&mut self.used_since_check) {
            myself.send_after(MAILBOX_ACTOR_IDLE, || Message::IdleCheck);
        } else {
            self.registry.forget(&myself.get_cell());
            myself.stop(None);
        }
    }
}
