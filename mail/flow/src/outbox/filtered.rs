//! Shows what a user sends without SMTP to the content filters, and applies their answers as SMTP does (I24).

use super::Outbox;
use crate::delivery::listed;
use crate::filtering::{Content, Submission};
use crate::inbound::HeaderNames;
use crate::recipients::{JUNK, Resolved};
use mail_core::TRACE;
use mail_core::accounts::Account;
use mail_core::body::{BodyWriter, Pieces};
use mail_core::trace::{REFUSED, TraceEvent};
use model::directory::view::Target;
use model::{MessageId, UnixMillis};
use protocols_base::mime::fields;
use protocols_jmap::Refused;
use protocols_smtp::milter::edit;
use protocols_smtp::{Mail, Reply};

/// A user's message before it has trace fields. Content filters may change all of it.
#[derive(Clone)]
pub struct Draft {
    pub id: MessageId,
    pub mail: Mail,
    pub recipients: Vec<Resolved>,
    /// The fields that filters have added, which go above the trace fields.
    pub added: String,
    /// Why it waits for an operator.
    pub quarantine: Option<String>,
}

impl Draft {
    /// As the user has sent it.
    pub fn new(id: MessageId, mail: Mail, recipients: Vec<Resolved>) -> Draft {
        Draft { id, mail, recipients, added: String::new(), quarantine: None }
    }

    /// Begins the trace of a message that does not reach the queue.
    pub(super) fn log_end(&self, owner: &Account, header: &[u8], event: TraceEvent, reply: Option<&Reply>) {
        let (id, account, from) = (self.id, &owner.address, self.mail.sender_text());
        let to = listed(self.recipients.iter().map(|to| to.recipient.address.to_string()));
        let (message_id, reply) = (HeaderNames::of(header).message_id, reply.map(ToString::to_string));
        tracing::info!(target: REFUSED, %id, account, from, to, message_id, reply, "{event}");
    }
}

/// The bytes of the header section, without the empty line.
pub fn section_bytes(message: &[u8]) -> usize {
    if message.starts_with(b"\r\n") {
        return 0;
    }
    let fields_end = || fields(message).map(|field| field.whole.len()).sum::<usize>();
    message.windows(4).position(|window| window == b"\r\n\r\n").map_or_else(fields_end, |at| at + 2)
}

impl Outbox {
    /// Whether [`Self::filter`] has anything to do.
    pub fn has_filters(&self) -> bool {
        self.filters.as_ref().is_some_and(|filters| !filters.is_empty())
    }

    /// Passes a message through the content filters: its header `section`, and the `rest` from the empty line on.
    /// Returns whether it is to be sent.
    ///
    /// # Errors
    /// [`Refused::Filtered`].
    pub async fn filter(
        &self,
        owner: &Account,
        draft: &mut Draft,
        (section, rest): (&mut Vec<u8>, &mut BodyWriter),
        pieces: &Pieces,
        now: UnixMillis,
    ) -> Result<bool, Refused> {
        let Some(filters) = &self.filters else { return Ok(true) };
        let (id, login, sender) = (draft.id, owner.address.clone(), draft.mail.sender_text());
        let recipients = draft.recipients.iter().map(|to| to.recipient.address.to_string()).collect();
        let staging = (self.delivery.shards.cluster.bodies(), pieces.clone());

        let content = Content { header: section, rest, staging: &staging, is_binary: false };
        let mut inspected = filters.inspect(Submission { id, login, sender, recipients }, content).await;
        if let Ok(findings) = &mut inspected
            && !findings.is_discarded
            && let Err(reply) = findings.readdress(self.policy(now), &mut draft.mail, &mut draft.recipients).await
        {
            inspected = Err(reply);
        }
        let findings = inspected.map_err(|reply| {
            draft.log_end(owner, section, TraceEvent::MessageRefused, Some(&reply));
            Refused::Filtered(reply)
        })?;
        if findings.is_discarded {
            draft.log_end(owner, section, TraceEvent::DiscardedByMilter, None);
            return Ok(false);
        }

        findings.trace_changes(id);
        (draft.added, *section) = edit(section, &findings.changes);
        if findings.is_junk {
            let reason = "a milter marked it as spam";
            tracing::debug!(target: TRACE, %id, reason, "{}", TraceEvent::ClassifiedAsJunk);
            for target in draft.recipients.iter_mut().flat_map(|to| &mut to.targets) {
                if let Target::Account { folder, .. } | Target::Waiting { folder, .. } = target {
                    *folder = Some(JUNK.to_owned());
                }
            }
        }
        draft.quarantine = findings.quarantine;
        Ok(true)
    }
}
