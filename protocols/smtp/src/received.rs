//! The trace fields a server puts on top of a message: Received, Return-Path and Delivered-To, made of typed facts.
//! Time is an argument; whatever a client said is made safe before it becomes part of a field.

use super::envelope::{TlsInfo, Transport};
use protocols_base::address::Address;
use protocols_base::mime::fields;
use protocols_base::mime::write::date_time;
use std::net::IpAddr;

/// Follows the host name when the client may use any sender: see [`is_from_trusted`].
const TRUSTED: &str = "(mailnode, trusted client)";
/// The same for the sendmail command, before the uid.
const FROM_USERID: &str = "(mailnode, from userid ";

/// What a Received field tells.
#[derive(Debug, Clone, Copy)]
pub struct Received<'facts> {
    /// What the client called itself.
    pub helo: &'facts str,
    /// Where the connection came from.
    pub peer: IpAddr,
    /// The verified name of that address.
    pub peer_name: Option<&'facts str>,
    /// Whether the field leaves out all three.
    pub hides_peer: bool,
    /// Whether the client may use any sender and any From.
    pub is_trusted: bool,
    /// The name of this host.
    pub by: &'facts str,
    /// How the message came.
    pub transport: Transport,
    /// The TLS layer, when there is one.
    pub tls: Option<&'facts TlsInfo>,
    /// The id of the message in the logs of this host.
    pub id: &'facts str,
    /// The recipient; to be given only when it is the only one, or others would learn of it.
    pub recipient: Option<&'facts Address>,
    /// When, in UTC seconds since 1970.
    pub time: i64,
}

/// Makes the field with its CRLF, folded.
///
/// ```abnf
/// Time-stamp-line = "Received:" FWS From-domain By-domain Opt-info [CFWS] ";" FWS date-time CRLF
/// Opt-info        = [Via] [With] [ID] [For] [Additional-Registered-Clauses]
/// ```
/// (RFC 5321 section 4.4; the `tls` clause is of RFC 8314 section 4.3)
pub fn header(facts: &Received<'_>) -> String {
    let peer = match facts.peer.to_canonical() {
        IpAddr::V4(address) => format!("[{address}]"),
        IpAddr::V6(address) => format!("[IPv6:{address}]"),
    };
    let name = facts.peer_name.map(|name| format!("{} ", safe_word(name))).unwrap_or_default();
    let mut field = match facts.hides_peer {
        true => "Received: ".to_owned(),
        false => format!("Received: from {} ({name}{peer})\r\n\t", safe_word(facts.helo)),
    };
    let remark = if facts.is_trusted { format!(" {TRUSTED}") } else { String::new() };
    field.push_str(&format!("by {}{remark} with {}", safe_word(facts.by), facts.transport.keyword()));
    if let Some(tls) = facts.tls {
        field.push_str(&format!(" ({})", safe_word(&tls.version)));
    }
    field.push_str(&format!(" id {}", safe_word(facts.id)));
    let printable = |address: &&Address| facts.transport.smtputf8 || address.is_ascii();
    if let Some(recipient) = facts.recipient.filter(printable) {
        field.push_str(&format!("\r\n\tfor <{recipient}>"));
    }
    if let Some(tls) = facts.tls {
        field.push_str(&format!("\r\n\ttls {}", safe_word(&tls.cipher)));
    }
    field.push_str(&format!(";\r\n\t{}\r\n", date_time(facts.time)));
    field
}

/// The trace field of a message that an owner sends through this host without SMTP. Where they are stays theirs.
pub fn by_http(hostname: &str, id: &str, seconds: i64) -> String {
    without_peer(hostname, "HTTP", id, seconds)
}

/// The trace field of a message that a Sieve script has altered and redirects: its author no longer answers for it.
pub fn by_script(hostname: &str, id: &str, seconds: i64) -> String {
    without_peer(hostname, "Sieve", id, seconds)
}

/// The trace field of a message that a Unix user has given to the sendmail command.
pub fn by_sendmail(hostname: &str, uid: u32, id: &str, seconds: i64) -> String {
    let (by, id, date) = (safe_word(hostname), safe_word(id), date_time(seconds));
    format!("Received: by {by} {FROM_USERID}{uid})\r\n\tid {id};\r\n\t{date}\r\n")
}

