//! The body of a PROPFIND or REPORT, parsed and checked once for all parts of the response.

use super::asked::{Asked, Mode};
use super::filter::{self, Filter};
use super::principals::PrincipalSearch;
use crate::error::Error;
use crate::request::{Method, Request};
use crate::xml::{Element, Name};
use protocols_ical::content::Component;
use protocols_ical::time::Range;
use std::collections::BTreeSet;
use std::sync::OnceLock;

pub(super) struct Query {
    /// `None` for PROPFIND.
    pub report: Option<Name>,
    pub operation: Operation,
    pub asked: Asked,
    /// The time index's answer, kept for the later parts.
    pub candidates: OnceLock<Vec<Vec<u8>>>,
}

pub(super) enum Operation {
    Propfind,
    /// `calendar-query` or `addressbook-query`.
    Search(Box<Search>),
    /// With unique hrefs, as the client wrote them.
    Multiget(Vec<String>),
    Sync(Since),
    FreeBusy(Range),
    PrincipalSearch(PrincipalSearch),
    SearchableProperties,
    /// With the property that must name the user; without one, the user's own principal.
    PrincipalMatch(Option<Name>),
    /// With the root element.
    Expand(Element),
}

pub(super) struct Search {
    pub filter: Filter,
    /// Of floating times, instead of the calendar's (RFC 4791 section 9.8).
    pub timezone: Option<Component>,
    pub limit: Option<usize>,
}

pub(super) struct Since {
    /// Empty for the first sync.
    pub token: String,
    pub limit: Option<usize>,
}

impl Query {
    pub fn parse(request: &Request) -> Result<Query, Error> {
        let is_propfind = request.method == Method::Propfind;
        let root = match request.body.trim_ascii() {
            [] if is_propfind => Element::new(Name::dav("propfind")),
            body => Element::parse(body)?,
        };
        let is_minimal = request.headers.prefers("return=minimal");
        let operation = match (is_propfind, root.name.parts()) {
            (true, (Name::DAV, "propfind")) => Operation::Propfind,
            (true, _) => return Err(Error::bad_request("The body of PROPFIND must be a propfind element.")),
            (false, _) => Operation::of_report(&root)?,
        };
        let asked = match operation {
            Operation::PrincipalSearch(_) => Asked::new(Mode::Named, quirk_search_properties(&root), is_minimal)?,
            _ => Asked::parse(&root, is_minimal)?,
        };
        Ok(Query { report: (!is_propfind).then_some(root.name), operation, asked, candidates: OnceLock::new() })
    }
}

impl Operation {
    fn of_report(root: &Element) -> Result<Operation, Error> {
        Ok(match root.name.parts() {
            (Name::CALDAV, "calendar-query") | (Name::CARDDAV, "addressbook-query") => {
                let timezone = root.child(&Name::caldav("timezone")).map(timezone).transpose()?;
                Operation::Search(Box::new(Search { filter: Filter::parse(root)?, timezone, limit: limit(root)? }))
            }
            (Name::CALDAV, "calendar-multiget") | (Name::CARDDAV, "addressbook-multiget") => {
                let mut seen = BTreeSet::new();
                let hrefs = root.all(Name::dav("href")).map(|href| href.text().trim().to_owned());
                Operation::Multiget(hrefs.filter(|href| seen.insert(href.clone())).collect())
            }
            // Its level and Depth are not checked: no collection is nested, and Thunderbird sends `Depth: 1`.
            (Name::DAV, "sync-collection") => {
                let token = root.child(&Name::dav("sync-token")).map(Element::text).unwrap_or_default();
                Operation::Sync(Since { token: token.trim().to_owned(), limit: limit(root)? })
            }
            (Name::CALDAV, "free-busy-query") => {
                let range = root.child(&Name::caldav("time-range")).and_then(filter::range);
                Operation::FreeBusy(range.ok_or_else(|| Error::bad_request("The report needs a valid time-range."))?)
            }
            (Name::DAV, "principal-property-search") => Operation::PrincipalSearch(PrincipalSearch::parse(root)?),
            (Name::DAV, "principal-search-property-set") => Operation::SearchableProperties,
            (Name::DAV, "principal-match") => {
                let property = root.child(&Name::dav("principal-property")).and_then(|it| it.elements().next());
                Operation::PrincipalMatch(property.map(|property| property.name.clone()))
            }
            (Name::DAV, "expand-property") => Operation::Expand(filter::bounded(root)?.clone()),
            _ => return Err(unsupported_report()),
        })
    }
}

/// RFC 3253 section 3.6.
pub(super) fn unsupported_report() -> Error {
    Error::precondition(403, Name::dav("supported-report"), "This report is not supported here.")
}

/// Python's caldav puts the properties that it wants beside an empty `prop`.
fn quirk_search_properties(root: &Element) -> impl Iterator<Item = &Element> {
    let beside = root.elements().filter(|element| {
        !matches!(&*element.name.local, "prop" | "property-search" | "apply-to-principal-collection-set" | "limit")
    });
    root.all(Name::dav("prop")).flat_map(Element::elements).chain(beside)
}

/// The `nresults` of a `limit`, which sync and CardDAV each have in their own namespace.
fn limit(root: &Element) -> Result<Option<usize>, Error> {
    let Some(limit) = root.elements().find(|element| element.name.local == "limit") else { return Ok(None) };
    let count = limit.elements().find(|element| element.name.local == "nresults");
    let count = count.and_then(|count| count.text().trim().parse().ok());
    count.map(Some).ok_or_else(|| Error::bad_request("The limit needs a number in nresults."))
}

fn timezone(element: &Element) -> Result<Component, Error> {
    let calendar = Component::parse(element.text().trim().as_bytes())?;
    if calendar.children("VTIMEZONE").next().is_none() {
        return Err(Error::precondition(403, Name::caldav("valid-calendar-data"), "The timezone has no VTIMEZONE."));
    }
    Ok(calendar)
}
