//! Reads the client from a Received field of another server. The client chose some of the field's words (its HELO name,
//! its PTR record, an ident reply), so a field that can be read in two ways names no client.
//!
//! ```text
//! from HELO (NAME [ADDRESS]) by          Postfix, Proxmox, Sendmail, OpenSMTPD, Google, amavis, mailnode
//! from HELO (ADDRESS) by                 Exchange, Microsoft 365
//! from NAME (HELO HELO) (ADDRESS) by     qmail
//! from NAME ([ADDRESS] helo=HELO) by     Exim
//! from [ADDRESS] (helo=HELO) by          Exim, for a client without a name
//! ```

use std::net::IpAddr;

/// Exim's notes on a client. Their values are the client's text.
const EXIM_KEYS: [&str; 3] = ["helo=", "ident=", "port="];
/// RFC 3848 and RFC 6531 section 4.3.
const WITH_LOGIN: [&str; 4] = ["ESMTPA", "ESMTPSA", "UTF8SMTPA", "UTF8SMTPSA"];

/// What a Received field says about where the message came from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Source {
    /// An SMTP client.
    Peer(Peer),
    /// Another part of the same system, which wrote the next field.
    Internal,
    /// A client whose address cannot be told from the words that it chose.
    Ambiguous,
    /// A local program, a hidden client, or an unknown form. The next field may be the sender's.
    Unknown,
}

/// The client of another server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peer {
    /// Never an IPv4-mapped one.
    pub address: IpAddr,
    /// What it called itself.
    pub helo: String,
    /// Whether it had logged in.
    pub has_login: bool,
}

impl Source {
    /// Reads the value of a field.
    pub fn of(value: &[u8]) -> Source {
        let value = String::from_utf8_lossy(value);
        let words: Vec<&str> = value.split_ascii_whitespace().collect();
        match words.as_slice() {
            [from, name, rest @ ..] if from.eq_ignore_ascii_case("from") => match peer(name, rest) {
                Some(peer) => Source::Peer(peer),
                None if words.iter().any(|word| address_in(word).is_some()) => Source::Ambiguous,
                None => Source::Unknown,
            },
            ["(qmail", _, "invoked", "from", "network);", ..] => Source::Internal,
            ["by", host, "with", "SMTP", "id", ..] if is_googles(host) => Source::Internal,
            _ => Source::Unknown,
        }
    }
}

/// Google's inner hosts go by addresses in 10.0.0.0/8, lately in their 6to4 form.
fn is_googles(host: &str) -> bool {
    host.ends_with(".google.com")
        || match host.parse() {
            Ok(IpAddr::V4(address)) => matches!(address.octets(), [10, ..]),
            Ok(IpAddr::V6(address)) => matches!(address.octets(), [0x20, 0x02, 10, ..]),
            Err(_) => false,
        }
}

/// `name` follows `from`, whatever it looks like.
fn peer(name: &str, rest: &[&str]) -> Option<Peer> {
    let is_by = |word: &str| word.eq_ignore_ascii_case("by");
    let (about, after) = rest.split_at(rest.iter().position(|word| is_by(word))?);
    // The first `by` was part of a HELO name with spaces.
    if after.windows(2).any(|pair| matches!(pair, [last, next] if last.ends_with([')', ']']) && is_by(next))) {
        return None;
    }
    let (helo, about) = match about {
        ["(HELO" | "(EHLO", helo, about @ ..] => (Some(helo.trim_end_matches(')')), about),
        _ => (about.iter().find_map(|word| bare(word).strip_prefix("helo=")), about),
    };
    let is_name_the_address = about.first().map_or_else(|| after.contains(&"(Exim"), |word| is_exims_note(word));
    let mut addresses = about.iter().filter_map(|word| address_in(word));
    let address = if is_name_the_address { literal(name)? } else { addresses.next()? };
    if addresses.next().is_some() {
        return None;
    }
    let protocol = after.iter().skip_while(|word| !word.eq_ignore_ascii_case("with")).nth(1);
    let has_login = protocol.is_some_and(|word| WITH_LOGIN.iter().any(|known| word.eq_ignore_ascii_case(known)));
    Some(Peer { address: address.to_canonical(), helo: helo.unwrap_or(name).to_owned(), has_login })
}

fn bare(word: &str) -> &str {
    word.trim_start_matches('(').trim_end_matches(')')
}

fn is_exims_note(word: &str) -> bool {
    EXIM_KEYS.iter().any(|key| bare(word).starts_with(key))
}

/// A literal, or an address that is a whole comment. An ident reply and `@` may precede either, and the reply may look
/// like a note of Exim.
fn address_in(word: &str) -> Option<IpAddr> {
    let host = bare(word).rsplit('@').next().filter(|_| word.contains('@') || !is_exims_note(word))?;
    literal(host).or_else(|| parsed(host).filter(|_| word.starts_with('(') && word.ends_with(')')))
}

/// `[ADDRESS]`, perhaps with a port.
fn literal(word: &str) -> Option<IpAddr> {
    let (address, rest) = word.strip_prefix('[')?.split_once(']')?;
    parsed(address).filter(|_| rest.is_empty() || rest.starts_with(':'))
}

