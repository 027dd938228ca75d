//! The reads of retained mail that take many rows or bodies, as work for a node that has the shard.

use super::filter::{Filter, Found};
use super::first_folders::NextChunk;
use super::pending::FindPending;
use super::{headers, present, resources, returned};
use crate::limits::{FILES_PER_ENTRY, READ_PATIENCE};
use cluster::Cluster;
use cluster::runtime::blocking;
use mail_api::undelete::DeletedMessage;
use mail_core::delegation::{Call, Kinds, Query};
use mail_core::replication::reading::read_until;
use model::mailbox::thread::ThreadKeys;
use model::mailbox::{MailboxCommand, row};
use model::txn::{first_in, prefix_end};
use model::{AccountId, FolderId, GroupId, MessageId, ModSeq, Read, ReadError, Uid, key};
use protocols::imap::store::StoreError;
use serde::{Deserialize, Serialize};

pub fn add_kinds(kinds: &mut Kinds, cluster: &Cluster) {
    kinds.call::<List>(cluster);
    kinds.call::<Threading>(cluster);
    kinds.query::<NextPage>();
    kinds.query::<FindPending>();
    kinds.query::<Skip>();
    kinds.query::<NextChunk>();
    kinds.query::<Returned>();
    kinds.query::<ReapingStep>();
}

/// Reads a shard's rows behind a read barrier, on a blocking thread.
pub(super) async fn read<T: Send + 'static>(
    cluster: &Cluster,
    shard: GroupId,
    read: impl FnOnce(&dyn Read) -> Result<T, ReadError> + Send + 'static,
) -> Result<T, StoreError> {
    let rows = read_until(cluster, shard, READ_PATIENCE).await.map_err(|_| StoreError::Unavailable)?;
    blocking(move || read(&rows)).await.map_err(|_| StoreError::Internal)?.map_err(|error| {
        tracing::warn!(%shard, %error, "failed to read deleted mail");
        StoreError::Unavailable
    })
}

/// A page of messages, events or contacts, the next cursor, and with `is_latest_first` the number of all.
#[derive(Serialize, Deserialize)]
pub(super) struct List {
    pub shard: GroupId,
    pub filter: Filter,
    pub is_latest_first: bool,
}

impl Call for List {
    const KIND: &'static str = "undelete.list";
    type Context = Cluster;
    type Answer = (Vec<DeletedMessage>, Option<String>, u64);

    async fn run(self, cluster: Cluster) -> Result<Self::Answer, StoreError> {
        let (List { shard, filter, is_latest_first }, bodies) = (self, cluster.bodies());
        read(&cluster, shard, move |rows| {
            let (found, count) = if is_latest_first { filter.latest(rows)? } else { (filter.page(rows)?, 0) };
            let mut listed = headers::describe(&bodies, &found);
            listed.extend(resources::describe(rows, filter.account, &found)?);
            Ok((listed, found.cursor(), count))
        })
        .await
    }
}

/// See [`headers::thread_keys`].
#[derive(Serialize, Deserialize)]
pub(super) struct Threading(pub Found);

impl Call for Threading {
    const KIND: &'static str = "undelete.threading";
    type Context = Cluster;
    type Answer = Vec<(MessageId, ThreadKeys)>;

    async fn run(self, cluster: Cluster) -> Result<Self::Answer, StoreError> {
        let bodies = cluster.bodies();
        blocking(move || headers::thread_keys(&bodies, &self.0)).await.map_err(|_| StoreError::Internal)
    }
}

/// See [`Filter::page`].
#[derive(Serialize, Deserialize)]
pub(super) struct NextPage(pub Filter);

impl Query for NextPage {
    const KIND: &'static str = "undelete.page";
    type Answer = Found;

    fn read(self, rows: &dyn Read) -> Result<Found, ReadError> {
        self.0.page(rows)
    }
}

/// See [`present::skip`].
#[derive(Serialize, Deserialize)]
pub(super) struct Skip {
    pub source: AccountId,
    pub into: AccountId,
    pub start: ModSeq,
    pub found: Found,
}

impl Query for Skip {
    const KIND: &'static str = "undelete.skip";
    type Answer = (Found, u64);

    fn read(self, rows: &dyn Read) -> Result<Self::Answer, ReadError> {
        present::skip(rows, (self.source, self.into), self.start, self.found)
    }
}

/// See [`returned::find`].
#[derive(Serialize, Deserialize)]
pub(super) struct Returned {
    pub account: AccountId,
    pub folder: FolderId,
    pub first: Uid,
}

impl Query for Returned {
    const KIND: &'static str = "undelete.returned";
    type Answer = Vec<MessageId>;

    fn read(self, rows: &dyn Read) -> Result<Self::Answer, ReadError> {
        returned::find(rows, self.account, self.folder, self.first)
    }
}

/// The next command that turns the mail of deleted folders or of a removed account into retained mail.
#[derive(Serialize, Deserialize)]
pub(super) struct ReapingStep {
    pub account: AccountId,
    pub is_removed: bool,
}

impl Query for ReapingStep {
    const KIND: &'static str = "undelete.reaping";
    type Answer = Option<MailboxCommand>;

    fn read(self, rows: &dyn Read) -> Result<Self::Answer, ReadError> {
        let ReapingStep { account, is_removed } = self;
        let Some(row) = row::account(rows, account)? else { return Ok(None) };
        if is_removed && !row.removed {
            return Ok(Some(MailboxCommand::RemoveAccount { account }));
        }
        let garbage = key::garbage_of(account);
        let is_pending = !first_in(rows, &garbage..&prefix_end(&garbage), 1)?.is_empty();
        Ok((is_pending || row.removed).then_some(MailboxCommand::ReapPart { account, count: FILES_PER_ENTRY as u32 }))
    }
}
