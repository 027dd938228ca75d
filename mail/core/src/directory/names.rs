//! The one form in which addresses, local parts and domains are kept and compared: for accounts, aliases and catch-all
//! addresses, for mail that comes in and for logins. Looks nothing up.

use model::limits::{ADDRESS_BYTES_MAX, DOMAIN_BYTES_MAX, LOCAL_PART_BYTES_MAX};
use std::net::IpAddr;
use unicode_normalization::UnicodeNormalization;

/// Octets of one label of a domain name (RFC 1035 section 2.3.4).
const LABEL_BYTES_MAX: usize = 63;

/// Why an address or a domain name cannot be one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AddressError {
    /// There is no `@` with something on both sides.
    #[error("the address must have the form name@domain")]
    Form,
    /// See [`is_single`].
    #[error("expected one plain address; a local part with a space or any of @,;:<> must be in double quotes")]
    NotSingle,
    /// Longer than any address.
    #[error(
        "the address is too long: the limit is {LOCAL_PART_BYTES_MAX} octets for the local part and \
         {DOMAIN_BYTES_MAX} for the domain"
    )]
    Long,
    /// RFC 5321 section 4.5.3.1.1.
    #[error("the local part is longer than {LOCAL_PART_BYTES_MAX} octets")]
    LongLocalPart,
    /// Characters that RFC 8264 section 9 keeps out of identifiers because nobody can see or type them.
    #[error("the local part contains an invisible character")]
    Invisible,
    /// RFC 5321 section 4.5.3.1.2.
    #[error("the domain name is longer than {DOMAIN_BYTES_MAX} octets")]
    LongDomain,
    /// RFC 1035 section 2.3.4.
    #[error("a label of the domain name is longer than {LABEL_BYTES_MAX} octets in ASCII form")]
    LongLabel,
    /// `.example.org`, `example..org`, `example.org.`
    #[error("the domain name has an empty label")]
    EmptyLabel,
    /// RFC 5321 section 4.1.2, `sub-domain`.
    #[error("a label of the domain name starts or ends with a hyphen")]
    Hyphen,
    /// `192.0.2.1`, `[192.0.2.1]`, `2001:db8::1`
    #[error("an IP address is not a domain name")]
    IpAddress,
    /// A character of ASCII that no host name has.
    #[error("a domain name may contain only letters, digits, hyphens and dots")]
    Character,
    /// A domain that IDNA does not allow (RFC 5890).
    #[error("the domain name is not valid")]
    Domain,
}

/// An address as the directory keeps it: `local@domain`, the local part as [`fold`] makes it, the domain as
/// [`normalise_domain`] does. The local part comes without quotes.
///
/// # Errors
/// Says what is wrong with it.
pub fn normalise_address(address: &str) -> Result<String, AddressError> {
    if address.len() > ADDRESS_BYTES_MAX {
        return Err(AddressError::Long);
    }
    let (local, domain) = address.rsplit_once('@').ok_or(AddressError::Form)?;
    if local.is_empty() || local.chars().any(char::is_control) {
        return Err(AddressError::Form);
    }
    let normalised = format!("{}@{}", fold(local), normalise_domain(domain)?);
    if normalised.len() > ADDRESS_BYTES_MAX { Err(AddressError::Long) } else { Ok(normalised) }
}

/// A local part in lower case and with one form of what looks alike, as UsernameCaseMapped makes it (RFC 8265 section
/// 3.3). That profile maps characters of full and half width and refuses others with a compatible form, such as `ﬁ`;
/// here all are mapped, because clients that prepare names by SASLprep (RFC 4013) send them so.
pub fn fold(local: &str) -> String {
    if local.is_ascii() {
        return local.to_ascii_lowercase();
    }
    // Mapping may give capital letters, and lower case a mark that composes.
    local.nfkc().collect::<String>().to_lowercase().nfkc().collect()
}

/// The name of an account as a client logs in with it. What is no address stays as it is.
pub fn login_name(typed: &str) -> String {
    unquoted(typed).and_then(|plain| normalise_address(&plain)).unwrap_or_else(|_| typed.to_owned())
}

/// As [`normalise_address`] did in releases that only lowered the case; `None` when that is the same.
pub(super) fn older_form(address: &str) -> Option<String> {
    let (local, domain) = address.rsplit_once('@').filter(|(local, _)| !local.is_ascii())?;
    let lower = local.to_lowercase();
    if fold(local) == lower { None } else { Some(format!("{lower}@{}", normalise_domain(domain).ok()?)) }
}

