//! Validates and normalises the addresses and domains in admin commands.

use super::Admin;
use super::errors::unreadable;
use crate::directory::{
    AddressError, local_domain, normalise_address, normalise_domain, normalise_new_address, normalise_target, unquoted,
};
use mail_api::admin::AdminError;
use model::Read;
use model::directory::view;

/// An address as the directory keeps it.
pub(super) fn address(text: &str) -> Result<String, AdminError> {
    unquoted(text).and_then(|plain| normalise_address(&plain)).map_err(|error| wrong(text, error))
}

/// As [`address`], for one that is to be made or written to.
pub(super) fn new_address(text: &str) -> Result<String, AdminError> {
    unquoted(text).and_then(|plain| normalise_new_address(&plain)).map_err(|error| wrong(text, error))
}

/// An address that an alias or catch-all leads to.
pub(super) fn target_address(admin: &Admin, text: &str) -> Result<String, AdminError> {
    let plain = unquoted(text).map_err(|error| wrong(text, error))?;
    let directory = &admin.services.directory;
    let domain = plain.rsplit_once('@').map_or("", |(_, domain)| domain);
    let is_local = directory.is_local_domain(domain).map_err(unreadable)?;
    // An account or alias whose own name has a `+` is meant itself.
    let whole = normalise_new_address(&plain).map_err(|error| wrong(text, error))?;
    let exact = |rows: &dyn Read| Ok(view::account_id(rows, &whole)?.is_some() || view::alias(rows, &whole)?.is_some());
    if directory.with_rows(exact).map_err(unreadable)? {
        return Ok(whole);
    }
    normalise_target(&plain, is_local).map_err(|error| wrong(text, error))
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

fn wrong(text: &str, error: AddressError) -> AdminError {
    AdminError::Refused(format!("{text:?}: {error}"))
}
