//! Groups of accounts. Plain data; a field is only ever added with a default.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A group.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct GroupItem {
    /// Its name.
    pub name: String,
    /// Addresses of its members.
    pub members: Vec<String>,
}
