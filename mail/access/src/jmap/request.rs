//! JMAP requests on the replicated rows: methods read behind a read barrier on blocking threads, their changes go through the
//! log in order, and the messages that they write are staged before.
//!
//! [`Staging`] turns the pieces of such a message into a staged body, chunk by chunk.

use super::calendars::call_calendars;
use super::failed_paths::{FailedPaths, changed_paths};
use super::masks::change_masks;
use super::sharing::{change_seen, change_shares, inherit_from_parent, store_for};
use super::store::AccountStore;
use super::submitted::{Submitted, record_submitter};
use super::upload::keep_upload;
use crate::limits::{APPEND_INLINE_BYTES_MAX, READ_PATIENCE};
use cluster::Push;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::accounts::Account;
use mail_core::body::{BodyWriter, Pieces};
use mail_flow::outbox::{Outbox, Stage};
use mail_mailbox::{Mailboxes, blocking_io, broken};
use model::mailbox::MailboxCommand;
use model::mailbox::name::SEPARATOR;
use model::{AccountId, BodyRef, GroupId, Reply};
use protocols_base::store::StoreError;
use protocols_jmap::compose::{Composer, Composition};
use protocols_jmap::{Done, Exchange, Outcome, Owner, Want, Work};
use std::future::ready;
use std::io;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// Runs an exchange to its end on this node, beginning with the rows of the account `first`. Rights in other
/// accounts are read anew for each step.
pub(super) async fn drive(
    mailboxes: &Mailboxes,
    user: &Account,
    first: AccountId,
    credential: Option<&str>,
    outbox: &Outbox,
    mut exchange: Exchange,
) -> Result<Exchange, StoreError> {
    let cancelled = CancellationToken::new();
    let _ends_with_this_future = cancelled.clone().drop_guard();
    if first == user.id {
        mailboxes.know(user).await?;
    }
    if exchange.may_need_masks() {
        outbox.directory.catch_up().boxed().await;
    }
    let mut account = first;
    loop {
        let (owner, mut store) = match store_for(mailboxes, user, account, outbox, cancelled.clone()).boxed().await {
            Err(error) if account != user.id => {
                exchange.refuse(error);
                account = user.id;
                continue;
            }
            opened => opened?,
        };
        store.owner.credential = credential.map(str::to_owned);
        let store = Arc::new(store);
        let (turn, shown) = (mailboxes.turns.take(user.id).await, store.clone());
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
            Want::Work(work) => exchange.done(run_work(mailboxes, user, &owner, store, work).boxed().await),
        }
    }
}

async fn run_command(mailboxes: &Mailboxes, owner: &Account, outbox: &Outbox, mut command: MailboxCommand) -> Outcome {
    let submitted = Submitted::of(&command);
    let spam = outbox.delivery.spam();
    record_submitter(&mut command);
    let created = match &command {
        MailboxCommand::CreateFolder { name, .. } => Some(name.clone()),
        _ => None,
    };
    let reply = mailboxes.change(owner, command).await?;
    submitted.record(owner, &reply, spam);
    if let (Some(name), Reply::Folder { folder, .. }) = (&created, &reply) {
        if name.contains(SEPARATOR) {
            inherit_from_parent(mailboxes, owner, *folder).await?;
        } else {
            mailboxes.proposer.restore_role(owner, name).boxed().await;
        }
    }
    Ok(reply)
}

async fn run_work(
    mailboxes: &Mailboxes,
    user: &Account,
    owner: &Account,
    store: Arc<AccountStore>,
    work: Work,
) -> Done {
    let mut staging = Staging::new(mailboxes, owner.shard, store.clone());
    match work {
        Work::Changes(commands) => {
            let mut outcomes = Vec::with_capacity(commands.len());
            let mut failed = FailedPaths::default();
            for command in commands {
                let paths = changed_paths(&command);
                let outcome = if failed.blocks(&command) {
                    Err(StoreError::Cannot)
                } else {
                    run_command(mailboxes, owner, &store.outbox, command).await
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
                outcomes.push(change_seen(mailboxes, (owner, user.id), &store.outbox.directory, change).await);
            }
            Done::Changes(outcomes)
        }
        Work::Shares(shares) => {
            Done::Changes(change_shares(mailboxes, (owner, user.id), &store.outbox.directory, shares).await)
        }
        Work::Masks(changes) => {
            let client = (owner.id, store.owner.credential.clone());
            Done::Masks(change_masks(mailboxes, &store.outbox.directory, client, changes).boxed().await)
        }
        Work::Calendars(call) => Done::Calendars(call_calendars(mailboxes, user, &store.outbox, *call).boxed().await),
        Work::Uploads(blobs) => {
            let mut uploads = Vec::with_capacity(blobs.len());
            for blob in blobs {
                let body = Staging::new(mailboxes, user.shard, store.clone()).write(blob).await;
                uploads.push(async { keep_upload(mailboxes, user, body?).await }.await);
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
                let bytes_max = mailboxes.message_bytes_max();
                if message.content.size > bytes_max {
                    queued.push(Err(protocols_jmap::Refused::TooLarge(bytes_max)));
                    continue;
                }
                let id = mailboxes.proposer.operation();
                queued.push(store.outbox.make_ready(&mut staging, (owner, id), store.now, message).await);
            }
            Done::Outgoing(queued)
        }
    }
}

pub(super) async fn account_store(
    mailboxes: &Mailboxes,
    owner: &Account,
    outbox: &Outbox,
    cancelled: CancellationToken,
) -> Result<AccountStore, StoreError> {
    let cluster = &mailboxes.proposer.cluster;
    let state = cluster.store().state(owner.shard).map_err(|error| broken(&error))?;
    let view = mailboxes.view_within(owner.shard, READ_PATIENCE).await?;
    let (bodies, indexes, now) = (cluster.bodies(), mailboxes.email_indexes.clone(), mailboxes.proposer.clock.now());
    let name = outbox.directory.account_by_id(owner.id).map_err(|error| broken(&error))?;
    let name = name.map(|row| row.name).unwrap_or_default();
    let (address, hostname) = (owner.address.clone(), outbox.hostname.clone());
    let person = Owner { address, name, hostname, credential: None, quota: mailboxes.quota(owner)? };
    let (account, outbox, full_text) = (owner.id, outbox.clone(), mailboxes.full_text.clone());
    Ok(AccountStore {
        view,
        state,
        bodies,
        indexes,
        contact_queries: mailboxes.contact_queries.clone(),
        full_text,
        account,
        owner: person,
        guest: None,
        outbox,
        message_bytes_max: mailboxes.message_bytes_max(),
        redirects_max: mailboxes.redirects_max(),
        now,
        cancelled,
    })
}

/// See the module.
pub struct Staging<'a> {
    mailboxes: &'a Mailboxes,
    shard: GroupId,
    store: Arc<AccountStore>,
    /// Bytes of small bodies so far: they ride in one entry.
    inline_bytes: u64,
}

