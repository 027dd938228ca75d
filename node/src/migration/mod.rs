//! Mail from other servers into a mailbox, and out of it into files. Runs in the command line, beside a node that it speaks to over the
//! admin socket ([`node_server::admin::TransferClient`]).
//!
//! ```text
//! Maildir ─┐                          ┌─ names: where folders go
//! mbox ────┼─ source ─► intake ───────┼─ known: what is there already
//! IMAP ────┘              │           ├─ brought: what earlier runs of `import postfix` have copied
//!                         │           ├─ first_folders: what its user has moved since
//!                         │           └─ report: what could not be copied
//!                         ▼
//!                   admin socket ─► export: Maildir, mbox
//! ```

pub mod aliases;
mod brought;
mod calendars;
mod doubles;
mod export;
mod first_folders;
mod folder_labels;
mod folder_list;
mod grown;
mod imap;
mod intake;
mod kept_uids;
mod known;
mod labels;
mod line_ends;
mod lock;
mod maildir;
mod mbox;
mod moved;
mod names;
mod namesakes;
mod only_new;
mod owner;
pub mod postfix;
mod progress;
mod report;
mod source;
mod tails;

pub use calendars::{CalendarFiles, Target, import_server};
pub use export::{ExportFormat, Occupant, Unmarked, export, mark};
pub use imap::{Certificate, Credentials, ImapRun, ImapServer, ImapSource, Tls, Trust, read_token};
pub use intake::{Intake, Surveyed, Wishes, survey};
pub use lock::{ImportLock, open_for_import};
pub use maildir::MaildirSource;
pub use mbox::{MboxDialect, MboxSource};
pub use namesakes::inherited;
pub use owner::Owner;
pub use progress::print_line;
pub use report::Report;
pub use source::{Source, Stop};