/// Exchange adds a zone to link-local addresses.
fn parsed(text: &str) -> Option<IpAddr> {
    let tagged = text.split_at_checked("IPv6:".len()).filter(|(tag, _)| tag.eq_ignore_ascii_case("IPv6:"));
    tagged.map_or(text, |(_, address)| address).split('%').next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(value: &str) -> String {
        match Source::of(format!(" {value}; Fri, 30 Oct 2009 01:11:11 -0700 (PDT)\r\n").as_bytes()) {
            Source::Peer(Peer { address, helo, has_login }) => {
                format!("{address} {helo}{}", if has_login { " login" } else { "" })
            }
            other => format!("{other:?}"),
        }
    }

    #[test]
    fn the_forms_of_common_servers_are_read() {
        for value in [
            "from h.test (n.test [192.0.2.1])\r\n\t(using TLSv1.3 with cipher TLS_AES_256 (256/256 bits))\r\n\
             \t(No client certificate requested)\r\n\tby gw (Proxmox) with ESMTPS id 831F7408F9",
            "from h.test (joe@n.test [192.0.2.1] (may be forged)) by gw (8.15.2/8.15.2) with ESMTP id 16G",
            "from h.test (joe@[192.0.2.1]) by gw (8.15.2/8.15.2) with ESMTP id 16G",
            "from h.test (n.test. [192.0.2.1])\r\n        by mx.google.com with ESMTPS id 25si79",
            "from h.test (192.0.2.1) by\r\n a.mail.protection.outlook.com (10.13.160.73) with Microsoft SMTP Server",
            "from unknown (HELO h.test) (192.0.2.1)\r\n  by gw with SMTP",
            "from h.test (joe@192.0.2.1) by gw with SMTP",
            "from n.test ([192.0.2.1]:4711 helo=h.test) by gw with esmtps (Exim 4.98)",
            "from [192.0.2.1] (port=4711 helo=h.test) by gw with esmtp (Exim 4.98)",
            "from h.test ([::ffff:192.0.2.1])\r\n\tby gw with ESMTP id 0a1b",
        ] {
            assert_eq!(read(value), "192.0.2.1 h.test", "{value}");
        }
        for value in [
            "from h.test (unknown [IPv6:2001:db8::1]) by gw (Postfix) with ESMTP",
            "from h.test (n.test\r\n [2001:db8::1])\r\n by gw (OpenSMTPD) with ESMTPS id 1b53b11e",
            "from h.test (2001:db8::1) by gw (2001:db8::2) with Microsoft SMTP Server",
            "from [2001:db8::1] (helo=h.test) by gw with esmtp (Exim 4.98)",
        ] {
            assert_eq!(read(value), "2001:db8::1 h.test", "{value}");
        }
        assert_eq!(read("from [192.0.2.1] by gw with esmtpsa (Exim 4.98)"), "192.0.2.1 [192.0.2.1] login");
    }

    #[test]
    fn a_helo_is_never_taken_for_the_address() {
        for helo in ["[192.0.2.9]", "(192.0.2.9)", "([192.0.2.9])", "192.0.2.9", "by", "(", "helo=x"] {
            for value in [
                format!("from {helo} (unknown [192.0.2.1]) by gw"),
                format!("from {helo} (192.0.2.1) by gw"),
                format!("from unknown (HELO {helo}) (192.0.2.1) by gw"),
                format!("from n.test ([192.0.2.1] helo={helo}) by gw"),
                format!("from [192.0.2.1] (helo={helo}) by gw"),
            ] {
                assert!(read(&value).starts_with("192.0.2.1 "), "{value}");
            }
        }
    }

    #[test]
    fn a_field_with_two_readings_names_nobody() {
        for value in [
            "from x (a [192.0.2.9]) (unknown [192.0.2.1]) by gw",
            "from x (a [192.0.2.9]) by y (unknown [192.0.2.1]) by gw",
            "from x (192.0.2.9) (HELO (192.0.2.1) by gw",
            "from [192.0.2.9] (helo=x [192.0.2.1] (may be forged)) by gw",
            "from [192.0.2.1] (helo=x ident=a [192.0.2.9]) by gw (Exim 4.98)",
            "from [192.0.2.9] (helo=x@[192.0.2.1]) by gw",
            "from n.test ([192.0.2.1]) by gw (Exim 4.98) (envelope-from <\"a) by b\"@x.test>)",
            "from [192.0.2.9] by gw",
        ] {
            assert_eq!(read(value), "Ambiguous", "{value}");
        }
    }

    #[test]
    fn only_known_fields_without_a_client_are_internal() {
        for (value, expected) in [
            ("(qmail 2227 invoked from network)", "Internal"),
            ("by mail-pf1-x429.google.com with SMTP id bo5so7949496pfb.4", "Internal"),
            ("by 2002:a05:6a10:1::1 with SMTP id x", "Internal"),
            ("(qmail 2227 invoked by uid 89)", "Unknown"),
            ("by gw (Postfix, from userid 33) id 1", "Unknown"),
            ("by gw (OpenSMTPD) with ESMTPS id 52b07b38", "Unknown"),
            ("from joe by gw with local (Exim 4.98)", "Unknown"),
            ("", "Unknown"),
        ] {
            assert_eq!(read(value), expected, "{value}");
        }
    }
}
