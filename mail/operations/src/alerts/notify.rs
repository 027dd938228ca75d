//! Empties the outbox, in one task for each channel, so that neither holds back the other. Mail is queued exactly once
//! (I8). A webhook request is repeated, with the same id, until its success is recorded.

use super::Alerts;
use super::state::Notification;
use crate::limits::alerts::{NOTIFICATION_LIFETIME_MS, RETRY_MAX, TICK, WEBHOOK_TIMEOUT};
use cluster::live::Live;
use cluster::runtime::{blocking, timeout};
use faults::Fault;
use futures::FutureExt;
use futures::future::join_all;
use mail_core::ids;
use mail_core::runner::{Runner, Schedule, Scope};
use mail_flow::delivery::OwnMail;
use mail_flow::recipients::Policy;
use model::OperationId;
use model::directory::view;
use protocols_base::address::{Address, is_at_or_below};
use std::error::Error;

#[derive(Clone, Copy)]
pub(super) enum Channel {
    Mail,
    Webhook,
}

impl Channel {
    fn pending(self, notification: &mut Notification) -> &mut bool {
        match self {
            Channel::Mail => &mut notification.mail_pending,
            Channel::Webhook => &mut notification.webhook_pending,
        }
    }
}

impl Alerts {
    pub(super) fn start_notifier(&self, runner: &Runner, name: &'static str, channel: Channel) {
        let host = self.host.clone();
        let schedule =
            Schedule::every(TICK).backing_off(Live::new(move || host.options().delay.clamp(TICK, RETRY_MAX)));
        runner.repeat(name, Scope::Directory, schedule, (self.clone(), channel), |(alerts, channel), _| {
            let warn = |error: &String| tracing::warn!(error, "failed to send an alert, will retry");
            async move { Ok(alerts.flush(*channel).await.inspect_err(warn)?) }.boxed()
        });
    }

    fn pending(&self, channel: Channel) -> Result<Vec<Notification>, String> {
        let mut outbox = self.state()?.outbox;
        outbox.retain_mut(|notification| *channel.pending(notification));
        Ok(outbox)
    }

    async fn flush(&self, channel: Channel) -> Result<(), String> {
        if self.term().is_none() || self.is_paused() || self.pending(channel)?.is_empty() {
            return Ok(());
        }
        self.catch_up().await?;
        let mut result = Ok(());
        for notification in self.pending(channel)? {
            match (self.send(channel, &notification).await, channel) {
                (Ok(()), _) => self.mark_sent(channel, &notification).await?,
                // The next mail may go through a shard that works.
                (Err(error), Channel::Mail) => result = Err(error),
                // A program must not see an end before its beginning.
                (Err(error), Channel::Webhook) => return Err(error),
            }
        }
        result
    }

    async fn send(&self, channel: Channel, notification: &Notification) -> Result<(), String> {
        if self.clock.now().saturating_sub(notification.at()) > NOTIFICATION_LIFETIME_MS {
            tracing::warn!(alert = notification.title(), "giving up on sending an alert");
            return Ok(());
        }
        if let Channel::Webhook = channel {
            return self.post(notification).await;
        }
        let recipients = self.recipients().await?;
        for queued in join_all(recipients.iter().map(|to| self.mail(notification, to))).await {
            queued.map_err(|error| error.to_string())?;
        }
        tracing::info!(detail = notification.alert.problem.detail, "{}", notification.title());
        Ok(())
    }

    async fn mark_sent(&self, channel: Channel, sent: &Notification) -> Result<(), String> {
        self.update(|state| {
            state.outbox.retain_mut(|queued| {
                if queued.id() == sent.id() {
                    *channel.pending(queued) = false;
                }
                queued.mail_pending || queued.webhook_pending
            });
        })
        .await
    }

    pub(super) async fn recipients(&self) -> Result<Vec<String>, String> {
        if let Some(addresses) = self.host.options().to {
            return Ok(addresses);
        }
        let directory = self.directory.clone();
        let accounts = blocking(move || directory.with_rows(view::accounts)).await;
        let accounts = accounts.map_err(|error| error.to_string())?.map_err(|error| error.to_string())?;
        Ok(accounts.into_iter().filter(|(_, row)| row.admin && row.enabled).map(|(_, row)| row.address).collect())
    }

    pub(super) async fn mail(&self, notification: &Notification, to: &str) -> Result<(), Box<dyn Error + Send + Sync>> {
        let hash = blake3::hash(format!("alert {} {to}", notification.id()).as_bytes());
        let id = OperationId::new(notification.at(), std::array::from_fn(|index| hash.as_bytes()[index]));
        let id = if faults::planted(Fault::AlertIdRandom) { ids::operation(notification.at()) } else { id };
        let to = Address::parse(to)?;
        let policy = Policy { directory: &self.directory, hostname: &self.hostname, now: notification.at() };
        let text = notification.mail(id, &to, &self.sender_domain().await?, &self.hostname);
        Ok(self.delivery.queue_own(policy, OwnMail { id, to, text, lifetime_ms: NOTIFICATION_LIFETIME_MS }).await?)
    }

    /// A local domain, so that the mail is signed.
    pub(super) async fn sender_domain(&self) -> Result<String, String> {
        let domains = self.domains().await?;
        let ascii = domains.iter().filter_map(|domain| idna::domain_to_ascii(domain).ok());
        let best = ascii.min_by_key(|domain| (!is_at_or_below(&self.hostname, domain), !domain.contains('.')));
        Ok(best.unwrap_or_else(|| self.hostname.clone()))
    }

    pub(super) async fn domains(&self) -> Result<Vec<String>, String> {
        let directory = self.directory.clone();
        let rows = blocking(move || directory.with_rows(view::domains)).await.map_err(|error| error.to_string())?;
        Ok(rows.map_err(|error| error.to_string())?.into_iter().map(|(name, _)| name).collect())
    }

    /// Succeeds at once when no webhook is set.
    pub(super) async fn post(&self, notification: &Notification) -> Result<(), String> {
        let Some(url) = self.host.options().webhook else { return Ok(()) };
        let posted = timeout(WEBHOOK_TIMEOUT, self.host.post(&url, notification.json(&self.hostname))).await;
        posted.unwrap_or_else(|_| Err("timed out".to_owned())).map_err(|error| format!("webhook: {error}"))
    }
}
