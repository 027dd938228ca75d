//! MKCALENDAR (RFC 4791 section 5.3.1) and extended MKCOL (RFC 5689). A new collection has a new id, so it inherits
//! nothing from an earlier one with its URL.

use super::Step;
use super::patch::{self, Subject};
use crate::collection::{self, Collection};
use crate::context::Context;
use crate::error::Error;
use crate::limits::dav::{COLLECTION_NAME_BYTES_MAX, COLLECTIONS_MAX};
use crate::path::{Path, Segment, Service};
use crate::plan::{Plan, new_id};
use crate::record::{Record, Row};
use crate::request::{Method, Request};
use crate::response::{Head, Response};
use crate::store::Store;
use crate::xml::{Element, Name};
use model::mailbox::dav::Condition;
use model::mailbox::journal;

pub fn make(store: &dyn Store, context: &Context, request: &Request) -> Result<Step, Error> {
    let is_mkcol = request.method == Method::Mkcol;
    let (service, segment) = location(store, context, &request.path, is_mkcol)?;
    let existing = collection::own(store, service)?;
    if existing.iter().any(|it| it.id == segment || matches!(&it.segment, Segment::Own(own) if own == segment)) {
        return Err(exists());
    }
    let root = if is_mkcol { Name::dav("mkcol") } else { Name::caldav("mkcalendar") };
    let is_empty = request.body.trim_ascii().is_empty();
    let body = if is_empty { Element::new(root.clone()) } else { Element::parse(&request.body)? };
    if body.name != root {
        return Err(Error::Status(415, format!("The body is no {}.", root.local)));
    }
    let mut record = Record::named(service, segment);
    record.dav.path = Some(segment.to_owned());
    let results = patch::apply(&body, Subject::New(service), Some(segment), &mut record)?;
    if let Some(error) = results.error() {
        if !is_mkcol {
            // A failed precondition (RFC 4791 section 1.3). Clients take the 207 of section 5.3.1.1 for success.
            return Err(error);
        }
        let failure = Element::new(Name::dav("mkcol-response")).with_all(results.propstats());
        return Ok(Step::Done(Plan::default(), Response::xml(403, &failure)));
    }
    if is_mkcol && !results.has(&Name::dav("resourcetype")) {
        let text = "Only calendars and address books can be created.";
        return Err(Error::precondition(403, Name::dav("valid-resourcetype"), text));
    }
    let (plan, _) = create(store, service, &existing, record)?;
    Ok(Step::done(plan, Head::new(201).with("cache-control", "no-cache")))
}

/// Plans a collection beside the `existing` ones, and returns its id. Two such plans never both commit.
pub fn create(
    store: &dyn Store,
    service: Service,
    existing: &[Collection],
    record: Record,
) -> Result<(Plan, String), Error> {
    if existing.len() >= COLLECTIONS_MAX {
        let text = format!("An account is limited to {COLLECTIONS_MAX} calendars and as many address books.");
        return Err(Error::Status(507, text));
    }
    let (mut plan, kind, id) = (Plan::default(), service.collection_kind(), new_id(store));
    plan.require(Condition::KindState { kind, state: journal::kind(store.rows(), store.account(), kind)?.state });
    plan.save(&Row { kind, id: id.clone(), changed: None, value: record })?;
    Ok((plan, id))
}

/// Only a child of the user's own home can be created.
fn location<'a>(
    store: &dyn Store,
    context: &Context,
    path: &'a Path,
    is_mkcol: bool,
) -> Result<(Service, &'a str), Error> {
    let is_taken = match path {
        Path::Collection(service, _, Segment::Own(segment))
            if (is_mkcol || *service == Service::Calendars) && segment.len() <= COLLECTION_NAME_BYTES_MAX =>
        {
            return Ok((*service, segment.as_str()));
        }
        Path::Collection(service, _, shared @ Segment::Shared { .. }) => {
            collection::find(store, context, *service, shared)?.is_some()
        }
        Path::Collection(_, _, Segment::Own(_)) | Path::Resource(..) | Path::Published(..) => false,
        _ => true,
    };
    if is_taken {
        return Err(exists());
    }
    let name = match path {
        Path::Collection(Service::AddressBooks, ..) | Path::Resource(Service::AddressBooks, ..) if is_mkcol => {
            Name::carddav("addressbook-collection-location-ok")
        }
        _ => Name::caldav("calendar-collection-location-ok"),
    };
    Err(Error::precondition(403, name, "No such collection can be created at this path."))
}

fn exists() -> Error {
    Error::precondition(405, Name::dav("resource-must-be-null"), "The collection exists.")
}
