//! Lists of domain names in the DNS (RFC 5782 section 3). A list that does not work is ignored.

use super::Resolver;
use super::list::{Entry, Purpose, entry};
use crate::limits::inbound::DNS_LIST_CHECK_INTERVAL;
use crate::limits::spam::evidence::{URIBL_RETRY_WAIT, URIBL_TIMEOUT};
use crate::settings::parse::public_zone;
use cluster::runtime::{Instant, timeout_at};
use futures::future::join_all;
use futures::join;
use parking_lot::Mutex;
use protocols::authentication::{Answer, Question};
use std::time::Duration;

const REFUSES: &str = "it refuses queries (over quota, or a public resolver)";

/// Answers to the test queries. RFC 5782 section 5: a list has `test` and lacks `invalid`.
struct TestEntries {
    name: Option<Entry>,
    /// A list that also holds addresses may have only their test entry.
    address: Option<Entry>,
    invalid: Option<Entry>,
}

/// A list. It has no `Debug`, because its zone may begin with a subscriber's key (I14).
pub struct DomainList {
    zone: String,
    /// Whether it works, and until when that is assumed.
    health: Mutex<Option<(bool, Instant)>>,
}

impl DomainList {
    /// The list in this zone.
    pub fn new(zone: String) -> DomainList {
        DomainList { zone, health: Mutex::default() }
    }

    /// Its zone without a subscriber's key.
    pub fn name(&self) -> &str {
        public_zone(&self.zone)
    }

    /// Whether it lists one of these domains, which are in A-labels. Answers after [`URIBL_TIMEOUT`] do not count.
    pub async fn has_any(&self, dns: &dyn Resolver, domains: &[String]) -> bool {
        let now = Instant::now();
        let known = self.health.lock().filter(|(_, until)| now < *until).map(|(works, _)| works);
        if known == Some(false) {
            return false;
        }
        let deadline = now + URIBL_TIMEOUT;
        let lookups = join_all(domains.iter().map(|domain| self.entry(dns, domain, deadline)));
        let (entries, works) = join!(lookups, async { known.is_some() || self.test(dns, deadline).await });
        if works && entries.contains(&Some(Entry::QueryRefused)) {
            self.suspend(URIBL_RETRY_WAIT, REFUSES);
        } else if works && entries.iter().all(Option::is_none) {
            // Senders choose the names, so only the test queries show whether the list is down.
            *self.health.lock() = None;
        }
        works && entries.contains(&Some(Entry::Listed))
    }

    async fn test(&self, dns: &dyn Resolver, deadline: Instant) -> bool {
        let ask = |name| self.entry(dns, name, deadline);
        let (name, address, invalid) = join!(ask("test"), ask("2.0.0.127"), ask("invalid"));
        let fault = TestEntries { name, address, invalid }.fault();
        match fault {
            Some((wait, why)) => self.suspend(wait, why),
            None => *self.health.lock() = Some((true, Instant::now() + DNS_LIST_CHECK_INTERVAL)),
        }
        fault.is_none()
    }

    fn suspend(&self, wait: Duration, why: &str) {
        let before = self.health.lock().replace((false, Instant::now() + wait));
        if before.is_none_or(|(works, until)| works || until <= Instant::now()) {
            tracing::warn!(list = self.name(), seconds = wait.as_secs(), "DNS list ignored: {why}");
        }
    }

    /// `None` without an answer in time.
    async fn entry(&self, dns: &dyn Resolver, domain: &str, deadline: Instant) -> Option<Entry> {
        let question = Question::Addresses4(format!("{domain}.{}", self.zone));
        match timeout_at(deadline, dns.answer(&question)).await.ok()? {
            Answer::Trouble => None,
            Answer::Addresses(found) => Some(entry(&found, Purpose::Block)),
            _ => Some(Entry::Nothing),
        }
    }
}

impl TestEntries {
    /// For how long and why the list is to be ignored.
    fn fault(&self) -> Option<(Duration, &'static str)> {
        let is_listed = [self.name, self.address].contains(&Some(Entry::Listed));
        match (self.name, self.invalid) {
            (Some(Entry::QueryRefused), _) => Some((DNS_LIST_CHECK_INTERVAL, REFUSES)),
            (_, Some(Entry::Nothing)) if is_listed => None,
            _ if [self.name, self.address, self.invalid].contains(&None) => Some((URIBL_RETRY_WAIT, "no answer")),
            _ => Some((DNS_LIST_CHECK_INTERVAL, "it fails the test queries of RFC 5782 section 5")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::future::{BoxFuture, pending};

    /// Counts queries and answers none.
    #[derive(Default)]
    struct Silent(Mutex<usize>);

    impl Resolver for Silent {
        fn answer<'a>(&'a self, _: &'a Question) -> BoxFuture<'a, Answer> {
            *self.0.lock() += 1;
            Box::pin(pending())
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_silent_list_is_skipped_and_tried_again_later() {
        let (dns, list) = (Silent::default(), DomainList::new("list.example".into()));
        for (wait, queries) in [(Duration::ZERO, 4), (Duration::ZERO, 4), (URIBL_RETRY_WAIT, 8)] {
            cluster::runtime::sleep(wait).await;
            assert!(!list.has_any(&dns, &["shop.example".into()]).await);
            assert_eq!(*dns.0.lock(), queries);
        }
    }
}
