//! mbox files (RFC 4155). [`Scanner`] finds the messages of a file and their state, and [`Decoder`] restores the bytes
//! of one. Neither holds a message in memory. The command line and webmail both read with them.

mod decoder;
mod entry;
mod gmail;
mod header;
mod message;
mod scanner;
mod separator;
#[cfg(test)]
mod tests;
mod write;

pub use decoder::Decoder;
pub use entry::{Cause, Dialect, Encoding, Entry, Finding, Label, Position, Severity};
pub use scanner::{Scanner, starts_like_mbox};
pub use write::{Quoting, separator, status};
