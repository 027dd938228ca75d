//! Logs to standard error, as text or JSON. Lines are handed to one writing thread, so that a slow terminal or pipe
//! never holds up a session; when it falls far behind, lines are dropped rather than memory filled.

use super::log_batching::Gathering;
use super::{log_filter, trace};
use crate::config::LogFormat;
use crate::terminal::printable::{PrintableLines, printable_json};
use chrono::{SecondsFormat, Utc};
use serde_json::{Map, Value};
use std::io::{self, BufWriter, Stderr, Write};
use tracing_appender::non_blocking::{NonBlockingBuilder, WorkerGuard};
use tracing_subscriber::fmt;
use tracing_subscriber::layer::{Layer, SubscriberExt};
use tracing_subscriber::util::SubscriberInitExt;

/// Lines that may wait to be written.
const LINES_WAITING_MAX: usize = 16 * 1024;
/// Lines are written together up to `PIPE_BUF`, so that a pipe does not mix them with those of other processes.
const WRITE_BYTES: usize = 4096;

/// Writes what is left when dropped.
pub struct Telemetry {
    _guard: WorkerGuard,
}

/// Standard error for the writing thread, which writes line by line and flushes when none is left.
struct Output {
    lines: BufWriter<Stderr>,
    gathering: Gathering,
}

impl Write for Output {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        self.gathering.count();
        self.lines.write(line)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.lines.flush()?;
        self.gathering.pause();
        Ok(())
    }
}

/// A line in the form of the JSON log, for what does not go through it: the banner, and errors before it starts or
/// after it ends.
pub fn json_line(level: &str, message: &str, fields: Map<String, Value>) -> String {
    let mut line = Map::new();
    line.insert("timestamp".to_owned(), Utc::now().to_rfc3339_opts(SecondsFormat::Micros, true).into());
    line.insert("level".to_owned(), level.into());
    line.insert("message".to_owned(), message.into());
    line.extend(fields);
    printable_json(&Value::Object(line).to_string()).into_owned()
}

/// A panic is told in the form of the log. Written at once: the log's own thread may not get to it.
fn report_panics_as_json() {
    std::panic::set_hook(Box::new(|panic| {
        let text = panic.payload_as_str().unwrap_or("no message");
        let place = panic.location().map(ToString::to_string).unwrap_or_default();
        eprintln!("{}", json_line("ERROR", &format!("panicked at {place}: {text}"), Map::new()));
    }));
}

/// Starts logging. A second call in one process changes nothing.
pub fn start(format: LogFormat) -> Telemetry {
    start_with(format, "")
}

/// As [`start`], with the filter that applies unless `MAILNODE_LOG` is set.
pub fn start_with(format: LogFormat, filter: &str) -> Telemetry {
    let builder = NonBlockingBuilder::default().buffered_lines_limit(LINES_WAITING_MAX).lossy(true);
    let lines = BufWriter::with_capacity(WRITE_BYTES, io::stderr());
    let (writer, guard) = builder.finish(Output { lines, gathering: Gathering::default() });
    let (filter, warning) = log_filter::parse(&std::env::var("MAILNODE_LOG").unwrap_or_else(|_| filter.to_owned()));
    let is_json = format == LogFormat::Json;
    // Log lines repeat what remote servers and clients say.
    let printable = move || PrintableLines::new(writer.clone(), is_json);
    let lines = fmt::layer().with_writer(printable).with_target(false);
    let log = tracing_subscriber::registry().with(trace::layer());
    if is_json {
        report_panics_as_json();
    }
    // Fails only when a subscriber is already set, and then logs go there.
    let _ = match format {
        LogFormat::Text => log.with(lines.with_ansi(false).with_filter(filter)).try_init(),
        LogFormat::Json => log.with(lines.json().flatten_event(true).with_filter(filter)).try_init(),
    };
    if let Some(warning) = warning {
        tracing::warn!("{warning}");
    }
    Telemetry { _guard: guard }
}