/// An address as a person types it: its local part may be a quoted string (RFC 5321 section 4.1.2), which means the same
/// without quotes and backslashes.
///
/// # Errors
/// When the quotes do not fit.
pub fn unquoted(address: &str) -> Result<String, AddressError> {
    let address = address.trim();
    let Some((local, domain)) = address.rsplit_once('@') else { return Ok(address.to_owned()) };
    if !local.starts_with('"') {
        return Ok(address.to_owned());
    }
    let inner = local.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')).ok_or(AddressError::Form)?;
    let (mut plain, mut characters) = (String::new(), inner.chars());
    while let Some(character) = characters.next() {
        plain.push(match character {
            '\\' => characters.next().ok_or(AddressError::Form)?,
            '"' => return Err(AddressError::Form),
            other => other,
        });
    }
    Ok(format!("{plain}@{domain}"))
}

/// Whether this is one address and nothing else. Several addresses, or one with a name, `smtp:` or a stray space, would
/// pass for one with an odd local part that no sender writes. Quotes say that it is meant.
pub fn is_single(typed: &str) -> bool {
    let local = typed.trim().rsplit_once('@').map_or("", |(local, _)| local);
    local.starts_with('"') || !fold(local).contains(|c: char| c.is_whitespace() || "@,;:<>".contains(c))
}

/// The address of a new account or alias, from what a person or a file gives.
///
/// # Errors
/// Says what is wrong with it.
pub fn parse_new_address(typed: &str) -> Result<String, AddressError> {
    let normalised = normalise_new_address(&unquoted(typed)?)?;
    if is_single(typed) { Ok(normalised) } else { Err(AddressError::NotSingle) }
}

/// The address that mail goes to, as typed: of a local user the folder behind `+` keeps its case, as names of folders do; so does
/// the local part of an address elsewhere (RFC 5321 section 2.4).
///
/// # Errors
/// Says what is wrong with it.
pub fn normalise_target(address: &str, is_local: bool) -> Result<String, AddressError> {
    let normalised = normalise_new_address(address)?;
    let (Some((written, _)), Some((_, domain))) = (address.rsplit_once('@'), normalised.rsplit_once('@')) else {
        return Err(AddressError::Form);
    };
    Ok(match written.split_once('+') {
        _ if !is_local => format!("{written}@{domain}"),
        Some((user, folder)) if !user.is_empty() => format!("{}+{folder}@{domain}", fold(user)),
        _ => normalised,
    })
}

/// As [`normalise_address`] for an address that is to be made or written to: both parts keep to RFC 5321 section 4.5.3.1,
/// and all characters can be seen. Existing addresses that do not are still found.
///
/// # Errors
/// Says what is wrong with it.
pub fn normalise_new_address(address: &str) -> Result<String, AddressError> {
    let normalised = normalise_address(address)?;
    let (local, domain) = normalised.rsplit_once('@').ok_or(AddressError::Form)?;
    check_domain_bounds(domain)?;
    if local.chars().any(is_invisible) {
        return Err(AddressError::Invisible);
    }
    if local.len() > LOCAL_PART_BYTES_MAX { Err(AddressError::LongLocalPart) } else { Ok(normalised) }
}

/// Ignorable, directional, private and undefined characters. Joiners are letters' companions in some scripts.
fn is_invisible(character: char) -> bool {
    matches!(character, '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{180e}' | '\u{200b}'
        | '\u{200e}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{e000}'..='\u{f8ff}'
        | '\u{feff}' | '\u{fff0}'..='\u{ffff}' | '\u{e0000}'..)
}

/// RFC 5321 section 4.5.3.1.2, in Unicode form and as DNS knows it.
fn check_domain_bounds(domain: &str) -> Result<(), AddressError> {
    let wire = idna::domain_to_ascii(domain).unwrap_or_default();
    if domain.len().max(wire.len()) > DOMAIN_BYTES_MAX {
        return Err(AddressError::LongDomain);
    }
    let is_long = |label: &str| label.len() > LABEL_BYTES_MAX;
    if wire.split('.').any(is_long) { Err(AddressError::LongLabel) } else { Ok(()) }
}

