//! What the HTTPS port serves without a login: the webmail page and the discovery documents.

pub mod discovery;
pub mod page;
