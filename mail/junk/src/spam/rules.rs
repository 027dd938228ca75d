//! The rules that compare a message's authors with local users and domains. Users count only within the recipient's
//! domain: a namesake at another customer is no imitation, and a reason must not reveal who has an account there.

use super::rules_index::LocalNames;
use super::sender::normalised;
use model::directory::domain_of;
use model::{Read, ReadError};
use spam::Author;
use spam::reason::{Cause, Reason};
use spam::rules::imitation::{is_notifier, is_variation, names_relay, shows_address_in, shows_department_of};
use spam::rules::{points, with_parents};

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