/// A domain that is to become local, as the directory keeps it. Stricter than [`normalise_domain`], which also has to
/// find what others write and what earlier releases took.
///
/// # Errors
/// Says what is wrong with it.
pub fn local_domain(text: &str) -> Result<String, AddressError> {
    let last = text.rsplit('.').next().unwrap_or_default();
    let is_number = !last.is_empty() && last.bytes().all(|octet| octet.is_ascii_digit());
    if text.starts_with('[') || is_number || text.parse::<IpAddr>().is_ok() {
        return Err(AddressError::IpAddress);
    }
    if text.split('.').any(str::is_empty) {
        return Err(AddressError::EmptyLabel);
    }
    if text.split('.').any(|label| label.starts_with('-') || label.ends_with('-')) {
        return Err(AddressError::Hyphen);
    }
    let is_usual =
        |character: char| !character.is_ascii() || character.is_ascii_alphanumeric() || "-.".contains(character);
    if !text.chars().all(is_usual) {
        return Err(AddressError::Character);
    }
    check_domain_bounds(text)?;
    let domain = normalise_domain(text)?;
    check_domain_bounds(&domain)?;
    Ok(domain)
}

/// A domain as the directory keeps it: lower case, A-labels turned into Unicode (RFC 5891), no dot at the end.
/// An address literal such as `[192.0.2.1]` stays as it is; it is never local.
///
/// # Errors
/// Says what is wrong with it.
pub fn normalise_domain(domain: &str) -> Result<String, AddressError> {
    let domain = domain.strip_suffix('.').unwrap_or(domain);
    if domain.is_empty() {
        return Err(AddressError::Form);
    }
    if domain.starts_with('[') {
        return Ok(domain.to_ascii_lowercase());
    }
    let plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'.' || byte == b'-';
    // The usual case costs no table: plain letters without an A-label anywhere.
    if domain.bytes().all(plain) && !domain.contains("xn--") && domain.split('.').all(is_label) {
        return Ok(domain.to_owned());
    }
    let (unicode, result) = idna::domain_to_unicode(domain);
    if result.is_err() || !unicode.split('.').all(is_label) {
        return Err(AddressError::Domain);
    }
    // Names with an underscore occur in sender domains.
    let is_usual = |character: char| match character {
        '.' | '-' | '_' => true,
        _ if character.is_ascii() => character.is_ascii_alphanumeric(),
        _ => !character.is_whitespace() && !character.is_control(),
    };
    if unicode.chars().all(is_usual) { Ok(unicode) } else { Err(AddressError::Domain) }
}

