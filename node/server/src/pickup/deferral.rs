//! Bounds how long content filters can hold a message. Only their deferrals count: a fault of the node or its cluster
//! never bounces mail. The time is measured between attempts, so neither a stop nor a step of the clock adds to it.

use crate::limits::pickup::{DEFERRED_GAP_MS_MAX, DEFERRED_MS_MAX, DEFERRED_STEP_MS};
use crate::milter::{Client, Filters};
use mail_flow::filtering::{Content, ContentFilter, Findings};
use protocols_smtp::{EnhancedCode, Reply};
use tokio::time::Instant;

/// The filters of one attempt. For a message that is overdue, their deferrals become refusals.
pub(super) struct Expiring {
    pub filters: Filters,
    pub has_deferred: bool,
    is_overdue: bool,
}

/// The deferred time of one file that its name does not show yet.
#[derive(Clone, Default)]
pub(super) struct Stopwatch {
    /// The end of the last attempt, if a filter deferred that.
    last: Option<Instant>,
    unrecorded_ms: u64,
}

impl Expiring {
    pub fn new(filters: Filters, deferred_ms: u64) -> Expiring {
        Expiring { filters, has_deferred: false, is_overdue: deferred_ms >= DEFERRED_MS_MAX }
    }

    pub async fn mail(&mut self, client: &Client, sender: &str) -> Result<(), Reply> {
        self.filters.mail(client, sender).await.map_err(|reply| self.judge(reply))
    }

    fn judge(&mut self, reply: Reply) -> Reply {
        if reply.is_permanent() {
            return reply;
        }
        if !self.is_overdue {
            self.has_deferred = true;
            return reply;
        }
        let hours = DEFERRED_MS_MAX / 3_600_000;
        let text = format!("Deferred by a content filter for too long (limit: {hours} hours): {reply}");
        Reply::new(554, EnhancedCode::new(5, 4, 7), text)
    }
}

impl ContentFilter for Expiring {
    fn is_empty(&self) -> bool {
        self.filters.is_empty()
    }

    async fn recipient(&mut self, recipient: &str) -> Result<(), Reply> {
        self.filters.recipient(recipient).await.map_err(|reply| self.judge(reply))
    }

    async fn begin(&mut self, message: String) -> Result<(), Reply> {
        self.filters.begin(message).await.map_err(|reply| self.judge(reply))
    }

    async fn end(&mut self, content: Content<'_>) -> Result<Findings, Reply> {
        self.filters.end(content).await.map_err(|reply| self.judge(reply))
    }
}

impl Stopwatch {
    /// Notes a failed attempt. Returns the milliseconds to add to the file's name, once they are worth a rename.
    pub fn note(&mut self, is_deferred: bool, now: Instant) -> Option<u64> {
        let last = std::mem::replace(&mut self.last, is_deferred.then_some(now)).filter(|_| is_deferred)?;
        let elapsed_ms = u64::try_from(now.duration_since(last).as_millis()).unwrap_or(u64::MAX);
        // A longer gap is a machine that stood still.
        self.unrecorded_ms += elapsed_ms.min(DEFERRED_GAP_MS_MAX);
        (self.unrecorded_ms >= DEFERRED_STEP_MS).then(|| std::mem::take(&mut self.unrecorded_ms))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn only_the_time_between_two_deferrals_counts() {
        let (mut watch, start, step) = (Stopwatch::default(), Instant::now(), DEFERRED_STEP_MS);
        for (is_deferred, at_ms, added) in [
            (true, 10 * step, None),
            (true, 11 * step - 1, None),
            (false, 20 * step, None),
            (true, 30 * step, None),
            (true, 30 * step + 1, Some(step)),
            (true, 2 * DEFERRED_MS_MAX, Some(DEFERRED_GAP_MS_MAX)),
        ] {
            assert_eq!(watch.note(is_deferred, start + Duration::from_millis(at_ms)), added, "{at_ms}");
        }
    }
}
