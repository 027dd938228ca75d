//! Mails the summary of the previous day to the recipients of alerts. A mail's id follows from day and recipient, so it
//! is queued once, whichever leaders try (I8); the state only records that nothing is left to do.

use super::Alerts;
use super::message::text_mail;
use crate::admin::Admin;
use crate::limits::alerts::{NOTIFICATION_LIFETIME_MS, RETRY_MAX, SUMMARY_DELAY_MS, TICK};
use cluster::live::Live;
use futures::FutureExt;
use futures::future::join_all;
use mail_api::admin::{Caller, MailSummary, command};
use mail_core::history::summary::DAY_MS;
use mail_core::runner::{Runner, Schedule, Scope};
use mail_flow::delivery::OwnMail;
use mail_flow::recipients::Policy;
use model::OperationId;
use protocols_base::address::Address;
use std::error::Error;
use std::sync::Arc;

impl Alerts {
    /// Starts the job that mails the daily summary while `is_on` and this node leads the directory. `admin` executes
    /// `summary`.
    pub fn start_summary(&self, runner: &Runner, admin: Arc<Admin>, is_on: Live<bool>) {
        let (schedule, state) = (Schedule::every(TICK).backing_off(RETRY_MAX), (self.clone(), admin, is_on));
        runner.repeat("daily-summary", Scope::Directory, schedule, state, |(alerts, admin, is_on), _| {
            async move { Ok(alerts.send_summary(admin, is_on).await?) }.boxed()
        });
    }

    async fn send_summary(&self, admin: &Admin, is_on: &Live<bool>) -> Result<(), String> {
        let yesterday = self.clock.now().saturating_sub(DAY_MS + SUMMARY_DELAY_MS) / DAY_MS;
        let day = u32::try_from(yesterday).map_err(|error| error.to_string())?;
        // Equal, not earlier: a day that a wrong clock has left in the future must not stop the mails.
        if self.term().is_none() || !is_on.get() || self.is_paused() || self.state()?.summary_day == Some(day) {
            return Ok(());
        }
        let summary = mail_api::call(admin, Caller::local("alerts"), command::Summary { day: Some(day) }).await;
        let summary = summary.map_err(|error| error.to_string())?;
        let recipients = self.recipients().await?;
        for queued in join_all(recipients.iter().map(|to| self.mail_summary(&summary, day, to))).await {
            queued.map_err(|error| error.to_string())?;
        }
        self.update(|state| state.summary_day = Some(day)).await
    }

    async fn mail_summary(
        &self,
        summary: &MailSummary,
        day: u32,
        to: &str,
    ) -> Result<(), Box<dyn Error + Send + Sync>> {
        let hash = blake3::hash(format!("summary {day} {to}").as_bytes());
        let id = OperationId::new((u64::from(day) + 1) * DAY_MS, std::array::from_fn(|index| hash.as_bytes()[index]));
        let (to, now) = (Address::parse(to)?, self.clock.now());
        let title = format!("Summary of {}", summary.from.split('T').next().unwrap_or_default());
        let body = format!("{summary}\nSent by {}. For the last 24 hours: mailnode summary\n", self.hostname);
        let text = text_mail(id, &to, &self.sender_domain().await?, &title, &body, now);
        let policy = Policy { directory: &self.directory, hostname: &self.hostname, now };
        Ok(self.delivery.queue_own(policy, OwnMail { id, to, text, lifetime_ms: NOTIFICATION_LIFETIME_MS }).await?)
    }
}
