//! The one log writer of a node: gathers what all groups ask for while the last sync runs, writes it as one batch with
//! one sync, then completes in order. Bodies first, then the records that name them (I2).

use super::metrics::{Metrics, add};
use super::record;
use super::request::{Request, Work};
use crate::bodies::Bodies;
use crate::key::{self, Meta};
use crate::limits;
use crate::rows::{Batch, Column, Rows, Sync};
use faults::Fault;
use model::BodyHash;
use parking_lot::Mutex;
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// Accepts requests of all groups. Handles of one writer share its queue.
pub struct LogWriter {
    batches: Arc<Batches>,
    queue: Box<dyn Queue>,
}

/// How requests reach [`Batches`].
pub trait Queue: Send + std::marker::Sync {
    /// Takes a request behind all before it, or gives it back when the queue is closed.
    fn send(&self, request: Request) -> Option<Request>;

    /// Has everything queued carried out; later requests are given back.
    fn close(&self);

    /// What `ask` requests is done when this returns, unless a thread does it.
    fn at_once(&self, ask: &mut dyn FnMut()) {
        ask();
    }
}

/// The queue of the writer's thread, which ends when nothing can be sent any more.
struct ToThread(Mutex<Option<Sender<Request>>>);

impl Queue for ToThread {
    fn send(&self, request: Request) -> Option<Request> {
        match &*self.0.lock() {
            Some(queue) => queue.send(request).err().map(|refused| refused.0),
            None => Some(request),
        }
    }

    fn close(&self) {
        drop(self.0.lock().take());
    }
}

/// Writes requests as batches of rows.
pub struct Batches {
    rows: Arc<dyn Rows>,
    bodies: Arc<Bodies>,
    metrics: Arc<Metrics>,
}

impl LogWriter {
    /// A writer without a thread.
    pub fn new(queue: Box<dyn Queue>, batches: Arc<Batches>) -> Self {
        LogWriter { batches, queue }
    }

    /// A writer with its thread, which ends when every handle of the writer is dropped.
    pub fn start(batches: Arc<Batches>) -> io::Result<(Self, JoinHandle<()>)> {
        let (queue, requests) = channel();
        let worker = batches.clone();
        let thread = std::thread::Builder::new().name("log-writer".into()).spawn(move || {
            if catch_unwind(AssertUnwindSafe(|| worker.run(&requests))).is_err() {
                // Nothing would ever be acknowledged again, and nobody would know.
                tracing::error!("the log writer panicked; stopping");
                std::process::abort();
            }
        })?;
        Ok((LogWriter::new(Box::new(ToThread(Mutex::new(Some(queue)))), batches), thread))
    }

    /// The bodies that records name.
    pub fn bodies(&self) -> &Bodies {
        &self.batches.bodies
    }

    /// Ends the thread once everything queued is done; later requests fail.
    pub fn close(&self) {
        self.queue.close();
    }

    /// What `ask` requests is done when it returns, unless a thread does it: for callers that block until then.
    pub fn at_once(&self, ask: impl FnOnce()) {
        let mut ask = Some(ask);
        self.queue.at_once(&mut || ask.take().into_iter().for_each(|ask| ask()));
    }

    /// Queues a request behind all before it.
    pub fn send(&self, request: Request) {
        if let Some(refused) = self.queue.send(request) {
            (refused.done)(Err(io::Error::other("the log writer has stopped")));
        }
    }
}

impl Batches {
    /// Over these rows and bodies.
    pub fn new(rows: Arc<dyn Rows>, bodies: Arc<Bodies>, metrics: Arc<Metrics>) -> Arc<Batches> {
        Arc::new(Batches { rows, bodies, metrics })
    }

    #[allow(clippy::disallowed_methods, reason = "the pause is the purpose: nothing is waited for, requests gather")]
    fn run(&self, requests: &Receiver<Request>) {
        let mut gathering = Duration::ZERO;
        while let Ok(first) = requests.recv() {
            // Asleep, not receiving: a request that comes meanwhile wakes nobody.
            std::thread::sleep(gathering);
            let mut bytes = first.work.size();
            let mut gathered = vec![first];
            while bytes < limits::SYNC_BATCH_BYTES_MAX && gathered.len() < limits::SYNC_BATCH_REQUESTS_MAX {
                let Ok(request) = requests.try_recv() else { break };
                bytes += request.work.size();
                gathered.push(request);
            }
            gathering = gathering_after(gathered.len());
            self.carry_out(gathered);
        }
    }

    /// Writes requests as one batch with one sync, and tells everybody.
    pub fn carry_out(&self, mut requests: Vec<Request>) {
        self.refuse(&mut requests);
        if requests.is_empty() {
            return;
        }
        #[cfg(test)]
        if crate::sim::mutants::EARLY_COMPLETION.get() {
            requests.iter_mut().for_each(|request| std::mem::replace(&mut request.done, Box::new(|_| ()))(Ok(())));
        }
        let sync = if requests.iter().any(|request| request.work.must_sync()) { Sync::Yes } else { Sync::No };
        let result = self.write(&mut requests, sync);
        self.complete(requests, result);
    }

