//! Clients that others wrote, against the built binary: what they send is what they read back, and what Python's
//! Maildir reader finds when the node is stopped.

mod curl;
mod damaged;
pub mod dkimpy;
mod exports;
mod fail2ban;
mod fetched_emails;
mod generated;
mod gsasl;
mod jmap;
mod jmap_clients;
mod jmap_set;
mod limits;
mod logins;
mod managesieve;
mod mbsync;
mod message_size;
mod milters;
mod neomutt;
mod one_author;
mod pop3;
mod push;
mod python;
mod scheduled;
mod scripts;
mod search;
mod second_opinion;
mod send_as;
mod submission;
mod swaks;
mod tokens;
mod webmail;
mod world;
