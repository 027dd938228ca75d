//! PROPPATCH (RFC 4918 section 9.2), and the properties that MKCALENDAR and MKCOL set. All change, or none.

use super::Step;
use super::target::{Target, collection_of};
use crate::collection::Rights;
use crate::context::Context;
use crate::error::Error;
use crate::limits::dav::{COLLECTION_NAME_BYTES_MAX, PROPERTY_UPDATES_MAX, STORED_PROPERTY_BYTES_MAX};
use crate::path::{Path, Segment, Service};
use crate::plan::Plan;
use crate::record::{self, Record, Row};
use crate::request::Request;
use crate::response::{Response, status_line};
use crate::store::Store;
use crate::xml::{Element, Name};
use model::mailbox::journal::Kind;
use protocols_ical::content::Component;
use protocols_ical::object::ComponentKind;
use std::collections::BTreeMap;

/// The properties that the server computes, by namespace. Others are stored as they are sent.
const PROTECTED: [(&str, &str); 4] = [
    (
        Name::DAV,
        "acl acl-restrictions add-member alternate-URI-set creationdate current-user-principal \
         current-user-privilege-set displayname getcontentlength getcontenttype getetag getlastmodified group \
         group-member-set group-membership inherited-acl-set lockdiscovery owner principal-collection-set \
         principal-URL quota-available-bytes quota-used-bytes resource-id resourcetype supported-method-set \
         supported-privilege-set supported-report-set supportedlock sync-token",
    ),
    (
        Name::CALDAV,
        "calendar-data calendar-home-set calendar-user-address-set calendar-user-type max-attendees-per-instance \
         max-date-time max-instances max-resource-size min-date-time schedule-default-calendar-URL \
         schedule-inbox-URL schedule-outbox-URL schedule-tag supported-calendar-component-set \
         supported-calendar-data supported-collation-set",
    ),
    (
        Name::CARDDAV,
        "address-data addressbook-home-set max-resource-size supported-address-data supported-collation-set",
    ),
    (Name::CALENDARSERVER, "allowed-sharing-modes email-address-set getctag invite shared-url"),
];

/// Whose properties change.
#[derive(Clone, Copy)]
pub enum Subject {
    New(Service),
    Collection(Service),
    /// A principal, a home or the inbox.
    OnlyDead,
    /// A resource, or what all users have in common.
    Fixed,
}

/// A status, and the local name of a precondition.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Failure(u16, Option<(&'static str, &'static str)>);

const PROTECTED_PROPERTY: Failure = Failure(403, Some((Name::DAV, "cannot-modify-protected-property")));
const TOO_LARGE: Failure = Failure(507, None);

/// The result for each property of a request.
pub struct Results(BTreeMap<Name, Option<Failure>>);

/// What a path names, the row with its properties, and the name that a collection has without a display name.
type Patched = (Subject, Option<Row<Record>>, Option<String>);

pub fn proppatch(store: &dyn Store, context: &Context, request: &Request) -> Result<Step, Error> {
    let mut plan = Plan::default();
    let patched = subject(store, context, &request.path, &mut plan)?;
    let update = Element::parse(&request.body)?;
    let results = save(patched, &update, &mut plan)?;
    if update.name != Name::dav("propertyupdate") || results.0.is_empty() {
        return Err(Error::bad_request("The body is no propertyupdate with properties."));
    }
    let response = Element::new(Name::dav("response")).with(Element::href(&request.href()));
    let multistatus = Element::new(Name::dav("multistatus")).with(response.with_all(results.propstats()));
    Ok(Step::Done(plan, Response::xml(207, &multistatus)))
}

/// As PROPPATCH with this `propertyupdate`, but a refused property is an error.
pub fn set_properties(store: &dyn Store, context: &Context, path: &Path, update: &Element) -> Result<Plan, Error> {
    let mut plan = Plan::default();
    let patched = subject(store, context, path, &mut plan)?;
    let results = save(patched, update, &mut plan)?;
    results.error().map_or(Ok(plan), Err)
}

/// Adds the changed row to `plan` if all instructions succeed.
fn save((subject, row, default_name): Patched, update: &Element, plan: &mut Plan) -> Result<Results, Error> {
    let mut record = row.as_ref().map(|row| row.value.clone()).unwrap_or_default();
    let results = apply(update, subject, default_name.as_deref(), &mut record)?;
    if let Some(row) = row.filter(|row| results.is_success() && row.value != record) {
        plan.save(&Row { value: record, ..row })?;
    }
    Ok(results)
}

