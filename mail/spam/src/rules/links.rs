//! Links whose text names one host and whose target is another. Click tracking does the same, and is spared.

use super::hosts::{host_name, is_same_site, registered_domain};
use super::limits::TRACKED_LINKS_MIN;
use crate::{Author, Link};

/// Endings that make a bare word a host name. Others are also those of files and products: `main.rs`, `ASP.NET`.
const UNAMBIGUOUS_ENDINGS: [&str; 4] = [".com", ".edu", ".gov", ".org"];
/// How labels in the hosts of click trackers and link scanners begin.
const TRACKER_PREFIXES: [&str; 8] = ["click", "link", "list-manage", "redir", "safelinks", "track", "trk", "url"];
/// Large trackers that neither host nor path gives away.
const TRACKER_DOMAINS: [&str; 5] = ["hubspotlinks.com", "mimecast.com", "mjt.lu", "rs6.net", "t.co"];

/// `authors` may track the links to their own sites.
pub(super) fn has_deceptive_link(links: &[Link], authors: &[Author]) -> bool {
    links.iter().any(|link| is_deceptive(link, links, authors))
}

fn is_deceptive(link: &Link, links: &[Link], authors: &[Author]) -> bool {
    let Some(shown) = shown_host(&link.label) else { return false };
    // No tracker runs on a bare IP address, in whichever notation.
    let Some(target) = host_name(&link.host) else {
        return link.host.starts_with(|first: char| first.is_ascii_digit() || first == '[');
    };
    let mut authors = authors.iter().filter_map(|author| host_name(author.address.rsplit_once('@')?.1));
    !is_same_site(&target, &shown)
        && !authors.any(|domain| is_same_site(&domain, &shown))
        && !link.is_redirect
        && !is_tracker(&link.host, links)
}

/// The host of a label that is nothing but a URL or a host name.
fn shown_host(label: &str) -> Option<String> {
    let label = label.trim();
    if label.contains(char::is_whitespace) || !label.contains('.') {
        return None;
    }
    let label = label.to_lowercase();
    let after_scheme = label.strip_prefix("https://").or_else(|| label.strip_prefix("http://"));
    let host = after_scheme.unwrap_or(&label).split(['/', '?', '#', ':']).next()?;
    let has_ending = UNAMBIGUOUS_ENDINGS.iter().any(|ending| host.ends_with(ending));
    let is_cut_off = host.ends_with("..") || host.ends_with('…');
    host_name(host).filter(|_| !is_cut_off && (after_scheme.is_some() || host.starts_with("www.") || has_ending))
}

fn is_tracker(host: &str, links: &[Link]) -> bool {
    let is_named_so =
        host.rsplit('.').skip(1).any(|label| TRACKER_PREFIXES.iter().any(|prefix| label.starts_with(prefix)));
    let domain = registered_domain(host);
    let tracked = links.iter().filter(|link| !link.label.is_empty() && registered_domain(&link.host) == domain);
    is_named_so || TRACKER_DOMAINS.contains(&domain) || tracked.count() >= TRACKED_LINKS_MIN
}
