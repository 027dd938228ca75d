//! The report on mail of the sendmail command that was refused before it reached the queue. It goes to the sender, or
//! to the postmaster if there is none or its address leads nowhere.

use super::HELO;
use crate::delivery::Message;
use crate::inbound::session::not_stored;
use crate::inbound::spool::is_local;
use crate::inbound::{ContentFilter, InboundSession};
use crate::recipients::{Resolved, machine};
use cluster::runtime::blocking;
use mail_core::ids;
use mail_core::trace::{REFUSED, TraceEvent};
use model::mailbox::row::seconds;
use model::{MessageId, UnixMillis};
use protocols_base::address::Address;
use protocols_smtp::bounce::{self, Action, Bounce, Original, RecipientStatus, Report};
use protocols_smtp::received::return_path;
use protocols_smtp::{Body, EnhancedCode, Mail, Notify, Recipient, Reply};
use std::io;

/// Of a recipient that is no address: what a local part may have (RFC 5321 section 4.5.3.1.1).
pub(super) const SHOWN_NAME_BYTES_MAX: usize = 64;

/// A recipient that does not get the message.
pub struct Failed {
    /// As the program named it.
    pub recipient: Recipient,
    /// Why.
    pub reply: Reply,
}

/// What a report brings back, with CRLF line ends.
pub enum Returned {
    /// The header section.
    Header(Vec<u8>),
    /// The message.
    Whole(Vec<u8>),
}

/// The recipients of one message that have failed.
pub(super) struct Failures {
    pub mail: Mail,
    pub failed: Vec<Failed>,
    pub returned: Returned,
}

impl<F: ContentFilter> InboundSession<F> {
    /// The report, ready to be queued; `None` if the sender wants none.
    pub(super) async fn stage_report(
        &self,
        failures: &Failures,
        arrival: UnixMillis,
    ) -> Result<Option<Message>, Reply> {
        let Failures { mail, failed, returned } = failures;
        let statuses: Vec<RecipientStatus<'_>> = failed.iter().filter(|one| is_reported(one)).map(status).collect();
        if statuses.is_empty() {
            return Ok(None);
        }
        let now = self.services.clock.now();
        let id = ids::operation(now);
        let to = machine::report_recipient(self.services.policy(), mail.sender.as_ref())?;
        let (original, whole) = match returned {
            Returned::Header(header) => (Original::Headers(header), Vec::new()),
            Returned::Whole(bytes) if bytes.is_ascii() => (Original::Full { body: Body::SevenBit }, bytes.clone()),
            Returned::Whole(bytes) => (Original::Full { body: Body::EightBit }, bytes.clone()),
        };
        let report = bounce::compose(&Report {
            hostname: &self.services.hostname,
            domain: &self.default_domain(None),
            to: &to.recipient.address,
            envelope_id: mail.envelope_id.as_deref(),
            arrival: Some(seconds(arrival)),
            deliver_by: None,
            recipients: &statuses,
            original,
            smtputf8: mail.smtputf8,
            requires_tls: false,
            time: seconds(now),
            id: (&id.to_hex(), &self.services.hostname),
            boundary: &model::hex::encode(&ids::random::<12>()),
        });
        self.stage(id, to, report, whole).await.map(Some)
    }

    /// Logs and counts the failures of the message `id`, once they are final.
    pub(super) fn log_failures(&self, id: MessageId, Failures { mail, failed, .. }: &Failures) {
        self.services.metrics.bounces.add(failed.iter().filter(|one| is_reported(one)).count() as u64);
        let from = mail.sender.as_ref().map(Address::to_string).unwrap_or_default();
        for Failed { recipient, reply } in failed {
            let (peer, uid, to) = (self.peer, self.client.uid(), &recipient.address);
            tracing::info!(
                target: REFUSED, %id, %peer, helo = HELO, uid, from, %to, %reply, "{}", TraceEvent::RecipientRefused
            );
        }
    }

    async fn stage(&self, id: MessageId, mut to: Resolved, report: Bounce, whole: Vec<u8>) -> Result<Message, Reply> {
        to.recipient.notify = Some(Notify::NEVER);
        let mail = Mail { body: report.body, smtputf8: report.smtputf8, ..Mail::default() };
        let (any_local, any_outside) = (to.targets.iter().any(is_local), !to.targets.iter().all(is_local));
        let bodies = self.services.bodies.clone();
        let staged = blocking(move || {
            let stage = |top: &str| {
                let mut staged = bodies.stage();
                for part in [top.as_bytes(), report.before.as_slice(), whole.as_slice(), report.after.as_slice()] {
                    staged.write(part)?;
                }
                staged.finish()
            };
            let local = any_local.then(|| stage(&return_path(None))).transpose()?;
            Ok::<_, io::Error>((local, any_outside.then(|| stage("")).transpose()?))
        });
        let staged = staged.await.unwrap_or_else(|error| Err(error.into()));
        let (local_body, outside_body) = staged.map_err(|error| not_stored(&error))?;
        let (accepted_at, recipients) = (self.services.clock.now(), vec![to]);
        Ok(Message { id, accepted_at, mail, recipients, local_body, outside_body, quarantine: None })
    }
}

fn is_reported(failed: &Failed) -> bool {
    bounce::is_wanted(failed.recipient.notify, Action::Failed)
}

fn status(failed: &Failed) -> RecipientStatus<'_> {
    let Failed { recipient, reply } = failed;
    let status = reply.enhanced().map_or(EnhancedCode::new(5, 0, 0), |code| EnhancedCode { class: 5, ..code });
    let (remote_host, last_attempt, retry_until) = (None, None, None);
    RecipientStatus {
        recipient,
        action: Action::Failed,
        status,
        remote_host,
        reply: Some(reply),
        last_attempt,
        retry_until,
    }
}
