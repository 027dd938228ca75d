//! Which images of a message are shown, and where its frame gets them: parts of the message and, when the reader wants it, images of
//! other servers through the node's proxy. The frame itself never asks another server.

use super::signed_urls::Links;
use crate::limits::REMOTE_IMAGES_MAX;
use ammonia::Url;
use protocols_base::mime::RelatedParts;
use std::collections::HashSet;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

/// The images of one message.
pub struct Images {
    /// `https://mail.example.org`.
    server: String,
    links: Links,
    account: String,
    /// Blobs by Content-ID and Content-Location.
    parts: RelatedParts<String>,
    /// Blobs of the parts that the message has named.
    named: Mutex<HashSet<String>>,
    shows_remote: bool,
    remote: AtomicUsize,
    blocked: AtomicUsize,
}

impl Images {
    pub fn new(
        server: String,
        links: Links,
        account: String,
        parts: RelatedParts<String>,
        shows_remote: bool,
    ) -> Images {
        let (remote, blocked) = (AtomicUsize::new(0), AtomicUsize::new(0));
        Images { server, links, account, parts, named: Mutex::default(), shows_remote, remote, blocked }
    }

    /// The address from which the frame loads an image that the message names; `None` when it does not.
    pub fn address(&self, named: &str) -> Option<String> {
        let named = named.trim();
        if let Some(blob) = self.parts.find(named) {
            self.named.lock().unwrap_or_else(PoisonError::into_inner).insert(blob.clone());
            return Some(self.server.clone() + &self.links.inline(&self.account, blob));
        }
        let scheme = named.split(':').next().unwrap_or_default().to_ascii_lowercase();
        match scheme.as_str() {
            "data" => is_picture(named).then(|| named.to_owned()),
            "http" | "https" => self.remote(named),
            // Without a scheme, but with a host: the page is one of https.
            _ if named.starts_with("//") => self.remote(&format!("https:{named}")),
            _ => None,
        }
    }

    /// Remote images that were not shown.
    pub fn blocked(&self) -> usize {
        self.blocked.load(Ordering::Relaxed)
    }

    /// Blobs of the parts that the message has named until now.
    pub fn named(&self) -> HashSet<String> {
        self.named.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn remote(&self, url: &str) -> Option<String> {
        // As browsers write it, with the host in ASCII.
        let mut url = Url::parse(url).ok().filter(Url::has_host)?;
        url.set_fragment(None);
        let is_shown = self.shows_remote && self.remote.fetch_add(1, Ordering::Relaxed) < REMOTE_IMAGES_MAX;
        let address = is_shown.then(|| self.links.remote(url.as_str())).flatten();
        self.blocked.fetch_add(usize::from(address.is_none()), Ordering::Relaxed);
        Some(self.server.clone() + &address?)
    }
}

/// Pictures in the text itself, in those formats that have no scripts.
fn is_picture(url: &str) -> bool {
    let lower = url.get(..url.len().min(32)).unwrap_or_default().to_ascii_lowercase();
    let kinds = ["png", "jpeg", "jpg", "gif", "webp"];
    kinds.iter().any(|kind| lower.starts_with(&format!("data:image/{kind};base64,")))
}

#[cfg(test)]
pub mod tests {
    use super::*;

    /// Those of a message with a part `a@b` at `https://saved.example/chart.png`, whose blob is `B7`.
    pub fn images(shows_remote: bool) -> Images {
        let mut parts = RelatedParts::default();
        for id in ["a@b", "B7"] {
            parts.add("B7".to_owned(), Some(id), Some("https://saved.example/chart.png"));
        }
        let links = Links::new(b"key", 1_000_000);
        Images::new("https://own.example".to_owned(), links, "A1".to_owned(), parts, shows_remote)
    }

    #[test]
    fn parts_are_shown_and_others_when_they_are_wanted() {
        let (blocked, shown) = (images(false), images(true));
        for images in [&blocked, &shown] {
            for part in ["cid:a@b", "CID:a%40b", "chart.png", "https://saved.example/chart.png"] {
                let address = images.address(part).unwrap();
                assert!(address.starts_with("https://own.example/inline/") && address.ends_with("/A1/B7"), "{address}");
            }
            let picture = "data:image/png;base64,AAAA";
            assert_eq!(images.address(picture).as_deref(), Some(picture));
            let never = [
                "cid:x",
                "data:image/svg+xml;base64,AAAA",
                "data:text/html,x",
                "javascript:x",
                "x.png",
                "file:///x",
                "ftp://a/b",
                "blob:x",
            ];
            for url in never {
                assert_eq!(images.address(url), None, "{url}");
            }
        }
        for url in ["https://a.example/x", " HTTP://a.example", "//a.example/x"] {
            assert_eq!(blocked.address(url), None, "{url}");
            assert!(shown.address(url).unwrap().starts_with("https://own.example/remote/"), "{url}");
        }
        assert_eq!((blocked.blocked(), shown.blocked()), (3, 0));
    }

    #[test]
    fn a_message_has_so_many_remote_images_and_no_more() {
        let images = images(true);
        let shown =
            (0..REMOTE_IMAGES_MAX + 5).filter_map(|number| images.address(&format!("https://a.example/{number}")));
        assert_eq!((shown.count(), images.blocked()), (REMOTE_IMAGES_MAX, 5));
    }
}
