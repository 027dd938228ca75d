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
    /// Each zone once, with its points.
    fn configured(&self, settings: &[BlockList]) -> Vec<(Arc<DomainList>, Points)> {
        let weight = |list: &BlockList| list.points.map_or(Points(points::URIBL), Points::whole);
        let wanted: BTreeMap<_, _> = settings.iter().map(|list| (list.zone.clone(), weight(list))).collect();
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
        listing.map(|((list, points), _)| Reason { cause: Cause::Uribl(list.name().to_owned()), points }).collect()
    }
}
