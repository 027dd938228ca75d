//! The audit log.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Which records to list.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct AuditQuery {
    /// Only those that have this text in their actor, peer or action, in any case.
    pub search: Option<String>,
    /// The `next` of the page before.
    pub cursor: Option<String>,
    /// At most so many: 1 to 1,000.
    pub limit: usize,
}

/// Records, newest first.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AuditPage {
    /// A search can return few or none although more follow.
    pub items: Vec<AuditItem>,
    /// The cursor of the next page; null at the end.
    pub next: Option<String>,
    /// Groups without a quorum: some of their records may be missing.
    pub unavailable: Vec<String>,
}

/// One administrative change.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AuditItem {
    /// 32 hexadecimal digits.
    pub id: String,
    /// When (RFC 3339).
    pub time: String,
    /// An address, `token NAME`, `source NAME`, or a user of the node's machine.
    pub actor: String,
    /// `cli`, `api`, `console`, `job` or `login`; for the login of a master user `imap`, `pop3` or `managesieve`.
    pub interface: String,
    /// The client's IP address.
    pub peer: Option<String>,
    /// The node that served the request.
    pub node: String,
    /// The change, in the words of the command line, without secrets.
    pub action: String,
    /// Whether it takes several steps and is still running, or has stopped halfway.
    pub unfinished: bool,
}
