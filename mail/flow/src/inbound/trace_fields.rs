//! The top of a message, which is written last: trace fields that tell what was found out about the sender, and, where content filters may
//! change it, the whole header section.

use cluster::HEAD_BYTES;
use mail_core::body::Head;
use protocols_auth::authentication::{self, Results};
use protocols_base::mime::with_plain_from;
use protocols_smtp::milter::{Change, edit};
use std::io;

/// What of a message is written last.
pub enum Top {
    /// Nothing: the trace fields are known before the message.
    Nothing,
    /// Return-Path and the spam filter's verdict, into reserved bytes; nothing for hosts outside.
    Verdict,
    /// Return-Path and Authentication-Results, into bytes that are reserved for them.
    Trace,
    /// The header section too, which is in memory until then.
    Header(Header),
}

/// A header section that content filters may change.
pub struct Header {
    /// The Received field of this host, which filters do not see.
    pub received: String,
    /// The section as it came, without the empty line.
    pub section: Vec<u8>,
    /// Whether the rest of the message follows.
    pub is_complete: bool,
    /// Whether its authors are checked by DMARC.
    pub is_checked: bool,
}

/// The fields that complete one body.
pub enum Above {
    /// It is complete.
    Nothing,
    /// They fill its reserved bytes.
    Head(Box<Head>),
    /// It is copied below them.
    Copied(Vec<u8>),
}

impl Top {
    /// `first`, then the results (RFC 8601 section 4), which are shortened to fit into reserved bytes.
    ///
    /// # Errors
    /// When `first` leaves no room for them.
    pub fn above(
        &self,
        first: &str,
        hostname: &str,
        results: Option<&Results>,
        changes: &[Change],
    ) -> io::Result<Above> {
        match self {
            Top::Nothing | Top::Verdict => Ok(Above::Nothing),
            Top::Header(header) => Ok(Above::Copied(header.finish(first, hostname, results, changes))),
            Top::Trace => authentication::head(HEAD_BYTES, first, hostname, results)
                .and_then(|(fields, filled)| Above::head(fields, filled))
                .ok_or_else(|| io::Error::other("the message's trace headers are too long")),
        }
    }
}

impl Above {
    /// `first` and the results in full, for a body with reserved bytes. Delivery acts on both, so a long sender address
    /// must not push them out: it costs a copy instead.
    pub fn unabridged(first: String, hostname: &str, results: Option<&Results>) -> Above {
        let fields = first + &results.map(|results| authentication::field(hostname, results)).unwrap_or_default();
        let filled = (fields.len() <= HEAD_BYTES).then(|| authentication::padded(fields.clone(), HEAD_BYTES));
        let head = filled.and_then(|filled| Above::head(fields.clone(), filled));
        head.unwrap_or_else(|| Above::Copied(fields.into_bytes()))
    }

    fn head(fields: String, filled: Vec<u8>) -> Option<Above> {
        Some(Above::Head(Box::new(Head { fields: fields.into_bytes(), filled: filled.try_into().ok()? })))
    }
}

impl Header {
    /// The whole section, from its trace fields on (RFC 8601 section 4: the results stand above the trace fields of this host). `above` are
    /// fields that come first.
    fn finish(&self, above: &str, hostname: &str, results: Option<&Results>, changes: &[Change]) -> Vec<u8> {
        let results = results.map(|results| authentication::field(hostname, results)).unwrap_or_default();
        let (added, section) = edit(&self.section, changes);
        // Only now: filters verify signatures too.
        let section = if self.is_checked { with_plain_from(&section) } else { section };
        let fields = format!("{above}{results}{added}{}", self.received);
        [fields.into_bytes(), section].concat()
    }
}
