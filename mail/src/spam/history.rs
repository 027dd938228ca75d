//! What an account knows about an authenticated sender. The first finding counts: a mark, having written to the sender,
//! a thread with own mail, a contact. The last two need the account's shard.

use super::SpamFilter;
use super::sender::Sender;
use crate::accounts::Account;
use crate::limits::spam::evidence::{HISTORY_TIMEOUT, THREAD_MESSAGES_MAX};
use crate::replication::reading::read_until;
use crate::threads::keys_of_relations;
use cluster::runtime::{blocking, timeout};
use model::directory::spam::{Label, is_correspondent, marked};
use model::mailbox::row::SpecialUse;
use model::mailbox::thread::{ThreadKeys, members};
use model::mailbox::{lookup, view};
use model::{AccountId, Read, ReadError, codec, key};
use protocols::mime::{Relations, thread_subject};
use spam::Excerpt;
use spam::reason::{Cause, Reason};
use spam::rules::points::{KNOWN_SENDER, MARKED_SPAM};
use std::error::Error;

/// The findings in the directory.
pub(super) fn known_sender(rows: &dyn Read, account: AccountId, sender: &Sender) -> Result<Option<Reason>, ReadError> {
    let Some(hash) = sender.hash() else { return Ok(None) };
    Ok(match marked(rows, account, hash)? {
        Some(Label::Spam) => Some(Reason::new(Cause::MarkedSpam, MARKED_SPAM)),
        Some(Label::Ham) => Some(Reason::new(Cause::MarkedHam, KNOWN_SENDER)),
        None => is_correspondent(rows, account, hash)?.then(|| Reason::new(Cause::Correspondent, KNOWN_SENDER)),
    })
}

impl SpamFilter {
    /// The findings in the shard, for a message that would go to Junk. None if the shard does not answer in time.
    pub async fn rescuing_reasons(&self, account: &Account, excerpt: &Excerpt, sender: &Sender) -> Vec<Reason> {
        let found = timeout(HISTORY_TIMEOUT, self.search_shard(account, excerpt, sender)).await;
        let found = found.unwrap_or_else(|_| Err("reading contacts and threads timed out".into()));
        self.or_no_reasons(found.map(|cause| Vec::from_iter(cause.map(|cause| Reason::new(cause, KNOWN_SENDER)))))
    }

    async fn search_shard(
        &self,
        account: &Account,
        excerpt: &Excerpt,
        sender: &Sender,
    ) -> Result<Option<Cause>, Box<dyn Error + Send + Sync>> {
        let (id, Some(address)) = (account.id, sender.authenticated().map(str::to_owned)) else { return Ok(None) };
        if self.directory.with_rows(|rows| known_sender(rows, id, sender))?.is_some() {
            return Ok(None);
        }
        let relations =
            Relations { subject: thread_subject(&excerpt.subject), message_ids: excerpt.references.clone() };
        let rows = read_until(&self.cluster, account.shard, HISTORY_TIMEOUT).await?;
        let contacts = self.contacts();
        let search = move || {
            if continues_own_mail(&rows, id, &keys_of_relations(&relations))? {
                return Ok(Some(Cause::Reply));
            }
            contacts.find(&rows, id, &address).map(|found| found.map(|_| Cause::Contact))
        };
        Ok(blocking(search).await??)
    }
}

/// Whether the thread that a message with these keys joins has a message in Sent.
fn continues_own_mail(rows: &dyn Read, account: AccountId, keys: &ThreadKeys) -> Result<bool, ReadError> {
    let thread = keys.as_slice().iter().find_map(|related| rows.get(&key::thread_key(account, *related)).transpose());
    let Some(thread) = thread.transpose()? else { return Ok(false) };
    let Some(sent) = view::special(rows, account, Some(SpecialUse::Sent))? else { return Ok(false) };
    for id in members(rows, account, codec::decode(&thread)?, THREAD_MESSAGES_MAX)? {
        if lookup::email(rows, account, id)?.is_some_and(|email| email.locations.iter().any(|at| at.folder == sent.id))
        {
            return Ok(true);
        }
    }
    Ok(false)
}
