//! Incoming mail: which hosts, senders, recipients and messages are accepted, and in which order that is checked.
//!
//! ```text
//! connect  DNS lists and reverse DNS, in the background                         screening
//! MAIL     disk, quorum, the sender of a user, HELO                             envelope, sender_policy
//! RCPT     DNS lists, directory, quota, greylist, callout, rate, content filter envelope
//! DATA     authors, SPF, DKIM, DMARC, score, content filter, verdict, delivery  session, content, junk, spool
//! ```
//! Which of them apply depends on the [`Client`]. Mail of the sendmail command takes the same way (`sendmail`).
//! For mail of a `gateway`, the checks of the host wait until DATA, and concern the host before it.
//! The DNS and content filters are behind traits; the greylist takes and gives the bytes that nodes exchange.

mod authentication;
mod client;
mod completion;
mod content;
mod digest;
mod envelope;
mod forwarding;
mod gateway;
pub mod greylist;
mod header_names;
mod junk;
mod outcome;
mod reverse_dns;
mod score;
mod screening;
mod sender_policy;
pub mod sendmail;
mod session;
mod spool;
mod tarpit;
mod trace_fields;

pub use crate::filtering::{ContentFilter, Findings};
pub use authentication::Authenticator;
pub use client::Client;
pub use greylist::Greylist;
pub(crate) use header_names::HeaderNames;
pub use mail_core::dns::list::{DnsList, Listing};
pub use reverse_dns::HostName;
pub use score::Thresholds;
pub use screening::Screening;
pub use session::InboundSession;

use crate::delivery::Delivery;
use crate::queue::Callout;
use crate::recipients::Policy;
use crate::reports::Counts;
use cluster::{Bodies, Clock};
use mail_core::body::Pieces;
use mail_core::directory::Directory;
use mail_core::metrics::Metrics;
use mail_logins::sending_rate::SendingRate;
use model::{BodyRef, MessageId, UnixMillis};
use protocols_auth::authentication::Results;
use protocols_smtp::Envelope;
use std::sync::Arc;

/// What all inbound sessions of a node share.
pub struct Inbound {
    /// This host's name in greetings and trace fields.
    pub hostname: String,
    /// Where addresses lead.
    pub directory: Directory,
    /// Takes complete messages.
    pub delivery: Delivery,
    /// Where large messages are staged.
    pub bodies: Arc<Bodies>,
    /// Stamps messages.
    pub clock: Arc<dyn Clock>,
    /// Times acceptance.
    pub metrics: Arc<Metrics>,
    /// Memory for large messages.
    pub pieces: Pieces,
    /// Finds out where mail of other hosts comes from.
    pub authenticator: Authenticator,
    /// Finds out about hosts that bring mail.
    pub screening: Screening,
    /// Where results are counted for reports to the domains of authors, if they are.
    pub counts: Option<Counts>,
    /// Takes reports of other hosts.
    pub reports: Arc<dyn ReportIntake>,
    /// Bounds what users send.
    pub sending: SendingRate,
    /// Asks next hops whether they know a recipient; without it all count as known.
    pub callout: Option<Callout>,
    /// Says whether the disk is too full to take mail.
    pub is_full: Arc<dyn Fn() -> bool + Send + Sync>,
}

impl Inbound {
    /// Who may send as whom, and where recipients lead.
    pub fn policy(&self) -> Policy<'_> {
        Policy { directory: &self.directory, hostname: &self.hostname, now: self.clock.now() }
    }
}

/// Reads the DMARC and TLS reports that arrive as mail.
pub trait ReportIntake: Send + Sync {
    /// The authenticated source of a message to the address for reports; `None` when it is not to be read.
    fn reporter(&self, envelope: &Envelope, results: Option<&Results>) -> Option<String>;

    /// Reads the report in an accepted message, in the background. `from` is the result of [`Self::reporter`].
    fn take(&self, bodies: Arc<Bodies>, id: MessageId, at: UnixMillis, from: String, mail: BodyRef);
}
