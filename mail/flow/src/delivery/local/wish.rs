//! Whether an account asks for a doubtful message. Reception and delivery ask alike, or a message that is not forwarded
//! would be rescued into an inbox that nobody reads.

use crate::recipients::LocalTarget;
use crate::scripts::Filters;
use cluster::Clock;
use mail_core::optional::Step;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::sender::Sender;
use model::{MessageId, Read};
use protocols::mime::ReadAt;
use protocols::smtp::Mail;
use spam::{Cause, Excerpt, Reason};
use std::sync::Arc;

/// The message that is asked about.
#[derive(Clone, Copy)]
pub struct Doubtful<'a> {
    pub id: MessageId,
    pub mail: &'a Mail,
    pub excerpt: &'a Excerpt,
    pub sender: &'a Sender,
}

/// What an account's wishes are read with.
pub struct Wishes {
    pub filters: Option<Arc<Filters>>,
    pub spam: Option<Arc<SpamFilter>>,
    pub clock: Arc<dyn Clock>,
}

impl Wishes {
    /// The rule, contact or thread that speaks for the message in the rows of the account's shard. What fails is
    /// reported and left out (I16). Blocks.
    pub fn wish(
        &self,
        rows: &dyn Read,
        target: &LocalTarget,
        Doubtful { id, mail, excerpt, sender }: Doubtful<'_>,
        source: (&mut dyn ReadAt, u64),
    ) -> Option<Reason> {
        let address = sender.authenticated()?;
        if let Some(filters) = &self.filters {
            match filters.has_rule_for(rows, (id, mail), source, (target, address), self.clock.now()) {
                Ok(true) => return Some(Reason::decisive(Cause::Rule)),
                Ok(false) => {}
                Err(error) => Step::Score.report_failure(id, error),
            }
        }
        let question = self.spam.as_ref()?.history_of(target.account, excerpt, sender);
        let found = question.and_then(|question| question.map_or(Ok(None), |question| question.answer(rows)));
        found.inspect_err(|error| Step::Score.report_failure(id, error)).unwrap_or_default()
    }

    /// Whether [`Self::wish`] finds a reason that decides. Blocks.
    pub fn is_wanted(
        &self,
        rows: &dyn Read,
        target: &LocalTarget,
        message: Doubtful<'_>,
        source: (&mut dyn ReadAt, u64),
    ) -> bool {
        let wish = self.wish(rows, target, message, source);
        wish.is_some_and(|reason| matches!(reason.cause, Cause::Rule | Cause::Contact))
    }
}
