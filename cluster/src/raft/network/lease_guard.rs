//! Protects the leader's lease against misattributed acknowledgements. openraft extends the lease from the time when
//! the acknowledged request was taken from the stream, and it applies a response to every earlier request that ends
//! with the same entry: an empty request, which only carries the commit index, ends like the entries before it. When
//! such a request is taken after a pause, an old response would extend the lease, and the leader would serve reads
//! although another one has been elected.
//!
//! So a response is delivered only when no later request ends with its entry (the response to that one says the same),
//! and no request is taken between a delivery and the moment when openraft has consumed it.

use crate::raft::network::message::AppendResponse;
use crate::raft::types::{LogId, TypeConfig};
use futures::{Stream, StreamExt};
use openraft::raft::AppendEntriesRequest;
use parking_lot::Mutex;
use std::collections::VecDeque;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

/// The unanswered requests of one stream.
#[derive(Clone, Default)]
pub struct LeaseGuard {
    shared: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    /// The last entry of each request, in order.
    ends: VecDeque<Option<LogId>>,
    /// A response was delivered and may not be consumed yet.
    is_delivering: bool,
    waiting: Option<Waker>,
}

impl LeaseGuard {
    /// Wraps `requests` so that each is recorded when it is taken.
    pub fn track<S>(&self, requests: S) -> Tracked<S> {
        Tracked { requests, lease_guard: self.clone() }
    }

    /// Asking for the next response means that the previous one is consumed.
    pub fn consumed(&self) {
        let mut state = self.shared.lock();
        state.is_delivering = false;
        if let Some(waker) = state.waiting.take() {
            waker.wake();
        }
    }

    /// Records the response to the oldest request; returns whether it is to be delivered.
    pub fn deliver(&self, answer: &AppendResponse) -> bool {
        let mut state = self.shared.lock();
        state.ends.pop_front();
        let is_repeated = |end: &Option<LogId>| answer.as_ref().is_ok_and(|matching| end <= matching);
        state.is_delivering = !state.ends.front().is_some_and(is_repeated);
        faults::mark_if("response withheld from the lease", || !state.is_delivering);
        state.is_delivering
    }
}

/// The last entry that a replica has after it has accepted a request.
pub fn end_of(request: &AppendEntriesRequest<TypeConfig>) -> Option<LogId> {
    request.entries.last().map(|entry| entry.log_id).or(request.prev_log_id)
}

/// A stream of requests that records each when it is taken.
pub struct Tracked<S> {
    requests: S,
    lease_guard: LeaseGuard,
}

impl<S: Stream<Item = AppendEntriesRequest<TypeConfig>> + Unpin> Stream for Tracked<S> {
    type Item = S::Item;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let lease_guard = self.lease_guard.clone();
        // Locked during the inner call, in which openraft records the time.
        let mut state = lease_guard.shared.lock();
        if state.is_delivering {
            state.waiting = Some(context.waker().clone());
            return Poll::Pending;
        }
        let next = self.requests.poll_next_unpin(context);
        if let Poll::Ready(Some(request)) = &next {
            state.ends.push_back(end_of(request));
        }
        next
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::types::{LogEntry, Vote};
    use futures::{FutureExt, stream};
    use openraft::alias::LeaderIdOf;
    use openraft::entry::RaftEntry;
    use openraft::raft::StreamAppendError;
    use openraft::vote::RaftLeaderId;

    fn at(index: u64) -> LogId {
        LogId::new(LeaderIdOf::<TypeConfig>::new(1, 1), index)
    }

    /// A request with the entries after `previous` up to `last`.
    fn request(previous: u64, last: u64) -> AppendEntriesRequest<TypeConfig> {
        let entries = (previous + 1..=last).map(|index| LogEntry::new_blank(at(index))).collect();
        let prev_log_id = Some(at(previous));
        AppendEntriesRequest { vote: Vote::new(1, 1), prev_log_id, entries, leader_commit: None }
    }

    #[test]
    fn an_answer_that_a_later_one_repeats_is_not_told() {
        let lease_guard = LeaseGuard::default();
        let mut requests = lease_guard.track(stream::iter([request(0, 2), request(2, 2), request(2, 3)]));
        while requests.next().now_or_never().flatten().is_some() {}
        assert!(!lease_guard.deliver(&Ok(Some(at(2)))), "its time would be that of the empty request");
        assert!(lease_guard.deliver(&Ok(Some(at(2)))));
        assert!(lease_guard.deliver(&Ok(Some(at(3)))));
    }

    #[test]
    fn what_is_refused_is_told_at_once() {
        let lease_guard = LeaseGuard::default();
        let mut requests = lease_guard.track(stream::iter([request(2, 2), request(2, 2)]));
        while requests.next().now_or_never().flatten().is_some() {}
        assert!(lease_guard.deliver(&Err(StreamAppendError::Conflict(at(2)))));
    }

    #[test]
    fn no_request_is_handed_out_between_an_answer_and_its_taking_in() {
        let lease_guard = LeaseGuard::default();
        let mut requests = lease_guard.track(stream::iter([request(0, 2), request(2, 2)]));
        assert!(requests.next().now_or_never().flatten().is_some());
        assert!(lease_guard.deliver(&Ok(Some(at(2)))));
        let mut next = requests.next();
        assert!((&mut next).now_or_never().is_none(), "it would be taken for what was answered");
        lease_guard.consumed();
        assert!(next.now_or_never().flatten().is_some());
    }
}
