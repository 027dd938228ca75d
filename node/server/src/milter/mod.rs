//! Content filters beside the node, such as rspamd and clamav-milter: they are asked about mail while it arrives (milter protocol), and
//! may refuse it, change it, or send it to Junk. Filters keep no mail; what one says is part of accepting a message.

mod client;
mod connection;
mod filter;
mod session;
mod submission;
pub mod training;

pub use client::Client;
pub(crate) use connection::Connection;
pub use session::Filters;
pub use submission::Submissions;
