//! What one attempt found out about one recipient, whichever way it was tried. Plain data, no decisions.

use crate::recipients::WITHHELD;
use protocols_smtp::{EnhancedCode, Reply};

/// The state of a recipient after an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It is in the mailbox here.
    Delivered,
    /// The next host has taken it. `reports` when that host takes over the duty to report success (RFC 3461 section 5.2.2).
    Relayed {
        /// Whether that host offers DSN.
        reports: bool,
    },
    /// Dropped by a rule of the routing table, or since another copy serves the recipient. Nobody is notified.
    Discarded,
    /// Refused for good.
    Refused,
    /// To be tried again: a 4xx reply, trouble on the way, or nobody knows (I8).
    Later,
    /// To be tried again within seconds: a mailbox here is out of reach, as while its shard elects a leader.
    Soon,
}

impl Verdict {
    /// Its name in the log.
    pub fn name(self) -> &'static str {
        match self {
            Verdict::Delivered => "Delivered",
            Verdict::Relayed { .. } => "Relayed",
            Verdict::Discarded => "Discarded",
            Verdict::Refused => "Refused",
            Verdict::Later => "Later",
            Verdict::Soon => "Soon",
        }
    }

    /// Whether the recipient is tried again.
    pub fn is_deferred(self) -> bool {
        matches!(self, Verdict::Later | Verdict::Soon)
    }
}

/// How a session with another server was protected against those who read or change what passes by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protection {
    /// Not at all: the host offers no TLS that works.
    None,
    /// TLS with a certificate that nobody checked.
    Opportunistic,
    /// TLS with a certificate as the domain's MTA-STS policy demands it (RFC 8461).
    Sts,
    /// TLS with a certificate that the host's TLSA records name (RFC 7672).
    Dane,
    /// TLS with a checked certificate of the relay.
    Relay,
    /// TLS with a checked certificate, because the message (RFC 8689) or a rule requires it.
    Verified,
}

impl Protection {
    /// The word for it in logs and listings.
    pub fn name(self) -> &'static str {
        match self {
            Protection::None => "none",
            Protection::Opportunistic => "opportunistic",
            Protection::Sts => "sts",
            Protection::Dane => "dane",
            Protection::Relay => "relay",
            Protection::Verified => "verified",
        }
    }
}

/// One recipient's result.
#[derive(Clone, Debug, PartialEq)]
pub struct RecipientResult {
    /// Place in `QueueRow::recipients`.
    pub recipient: u32,
    /// How it stands.
    pub verdict: Verdict,
    /// What a host said, or what went wrong on the way in the same form.
    pub reply: Reply,
    /// The host that said it; `None` when this node did.
    pub host: Option<String>,
    /// How the session with that host was protected; `None` when there was none.
    pub protection: Option<Protection>,
    /// Whether the time for the message is over: it is given up, or its sender gets a delay notice. `reply` is then the last thing
    /// that stood in its way.
    pub expired: bool,
}

impl RecipientResult {
    /// Whether its status code blames the recipient's address, its mailbox or the content (RFC 3463 X.1, X.2, X.6).
    /// X.1.7 and X.1.8 are about the sender.
    pub fn blames_message(&self) -> bool {
        match self.reply.enhanced() {
            Some(EnhancedCode { subject: 1, detail: 7 | 8, .. }) | None => false,
            Some(EnhancedCode { subject, .. }) => matches!(subject, 1 | 2 | 6),
        }
    }

    /// The status for reports: that of the reply, or the most general one of its class (RFC 3463 section 3.1).
    pub fn status(&self) -> EnhancedCode {
        if self.expired {
            // RFC 3463 X.4.7: delivery time expired.
            return EnhancedCode::new(if self.verdict.is_deferred() { 4 } else { 5 }, 4, 7);
        }
        let class = match self.reply.code() {
            200..=299 => 2,
            500..=599 => 5,
            _ => 4,
        };
        let status = self.reply.enhanced().filter(|enhanced| enhanced.class == class);
        let status = status.unwrap_or(EnhancedCode::new(class, 0, 0));
        // Some 5xx replies are retried.
        if self.verdict.is_deferred() { EnhancedCode { class: 4, ..status } } else { status }
    }
}

