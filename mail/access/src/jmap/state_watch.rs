//! Follows the states of an account for a client, whichever node changes it.

use crate::limits::READ_AGAIN_WAIT;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::accounts::Account;
use mail_core::delegation::Query;
use mail_mailbox::{Listener, Mailboxes};
use model::{AccountId, Read, ReadError};
use protocols_jmap::push::States;
use serde::{Deserialize, Serialize};

/// Follows the states of an account.
pub struct StateWatch {
    mailboxes: Mailboxes,
    owner: Account,
    listener: Listener,
    /// What the client knows.
    known: Option<States>,
}

/// The states of an account.
#[derive(Serialize, Deserialize)]
pub(super) struct ReadStates(AccountId);

impl Query for ReadStates {
    const KIND: &'static str = "jmap.states";
    type Answer = States;

    fn read(self, rows: &dyn Read) -> Result<States, ReadError> {
        States::read(rows, self.0)
    }
}

/// Follows the states of an account from now on, or from the event that a client heard last.
pub fn follow_states(mailboxes: &Mailboxes, owner: &Account) -> StateWatch {
    let listener = mailboxes.fanout.listen_to_all(owner.id);
    StateWatch { mailboxes: mailboxes.clone(), owner: owner.clone(), listener, known: None }
}

impl StateWatch {
    /// Resumes after an event, so that later changes are reported at once. Returns the states of that event.
    pub async fn since(&mut self, event: &str) -> States {
        let now = self.read().await;
        let known = now.parse(event).unwrap_or(now);
        // Something may have changed before this was listened to.
        self.listener.ring();
        self.known.insert(known).clone()
    }

    /// The states as they are. [`Self::next`] waits for others from then on.
    pub async fn now(&mut self) -> States {
        let now = self.read().await;
        self.known = Some(now.clone());
        now
    }

    /// Waits until states differ from those that the client knows. Cancel-safe: what was not returned is found again.
    pub async fn next(&mut self) -> (States, States) {
        loop {
            let Some(known) = self.known.clone() else {
                self.known = Some(self.read().await);
                continue;
            };
            self.listener.news().await;
            let now = self.read().await;
            if now != known {
                self.known = Some(now.clone());
                return (known, now);
            }
        }
    }

    /// In a box of its own: thousands of clients wait for news, and each would keep the room that reading takes.
    fn read(&self) -> BoxFuture<'_, States> {
        self.read_now().boxed()
    }

    async fn read_now(&self) -> States {
        if self.known.is_none()
            && let Err(error) = self.mailboxes.know(&self.owner).await
        {
            // Its first change is told as one of all types then.
            tracing::debug!(account = self.owner.address, %error, "followed before its shard knows it");
        }
        loop {
            if let Ok(states) = self.mailboxes.delegator.query(&self.owner, ReadStates(self.owner.id)).await {
                return states;
            }
            cluster::runtime::sleep(READ_AGAIN_WAIT).await;
        }
    }
}
