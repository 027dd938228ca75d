//! JMAP requests on the replicated rows: methods read behind a read barrier on blocking threads, their changes go through the
//! log in order, and the messages that they write are staged before.

use super::Outbox;
use super::staging::Staging;
use super::store::AccountStore;
use super::submitted::Submitted;
use crate::accounts::Account;
use crate::limits::READ_PATIENCE;
use crate::mailbox::{Mailboxes, blocking_io, broken};
use protocols::imap::store::StoreError;
use protocols::jmap::{Done, Exchange, Owner, Request, Want, Work};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

impl Mailboxes {
    /// Carries out a request for an account, of a client that has logged in with the named credential. Its calls are independent:
    /// what one changed stays when a later one fails.
    ///
    /// # Errors
    /// When the account's rows cannot be read: the client cannot know what was carried out.
    pub async fn exchange(
        &self,
        owner: &Account,
        credential: Option<&str>,
        outbox: &Outbox,
        request: Request,
    ) -> Result<Exchange, StoreError> {
        let cancelled = CancellationToken::new();
        let _ends_with_this_future = cancelled.clone().drop_guard();
        self.know(owner).await?;
        let mut exchange = Exchange::new(request);
        loop {
            let mut store = self.account_store(owner, outbox, cancelled.clone()).await?;
            store.owner.credential = credential.map(str::to_owned);
            let store = Arc::new(store);
            let (turn, shown) = (self.turns.take(owner.id).await, store.clone());
            let (advanced, want) = blocking_io(move || {
                let _turn = turn;
                let want = exchange.advance(&*shown);
                Ok((exchange, want))
            })
            .await
            .map_err(|_| StoreError::Internal)?;
            exchange = advanced;
            let Want::Work(work) = want else { return Ok(exchange) };
            exchange.done(self.work(owner, store, work).await);
        }
    }

    async fn work(&self, owner: &Account, store: Arc<AccountStore>, work: Work) -> Done {
        let mut staging = Staging::new(self, owner.shard, store.clone());
        match work {
            Work::Changes(commands) => {
                let mut outcomes = Vec::with_capacity(commands.len());
                for command in commands {
                    let submitted = Submitted::of(&command);
                    let outcome = self.change(owner, command).await;
                    if let Ok(reply) = &outcome {
                        submitted.record(owner, reply);
                    }
                    outcomes.push(outcome);
                }
                Done::Changes(outcomes)
            }
            Work::Bodies(messages) => {
                let mut bodies = Vec::with_capacity(messages.len());
                for message in messages {
                    bodies.push(staging.write(message).await);
                }
                Done::Bodies(bodies)
            }
            Work::Outgoing(messages) => {
                let mut queued = Vec::with_capacity(messages.len());
                for message in messages {
                    let bytes_max = self.message_bytes_max();
                    if message.content.size > bytes_max {
                        queued.push(Err(protocols::jmap::Refused::TooLarge(bytes_max)));
                        continue;
                    }
                    let id = self.proposer.operation();
                    queued.push(store.outbox.make_ready(&mut staging, (owner.id, id), store.now, message).await);
                }
                Done::Outgoing(queued)
            }
        }
    }

    pub(super) async fn account_store(
        &self,
        owner: &Account,
        outbox: &Outbox,
        cancelled: CancellationToken,
    ) -> Result<AccountStore, StoreError> {
        let cluster = &self.proposer.cluster;
        let state = cluster.store().state(owner.shard).map_err(|error| broken(&error))?;
        let view = self.view_within(owner.shard, READ_PATIENCE).await?;
        let (bodies, indexes, now) = (cluster.bodies(), self.email_indexes.clone(), self.proposer.clock.now());
        let name = outbox.directory.account_by_id(owner.id).map_err(|error| broken(&error))?;
        let name = name.map(|row| row.name).unwrap_or_default();
        let (address, hostname) = (owner.address.clone(), outbox.hostname.clone());
        let person = Owner { address, name, hostname, credential: None, quota: self.quota(owner)? };
        let (account, outbox, full_text) = (owner.id, outbox.clone(), self.full_text.clone());
        Ok(AccountStore { view, state, bodies, indexes, full_text, account, owner: person, outbox, now, cancelled })
    }
}
