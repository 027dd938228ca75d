//! The drivers of the line protocols: each connects a socket, a machine of `protocols` and the services of `mail`.

#[cfg(test)]
pub(crate) mod harness;
pub mod imap;
pub mod managesieve;
pub mod pop3;
pub mod sasl;
pub mod smtp;
