//! Makes sure that readers see the authors that were checked.
//!
//! DMARC and send-as check the addresses that our parser finds in From, but a mail program may find others in a broken
//! field. So a field without a [safe form](super::plain) is written again from what we have found:
//! `ann@bank.example via Forum <list@forum.example>` gets its name quoted.

use super::plain::{Tolerance, is_plain, plain_address};
use super::{Address, addresses};
use crate::limits::mime::ADDRESSES_MAX;
use crate::mime::header::{Field, fields, unfold};
use crate::mime::write;
use memchr::memrchr;

/// Stands in a field that has no usable address (RFC 2606 section 2).
const NO_ADDRESS: &str = "unknown@invalid";

/// The entries of a From field. Text without a domain that holds addresses, as an encoded word can, counts as those.
pub fn claimed_authors(value: &[u8]) -> Vec<Address> {
    let unwrapped = |entry: Address| {
        let lacks_domain = entry.host.as_ref().is_some_and(|host| host.is_empty());
        let text = entry.mailbox.as_ref().filter(|_| lacks_domain).map(|text| text.decoded());
        match text.filter(|text| text.contains('@')) {
            Some(text) => {
                let named = |inner: Address| Address { name: inner.name.or_else(|| entry.name.clone()), ..inner };
                addresses(text.as_bytes()).into_iter().take(ADDRESSES_MAX).map(named).collect()
            }
            None => vec![entry],
        }
    };
    addresses(value).into_iter().flat_map(unwrapped).take(ADDRESSES_MAX).collect()
}

/// The start of another host's message, in which only [`claimed_authors`] can be taken for authors. `X-Original-From`
/// keeps a field that is replaced.
///
/// That breaks signatures, which forwarded mail needs. So a signed message keeps a name that can be taken for no
/// address at a real domain.
pub fn with_plain_from(start: &[u8]) -> Vec<u8> {
    let is_signed = fields(start).any(|field| field.is("DKIM-Signature"));
    replaced(start, if is_signed { Tolerance::AtInName } else { Tolerance::SloppyName }, |old| {
        let new = from_field(&claimed_authors(old.value));
        Some([new.as_bytes(), b"X-Original-From:", old.value].concat())
    })
}

/// The same for a submitted header section, which is not signed yet, so any broken name is quoted. A field with an
/// entry that is no address stays: see [`ambiguous_from`].
pub fn with_quoted_from(header: &[u8]) -> Vec<u8> {
    replaced(header, Tolerance::Strict, |old| {
        let entries = sloppy_entry(old.value).map_or_else(|| addresses(old.value), |entry| vec![entry]);
        let mut mailboxes = entries.iter().filter(|entry| !entry.is_group_marker()).peekable();
        let is_complete = mailboxes.peek().is_some() && mailboxes.all(|entry| usable_address(entry).is_some());
        is_complete.then(|| from_field(&entries).into_bytes())
    })
}

/// The only address of a value such as `Eve :-) <eve@shop.example>`, with all the text before it as its name.
fn sloppy_entry(value: &[u8]) -> Option<Address> {
    let value = unfold(value);
    let (name, address) = value.split_at(memrchr(b'<', &value)?);
    let entry = addresses(address).into_iter().next().filter(|_| is_plain(&value, Tolerance::SloppyName))?;

    // A single quote is an inch.
    let is_paired = name.iter().filter(|octet| **octet == b'"').count().is_multiple_of(2);
    let name = Vec::from_iter(name.trim_ascii().iter().copied().filter(|octet| !is_paired || *octet != b'"'));
    (!name.contains(&b'<')).then(|| Address { name: Some(name.as_slice().into()), ..entry })
}

/// Whether all parsers find the same addresses in the value of a field.
pub fn is_unambiguous(value: &[u8]) -> bool {
    is_plain(value, Tolerance::SloppyName)
}

