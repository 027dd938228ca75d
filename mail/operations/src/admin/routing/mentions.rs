//! The rules that concern an account or alias, for the commands that create, rename or remove one.

use crate::admin::Admin;
use crate::admin::errors::unreadable;
use crate::admin::paging::fitting;
use mail_api::admin::{AdminError, Note};
use mail_core::directory::references;
use mail_core::directory::routing::{Pattern, Rule};

/// The rules that name one of these addresses, as what still references them.
pub(in crate::admin) fn references(admin: &Admin, addresses: &[String]) -> Result<Vec<Note>, AdminError> {
    let mut found = Vec::new();
    for address in addresses {
        found.extend(rules(admin, address)?.iter().map(|rule| Note::for_admins(format!("the route {rule}"))));
    }
    Ok(fitting(found))
}

/// The archive rules for a former address of an account, which follow it.
pub(in crate::admin) fn following(admin: &Admin, address: &str) -> Result<Vec<Note>, AdminError> {
    let (named, mut found) =
        (rules(admin, address)?, admin.services.directory.archive_rules(address).map_err(unreadable)?);
    found.retain(|rule| matches!(rule.pattern, Pattern::Address(_)) && !named.contains(rule));
    Ok(fitting(found.iter().map(|rule| Note::for_admins(format!("the route {rule}")))))
}

/// What the table does to an account or alias. Lesser roles only learn that its mail does not arrive.
pub(in crate::admin) fn warnings(admin: &Admin, address: &str) -> Result<Vec<Note>, AdminError> {
    let is_routed = admin.services.directory.downstream(address).map_err(unreadable)?.is_some();
    let routed = is_routed.then(|| references::routed_away(address));
    let rules = rules(admin, address)?;
    Ok(fitting(routed.into_iter().chain(rules.iter().map(|rule| references::named_by(address, rule)))))
}

fn rules(admin: &Admin, address: &str) -> Result<Vec<Rule>, AdminError> {
    let routing = admin.services.directory.routing();
    admin.with_rows(|rows| references::rules(rows, &routing, address))
}
