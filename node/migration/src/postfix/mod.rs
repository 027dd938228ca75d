//! A host with Postfix and Dovecot as a source of domains, accounts, routes, settings, keys and mail.
//!
//! ```text
//! postconf, doveconf ─► parse ─► plan ─► apply ─► admin socket
//! files, postmap, doveadm ─────────┘       └─► compare ─► report
//! ```
//!
//! `parse` is pure. `plan` reads the host only through `files` and `programs`, and never talks to a node.

mod addresses;
mod apply;
mod change;
mod files;
mod parse;
mod plan;
mod programs;
mod report;
#[cfg(test)]
mod tests;

pub use apply::{Mode, Node, ScriptImporter};
pub use files::Files;
pub use parse::doveconf::Block;
pub use parse::postconf::Postconf;
pub use plan::{Host, Plan, plan};
pub use programs::{Doveadm, Postmap, command};
pub use report::{Findings, Status};
