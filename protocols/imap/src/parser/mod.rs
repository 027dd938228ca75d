//! From bytes to commands. `framing` cuts the stream, `command` gives it types; the grammar stands above each parser.
//! Never looks at the state of the session, except whether mailbox names are UTF-8.

pub mod acl;
pub mod append;
pub mod command;
pub mod cursor;
pub mod date;
pub mod fetch;
pub mod flags;
pub mod framing;
pub mod list;
pub mod mailboxes;
pub mod metadata;
pub mod notify;
pub mod order;
pub mod partial;
pub mod quota;
pub mod search;
mod search_fuzzy;
mod search_keys;
mod search_nesting;
pub mod select;
pub mod sequence;
pub mod session;
pub mod store;
pub mod url;
pub mod url_auth;