fn without_peer(hostname: &str, with: &str, id: &str, seconds: i64) -> String {
    format!("Received: by {} with {with} id {};\r\n\t{}\r\n", safe_word(hostname), safe_word(id), date_time(seconds))
}

/// Whether a message that this cluster queued came from one of its owners, who had logged in: its first Received field, which
/// [`header`] or [`by_http`] made, says so. Nothing that a client sends can stand above that field or alter its clauses.
pub fn is_from_owner(section: &[u8]) -> bool {
    hops(section).next().is_some_and(|first| first.has_login())
}

/// Whether the first Received field, likewise, names a client that may use any sender: a trusted network, the sendmail
/// command, or an account with that grant.
pub fn is_from_trusted(section: &[u8]) -> bool {
    hops(section)
        .next()
        .is_some_and(|first| first.clauses.starts_with(TRUSTED) || first.clauses.starts_with(FROM_USERID))
}

/// A Received field of this or another server.
#[derive(Debug)]
pub struct Hop {
    /// The host that wrote it; empty unless `by` begins the value or a folded line, where no client's text can stand.
    pub by: String,
    /// What follows that name.
    clauses: String,
    value: String,
}

/// The Received fields of a header section, the latest first.
pub fn hops(section: &[u8]) -> impl Iterator<Item = Hop> {
    fields(section).filter(|field| field.is("Received")).map(|field| {
        let value = String::from_utf8_lossy(field.value).into_owned();
        let by = value.strip_prefix(" by ").or_else(|| value.split_once("\r\n\tby ").map(|(_, by)| by));
        let (by, clauses) = by.and_then(|by| by.split_once(' ')).unwrap_or_default();
        let (by, clauses) = (by.to_owned(), clauses.to_owned());
        Hop { by, clauses, value }
    })
}

impl Hop {
    /// Whether its protocol says that the client had logged in (RFC 3848). Exim writes it in lower case.
    pub fn has_login(&self) -> bool {
        self.protocol() == "HTTP" || self.protocol().ends_with(['A', 'a'])
    }

    /// The word after `with`; empty without one.
    pub fn protocol(&self) -> &str {
        self.clauses.split_ascii_whitespace().skip_while(|word| *word != "with").nth(1).unwrap_or_default()
    }

    /// Whether a comment follows the host name. In this cluster's fields it marks a trusted client.
    pub fn has_remark(&self) -> bool {
        self.clauses.starts_with('(')
    }

    /// Every address in brackets, or in parentheses as Exchange and qmail write it. The client's is among them, whatever
    /// it called itself.
    pub fn addresses(&self) -> impl Iterator<Item = IpAddr> {
        let literals = self.value.split(['[', '(']).skip(1).filter_map(|rest| Some(rest.split_once([']', ')'])?.0));
        literals.filter_map(|literal| literal.strip_prefix("IPv6:").unwrap_or(literal).parse().ok())
    }
}

/// Stands below the Received field of a message that came with REQUIRETLS (RFC 8689 section 4.1), and in reports of it, so that the
/// queue and whoever forwards a copy know. A client that writes it itself asks for the same.
pub const REQUIRES_TLS: &str = "X-Require-TLS: yes\r\n";

/// Makes the Return-Path field of final delivery with its CRLF; `None` is the null sender (RFC 5321 section 4.4).
pub fn return_path(sender: Option<&Address>) -> String {
    match sender {
        Some(sender) => format!("Return-Path: <{sender}>\r\n"),
        None => "Return-Path: <>\r\n".to_owned(),
    }
}

/// The names of the fields that [`delivered_to`] makes.
pub const RECIPIENT_FIELDS: [&str; 2] = ["Delivered-To", "X-Original-To"];

/// Makes the fields that name the envelope recipient, with their CRLF: that of RFC 9228, and the one that Postfix writes and
/// rules from there test.
pub fn delivered_to(recipient: &Address) -> String {
    RECIPIENT_FIELDS.map(|name| format!("{name}: {recipient}\r\n")).concat()
}

