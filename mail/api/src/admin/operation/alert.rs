//! Alerts: lasting problems that are reported by mail and webhook. A field is only ever added with a default.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The state of alerting.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AlertList {
    /// Oldest first.
    pub alerts: Vec<AlertItem>,
    /// The addresses that are notified.
    pub recipients: Vec<String>,
    /// Whether a webhook is set.
    pub webhook: bool,
    /// Notifications that the webhook has not accepted yet.
    pub webhook_pending: usize,
    /// Present and true after a restore: notifications wait until alerts are resumed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paused: Option<bool>,
}

/// An alert that has begun.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AlertItem {
    /// Such as `node-down`.
    pub kind: String,
    /// The node, domain or address concerned, or `cluster`.
    pub subject: String,
    /// RFC 3339.
    pub since: String,
    /// What was wrong when it began, and what to do.
    pub detail: String,
}

/// The outcome of a test notification.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AlertTestItem {
    /// An address, or `webhook`.
    pub destination: String,
    /// `None` when the mail was queued or the request accepted.
    pub error: Option<String>,
}
