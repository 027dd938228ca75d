//! Checks a command against its caller's role.

mod archive;
mod redaction;
mod trace;

pub(super) use redaction::viewer;

use super::errors::unreadable;
use super::{Admin, arguments};
use mail_api::admin::{AdminError, Caller, Descriptor, Effect, ErrorCode, Naming, Reach, RoleName};
use model::Read;
use model::directory::{roles, send_as, view};
use std::collections::BTreeSet;

/// Returns the domain that the command concerns, if it is only one.
pub(super) fn check(admin: &Admin, caller: &Caller, descriptor: &Descriptor) -> Result<Option<String>, AdminError> {
    let Descriptor { rights, effect, .. } = descriptor;
    let is_admin = caller.role.name == RoleName::Admin;
    if !is_admin && !rights.roles.contains(&caller.role.name) {
        return Err(AdminError::forbidden(format!("the role {} does not allow this", caller.role)));
    }
    let is_change = effect.changes() || *effect == Effect::Plans;
    let is_guarded = !is_admin && is_change;
    let reserved = if is_guarded { archive::Reserved::read(admin)? } else { archive::Reserved::default() };
    let mut domains = BTreeSet::new();
    for subject in &rights.subjects {
        let forbidden = |reason: &str| Err(AdminError::forbidden(format!("{subject}: {reason}")));
        let domain = domain_of(subject);
        if caller.domains().is_some_and(|own| !domain.as_ref().is_some_and(|domain| own.contains(domain))) {
            return forbidden("not in one of your domains");
        }
        domains.insert(domain);
        if rights.reach != Reach::Any && !is_admin && is_privileged(admin, subject)? {
            return forbidden("this account has a role or may send as anybody, so only an administrator can do that");
        }
        if is_guarded && stands_for_privileged(admin, subject)? {
            return forbidden("this address belongs to an account that only an administrator can change");
        }
        if is_guarded && reserved.has(admin, subject, rights.naming)? {
            return forbidden("only an administrator can use or change this address");
        }
        if rights.reach == Reach::Others
            && arguments::account(admin, subject)?.is_some_and(|(_, row)| row.address == caller.name)
        {
            let own = AdminError::refused("this is your own account").code(ErrorCode::OwnAccount);
            return Err(own.about(subject).remedy("ask another administrator, or use the command line"));
        }
    }
    if let (true, Naming::Moves, [old, new]) = (is_guarded, rights.naming, rights.subjects.as_slice())
        && archive::loses_rule(admin, old, new)?
    {
        return Err(AdminError::forbidden(format!("{old}: only an administrator can move this account to {new}")));
    }
    Ok(domains.pop_first().flatten().filter(|_| domains.is_empty()))
}

/// Whether it reaches a privileged account as a sub-address or through a domain alias. A new alias or account of
/// that name would take the mail.
fn stands_for_privileged(admin: &Admin, typed: &str) -> Result<bool, AdminError> {
    let address = match arguments::address(admin, typed) {
        Err(error) if error.is_refusal() => return Ok(false),
        address => address?,
    };
    let directory = &admin.services.directory;
    let named = directory.with_rows(|rows| view::named_by(rows, &address)).map_err(unreadable)?;
    named.filter(|(owner, _)| *owner != address).map_or(Ok(false), |(owner, _)| is_privileged(admin, &owner))
}

/// Whether the account has a role, or may send as anybody.
fn is_privileged(admin: &Admin, typed: &str) -> Result<bool, AdminError> {
    let Some((account, _)) = arguments::account(admin, typed)? else { return Ok(false) };
    let read = |rows: &dyn Read| {
        Ok(roles::of(rows, account)?.is_some() || send_as::grants(rows, account)?.contains(send_as::ANY))
    };
    admin.with_rows(read)
}

/// The normalised domain of an address, or the domain itself.
pub(super) fn domain_of(name: &str) -> Option<String> {
    arguments::domain(name.rsplit('@').next()?.trim()).ok()
}