    /// Syncs what was written without.
    pub fn sync(&self) -> io::Result<()> {
        self.rows.write(Batch::default(), Sync::Yes)
    }

    /// Tells everybody what became of their requests, in order.
    pub fn complete(&self, requests: Vec<Request>, result: io::Result<()>) {
        let now = Instant::now();
        for Request { log, work, since, done } in requests {
            match &result {
                Ok(()) => {
                    if matches!(work, Work::Append { .. }) {
                        self.metrics.append.observe(now.saturating_duration_since(since));
                    }
                    let ready = log.written(&work);
                    done(Ok(()));
                    ready.into_iter().for_each(|job| job());
                }
                Err(error) => {
                    log.write_failed();
                    done(Err(io::Error::new(error.kind(), error.to_string())));
                }
            }
        }
    }

    /// An append whose bodies are not here fails, and with it those behind it in its log; others go on.
    pub fn refuse(&self, requests: &mut Vec<Request>) {
        self.refuse_without_bodies(requests);
        for request in requests.extract_if(.., |request| follows_failed(request)) {
            (request.done)(Err(io::Error::other("an earlier record was not written")));
        }
    }

    /// C3.
    fn refuse_without_bodies(&self, requests: &mut Vec<Request>) {
        let named: Vec<BodyHash> = requests.iter().flat_map(|request| bodies_of(&request.work)).copied().collect();
        if named.is_empty() || faults::planted(Fault::BodyUnsynced) {
            return;
        }
        let missing = match self.bodies.make_durable(&named) {
            Ok(missing) => missing,
            Err(error) => {
                let failed: Vec<Request> = std::mem::take(requests);
                for request in failed {
                    request.log.write_failed();
                    (request.done)(Err(io::Error::new(error.kind(), error.to_string())));
                }
                return;
            }
        };
        add(&self.metrics.body_syncs, 1);
        if missing.is_empty() {
            return;
        }
        let (bad, good) = std::mem::take(requests)
            .into_iter()
            .partition(|request| bodies_of(&request.work).iter().any(|hash| missing.contains(hash)));
        *requests = good;
        let bad: Vec<Request> = bad;
        for request in bad {
            let error =
                io::Error::new(io::ErrorKind::NotFound, "the record references a body that is not on this node");
            request.log.write_failed();
            (request.done)(Err(error));
        }
    }

    /// Writes a batch with what is asked for.
    pub fn write(&self, requests: &mut [Request], sync: Sync) -> io::Result<()> {
        let mut batch = Batch::default();
        let (mut records, mut bytes, mut votes) = (0, 0, 0);
        for request in requests.iter_mut() {
            let group = request.log.shared.group;
            match &mut request.work {
                Work::Append { records: values, .. } => {
                    for (index, value) in values {
                        records += 1;
                        bytes += value.len() as u64;
                        batch.put(Column::RaftLog, key::record(group, *index), std::mem::take(value));
                    }
                }
                Work::Vote(vote) => {
                    votes += 1;
                    if faults::planted(Fault::VoteNotWritten) {
                        continue;
                    }
                    batch.put(Column::RaftMeta, key::meta(group, Meta::Vote), vote.to_vec());
                }
                Work::Truncate { after } => {
                    let first = after.map_or(0, |after| after + 1);
                    batch.delete_range(Column::RaftLog, key::record(group, first)..key::record(group, u64::MAX));
                }
                Work::Purge { upto, total, position } => {
                    let value = record::encode_purged(*upto, *total, position);
                    batch.put(Column::RaftMeta, key::meta(group, Meta::Purged), value);
                    batch.delete_range(
                        Column::RaftLog,
                        key::record(group, 0)..key::record(group, upto.saturating_add(1)),
                    );
                }
            }
        }
        let began = Instant::now();
        if requests.iter().all(|request| request.log.is_patient()) {
            self.rows.write(batch, sync)?;
        } else {
            self.rows.try_write(batch, sync)?;
        }
        if sync == Sync::Yes {
            self.metrics.sync.observe(began.elapsed());
        }
        add(&self.metrics.records, records);
        add(&self.metrics.record_bytes, bytes);
        add(&self.metrics.votes, votes);
        self.metrics.largest_batch.fetch_max(requests.len() as u64, Ordering::Relaxed);
        Ok(())
    }
}

/// How long to gather when the batch before held `requests`. A lone session sends its next request only after the answer to the
/// last, so nothing would come; several that were answered together come back together.
fn gathering_after(requests: usize) -> Duration {
    if requests > 1 { Duration::from_micros(limits::SYNC_GATHER_US) } else { Duration::ZERO }
}

fn follows_failed(request: &Request) -> bool {
    matches!(&request.work, Work::Append { epoch, .. } if request.log.refuses(*epoch))
}

fn bodies_of(work: &Work) -> &[BodyHash] {
    match work {
        Work::Append { bodies, .. } => bodies,
        _ => &[],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_session_that_waits_alone_is_not_held_up() {
        assert_eq!(gathering_after(0), Duration::ZERO);
        assert_eq!(gathering_after(1), Duration::ZERO);
        assert!(gathering_after(2) > Duration::ZERO);
    }
}
