//! Words a traced event for operators. Events may come from nodes of other releases: any field may be missing, and an
//! unknown event is shown with all its fields.

use super::TraceEvent;
use std::collections::BTreeMap;

/// The text around a field's value; it is left out when the field is.
type Clause = (&'static str, &'static str, &'static str);

const ENVELOPE: &[Clause] = &[
    (" from ", "from", ""),
    (" (From: ", "header_from", ")"),
    (" to ", "to", ""),
    (" (addressed as ", "recipient", ")"),
    (", ", "bytes", " bytes"),
    (", sent by ", "peer", ""),
    (" (", "helo", ")"),
    (", through sendmail by uid ", "uid", ""),
    (", logged in as ", "account", ""),
    (", Message-ID <", "message_id", ">"),
    (", held for ", "waits_seconds", " seconds"),
    (": ", "reason", ""),
    (": ", "reply", ""),
];
const CONNECTION: &[Clause] =
    &[(" from ", "peer", ""), (" to the ", "service", " port"), (": ", "reason", ""), (": ", "reply", "")];
const FILED: &[Clause] = &[(" of ", "to", ""), (", folder ", "folder", ""), (", because ", "reason", "")];
const CHECKED: &[Clause] = &[
    (": SPF ", "spf", ""),
    (", DKIM ", "dkim", ""),
    (", DMARC ", "dmarc", ""),
    (" for ", "author", ""),
    (", vouched for by ", "voucher", ""),
    ("; the host before the gateway is ", "hop", ""),
];
const SCORED: &[Clause] = &[(" ", "points", ""), ("; junk begins at ", "junk_from", "")];
const JUDGED: &[Clause] = &[
    (" for ", "to", ""),
    (": ", "verdict", ""),
    (", ", "score", ""),
    (" of ", "threshold", " points"),
    (". ", "reasons", ""),
];
const ATTEMPT: &[Clause] = &[(" ", "attempt", ""), (" to ", "to", ""), (" at ", "host", ""), (" (TLS: ", "tls", ")")];
const REMARK: &[Clause] =
    &[(" for ", "to", ""), (" (addressed as ", "recipient", ")"), (" because ", "reason", ""), (": ", "said", "")];

/// Fields for developers, which only the JSON output has.
const INTERNAL: [&str; 3] = ["session", "shard", "other"];

/// One line that says what happened. `message` is that of the log event, and `details` are its non-empty fields.
pub fn sentence(message: &str, details: &BTreeMap<String, String>) -> String {
    use TraceEvent::*;
    let Some(event) = TraceEvent::parse(message) else {
        let shown = details.iter().filter(|(name, _)| !INTERNAL.contains(&name.as_str()));
        let add = |text, (name, value): (&String, _)| format!("{text}; {}: {value}", name.replace('_', " "));
        return shown.fold(message.to_owned(), add);
    };
    let say = |start: &str, clauses: &[Clause]| {
        clauses.iter().fold(start.to_owned(), |text, (before, field, after)| match details.get(*field) {
            value if *field == "header_from" && value == details.get("from") => text,
            Some(value) if (*field, value.as_str()) != ("waits_seconds", "0") => text + before + value + after,
            _ => text,
        })
    };
    let is_temporary = details.get("reply").is_some_and(|reply| reply.starts_with('4'));
    let refused = if is_temporary { "refused temporarily" } else { "refused" };
    let name = event.to_string();
    match event {
        ConnectionRefused => say(&name, CONNECTION),
        SenderRefused => say(&format!("{refused} at MAIL: mail"), ENVELOPE),
        RecipientRefused => say(&format!("{refused} at RCPT: mail"), ENVELOPE),
        MessageRefused => say(&format!("{refused} at DATA: mail"), ENVELOPE),
        Accepted | SubmittedViaJmap | AcceptedViaJmap | Aborted => say(&name, ENVELOPE),
        SubmittedViaCalDav | AcceptedViaCalDav => say(&name, ENVELOPE),
        DiscardedByMilter | DiscardedByScript | Trapped => say(&format!("{name}: mail"), ENVELOPE),
        CalendarChanged => say(&name, &[(" for ", "to", ""), (": ", "reason", "")]),
        CalendarNotChanged => say(&name, REMARK),
        Filed => say("in the mailbox", FILED),
        RetryRecognised => say(&name, &[(": the message is stored once, under the ID ", "earlier", "")]),
        SenderChecked => say(&name, CHECKED),
        Scored => say(&name, SCORED),
        Judged => say(&name, JUDGED),
        JunkNotForwarded => say(&name, &[(" of ", "alias", "")]),
        ChangedByMilter => say(&name, &[(": ", "reason", "")]),
        StoppedByScript => say(&name, &[(": mail to ", "alias", "")]),
        LoopEnded => say(&name, &[(": the message has come back from where ", "alias", " leads")]),
        ListLeftOut => say(&name, &[(": ", "list", " does not admit the sender"), (" of mail to ", "alias", "")]),
        ReportLeftOut => say(&name, &[(": ", "list", "")]),
        ReportDropped => name,
        JunkHeld => say(&name, &[(" for external recipients of ", "alias", ", until it is released or expires")]),
        DeliveryAttempt => say(&(say(&name, ATTEMPT) + outcome(details)), &[(": ", "reply", "")]),
        TestMessageCreated | ClassifiedAsJunk | RejectedByScript | ChangedByOperator => say(&name, REMARK),
        ScriptFailed => say(&name, &[(": ", "error", "")]),
        Quarantined => say(&name, &[(" until an operator releases it: ", "reason", "")]),
        SentByScript => {
            say(&name, &[(" to ", "to", ""), (", with the ID ", "sent", ""), (", for mail to ", "recipient", "")])
        }
    }
}

/// Up to release 0.4.0, more text follows `Relayed`.
fn outcome(details: &BTreeMap<String, String>) -> &'static str {
    match details.get("verdict").and_then(|verdict| verdict.split(' ').next()) {
        Some("Delivered" | "Relayed") => " succeeded",
        Some("Discarded") => " skipped",
        Some("Refused") => " failed permanently",
        Some("Later" | "Soon") => " failed temporarily",
        _ => "",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_messages_that_earlier_releases_recorded_keep_their_sentences() {
        let fields = [("to", "b"), ("alias", "a"), ("shard", "1")];
        let details = BTreeMap::from(fields.map(|(name, value)| (name.to_owned(), value.to_owned())));
        for (message, expected) in [
            ("connection refused", "connection refused"),
            ("sender refused", "refused at MAIL: mail to b"),
            ("recipient refused", "refused at RCPT: mail to b"),
            ("message refused", "refused at DATA: mail to b"),
            ("message accepted", "message accepted to b"),
            ("message accepted via JMAP", "message accepted via JMAP to b"),
            ("message accepted by JMAP", "message accepted via JMAP to b"),
            ("message aborted", "message aborted to b"),
            ("message discarded by a milter", "message discarded by a milter: mail to b"),
            ("message discarded by a Sieve script", "message discarded by a Sieve script: mail to b"),
            ("message caught by a spam trap", "message caught by a spam trap: mail to b"),
            ("in the mailbox, on a majority of its replicas", "in the mailbox of b"),
            ("test message created", "test message created for b"),
            ("retry recognised", "retry recognised"),
            ("sender checked", "sender checked"),
            ("message scored", "message scored"),
            ("judged by the spam filter", "judged by the spam filter for b"),
            ("junk not forwarded to external recipients", "junk not forwarded to external recipients of a"),
            (
                "junk held in the queue",
                "junk held in the queue for external recipients of a, until it is released or expires",
            ),
            ("delivery attempt", "delivery attempt to b"),
            ("classified as junk", "classified as junk for b"),
            ("rejected by a Sieve script", "rejected by a Sieve script for b"),
            ("changed by an operator", "changed by an operator for b"),
            ("Sieve script failed, keeping the message", "Sieve script failed, keeping the message"),
            ("held in quarantine", "held in quarantine"),
            ("a script sends a message", "a script sends a message to b"),
            ("of a later release", "of a later release; alias: a; to: b"),
        ] {
            assert_eq!(sentence(message, &details), expected);
        }
    }
}
