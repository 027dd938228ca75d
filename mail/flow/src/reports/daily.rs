//! Sends the reports on the day before. The leader of the directory does so, slice by slice: it gathers the counts of all nodes, and notes in
//! the directory how far it came. A leader that takes over goes on there; what the one before had sent already has the same ids and is not
//! queued again.

use crate::delivery::{Delivery, OwnMail};
use crate::limits::reports::{REPORT_LIFETIME, REPORTS_AT_ONCE_MAX, REPORTS_PATIENCE, REPORTS_SLICES};
use crate::recipients;
use crate::reports::{Counts, Day, Messages, Question, destinations, schedule};
use bytes::Bytes;
use cluster::{Clock, Cluster};
use faults::Fault;
use futures::FutureExt;
use futures::future::{BoxFuture, ready};
use futures::stream::{StreamExt, iter};
use mail_core::directory::Directory;
use mail_core::dkim::{fallback_domain, local_domain_above};
use mail_core::dns::Resolver;
use mail_core::ids;
use mail_core::replication::propose::propose_in_directory;
use mail_core::runner::Outcome;
use model::directory::{DirectoryCommand, registry};
use model::mailbox::row::seconds;
use model::{OperationId, UnixMillis, hex};
use protocols_auth::reports::tls::{self, Policy, Sessions};
use protocols_auth::reports::{Author, Destination, Envelope, Kind, Way, compose, dmarc, gzip};
use protocols_base::address::Address;
use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

/// Uploads reports by HTTPS.
pub trait ReportPoster: Send + Sync {
    /// Posts a report, within a timeout of its own. Any status but success is an error.
    fn post<'a>(&'a self, url: &'a str, content_type: &'a str, body: Bytes) -> BoxFuture<'a, io::Result<()>>;
}

/// What it takes to send reports.
#[derive(Clone)]
pub struct Reporter {
    /// Decides who sends, and asks the others.
    pub cluster: Cluster,
    /// Knows local domains, and how far reports are sent.
    pub directory: Directory,
    /// Queues reports.
    pub delivery: Delivery,
    /// Knows where they go.
    pub dns: Arc<dyn Resolver>,
    /// Posts those that go to a URL.
    pub client: Arc<dyn ReportPoster>,
    /// The time.
    pub clock: Arc<dyn Clock>,
    /// The counts of this node.
    pub counts: Counts,
    /// This host's name, below the domain that reports.
    pub hostname: String,
    /// The domain that reports when none is above that name, if it is local.
    pub domain: String,
}

/// A report that is ready to go.
struct Report<'a> {
    kind: Kind,
    author: Author<'a>,
    /// When it was due.
    due: UnixMillis,
    day: u64,
    /// Packed.
    file: Vec<u8>,
}

/// What became of the reports of a slice.
#[derive(Default)]
struct Sent {
    /// Mails in the queue.
    queued: usize,
    /// Whether the queue was unavailable for some mail.
    must_retry: bool,
    /// What is still to be posted.
    uploads: Vec<Upload>,
}

/// A packed TLS report for a URL.
struct Upload {
    domain: String,
    url: String,
    file: Bytes,
}

impl Sent {
    fn merge(mut self, other: Sent) -> Sent {
        self.queued += other.queued;
        self.must_retry |= other.must_retry;
        self.uploads.extend(other.uploads);
        self
    }
}

/// What a report is made of.
#[derive(Clone, Copy)]
enum Counted<'a> {
    Sessions(&'a BTreeMap<Policy, Sessions>),
    Messages(&'a Messages),
}

impl Counted<'_> {
    fn kind(self) -> Kind {
        if matches!(self, Counted::Sessions(_)) { Kind::Tls } else { Kind::Dmarc }
    }
}

impl Reporter {
    pub(crate) async fn round(&self, sent_until: &mut UnixMillis) -> Outcome {
        if let Some(now) = self.clock.trusted_now() {
            *sent_until = self.send_due(now, *sent_until).await;
        }
        Ok(())
    }

