//! Reads a user from an entry, and the verdict from the result of the user's bind.

use super::entry::Entry;
use super::id;
use super::response::{code, describe};
use super::schema::{Schema, equals};
use chrono::DateTime;
use ldap3::LdapResult;
use mail_logins::sources::{SourceError, User};
use model::UnixMillis;
use std::slice;

/// A bit of `userAccountControl`.
const ACCOUNT_DISABLED: i64 = 2;
/// Windows counts 100 ns from 1601.
const FILETIME_PER_SECOND: i64 = 10_000_000;
const FILETIME_EPOCH_SECONDS: i64 = -11_644_473_600;
const SECONDS_PER_DAY: i64 = 86_400;
/// An administrator's lock in `pwdAccountLockedTime`. Any other time is a lockout, which a stranger can cause.
const PERMANENT_LOCK: &str = "000001010000";
/// What Active Directory reports only after a correct password. It reports a lockout (775) after any.
const RESTRICTIONS: [(&str, &str); 6] = [
    ("data 530,", "the user may not log in at this time"),
    ("data 531,", "the user may not log in from this computer"),
    ("data 532,", "the password has expired"),
    ("data 533,", "the user is disabled in the directory"),
    ("data 701,", "the user has expired in the directory"),
    ("data 773,", "the password must be changed"),
];

/// Without groups. The error and the warnings name the entry.
pub fn read(schema: &Schema, entry: &Entry, now: UnixMillis, warnings: &mut Vec<String>) -> Result<User, String> {
    let id = entry.values(&schema.id).find(|id| !id.is_empty());
    let id = id.ok_or_else(|| format!("{:?} has no readable {} (see --preset)", entry.dn, schema.id))?;
    let mut aliases = addresses(schema, entry, &schema.address);
    let is_local = |address: &&String| {
        address.rsplit_once('@').is_some_and(|(_, own)| schema.domains.iter().any(|it| it.eq_ignore_ascii_case(own)))
    };
    let address = aliases.iter().find(is_local).or(aliases.first()).cloned().unwrap_or_default();
    aliases.extend(addresses(schema, entry, &schema.aliases));
    aliases.retain(|alias| !alias.eq_ignore_ascii_case(&address));
    let quota = entry.texts(&schema.quota).next();
    let quota_bytes = quota.and_then(parse_quota);
    if let (Some(text), None) = (quota, quota_bytes) {
        warnings.push(format!("{:?}: the quota {text:?} is not a size such as 500M", entry.dn));
    }
    Ok(User {
        id: id::encode(&schema.id, id),
        address,
        name: entry.texts(&schema.name).next().unwrap_or_default().to_owned(),
        aliases,
        groups: Vec::new(),
        quota_bytes: quota_bytes.filter(|bytes| *bytes > 0),
        disabled: is_disabled(entry, now),
        password_stamp: entry.texts(&schema.stamp).collect::<Vec<_>>().join(" "),
        uid: None,
    })
}

/// Matches every entry whose primary address this may be.
pub fn address_filter(schema: &Schema, address: &str) -> String {
    let term = |attribute: &String| match address.rsplit_once('@') {
        Some((name, _)) if is_login_name(attribute) => equals(attribute, name) + &equals(attribute, address),
        _ if is_typed(attribute) => equals(attribute, &format!("smtp:{address}")),
        _ => equals(attribute, address),
    };
    format!("(|{})", schema.address.iter().map(term).collect::<String>())
}

pub fn verdict(user: &User, bind: &LdapResult) -> Result<(), SourceError> {
    let restriction = RESTRICTIONS.iter().find(|(data, _)| bind.text.contains(data));
    Err(match (bind.rc, restriction) {
        (code::SUCCESS, _) if !user.disabled => return Ok(()),
        (code::SUCCESS, _) => SourceError::Disabled("the user is disabled in the directory".to_owned()),
        (code::INVALID_CREDENTIALS, Some((_, reason))) => SourceError::Disabled((*reason).to_owned()),
        (code::INVALID_CREDENTIALS | code::INAPPROPRIATE_AUTHENTICATION | code::CONSTRAINT_VIOLATION, _) => {
            SourceError::Rejected(format!("wrong password or locked user: {}", describe(bind)))
        }
        // The service account has just bound on this connection, so these are about the user. FreeIPA answers 53 for
        // one who is expired, inactive or locked, whatever the password.
        (code::UNWILLING_TO_PERFORM | code::INSUFFICIENT_ACCESS_RIGHTS | code::NO_SUCH_OBJECT, _) => {
            SourceError::Rejected(format!("the directory refuses the user: {}", describe(bind)))
        }
        _ => SourceError::Unavailable(describe(bind)),
    })
}

fn is_login_name(attribute: &str) -> bool {
    ["uid", "sAMAccountName"].iter().any(|name| name.eq_ignore_ascii_case(attribute))
}

/// Its values begin with a type: `SMTP:` for the primary address, `smtp:`, `sip:`, `X500:`.
fn is_typed(attribute: &str) -> bool {
    attribute.eq_ignore_ascii_case("proxyAddresses")
}

