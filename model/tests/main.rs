//! Tests of the replicated rules, on rows in memory.

mod access;
mod account;
mod addresses;
mod common;
mod copy_part;
mod corpus;
mod costs;
mod directory;
mod emails;
mod filing;
mod frozen;
mod golden;
mod import;
mod kept_uids;
mod large;
mod mailbox;
mod members;
mod objects;
mod properties;
mod queue;
mod recovery;
mod resync;
mod rules;
mod send_as;
mod submissions;
mod undelete;
