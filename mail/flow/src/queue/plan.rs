//! From results to decisions: what becomes of each recipient, when to try again, and who must be told.
//! Pure: row, results and time in, [`Plan`] out. It composes no report and proposes nothing.

use super::result::{Protection, RecipientResult, Verdict};
use crate::recipients::WITHHELD;
use mail_core::retry::Retry;
use model::queue::Attempt;
use model::queue::deliver_by::DeliverBy;
use model::queue::row::{Notify, Progress, QueueRow};
use model::{MessageId, UnixMillis};

/// What to propose after an attempt.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    /// One line per recipient tried.
    pub attempts: Vec<Attempt>,
    /// When to try the pending ones again.
    pub next_attempt_at: UnixMillis,
    /// Whether the sender is told of a delay by this plan.
    pub delay_told: bool,
    /// Reports to compose, at most one of each kind.
    pub notices: Vec<Notice>,
}

/// The kind of a report (RFC 3464 section 2.3.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoticeKind {
    /// Not delivered, and never will be.
    Failed,
    /// Not delivered yet.
    Delayed,
    /// Delivered, or handed to a host that does not report.
    Succeeded,
}

/// A report to compose: its kind and the results it tells of.
#[derive(Clone, Debug, PartialEq)]
pub struct Notice {
    /// Which.
    pub kind: NoticeKind,
    /// About whom, in the order of the row.
    pub results: Vec<RecipientResult>,
}

/// Decides. `results` are of recipients that were pending; others are passed over. `by`: until when it is to be delivered.
pub fn plan(
    message: MessageId,
    (row, by): (&QueueRow, Option<DeliverBy>),
    results: Vec<RecipientResult>,
    now: UnixMillis,
    retry: &Retry,
) -> Plan {
    let expired = now >= row.expires_at;
    let results: Vec<_> = results
        .into_iter()
        .filter(|result| row.recipients.get(result.recipient as usize).is_some_and(|to| to.progress.is_pending()))
        .map(|result| if expired { give_up(result) } else { result })
        .collect();
    let attempts = results.iter().map(attempt).collect();
    let notified_at = by.and_then(|by| by.notified_at());
    let usually = row.accepted_at.saturating_add(retry.delay_told_after_ms);
    let delay_due = !row.delay_told && now >= notified_at.unwrap_or(usually);
    let mut notices = Vec::new();
    // RFC 5321 section 4.5.5, RFC 3461 section 5: nobody is told about a message from the null sender.
    if !row.sender.is_empty() {
        let kinds = [(NoticeKind::Failed, true), (NoticeKind::Delayed, delay_due), (NoticeKind::Succeeded, true)];
        notices.extend(
            kinds.into_iter().filter(|(_, wanted)| *wanted).filter_map(|(kind, _)| notice(kind, (row, by), &results)),
        );
    }
    // The wait for the next attempt is for other servers; what is only held up here goes on soon.
    let has_soon = results.iter().any(|result| result.verdict == Verdict::Soon);
    let is_withheld = |result: &RecipientResult| result.host.is_none() && result.reply.enhanced() == Some(WITHHELD);
    let is_soon = !results.iter().any(|result| result.verdict == Verdict::Later && !(has_soon && is_withheld(result)));
    let first_ms = if is_soon { retry.soon_ms } else { retry.first_ms };
    let next = retry.next_attempt(message, (first_ms, row.attempts), now, row.expires_at);
    Plan {
        attempts,
        next_attempt_at: notified_at.filter(|at| *at > now).map_or(next, |at| at.min(next)),
        delay_told: notices.iter().any(|notice| notice.kind == NoticeKind::Delayed),
        notices,
    }
}

/// A message too old to be tried again fails with the last thing that stood in its way.
fn give_up(result: RecipientResult) -> RecipientResult {
    if !result.verdict.is_deferred() {
        return result;
    }
    RecipientResult { verdict: Verdict::Refused, expired: true, ..result }
}

/// What the row keeps of a result.
pub fn attempt(result: &RecipientResult) -> Attempt {
    let progress = match result.verdict {
        Verdict::Delivered | Verdict::Relayed { .. } | Verdict::Discarded => Progress::Delivered,
        Verdict::Refused => Progress::Failed,
        Verdict::Later | Verdict::Soon => Progress::Pending,
    };
    let said = result.reply.to_string().replace(['\r', '\n'], " ");
    let tls = result.protection.filter(|protection| *protection != Protection::None);
    let tls = tls.map(|protection| format!(" ({})", protection.name())).unwrap_or_default();
    let by = result.host.as_ref().map(|host| format!("{host}{tls}: ")).unwrap_or_default();
    let text = format!("{}{by}{said}", if result.expired { "retry time exceeded; last error: " } else { "" });
    Attempt { recipient: result.recipient, progress, text }
}

