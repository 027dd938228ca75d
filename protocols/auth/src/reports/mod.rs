//! Reports between mail hosts: how the mail of a domain fared with DMARC (RFC 9990), and the TLS of sessions with its hosts (RFC 8460).
//!
//! ```text
//! sending:   dmarc, tls (what was counted → a file) → message (the mail that carries it) → destination (where it goes)
//! receiving: received (a mail → its attachment → the file) → dmarc, tls (the file → Summary)
//! ```
//! Nothing here asks the DNS or counts anything.

mod destination;
pub mod dmarc;
mod message;
mod received;
mod summary;
pub mod tls;
mod utf8;

pub use destination::{Destination, Way, destinations, tls_destinations};
pub use message::{Envelope, compose};
pub use received::{read_mail, read_packed, reporter, unreadable};
pub use summary::{Kind, Source, Summary, Unreadable};

use flate2::Compression;
use flate2::read::GzEncoder;
use std::io::Read as _;

/// The period of a report in UTC seconds, both ends included.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Period {
    /// Its first second.
    pub begin: u64,
    /// Its last second.
    pub end: u64,
}

/// Who reports, and on whom.
#[derive(Clone, Copy, Debug)]
pub struct Author<'a> {
    /// The domain that reports, in A-labels.
    pub submitter: &'a str,
    /// The domain that the report is about, in A-labels.
    pub domain: &'a str,
    /// The period.
    pub period: Period,
    /// Letters and digits, the same whenever this report is composed.
    pub unique: &'a str,
}

impl Author<'_> {
    /// Where people who have questions write to.
    pub fn contact(&self) -> String {
        format!("postmaster@{}", self.submitter)
    }

    /// RFC 9990 section 3.5.2 and RFC 8460 section 5.1.
    fn file_name(&self, extension: &str) -> String {
        let Author { submitter, domain, period, unique } = self;
        format!("{submitter}!{domain}!{}!{}!{unique}.{extension}", period.begin, period.end)
    }
}

/// Compresses a file.
pub fn gzip(file: &[u8]) -> Vec<u8> {
    let mut packed = Vec::new();
    // Memory takes everything.
    let _ = GzEncoder::new(file, Compression::default()).read_to_end(&mut packed);
    packed
}
