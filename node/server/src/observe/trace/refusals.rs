//! The file of refused mail. Anybody can cause refusals, so they are kept apart from accepted mail, and a full file
//! drops the oldest refusals of the hosts that have the most.
//!
//! A line is one refusal: its time in ms, its host and its events as JSON objects, separated by tabs.

use super::now_ms;
use crate::limits::{
    REFUSALS_BYTES_MAX, REFUSALS_COMPACTION_INTERVAL, REFUSALS_WAITING_PER_HOST_MAX, TRACE_EVENTS_WAITING_MAX,
    TRACE_LIFETIME,
};
use crate::observe::log_batching::Gathering;
use parking_lot::Mutex;
use std::cmp::Reverse;
use std::collections::HashMap;
use std::fs::{self, File};
use std::io::{self, BufWriter, Write};
use std::net::{IpAddr, Ipv6Addr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::time::{Duration, Instant};

/// Not `.jsonl`, which would make it a segment of the journal beside it.
const FILE: &str = "refusals";

/// Refusals of each host that were queued since the writer last emptied the queue.
type Waiting = Arc<Mutex<HashMap<IpAddr, usize>>>;

/// Hands refusals to the thread that writes them.
pub struct Refusals {
    lines: SyncSender<String>,
    waiting: Waiting,
}

/// A line of the file.
#[derive(Clone, Copy)]
pub struct Record<'a> {
    line: &'a str,
    host: &'a str,
    events: &'a str,
}

impl Refusals {
    /// Starts the thread.
    pub fn start(folder: PathBuf) -> io::Result<Refusals> {
        let (lines, queued) = sync_channel(TRACE_EVENTS_WAITING_MAX);
        let waiting = Waiting::default();
        let refusals = Refusals { lines, waiting: Arc::clone(&waiting) };
        std::thread::Builder::new().name("refusals".to_owned()).spawn(move || write(&folder, &queued, &waiting))?;
        Ok(refusals)
    }

    /// Never waits for the disk: when that is far behind, the refusal is only in the log.
    pub fn add(&self, peer: IpAddr, events: &[String]) {
        let host = match peer.to_canonical() {
            // One site has a whole /48.
            IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() & (u128::MAX << 80)).into(),
            address => address,
        };
        let line = format!("{}\t{host}\t{}", now_ms(), events.join("\t"));
        let mut waiting = self.waiting.lock();
        let count = waiting.get(&host).copied().unwrap_or_default();
        if count < REFUSALS_WAITING_PER_HOST_MAX && self.lines.try_send(line).is_ok() {
            waiting.insert(host, count + 1);
        }
    }
}

impl<'a> Record<'a> {
    /// JSON objects, the earliest first.
    pub fn events(self) -> impl Iterator<Item = &'a str> {
        self.events.split('\t')
    }
}

/// The text of the file; empty when there is none. Blocks.
pub fn read(folder: &Path) -> io::Result<String> {
    match fs::read(folder.join(FILE)) {
        Ok(bytes) => {
            Ok(String::from_utf8(bytes).unwrap_or_else(|torn| String::from_utf8_lossy(torn.as_bytes()).into()))
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(String::new()),
        Err(error) => Err(error),
    }
}

/// The unexpired records of a file, the oldest first.
pub fn records(text: &str) -> impl Iterator<Item = Record<'_>> {
    let now = now_ms();
    text.lines().filter_map(move |line| {
        let (at, rest) = line.split_once('\t')?;
        let (host, events) = rest.split_once('\t')?;
        let age = Duration::from_millis(now.saturating_sub(at.parse().ok()?));
        (age < TRACE_LIFETIME).then_some(Record { line, host, events })
    })
}

/// The latest records of each host, in equal shares of `budget`. What one host does not need goes to the others.
pub fn fair_share<'a>(
    records: impl Iterator<Item = Record<'a>>,
    budget: usize,
    cost: impl Fn(&Record<'a>) -> usize,
) -> Vec<Record<'a>> {
    let mut ranked: Vec<_> = records.enumerate().map(|(place, record)| (0, place, record)).collect();
    let mut newer: HashMap<&str, usize> = HashMap::new();
    for (rank, _, record) in ranked.iter_mut().rev() {
        let used = newer.entry(record.host).or_default();
        *rank = *used;
        *used += cost(record);
    }
    ranked.sort_unstable_by_key(|(rank, place, _)| (*rank, Reverse(*place)));
    let mut total = 0;
    ranked.retain(|(.., record)| {
        total += cost(record);
        total <= budget
    });
    ranked.sort_unstable_by_key(|(_, place, _)| *place);
    ranked.into_iter().map(|(.., record)| record).collect()
}

fn write(folder: &Path, queued: &Receiver<String>, waiting: &Waiting) {
    let (mut is_failing, mut gathering, mut compacted) = (false, Gathering::default(), Instant::now());
    loop {
        let first = match queued.recv_timeout(REFUSALS_COMPACTION_INTERVAL) {
            Err(RecvTimeoutError::Disconnected) => return,
            first => first.ok(),
        };
        let rest = queued.try_iter().take(TRACE_EVENTS_WAITING_MAX);
        let lines: Vec<String> = first.into_iter().chain(rest).inspect(|_| gathering.count()).collect();
        waiting.lock().clear();
        let written = append(folder, &lines, &mut compacted);
        if let (Err(error), false) = (&written, is_failing) {
            tracing::warn!(%error, "failed to write the trace of refused mail");
        }
        is_failing = written.is_err();
        gathering.pause();
    }
}

/// Compacts first, so that the file stops growing when that fails.
fn append(folder: &Path, lines: &[String], compacted: &mut Instant) -> io::Result<()> {
    // The line end comes first: it also ends a line that a crash has torn.
    let (path, text) = (folder.join(FILE), format!("\n{}", lines.join("\n")));
    fs::create_dir_all(folder)?;
    let bytes = fs::metadata(&path).map_or(0, |file| file.len()) + text.len() as u64;
    if bytes > REFUSALS_BYTES_MAX as u64 || compacted.elapsed() >= REFUSALS_COMPACTION_INTERVAL {
        compact(folder)?;
        *compacted = Instant::now();
    }
    File::options().create(true).append(true).open(path)?.write_all(text.as_bytes())
}

fn compact(folder: &Path) -> io::Result<()> {
    let (text, new) = (read(folder)?, folder.join(FILE).with_extension("new"));
    let mut file = BufWriter::new(File::create(&new)?);
    for record in fair_share(records(&text), REFUSALS_BYTES_MAX / 2, |record| record.line.len() + 1) {
        write!(file, "\n{}", record.line)?;
    }
    file.flush()?;
    fs::rename(new, folder.join(FILE))
}
