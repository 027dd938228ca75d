//! Validates and normalises the addresses and domains in admin commands.

use super::Admin;
use super::errors::{no_domain, unreadable};
use mail_api::admin::{AdminError, GROUP_PREFIX};
use mail_core::directory::{
    AddressError, Directory, is_single, local_domain, normalise_address, normalise_domain, normalise_target,
    parse_new_address, unquoted,
};
use model::AccountId;
use model::directory::row::AccountRow;
use model::directory::{groups, view};
use model::limits::GROUP_NAME_BYTES_MAX;

/// An address as the directory keeps it.
pub(super) fn address(admin: &Admin, text: &str) -> Result<String, AdminError> {
    if let Some(stored) = admin.services.directory.stored_address(text).map_err(unreadable)? {
        return Ok(stored);
    }
    unquoted(text).and_then(|plain| normalise_address(&plain)).map_err(|error| wrong(text, error))
}

/// As [`address`], for one that is to be made or written to.
pub(super) fn new_address(admin: &Admin, text: &str) -> Result<String, AdminError> {
    if let Some(stored) = admin.services.directory.stored_address(text).map_err(unreadable)? {
        return Ok(stored);
    }
    parse_new_address(text).map_err(|error| wrong(text, error))
}

/// An address that an alias or catch-all leads to.
pub(super) fn target_address(admin: &Admin, text: &str) -> Result<String, AdminError> {
    normalised_target(&admin.services.directory, text)
}

/// A member of an alias: an address or `group:NAME`.
pub(super) fn member(directory: &Directory, text: &str) -> Result<String, AdminError> {
    match text.strip_prefix(GROUP_PREFIX) {
        Some(name) => Ok(format!("{}{}", groups::TARGET_PREFIX, group(name)?)),
        None => normalised_target(directory, text),
    }
}

/// The name of a group as the directory keeps it.
pub(super) fn group(text: &str) -> Result<String, AdminError> {
    groups::name(text).ok_or_else(|| {
        AdminError::refused(format!(
            "{text}: a group name must have 1 to {GROUP_NAME_BYTES_MAX} letters, digits, '.', '_' and '-'"
        ))
    })
}

fn normalised_target(directory: &Directory, text: &str) -> Result<String, AdminError> {
    // An account or alias whose own name has a `+` is meant itself.
    if let Some(stored) = directory.stored_address(text).map_err(unreadable)? {
        return Ok(stored);
    }
    check_single(text)?;
    let plain = unquoted(text).map_err(|error| wrong(text, error))?;
    let domain = plain.rsplit_once('@').map_or("", |(_, domain)| domain);
    let is_local = directory.is_local_domain(domain).map_err(unreadable)?;
    normalise_target(&plain, is_local).map_err(|error| wrong(text, error))
}

/// Several addresses, or one with a name or `mailto:`, would pass for one with an odd local part.
pub(super) fn check_single(text: &str) -> Result<(), AdminError> {
    if !is_single(text) {
        return Err(AdminError::refused(format!("{text:?}: expected one plain address"))
            .remedy("give each as its own argument"));
    }
    Ok(())
}

/// [`target_address`] of each.
pub(super) fn target_addresses(admin: &Admin, texts: &[String]) -> Result<Vec<String>, AdminError> {
    texts.iter().map(|text| target_address(admin, text)).collect()
}

/// As [`domain`], for one that is to be made.
pub(super) fn new_domain(text: &str) -> Result<String, AdminError> {
    local_domain(text).map_err(|error| wrong(text, error))
}

/// A domain as the directory keeps it.
///
/// # Errors
/// `Refused` when the text is not a domain name.
pub fn domain(text: &str) -> Result<String, AdminError> {
    match normalise_domain(text) {
        Ok(domain) if domain.starts_with('[') => Err(wrong(text, AddressError::Domain)),
        Ok(domain) => Ok(domain),
        Err(_) => Err(wrong(text, AddressError::Domain)),
    }
}

/// As [`domain`], for a local one: the release of format 2 also stored names such as `*.example.org`.
pub(super) fn existing_domain(admin: &Admin, text: &str) -> Result<String, AdminError> {
    let lower = text.to_lowercase();
    let stored = admin.with_rows(|rows| view::domain(rows, &lower))?;
    if stored.is_some() { Ok(lower) } else { domain(text) }
}

/// As [`existing_domain`], and refuses a domain that is not local.
pub(super) fn local_domain_name(admin: &Admin, typed: &str) -> Result<String, AdminError> {
    let domain = existing_domain(admin, typed)?;
    let row = admin.with_rows(|rows| view::domain(rows, &domain))?;
    row.map(|_| domain).ok_or_else(|| no_domain().about(typed))
}

/// The account that a command acts on, whether it looks the text up as typed or by [`address`].
pub(super) fn account(admin: &Admin, text: &str) -> Result<Option<(AccountId, AccountRow)>, AdminError> {
    let find = |name: &str| admin.services.directory.account(name).map_err(unreadable);
    match (find(text)?, address(admin, text)) {
        (None, Ok(normalised)) => find(&normalised),
        (found, _) => Ok(found),
    }
}

fn wrong(text: &str, error: AddressError) -> AdminError {
    AdminError::refused(format!("{text:?}: {error}"))
}
