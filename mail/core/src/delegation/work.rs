//! The three ways to write work: a stream of answers, one answer, and a plain read of rows.

use super::Out;
use crate::accounts::Account;
use crate::limits::READ_PATIENCE;
use crate::replication::reading::read_until;
use cluster::runtime::blocking;
use cluster::{Cluster, ReadView};
use model::{AccountId, GroupId, Read, ReadError};
use protocols::imap::store::StoreError;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::fmt::Display;

/// The shard that work reads, and the account against whose share of a delegate it counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Target {
    /// Decides where the work runs.
    pub shard: GroupId,
    /// Grants no rights.
    pub account: AccountId,
}

impl From<&Account> for Target {
    fn from(account: &Account) -> Target {
        Target { shard: account.shard, account: account.id }
    }
}

/// Work with a stream of answers. Both travel as bincode, and only between nodes of the same release.
pub trait Work: Serialize + DeserializeOwned + Send + Sync + 'static {
    /// A unique name, such as `imap.fetch`.
    const KIND: &'static str;
    /// What it uses on the node where it runs.
    type Context: Clone + Send + Sync + 'static;
    /// One of its answers.
    type Answer: Serialize + DeserializeOwned + Send + 'static;

    /// Whether it should run where the shard's full-text index is.
    fn searches_text(&self) -> bool {
        false
    }

    /// Whether it may begin again after it may have run. If not, a lost delegate means `Unavailable` (I8).
    fn is_repeatable(&self) -> bool {
        true
    }

    /// Whether less remains after an answer than before it.
    fn is_progress(_answer: &Self::Answer) -> bool {
        true
    }

    /// Becomes the work that remains after an answer, which may be nothing.
    fn advance(&mut self, answer: &Self::Answer);

    /// Takes its own read barrier. After `Unavailable` or `NoQuorum`, repeatable work continues on another replica.
    fn run(self, context: Self::Context, out: Out<Self::Answer>)
    -> impl Future<Output = Result<(), StoreError>> + Send;
}

/// [`Work`] with one answer.
pub trait Call: Serialize + DeserializeOwned + Send + Sync + 'static {
    /// See [`Work::KIND`].
    const KIND: &'static str;
    /// What it uses on the node where it runs.
    type Context: Clone + Send + Sync + 'static;
    /// Its answer.
    type Answer: Serialize + DeserializeOwned + Send + 'static;

    /// See [`Work::searches_text`].
    fn searches_text(&self) -> bool {
        false
    }

    /// See [`Work::is_repeatable`].
    fn is_repeatable(&self) -> bool {
        true
    }

    /// See [`Work::run`].
    fn run(self, context: Self::Context) -> impl Future<Output = Result<Self::Answer, StoreError>> + Send;
}

/// A read of a shard's rows, with everything in them that was acknowledged before.
pub trait Query: Serialize + DeserializeOwned + Send + Sync + 'static {
    /// See [`Work::KIND`].
    const KIND: &'static str;
    /// Whether it reads only a row or two, which costs less than a hop to a blocking thread.
    const IS_SMALL: bool = false;
    /// Its answer.
    type Answer: Serialize + DeserializeOwned + Send + 'static;

    /// Reads the rows.
    fn read(self, rows: &dyn Read) -> Result<Self::Answer, ReadError>;
}

/// What a delegate sends for each answer.
#[derive(Serialize, Deserialize)]
pub(super) enum Sent<A> {
    Answer(A),
    Failed(StoreError),
    /// The answer cannot travel.
    TooLarge,
}

/// A [`Call`] as [`Work`].
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Once<C>(pub C);

impl<C: Call> Work for Once<C> {
    const KIND: &'static str = C::KIND;
    type Context = C::Context;
    type Answer = C::Answer;

    fn searches_text(&self) -> bool {
        self.0.searches_text()
    }

    fn is_repeatable(&self) -> bool {
        self.0.is_repeatable()
    }

    /// Nobody asks for a second answer.
    fn advance(&mut self, _: &Self::Answer) {}

    async fn run(self, context: Self::Context, out: Out<Self::Answer>) -> Result<(), StoreError> {
        let answer = self.0.run(context).await?;
        out.send(answer).await;
        Ok(())
    }
}

/// A [`Query`] as a [`Call`].
#[derive(Serialize, Deserialize)]
pub(super) struct Reading<Q> {
    pub shard: GroupId,
    pub query: Q,
}

impl<Q: Query> Call for Reading<Q> {
    const KIND: &'static str = Q::KIND;
    type Context = Cluster;
    type Answer = Q::Answer;

    async fn run(self, cluster: Cluster) -> Result<Q::Answer, StoreError> {
        let Reading { shard, query } = self;
        let view = read_until(&cluster, shard, READ_PATIENCE).await.map_err(|error| match error {
            cluster::ReadError::Broken(error) => broken(&error),
            _ => StoreError::Unavailable,
        })?;
        if Q::IS_SMALL && !view.is_elsewhere() {
            return answer(query, &view);
        }
        blocking(move || answer(query, &view)).await.map_err(|error| broken(&error))?
    }
}

fn answer<Q: Query>(query: Q, view: &ReadView) -> Result<Q::Answer, StoreError> {
    query.read(view).map_err(|error| if view.is_elsewhere() { StoreError::Unavailable } else { broken(&error) })
}

pub(super) fn broken(error: &dyn Display) -> StoreError {
    tracing::error!(%error, "failed to read a mailbox");
    StoreError::Internal
}
