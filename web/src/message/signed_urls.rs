//! Addresses of images that a message's frame loads. Its requests carry no cookie, so that the address itself has to show that a node
//! made it for somebody who may read the message: it is signed with a key of the cluster, and ends.

use crate::handler::Mail;
use crate::limits::{LINK_PERIOD_SECONDS, REMOTE_URL_BYTES_MAX};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::hmac;
use std::time::SystemTime;

/// What an address leads to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A part of a message.
    Inline,
    /// An image elsewhere, through the proxy.
    Remote,
}

impl Kind {
    /// The folder of such addresses.
    pub fn folder(self) -> &'static str {
        match self {
            Kind::Inline => "/inline/",
            Kind::Remote => "/remote/",
        }
    }
}

/// Makes and checks signed paths.
pub struct Links {
    key: hmac::Key,
    now_seconds: u64,
}

impl Links {
    pub fn new(key: &[u8], now_seconds: u64) -> Links {
        Links { key: hmac::Key::new(hmac::HMAC_SHA256, key), now_seconds }
    }

    /// The path of a part of a message.
    pub fn inline(&self, account: &str, blob: &str) -> String {
        self.path(Kind::Inline, &format!("{account}/{blob}"))
    }

    /// The path of an image elsewhere; `None` when its address is too long.
    pub fn remote(&self, url: &str) -> Option<String> {
        (url.len() <= REMOTE_URL_BYTES_MAX).then(|| self.path(Kind::Remote, &URL_SAFE_NO_PAD.encode(url)))
    }

    /// The same address for hours, so that browsers can keep the image.
    fn path(&self, kind: Kind, target: &str) -> String {
        let until = (self.now_seconds / LINK_PERIOD_SECONDS + 2) * LINK_PERIOD_SECONDS;
        let signature = hmac::sign(&self.key, &signed(kind, until, target));
        format!("{}{until}/{}/{target}", kind.folder(), URL_SAFE_NO_PAD.encode(signature.as_ref()))
    }

    /// How many seconds the address is still good; `None` when it is not, or no node made it.
    pub fn check(&self, kind: Kind, until: u64, signature: &str, target: &str) -> Option<u64> {
        let signature = URL_SAFE_NO_PAD.decode(signature).ok()?;
        hmac::verify(&self.key, &signed(kind, until, target), &signature).ok()?;
        until.checked_sub(self.now_seconds).filter(|left| *left > 0)
    }
}

/// Those that all nodes of the cluster make and honour now.
pub fn of(mail: &Mail) -> Links {
    Links::new(&mail.link_key(), now_seconds())
}

/// Seconds since 1970.
pub fn now_seconds() -> u64 {
    SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs()
}

fn signed(kind: Kind, until: u64, target: &str) -> Vec<u8> {
    format!("{}{until}/{target}", kind.folder()).into_bytes()
}

/// The address that a path of [`Links::remote`] leads to.
pub fn remote_url(target: &str) -> Option<String> {
    String::from_utf8(URL_SAFE_NO_PAD.decode(target).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(links: &Links, kind: Kind, path: &str) -> Option<u64> {
        let mut parts = path.strip_prefix(kind.folder())?.splitn(3, '/');
        let (until, signature, target) = (parts.next()?, parts.next()?, parts.next()?);
        links.check(kind, until.parse().ok()?, signature, target)
    }

    #[test]
    fn an_address_is_good_on_every_node_for_some_hours_and_for_one_thing() {
        let (now, later) = (Links::new(b"key", 1_000_000), Links::new(b"key", 1_000_000 + 2 * LINK_PERIOD_SECONDS));
        let path = now.remote("https://a.example/x?y").unwrap();
        assert!(check(&now, Kind::Remote, &path).is_some_and(|left| left > LINK_PERIOD_SECONDS));
        assert_eq!(remote_url(path.rsplit('/').next().unwrap()).as_deref(), Some("https://a.example/x?y"));
        assert_eq!(check(&later, Kind::Remote, &path), None);
        assert_eq!(check(&Links::new(b"other", 1_000_000), Kind::Remote, &path), None);
        assert_eq!(check(&now, Kind::Inline, &path.replace("/remote/", "/inline/")), None);
        let inline = now.inline("A1", "B2");
        assert!(check(&now, Kind::Inline, &inline).is_some());
        assert_eq!(check(&now, Kind::Inline, &inline.replace("A1/", "A2/")), None);
        assert!(now.remote(&"x".repeat(REMOTE_URL_BYTES_MAX + 1)).is_none());
    }
}
