//! The top of a message, which is written last: trace fields that tell what was found out about the sender, and, where content filters may
//! change it, the whole header section.

use protocols::authentication::{self, Results};
use protocols::milter::{Change, edit};

/// What of a message is written last.
pub enum Top {
    /// Nothing: the trace fields are known before the message.
    Nothing,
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
}

impl Header {
    /// The whole section, from its trace fields on (RFC 8601 section 4: the results stand above the trace fields of this host). `above` are
    /// fields that come first.
    pub fn finish(&self, above: &str, hostname: &str, results: Option<&Results>, changes: &[Change]) -> Vec<u8> {
        let results = results.map(|results| authentication::field(hostname, results)).unwrap_or_default();
        let (added, section) = edit(&self.section, changes);
        let fields = format!("{above}{results}{added}{}", self.received);
        [fields.into_bytes(), section].concat()
    }
}
