//! The rules that compare a message's authors with local users and domains. Users count only within the recipient's
//! domain: a namesake at another customer is no imitation, and a reason must not reveal who has an account there.

use super::rules_index::LocalNames;
use super::sender::normalised;
use model::directory::domain_of;
use model::{Read, ReadError};
use spam::Author;
use spam::reason::{Cause, Reason};
use spam::rules::imitation::{is_variation, shows_address_in};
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
}

impl Imitations<'_> {
    pub(super) fn reasons(&self, authors: &[Author], reply_to: &[Author]) -> Result<Vec<Reason>, ReadError> {
        let (mut impersonates, mut looks_alike) = (false, false);
        for author in authors {
            let relation = self.relation(author)?;
            looks_alike |= relation == Relation::Lookalike;
            impersonates |= relation != Relation::Local && self.is_local_name(&author.name)?;
        }
        for author in reply_to {
            looks_alike |= self.relation(author)? == Relation::Lookalike;
        }
        let impersonation = impersonates.then(|| Reason::new(Cause::Impersonation, points::IMPERSONATION));
        let lookalike = looks_alike.then(|| Reason::new(Cause::LookalikeDomain, points::LOOKALIKE_DOMAIN));
        Ok(impersonation.into_iter().chain(lookalike).collect())
    }

    fn is_local_name(&self, name: &str) -> Result<bool, ReadError> {
        let Some(home) = self.home else { return Ok(false) };
        Ok(shows_address_in(name, home) || self.names.has_user(self.rows, name, home)?)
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
