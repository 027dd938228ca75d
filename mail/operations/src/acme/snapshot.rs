//! Selects the names that need certificates, and reads their state. Keys and chains are not read.

use super::rows::{Backoff, Progress, Registration, Row, StoreError};
use super::{Acme, Configuration};
use model::directory::registry;
use model::directory::view;
use model::{Read, ReadError, UnixMillis};
use std::collections::BTreeMap;

const DISCOVERY_LABELS: [&str; 3] = ["mta-sts", "autoconfig", "autodiscover"];

/// Why a name is known, the most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Role {
    /// Of a node or the balancer.
    Host,
    /// Of a domain; ordered only if it points here.
    Discovery,
    /// Its node or domain is gone. The key stays until the certificate expires, in case they return.
    Removed,
}

/// The rows that all names share.
#[derive(Clone)]
pub(super) struct Common {
    pub configuration: Row<Configuration>,
    pub registration: Row<Registration>,
    pub outage: Row<Backoff>,
}

pub(super) struct Snapshot {
    pub common: Common,
    /// In lower case with A-labels. Empty if ACME has never been on.
    pub names: BTreeMap<String, (Role, Row<Progress>)>,
}

impl Common {
    pub fn read(rows: &dyn Read) -> Result<Common, ReadError> {
        Ok(Common {
            configuration: Row::read(rows, registry::ACME_CONFIGURATION)?,
            registration: Row::read(rows, registry::ACME_ACCOUNT)?,
            outage: Row::read(rows, registry::ACME_OUTAGE)?,
        })
    }

    pub fn is_registered(&self) -> bool {
        self.registration.revision == self.configuration.revision
    }

    pub fn may_call_ca(&self, now: UnixMillis) -> bool {
        self.configuration.enabled && self.outage().is_none_or(|outage| outage.has_elapsed(now))
    }

    pub fn outage(&self) -> Option<&Backoff> {
        self.outage.under(&self.configuration)
    }
}

impl Snapshot {
    fn read(rows: &dyn Read, public_hostname: Option<String>) -> Result<Snapshot, ReadError> {
        let (common, mut names) = (Common::read(rows)?, BTreeMap::new());
        if common.configuration.revision == 0 {
            return Ok(Snapshot { common, names });
        }
        let mut stored = registry::ACME_PROGRESS.all(rows)?;
        let mut roles: BTreeMap<String, Role> = stored.keys().map(|name| (name.clone(), Role::Removed)).collect();
        for domain in view::domains(rows)?.iter().filter_map(|(domain, _)| ascii(domain)) {
            roles.extend(DISCOVERY_LABELS.map(|label| (format!("{label}.{domain}"), Role::Discovery)));
        }
        let members = view::full_nodes(rows)?.into_values().filter(|node| node.is_member());
        let hosts = members.map(|node| node.facts.hostname).chain(public_hostname);
        roles.extend(hosts.filter_map(|host| Some((ascii(&host)?, Role::Host))));
        for (name, role) in roles {
            let progress = Row::parse(registry::ACME_PROGRESS.of(&name), stored.remove(&name))?;
            names.insert(name, (role, progress));
        }
        Ok(Snapshot { common, names })
    }

    /// Sorted by role and name.
    pub fn by_role(&self) -> Vec<(Role, &str, &Progress)> {
        let mut all: Vec<_> = self.names.iter().map(|(name, (role, row))| (*role, name.as_str(), &**row)).collect();
        all.sort_by_key(|(role, ..)| *role);
        all
    }

    pub fn hosts(&self) -> Vec<String> {
        self.names.iter().filter(|(_, (role, _))| *role == Role::Host).map(|(name, _)| name.clone()).collect()
    }
}

impl Acme {
    pub(super) async fn snapshot(&self) -> Result<Snapshot, StoreError> {
        let public_hostname = self.public_hostname.get();
        self.read(|rows| Snapshot::read(rows, public_hostname)).await
    }
}

pub(super) fn ascii(name: &str) -> Option<String> {
    idna::domain_to_ascii(name.trim_end_matches('.')).ok().filter(|name| !name.is_empty())
}
