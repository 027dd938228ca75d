//! Names the aliases, forwardings and catch-alls that an address passes. Delivery decides the targets; this says why.

use super::steps::Steps;
use crate::limits::admin::EXPLAINED_NAMES_MAX;
use mail::directory::routing::{ROLES, Routing};
use mail_api::admin::{GROUP_PREFIX, RouteStepKind as Kind};
use model::directory::view::{self, Routes};
use model::directory::{domain_aliases, domain_of, forward, groups, masks};
use model::{Read, ReadError};
use std::collections::{BTreeSet, VecDeque};

/// Breadth first from a normalised address. Groups are named, but not entered.
pub(super) fn describe(rows: &dyn Read, routing: &Routing, address: &str, steps: &mut Steps) -> Result<(), ReadError> {
    let (mut pending, mut seen) = (VecDeque::from([address.to_owned()]), BTreeSet::from([address.to_owned()]));
    let mut is_member = false;
    while let Some(address) = pending.pop_front() {
        if steps.is_full() {
            steps.add(Kind::Omitted, &address, "Further aliases and forwardings are not shown.".to_owned());
            break;
        }
        let next = visit(rows, routing, &address, is_member, steps)?;
        pending.extend(next.into_iter().filter(|to| groups::of_target(to).is_none() && seen.insert(to.clone())));
        is_member = true;
    }
    Ok(())
}

/// The addresses that come next.
fn visit(
    rows: &dyn Read,
    routing: &Routing,
    address: &str,
    is_member: bool,
    steps: &mut Steps,
) -> Result<Vec<String>, ReadError> {
    let own = domain_of(address);
    let Some(domain) = view::domain(rows, own)? else { return Ok(Vec::new()) };
    let named = view::named_by(rows, address)?.map(|(name, _)| name);
    let is_own = named.as_deref().is_some_and(|name| domain_of(name) == own);
    let (is_mask, is_reserved) = (masks::named_by(rows, address)?.is_some(), masks::is_reserved(rows, address)?);
    let diverts = |form: &str| !is_mask && routing.diverts(form, named.is_some() || is_reserved);
    let main = domain_aliases::target(rows, own)?.filter(|_| !is_own && !diverts(address));
    let local = address.rsplit_once('@').map_or(address, |(local, _)| local);
    let form = format!("{local}@{}", main.as_deref().unwrap_or(own));
    if let Some(main) = &main {
        steps.add(Kind::DomainAlias, address, format!("{own} is an alias of {main}, so {address} means {form}."));
    }
    if diverts(&form) {
        if !routing.diverts(&form, true) {
            let text = format!("{form} is no account or alias here, and its domain has split delivery.");
            steps.add(Kind::SplitDomain, &form, text);
        }
        return Ok(Vec::new());
    }
    if let Some(name) = named {
        return follow(rows, &name, steps);
    }
    if is_reserved {
        let text = format!("{address} has the form of a masked address, so no catch-all or split delivery takes it.");
        steps.add(Kind::Alias, address, text);
        return Ok(Vec::new());
    }
    let inherited = main.map(|main| view::domain(rows, &main)).transpose()?.flatten().and_then(|row| row.catch_all);
    let catch_all = domain.catch_all.or(inherited).filter(|target| target != address);
    if is_member && view::is_removed(rows, address)? {
        return Ok(Vec::new());
    }
    if let Some(target) = &catch_all {
        let text = format!("{address} is no account or alias, so the catch-all passes its mail to {target}.");
        steps.add(Kind::CatchAll, address, text);
    } else if !is_member && ROLES.contains(&local) {
        let text =
            format!("{address} is no account or alias, so the postmaster or the first administrator gets its mail.");
        steps.add(Kind::Postmaster, address, text);
    }
    Ok(Vec::from_iter(catch_all))
}

/// The targets of the alias, or of the account's forwarding.
fn follow(rows: &dyn Read, name: &str, steps: &mut Steps) -> Result<Vec<String>, ReadError> {
    if let Some(mask) = masks::at(rows, name)? {
        let whose = match mask.holder(rows)? {
            Some((_, row)) if mask.is_served(rows, &row.address)? => {
                format!("{}, and {}", row.address, mask.state.name())
            }
            Some(_) => "an account that has left this tenant".to_owned(),
            None => "a removed account".to_owned(),
        };
        steps.add(Kind::Alias, name, format!("{name} is a masked address of {whose}."));
        return Ok(Vec::new());
    }
    let Some(account) = view::account_id(rows, name)? else {
        let targets = view::alias(rows, name)?.map(|alias| alias.targets).unwrap_or_default();
        steps.add(Kind::Alias, name, format!("{name} is an alias of {}.", some_of(&targets)));
        return Ok(targets);
    };
    let Some(forward) = forward::of(rows, account)? else { return Ok(Vec::new()) };
    let copy = if forward.keeps_copy { ", and keeps a copy" } else { "" };
    steps.add(Kind::Forwarding, name, format!("{name} forwards its mail to {}{copy}.", some_of(&forward.targets)));
    Ok(forward.targets)
}

fn some_of(targets: &[String]) -> String {
    let shown = |to: &String| groups::of_target(to).map_or_else(|| to.clone(), |name| format!("{GROUP_PREFIX}{name}"));
    let names = Vec::from_iter(targets.iter().take(EXPLAINED_NAMES_MAX).map(shown)).join(", ");
    match targets.len().saturating_sub(EXPLAINED_NAMES_MAX) {
        0 => names,
        more => format!("{names} and {more} more"),
    }
}
