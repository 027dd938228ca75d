//! What an account knows about an authenticated sender. The first finding counts: a mark, having written to the sender,
//! a thread with own mail. A contact decides by itself, unless the sender is marked as spam. Threads and contacts need
//! the account's shard.

use super::lists::without_tag;
use super::sender::Sender;
use crate::limits::spam::evidence::{HISTORY_TIMEOUT, THREAD_MESSAGES_MAX};
use crate::spam::Judge;
use cluster::runtime::timeout;
use mail_core::accounts::Account;
use mail_core::delegation::Call;
use mail_core::threads::keys_of_relations;
use mail_mailbox::contacts::ContactIndex;
use mail_mailbox::read_group;
use model::directory::spam::{Label, is_correspondent, marked};
use model::mailbox::row::SpecialUse;
use model::mailbox::thread::{ThreadKeys, members};
use model::mailbox::{lookup, view};
use model::{AccountId, GroupId, Read, ReadError, codec, key};
use protocols_base::mime::{Relations, thread_subject};
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};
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

/// What is looked up in an account's shard.
pub struct Question {
    contacts: ContactIndex,
    search: Search,
}

#[derive(Serialize, Deserialize)]
struct Search {
    account: AccountId,
    /// `None` for an address of the account itself: spam often claims that, and many users have their own card.
    address: Option<String>,
    /// `None` when the directory has a finding of the same weight.
    thread: Option<ThreadKeys>,
}

#[derive(Serialize, Deserialize)]
pub(super) enum Finding {
    Contact,
    Reply,
}

impl Finding {
    fn reason(self) -> Reason {
        match self {
            Finding::Contact => Reason::decisive(Cause::Contact),
            Finding::Reply => Reason::new(Cause::Reply, KNOWN_SENDER),
        }
    }
}

#[derive(Serialize, Deserialize)]
pub(super) struct SearchShard {
    shard: GroupId,
    search: Search,
}

impl Call for SearchShard {
    const KIND: &'static str = "spam.history";
    type Context = Judge;
    type Answer = Option<Finding>;

    async fn run(self, judge: Judge) -> Result<Self::Answer, StoreError> {
        let (SearchShard { shard, search }, contacts) = (self, judge.contacts());
        read_group(&judge.node.cluster, shard, move |rows| search.find(&contacts, rows)).await
    }
}

impl Judge {
    /// The findings in the shard, for a message that would go to Junk. None if the shard does not answer in time;
    /// delivery then asks again.
    pub async fn rescuing_reasons(&self, account: &Account, excerpt: &Excerpt, sender: &Sender) -> Vec<Reason> {
        let found = timeout(HISTORY_TIMEOUT, self.search_shard(account, excerpt, sender)).await;
        let found = found.unwrap_or_else(|_| Err("reading contacts and threads timed out".into()));
        self.or_no_reasons(found.map(Vec::from_iter))
    }

    async fn search_shard(
        &self,
        account: &Account,
        excerpt: &Excerpt,
        sender: &Sender,
    ) -> Result<Option<Reason>, Box<dyn Error + Send + Sync>> {
        let Some(question) = self.history_of(account.id, excerpt, sender)? else { return Ok(None) };
        let found =
            self.node.delegator().call(account, SearchShard { shard: account.shard, search: question.search }, self);
        Ok(found.await.map_err(|error| error.to_string())?.map(Finding::reason))
    }

    /// `None` when the sender is not authenticated, or the account has marked it as spam.
    pub fn history_of(
        &self,
        account: AccountId,
        excerpt: &Excerpt,
        sender: &Sender,
    ) -> Result<Option<Question>, ReadError> {
        let Some(address) = sender.authenticated() else { return Ok(None) };
        let known = self.node.directory.with_rows(|rows| known_sender(rows, account, sender))?;
        if known.as_ref().is_some_and(|reason| reason.cause == Cause::MarkedSpam) {
            return Ok(None);
        }
        let address = (!self.members(address)?.contains(&account)).then(|| address.to_owned());
        let relations = known
            .is_none()
            .then(|| Relations { subject: thread_subject(&excerpt.subject), message_ids: excerpt.references.clone() });
        let search = Search { account, address, thread: relations.as_ref().map(keys_of_relations) };
        Ok(Some(Question { contacts: self.contacts(), search }))
    }
}

impl Question {
    /// Blocks.
    pub fn answer(&self, rows: &dyn Read) -> Result<Option<Reason>, ReadError> {
        Ok(self.search.find(&self.contacts, rows)?.map(Finding::reason))
    }
}

impl Search {
    fn find(&self, contacts: &ContactIndex, rows: &dyn Read) -> Result<Option<Finding>, ReadError> {
        for address in self.address.iter().cloned().chain(self.address.as_deref().and_then(without_tag)) {
            if contacts.find(rows, self.account, &address)?.is_some() {
                return Ok(Some(Finding::Contact));
            }
        }
        let Some(thread) = &self.thread else { return Ok(None) };
        Ok(continues_own_mail(rows, self.account, thread)?.then_some(Finding::Reply))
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
