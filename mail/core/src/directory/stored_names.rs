//! Finds the key under which an account or alias is stored. New names are stored normalised ([`super::names`]); the
//! release of format 2 only lower-cased what was typed, so its keys may have quotes, decomposed accents or odd domains.
//!
//! The exact spelling wins over an equivalent one: `"ann"@` and `ann@` can be two accounts, and each must stay reachable.

use super::names::{fold, normalise_domain, unquoted};
use model::directory::{domain_of, view};
use model::limits::ADDRESS_BYTES_MAX;
use model::{Read, ReadError};

/// The keys that an address typed by a person may have, in the order of lookup.
pub fn candidates(typed: &str) -> Vec<String> {
    let plain = unquoted(typed).unwrap_or_else(|_| typed.to_owned());
    let (Some((literal, _)), Some((local, domain))) = (typed.rsplit_once('@'), plain.rsplit_once('@')) else {
        return Vec::new();
    };
    if plain.len() > ADDRESS_BYTES_MAX || plain.chars().any(char::is_control) {
        return Vec::new();
    }
    let domain = normalise_domain(domain).unwrap_or_else(|_| domain.to_lowercase());
    let literal = (literal != local).then(|| literal.to_lowercase());
    literal.into_iter().chain(spellings(local)).map(|local| format!("{local}@{domain}")).collect()
}

/// The key of the account or alias that a person means by `typed`.
pub(super) fn find(rows: &dyn Read, typed: &str) -> Result<Option<String>, ReadError> {
    for key in candidates(typed) {
        if exists(rows, &key)? {
            return Ok(Some(key));
        }
    }
    Ok(None)
}

/// The form of a recipient (without quotes) that [`view::resolve`] finds; `normalised` when no name matches.
pub fn recipient(rows: &dyn Read, address: &str, normalised: &str) -> Result<String, ReadError> {
    let (local, domain) = (address.rsplit_once('@').map_or("", |(local, _)| local), domain_of(normalised));
    let sub_address = local.split_once('+').map(|(user, folder)| (user, format!("+{}", fold(folder))));
    for (user, suffix) in [(local, String::new())].into_iter().chain(sub_address) {
        for user in spellings(user) {
            if exists(rows, &format!("{user}@{domain}"))? {
                return Ok(format!("{user}{suffix}@{domain}"));
            }
        }
    }
    Ok(normalised.to_owned())
}

/// A local part in lower case, normalised if that differs, and as a quoted string (RFC 5321 section 4.1.2).
fn spellings(local: &str) -> impl Iterator<Item = String> {
    let lower = local.to_lowercase();
    let folded = Some(fold(local)).filter(|folded| *folded != lower);
    let quoted = format!("\"{}\"", lower.replace('\\', r"\\").replace('"', "\\\""));
    [Some(lower), folded, Some(quoted)].into_iter().flatten()
}

pub fn exists(rows: &dyn Read, key: &str) -> Result<bool, ReadError> {
    Ok(view::account_id(rows, key)?.is_some() || view::alias(rows, key)?.is_some())
}
