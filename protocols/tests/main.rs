//! The protocol machines tested from outside: transcripts, properties, odd input and the fuzz corpus.
#![forbid(unsafe_code)]

mod calendar_corpus;
mod calendar_input;
mod imap;
mod imap_codec;
mod imap_input;
mod imap_scale;
mod imap_store;
mod jmap;
mod managesieve;
mod odd_mail;
mod pop3;
mod quirks;
mod received_reports;
mod sieve;
mod sieve_input;
mod smtp;
mod transcript;
