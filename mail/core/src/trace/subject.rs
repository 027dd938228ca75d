//! Matches events with what an operator asks about: an address, a Message-ID, a domain, a host name or an IP address.

use protocols_base::address::split_sub_address;
use serde_json::{Map, Value};
use std::net::IpAddr;

/// In lower case.
pub struct Subject {
    local_part: Option<String>,
    /// The spellings of the domain or host.
    names: Vec<String>,
}

impl Subject {
    /// From the text as typed.
    pub fn new(text: &str) -> Subject {
        let text = text.to_lowercase();
        let (local_part, name) = text.rsplit_once('@').unwrap_or(("", &text));
        // As pasted from a zone file or a Received header.
        let literal = name.trim_matches(['[', ']']).trim_start_matches("ipv6:");
        let absolute = name.strip_suffix('.');
        let mut names = match literal.parse::<IpAddr>() {
            Ok(address) => vec![name.to_owned(), address.to_canonical().to_string()],
            Err(_) => vec![name.to_owned(), idna::domain_to_unicode(name).0],
        };
        names.extend(idna::domain_to_ascii(name));
        names.extend(absolute.map(str::to_owned));
        names.retain(|name| !name.is_empty());
        names.dedup();
        Subject { local_part: (!local_part.is_empty()).then(|| local_part.to_owned()), names }
    }

    /// Whether it is a word in a field of the event, which is a JSON object.
    pub fn is_in(&self, event: &str) -> bool {
        let event = event.to_lowercase();
        let has = |text: &String| event.contains(text);
        // Most events are ruled out without parsing.
        if !self.local_part.iter().all(has) || !self.names.iter().any(has) {
            return false;
        }
        let fields: Map<String, Value> = serde_json::from_str(&event).unwrap_or_default();
        fields.values().filter_map(Value::as_str).flat_map(str::split_whitespace).any(|word| self.matches(word))
    }

    /// An address also matches its sub-addresses, and a domain its addresses.
    pub fn matches(&self, word: &str) -> bool {
        let (local_part, name) = word.rsplit_once('@').unwrap_or(("", word));
        self.names.iter().any(|own| own == name)
            && self.local_part.iter().all(|own| own == local_part || own == split_sub_address(local_part).0)
    }
}
