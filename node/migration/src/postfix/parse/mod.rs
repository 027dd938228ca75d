//! The formats of Postfix, Dovecot, the system's users and the DKIM signers. Pure.

pub mod dkim;
pub mod doveconf;
pub mod hop;
pub mod keys;
pub mod master;
pub mod postconf;
pub mod table;
pub mod users;
