//! The `mailnode` binary: sets the allocator and hands over to the command line.
#![forbid(unsafe_code)]

use mimalloc::MiMalloc;
use std::process::ExitCode;

/// Sessions allocate and free small things on every core; mimalloc does that faster and gives memory back sooner.
#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

const _: () = assert!(!faults::ENABLED, "faults can be planted in this build: unset MAILNODE_FAULTS");

fn main() -> ExitCode {
    let arguments = Vec::from_iter(std::env::args_os());
    node::cli::sendmail::run_if_called(&arguments).unwrap_or_else(|| node::cli::main().end_process())
}