fn subject(store: &dyn Store, context: &Context, path: &Path, plan: &mut Plan) -> Result<Patched, Error> {
    if let Some(id) = record::state_id(path) {
        return Ok((Subject::OnlyDead, Some(record::read(store, Kind::DAV_STATE, id)?), None));
    }
    match path {
        Path::Collection(_, _, Segment::Own(_) | Segment::Shared { .. }) => {}
        Path::Resource(..) => {
            Target::find(store, context, path)?.and_then(|target| target.stored).ok_or_else(Error::not_found)?;
            return Ok((Subject::Fixed, None, None));
        }
        _ => return Ok((Subject::Fixed, None, None)),
    }
    let collection = collection_of(store, context, path)?.ok_or_else(Error::not_found)?;
    let (service, id) = (collection.service, collection.id.as_str());
    plan.rely_on(&collection);
    if collection.rights < Rights::Owner {
        let row = record::guest(store, service, id, context.user.account)?;
        return Ok((Subject::Collection(service), Some(row), None));
    }
    let mut row = record::read(store, service.collection_kind(), id)?;
    if row.changed.is_none() {
        row.value = Record::named(service, &collection.name);
    }
    let segment = if let Segment::Own(segment) = &collection.segment { segment.as_str() } else { id };
    Ok((Subject::Collection(service), Some(row), Some(segment.to_owned())))
}

/// Carries out the `set` and `remove` children of `update` in order. Unless all succeed, `record` is to be dropped.
pub fn apply(
    update: &Element,
    subject: Subject,
    default_name: Option<&str>,
    record: &mut Record,
) -> Result<Results, Error> {
    let mut instructions = Vec::new();
    for instruction in update.elements() {
        let is_set = match instruction.name.parts() {
            (Name::DAV, "set") => true,
            (Name::DAV, "remove") => false,
            _ => continue,
        };
        let properties = instruction.all(Name::dav("prop")).flat_map(Element::elements);
        instructions.extend(properties.map(|property| (&property.name, is_set.then_some(property))));
    }
    if instructions.len() > PROPERTY_UPDATES_MAX {
        return Err(Error::Status(413, format!("A request may change {PROPERTY_UPDATES_MAX} properties.")));
    }
    let mut results: BTreeMap<Name, Option<Failure>> = BTreeMap::new();
    for (name, value) in instructions {
        let failure = set(record, subject, name, value).err();
        let result = results.entry(name.clone()).or_default();
        *result = result.or(failure);
    }
    if record.name.is_none() {
        record.name = default_name.map(str::to_owned);
    }
    if !serde_json::to_vec(record).is_ok_and(|json| json.len() <= STORED_PROPERTY_BYTES_MAX) {
        results.values_mut().for_each(|result| *result = result.or(Some(TOO_LARGE)));
    }
    Ok(Results(results))
}

/// Without a value it removes the property.
fn set(record: &mut Record, subject: Subject, name: &Name, value: Option<&Element>) -> Result<(), Failure> {
    let (service, is_new) = match subject {
        Subject::New(service) => (Some(service), true),
        Subject::Collection(service) => (Some(service), false),
        Subject::OnlyDead => (None, false),
        Subject::Fixed => return Err(Failure(403, None)),
    };
    let text = value.map(Element::text);
    match (service, name.parts()) {
        (Some(service), (Name::DAV, "displayname")) => {
            if text.as_ref().is_some_and(|text| text.len() > COLLECTION_NAME_BYTES_MAX) {
                return Err(TOO_LARGE);
            }
            // RFC 9610 section 2: the name of a book is not empty.
            record.name = text.filter(|text| service == Service::Calendars || !text.is_empty());
        }
        (Some(Service::Calendars), (Name::CALDAV, "calendar-description"))
        | (Some(Service::AddressBooks), (Name::CARDDAV, "addressbook-description")) => record.description = text,
        (Some(Service::Calendars), (Name::CALDAV, "calendar-timezone")) => {
            record.dav.timezone = text.filter(|text| !text.trim().is_empty()).map(timezone).transpose()?;
        }
        (Some(Service::Calendars), (Name::CALDAV, "schedule-calendar-transp")) => {
            record.dav.transparent = value.map(|value| value.child(&Name::caldav("transparent")).is_some());
        }
        (Some(Service::Calendars), (Name::CALDAV, "supported-calendar-component-set")) if is_new => {
            record.dav.components = value.map(components).transpose()?;
        }
        (Some(service), (Name::DAV, "resourcetype")) if is_new => {
            if !value.is_some_and(|value| is_resourcetype_of(service, value)) {
                return Err(Failure(403, Some((Name::DAV, "valid-resourcetype"))));
            }
        }
        (_, (namespace, local)) if is_protected(namespace, local) => return Err(PROTECTED_PROPERTY),
        _ => {
            record.dav.dead.remove(&name.clark());
            let document = value.map(|value| String::from_utf8_lossy(&value.document()).into_owned());
            record.dav.dead.extend(document.map(|document| (name.clark(), document)));
        }
    }
    Ok(())
}

