//! Runs work where its shard is, and moves it on when that node fails.

use super::answers::{AnyAnswers, AnyOut, unboxed};
use super::erased::{AnyWork, Bound, Terms};
use super::resume::{Shard, is_passing, resuming};
use super::work::{Once, Reading, Sent};
use super::{Answers, Call, Query, Target, Work, is_delegate};
use crate::limits::DELEGATE_VAIN_WAIT_MIN;
use crate::replication::reading::{hurrying, is_hurried};
use cluster::runtime::Instant;
use cluster::{Cluster, DelegationError, ReadError};
use faults::Fault;
use futures::FutureExt;
use futures::future::BoxFuture;
use model::{GroupId, NodeId};
use protocols_base::store::StoreError;

/// Takes work to its shard. Cheap to make and to clone.
#[derive(Clone)]
pub struct Delegator {
    pub(super) cluster: Cluster,
    pub(super) has_index: bool,
}

/// A target, and the way to it.
struct Targeted {
    delegator: Delegator,
    target: Target,
}

/// Why a node has not finished work.
enum Interruption {
    Node(DelegationError),
    Failed(StoreError),
    /// An answer is too large to travel, or cannot be decoded. Other nodes would send the same.
    Unreadable,
}

impl Delegator {
    /// For a node without a full-text index, or for work that searches no text.
    pub fn new(cluster: Cluster) -> Delegator {
        Delegator { cluster, has_index: false }
    }

    /// Says whether this node takes its turn among the indexers of a shard.
    pub fn with_index(self, has_index: bool) -> Delegator {
        Delegator { has_index, ..self }
    }

    /// Whether work that searches no text would run on this node now. Reads memory only.
    pub fn runs_here(&self, shard: GroupId) -> bool {
        is_delegate() || self.cluster.is_ready_for(shard)
    }

    /// The answers of `work`, which begins when the first is asked for. `context` is used if it runs here. Once it has
    /// made progress, it waits up to [`crate::limits::RESUME_PATIENCE`] for a shard that cannot be read.
    pub fn stream<W: Work + Clone>(&self, target: impl Into<Target>, work: W, context: &W::Context) -> Answers<W> {
        Answers::typed(resuming(self.targeted(target.into()), Bound::boxed(work, context), false))
    }

