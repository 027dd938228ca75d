//! `alert list`, `alert test`, and alerts in a survey.

use super::Alerts;
use super::state::{Alert, Kind, Notification, Problem, State};
use futures::future::BoxFuture;
use mail_api::admin::{AdminError, AlertItem, AlertList, AlertTestItem};
use mail_core::health::{Finding, Kind as Found, Level, is_disk_hung};
use mail_core::time::rfc3339;
use mail_flow::recipients::Policy;
use protocols_base::address::Address;

impl Alerts {
    /// The open alerts, and where notifications go.
    ///
    /// # Errors
    /// `Unavailable` when the directory cannot be read.
    pub async fn list(&self) -> Result<AlertList, AdminError> {
        let recipients = self.recipients().await.map_err(AdminError::unavailable)?;
        let webhook = self.host.options().webhook.is_some();
        let state = self.state().map_err(AdminError::unavailable)?;
        let local = if is_disk_hung(&self.cluster) { State::default() } else { self.local_state().await };
        let outbox = state.outbox.iter().chain(&local.outbox);
        let webhook_pending = outbox.filter(|queued| webhook && queued.webhook_pending).count();
        let alerts = state.open.into_iter().chain(local.open).map(item).collect();
        Ok(AlertList { alerts, recipients, webhook, webhook_pending, paused: self.is_paused().then_some(true) })
    }

    /// The open alerts of the kinds that a survey does not always check itself. Blocks.
    pub fn for_survey(&self) -> Vec<Finding> {
        let kinds = [
            (Kind::Queue, Found::Queue),
            (Kind::Dns, Found::Dns),
            (Kind::BlockList, Found::BlockList),
            (Kind::DeadAlias, Found::DeadAlias),
            (Kind::NoAdministrator, Found::NoAdministrator),
        ];
        let item = |Alert { problem, .. }| {
            let (_, kind) = kinds.into_iter().find(|(kind, _)| kind.name() == problem.kind)?;
            let subject = if matches!(kind, Found::Queue | Found::NoAdministrator) { "" } else { &problem.subject };
            Some(Finding::new(kind, Level::Warning, subject, problem.detail))
        };
        self.state().unwrap_or_default().open.into_iter().filter_map(item).collect()
    }

    /// Sends a test notification to every destination.
    ///
    /// # Errors
    /// `Unavailable` when the directory cannot be read; `Refused` without a destination.
    pub fn test(&self) -> BoxFuture<'_, Result<Vec<AlertTestItem>, AdminError>> {
        Box::pin(async move {
            let recipients = self.recipients().await.map_err(AdminError::unavailable)?;
            let webhook = self.host.options().webhook.is_some();
            if recipients.is_empty() && !webhook {
                return Err(AdminError::refused("alerts have no destination")
                    .remedy("set one: mailnode settings set alert-to ADDRESS"));
            }
            let problem = Problem::new(Kind::Test, &self.hostname, "This is a test. Nothing is wrong.");
            let notification = Notification::new(Alert::new(problem, self.clock.now()), None);
            let mut items = Vec::new();
            let policy = Policy { directory: &self.directory, hostname: &self.hostname, now: self.clock.now() };
            for destination in recipients {
                let error = match Address::parse(&destination).map(|to| policy.targets_of_own_mail(&to)) {
                    Ok(Ok(targets)) if targets.is_empty() => Some("no such local address".to_owned()),
                    _ => self.mail(&notification, &destination).await.err().map(|error| error.to_string()),
                };
                items.push(AlertTestItem { destination, error });
            }
            if webhook {
                items.push(AlertTestItem {
                    destination: "webhook".to_owned(),
                    error: self.post(&notification).await.err(),
                });
            }
            Ok(items)
        })
    }
}

fn item(Alert { problem: Problem { kind, subject, detail }, since, .. }: Alert) -> AlertItem {
    AlertItem { kind, subject, since: rfc3339(since), detail }
}