/// A word that cannot end a clause, open a comment or break the line; empty becomes `unknown`.
fn safe_word(text: &str) -> String {
    let safe = |character: char| match character {
        'a'..='z' | 'A'..='Z' | '0'..='9' | '.' | '-' | '_' | ':' | '[' | ']' | '/' => character,
        _ => '?',
    };
    if text.is_empty() { "unknown".to_owned() } else { text.chars().map(safe).collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_field_holds_all_clauses_in_order() {
        let recipient = Address::parse("ann@example.org").unwrap();
        let tls = TlsInfo { version: "TLSv1.3".into(), cipher: "TLS_AES_256_GCM_SHA384".into() };
        let facts = Received {
            helo: "evil\r\nX: (y)",
            peer: "2001:db8::1".parse().unwrap(),
            peer_name: Some("mail.example.net"),
            hides_peer: false,
            is_trusted: false,
            by: "mx.example.org",
            transport: Transport { lmtp: false, extended: true, tls: true, authenticated: false, smtputf8: false },
            tls: Some(&tls),
            id: "0a1b",
            recipient: Some(&recipient),
            time: 1_000_000_000,
        };
        let expected = "Received: from evil??X:??y? (mail.example.net [IPv6:2001:db8::1])\r\n\
            \tby mx.example.org with ESMTPS (TLSv1.3) id 0a1b\r\n\
            \tfor <ann@example.org>\r\n\
            \ttls TLS_AES_256_GCM_SHA384;\r\n\
            \tSun, 09 Sep 2001 01:46:40 +0000\r\n";
        assert_eq!(header(&facts), expected);
    }

    #[test]
    fn only_the_first_field_marks_a_trusted_client() {
        let recipient = Address::parse("\" (mailnode, trusted client) with ESMTPA \"@example.org").unwrap();
        let field = |is_trusted, hides_peer| {
            header(&Received {
                helo: "x by y (mailnode, trusted client)",
                peer: "192.0.2.1".parse().unwrap(),
                peer_name: None,
                hides_peer,
                is_trusted,
                by: "mx.example.org",
                transport: Transport { lmtp: false, extended: true, tls: false, authenticated: false, smtputf8: false },
                tls: None,
                id: "0",
                recipient: Some(&recipient),
                time: 0,
            })
        };
        for trusted in [field(true, false), field(true, true), by_sendmail("mx.example.org", 33, "0", 0)] {
            assert!(is_from_trusted(trusted.as_bytes()) && !is_from_owner(trusted.as_bytes()), "{trusted}");
            let forged = field(false, false) + &trusted;
            assert!(!is_from_trusted(forged.as_bytes()) && !is_from_owner(forged.as_bytes()), "{forged}");
        }
        assert!(
            field(true, true).starts_with("Received: by mx.example.org (mailnode, trusted client) with ESMTP id 0")
        );
    }

    #[test]
    fn the_null_sender_has_a_return_path_too() {
        assert_eq!(return_path(None), "Return-Path: <>\r\n");
        let sender = Address::parse("\"a b\"@x.org").unwrap();
        assert_eq!(return_path(Some(&sender)), "Return-Path: <\"a b\"@x.org>\r\n");
    }

    #[test]
    fn mail_of_owners_is_known_by_its_first_received_field() {
        let facts = |helo, authenticated| {
            let transport = Transport { lmtp: false, extended: true, tls: true, authenticated, smtputf8: false };
            let peer = "192.0.2.1".parse().unwrap();
            let (peer_name, tls, recipient) = (None, None, None);
            header(&Received {
                helo,
                peer,
                peer_name,
                hides_peer: false,
                is_trusted: false,
                by: "mx.example.org",
                transport,
                tls,
                id: "0",
                recipient,
                time: 0,
            })
        };
        let forged = format!("{}{}", facts("with ESMTPA id", false), facts("x", true));
        assert!(is_from_owner(facts("x", true).as_bytes()) && !is_from_owner(forged.as_bytes()));
        assert!(is_from_owner(by_http("mx.example.org", "0", 0).as_bytes()));
        assert!(is_from_owner(format!("X-Spamd-Result: default\r\n{}", facts("x", true)).as_bytes()));
        assert!(!is_from_owner((by_script("mx.example.org", "0", 0) + &facts("x", true)).as_bytes()));
        assert!(!is_from_owner(b"From: a@b\r\n\r\nReceived: by x with HTTP id 0;\r\n"));
    }
}
