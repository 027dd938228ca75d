//! The From address and Message-ID of an arriving message, for the log and the trace. Users know a message by these,
//! and rarely by its envelope sender.

use crate::limits::{LOGGED_NAME_CHARS_MAX, LOGGED_NAMES_HEADER_BYTES_MAX};
use protocols_base::mime::{Address, addresses, fields};

/// Both are the sender's claims, and absent until the header section has ended.
#[derive(Default)]
pub(crate) struct HeaderNames {
    pub from: Option<String>,
    /// Without angle brackets.
    pub message_id: Option<String>,
    header: Vec<u8>,
    has_ended: bool,
}

impl HeaderNames {
    /// Those of a complete header section.
    pub fn of(header: &[u8]) -> HeaderNames {
        let mut names = HeaderNames::default();
        names.push(header);
        names.end_header();
        names
    }

    /// The next bytes of the message.
    pub fn push(&mut self, bytes: &[u8]) {
        if !self.has_ended {
            let room = LOGGED_NAMES_HEADER_BYTES_MAX - self.header.len();
            self.header.extend_from_slice(bytes.get(..room).unwrap_or(bytes));
        }
    }

    /// The start of the header section, until it ends.
    pub fn header(&self) -> &[u8] {
        &self.header
    }

    pub fn end_header(&mut self) {
        self.has_ended = true;
        let header = std::mem::take(&mut self.header);
        let value = |name| fields(&header).find(|field| field.is(name)).map(|field| field.value);
        let from = value("From").and_then(|value| addresses(value).iter().find_map(Address::address));
        self.from = from.as_deref().map(shortened);
        self.message_id = value("Message-ID").map(|value| {
            let value = String::from_utf8_lossy(value);
            shortened(value.split(['<', '>']).nth(1).unwrap_or(&value).trim())
        });
    }
}

fn shortened(text: &str) -> String {
    text.chars().take(LOGGED_NAME_CHARS_MAX).collect()
}
