//! The other names of an account or alias: its former addresses, and those in a domain alias.
//!
//! They receive mail, but commands take them literally. So an error names the address that was probably meant, and a
//! new address in a domain alias gets a warning.

use crate::admin::{Admin, arguments};
use mail_api::admin::{AdminError, Caller, ErrorCode, Note};
use model::directory::{domain_aliases, domain_of, rename, tenants, view};
use model::{Read, ReadError};

/// The present address of what a normalised address names, within its tenant.
pub(in crate::admin) fn present(rows: &dyn Read, address: &str) -> Result<Option<String>, ReadError> {
    let Some((mut name, _)) = view::named_by(rows, address)? else { return Ok(None) };
    if let Some(owner) = rename::former_owner(rows, &name)?
        && let Some(row) = view::account(rows, owner)?
    {
        name = row.address;
    }
    Ok(tenants::may_share(rows, address, &name)?.then_some(name))
}

/// The account for which `address` is another name, if the caller may know of it.
pub(in crate::admin) fn account(rows: &dyn Read, caller: &Caller, address: &str) -> Result<Option<String>, ReadError> {
    let Some(name) = present(rows, address)?.filter(|name| name != address) else { return Ok(None) };
    Ok((is_visible(caller, &name) && view::account_id(rows, &name)?.is_some()).then_some(name))
}

pub(in crate::admin) fn is_visible(caller: &Caller, address: &str) -> bool {
    caller.domains().is_none_or(|own| own.iter().any(|domain| domain == domain_of(address)))
}

/// The same address in the domain of which its own is an alias.
pub(in crate::admin) fn in_main_domain(rows: &dyn Read, address: &str) -> Result<Option<String>, ReadError> {
    let (local, domain) = address.rsplit_once('@').unwrap_or_default();
    Ok(domain_aliases::target(rows, domain)?.map(|main| format!("{local}@{main}")))
}

/// Makes "no such account" name the account that the address leads to.
pub(in crate::admin) fn with_hint(admin: &Admin, caller: &Caller, error: AdminError) -> AdminError {
    let Some(typed) = error.subject.as_deref().filter(|_| error.code == Some(ErrorCode::NoAccount)) else {
        return error;
    };
    let meant = arguments::address(admin, typed).and_then(|name| admin.with_rows(|rows| account(rows, caller, &name)));
    let Ok(Some(meant)) = meant else { return error };
    AdminError { text: format!("{typed}: no such account"), ..error }.remedy(format!("this address leads to {meant}"))
}

/// A warning for an account or alias in a domain alias, which is separate from its namesake in the main domain.
pub(in crate::admin) fn separate(rows: &dyn Read, address: &str) -> Result<Option<Note>, ReadError> {
    let Some(twin) = in_main_domain(rows, address)? else { return Ok(None) };
    let leads =
        |from: &str, to: &String| view::alias(rows, from).map(|row| row.is_some_and(|row| row.targets.contains(to)));
    if leads(address, &twin)? || leads(&twin, &address.to_owned())? {
        return Ok(None);
    }

    let (own, main) = (domain_of(address), domain_of(&twin));
    let text = match view::named_by(rows, &twin)? {
        Some(_) => format!("{address} takes mail that would go to {twin}, because {own} is an alias of {main}"),
        None => format!("mail for {twin} does not reach {address}: {own} is an alias of {main}, not the reverse"),
    };
    Ok(Some(Note::new(text, &[address, &twin])))
}
