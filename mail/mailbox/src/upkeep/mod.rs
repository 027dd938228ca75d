//! The jobs with which a shard's leader keeps its mailboxes in order: each finishes what a crash, a restore or an
//! upgrade has left half done.

pub mod account_upgrade;
pub mod reaper;
pub mod removed_accounts;
pub mod shard_removal;
pub mod sharing_hints;
