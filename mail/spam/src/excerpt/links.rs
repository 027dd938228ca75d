//! Finds the links of HTML and of plain text. Work is linear in the input, which may be cut off anywhere.

use memchr::{memchr_iter, memmem};
use percent_encoding::percent_decode_str;
use protocols_base::mime::visible_text;

use super::shortened;
use crate::limits::{LINKS_MAX, VALUE_BYTES_MAX};

/// Segments in the paths of click trackers.
const REDIRECT_SEGMENTS: [&str; 5] = ["c", "cl", "click", "redirect", "track"];

/// A link by HTTP or HTTPS.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Link {
    /// In lower case, without user, port and final dot. Neither validated nor converted by IDNA.
    pub host: String,
    /// The visible text of the `a` element; empty for a URL in text.
    pub label: String,
    /// Whether the URL of the `a` element has the path of a click tracker, or wraps another URL.
    pub is_redirect: bool,
}

/// Adds the `a` elements. Each ends at the next start or end tag of one.
pub(super) fn add_anchors(links: &mut Vec<Link>, html: &str) {
    let is_anchor_tag = |start: &usize| match html.as_bytes()[start + 1..] {
        [b'a' | b'A', next, ..] | [b'/', b'a' | b'A', next, ..] => !next.is_ascii_alphanumeric(),
        _ => false,
    };
    let mut tags = memchr_iter(b'<', html.as_bytes()).filter(is_anchor_tag).peekable();
    while let Some(start) = tags.next() {
        let element = &html[start..tags.peek().copied().unwrap_or(html.len())];
        let Some(url) = href(&element[2..]).map(visible_text) else { continue };
        if let Some(host) = host(&url) {
            add(links, Link { host, label: shortened(&visible_text(element)), is_redirect: is_redirect(&url) });
        }
    }
}

/// Adds the URLs that are written out.
pub(super) fn add_written(links: &mut Vec<Link>, text: &str) {
    for colon in memmem::find_iter(text.as_bytes(), "://") {
        let starts = ["https", "http"].into_iter().filter_map(|scheme| colon.checked_sub(scheme.len()));
        if let Some(host) = starts.filter_map(|start| text.get(start..)).find_map(host) {
            add(links, Link { host, ..Link::default() });
        }
    }
}

fn add(links: &mut Vec<Link>, link: Link) {
    if links.len() < LINKS_MAX && !links.contains(&link) {
        links.push(link);
    }
}

fn is_redirect(url: &str) -> bool {
    let Some(path) = url.splitn(4, '/').nth(3) else { return false };
    path.split(['/', '?']).any(|segment| REDIRECT_SEGMENTS.contains(&segment))
        || percent_decode_str(path).decode_utf8_lossy().contains("://")
}

/// The value of `href` among the attributes of a tag.
fn href(mut rest: &str) -> Option<&str> {
    loop {
        let (names, behind) = rest.split_at(rest.find(['=', '>'])?);
        let behind = behind.strip_prefix('=')?.trim_start();
        let value;
        (value, rest) = match behind.chars().next()? {
            quote @ ('"' | '\'') => behind[1..].split_once(quote)?,
            _ => behind.split_at(behind.find([' ', '\t', '\n', '>'])?),
        };
        if names.trim_end().rsplit([' ', '\t', '\n', '/']).next()?.eq_ignore_ascii_case("href") {
            return Some(value.trim());
        }
    }
}

/// The host of the URL at the start of a text.
fn host(text: &str) -> Option<String> {
    let (scheme, rest) = text.split_once(':')?;
    if !scheme.eq_ignore_ascii_case("http") && !scheme.eq_ignore_ascii_case("https") {
        return None;
    }
    let ends_authority = |next: char| next.is_whitespace() || matches!(next, '/' | '\\' | '?' | '#' | '<' | '>' | '"');
    let authority = rest.trim_start_matches(['/', '\\']).split(ends_authority).next()?;
    let host = percent_decode_str(authority.rsplit('@').next()?).decode_utf8_lossy();
    let host = match host.find(']') {
        Some(end) if host.starts_with('[') => &host[..=end],
        _ => host.split(|next: char| !next.is_alphanumeric() && !matches!(next, '.' | '-' | '_')).next()?,
    };
    let host = host.trim_end_matches('.');
    (1..=VALUE_BYTES_MAX).contains(&host.len()).then(|| host.to_lowercase())
}
