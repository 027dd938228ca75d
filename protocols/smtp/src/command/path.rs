//! The address of MAIL and RCPT as devices and scripts write it. quirk_sloppy_path: like Postfix, this takes it without
//! angle brackets, with spaces or a display name inside them, with a final dot, and without a domain.

use protocols_base::address::{Address, AddressError, Path, parse_path};

/// Splits the argument into the text within its innermost angle brackets, or else its first word, and what follows.
/// `None` when brackets or quotes do not pair, or the brackets hold several addresses.
pub(super) fn split(text: &str) -> Option<(&str, &str)> {
    let (mut depth, mut start, mut end) = (0_usize, 0, None);
    let (mut is_quoted, mut is_escaped) = (false, false);
    for (at, byte) in text.bytes().enumerate() {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' if is_quoted => is_escaped = true,
            b'"' => is_quoted = !is_quoted,
            _ if is_quoted => {}
            b'<' | b',' if end.is_some() => return None,
            b'<' => (depth, start) = (depth + 1, at + 1),
            b'>' => {
                depth = depth.checked_sub(1)?;
                let mailbox = text.get(start..*end.get_or_insert(at))?;
                if depth == 0 {
                    return Some((mailbox.trim_matches(' '), text.get(at + 1..)?));
                }
            }
            b' ' if depth == 0 => return text.split_at_checked(at),
            _ => {}
        }
    }
    (depth == 0 && !is_quoted).then_some((text, ""))
}

/// Parses the first result of [`split`]. `domain` completes an address that has none.
pub(super) fn parse(mailbox: &str, domain: Option<&str>) -> Result<Path, AddressError> {
    let mailbox = mailbox.strip_suffix('.').filter(|rest| rest.contains('@')).unwrap_or(mailbox);
    match parse_path(&format!("<{mailbox}>")) {
        Ok((path, "")) => Ok(path),
        Ok(_) => Err(AddressError::Domain),
        Err(AddressError::NoDomain) => completed(mailbox, domain).map(Path::Mailbox),
        Err(error) => Err(error),
    }
}

/// A local part, as it was written, at `domain`.
pub(super) fn completed(local_part: &str, domain: Option<&str>) -> Result<Address, AddressError> {
    let domain = domain.ok_or(AddressError::NoDomain)?;
    Address::parse(&format!("{local_part}@{domain}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sloppy_addresses_are_understood() {
        let expected = Ok(Path::Mailbox(Address::parse("a@b.org").unwrap()));
        for text in [
            "a@b.org",
            "< a@b.org >",
            "<a@b.org.>",
            "<<a@b.org>>",
            "<Scanner <a@b.org>>",
            "<\"Scanner <2>\" <a@b.org> >",
            "<@c.org,@d.org:a@b.org>",
            "<a>",
            "a",
        ] {
            let line = format!("{text} SIZE=1");
            let (mailbox, rest) = split(&line).unwrap();
            assert_eq!(parse(mailbox, Some("b.org")), expected, "{text}");
            assert_eq!(rest, " SIZE=1");
        }
    }

    #[test]
    fn what_is_ambiguous_or_incomplete_is_refused() {
        for text in ["<a@b.org", "a@b.org>", "<\"a@b.org>", "<<a@b.org> <c@b.org>>", "<<a@b.org>, c@b.org>"] {
            assert_eq!(split(text), None, "{text}");
        }
        assert_eq!(parse("root", None), Err(AddressError::NoDomain));
        assert_eq!(parse("a@b.org..", None), Err(AddressError::Domain));
    }
}
