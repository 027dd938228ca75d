//! The routing table, and what it makes of the addresses of local domains and relay domains.

mod archive;
mod hop;
mod names;
mod oauth;
mod pattern;
mod provider;
mod relays;
mod rule;
mod table;

pub use archive::sole_account;
pub use hop::{Endpoint, Hop, Relay, relay_name};
pub(super) use names::Renamed;
pub use oauth::OauthClient;
pub use pattern::Pattern;
pub use provider::{Authors, PROVIDERS, Provider};
pub use relays::{RelayOptions, RelaySpf, Signing};
pub use rule::{Action, Direction, RequiredTls, Rule};
pub use table::Routing;

use super::{Directory, normalise_domain, stored_names, unquoted};
use crate::live::Live;
use model::directory::domain_of;
use model::directory::view::{self, Routes};
use model::{AccountId, ReadError};
use std::collections::BTreeSet;
use std::sync::Arc;

pub use model::directory::postmaster::ROLES;

/// Why mail for an address is accepted from anybody and handed to another server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Downstream {
    /// A rule names the address.
    Listed,
    /// It is unknown in a local domain that has a route.
    SplitDomain,
    /// Its domain has a `relay:` rule.
    RelayDomain,
}

impl Directory {
    /// The same directory, following a routing table. Only such clones may [`Self::expand`], as all share the answers.
    #[must_use]
    pub fn routed_by(self, routing: impl Into<Live<Arc<Routing>>>) -> Directory {
        Directory { routing: routing.into(), ..self }
    }

    /// The routing table now.
    pub fn routing(&self) -> Arc<Routing> {
        self.routing.get()
    }

    /// The accounts that get copies of other people's mail.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn archive_accounts(&self) -> Result<BTreeSet<AccountId>, ReadError> {
        self.with_rows(|rows| self.routing().archive_accounts(rows))
    }

    /// Whether a server behind this cluster has the address.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn downstream(&self, address: &str) -> Result<Option<Downstream>, ReadError> {
        let routing = self.routing();
        let Some(nearest) = routing.recipient_rules(address).next() else { return Ok(None) };
        let Some(plain) = pattern::normalised(address) else { return Ok(None) };
        let by = |rule: &Rule, of_domain| match rule.pattern {
            Pattern::Address(_) => Downstream::Listed,
            _ => of_domain,
        };
        if !self.has_domain(domain_of(&plain))? {
            let relaying = routing.recipient_rules(&plain).find(|rule| matches!(rule.action, Action::Relay(_)));
            return Ok(relaying.map(|rule| by(rule, Downstream::RelayDomain)));
        }
        let is_diverted = self.with_rows(|rows| {
            let stored = stored_names::recipient(rows, unquoted(address).as_deref().unwrap_or(address), &plain)?;
            view::is_diverted(rows, &*routing, &plain, view::named_by(rows, &stored)?.is_some())
        })?;
        Ok(is_diverted.then(|| by(nearest, Downstream::SplitDomain)))
    }

    /// Completes addresses and logins that have no domain: the setting if it names a local domain, or else the oldest
    /// one, preferring those with a dot. In A-labels.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn default_domain(&self) -> Result<Option<String>, ReadError> {
        let set = self.routing().default_domain.as_deref().and_then(|name| normalise_domain(name).ok());
        let name = match set {
            Some(name) if self.has_domain(&name)? => Some(name),
            _ => self.shared.oldest_domain.get(self.state(), "", || {
                let domains = self.with_rows(view::domains)?.into_iter();
                Ok(domains.min_by_key(|(name, row)| (!name.contains('.'), row.created_at)).map(|(name, _)| name))
            })?,
        };
        Ok(name.and_then(|name| idna::domain_to_ascii(&name).ok()))
    }
}

impl Routes for Routing {
    fn diverts(&self, address: &str, is_named: bool) -> bool {
        let is_role = || address.rsplit_once('@').is_some_and(|(local, _)| ROLES.contains(&local));
        self.recipient_rules(address).next().is_some_and(|rule| match rule.pattern {
            Pattern::Address(_) => true,
            Pattern::Domain(_) => !is_named && !is_role(),
            Pattern::Subdomains(_) | Pattern::Any => false,
        })
    }
}
