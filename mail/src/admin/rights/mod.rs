//! Checks a command against its caller's role.

mod redaction;
mod table;

pub(super) use redaction::redact;

use super::errors::unreadable;
use super::{Admin, arguments};
use mail_api::admin::{AdminCommand, AdminError, Caller, RoleName};
use model::directory::roles;
use std::collections::BTreeSet;

/// Returns the domain that the command concerns, if it is only one.
pub(super) fn check(admin: &Admin, caller: &Caller, command: &AdminCommand) -> Result<Option<String>, AdminError> {
    let (rule, is_admin) = (table::rule(command), caller.role.name == RoleName::Admin);
    if !is_admin && !rule.roles.contains(&caller.role.name) {
        return Err(AdminError::Forbidden(format!("the role {} does not allow this", caller.role)));
    }
    let directory = &admin.services.directory;
    let mut domains = BTreeSet::new();
    for subject in rule.subjects {
        let forbidden = |reason: &str| Err(AdminError::Forbidden(format!("{subject}: {reason}")));
        let domain = domain_of(subject);
        if caller.domains().is_some_and(|own| !domain.as_ref().is_some_and(|domain| own.contains(domain))) {
            return forbidden("not in one of your domains");
        }
        domains.insert(domain);
        if rule.protects_roles
            && !is_admin
            && let Some((account, _)) = arguments::account(admin, subject)?
            && directory.with_rows(|rows| roles::of(rows, account)).map_err(unreadable)?.is_some()
        {
            return forbidden("this account has a role, so only an administrator can do that");
        }
    }
    refuse_lockout(admin, caller, command)?;
    Ok(domains.pop_first().flatten().filter(|_| domains.is_empty()))
}

fn refuse_lockout(admin: &Admin, caller: &Caller, command: &AdminCommand) -> Result<(), AdminError> {
    use AdminCommand::*;
    if let AccountRole { address, .. } | AccountRemove { address } | AccountEnable { address, enabled: false } = command
        && arguments::account(admin, address)?.is_some_and(|(_, row)| row.address == caller.name)
    {
        let reason = "this is your own account; ask another administrator, or use the command line";
        return Err(AdminError::Refused(format!("{address}: {reason}")));
    }
    Ok(())
}

/// The normalised domain of an address, or the domain itself.
fn domain_of(name: &str) -> Option<String> {
    arguments::domain(name.rsplit('@').next()?.trim()).ok()
}
