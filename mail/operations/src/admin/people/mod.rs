//! Accounts, from their creation to their owner's departure.

pub(super) mod account_import;
pub mod account_lines;
pub(super) mod account_removal;
pub(super) mod accounts;
pub(super) mod calendars;
pub(super) mod departures;
pub(super) mod jmap_objects;
pub(super) mod leaver;
pub(super) mod leaver_calendars;
pub(super) mod leaver_mail;
pub(super) mod leaver_return;
pub(super) mod quota;
pub(super) mod rename;
pub(super) mod retention;
pub(super) mod reuse;
pub(super) mod vacation;
pub(super) mod withheld;
