//! Makes a message's HTML safe to show, in three steps: bounded shape ([`super::outline`]), then ammonia, which decides what stays.
//! Nothing touches the HTML after it. Style sheets go another way ([`super::sheet`]). The frame's `Content-Security-Policy` is a second wall that does not rely on this one.

use super::elements::{DROPPED, attributes, elements};
use super::images::Images;
use super::outline::outline;
use super::{sheet, style};
use ammonia::{Builder, Url, UrlRelative};
use std::borrow::Cow;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

/// Schemes of links. Those that start a program only fill in one of its forms.
const LINKS: [&str; 11] = ["http", "https", "mailto", "tel", "sms", "sip", "sips", "xmpp", "geo", "webcal", "webcals"];
/// Further ones of images; [`Images`] decides about each.
const IMAGES: [&str; 2] = ["cid", "data"];

/// Safe HTML, and whether something is missing at its end.
#[derive(Clone, Debug, Default)]
pub struct Sanitized {
    pub html: String,
    /// Style sheets for the element of the class [`class`] that has the HTML.
    pub css: String,
    pub is_cut: bool,
}

/// The class of the element around a part of a message.
pub fn class(part: usize) -> String {
    format!("part-{part}")
}

/// Sanitises this part of a message. Takes up to a second for hostile texts: not for async workers.
pub fn sanitize(html: &str, part: usize, images: &Arc<Images>) -> Sanitized {
    let outline = outline(html);
    let css = sheet::filter(&outline.sheets, &format!(".{}", class(part)), |url| images.address(url));
    Sanitized { html: clean(&outline.html, images), css, is_cut: outline.is_cut }
}

fn clean(html: &str, images: &Arc<Images>) -> String {
    let images = images.clone();
    let mut builder = Builder::empty();
    builder
        .tags(elements().collect())
        .clean_content_tags(DROPPED.into_iter().collect())
        .tag_attributes(HashMap::new())
        .generic_attributes(attributes().collect())
        .url_schemes(LINKS.into_iter().chain(IMAGES).collect::<HashSet<_>>())
        .url_relative(UrlRelative::Custom(Box::new(fragment)))
        .link_rel(Some("noopener noreferrer"))
        .set_tag_attribute_value("a", "target", "_blank")
        .attribute_filter(move |element, attribute, value| attribute_value(&images, element, attribute, value));
    builder.clean(html).to_string()
}

fn attribute_value<'u>(images: &Images, element: &str, attribute: &str, value: &'u str) -> Option<Cow<'u, str>> {
    match (element, attribute) {
        ("img", "src") | ("table" | "tbody" | "thead" | "tfoot" | "tr" | "td" | "th", "background") => {
            images.address(value).map(Cow::Owned)
        }
        (_, "src" | "background") => None,
        ("a", "href") => link(value).map(Cow::Owned),
        (_, "href") => None,
        (_, "style") => {
            Some(style::filter(value, |url| images.address(url))).filter(|kept| !kept.is_empty()).map(Cow::Owned)
        }
        _ => Some(Cow::Borrowed(value)),
    }
}

/// The only relative URL that stays is one within the message. ammonia asks after [`attribute_value`].
fn fragment(url: &str) -> Option<Cow<'_, str>> {
    url.starts_with('#').then_some(Cow::Borrowed(url))
}

/// As browsers write it: hosts that look like others show their ASCII form (RFC 3492).
fn link(value: &str) -> Option<String> {
    if let Some(fragment) = fragment(value.trim()) {
        return Some(fragment.into_owned());
    }
    let url = Url::parse(value.trim()).ok()?;
    LINKS.contains(&url.scheme()).then(|| url.into())
}

#[cfg(test)]
#[path = "sanitize_tests.rs"]
mod tests;
