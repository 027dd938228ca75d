//! openraft's runtime on top of this crate's: its tasks, timers and random numbers are tokio's or a simulation's.

use crate::limits::DISTANCE_ALLOWANCE_MAX;
use crate::runtime::{self, Elapsed, Instant, JoinError, JoinHandle, Sleep, Timeout};
use openraft::OptionalSend;
use openraft::async_runtime::{self, AsyncRuntime};
use openraft_rt_tokio::{TokioMpsc, TokioMutex, TokioOneshot, TokioRuntime, TokioWatch};
use rand::{Rng, TryRng};
use std::io;
use std::time::Duration;

/// See [`crate::runtime`].
#[derive(Debug)]
pub struct Runtime(TokioRuntime);

impl async_runtime::Instant for Instant {
    fn now() -> Self {
        Instant::now()
    }

    fn checked_add(&self, duration: Duration) -> Option<Self> {
        Instant::checked_add(self, duration)
    }

    fn checked_sub(&self, duration: Duration) -> Option<Self> {
        Instant::checked_sub(self, duration)
    }
}

impl AsyncRuntime for Runtime {
    type JoinError = JoinError;
    type JoinHandle<T: OptionalSend + 'static> = JoinHandle<T>;
    type Sleep = Sleep;
    type Instant = Instant;
    type TimeoutError = Elapsed;
    type Timeout<R, T: Future<Output = R> + OptionalSend> = Timeout<T>;
    type ThreadLocalRng = RandomSource;
    type Mpsc = TokioMpsc;
    type Watch = TokioWatch;
    type Oneshot = TokioOneshot;
    type Mutex<T: OptionalSend + 'static> = TokioMutex<T>;

    fn spawn<T>(future: T) -> JoinHandle<T::Output>
    where
        T: Future + OptionalSend + 'static,
        T::Output: OptionalSend + 'static,
    {
        runtime::spawn(future)
    }

    fn sleep(duration: Duration) -> Sleep {
        runtime::sleep(duration)
    }

    fn sleep_until(deadline: Instant) -> Sleep {
        runtime::sleep_until(deadline)
    }

    /// With this openraft decides for all peers alike that a call is late. The network ends each by the distance of its peer.
    fn timeout<R, F: Future<Output = R> + OptionalSend>(duration: Duration, future: F) -> Timeout<F> {
        runtime::timeout(duration + DISTANCE_ALLOWANCE_MAX, future)
    }

    fn timeout_at<R, F: Future<Output = R> + OptionalSend>(deadline: Instant, future: F) -> Timeout<F> {
        runtime::timeout_at(deadline, future)
    }

    fn is_panic(join_error: &JoinError) -> bool {
        join_error.is_panic()
    }

    fn thread_rng() -> RandomSource {
        RandomSource
    }

    fn new(threads: usize) -> Self {
        Runtime(TokioRuntime::new(threads))
    }

    fn block_on<F, T>(&mut self, future: F) -> T
    where
        F: Future<Output = T>,
    {
        self.0.block_on(future)
    }

    async fn spawn_blocking<F, T>(work: F) -> Result<T, io::Error>
    where
        F: FnOnce() -> T + Send + 'static,
        T: Send + 'static,
    {
        Ok(runtime::blocking(work).await?)
    }
}

/// Random numbers: the thread's, or the simulation's.
#[derive(Debug)]
pub struct RandomSource;

impl TryRng for RandomSource {
    type Error = !;

    fn try_next_u32(&mut self) -> Result<u32, !> {
        // The upper half is the better one of most generators.
        self.try_next_u64().map(|number| (number >> 32) as u32)
    }

    fn try_next_u64(&mut self) -> Result<u64, !> {
        Ok(runtime::random().unwrap_or_else(|| rand::rng().next_u64()))
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), !> {
        for some in bytes.chunks_mut(8) {
            some.iter_mut().zip(self.next_u64().to_le_bytes()).for_each(|(byte, drawn)| *byte = drawn);
        }
        Ok(())
    }
}
