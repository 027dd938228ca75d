//! The way of a message as operators see it.

use super::service::NodeAdmin;
use super::{AdminError, TraceItem, TraceReport};
use crate::observe::trace::way;
use chrono::{DateTime, SecondsFormat};
use mail_core::trace::sentence;
use mail_operations::admin::transient;
use serde_json::{Map, Value};

pub(super) async fn show(admin: &NodeAdmin, about: &str) -> Result<TraceReport, AdminError> {
    let way = way(&admin.services.cluster, &admin.services.config, about.trim().trim_matches(['<', '>']))
        .await
        .map_err(transient)?;
    let missing = way.missing.into_iter().map(|(node, reason)| format!("{node}: {reason}"));
    let events = way.events.into_iter().map(|(node, event)| item(node, event));
    Ok(TraceReport { events: events.collect(), missing: missing.collect() })
}

fn item(node: String, mut event: Map<String, Value>) -> TraceItem {
    let at = event.remove("at").and_then(|at| at.as_i64()).unwrap_or_default();
    let at = DateTime::from_timestamp_millis(at).unwrap_or_default().to_rfc3339_opts(SecondsFormat::Millis, true);
    let mut text = |name| match event.remove(name) {
        Some(Value::String(text)) => text,
        _ => String::new(),
    };
    let (id, said) = (text("id"), text("message"));
    let text = |value: Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let details = event.into_iter().map(|(name, value)| (name, text(value))).filter(|(_, value)| !value.is_empty());
    let details = details.collect();
    TraceItem { at, node, id, text: sentence(&said, &details), event: said, details }
}
