//! Recognises the From fields in which all mail programs find the same addresses.
//!
//! Parsers repair broken syntax in different ways. In `a@bank.example <b@shop.example>` Python takes the first address
//! and Roundcube the second, and `a@bank.exa mple` is at bank.example for some. Imitating them all is impossible, so
//! this is a list of safe forms instead. `tests/tests/clients/one_author.rs` gives those to other parsers.

use memchr::{memchr, memmem, memrchr};

use super::{Address, addresses};
use crate::address::normalise_domain;
use crate::mime::encoded_word::EncodedWord;
use crate::mime::structured::comment_length;

/// Which departures from the grammar a field may have.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Tolerance {
    /// None. Some readers join repeated fields, so an open quote would reach into the next one.
    Strict,
    /// Any text around a single address, if it holds no other.
    SloppyName,
    /// Also an `@` in that text, if no domain follows it, as in `Art@Work GmbH`.
    AtInName,
}

/// Whether the value has a safe form, and our own parser finds exactly its addresses.
pub(super) fn is_plain(value: &[u8], tolerance: Tolerance) -> bool {
    let Some(written) = mailbox_list(value).or_else(|| sloppy_mailbox(value, tolerance)) else { return false };
    let has_domain = |entry: &&Address| entry.host.as_ref().is_some_and(|host| !host.is_empty());
    let unquoted = written.iter().map(|address| String::from_utf8_lossy(address).replace('"', ""));
    addresses(value).iter().filter(has_domain).filter_map(Address::address).eq(unquoted)
}

/// The address of an entry in a safe form, if it has one.
pub(super) fn plain_address(entry: &Address) -> Option<String> {
    let (local, host) = (str::from_utf8(entry.mailbox.as_ref()?).ok()?, str::from_utf8(entry.host.as_ref()?).ok()?);
    let host = host.strip_suffix('.').unwrap_or(host);
    let text = if local.bytes().all(is_atom) { format!("{local}@{host}") } else { format!("\"{local}\"@{host}") };
    let is_whole = addr_spec(text.as_bytes())?.1.is_empty();
    is_whole.then_some(text)
}

/// ```abnf
/// mailbox-list = mailbox *("," mailbox)                          ; RFC 5322 section 3.4
/// ```
fn mailbox_list(mut rest: &[u8]) -> Option<Vec<&[u8]>> {
    // In Shift_JIS a backslash can be the second half of a character.
    if rest.contains(&b'\\') && str::from_utf8(rest).is_err() {
        return None;
    }

    let mut found = Vec::new();
    loop {
        let (address, behind) = mailbox(skip_comments(rest)?)?;
        found.push(address);
        match skip_comments(behind)? {
            [] => return Some(found),
            [b',', next @ ..] => rest = next,
            _ => return None,
        }
    }
}

/// The address of the mailbox at the start, and what follows the mailbox.
///
/// ```abnf
/// mailbox = addr-spec / *(word [CFWS]) "<" addr-spec ">"
/// ```
fn mailbox(mut rest: &[u8]) -> Option<(&[u8], &[u8])> {
    if let Some(bare) = addr_spec(rest) {
        return Some(bare);
    }

    while *rest.first()? != b'<' {
        let length = quoted_length(rest).unwrap_or_else(|| run_length(rest, is_atom));
        rest = skip_comments(skip_token(rest, length)?)?;
    }
    let (address, behind) = addr_spec(&rest[1..])?;
    Some((address, behind.strip_prefix(b">")?))
}

/// The address of a value that has at most one, in brackets.
fn sloppy_mailbox(value: &[u8], tolerance: Tolerance) -> Option<Vec<&[u8]>> {
    if tolerance == Tolerance::Strict {
        return None;
    }
    if !value.contains(&b'@') {
        return (!is_encoded(value)).then(Vec::new);
    }

    let bracket = memrchr(b'<', value)?;
    let (address, behind) = addr_spec(&value[bracket + 1..]).filter(|(address, _)| !address.starts_with(b"\""))?;
    let (name, behind) = (value[..bracket].trim_ascii(), behind.strip_prefix(b">")?.trim_ascii());
    let is_safe = if is_encoded(value) {
        // Roundcube takes the decoded text of an entry without an address for one, in charsets that we may not know.
        let splits = name.iter().any(|octet| b",;".contains(octet)) && !has_common_words(name);
        behind.is_empty() && !splits && !name.contains(&b'@') && !decodes_to_at(name)
    } else if let Some(at) = memchr(b'@', name) {
        let has_domain = name.strip_suffix(b".").unwrap_or(name)[at..].contains(&b'.');
        name.eq_ignore_ascii_case(address) || tolerance == Tolerance::AtInName && !has_domain
    } else {
        true
    };
    (is_safe && !behind.contains(&b'@')).then(|| vec![address])
}

