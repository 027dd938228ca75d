//! Refuses the renames, removals, forwardings and routes that would end archiving without anybody having asked for that.

use crate::admin::Admin;
use crate::admin::errors::unreadable;
use mail_api::admin::{AdminError, ErrorCode, Note};
use mail_core::directory::routing::{Action, Pattern, Routing, Rule, sole_account};
use model::directory::forward::{self, Forward};
use model::directory::rename;
use model::directory::view::{self, Target};
use model::{AccountId, Read, ReadError};

/// Whether one of `rules` gives the same archive all that `rule` does.
pub(in crate::admin) fn is_covered(rule: &Rule, rules: &[Rule]) -> bool {
    rules.iter().any(|other| match (&rule.action, &other.action) {
        (Action::Archive(was, archive), Action::Archive(is, same)) => archive == same && is.covers(*was),
        _ => false,
    })
}

fn rules(admin: &Admin, address: &str) -> Result<Vec<Rule>, AdminError> {
    admin.services.directory.archive_rules(address).map_err(unreadable)
}

/// Refuses a change of routes after which the copies for an archive would reach nobody, or follow a forwarding that
/// its account has had before.
pub(in crate::admin) fn check_routes(admin: &Admin, old: &Routing, new: &Routing) -> Result<(), AdminError> {
    for address in old.archives().intersection(&new.archives()) {
        if admin.with_rows(|rows| Ok(new.is_dead_archive(rows, address)? && !old.is_dead_archive(rows, address)?))? {
            let error = AdminError::refused(format!("the copies for the archive {address} would reach nobody"));
            return Err(error.code(ErrorCode::EndsArchive).remedy("confirm with --yes"));
        }
    }

    for rule in new.rules().iter().filter(|rule| rule.hop().is_none() && !old.rules().contains(rule)) {
        if let Action::Archive(_, address) = &rule.action
            && !admin.with_rows(|rows| is_archive(rows, old, address))?
            && let Some(Forward { targets, .. }) = admin.with_rows(|rows| forwarding_of_archive(rows, rule, address))?
        {
            let error = AdminError::refused(format!("the archive {address} is forwarded to {}", targets.join(", ")));
            return Err(error.code(ErrorCode::EndsArchive).remedy("end that forwarding first, or confirm with --yes"));
        }
    }
    Ok(())
}

fn is_archive(rows: &dyn Read, routing: &Routing, address: &str) -> Result<bool, ReadError> {
    for rule in routing.rules() {
        if matches!(&rule.action, Action::Archive(_, to) if to == address) && rule.self_copier(rows)?.is_none() {
            return Ok(true);
        }
    }
    Ok(false)
}

fn forwarding_of_archive(rows: &dyn Read, rule: &Rule, address: &str) -> Result<Option<Forward>, ReadError> {
    let (Some(name), None) = (sole_account(rows, address)?, rule.self_copier(rows)?) else { return Ok(None) };
    view::account_id(rows, &name)?.map_or(Ok(None), |account| forward::of(rows, account))
}

/// A rule that would copy less of an account's mail under the new address, as in another domain. Rules for single
/// addresses follow the account.
pub(in crate::admin) fn lost_by_rename(admin: &Admin, old: &str, new: &str) -> Result<Option<Rule>, AdminError> {
    let (before, after) = (rules(admin, old)?, rules(admin, new)?);
    Ok(before.into_iter().find(|rule| !matches!(rule.pattern, Pattern::Address(_)) && !is_covered(rule, &after)))
}

/// For normalised addresses.
pub(in crate::admin) fn check_rename(admin: &Admin, old: &str, new: &str) -> Result<(), AdminError> {
    let Some(rule) = lost_by_rename(admin, old, new)? else { return Ok(()) };
    let kept = Rule { pattern: Pattern::Address(new.to_owned()), action: rule.action.clone() };
    let error = AdminError::refused(format!("{old}: the route {rule} would no longer archive its mail"));
    Err(error.remedy(format!("add --end-archiving, or first run: mailnode route add {kept}")))
}

