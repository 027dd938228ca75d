//! Accounts, their addresses and groups, and what belongs to them.

pub(super) mod access;
pub(super) mod account_table;
pub(super) mod address;
pub(super) mod calendar;
pub(super) mod effects;
pub(super) mod group;
pub(super) mod inventory;
pub(super) mod items;
pub(super) mod leaver;
pub(super) mod quota;
pub(super) mod retention;
pub(super) mod sieve;
