//! The administration API under `/api/v1`. It translates between HTTP and admin commands; rights, the audit log and
//! idempotency keys belong to [`mail_api::AdminService`].
//!
//! ```text
//! access (network, identity) → dispatch (body, task) → route (parse) → routes/* → call (confirmation) → service
//! ```

mod access;
mod dispatch;
mod openapi;
mod prelude;
mod problem;
mod route;
mod routes;

pub use access::restrict;
pub use dispatch::routes;

use mail_api::AdminAccess;
use mail_api::gate::AdminGate;
use std::sync::Arc;

const PREFIX: &str = "/api/v1";

/// What answers the requests of the API.
#[derive(Clone)]
pub struct ApiServices {
    /// Executes commands.
    pub admin: Arc<dyn AdminAccess>,
    /// Authenticates callers.
    pub gate: Arc<dyn AdminGate>,
}
