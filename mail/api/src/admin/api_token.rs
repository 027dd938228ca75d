//! Tokens for the HTTP API.

use super::caller::Role;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// An API token.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct ApiTokenItem {
    /// The name under which the audit log has its changes.
    pub name: String,
    /// Its rights.
    pub role: Role,
    /// Who created it.
    pub created_by: String,
    /// When (RFC 3339).
    pub created: String,
    /// From then on it is refused (RFC 3339).
    pub expires: String,
    /// Why it is refused, such as `its creator was removed`. Absent while it is valid.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<String>,
    /// For `Authorization: Bearer`. Shown only when it is created.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
}