    /// As [`Self::call`] for a response that has begun and cannot go on without the answer: it waits as a stream does.
    pub fn call_within_response<C: Call + Clone>(
        &self,
        target: Target,
        call: C,
        context: &C::Context,
    ) -> BoxFuture<'static, Result<C::Answer, StoreError>> {
        let answers = resuming(self.targeted(target), Bound::boxed(Once(call), context), true);
        answers.only().map(|answer| unboxed(answer?)).boxed()
    }

    fn targeted(&self, target: Target) -> Box<dyn Shard> {
        Box::new(Targeted { delegator: self.clone(), target })
    }

    /// Tries the other nodes, and then this one.
    fn attempt(&self, target: Target, work: Box<dyn AnyWork>) -> AnyAnswers {
        let delegator = self.clone();
        AnyAnswers::of(|out| async move {
            let mut has_waited = is_hurried();
            match delegator.elsewhere(target, work, &out, &mut has_waited).await? {
                Some(rest) => hurrying(has_waited, rest.run(out)).await,
                None => Ok(()),
            }
        })
    }

    /// The answer of `call`. `context` is used if it runs here.
    pub fn call<C: Call>(
        &self,
        target: impl Into<Target>,
        call: C,
        context: &C::Context,
    ) -> BoxFuture<'static, Result<C::Answer, StoreError>> {
        let target: Target = target.into();
        if !call.searches_text() && self.runs_here(target.shard) {
            return call.run(context.clone()).boxed();
        }
        let answers = self.attempt(target, Bound::boxed(Once(call), context));
        answers.only().map(|answer| unboxed(answer?)).boxed()
    }

    /// The answer of `query` on the rows of the target's shard.
    pub fn query<Q: Query>(
        &self,
        target: impl Into<Target>,
        query: Q,
    ) -> BoxFuture<'static, Result<Q::Answer, StoreError>> {
        let target: Target = target.into();
        self.call(target, Reading { shard: target.shard, query }, &self.cluster)
    }

    /// Offers work to other nodes. Returns what remains to run here. `has_waited` says whether a node has waited for a
    /// leader in vain; the others then only look whether they know one (I10).
    async fn elsewhere(
        &self,
        target: Target,
        mut work: Box<dyn AnyWork>,
        out: &AnyOut,
        has_waited: &mut bool,
    ) -> Result<Option<Box<dyn AnyWork>>, StoreError> {
        if is_delegate() {
            return Ok(Some(work));
        }
        let mut route = self.route(target.shard, work.searches_text()).await;
        while let Some(stop) = route.pop_front().filter(|_| !self.cluster.has_lost_quorum(target.shard)) {
            let (started, mut has_answered) = (Instant::now(), false);
            let terms = Terms { needs_index: stop.needs_index, has_waited: *has_waited };
            let offered = self.offer(stop.node, terms, target, &mut *work, out, &mut has_answered).await;
            let Err(interruption) = offered else { return Ok(None) };
            *has_waited &= !has_answered;
            match interruption {
                Interruption::Node(DelegationError::Refused(reason)) => {
                    tracing::debug!(node = stop.node.0, kind = work.kind(), reason, "delegated work refused");
                    continue;
                }
                Interruption::Failed(error) if !(work.is_repeatable() && is_passing(error)) => return Err(error),
                _ if !work.is_repeatable() => return Err(StoreError::Unavailable),
                Interruption::Unreadable => break,
                Interruption::Failed(_) => *has_waited |= !has_answered && started.elapsed() >= DELEGATE_VAIN_WAIT_MIN,
                Interruption::Node(error) => {
                    tracing::debug!(node = stop.node.0, kind = work.kind(), %error, "delegated work interrupted");
                }
            }
            if has_answered {
                faults::mark("delegated work resumed");
                // A long stream may outlive the placement that it began with.
                route = self.route(target.shard, work.searches_text()).await;
            }
            route.retain(|later| later.node != stop.node);
        }
        if !self.cluster.is_ready_for(target.shard) {
            self.cluster.count_delegation_fallback();
        }
        Ok(Some(work))
    }

    /// Passes on the answers of one node, and leaves in `work` what remains after them. Only progress counts as an
    /// answer, or work that every node begins and none can continue would go round for ever.
    async fn offer(
        &self,
        node: NodeId,
        terms: Terms,
        target: Target,
        work: &mut dyn AnyWork,
        out: &AnyOut,
        has_answered: &mut bool,
    ) -> Result<(), Interruption> {
        let request = work.encode(terms);
        let delegated = self.cluster.delegate(node, (target.shard, target.account), work.kind(), request).await;
        let mut delegated = delegated.map_err(Interruption::Node)?;
        while let Some(encoded) = delegated.next().await.map_err(Interruption::Node)? {
            let answer = match work.decode_answer(&encoded) {
                Ok(Sent::Answer(answer)) => answer,
                Ok(Sent::Failed(error)) => return Err(Interruption::Failed(error)),
                Ok(Sent::TooLarge) => return Err(Interruption::Unreadable),
                Err(error) => {
                    tracing::warn!(kind = work.kind(), %error, "failed to decode the answer of another node");
                    return Err(Interruption::Unreadable);
                }
            };
            drop(encoded);
            if !faults::planted(Fault::DelegationRestarts) {
                work.advance(&answer);
            }
            *has_answered |= work.is_progress(&answer);
            out.send(answer).await;
        }
        Ok(())
    }
}

impl Shard for Targeted {
    fn attempt(&self, work: Box<dyn AnyWork>) -> AnyAnswers {
        self.delegator.attempt(self.target, work)
    }

    fn barrier(&self) -> BoxFuture<'_, Result<(), ReadError>> {
        async move { self.delegator.cluster.read(self.target.shard).await.map(drop) }.boxed()
    }
}
