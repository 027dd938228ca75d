//! What this node sends to other servers: queued mail over SMTP, and Web Push messages.

pub mod push;
pub mod queue;
