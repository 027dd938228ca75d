//! Records in a user's calendar the answer that they mail themselves, from webmail or a mail program.

use super::failure::Failure;
use super::message::Found;
use super::{Calendars, Outcome};
use crate::dav::transact;
use crate::limits::dav::{ADDRESSES_MAX, OWN_REPLY_BYTES_MAX, OWN_REPLY_TIMEOUT};
use cluster::runtime::timeout;
use futures::FutureExt as _;
use mail_core::accounts::Account;
use mail_core::optional::Step;
use model::{AccountId, BodyRef, MessageId};
use protocols_dav::schedule::{self, Reason};
use protocols_dav::{Error, Plan, Store};
use protocols_ical::itip::{Incoming, Method};
use std::io;
use std::sync::Arc;

impl Calendars {
    /// Whether a submitted message of this size is worth opening for [`Self::follow_reply`].
    pub(crate) fn may_be_reply(&self, id: MessageId, bytes: u64) -> bool {
        bytes <= OWN_REPLY_BYTES_MAX && !self.ordinary.contains(id)
    }

    /// The submitter's address and the outcome; `None` unless the message is a REPLY. It never fails the mail (I16).
    pub(crate) async fn follow_reply(
        self: &Arc<Self>,
        submitter: AccountId,
        id: MessageId,
        body: &BodyRef,
    ) -> Option<(String, Outcome)> {
        if self.is_ordinary(id, body) {
            return None;
        }
        let complete = move |calendars: &Calendars, found: Found| calendars.reply_of(submitter, found);
        let (account, reply) = self.read(id, body.clone(), complete).await??;
        let (directory, address) = (self.directory.clone(), account.address.clone());
        let plan = move |store: &dyn Store| -> Result<(Plan, Outcome), Error> {
            let own = directory.own_addresses(&address, ADDRESSES_MAX)?;
            Ok(match schedule::own_reply(store, &own, &reply)? {
                Ok(plan) => (plan, Outcome::Updated),
                Err(reason) => (Plan::default(), Outcome::Ignored(reason)),
            })
        };
        let committed = timeout(OWN_REPLY_TIMEOUT, transact(&self.mailboxes, &account, plan).boxed()).await;
        let outcome = match committed.unwrap_or(Err(Error::Unavailable)) {
            Ok(outcome) => outcome,
            Err(error) if Failure::of(&error) == Failure::Full => Outcome::Ignored(Reason::Full),
            Err(error) => {
                Step::Scheduling.report_failure(id, error);
                Outcome::Failed
            }
        };
        Some((account.address, outcome))
    }

    fn reply_of(&self, submitter: AccountId, found: Found) -> io::Result<Option<(Account, Incoming)>> {
        let parsed = found.calendar.and_then(|calendar| Incoming::parse(calendar.as_bytes()).ok());
        let Some(reply) = parsed.filter(|message| message.method == Method::Reply) else { return Ok(None) };
        let row = self.directory.account_by_id(submitter).map_err(io::Error::other)?;
        Ok(row.map(|row| (Account { id: submitter, shard: row.shard, address: row.address }, reply)))
    }
}
