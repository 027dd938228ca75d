//! A node can be alive and wrong (I19): its clock has jumped, or its disk has gone back to an old image. These jobs
//! compare it with its peers, and save the mail of a history that has lost. What they find is kept in `crate::runtime::clock`,
//! `crate::health::history` and `crate::node::abandoned`, below Raft, which acts on it.

pub mod abandoned_exchange;
pub mod clock_check;
pub mod history_check;
pub mod salvage;
