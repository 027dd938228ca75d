//! Runs quinn's tasks so that the frames of many groups share packets.
//!
//! A write to a stream wakes the driver of its connection, and tokio runs the task that was woken last first: each frame
//! would leave in a system call of its own. Here a woken driver lets the tasks that are ready run before it. That delays
//! nothing on an idle node.

use crate::limits::KEEP_ALIVE_INTERVAL;
use crate::runtime::beat_after;
use futures::future::BoxFuture;
use futures::task::{ArcWake, AtomicWaker};
use quinn::{AsyncTimer, AsyncUdpSocket, Runtime, TokioRuntime};
use std::future::poll_fn;
use std::io;
use std::net::UdpSocket;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::task::{Context, Poll};
use std::time::Instant;

/// The runtime of one endpoint: tokio's, but for the order of tasks, long timers and the buffers of the socket.
#[derive(Debug, Default)]
pub struct Drivers {
    /// The first task drives the endpoint. It only receives, and runs as soon as it is woken.
    has_endpoint: AtomicBool,
}

impl Runtime for Drivers {
    fn spawn(&self, driver: BoxFuture<'static, ()>) {
        match self.has_endpoint.swap(true, SeqCst) {
            true => TokioRuntime.spawn(Box::pin(run_last(driver))),
            false => TokioRuntime.spawn(driver),
        }
    }

    fn new_timer(&self, at: Instant) -> Pin<Box<dyn AsyncTimer>> {
        Box::pin(Timer(TokioRuntime.new_timer(expiry(at))))
    }

    fn wrap_udp_socket(&self, socket: UdpSocket) -> io::Result<Arc<dyn AsyncUdpSocket>> {
        super::socket::wrap(socket)
    }

    fn now(&self) -> Instant {
        TokioRuntime.now()
    }
}

/// The timer of a connection.
#[derive(Debug)]
struct Timer(Pin<Box<dyn AsyncTimer>>);

impl AsyncTimer for Timer {
    fn reset(mut self: Pin<&mut Self>, at: Instant) {
        self.0.as_mut().reset(expiry(at));
    }

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        self.0.as_mut().poll(context)
    }
}

/// A long wait ends on a beat, so that the keep-alive of an idle bulk lane wakes neither end by itself.
fn expiry(at: Instant) -> Instant {
    if at > TokioRuntime.now() + KEEP_ALIVE_INTERVAL { beat_after(at) } else { at }
}

/// Polls `driver` after each wake, behind the other tasks of the worker. tokio bounds that wait: 61 polls.
async fn run_last(mut driver: BoxFuture<'static, ()>) {
    let woken = Arc::new(Woken::default());
    let waker = futures::task::waker(woken.clone());
    while driver.as_mut().poll(&mut Context::from_waker(&waker)).is_pending() {
        poll_fn(|context| woken.poll(context)).await;
        tokio::task::yield_now().await;
        woken.is_set.store(false, SeqCst);
    }
}

/// Passes on only the first wake since the driver ran: a second one would end the yield.
#[derive(Default)]
struct Woken {
    is_set: AtomicBool,
    task: AtomicWaker,
}

impl Woken {
    fn poll(&self, context: &Context<'_>) -> Poll<()> {
        self.task.register(context.waker());
        if self.is_set.load(SeqCst) { Poll::Ready(()) } else { Poll::Pending }
    }
}

impl ArcWake for Woken {
    fn wake_by_ref(woken: &Arc<Self>) {
        if !woken.is_set.swap(true, SeqCst) {
            woken.task.wake();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::sync::{mpsc, oneshot};

    #[tokio::test(flavor = "multi_thread", worker_threads = 1)]
    async fn a_driver_finds_the_frames_of_all_tasks_that_were_ready() {
        const TASKS: usize = 10;
        let ((frames, mut written), (packet, sent)) = (mpsc::unbounded_channel(), oneshot::channel());
        let (waiting, waits) = oneshot::channel();
        tokio::spawn(run_last(Box::pin(async move {
            waiting.send(()).unwrap();
            packet.send(written.recv_many(&mut Vec::new(), TASKS).await).unwrap();
        })));
        tokio::spawn(async move {
            waits.await.unwrap();
            for frames in vec![frames; TASKS] {
                tokio::spawn(async move { frames.send(()) });
            }
        });
        assert_eq!(sent.await, Ok(TASKS));
    }
}
