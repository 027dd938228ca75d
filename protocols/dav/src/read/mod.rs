//! The methods that change nothing: OPTIONS, GET, HEAD, PROPFIND and REPORT. A response is produced in parts of
//! bounded size and work, each of which may see newer rows than the one before.

mod asked;
mod data;
mod filter;
mod free_busy;
mod get;
mod listing;
mod member;
mod multistatus;
mod page;
mod principals;
mod privileges;
mod properties;
mod query;
mod sync;
mod target;
#[cfg(test)]
mod tests;
mod text_match;

pub use page::{Cursor, Part};
pub use principals::principal_terms;

use super::collection::Rights;
use super::context::Context;
use super::error::Error;
use super::path::Path;
use super::request::{Method, Request};
use super::response::{COMPLIANCE, Head, Response, XML};
use super::store::Store;
use super::xml::Name;
use member::Members;
use page::{Flow, Page};
use query::{Operation, Query};
use std::sync::Arc;
use target::{Scope, Target};

/// The first part of a response, or the part at the cursor that the one before has returned.
///
/// # Errors
/// Without a cursor, the response. With one, the response must be aborted: a listing that ended cleanly would make
/// clients delete what it lacks.
pub fn read(store: &dyn Store, context: &Context, request: &Request, cursor: Option<&Cursor>) -> Result<Part, Error> {
    let scope = Scope { store, context, request };
    match (request.method, &request.path) {
        (Method::Options, _) => {
            Ok(Response::empty(Head::new(200).with("dav", COMPLIANCE).with("allow", Method::ALLOWED)).into())
        }
        (Method::Get | Method::Head, _) => get::get(scope, Page::at(cursor)),
        (_, Path::Published(..)) => Err(Error::method_not_allowed()),
        (Method::Propfind | Method::Report, _) => answer(scope, Page::at(cursor)),
        _ => Err(Error::method_not_allowed()),
    }
}

/// PROPFIND and REPORT.
fn answer(scope: Scope<'_>, mut page: Page) -> Result<Part, Error> {
    let target = Target::of(scope, &scope.request.path)?;
    let query = match page.cursor.query.take() {
        Some(query) => query,
        None => Arc::new(Query::parse(scope.request)?),
    };
    page.cursor.query = Some(Arc::clone(&query));
    let members = match &target {
        Target::Collection(listing) => Some(Members::new(scope, listing, &mut page)?),
        _ => None,
    };
    if let (Some(members), false) = (&members, matches!(query.operation, Operation::FreeBusy(_))) {
        members.collection.require(Rights::Read)?;
    }
    if query.report.as_ref().is_some_and(|report| !target.reports(scope.name().is_some()).contains(report)) {
        return Err(query::unsupported_report());
    }
    match (&query.operation, &members) {
        (Operation::FreeBusy(range), Some(members)) => return free_busy::report(members, *range, page),
        (Operation::SearchableProperties, _) => return Ok(principals::searchable_properties().into()),
        _ => {}
    }
    if page.is_first {
        page.out.root(&Name::dav("multistatus"), &[]);
    }
    let asked = &query.asked;
    let flow = match (&query.operation, &members) {
        (Operation::Propfind, _) => listing::propfind(scope, &target, members.as_ref(), asked, &mut page)?,
        (Operation::Search(search), Some(members)) => listing::search(members, asked, search, &mut page)?,
        (Operation::Multiget(hrefs), Some(members)) => listing::multiget(members, asked, hrefs, &mut page)?,
        (Operation::Sync(since), Some(members)) => sync::report(members, asked, since, &mut page)?,
        (Operation::PrincipalSearch(search), _) => principals::search(scope, asked, search, &mut page)?,
        (Operation::PrincipalMatch(by), _) => principals::matching(scope, &target, asked, by.as_ref(), &mut page)?,
        (Operation::Expand(root), _) => principals::expand(scope, &target, root, &mut page)?,
        _ => return Err(query::unsupported_report()),
    };
    if flow == Flow::Done {
        page.out.raw("</d:multistatus>\n");
    }
    let mut head = Head::new(207).with("content-type", XML).with("dav", COMPLIANCE);
    if asked.is_minimal {
        head = head.with("preference-applied", "return=minimal");
    }
    if matches!(query.operation, Operation::Propfind) && listing::omits_target(scope) {
        head = head.with("preference-applied", "depth-noroot");
    }
    Ok(page.finish(head, flow))
}
