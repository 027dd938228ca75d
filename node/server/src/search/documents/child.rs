//! `mailnode extract-text`: limits itself, announces that, reads one document from standard input, and writes its text
//! to standard output. The exit code is the [`Outcome`].

use super::Outcome;
use crate::limits::documents::{CPU_SECONDS_MAX, INPUT_BYTES_MAX, MEMORY_BYTES_MAX};
use documents::Error;
use rustix::process::{DumpableBehavior, Resource, Rlimit, getrlimit, set_dumpable_behavior, setrlimit};
use std::io::{self, BufWriter, Read, Write};
use std::os::unix::process::CommandExt;
use std::process::Command;

/// The hidden subcommand.
pub const SUBCOMMAND: &str = "extract-text";
/// Precedes the text. Any failure before it is not the document's fault.
pub(super) const READY: &str = "ready\n";

/// Starts the running program, even if an upgrade has replaced its file. It inherits the calling thread's priority.
pub(super) fn command() -> Command {
    let mut command = Command::new("/proc/self/exe");
    // The node's environment may have secrets.
    command.arg0("mailnode").arg(SUBCOMMAND).env_clear();
    command.envs(std::env::var_os("LD_LIBRARY_PATH").map(|path| ("LD_LIBRARY_PATH", path)));
    // Otherwise the allocator maps 1 GiB before the limit is set, and hands all of it out.
    command.env("MIMALLOC_ARENA_RESERVE", "32MiB");
    command
}

/// Is the whole process.
pub fn run() -> ! {
    std::process::exit(serve().unwrap_or(Outcome::Deferred).exit_code())
}

fn serve() -> io::Result<Outcome> {
    confine()?;
    let mut output = BufWriter::new(io::stdout().lock());
    output.write_all(READY.as_bytes())?;
    output.flush()?;
    let mut document = Vec::new();
    io::stdin().lock().take(INPUT_BYTES_MAX).read_to_end(&mut document)?;
    let mut written: io::Result<()> = Ok(());
    let extracted = documents::extract(&document, &mut |piece| {
        if written.is_ok() {
            written = output.write_all(piece.as_bytes());
        }
    });
    written?;
    output.flush()?;
    Ok(match extracted {
        Ok(()) => Outcome::Extracted,
        Err(Error::Unsupported) => Outcome::Unsupported,
        Err(Error::Encrypted) => Outcome::Encrypted,
        Err(Error::Malformed) => Outcome::Malformed,
        Err(Error::TooLarge) => Outcome::TooLarge,
    })
}

fn confine() -> io::Result<()> {
    // When memory runs out, the kernel must choose this process and not the node. Fails once it is not dumpable.
    let _ = std::fs::write("/proc/self/oom_score_adj", "1000");
    crate::privileges::give_up_all()?;
    // A core dump would contain mail.
    set_dumpable_behavior(DumpableBehavior::NotDumpable)?;
    // The soft limit of CPU time sends SIGXCPU, which unlike SIGKILL names the cause. No file or socket can be opened.
    for (resource, soft, hard) in [
        (Resource::Cpu, CPU_SECONDS_MAX, CPU_SECONDS_MAX + 1),
        (Resource::Data, MEMORY_BYTES_MAX, MEMORY_BYTES_MAX),
        (Resource::Nofile, 0, 0),
    ] {
        let inherited = getrlimit(resource).maximum.unwrap_or(u64::MAX);
        setrlimit(resource, Rlimit { current: Some(soft.min(inherited)), maximum: Some(hard.min(inherited)) })?;
    }
    Ok(())
}
