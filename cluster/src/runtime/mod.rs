//! The runtime: tokio, unless a simulation is entered on this thread, which then runs every task on its own clock from
//! its own seed (I12).
//!
//! All of this crate spawns, sleeps, waits with a deadline, blocks and draws random numbers through this module. Each
//! operation looks up which of the two runs it, so that one build serves both; outside a simulation that look-up is the
//! only cost. Channels and locks of tokio need no runtime and are used directly, `select!` only `biased`.

mod beat;
mod blocking;
pub mod clock;
mod doubling;
mod instant;
pub mod live;
mod random;
pub mod runner;
pub mod simulation;
mod task;
mod timer;

pub use beat::{align_beats, beat_after, next_beat, next_tick};
pub use blocking::{Waiter, blocking, blocking_detached, blocking_with};
pub use doubling::Doubling;
pub use instant::Instant;
pub use random::{fill_random, random, random_bytes};
pub use task::{JoinError, JoinHandle, catch_panic, spawn};
pub use timer::{Elapsed, Sleep, Ticks, Timeout, beat, sleep, sleep_until, ticks, timeout, timeout_at};
