//! How long folders keep their mail.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The retention of one folder.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct FolderRetention {
    /// Its full name.
    pub folder: String,
    /// The choice for this folder; 0 keeps its mail. Null leaves it to the site's default.
    pub days: Option<u32>,
    /// What applies without a choice; null keeps the mail.
    pub default_seconds: Option<u64>,
    /// What applies now; null keeps the mail.
    pub seconds: Option<u64>,
}
