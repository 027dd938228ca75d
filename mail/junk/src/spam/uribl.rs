//! Looks up the domains of a message's links in the DNS lists of the setting `uribl`.

use super::SpamFilter;
use futures::future::join_all;
use mail_core::dns::Resolver;
use mail_core::dns::domain_list::DomainList;
use mail_core::settings::uri_list::UriList;
use parking_lot::Mutex;
use spam::Excerpt;
use spam::reason::{Cause, Points, Reason};
use spam::rules::{link_domains, points, with_parents};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The lists by zone, which remember their tests from one message to the next.
#[derive(Default)]
pub(super) struct DomainLists(Mutex<BTreeMap<String, Arc<DomainList>>>);

impl DomainLists {
    /// By zone.
    fn configured(&self, settings: &[UriList]) -> BTreeMap<String, Arc<DomainList>> {
        let mut lists = self.0.lock();
        lists.retain(|zone, _| settings.iter().any(|list| list.zone == *zone));
        for list in settings {
            lists.entry(list.zone.clone()).or_insert_with_key(|zone| Arc::new(DomainList::new(zone.clone())));
        }
        lists.clone()
    }
}

impl SpamFilter {
    /// The list in a zone, as messages use it; a new one if none has yet.
    pub fn domain_list(&self, zone: &str) -> Arc<DomainList> {
        let used = self.evidence.domain_lists.0.lock().get(zone).cloned();
        used.unwrap_or_else(|| Arc::new(DomainList::new(zone.to_owned())))
    }

    /// The number of lists that have lately refused the query for a message.
    pub fn refusing_lists(&self) -> usize {
        self.evidence.domain_lists.0.lock().values().filter(|list| list.has_refused()).count()
    }

    /// One reason for each list that has the domain of a link. Local domains are not looked up.
    pub async fn uribl_reasons(&self, dns: &dyn Resolver, excerpt: &Excerpt) -> Vec<Reason> {
        let values = self.settings.current();
        let lists = self.evidence.domain_lists.configured(&values.uribl);
        let is_local =
            |host: &str| with_parents(host).any(|name| self.directory.is_local_domain(name).unwrap_or(false));
        let domains = if lists.is_empty() { Vec::new() } else { link_domains(excerpt, is_local) };
        if domains.is_empty() {
            return Vec::new();
        }
        let answers = join_all(lists.values().map(|list| list.codes(dns, &domains))).await;
        reasons(lists.iter().zip(answers).filter_map(|((zone, list), codes)| {
            let last = values.uribl.iter().rfind(|item| item.zone == *zone && item.counts(&codes))?;
            Some((list.name().to_owned(), last.points))
        }))
    }
}

/// Lists share their sources and so their mistakes: the default points count once.
fn reasons(zones: impl Iterator<Item = (String, Option<u32>)>) -> Vec<Reason> {
    let mut unused = points::URIBL;
    let mut weight = |set: Option<u32>| set.map_or_else(|| Points(std::mem::take(&mut unused)), Points::whole);
    zones.map(|(zone, set)| Reason { cause: Cause::Uribl(zone), points: weight(set) }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_points_count_once_and_set_points_add_up() {
        let zones = [("a", Some(1)), ("b", None), ("c", None), ("d", Some(2))];
        let found = reasons(zones.into_iter().map(|(zone, set)| (zone.to_owned(), set)));
        assert_eq!(Vec::from_iter(found.iter().map(|reason| reason.points.0)), [10, points::URIBL, 0, 20]);
    }
}
