//! Changes of queued messages, by id or by filter.

use crate::api::prelude::*;
use crate::limits::API_QUEUE_CHANGES_MAX;
use mail_api::admin::{ErrorKind, Page, QueueChange, QueueFilter, QueueState};
use std::time::SystemTime;

inputs! {
    /// A pending recipient and its new address.
    struct Redirect { from: String, to: String }
    struct QueueSelection {
        action: QueueAction,
        /// The sender's address or domain.
        from: Option<String>,
        /// The address or domain of a pending recipient.
        to: Option<String>,
        /// In place of `from` and `to`.
        #[serde(default)]
        all: bool,
        /// Of those, only the messages in this state. Quarantined ones are released only if it is `quarantined`.
        state: Option<QueueState>,
        /// Of those, only the messages that `GET /queue` finds for this text.
        q: Option<String>,
        /// The `next` of the request before.
        cursor: Option<String>,
    }
    #[serde(rename_all = "kebab-case")]
    enum QueueAction { Retry, Hold, Release, Remove }
}

#[derive(Serialize, ToSchema)]
struct QueueProgress {
    /// Messages that were changed.
    count: u64,
    /// Why others were not.
    refused: Vec<String>,
    /// Repeat the request with this `cursor` until it is null.
    next: Option<String>,
}

pub fn routes() -> Vec<Route> {
    let simple = |how: QueueChange| move |call: Call, _: Nothing| change(call, how.clone());
    vec![
        delete("/queue/{id}", "removeQueued", "Delete a message without a bounce", simple(QueueChange::Remove)),
        post("/queue/{id}/retry", "retryQueued", "Try a message now", simple(QueueChange::Retry)),
        post("/queue/{id}/hold", "holdQueued", "Put a message on hold", simple(QueueChange::Hold)),
        post("/queue/{id}/release", "releaseQueued", "Release a held message", simple(QueueChange::Release)),
        post("/queue/{id}/redirect", "redirectQueued", "Replace a recipient", |call, Redirect { from, to }| {
            change(call, QueueChange::Redirect { from, to })
        }),
        post("/queue-changes", "changeQueue", "Change a page of the messages that match a filter", change_many),
    ]
}

async fn change(call: Call, change: QueueChange) -> Result<(), Problem> {
    call.done(command::QueueChange { id: call.path("id"), change }).await
}

async fn change_many(call: Call, selection: QueueSelection) -> Result<QueueProgress, Problem> {
    let QueueSelection { action, from, to, all, state, q, cursor } = selection;
    if all == (from.is_some() || to.is_some()) {
        return Err(Kind::Refused.because("expected either all, or from and/or to"));
    }
    let (change, held) = match action {
        QueueAction::Retry => (QueueChange::Retry, Some(false)),
        QueueAction::Hold => (QueueChange::Hold, Some(false)),
        QueueAction::Release => (QueueChange::Release, Some(true)),
        QueueAction::Remove => (QueueChange::Remove, None),
    };
    let is_broad_release = change == QueueChange::Release && from.is_none();
    let skips_quarantined = change == QueueChange::Release && state != Some(QueueState::Quarantined);
    let list = command::QueueList { page: Page { after: cursor }, filter: QueueFilter { from, to, held, state, q } };
    let mut items = call.run(list).await?;
    items.truncate(API_QUEUE_CHANGES_MAX);
    let mut progress = QueueProgress { count: 0, refused: Vec::new(), next: items.last().map(|item| item.id.clone()) };
    // What a user has scheduled is sent early only by its id.
    let now = humantime::format_rfc3339_seconds(SystemTime::now()).to_string();
    items.retain(|item| change != QueueChange::Retry || item.attempts > 0 || item.next_attempt <= now);
    for item in items {
        if skips_quarantined && item.quarantined {
            progress.refused.push(format!("{}: in quarantine; release it by its ID, or select that state", item.id));
            continue;
        }
        if is_broad_release && let Some(reason) = item.account_hold() {
            progress.refused.push(format!("{}: {reason}", item.id));
            continue;
        }
        let id = item.id;
        match call.run(command::QueueChange { id, change: change.clone() }).await {
            Ok(_) | Err(Problem::Replayed) => progress.count += 1,
            Err(Problem::Admin(error)) if matches!(error.kind, ErrorKind::Refused | ErrorKind::NotFound) => {
                progress.refused.push(error.text)
            }
            Err(problem) => return Err(problem),
        }
    }
    Ok(progress)
}
