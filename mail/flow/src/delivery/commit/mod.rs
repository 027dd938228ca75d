//! The writes of delivery: entries for mailboxes, rows for the queue, folders and notices. It decides nothing about a
//! message; [`super::plan`] does.

pub mod bodies;
pub mod filed;
pub mod hold_notice;
pub mod mailboxes;
pub mod new_folder;
pub mod owner_notice;
pub mod queue;
pub mod shards;
