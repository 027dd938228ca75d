//! The mailbox actors, and the restart bookkeeping that all supervisors share.

pub mod children;
pub mod mailbox;
