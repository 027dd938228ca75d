//! Says what a caller may see, for the redaction that each command declares.

use super::{domain_of, trace};
use crate::admin::Admin;
use mail_api::admin::{Caller, RoleName, TraceItem, Viewer};

/// `None` for an administrator, who sees everything.
pub fn viewer<'a>(admin: &'a Admin, caller: &'a Caller) -> Option<Box<dyn Viewer + 'a>> {
    let tenant = caller.domains().map(|domains| Tenant { admin, domains });
    (caller.role.name != RoleName::Admin).then(|| Box::new(Restricted(tenant)) as _)
}

/// Without a tenant, a role for the whole cluster.
struct Restricted<'a>(Option<Tenant<'a>>);

impl Viewer for Restricted<'_> {
    fn owns(&self, name: &str) -> bool {
        self.0.as_ref().is_none_or(|tenant| tenant.owns(name))
    }

    fn is_others(&self, name: &str) -> bool {
        self.0.as_ref().is_some_and(|tenant| tenant.is_others(name))
    }

    fn confine_trace(&self, about: &str, events: &mut Vec<TraceItem>) {
        if let Some(tenant) = &self.0 {
            trace::confine(tenant, about, events);
        }
    }
}

pub struct Tenant<'a> {
    admin: &'a Admin,
    domains: &'a [String],
}

impl Tenant<'_> {
    pub fn owns(&self, name: &str) -> bool {
        domain_of(name).is_some_and(|domain| self.domains.contains(&domain))
    }

    /// Whether an address or domain is local, but not the tenant's.
    pub fn is_others(&self, name: &str) -> bool {
        let is_local = |domain: String| self.admin.services.directory.is_local_domain(&domain).unwrap_or(true);
        !self.owns(name) && domain_of(name).is_some_and(is_local)
    }
}
