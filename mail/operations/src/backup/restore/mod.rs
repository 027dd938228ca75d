//! Restoring. A group's rows are loaded from a snapshot into temporary rows and the log is applied to them; from there
//! they become a new data directory, or the source of one account's missing mail. Everything here blocks.

mod account;
mod account_history;
mod account_holder;
mod account_objects;
mod account_plan;
mod account_resources;
mod account_spam;
mod cluster;
mod point;
mod replay;

pub use self::cluster::{DOWNLOADED, restore_cluster};
pub use account::restore_account;
pub use point::RestorePoint;
pub use replay::{Locations, Replay, describe, each_body};
