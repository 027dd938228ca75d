//! A node can be alive and wrong (I19): its clock has jumped, or its disk has gone back to an old image. These jobs
//! compare it with its peers, and save the mail of a history that has lost. What they find is kept in `crate::clock`,
//! `crate::history` and `crate::abandoned`, below Raft, which acts on it.

pub mod abandoned;
pub mod clock;
pub mod history;
pub mod salvage;