    /// Sends what is due and was not sent before. `sent_until` is what the last call returned, 0 at first.
    pub async fn send_due(&self, now: UnixMillis, sent_until: UnixMillis) -> UnixMillis {
        let Some(day) = schedule::day(now).checked_sub(1) else { return 0 };
        let noted =
            self.directory.setting(&registry::REPORTS_SENT_UNTIL).ok().flatten().and_then(|text| text.parse().ok());
        // A mark beyond tomorrow was set by a wrong clock.
        let marks = [sent_until, noted.unwrap_or_default()].into_iter();
        let mut sent_until = marks.filter(|mark| schedule::day(*mark) <= schedule::day(now) + 1).max().unwrap_or(0);
        let is_late = now >= schedule::due(day, 0) + REPORTS_PATIENCE.as_millis() as UnixMillis;
        for slice in 0..REPORTS_SLICES {
            let due = schedule::due(day, slice);
            if due <= sent_until {
                continue;
            }
            if due > now {
                break;
            }
            let (counts, missing) = self.gather(day, slice).await;
            if !missing.is_empty() && !is_late {
                tracing::debug!(nodes = missing.join(" "), "reports wait for the counts of nodes that do not answer");
                break;
            }
            let sent = self.queue_mail(day, due, &counts).await;
            if sent.must_retry && !is_late {
                break;
            }
            // Last, since an upload that is repeated arrives again.
            if sent.queued + self.upload(sent.uploads).await > 0 {
                self.note(due).await;
            }
            sent_until = due;
        }
        sent_until
    }

    /// The counts of all nodes for a slice, and the nodes that did not answer.
    async fn gather(&self, day: u64, slice: u64) -> (Day, Vec<String>) {
        let (mut counts, mut missing) = (self.counts.slice(day, slice), Vec::new());
        for (node, answer) in self.cluster.ask_members(Question::Counts { day, slice }.encode()).await {
            match answer.ok().and_then(|answer| model::codec::decode(&answer).ok()) {
                Some(more) => counts.merge(more),
                None => missing.push(node),
            }
        }
        (counts, missing)
    }

    async fn queue_mail(&self, day: u64, due: UnixMillis, counts: &Day) -> Sent {
        let Some(submitter) = self.submitter() else { return Sent::default() };
        let sessions = counts.sessions.domains.iter();
        let sessions = sessions.map(|(domain, (_, policies))| (domain, Counted::Sessions(policies)));
        let messages = counts.messages.domains.iter();
        let messages = messages.map(|(domain, (_, messages))| (domain, Counted::Messages(messages)));
        let reports = sessions.chain(messages);
        let sent: Vec<BoxFuture<'_, Sent>> =
            reports.map(|(domain, counted)| self.report(&submitter, domain, (day, due), counted).boxed()).collect();
        iter(sent).buffer_unordered(REPORTS_AT_ONCE_MAX).fold(Sent::default(), |all, sent| ready(all.merge(sent))).await
    }

    async fn report(&self, submitter: &str, domain: &str, (day, due): (u64, UnixMillis), counted: Counted<'_>) -> Sent {
        let unique = hex::encode(&schedule::name(counted.kind(), day, domain, ""));
        let author = Author { submitter, domain, period: schedule::period(day), unique: &unique };
        let destinations = match counted {
            Counted::Sessions(_) => destinations::of_sessions(&*self.dns, author.domain).await,
            Counted::Messages(all) => destinations::of_messages(&*self.dns, author.domain, &all.destinations).await,
        };
        if destinations.is_empty() {
            return Sent::default();
        }
        let file = match counted {
            Counted::Sessions(policies) => tls::write(&author, policies),
            Counted::Messages(all) => dmarc::write(&author, &all.published, &all.rows),
        };
        let file = gzip(file.as_bytes());
        self.deliver(&Report { kind: counted.kind(), author, due, day, file }, &destinations).await
    }

