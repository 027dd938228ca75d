//! Runs the work of other nodes.

use super::answers::{AnyAnswer, AnyAnswers, unboxed};
use super::erased::{AnyWork, Bound, Terms};
use super::work::{Once, Reading, Sent, broken};
use super::{Call, Delegator, Query, Work};
use crate::limits::DELEGATED_ANSWER_BYTES_MAX;
use crate::replication::reading::hurrying;
use bytes::Bytes;
use cluster::WorkHandler;
use cluster::runtime::catch_panic;
use futures::stream::{self, BoxStream, StreamExt};
use model::{ReadError, codec};
use protocols::imap::store::StoreError;
use serde::Serialize;
use std::sync::Arc;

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
        let handler: Arc<WorkHandler> =
            Arc::new(move |request: Bytes| accept(decode(&request).map_err(|error| error.to_string())?, has_index));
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

fn accept(Request { terms, work, encode }: Request, has_index: bool) -> Result<BoxStream<'static, Bytes>, String> {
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
