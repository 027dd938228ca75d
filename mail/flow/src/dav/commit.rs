//! Commits plans, and plans again when their rows have changed.

use super::{read_shard, refusal};
use crate::limits::BODY_PIECE_BYTES;
use crate::limits::dav::{STALE_PAUSE_STEP_MS, STALE_PLANS_MAX, STEPS_MAX};
use bytes::Bytes;
use cluster::runtime::{random, sleep};
use futures::FutureExt;
use mail_core::accounts::Account;
use mail_core::body::BodyWriter;
use mail_core::delegation::Query;
use mail_mailbox::{Mailboxes, Turn};
use model::mailbox::MailboxCommand;
use model::mailbox::dav::Transaction;
use model::{AccountId, BodyRef, Read, ReadError, Reply};
use protocols_base::store::StoreError;
use protocols_dav::{Error, Plan, Store};
use protocols_jmap::contacts::mirror;
use serde::{Deserialize, Serialize};
use std::io;
use std::sync::Arc;
use std::time::Duration;

/// Stages the `large` bodies that a transaction names, and proposes it under one operation id (I8).
///
/// # Errors
/// `Stale` when a condition has failed, `Limit`, `DiskFull`, and `Unavailable` when the outcome is unknown or the
/// format is not active.
pub async fn commit(
    mailboxes: &Mailboxes,
    account: &Account,
    transaction: Transaction,
    large: Vec<Bytes>,
) -> Result<Reply, StoreError> {
    let proposer = &mailboxes.proposer;
    if !large.is_empty() && proposer.cluster.is_witness_full() {
        return Err(StoreError::DiskFull);
    }
    let command = MailboxCommand::Dav { account: account.id, transaction: Box::new(transaction) };
    // Before staging: the refusal of another entry with the same bytes would release them.
    let files = Vec::from_iter(command.bodies().iter().filter(|body| body.inline.is_none()).map(|body| body.hash));
    let _hold = proposer.cluster.bodies().hold(&files);
    for bytes in large {
        stage(mailboxes, account, &bytes).boxed().await.map_err(|error| match error.kind() {
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => StoreError::DiskFull,
            _ => {
                tracing::warn!(%error, "failed to stage a resource");
                StoreError::Unavailable
            }
        })?;
    }
    proposer.carry_out(account, proposer.operation(), command).await
}

async fn stage(mailboxes: &Mailboxes, account: &Account, bytes: &[u8]) -> io::Result<BodyRef> {
    let cluster = &mailboxes.proposer.cluster;
    let (mut body, push) = (BodyWriter::new(&cluster.bodies(), &mailboxes.pieces), || cluster.push(account.shard));
    for piece in bytes.chunks(BODY_PIECE_BYTES) {
        body.write(piece, push).await?;
    }
    body.finish_as_file(push).await
}

/// One change, from its first plan until one is committed. An account's changes run side by side. One whose plan was
/// stale waits for the others and then runs alone, in the order of arrival, so none starves.
pub struct Writing<'a> {
    mailboxes: &'a Mailboxes,
    account: &'a Account,
    turn: Option<Turn>,
    stale_plans: u32,
}

impl<'a> Writing<'a> {
    pub async fn begin(mailboxes: &'a Mailboxes, account: &'a Account) -> Writing<'a> {
        Writing { mailboxes, account, turn: Some(mailboxes.dav_writes.take(account.id).await), stale_plans: 0 }
    }

    /// False when the plan was stale, and the caller must plan again.
    pub async fn commit(&mut self, plan: Plan) -> Result<bool, Error> {
        if plan.is_empty() {
            return Ok(true);
        }
        if !plan.messages.is_empty() {
            return Err(Error::Status(500, "This change cannot send mail.".to_owned()));
        }
        match commit(self.mailboxes, self.account, plan.transaction, plan.large).await {
            Ok(_) => return Ok(true),
            Err(StoreError::Stale) if self.stale_plans < STALE_PLANS_MAX => self.stale_plans += 1,
            Err(error) => return Err(refusal(error)),
        }
        if self.stale_plans == 1 {
            drop(self.turn.take());
            self.turn = Some(self.mailboxes.dav_writes.take_all(self.account.id).await);
        } else {
            let pause_ms = random().unwrap_or_default() % (STALE_PAUSE_STEP_MS * u64::from(self.stale_plans));
            sleep(Duration::from_millis(pause_ms)).await;
        }
        Ok(false)
    }
}

/// Plans behind a read barrier on a blocking thread, and commits the plan unless it is empty. `plan` runs again while
/// its plans are stale. They must send no mail.
///
/// # Errors
/// That of `plan`; 507 at a limit; `Unavailable`, after which the change may have been made.
pub async fn transact<T: Send + 'static>(
    mailboxes: &Mailboxes,
    account: &Account,
    plan: impl Fn(&dyn Store) -> Result<(Plan, T), Error> + Send + Sync + 'static,
) -> Result<T, Error> {
    let (plan, mut writing) = (Arc::new(plan), Writing::begin(mailboxes, account).await);
    loop {
        let (plan, owner) = (plan.clone(), account.clone());
        let (planned, outcome) = read_shard(mailboxes, account.into(), move |shard| plan(&shard.store(&owner))).await?;
        if writing.commit(planned).await? {
            return Ok(outcome);
        }
    }
}

/// Whether an account's vCards lag behind its JSContact cards.
#[derive(Serialize, Deserialize)]
pub(super) struct IsMirrorDue(AccountId);

impl Query for IsMirrorDue {
    const KIND: &'static str = "dav.is-mirror-due";
    type Answer = bool;

    fn read(self, rows: &dyn Read) -> Result<bool, ReadError> {
        mirror::is_due(rows, self.0)
    }
}

/// Brings the vCards up to date with every change of a JSContact card that was acknowledged before. Returns whether
/// there was one.
///
/// # Errors
/// As [`transact`].
pub async fn catch_up(mailboxes: &Mailboxes, account: &Account) -> Result<bool, Error> {
    if !mailboxes.delegator.query(account, IsMirrorDue(account.id)).await.map_err(refusal)? {
        return Ok(false);
    }
    for _ in 0..STEPS_MAX {
        if transact(mailboxes, account, mirror_step).await? {
            return Ok(true);
        }
    }
    Err(Error::Unavailable)
}

/// The next step, and whether nothing was due.
pub fn mirror_step(store: &dyn Store) -> Result<(Plan, bool), Error> {
    Ok(match mirror::catch_up::<Error>(store.rows(), store.account(), &|body| store.content(body))? {
        Some((transaction, large)) => (Plan { transaction, large, messages: Vec::new() }, false),
        None => (Plan::default(), true),
    })
}
