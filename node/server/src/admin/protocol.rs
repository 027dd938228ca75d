//! Frames of the admin socket: commands and replies with the version that their sender speaks.

use mail_api::admin::{AdminCommand, AdminError, AdminReply};
use serde::{Deserialize, Serialize};

/// The version this release speaks.
pub const VERSION: u32 = 1;

/// One request.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Request {
    /// [`VERSION`] of the client.
    pub version: u32,
    /// What to do.
    pub command: AdminCommand,
}

/// One reply.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Response {
    /// [`VERSION`] of the server.
    pub version: u32,
    /// What came of it.
    pub result: Result<AdminReply, AdminError>,
}