/// As in `=?utf-8?q?M=C3=BCller?=, Hans`.
fn has_common_words(name: &[u8]) -> bool {
    let mut rest = name;
    while let Some(start) = memmem::find(rest, b"=?") {
        let Some(word) = EncodedWord::at_start_of(&rest[start..]) else { return false };
        let (whole, behind) = rest[start..].split_at(word.length);
        if !word.is_common() || is_encoded(word.text) || decodes_to_at(whole) {
            return false;
        }
        rest = behind;
    }
    true
}

fn decodes_to_at(text: &[u8]) -> bool {
    crate::mime::decode_text(text).contains('@')
}

/// The address at the start, and what follows it. It has no white space, comments, escapes or encoded words.
fn addr_spec(text: &[u8]) -> Option<(&[u8], &[u8])> {
    let (local, rest) = text.split_at(quoted_length(text).unwrap_or_else(|| run_length(text, is_atom)));
    let domain = rest.strip_prefix(b"@")?;
    let is_simple = |octet: &u8| matches!(octet, b' '..=b'~') && !b"<>\\".contains(octet);
    let is_local_part = match local {
        [b'"', content @ .., b'"'] => content.iter().all(is_simple) && !content.trim_ascii().is_empty(),
        _ => !local.is_empty(),
    };

    let length = domain_length(domain).filter(|_| is_local_part && !is_encoded(local))?;
    Some(text.split_at(local.len() + 1 + length))
}

/// Hosts in private networks have underscores in their names. A final dot makes Python show the display name instead.
fn domain_length(text: &[u8]) -> Option<usize> {
    let is_in_name = |octet: u8| octet.is_ascii_alphanumeric() || b"-._".contains(&octet) || !octet.is_ascii();
    let length = match text {
        [b'[', rest @ ..] => run_length(rest, |octet| octet == b':' || is_in_name(octet)) + 2,
        _ => run_length(text, is_in_name),
    };

    let name = str::from_utf8(text.get(..length)?).ok()?;
    let is_ascii_name = name.is_ascii() && !name.starts_with('[') && !name.split('.').any(str::is_empty);
    (is_ascii_name || normalise_domain(name).is_ok()).then_some(length)
}

/// Skips white space and comments.
fn skip_comments(text: &[u8]) -> Option<&[u8]> {
    let skip_space = |text| run_length(text, |octet| b" \t\r\n".contains(&octet));
    let mut rest = &text[skip_space(text)..];
    while rest.starts_with(b"(") {
        rest = skip_token(rest, comment_length(rest)?)?;
        rest = &rest[skip_space(rest)..];
    }
    Some(rest)
}

/// `None` if the token is empty, has control characters, or begins an encoded word that it does not end: parsers that
/// look for those first would find other quotes and brackets.
fn skip_token(text: &[u8], length: usize) -> Option<&[u8]> {
    let (mut token, rest) = text.split_at(length);
    if token.is_empty() || token.iter().any(|octet| octet.is_ascii_control() && !b"\t\r\n".contains(octet)) {
        return None;
    }

    while let Some(start) = memmem::find(token, b"=?") {
        token = &token[start + EncodedWord::at_start_of(&token[start..])?.length..];
    }
    Some(rest)
}

/// The length of the quoted string at the start, with its quotes.
fn quoted_length(text: &[u8]) -> Option<usize> {
    let mut octets = text.strip_prefix(b"\"")?.iter();
    loop {
        match octets.next()? {
            b'"' => return Some(text.len() - octets.len()),
            b'\\' => _ = octets.next(),
            _ => {}
        }
    }
}

fn run_length(text: &[u8], belongs: impl Fn(u8) -> bool) -> usize {
    text.iter().take_while(|octet| belongs(**octet)).count()
}

/// `atext` (RFC 5322 section 3.2.3, RFC 6532 section 3.2), or a dot.
fn is_atom(octet: u8) -> bool {
    octet.is_ascii_alphanumeric() || b"!#$%&'*+-/=?^_`{|}~.".contains(&octet) || !octet.is_ascii()
}

fn is_encoded(text: &[u8]) -> bool {
    memmem::find(text, b"=?").is_some()
}
