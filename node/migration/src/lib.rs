//! Mail from other servers into a mailbox, and out of it into files. Runs in the command line, beside a node that it speaks to over the
//! admin socket ([`node_server::admin::TransferClient`]).
//!
//! ```text
//! Maildir ─┐                          ┌─ names: where folders go
//! mbox ────┼─ source ─► intake ───────┼─ record: what is there already
//! IMAP ────┘              │           └─ report: what could not be copied
//!                         ▼
//!                   admin socket ─► export: Maildir, mbox
//! ```
#![forbid(unsafe_code)]

pub mod aliases;
mod bundle;
mod calendars;
mod destination;
pub mod domain;
mod export;
mod folder_labels;
mod folder_list;
mod imap;
mod intake;
mod kept_uids;
mod labels;
mod line_ends;
mod lock;
mod maildir;
mod mbox;
mod names;
mod namesakes;
mod only_new;
mod owner;
mod placements;
mod plan;
pub mod postfix;
mod postponed;
mod progress;
mod record;
mod renames;
mod report;
mod source;
mod source_renames;

pub use bundle::Bundle;
pub use calendars::{CalendarFiles, Target, books, import_server};
pub use export::{ExportFormat, Occupant, export, mark};
pub use imap::{Certificate, Credentials, ImapRun, ImapServer, ImapSource, Tls, Trust, read_token};
pub use intake::Intake;
pub use lock::{ImportLock, open_for_import};
pub use maildir::MaildirSource;
pub use mbox::{MboxDialect, MboxSource};
pub use namesakes::inherited;
pub use owner::Owner;
pub use placements::Placements;
pub use plan::{Surveyed, Wishes, survey};
pub use progress::print_line;
pub use report::Report;
pub use source::{Source, Stop};
