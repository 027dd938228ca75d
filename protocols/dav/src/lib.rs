//! CalDAV (RFC 4791, RFC 6638) and CardDAV (RFC 6352) on WebDAV (RFC 4918). Everything is synchronous and pure:
//! [`read()`] turns a request and rows into parts of a response, and [`write()`] into a transaction and its response.
#![forbid(unsafe_code)]

pub mod collection;
pub mod context;
pub mod directory;
pub mod error;
pub mod import;
pub mod limits;
pub mod path;
pub mod plan;
pub mod read;
mod record;
pub mod request;
pub mod resource;
pub mod response;
pub mod schedule;
pub mod sharing;
pub mod store;
pub mod subscription;
#[cfg(test)]
pub(crate) mod testing;
pub mod write;
pub mod xml;

pub use collection::{Collection, Listing, Rights};
pub use context::{Context, Person};
pub use error::Error;
pub use path::{Path, Segment, Service, User};
pub use plan::{Mail, Plan};
pub use read::{Cursor, Part, read};
pub use request::{Depth, Headers, Method, Request};
pub use resource::Details;
pub use response::{Head, Response};
pub use store::{Mirror, Store};
pub use write::{Step, write};
pub use xml::{Element, Name, Node};
