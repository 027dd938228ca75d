//! The built binary from outside, and the repository's own rules. One program, so that it is linked once and its
//! tests run side by side.

mod account_files;
mod acme;
mod backup;
mod clients;
mod company_day;
mod daily_tasks;
mod damage;
mod diagnostics;
mod documents;
mod failed_logins;
mod formats;
mod from_dovecot;
mod full_disk;
mod hardening;
mod imap;
mod import;
mod kills;
mod layering;
mod lifecycle;
mod listeners;
mod mail_import;
mod many_recipients;
mod mbox_import;
mod metrics;
mod names;
mod operator;
mod outbound;
mod personal_import;
mod poison;
mod released;
mod resync;
mod three_nodes;
mod undelete;
