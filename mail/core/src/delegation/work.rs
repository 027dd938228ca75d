//! The three ways to write work: a stream of answers, one answer, and a plain read of rows.
//!
//! [`Kinds`] runs the work of other nodes.

use super::answers::{AnyAnswer, AnyAnswers, unboxed};
use super::erased::{AnyWork, Bound, Terms};
use super::{Delegator, Out};
use crate::accounts::Account;
use crate::limits::{DELEGATED_ANSWER_BYTES_MAX, READ_PATIENCE};
use crate::replication::reading::{hurrying, read_until};
use bytes::Bytes;
use cluster::runtime::{blocking, catch_panic};
use cluster::transport::AnyError;
use cluster::{Cluster, ReadView, WorkHandler};
use futures::stream::{self, BoxStream, StreamExt};
use model::{AccountId, GroupId, Read, ReadError, codec};
use protocols_base::store::StoreError;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::fmt::Display;
use std::sync::Arc;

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

tokio::task_local! {
    static DELEGATE: ();
}

/// Whether this task runs work for another node. Blocking threads and spawned tasks do not inherit that.
pub fn is_delegate() -> bool {
    DELEGATE.try_with(|()| ()).is_ok()
}

type Decode = Box<dyn Fn(&[u8]) -> Result<Request, ReadError> + Send + Sync>;
type Encode = fn(AnyAnswer) -> Result<Vec<u8>, StoreError>;

/// Work that has arrived from another node.
struct Request {
    terms: Terms,
    work: Box<dyn AnyWork>,
    encode: Encode,
}

/// Kinds of work that this node runs for others, until this is dropped. It holds their contexts, so none may hold it.
pub struct Kinds {
    delegator: Delegator,
    handlers: Vec<Arc<WorkHandler>>,
}

impl Kinds {
    /// None yet.
    pub fn new(delegator: &Delegator) -> Kinds {
        Kinds { delegator: delegator.clone(), handlers: Vec::new() }
    }

    /// Serves `W` in `context`.
    pub fn work<W: Work>(&mut self, context: &W::Context) {
        let context = context.clone();
        let decode: Decode = Box::new(move |request| {
            let (terms, work): (Terms, W) = codec::decode(request)?;
            Ok(Request { terms, work: Bound::boxed(work, &context), encode: encode_answer::<W::Answer> })
        });
        self.serve(W::KIND, decode);
    }

    fn serve(&mut self, kind: &'static str, decode: Decode) {
        let has_index = self.delegator.has_index;
        let handler: Arc<WorkHandler> = Arc::new(move |request: Bytes| accept(decode(&request)?, has_index));
        self.delegator.cluster.serve_work(kind, &handler);
        self.handlers.push(handler);
    }

    /// Serves `C` in `context`.
    pub fn call<C: Call>(&mut self, context: &C::Context) {
        self.work::<Once<C>>(context);
    }

    /// Serves `Q`.
    pub fn query<Q: Query>(&mut self) {
        let cluster = self.delegator.cluster.clone();
        self.call::<Reading<Q>>(&cluster);
    }
}

fn accept(Request { terms, work, encode }: Request, has_index: bool) -> Result<BoxStream<'static, Bytes>, AnyError> {
    if terms.needs_index && !has_index {
        return Err("this node has no full-text index".into());
    }

    let answers = AnyAnswers::of(|out| async move {
        let running = DELEGATE.scope((), async move { hurrying(terms.has_waited, work.run(out)).await });
        // Were the stream only aborted, the work would panic on every replica in turn.
        catch_panic(running).await.unwrap_or_else(|error| Err(broken(&error)))
    });
    Ok(stream::unfold(answers, move |answers| next_encoded(answers, encode)).boxed())
}

async fn next_encoded(mut answers: AnyAnswers, encode: Encode) -> Option<(Bytes, AnyAnswers)> {
    let encoded = match answers.next().await.transpose()?.and_then(encode) {
        Ok(encoded) if encoded.len() <= DELEGATED_ANSWER_BYTES_MAX => encoded,
        Ok(_) => codec::encode(&Sent::<()>::TooLarge),
        Err(error) => codec::encode(&Sent::<()>::Failed(error)),
    };
    Some((encoded.into(), answers))
}

fn encode_answer<A: Serialize + 'static>(answer: AnyAnswer) -> Result<Vec<u8>, StoreError> {
    Ok(codec::encode(&Sent::Answer(unboxed::<A>(answer)?)))
}
