//! Checks a command against its caller's role.

mod redaction;
mod trace;

pub(super) use redaction::viewer;

use super::errors::unreadable;
use super::routing::mentions;
use super::{Admin, arguments};
use mail_api::admin::{AdminError, Caller, Descriptor, Effect, ErrorCode, Reach, RoleName};
use model::Read;
use model::directory::{roles, view};
use std::collections::BTreeSet;

/// Returns the domain that the command concerns, if it is only one.
pub(super) fn check(admin: &Admin, caller: &Caller, descriptor: &Descriptor) -> Result<Option<String>, AdminError> {
    let Descriptor { rights, effect, .. } = descriptor;
    let is_admin = caller.role.name == RoleName::Admin;
    if !is_admin && !rights.roles.contains(&caller.role.name) {
        return Err(AdminError::forbidden(format!("the role {} does not allow this", caller.role)));
    }
    let is_change = effect.changes() || *effect == Effect::Plans;
    let mut domains = BTreeSet::new();
    for subject in &rights.subjects {
        let forbidden = |reason: &str| Err(AdminError::forbidden(format!("{subject}: {reason}")));
        let domain = domain_of(subject);
        if caller.domains().is_some_and(|own| !domain.as_ref().is_some_and(|domain| own.contains(domain))) {
            return forbidden("not in one of your domains");
        }
        domains.insert(domain);
        if rights.reach != Reach::Any && !is_admin && has_role(admin, subject)? {
            return forbidden("this account has a role, so only an administrator can do that");
        }
        if !is_admin && is_change && stands_for_role(admin, subject)? {
            return forbidden("this address belongs to an account with a role, so only an administrator can do that");
        }
        if !is_admin && is_change && is_reserved(admin, subject)? {
            return forbidden("only an administrator can use this address");
        }
        if rights.reach == Reach::Others
            && arguments::account(admin, subject)?.is_some_and(|(_, row)| row.address == caller.name)
        {
            let own = AdminError::refused("this is your own account").code(ErrorCode::OwnAccount);
            return Err(own.about(subject).remedy("ask another administrator, or use the command line"));
        }
    }
    Ok(domains.pop_first().flatten().filter(|_| domains.is_empty()))
}

/// Whether it reaches an account with a role as a sub-address or through a domain alias. A new alias or account of
/// that name would take the mail.
fn stands_for_role(admin: &Admin, typed: &str) -> Result<bool, AdminError> {
    let address = match arguments::address(admin, typed) {
        Err(error) if error.is_refusal() => return Ok(false),
        address => address?,
    };
    let directory = &admin.services.directory;
    let named = directory.with_rows(|rows| view::named_by(rows, &address)).map_err(unreadable)?;
    named.filter(|(owner, _)| *owner != address).map_or(Ok(false), |(owner, _)| has_role(admin, &owner))
}

/// Whether a new account or alias there, or a change of the alias, would take an archive's copies.
fn is_reserved(admin: &Admin, typed: &str) -> Result<bool, AdminError> {
    let address = match arguments::address(admin, typed) {
        Err(error) if error.is_refusal() => return Ok(false),
        address => address?,
    };
    let routing = admin.services.directory.routing();
    let read = |rows: &dyn Read| {
        Ok(mentions::is_archive(rows, &routing, &address)? && view::account_id(rows, &address)?.is_none())
    };
    admin.services.directory.with_rows(read).map_err(unreadable)
}

fn has_role(admin: &Admin, typed: &str) -> Result<bool, AdminError> {
    let Some((account, _)) = arguments::account(admin, typed)? else { return Ok(false) };
    Ok(admin.services.directory.with_rows(|rows| roles::of(rows, account)).map_err(unreadable)?.is_some())
}

/// The normalised domain of an address, or the domain itself.
pub(super) fn domain_of(name: &str) -> Option<String> {
    arguments::domain(name.rsplit('@').next()?.trim()).ok()
}
