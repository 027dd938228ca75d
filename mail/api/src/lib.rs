//! What a node offers to the command line and to `web`: plain types and traits, and a fake for tests.
//! It must not know the cluster, storage, consensus or the text of any protocol.
#![forbid(unsafe_code)]

pub mod account;
pub mod admin;
mod content;
pub mod dav;
pub mod fake;
pub mod gate;
pub mod junk_link;
pub mod mail;
pub mod password_link;
pub mod servers;
pub mod sign_on;
pub mod undelete;

use admin::{AdminCommand, AdminError, AdminReply, AuditItem, Caller, Command, Credential};
use futures::future::BoxFuture;

/// Carries out what an administrator asks for. The command line and pages call the same one.
pub trait AdminService: Send + Sync + 'static {
    /// One command, if the caller's role allows it. A change enters the audit log.
    ///
    /// # Errors
    /// Why it was not carried out.
    fn handle(&self, caller: Caller, command: AdminCommand) -> BoxFuture<'_, Result<AdminReply, AdminError>>;
}

/// [`AdminService::handle`] with the command's own reply, for a caller without an idempotency key.
///
/// # Errors
/// Why it was not carried out.
pub async fn call<C: Command>(service: &dyn AdminService, caller: Caller, command: C) -> Result<C::Reply, AdminError> {
    let reply = service.handle(caller, command.into()).await?;
    C::decode(reply).ok_or_else(|| AdminError::unavailable("unexpected reply to an admin command"))
}

/// What the HTTP port needs besides [`AdminService`]. Both also answer without a quorum.
pub trait AdminAccess: AdminService {
    /// The caller, without peer and idempotency key; `None` for an invalid token, or an account without a role.
    ///
    /// # Errors
    /// When the directory cannot be read.
    fn identify<'a>(&'a self, credential: Credential<'a>) -> BoxFuture<'a, Result<Option<Caller>, AdminError>>;

    /// For the owner of an account: when administrators got access to its mail, newest first.
    ///
    /// # Errors
    /// When the directory cannot be read.
    fn openings<'a>(&'a self, address: &'a str) -> BoxFuture<'a, Result<Vec<AuditItem>, AdminError>>;
}

/// How a node stands.
pub trait Health: Send + Sync + 'static {
    /// Whether the node takes mail.
    ///
    /// # Errors
    /// In plain words why not.
    fn ready(&self) -> Result<(), String>;

    /// Metrics in Prometheus' text exposition format, version 0.0.4. Called on a blocking thread.
    fn metrics(&self) -> String;
}
