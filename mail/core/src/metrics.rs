//! What the services count. Counting is one atomic addition; `/metrics` of the node reads the sums.

use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use storage::Histogram;

/// A number that only rises.
#[derive(Debug, Default)]
pub struct Counter(AtomicU64);

impl Counter {
    /// Adds one.
    pub fn increment(&self) {
        self.add(1);
    }

    /// Adds `count`.
    pub fn add(&self, count: u64) {
        self.0.fetch_add(count, Ordering::Relaxed);
    }

    /// The sum so far.
    pub fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// A number that is measured now and then.
#[derive(Debug, Default)]
pub struct Gauge(AtomicU64);

impl Gauge {
    /// Replaces the value.
    pub fn set(&self, value: u64) {
        self.0.store(value, Ordering::Relaxed);
    }

    /// As last measured.
    pub fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// Counters by the name of a login source and a result.
#[derive(Debug, Default)]
pub struct SourceCounters(Mutex<BTreeMap<(String, &'static str), u64>>);

impl SourceCounters {
    /// Adds one.
    pub fn increment(&self, source: &str, result: &'static str) {
        *self.0.lock().entry((source.to_owned(), result)).or_default() += 1;
    }

    /// The sums so far.
    pub fn get(&self) -> BTreeMap<(String, &'static str), u64> {
        self.0.lock().clone()
    }
}

/// Counters by labels from a fixed set.
#[derive(Debug, Default)]
pub struct Labelled<K>(Mutex<BTreeMap<K, u64>>);

impl<K: Ord + Clone> Labelled<K> {
    /// Adds one.
    pub fn increment(&self, labels: K) {
        *self.0.lock().entry(labels).or_default() += 1;
    }

    /// The sums so far.
    pub fn get(&self) -> BTreeMap<K, u64> {
        self.0.lock().clone()
    }
}

/// What the spam filter counts.
#[derive(Debug, Default)]
pub struct SpamCounters {
    /// Verdicts for Junk, one for each message and account.
    pub judged_spam: Counter,
    /// Verdicts for the inbox.
    pub judged_ham: Counter,
    /// Times that the filter failed and a message was delivered without it.
    pub failures: Counter,
    /// The reasons in verdicts, by name without a zone.
    pub reasons: Labelled<&'static str>,
    /// Samples that this node has stored, by label and origin.
    pub samples: Labelled<(&'static str, &'static str)>,
    /// Messages that the filter passed, and users moved into Junk or marked as spam.
    pub corrected_to_spam: Counter,
    /// Junked messages that users moved out of Junk or marked as not spam.
    pub corrected_to_ham: Counter,
    /// Times that an account was put on hold.
    pub holds: Counter,
    /// Messages removed from Junk for their age.
    pub expired: Counter,
}

/// By which policy a client or its mail was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The host is on a DNS list, has no name, or claims ours.
    Host,
    /// The host is to come back later.
    Greylist,
    /// It spoke before the greeting.
    Greeting,
    /// The message is not from its author's domain, which asks to refuse such mail.
    Dmarc,
    /// A content filter says no.
    Filter,
    /// The account writes to too many recipients.
    SendingRate,
    /// The mailbox is full.
    Quota,
    /// The message has too many junk points.
    Score,
}

impl Refusal {
    /// All, in the order of their numbers.
    pub const ALL: [Refusal; 8] = [
        Refusal::Host,
        Refusal::Greylist,
        Refusal::Greeting,
        Refusal::Dmarc,
        Refusal::Filter,
        Refusal::SendingRate,
        Refusal::Quota,
        Refusal::Score,
    ];

    /// Its name on `/metrics`.
    pub fn name(self) -> &'static str {
        match self {
            Refusal::Host => "host",
            Refusal::Greylist => "greylist",
            Refusal::Greeting => "greeting",
            Refusal::Dmarc => "dmarc",
            Refusal::Filter => "filter",
            Refusal::SendingRate => "sending-rate",
            Refusal::Quota => "quota",
            Refusal::Score => "score",
        }
    }
}

/// What sessions, deliveries and the queue count.
#[derive(Debug, Default)]
pub struct Metrics {
    /// Messages accepted over SMTP, submission and LMTP.
    pub messages_accepted: Counter,
    /// Those of them that did not come by submission.
    pub messages_received: Counter,
    /// Messages removed for their age from folders other than Junk.
    pub messages_expired_from_folders: Counter,
    /// Messages refused after their data.
    pub messages_refused: Counter,
    /// Accepted messages that were marked as junk or quarantined.
    pub messages_junk: Counter,
    /// The built-in spam filter.
    pub spam: SpamCounters,
    /// Connections, senders, recipients and messages refused over SMTP, for any reason.
    pub smtp_refusals: Counter,
    /// What was refused by policy, by [`Refusal`].
    refusals: [Counter; Refusal::ALL.len()],
    /// From the end of a message's data to the decision on its reply.
    pub accept: Histogram,
    /// Copies put into local mailboxes.
    pub deliveries_local: Counter,
    /// Recipients taken by other servers.
    pub deliveries_outside: Counter,
    /// Attempts that must be repeated.
    pub deliveries_deferred: Counter,
    /// Recipients given up with a report to the sender.
    pub bounces: Counter,
    /// Push messages that a push service accepted.
    pub pushes_accepted: Counter,
    /// Push messages to be sent again later.
    pub pushes_deferred: Counter,
    /// Push subscriptions that a push service did not know any more.
    pub pushes_gone: Counter,
    /// CalDAV and CardDAV requests, by method and class of status.
    pub dav_requests: Labelled<(&'static str, &'static str)>,
    /// From the header of such a request to that of its response.
    pub dav_duration: Histogram,
    /// Scheduling mail for each account, by what it did to the calendar.
    pub scheduling_messages: Labelled<&'static str>,
    /// What waits in the queues of the shards led here.
    pub queue: QueueGauges,
    /// Sessions that have ended.
    pub sessions: Counter,
    /// Of those, sessions whose driver panicked.
    pub sessions_panicked: Counter,
    /// Messages taken in ended sessions, by any protocol.
    pub session_messages: Counter,
    /// Bytes from clients in ended sessions.
    pub session_bytes_in: Counter,
    /// Bytes to clients in ended sessions.
    pub session_bytes_out: Counter,
    /// Logins.
    pub logins: Counter,
    /// Logins that failed: a wrong user name or password, or a broken exchange.
    pub logins_failed: Counter,
    /// Logins refused unchecked after too many failures.
    pub logins_refused: Counter,
    /// Passwords and tokens of login sources that were checked.
    pub source_logins: SourceCounters,
    /// Synchronisations of login sources that this node has run.
    pub source_syncs: SourceCounters,
}

impl Metrics {
    /// How often a policy has refused something.
    pub fn refused_by(&self, policy: Refusal) -> Option<&Counter> {
        self.refusals.get(policy as usize)
    }

    /// The same result, counted when it is a refusal.
    ///
    /// # Errors
    /// That of `result`.
    pub fn count<T, E>(&self, policy: Refusal, result: Result<T, E>) -> Result<T, E> {
        if result.is_err() {
            self.refused_by(policy).into_iter().for_each(Counter::increment);
        }
        result
    }
}

/// Messages in the queue, by what they wait for; measured every few seconds by the queue.
#[derive(Debug, Default)]
pub struct QueueGauges {
    /// Due: they wait for a turn.
    pub due: Gauge,
    /// Being delivered.
    pub active: Gauge,
    /// Tried, and to be tried again later.
    pub deferred: Gauge,
    /// When the oldest was accepted, in milliseconds since 1970; 0 without any.
    pub oldest: Gauge,
}
