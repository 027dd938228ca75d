//! Runs the work of other nodes.

use super::work::{Once, Reading, Sent, broken};
use super::{Answers, Call, Delegator, Query, Work};
use crate::limits::DELEGATED_ANSWER_BYTES_MAX;
use crate::replication::reading::hurrying;
use bytes::Bytes;
use cluster::WorkHandler;
use cluster::runtime::catch_panic;
use futures::stream::{self, BoxStream, StreamExt};
use model::codec;
use std::sync::Arc;

tokio::task_local! {
    static DELEGATE: ();
}

/// Whether this task runs work for another node. Blocking threads and spawned tasks do not inherit that.
pub fn is_delegate() -> bool {
    DELEGATE.try_with(|()| ()).is_ok()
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
        let (context, has_index) = (context.clone(), self.delegator.has_index);
        let handler: Arc<WorkHandler> = Arc::new(move |request: Bytes| accept::<W>(&request, &context, has_index));
        self.delegator.cluster.serve_work(W::KIND, &handler);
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

fn accept<W: Work>(request: &[u8], context: &W::Context, has_index: bool) -> Result<BoxStream<'static, Bytes>, String> {
    let (needs_index, has_waited, work): (bool, bool, W) = codec::decode(request).map_err(|error| error.to_string())?;
    if needs_index && !has_index {
        return Err("this node has no full-text index".into());
    }
    let context = context.clone();
    let answers = Answers::<W>::of(|out| async move {
        let running = DELEGATE.scope((), async move { hurrying(has_waited, work.run(context, out)).await });
        // Were the stream only aborted, the work would panic on every replica in turn.
        catch_panic(running).await.unwrap_or_else(|error| Err(broken(&error)))
    });
    Ok(stream::unfold(answers, next_encoded::<W>).boxed())
}

async fn next_encoded<W: Work>(mut answers: Answers<W>) -> Option<(Bytes, Answers<W>)> {
    let sent = match answers.next().await {
        Ok(answer) => Sent::Answer(answer?),
        Err(error) => Sent::Failed(error),
    };
    let encoded = Some(codec::encode(&sent)).filter(|encoded| encoded.len() <= DELEGATED_ANSWER_BYTES_MAX);
    Some((encoded.unwrap_or_else(|| codec::encode(&Sent::<()>::TooLarge)).into(), answers))
}
