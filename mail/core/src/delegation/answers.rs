//! Work as a stream: it runs in the task that asks for its answers, and only until the next one. Answers travel in
//! boxes, so that all kinds of work share one channel type; [`Out`] and [`Answers`] are its two typed ends.

use super::Work;
use futures::FutureExt;
use futures::future::BoxFuture;
use protocols_base::store::StoreError;
use std::any::Any;
use std::marker::PhantomData;
use tokio::sync::mpsc::{Receiver, Sender, channel};

pub(super) type AnyAnswer = Box<dyn Any + Send>;
pub(super) type Running = BoxFuture<'static, Result<(), StoreError>>;

/// Takes the answers of running work.
pub struct Out<A>(AnyOut, PhantomData<fn(A)>);

impl<A: Send + 'static> Out<A> {
    pub(super) fn typed(out: AnyOut) -> Self {
        Out(out, PhantomData)
    }

    /// Hands an answer over, and returns when the next one is wanted. That may take long: hold no turn meanwhile.
    pub fn send(&self, answer: A) -> BoxFuture<'_, ()> {
        self.0.send(Box::new(answer))
    }
}

/// The answers of work, wherever it runs. Dropping them cancels it.
pub struct Answers<W: Work>(AnyAnswers, PhantomData<fn() -> W>);

impl<W: Work> Answers<W> {
    pub(super) fn typed(answers: AnyAnswers) -> Self {
        Answers(answers, PhantomData)
    }

    /// The next answer; `None` after the last one or an error. Cancel-safe.
    ///
    /// # Errors
    /// That of the work, or `Unavailable` when work that is not repeatable has an unknown outcome.
    pub async fn next(&mut self) -> Result<Option<W::Answer>, StoreError> {
        self.0.next().await?.map(unboxed).transpose()
    }
}

pub(super) fn unboxed<A: 'static>(answer: AnyAnswer) -> Result<A, StoreError> {
    answer.downcast().map(|answer| *answer).map_err(|_| StoreError::Internal)
}

/// [`Out`] for any kind of work.
pub(super) struct AnyOut(Sender<AnyAnswer>);

impl AnyOut {
    pub fn send(&self, answer: AnyAnswer) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            // The receiver outlives the work.
            if self.0.send(answer).await.is_ok() {
                drop(self.0.reserve().await);
            }
        })
    }
}

/// [`Answers`] of any kind of work.
pub(super) struct AnyAnswers {
    running: Option<Running>,
    answers: Receiver<AnyAnswer>,
    ended: Result<(), StoreError>,
}

impl AnyAnswers {
    pub fn of<F>(run: impl FnOnce(AnyOut) -> F) -> Self
    where
        F: Future<Output = Result<(), StoreError>> + Send + 'static,
    {
        let (out, answers) = channel(1);
        AnyAnswers { running: Some(run(AnyOut(out)).boxed()), answers, ended: Ok(()) }
    }

    /// See [`Answers::next`].
    pub async fn next(&mut self) -> Result<Option<AnyAnswer>, StoreError> {
        if let Some(running) = self.running.as_mut() {
            self.ended = tokio::select! {
                biased;
                ended = running => ended,
                Some(answer) = self.answers.recv() => return Ok(Some(answer)),
            };
            self.running = None;
        }
        match self.answers.try_recv() {
            Ok(answer) => Ok(Some(answer)),
            Err(_) => std::mem::replace(&mut self.ended, Ok(())).map(|()| None),
        }
    }

    /// The one answer of a call.
    pub fn only(mut self) -> BoxFuture<'static, Result<AnyAnswer, StoreError>> {
        async move { self.next().await?.ok_or(StoreError::Internal) }.boxed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::delegation::erased::{AnyWork, Bound};
    use serde::{Deserialize, Serialize};
    use std::sync::Arc;
    use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

    #[derive(Serialize, Deserialize)]
    struct TwoThenGone;

    impl Work for TwoThenGone {
        const KIND: &'static str = "test.two";
        type Context = Arc<AtomicU32>;
        type Answer = u32;

        fn advance(&mut self, _: &u32) {}

        async fn run(self, made: Arc<AtomicU32>, out: Out<u32>) -> Result<(), StoreError> {
            for _ in 0..2 {
                out.send(made.fetch_add(1, Relaxed)).await;
            }
            Err(StoreError::Gone)
        }
    }

    #[tokio::test]
    async fn work_runs_only_until_the_answer_that_is_wanted_and_its_error_comes_last() {
        let made = Arc::new(AtomicU32::new(0));
        let mut answers =
            Answers::<TwoThenGone>::typed(AnyAnswers::of(|out| Bound::boxed(TwoThenGone, &made).run(out)));
        for number in 0..2 {
            assert_eq!(made.load(Relaxed), number);
            assert_eq!(answers.next().await, Ok(Some(number)));
        }
        assert_eq!(answers.next().await, Err(StoreError::Gone));
        assert_eq!(answers.next().await, Ok(None));
    }
}
