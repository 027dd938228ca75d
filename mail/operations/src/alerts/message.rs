//! Formats a notification as a mail and as the body of a webhook request.

use super::state::{Notification, Problem};
use mail_core::time::rfc3339;
use model::{MessageId, UnixMillis};
use protocols_base::address::Address;
use protocols_base::mime::automatic::notice_header;
use protocols_base::mime::write::base64_lines;

impl Notification {
    pub(super) fn title(&self) -> String {
        let Problem { kind, subject, .. } = &self.alert.problem;
        format!("{}: {kind} ({subject})", if self.ended.is_some() { "Resolved" } else { "Alert" })
    }

    fn description(&self) -> String {
        let (detail, since) = (&self.alert.problem.detail, rfc3339(self.alert.since));
        match self.ended {
            Some(_) => format!("This problem, reported at {since}, has ended:\n\n{detail}"),
            None => detail.clone(),
        }
    }

    /// In 7 bits. `domain` is the sender's, in A-label form.
    pub(super) fn mail(&self, id: MessageId, to: &Address, domain: &str, hostname: &str) -> String {
        let body =
            format!("{}\n\nSent by {hostname}. To see all open alerts: mailnode alert list\n", self.description());
        text_mail(id, to, domain, &self.title(), &body, self.at())
    }

    pub(super) fn json(&self, hostname: &str) -> String {
        let Problem { kind, subject, detail } = &self.alert.problem;
        let fields = serde_json::json!({
            "id": self.id(),
            "event": self.event(),
            "kind": kind,
            "subject": subject,
            "detail": detail,
            "since": rfc3339(self.alert.since),
            "ended": self.ended.map(rfc3339),
            "host": hostname,
            "text": format!("{}\n{}", self.title(), self.description()),
        });
        fields.to_string()
    }
}

/// A mail in 7 bits. The lines of `body` end in LF.
pub(super) fn text_mail(id: MessageId, to: &Address, domain: &str, title: &str, body: &str, at: UnixMillis) -> String {
    let body = body.replace('\n', "\r\n");
    let (encoding, body) = if body.is_ascii() { ("7bit", body) } else { ("base64", base64_lines(body.as_bytes())) };
    let header = notice_header(domain, Some(to), &format!("[mailnode] {title}"), id, at);
    format!("{header}Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: {encoding}\r\n\r\n{body}")
}
