//! DKIM keys of a domain: listed with the records that publish them, and replaced.

use crate::admin::Admin;
use crate::admin::arguments::domain;
use crate::admin::errors::unreadable;
use mail_api::admin::{AdminError, DkimKeyItem, DnsRecordItem};
use mail_api::execute;
use mail_core::dkim::{DomainKey, KeyState, Record, UNPUBLISHED, states};
use mail_core::time::rfc3339;
use model::UnixMillis;

execute! { admin: Admin;
    DkimList { domain } => {
        let domain = local(admin, &domain)?;
        listed(admin, &domain, admin.services.dkim_keys.ensure(&domain).await)
    },
    DkimImport { domain, selector, kind, secret } => {
        let (domain, key) = (local(admin, &domain)?, DomainKey { selector, kind, secret, signs_from: 0 });
        check_imported(&domain, &key)?;
        listed(admin, &domain, admin.services.dkim_keys.adopt(&domain, key).await)
    },
    DkimRotate { domain, overlap_seconds } => {
        let domain = local(admin, &domain)?;
        listed(admin, &domain, admin.services.dkim_keys.rotate(&domain, overlap_seconds).await)
    },
}

fn check_imported(domain: &str, key: &DomainKey) -> Result<(), AdminError> {
    // The selector goes into a header field and a DNS name (RFC 6376 section 3.1).
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
    if !key.selector.split('.').all(|label| !label.is_empty() && label.bytes().all(is_allowed)) {
        return Err(AdminError::refused(format!("{:?} is not a valid selector", key.selector)));
    }
    let unusable = || AdminError::refused("the key is neither RSA of 2,048 to 4,096 bits nor Ed25519");
    Record::of(domain, key).map(drop).ok_or_else(unusable)
}

fn listed(admin: &Admin, domain: &str, keys: Result<Vec<DomainKey>, String>) -> Result<Vec<DkimKeyItem>, AdminError> {
    Ok(items(domain, &keys.map_err(AdminError::unavailable)?, admin.services.clock.now()))
}

/// A domain as the directory keeps it, which must be local.
///
/// # Errors
/// `Refused` for any other name.
pub fn local(admin: &Admin, name: &str) -> Result<String, AdminError> {
    let domain = domain(name)?;
    if admin.services.directory.is_local_domain(&domain).map_err(unreadable)? {
        return Ok(domain);
    }
    Err(AdminError::refused(format!("{name}: not a local domain")).see("mailnode domain list"))
}

/// Keys that this release cannot use are left out.
pub fn items(domain: &str, keys: &[DomainKey], now: UnixMillis) -> Vec<DkimKeyItem> {
    let with_state = keys.iter().zip(states(keys, now));
    let item = |(key, state): (&DomainKey, KeyState)| {
        let (state, until) = match state {
            KeyState::Waiting if key.signs_from == UNPUBLISHED => ("unpublished", None),
            KeyState::Waiting => ("waiting", Some(key.signs_from)),
            KeyState::Signing => ("signing", None),
            KeyState::Retired(until) => ("retired", Some(until)),
        };
        Some(DkimKeyItem {
            selector: key.selector.clone(),
            kind: key.kind.clone(),
            state: state.to_owned(),
            until: until.map(rfc3339),
            record: record(domain, key)?,
        })
    };
    with_state.filter_map(item).collect()
}

fn record(domain: &str, key: &DomainKey) -> Option<DnsRecordItem> {
    let Record { name, text } = Record::of(domain, key)?;
    Some(DnsRecordItem {
        name: format!("{name}."),
        kind: "TXT".to_owned(),
        value: strings(&text),
        comment: String::new(),
        check: None,
    })
}

/// The text of a TXT record in quoted strings of at most 255 octets (RFC 1035 section 3.3.14).
pub fn strings(text: &str) -> String {
    let pieces: Vec<String> =
        text.as_bytes().chunks(255).map(|piece| format!("\"{}\"", piece.escape_ascii())).collect();
    pieces.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_records_come_in_several_strings() {
        let text = strings(&format!("v=DKIM1; p={}", "x".repeat(400)));
        let lengths: Vec<usize> = text.split(' ').filter(|word| word.ends_with('"')).map(str::len).collect();
        assert_eq!(text.matches('"').count(), 4, "{text}");
        assert!(lengths.iter().all(|length| *length <= 257));
        assert_eq!(text.replace("\" \"", "").len(), 11 + 400 + 2);
    }
}
