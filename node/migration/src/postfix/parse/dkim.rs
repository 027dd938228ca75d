//! The configurations of OpenDKIM and of rspamd's `dkim_signing`, and their private keys.

use protocols_auth::dkim::{Algorithm, SigningKey};
use rustls::pki_types::PrivateKeyDer;

/// The value of a parameter of opendkim.conf(5) or opendmarc.conf(5). The last one counts.
pub fn opendkim<'a>(text: &'a str, name: &str) -> Option<&'a str> {
    let pairs = text.lines().filter_map(|line| line.split('#').next()?.trim().split_once(char::is_whitespace));
    pairs.filter(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, value)| value.trim()).next_back()
}

/// The values of a key in rspamd's configuration: those in the section of a domain, or with `None` those at the top.
pub fn rspamd<'a>(text: &'a str, domain: Option<&str>, key: &str) -> Vec<&'a str> {
    let (mut sections, mut values, mut previous) = (Vec::new(), Vec::new(), "");
    let lines = text.lines().filter_map(|line| line.split('#').next());
    for piece in lines.flat_map(|line| line.split_inclusive(['{', '}'])) {
        let words = piece.split(|letter: char| letter.is_whitespace() || "=:;,\"'[]{}".contains(letter));
        for word in words.filter(|word| !word.is_empty()) {
            if previous == key && domain.map_or(sections.is_empty(), |domain| sections.contains(&domain)) {
                values.push(word);
            }
            previous = word;
        }
        if piece.ends_with('{') {
            sections.push(previous);
        } else if piece.ends_with('}') {
            sections.pop();
        }
    }
    values
}

/// The key as [`SigningKey::new`] takes it; `None` if that cannot sign with it.
pub fn secret(key: &PrivateKeyDer<'_>) -> Option<(Algorithm, Vec<u8>)> {
    let der = key.secret_der();
    let bare = if matches!(key, PrivateKeyDer::Pkcs8(_)) { within_pkcs8(der)? } else { der };
    let (algorithm, secret) = match bare {
        // RFC 8410 section 7: an OCTET STRING with the seed.
        [0x04, 0x20, seed @ ..] => (Algorithm::Ed25519Sha256, seed),
        _ => (Algorithm::RsaSha256, bare),
    };
    SigningKey::new(algorithm, secret).is_ok().then(|| (algorithm, secret.to_vec()))
}

/// RFC 5958 section 2: `SEQUENCE { version, privateKeyAlgorithm, privateKey, … }`
fn within_pkcs8(der: &[u8]) -> Option<&[u8]> {
    let (fields, _) = element(der)?;
    let (_version, fields) = element(fields)?;
    let (_algorithm, fields) = element(fields)?;
    element(fields).map(|(key, _)| key)
}

/// The content of the first element, and what follows it.
fn element(der: &[u8]) -> Option<(&[u8], &[u8])> {
    match der {
        [_, 0x82, high, low, rest @ ..] => rest.split_at_checked(usize::from(u16::from_be_bytes([*high, *low]))),
        [_, 0x81, length, rest @ ..] => rest.split_at_checked(usize::from(*length)),
        [_, length, rest @ ..] if *length < 0x80 => rest.split_at_checked(usize::from(*length)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_domains_section_is_told_from_the_defaults() {
        let text = "selector = \"dkim\"; # usual\ndomain {\n \"a.test\" { path = \"/k/a\"; selector: 'one'; }\n}\n\
                    path = \"/k/$domain.key\";";
        assert_eq!(rspamd(text, None, "selector"), ["dkim"]);
        assert_eq!(rspamd(text, None, "path"), ["/k/$domain.key"]);
        assert_eq!(rspamd(text, Some("a.test"), "selector"), ["one"]);
        assert!(rspamd(text, Some("b.test"), "path").is_empty());
        assert_eq!(opendkim("#Selector a\nselector\tmail # b\n", "Selector"), Some("mail"));
    }
}
