//! The async runtime, sized for the machine in this one place.

use std::io;
use std::thread::available_parallelism;
use std::time::Duration;
use tokio::runtime::{Builder, Runtime};

/// Threads for blocking reads and hashing. They are made on demand and end when idle.
const BLOCKING_THREADS_MAX: usize = 128;

/// How long such a thread waits for work. Work goes to the thread that has waited longest, so a trickle keeps as many alive as
/// it has tasks in this time, and each holds pages of the allocator.
const BLOCKING_THREAD_KEEP_ALIVE: Duration = Duration::from_secs(3);

/// How often [`return_freed_memory`] acts.
const RETURN_MEMORY_INTERVAL: Duration = Duration::from_secs(2);

/// Processors this process may use.
pub fn processors() -> usize {
    available_parallelism().map_or(1, std::num::NonZero::get)
}

/// Keeps the kernel from giving this process huge pages. Where they are always on, as many systems have them, an idle node would
/// take twice the memory. To be called before there is much of it.
pub fn refuse_huge_pages() {
    if let Err(error) = rustix::thread::disable_transparent_huge_pages(true) {
        tracing::debug!(%error, "transparent huge pages stay as the system has them");
    }
}

/// Has the allocator return freed memory to the system by `collect`; never returns. mimalloc does that by itself only
/// while it is busy: a node that comes to rest would keep the 19 MiB of its last password check for long.
pub async fn return_freed_memory(collect: fn()) -> ! {
    loop {
        cluster::runtime::beat(RETURN_MEMORY_INTERVAL).await;
        collect();
    }
}

/// A worker per processor.
///
/// # Errors
/// When the system gives no threads.
pub fn build() -> io::Result<Runtime> {
    cluster::runtime::align_beats();
    Builder::new_multi_thread()
        .worker_threads(processors())
        .max_blocking_threads(BLOCKING_THREADS_MAX)
        .thread_keep_alive(BLOCKING_THREAD_KEEP_ALIVE)
        .thread_name("worker")
        .enable_all()
        .build()
}
