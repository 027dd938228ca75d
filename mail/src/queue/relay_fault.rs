//! Mail that waits because the relay's settings here are wrong: its login, its name or its certificate. The queue's rows keep the
//! reason, so `status` finds it on every node, and until the mail has left.

use crate::delivery::bounded;
use protocols::smtp::client::{Outcome, Report, Stage};
use protocols::smtp::{EnhancedCode, Reply};

/// Ends the reason when the TLS of a relay with a login is not good enough.
pub const TLS_REQUIRED: &str = " (TLS is required for relay authentication)";

/// Defers a recipient when the relay refused the login or demands one (RFC 4954 section 6).
pub fn defer_failed_login(relay: &str, outcome: &mut Outcome) {
    let (Outcome::Refused(report) | Outcome::TryLater(report)) = &*outcome else { return };
    if report.stage == Stage::Auth || matches!(report.reply.code(), 530 | 534 | 535 | 538) {
        let text = format!("authentication at the relay {relay} failed: {}", report.reply);
        let reply = bounded(Reply::new(451, EnhancedCode::new(4, 7, 8), text));
        *outcome = Outcome::TryLater(Report { stage: report.stage, reply, from_remote: false });
    }
}

/// The reason in the last result of a recipient, if it is such a fault. Results that quote a host begin with its name instead.
pub fn reason(last_text: &str) -> Option<&str> {
    let (status, text) = last_text.strip_prefix("451 ")?.split_once(' ')?;
    (matches!(status, "4.7.8" | "4.3.5") || text.ends_with(TLS_REQUIRED)).then_some(text)
}
