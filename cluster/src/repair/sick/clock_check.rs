//! Gives the node's clock what it is judged by: the clocks of the peers, and the last confirmed time of the previous
//! run, which `cluster/clock` keeps as decimal milliseconds. Operators delete that file to confirm a jump, so the
//! leap has its own: a line `from to` for the jump that is being ignored, and one for each span.

use crate::files::{FileError, Files};
use crate::limits::{
    CLOCK_CHECK_INTERVAL, CLOCK_POLL_INTERVAL, CLOCK_SAVE_INTERVAL_MS, CLOCK_SET_FROM_MS, STATUS_TIMEOUT,
};
use crate::node::context::NodeContext;
use crate::runtime::clock::{Clock, ClockTrust, Leap, Memory, NodeClock, Reading, Span};
use crate::runtime::{Instant, beat, blocking};
use crate::transport::Service;
use bytes::Bytes;
use faults::Fault;
use futures::future::join_all;
use model::{NodeId, UnixMillis, codec};
use std::mem::discriminant;
use std::sync::Arc;
use storage::Store;

const TIME_FILE: &str = "clock";
const LEAP_FILE: &str = "clock-leap";

/// Without a readable file the node starts as if for the first time.
pub async fn open(store: &Store, system: Arc<dyn Clock>) -> Arc<NodeClock> {
    let saved = read(store, TIME_FILE).await.and_then(|numbers| numbers.first().copied());
    let numbers = read(store, LEAP_FILE).await.unwrap_or_default();
    let mut spans = numbers.as_chunks::<2>().0.iter().map(|&[from, to]| Span { from, to });
    let jump = spans.next().unwrap_or_default();
    let memory = Memory { jump, leap: Leap::of(spans) };
    Arc::new(NodeClock::new(system, saved.filter(|time| *time >= CLOCK_SET_FROM_MS), memory))
}

async fn read(store: &Store, name: &'static str) -> Option<Vec<u64>> {
    let disk = store.disk();
    let bytes = blocking(move || Files::open(disk).ok()?.read(name).ok()?).await.ok()??;
    String::from_utf8(bytes).ok()?.split_whitespace().map(|word| word.parse().ok()).collect()
}

/// Waits for the first comparison only if the clock is suspect, or if there is no peer to wait for.
pub async fn start(context: &Arc<NodeContext>) {
    if context.clock.trust() != ClockTrust::Unconfirmed || context.transport.peers().is_empty() {
        compare(context).await;
    }
    context.serve("clock", watch);
    // A task of its own, because the disk may hang.
    context.serve("clock-file", save_regularly);
}

async fn watch(context: Arc<NodeContext>) {
    let mut logged = ClockTrust::Trusted;
    let mut compared_at = Instant::now();
    loop {
        if !context.clock.trust().is_trusted() || compared_at.elapsed() >= CLOCK_POLL_INTERVAL {
            compare(&context).await;
            compared_at = Instant::now();
        }
        let trust = context.clock.trust();
        if trust != ClockTrust::Unconfirmed && discriminant(&trust) != discriminant(&logged) {
            logged = trust;
            match trust {
                ClockTrust::Trusted => tracing::info!("the system clock {trust}; expiry resumes"),
                ClockTrust::Resumed { .. } => tracing::info!("the system clock {trust}; expiry is suspended"),
                _ => tracing::warn!("the system clock {trust}; expiry is suspended on this node, check NTP"),
            }
        }
        beat(CLOCK_CHECK_INTERVAL).await;
    }
}

async fn compare(context: &NodeContext) {
    let peers = if faults::planted(Fault::ClockMajorityIgnored) { Vec::new() } else { context.transport.peers() };
    let requests: Vec<_> = peers.iter().map(|peer| request_reading(context, peer.node)).collect();
    let readings = join_all(requests).await;
    context.clock.compare(peers.len() + 1, readings.into_iter().flatten());
}

async fn request_reading(context: &NodeContext, node: NodeId) -> Option<(Reading, Instant)> {
    let deadline = Instant::now() + STATUS_TIMEOUT;
    let response = context.transport.call(node, Service::Clock, Bytes::new(), deadline).await.ok()?;
    let reading = codec::decode(&response).ok()?;

    // After a pause of this process, a response may be of any age.
    let received_at = Instant::now();
    (received_at <= deadline).then_some((reading, received_at))
}

async fn save_regularly(context: Arc<NodeContext>) {
    let mut saved_time: UnixMillis = 0;
    let mut saved_memory = (Leap::default(), 0);
    loop {
        if let Some((time, Memory { leap, jump })) = context.clock.to_save()
            && (time.abs_diff(saved_time) >= CLOCK_SAVE_INTERVAL_MS || (leap, jump.length_ms()) != saved_memory)
        {
            saved_time = time;
            saved_memory = (leap, jump.length_ms());
            let lines: Vec<String> =
                [jump].into_iter().chain(leap.spans()).map(|Span { from, to }| format!("{from} {to}\n")).collect();
            let disk = context.store.disk();
            let write = move || -> Result<(), FileError> {
                let files = Files::open(disk)?;
                // First: the new time without its leap would make a stop count.
                files.write(LEAP_FILE, lines.concat().as_bytes())?;
                files.write(TIME_FILE, format!("{time}\n").as_bytes())
            };
            if let Ok(Err(error)) = blocking(write).await {
                tracing::debug!(%error, "failed to save the time, will retry");
            }
        }
        beat(CLOCK_CHECK_INTERVAL).await;
    }
}
