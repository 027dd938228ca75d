//! Content filters beside the node, such as rspamd and clamav-milter: they are asked about mail while it arrives (milter protocol), and
//! may refuse it, add header fields, or send it to Junk. Filters keep no mail; what one says is part of accepting a message.

mod client;
mod connection;
mod filter;
mod session;
pub mod training;

pub use client::Client;
pub(crate) use connection::Connection;
pub use session::Filters;
