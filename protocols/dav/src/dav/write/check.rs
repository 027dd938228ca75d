//! What a collection accepts (RFC 4791 section 5.3.2.1, RFC 6352 section 6.3.2.1), from PUT and from an import.

use crate::dav::collection::Collection;
use crate::dav::error::Error;
use crate::dav::path::Service;
use crate::dav::resource::uid_key;
use crate::dav::xml::Name;
use model::mailbox::dav::UidKey;
use protocols_ical::ical::content::{Component, Invalid};
use protocols_ical::ical::object::Object;
use protocols_ical::ical::recurrence;
use protocols_ical::limits::ical::RESOURCE_BYTES_MAX;

/// A request without `Content-Type` is judged by its content.
pub fn media_type(service: Service, content_type: Option<&str>) -> Result<(), Error> {
    let Some(given) = content_type.and_then(|field| field.split(';').next()) else { return Ok(()) };
    match (service, given.trim().to_ascii_lowercase().as_str()) {
        (Service::Calendars, "text/calendar") => Ok(()),
        (Service::AddressBooks, "text/vcard" | "text/x-vcard" | "text/directory") => Ok(()),
        (Service::Calendars, _) => Err(refused(Name::caldav("supported-calendar-data"), "Send text/calendar.")),
        (Service::AddressBooks, _) => Err(refused(Name::carddav("supported-address-data"), "Send text/vcard.")),
    }
}

/// Reads a calendar object. It may have a METHOD.
pub fn event(calendar: &Collection, bytes: &[u8]) -> Result<Object, Error> {
    size(Name::caldav("max-resource-size"), bytes)?;
    let object = Object::parse(bytes)?;
    if object.calendar.value("VERSION").is_some_and(|version| version.trim() == "1.0") {
        return Err(refused(Name::caldav("supported-calendar-data"), "vCalendar 1.0 is not supported."));
    }
    component(calendar, &object)?;
    recurrence::check(&object)?;
    Ok(object)
}

pub fn component(calendar: &Collection, object: &Object) -> Result<(), Error> {
    let name = object.kind.name();
    if calendar.components.iter().any(|supported| supported == name) {
        return Ok(());
    }
    Err(refused(Name::caldav("supported-calendar-component"), &format!("This calendar holds no {name}.")))
}

/// Reads a vCard, and returns its UID if it has one.
pub fn card(bytes: &[u8]) -> Result<Option<UidKey>, Error> {
    size(Name::carddav("max-resource-size"), bytes)?;
    let invalid = |text: &str| refused(Name::carddav("valid-address-data"), text);
    let card = Component::parse(bytes).map_err(|error| match error {
        Invalid::TooLarge(text) => refused(Name::carddav("max-resource-size"), &text),
        Invalid::Syntax(text) | Invalid::Object(text) => invalid(&text),
    })?;
    match (card.name.as_str(), card.value("VERSION").map(str::trim)) {
        ("VCARD", Some("3.0" | "4.0")) => {}
        ("VCARD", Some(_)) => return Err(refused(Name::carddav("supported-address-data"), "Send vCard 3.0 or 4.0.")),
        _ => return Err(invalid("This is no vCard with a VERSION.")),
    }
    let uid = card.property("UID").map(|uid| uid.text_value());
    Ok(uid.as_deref().map(str::trim).filter(|uid| !uid.is_empty()).map(uid_key))
}

fn size(name: Name, bytes: &[u8]) -> Result<(), Error> {
    if bytes.len() > RESOURCE_BYTES_MAX {
        return Err(refused(name, &format!("A resource is limited to {RESOURCE_BYTES_MAX} bytes.")));
    }
    Ok(())
}

fn refused(name: Name, text: &str) -> Error {
    Error::precondition(403, name, text)
}
