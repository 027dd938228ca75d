//! The memory of an IMAP connection in IDLE.

use crate::process;
use crate::target::Target;
use clap::Args;
use clients::imap::Imap;
use serde_json::{Value, json};
use std::io;
use std::thread;
use std::time::Duration;

#[derive(Args)]
pub struct MemoryOptions {
    /// Connections.
    #[arg(long, default_value_t = 1_000)]
    connections: usize,
}

pub fn memory(target: &Target, options: &MemoryOptions) -> anyhow::Result<Value> {
    // A few first, so that what the first connections load does not count as theirs.
    let mut open = idle_connections(target, 20)?;
    settle();
    let before = process::memory_kb(&target.pid);
    open.extend(idle_connections(target, options.connections)?);
    settle();
    let after = process::memory_kb(&target.pid);
    Ok(json!({ "workload": "idle-memory", "connections": options.connections,
        "kb_per_connection": (after as f64 - before as f64) / options.connections as f64 }))
}

fn idle_connections(target: &Target, count: usize) -> io::Result<Vec<Imap>> {
    let open = |user| {
        let mut imap = target.imap(user)?;
        imap.ok("SELECT INBOX")?;
        imap.start("IDLE")?;
        while !imap.response()?.starts_with(b"+") {}
        Ok(imap)
    };
    (0..count).map(open).collect()
}

/// Lets allocators and background work come to rest before memory is read.
fn settle() {
    thread::park_timeout(Duration::from_secs(3));
}
