//! Words a traced event for operators. Events may come from nodes of other releases: any field may be missing, and an
//! unknown event is shown with all its fields.

use std::collections::BTreeMap;

/// The text around a field's value; it is left out when the field is.
type Clause = (&'static str, &'static str, &'static str);

const ENVELOPE: &[Clause] = &[
    (" from ", "from", ""),
    (" (From: ", "header_from", ")"),
    (" to ", "to", ""),
    (", ", "bytes", " bytes"),
    (", sent by ", "peer", ""),
    (" (", "helo", ")"),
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
const REMARK: &[Clause] = &[(" for ", "to", ""), (" because ", "reason", ""), (": ", "said", "")];

/// Fields for developers, which only the JSON output has.
const INTERNAL: [&str; 3] = ["session", "shard", "other"];

/// One line that says what happened. `event` is the message of the log event, and `details` are its non-empty fields.
pub fn sentence(event: &str, details: &BTreeMap<String, String>) -> String {
    let say = |start: &str, clauses: &[Clause]| {
        clauses.iter().fold(start.to_owned(), |text, (before, field, after)| match details.get(*field) {
            value if *field == "header_from" && value == details.get("from") => text,
            Some(value) if (*field, value.as_str()) != ("waits_seconds", "0") => text + before + value + after,
            _ => text,
        })
    };
    let is_temporary = details.get("reply").is_some_and(|reply| reply.starts_with('4'));
    let refused = if is_temporary { "refused temporarily" } else { "refused" };
    match event {
        "connection refused" => say(event, CONNECTION),
        "sender refused" => say(&format!("{refused} at MAIL: mail"), ENVELOPE),
        "recipient refused" => say(&format!("{refused} at RCPT: mail"), ENVELOPE),
        "message refused" => say(&format!("{refused} at DATA: mail"), ENVELOPE),
        "message accepted" | "message accepted via JMAP" | "message aborted" => say(event, ENVELOPE),
        "message discarded by a milter" | "message discarded by a Sieve script" | "message caught by a spam trap" => {
            say(&format!("{event}: mail"), ENVELOPE)
        }
        "in the mailbox, on a majority of its replicas" => say("in the mailbox", FILED),
        "test message created" => say(event, REMARK),
        "retry recognised" => say(event, &[(": the message is stored once, under the ID ", "earlier", "")]),
        "sender checked" => say(event, CHECKED),
        "message scored" => say(event, SCORED),
        "judged by the spam filter" => say(event, JUDGED),
        "junk not forwarded to external recipients" => say(event, &[(" of ", "alias", "")]),
        "junk held in the queue" => {
            say(event, &[(" until it is released or expires, as ", "alias", " has no mailbox here")])
        }
        "delivery attempt" => say(&(say(event, ATTEMPT) + outcome(details)), &[(": ", "reply", "")]),
        "classified as junk" | "rejected by a Sieve script" | "changed by an operator" => say(event, REMARK),
        "Sieve script failed, keeping the message" => say(event, &[(": ", "error", "")]),
        "held in quarantine" => say(event, &[(" until an operator releases it: ", "reason", "")]),
        "a script sends a message" => say(event, &[(" to ", "to", ""), (", with the ID ", "sent", "")]),
        _ => {
            let shown = details.iter().filter(|(name, _)| !INTERNAL.contains(&name.as_str()));
            shown.fold(event.to_owned(), |text, (name, value)| format!("{text}; {}: {value}", name.replace('_', " ")))
        }
    }
}

/// Up to release 0.4.0, more text follows `Relayed`.
fn outcome(details: &BTreeMap<String, String>) -> &'static str {
    match details.get("verdict").and_then(|verdict| verdict.split(' ').next()) {
        Some("Delivered" | "Relayed") => " succeeded",
        Some("Refused") => " failed permanently",
        Some("Later" | "Soon") => " failed temporarily",
        _ => "",
    }
}
