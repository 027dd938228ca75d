//! Looks up the domains of a message's links and senders in the DNS lists of the setting `uribl`.

use super::sender::Sender;
use crate::limits::spam::evidence::SENDER_DOMAINS_MAX;
use crate::spam::Judge;
use futures::future::join_all;
use mail_core::dns::Resolver;
use mail_core::dns::domain_list::DomainList;
use mail_core::settings::list_item::ListItem;
use parking_lot::Mutex;
use spam::Excerpt;
use spam::reason::{Cause, Points, Reason};
use spam::rules::{link_domains, listed_names, points, with_parents};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The lists by zone, which remember their tests from one message to the next.
#[derive(Default)]
pub(super) struct DomainLists(Mutex<BTreeMap<String, Arc<DomainList>>>);

impl DomainLists {
    /// By zone.
    fn configured(&self, settings: &[ListItem]) -> BTreeMap<String, Arc<DomainList>> {
        let mut lists = self.0.lock();
        lists.retain(|zone, _| settings.iter().any(|list| list.zone == *zone));
        for list in settings {
            lists.entry(list.zone.clone()).or_insert_with_key(|zone| Arc::new(DomainList::new(zone.clone())));
        }
        lists.clone()
    }
}

impl Judge {
    /// The list in a zone, as messages use it; a new one if none has yet.
    pub fn domain_list(&self, zone: &str) -> Arc<DomainList> {
        let used = self.evidence.domain_lists.0.lock().get(zone).cloned();
        used.unwrap_or_else(|| Arc::new(DomainList::new(zone.to_owned())))
    }

    /// The number of lists that have lately refused the query for a message.
    pub fn refusing_lists(&self) -> usize {
        self.evidence.domain_lists.0.lock().values().filter(|list| list.has_refused()).count()
    }

    /// One reason for each list that has the domain of a link or a sender. Local domains are not looked up.
    pub async fn uribl_reasons(&self, dns: &dyn Resolver, excerpt: &Excerpt, sender: &Sender) -> Vec<Reason> {
        let values = self.node.settings.current();
        let lists = self.evidence.domain_lists.configured(&values.uribl);
        let is_local =
            |host: &str| with_parents(host).any(|name| self.node.directory.is_local_domain(name).unwrap_or(false));
        let domains = if lists.is_empty() { Vec::new() } else { domains(excerpt, sender, is_local) };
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

/// Senders have a bound of their own, and take turns in it, so that no part of a message can crowd out another.
fn domains(excerpt: &Excerpt, sender: &Sender, is_local: impl Fn(&str) -> bool) -> Vec<String> {
    let turn = |place: usize| {
        let in_fields = [&excerpt.authors, &excerpt.reply_to].into_iter().filter_map(move |field| field.get(place));
        let in_fields = in_fields.filter_map(|author| Some(author.address.rsplit_once('@')?.1));
        in_fields.chain(sender.signers.get(place).into_iter().chain(&sender.helo).map(String::as_str))
    };
    let mut names = listed_names((0..SENDER_DOMAINS_MAX).flat_map(turn), SENDER_DOMAINS_MAX, &is_local);

    names.extend(link_domains(excerpt, is_local));
    names.sort();
    names.dedup();
    names
}

/// Lists share their sources and so their mistakes: the default points count once.
fn reasons(zones: impl Iterator<Item = (String, Option<i32>)>) -> Vec<Reason> {
    let mut unused = points::URIBL;
    let mut weight = |set: Option<i32>| Points(set.map_or_else(|| std::mem::take(&mut unused), |whole| whole * 10));
    zones.map(|(zone, set)| Reason { cause: Cause::Uribl(zone), points: weight(set) }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn looked_up(results: &str, fields: &str, text: &str) -> Vec<String> {
        let message = format!("Authentication-Results: mx; {results}\r\nReceived: by mx\r\n{fields}\r\n\r\n{text}");
        let excerpt = Excerpt::of(message.as_bytes());
        let stored = Sender::of_stored(&excerpt, message.as_bytes());
        domains(&excerpt, &Sender { helo: Some("helo.test".into()), ..stored }, |host| host == "own.test")
    }

    #[test]
    fn senders_and_passing_signatures_are_looked_up() {
        let results = "dkim=fail header.d=forged.test; dkim=pass header.d=signer.test";
        let fields = "From: a@News.From.test\r\nReply-To: b@bücher.test, c@own.test, d@[192.0.2.1]";
        let names = looked_up(results, fields, "https://from.test/ https://link.test/").join(" ");
        assert_eq!(names, "from.test helo.test link.test news.from.test signer.test xn--bcher-kva.test");
    }

    #[test]
    fn many_addresses_and_links_crowd_nothing_out() {
        let many =
            |form: &str| Vec::from_iter((0..40).map(|number| form.replace('#', &number.to_string()))).join(" , ");
        let fields = format!("From: {}\r\nReply-To: b@reply.test", many("a@from#.test"));
        let names = looked_up("dkim=pass header.d=signer.test", &fields, &many("https://link#.test/"));
        assert_eq!(names.iter().filter(|name| !name.starts_with("link")).count(), SENDER_DOMAINS_MAX);
        for name in ["from0.test", "reply.test", "signer.test", "helo.test", "link0.test"] {
            assert!(names.contains(&name.to_owned()), "{name}: {names:?}");
        }
    }

    #[test]
    fn default_points_count_once_and_set_points_add_up() {
        let zones = [("a", Some(1)), ("b", None), ("c", None), ("d", Some(2))];
        let found = reasons(zones.into_iter().map(|(zone, set)| (zone.to_owned(), set)));
        assert_eq!(Vec::from_iter(found.iter().map(|reason| reason.points.0)), [10, points::URIBL, 0, 20]);
    }
}
