//! What `domain export` and `domain import` carry that no other command shows or sets.

use serde::{Deserialize, Serialize};

/// An entry of a folder's access control list (RFC 4314).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FolderShare {
    /// Its full name.
    pub folder: String,
    /// An account's address, `group:NAME` or `anyone`.
    pub grantee: String,
    /// Letters of rights, without the obsolete `c` and `d`.
    pub allowed: String,
    /// What the grantee may not do, whatever other entries allow.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub denied: String,
}

/// A masked address, with the properties that JMAP gives it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MaskItem {
    pub email: String,
    /// `pending`, `enabled`, `disabled` or `deleted`.
    pub state: String,
    /// RFC 3339.
    pub created_at: String,
    pub created_by: String,
    pub for_domain: String,
    pub description: String,
    pub url: Option<String>,
}
