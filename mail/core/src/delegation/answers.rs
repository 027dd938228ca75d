//! Work as a stream: it runs in the task that asks for its answers, and only until the next one.

use super::Work;
use futures::FutureExt;
use futures::future::BoxFuture;
use protocols::imap::store::StoreError;
use tokio::sync::mpsc::{Receiver, Sender, channel};

/// Takes the answers of running work.
pub struct Out<A>(Sender<A>);

impl<A> Out<A> {
    /// Hands an answer over, and returns when the next one is wanted. That may take long: hold no turn meanwhile.
    pub async fn send(&self, answer: A) {
        // The receiver outlives the work.
        if self.0.send(answer).await.is_ok() {
            drop(self.0.reserve().await);
        }
    }
}

/// The answers of work, wherever it runs. Dropping them cancels it.
pub struct Answers<W: Work> {
    running: Option<BoxFuture<'static, Result<(), StoreError>>>,
    answers: Receiver<W::Answer>,
    ended: Result<(), StoreError>,
}

impl<W: Work> Answers<W> {
    pub(super) fn of<F>(run: impl FnOnce(Out<W::Answer>) -> F) -> Self
    where
        F: Future<Output = Result<(), StoreError>> + Send + 'static,
    {
        let (out, answers) = channel(1);
        Answers { running: Some(run(Out(out)).boxed()), answers, ended: Ok(()) }
    }

    /// The next answer; `None` after the last one or an error. Cancel-safe.
    ///
    /// # Errors
    /// That of the work, or `Unavailable` when work that is not repeatable has an unknown outcome.
    pub async fn next(&mut self) -> Result<Option<W::Answer>, StoreError> {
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
}

#[cfg(test)]
mod tests {
    use super::*;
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
        let mut answers = Answers::<TwoThenGone>::of(|out| TwoThenGone.run(made.clone(), out));
        for number in 0..2 {
            assert_eq!(made.load(Relaxed), number);
            assert_eq!(answers.next().await, Ok(Some(number)));
        }
        assert_eq!(answers.next().await, Err(StoreError::Gone));
        assert_eq!(answers.next().await, Ok(None));
    }
}
