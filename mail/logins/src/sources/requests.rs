//! Bounds and counts the requests to one source, so that a source that hangs costs a fixed amount of memory.

use super::{Authenticated, Flow, Listing, LoginSource, Pending, Proof, SourceError, Steps, User, time_limit};
use crate::limits::sources::{
    OUTAGE_WARNING_INTERVAL, REQUESTS_IN_FLIGHT_MAX, REQUESTS_WAITING_MAX, TIME_LIMIT_MARGIN,
};
use cluster::runtime::{Instant, timeout};
use futures::FutureExt;
use mail_api::admin::Source;
use mail_core::metrics::Metrics;
use parking_lot::Mutex;
use std::sync::Arc;
use tokio::sync::Semaphore;

pub(super) struct BoundedClient {
    pub(super) source: Source,
    inner: Arc<dyn LoginSource>,
    metrics: Arc<Metrics>,
    /// In flight or waiting.
    admitted: Semaphore,
    in_flight: Semaphore,
    warned_at: Mutex<Option<Instant>>,
}

impl BoundedClient {
    pub(super) fn new(source: Source, inner: Arc<dyn LoginSource>, metrics: Arc<Metrics>) -> BoundedClient {
        BoundedClient {
            source,
            inner,
            metrics,
            admitted: Semaphore::new(REQUESTS_IN_FLIGHT_MAX + REQUESTS_WAITING_MAX),
            in_flight: Semaphore::new(REQUESTS_IN_FLIGHT_MAX),
            warned_at: Mutex::default(),
        }
    }

    async fn run<T>(&self, request: Pending<'_, T>) -> Result<T, SourceError> {
        let result = self.within_limits(request).await;
        if let Err(SourceError::Unavailable(error)) = &result {
            let mut warned_at = self.warned_at.lock();
            if warned_at.is_none_or(|at| at.elapsed() >= OUTAGE_WARNING_INTERVAL) {
                *warned_at = Some(Instant::now());
                tracing::warn!(source = self.source.name, ?error, "login source unavailable");
            }
        }
        result
    }

    async fn within_limits<T>(&self, request: Pending<'_, T>) -> Result<T, SourceError> {
        let Ok(_admitted) = self.admitted.try_acquire() else {
            return Err(SourceError::Unavailable(format!("more than {REQUESTS_WAITING_MAX} requests are waiting")));
        };
        let limit = time_limit(&self.source);
        let response = timeout(limit.saturating_add(TIME_LIMIT_MARGIN), async {
            let _in_flight = self.in_flight.acquire().await;
            request.await
        });
        response.await.map_err(|_| SourceError::Unavailable(format!("no response within {} s", limit.as_secs())))?
    }

    fn count(&self, error: Option<&SourceError>) {
        let result = match error {
            None => "accepted",
            Some(SourceError::Rejected(_)) => "rejected",
            Some(SourceError::Disabled(_)) => "disabled",
            Some(SourceError::Unavailable(_)) => "unavailable",
        };
        self.metrics.source_logins.increment(&self.source.name, result);
    }
}

impl LoginSource for BoundedClient {
    fn probe<'a>(&'a self, steps: &'a Steps) -> Pending<'a, ()> {
        self.run(self.inner.probe(steps)).boxed()
    }

    fn authenticate<'a>(&'a self, proof: Proof<'a>, steps: &'a Steps) -> Pending<'a, Authenticated> {
        self.run(self.inner.authenticate(proof, steps)).inspect(|result| self.count(result.as_ref().err())).boxed()
    }

    fn find<'a>(&'a self, address: &'a str, steps: &'a Steps) -> Pending<'a, Option<User>> {
        let found = self.run(self.inner.find(address, steps));
        found.map(|result| result.inspect_err(|error| self.count(Some(error)))).boxed()
    }

    fn list(&self) -> Pending<'_, Listing> {
        self.inner.list()
    }

    fn authorization_url<'a>(&'a self, flow: &'a Flow) -> Pending<'a, String> {
        self.run(self.inner.authorization_url(flow)).boxed()
    }
}
