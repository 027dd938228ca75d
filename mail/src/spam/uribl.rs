//! Looks up the domains of a message's links in the DNS lists of the setting `uribl`.

use super::SpamFilter;
use crate::dns::Resolver;
use crate::dns::domain_list::DomainList;
use crate::settings::parse::BlockList;
use futures::future::join_all;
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
    /// Each zone once, with its points if they are set.
    fn configured(&self, settings: &[BlockList]) -> Vec<(Arc<DomainList>, Option<u32>)> {
        let wanted: BTreeMap<_, _> = settings.iter().map(|list| (list.zone.clone(), list.points)).collect();
        let mut lists = self.0.lock();
        lists.retain(|zone, _| wanted.contains_key(zone));
        let new = |zone: &String| Arc::new(DomainList::new(zone.clone()));
        wanted.into_iter().map(|(zone, points)| (lists.entry(zone).or_insert_with_key(new).clone(), points)).collect()
    }
}

impl SpamFilter {
    /// One reason for each list that has the domain of a link. Local domains are not looked up.
    pub async fn uribl_reasons(&self, dns: &dyn Resolver, excerpt: &Excerpt) -> Vec<Reason> {
        let lists = self.evidence.domain_lists.configured(&self.settings.current().uribl);
        let is_local =
            |host: &str| with_parents(host).any(|name| self.directory.is_local_domain(name).unwrap_or(false));
        let domains = if lists.is_empty() { Vec::new() } else { link_domains(excerpt, is_local) };
        if domains.is_empty() {
            return Vec::new();
        }
        let answers = join_all(lists.iter().map(|(list, _)| list.has_any(dns, &domains))).await;
        let listing = lists.into_iter().zip(answers).filter(|(_, is_listed)| *is_listed);
        reasons(listing.map(|((list, points), _)| (list.name().to_owned(), points)))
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
