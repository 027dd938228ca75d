//! Permanent refusals that this node's own situation has caused, such as a missing login or a failed handshake. A
//! bounce would blame the message and could not be undone, so such mail waits, with a reply that names the cause.

use super::smtp_client::Conversation;
use mail_core::hold_reason::RelayFault;
use mail_flow::delivery::bounded;
use mail_flow::queue::NextHop;
use mail_junk::spam::outgoing::is_about_recipient;
use protocols_smtp::client::{Outcome, Report, Stage};
use protocols_smtp::{EnhancedCode, Reply};

/// A host that refuses plain text after TLS has failed probably demands TLS. Hosts say that in many ways, and none
/// names the cause. A refusal that may be about the recipient stays final, and only gets the cause.
pub(super) fn name_failed_handshake(host: &str, fault: &str, outcome: &mut Outcome) {
    let (Outcome::Refused(report) | Outcome::TryLater(report)) = outcome else { return };
    if !is_about_envelope(report) {
        return;
    }

    let cause = format!("the TLS handshake with {host} failed ({fault})");
    if report.stage == Stage::Mail || !is_about_recipient(&report.reply) {
        let text = format!("{cause}, and without TLS it said: {}", report.reply);
        *outcome = deferred(report.stage, Reply::new(451, EnhancedCode::new(4, 7, 5), text));
    } else if report.reply.enhanced().is_none() {
        report.reply = Reply::plain(report.reply.code(), format!("{} (without TLS: {cause})", report.reply.text()));
    }
}

/// Defers recipients when the relay has refused the login or demands one (RFC 4954 section 6), or its quota is used up.
pub(super) fn defer_for_relay(host: &str, hop: &NextHop, conversation: &mut Conversation) {
    let Some(relay) = &hop.relay else { return };

    // Postfix demands a login only by "554 5.7.1 Access denied" for every recipient.
    let is_denied = |outcome: &Outcome| {
        matches!(outcome, Outcome::Refused(report)
            if is_about_envelope(report)
                && report.reply.code() == 554
                && report.reply.enhanced() == Some(EnhancedCode::new(5, 7, 1)))
    };
    let could_log_in = hop.is_smarthost && relay.login.is_none() && conversation.offers_login;
    let lacks_login = could_log_in && conversation.outcomes.iter().all(is_denied);

    for outcome in &mut conversation.outcomes {
        let (Outcome::Refused(report) | Outcome::TryLater(report)) = &*outcome else { continue };
        if relay.provider.is_some_and(|provider| provider.is_over_quota(&report.reply)) {
            let text = format!("the quota at the relay {host} is used up: {}", report.reply);
            *outcome = deferred(report.stage, RelayFault::Quota.reply(text));
        } else if lacks_login {
            let text = format!("the relay {host} offers a login, none is set, and it said: {}", report.reply);
            *outcome = deferred(report.stage, RelayFault::Login.reply(text));
        } else if report.stage == Stage::Auth || matches!(report.reply.code(), 530 | 534 | 535 | 538) {
            let text = format!("authentication at the relay {host} failed: {}", report.reply);
            *outcome = deferred(report.stage, RelayFault::Login.reply(text));
        }
    }
}

fn is_about_envelope(report: &Report) -> bool {
    report.from_remote && matches!(report.stage, Stage::Mail | Stage::Recipient)
}

fn deferred(stage: Stage, reply: Reply) -> Outcome {
    Outcome::TryLater(Report { stage, reply: bounded(reply), from_remote: false })
}
