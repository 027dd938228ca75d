//! Finds or creates the collection that an import fills, and describes a calendar for its export.

use super::is_segment;
use crate::collection::{self, Collection};
use crate::error::Error;
use crate::limits::dav::COLLECTION_NAME_BYTES_MAX;
use crate::path::{Segment, Service};
use crate::plan::{Plan, cut};
use crate::record::{Record, Row};
use crate::resource::hash_of;
use crate::sharing;
use crate::store::Store;
use crate::write::make;
use crate::write::patch::{self, Subject};
use crate::xml::{Element, Name};
use protocols_ical::file::Header;

/// A collection as its source describes it. Without a name and a segment, it is the default one, which must
/// be neither shared nor published.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Wanted {
    /// Its display name. Without a segment it is the operator's choice, and may be an id.
    pub name: Option<String>,
    /// The decoded last segment of its URL, by which a later import finds it even if it was renamed.
    pub segment: Option<String>,
    /// A collection that exists keeps its own.
    pub properties: Vec<Element>,
}

#[derive(Clone, Debug)]
pub struct Ensured {
    pub id: String,
    pub name: String,
    pub is_new: bool,
    /// The local names of the properties that are invalid or too large.
    pub refused: Vec<String>,
}

impl Wanted {
    pub fn named(name: Option<&str>) -> Wanted {
        Wanted { name: name.map(str::to_owned), ..Wanted::default() }
    }

    pub fn of_file(Header { name, description, color, path }: &Header) -> Wanted {
        let property = |name: Name, text: &Option<String>| text.as_ref().map(|text| Element::new(name).with_text(text));
        let properties = property(Name::caldav("calendar-description"), description)
            .into_iter()
            .chain(property(Name::apple("calendar-color"), color));
        Wanted { name: name.clone(), segment: path.clone(), properties: properties.collect() }
    }
}

/// What [`Wanted::of_file`] reads again.
pub fn header(calendar: &Collection) -> Header {
    Header {
        name: Some(calendar.name.clone()),
        description: calendar.description.clone(),
        color: calendar.dead.get(&Name::apple("calendar-color").clark()).map(Element::text),
        path: Some(segment_of(calendar).to_owned()),
    }
}

/// The plan is empty if the collection exists.
pub fn ensure_collection(store: &dyn Store, service: Service, wanted: &Wanted) -> Result<(Plan, Ensured), Error> {
    let name = wanted.name.as_deref().map(|name| cut(name.trim(), COLLECTION_NAME_BYTES_MAX));
    let name = name.filter(|name| !name.is_empty());
    let segment = wanted.segment.as_deref().map(|segment| usable(service, segment));
    let existing = collection::own(store, service)?;
    let Some(found) = find(store, &existing, name, segment.as_deref())? else {
        let name = name.or(wanted.segment.as_deref().map(|it| cut(it, COLLECTION_NAME_BYTES_MAX))).unwrap_or_default();
        let mut record = Record::named(service, name);
        record.dav.path = segment;
        let refused = set_all(&mut record, Subject::New(service), wanted.properties.iter());
        let (plan, id) = make::create(store, service, &existing, record)?;
        return Ok((plan, Ensured { id, name: name.to_owned(), is_new: true, refused }));
    };
    let mut ensured = Ensured { id: found.id.clone(), name: found.name.clone(), is_new: false, refused: Vec::new() };
    let mut plan = Plan::default();
    // The default collection has no properties until somebody sets them. It must go on holding every component.
    if found.is_default() && found.changed.is_none() && segment.is_some() {
        name.unwrap_or(&found.name).clone_into(&mut ensured.name);
        let mut value = Record::named(service, &ensured.name);
        let properties = wanted.properties.iter().filter(|it| it.name.local != "supported-calendar-component-set");
        ensured.refused = set_all(&mut value, Subject::Collection(service), properties);
        plan.save(&Row { kind: service.collection_kind(), id: found.id.clone(), changed: None, value })?;
    }
    Ok((plan, ensured))
}

/// A name counts only without a segment: then the operator has given it.
fn find<'a>(
    store: &dyn Store,
    existing: &'a [Collection],
    name: Option<&str>,
    segment: Option<&str>,
) -> Result<Option<&'a Collection>, Error> {
    if let Some(segment) = segment {
        return Ok(existing.iter().find(|it| segment_of(it) == segment));
    }
    let Some(name) = name else {
        let default = existing.iter().find(|it| it.is_default());
        if let Some(default) = default
            && (!sharing::grants(store, default)?.is_empty() || sharing::is_published(store, default)?)
        {
            let remedy = "name the target of a file with --calendar or --address-book, or stop sharing it";
            return Err(Error::Status(409, format!("{:?} is shared or published; {remedy}", default.name)));
        }
        return Ok(default);
    };
    let by_id = existing.iter().find(|it| it.id == name);
    let mut named = existing.iter().filter(|it| it.name == name);
    let first = named.next();
    if by_id.is_none() && named.next().is_some() {
        return Err(Error::Status(409, format!("more than one is named {name:?}; give its id")));
    }
    Ok(by_id.or(first))
}

fn segment_of(collection: &Collection) -> &str {
    if let Segment::Own(segment) = &collection.segment { segment } else { &collection.id }
}

/// A segment that is reserved or invalid here is replaced, each time by the same.
fn usable(service: Service, segment: &str) -> String {
    let is_own = matches!(Segment::parse(service, segment), Some(Segment::Own(_)));
    if is_own && is_segment(segment, COLLECTION_NAME_BYTES_MAX) {
        return segment.to_owned();
    }
    hash_of(segment.as_bytes()).to_hex()
}

/// One by one, so that a bad property costs only itself. Returns the names of those.
fn set_all<'a>(record: &mut Record, subject: Subject, properties: impl Iterator<Item = &'a Element>) -> Vec<String> {
    let mut refused = Vec::new();
    for property in properties {
        let set = Element::new(Name::dav("set")).with(Element::new(Name::dav("prop")).with(property.clone()));
        let (update, mut changed) = (Element::new(Name::dav("propertyupdate")).with(set), record.clone());
        if patch::apply(&update, subject, None, &mut changed).is_ok_and(|results| results.is_success()) {
            *record = changed;
        } else {
            refused.push(property.name.local.clone().into_owned());
        }
    }
    refused
}