fn notice(kind: NoticeKind, (row, by): (&QueueRow, Option<DeliverBy>), results: &[RecipientResult]) -> Option<Notice> {
    let notify = |result: &RecipientResult| row.recipients.get(result.recipient as usize).map(|to| to.notify);
    let told = |result: &&RecipientResult| {
        notify(result)
            .is_some_and(|notify| wants(kind, notify, result.verdict) || is_traced(kind, notify, by, result.verdict))
    };
    // RFC 2852 section 4.1.3: the status says that the time is over.
    let is_late = kind == NoticeKind::Delayed && by.is_some();
    let results = results.iter().filter(told).cloned();
    let results: Vec<_> =
        results.map(|result| RecipientResult { expired: result.expired || is_late, ..result }).collect();
    (!results.is_empty()).then_some(Notice { kind, results })
}

/// Whether the sender wants to hear of this verdict in a report of this kind (RFC 3461 section 4.1).
fn wants(kind: NoticeKind, notify: Notify, verdict: Verdict) -> bool {
    match (kind, verdict) {
        (NoticeKind::Failed, Verdict::Refused) => notify.failure,
        (NoticeKind::Delayed, Verdict::Later | Verdict::Soon) => notify.delay,
        (NoticeKind::Succeeded, Verdict::Delivered | Verdict::Relayed { reports: false }) => notify.success,
        _ => false,
    }
}

