//! WebDAV, CalDAV and CardDAV: requests and rows in, responses and transactions out.
#![forbid(unsafe_code)]

pub mod dav;
pub mod limits;
