//! PROPFIND (RFC 4918 section 9.1), and the query and multiget reports of CalDAV and CardDAV.

use super::asked::Asked;
use super::filter::Filter;
use super::member::{Among, Item, Members};
use super::multistatus::{failure, over_limit};
use super::page::{Flow, Page, ROW_WORK};
use super::properties;
use super::query::Search;
use super::target::{Scope, Target};
use crate::error::Error;
use crate::path::Service;
use crate::request::Depth;
use crate::xml::Name;
use protocols_ical::content::Component;
use protocols_ical::object::Object;

/// Without `Depth` it lists one level, where the RFC's default of infinity could only be refused.
pub(super) fn propfind(
    scope: Scope<'_>,
    target: &Target,
    members: Option<&Members<'_>>,
    asked: &Asked,
    page: &mut Page,
) -> Result<Flow, Error> {
    let (href, depth) = (scope.request.href(), scope.request.headers.depth);
    if let (Some(members), Some(name)) = (members, scope.name()) {
        let mut item = members.by_name(name)?.ok_or_else(Error::not_found)?;
        members.properties(&mut item, asked, page).write(&mut page.out, &href, asked.is_minimal);
        return Ok(Flow::Done);
    }
    if depth == Some(Depth::Infinity) && matches!(target, Target::Root | Target::Homes(_) | Target::Home(_)) {
        return Err(Error::precondition(403, Name::dav("propfind-finite-depth"), "Use Depth 0 or 1 here."));
    }
    if page.is_first && !omits_target(scope) {
        properties::respond(scope, target, &href, asked, &mut page.out)?;
    }
    match members {
        _ if depth == Some(Depth::Zero) => Ok(Flow::Done),
        Some(members) => members.each(Among::All, page, &mut |item, page| {
            members.respond(item, asked, page);
            Ok(true)
        }),
        None => respond_all(scope, target.children(scope)?, asked, page),
    }
}

/// RFC 8144 section 4.
pub(super) fn omits_target(scope: Scope<'_>) -> bool {
    let headers = &scope.request.headers;
    headers.prefers("depth-noroot") && headers.depth != Some(Depth::Zero) && scope.name().is_none()
}

/// Writes the responses about those targets that come after the page's cursor.
pub(super) fn respond_all(
    scope: Scope<'_>,
    mut targets: Vec<Target>,
    asked: &Asked,
    page: &mut Page,
) -> Result<Flow, Error> {
    targets.sort_by_cached_key(|target| target.key(scope));
    for target in targets {
        let key = Some(target.key(scope).into_bytes());
        if key <= page.cursor.after {
            continue;
        }
        if page.is_full() {
            return Ok(Flow::More);
        }
        properties::respond(scope, &target, &target.child_href(scope), asked, &mut page.out)?;
        page.cursor.after = key;
    }
    Ok(Flow::Done)
}

/// Searches the members at any `Depth`: clients leave it out, and at 0 nothing could match.
pub(super) fn search(members: &Members<'_>, asked: &Asked, search: &Search, page: &mut Page) -> Result<Flow, Error> {
    let mut members = members.clone();
    if let Some(timezone) = &search.timezone {
        members.timezone = Some(timezone.clone());
    }
    let mut visit = |mut item: Item, page: &mut Page| -> Result<bool, Error> {
        // Clients delete what a query leaves out, so a member that cannot be tested is included.
        if !matches(&members, &search.filter, &mut item, page).unwrap_or(true) {
            return Ok(true);
        }
        if Some(page.cursor.count) == search.limit {
            failure(&mut page.out, &members.scope.request.href(), &over_limit());
            return Ok(false);
        }
        page.cursor.count += 1;
        members.respond(item, asked, page);
        Ok(true)
    };
    match members.scope.name() {
        Some(name) => visit(members.by_name(name)?.ok_or_else(Error::not_found)?, page).map(|_| Flow::Done),
        None => members.each(search.filter.among(), page, &mut visit),
    }
}

fn matches(members: &Members<'_>, filter: &Filter, item: &mut Item, page: &mut Page) -> Result<bool, Error> {
    if filter.is_empty() {
        return Ok(true);
    }
    let bytes = item.served(members, page)?;
    page.charge(ROW_WORK + bytes.len() / 8 * filter.size);
    if members.collection.service == Service::AddressBooks {
        return Ok(filter.matches_card(&Component::parse(&bytes)?));
    }
    if !filter.may_match(&bytes) {
        return Ok(false);
    }
    let object = Object::parse(&bytes)?;
    let zones = members.zones(&object, page);
    Ok(page.metered(|budget| filter.matches(&object, &zones, budget))?)
}

/// Each response repeats its href as the client wrote it. Only a member that does not exist gets 404.
pub(super) fn multiget(members: &Members<'_>, asked: &Asked, hrefs: &[String], page: &mut Page) -> Result<Flow, Error> {
    for href in hrefs.iter().skip(page.cursor.count) {
        if page.is_full() {
            return Ok(Flow::More);
        }
        page.cursor.count += 1;
        page.charge(ROW_WORK);
        let name = members.name_in(href).ok_or_else(Error::forbidden);
        let item = name.and_then(|name| members.by_name(&name)?.ok_or_else(Error::not_found));
        // Clients take an ETag with 200 for proof that the data is there too, so a failure covers the whole response.
        let propstats = item.and_then(|mut item| {
            let mut propstats = members.properties(&mut item, asked, page);
            propstats.failed.pop().map_or(Ok(propstats), |(_, error)| Err(error))
        });
        match propstats {
            Ok(propstats) => propstats.write(&mut page.out, href, asked.is_minimal),
            Err(error) => failure(&mut page.out, href, &error),
        }
    }
    Ok(Flow::Done)
}
