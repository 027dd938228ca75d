//! Lists of domain names in the DNS (RFC 5782 section 3). A list that does not work is ignored.

use super::Resolver;
use super::list::{Entry, ListFault, Purpose, codes, entry};
use crate::limits::inbound::DNS_LIST_CHECK_INTERVAL;
use crate::limits::spam::evidence::{URIBL_RETRY_WAIT, URIBL_TIMEOUT};
use crate::settings::parse::public_zone;
use cluster::runtime::{Instant, timeout_at};
use futures::future::join_all;
use futures::join;
use parking_lot::Mutex;
use protocols_auth::authentication::{Answer, Question};
use std::collections::BTreeSet;
use std::net::IpAddr;
use std::time::Duration;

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
    /// When it last refused the query for a message.
    refused_at: Mutex<Option<Instant>>,
}

impl DomainList {
    /// The list in this zone.
    pub fn new(zone: String) -> DomainList {
        DomainList { zone, health: Mutex::default(), refused_at: Mutex::default() }
    }

    /// Its zone without a subscriber's key.
    pub fn name(&self) -> &str {
        public_zone(&self.zone)
    }

    /// The last octets of its entries for these domains, which are in A-labels. Answers after [`URIBL_TIMEOUT`] do
    /// not count.
    pub async fn codes(&self, dns: &dyn Resolver, domains: &[String]) -> BTreeSet<u8> {
        let now = Instant::now();
        let known = self.health.lock().filter(|(_, until)| now < *until).map(|(works, _)| works);
        if known == Some(false) {
            return BTreeSet::new();
        }
        let deadline = now + URIBL_TIMEOUT;
        let lookups = join_all(domains.iter().map(|domain| self.answer(dns, domain, deadline)));
        let (answers, works) = join!(lookups, async { known.is_some() || self.test(dns, deadline).await });
        if !works {
            return BTreeSet::new();
        }
        if answers.iter().flatten().any(|found| entry(found, Purpose::Block) == Entry::QueryRefused) {
            *self.refused_at.lock() = Some(now);
            self.suspend(URIBL_RETRY_WAIT, ListFault::Refuses);
        } else if answers.iter().all(Option::is_none) {
            // Senders choose the names, so only the test queries show whether the list is down.
            *self.health.lock() = None;
        }
        answers.iter().flatten().flat_map(|found| codes(found, Purpose::Block)).collect()
    }

    /// Whether it has lately refused the query for a message. Its test entries may be answered all the same.
    pub fn has_refused(&self) -> bool {
        self.refused_at.lock().is_some_and(|at| at.elapsed() < DNS_LIST_CHECK_INTERVAL)
    }

    /// Sends the test queries, without effect on messages. `None` if the list works.
    pub async fn probe(&self, dns: &dyn Resolver) -> Option<ListFault> {
        if self.has_refused() {
            return Some(ListFault::Refuses);
        }
        self.test_entries(dns, Instant::now() + URIBL_TIMEOUT).await.fault()
    }

    async fn test_entries(&self, dns: &dyn Resolver, deadline: Instant) -> TestEntries {
        let ask = |name| self.entry(dns, name, deadline);
        let (name, address, invalid) = join!(ask("test"), ask("2.0.0.127"), ask("invalid"));
        TestEntries { name, address, invalid }
    }

    async fn test(&self, dns: &dyn Resolver, deadline: Instant) -> bool {
        let fault = self.test_entries(dns, deadline).await.fault();
        match fault {
            Some(ListFault::Silent) => self.suspend(URIBL_RETRY_WAIT, ListFault::Silent),
            Some(why) => self.suspend(DNS_LIST_CHECK_INTERVAL, why),
            None => *self.health.lock() = Some((true, Instant::now() + DNS_LIST_CHECK_INTERVAL)),
        }
        fault.is_none()
    }

    fn suspend(&self, wait: Duration, why: ListFault) {
        let before = self.health.lock().replace((false, Instant::now() + wait));
        if before.is_none_or(|(works, until)| works || until <= Instant::now()) {
            tracing::warn!(list = self.name(), seconds = wait.as_secs(), "DNS list ignored: {why}");
        }
    }

    async fn entry(&self, dns: &dyn Resolver, domain: &str, deadline: Instant) -> Option<Entry> {
        Some(entry(&self.answer(dns, domain, deadline).await?, Purpose::Block))
    }

    /// `None` without an answer in time.
    async fn answer(&self, dns: &dyn Resolver, domain: &str, deadline: Instant) -> Option<Vec<IpAddr>> {
        let question = Question::Addresses4(format!("{domain}.{}", self.zone));
        match timeout_at(deadline, dns.answer(&question)).await.ok()? {
            Answer::Trouble => None,
            Answer::Addresses(found) => Some(found),
            _ => Some(Vec::new()),
        }
    }
}

impl TestEntries {
    fn fault(&self) -> Option<ListFault> {
        let is_listed = [self.name, self.address].contains(&Some(Entry::Listed));
        match (self.name, self.invalid) {
            (Some(Entry::QueryRefused), _) | (_, Some(Entry::QueryRefused)) => Some(ListFault::Refuses),
            (_, Some(Entry::Nothing)) if is_listed => None,
            _ if [self.name, self.address, self.invalid].contains(&None) => Some(ListFault::Silent),
            _ => Some(ListFault::FailsTests),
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
            assert!(list.codes(&dns, &["shop.example".into()]).await.is_empty());
            assert_eq!(*dns.0.lock(), queries);
        }
    }
}
