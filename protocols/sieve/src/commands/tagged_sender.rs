//! Envelope senders with a tag that changes from message to message: BATV and its variants, and SRS.

use protocols_base::address::Address;

/// The prefix and the end of the tag in BATV, and in Barracuda's and SparkPost's variants of it.
const BATV_FORMS: [(&str, &str); 3] = [("prvs=", "="), ("btv1==", "=="), ("msprvs1=", "=")];

/// The local part of the original sender, in lower case.
pub(super) fn user(sender: &Address) -> String {
    let local_part = sender.local_part().to_lowercase();
    let (_, user) = split(&local_part);
    user.to_owned()
}

/// The same text for all tags of a sender, in lower case. It keeps the domain of a forwarder, who could otherwise
/// suppress the reply to any address.
pub(super) fn identity(sender: &Address) -> String {
    let local_part = sender.local_part().to_lowercase();
    let text = match split(&local_part) {
        (Some(domain), user) => format!("{domain}={user}@{}", sender.domain()),
        (None, user) if user != local_part => format!("{user}@{}", sender.domain()),
        (None, _) => sender.to_string(),
    };
    text.to_lowercase()
}

/// The original domain, if SRS replaced it, and the original local part.
fn split(local_part: &str) -> (Option<&str>, &str) {
    let outer = without_batv(local_part);
    without_srs(outer).map_or((None, outer), |(domain, user)| (Some(domain), without_batv(user)))
}

fn without_batv(local_part: &str) -> &str {
    let found = BATV_FORMS.into_iter().find_map(|(prefix, end)| local_part.strip_prefix(prefix)?.split_once(end));
    found.map_or(local_part, |(_, user)| user)
}

/// `srs0=hash=day=domain=user`, or `srs1=hash=forwarder==hash=day=domain=user`. The first separator may be `+` or `-`.
fn without_srs(local_part: &str) -> Option<(&str, &str)> {
    let (tags, rest) = match local_part.strip_prefix("srs0") {
        Some(rest) => (2, rest),
        None => (4, local_part.strip_prefix("srs1")?),
    };
    let mut rest = rest.strip_prefix(['=', '+', '-'])?;
    for _ in 0..tags {
        // The separator of the inner SRS0 address doubles the one before it.
        (_, rest) = rest.trim_start_matches('=').split_once('=')?;
    }
    rest.split_once('=')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tags_do_not_change_the_identity() {
        for (local_part, expected) in [
            ("Joe", "joe"),
            ("prvs=0123abcdef=Joe", "joe"),
            ("btv1==294f11ee0bf==joe", "joe"),
            ("msprvs1=20274qdYNumZr=joe", "joe"),
            ("SRS0=hash=de=one.example=joe", "one.example=joe"),
            ("SRS0+hash=de=one.example=prvs=0123abcdef=joe", "one.example=joe"),
            ("SRS1=hash=two.example==hash=de=one.example=joe", "one.example=joe"),
            ("prvs=0123abcdef=SRS1=hash=two.example=+hash=de=one.example=joe", "one.example=joe"),
        ] {
            let sender = Address::parse(&format!("{local_part}@example.net")).unwrap();
            assert_eq!(identity(&sender), format!("{expected}@example.net"));
            assert_eq!(user(&sender), "joe");
        }
    }

    #[test]
    fn other_addresses_are_unchanged() {
        for address in ["a=b=joe@example.net", "prvs=joe@example.net", "srs0=joe@example.net", "srs1x@example.net"] {
            assert_eq!(identity(&Address::parse(address).unwrap()), address);
        }
    }
}
