//! The registered domains that a message links to. The frame does not warn of a link whose text names another host of
//! the same domain.

use super::sanitize::Sanitized;
use super::tokens::{Token, Tokens};
use ammonia::Url;
use mail_api::mail::RemoteContent;
use std::collections::BTreeSet;

/// The domains with spaces between them. They have no character that needs an escape in HTML.
pub fn linked(parts: &[Sanitized], remote: &dyn RemoteContent) -> String {
    let mut sites = BTreeSet::new();
    for token in parts.iter().flat_map(|part| Tokens::new(&part.html)) {
        let Token::Start("a", attributes) = token else { continue };
        let url = attributes.iter().find(|(key, _)| *key == "href").and_then(|(_, href)| Url::parse(href).ok());
        let host = url.as_ref().and_then(Url::domain).filter(|host| is_plain(host));
        sites.extend(host.map(|host| remote.owned_domain(host).to_owned()));
    }
    Vec::from_iter(sites).join(" ")
}

fn is_plain(host: &str) -> bool {
    host.bytes().all(|octet| octet.is_ascii_alphanumeric() || b".-_".contains(&octet))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::images::tests::images;
    use crate::message::sanitize::sanitize;
    use mail_api::fake::FakeNode;

    #[test]
    fn each_linked_domain_is_listed_once_and_cannot_end_its_attribute() {
        let html = "<a href=https://link.brand.example/x>a</a><a href=//b.example>b</a><a href=http://192.0.2.1>c</a>\
                    <a href='https://x\"y.example'>d</a><a href=http://BRAND.example>e</a><a href=webcal://a.c.example>";
        let parts = [sanitize(html, 0, &images(false).into())];
        assert_eq!(linked(&parts, &FakeNode::default()), "brand.example c.example");
    }
}
