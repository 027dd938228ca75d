//! Messages to push services (RFC 8030), for `mail_access::jmap::push`.
//!
//! ```text
//! service → http_client: addresses that may be connected to → encryption, key → http_client: request
//! ```

mod encryption;
mod key;
mod recent;
mod service;

pub use key::PushKey;
pub use service::HttpPush;