/// A reason that holds for every recipient of a destination.
#[derive(Clone, Debug, PartialEq)]
pub struct Obstacle {
    /// Neither `Delivered` nor `Relayed`.
    pub verdict: Verdict,
    /// What a host said, or what went wrong in the same form.
    pub reply: Reply,
    /// The host that said it; `None` when this node did.
    pub host: Option<String>,
}

impl Obstacle {
    /// Something that may go away. `subject` and `detail` are those of RFC 3463.
    pub fn later(subject: u16, detail: u16, text: impl Into<String>) -> Self {
        Obstacle::deferred(Reply::new(451, EnhancedCode::new(4, subject, detail), text.into()))
    }

    /// As [`Self::later`], with a reply of this node.
    pub fn deferred(reply: Reply) -> Self {
        Obstacle { verdict: Verdict::Later, reply, host: None }
    }

    /// Something here that goes away within seconds.
    pub fn soon(subject: u16, detail: u16, text: impl Into<String>) -> Self {
        Obstacle { verdict: Verdict::Soon, ..Obstacle::later(subject, detail, text) }
    }

    /// Something that will not go away.
    pub fn refused(subject: u16, detail: u16, text: impl Into<String>) -> Self {
        let reply = Reply::new(550, EnhancedCode::new(5, subject, detail), text.into());
        Obstacle { verdict: Verdict::Refused, reply, host: None }
    }

    /// A login source withholds the address.
    pub fn withheld() -> Self {
        Obstacle::later(WITHHELD.subject, WITHHELD.detail, "the address waits for its new user")
    }

    /// A rule of the routing table drops the mail.
    pub fn discarded() -> Self {
        let reply = Reply::new(250, EnhancedCode::new(2, 0, 0), "discarded by the routing table");
        Obstacle { verdict: Verdict::Discarded, reply, host: None }
    }

    /// The result of a recipient it stands in the way of.
    pub fn result(&self, recipient: u32) -> RecipientResult {
        let (reply, host) = (self.reply.clone(), self.host.clone());
        RecipientResult { recipient, verdict: self.verdict, reply, host, protection: None, expired: false }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_trace_has_words_for_each_verdict() {
        for (verdict, words) in [
            (Verdict::Delivered, "succeeded"),
            (Verdict::Relayed { reports: true }, "succeeded"),
            (Verdict::Refused, "failed permanently"),
            (Verdict::Later, "failed temporarily"),
            (Verdict::Soon, "failed temporarily"),
        ] {
            let details = [("verdict".to_owned(), verdict.name().to_owned())].into();
            assert_eq!(mail_core::trace::sentence("delivery attempt", &details), format!("delivery attempt {words}"));
        }
    }

    #[test]
    fn a_reply_without_a_fitting_enhanced_code_gets_the_general_one() {
        let status = |reply| {
            RecipientResult {
                recipient: 0,
                verdict: Verdict::Later,
                reply,
                host: None,
                protection: None,
                expired: false,
            }
            .status()
        };
        assert_eq!(status(Reply::plain(550, "no")), EnhancedCode::new(4, 0, 0));
        assert_eq!(status(Reply::new(552, EnhancedCode::new(5, 5, 3), "too many")), EnhancedCode::new(4, 5, 3));
        assert_eq!(status(Reply::new(450, EnhancedCode::new(5, 1, 1), "no")), EnhancedCode::new(4, 0, 0));
        assert_eq!(status(Reply::new(451, EnhancedCode::new(4, 7, 1), "grey")), EnhancedCode::new(4, 7, 1));
    }
}