fn addresses(schema: &Schema, entry: &Entry, attributes: &[String]) -> Vec<String> {
    let mut found = Vec::new();
    for attribute in attributes {
        let start = found.len();
        for value in entry.texts(slice::from_ref(attribute)) {
            match value.split_once(':').filter(|_| is_typed(attribute)) {
                Some(("SMTP", address)) => found.insert(start, address.to_owned()),
                Some((kind, address)) => found.extend(kind.eq_ignore_ascii_case("smtp").then(|| address.to_owned())),
                None if is_login_name(attribute) && !value.contains('@') && schema.domains.len() == 1 => {
                    found.extend(schema.domains.first().map(|domain| format!("{value}@{domain}")));
                }
                None => found.push(value.to_owned()),
            }
        }
    }
    found
}

/// Bytes, a size such as `1.5 GB`, or a Dovecot rule, in which `storage` counts kilobytes.
fn parse_quota(text: &str) -> Option<u64> {
    let text = text.to_ascii_lowercase();
    let (size, plain_shift) = match text.split_once('=') {
        Some(("*:storage", size)) => (size, 10),
        Some(("*:bytes", size)) => (size, 0),
        _ => (text.as_str(), 0),
    };
    let unit = size.trim_start_matches(|character: char| character.is_ascii_digit() || character == '.');
    let shift = match unit.trim() {
        "" if !size.contains('.') => plain_shift,
        "b" => 0,
        "k" | "kb" | "kib" => 10,
        "m" | "mb" | "mib" => 20,
        "g" | "gb" | "gib" => 30,
        "t" | "tb" | "tib" => 40,
        _ => return None,
    };
    Some((size.strip_suffix(unit)?.parse::<f64>().ok()? * 2_f64.powi(shift)) as u64)
}

fn is_disabled(entry: &Entry, now: UnixMillis) -> bool {
    let positive = |name| entry.text(name)?.parse::<i64>().ok().filter(|number| *number > 0);
    let time = |name| {
        let (text, formats) = (entry.text(name)?.replace('Z', "+0000"), ["%Y%m%d%H%M%S%.f%z", "%Y%m%d%H%M%z"]);
        formats.iter().find_map(|format| DateTime::parse_from_str(&text, format).ok()).map(|time| time.timestamp())
    };
    let expiries = [
        positive("accountExpires").map(|time| time / FILETIME_PER_SECOND + FILETIME_EPOCH_SECONDS),
        positive("shadowExpire").map(|days| days.saturating_mul(SECONDS_PER_DAY)),
        time("pwdEndTime"),
        time("krbPrincipalExpiration"),
    ];
    expiries.into_iter().flatten().any(|expiry| expiry <= (now / 1000) as i64)
        || positive("userAccountControl").is_some_and(|flags| flags & ACCOUNT_DISABLED != 0)
        || entry.text("pwdAccountLockedTime").is_some_and(|time| time.starts_with(PERMANENT_LOCK))
        || entry.text("nsAccountLock").is_some_and(|value| value.eq_ignore_ascii_case("true"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn locks_and_expiry_disable_but_a_lockout_does_not() {
        // 2020-01-01T00:00:00Z.
        let now = 1_577_836_800_000;
        for (name, disabled, enabled) in [
            ("useraccountcontrol", "514 66050", "512 528"),
            ("accountexpires", "132223104000000000", "0 132223104010000000 9223372036854775807"),
            ("shadowexpire", "1 18262", "-1 0 18263"),
            ("pwdaccountlockedtime", "000001010000Z 00000101000000Z", "20191231000000Z"),
            ("pwdendtime", "20191231235959Z 202001010030+0100", "20200101000001.0Z"),
            ("krbprincipalexpiration", "20191231235959Z", "20200101000001Z"),
            ("nsaccountlock", "TRUE", "false"),
        ] {
            let disables = |value: &str| {
                let attributes = vec![(name.to_owned(), vec![value.into()])];
                is_disabled(&Entry { dn: String::new(), attributes, pool: 0 }, now)
            };
            assert!(disabled.split(' ').all(disables) && !enabled.split(' ').any(disables), "{name}");
        }
    }

    #[test]
    fn a_refusal_of_the_user_is_no_outage() {
        let is_rejected = |rc| {
            let text = "Account (Kerberos principal) is expired".to_owned();
            let bind = LdapResult { rc, matched: String::new(), text, refs: Vec::new(), ctrls: Vec::new() };
            matches!(verdict(&User::default(), &bind), Err(SourceError::Rejected(_)))
        };
        assert_eq!([32, 49, 50, 53].map(is_rejected), [true; 4]);
        // An error of the server, busy, unavailable, other.
        assert_eq!([1, 51, 52, 80].map(is_rejected), [false; 4]);
    }

    #[test]
    fn quotas_are_read_as_other_servers_store_them() {
        for text in ["1572864", "1536k", "1.5 MB", "*:storage=1536", "*:bytes=1572864"] {
            assert_eq!(parse_quota(text), Some(1_572_864), "{text}");
        }
        assert_eq!(["G", "-1", "1,5G", "1.000", "much"].map(parse_quota), [None; 5]);
    }
}
