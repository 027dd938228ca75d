//! The application layer: what sessions of every protocol ask for. Where addresses lead, who may log in, taking mail in,
//! reading it back, changing it. Re-exports the crates in the folders beside `src`.
//!
//! It runs on `cluster::runtime` alone, so that the simulation in `tests` drives the same code as the `mailnode` binary. It
//! must not know sockets, actors, tokio's clock, tasks or network, or the text of any protocol.
#![forbid(unsafe_code)]

pub use mail_access::{dav_service, imap, jmap, limits, pop3, served};
pub use mail_core::{
    TRACE, accounts, backup_settings, body, brand, delegation, directory, dkim, dns, health, history, hold_reason,
    host_port, ids, ip, live, masks, metrics, optional, peer_messages, quota, replication, retry, runner, settings,
    submissions, threads, time, trace, units,
};
pub use mail_flow::{
    dav, delivery, digest, filtering, imip, inbound, jobs, outbox, queue, recipients, reports, salvage, scripts,
    snooze, undelete,
};
pub use mail_junk::spam;
pub use mail_logins::{auth, sending_rate, sources};
pub use mail_mailbox::{contacts, mailbox, upkeep};
