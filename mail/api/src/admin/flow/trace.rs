//! What happened to a message on its way.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// The ways of one or more messages through all nodes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct TraceReport {
    /// What happened, the earliest first.
    pub events: Vec<TraceItem>,
    /// Nodes that did not answer, each with the reason: their part is missing.
    pub missing: Vec<String>,
}

/// Something that happened to a message.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct TraceItem {
    /// RFC 3339.
    pub at: String,
    /// Where.
    pub node: String,
    /// The message's id.
    pub id: String,
    /// What happened, in the words of the log.
    pub event: String,
    /// The event and its details as a sentence. The wording may change.
    pub text: String,
    /// What else is known.
    pub details: BTreeMap<String, String>,
}
