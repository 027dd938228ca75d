//! Host names in links, and the domains that they belong to.

use super::limits::{HOST_BYTES_MAX, LINK_DOMAINS_MAX};
use crate::Excerpt;
use psl::{Suffix, Type};

/// A host name in A-labels and lower case. `None` for IP addresses, single labels and invalid names.
pub(super) fn host_name(text: &str) -> Option<String> {
    let text = Some(text.trim_end_matches('.')).filter(|text| text.len() <= HOST_BYTES_MAX)?;
    let host = if text.is_ascii() { text.to_ascii_lowercase() } else { idna::domain_to_ascii(text).ok()? };
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'_';
    let is_label = |label: &str| (1..=63).contains(&label.len()) && label.bytes().all(is_allowed);
    let (_, top) = host.rsplit_once('.')?;
    (top.starts_with(char::is_alphabetic) && host.split('.').all(is_label)).then_some(host)
}

/// A domain and those above it, the longest first.
pub fn with_parents(domain: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(domain), |domain| domain.split_once('.').map(|(_, parent)| parent))
}

/// The domain that a registry has delegated, by the ICANN section of the Public Suffix List: `github.io` for
/// `www.shop.github.io`. DNS lists have these names, and a service spreads one customer's links over its hosts.
pub(super) fn registered_domain(host: &str) -> &str {
    let mut suffixes = with_parents(host).filter_map(public_suffix);
    one_label_below(suffixes.find(|suffix| suffix.typ() != Some(Type::Private)), host)
}

/// The domain that its owner has named, by the whole list: `shop.github.io` for `www.shop.github.io`.
pub fn owned_domain(host: &str) -> &str {
    one_label_below(public_suffix(host), host)
}

fn one_label_below<'h>(suffix: Option<Suffix<'_>>, host: &'h str) -> &'h str {
    let suffix_bytes = suffix.map_or(0, |suffix| suffix.as_bytes().len());
    with_parents(host).take_while(|name| name.len() > suffix_bytes).last().unwrap_or(host)
}

/// The list is generated inline code, and each copy of it takes seconds to compile.
#[inline(never)]
fn public_suffix(host: &str) -> Option<Suffix<'_>> {
    psl::suffix(host.as_bytes())
}

/// Whether two hosts belong to one site. That of a public suffix, such as `www.nhs.uk`, includes the hosts below it.
pub(super) fn is_same_site(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(|host| registered_domain(host).trim_start_matches("www."));
    with_parents(one).any(|name| name == other) || with_parents(other).any(|name| name == one)
}

/// Hosts without a scheme, which mail programs turn into links.
fn www_hosts(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|letter: char| !letter.is_alphanumeric() && !matches!(letter, '.' | '-'));
    let hosts = words.map(|word| word.trim_start_matches(|letter: char| !letter.is_ascii()));
    let hosts = hosts.filter(|word| word.get(..4).is_some_and(|start| start.eq_ignore_ascii_case("www.")));
    hosts.map(without_trailing_words).take(LINK_DOMAINS_MAX)
}

/// In Chinese, Japanese and Thai, the sentence goes on behind a host without a space.
fn without_trailing_words(host: &str) -> &str {
    Some(host.trim_end_matches(|letter: char| !letter.is_ascii())).filter(|rest| !rest.ends_with('.')).unwrap_or(host)
}

/// The [`listed_names`] of a message's links.
pub fn link_domains(excerpt: &Excerpt, is_exempt: impl Fn(&str) -> bool) -> Vec<String> {
    let linked = excerpt.links.iter().map(|link| without_trailing_words(&link.host));
    listed_names(linked.chain(www_hosts(&excerpt.text)), LINK_DOMAINS_MAX, is_exempt)
}

/// The names to look up in DNS lists, each once: registered domains; whole hosts, which SURBL and Spamhaus list; and
/// the names one label below the domains, where hosting services put their customers. `is_exempt` is given each host.
pub fn listed_names<'h>(
    hosts: impl Iterator<Item = &'h str>,
    names_max: usize,
    is_exempt: impl Fn(&str) -> bool,
) -> Vec<String> {
    let mut hosts: Vec<String> = hosts.filter_map(host_name).collect();
    hosts.dedup();
    hosts.retain(|host| !is_exempt(host));
    let whole = hosts.iter().map(String::as_str);
    let whole = whole.filter(|host| host.strip_prefix("www.") != Some(registered_domain(host)));
    let customers = hosts.iter().filter_map(|host| {
        let registered = registered_domain(host);
        with_parents(host).take_while(|name| *name != registered).last().filter(|name| !name.starts_with("www."))
    });
    let mut names: Vec<String> = Vec::new();
    for name in hosts.iter().map(|host| registered_domain(host)).chain(whole).chain(customers) {
        if names.len() < names_max && !names.iter().any(|known| known == name) {
            names.push(name.to_owned());
        }
    }
    names
}
