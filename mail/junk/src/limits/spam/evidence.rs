//! The bounds of DNS lists of domains and of an account's history.

pub use mail_core::limits::spam::evidence::*;

use std::time::Duration;

/// How long a message on its way to Junk waits for the account's contacts and threads: longer than an election.
pub const HISTORY_TIMEOUT: Duration = Duration::from_secs(3);
/// Messages of a thread that are searched for one that the account has sent.
pub const THREAD_MESSAGES_MAX: usize = 100;
/// How long new correspondents are collected for one log entry. No answer arrives sooner.
pub const CORRESPONDENTS_WAIT: Duration = Duration::from_millis(500);
/// Correspondents that wait to be recorded on one node. Further ones are recorded with a later message to them.
pub const CORRESPONDENTS_PENDING_MAX: usize = 10_000;
/// Accounts for which one message is judged at a time. Each can occupy a blocking thread.
pub const CONCURRENT_VERDICTS_MAX: usize = 32;
