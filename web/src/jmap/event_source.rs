//! Changes of an account told as server-sent events (RFC 8620 section 7.3).

use super::state_change::Types;
use crate::auth::login::User;
use crate::limits::{PING_INTERVAL_MAX, PING_INTERVAL_MIN};
use axum::body::Body;
use axum::extract::Query;
use axum::http::{HeaderMap, HeaderValue, header};
use axum::response::Response;
use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::{BoxStream, TakeUntil, unfold};
use mail_api::mail::StateChange;
use std::collections::HashMap;
use std::time::Duration;
use tokio::time::timeout;

/// What a client wants to hear.
struct Wanted {
    types: Types,
    closes_after_state: bool,
    /// How often it wants to hear that the connection lives; `None` when it does not.
    ping: Option<Duration>,
}

impl Wanted {
    fn new(asked: &HashMap<String, String>) -> Wanted {
        let types = asked.get("types").filter(|types| *types != "*" && !types.is_empty());
        let seconds = asked.get("ping").and_then(|ping| ping.parse().ok()).filter(|seconds| *seconds > 0);
        Wanted {
            types: Types(types.map(|types| types.split(',').map(str::to_owned).collect())),
            closes_after_state: asked.get("closeafter").is_some_and(|after| after == "state"),
            ping: seconds.map(|seconds| Duration::from_secs(seconds).clamp(PING_INTERVAL_MIN, PING_INTERVAL_MAX)),
        }
    }

    /// What is said when nothing happens: without it, a balancer takes the connection for dead.
    fn sign_of_life(&self) -> String {
        match self.ping {
            Some(ping) => format!("event: ping\ndata: {{\"interval\":{}}}\n\n", ping.as_secs()),
            None => ":\n\n".to_owned(),
        }
    }
}

/// The stream of events.
pub async fn events(User(account): User, Query(asked): Query<HashMap<String, String>>, headers: HeaderMap) -> Response {
    let last = headers.get("last-event-id").and_then(|id| id.to_str().ok()).map(str::to_owned);
    let changes = account.clone().events(last).take_until(account.ended());
    let wanted = Wanted::new(&asked);
    let mut response = Response::new(Body::from_stream(texts(wanted, changes)));
    let headers = response.headers_mut();
    headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("text/event-stream; charset=utf-8"));
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    response
}

fn texts(
    wanted: Wanted,
    changes: TakeUntil<BoxStream<'static, StateChange>, BoxFuture<'static, &'static str>>,
) -> impl futures::Stream<Item = Result<String, !>> {
    unfold(Some((wanted, changes)), |state| async {
        let (wanted, mut changes) = state?;
        loop {
            let Ok(change) = timeout(wanted.ping.unwrap_or(PING_INTERVAL_MAX), changes.next()).await else {
                return Some((Ok(wanted.sign_of_life()), Some((wanted, changes))));
            };
            let Some(change) = change else {
                // A comment, because RFC 8620 has no event for it.
                return changes.take_result().map(|reason| (Ok(format!(": {reason}\n\n")), None));
            };
            if let Some(event) = wanted.types.event(change) {
                let next = (!wanted.closes_after_state).then_some((wanted, changes));
                return Some((Ok(event), next));
            }
        }
    })
}
