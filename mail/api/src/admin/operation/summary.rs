//! A day's mail in figures, and its text for the command line and the daily mail.

use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;

/// What the cluster's present nodes have counted in a period.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct MailSummary {
    /// The start of the period (RFC 3339).
    pub from: String,
    /// Its end (RFC 3339).
    pub until: String,
    /// Messages accepted over SMTP and LMTP, without those that users submit.
    pub received: u64,
    /// Copies put into local mailboxes.
    pub delivered: u64,
    /// Recipients that other servers accepted.
    pub sent: u64,
    /// Failed attempts that are repeated, one for each recipient.
    pub deferred: u64,
    /// Recipients reported to their senders in bounces.
    pub bounced: u64,
    /// Hosts, senders, recipients and messages that were rejected over SMTP.
    pub rejected: u64,
    /// Accepted messages that were marked as junk or quarantined.
    pub junk: u64,
    /// Messages in the queue now; null when a part of it cannot be read.
    pub queued: Option<u64>,
    /// Every node, sorted by name.
    pub nodes: Vec<SummaryNode>,
}

/// How much of the period one node has contributed to a summary.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SummaryNode {
    /// Its name.
    pub name: String,
    /// If not, its figures are left out.
    pub answered: bool,
    /// For about how long it has recorded all figures.
    pub recorded_seconds: u64,
    /// Whether that is nearly all of the period.
    pub complete: bool,
    /// How often it was started. A crash loses up to a minute of figures.
    pub starts: u64,
}

impl fmt::Display for MailSummary {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(out, "Mail from {} to {}\n", self.from, self.until)?;
        for (name, count, unit) in [
            ("received", Some(self.received), "messages, without submitted ones"),
            ("delivered", Some(self.delivered), "copies in local mailboxes"),
            ("sent", Some(self.sent), "recipients accepted by other servers"),
            ("deferred", Some(self.deferred), "attempts to be repeated"),
            ("bounced", Some(self.bounced), "recipients"),
            ("rejected", Some(self.rejected), "hosts, senders, recipients and messages"),
            ("junk", Some(self.junk), "messages marked or quarantined"),
            ("queued", self.queued, "messages now"),
        ] {
            let count = count.map_or_else(|| "unknown".to_owned(), |count| count.to_string());
            writeln!(out, "{name:10}{count:>9}  {unit}")?;
        }
        let notes: String = self.nodes.iter().map(SummaryNode::notes).collect();
        if notes.is_empty() { Ok(()) } else { write!(out, "\n{notes}") }
    }
}

impl SummaryNode {
    /// Whole lines; none for a node that has run all the time.
    fn notes(&self) -> String {
        let (name, minutes) = (&self.name, self.recorded_seconds / 60);
        if !self.answered {
            return format!("Node {name} did not answer: its figures are missing.\n");
        }
        let mut notes = String::new();
        if !self.complete {
            notes += &format!("Node {name} recorded only {} h {} min of this period.\n", minutes / 60, minutes % 60);
        }
        if self.starts > 0 {
            let times = if self.starts == 1 { "once".to_owned() } else { format!("{} times", self.starts) };
            notes += &format!("Node {name} was started {times}; a crash loses up to a minute of figures.\n");
        }
        notes
    }
}
