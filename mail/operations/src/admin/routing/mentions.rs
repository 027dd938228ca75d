//! The rules that concern an account or alias, for the commands that create, rename or remove one.

use crate::admin::Admin;
use crate::admin::errors::unreadable;
use crate::admin::paging::fitting;
use mail::directory::routing::{Action, Pattern, Rule};
use mail_api::admin::{AdminError, Note};
use model::directory::domain_aliases;
use model::{Read, ReadError};

/// The rules that name one of these addresses, as what still references them.
pub(in crate::admin) fn references(admin: &Admin, addresses: &[String]) -> Result<Vec<Note>, AdminError> {
    let mut found = Vec::new();
    for address in addresses {
        found.extend(rules(admin, address)?.iter().map(|rule| Note::for_admins(format!("the route {rule}"))));
    }
    Ok(fitting(found))
}

/// What the table does to an account or alias. Lesser roles only learn that its mail does not arrive.
pub(in crate::admin) fn warnings(admin: &Admin, address: &str) -> Result<Vec<Note>, AdminError> {
    let is_routed = admin.services.directory.downstream(address).map_err(unreadable)?.is_some();
    let text = format!("mail to {address} does not arrive here, because a route sends it elsewhere or discards it");
    let routed = is_routed.then(|| Note::new(text, &[address]));
    let named = |rule: Rule| Note::for_admins(format!("{address} is named by the route {rule}"));
    Ok(fitting(routed.into_iter().chain(rules(admin, address)?.into_iter().map(named))))
}

fn rules(admin: &Admin, address: &str) -> Result<Vec<Rule>, AdminError> {
    let routing = admin.services.directory.routing();
    let find = |rows: &dyn Read| {
        let mut found = Vec::new();
        for rule in routing.rules() {
            let is_matched = match &rule.pattern {
                Pattern::Address(pattern) => may_mean(rows, pattern, address)? || may_mean(rows, address, pattern)?,
                _ => false,
            };
            let is_target = match &rule.action {
                Action::Archive(_, archive) => may_mean(rows, archive, address)?,
                _ => false,
            };
            found.extend((is_matched || is_target).then(|| rule.clone()));
        }
        Ok(found)
    };
    admin.services.directory.with_rows(find).map_err(unreadable)
}

/// Whether `address` is among the names that the directory tries for `written`.
pub(in crate::admin) fn may_mean(rows: &dyn Read, written: &str, address: &str) -> Result<bool, ReadError> {
    let (Some((local, own)), Some((user, domain))) = (written.rsplit_once('@'), address.rsplit_once('@')) else {
        return Ok(false);
    };
    let is_same_user = local == user || local.split_once('+').is_some_and(|(plain, _)| plain == user);
    Ok(is_same_user && (own == domain || domain_aliases::target(rows, own)?.as_deref() == Some(domain)))
}