/// Whether the sender hears that another host has the message because of its time (RFC 2852 section 4.1.4): it is traced, or that host
/// does not know the time.
fn is_traced(kind: NoticeKind, notify: Notify, by: Option<DeliverBy>, verdict: Verdict) -> bool {
    let Verdict::Relayed { reports } = verdict else { return false };
    let is_never = !(notify.success || notify.failure || notify.delay);
    kind == NoticeKind::Succeeded && !is_never && by.is_some_and(|by| by.trace || !reports)
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::BodyHash;
    use model::queue::deliver_by::ByMode;
    use model::queue::row::{Content, DsnEnvelope, QueueRecipient};
    use protocols_smtp::{EnhancedCode, Reply};

    const HOUR: u64 = 3_600_000;
    const DAY: u64 = 24 * HOUR;

    fn row(notify: &[Notify]) -> QueueRow {
        let recipients = notify.iter().map(|notify| QueueRecipient {
            address: "bob@example.net".into(),
            original: None,
            notify: *notify,
            progress: Progress::Pending,
            last_text: String::new(),
        });
        QueueRow {
            sender: "ann@example.org".into(),
            dsn: DsnEnvelope::default(),
            content: Content::default(),
            accepted_at: 0,
            expires_at: 5 * DAY,
            next_attempt_at: 0,
            attempts: 0,
            delay_told: false,
            hash: BodyHash([0; 32]),
            size: 1,
            lease: None,
            recipients: recipients.collect(),
        }
    }

    fn result(recipient: u32, verdict: Verdict) -> RecipientResult {
        let (reply, host) = (Reply::plain(450, "said"), Some("mx.example.net".into()));
        RecipientResult { recipient, verdict, reply, host, protection: None, expired: false }
    }

    fn planned_by(row: &QueueRow, by: Option<DeliverBy>, results: Vec<RecipientResult>, now: u64) -> Plan {
        plan(MessageId::new(0, [0; 10]), (row, by), results, now, &Retry::default())
    }

    fn planned(row: &QueueRow, results: Vec<RecipientResult>, now: u64) -> Plan {
        planned_by(row, None, results, now)
    }

    fn kinds(plan: &Plan) -> Vec<NoticeKind> {
        plan.notices.iter().map(|notice| notice.kind).collect()
    }

    #[test]
    fn a_refusal_is_told_and_a_delay_is_not_told_at_once() {
        let row = row(&[Notify::default(), Notify::default()]);
        let plan = planned(&row, vec![result(0, Verdict::Refused), result(1, Verdict::Later)], 1_000);
        assert_eq!(kinds(&plan), [NoticeKind::Failed]);
        assert_eq!(plan.notices[0].results.len(), 1);
        assert_eq!(plan.attempts[0].progress, Progress::Failed);
        assert_eq!(plan.attempts[1].progress, Progress::Pending);
        assert_eq!(plan.attempts[1].text, "mx.example.net: 450 said");
        assert!(plan.next_attempt_at >= 301_000 && !plan.delay_told);
    }

    #[test]
    fn a_mailbox_out_of_reach_is_tried_again_soon_and_ever_more_rarely() {
        let mut row = row(&[Notify::default(), Notify::default()]);
        let soon = |row: &QueueRow| planned(row, vec![result(0, Verdict::Soon)], 0).next_attempt_at;
        assert_eq!(soon(&row), 5_000);
        row.attempts = 5;
        assert_eq!(soon(&row), 160_000);
        row.attempts = 0;
        // Another server is not asked again for a mailbox here.
        let both = planned(&row, vec![result(0, Verdict::Soon), result(1, Verdict::Later)], 0);
        assert_eq!(both.next_attempt_at, 300_000);
    }

    #[test]
    fn a_delay_is_told_once_after_four_hours() {
        let mut row = row(&[Notify::default()]);
        let first = planned(&row, vec![result(0, Verdict::Later)], 4 * HOUR);
        assert_eq!(kinds(&first), [NoticeKind::Delayed]);
        assert!(first.delay_told);
        row.delay_told = true;
        assert_eq!(kinds(&planned(&row, vec![result(0, Verdict::Later)], 5 * HOUR)), []);
    }

    #[test]
    fn an_expired_message_fails_for_good() {
        let row = row(&[Notify::default()]);
        let plan = planned(&row, vec![result(0, Verdict::Later)], 5 * DAY);
        assert_eq!(kinds(&plan), [NoticeKind::Failed]);
        assert_eq!(plan.attempts[0].progress, Progress::Failed);
        let given_up = &plan.notices[0].results[0];
        assert_eq!(given_up.status(), EnhancedCode::new(5, 4, 7));
        // RFC 3464 section 2.3.6: the host said no more than this.
        assert_eq!(given_up.reply, Reply::plain(450, "said"));
        assert_eq!(plan.attempts[0].text, "retry time exceeded; last error: mx.example.net: 450 said");
    }

    #[test]
    fn success_is_told_when_asked_and_nobody_else_will() {
        let asked = Notify { success: true, failure: true, delay: false };
        let row = row(&[asked, asked, Notify::default()]);
        let results = vec![
            result(0, Verdict::Relayed { reports: true }),
            result(1, Verdict::Relayed { reports: false }),
            result(2, Verdict::Delivered),
        ];
        let plan = planned(&row, results, 1);
        assert_eq!(kinds(&plan), [NoticeKind::Succeeded]);
        assert_eq!(plan.notices[0].results.iter().map(|result| result.recipient).collect::<Vec<_>>(), [1]);
    }

    /// RFC 2852 sections 4.1.3 and 4.1.4.
    #[test]
    fn a_message_with_a_time_is_reported_when_it_is_over_and_when_a_host_does_not_know_it() {
        let row = row(&[Notify::default(), Notify { success: false, failure: false, delay: false }]);
        let by = |trace| Some(DeliverBy { at: 2 * HOUR, mode: ByMode::Notify, trace });
        let before = planned_by(&row, by(false), vec![result(0, Verdict::Later)], 2 * HOUR - 1_000);
        assert_eq!((kinds(&before), before.next_attempt_at), (vec![], 2 * HOUR));
        let late = planned_by(&row, by(false), vec![result(0, Verdict::Later)], 2 * HOUR);
        assert_eq!((kinds(&late), late.delay_told), (vec![NoticeKind::Delayed], true));
        assert_eq!(late.notices[0].results[0].status(), EnhancedCode::new(4, 4, 7));
        assert_eq!(late.attempts[0].progress, Progress::Pending);
        let relayed = |trace, reports| {
            let results = vec![result(0, Verdict::Relayed { reports }), result(1, Verdict::Relayed { reports })];
            planned_by(&row, by(trace), results, 1).notices
        };
        assert_eq!(relayed(false, true), []);
        for notices in [relayed(false, false), relayed(true, true)] {
            assert_eq!(notices[0].results.iter().map(|result| result.recipient).collect::<Vec<_>>(), [0], "not NEVER");
        }
    }

    #[test]
    fn never_and_the_null_sender_are_never_told() {
        let mut row = row(&[Notify { success: false, failure: false, delay: false }]);
        assert_eq!(kinds(&planned(&row, vec![result(0, Verdict::Refused)], 1)), []);
        row.recipients[0].notify = Notify { success: true, failure: true, delay: true };
        row.sender.clear();
        assert_eq!(kinds(&planned(&row, vec![result(0, Verdict::Refused)], 1)), []);
    }

    #[test]
    fn a_discarded_recipient_is_done_without_a_notice() {
        let row = row(&[Notify { success: true, failure: true, delay: true }]);
        let by = Some(DeliverBy { at: HOUR, mode: ByMode::Notify, trace: true });
        let plan = planned_by(&row, by, vec![result(0, Verdict::Discarded)], 5 * DAY);
        assert_eq!((&plan.attempts[0].progress, kinds(&plan)), (&Progress::Delivered, vec![]));
    }

    #[test]
    fn no_notice_names_an_archive_copy() {
        let row = row(&[Notify::default(), Notify { success: false, failure: false, delay: false }]);
        for (verdict, now) in [(Verdict::Refused, 1), (Verdict::Later, 4 * HOUR), (Verdict::Later, 5 * DAY)] {
            let plan = planned(&row, vec![result(0, verdict), result(1, verdict)], now);
            let named = plan.notices.iter().flat_map(|notice| &notice.results).map(|result| result.recipient);
            assert_eq!(Vec::from_iter(named), [0]);
        }
    }

    #[test]
    fn recipients_done_before_are_left_alone() {
        let mut row = row(&[Notify::default()]);
        row.recipients[0].progress = Progress::Delivered;
        assert_eq!(planned(&row, vec![result(0, Verdict::Refused), result(9, Verdict::Refused)], 1).attempts, []);
    }
}