/// The rules whose copies reach `account`, each with whether they reach nobody else.
async fn rules_into(admin: &Admin, account: AccountId) -> Result<Vec<(Rule, bool)>, AdminError> {
    let routing = admin.services.directory.routing();
    let is_it = move |target: &Target| matches!(target, Target::Account { account: it, .. } if *it == account);
    let find = move |rows: &dyn Read| {
        let mut found = Vec::new();
        for rule in routing.rules() {
            if let Action::Archive(_, archive) = &rule.action
                && rule.self_copier(rows)?.is_none()
                && let Ok(targets) = routing.archive_targets(rows, archive)?
                && targets.iter().any(is_it)
            {
                found.push((rule.clone(), targets.iter().all(is_it)));
            }
        }
        Ok(found)
    };
    admin.read_directory(find).await
}

/// Without the only account that gets an archive's copies, they would be lost.
pub(in crate::admin) async fn check_account_removal(admin: &Admin, removed: AccountId) -> Result<(), AdminError> {
    let Some((rule, _)) = rules_into(admin, removed).await?.into_iter().find(|(_, is_alone)| *is_alone) else {
        return Ok(());
    };

    let error = AdminError::refused(format!("the account gets the copies of the route {rule}, which would be lost"));
    Err(error.remedy(format!("remove that first: mailnode route remove {rule}")))
}

/// Refuses a forwarding after which an archive's account would keep nothing. One that keeps a copy gets a note.
pub(in crate::admin) async fn check_forwarding(
    admin: &Admin,
    account: AccountId,
    keeps_copy: bool,
) -> Result<Option<Note>, AdminError> {
    let Some((rule, _)) = rules_into(admin, account).await?.into_iter().next() else { return Ok(None) };
    if keeps_copy {
        return Ok(Some(Note::for_admins(format!("each target also gets the copies of the route {rule}"))));
    }

    let error = AdminError::refused(format!("the account gets the copies of the route {rule}, and would keep none"));
    Err(error.remedy("keep a copy, or first give that route another archive; see: mailnode route list"))
}

pub(in crate::admin) fn check_alias_removal(admin: &Admin, alias: &str) -> Result<(), AdminError> {
    check_archive_alias(admin, alias)?;
    check_former_address(admin, alias)
}

/// Without the alias that an archive's copies go to, they would be lost.
fn check_archive_alias(admin: &Admin, alias: &str) -> Result<(), AdminError> {
    let routing = admin.services.directory.routing();
    let is_archive =
        |rule: &&Rule| matches!(&rule.action, Action::Archive(_, to) if view::split_subaddress(to).0 == alias);
    let Some(rule) = routing.rules().iter().find(is_archive) else { return Ok(()) };
    if admin.with_rows(|rows| view::alias(rows, alias))?.is_none() {
        return Ok(());
    }

    let error = AdminError::refused(format!("{alias}: without this alias, the route {rule} would archive nothing"));
    Err(error.remedy(format!("give it another archive, or remove it first: mailnode route remove {rule}")))
}

/// A rule finds a renamed account only while the former address is its alias.
fn check_former_address(admin: &Admin, alias: &str) -> Result<(), AdminError> {
    let holder = admin.with_rows(|rows| {
        let Some(account) = rename::former_owner(rows, alias)? else { return Ok(None) };
        let targets = view::alias(rows, alias)?.map(|row| row.targets).unwrap_or_default();
        Ok(view::account(rows, account)?.map(|row| row.address).filter(|address| targets == [address.as_str()]))
    })?;
    let Some(holder) = holder else { return Ok(()) };

    let former = Pattern::Address(alias.to_owned());
    let (by_alias, others): (Vec<_>, Vec<_>) = rules(admin, &holder)?.into_iter().partition(|it| it.pattern == former);
    let Some(rule) = by_alias.iter().find(|rule| !is_covered(rule, &others)) else { return Ok(()) };

    let error = AdminError::refused(format!("{alias}: without this alias, the route {rule} would archive nothing"));
    Err(error.remedy(format!("replace it by a rule that names {holder}, or remove it; see: mailnode route list")))
}
