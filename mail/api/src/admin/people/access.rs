//! What else opens an account beside its password: sessions of pages, app passwords, and a second factor. Plain data; a field is only
//! ever added with a default.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A session, an app password or a passkey; its secret is not known.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AccessItem {
    /// Its number.
    pub id: u64,
    /// `session`, `app-password` or `passkey`.
    pub kind: String,
    /// What it is for.
    pub name: String,
    /// The protocols that take it; empty for all.
    pub protocols: Vec<String>,
    /// When it was made, RFC 3339.
    pub created: String,
    /// The last day on which it was used, RFC 3339; `None` when it never was.
    pub used: Option<String>,
    /// When it ends, RFC 3339.
    pub expires: Option<String>,
}

/// A new second factor. The node shows it only once.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SecondFactorItem {
    /// For authenticator programs, which read it as a picture too.
    pub uri: String,
    /// The secret in it, for typing.
    pub secret: String,
    /// Each logs in once instead of a one-time password.
    pub recovery_codes: Vec<String>,
}

/// Keeps the secret out of logs.
impl std::fmt::Debug for SecondFactorItem {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.write_str("SecondFactorItem(not shown)")
    }
}