fn is_protected(namespace: &str, local: &str) -> bool {
    PROTECTED.iter().any(|(known, names)| *known == namespace && names.split(' ').any(|name| name == local))
}

/// RFC 4791 section 5.2.2.
fn timezone(text: String) -> Result<String, Failure> {
    let is_valid = Component::parse(text.as_bytes()).is_ok_and(|calendar| {
        let is_zone = |zone: &Component| zone.name == "VTIMEZONE" && zone.value("TZID").is_some();
        calendar.name == "VCALENDAR" && matches!(calendar.components.as_slice(), [zone] if is_zone(zone))
    });
    if is_valid { Ok(text) } else { Err(Failure(409, Some((Name::CALDAV, "valid-calendar-data")))) }
}

/// Clients also name VTIMEZONE and components that no calendar here holds.
fn components(set: &Element) -> Result<Vec<String>, Failure> {
    let mut names: Vec<String> = Vec::new();
    for name in set.all(Name::caldav("comp")).filter_map(|comp| comp.attribute("name")).map(str::to_ascii_uppercase) {
        if ComponentKind::of(&name).is_some() && !names.contains(&name) {
            names.push(name);
        }
    }
    if names.is_empty() { Err(Failure(403, Some((Name::CALDAV, "supported-calendar-component")))) } else { Ok(names) }
}

fn is_resourcetype_of(service: Service, types: &Element) -> bool {
    let own = match service {
        Service::Calendars => Name::caldav("calendar"),
        Service::AddressBooks => Name::carddav("addressbook"),
    };
    types.child(&own).is_some() && types.elements().all(|it| it.name == own || it.name == Name::dav("collection"))
}

impl Results {
    pub fn is_success(&self) -> bool {
        self.0.values().all(Option::is_none)
    }

    pub fn has(&self, name: &Name) -> bool {
        self.0.contains_key(name)
    }

    /// The first failure, as that of the whole request.
    pub fn error(&self) -> Option<Error> {
        let (name, Failure(status, condition)) = self.0.iter().find_map(|(name, result)| Some((name, (*result)?)))?;
        let text = format!("The property {} cannot be set.", name.local);
        Some(match condition {
            Some((namespace, local)) => Error::precondition(403, Name::fixed(namespace, local), text),
            None => Error::Status(status, text),
        })
    }

    /// One for each result. If a property has failed, the others are 424.
    pub fn propstats(&self) -> Vec<Element> {
        let rest = Failure(if self.is_success() { 200 } else { 424 }, None);
        let mut groups: BTreeMap<Failure, Vec<Element>> = BTreeMap::new();
        for (name, result) in &self.0 {
            groups.entry(result.unwrap_or(rest)).or_default().push(Element::new(name.clone()));
        }
        let propstat = |(Failure(status, condition), names): (Failure, Vec<Element>)| {
            let condition = condition.map(|(namespace, local)| Element::new(Name::fixed(namespace, local)));
            Element::new(Name::dav("propstat"))
                .with(Element::new(Name::dav("prop")).with_all(names))
                .with(Element::new(Name::dav("status")).with_text(&status_line(status)))
                .with_all(condition.map(|condition| Element::new(Name::dav("error")).with(condition)))
        };
        groups.into_iter().map(propstat).collect()
    }
}
