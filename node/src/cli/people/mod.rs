//! The commands about accounts, their addresses and their logins.

pub(super) mod access;
pub(super) mod account;
pub(super) mod account_removal;
pub(super) mod address;
pub(super) mod auth;
pub(super) mod calendar;
pub(super) mod export;
pub(super) mod group;
pub(super) mod import;
pub(super) mod leaver;
pub(super) mod password;
pub(super) mod password_link;
pub(super) mod quota;
pub(super) mod retention;
pub(super) mod roles;
pub(super) mod send_as;
pub(super) mod undelete;
