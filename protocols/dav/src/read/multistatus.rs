//! Writes the `response` elements of a multistatus (RFC 4918 section 13).

use crate::error::Error;
use crate::response::status_line;
use crate::xml::{Name, Writer};

/// The properties of one resource, by their status.
#[derive(Default)]
pub(super) struct Propstats<'a> {
    pub found: Writer,
    pub missing: Vec<&'a Name>,
    pub failed: Vec<(&'a Name, Error)>,
}

impl Propstats<'_> {
    /// A property whose value is text.
    pub fn text(&mut self, name: &Name, text: &str) {
        self.found.open(name);
        self.found.text(text);
        self.found.close(name);
    }

    /// Writes the response. It has at least one `propstat`, and that with 200 comes first.
    pub fn write(mut self, out: &mut Writer, href: &str, is_minimal: bool) {
        if is_minimal {
            self.missing.clear();
        }
        open(out, href);
        if self.found.size() > 0 || (self.missing.is_empty() && self.failed.is_empty()) {
            out.raw("<d:propstat><d:prop>");
            out.append(&self.found.into_bytes());
            out.raw("</d:prop><d:status>HTTP/1.1 200 OK</d:status></d:propstat>");
        }
        if !self.missing.is_empty() {
            out.raw("<d:propstat><d:prop>");
            self.missing.iter().for_each(|name| out.empty(name));
            out.raw("</d:prop><d:status>HTTP/1.1 404 Not Found</d:status></d:propstat>");
        }
        for (name, error) in &self.failed {
            out.raw("<d:propstat><d:prop>");
            out.empty(name);
            out.raw("</d:prop>");
            status(out, error);
            out.raw("</d:propstat>");
        }
        out.raw("</d:response>");
    }
}

/// A response with a status instead of properties.
pub(super) fn failure(out: &mut Writer, href: &str, error: &Error) {
    open(out, href);
    status(out, error);
    out.raw("</d:response>");
}

/// The condition of a report that has more results than its limit (RFC 6578 section 3.6, RFC 6352 section 8.6.2).
pub(super) fn over_limit() -> Error {
    Error::precondition(507, Name::dav("number-of-matches-within-limits"), "There are more results than the limit.")
}

fn open(out: &mut Writer, href: &str) {
    out.raw("<d:response><d:href>");
    out.text(href);
    out.raw("</d:href>");
}

fn status(out: &mut Writer, error: &Error) {
    out.raw("<d:status>");
    out.raw(&status_line(error.status()));
    out.raw("</d:status>");
    if let Some(condition) = error.element() {
        out.element(&condition);
    }
}
