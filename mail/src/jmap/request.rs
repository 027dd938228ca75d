//! JMAP requests on the replicated rows: methods read behind a read barrier on blocking threads, their changes go through the
//! log in order, and the messages that they write are staged before.

use super::failed_paths::{FailedPaths, changed_paths};
use super::staging::Staging;
use super::store::AccountStore;
use super::submitted::{Submitted, record_submitter};
use crate::accounts::Account;
use crate::limits::READ_PATIENCE;
use crate::mailbox::{Mailboxes, blocking_io, broken};
use crate::outbox::Outbox;
use futures::FutureExt;
use model::mailbox::MailboxCommand;
use model::mailbox::name::SEPARATOR;
use model::{AccountId, Feature, Reply};
use protocols::imap::store::StoreError;
use protocols::jmap::{Done, Exchange, Outcome, Owner, Want, Work};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

impl Mailboxes {
    /// Runs an exchange to its end on this node, beginning with the rows of the account `first`. Rights in other
    /// accounts are read anew for each step.
    pub(super) async fn drive(
        &self,
        user: &Account,
        first: AccountId,
        credential: Option<&str>,
        outbox: &Outbox,
        mut exchange: Exchange,
    ) -> Result<Exchange, StoreError> {
        let cancelled = CancellationToken::new();
        let _ends_with_this_future = cancelled.clone().drop_guard();
        if first == user.id {
            self.know(user).await?;
        }
        if exchange.may_need_masks() {
            outbox.directory.catch_up().boxed().await;
        }
        let mut account = first;
        loop {
            let (owner, mut store) = match self.store_for(user, account, outbox, cancelled.clone()).boxed().await {
                Err(error) if account != user.id => {
                    exchange.refuse(error);
                    account = user.id;
                    continue;
                }
                opened => opened?,
            };
            store.owner.credential = credential.map(str::to_owned);
            let store = Arc::new(store);
            let (turn, shown) = (self.turns.take(user.id).await, store.clone());
            let (advanced, want) = blocking_io(move || {
                let _turn = turn;
                let want = exchange.advance(&*shown);
                Ok((exchange, want))
            })
            .await
            .map_err(|_| StoreError::Internal)?;
            exchange = advanced;
            match want {
                Want::Nothing => return Ok(exchange),
                Want::Account(other) => account = other,
                Want::Work(work) => exchange.done(self.work(user, &owner, store, work).boxed().await),
            }
        }
    }

    async fn run_command(&self, owner: &Account, outbox: &Outbox, mut command: MailboxCommand) -> Outcome {
        let submitted = Submitted::of(&command);
        let spam = outbox.delivery.spam();
        record_submitter(&self.proposer.cluster, &mut command).await;
        let created = match &command {
            MailboxCommand::CreateFolder { name, .. } => Some(name.clone()),
            _ => None,
        };
        let reply = self.change(owner, command).await?;
        submitted.record(owner, &reply, spam);
        if let (Some(name), Reply::Folder { folder, .. }) = (&created, &reply) {
            if name.contains(SEPARATOR) {
                self.inherit_from_parent(owner, *folder).await?;
            } else {
                self.proposer.restore_role(owner, name).boxed().await;
            }
        }
        Ok(reply)
    }

    async fn work(&self, user: &Account, owner: &Account, store: Arc<AccountStore>, work: Work) -> Done {
        let mut staging = Staging::new(self, owner.shard, store.clone());
        match work {
            Work::Changes(commands) => {
                let mut outcomes = Vec::with_capacity(commands.len());
                let mut failed = FailedPaths::default();
                for command in commands {
                    let paths = changed_paths(&command);
                    let outcome = if failed.blocks(&command) {
                        Err(StoreError::Cannot)
                    } else {
                        self.run_command(owner, &store.outbox, command).await
                    };
                    if outcome.is_err() {
                        failed.add(paths);
                    }
                    outcomes.push(outcome);
                }
                Done::Changes(outcomes)
            }
            Work::Seen(changes) => {
                let mut outcomes = Vec::with_capacity(changes.len());
                for change in changes {
                    outcomes.push(self.change_seen((owner, user.id), &store.outbox.directory, change).await);
                }
                Done::Changes(outcomes)
            }
            Work::Shares(shares) => {
                Done::Changes(self.change_shares((owner, user.id), &store.outbox.directory, shares).await)
            }
            Work::Masks(changes) => {
                let client = (owner.id, store.owner.credential.clone());
                Done::Masks(self.change_masks(&store.outbox.directory, client, changes).boxed().await)
            }
            Work::Calendars(call) => Done::Calendars(self.call_calendars(user, &store.outbox, *call).boxed().await),
            Work::Uploads(blobs) => {
                let mut uploads = Vec::with_capacity(blobs.len());
                for blob in blobs {
                    let body = Staging::new(self, user.shard, store.clone()).write(blob).await;
                    uploads.push(async { self.keep_upload(user, body?).await }.await);
                }
                Done::Uploads(uploads)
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
        Ok(AccountStore {
            view,
            state,
            bodies,
            indexes,
            contact_queries: self.contact_queries.clone(),
            full_text,
            account,
            owner: person,
            guest: None,
            outbox,
            message_bytes_max: self.message_bytes_max(),
            redirects_max: self.redirects_max(),
            has_reminders: Feature::Reminders.is_in(cluster.active_format_stale()),
            has_dav: Feature::Dav.is_in(cluster.active_format_stale()),
            now,
            cancelled,
        })
    }
}
