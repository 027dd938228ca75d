//! The traced events that have a sentence of their own, or that show a tenant more than others do. Their log lines take
//! the message from here, and only here is a recorded message parsed.

use std::collections::BTreeMap;
use std::fmt;

macro_rules! events {
    ($($event:ident = $message:literal $(| $former:literal)*,)*) => {
        /// Displayed as the message of its log line.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum TraceEvent {
            $(#[doc = $message] $event,)*
        }

        impl TraceEvent {
            /// From the message that a node of this or an earlier release has recorded.
            pub fn parse(message: &str) -> Option<Self> {
                match message {
                    $($message $(| $former)* => Some(Self::$event),)*
                    _ => None,
                }
            }
        }

        impl fmt::Display for TraceEvent {
            fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
                out.write_str(match self { $(Self::$event => $message,)* })
            }
        }
    };
}

// Traces outlive an upgrade: a reworded message keeps its former wording after `|`.
events! {
    ConnectionRefused = "connection refused",
    SenderRefused = "sender refused",
    RecipientRefused = "recipient refused",
    MessageRefused = "message refused",
    Accepted = "message accepted",
    SubmittedViaJmap = "message submitted via JMAP",
    AcceptedViaJmap = "message accepted via JMAP" | "message accepted by JMAP",
    SubmittedViaCalDav = "message submitted via CalDAV",
    AcceptedViaCalDav = "message accepted via CalDAV",
    Aborted = "message aborted",
    DiscardedByMilter = "message discarded by a milter",
    ChangedByMilter = "message changed by a milter",
    Trapped = "message caught by a spam trap",
    TestMessageCreated = "test message created",
    RetryRecognised = "retry recognised",
    SenderChecked = "sender checked",
    Scored = "message scored",
    Judged = "judged by the spam filter",
    ClassifiedAsJunk = "classified as junk",
    JunkNotForwarded = "junk not forwarded to external recipients",
    StoppedByScript = "not forwarded because of the global script before",
    LoopEnded = "not forwarded again",
    ListLeftOut = "not passed on to a restricted list",
    ReportLeftOut = "delivery status notification not passed on to a restricted list",
    ReportDropped = "delivery status notification dropped: no recipient admits it",
    JunkHeld = "junk held in the queue",
    Quarantined = "held in quarantine",
    DiscardedByScript = "message discarded by a Sieve script",
    RejectedByScript = "rejected by a Sieve script",
    ScriptFailed = "Sieve script failed, keeping the message",
    SentByScript = "a script sends a message",
    CalendarChanged = "calendar changed",
    CalendarNotChanged = "calendar not changed",
    Filed = "in the mailbox, on a majority of its replicas",
    DeliveryAttempt = "delivery attempt",
    ChangedByOperator = "changed by an operator",
}

impl TraceEvent {
    /// Whether the server takes responsibility for the message.
    pub fn is_acceptance(self) -> bool {
        matches!(self, Self::Accepted | Self::AcceptedViaJmap | Self::AcceptedViaCalDav)
    }

    /// Whether it belongs to the arrival of a message, and not to its delivery.
    pub fn precedes_acceptance(self) -> bool {
        use TraceEvent::*;
        matches!(
            self,
            RecipientRefused | SenderChecked | Scored | SubmittedViaJmap | SubmittedViaCalDav | TestMessageCreated
        )
    }

    /// Whether its addresses are those that the client gave, except for those in the field `expanded`. A tenant may
    /// learn senders and recipients of other domains only from such an event.
    pub fn is_envelope(self, details: &BTreeMap<String, String>) -> bool {
        use TraceEvent::*;
        match self {
            // Up to release 0.4.0 these lack the client and its envelope.
            ConnectionRefused | SenderRefused | RecipientRefused | MessageRefused | Aborted | DiscardedByMilter
            | Trapped => details.contains_key("peer"),
            _ => self.is_acceptance(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_events_of_a_client_are_envelopes() {
        let is_envelope = |message, field: &str| {
            let details = BTreeMap::from([(field.to_owned(), "x".to_owned())]);
            TraceEvent::parse(message).is_some_and(|event| event.is_envelope(&details))
        };
        for message in ["message accepted", "message accepted via JMAP", "message accepted by JMAP"] {
            assert!(is_envelope(message, "from"), "{message}");
        }
        for message in ["recipient refused", "message refused", "message aborted", "message caught by a spam trap"] {
            assert!(is_envelope(message, "peer") && !is_envelope(message, "from"), "{message}");
        }
        for message in ["message discarded by a Sieve script", "delivery attempt", "message accepted for a list"] {
            assert!(!is_envelope(message, "peer"), "{message}");
        }
    }
}
