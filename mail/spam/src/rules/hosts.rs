//! Host names in links, and the domains that they belong to.

use super::limits::{HOST_BYTES_MAX, LINK_DOMAINS_MAX};
use crate::Excerpt;

/// Labels below a country code under which domains are registered, as in `co.uk`.
const REGISTRIES: [&str; 17] =
    ["ac", "biz", "co", "com", "edu", "go", "gob", "gouv", "gov", "gv", "ltd", "me", "mil", "ne", "net", "or", "org"];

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

/// The registered domain of a host. An estimate, because a copy of the Public Suffix List would age.
pub(super) fn registered_domain(host: &str) -> &str {
    let is_suffix = |name: &str| match name.split_once('.') {
        Some((second, top)) => top.len() == 2 && REGISTRIES.contains(&second),
        None => true,
    };
    with_parents(host).take_while(|name| !is_suffix(name)).last().unwrap_or(host)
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

/// The names to look up in DNS lists, each once: registered domains, and then the names one label below them, where
/// hosting services put their customers. `is_exempt` is given a link's host.
pub fn link_domains(excerpt: &Excerpt, is_exempt: impl Fn(&str) -> bool) -> Vec<String> {
    let linked = excerpt.links.iter().map(|link| without_trailing_words(&link.host));
    let mut hosts: Vec<String> = linked.chain(www_hosts(&excerpt.text)).filter_map(host_name).collect();
    hosts.dedup();
    hosts.retain(|host| !is_exempt(host));
    let customers = hosts.iter().filter_map(|host| {
        let registered = registered_domain(host);
        with_parents(host).take_while(|name| *name != registered).last().filter(|name| !name.starts_with("www."))
    });
    let mut names: Vec<String> = Vec::new();
    for name in hosts.iter().map(|host| registered_domain(host)).chain(customers) {
        if names.len() < LINK_DOMAINS_MAX && !names.iter().any(|known| known == name) {
            names.push(name.to_owned());
        }
    }
    names
}