/// RFC 1035 section 2.3.4: a label has 1 to 63 octets; more in Unicode form, where bytes are not octets of the wire.
fn is_label(label: &str) -> bool {
    !label.is_empty() && label.chars().count() <= LABEL_BYTES_MAX && !label.starts_with('-') && !label.ends_with('-')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_looks_alike_is_one_name() {
        for (address, expected) in [
            ("Rene\u{301}@example.org", "ren\u{e9}@example.org"),
            ("REN\u{c9}@example.org", "ren\u{e9}@example.org"),
            ("\u{ff21}nn@example.org", "ann@example.org"),
            ("\u{fb01}ona@example.org", "fiona@example.org"),
            ("a@B\u{fc}cher.Example", "a@b\u{fc}cher.example"),
            ("a@xn--bcher-kva.example.", "a@b\u{fc}cher.example"),
            ("a@bu\u{308}cher.example", "a@b\u{fc}cher.example"),
        ] {
            assert_eq!(normalise_address(address).as_deref(), Ok(expected), "{address}");
        }
    }

    #[test]
    fn a_folded_name_is_folded() {
        for character in '\0'..=char::MAX {
            let once = fold(&character.to_string());
            assert_eq!(fold(&once), once, "{}", character.escape_unicode());
        }
    }

    #[test]
    fn clients_may_write_a_name_in_any_form() {
        for typed in ["Odd Two@Example.test", "\"odd two\"@example.test", " \"Odd \\two\"@example.test"] {
            assert_eq!(login_name(typed), "odd two@example.test", "{typed}");
        }
        assert_eq!(login_name("Root"), "Root");
    }

    #[test]
    fn a_quoted_local_part_is_the_same_without_quotes() {
        assert_eq!(unquoted("\"odd two\"@example.test").as_deref(), Ok("odd two@example.test"));
        assert_eq!(unquoted(r#""a\"\\b@c"@example.test"#).as_deref(), Ok(r#"a"\b@c@example.test"#));
        assert_eq!(unquoted(" ann@example.test ").as_deref(), Ok("ann@example.test"));
        for bad in ["\"ann@example.test", "\"an\"n\"@example.test", "\"ann\\\"@example.test", "\"@example.test"] {
            assert_eq!(unquoted(bad), Err(AddressError::Form), "{bad}");
        }
    }

    #[test]
    fn a_target_keeps_the_case_of_its_folder_and_of_names_elsewhere() {
        assert_eq!(normalise_target("Ann+Work@Example.test", true).as_deref(), Ok("ann+Work@example.test"));
        assert_eq!(normalise_target("Ann@example.test", true).as_deref(), Ok("ann@example.test"));
        assert_eq!(normalise_target("+X@example.test", true).as_deref(), Ok("+x@example.test"));
        assert_eq!(normalise_target("Bob+X@Side.test", false).as_deref(), Ok("Bob+X@side.test"));
    }

    #[test]
    fn impossible_addresses_are_refused_with_the_reason() {
        let long = format!("{}@example.org", "a".repeat(400));
        for (address, reason) in [
            ("ann", AddressError::Form),
            ("@example.org", AddressError::Form),
            ("ann@", AddressError::Form),
            ("ann@exa mple.org", AddressError::Domain),
            ("Ann <ann@example.org>", AddressError::Domain),
            ("ann@a..b", AddressError::Domain),
            (long.as_str(), AddressError::Long),
        ] {
            assert_eq!(normalise_address(address), Err(reason), "{address}");
        }
        let label = "d".repeat(60);
        let domain = |labels: usize| vec![label.as_str(); labels].join(".");
        let new = |local: usize, domain: String| normalise_new_address(&format!("{}@{domain}", "l".repeat(local)));
        assert!(new(64, domain(4)).is_ok());
        assert_eq!(new(65, domain(1)), Err(AddressError::LongLocalPart));
        // Within the bound of an address as a whole.
        assert_eq!(new(1, domain(5)), Err(AddressError::LongDomain));
        assert_eq!(normalise_new_address(&format!("{}@b", "ü".repeat(33))), Err(AddressError::LongLocalPart));
        assert_eq!(normalise_new_address("a\u{200b}nn@example.org"), Err(AddressError::Invisible));
        assert_eq!(AddressError::LongLocalPart.to_string(), "the local part is longer than 64 octets");
        assert_eq!(normalise_address("Ann@[192.0.2.1]").as_deref(), Ok("ann@[192.0.2.1]"));
    }

    #[test]
    fn only_domain_names_become_local_domains() {
        let long = "d".repeat(64);
        // 60 characters, but more octets in DNS.
        let long_in_dns = "ü".repeat(60);
        let too_long = vec!["d".repeat(60); 5].join(".");
        for (text, expected) in [
            ("Example.ORG", Ok("example.org")),
            ("localhost", Ok("localhost")),
            ("B\u{fc}cher.example", Ok("b\u{fc}cher.example")),
            ("XN--BCHER-KVA.example", Ok("b\u{fc}cher.example")),
            ("3com.example", Ok("3com.example")),
            (".example.org", Err(AddressError::EmptyLabel)),
            ("example.org.", Err(AddressError::EmptyLabel)),
            ("example..org", Err(AddressError::EmptyLabel)),
            ("", Err(AddressError::EmptyLabel)),
            ("-example.org", Err(AddressError::Hyphen)),
            ("example-.org", Err(AddressError::Hyphen)),
            ("exa mple.org", Err(AddressError::Character)),
            ("example.org ", Err(AddressError::Character)),
            ("my_domain.org", Err(AddressError::Character)),
            ("ann@example.org", Err(AddressError::Character)),
            ("*.example.org", Err(AddressError::Character)),
            ("192.0.2.1", Err(AddressError::IpAddress)),
            ("[192.0.2.1]", Err(AddressError::IpAddress)),
            ("[IPv6:2001:db8::1]", Err(AddressError::IpAddress)),
            ("2001:db8::1", Err(AddressError::IpAddress)),
            ("192.0.2", Err(AddressError::IpAddress)),
            (long.as_str(), Err(AddressError::LongLabel)),
            (long_in_dns.as_str(), Err(AddressError::LongLabel)),
            (too_long.as_str(), Err(AddressError::LongDomain)),
            ("xn--a.example", Err(AddressError::Domain)),
            ("a\u{2028}b.example", Err(AddressError::Domain)),
        ] {
            assert_eq!(local_domain(text).as_deref(), expected.as_deref(), "{text:?}");
        }
    }
}
