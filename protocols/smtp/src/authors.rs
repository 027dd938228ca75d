//! Repairs the From field of a submitted message. It decides nothing: the caller checks the repaired header section,
//! and sends exactly what it checked.

use protocols_base::address::Address as EnvelopeAddress;
use protocols_base::mime::write::{field, mailbox};
use protocols_base::mime::{Address, addresses, decode_text, fields, unfold, with_quoted_from};

/// The header section with its sloppy From fields rewritten; `domain` completes a name such as `root`. A field whose
/// meaning is in doubt stays as it is. quirk_sloppy_from.
pub fn with_repaired_from(header: &[u8], domain: &str) -> Vec<u8> {
    let mut repaired = Vec::with_capacity(header.len());
    for old in fields(header) {
        let words = if old.is("From") { repair(old.value, domain) } else { None };
        match words {
            Some(words) => repaired.extend_from_slice(field("From", &words).as_bytes()),
            None => repaired.extend_from_slice(old.whole),
        }
    }
    with_quoted_from(&repaired)
}

/// The words of the new value.
fn repair(value: &[u8], domain: &str) -> Option<Vec<String>> {
    let (name, address) = match addresses(value).as_slice() {
        [only] if lacks_domain(only) => {
            let text = only.mailbox.as_ref()?.decoded();
            match addresses(text.as_bytes()).as_slice() {
                // `root (Cron Daemon)`
                [inner] if lacks_domain(inner) && !text.contains([' ', '@']) => {
                    (only.decoded_name(), EnvelopeAddress::from_parts(&text, domain).ok()?)
                }
                // The address, with or without a name, as an encoded word.
                [inner] => (inner.decoded_name().or_else(|| only.decoded_name()), complete_address(inner)?),
                _ => return None,
            }
        }
        // `Miller, Ann <ann@example.org>`
        [before @ .., last] if !before.is_empty() && before.iter().all(lacks_domain) => {
            (Some(unquoted_name(value)?), complete_address(last)?)
        }
        _ => return None,
    };
    // The client may not have asked for SMTPUTF8.
    if address.is_ascii() { mailbox(name.as_deref(), &address.to_string()) } else { None }
}

fn lacks_domain(address: &Address) -> bool {
    address.host.as_ref().is_some_and(|host| host.as_bytes().is_empty())
}

fn complete_address(address: &Address) -> Option<EnvelopeAddress> {
    let local_part = std::str::from_utf8(address.mailbox.as_ref()?.as_bytes()).ok()?;
    EnvelopeAddress::from_parts(local_part, std::str::from_utf8(address.host.as_ref()?.as_bytes()).ok()?).ok()
}

/// The text before the angle address, unless it could be read as another address.
fn unquoted_name(value: &[u8]) -> Option<String> {
    let value = unfold(value);
    let name = decode_text(value.get(..memchr::memrchr(b'<', &value)?)?);
    (!name.contains(['@', '<'])).then(|| name.replace('"', ""))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn repaired(from: &str) -> String {
        let header = with_repaired_from(format!("From: {from}\r\n").as_bytes(), "x.test");
        String::from_utf8(header).unwrap()
    }

    #[test]
    fn a_sloppy_author_is_completed_or_quoted() {
        for (from, expected) in [
            ("root", "root@x.test"),
            ("root (Cron Daemon)", "Cron Daemon <root@x.test>"),
            ("Cron Daemon <root>", "Cron Daemon <root@x.test>"),
            ("Miller, Ann <ann@x.test>", "\"Miller, Ann\" <ann@x.test>"),
            ("Shop, Inc.\r\n <ann@x.test>", "\"Shop, Inc.\" <ann@x.test>"),
            ("Art@Work GmbH <ann@x.test>", "\"Art@Work GmbH\" <ann@x.test>"),
            ("=?utf-8?q?ann=40x.test?=", "ann@x.test"),
            ("=?utf-8?q?Ann_=3Cann=40x.test=3E?=", "Ann <ann@x.test>"),
        ] {
            assert_eq!(repaired(from), format!("From: {expected}\r\n"));
        }
    }

    #[test]
    fn no_address_is_hidden_in_a_name() {
        for from in [
            "Ann  <ann@x.test> (as written)",
            "boss@x.test, Ann <ann@x.test>",
            "<boss>, Ann <ann@x.test>",
            "boss, ann@x.test",
            "=?utf-8?q?boss=40x.test?=, Ann <ann@x.test>",
            "=?utf-8?q?ann=40x.test=2C_boss=40x.test?=",
            "Cron Daemon",
        ] {
            assert_eq!(repaired(from), format!("From: {from}\r\n"));
        }
    }
}
