//! Collects the reasons that this node's directory has for one recipient: lists, imitations and known senders.

use super::arriving::Arriving;
use super::correspondents::Pending;
use super::rules::Imitations;
use super::rules_index::LocalNames;
use super::sender::Sender;
use super::uribl::DomainLists;
use super::{SpamFilter, history, lists};
use cluster::runtime::blocking;
use mail_core::accounts::Account;
use mail_core::optional::Step;
use mail_core::replication::index::Follower;
use mail_mailbox::contacts::ContactIndex;
use model::directory::domain_of;
use model::{GroupId, ReadError};
use spam::{Excerpt, Reason};
use std::fmt::Display;

/// What is kept between messages. Losing it costs no mail (I13).
#[derive(Default)]
pub(super) struct Evidence {
    names: Follower<LocalNames>,
    contacts: ContactIndex,
    pub arriving: Arriving,
    pub domain_lists: DomainLists,
    pub correspondents: Pending,
}

impl SpamFilter {
    /// The index in which senders are looked up.
    pub fn contacts(&self) -> ContactIndex {
        self.evidence.contacts.clone()
    }

    /// Without an account, only the cluster's list and domains count. What cannot be read is left out (I16).
    pub async fn account_reasons(&self, account: Option<&Account>, excerpt: &Excerpt, sender: &Sender) -> Vec<Reason> {
        let mut reasons = self.or_no_reasons(self.imitations(account, excerpt).await);
        reasons.extend(self.or_no_reasons(self.directory.with_rows(|rows| {
            let listed = lists::reason(rows, account, &excerpt.authors, sender)?;
            let known = account.map_or(Ok(None), |account| history::known_sender(rows, account.id, sender))?;
            Ok(listed.into_iter().chain(known).collect())
        })));
        reasons
    }

    async fn imitations(&self, account: Option<&Account>, excerpt: &Excerpt) -> Result<Vec<Reason>, ReadError> {
        let home = account.map(|account| domain_of(&account.address).to_owned());
        let is_list_post = excerpt.sender_fields.iter().any(|(name, _)| *name == "list-id");
        let current = self.evidence.names.read_if_current(&self.cluster, GroupId::DIRECTORY, |names, rows| {
            let imitations = Imitations { names, rows: &rows, home: home.as_deref(), is_list_post };
            imitations.reasons(&excerpt.authors, &excerpt.reply_to)
        });
        if let Some(reasons) = current {
            return reasons;
        }
        let (filter, authors, reply_to) = (self.clone(), excerpt.authors.clone(), excerpt.reply_to.clone());
        let compare = move || {
            filter.evidence.names.read(&filter.cluster, GroupId::DIRECTORY, filter.clock.now(), |names, rows| {
                Imitations { names, rows: &rows, home: home.as_deref(), is_list_post }.reasons(&authors, &reply_to)
            })
        };
        blocking(compare).await.map_err(|error| ReadError(error.to_string()))?
    }

    pub(super) fn or_no_reasons(&self, result: Result<Vec<Reason>, impl Display>) -> Vec<Reason> {
        result.unwrap_or_else(|error| {
            Step::Score.count_failure();
            self.metrics.spam.failures.increment();
            tracing::warn!(%error, "spam filter could not read rows, judging without them");
            Vec::new()
        })
    }
}
