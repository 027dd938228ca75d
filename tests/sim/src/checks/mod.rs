//! One file for each promise that is checked.

pub(crate) mod accounts;
pub mod acknowledged;
pub(crate) mod alerts;
pub mod bodies;
pub mod certificates;
pub mod compare_and_set;
pub(crate) mod dkim_keys;
pub mod email_changes;
pub mod exactly_once;
pub mod filed;
pub mod heard;
pub mod index;
pub mod letters;
pub mod liveness;
pub mod minority;
pub mod outside;
pub mod replicas;
pub(crate) mod reports;
pub mod resync;
pub(crate) mod settings;
pub mod snoozes;
pub mod submissions;
pub mod told_flags;
pub mod told_marks;
pub mod uids;
pub mod vanishing;
