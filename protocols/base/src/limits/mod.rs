//! Every bound of this crate, each with the reason for its value (invariant I9). Constants only.

pub mod address;
pub mod lines;
pub mod mbox;
pub mod mime;
pub mod sasl;
pub mod scripts;
pub mod text;
