//! Takes the events that name a message from the log and hands them to the thread that writes them.

use crate::limits::TRACE_EVENTS_WAITING_MAX;
use crate::observe::journal::Journal;
use crate::observe::log_batching::Gathering;
use mail::TRACE;
use model::OperationId;
use serde_json::{Map, Value};
use std::fmt::Debug;
use std::io;
use std::iter;
use std::sync::OnceLock;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::time::{SystemTime, UNIX_EPOCH};
use tracing::field::{Field, Visit};
use tracing::level_filters::LevelFilter;
use tracing::{Event, Subscriber};
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::{Context, Layer};
use tracing_subscriber::registry::LookupSpan;

/// Where events go; a process has one log and one node.
static RECORDED: OnceLock<SyncSender<String>> = OnceLock::new();

/// The field that names a message.
const ID: &str = "id";

/// A layer of the log that records what happens to messages, whatever the log itself shows.
pub fn layer<S: Subscriber + for<'a> LookupSpan<'a>>() -> impl Layer<S> {
    let wanted = [(TRACE, LevelFilter::DEBUG), ("mail", LevelFilter::INFO), ("node", LevelFilter::INFO)];
    Recorder.with_filter(Targets::new().with_targets(wanted))
}

/// Events are written into `journal` from now on, by a thread of their own. Only the first call counts.
pub fn record_into(journal: Journal) -> io::Result<()> {
    let (sender, lines) = sync_channel(TRACE_EVENTS_WAITING_MAX);
    std::thread::Builder::new().name("trace".to_owned()).spawn(move || write(journal, &lines))?;
    // A second node in a process is a test's.
    let _ = RECORDED.set(sender);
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
        let names_message =
            fields.0.get(ID).and_then(Value::as_str).is_some_and(|id| OperationId::from_hex(id).is_some());
        if names_message {
            let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis();
            fields.0.insert("at".to_owned(), u64::try_from(now).unwrap_or_default().into());
            // When the disk is far behind, the trace has a gap and the mail goes on.
            let _ = recorded.try_send(Value::Object(fields.0).to_string());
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