    async fn deliver(&self, report: &Report<'_>, destinations: &[Destination]) -> Sent {
        let (mut sent, domain) = (Sent::default(), report.author.domain);
        for destination in destinations {
            match &destination.way {
                Way::Mail(address) => {
                    let queued = self.mail(report, address, destination.bytes_max).await;
                    sent.must_retry |= queued.as_ref().is_err_and(|error| error.kind() != io::ErrorKind::FileTooLarge);
                    sent.queued += usize::from(log_outcome(report.kind, domain, &address.to_string(), queued));
                }
                Way::Https(url) => {
                    sent.uploads.push(Upload {
                        domain: domain.to_owned(),
                        url: url.clone(),
                        file: report.file.clone().into(),
                    });
                }
            }
        }
        sent
    }

    async fn mail(&self, report: &Report<'_>, to: &Address, bytes_max: Option<u64>) -> io::Result<()> {
        let address = to.to_string();
        let id = OperationId::new(report.due, schedule::name(report.kind, report.day, report.author.domain, &address));
        let id = if faults::planted(Fault::ReportIdRandom) { ids::operation(report.due) } else { id };
        let time = seconds(self.clock.now());
        let text = compose(report.kind, &report.author, &Envelope { to, time, id: &id.to_hex() }, &report.file);
        if bytes_max.is_some_and(|max| text.len() as u64 > max) {
            return Err(io::Error::new(io::ErrorKind::FileTooLarge, "the report exceeds the recipient's size limit"));
        }
        let policy = recipients::Policy { directory: &self.directory, hostname: &self.hostname, now: self.clock.now() };
        let lifetime_ms = REPORT_LIFETIME.as_millis() as UnixMillis;
        self.delivery.queue_own(policy, OwnMail { id, to: to.clone(), text, lifetime_ms }).await
    }

    /// Returns how many reports were accepted.
    async fn upload(&self, uploads: Vec<Upload>) -> usize {
        let posts: Vec<BoxFuture<'_, bool>> = uploads.into_iter().map(|upload| self.post(upload).boxed()).collect();
        iter(posts)
            .buffer_unordered(REPORTS_AT_ONCE_MAX)
            .fold(0, |sum, is_sent| ready(sum + usize::from(is_sent)))
            .await
    }

    /// RFC 8460 section 5.4.
    async fn post(&self, Upload { domain, url, file }: Upload) -> bool {
        log_outcome(Kind::Tls, &domain, &url, self.client.post(&url, "application/tlsrpt+gzip", file).await)
    }

    /// The local domain in whose name reports are sent, in A-labels: its keys sign them. None for a machine without a domain.
    fn submitter(&self) -> Option<String> {
        let above = |name: &str| local_domain_above(&self.directory, name).ok().flatten();
        above(&self.hostname).or_else(|| above(&self.domain)).or_else(|| fallback_domain(&self.directory).ok()?)
    }

    /// Notes how far reports are sent. Without that a new leader asks for their addresses again, and queues none twice.
    async fn note(&self, sent_until: UnixMillis) {
        let value = Some(sent_until.to_string().into());
        let command = DirectoryCommand::SetSetting { name: registry::REPORTS_SENT_UNTIL, value };
        let operation = ids::operation(self.clock.now());
        let noted = propose_in_directory(&self.cluster, operation, command).await;
        if let Err(error) = noted {
            tracing::warn!(%error, "failed to record report sending progress");
        }
    }
}

/// Returns whether the report was sent.
fn log_outcome(kind: Kind, domain: &str, to: &str, outcome: io::Result<()>) -> bool {
    match &outcome {
        Ok(()) => tracing::info!(?kind, domain, to, "report sent"),
        Err(error) => tracing::info!(?kind, domain, to, %error, "report not sent"),
    }
    outcome.is_ok()
}