impl<'a> Staging<'a> {
    /// For an entry of this shard.
    pub fn new(mailboxes: &'a Mailboxes, shard: GroupId, store: Arc<AccountStore>) -> Self {
        Staging { mailboxes, shard, store, inline_bytes: 0 }
    }

    /// Stages a message.
    ///
    /// # Errors
    /// `Limit` when it is too large, `DiskFull`, or `Unavailable` when its bytes cannot be read or kept.
    pub async fn write(&mut self, message: Composition) -> Result<BodyRef, StoreError> {
        if self.mailboxes.proposer.cluster.is_witness_full() {
            return Err(StoreError::DiskFull);
        }
        self.write_within(message, self.mailboxes.message_bytes_max()).await
    }

    async fn write_within(&mut self, message: Composition, bytes_max: u64) -> Result<BodyRef, StoreError> {
        let (cluster, shard) = (&self.mailboxes.proposer.cluster, self.shard);
        let body = self.compose(message, bytes_max, || cluster.push(shard)).await.map_err(not_staged)?;
        self.finish(body).await.map_err(not_staged)
    }

    async fn compose<F: Future<Output = Push>>(
        &self,
        message: Composition,
        bytes_max: u64,
        push: impl Fn() -> F,
    ) -> io::Result<BodyWriter> {
        let mut body = BodyWriter::new(&self.mailboxes.proposer.cluster.bodies(), &self.mailboxes.pieces);
        let mut composer = Composer::new(message);
        loop {
            let store = self.store.clone();
            let (advanced, chunk) = blocking_io(move || {
                let chunk = composer.next(&*store)?;
                Ok((composer, chunk))
            })
            .await?;
            composer = advanced;
            let Some(chunk) = chunk else { return Ok(body) };
            if body.size() + chunk.len() as u64 > bytes_max {
                return Err(io::ErrorKind::FileTooLarge.into());
            }
            body.write(&chunk, &push).await?;
        }
    }

    async fn finish(&mut self, body: BodyWriter) -> io::Result<BodyRef> {
        let (cluster, shard) = (&self.mailboxes.proposer.cluster, self.shard);
        let push = || cluster.push(shard);
        let fits_in_entry = self.inline_bytes + body.size() <= APPEND_INLINE_BYTES_MAX;
        let body = if fits_in_entry { body.finish(push).await? } else { body.finish_as_file(push).await? };
        self.inline_bytes += body.inline.as_ref().map_or(0, |bytes| bytes.len() as u64);
        Ok(body)
    }
}

impl Stage for Staging<'_> {
    fn stage(&mut self, message: Composition) -> BoxFuture<'_, Result<BodyRef, StoreError>> {
        // As in SMTP, our trace fields do not count against `message-size`, which the caller has checked.
        self.write_within(message, u64::MAX).boxed()
    }

    fn spool(&mut self, part: Composition) -> BoxFuture<'_, Result<BodyWriter, StoreError>> {
        async move { self.compose(part, u64::MAX, || ready(Push::empty())).await.map_err(not_staged) }.boxed()
    }

    fn join<'a>(&'a mut self, top: Vec<u8>, rest: &'a mut BodyWriter) -> BoxFuture<'a, Result<BodyRef, StoreError>> {
        async move {
            let (cluster, shard) = (&self.mailboxes.proposer.cluster, self.shard);
            let mut body = BodyWriter::new(&cluster.bodies(), &self.mailboxes.pieces);
            body.write(&top, || cluster.push(shard)).await.map_err(not_staged)?;
            body.append(rest, || cluster.push(shard)).await.map_err(not_staged)?;
            self.finish(body).await.map_err(not_staged)
        }
        .boxed()
    }

    fn pieces(&self) -> &Pieces {
        &self.mailboxes.pieces
    }
}

fn not_staged(error: io::Error) -> StoreError {
    match error.kind() {
        io::ErrorKind::FileTooLarge => StoreError::Limit,
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => StoreError::DiskFull,
        _ => {
            tracing::warn!(%error, "failed to stage a client's message");
            StoreError::Unavailable
        }
    }
}
