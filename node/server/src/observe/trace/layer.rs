//! Takes the events that name a message from the log and hands them to the threads that write them.

use super::now_ms;
use super::refusals::Refusals;
use crate::limits::{TRACE_EVENTS_WAITING_MAX, TRACE_UNDECIDED_MAX};
use crate::observe::journal::Journal;
use crate::observe::log_batching::Gathering;
use mail_core::TRACE;
use mail_core::trace::{ACCEPTED, RECEIVING, REFUSED};
use model::OperationId;
use parking_lot::Mutex;
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::io;
use std::iter;
use std::sync::OnceLock;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use tracing::field::{Field, Visit};
use tracing::level_filters::LevelFilter;
use tracing::{Event, Subscriber};
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::{Context, Layer};
use tracing_subscriber::registry::LookupSpan;

/// Where events go; a process has one log and one node.
static RECORDED: OnceLock<Stores> = OnceLock::new();

/// The field that names a message.
const ID: &str = "id";

struct Stores {
    journal: SyncSender<String>,
    refusals: Refusals,
    /// The events of messages that are neither accepted nor refused yet, the oldest message first.
    undecided: Mutex<BTreeMap<OperationId, Vec<String>>>,
}

impl Stores {
    fn begin(&self, id: OperationId) {
        let mut undecided = self.undecided.lock();
        undecided.insert(id, Vec::new());
        if undecided.len() > TRACE_UNDECIDED_MAX
            && let Some((_, events)) = undecided.pop_first()
        {
            self.write(events);
        }
    }

    fn add(&self, target: &str, id: OperationId, mut fields: Map<String, Value>) {
        let refused_peer =
            fields.get("peer").filter(|_| target == REFUSED).and_then(|peer| peer.as_str()?.parse().ok());
        fields.insert("at".to_owned(), now_ms().into());
        let event = Value::Object(fields).to_string();
        let mut events = {
            let mut undecided = self.undecided.lock();
            match undecided.get_mut(&id) {
                Some(events) if target != ACCEPTED && target != REFUSED => return events.push(event),
                _ => undecided.remove(&id).unwrap_or_default(),
            }
        };
        events.push(event);
        match refused_peer {
            Some(peer) => self.refusals.add(peer, &events),
            None => self.write(events),
        }
    }

    fn write(&self, events: Vec<String>) {
        for event in events {
            // When the disk is far behind, the trace has a gap and the mail goes on.
            let _ = self.journal.try_send(event);
        }
    }
}

/// A layer of the log that records what happens to messages, whatever the log itself shows.
pub fn layer<S: Subscriber + for<'a> LookupSpan<'a>>() -> impl Layer<S> {
    let unlogged = [TRACE, RECEIVING, REFUSED].map(|target| (target, LevelFilter::DEBUG));
    let logged = ["mail", "node"].map(|target| (target, LevelFilter::INFO));
    Recorder.with_filter(Targets::new().with_targets(unlogged).with_targets(logged))
}

/// Events are written into `journal` or `refusals` from now on. Only the first call counts.
pub fn record_into(journal: Journal, refusals: Refusals) -> io::Result<()> {
    let (sender, lines) = sync_channel(TRACE_EVENTS_WAITING_MAX);
    std::thread::Builder::new().name("trace".to_owned()).spawn(move || write(journal, &lines))?;
    // A second node in a process is a test's.
    let _ = RECORDED.set(Stores { journal: sender, refusals, undecided: Mutex::default() });
    Ok(())
}

fn write(mut journal: Journal, lines: &Receiver<String>) {
    let (mut is_failing, mut gathering) = (false, Gathering::default());
    while let Ok(first) = lines.recv() {
        let mut waiting = iter::once(first).chain(lines.try_iter()).inspect(|_| gathering.count());
        let written = waiting.try_for_each(|line| journal.write(&line)).and_then(|()| journal.flush());
        match written {
            Err(error) if !is_failing => {
                tracing::warn!(%error, "failed to write the message trace");
                is_failing = true;
            }
            Err(_) => {}
            Ok(()) => is_failing = false,
        }
        gathering.pause();
    }
}

struct Recorder;

impl<S: Subscriber> Layer<S> for Recorder {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        let Some(recorded) = RECORDED.get() else { return };
        if event.fields().all(|field| field.name() != ID) {
            return;
        }
        let mut fields = Fields(Map::new());
        event.record(&mut fields);
        // Other things have ids too.
        let Some(id) = fields.0.get(ID).and_then(Value::as_str).and_then(OperationId::from_hex) else { return };
        match event.metadata().target() {
            RECEIVING => recorded.begin(id),
            target => recorded.add(target, id, fields.0),
        }
    }
}

/// The fields of an event as texts; numbers stay numbers.
struct Fields(Map<String, Value>);

impl Fields {
    fn put(&mut self, field: &Field, value: impl Into<Value>) {
        self.0.insert(field.name().to_owned(), value.into());
    }
}

impl Visit for Fields {
    fn record_debug(&mut self, field: &Field, value: &dyn Debug) {
        self.put(field, format!("{value:?}"));
    }

    fn record_str(&mut self, field: &Field, value: &str) {
        self.put(field, value);
    }

    fn record_u64(&mut self, field: &Field, value: u64) {
        self.put(field, value);
    }

    fn record_i64(&mut self, field: &Field, value: i64) {
        self.put(field, value);
    }

    fn record_bool(&mut self, field: &Field, value: bool) {
        self.put(field, value);
    }
}