/// The value of the first From field in which another parser could find other addresses than ours.
pub fn ambiguous_from(header: &[u8]) -> Option<String> {
    let tolerance = tolerance_in(header, Tolerance::SloppyName);
    let field = fields(header).find(|field| field.is("From") && !is_plain(field.value, tolerance))?;
    Some(String::from_utf8_lossy(&unfold(field.value)).into_owned())
}

fn tolerance_in(header: &[u8], for_one_field: Tolerance) -> Tolerance {
    if fields(header).filter(|field| field.is("From")).count() > 1 { Tolerance::Strict } else { for_one_field }
}

/// Offers each ambiguous From field to `replace`. What follows the header section is kept.
fn replaced(start: &[u8], tolerance: Tolerance, replace: impl Fn(&Field<'_>) -> Option<Vec<u8>>) -> Vec<u8> {
    let tolerance = tolerance_in(start, tolerance);
    let (mut new, mut end) = (Vec::with_capacity(start.len()), 0);
    for old in fields(start) {
        end += old.whole.len();
        let replacement = if old.is("From") && !is_plain(old.value, tolerance) { replace(&old) } else { None };
        new.extend_from_slice(replacement.as_deref().unwrap_or(old.whole));
    }

    new.extend_from_slice(&start[end..]);
    new
}

fn usable_address(entry: &Address) -> Option<String> {
    plain_address(entry).filter(|address| write::mailbox(None, address).is_some())
}

/// An entry without a usable address becomes a part of the next name.
fn from_field(entries: &[Address]) -> String {
    let (mut mailboxes, mut name) = (Vec::new(), Vec::new());
    for entry in entries {
        name.extend(entry.decoded_name());
        match usable_address(entry) {
            Some(address) => mailboxes.push((std::mem::take(&mut name), address)),
            None => name.extend(entry.address().or_else(|| entry.mailbox.as_ref().map(|group| group.decoded()))),
        }
    }
    if mailboxes.is_empty() {
        mailboxes.push((name, NO_ADDRESS.to_owned()));
    }

    let mut words = Vec::<String>::new();
    for (name, address) in mailboxes {
        if let Some(last) = words.last_mut() {
            last.push(',');
        }
        let name = crate::mime::decode_text(name.join(" ").as_bytes());
        words.extend(write::mailbox(Some(&name), &address).into_iter().flatten());
    }
    write::field("From", &words)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn stored(header: &str) -> String {
        String::from_utf8(with_plain_from(header.as_bytes())).unwrap()
    }

    #[test]
    fn ordinary_fields_keep_their_bytes() {
        for from in [
            "ann@x.test (Ann (at) home)",
            "\"ann@bank.test \\\"via\\\" Forum\"\r\n <list@x.test>, J. Doe <\"j d\"@x.test>",
            "=?utf-8?B?YW5uQGJhbmsudGVzdA==?= <list@x.test>",
            "=?iso-8859-1?Q?J=F6rg_(Sales)?= <j@x.test>",
            "=?utf-8?Q?M=C3=BCller,_J=C3=B6rg?= <j@x.test>",
            "=?UTF-8?B?TcO8bGxlcg==?=, Hans <h@x.test>",
            "Ann@X.test <ann@x.test>",
            "Miller, Ann [Shop] <ann@x.test>;",
            "Jörg <jörg@bücher.test>",
            "root@my_host, <a..b@[IPv6:::1]>",
            "MAILER-DAEMON",
            "<>",
        ] {
            let message = format!("From: {from}\r\n\r\nFrom: a@x b@y\r\n");
            assert_eq!(stored(&message), message);
        }
    }

    #[test]
    fn an_ambiguous_field_is_written_again() {
        for (from, expected) in [
            ("ann@bank.test via Forum <list@x.test>", "\"ann@bank.test via Forum\" <list@x.test>"),
            ("Art@Work GmbH <info@x.test>", "\"Art@Work GmbH\" <info@x.test>"),
            ("<a@x.test> Bank <b@bank.test>", "a@x.test, Bank <b@bank.test>"),
            ("<a@x.test> \"b@bank.test\"", "a@x.test"),
            ("\"b@bank.test\" <a@x.test.>", "\"b@bank.test\" <a@x.test>"),
            ("=?utf-7?q?b?=, Ann <a@x.test>", "b Ann <a@x.test>"),
            ("a@bank.te st", "a@bank.te"),
            ("a@bank.test .x.test", "a@bank.test.x.test"),
            ("=?utf-8?q?Bank_=3Cb=40bank.test=3E?=", "Bank <b@bank.test>"),
            ("a@=?utf-8?q?bank.test?=", "\"a@bank.test\" <unknown@invalid>"),
            ("\"b@bank.test\":;", "\"b@bank.test\" <unknown@invalid>"),
        ] {
            let expected = format!("From: {expected}\r\nX-Original-From: {from}\r\nTo: c\r\n\r\ntext");
            assert_eq!(stored(&format!("From: {from}\r\nTo: c\r\n\r\ntext")), expected);
        }
    }

    #[test]
    fn a_signature_is_broken_only_for_a_name_with_a_domain() {
        for (name, stays) in [("Art@Work GmbH", true), ("Ann @ Shop Ltd.", true), ("ann@bank.test via Forum", false)] {
            let header = format!("DKIM-Signature: v=1\r\nFrom: {name} <a@x.test>\r\n");
            assert_eq!(stored(&header) == header, stays, "{name}");
        }
    }

    #[test]
    fn no_author_hides_in_a_second_field_or_behind_the_parsers_bound() {
        assert!(stored("From: \" <a@x.test>\r\nFrom: \"<b@bank.test>, \" <a@x.test>\r\n").starts_with("From: a@x"));
        let many = format!("From: {}boss@x.test\r\n", "a@x.test,".repeat(ADDRESSES_MAX));
        assert!(!String::from_utf8(with_quoted_from(many.as_bytes())).unwrap().contains("boss"));
    }

    #[test]
    fn a_submitted_field_without_an_address_stays_ambiguous() {
        for (from, is_ambiguous) in [("Art@Work <a@x.test>", false), ("(b@x.test)", true), ("\"b@x.test\":;", true)] {
            let header = with_quoted_from(format!("From: {from}\r\n").as_bytes());
            assert_eq!(ambiguous_from(&header).as_deref(), is_ambiguous.then_some(from));
        }
    }

    #[test]
    fn a_submitted_name_is_quoted_whole() {
        for (name, expected) in [
            ("Eve [Sales]", r#""Eve [Sales]""#),
            (r#""Eve" [Sales]"#, r#""Eve [Sales]""#),
            ("Eve :-)", r#""Eve :-)""#),
            (r#"27" Monitors"#, r#""27\" Monitors""#),
            ("Eve  (Sales)", "Eve  (Sales)"),
        ] {
            let header = with_quoted_from(format!("From: {name} <eve@x.test>\r\n").as_bytes());
            assert_eq!(String::from_utf8(header).unwrap(), format!("From: {expected} <eve@x.test>\r\n"));
        }
    }

    proptest! {
        #[test]
        fn a_stored_field_is_plain_and_has_only_claimed_authors(
            from in r#"(a|@|x\.test|a@y\.test|<a@z\.test>|[<>()",;:\\. \[\]]|=\?utf-8\?q\?|=40|\?=|ü|\x00){0,12}"#,
        ) {
            let header = with_plain_from(format!("From: {from}\r\n").as_bytes());
            prop_assert_eq!(ambiguous_from(&header), None);

            let mut claimed = Vec::from_iter(claimed_authors(from.as_bytes()).iter().filter_map(Address::address));
            claimed.push(NO_ADDRESS.to_owned());
            for author in addresses(fields(&header).next().unwrap().value).iter().filter_map(Address::address) {
                prop_assert!(!author.contains('@') || claimed.iter().any(|it| it.trim_end_matches('.') == author), "{}", author);
            }
        }
    }
}
