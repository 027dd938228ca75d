//! What the last check found wrong with the DNS records of a domain. The directory's leader stores it, so that every
//! node can show it without a query.

use model::directory::{registry, view};
use model::{Read, ReadError};
use serde::{Deserialize, Serialize};

/// Stored as JSON; a domain without faults has no row. Each item reads like `MX example.org is missing`.
#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RecordFaults {
    /// Records that mail needs, and that have never been seen right.
    pub unpublished: Vec<String>,
    /// Records that were right.
    pub changed: Vec<String>,
}

impl RecordFaults {
    /// An unreadable row counts as none: the next check replaces it.
    pub fn parse(row: &str) -> RecordFaults {
        serde_json::from_str(row).unwrap_or_default()
    }

    /// `None` without faults.
    pub fn row(&self) -> Option<String> {
        serde_json::to_string(self).ok().filter(|_| *self != RecordFaults::default())
    }

    /// All faults of a domain in one line; `None` if none is known.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn summary(rows: &dyn Read, domain: &str) -> Result<Option<String>, ReadError> {
        let faults = view::setting(rows, &registry::ALERTS_DNS.of(domain))?.map(|row| RecordFaults::parse(&row));
        Ok(faults.map(|faults| [faults.changed, faults.unpublished].concat().join(", ")))
    }

    /// The text of the finding and of the alert about [`Self::changed`].
    pub fn describe_changed(&self, domain: &str) -> Option<String> {
        let list = self.changed.join(", ");
        let text = format!("DNS records are no longer right (see: mailnode dns {domain} --check): {list}");
        (!list.is_empty()).then_some(text)
    }
}
