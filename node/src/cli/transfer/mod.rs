//! The commands that import and export mail and personal data. The crate `migration` does their work.

pub(super) mod encoding;
pub(super) mod export_directory;
pub(super) mod imap_accounts;
pub(super) mod imap_server;
pub(super) mod import_postfix;
pub(super) mod mail;
pub(super) mod personal;
