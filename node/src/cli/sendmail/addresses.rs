//! Addresses of arguments and header fields, as texts for the envelope. One that is not valid is passed on, so that
//! the node bounces it and the other recipients get the message.

use super::commas::{names_with_at, with_commas};
use super::status::{Fault, Status};
use node_server::limits::spool::RECIPIENTS_MAX;
use protocols_base::address::Address;
use protocols_base::limits::mime::ADDRESSES_MAX;
use protocols_base::mime;
use std::collections::BTreeSet;

/// The addresses of a list in the syntax of RFC 5322 section 3.4. Those without a domain stay so.
pub fn of_list(value: &[u8]) -> Result<Vec<String>, Fault> {
    let entries = mime::addresses(&with_commas(value));
    // The parser stops there.
    if entries.len() >= ADDRESSES_MAX {
        return Err(Fault::new(
            Status::DataError,
            format!("too many recipients (limit: {RECIPIENTS_MAX} per message)"),
        ));
    }
    let found: Vec<String> = entries.iter().filter_map(text).collect();
    for address in taken_for_names(value, &found) {
        let warning = format!("{address} is taken for part of a name; if it is an address, put a comma after it");
        super::warn("sendmail", &warning);
    }
    Ok(found)
}

/// The addresses in unquoted names, except those that were `found` in the list too.
fn taken_for_names(value: &[u8], found: &[String]) -> Vec<String> {
    let mut seen: BTreeSet<String> = found.iter().map(|address| address.to_lowercase()).collect();
    let entries = names_with_at(value).into_iter().flat_map(|name| mime::addresses(&with_commas(name)));
    let has_domain = |entry: &mime::Address| entry.host.as_ref().is_some_and(|host| !host.as_bytes().is_empty());
    let addresses = entries.filter(has_domain).filter_map(|entry| text(&entry));
    addresses.filter(|address| seen.insert(address.to_lowercase())).collect()
}

/// Those of To, Cc and Bcc; in a message that is resent, those of the Resent- fields instead.
pub fn of_header(header: &[u8]) -> Result<Vec<String>, Fault> {
    let is_resent = mime::fields(header)
        .any(|field| field.name.get(..7).is_some_and(|start| start.eq_ignore_ascii_case(b"Resent-")));
    let names = if is_resent { ["Resent-To", "Resent-Cc", "Resent-Bcc"] } else { ["To", "Cc", "Bcc"] };
    let mut found = Vec::new();
    for field in mime::fields(header).filter(|field| names.iter().any(|name| field.is(name))) {
        found.extend(of_list(field.value)?);
    }
    Ok(found)
}

pub fn without_repeats(mut addresses: Vec<String>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    addresses.retain(|address| seen.insert(address.clone()));
    addresses
}

/// `None` for a group's markers and for `<>`.
fn text(entry: &mime::Address) -> Option<String> {
    let (local, host) = (entry.mailbox.as_ref()?.as_bytes(), entry.host.as_ref()?.as_bytes());
    let (Ok(local), Ok(host)) = (std::str::from_utf8(local), std::str::from_utf8(host)) else {
        // A guessed encoding could name another mailbox. Two @ make sure that it bounces.
        return Some(format!("{}@@{}", local.escape_ascii(), host.escape_ascii()));
    };
    let host = host.strip_suffix('.').unwrap_or(host);
    match Address::from_parts(local, host) {
        Ok(address) => Some(address.to_string()),
        Err(_) if host.is_empty() && local.is_empty() => None,
        Err(_) if host.is_empty() && !local.contains('@') => Some(local.to_owned()),
        Err(_) => Some(format!("{local}@{host}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_give_their_addresses() {
        let cases: [(&[u8], &[&str]); 7] = [
            (b"root,ann@A.test.", &["root", "ann@a.test"]),
            (b"ann bob, c@a.test d@a.test", &["ann", "bob", "c@a.test", "d@a.test"]),
            (b"Team: J\xfcrgen <j@a.test>,\r\n =?utf-8?q?Lee,_Ann?= <ann@a.test>;", &["j@a.test", "ann@a.test"]),
            (b"\"a b\"@a.test, root (Cron Daemon)", &["\"a b\"@a.test", "root"]),
            (b"undisclosed-recipients:;", &[]),
            (b"<>", &[]),
            (b"j\xfc@a.test", &["j\\xfc@@a.test"]),
        ];
        for (list, expected) in cases {
            assert_eq!(of_list(list).unwrap(), expected);
        }
        assert_eq!(of_list("a,".repeat(ADDRESSES_MAX + 1).as_bytes()).unwrap_err().status, Status::DataError);
    }

    #[test]
    fn a_missing_comma_loses_no_address() {
        for list in [
            "<a@x.test> <b@x.test><c@x.test>",
            "A <a@x.test> (one) B. B <b@x.test>\r\n \"C, <d@x.test>\" <c@x.test>",
            "a@x.test b@x.test, <c@x.test",
            "a@x.test b@x.test <c@x.test",
            "<a@x.test <b@x.test> c@x.test",
            "<a@x.test b@x.test> c@x.test",
            "a@x.test (A) b @ x.test (B (d@x.test)) \"c\"@x.test",
            "The team: a@x.test b@x.test; c@x.test",
            "a@x.test Team: b@x.test c@x.test;",
            "<@r.test,@s.test:a@x.test> <<b@x.test>> d@x.test via list <c@x.test>",
            "Dr Lee =?utf-8?q?Lee,_Ann?= <a@x.test> b@x.test c@x.test",
        ] {
            assert_eq!(of_list(list.as_bytes()).unwrap(), ["a@x.test", "b@x.test", "c@x.test"], "{list}");
        }
        assert_eq!(of_list(b"root a@x.test <ann> bob").unwrap(), ["ann", "bob"]);
        assert_eq!(of_list(b"root a@x.test bob").unwrap(), ["root", "a@x.test", "bob"]);
    }

    #[test]
    fn another_address_in_an_unquoted_name_is_noticed() {
        let noticed = |list: &str| taken_for_names(list.as_bytes(), &of_list(list.as_bytes()).unwrap());
        assert_eq!(of_list(b"a@x.test B <b@x.test>").unwrap(), ["b@x.test"]);
        assert_eq!(noticed("a@x.test B <b@x.test>"), ["a@x.test"]);
        assert_eq!(noticed("C <c@x.test>, a@x.test d@x.test <b@x.test>"), ["a@x.test", "d@x.test"]);
        for list in ["B@x.test <b@x.test>", "\"a@x.test\" <b@x.test>", "B (a@x.test) <b@x.test>", "a@x.test, B <b>"] {
            assert!(noticed(list).is_empty(), "{list}");
        }
    }

    #[test]
    fn resent_fields_replace_the_others() {
        let header = "To: a\r\ncc: b\r\nBCC: c\r\nReply-To: d\r\n";
        assert_eq!(of_header(header.as_bytes()).unwrap(), ["a", "b", "c"]);
        assert_eq!(of_header(format!("Resent-To: e\r\nResent-Bcc: f\r\n{header}").as_bytes()).unwrap(), ["e", "f"]);
    }
}
