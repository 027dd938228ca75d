//! Addresses, MIME, SASL, passkeys and the text of users' files, which the protocols share.
//! No sockets, tasks, clocks, randomness or storage: time and random bytes are arguments.
#![forbid(unsafe_code)]

pub mod address;
pub mod amount;
pub mod casemap;
pub mod concealment;
pub mod http_request;
pub mod input;
pub mod limits;
pub mod mbox;
pub mod mime;
pub mod passkey;
pub mod retention;
pub mod sasl;
pub mod script_name;
pub mod store;
pub mod text;
pub mod x509;
