//! A session that can outlive its actor. An actor takes more memory than a session that waits, and IMAP clients wait for hours.
//! So an idle session hibernates at its listener, and gets a new actor when it is woken (compare Dovecot's `imap-hibernate`).

use crate::limits::sessions::HIBERNATE_AFTER;
use futures::future::BoxFuture;
use futures::task::AtomicWaker;
use std::future::poll_fn;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Wake, Waker};
use tokio::time::timeout;

/// The rest of a session's work. Dropping it closes the connection.
pub struct Session {
    work: BoxFuture<'static, ()>,
    wakeup: Arc<Wakeup>,
}

/// The only waker that the work ever sees. It wakes the task that has the session now.
struct Wakeup {
    is_due: AtomicBool,
    task: AtomicWaker,
}

impl Wake for Wakeup {
    fn wake(self: Arc<Self>) {
        self.is_due.store(true, Ordering::Release);
        self.task.wake();
    }
}

impl Session {
    /// A session that has not run yet.
    pub fn new(work: BoxFuture<'static, ()>) -> Session {
        Session { work, wakeup: Arc::new(Wakeup { is_due: AtomicBool::new(true), task: AtomicWaker::new() }) }
    }

    /// Runs the session. Returns it when nothing has woken it for [`HIBERNATE_AFTER`], or `None` when it has ended.
    pub async fn run_until_idle(mut self) -> Option<Session> {
        let waker = Waker::from(Arc::clone(&self.wakeup));
        loop {
            let mut is_idle = true;
            let work = poll_fn(|task| {
                self.wakeup.task.register(task.waker());
                if !self.wakeup.is_due.swap(false, Ordering::AcqRel) {
                    return Poll::Pending;
                }
                is_idle = false;
                self.work.as_mut().poll(&mut Context::from_waker(&waker))
            });
            match timeout(HIBERNATE_AFTER, work).await {
                Ok(()) => return None,
                Err(_) if is_idle => return Some(self),
                Err(_) => {}
            }
        }
    }

    /// Returns the session when it has work again, without running it.
    pub async fn hibernate(self) -> Session {
        let wakeup = &*self.wakeup;
        poll_fn(|task| {
            wakeup.task.register(task.waker());
            if wakeup.is_due.load(Ordering::Acquire) { Poll::Ready(()) } else { Poll::Pending }
        })
        .await;
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;
    use tokio::sync::oneshot;
    use tokio::time::sleep;

    /// An idle session, and the sender that ends it.
    async fn idle() -> (Session, oneshot::Sender<()>) {
        let (end, ended) = oneshot::channel();
        (Session::new(ended.map(drop).boxed()).run_until_idle().await.unwrap(), end)
    }

    #[tokio::test(start_paused = true)]
    async fn a_session_hibernates_until_it_is_woken() {
        let (session, end) = idle().await;
        let hibernating = tokio::spawn(session.hibernate());
        sleep(100 * HIBERNATE_AFTER).await;
        assert!(!hibernating.is_finished());
        end.send(()).unwrap();
        let session = timeout(HIBERNATE_AFTER, hibernating).await.unwrap().unwrap();
        assert!(session.run_until_idle().await.is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn a_wakeup_between_two_tasks_is_not_lost() {
        let (session, end) = idle().await;
        end.send(()).unwrap();
        assert!(session.hibernate().now_or_never().unwrap().run_until_idle().await.is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn a_busy_session_keeps_its_actor() {
        let work = async {
            for _ in 0..20 {
                sleep(HIBERNATE_AFTER / 2).await;
            }
        };
        assert!(Session::new(work.boxed()).run_until_idle().await.is_none());
    }
}
