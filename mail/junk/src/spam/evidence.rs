//! Collects the reasons that this node's directory has for one recipient: lists, imitations and known senders.
//!
//! Some rules compare a message's authors with local users and domains. Users count only within the recipient's domain:
//! a namesake at another customer is no imitation, and a reason must not reveal who has an account there.

use super::arriving::Arriving;
use super::correspondents::Pending;
use super::rules_index::LocalNames;
use super::sender::{Sender, normalised};
use super::uribl::DomainLists;
use super::{history, lists};
use crate::spam::Judge;
use cluster::runtime::blocking;
use mail_core::accounts::Account;
use mail_core::optional::Step;
use mail_core::replication::index::Follower;
use mail_mailbox::contacts::ContactIndex;
use model::directory::domain_of;
use model::{GroupId, Read, ReadError};
use spam::reason::Cause;
use spam::rules::imitation::{is_notifier, is_variation, names_relay, shows_address_in, shows_department_of};
use spam::rules::{points, with_parents};
use spam::{Author, Excerpt, Reason};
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

impl Judge {
    /// The index in which senders are looked up.
    pub fn contacts(&self) -> ContactIndex {
        self.evidence.contacts.clone()
    }

    /// Without an account, only the cluster's list and domains count. What cannot be read is left out (I16).
    pub async fn account_reasons(&self, account: Option<&Account>, excerpt: &Excerpt, sender: &Sender) -> Vec<Reason> {
        let mut reasons = self.or_no_reasons(self.imitations(account, excerpt).await);
        reasons.extend(self.or_no_reasons(self.node.directory.with_rows(|rows| {
            let listed = lists::reason(rows, account, &excerpt.authors, sender)?;
            let known = account.map_or(Ok(None), |account| history::known_sender(rows, account.id, sender))?;
            Ok(listed.into_iter().chain(known).collect())
        })));
        reasons
    }

    async fn imitations(&self, account: Option<&Account>, excerpt: &Excerpt) -> Result<Vec<Reason>, ReadError> {
        let home = account.map(|account| domain_of(&account.address).to_owned());
        let is_list_post = excerpt.sender_fields.iter().any(|(name, _)| *name == "list-id");
        let current = self.evidence.names.read_if_current(&self.node.cluster, GroupId::DIRECTORY, |names, rows| {
            let imitations = Imitations { names, rows: &rows, home: home.as_deref(), is_list_post };
            imitations.reasons(&excerpt.authors, &excerpt.reply_to)
        });
        if let Some(reasons) = current {
            return reasons;
        }
        let (judge, authors, reply_to) = (self.clone(), excerpt.authors.clone(), excerpt.reply_to.clone());
        let compare = move || {
            judge.evidence.names.read(&judge.node.cluster, GroupId::DIRECTORY, judge.node.clock.now(), |names, rows| {
                Imitations { names, rows: &rows, home: home.as_deref(), is_list_post }.reasons(&authors, &reply_to)
            })
        };
        blocking(compare).await.map_err(|error| ReadError(error.to_string()))?
    }

    pub(super) fn or_no_reasons(&self, result: Result<Vec<Reason>, impl Display>) -> Vec<Reason> {
        result.unwrap_or_else(|error| {
            Step::Score.count_failure();
            self.node.metrics.spam.failures.increment();
            tracing::warn!(%error, "spam filter could not read rows, judging without them");
            Vec::new()
        })
    }
}

/// How an author's domain relates to the local ones.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Relation {
    /// Local or below a local one. Whether that is forged is for SPF and DMARC to find.
    Local,
    Lookalike,
    Foreign,
}

/// The rules for a recipient in the domain `home`.
pub(super) struct Imitations<'a> {
    pub names: &'a LocalNames,
    pub rows: &'a dyn Read,
    pub home: Option<&'a str>,
    /// The message has a List-Id field.
    pub is_list_post: bool,
}

impl Imitations<'_> {
    pub(super) fn reasons(&self, authors: &[Author], reply_to: &[Author]) -> Result<Vec<Reason>, ReadError> {
        let (mut name_points, mut looks_alike) = (None, false);
        for author in authors {
            let relation = self.relation(author)?;
            looks_alike |= relation == Relation::Lookalike;
            name_points = name_points.max(self.name_points(author, relation)?);
        }
        for author in reply_to {
            looks_alike |= self.relation(author)? == Relation::Lookalike;
        }
        let impersonation = name_points.map(|tenths| Reason::new(Cause::Impersonation, tenths));
        let lookalike = looks_alike.then(|| Reason::new(Cause::LookalikeDomain, points::LOOKALIKE_DOMAIN));
        Ok(impersonation.into_iter().chain(lookalike).collect())
    }

    /// In tenths; `None` unless an outside author shows a local name.
    fn name_points(&self, author: &Author, relation: Relation) -> Result<Option<i32>, ReadError> {
        let Some(home) = self.home.filter(|_| relation != Relation::Local) else { return Ok(None) };
        let Author { name, address } = author;
        if shows_address_in(name, home) || shows_department_of(name, home) {
            return Ok(Some(points::IMPERSONATION));
        }
        let is_relayed = self.is_list_post || names_relay(name) || is_notifier(address);
        let tenths =
            if is_relayed && relation == Relation::Foreign { points::RELAYED_NAME } else { points::IMPERSONATION };
        Ok(self.names.has_user(self.rows, name, home)?.then_some(tenths))
    }

    fn relation(&self, author: &Author) -> Result<Relation, ReadError> {
        let Some(address) = normalised(&author.address) else { return Ok(Relation::Foreign) };
        let mut looks_alike = self.home.is_some_and(|home| is_variation(domain_of(&address), home));
        for domain in with_parents(domain_of(&address)) {
            let similar = self.names.domains_like(self.rows, domain)?;
            if similar.contains(&domain) {
                return Ok(Relation::Local);
            }
            looks_alike |= !similar.is_empty();
        }
        Ok(if looks_alike { Relation::Lookalike } else { Relation::Foreign })
    }
}
