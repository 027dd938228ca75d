//! The filters for mail of JMAP, webmail and CalDAV. Each message is one session of a user who has logged in on this
//! machine, as that of a separate webmail program would be.

use super::{Client, Filters};
use crate::config::FilterAddress;
use cluster::live::Live;
use futures::future::BoxFuture;
use mail_core::health::Streaks;
use mail_core::metrics::{Metrics, Refusal};
use mail_flow::filtering::{Content, ContentFilter as _, Findings, Submission, SubmissionFilter};
use protocols_smtp::limits::milter::CONNECT_TIMEOUT;
use protocols_smtp::{EnhancedCode, Reply};
use std::sync::Arc;
use tokio::time::timeout;

/// The macro `{auth_type}`. Filters take a client without one for a stranger.
const MECHANISM: &str = "HTTP";

/// Implements [`SubmissionFilter`].
pub struct Submissions {
    /// The setting `milter`.
    pub addresses: Live<Vec<Arc<FilterAddress>>>,
    /// This host's name.
    pub hostname: String,
    /// Counts the filters' failures.
    pub streaks: Streaks,
    /// Counts their refusals.
    pub metrics: Arc<Metrics>,
}

impl SubmissionFilter for Submissions {
    fn is_empty(&self) -> bool {
        self.addresses.get().is_empty()
    }

    fn inspect<'a>(&'a self, envelope: Submission, content: Content<'a>) -> BoxFuture<'a, Result<Findings, Reply>> {
        Box::pin(async move {
            let mut filters = Filters::new(&self.addresses.get(), &self.streaks);
            let findings = self.transaction(&mut filters, envelope, content).await;
            // Nothing depends on a filter's hearing of the end.
            let _ = timeout(CONNECT_TIMEOUT, filters.quit()).await;
            self.metrics.count(Refusal::Filter, findings)
        })
    }
}

impl Submissions {
    async fn transaction(
        &self,
        filters: &mut Filters,
        envelope: Submission,
        content: Content<'_>,
    ) -> Result<Findings, Reply> {
        let Submission { id, login, sender, recipients } = envelope;
        filters.mail(&Client::local(&self.hostname, Some((login, MECHANISM))), &sender).await?;
        for recipient in &recipients {
            filters.recipient(recipient).await.map_err(|reply| naming(recipient, &reply))?;
        }
        filters.begin(id.to_string()).await?;
        filters.end(content).await
    }
}

/// The user gets one reply for the whole message.
fn naming(recipient: &str, reply: &Reply) -> Reply {
    let enhanced = reply.enhanced().unwrap_or(EnhancedCode::new(if reply.is_permanent() { 5 } else { 4 }, 7, 1));
    Reply::new(reply.code(), enhanced, format!("<{recipient}>: {}", reply.text()))
}
